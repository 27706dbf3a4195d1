import type { ListEnds, ListPrefix } from '#server/graph/cache-key.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import { idsPerEntryMax, type AssociationType, type EntityId, type LogIndex } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { noProperties, withProperties } from '#server/graph/payload/large-properties.ts';
import { spanOfPage, type Between, type PageQuery } from '#server/graph/query/page-of-list.ts';
import { EdgeFinder, finderBytesFor } from './edge-finder.ts';
import { notShared, OwnProperties, SharedProperties } from './edge-properties.ts';
import type { PageReader, PageWriter } from './record-page.ts';
import { ValuePool } from './value-pool.ts';

/**
 * The edges of a list prefix as one array of plain numbers, three to an edge: to, time, and the version with the tag of the properties.
 * Oldest first, so that a new edge, which nearly always is the newest, goes to the end.
 * V8 keeps such an array as bare doubles: 24 bytes an edge and 48 for the array.
 */
type PackedEdges = number[];

const numbersPerEdge = 3;
/** A log index leaves so much space in a safe integer, as in an id. */
const tagsMax = idsPerEntryMax;
const singlesGrowth = 1.2;
/** With its share of what growth leaves unused. */
const singleBytes = 26;
/** A list with up to this many edges is copied when it changes, so that it takes no spare memory. A longer one grows in place. */
const exactEdgesMax = 64;

/** The most edges that are held of one list. When there are more, the oldest ones are dropped, several at a time. */
export const edgesHeldMax = 12_288;
/** More than the 10,000 edges that a path follows of one list, so that a path never needs the database for a list that is cached. */
export const edgesHeldAfterCut = 10_752;
/** The position of the empty list, which takes no memory. */
const nowhere = -1;
const empty: PackedEdges = [];

interface Owner {
  readonly from: EntityId;
  readonly type: AssociationType;
}

/** Prefixes of lists, each found by a number, its position. */
export class EdgeLists {
  readonly #packed = new ValuePool<PackedEdges>();
  #singles = new SingleEdges();
  readonly #shared = new SharedProperties(tagsMax);
  readonly #properties = new Map<number, OwnProperties>();
  /** Of the long lists in which edges were looked up. */
  readonly #finders = new Map<number, EdgeFinder>();

  /** `edges`: newest first. Only the newest `edgesHeldMax` are kept. */
  add(edges: readonly Association[]): number {
    const packed: PackedEdges = [];
    let properties: OwnProperties | undefined;
    for (const edge of edges.slice(0, edgesHeldMax).reverse()) {
      const tag = this.#shared.tagOf(edge);
      packed.push(...numbersOf(edge, tag));
      if (tag === notShared) (properties ??= new OwnProperties()).set(edge);
    }
    // The copy has no spare capacity, unlike an array that grew by `push`.
    return this.#replace(nowhere, packed.slice(), properties);
  }

  write(list: number, page: PageWriter): void {
    const packed = this.#get(list);
    page.number(edgesIn(packed));
    for (const number of packed) page.number(number);
    for (let offset = 0; offset < packed.length; offset += numbersPerEdge) {
      const tag = tagIn(packed[offset + 2] ?? 0);
      if (tag === notShared) {
        const held = this.#properties.get(list)?.get(positionAt(packed, offset).to) ?? noProperties;
        page.text(typeof held === 'string' ? held : JSON.stringify(held));
      } else if (tag > 0) page.explain('tag', tag, () => JSON.stringify(this.#shared.get(tag)));
    }
  }

  /** Returns a function that adds the next list of the page, with the tags that its properties have here. That returns its position. */
  reading(page: PageReader): (type: AssociationType) => number {
    const sharedOf = page.codes((json, type: AssociationType) => ({
      json,
      tag: this.#shared.tagOf(withProperties({ type, properties: noProperties }, json)),
    }));
    return (type) => {
      const packed: PackedEdges = [];
      let properties: OwnProperties | undefined;
      for (let left = page.number(); left > 0; left--) {
        const to = page.number() as EntityId;
        const time = page.number();
        const tagged = page.number();
        const sent = tagIn(tagged);
        const shared = sent > notShared ? sharedOf(sent, type) : null;
        const tag = shared?.tag ?? sent;
        packed.push(to, time, tagged - sent + tag);
        if (tag === notShared)
          (properties ??= new OwnProperties()).set(
            withProperties({ to, properties: noProperties }, shared?.json ?? page.text()),
          );
      }
      return this.#replace(nowhere, packed.slice(), properties);
    };
  }

  length(list: number): number {
    return isSingle(list) ? 1 : edgesIn(this.#get(list));
  }

  head(owner: Owner, list: number, length: number): Association[] {
    const packed = this.#get(list);
    // oxlint-disable-next-line unicorn/no-new-array -- An array that grows by `push` would take more memory than a few edges.
    const edges = new Array<Association>(Math.min(length, edgesIn(packed)));
    for (let nth = 0; nth < edges.length; nth++)
      edges[nth] = this.#unpack(owner, list, packed, packed.length - (nth + 1) * numbersPerEdge);
    return edges;
  }

  /** The newest ends beyond a position. `isComplete`: the prefix is the whole list. Undefined: it is too short. */
  ends(list: number, length: number, isComplete: boolean, after?: ListPosition): ListEnds | undefined {
    const packed = this.#get(list);
    const end = after === undefined ? packed.length : offsetFor(packed, after);
    const count = Math.min(length, end / numbersPerEdge);
    if (count < length && !isComplete) return undefined;
    // oxlint-disable-next-line unicorn/no-new-array -- As above.
    const ids = new Array<EntityId>(count);
    // A slice already holds bare doubles.
    const times = packed.slice(0, count);
    for (let nth = 0, offset = end - numbersPerEdge; nth < count; nth++, offset -= numbersPerEdge) {
      ids[nth] = asId(packed[offset] ?? 0);
      times[nth] = packed[offset + 1] ?? 0;
    }
    return { ids, times, complete: isComplete && count * numbersPerEdge === end };
  }

  /** One member of the newest edge beyond a position. Null if the prefix has none. */
  newestAfter(list: number, name: keyof ListPosition, after: ListPosition): EntityId | null {
    const packed = this.#get(list);
    const offset = offsetFor(packed, after) - numbersPerEdge;
    return offset < 0 ? null : asId(packed[offset + (name === 'to' ? 0 : 1)] ?? 0);
  }

  /** One member of the newest edge, or null if there is none. */
  newest<Name extends keyof ListPosition>(list: number, name: Name): ListPosition[Name] | null {
    if (list === nowhere) return null;
    const nth = name === 'to' ? 0 : 1;
    const number = isSingle(list) ? this.#singles.numberAt(list, nth) : this.#packed.get(list).at(nth - numbersPerEdge);
    return asId(number ?? 0);
  }

  /** Finds a page by bisection, and unpacks only its edges. Undefined: edges beyond the prefix may belong to it. */
  page(list: number, query: PageQuery, isComplete: boolean): ListPrefix | undefined {
    const [packed, { older, newer }] = [this.#get(list), spanOfPage(query)];
    const start = older === null ? 0 : offsetFor(packed, { time: older.time, to: older.to + 1 });
    const end = newer === null ? packed.length : offsetFor(packed, newer);
    const count = (end - start) / numbersPerEdge;
    const complete = count <= query.length;
    if (!isComplete && start === 0 && (complete || query.isOldestFirst)) return undefined;
    const [first, step] = query.isOldestFirst ? [start, numbersPerEdge] : [end - numbersPerEdge, -numbersPerEdge];
    const edges: Association[] = [];
    for (let nth = 0; nth < Math.min(count, query.length); nth++)
      edges.push(this.#unpack(query, list, packed, first + nth * step));
    return { edges, complete };
  }

  edge(owner: Owner, list: number, to: EntityId): Association | null {
    const packed = this.#get(list);
    const offset = this.#find(list, packed, to);
    return offset < 0 ? null : this.#unpack(owner, list, packed, offset);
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
    const present = prefix.isNew ? -1 : this.#find(list, packed, edge.to);
    if (movesOthers(packed, edge, present)) this.#finders.delete(list);
    if (present >= 0) packed = withoutEdge(packed, present);
    const isInside = prefix.complete || (oldest !== null && comparePositions(edge, oldest) <= 0);
    let properties = this.#properties.get(list);
    properties?.delete(edge.to);
    if (isInside) {
      const tag = this.#shared.tagOf(edge);
      packed = withEdge(packed, offsetFor(packed, edge), numbersOf(edge, tag));
      if (tag === notShared) (properties ??= new OwnProperties()).set(edge);
    }
    const tooLong = edgesIn(packed) > edgesHeldMax;
    const cut = tooLong ? newestEdges(packed, edgesHeldAfterCut) : packed;
    for (let offset = 0; offset < packed.length - cut.length; offset += numbersPerEdge)
      properties?.delete(positionAt(packed, offset).to);
    return { position: this.#replace(list, cut, properties), complete: prefix.complete && !tooLong };
  }

  remove(list: number, to: EntityId): number {
    const packed = this.#get(list);
    const present = this.#find(list, packed, to);
    if (present < 0) return list;
    this.#finders.delete(list);
    const properties = this.#properties.get(list);
    properties?.delete(to);
    return this.#replace(list, withoutEdge(packed, present), properties);
  }

  drop(list: number): void {
    if (list === nowhere) return;
    (isSingle(list) ? this.#singles : this.#packed).remove(list);
    this.#properties.delete(list);
    this.#finders.delete(list);
  }

  bytes(list: number): number {
    if (list === nowhere) return 0;
    return (isSingle(list) ? singleBytes : 8 + packedBytes(this.#get(list))) + (this.#properties.get(list)?.bytes ?? 0);
  }

  clear(): void {
    this.#packed.clear();
    this.#singles = new SingleEdges();
    this.#properties.clear();
    this.#finders.clear();
  }

  /** Where the edge to `to` starts, or -1. */
  #find(list: number, packed: PackedEdges, to: EntityId): number {
    if (finderBytesFor(edgesIn(packed)) === 0) return offsetOfEdge(packed, to);
    let finder = this.#finders.get(list);
    if (finder === undefined) this.#finders.set(list, (finder = new EdgeFinder(numbersPerEdge)));
    return finder.offsetOf(packed, to);
  }

  #get(list: number): PackedEdges {
    if (isSingle(list)) return this.#singles.get(list);
    return list === nowhere ? empty : this.#packed.get(list);
  }

  /** Returns the new position. */
  #replace(list: number, packed: PackedEdges, properties: OwnProperties | undefined): number {
    let position = list;
    if (list > nowhere && edgesIn(packed) > 1) this.#packed.set(list, packed);
    else {
      this.drop(list);
      if (packed.length === 0) return nowhere;
      position = (edgesIn(packed) === 1 ? this.#singles : this.#packed).add(packed);
    }
    if (properties !== undefined) this.#properties.set(position, properties);
    return position;
  }

  #unpack({ from, type }: Owner, list: number, packed: PackedEdges, offset: number): Association {
    const to = (packed[offset] ?? 0) as EntityId;
    const tagged = packed[offset + 2] ?? 0;
    const version = Math.floor(tagged / tagsMax) as LogIndex;
    const held = this.#shared.get(tagged - version * tagsMax) ?? this.#properties.get(list)?.get(to) ?? noProperties;
    const properties = typeof held === 'string' ? noProperties : held;
    const edge = { from, type, to, time: packed[offset + 1] ?? 0, properties, version };
    return typeof held === 'string' ? withProperties(edge, held) : edge;
  }
}

/**
 * The lists with one edge, such as the author of a post. Most lists of an app are such. They share one array, so that each takes a third of the
 * memory and is no work for the garbage collector. The position of such a list is its negated offset in that array.
 */
class SingleEdges {
  #numbers = new Float64Array(64 * numbersPerEdge);
  #end = numbersPerEdge;
  /** The first of a chain of free offsets; 0: none. */
  #free = 0;

  add(edge: PackedEdges): number {
    const offset = this.#take();
    this.#numbers.set(edge, offset);
    return -offset;
  }

  get(position: number): PackedEdges {
    const numbers = this.#numbers;
    return [numbers[-position] ?? 0, numbers[1 - position] ?? 0, numbers[2 - position] ?? 0];
  }

  numberAt(position: number, nth: number): number {
    return this.#numbers[nth - position] ?? 0;
  }

  remove(position: number): void {
    this.#numbers[-position] = this.#free;
    this.#free = -position;
  }

  #take(): number {
    const offset = this.#free > 0 ? this.#free : this.#end;
    if (offset === this.#end) this.#end += numbersPerEdge;
    else this.#free = this.#numbers[offset] ?? 0;
    if (this.#end > this.#numbers.length) {
      const numbers = new Float64Array(Math.ceil(this.#end * singlesGrowth));
      numbers.set(this.#numbers);
      this.#numbers = numbers;
    }
    return offset;
  }
}

/** V8 allocates no memory for an integer of 32 bits, but only if it knows that the number is one. */
function asId(number: number): EntityId {
  return ((number | 0) === number ? number | 0 : number) as EntityId;
}

function isSingle(list: number): boolean {
  return list < nowhere;
}

function numbersOf({ to, time, version }: Association, tag: number): PackedEdges {
  return [to, time, version * tagsMax + tag];
}

function tagIn(tagged: number): number {
  return tagged - Math.floor(tagged / tagsMax) * tagsMax;
}

function positionAt(packed: PackedEdges, offset: number): { readonly time: number; readonly to: EntityId } {
  return { to: (packed[offset] ?? 0) as EntityId, time: packed[offset + 1] ?? 0 };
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

/** Whether putting the edge may change the offsets of others. `present`: its own, or -1. */
function movesOthers(edges: PackedEdges, edge: Association, present: number): boolean {
  if (present >= 0) return positionAt(edges, present).time !== edge.time;
  return edgesIn(edges) === edgesHeldMax || offsetFor(edges, edge) < edges.length;
}

/** Where an edge at this position is or would go. */
function offsetFor(edges: PackedEdges, position: Between): number {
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
function withEdge(edges: PackedEdges, offset: number, added: PackedEdges): PackedEdges {
  if (edgesIn(edges) >= exactEdgesMax) {
    if (offset === edges.length) edges.push(...added);
    else edges.splice(offset, 0, ...added);
    return edges;
  }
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

/** The bytes of the array and its finder. An array that grows in place has up to half its length to spare; a quarter is counted. */
function packedBytes(edges: PackedEdges): number {
  const numbers = edges.length;
  return 48 + 8 * (edgesIn(edges) > exactEdgesMax ? numbers * 1.25 : numbers) + finderBytesFor(edgesIn(edges));
}
