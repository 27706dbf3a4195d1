/** What the last step of a path leads to, and the order of such entries. */
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { firstSorted } from '#server/graph/query/first-sorted.ts';
import type { Steps } from '../context/long-work.ts';
import type { AssociationStep } from '#server/graph/through-fields.ts';
import type { ListEnds } from '#server/graph/cache-key.ts';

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

export interface Entry extends Position, Ways {}

/** A list of associations that a step follows, with the ways that lead to each of its entities. */
export interface List extends Ways {
  readonly from: EntityId;
  readonly step: AssociationStep;
}

/** The largest Int of GraphQL. */
const pathCountMax = 2 ** 31 - 1;
/** This many entries are handled in one short step. */
const entriesPerStep = 2_048;

export function entryOf({ time, to, from, type }: Position, { path, pathCount, distance }: Ways): Entry {
  return { time, to, from, type, path, pathCount, distance };
}

export function entryAt({ from, step, path, pathCount, distance }: List, { ids, times }: ListEnds, nth: number): Entry {
  return { time: times[nth] ?? 0, to: ids[nth] ?? from, from, type: step.type, path, pathCount, distance };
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

type GrowingEntry = { -readonly [Name in keyof Entry]: Entry[Name] };

/** The newer entry, with the ways of both. They have the same end. */
export function joined(left: Entry, right: Entry): Entry {
  const both = entryOf(left, left);
  join(both, right.time, right.from, right.type, right);
  return both;
}

/** Adds the ways by another association to the same end. That takes the place of the entry's own if it is newer. */
function join(entry: GrowingEntry, time: number, from: EntityId, type: string, ways: Ways): void {
  entry.pathCount = Math.min(entry.pathCount + ways.pathCount, pathCountMax);
  entry.distance = Math.min(entry.distance, ways.distance);
  if (time < entry.time) return;
  if (time === entry.time && (compareEntries(entry, { time, to: entry.to, from, type }) || entry.path - ways.path) <= 0)
    return;
  entry.time = time;
  entry.from = from;
  entry.type = type;
  entry.path = ways.path;
}

/** Collects one entry for each end, or with `repeats` for each association. They stay in the order in which they first occur. */
export class DistinctEntries {
  readonly #repeats: boolean;
  readonly #byKey = new Map<EntityId | string, GrowingEntry>();

  constructor(repeats: boolean) {
    this.#repeats = repeats;
  }

  get all(): Entry[] {
    return [...this.#byKey.values()];
  }

  *addAll(entries: readonly Entry[]): Steps<this> {
    for (const [nth, entry] of entries.entries()) {
      this.#add(entry.to, entry.time, entry.from, entry.type, entry);
      if (nth % entriesPerStep === entriesPerStep - 1) yield;
    }
    return this;
  }

  /** Adds the first edges of a list. Those whose ends are known take no memory. */
  addList(list: List, { ids, times }: ListEnds, count: number): void {
    for (let nth = 0, to = ids[0]; to !== undefined && nth < count; to = ids[++nth])
      this.#add(to, times[nth] ?? 0, list.from, list.step.type, list);
  }

  #add(to: EntityId, time: number, from: EntityId, type: string, ways: Ways): void {
    const key = this.#repeats ? `${to} ${from} ${type}` : to;
    const known = this.#byKey.get(key);
    const { path, pathCount, distance } = ways;
    if (known === undefined) this.#byKey.set(key, { time, to, from, type, path, pathCount, distance });
    else join(known, time, from, type, ways);
  }
}

export function* distinct(entries: readonly Entry[], repeats: boolean): Steps<Entry[]> {
  return (yield* new DistinctEntries(repeats).addAll(entries)).all;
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

/**
 * Puts the entries that have failed the conditions of their steps back among the `merged` ones. A page counts them as checked, and may have
 * to go on from one. At the same position they come last, so that such a cursor skips no entry of the list.
 */
export function withFailed(
  merged: readonly Entry[],
  { all, admitted }: Readonly<Record<'all' | 'admitted', readonly Entry[]>>,
  compare: (left: Position, right: Position) => number,
): readonly Entry[] {
  const passed = new Set(admitted);
  return merged.concat(all.filter((entry) => !passed.has(entry))).sort(compare);
}

/** The first `count` items in this order, without sorting the others. */
export function* firstOf<Item>(
  items: readonly Item[],
  count: number,
  compare: (left: Item, right: Item) => number,
): Steps<Item[]> {
  let first: Item[] = [];
  for (let start = 0; start < items.length; start += entriesPerStep) {
    first = firstSorted(first.concat(items.slice(start, start + entriesPerStep)), count, compare);
    yield;
  }
  return first;
}
