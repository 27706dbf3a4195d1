import { useEffect, useRef, useState, type PointerEvent, type ReactNode } from 'react';
import { Field } from '../../parts/form-parts.tsx';
import { Modal } from '../../parts/modal.tsx';

interface CropDialogProps {
  readonly picture: ImageBitmap;
  /** Of the result, in pixels. */
  readonly side: number;
  /** Called with the cropped picture, or with null if the reader has closed the dialog. */
  readonly onDone: (square: Blob | null) => void;
}

/** Chooses a square of a picture, by dragging or with sliders. */
export function CropDialog({ picture, side, onDone }: CropDialogProps): ReactNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  // Each goes from 0 to 1.
  const [crop, setCrop] = useState({ zoom: 0, x: 0.5, y: 0.5 });
  const taken = Math.min(picture.width, picture.height) / (1 + 3 * crop.zoom);
  const [spareX, spareY] = [picture.width - taken, picture.height - taken];
  useEffect(() => {
    const context = canvas.current?.getContext('2d');
    if (!context) return;
    context.imageSmoothingQuality = 'high';
    context.clearRect(0, 0, side, side);
    context.drawImage(picture, crop.x * spareX, crop.y * spareY, taken, taken, 0, 0, side, side);
  });
  const drag = ({ buttons, movementX, movementY, currentTarget: { clientWidth } }: PointerEvent): void => {
    const moved = (from: number, px: number, spare: number): number =>
      spare === 0 ? from : Math.max(0, Math.min(1, from - (px * taken) / clientWidth / spare));
    if (buttons === 1)
      setCrop(({ zoom, x, y }) => ({ zoom, x: moved(x, movementX, spareX), y: moved(y, movementY, spareY) }));
  };
  const slider = (label: string, name: keyof typeof crop): ReactNode => {
    const write = (value: string): void => setCrop({ ...crop, [name]: Number(value) });
    return <Field label={label} type="range" required={false} max={1} step={0.01} value={crop[name]} onWrite={write} />;
  };
  return (
    <Modal title="Crop your picture" onClose={() => onDone(null)}>
      <canvas ref={canvas} className="crop" width={side} height={side} aria-hidden onPointerMove={drag} />
      <div className="fields">
        {slider('Zoom', 'zoom')}
        {slider('Left to right', 'x')}
        {slider('Top to bottom', 'y')}
        <button type="button" className="button button-primary" onClick={() => canvas.current?.toBlob(onDone)}>
          Use this picture
        </button>
      </div>
    </Modal>
  );
}
