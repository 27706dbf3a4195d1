/**
 * The memory of a large cache comes from regions that V8 maps itself. A child process does not inherit those. With ordinary buffers, starting one
 * would stop the node for over 10 ms for each GiB, while the system copies its page tables.
 *
 * V8 maps a buffer if it may grow. Only for a shared one are the views as fast as ordinary ones. No other thread ever gets it.
 */

/** A process may have about 65,000 mappings. A region takes memory only where it has been written. */
const regionBytes = 16 * 2 ** 20;
const copiedBytesMax = 2 ** 19;

/** A region is given back when none of its pieces is in use. Until then it keeps them all alive, so that weak references to spare ones hold. */
const piecesOf = new WeakMap<SharedArrayBuffer, Int32Array[]>();
let region: SharedArrayBuffer | null = null;
let end = 0;
let takenBytes = 0;

/** A piece of a region, of up to 16 MiB. */
export function takeFromRegion(words: number): Int32Array {
  const bytes = words * Int32Array.BYTES_PER_ELEMENT;
  if (region === null || end + bytes > regionBytes) {
    region = new SharedArrayBuffer(regionBytes, { maxByteLength: regionBytes });
    piecesOf.set(region, []);
    end = 0;
  }
  const piece = new Int32Array(region, end, words);
  piecesOf.get(region)?.push(piece);
  end += bytes;
  takenBytes += bytes;
  return piece;
}

/**
 * A longer buffer with the same content. A small one is copied. A large one has a region of its own, which reserves addresses for `bytesMax` and
 * grows in place. Give its views a length: one that follows the buffer's is slower.
 */
export function grown(
  buffer: ArrayBufferLike,
  { bytes, bytesMax }: Record<'bytes' | 'bytesMax', number>,
): ArrayBufferLike {
  if (buffer instanceof SharedArrayBuffer) {
    takenBytes += bytes - buffer.byteLength;
    buffer.grow(bytes);
    return buffer;
  }
  const isSmall = bytes <= copiedBytesMax;
  const larger = isSmall ? new ArrayBuffer(bytes) : new SharedArrayBuffer(bytes, { maxByteLength: bytesMax });
  if (!isSmall) takenBytes += bytes;
  new Uint8Array(larger).set(new Uint8Array(buffer));
  return larger;
}

/** All that this thread has taken so far. `process.memoryUsage()` has it only in `rss`. */
export function bytesTakenFromRegions(): number {
  return takenBytes;
}
