/** What the last step of a path leads to, and the order of such entries. */
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Steps } from '../context/long-work.ts';
import type { AssociationStep } from '#server/graph/through-fields.ts';

/** The association of a last step. The path `self` has none: its type is empty. */
export type Position = Pick<Association, 'time' | 'to' | 'from' | 'type'>;

/** `values`: by which the list is sorted. Absent: it is newest first. */
export type Sorted<Item> = Item & { readonly values?: readonly (string | number)[] };

/** The ways that lead to an entity. */
export interface Ways {
  /** The index of the path in its field. */
  readonly path: number;
  readonly pathCount: number;
  readonly distance: number;
}

export interface Entry extends Position, Ways, Pick<Association, 'properties'> {}

/** A list of associations that a step follows, with the ways that lead to each of its entities. */
export interface List extends Ways {
  readonly from: EntityId;
  readonly step: AssociationStep;
}

/** The largest Int of GraphQL. */
const pathCountMax = 2 ** 31 - 1;
/** So many entries are handled in one short step. */
const entriesPerStep = 2_048;

export function entryOf(
  { time, to, from, type, properties }: Omit<Entry, keyof Ways>,
  { path, pathCount, distance }: Ways,
): Entry {
  return { time, to, from, type, properties, path, pathCount, distance };
}

/** Newest first. Negative if `left` comes first. */
export function compareEntries(left: Position, right: Position): number {
  return (
    comparePositions(left, right) ||
    right.from - left.from ||
    Number(left.type < right.type) - Number(left.type > right.type)
  );
}

/** The position after all entries with this time and end. */
export function positionAfter(time: number, to = 0 as EntityId): Position {
  return { time, to, from: 0 as EntityId, type: '' };
}

/** The newer entry, with the ways of both. */
export function joined(left: Entry, right: Entry): Entry {
  const newer = (compareEntries(left, right) || left.path - right.path) <= 0 ? left : right;
  const pathCount = Math.min(left.pathCount + right.pathCount, pathCountMax);
  return entryOf(newer, { path: newer.path, pathCount, distance: Math.min(left.distance, right.distance) });
}

/** One entry for each end, or with `repeats` for each association. They stay in the order in which they first occur. */
export function* distinct(entries: readonly Entry[], repeats: boolean): Steps<Entry[]> {
  const byKey = new Map<EntityId | string, Entry>();
  for (let start = 0; start < entries.length; start += entriesPerStep) {
    for (const entry of entries.slice(start, start + entriesPerStep)) {
      const key = repeats ? `${entry.to} ${entry.from} ${entry.type}` : entry.to;
      const known = byKey.get(key);
      byKey.set(key, known === undefined ? entry : joined(known, entry));
    }
    yield;
  }
  return [...byKey.values()];
}

/** One entry for each association, of entries in the order of `compareEntries`. */
export function distinctSorted(entries: readonly Entry[]): Entry[] {
  const kept: Entry[] = [];
  for (const entry of entries) {
    const last = kept.at(-1);
    if (last?.to === entry.to && compareEntries(last, entry) === 0) kept[kept.length - 1] = joined(last, entry);
    else kept.push(entry);
  }
  return kept;
}

/** The first `count` items in this order, without sorting the others. */
export function* firstOf<Item>(
  items: readonly Item[],
  count: number,
  compare: (left: Item, right: Item) => number,
): Steps<Item[]> {
  let first: Item[] = [];
  let last: Item | undefined;
  for (let start = 0; start < items.length; start += entriesPerStep) {
    for (const item of items.slice(start, start + entriesPerStep)) {
      if (last !== undefined && compare(item, last) >= 0) continue;
      if (first.push(item) < 2 * count) continue;
      first = first.sort(compare).slice(0, count);
      last = first.at(-1);
    }
    yield;
  }
  return first.sort(compare).slice(0, count);
}
