/**
 * Merges the lists of the last steps, newest first, and reads as little of them as it can. It begins with the head of each list. Then it reads
 * more only of the lists whose known part ends before the last entry that is wanted.
 *
 * Rules and conditions are checked only for the entries that reach the page, so their cost does not grow with the number of lists.
 */
import { bound } from '#server/graph/bound.ts';
import { endsOfPrefix, type ListEnds } from '#server/graph/cache-key.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { quickItems } from '../context/long-work.ts';
import { prefixLengthMax } from '../context/edges-after.ts';
import { readPage } from '../resolvers/pages.ts';
import {
  compareEntries,
  distinct,
  distinctSorted,
  entryAt,
  firstOf,
  withFailed,
  type Entry,
  type List,
  type Position,
} from './entries.ts';
import { growth, type Ends, type Walk } from './walk.ts';

/** After this many hidden entries, the rest of a list is read under the rules, which can skip long runs of them. */
const hiddenMax = bound(16, { small: 1 });
/** With `since`, a list is begun with at most this many edges. A count asks for a thousand entries, but few are usually that recent. */
const recentEdges = bound(8, { small: 1 });
/** The time of the head of an empty list. */
const noHead = Number.NEGATIVE_INFINITY;

/** The part of the merged list that is asked for. */
export interface Range {
  /** Exclusive. */
  readonly start: Position | null;
  readonly since: number | null;
}

interface Progress {
  readonly list: List;
  /** Its head is known to come before the end of the page, so what follows the head is needed too. */
  readonly needsMore: boolean;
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
  readonly #lists: readonly List[];
  /** For each list, the time of its newest edge. Most lists never reach the page, so no object is kept for them. */
  #headTimes: readonly number[] | undefined;
  /** The lists whose head is at least as new as `#begunSince`, or all if they are few. */
  readonly #begun: Progress[] = [];
  #begunSince = Number.POSITIVE_INFINITY;
  /** The entries in the range that were read and not yet returned. */
  #waiting: Entry[] = [];
  /** The ends that this page or an earlier one has had. */
  readonly #returned = new Set<EntityId>();
  /** The entries before the range, by their ends. Only if entries may overlap. */
  readonly #before = new Map<EntityId, Entry[]>();
  /** How many entries were hidden, by the owners of their lists. */
  readonly #hidden = new Map<EntityId, number>();
  /** Lists of which a part before the range was skipped. */
  readonly #skipped: List[] = [];

  constructor(walk: Walk, ends: Ends, range: Range) {
    this.mayOverlap = walk.mayOverlap(ends);
    this.#walk = walk;
    this.#range = range;
    this.#lists = ends.lists;
    for (const entry of ends.entries) this.#add(entry);
  }

  /** The next entries: about `count`, or fewer if some are hidden or their ends occur again. They must still pass `kept`. Null: there are no more. */
  *next(count: number): Waiting<readonly Entry[] | null> {
    const { work } = this.#walk;
    yield* this.#beginMore(count);
    let limit: ListPosition | undefined;
    const isOpen = ({ last, isDone }: Progress): boolean =>
      !isDone && (last === null || limit === undefined || comparePositions(last, limit) < 0);
    // The limit only moves towards the head, so a list that is known far enough stays so.
    for (let open = this.#begun, first: Entry[] = [], ranked = 0; ;) {
      if (this.#waiting.length >= count) {
        const candidates = first.concat(this.#waiting.slice(ranked));
        const recent = candidates.filter(({ time }) => time >= this.#begunSince);
        first = yield* waitFor(
          work.finish(firstOf(recent.length < count ? candidates : recent, count, comparePositions)),
        );
        [limit, ranked] = [first[count - 1], this.#waiting.length];
      }
      open = open.filter(isOpen);
      if (open.length === 0) break;
      yield* waitFor(work.map(open, (progress) => this.#readMore(progress, count)));
    }
    const [due, later]: [Entry[], Entry[]] = [[], []];
    for (const entry of this.#waiting) (limit && comparePositions(entry, limit) > 0 ? later : due).push(entry);
    this.#waiting = later;
    if (due.length === 0) return null;
    const onHidden = ({ from }: Entry): void => void this.#hidden.set(from, (this.#hidden.get(from) ?? 0) + 1);
    const visible = yield* waitFor(this.#walk.visible(due.sort(compareEntries), onHidden));
    const admitted = yield* waitFor(this.#walk.admitted(visible));
    const merged = this.mayOverlap
      ? yield* this.#unseen(yield* waitFor(work.finish(distinct(admitted, false))))
      : distinctSorted(admitted);
    if (admitted === visible) return merged;
    return withFailed(merged, { all: visible, admitted }, (left, right) => this.#walk.compare(left, right));
  }

  /** Begins further lists, until `count` of their heads are in the range. The other lists have only older entries than these. */
  *#beginMore(count: number): Waiting<void> {
    const { work } = this.#walk;
    const [lists, before] = [this.#lists, this.#begunSince];
    if (this.#begun.length === lists.length) return;
    // A few lists are all begun, whatever their heads are.
    if (this.#headTimes === undefined && lists.length <= count) return lists.forEach((list) => this.#begin(list));
    const times = (this.#headTimes ??= yield* waitFor(work.map(lists, (list) => this.#headTime(list), quickItems)));
    const until = Math.min(before, this.#range.start?.time ?? before);
    const inRange = times.filter((time) => time < until);
    const newest = yield* waitFor(work.finish(firstOf(inRange, count, (left, right) => right - left)));
    const since = Math.max(newest[count - 1] ?? noHead, this.#range.since ?? -Number.MAX_VALUE);
    this.#begunSince = since;
    lists.forEach((list, index) => {
      const time = times[index] ?? noHead;
      if (time >= since && time < before) this.#begin(list, time > since);
    });
  }

  #begin(list: List, needsMore = false): void {
    this.#begun.push({ list, needsMore, length: 0, last: null, isDone: false });
  }

  #headTime({ from, step }: List): MaybePromise<number> {
    return andThen(this.#walk.unfiltered.newest(from, step.type, 'time'), orNoHead);
  }

  *#unseen(entries: readonly Entry[]): Waiting<readonly Entry[]> {
    const earlier = yield* waitFor(this.#walk.visible(entries.flatMap(({ to }) => this.#before.get(to) ?? [])));
    for (const { to } of yield* waitFor(this.#walk.admitted(earlier))) this.#returned.add(to);
    const unseen = entries.filter(({ to }) => !this.#returned.has(to));
    for (const { to } of unseen) this.#returned.add(to);
    if (this.#skipped.length === 0) return unseen;
    const others = yield* waitFor(this.#walk.work.map(unseen, ({ to }) => this.#walk.entriesTo(to, this.#skipped)));
    return unseen.filter((_, index) => others[index]?.some((other) => this.#isBefore(other)) !== true);
  }

  #readMore(progress: Progress, count: number): MaybePromise<void> {
    const { from, step } = progress.list;
    progress.length = this.#nextLength(progress, count);
    if (progress.length > prefixLengthMax) return this.#readPage(progress, count);
    const prefix = this.#readerOf(progress).ends(from, step.type, progress.length);
    return andThen(prefix, (known) => this.#take(progress, known));
  }

  #nextLength({ length, last, needsMore }: Progress, count: number): number {
    const { start, since } = this.#range;
    if (length === 0) {
      const share = Math.max(Math.ceil(count / this.#lists.length), needsMore ? growth : 1);
      return Math.min(share, since === null ? count : recentEdges);
    }
    // Within the range, no list can have more than `count` of the next entries.
    const isInRange = last !== null && (start === null || last.time < start.time);
    return isInRange ? Math.min(growth * length, length + Math.max(count, length >> 1)) : growth * length;
  }

  /** Far from its head, a list is read page by page, and what lies before the range is skipped. */
  #readPage(progress: Progress, count: number): MaybePromise<void> {
    const { list, last } = progress;
    const { start } = this.#range;
    const beforeStart = start && { time: start.time, to: (start.to + 1) as EntityId };
    const skips = beforeStart !== null && (last === null || comparePositions(last, beforeStart) < 0);
    if (skips) this.#skipped.push(list);
    const request = { from: list.from, type: list.step.type, first: count + 1 };
    const page = readPage(this.#readerOf(progress), { ...request, after: skips ? beforeStart : last });
    return andThen(page, ({ edges, hasNextPage }) => {
      // Later commits have removed all edges of the page, so nothing shows where the list goes on.
      if (edges.length === 0 && hasNextPage) this.#walk.isCut = true;
      this.#take(progress, endsOfPrefix({ edges, complete: !hasNextPage || edges.length === 0 }));
    });
  }

  /** The head is read even if it is hidden, because `#beginMore` has counted it. */
  #readerOf({ list, last }: Progress): Walk['reader'] {
    const { reader, unfiltered } = this.#walk;
    return last === null || (this.#hidden.get(list.from) ?? 0) < hiddenMax ? unfiltered : reader;
  }

  #take(progress: Progress, ends: ListEnds): void {
    const { complete, ids, times } = ends;
    this.#walk.charge(ids);
    for (let nth = 0; nth < ids.length; nth++) {
      const { last } = progress;
      if (last !== null && (times[nth] ?? 0) > last.time) continue;
      const entry = entryAt(progress.list, ends, nth);
      if (last !== null && comparePositions(entry, last) <= 0) continue;
      progress.last = entry;
      this.#add(entry);
    }
    progress.isDone = complete || (progress.last !== null && this.#isTooOld(progress.last));
  }

  #add(entry: Entry): void {
    if (this.#isTooOld(entry)) return;
    if (!this.#isBefore(entry)) this.#waiting.push(entry);
    else if (this.mayOverlap) {
      const others = this.#before.get(entry.to);
      if (others === undefined) this.#before.set(entry.to, [entry]);
      else others.push(entry);
    }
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

function orNoHead(time: number | null): number {
  return time ?? noHead;
}
