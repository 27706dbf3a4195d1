import type { ListPrefix } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { wholeLengths } from '#server/graph/lists/plan.ts';
import type { KeyedCombination } from '#server/graph/query/indexed-query.ts';
import type { ScannedGraph } from '#server/graph/query/scan.ts';
import type { EntryIds } from '../context/ids-cache.ts';
import { isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';

/** Thrown to end a loop that lacks a value or takes too long. It is made once, since a new error costs more than the loop. */
export const loopEnded = new Error('the loop cannot go on');

/** The value for which `loopEnded` was thrown last. */
let missed: Promise<unknown> | null = null;

/** Reading this many ends of a list counts as one look-up. */
const endsPerLookup = 32;

const emptyList: ListPrefix = { edges: [], complete: true };

export function inMemory<Value>(value: MaybePromise<Value>): Value {
  if (!isPromise(value)) return value;
  missed = value;
  throw loopEnded;
}

/** Call it when you catch `loopEnded`. Null: the loop has not ended for lack of a value. */
export function takeMissed(): Promise<unknown> | null {
  const value = missed;
  missed = null;
  return value;
}

/**
 * The associations that a client sees, as far as they are in memory. A client's conditions are decided on it, so hidden
 * ends do not exist for them. Every method may throw `loopEnded`.
 */
export class CachedGraph implements ScannedGraph {
  readonly #context: OperationContext;
  /** The present loop ends when the run has made this many look-ups. Other work lowers it. */
  lookupsMax = 0;

  constructor(context: OperationContext) {
    this.#context = context;
  }

  /** It decides no rule: the entity may be hidden, and still has its hidden properties. */
  entity(id: EntityId): Entity | null {
    return this.#known(this.#context.unfiltered.entity(id));
  }

  /** Reads a single association, or all of a short list. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix {
    const context = this.#context;
    if (length === 1 && context.inForce.associations.get(type)?.single === true) {
      const edge = this.#known(context.onlyEdge(from, type));
      return edge === null ? emptyList : { edges: [edge], complete: true };
    }
    const count = context.unfiltered.cachedCount(from, type) ?? Infinity;
    if (count > wholeLengths.conditions) throw loopEnded;
    return { edges: this.visible(from, type, this.storedEdges(from, type, count)), complete: true };
  }

  newest(from: EntityId, type: AssociationType): EntityId | null {
    return this.#known(this.#context.newest(from, type));
  }

  /** All edges of a list that has this many in the cache, hidden ones too. */
  storedEdges(from: EntityId, type: AssociationType, count: number): readonly Association[] {
    const { edges, complete } = this.#known(this.#context.unfiltered.list(from, type, count + 1));
    if (!complete || edges.length > count) throw loopEnded;
    return edges;
  }

  /** The same as ids. */
  storedEnds(from: EntityId, type: AssociationType, count: number): readonly EntityId[] {
    const { ids, complete } = this.#known(this.#context.unfiltered.ends(from, type, count + 1));
    if (!complete || ids.length > count) throw loopEnded;
    return ids;
  }

  /** Those of the entities that have this single association, with the end of each one, also if that is hidden. */
  withStoredEnds(ids: readonly EntityId[], type: AssociationType): EntryIds {
    const ends = ids.map((id) => this.#known(this.#context.unfiltered.newest(id, type, 'to')));
    return { ids: ids.filter((_, nth) => ends[nth] !== null), ends: ends.filter((end) => end !== null) };
  }

  /** The same graph for intersecting lists of any length. Their stored ends are compared, and rules are decided only for the common ones. */
  intersecting(): ScannedGraph {
    return {
      hasSpareEnds: true,
      charge: (steps) => this.charge(steps),
      entity: (id) => this.entity(id),
      list: (from, type, length) => this.list(from, type, length),
      newest: (from, type) => this.newest(from, type),
      association: (from, type, to) => this.association(from, type, to),
      ends: (from, type, length) => {
        const { ids } = this.#known(this.#context.unfiltered.ends(from, type, length));
        return this.charge(ids.length / endsPerLookup) && ids;
      },
    };
  }

  /** The graph with its hidden associations, within the same bound. */
  stored(): ScannedGraph {
    const reader = this.#context.unfiltered;
    return {
      charge: (steps) => this.charge(steps),
      entity: (id) => this.entity(id),
      list: (from, type, length) => this.#known(reader.list(from, type, length)),
      newest: (from, type) => this.#known(reader.newest(from, type, 'to')),
      association: (from, type, to) => this.#known(reader.association(from, type, to)),
    };
  }

  visible(from: EntityId, type: AssociationType, edges: readonly Association[]): readonly Association[] {
    return this.#known(this.#context.visibleAmong(from, type, edges));
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null {
    return this.#known(this.#context.reader.association(from, type, to));
  }

  holdersOf({ space }: KeyedCombination, key: string): readonly EntityId[] {
    const id = this.#known(this.#context.unfiltered.unique(space, key));
    return id === null ? [] : [id];
  }

  charge(steps: number): true {
    this.lookupsMax -= steps;
    return this.#known(true);
  }

  #known<Value>(value: MaybePromise<Value>): Value {
    if (this.#context.unfiltered.lookups > this.lookupsMax) throw loopEnded;
    return inMemory(value);
  }
}
