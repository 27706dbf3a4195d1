import type { JsonValue, Properties } from './entity.ts';

/** The bytes of a V8 object with n fields, without pointer compression (Node's default): map, properties, elements, then the fields. */
const objectBytes = 24;
const fieldBytes = 8;
/** A boxed double: numbers beyond 31 bits, such as ids and times. */
const boxedNumberBytes = 16;

/** An estimate of the heap that the properties take. Their names are shared with other objects of the same shape. */
export function propertiesBytes(properties: Properties): number {
  let bytes = objectBytes;
  for (const name in properties) bytes += fieldBytes + heapBytes(properties[name] ?? null);
  return bytes;
}

/** V8 takes two bytes for each character of a string that has one of these. Of any other string it knows that at once. */
const wideCharacter = /[\u0100-\uffff]/;

export function isWide(text: string): boolean {
  return wideCharacter.test(text);
}

export function textBytes(text: string | null): number {
  if (text === null) return 0;
  const bytes = text.length > 8 && isWide(text) ? 2 * text.length : text.length;
  return 16 + Math.ceil(bytes / 8) * 8;
}

/** V8 copies shorter strings when it cuts or joins them. */
const slicedLengthMin = 13;

/** An equal string that keeps no other in memory. A part that was cut from a long string keeps all of that. */
export function ownCopy(text: string): string {
  return text.length < slicedLengthMin ? text : structuredClone(text);
}

export function heapBytes(value: JsonValue): number {
  if (typeof value === 'string') return textBytes(value);
  if (typeof value === 'number') return Number.isInteger(value) && Math.abs(value) < 2 ** 30 ? 0 : boxedNumberBytes;
  if (typeof value !== 'object' || value === null) return 0;
  if (!Array.isArray(value)) {
    // Objects with unusual names do not share their shape, which takes about as much again.
    let bytes = objectBytes * 2;
    for (const [name, member] of Object.entries(value)) bytes += 3 * fieldBytes + textBytes(name) + heapBytes(member);
    return bytes;
  }
  return value.reduce(
    (bytes: number, item: JsonValue) => bytes + fieldBytes + heapBytes(item),
    objectBytes + fieldBytes * 3,
  );
}
