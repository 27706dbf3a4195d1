/**
 * Merges the lists of the last steps, newest first, and reads as little of them as it can. It begins with the head of each list. Then it reads
 * more only of the lists whose known part ends before the last entry that is wanted.
 */
import type { ListPrefix } from '#server/graph/cache-key.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { andThen, isPromise, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { prefixLengthMax, readPage } from '../resolvers/pages.ts';
import { compareEntries, distinct, entryOf, firstOf, type Entry, type List, type Position } from './entries.ts';
import { growth, type Ends, type Walk } from './walk.ts';

/** The part of the merged list that is asked for. */
export interface Range {
  /** Exclusive. */
  readonly start: Position | null;
  readonly since: number | null;
}

interface Progress {
  readonly list: List;
  /** How many edges were last asked for. */
  length: number;
  /** The last edge that was read. */
  last: ListPosition | null;
  isDone: boolean;
}

export class Merge {
  /** Whether an entry may lack some of its ways, since it may also be in a part of a list that was not read. */
  readonly mayOverlap: boolean;
  readonly #walk: Walk;
  readonly #range: Range;
  readonly #lists: readonly Progress[];
  /** The entries in the range that were read and not yet returned. */
  #waiting: Entry[] = [];
  /** The ends that were returned, or come before the range. */
  readonly #seen = new Set<EntityId>();
  /** Lists of which a part before the range was skipped. */
  readonly #skipped: List[] = [];

  constructor(walk: Walk, ends: Ends, range: Range) {
    this.mayOverlap = walk.mayOverlap(ends);
    this.#walk = walk;
    this.#range = range;
    this.#lists = ends.lists.map((list) => ({ list, length: 0, last: null, isDone: false }));
    for (const entry of ends.entries) this.#add(entry);
  }

  /** The next entries: about `count`, or fewer if ends occur again. Null: there are no more. */
  *next(count: number): Waiting<readonly Entry[] | null> {
    const { work, field } = this.#walk;
    let limit: ListPosition | undefined;
    const isOpen = ({ last, isDone }: Progress): boolean =>
      !isDone && (last === null || limit === undefined || comparePositions(last, limit) < 0);
    // The limit only moves towards the head, so a list that is known far enough stays so.
    for (let open = this.#lists, first: Entry[] = [], ranked = 0; ;) {
      first = yield* waitFor(work.finish(firstOf(first.concat(this.#waiting.slice(ranked)), count, comparePositions)));
      [limit, ranked] = [first[count - 1], this.#waiting.length];
      open = open.filter(isOpen);
      if (open.length === 0) break;
      yield* waitFor(work.map(open, (progress) => this.#readMore(progress, count)));
    }
    const [due, later]: [Entry[], Entry[]] = [[], []];
    for (const entry of this.#waiting) (limit && comparePositions(entry, limit) > 0 ? later : due).push(entry);
    this.#waiting = later;
    if (due.length === 0) return null;
    const entries = yield* waitFor(work.finish(distinct(due.sort(compareEntries), field.repeats)));
    return this.mayOverlap ? yield* this.#unseen(entries) : entries;
  }

  *#unseen(entries: readonly Entry[]): Waiting<readonly Entry[]> {
    const unseen = entries.filter(({ to }) => !this.#seen.has(to));
    for (const { to } of unseen) this.#seen.add(to);
    if (this.#skipped.length === 0) return unseen;
    const others = yield* waitFor(this.#walk.work.map(unseen, ({ to }) => this.#walk.entriesTo(to, this.#skipped)));
    return unseen.filter((_, index) => others[index]?.some((other) => this.#isBefore(other)) !== true);
  }

  #readMore(progress: Progress, count: number): MaybePromise<void> {
    const { from, step } = progress.list;
    progress.length = progress.length === 0 ? Math.ceil(count / this.#lists.length) : growth * progress.length;
    if (progress.length > prefixLengthMax) return this.#readPage(progress, count);
    const prefix = this.#walk.reader.list(from, step.type, progress.length);
    // This runs for each of thousands of lists, so it creates no closure while they are in memory.
    return isPromise(prefix) ? andThen(prefix, this.#take.bind(this, progress)) : this.#take(progress, prefix);
  }

  /** Far from its head, a list is read page by page, and what lies before the range is skipped. */
  #readPage(progress: Progress, count: number): MaybePromise<void> {
    const { list, last } = progress;
    const { start } = this.#range;
    const beforeStart = start && { time: start.time, to: (start.to + 1) as EntityId };
    const skips = beforeStart !== null && (last === null || comparePositions(last, beforeStart) < 0);
    if (skips) this.#skipped.push(list);
    const request = { from: list.from, type: list.step.type, first: count + 1 };
    const page = readPage(this.#walk.reader, { ...request, after: skips ? beforeStart : last });
    return andThen(page, ({ edges, hasNextPage }) => {
      // Later commits have removed all edges of the page, so nothing shows where the list goes on.
      if (edges.length === 0 && hasNextPage) this.#walk.isCut = true;
      this.#take(progress, { edges, complete: !hasNextPage || edges.length === 0 });
    });
  }

  #take(progress: Progress, { edges, complete }: ListPrefix): void {
    this.#walk.charge(edges);
    for (const edge of edges) {
      if (progress.last !== null && comparePositions(edge, progress.last) <= 0) continue;
      progress.last = edge;
      this.#add(entryOf(edge, progress.list));
    }
    progress.isDone = complete || (progress.last !== null && this.#isTooOld(progress.last));
  }

  #add(entry: Entry): void {
    if (this.#isTooOld(entry)) return;
    if (!this.#isBefore(entry)) this.#waiting.push(entry);
    else if (this.mayOverlap) this.#seen.add(entry.to);
  }

  #isBefore(entry: Entry): boolean {
    const { start } = this.#range;
    return start !== null && compareEntries(entry, start) <= 0;
  }

  #isTooOld({ time }: ListPosition): boolean {
    const { since } = this.#range;
    return since !== null && time < since;
  }
}
