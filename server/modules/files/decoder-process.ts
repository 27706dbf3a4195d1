/** The process that decodes pictures. See `decoder.ts`. */
import { readFile } from 'node:fs/promises';
import type { Metadata, Sharp } from 'sharp';
import { callsOver } from '#server/scheduling/process-calls.ts';
import type { ErrorCode } from '#server/graph/errors.ts';
import { markAsExpendable } from '#server/observability/expendable-process.ts';
import { lackOfMemory, outOfMemorySignal } from './decoder-limits.ts';
import { decodingBytes, type Work } from './decoding-memory.ts';
import { picturePixelsMax, scaledTo, type CopySize, type Dimensions, type PictureSize } from './picture-sizes.ts';
import { stripMetadata, withOrientation, withPngColours } from './strip-metadata.ts';

export interface DecoderTask {
  /** The bytes, or the path of a file. */
  readonly input: Uint8Array | string;
  /** The size of the copy. If it is null, only the header is read, and the result has no bytes. */
  readonly size: CopySize | null;
  /** The copies that may be asked for later. A picture is refused if one of them could not be made. */
  readonly laterSizes?: readonly CopySize[];
  /** By how much the process may grow. */
  readonly bytesMax: number;
}

export interface Decoded {
  readonly original: Dimensions;
  readonly copy: Buffer;
}

type DecoderAnswer = Decoded | { readonly code: ErrorCode; readonly message: string };

export interface DecoderCalls {
  /** `isSwollen`: the process keeps memory that it no longer needs, so it must be replaced. */
  decode(task: DecoderTask): Promise<{ readonly answer: DecoderAnswer; readonly isSwollen: boolean }>;
}

/** To turn a picture, all its pixels must be in memory. A larger JPEG file leaves that to its viewer. */
const turnedPixelsMax = 16_000_000;

/** How much a process may keep from earlier pictures. The libraries do not return all of it to the system. */
const keptBytesMax = 32 * 2 ** 20;
const watchMs = 2;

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

const idleBytes = loading.then(() => process.memoryUsage.rss());

/**
 * Ends the process if it grows beyond its limit. The header of a file may understate what it holds, and then the estimate is wrong. This thread is free
 * to watch, since sharp works in another.
 */
async function watched(task: DecoderTask): ReturnType<DecoderCalls['decode']> {
  const keptMax = (await idleBytes) + keptBytesMax;
  const residentMax = process.memoryUsage.rss() + task.bytesMax;
  // `process.exit` would wait for sharp.
  const watch = setInterval(() => {
    if (process.memoryUsage.rss() > residentMax) process.kill(process.pid, outOfMemorySignal);
  }, watchMs);
  const answer = await answerTo(task).finally(() => clearInterval(watch));
  return { answer, isSwollen: process.memoryUsage.rss() > keptMax };
}

async function answerTo(task: DecoderTask): Promise<DecoderAnswer> {
  const { input } = task;
  const bytes = typeof input === 'string' ? await readFile(input).catch(() => null) : Buffer.from(input);
  if (bytes === null)
    return { code: 'PICTURES_UNAVAILABLE', message: 'this node cannot read the picture from its disk' };
  // sharp refuses the brand of an animated AVIF. Under the brand `avif` it reads the still image in such a file.
  const isAnimatedAvif = bytes.toString('latin1', 4, 12) === 'ftypavis';
  if (isAnimatedAvif) bytes.write('avif', 8);
  const message = isAnimatedAvif
    ? 'this animated AVIF file has no still image that can be read'
    : 'the file of the picture is damaged or incomplete';
  return decode(bytes, task).catch(() => ({ code: 'BAD_INPUT', message }));
}

async function decode(input: Buffer, task: DecoderTask): Promise<DecoderAnswer> {
  const { bytesMax, laterSizes = [], size } = task;
  const sharp = await loading;
  if (sharp === null)
    return { code: 'PICTURES_UNAVAILABLE', message: 'this node cannot load the optional package sharp: install it' };
  // Many cameras write files that cause warnings.
  const options = { autoOrient: true, failOn: 'error', limitInputPixels: false } as const;
  const image = sharp(input, options);
  const metadata = await image.metadata();
  const { width, height } = metadata.autoOrient;
  if (width * height > picturePixelsMax) {
    const message = `the picture has ${width} × ${height} pixels; at most ${picturePixelsMax} are allowed`;
    return { code: 'TOO_LARGE', message };
  }
  const original = { width, height };
  if (size === null) return { original, copy: Buffer.alloc(0) };
  const workOfFull = isEncodedAgain(input, metadata, bytesMax) ? 'encode' : 'strip';
  const refusalOf = (works: readonly Work[]): DecoderAnswer | null => {
    const bytes = Math.max(...works.map((work) => decodingBytes(input, metadata, work)));
    return bytes > bytesMax ? lackOfMemory(`this picture of ${width} × ${height} pixels`, bytesMax) : null;
  };
  const refusal = refusalOf([size, ...laterSizes].map((each) => (each === 'full' ? workOfFull : each)));
  if (refusal !== null) return refusal;
  // sharp writes no metadata unless it is asked to.
  const resize = (to: PictureSize) =>
    image
      .resize({ ...scaledTo(to, original), fit: 'fill' })
      .webp({ effort: 2 })
      .toBuffer();
  if (size !== 'full') return { original, copy: await resize(size) };
  const copy = workOfFull === 'strip' ? losslessCopy(input, metadata) : null;
  if (copy === null) {
    const whole = sharp(input, { ...options, ignoreIcc: metadata.format === 'png' });
    return refusalOf(['encode']) ?? { original, copy: await encodeAgain(whole, input, metadata) };
  }
  // Only decoding shows whether a file is damaged.
  await resize('tiny');
  return { original, copy };
}

/** Whether the full copy needs new pixels. Browsers differ in how they show CMYK, and in whether they turn other formats than JPEG. */
function isEncodedAgain(file: Buffer, metadata: Metadata, bytesMax: number): boolean {
  const { format, space, width, height, orientation = 1 } = metadata;
  if (format === 'heif') return true;
  if (space !== 'cmyk' && orientation === 1) return false;
  return (
    format !== 'jpeg' || (width * height <= turnedPixelsMax && decodingBytes(file, metadata, 'encode') <= bytesMax)
  );
}

/** The file without its metadata. Null: its structure is damaged, so it must be encoded again. */
function losslessCopy(file: Buffer, { format, orientation = 1 }: Metadata): Buffer | null {
  const copy = stripMetadata(file, format);
  return copy && orientation !== 1 ? withOrientation(copy, orientation) : copy;
}

/** Makes an upright, still picture in the same format, except that AVIF takes too long to encode and becomes WebP. */
async function encodeAgain(image: Sharp, original: Buffer, { format, space }: Metadata): Promise<Buffer> {
  if (format === 'png')
    return withPngColours(await image.toColourspace(space).png({ adaptiveFiltering: true }).toBuffer(), { original });
  // Other colour spaces, such as CMYK, are converted to sRGB.
  if (space === 'srgb' || space === 'rgb16') image.keepIccProfile();
  // Optimised coding would hold the whole picture in memory once more.
  if (format === 'jpeg') return image.jpeg({ quality: 90, optimiseCoding: false }).toBuffer();
  return (format === 'gif' ? image.gif({ effort: 1 }) : image.webp({ quality: 90, effort: 2 })).toBuffer();
}

callsOver<object, DecoderCalls>(process, { decode: watched });
markAsExpendable();
