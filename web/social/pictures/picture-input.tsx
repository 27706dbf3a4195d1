import { useRef, useState, type ReactNode } from 'react';
import { SentShare } from '../../parts/sent-share.tsx';
import { Problem } from '../../parts/states.tsx';
import { useUpload } from '../../parts/use-upload.ts';
import { CropDialog } from './crop-dialog.tsx';
import { sendPicture } from './send-picture.ts';
import { PicturesInValue } from './shown-pictures.tsx';

/** The longest side of a picture that is shown large, in pixels. */
export const PICTURE_SIDE_MAX = 1_600;

interface PictureInputProps {
  readonly id?: string;
  readonly describedBy?: string | undefined;
  /** The paths of the pictures that the field has. */
  readonly pictures: readonly string[];
  /** Whether it may have several. */
  readonly isList?: boolean;
  /** The longest side with which it is sent, in pixels. */
  readonly sideMax: number;
  /** The reader crops it to a square, and it is shown elsewhere. */
  readonly isAvatar?: boolean;
  readonly onChange: (pictures: readonly string[]) => void;
}

/** A field for pictures: each is sent when it is chosen, so that the form only has its path. */
export function PictureInput(props: PictureInputProps): ReactNode {
  const { pictures, isList = false, sideMax, isAvatar = false, onChange } = props;
  const input = useRef<HTMLInputElement>(null);
  const { isSending, problem, progress, upload } = useUpload(input, (path) =>
    onChange(isList ? [...pictures, path] : [path]),
  );
  const [uncropped, setUncropped] = useState<ImageBitmap | null>(null);
  const choose = (file: File | null): Promise<void> =>
    // Sending says why a file cannot be read.
    file && isAvatar ? createImageBitmap(file).then(setUncropped, () => send(file)) : send(file);
  const send = async (file: Blob | null): Promise<void> => {
    setUncropped(null);
    if (file !== null) await upload((onProgress) => sendPicture(file, sideMax, onProgress));
  };
  return (
    <div className="tools picture-input">
      {isAvatar ? null : <PicturesInValue value={pictures}>{null}</PicturesInValue>}
      <button
        type="button"
        id={props.id}
        className="button"
        // Its label is the name of the field, which would replace what it does.
        aria-labelledby={props.id}
        aria-describedby={props.describedBy}
        aria-disabled={isSending}
        onClick={() => isSending || input.current?.click()}
      >
        {isSending ? 'Sending' : isList ? 'Add a picture' : 'Choose a picture'}
      </button>
      {isSending ? <SentShare progress={progress} /> : null}
      {pictures.length === 0 ? null : (
        <button type="button" className="act" onClick={() => onChange(pictures.slice(0, -1))}>
          {pictures.length === 1 ? 'Remove' : 'Remove the last'}
        </button>
      )}
      <input
        ref={input}
        type="file"
        accept="image/*"
        hidden
        onChange={({ target }) => {
          void choose(target.files?.[0] ?? null);
          target.value = '';
        }}
      />
      {uncropped && <CropDialog picture={uncropped} side={sideMax} onDone={(square) => void send(square)} />}
      <Problem text={problem} />
    </div>
  );
}
