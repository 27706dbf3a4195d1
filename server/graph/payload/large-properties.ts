/**
 * The log, the database and the cache hold properties as JSON. Large ones stay in that form between these, and are parsed only when they are
 * read: 16 KB of small nested objects take up to a millisecond to parse and 300 KB of heap, and one load may have a thousand of them.
 */
import type { Association, Entity, Properties } from '../entity.ts';
import { isWide, propertiesBytes, textBytes } from '../heap-bytes.ts';

type Holder = Pick<Entity | Association, 'properties'>;

/** Shorter JSON is parsed at once: a getter would cost more than it saves. */
export const eagerCharactersMax = 1_000;

export const noProperties: Properties = Object.freeze({});

/** JSON outside the heap, in memory of its own that never changes. It becomes a string only while it is needed. */
export class StoredJson {
  readonly length: number;
  readonly #bytes: Buffer;

  constructor(text: string) {
    this.length = text.length;
    this.#bytes = Buffer.from(text, isWide(text) ? 'utf16le' : 'latin1');
  }

  get byteLength(): number {
    return this.#bytes.length;
  }

  toString(): string {
    return this.#bytes.toString(this.#bytes.length > this.length ? 'utf16le' : 'latin1');
  }
}

type Json = string | StoredJson;

const texts = new WeakMap<Holder, Json>();

/**
 * Gives a new entity or association the properties that this JSON object has, and returns it. Copying it with `...` parses large ones, as
 * reading them does.
 */
export function withProperties<Made extends Holder>(made: Made, text: Json): Made {
  if (text.length <= eagerCharactersMax) {
    const unfinished: { properties: Properties } = made;
    unfinished.properties = parse(text);
    return made;
  }
  texts.set(made, text);
  return Object.defineProperty(made, 'properties', { enumerable: true, get: () => parseLarge(text) });
}

/** A copy whose properties are empty. Those of the original are not parsed for it. */
export function withoutProperties<Held extends Holder>(holder: Held): Held {
  const fields = Object.keys(holder).map((name) => [
    name,
    name === 'properties' ? noProperties : Reflect.get(holder, name),
  ]);
  return Object.fromEntries(fields) as Held;
}

/** The JSON of properties that were not parsed. Undefined: they are an object. */
export function unparsedProperties(holder: Holder): string | undefined {
  return texts.get(holder)?.toString();
}

/** The length of that JSON, or 0. */
export function unparsedLength(holder: Holder): number {
  return texts.get(holder)?.length ?? 0;
}

/** How many characters reading the properties would parse now. */
export function lengthToParse(holder: Holder): number {
  const text = texts.get(holder);
  return text === undefined || recent.some((known) => known.text === text) ? 0 : text.length;
}

export function propertiesJson(holder: Holder): string {
  const text = texts.get(holder);
  if (text !== undefined) return text.toString();
  for (const _name in holder.properties) return JSON.stringify(holder.properties);
  return '{}';
}

/** The commas and opening brackets of properties that are not parsed, outside of their texts: one or two for each value. */
export function unparsedSigns(holder: Holder): number {
  return unparsedProperties(holder)?.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[^",{[]+/g, '').length ?? 0;
}

/** An estimate of the heap that the properties take in their present form. */
export function heldPropertiesBytes(holder: Holder): number {
  const text = texts.get(holder);
  if (text === undefined) return propertiesBytes(holder.properties);
  return typeof text === 'string' ? textBytes(text) : text.byteLength;
}

/** The last that were parsed, the latest first. An entity does not keep its own, or a page of them would fill the heap. */
const recent: { readonly text: Json; readonly properties: Properties }[] = [];
const recentMax = 8;

function parseLarge(text: Json): Properties {
  for (const known of recent) if (known.text === text) return known.properties;
  const properties = parse(text);
  if (recent.unshift({ text, properties }) > recentMax) recent.pop();
  return properties;
}

function parse(text: Json): Properties {
  // Whoever passes the text has checked that it begins as an object.
  return text === '{}' ? noProperties : (JSON.parse(text.toString()) as Properties);
}
