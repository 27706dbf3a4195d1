/** Merges the lists of the last steps oldest first, for `last` and `before`. Like `Merge`, it reads more only of the lists that reach into the page. */
import type { ListPosition } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { orderOfPage } from '#server/graph/query/page-of-list.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { readPageBackwards } from '../resolvers/pages.ts';
import {
  compareEntries,
  distinct,
  entryOf,
  firstOf,
  withFailed,
  type Entry,
  type List,
  type Position,
} from './entries.ts';
import type { Range } from './merge.ts';
import { growth, type Ends, type Walk } from './walk.ts';

const oldestFirst = orderOfPage({ isOldestFirst: true });

interface Progress {
  readonly list: List;
  /** How many edges were last asked for. */
  length: number;
  /** The list is read on from here. */
  last: ListPosition | null;
  isDone: boolean;
}

export class BackwardMerge {
  /** See `Merge`. */
  readonly mayOverlap: boolean;
  readonly #walk: Walk;
  readonly #range: Range;
  readonly #until: number;
  #open: readonly Progress[];
  /** The entries that were read and not yet returned. Those from `until` on are read too, because they replace older ones with the same end. */
  #waiting: Entry[];

  constructor(walk: Walk, ends: Ends, range: Range, until: number | null) {
    this.mayOverlap = walk.mayOverlap(ends);
    this.#walk = walk;
    this.#range = range;
    this.#until = until ?? Number.POSITIVE_INFINITY;
    // Other lists may have the time and the end of the cursor too.
    const last = range.start && { time: range.start.time, to: (range.start.to - 1) as EntityId };
    this.#open = ends.lists.map((list) => ({ list, length: 0, last, isDone: false }));
    this.#waiting = ends.entries.filter((entry) => this.#isInRange(entry));
  }

  /** The next entries: about `count`, or fewer if their ends occur again. They must still pass `kept`. Null: there are no more. */
  *next(count: number): Waiting<readonly Entry[] | null> {
    const { work, field } = this.#walk;
    const limit = yield* this.#readOldest(count);
    const isDue = (entry: Entry): boolean => entry.time < this.#until && !(limit && oldestFirst(entry, limit) > 0);
    const due = this.#waiting.filter(isDue).sort(compareEntries);
    if (due.length === 0) return null;
    this.#waiting = this.#waiting.filter((entry) => !isDue(entry));
    const admitted = yield* waitFor(this.#walk.admitted(due));
    const entries = (yield* waitFor(work.finish(distinct(admitted, field.repeats)))).toReversed();
    const merged = this.mayOverlap ? yield* this.#newestOfTheirEnds(entries) : entries;
    if (admitted === due) return merged;
    return withFailed(merged, { all: due, admitted }, (left, right) => this.#walk.compare(right, left));
  }

  /** Reads until the oldest `count` entries are known, and returns the last of them. Undefined: there are fewer. */
  *#readOldest(count: number): Waiting<Entry | undefined> {
    const { work } = this.#walk;
    for (;;) {
      const limit = (yield* waitFor(work.finish(firstOf<Entry>(this.#waiting, count, oldestFirst))))[count - 1];
      const short = this.#open.filter(({ last }) => !last || !limit || oldestFirst(last, limit) < 0);
      if (short.length === 0) return limit;
      yield* waitFor(work.map(short, (progress) => this.#readMore(progress, count)));
      this.#open = this.#open.filter(({ isDone }) => !isDone);
    }
  }

  #readMore(progress: Progress, count: number): MaybePromise<void> {
    const { list, last: after } = progress;
    progress.length = Math.min(count, growth * (progress.length || Math.ceil(count / this.#open.length)));
    const request = { from: list.from, type: list.step.type, first: progress.length, after, since: this.#range.since };
    return andThen(readPageBackwards(this.#walk.reader, request), ({ edges, hasNextPage }) => {
      this.#walk.charge(edges);
      for (const edge of edges) if (this.#isInRange(edge)) this.#waiting.push(entryOf(edge, list));
      // Later commits have removed all edges of the page, so nothing shows where the list goes on.
      if (edges.length === 0 && hasNextPage) this.#walk.isCut = true;
      progress.last = edges.at(-1) ?? after;
      progress.isDone = !hasNextPage || edges.length === 0;
    });
  }

  /** An end is listed at its newest association. That one may be waiting, or in a part of a list that was not read. */
  *#newestOfTheirEnds(entries: readonly Entry[]): Waiting<readonly Entry[]> {
    const ends = new Set(entries.map(({ to }) => to));
    const waiting = yield* waitFor(this.#walk.admitted(this.#waiting.filter(({ to }) => ends.has(to))));
    const newer = new Set(waiting.map(({ to }) => to));
    const rest = entries.filter(({ to }) => !newer.has(to));
    const lists = this.#open.map(({ list }) => list);
    const others = yield* waitFor(this.#walk.work.map(rest, ({ to }) => this.#walk.entriesTo(to, lists)));
    return rest.filter(({ time }, index) => others[index]?.every((other) => other.time <= time));
  }

  #isInRange(entry: Position): boolean {
    const { start, since } = this.#range;
    return entry.time >= (since ?? entry.time) && (start === null || this.#walk.compare(entry, start) < 0);
  }
}
