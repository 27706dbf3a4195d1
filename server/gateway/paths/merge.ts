/**
 * Merges the last lists in the order of time, with a heap. Newest first, it begins with the time of each list's first entry
 * beyond the cursor, and reads more only of the lists that reach into the page. So rules are decided only for that page.
 */
import type { EntityId } from '#server/graph/identifiers.ts';
import { quickItems } from '../context/long-work.ts';
import { allOf, andThen, isPromise, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { Ends } from './ends.ts';
import { entryOf, firstOf, isInTime, type Entry, type Range } from './entries.ts';
import { ListCursor, type Merged } from './list-cursor.ts';

type Place = Readonly<Record<'time' | 'to', number>>;

/** A merge may pause after this many steps. */
const stepsPerPause = 512;
/** The head of an empty list. No time is older. */
const noHead = -Number.MAX_VALUE;

/** Entries with the same time and end come in one portion, in any order. */
export class Merge {
  hasEnded = false;
  readonly #ends: Ends;
  readonly #merged: Merged & { readonly hidden: Map<EntityId, number> };
  readonly #onCut: () => void;
  /** The entries that no list holds, the next one last. */
  readonly #entries: Entry[];
  readonly #heap: ListCursor[] = [];
  /** The time of each list's first entry. It is infinite if it is not known. */
  #heads: Float64Array | null = null;
  /** The lists whose heads are older are not in the heap yet. Most of them never reach the page. */
  #openedFrom = Number.NaN;
  #opened = 0;

  constructor(ends: Ends, range: Range, onCut: () => void) {
    const { sign, start, until } = range;
    // Other lists may have the time and the end of the cursor too.
    const atStart =
      start === null ? undefined : { time: start.time, to: (start.to + (ends.field.repeats ? sign : 0)) as EntityId };
    const isFromUntil = sign > 0 && until !== null && (start === null || start.time >= until);
    const after = isFromUntil ? { time: until, to: 0 as EntityId } : atStart;
    this.#ends = ends;
    this.#merged = { reader: ends.reader, range, after, listCount: ends.listCount, hidden: new Map() };
    this.#onCut = onCut;
    this.#entries = ends.entries
      .map((entry) => entryOf(entry, entry))
      .sort((left, right) => this.#compare(right, left));
  }

  *next(count: number): Waiting<readonly Entry[]> {
    const { reader, hidden } = this.#merged;
    const [heap, heads] = [this.#heap, (this.#heads ??= yield* this.#readHeads(count))];
    const due: Entry[] = [];
    for (let steps = 1; ; steps++) {
      while (this.#opened < heads.length && !((heap[0]?.time ?? Number.NaN) >= this.#openedFrom))
        this.#open(heads, count);
      const top = heap[0];
      const entry = this.#entries.at(-1);
      const last = due.at(-1);
      const next = top === undefined || (entry !== undefined && this.#compare(entry, top) < 0) ? entry : top;
      this.hasEnded = next === undefined || this.#isBeyond(next);
      if (next === undefined || this.hasEnded) break;
      if (due.length >= count && (next.time !== last?.time || next.to !== last.to)) break;
      if (next !== top || top.isKnown) {
        const taken = next === top ? top.take() : this.#entries.pop();
        if (taken !== undefined && this.#isInRange(taken)) due.push(taken);
      } else {
        const reading = this.#read(top, heap, count - due.length);
        if (isPromise(reading)) yield* this.#readWithOthers(top, reading, count - due.length);
        else if (reading === false) this.#onCut();
      }
      if (next === top) this.#settleTop(heap);
      if (steps % stepsPerPause === 0) yield* waitFor(reader.work.step(() => null));
    }
    const seen = yield* waitFor(reader.seen(due));
    if (seen !== due)
      for (const { from } of new Set(due).difference(new Set(seen))) hidden.set(from, (hidden.get(from) ?? 0) + 1);
    return seen;
  }

  *#readHeads(count: number): Waiting<Float64Array> {
    const { after, range, reader } = this.#merged;
    const { lists, listCount } = this.#ends;
    const heads = new Float64Array(listCount).fill(range.sign * Infinity);
    // A few lists are all read, whatever their heads are.
    if (range.sign < 0 || listCount <= count) return heads;
    const loading: MaybePromise<unknown>[] = [];
    let at = 0;
    for (const { owners, step } of lists)
      for (let nth = 0, from = owners.ids[0]; from !== undefined; from = owners.ids[++nth]) {
        const time = reader.unfiltered.newest(from, step.type, 'time', after);
        if (isPromise(time)) loading.push(andThen(time, setHead.bind(null, heads, at++)));
        else setHead(heads, at++, time);
        if (at % stepsPerPause === 0) yield* waitFor(reader.work.step(() => null));
      }
    yield* waitFor(allOf(loading));
    return heads;
  }

  /** Puts the lists with the next newest heads into the heap: as many as it had before, and `count` more. */
  #open(heads: Float64Array, count: number): void {
    const [heap, newest] = [this.#heap, this.#openedFrom];
    const oldest = heads.toSorted()[heads.length - 2 * this.#opened - count] ?? -Infinity;
    let at = 0;
    for (const lists of this.#ends.lists)
      for (let nth = 0; nth < lists.owners.ids.length; nth++) {
        const time = heads[at++] ?? -Infinity;
        if (time < oldest || time >= newest) continue;
        this.#opened += 1;
        if (time !== noHead) heap.push(new ListCursor(this.#merged, lists, nth, time));
      }
    this.#openedFrom = oldest;
    for (let parent = (heap.length >> 1) - 1; parent >= 0; parent--) this.#sink(heap, parent);
  }

  #read(top: ListCursor, heap: readonly ListCursor[], needed: number): MaybePromise<boolean | void> {
    const isTied = heap[1]?.time === top.time || heap[2]?.time === top.time;
    return isTied && top.isAtHead ? top.readHead() : top.readMore(needed);
  }

  /** One list has missed the cache. The others that may reach into the page are loaded in the same fill. */
  *#readWithOthers(top: ListCursor, reading: Promise<boolean | void>, needed: number): Waiting<void> {
    const [heap, { work }] = [this.#heap, this.#merged.reader];
    const unread = heap.filter(({ time }) => !Number.isFinite(time));
    const isFirst = (left: Place, right: Place): number => this.#compare(left, right);
    const likely =
      unread.length > 0 ? unread : yield* waitFor(work.finish(firstOf(heap, Math.max(1, needed), isFirst)));
    const others = likely.filter((cursor) => cursor !== top && cursor.isShort && !this.#isBeyond(cursor));
    yield* waitFor(work.map(others, (cursor) => cursor.readAhead(needed), quickItems));
    if ((yield* waitFor(reading)) === false) this.#onCut();
  }

  #settleTop(heap: ListCursor[]): void {
    const last = heap[0]?.isDone === true ? heap.pop() : undefined;
    if (last !== undefined && heap.length > 0) heap[0] = last;
    this.#sink(heap, 0);
  }

  #sink(heap: ListCursor[], start: number): void {
    const sinking = heap[start];
    if (sinking === undefined) return;
    let at = start;
    for (let child = 2 * at + 1, first = heap[child]; first !== undefined; child = 2 * at + 1, first = heap[child]) {
      const other = heap[child + 1];
      if (other !== undefined && this.#compare(other, first) < 0) [first, child] = [other, child + 1];
      if (this.#compare(first, sinking) >= 0) break;
      heap[at] = first;
      at = child;
    }
    heap[at] = sinking;
  }

  /** Negative if `left` comes first. It takes infinite numbers. */
  #compare(left: Place, right: Place): number {
    const isSameTime = left.time === right.time;
    if (isSameTime && left.to === right.to) return 0;
    return (isSameTime ? left.to > right.to : left.time > right.time)
      ? -this.#merged.range.sign
      : this.#merged.range.sign;
  }

  #isBeyond({ time }: Place): boolean {
    const { sign, since, until } = this.#merged.range;
    return sign > 0 ? since !== null && time < since : until !== null && time >= until;
  }

  #isInRange(entry: Entry): boolean {
    const { range } = this.#merged;
    return isInTime(entry, range) && (range.start === null || range.sign * this.#ends.compare(entry, range.start) > 0);
  }
}

function setHead(heads: Float64Array, at: number, time: number | null): void {
  heads[at] = time ?? noHead;
}
