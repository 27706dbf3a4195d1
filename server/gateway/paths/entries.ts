/** What the last step of a path leads to, and the order of such entries. */
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Stream } from '#server/graph/lists/page-fill.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { firstSorted } from '#server/graph/query/first-sorted.ts';
import type { Steps } from '../context/long-work.ts';

/** The association of a last step. The path `self` has none: its type is empty. */
export type Position = Pick<Association, 'time' | 'to' | 'from' | 'type'>;

/** `values`: by which the list is sorted. Absent: it is newest first. */
export type Sorted<Item> = Item & { readonly values?: readonly (string | number)[] | undefined };

/** The ways that lead to an entity. */
export interface Ways {
  /** The index of the path in its field. */
  readonly path: number;
  readonly pathCount: number;
  readonly distance: number;
}

type Mutable<Value> = { -readonly [Name in keyof Value]: Value[Name] };

/** An entry belongs to the stream that has made it, and the streams behind that one complete it. */
export interface Entry extends Mutable<Sorted<Position>>, Mutable<Ways> {
  /** It has failed a condition of its stream. It is passed on all the same, since a page that gives up goes on from there. */
  isOut: boolean;
  /** False if further ways may lead to its end, through a part of a list that was not read. */
  hasAllWays: boolean;
}

/** It is opened at a position, and never returns an entry that the client may not read, since any entry can become a cursor. */
export type EntryStream = Stream<Entry, Promise<unknown>>;

/** The part of a list that is asked for, in the order of time. */
export interface Range {
  /** 1: newest first. -1: oldest first. */
  readonly sign: 1 | -1;
  /** Exclusive. */
  readonly start: Position | null;
  /** `since` <= time < `until`. */
  readonly since: number | null;
  readonly until: number | null;
}

/** The largest Int of GraphQL. */
export const pathCountMax = 2 ** 31 - 1;
/** This many entries are handled in one short step. */
const entriesPerStep = 2_048;

export function newEntry(time: number, to: EntityId, from: EntityId, type: string, ways: Ways): Entry {
  const { path, pathCount, distance } = ways;
  return { time, to, from, type, path, pathCount, distance, isOut: false, hasAllWays: true, values: undefined };
}

export function entryOf({ time, to, from, type }: Position, ways: Ways): Entry {
  return newEntry(time, to, from, type, ways);
}

export function isInTime({ time }: Pick<Position, 'time'>, { since, until }: Pick<Range, 'since' | 'until'>): boolean {
  return (since === null || time >= since) && (until === null || time < until);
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

/** Adds the ways by another association to the same end. That takes the place of the entry's own if it is newer. */
export function join(entry: Entry, time: number, from: EntityId, type: string, ways: Ways): void {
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

/** Collects one entry for each end, or with `repeats` for each association. */
export class DistinctEntries {
  readonly #repeats: boolean;
  readonly #byKey = new Map<EntityId | string, Entry>();

  constructor(repeats: boolean) {
    this.#repeats = repeats;
  }

  get all(): Entry[] {
    return [...this.#byKey.values()];
  }

  get size(): number {
    return this.#byKey.size;
  }

  addAll(entries: readonly Entry[]): this {
    for (const entry of entries) this.add(entry.time, entry.to, entry.from, entry.type, entry);
    return this;
  }

  add(time: number, to: EntityId, from: EntityId, type: string, ways: Ways): void {
    const key = this.#repeats ? `${to} ${from} ${type}` : to;
    const known = this.#byKey.get(key);
    if (known === undefined) this.#byKey.set(key, newEntry(time, to, from, type, ways));
    else join(known, time, from, type, ways);
  }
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
