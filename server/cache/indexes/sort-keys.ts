/**
 * A sort key joins the values of a row into one string of bytes, so that `<` compares rows as the database does: by the UTF-8 of each value, in its own
 * direction. Each byte is raised by one, and a zero ends the value. In a descending value, all of them are then subtracted from 254.
 */
import type { Direction } from '#server/graph/query/indexed-query.ts';
import { absentValue, afterAllValues } from '#server/graph/query/property-indexes.ts';
import type { Range } from './sorted-rows.ts';

const greatestByte = 254;
const afterAllBytes = '\xff';
const utf8BytesPerUnit = 3;
const scratch = Buffer.alloc(4_096);

export function sortKey(values: readonly string[], columns: readonly Direction[] = []): string {
  let bytesMax = 0;
  for (const value of values) bytesMax += utf8BytesPerUnit * value.length + 1;
  const bytes = bytesMax <= scratch.length ? scratch : Buffer.alloc(bytesMax);
  let at = 0;
  for (let nth = 0; nth < values.length; nth++) {
    const isDescending = columns[nth]?.isDescending === true;
    const isMoved = columns[nth]?.isMissingGreatest === true && values[nth] === absentValue;
    for (const end = at + bytes.write(isMoved ? afterAllValues : (values[nth] ?? ''), at); at <= end; at++) {
      const byte = at === end ? 0 : (bytes[at] ?? 0) + 1;
      bytes[at] = isDescending ? greatestByte - byte : byte;
    }
  }
  return bytes.toString('latin1', 0, at);
}

/** The beginning of a key that holds its first values, which must be ascending. */
export function firstValues(key: string, count: number): string {
  let end = 0;
  for (let nth = 0; nth < count; nth++) end = key.indexOf('\0', end) + 1;
  return key.slice(0, end);
}

/** The rows whose keys begin like this. */
export function rangeOfPrefix(prefix: string): Range {
  return { from: { key: prefix, id: -Infinity }, to: { key: prefix + afterAllBytes, id: -Infinity } };
}

/** All keys of the range begin like this. */
export function sharedPrefix({ from, to }: Range): string {
  let length = 0;
  while (length < from.key.length && from.key[length] === to.key[length]) length++;
  return from.key.slice(0, length);
}

/** A word is a key by itself, so its UTF-8 is enough. From 13 characters on it is always copied: V8 would keep the whole text that it was cut from. */
export function wordKey(word: string): string {
  return /^[ -~]{0,12}$/.test(word) ? word : Buffer.from(word).toString('latin1');
}

export function wordOfKey(key: string): string {
  return /^[ -~]*$/.test(key) ? key : Buffer.from(key, 'latin1').toString();
}
