import type { JsonValue, Properties } from './entity.ts';
import { GraphError } from './errors.ts';
import { jsonDepthMax, stringCharactersMax } from './limits.ts';

/** Names that have a special meaning for JavaScript objects, and so cannot be used as ordinary fields. */
const refusedNames: ReadonlySet<string> = new Set(['__proto__', 'constructor', 'prototype']);

/** Refuses (BAD_INPUT) values that are not JSON, or that some database would return changed. `path` names the value in the message. */
export function checkJson(value: unknown, path: string, depth = 1): asserts value is JsonValue {
  // Paths take longer to make than values to check, so they are made only if something is wrong.
  if (depth === 1 && isPlainJson(value, depth)) return;
  if (value === null || typeof value === 'boolean') return;
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) throw new GraphError('BAD_INPUT', `${path} must be a finite number, not ${value}`);
    return;
  }
  if (typeof value === 'string') return checkString(value, path, stringCharactersMax);
  if (typeof value !== 'object')
    throw new GraphError('BAD_INPUT', `${path} must be JSON, not ${value === undefined ? '' : 'a '}${typeof value}`);
  if (depth > jsonDepthMax) throw new GraphError('BAD_INPUT', `${path} is nested deeper than ${jsonDepthMax}`);
  if (Array.isArray(value)) {
    for (let position = 0; position < value.length; position++)
      checkJson(value[position], `${path}[${position}]`, depth + 1);
    return;
  }
  checkPlainObject(value, path);
  for (const [name, member] of Object.entries(value)) {
    checkName(name, path);
    checkJson(member, `${path}.${name}`, depth + 1);
  }
}

/** Whether `checkJson` has nothing to refuse. */
function isPlainJson(value: unknown, depth: number): boolean {
  if (typeof value === 'string') return value.length <= stringCharactersMax && value.isWellFormed();
  if (typeof value !== 'object' || value === null)
    return value === null || typeof value === 'boolean' || Number.isFinite(value);
  if (depth > jsonDepthMax) return false;
  if (Array.isArray(value)) {
    for (const item of value) if (!isPlainJson(item, depth + 1)) return false;
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value)
    if (refusedNames.has(name) || !name.isWellFormed() || !isPlainJson(Reflect.get(value, name), depth + 1))
      return false;
  return true;
}

/** Checks that a string has at most `charactersMax` code points and is valid Unicode: UTF-8 cannot carry half a surrogate pair. */
export function checkString(value: string, path: string, charactersMax: number): void {
  // A code point is one or two code units, so the length alone decides for most strings.
  const tooLong =
    value.length > charactersMax && (value.length > 2 * charactersMax || Array.from(value).length > charactersMax);
  if (tooLong) throw new GraphError('BAD_INPUT', `${path} must have at most ${charactersMax} characters`);
  if (!value.isWellFormed())
    throw new GraphError('BAD_INPUT', `${path} has half of a surrogate pair, which is not valid text`);
}

export function checkName(name: string, path: string): void {
  if (refusedNames.has(name)) throw new GraphError('BAD_INPUT', `${path} must not hold a property named ${name}`);
  if (!name.isWellFormed()) throw new GraphError('BAD_INPUT', `${path} has a name that is not valid text`);
}

/** Accepts only objects that JSON.parse could have made. A class instance, a Map or a Date would lose its type. */
export function checkPlainObject(value: object, path: string): void {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    throw new GraphError('BAD_INPUT', `${path} must be a plain JSON object`);
  }
}

/** Returns the same text for equal values, whatever the order of their names. */
export function canonicalJson(value: JsonValue): string {
  // JSON writes whole numbers as JavaScript does.
  if (typeof value === 'number' && Number.isSafeInteger(value)) return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  let text = '';
  if (Array.isArray(value)) {
    for (const item of value) text += text === '' ? canonicalJson(item) : `,${canonicalJson(item)}`;
    return `[${text}]`;
  }
  const members = value as { readonly [name: string]: JsonValue };
  const names = Object.keys(members);
  // Sorted by code units, so the order is the same on every machine.
  if (names.length > 1) names.sort();
  for (const name of names) {
    const member = `${JSON.stringify(name)}:${canonicalJson(members[name] ?? null)}`;
    text += text === '' ? member : `,${member}`;
  }
  return `{${text}}`;
}

/** Equal as JSON: names may come in any order, and -0 is 0. */
export function jsonEqual(left: JsonValue, right: JsonValue): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false;
  if (Array.isArray(left) !== Array.isArray(right)) return false;
  // The names of a list are its positions.
  const names = Object.keys(left);
  if (names.length !== Object.keys(right).length) return false;
  return names.every(
    (name) =>
      Object.hasOwn(right, name) && jsonEqual(Reflect.get(left, name) ?? null, Reflect.get(right, name) ?? null),
  );
}

/** Merges `changes` over `before`. Null removes a property, and -0 becomes 0, because JSON cannot write it. */
export function mergeProperties(before: Properties, changes: Properties): Properties {
  const isAsStored = (value: JsonValue = null): boolean => value !== null && !hasNegativeZero(value);
  if (Object.values(changes).every(isAsStored)) return { ...before, ...changes };
  const merged = new Map(Object.entries(before));
  for (const [name, value = null] of Object.entries(changes)) {
    if (value === null) merged.delete(name);
    else merged.set(name, withoutNegativeZero(value));
  }
  return Object.fromEntries(merged);
}

/** Bytes of compact JSON in UTF-8. */
export function jsonBytes(value: JsonValue): number {
  return Buffer.byteLength(JSON.stringify(value));
}

/** Whether a value certainly takes at most this many bytes as JSON. For small values this takes less time than writing them. */
export function isSmallJson(value: JsonValue, bytesMax: number): boolean {
  return bytesMost(value, bytesMax) <= bytesMax;
}

/** The bytes that a value may take at most. Stops counting beyond `enough`. */
function bytesMost(value: JsonValue, enough: number): number {
  // A character takes up to six bytes, as `\u0000`; a number up to 25.
  if (typeof value === 'string') return 2 + 6 * value.length;
  if (typeof value !== 'object' || value === null) return 25;
  let bytes = 2;
  if (Array.isArray(value)) {
    for (const item of value) if ((bytes += 1 + bytesMost(item, enough)) > enough) break;
    return bytes;
  }
  // `Object.entries` takes several times as long for an object with many members.
  for (const name of Object.keys(value)) {
    bytes += 4 + 6 * name.length + bytesMost(Reflect.get(value, name), enough);
    if (bytes > enough) break;
  }
  return bytes;
}

function withoutNegativeZero(value: JsonValue): JsonValue {
  if (typeof value === 'number') return value === 0 ? 0 : value;
  if (typeof value !== 'object' || value === null || !hasNegativeZero(value)) return value;
  if (Array.isArray(value)) return value.map(withoutNegativeZero);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, withoutNegativeZero(member)]));
}

function hasNegativeZero(value: JsonValue): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(value, -0);
  return (Array.isArray(value) ? value : Object.values(value)).some(hasNegativeZero);
}
