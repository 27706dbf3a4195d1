import { GraphError } from './errors.ts';
import type { EntityId, EntityType } from './identifiers.ts';
import type { ListPosition } from './entity.ts';
import { timeMsMax, timeMsMin } from './limits.ts';
import type { IndexPosition } from './query/indexed-query.ts';

/** Encodes a text of one-byte characters (Latin-1) as base64url without padding. */
export function encodeText(text: string): string {
  return Buffer.from(text, 'latin1').toString('base64url');
}

/** The value of each character of base64url by its code; -1 for any other character. */
const values = new Int8Array(128).fill(-1);
for (const [value, character] of Array.from(
  'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_',
).entries())
  values[character.charCodeAt(0)] = value;

const charactersMax = 200;
/** Overwritten for each text. */
const decoded = Buffer.alloc(charactersMax);

/**
 * Reverses `encodeText`. BAD_INPUT for anything that `encodeText` cannot have made: Node's decoder accepts any characters. `name`: the
 * argument or the field in which the client gave it, for the message.
 */
export function decodeText(encoded: string, what: string, name?: string): string {
  const length = encoded.length <= charactersMax && encoded.length % 4 !== 1 ? decodeInto(decoded, encoded) : -1;
  if (length < 0) throw invalidText(encoded, what, name);
  return decoded.toString('latin1', 0, length);
}

function invalidText(text: string, what: string, name?: string): GraphError {
  const prefix = name === undefined ? '' : `${name}: `;
  return new GraphError('BAD_INPUT', `${prefix}${JSON.stringify(text.slice(0, 200))} is not a valid ${what}`);
}

/** Returns how many bytes were written; -1 if a character is not in the alphabet, or the bits after the last byte are not 0. */
function decodeInto(bytes: Uint8Array, encoded: string): number {
  let length = 0;
  let rest = 0;
  let bits = 0;
  for (let position = 0; position < encoded.length; position++) {
    const value = values[encoded.charCodeAt(position)] ?? -1;
    if (value < 0) return -1;
    rest = (rest << 6) | value;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes[length] = rest >>> bits;
    rest &= (1 << bits) - 1;
    length += 1;
  }
  return rest === 0 ? length : -1;
}

const idPattern = /^([A-Za-z_][A-Za-z0-9_]*):([1-9][0-9]{0,15})$/;

/** The id that clients see: base64url of `Type:number`. It holds the type so that a wrong id is noticed at once. */
export function encodeGlobalId(type: EntityType, id: EntityId): string {
  const text = `${type}:${id}`;
  // Twice as fast as `encodeText`. The characters of a name never lead to `+` or `/`, so only the padding differs.
  return btoa(text).slice(0, Math.ceil((4 * text.length) / 3));
}

/**
 * BAD_INPUT for anything that `encodeGlobalId` cannot have made. Does not check whether the entity exists. `name`: the argument or the field
 * in which the client gave the id, for the message.
 */
export function decodeGlobalId(text: string, name?: string): { readonly type: EntityType; readonly id: EntityId } {
  const match = idPattern.exec(decodeText(text, 'id', name));
  const type = match?.[1];
  const id = Number(match?.[2]);
  if (type === undefined || !Number.isSafeInteger(id)) throw invalidText(text, 'id', name);
  return { type, id: id as EntityId };
}

/** Null if the text is no id. */
export function globalIdOrNull(text: string): ReturnType<typeof decodeGlobalId> | null {
  try {
    return decodeGlobalId(text);
  } catch {
    return null;
  }
}

const cursorPattern = /^(0|-?[1-9][0-9]{0,14}):([1-9][0-9]{0,15})$/;

/** A position in a list, as clients see it: base64url of `time:to`. It stays valid after the edge it was made from is removed. */
export function encodeCursor(position: ListPosition): string {
  return encodeText(`${position.time}:${position.to}`);
}

const what = 'cursor for this list and order';

/** BAD_INPUT for anything that `encodeCursor` cannot have made, such as the cursor of a sorted list. */
export function decodeCursor(text: string): ListPosition {
  const match = cursorPattern.exec(decodeText(text, what));
  const time = Number(match?.[1]);
  const to = Number(match?.[2]);
  // Both are NaN without a match, and then neither comparison holds.
  if (!(time >= timeMsMin && time <= timeMsMax && Number.isSafeInteger(to))) throw invalidText(text, what);
  return { time, to: to as EntityId };
}

/** Negative when `left` comes first in a list: later times first, then larger ids. */
export function comparePositions(left: ListPosition, right: ListPosition): number {
  return right.time - left.time || right.to - left.to;
}

/** Enough for a list that is sorted by several texts. */
const indexCursorCharactersMax = 4_000;

/** A position in a sorted list, as clients see it. It stays valid after its entity has changed or is gone. */
export interface IndexCursor extends IndexPosition {
  /** The key of the order, if it may change (`sortForm`), or all of them. The value is then only meaningful in this order. */
  readonly order?: string | undefined;
}

export function encodeIndexCursor({ value, id, order }: IndexCursor): string {
  return Buffer.from(JSON.stringify([value, id, ...(order === undefined ? [] : [order])])).toString('base64url');
}

/** BAD_INPUT for anything that `encodeIndexCursor` cannot have made, and for the cursor of another kind of list. */
export function decodeIndexCursor(text: string): IndexCursor {
  const position = text.length > indexCursorCharactersMax ? null : readIndexCursor(text);
  if (position !== null && encodeIndexCursor(position) === text) return position;
  throw new GraphError('BAD_INPUT', `${JSON.stringify(text.slice(0, 200))} is not a cursor of a list with this order`);
}

function readIndexCursor(text: string): IndexCursor | null {
  try {
    const parts: unknown = JSON.parse(Buffer.from(text, 'base64url').toString());
    if (!Array.isArray(parts) || parts.length < 2 || parts.length > 3) return null;
    const [value, id, order] = parts as readonly unknown[];
    const isValue =
      typeof value === 'string' || (Array.isArray(value) && value.every((each) => typeof each === 'string'));
    if (!isValue || !Number.isSafeInteger(id) || Number(id) <= 0 || (order !== undefined && typeof order !== 'string'))
      return null;
    return { value, id: id as EntityId, ...(order === undefined ? {} : { order }) };
  } catch {
    return null;
  }
}
