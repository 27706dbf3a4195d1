/** The streams that pass on a part of another one. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { quickItems, type LongWork } from '../context/long-work.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { Ends } from './ends.ts';
import { compareEntries, join, type Entry, type Range, type Stream } from './entries.ts';
import { Merge } from './merge.ts';

/** The entries of the last lists in the order of time, each end once. Those that fail the conditions of their steps are marked. */
export function inOrderOfTime(ends: Ends, range: Range, onCut: () => void): Stream {
  const merged = new Merge(ends, range, onCut);
  return new Distinct(
    ends.field.checksEnds ? new Condition(merged, ends.admits, ends.reader.work) : merged,
    ends,
    range,
  );
}

/** Marks the entries that fail a test: a `where`, the conditions of a step, or `except`. */
export class Condition implements Stream {
  readonly #source: Stream;
  readonly #holds: (entry: Entry) => MaybePromise<boolean>;
  readonly #work: LongWork;

  constructor(source: Stream, holds: (entry: Entry) => MaybePromise<boolean>, work: LongWork) {
    this.#source = source;
    this.#holds = holds;
    this.#work = work;
  }

  *next(count: number): Waiting<readonly Entry[] | null> {
    const entries = yield* this.#source.next(count);
    if (entries === null) return null;
    const results = yield* waitFor(
      this.#work.map(entries, (entry) => !entry.isOut && this.#holds(entry), quickItems / 4),
    );
    for (const [nth, entry] of entries.entries()) entry.isOut = results[nth] !== true;
    return entries;
  }
}

/** Makes one entry of all at a position, and leaves out those whose end has a newer one. */
class Distinct implements Stream {
  readonly #source: Stream;
  readonly #ends: Ends;
  readonly #range: Range;
  /** Newest first: the ends that were returned. */
  readonly #returned = new Set<EntityId>();

  constructor(source: Stream, ends: Ends, range: Range) {
    this.#source = source;
    this.#ends = ends;
    this.#range = range;
  }

  *next(count: number): Waiting<readonly Entry[] | null> {
    const merged = yield* this.#source.next(count);
    if (merged === null) return null;
    const entries = this.#byPosition(merged);
    if (!this.#ends.mayOverlap) return entries;
    const { sign, start, until } = this.#range;
    const unseen =
      sign < 0
        ? entries
        : entries.filter(({ isOut, to }) => isOut || this.#returned.size < this.#returned.add(to).size);
    for (const entry of unseen) entry.hasAllWays = false;
    if (sign > 0 && start === null && until === null) return unseen;
    return yield* waitFor(this.#ends.reader.work.filter(unseen, (entry) => entry.isOut || this.#isNewest(entry)));
  }

  #byPosition(merged: readonly Entry[]): Entry[] {
    const { sign } = this.#range;
    const entries: Entry[] = [];
    for (const entry of this.#ends.field.repeats
      ? merged.toSorted((left, right) => sign * compareEntries(left, right))
      : merged) {
      const last = entries.at(-1);
      if (last?.to !== entry.to || this.#ends.compare(last, entry) !== 0) entries.push(entry);
      else if (last.isOut) entries[entries.length - 1] = entry;
      else if (!entry.isOut) join(last, entry.time, entry.from, entry.type, entry);
    }
    return entries;
  }

  /** The newer entries of its end are outside of the range, or still to come. So they are found from that end. */
  #isNewest({ time, to }: Entry): MaybePromise<boolean> {
    const { sign, start, until } = this.#range;
    const since = sign < 0 ? time : Math.min(start?.time ?? Infinity, until ?? Infinity);
    return andThen(
      this.#ends.entriesTo(to, since, (other) => other.time > time),
      isEmpty,
    );
  }
}

function isEmpty(entries: readonly Entry[]): boolean {
  return entries.length === 0;
}
