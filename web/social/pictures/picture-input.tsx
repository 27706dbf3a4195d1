import { useRef, useState, type ReactNode } from 'react';
import { Problem } from '../../parts/states.tsx';
import { sendPicture } from './send-picture.ts';
import { PicturesInValue } from './shown-pictures.tsx';

/** The longest side of a picture that is shown large, in pixels. */
export const PICTURE_SIDE_MAX = 1_600;

interface PictureInputProps {
  readonly id?: string;
  readonly describedBy?: string | undefined;
  /** The addresses of the pictures that the field has. */
  readonly pictures: readonly string[];
  /** Whether it may have several. */
  readonly isList?: boolean;
  /** The longest side with which it is sent, in pixels. */
  readonly sideMax: number;
  /** Whether it is shown elsewhere. */
  readonly isShown?: boolean;
  readonly onChange: (pictures: readonly string[]) => void;
}

/** A field for pictures: each is sent when it is chosen, so that the form only has its address. */
export function PictureInput(props: PictureInputProps): ReactNode {
  const { pictures, isList = false, sideMax, isShown = false, onChange } = props;
  const input = useRef<HTMLInputElement>(null);
  const [isSending, setIsSending] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const send = async (file: File | undefined): Promise<void> => {
    if (file === undefined) return;
    setIsSending(true);
    const sent = await sendPicture(file, sideMax);
    setIsSending(false);
    setProblem('problem' in sent ? sent.problem : null);
    if ('address' in sent) onChange(isList ? [...pictures, sent.address] : [sent.address]);
  };
  return (
    <div className="tools picture-input">
      {isShown ? null : <PicturesInValue value={pictures}>{null}</PicturesInValue>}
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
          void send(target.files?.[0]);
          target.value = '';
        }}
      />
      <Problem text={problem} />
    </div>
  );
}
