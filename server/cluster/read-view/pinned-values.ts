import {
  lengthOfKey,
  type CacheKey,
  type CacheValue,
  type ListEnds,
  type ListPrefix,
  type StoreResult,
} from '#server/graph/cache-key.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { KeyMap } from '#server/graph/key-map.ts';
import { heldPropertiesBytes } from '#server/graph/payload/large-properties.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import type { LoadedMemory } from '../node-service.ts';

/** What one operation may load. More would take the memory that all others need. */
export const pinnedBytesMax = 64 * 1024 * 1024;

/** An edge without its properties. */
const edgeBytes = 72;

interface Pinned {
  readonly key: CacheKey;
  value: CacheValue;
  /** The index that the value is true at. */
  asOfIndex: LogIndex;
}

/**
 * The cache, and on top of it the values that one operation has loaded. They are pinned until the operation ends, so that a full cache cannot
 * drop them in between, and are brought forward with the log. Every look-up returns what is true at one index, or undefined. That is the
 * applied index, unless `readAt` names an earlier one.
 */
export class PinnedValues implements GraphView {
  readonly #cache: GraphCache;
  /** The values that this operation has loaded. Null if there are none, as in nearly all operations. */
  #pinned: KeyMap<Pinned> | null = null;
  /** The log index at which the values are read, or null for the applied index. */
  #index: LogIndex | null = null;
  /** Of all values that were loaded, also of those that were replaced. */
  #bytes = 0;
  readonly #memory: LoadedMemory | null;

  constructor(cache: GraphCache, memory: LoadedMemory | null = null) {
    this.#memory = memory;
    this.#cache = cache;
  }

  /** How many values are pinned. */
  get size(): number {
    return this.#pinned?.size ?? 0;
  }

  /** The index at which look-ups answer. */
  get index(): LogIndex {
    return this.#index ?? this.#cache.appliedIndex;
  }

  clear(): void {
    this.#pinned = null;
  }

  /** From now on, look-ups answer what is true at this index, however far the log gets. Null: at the applied index. */
  readAt(index: LogIndex | null): void {
    this.#index = index;
  }

  /** Throws TOO_LARGE beyond `pinnedBytesMax`. */
  pin(key: CacheKey, value: CacheValue, asOfIndex: LogIndex): void {
    assert(value.kind === key.kind, `a value of kind ${value.kind} was fetched for a key of kind ${key.kind}`);
    const bytes = bytesOf(value);
    this.#bytes += bytes;
    if (this.#bytes > pinnedBytesMax)
      throw new GraphError('TOO_LARGE', `one operation may load at most ${pinnedBytesMax} bytes: ask for less at once`);
    this.#memory?.addLoaded(bytes);
    const known = (this.#pinned ??= new KeyMap()).get(key);
    // Of two prefixes of one list, the longer one answers more. If they are equally long, the newer one stays usable for longer.
    if (lengthOfKey(known?.key) <= lengthOfKey(key)) this.#pinned.set(key, { key, value, asOfIndex });
  }

  entity(id: EntityId): Entity | null | undefined {
    const value = this.#isCacheAlone() ? undefined : this.#at({ kind: 'entity', id });
    if (value?.kind === 'entity') return value.entity;
    return this.#isBehind() ? undefined : this.#cache.entity(id);
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    const value = this.#isCacheAlone() ? undefined : this.#at({ kind: 'unique', type, key });
    if (value?.kind === 'unique') return value.id;
    return this.#isBehind() ? undefined : this.#cache.unique(type, key);
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    const value = this.#isCacheAlone() ? undefined : this.#at({ kind: 'association', from, type, to });
    if (value?.kind === 'association') return value.association;
    return this.#isBehind() ? undefined : this.#cache.association(from, type, to);
  }

  count(from: EntityId, type: AssociationType): number | undefined {
    const value = this.#isCacheAlone() ? undefined : this.#at({ kind: 'count', from, type });
    if (value?.kind === 'count') return value.count;
    return this.#isBehind() ? undefined : this.#cache.count(from, type);
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    const value = this.#isCacheAlone() ? undefined : this.#at({ kind: 'list', from, type, length });
    if (value?.kind === 'list' && reaches(value.prefix, length)) return newest(value.prefix, length);
    return this.#isBehind() ? undefined : this.#cache.list(from, type, length);
  }

  /** See `CachedEnds`. */
  ends(from: EntityId, type: AssociationType, length: number, after?: ListPosition): ListEnds | undefined {
    return this.#isAsCached(from, type) ? this.#cache.ends(from, type, length, after) : undefined;
  }

  newest<Name extends keyof ListPosition>(from: EntityId, type: AssociationType, name: Name, after?: ListPosition) {
    return this.#isAsCached(from, type) ? this.#cache.newest(from, type, name, after) : undefined;
  }

  /** Whether no entry has changed a list since the index at which look-ups answer. A run that has paused finds nearly all lists so. */
  #isAsCached(from: EntityId, type: AssociationType): boolean {
    if (!this.#isBehind()) return true;
    const { tail } = this.#cache;
    return this.index >= tail.horizon && !tail.mayHaveChanged({ kind: 'list', from, type, length: 0 }, this.index);
  }

  /** A page from the cached prefix. At an earlier index it is only known if the list has just grown since. */
  page(query: PageQuery): ListPrefix | undefined {
    if (!this.#isBehind()) return this.#cache.page(query);
    const [{ from, type, length }, { tail }] = [query, this.#cache];
    if (this.index < tail.horizon) return undefined;
    const added = new Set<EntityId>();
    for (const effect of tail.touched({ kind: 'list', from, type, length }, this.index)) {
      if (effect.kind !== 'association-put' || effect.created !== true) return undefined;
      added.add(effect.association.to);
    }
    const page = this.#cache.page({ ...query, length: length + added.size + 1 });
    const edges = page?.edges.filter(({ to }) => !added.has(to));
    return edges && { edges: edges.slice(0, length), complete: edges.length <= length };
  }

  /** See `Coverage`. */
  hasEdgeRecords(from: EntityId, type: AssociationType): boolean {
    return this.#cache.coverage.hasEdgeRecords(from, type);
  }

  /** The value of a key at the applied index; undefined: not known here. */
  valueOf(key: CacheKey): CacheValue | undefined {
    switch (key.kind) {
      case 'entity':
        return known(this.entity(key.id), (entity) => ({ kind: 'entity', entity }));
      case 'unique':
        return known(this.unique(key.type, key.key), (id) => ({ kind: 'unique', id }));
      case 'association':
        return known(this.association(key.from, key.type, key.to), (association) => ({
          kind: 'association',
          association,
        }));
      case 'count':
        return known(this.count(key.from, key.type), (count) => ({ kind: 'count', count }));
      case 'list':
        return known(this.list(key.from, key.type, key.length), (prefix) => ({ kind: 'list', prefix }));
    }
  }

  /** Whether the log has got further than the index that look-ups answer at. */
  #isBehind(): boolean {
    return this.#index !== null && this.#index < this.#cache.appliedIndex;
  }

  #isCacheAlone(): boolean {
    return this.#pinned === null && !this.#isBehind();
  }

  /** A pinned value comes first, since it need not be unpacked. */
  #at(key: CacheKey): CacheValue | undefined {
    const pinned = this.#pinned?.get(key);
    const value = pinned && this.#movedToIndex(pinned);
    if (value !== undefined && (value.kind !== 'list' || reaches(value.prefix, lengthOfKey(key)))) return value;
    return this.#isBehind() ? this.#cache.pastValue(key, this.index) : undefined;
  }

  /** Undefined if the value is from ahead of the applied index, or older than the tail, or has changed since `index`. */
  #movedToIndex(pinned: Pinned): CacheValue | undefined {
    const { key, asOfIndex: from } = pinned;
    const [to, { appliedIndex, tail }] = [this.index, this.#cache];
    if (from === to) return pinned.value;
    if (from > appliedIndex || to < tail.horizon) return undefined;
    if (from > to && tail.touched(key, to, from).length > 0) return undefined;
    const value = this.#cache.rollForward({ key, value: pinned.value, from, to });
    if (value === undefined) {
      this.#pinned?.delete(key);
      return undefined;
    }
    pinned.asOfIndex = to;
    return (pinned.value = value);
  }
}

function reaches({ edges, complete }: ListPrefix, length: number): boolean {
  return complete || edges.length >= length;
}

function known<Value>(value: Value | undefined, wrap: (value: Value) => CacheValue): CacheValue | undefined {
  return value === undefined ? undefined : wrap(value);
}

/** The newest `length` edges, so that an answer is not larger than requested. */
function newest(prefix: ListPrefix, length: number): ListPrefix {
  if (prefix.edges.length <= length) return prefix;
  return { edges: prefix.edges.slice(0, length), complete: false };
}

/** An estimate, without what all values of a kind have in common. */
function bytesOf(value: CacheValue): number {
  switch (value.kind) {
    case 'entity':
      return value.entity === null ? 0 : heldPropertiesBytes(value.entity);
    case 'association':
      return value.association === null ? 0 : heldPropertiesBytes(value.association);
    case 'list':
      return bytesOfEdges(value.prefix.edges);
    case 'unique':
    case 'count':
      return 0;
  }
}

/** The same for a result of the database. */
export function bytesOfResult(result: StoreResult): number {
  if (result.kind === 'page') return bytesOfEdges(result.edges);
  return edgeBytes * (Object.values(result).find(Array.isArray)?.length ?? 0);
}

function bytesOfEdges(edges: readonly Association[]): number {
  return edges.reduce((bytes, edge) => bytes + edgeBytes + heldPropertiesBytes(edge), 0);
}
