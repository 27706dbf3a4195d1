import type { EntityId } from '#server/graph/identifiers.ts';
import { quickItems } from '../context/long-work.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { Ends } from './ends.ts';
import { compareEntries, join, type Entry, type EntryStream, type Range } from './entries.ts';
import { Merge } from './merge.ts';

/**
 * The entries of the last lists in the order of time. It makes one entry of all at a position, and leaves out those whose end has a newer one.
 * Those that fail the conditions of their steps are marked.
 */
export class Distinct implements EntryStream {
  readonly #merge: Merge;
  readonly #ends: Ends;
  readonly #range: Range;
  /** Newest first: the ends that were returned. */
  readonly #returned = new Set<EntityId>();

  constructor(ends: Ends, range: Range, onCut: () => void) {
    this.#merge = new Merge(ends, range, onCut);
    this.#ends = ends;
    this.#range = range;
  }

  get hasEnded(): boolean {
    return this.#merge.hasEnded;
  }

  *next(count: number): Waiting<readonly Entry[]> {
    const [merged, { admits, field, reader }] = [yield* this.#merge.next(count), this.#ends];
    if (field.checksEnds) {
      const areMet = yield* waitFor(reader.work.map(merged, admits, quickItems / 4));
      merged.forEach((entry, nth) => (entry.isOut = areMet[nth] !== true));
    }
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
