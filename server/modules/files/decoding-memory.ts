/** How much memory the decoder needs for a picture. `decoding-memory.ci.test.ts` compares these estimates with the real process. */
import type { Metadata } from 'sharp';
import { scaledTo, type PictureSize } from './picture-sizes.ts';
import { jpegSamplesPerPixel } from './strip-metadata.ts';

/** What the decoder does: it makes a thumbnail, copies the file without its metadata, or encodes it again in full size. */
export type Work = PictureSize | 'strip' | 'encode';

const baseBytes = 12 * 2 ** 20;
/** The bytes for each pixel that the encoder of WebP gets. Transparency is encoded apart, without loss. */
const webpEncoder = { opaque: 12, transparent: 34 };
/** A result exists up to four times until it has left the process. */
const copiesOfResult = 4;

export function decodingBytes(file: Buffer, metadata: Metadata, work: Work): number {
  const { format, hasAlpha, width, height } = metadata;
  const pixels = width * height;
  const encoderBytes = hasAlpha ? webpEncoder.transparent : webpEncoder.opaque;
  const source = baseBytes + file.length + pixels * heldBytesPerPixel(file, metadata);
  if (work === 'encode') {
    const encoder = format === 'jpeg' || format === 'png' ? 0 : pixels * (hasAlpha ? 20 : 7);
    // The new file may be larger than the old one.
    return source + rowBytes(metadata) + pixels * pixelBytes(metadata) + encoder + 2 * copiesOfResult * file.length;
  }
  // These two formats are decoded in a smaller size at once.
  const rows = format === 'jpeg' || format === 'webp' ? 0 : rowBytes(metadata);
  if (work === 'strip') return source + rows + copiesOfResult * file.length;
  const thumbnail = scaledTo(work, metadata);
  return source + rows + thumbnail.width * thumbnail.height * encoderBytes;
}

/** What the library of the format keeps of the whole picture. Plain JPEG and PNG files are read row by row. Of an animation, one frame is read. */
function heldBytesPerPixel(file: Buffer, metadata: Metadata): number {
  const { channels, depth, format, hasAlpha, isProgressive } = metadata;
  if (format === 'jpeg') return isProgressive ? 2 * (jpegSamplesPerPixel(file) ?? channels) : 0;
  if (format === 'png') return isProgressive ? pixelBytes(metadata) : 0;
  if (format === 'webp') return hasAlpha ? 6 : 4.5;
  // A frame may ask to restore the one before it.
  if (format === 'gif') return 8;
  return channels * (depth === 'uchar' ? 6 : 8);
}

function pixelBytes({ channels, depth }: Metadata): number {
  return channels * (depth === 'uchar' ? 1 : 2);
}

/** The rows that are on their way through libvips. So a wide picture takes more than a tall one. */
function rowBytes(metadata: Metadata): number {
  const { format, height, width } = metadata;
  const rows = Math.min(3 * height, 1_800) + 100;
  return rows * width * (format === 'gif' ? 4 : pixelBytes(metadata));
}
