import { readFileSync } from 'node:fs';
import sharp from 'sharp';

/**
 * A JPEG file as from a phone that was held upright: stored sideways, and with its location. Upright it has 400 × 600 pixels. It is filled up to `bytes`
 * with `name`, which decoders ignore.
 */
export async function photo(name: string, bytes = 400_000): Promise<Buffer<ArrayBuffer>> {
  const file = await sharp({ create: { width: 600, height: 400, channels: 3, background: 'teal' } })
    .withMetadata({ orientation: 6 })
    .withExifMerge({ IFD3: { GPSLatitudeRef: 'N', GPSLatitude: '51/1 30/1 3230/100' } })
    .jpeg()
    .toBuffer();
  return Buffer.concat([file, Buffer.alloc(bytes - file.length, name)]);
}

/** An animated AVIF file as avifenc writes it: a red frame and a blue one, of 64 × 64 pixels. */
export function animation(): Buffer {
  return readFileSync(new URL('red-then-blue.avif', import.meta.url));
}

/** The status for an address, or `same` if the answer is this file, or `copy` if it is a `photo` that is upright and without metadata. */
export async function download(origin: string, address: string, file?: Buffer): Promise<number | 'same' | 'copy'> {
  const response = await fetch(`${origin}/${address}`);
  const body = Buffer.from(await response.arrayBuffer());
  if (file === undefined || !response.ok) return response.status;
  if (file.equals(body)) return 'same';
  const { width, height, exif } = await sharp(body).metadata();
  return width === 400 && height === 600 && exif === undefined ? 'copy' : response.status;
}
