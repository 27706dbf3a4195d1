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

export function textBytes(text: string | null): number {
  if (text === null) return 0;
  // Counts one byte a character. V8 takes two if any character needs them, but finding that out would cost more than it is worth.
  return 16 + Math.ceil(text.length / 8) * 8;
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
