/** The entities that some steps lead to, as columns. Most of them never reach a page, so they get no objects. */
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import type { AssociationStep } from '#server/graph/through-fields.ts';
import { pathCountMax, type Ways } from './entries.ts';

/** A number stands for all entities. */
type Column = number | readonly number[];

/** Each entity once, with the number of its ways and the length of the shortest. */
export interface Reached {
  readonly ids: readonly EntityId[];
  readonly counts: Column;
  readonly distances: Column;
}

/** The lists of one step: one for each owner. */
export interface Lists {
  readonly owners: Reached;
  /** The owners are visible ends of such associations. Null: not all of one type, or that is noted already. */
  readonly ownersBy: AssociationType | null;
  readonly step: AssociationStep;
  /** The index of the path in its field. */
  readonly path: number;
}

export const nothingReached: Reached = { ids: [], counts: 1, distances: 0 };

export function valueAt(column: Column, nth: number): number {
  return typeof column === 'number' ? column : (column[nth] ?? 0);
}

/** The ways to the entries of one of the lists. */
export function waysOfList({ owners, path }: Lists, nth: number): Ways {
  return { path, pathCount: valueAt(owners.counts, nth), distance: valueAt(owners.distances, nth) + 1 };
}

/** `ids` are in their former order. It returns the same object if they are all. */
export function withOnly(reached: Reached, ids: readonly EntityId[]): Reached {
  if (ids.length === reached.ids.length) return reached;
  const kept = (column: Column, next = 0): Column =>
    typeof column === 'number' ? column : column.filter((_, nth) => reached.ids[nth] === ids[next] && ++next > 0);
  return { ids, counts: kept(reached.counts), distances: kept(reached.distances) };
}

/** Joins the entities of several lists. A single list is not copied. */
export class ReachedUnion {
  #first: Reached | null = null;
  #joined: { ids: EntityId[]; counts: number[]; distances: number[]; indexes: Map<EntityId, number> } | null = null;

  get all(): Reached {
    return this.#joined ?? this.#first ?? nothingReached;
  }

  get size(): number {
    return this.all.ids.length;
  }

  add(reached: Reached): void {
    if (reached.ids.length === 0) return;
    if (this.#first === null) return void (this.#first = reached);
    if (this.#joined === null) this.#join(this.#first);
    this.#join(reached);
  }

  #join(reached: Reached): void {
    this.#joined ??= {
      ids: [],
      counts: [],
      distances: [],
      indexes: new Map(),
    };
    const { ids, counts, distances, indexes } = this.#joined;
    for (let nth = 0, id = reached.ids[0]; id !== undefined; id = reached.ids[++nth]) {
      const count = valueAt(reached.counts, nth);
      const distance = valueAt(reached.distances, nth);
      const index = indexes.get(id) ?? ids.length;
      if (index === ids.length) indexes.set(id, ids.push(id) - 1);
      counts[index] = Math.min((counts[index] ?? 0) + count, pathCountMax);
      distances[index] = Math.min(distances[index] ?? distance, distance);
    }
  }
}
