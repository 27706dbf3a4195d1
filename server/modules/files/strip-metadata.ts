/**
 * Removes the metadata of a picture without decoding it. A file is a sequence of parts, and only those that are known
 * to hold pixels, colours or timing are copied. So a new kind of metadata is left out too, as is all that is appended.
 */

type Parts = Iterable<Buffer>;

/** Returns null for another format, and for a file whose structure is damaged. */
export function stripMetadata(file: Buffer, format: string): Buffer | null {
  try {
    if (format === 'jpeg') return join(jpegParts(file), file.length);
    if (format === 'png') return join(pngParts(file), file.length);
    if (format === 'gif') return join(gifParts(file), file.length + 1);
    return format === 'webp' ? stripWebp(file) : null;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Adds an EXIF segment that has only the orientation to a stripped JPEG file. */
export function withOrientation(jpeg: Buffer, orientation: number): Buffer {
  // A big-endian TIFF header, and a directory with one entry: the tag 0x0112, which is one short integer.
  const tiff = `4d4d002a00000008 0001 0112 0003 00000001 000${orientation}0000 00000000`.replaceAll(' ', '');
  const exif = jpegSegment(marker.exif, Buffer.concat([Buffer.from('Exif\0\0'), Buffer.from(tiff, 'hex')]));
  // A JFIF segment must stay the first one.
  const at = jpeg[3] === marker.jfif ? 4 + jpeg.readUInt16BE(4) : 2;
  return Buffer.concat([jpeg.subarray(0, at), exif, jpeg.subarray(at)]);
}

/** Gives a newly encoded PNG file the colour space of its original. */
export function withPngColours(png: Buffer, { original }: { readonly original: Buffer }): Buffer {
  const colours = new Map<string, Buffer>();
  for (const { name, chunk } of pngChunks(original)) {
    if (name === 'IDAT') break;
    if (pngColours.test(name)) colours.set(name, chunk);
  }
  return Buffer.concat([png.subarray(0, pngHeaderBytes), ...colours.values(), png.subarray(pngHeaderBytes)]);
}

/** A file may have millions of parts, so they are not collected in an array. */
function join(parts: Parts, bytesMax: number): Buffer {
  const joined = Buffer.alloc(bytesMax);
  let length = 0;
  for (const part of parts) {
    joined.set(part, length);
    length += part.length;
  }
  return joined.subarray(0, length);
}

function slice(file: Buffer, start: number, length: number): Buffer {
  if (start + length > file.length) throw new RangeError('the file ends within a part');
  return file.subarray(start, start + length);
}

const marker = { start: 0xd8, end: 0xd9, scan: 0xda, jfif: 0xe0, exif: 0xe1, profile: 0xe2, adobe: 0xee } as const;

/** The segments of a JPEG file (ITU T.81, annex B). Metadata can also stand between two scans. */
function* jpegParts(file: Buffer): Parts {
  yield slice(file, 0, 2);
  let at = nextMarker(file, 2);
  while (file[at + 1] !== marker.end) {
    const code = file.readUInt8(at + 1);
    if (code < 0xc0 || code === marker.start) throw new RangeError('the picture breaks off');
    const segment = slice(file, at, 2 + file.readUInt16BE(at + 2));
    const next = nextMarker(file, at + segment.length);
    const isNamed = (name: string): boolean => segment.toString('latin1', 4, 4 + name.length) === name;
    if (code === marker.scan) yield file.subarray(at, next);
    // Frame headers and tables have the codes below those of applications.
    else if (code < marker.jfif || (code === marker.profile && isNamed('ICC_PROFILE\0'))) yield segment;
    // These two say how colours are encoded. The zeros are the dimensions of JFIF's thumbnail.
    else if (code === marker.adobe && isNamed('Adobe')) yield jpegSegment(code, slice(segment, 4, 12));
    else if (code === marker.jfif && isNamed('JFIF\0'))
      yield jpegSegment(code, Buffer.of(...slice(segment, 4, 12), 0, 0));
    at = next;
  }
  yield slice(file, at, 2);
}

/** The samples of all colours for each pixel of a JPEG file, such as 1.5 for 4:2:0. Null if the file is damaged. */
export function jpegSamplesPerPixel(file: Buffer): number | null {
  try {
    for (const part of jpegParts(file)) {
      // The other codes from 0xc0 to 0xcf are those of frame headers.
      const code = part.readUInt8(1);
      if (code >> 4 !== 0xc || [0xc4, 0xc8, 0xcc].includes(code)) continue;
      const factors = Array.from({ length: part.readUInt8(9) }, (_, nth) => part.readUInt8(11 + 3 * nth));
      const [across, down] = [factors.map((each) => each >> 4), factors.map((each) => each & 0xf)];
      const samples = factors.reduce((sum, each) => sum + (each >> 4) * (each & 0xf), 0);
      return samples / (Math.max(...across) * Math.max(...down)) || null;
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return null;
}

/** Finds the next segment. It skips what a scan can contain: an escaped 0xff, padding, and restart markers. */
function nextMarker(file: Buffer, start: number): number {
  for (let at = file.indexOf(0xff, start); at >= 0; at = file.indexOf(0xff, at + 1)) {
    const code = file.readUInt8(at + 1);
    if (code !== 0 && code !== 0xff && (code < 0xd0 || code > 0xd7)) return at;
  }
  throw new RangeError('the picture has no end');
}

function jpegSegment(code: number, data: Buffer): Buffer {
  return Buffer.of(0xff, code, 0, 2 + data.length, ...data);
}

/** The signature and the chunk IHDR. */
const pngHeaderBytes = 33;
const pngColours = /^(iCCP|sRGB|gAMA|cHRM|cICP|mDCV|cLLI)$/;
const pngPixels = /^(IHDR|PLTE|IDAT|IEND|tRNS|sBIT|bKGD|pHYs|acTL|fcTL|fdAT)$/;

function* pngParts(file: Buffer): Parts {
  yield slice(file, 0, 8);
  for (const { name, chunk } of pngChunks(file)) if (pngPixels.test(name) || pngColours.test(name)) yield chunk;
}

/** A chunk has a length, a name, its data and a checksum. */
function* pngChunks(file: Buffer): Iterable<{ readonly name: string; readonly chunk: Buffer }> {
  for (let at = 8, name = ''; name !== 'IEND';) {
    const chunk = slice(file, at, 12 + file.readUInt32BE(at));
    name = chunk.toString('latin1', 4, 8);
    yield { name, chunk };
    at += chunk.length;
  }
}

const gif = { frame: 0x2c, extension: 0x21, timing: 0xf9, application: 0xff, end: 0x3b } as const;

/** The blocks of a GIF file. Many files lack their end, so the copy ends after the last complete block. */
function* gifParts(file: Buffer): Parts {
  let at = 13 + paletteBytes(file[10]);
  let hasFrame = false;
  yield slice(file, 0, at);
  while (file[at] === gif.frame || file[at] === gif.extension) {
    const isFrame = file[at] === gif.frame;
    let last = at + (isFrame ? 11 + paletteBytes(file[at + 9]) : 2);
    // The data comes in pieces that begin with their length. An empty one is the last.
    while (last < file.length && file[last] !== 0) last += 1 + file.readUInt8(last);
    if (last >= file.length) break;
    const block = file.subarray(at, last + 1);
    const application = block[1] === gif.application ? block.toString('latin1', 3, 14) : '';
    if (isFrame || (block[1] === gif.timing && block.length === 8) || application === 'ICCRGBG1012') yield block;
    // The first piece says how often an animation repeats.
    else if (/^(NETSCAPE2\.0|ANIMEXTS1\.0)$/.test(application) && block[14] === 3)
      yield Buffer.of(...slice(block, 0, 18), 0);
    hasFrame ||= isFrame;
    at += block.length;
  }
  if (!hasFrame) throw new RangeError('the file has no complete frame');
  yield Buffer.of(gif.end);
}

function paletteBytes(flags = 0): number {
  return flags & 0x80 ? 3 * 2 ** ((flags & 7) + 1) : 0;
}

const webpOfFile = /^(VP8[ LX]|ALPH|ICCP|ANIM|ANMF)$/;
const webpOfFrame = /^(VP8[ L]|ALPH)$/;
/** The flags of the chunk VP8X that announce EXIF and XMP. */
const webpMetadataFlags = 0x0c;

function stripWebp(file: Buffer): Buffer {
  const copy = stripRiff(slice(file, 0, 8 + file.readUInt32LE(4)), 12, webpOfFile);
  if (copy.toString('latin1', 12, 16) === 'VP8X') copy[20] = copy.readUInt8(20) & ~webpMetadataFlags;
  return copy;
}

/** Copies a chunk that has other chunks after its header: a whole WebP file, or a frame of its animation. */
function stripRiff(outer: Buffer, headerBytes: number, kept: RegExp): Buffer {
  function* parts(): Parts {
    yield slice(outer, 0, headerBytes);
    for (let at = headerBytes; at < outer.length;) {
      const [name, length] = [outer.toString('latin1', at, at + 4), outer.readUInt32LE(at + 4)];
      const chunk = slice(outer, at, 8 + length + (length % 2));
      if (kept.test(name)) yield name === 'ANMF' ? stripRiff(chunk, 24, webpOfFrame) : chunk;
      at += chunk.length;
    }
  }
  const copy = join(parts(), outer.length);
  copy.writeUInt32LE(copy.length - 8, 4);
  return copy;
}
