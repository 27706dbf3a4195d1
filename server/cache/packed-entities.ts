import { bound } from '#server/graph/bound.ts';
import type { Entity, Properties } from '#server/graph/entity.ts';
import type { EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { interned } from '#server/graph/interned.ts';
import { propertiesBytesMax } from '#server/graph/limits.ts';
import { eagerCharactersMax, noProperties, propertiesJson } from '#server/graph/payload/large-properties.ts';
import { StoredJson, unparsedLength } from '#server/graph/payload/large-properties.ts';
import { withoutProperties, withProperties } from '#server/graph/payload/large-properties.ts';
import { firstNumber, PackedValues, packValues, withFirstNumber } from './packed-values.ts';
import { ParsedTexts } from './parsed-texts.ts';
import type { PageReader, PageWriter } from './record-page.ts';

/** Reading an entity copies its text, up to this length. Only long texts make one longer, and a page of those could fill the heap. */
const copiedLengthMax = bound(propertiesBytesMax, { small: 1_500 });
/** The objects of a `StoredJson`, and its entry in a Map. */
const storedJsonBytes = 300;
/** Enough to read a type whose name has up to half as many characters. */
const typeLengthUsual = 128;

/** Entities, each found by a number, its position. They are held as texts outside the heap, and some also as objects. */
export class PackedEntities {
  readonly #codec = new EntityTexts();
  readonly #entities: ParsedTexts<Entity>;
  /** The properties of the entities that are too long to copy. Their texts have none. */
  readonly #long = new Map<number, StoredJson>();
  readonly #counts = new Map<EntityType, number>();

  constructor(cacheBytes = 0) {
    this.#entities = new ParsedTexts((text, position) => {
      const entity = this.#codec.entityOf(text);
      const long = this.#long.get(position);
      return long === undefined ? entity : withProperties(entity, long);
    }, cacheBytes);
  }

  add(entity: Entity): number {
    const text = this.#codec.textOf(entity);
    this.#count(entity.type, 1);
    return text.length > copiedLengthMax ? this.#addLong(entity) : this.#entities.add(text, entity);
  }

  write(position: number, page: PageWriter): void {
    const text = this.#long.has(position) ? this.#codec.textOf(this.get(position)) : this.#entities.texts.get(position);
    this.#codec.write(text, page);
  }

  /** Returns a function that adds the next entity of the page, and returns its position. */
  reading(page: PageReader): () => number {
    const nextText = this.#codec.reading(page);
    return () => {
      const text = nextText();
      this.#count(this.#codec.typeOf(text), 1);
      return text.length > copiedLengthMax ? this.#addLong(this.#codec.entityOf(text)) : this.#entities.add(text);
    };
  }

  get(position: number): Entity {
    return this.#entities.get(position);
  }

  /** Without parsing the entity. */
  typeAt(position: number): EntityType {
    const { texts } = this.#entities;
    const ofLayout = this.#codec.typeOfLayout(firstNumber((nth) => texts.byteAt(position, nth)));
    if (ofLayout !== undefined) return ofLayout;
    const type = this.#codec.typeOf(texts.get(position, typeLengthUsual));
    return type.length < typeLengthUsual / 2 ? type : this.#codec.typeOf(texts.get(position));
  }

  countOf(type: EntityType): number {
    return this.#counts.get(type) ?? 0;
  }

  remove(position: number): void {
    this.#count(this.typeAt(position), -1);
    this.#entities.remove(position);
    if (this.#long.size > 0) this.#long.delete(position);
  }

  bytes(position: number): number {
    const long = this.#long.size === 0 ? undefined : this.#long.get(position);
    return this.#entities.texts.bytes(position) + (long === undefined ? 0 : storedJsonBytes + long.byteLength);
  }

  clear(): void {
    this.#entities.clear();
    this.#long.clear();
    this.#counts.clear();
  }

  #count(type: EntityType, change: 1 | -1): void {
    this.#counts.set(type, this.countOf(type) + change);
  }

  #addLong(entity: Entity): number {
    const position = this.#entities.add(this.#codec.textOf(withoutProperties(entity)));
    this.#long.set(position, new StoredJson(propertiesJson(entity)));
    return position;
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
    const isPlain = deletingKey === null && unparsedLength(entity) === 0;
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

  typeOfLayout(number: number): EntityType | undefined {
    return number === noLayout ? undefined : this.#layouts[number - 1]?.type;
  }

  typeOf(text: string): EntityType {
    const values = new PackedValues(text);
    return this.typeOfLayout(values.nextNumber()) ?? values.nextString();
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
