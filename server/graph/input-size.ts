/**
 * Measures an input with all its repetitions. A small request can repeat one value a thousand times: with a variable,
 * a fragment, or a mutation with `where`. Each repetition is then checked, hashed and written as JSON.
 */

/** The limit for the arguments of a field, and for the properties of a command. It is twice what a commit holds. */
export const inputBytesMax = 8 * 1024 * 1024;

/** What a value counts beside its text, since many small values take longer than one string. */
const valueBytes = { scalar: 8, container: 32 };
/** A string up to this length counts one byte for each character, which saves measuring it. */
const shortLengthMax = 64;

/** Stops counting beyond `inputBytesMax`. The depth of the value must have been checked. */
export function inputBytes(value: unknown, counted = 0): number {
  if (typeof value === 'string')
    return counted + valueBytes.scalar + (value.length > shortLengthMax ? Buffer.byteLength(value) : value.length);
  if (typeof value !== 'object' || value === null) return counted + valueBytes.scalar;
  let bytes = counted + valueBytes.container;
  if (Array.isArray(value)) {
    for (const item of value) if ((bytes = inputBytes(item, bytes)) > inputBytesMax) break;
    return bytes;
  }
  for (const name of Object.keys(value))
    if ((bytes = inputBytes(Reflect.get(value, name), bytes + name.length)) > inputBytesMax) break;
  return bytes;
}

/** Adds the properties of one operation of a command to those that were counted. */
export function withPropertyBytes(counted: number, operation: object): number {
  return 'properties' in operation ? inputBytes(operation.properties, counted) : counted;
}
