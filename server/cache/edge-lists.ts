import type { ListEnds, ListPrefix } from '#server/graph/cache-key.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { noProperties, propertiesJson, withProperties } from '#server/graph/payload/large-properties.ts';
import { spanOfPage, type PageQuery } from '#server/graph/query/page-of-list.ts';
import { findEdge, finderWordsFor, resetFinder } from './edge-finder.ts';
import { notShared, ownProperties, SharedProperties } from './edge-properties.ts';
import { PackedEdges, tagsMax, widthFor, widths, wordsFor, type EdgeNumbers } from './packed-edges.ts';
import type { PageReader, PageWriter } from './record-page.ts';
import { noAddress, offsetOf, Slabs, type Addresses } from './slabs.ts';

/** The most edges that are held of one list. When there are more, the oldest ones are dropped, several at a time. */
export const edgesHeldMax = 12_288;
/** More than the 10,000 edges that a path follows of one list, so that a path never needs the database for a list that is cached. */
export const edgesHeldAfterCut = 10_752;

/** The head of the empty list, which has no block. */
const noEdges = new Int32Array(1);
/** A slice of this holds bare doubles from the start. */
const doubles = Array.from({ length: 1_024 }, () => 0.5);
/** Edges are gathered here until their width is known. */
const staging = new Int32Array(wordsFor(edgesHeldMax, widths.withProperties));

interface Owner {
  readonly from: EntityId;
  readonly type: AssociationType;
}

/** Prefixes of lists, outside the heap. Each is found by a number that the caller chooses, `list`, under which `addresses` keeps its block. */
export class EdgeLists {
  readonly #addresses: Addresses;
  readonly #slabs: Slabs;
  readonly #shared = new SharedProperties(tagsMax);
  readonly #view = new PackedEdges(noEdges, 0);
  /** Made when it is first needed, since most apps have none. */
  #ownIfAny: ReturnType<typeof ownProperties> | null = null;

  constructor(addresses: Addresses) {
    this.#addresses = addresses;
    this.#slabs = new Slabs(addresses);
  }

  /** Fills an empty list. `edges`: newest first. Only the newest `edgesHeldMax` are kept. */
  add(list: number, edges: readonly Association[]): void {
    const staged = stage(Math.min(edges.length, edgesHeldMax));
    for (let nth = 0; nth < staged.count; nth++) {
      const edge = edges[staged.count - 1 - nth];
      assert(edge !== undefined, 'a list has no holes');
      this.#set(staged, nth, this.#numbersOf(edge));
    }
    this.store(list, staged);
  }

  /** Packs these edges as tightly as they allow. The list must have no others. */
  store(list: number, staged: PackedEdges): void {
    if (staged.count > 0) staged.copyTo(this.#resize(list, staged.count, staged.leastWidth()));
  }

  discard(staged: PackedEdges): void {
    this.#removeProperties(staged, 0, staged.count);
  }

  write(list: number, page: PageWriter): void {
    const packed = this.#get(list);
    page.number(packed.count);
    for (let nth = 0; nth < packed.count; nth++) {
      const tag = packed.tag(nth);
      page.number(packed.to(nth));
      page.number(packed.time(nth));
      page.number(packed.version(nth) * tagsMax + tag);
      if (tag === notShared) page.text(this.#own.texts.get(packed.own(nth)));
      else if (tag > 0) page.explain('tag', tag, () => JSON.stringify(this.#shared.get(tag)));
    }
  }

  /** Returns a function that reads the next list of the page, with the tags that its properties have here. `store` or `discard` its result at once. */
  reading(page: PageReader): (type: AssociationType) => PackedEdges {
    const sharedOf = page.codes((json, type: AssociationType) => ({
      json,
      tag: this.#shared.tagOf(withProperties({ type, properties: noProperties }, json), json),
    }));
    return (type) => {
      const staged = stage(page.number());
      for (let nth = 0; nth < staged.count; nth++) {
        const to = page.number();
        const time = page.number();
        const tagged = page.number();
        const version = Math.floor(tagged / tagsMax);
        const sent = tagged - version * tagsMax;
        const shared = sent > notShared ? sharedOf(sent, type) : null;
        const tag = shared?.tag ?? sent;
        const own = tag === notShared ? this.#own.add(shared?.json ?? page.text()) : 0;
        this.#set(staged, nth, { to, time, version, tag, own });
      }
      return staged;
    };
  }

  length(list: number): number {
    return this.#get(list).count;
  }

  head(owner: Owner, list: number, length: number): Association[] {
    const packed = this.#get(list);
    // oxlint-disable-next-line unicorn/no-new-array -- An array that grows by `push` would take more memory than a few edges.
    const edges = new Array<Association>(Math.min(length, packed.count));
    for (let nth = 0; nth < edges.length; nth++) edges[nth] = this.#unpack(owner, packed, packed.count - 1 - nth);
    return edges;
  }

  /** The newest ends beyond a position. `isComplete`: the prefix is the whole list. Undefined: it is too short. */
  ends(list: number, length: number, isComplete: boolean, after?: ListPosition): ListEnds | undefined {
    const packed = this.#get(list);
    const end = after === undefined ? packed.count : packed.placeOf(after.time, after.to);
    const count = Math.min(length, end);
    if (count < length && !isComplete) return undefined;
    // oxlint-disable-next-line unicorn/no-new-array -- As above.
    const ids = new Array<EntityId>(count);
    while (doubles.length < count) doubles.push(0.5);
    const times = doubles.slice(0, count);
    packed.readEnds(end, ids, times);
    return { ids, times, complete: isComplete && count === end };
  }

  /** One member of the newest edge, or of the newest one beyond a position. Null if the prefix has none. */
  newest<Name extends keyof ListPosition>(list: number, name: Name, after?: ListPosition): ListPosition[Name] | null {
    const packed = this.#get(list);
    const nth = (after === undefined ? packed.count : packed.placeOf(after.time, after.to)) - 1;
    return nth < 0 ? null : asId(name === 'to' ? packed.to(nth) : packed.time(nth));
  }

  /** Finds a page by bisection, and unpacks only its edges. Undefined: edges beyond the prefix may belong to it. */
  page(list: number, query: PageQuery, isComplete: boolean): ListPrefix | undefined {
    const [packed, { older, newer }] = [this.#get(list), spanOfPage(query)];
    const start = older === null ? 0 : packed.placeOf(older.time, older.to + 1);
    const end = newer === null ? packed.count : packed.placeOf(newer.time, newer.to);
    const count = end - start;
    const complete = count <= query.length;
    if (!isComplete && start === 0 && (complete || query.isOldestFirst)) return undefined;
    const edges: Association[] = [];
    for (let nth = 0; nth < Math.min(count, query.length); nth++)
      edges.push(this.#unpack(query, packed, query.isOldestFirst ? start + nth : end - 1 - nth));
    return { edges, complete };
  }

  edge(owner: Owner, list: number, to: EntityId): Association | null {
    const packed = this.#get(list);
    const nth = this.#find(list, packed, to);
    return nth < 0 ? null : this.#unpack(owner, packed, nth);
  }

  /**
   * Adds an edge or moves it to its new time. An edge past the end of an incomplete prefix is left out. Returns whether the prefix is still
   * complete. `isNew`: the prefix does not hold the edge, so it need not be searched.
   */
  put(list: number, edge: Association, prefix: { readonly complete: boolean; readonly isNew: boolean }): boolean {
    const packed = this.#get(list);
    const present = prefix.isNew ? -1 : this.#find(list, packed, edge.to);
    if (present >= 0 && packed.time(present) === edge.time) {
      this.#splice(list, present, 1, this.#numbersOf(edge));
      return prefix.complete;
    }
    const place = packed.placeOf(edge.time, edge.to);
    if (present >= 0) this.#splice(list, present, 1, null);
    if (!prefix.complete && place === 0) return false;
    this.#splice(list, present >= 0 && present < place ? place - 1 : place, 0, this.#numbersOf(edge));
    const count = this.length(list);
    if (count > edgesHeldMax) this.#splice(list, 0, count - edgesHeldAfterCut, null);
    return prefix.complete && count <= edgesHeldMax;
  }

  remove(list: number, to: EntityId): void {
    const present = this.#find(list, this.#get(list), to);
    if (present >= 0) this.#splice(list, present, 1, null);
  }

  /** Makes the list empty. */
  drop(list: number): void {
    this.discard(this.#get(list));
    this.#slabs.free(list);
  }

  bytes(list: number): number {
    const bytes = this.#slabs.bytesOf(list);
    return this.#ownIfAny === null ? bytes : bytes + this.#get(list).ownBytes;
  }

  /** The caller must forget the addresses. */
  clear(): void {
    this.#slabs.clear();
    this.#ownIfAny?.clear();
  }

  get #own() {
    return (this.#ownIfAny ??= ownProperties());
  }

  /** Each call moves the same view, since a page reads hundreds of lists. */
  #get(list: number): PackedEdges {
    const address = this.#addresses.addressOf(list);
    const words = address === noAddress ? noEdges : this.#slabs.wordsAt(address);
    const packed = this.#view.moveTo(words, offsetOf(address));
    assert(packed.count > 0 || address === noAddress, 'a freed list is read');
    return packed;
  }

  /** The number of the edge to `to`, or -1. */
  #find(list: number, packed: PackedEdges, to: EntityId): number {
    if (finderWordsFor(packed.count) === 0) return packed.scan(to, 0);
    return findEdge(packed, this.#endOf(this.#addresses.addressOf(list)), to);
  }

  #endOf(address: number): number {
    return offsetOf(address) + this.#slabs.capacityAt(address);
  }

  /** Replaces `removed` edges from `at` on by one edge or by none. */
  #splice(list: number, at: number, removed: number, added: EdgeNumbers | null): void {
    let packed = this.#get(list);
    const before = packed.count;
    const next = at + (added === null ? 0 : 1);
    const count = before - removed + next - at;
    if (count === 0) return this.drop(list);
    const widthOfAdded = added === null ? widths.narrow : widthFor(added);
    if (before === 0) packed = this.#resize(list, 1, widthOfAdded);
    else if (widthOfAdded > packed.width) packed = this.#withWidth(list, widthOfAdded);
    this.#removeProperties(packed, at, at + removed);
    if (count > before) packed = this.#resize(list, count, packed.width, { keepsFinder: at === before });
    packed.move(next, at + removed, before);
    if (count < before) packed = this.#resize(list, count, packed.width);
    if (added !== null) this.#set(packed, at, added);
    if (removed === 0 || packed.width === widthOfAdded) return;
    const width = packed.leastWidth();
    if (width < packed.width) this.#withWidth(list, width);
  }

  /** The words of the edges stay where they are in the block. `keepsFinder`: the edges keep their numbers too. */
  #resize(list: number, count: number, width: number, { keepsFinder = false } = {}): PackedEdges {
    const before = this.#addresses.addressOf(list);
    const finderWords = finderWordsFor(count);
    const address = this.#slabs.resize(list, wordsFor(count, width) + finderWords);
    const words = this.#slabs.wordsAt(address);
    const hasFinder = keepsFinder && address === before && finderWordsFor(count - 1) > 0;
    if (finderWords > 0 && !hasFinder) resetFinder(words, this.#endOf(address));
    const packed = PackedEdges.begin(words, offsetOf(address), { count, width });
    if (before === noAddress) packed.ownBytes = 0;
    return packed;
  }

  #withWidth(list: number, width: number): PackedEdges {
    const before = this.#get(list);
    const staged = before.copyTo(stage(before.count));
    return staged.copyTo(this.#resize(list, staged.count, width));
  }

  #set(packed: PackedEdges, nth: number, numbers: EdgeNumbers): void {
    packed.set(nth, numbers);
    if (numbers.tag === notShared) packed.ownBytes += this.#own.texts.bytes(numbers.own);
  }

  /** Adds the properties of the edge, if they are its own. */
  #numbersOf(edge: Association): EdgeNumbers {
    const json = propertiesJson(edge);
    const tag = this.#shared.tagOf(edge, json);
    const own = tag === notShared ? this.#own.add(json) : 0;
    return { to: edge.to, time: edge.time, version: edge.version, tag, own };
  }

  #removeProperties(packed: PackedEdges, start: number, end: number): void {
    if (packed.width !== widths.withProperties) return;
    for (let nth = start; nth < end; nth++) {
      if (packed.tag(nth) !== notShared) continue;
      packed.ownBytes -= this.#own.texts.bytes(packed.own(nth));
      this.#own.remove(packed.own(nth));
    }
  }

  #unpack(owner: Owner, packed: PackedEdges, nth: number): Association {
    const shared = this.#shared.get(packed.tag(nth));
    return shared === undefined ? this.#unpackOwn(owner, packed, nth) : packed.association(nth, owner, shared);
  }

  #unpackOwn(owner: Owner, packed: PackedEdges, nth: number): Association {
    const held = this.#own.get(packed.own(nth));
    if (typeof held !== 'string') return packed.association(nth, owner, held);
    return withProperties(packed.association(nth, owner, noProperties), held);
  }
}

function stage(count: number): PackedEdges {
  if (!(count >= 0 && count <= edgesHeldMax)) throw new Error(`a prefix cannot have ${count} edges`);
  const staged = PackedEdges.begin(staging, 0, { count, width: widths.withProperties });
  staged.ownBytes = 0;
  return staged;
}

/** V8 allocates no memory for an integer of 32 bits, but only if it knows that the number is one. */
function asId(number: number): EntityId {
  return ((number | 0) === number ? number | 0 : number) as EntityId;
}
