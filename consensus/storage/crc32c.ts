/**
 * CRC32C (Castagnoli, reflected polynomial 0x82f63b78), the checksum of every record in the log. Written here because
 * Node's zlib has only the IEEE polynomial. Uses slicing by eight: eight table look-ups per step instead of one
 * (Kounavis and Berry, 2005).
 */
const polynomial = 0x82f63b78;
const slices = 8;
const tables = makeTables();

/** The checksum of `bytes[start, end)`. To continue from an earlier part, pass its result as `previous`. */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length, previous = 0): number {
  let crc = ~previous;
  let at = start;
  const lastStep = end - slices;
  // The loop's bounds keep every index inside the array. `| 0` removes `undefined` from the type at no cost.
  for (; at <= lastStep; at += slices) {
    const low =
      crc ^ (byte(bytes, at) | (byte(bytes, at + 1) << 8) | (byte(bytes, at + 2) << 16) | (byte(bytes, at + 3) << 24));
    crc =
      table(7, low & 0xff) ^
      table(6, (low >>> 8) & 0xff) ^
      table(5, (low >>> 16) & 0xff) ^
      table(4, low >>> 24) ^
      table(3, byte(bytes, at + 4)) ^
      table(2, byte(bytes, at + 5)) ^
      table(1, byte(bytes, at + 6)) ^
      table(0, byte(bytes, at + 7));
  }
  for (; at < end; at++) crc = table(0, (crc ^ byte(bytes, at)) & 0xff) ^ (crc >>> 8);
  return ~crc >>> 0;
}

function byte(bytes: Uint8Array, at: number): number {
  return (bytes[at] as number) | 0;
}

function table(slice: number, value: number): number {
  return (tables[(slice << 8) | value] as number) | 0;
}

function makeTables(): Int32Array {
  const made = new Int32Array(256 * slices);
  for (let value = 0; value < 256; value++) {
    let crc = value;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    made[value] = crc;
  }
  for (let at = 256; at < made.length; at++) {
    const before = (made[at - 256] ?? 0) >>> 0;
    made[at] = (before >>> 8) ^ (made[before & 0xff] ?? 0);
  }
  return made;
}
