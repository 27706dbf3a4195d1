import type { Entity, Properties } from '#server/graph/entity.ts';
import { textBytes } from '#server/graph/heap-bytes.ts';
import type { EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { eagerCharactersMax, noProperties, propertiesJson } from '#server/graph/payload/large-properties.ts';
import { unparsedProperties, withProperties } from '#server/graph/payload/large-properties.ts';
import { PackedValues, packValues, withFirstNumber } from './packed-values.ts';
import type { PageReader, PageWriter } from './record-page.ts';
import { interned } from '#server/graph/interned.ts';
import { ValuePool } from './value-pool.ts';

/** How many entities that are read often are held as objects as well: a power of two, one for about this many bytes of the cache. */
const objects = { min: 16_384, max: 65_536, cacheBytesEach: 8_192 };
/** The same for those that were added or read last. Most are displaced while they are young, which costs the garbage collector nothing. */
const recentObjects = 1_024;
/** Longer texts are parsed at each read, so that the objects have a bound in bytes: 2 KB each, though 250 bytes are usual. */
const objectTextMax = 1_024;

/**
 * Entities, each found by a number, its position. They are held as texts: for the garbage collector a text is one object without references, where
 * an entity is about ten. A million cached entities would otherwise stop a node for longer than an election timeout. Some entities are
 * held as objects, too, and are not parsed.
 */
export class PackedEntities {
  readonly #texts = new ValuePool<string>();
  readonly #codec = new EntityTexts();
  readonly #recent = new EntityObjects(recentObjects);
  readonly #frequent: EntityObjects;
  /** The positions that were parsed last, by their low bits. An entity that is parsed again counts as frequent, so a scan displaces none of those. */
  readonly #parsed: Int32Array;
  readonly #counts = new Map<EntityType, number>();

  constructor(cacheBytes = 0) {
    const wanted = Math.min(objects.max, Math.max(objects.min, cacheBytes / objects.cacheBytesEach));
    const length = 2 ** Math.floor(Math.log2(wanted));
    this.#frequent = new EntityObjects(length);
    this.#parsed = new Int32Array(length).fill(-1);
  }

  add(entity: Entity): number {
    const text = this.#codec.textOf(entity);
    const position = this.#addText(text, entity.type);
    if (text.length <= objectTextMax) this.#recent.set(position, entity);
    return position;
  }

  write(position: number, page: PageWriter): void {
    this.#codec.write(this.#texts.get(position), page);
  }

  /** Returns a function that adds the next entity of the page, and returns its position. */
  reading(page: PageReader): () => number {
    const nextText = this.#codec.reading(page);
    return () => {
      const text = nextText();
      return this.#addText(text, this.#codec.typeOf(text));
    };
  }

  get(position: number): Entity {
    return this.#frequent.get(position) ?? this.#recent.get(position) ?? this.#parse(position);
  }

  /** Without parsing the entity. */
  typeAt(position: number): EntityType {
    return this.#codec.typeOf(this.#texts.get(position));
  }

  countOf(type: EntityType): number {
    return this.#counts.get(type) ?? 0;
  }

  remove(position: number): void {
    const type = this.typeAt(position);
    this.#counts.set(type, this.countOf(type) - 1);
    this.#texts.remove(position);
    this.#recent.delete(position);
    this.#frequent.delete(position);
  }

  bytes(position: number): number {
    return textBytes(this.#texts.get(position));
  }

  clear(): void {
    this.#texts.clear();
    this.#counts.clear();
    this.#recent.clear();
    this.#frequent.clear();
  }

  #addText(text: string, type: EntityType): number {
    this.#counts.set(type, this.countOf(type) + 1);
    return this.#texts.add(text);
  }

  #parse(position: number): Entity {
    const text = this.#texts.get(position);
    const entity = this.#codec.entityOf(text);
    const slot = position & (this.#parsed.length - 1);
    if (text.length <= objectTextMax)
      (this.#parsed[slot] === position ? this.#frequent : this.#recent).set(position, entity);
    this.#parsed[slot] = position;
    return entity;
  }
}

/** Entities by the low bits of their positions. Each displaces the one that has its slot. */
class EntityObjects {
  readonly #entities: (Entity | null)[];
  readonly #positions: Int32Array;
  readonly #mask: number;

  /** `length`: a power of two. */
  constructor(length: number) {
    this.#entities = Array.from({ length }, () => null);
    this.#positions = new Int32Array(length).fill(-1);
    this.#mask = length - 1;
  }

  get(position: number): Entity | null {
    const slot = position & this.#mask;
    return this.#positions[slot] === position ? (this.#entities[slot] ?? null) : null;
  }

  set(position: number, entity: Entity | null): void {
    const slot = position & this.#mask;
    this.#entities[slot] = entity;
    this.#positions[slot] = position;
  }

  delete(position: number): void {
    if (this.get(position) !== null) this.set(position, null);
  }

  clear(): void {
    this.#entities.fill(null);
  }
}

/** Entities with the same type and the same names of properties, in the same order, share a layout. */
interface Layout {
  readonly number: number;
  readonly type: EntityType;
  readonly names: readonly string[];
  /** Has all the names. A copy of it is filled faster than an empty object. */
  readonly template: Properties;
}

/** In place of the number of a layout. */
const noLayout = 0;

/** Free properties can have any names, so the layouts of each type are bounded. */
const layoutsMax = 256;
const namesLengthMax = 1_000;

/**
 * Turns entities into packed values and back: the number of the layout, the id, the time of the creation, the time from then to the last change,
 * the version, and the values of the properties. Without a layout, the type and the properties as JSON follow instead, so that large ones need not be parsed.
 */
class EntityTexts {
  /** By their numbers, which begin at 1. */
  readonly #layouts: Layout[] = [];
  readonly #ofTypes = new Map<EntityType, readonly Layout[]>();

  textOf(entity: Entity): string {
    const { id, type, createdAt, updatedAt, version, deletingKey } = entity;
    const fields = [id, createdAt, updatedAt - createdAt, version];
    const isPlain = deletingKey === null && unparsedProperties(entity) === undefined;
    const layout = isPlain ? this.#layoutOf(type, Object.keys(entity.properties)) : null;
    if (layout !== null) {
      const text = packValues([layout.number, ...fields, ...Object.values(entity.properties)]);
      if (text.length <= eagerCharactersMax) return text;
    }
    return packValues([noLayout, type, ...fields, deletingKey, propertiesJson(entity)]);
  }

  write(text: string, page: PageWriter): void {
    const layout = this.#layouts[new PackedValues(text).nextNumber() - 1];
    page.text(text);
    if (layout !== undefined)
      page.explain('layout', layout.number, () => JSON.stringify([layout.type, ...layout.names]));
  }

  /** Returns a function that reads the next text of the page, and gives it the number that its layout has here. */
  reading(page: PageReader): () => string {
    const layoutsOf = page.codes((meaning) => {
      const [type, ...names] = JSON.parse(meaning) as [EntityType, ...string[]];
      return { sent: newLayout(noLayout, type, names), own: this.#layoutOf(type, names) };
    });
    return () => {
      const text = page.text();
      const number = new PackedValues(text).nextNumber();
      if (number === noLayout) return text;
      const { sent, own } = layoutsOf(number);
      if (own === null) return this.textOf(this.entityOf(text, sent));
      return own.number === number ? text : withFirstNumber(text, own.number);
    };
  }

  /** `sent`: the layout, if the text comes from another cache. */
  entityOf(text: string, sent?: Layout): Entity {
    const values = new PackedValues(text);
    const number = values.nextNumber();
    const layout = sent ?? this.#layouts[number - 1];
    const type = layout?.type ?? values.nextString();
    const id = values.nextNumber() as EntityId;
    const createdAt = values.nextNumber();
    const updatedAt = createdAt + values.nextNumber();
    const version = values.nextNumber() as LogIndex;
    if (layout !== undefined)
      return { id, type, properties: propertiesIn(layout, values), createdAt, updatedAt, version, deletingKey: null };
    const key = values.next();
    const deletingKey = typeof key === 'string' ? key : null;
    const entity = { id, type, properties: noProperties, createdAt, updatedAt, version, deletingKey };
    return withProperties(entity, values.nextString());
  }

  typeOf(text: string): EntityType {
    const values = new PackedValues(text);
    return this.#layouts[values.nextNumber() - 1]?.type ?? values.nextString();
  }

  /** The layout that entities with these property names share. Null if the type has too many layouts, or the names are too long. */
  #layoutOf(type: EntityType, names: readonly string[]): Layout | null {
    const others = this.#ofTypes.get(type) ?? [];
    const known = others.find((other) => areSame(other.names, names));
    if (known !== undefined || others.length === layoutsMax || names.join().length > namesLengthMax)
      return known ?? null;
    const layout = newLayout(this.#layouts.length + 1, type, names);
    this.#layouts.push(layout);
    this.#ofTypes.set(type, [...others, layout]);
    return layout;
  }
}

function newLayout(number: number, type: EntityType, names: readonly string[]): Layout {
  return {
    number,
    type: interned(type),
    names: names.map(interned),
    template: Object.fromEntries(names.map((name) => [name, null])),
  };
}

function areSame(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((name, nth) => name === other[nth]);
}

function propertiesIn({ names, template }: Layout, values: PackedValues): Properties {
  const properties = { ...template };
  for (const name of names) properties[name] = values.next();
  return properties;
}
