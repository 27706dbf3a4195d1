/** The nodes take no larger files. */
const BYTES_MAX = 300_000;
/** The longest sides that are tried, as shares of the wanted one, and how good the picture is for each. */
const SHARES = [1, 0.75, 0.5, 0.25, 0.15];
const QUALITIES = [0.85, 0.65];

/** The picture cannot be used. The message tells the reader why. */
export class PictureProblem extends Error {}

/**
 * The picture as a file that the nodes take. It is drawn anew, upright, so nothing else of the file is left: neither the place where it was taken nor
 * the name of the camera. Animations stand still. Rejects with PictureProblem.
 */
export async function smallerPicture(file: Blob, sideMax: number): Promise<Blob> {
  const bitmap = await createImageBitmap(file, { imageOrientation: 'from-image' }).catch(async () => {
    throw new PictureProblem(
      (await isHeic(file))
        ? 'This browser cannot read HEIC pictures. Save the picture as JPEG first.'
        : 'This browser cannot read the file as a picture.',
    );
  });
  try {
    for (const share of SHARES) {
      const canvas = drawn(bitmap, sideMax * share);
      for (const quality of QUALITIES) {
        const blob = await encoded(canvas, quality);
        if (blob !== null && blob.size <= BYTES_MAX) return blob;
      }
    }
  } finally {
    bitmap.close();
  }
  throw new PictureProblem('The picture cannot be made small enough.');
}

function drawn(bitmap: ImageBitmap, sideMax: number): HTMLCanvasElement {
  const scale = Math.min(1, sideMax / Math.max(bitmap.width, bitmap.height));
  const canvas = document.createElement('canvas');
  canvas.width = Math.max(1, Math.round(bitmap.width * scale));
  canvas.height = Math.max(1, Math.round(bitmap.height * scale));
  const context = canvas.getContext('2d');
  if (context === null) throw new PictureProblem('This browser cannot draw pictures.');
  context.imageSmoothingQuality = 'high';
  context.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/** Safari writes no WebP, and answers with a PNG instead. That is large, but a JPEG has no transparency: its ground would be black. */
async function encoded(canvas: HTMLCanvasElement, quality: number): Promise<Blob | null> {
  const write = (type: string) => new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, type, quality));
  const blob = await write('image/webp');
  return blob?.type === 'image/webp' || isTransparent(canvas) ? blob : write('image/jpeg');
}

function isTransparent(canvas: HTMLCanvasElement): boolean {
  const pixels = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height).data ?? [];
  for (let alpha = 3; alpha < pixels.length; alpha += 4) if (pixels[alpha] !== 255) return true;
  return false;
}

/** By the brand in the first box of the file (ISO/IEC 23008-12). Phones of Apple write such files. */
async function isHeic(file: Blob): Promise<boolean> {
  const head = new TextDecoder('latin1').decode(await file.slice(4, 12).arrayBuffer());
  return /^ftyp(hei|hev|mif|msf)/.test(head);
}
