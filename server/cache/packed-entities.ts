import type { Entity, JsonValue, Properties } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { textBytes } from '#server/graph/heap-bytes.ts';
import type { EntityId, EntityType, LogIndex, TimeMs } from '#server/graph/identifiers.ts';
import { eagerCharactersMax, noProperties, propertiesJson } from '#server/graph/payload/large-properties.ts';
import { unparsedProperties, withProperties } from '#server/graph/payload/large-properties.ts';
import { ValuePool } from './value-pool.ts';

/** How many entities are held as objects as well: a power of two, one for about so many bytes of the cache. */
const objects = { min: 16_384, max: 65_536, cacheBytesEach: 8_192 };
/** Longer texts are parsed at each read, so that the objects have a bound in bytes: 2 KB each, though 250 bytes are usual. */
const objectTextMax = 1_024;

/**
 * Entities, each found by a number, its position. They are held as JSON: for the garbage collector a text is one object without references, where
 * an entity is about ten. A million cached entities would otherwise stop a node for longer than an election timeout. The entities that were
 * added or read last are held as objects, too, and are not parsed.
 */
export class PackedEntities {
  readonly #texts = new ValuePool<string>();
  readonly #codec = new EntityTexts();
  /** Entities by the low bits of their positions, and these positions. */
  readonly #objects: (Entity | null)[];
  readonly #positions: Int32Array;
  readonly #mask: number;

  constructor(cacheBytes = 0) {
    const wanted = Math.min(objects.max, Math.max(objects.min, cacheBytes / objects.cacheBytesEach));
    const length = 2 ** Math.floor(Math.log2(wanted));
    this.#objects = Array.from({ length }, () => null);
    this.#positions = new Int32Array(length).fill(-1);
    this.#mask = length - 1;
  }

  add(entity: Entity): number {
    const text = this.#codec.textOf(entity);
    const position = this.#texts.add(text);
    this.#hold(position, text, entity);
    return position;
  }

  get(position: number): Entity {
    const slot = position & this.#mask;
    const known = this.#positions[slot] === position ? this.#objects[slot] : null;
    if (known) return known;
    const text = this.#texts.get(position);
    const entity = this.#codec.entityOf(text);
    this.#hold(position, text, entity);
    return entity;
  }

  /** Without parsing the entity. */
  typeAt(position: number): EntityType {
    return this.#codec.typeOf(this.#texts.get(position));
  }

  remove(position: number): void {
    this.#texts.remove(position);
    const slot = position & this.#mask;
    if (this.#positions[slot] !== position) return;
    this.#objects[slot] = null;
    this.#positions[slot] = -1;
  }

  bytes(position: number): number {
    return textBytes(this.#texts.get(position));
  }

  clear(): void {
    this.#texts.clear();
    this.#objects.fill(null);
    this.#positions.fill(-1);
  }

  #hold(position: number, text: string, entity: Entity): void {
    if (text.length > objectTextMax) return;
    const slot = position & this.#mask;
    this.#objects[slot] = entity;
    this.#positions[slot] = position;
  }
}

/** Entities with the same type and the same names of properties, in the same order, share a layout. */
interface Layout {
  readonly type: EntityType;
  readonly names: readonly string[];
  /** Has all the names. A copy of it is filled faster than an empty object. */
  readonly template: Properties;
}

/** The number of the layout, the id, the time of the creation, the time from then to the last change, the version, and the values. */
type Row = readonly [number, EntityId, TimeMs, number, LogIndex, ...JsonValue[]];
const firstValue = 5;
type Fields = readonly [EntityId, EntityType, TimeMs, TimeMs, LogIndex, string | null];

/** Free properties can have any names, so the layouts of each type are bounded. */
const layoutsMax = 256;
const namesLengthMax = 1_000;

/**
 * Turns entities into JSON and back. Most become a `Row`, which saves the names. The others have their `Fields` on one line and their properties on
 * the next, so that large ones need not be parsed.
 */
class EntityTexts {
  readonly #layouts: Layout[] = [];
  /** By the type and the JSON of the names. */
  readonly #numbers = new Map<EntityType, Map<string, number>>();

  textOf(entity: Entity): string {
    const { id, type, createdAt, updatedAt, version, deletingKey } = entity;
    const layout = deletingKey === null && unparsedProperties(entity) === undefined ? this.#layoutOf(entity) : null;
    if (layout !== null) {
      const row: Row = [layout, id, createdAt, updatedAt - createdAt, version, ...Object.values(entity.properties)];
      const text = JSON.stringify(row);
      if (text.length <= eagerCharactersMax) return flat(text.slice(0, -1), ']');
    }
    const fields: Fields = [id, type, createdAt, updatedAt, version, deletingKey];
    return flat(JSON.stringify(fields), '\n', propertiesJson(entity));
  }

  entityOf(text: string): Entity {
    if (isRow(text)) return this.#ofRow(JSON.parse(text) as Row);
    const lineEnd = text.indexOf('\n');
    const [id, type, createdAt, updatedAt, version, deletingKey] = JSON.parse(text.slice(0, lineEnd)) as Fields;
    const entity = { id, type, properties: noProperties, createdAt, updatedAt, version, deletingKey };
    return withProperties(entity, text.slice(lineEnd + 1));
  }

  typeOf(text: string): EntityType {
    if (isRow(text)) return this.#layout(Number(text.slice(1, text.indexOf(',')))).type;
    const start = text.indexOf('"') + 1;
    return text.slice(start, text.indexOf('"', start));
  }

  #ofRow(row: Row): Entity {
    const [layout, id, createdAt, untilUpdateMs, version] = row;
    const { type, names, template } = this.#layout(layout);
    const properties = { ...template };
    let position = firstValue;
    for (const name of names) properties[name] = row[position++] ?? null;
    return { id, type, properties, createdAt, updatedAt: createdAt + untilUpdateMs, version, deletingKey: null };
  }

  #layout(number: number): Layout {
    const layout = this.#layouts[number];
    assert(layout !== undefined, 'layouts are never removed');
    return layout;
  }

  /** Null: the type has too many layouts, or the names are too long. */
  #layoutOf({ type, properties }: Entity): number | null {
    const names = Object.keys(properties);
    const text = JSON.stringify(names);
    const numbers = this.#numbers.get(type) ?? new Map<string, number>();
    const known = numbers.get(text);
    if (known !== undefined || numbers.size === layoutsMax || text.length > namesLengthMax) return known ?? null;
    this.#numbers.set(type, numbers.set(text, this.#layouts.length));
    return this.#layouts.push({ type, names, template: Object.fromEntries(names.map((name) => [name, null])) }) - 1;
  }
}

function isRow(text: string): boolean {
  return text.endsWith(']');
}

/** `join` makes one flat text, where `+` and `JSON.stringify` may keep its parts. */
function flat(...parts: readonly string[]): string {
  return parts.join('');
}
