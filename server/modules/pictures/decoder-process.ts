/** The process that decodes pictures. See `decoder.ts`. */
import { readFile } from 'node:fs/promises';
import type { ErrorCode } from '#server/graph/errors.ts';
import { picturePixelsMax, scaledTo, type Dimensions, type PictureSize } from './picture-sizes.ts';

export interface DecoderTask {
  /** The bytes, or the path of a file. */
  readonly input: Uint8Array | string;
  /** Null: only the header is read, and the result has no bytes. */
  readonly size: PictureSize | null;
}

export interface Decoded {
  readonly original: Dimensions;
  readonly webp: Buffer;
}

export type DecoderAnswer = Decoded | { readonly code: ErrorCode; readonly message: string };

const loading = import('sharp').then(
  ({ default: sharp }) => {
    sharp.cache(false);
    sharp.concurrency(1);
    // A file may look like two formats at once.
    sharp.block({ operation: ['VipsForeignLoad'] });
    sharp.unblock({ operation: ['Jpeg', 'Png', 'Webp', 'Heif', 'Nsgif'].map((name) => `VipsForeignLoad${name}`) });
    return sharp;
  },
  () => null,
);

async function answerTo({ input, size }: DecoderTask): Promise<DecoderAnswer> {
  const bytes = typeof input === 'string' ? await readFile(input).catch(() => null) : Buffer.from(input);
  if (bytes === null)
    return { code: 'PICTURES_UNAVAILABLE', message: 'this node cannot read the picture from its disk' };
  // sharp refuses the brand of an animated AVIF. Under the brand `avif` it reads the still image in such a file.
  const isAnimatedAvif = bytes.toString('latin1', 4, 12) === 'ftypavis';
  if (isAnimatedAvif) bytes.write('avif', 8);
  const message = isAnimatedAvif
    ? 'this animated AVIF file has no still image that can be read'
    : 'the file of the picture is damaged or incomplete';
  return decode(bytes, size).catch(() => ({ code: 'BAD_INPUT', message }));
}

async function decode(input: Buffer, size: DecoderTask['size']): Promise<DecoderAnswer> {
  const sharp = await loading;
  if (sharp === null)
    return { code: 'PICTURES_UNAVAILABLE', message: 'this node cannot load the optional package sharp: install it' };
  // Many cameras write files that cause warnings.
  const image = sharp(input, { autoOrient: true, failOn: 'error', limitInputPixels: false });
  const { width, height } = (await image.metadata()).autoOrient;
  if (width * height > picturePixelsMax) {
    const message = `the picture has ${width} × ${height} pixels; at most ${picturePixelsMax} are allowed`;
    return { code: 'TOO_LARGE', message };
  }
  const original = { width, height };
  if (size === null) return { original, webp: Buffer.alloc(0) };
  // sharp writes no metadata unless it is asked to.
  const smaller = image.resize({ ...scaledTo(size, original), fit: 'fill' }).webp({ effort: 2 });
  return { original, webp: await smaller.toBuffer() };
}

process.on('message', (task: DecoderTask) => {
  void answerTo(task).then((answer) => process.send?.(answer));
});
