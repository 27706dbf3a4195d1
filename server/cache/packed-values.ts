import type { Entity, Association, ListPosition, Properties } from '#server/graph/entity.ts';
import type { EntityId, EntityType, LogIndex, TimeMs, AssociationType } from '#server/graph/identifiers.ts';
import { textBytes, propertiesBytes } from '#server/graph/heap-bytes.ts';
import {
  eagerCharactersMax,
  noProperties,
  propertiesJson,
  unparsedProperties,
  withProperties,
} from '#server/graph/payload/large-properties.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { assert } from '#server/graph/errors.ts';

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
    const text = textOf(entity);
    const position = this.#texts.add(text);
    this.#hold(position, text, entity);
    return position;
  }

  get(position: number): Entity {
    const slot = position & this.#mask;
    const known = this.#positions[slot] === position ? this.#objects[slot] : null;
    if (known) return known;
    const text = this.#texts.get(position);
    const entity = entityOf(text);
    this.#hold(position, text, entity);
    return entity;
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

type Fields = readonly [EntityId, EntityType, TimeMs, TimeMs, LogIndex, string | null, Properties?];

/** Small properties are the last field. Large ones follow the fields on a line of their own, so that these can be parsed without them. */
function textOf(entity: Entity): string {
  const { id, type, createdAt, updatedAt, version, deletingKey } = entity;
  const fields = JSON.stringify([id, type, createdAt, updatedAt, version, deletingKey] satisfies Fields);
  const properties = propertiesJson(entity);
  // `join` makes one flat text, where `+` would keep its parts.
  if (properties.length > eagerCharactersMax) return [fields, properties].join('\n');
  return [fields.slice(0, -1), ',', properties, ']'].join('');
}

function entityOf(text: string): Entity {
  const lineEnd = text.endsWith(']') ? -1 : text.indexOf('\n');
  const fields = JSON.parse(lineEnd < 0 ? text : text.slice(0, lineEnd)) as Fields;
  const [id, type, createdAt, updatedAt, version, deletingKey, properties = noProperties] = fields;
  const entity = { id, type, properties, createdAt, updatedAt, version, deletingKey };
  return lineEnd < 0 ? entity : withProperties(entity, text.slice(lineEnd + 1));
}

/**
 * The edges of a list prefix as one array of plain numbers, three to an edge: to, time, version. Oldest first, so that a new edge, which
 * nearly always is the newest, goes to the end. V8 keeps such an array as bare doubles: 24 bytes an edge and 48 for the array.
 */
type PackedEdges = number[];

const numbersPerEdge = 3;
/** A list with up to so many edges is copied when it changes, so that it takes no spare memory. A longer one grows in place. */
const exactEdgesMax = 64;

/** The most edges that are held of one list. When there are more, the oldest ones are dropped, several at a time. */
export const edgesHeldMax = 12_288;
/** More than the 10,000 edges that a path follows of one list, so that a path never needs the database for a list that is cached. */
const edgesHeldAfterCut = 10_752;
/** The position of the empty list, which takes no memory. */
const nowhere = -1;
const empty: PackedEdges = [];

interface Owner {
  readonly from: EntityId;
  readonly type: AssociationType;
}

/** Large properties are held as JSON. */
type HeldProperties = Properties | string;

/** The properties of the edges of one list. Their size is kept, because it is asked for with every change of the list. */
class EdgeProperties {
  readonly #ofEdges = new Map<EntityId, HeldProperties>();
  bytes = 0;

  get(to: EntityId): HeldProperties | undefined {
    return this.#ofEdges.get(to);
  }

  set(to: EntityId, properties: HeldProperties): void {
    this.delete(to);
    this.#ofEdges.set(to, properties);
    this.bytes += bytesOf(properties);
  }

  delete(to: EntityId): void {
    const properties = this.#ofEdges.get(to);
    if (properties === undefined) return;
    this.#ofEdges.delete(to);
    this.bytes -= bytesOf(properties);
  }
}

/** The properties, and their entry in the Map. */
function bytesOf(properties: HeldProperties): number {
  return 40 + (typeof properties === 'string' ? textBytes(properties) : propertiesBytes(properties));
}

/** Prefixes of lists, each found by a number, its position. The few properties of edges are kept beside their list. */
export class EdgeLists {
  readonly #packed = new ValuePool<PackedEdges>();
  readonly #properties = new Map<number, EdgeProperties>();

  /** `edges`: newest first. Only the newest `edgesHeldMax` are kept. */
  add(edges: readonly Association[]): number {
    if (edges.length === 0) return nowhere;
    const packed: PackedEdges = [];
    for (let position = Math.min(edges.length, edgesHeldMax) - 1; position >= 0; position--) {
      const edge = edges[position];
      if (edge !== undefined) packed.push(edge.to, edge.time, edge.version);
    }
    // The copy has no spare capacity, unlike an array that grew by `push`.
    const list = this.#packed.add(packed.slice());
    for (const edge of edges.slice(0, edgesHeldMax)) this.#keepProperties(list, edge);
    return list;
  }

  length(list: number): number {
    return edgesIn(this.#get(list));
  }

  newest(owner: Owner, list: number, length: number): Association[] {
    const packed = this.#get(list);
    const properties = this.#properties.get(list);
    // A feed asks thousands of lists for one edge each. An array that grows by `push` would take more memory than that edge.
    if (length === 1 && packed.length > 0) return [unpack(owner, packed, packed.length - numbersPerEdge, properties)];
    const edges: Association[] = [];
    const end = Math.max(0, packed.length - length * numbersPerEdge);
    for (let offset = packed.length - numbersPerEdge; offset >= end; offset -= numbersPerEdge) {
      edges.push(unpack(owner, packed, offset, properties));
    }
    return edges;
  }

  edge(owner: Owner, list: number, to: EntityId): Association | null {
    const packed = this.#get(list);
    const offset = offsetOfEdge(packed, to);
    return offset < 0 ? null : unpack(owner, packed, offset, this.#properties.get(list));
  }

  /**
   * Adds an edge or moves it to its new time. An edge past the end of an incomplete prefix is left out. Returns the new position of the
   * prefix, and whether it is still complete. `isNew`: the prefix does not hold the edge, so it need not be searched.
   */
  put(
    list: number,
    edge: Association,
    prefix: { readonly complete: boolean; readonly isNew: boolean },
  ): { readonly position: number; readonly complete: boolean } {
    let packed = this.#get(list);
    const oldest = packed.length === 0 ? null : positionAt(packed, 0);
    const present = prefix.isNew ? -1 : offsetOfEdge(packed, edge.to);
    if (present >= 0) packed = withoutEdge(packed, present);
    const isInside = prefix.complete || (oldest !== null && comparePositions(edge, oldest) <= 0);
    if (isInside) packed = withEdge(packed, offsetFor(packed, edge), edge);

    const tooLong = edgesIn(packed) > edgesHeldMax;
    const cut = tooLong ? newestEdges(packed, edgesHeldAfterCut) : packed;
    const position = this.#set(list, cut);
    if (isInside) this.#keepProperties(position, edge);
    else this.#properties.get(position)?.delete(edge.to);
    if (tooLong) this.#dropPropertiesOf(position, packed, cut);
    return { position, complete: prefix.complete && !tooLong };
  }

  remove(list: number, to: EntityId): number {
    const packed = this.#get(list);
    const present = offsetOfEdge(packed, to);
    if (present < 0) return list;
    this.#properties.get(list)?.delete(to);
    return this.#set(list, withoutEdge(packed, present));
  }

  drop(list: number): void {
    if (list === nowhere) return;
    this.#packed.remove(list);
    this.#properties.delete(list);
  }

  bytes(list: number): number {
    if (list === nowhere) return 0;
    return 8 + packedBytes(this.#get(list)) + (this.#properties.get(list)?.bytes ?? 0);
  }

  clear(): void {
    this.#packed.clear();
    this.#properties.clear();
  }

  #get(list: number): PackedEdges {
    return list === nowhere ? empty : this.#packed.get(list);
  }

  #set(list: number, packed: PackedEdges): number {
    if (packed.length === 0) {
      this.drop(list);
      return nowhere;
    }
    if (list === nowhere) return this.#packed.add(packed);
    this.#packed.set(list, packed);
    return list;
  }

  #keepProperties(list: number, edge: Association): void {
    const kept = this.#properties.get(list);
    const held = unparsedProperties(edge) ?? edge.properties;
    if (typeof held !== 'string' && Object.keys(held).length === 0) {
      kept?.delete(edge.to);
      return;
    }
    const properties = kept ?? new EdgeProperties();
    if (kept === undefined) this.#properties.set(list, properties);
    properties.set(edge.to, held);
  }

  #dropPropertiesOf(list: number, before: PackedEdges, after: PackedEdges): void {
    const kept = this.#properties.get(list);
    if (kept === undefined) return;
    for (let offset = 0; offset < before.length - after.length; offset += numbersPerEdge) {
      kept.delete((before[offset] ?? 0) as EntityId);
    }
  }
}

function positionAt(packed: PackedEdges, offset: number): { readonly time: number; readonly to: EntityId } {
  return { to: (packed[offset] ?? 0) as EntityId, time: packed[offset + 1] ?? 0 };
}

function unpack(
  owner: Owner,
  packed: PackedEdges,
  offset: number,
  properties: EdgeProperties | undefined,
): Association {
  const to = (packed[offset] ?? 0) as EntityId;
  const held = properties?.get(to) ?? noProperties;
  const edge = {
    from: owner.from,
    type: owner.type,
    to,
    time: packed[offset + 1] ?? 0,
    properties: typeof held === 'string' ? noProperties : held,
    version: (packed[offset + 2] ?? 0) as LogIndex,
  };
  return typeof held === 'string' ? withProperties(edge, held) : edge;
}

function edgesIn(edges: PackedEdges): number {
  return edges.length / numbersPerEdge;
}

/** Where the edge to `to` starts, or -1. Begins with the newest one: recent edges are undone and looked up most often. */
function offsetOfEdge(edges: PackedEdges, to: EntityId): number {
  for (let offset = edges.length - numbersPerEdge; offset >= 0; offset -= numbersPerEdge) {
    if (edges[offset] === to) return offset;
  }
  return -1;
}

/** Where an edge at this position is or would go. */
function offsetFor(edges: PackedEdges, position: ListPosition): number {
  let low = 0;
  let high = edgesIn(edges);
  while (low < high) {
    const middle = (low + high) >>> 1;
    const time = edges[middle * numbersPerEdge + 1] ?? 0;
    const to = edges[middle * numbersPerEdge] ?? 0;
    if (time < position.time || (time === position.time && to < position.to)) low = middle + 1;
    else high = middle;
  }
  return low * numbersPerEdge;
}

/** Returns the array with one more edge. The array that was given must not be used afterwards. */
function withEdge(edges: PackedEdges, offset: number, edge: Association): PackedEdges {
  if (edgesIn(edges) >= exactEdgesMax) {
    if (offset === edges.length) edges.push(edge.to, edge.time, edge.version);
    else edges.splice(offset, 0, edge.to, edge.time, edge.version);
    return edges;
  }
  const added = [edge.to, edge.time, edge.version];
  if (edges.length === 0) return added;
  return offset === edges.length ? edges.concat(added) : edges.slice(0, offset).concat(added, edges.slice(offset));
}

/** Returns the array without one edge. The array that was given must not be used afterwards. */
function withoutEdge(edges: PackedEdges, offset: number): PackedEdges {
  if (edgesIn(edges) > exactEdgesMax) {
    edges.splice(offset, numbersPerEdge);
    return edges;
  }
  return edges.slice(0, offset).concat(edges.slice(offset + numbersPerEdge));
}

function newestEdges(edges: PackedEdges, length: number): PackedEdges {
  return edges.slice(Math.max(0, edges.length - length * numbersPerEdge));
}

/** The bytes of the array. One that grows in place has up to half its length to spare; a quarter is counted. */
function packedBytes(edges: PackedEdges): number {
  const numbers = edges.length;
  return 48 + 8 * (edgesIn(edges) > exactEdgesMax ? numbers * 1.25 : numbers);
}

/** Values found by a number, so that a record can refer to one in 8 bytes. The numbers of removed values are used again. */
export class ValuePool<Value> {
  #values: (Value | undefined)[] = [];
  #free: number[] = [];

  add(value: Value): number {
    const position = this.#free.pop();
    if (position === undefined) return this.#values.push(value) - 1;
    this.#values[position] = value;
    return position;
  }

  get(position: number): Value {
    const value = this.#values[position];
    assert(value !== undefined, `there is no value ${position}`);
    return value;
  }

  set(position: number, value: Value): void {
    this.#values[position] = value;
  }

  remove(position: number): void {
    this.#values[position] = undefined;
    this.#free.push(position);
  }

  clear(): void {
    this.#values = [];
    this.#free = [];
  }
}
