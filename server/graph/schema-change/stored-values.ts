import type { ListPrefix } from '../cache-key.ts';
import type { Entity } from '../entity.ts';
import type { AssociationType, EntityId, EntityType } from '../identifiers.ts';

/** The most ids in one call. */
export const idsPerReadMax = 500;
/** The most edges that one call may ask for: the number of its lists times their length. */
export const edgesPerReadMax = 50_000;

/**
 * Reads the graph as it is stored: by stored names, without rules or defaults, and whichever types a schema declares.
 * Nodes read it through the leader, and `check` from a database or a node. The calls need not see the same commit.
 */
export interface StoredValues {
  count(type: EntityType): Promise<number>;
  /** The entities of a type whose ids are less than `before`, newest first. */
  ids(type: EntityType, before: EntityId | null, length: number): Promise<readonly EntityId[]>;
  /** In the order of the ids. Null: there is no such entity, or it is one of the cluster's own. Long texts are references. */
  entities(ids: readonly EntityId[]): Promise<readonly (Entity | null)[]>;
  /** The newest `length` edges of each list, or all. Keep `from.length × length` below about 25,000. */
  lists(from: readonly EntityId[], type: AssociationType, length: number): Promise<readonly ListPrefix[]>;
}

export function* partsOf<Item>(items: readonly Item[], length: number): Generator<readonly Item[]> {
  for (let start = 0; start < items.length; start += length) yield items.slice(start, start + length);
}
