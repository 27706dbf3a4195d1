/** One of the last lists, read in the order of time from the start of a range. It reads more only when it is asked to. */
import { bound } from '#server/graph/bound.ts';
import { endsOfPrefix, type ListEnds } from '#server/graph/cache-key.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { growth } from '#server/graph/lists/page-fill.ts';
import { prefixLengthMax } from '../context/edges-after.ts';
import { andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import { readPage, readPageBackwards, type Page } from '../lists/pages.ts';
import { newEntry, type Entry, type Range } from './entries.ts';
import type { PathReader } from './path-reader.ts';
import { waysOfList, type Lists } from './reached.ts';

/** After this many hidden entries, the rest of a list is read under the rules, which can skip long runs of them. */
const hiddenMax = bound(16, { small: 1 });
/** With `since`, a list is begun with at most this many edges. A count asks for a thousand entries, but few are usually that recent. */
const recentEdges = bound(8, { small: 1 });

/** What the lists of one merge share. */
export interface Merged {
  readonly reader: PathReader;
  readonly range: Range;
  /** Each list is read from here, exclusive. Undefined: from its end. */
  readonly after: ListPosition | undefined;
  readonly listCount: number;
  /** How many entries were hidden, by the owners of their lists. */
  readonly hidden: ReadonlyMap<EntityId, number>;
}

const nothingRead: ListEnds = { ids: [], times: [], complete: false };

export class ListCursor {
  /** The position of its next entry if `isKnown`. Otherwise a position that does not come after that. */
  time: number;
  to: number;
  readonly from: EntityId;
  readonly #merged: Merged;
  readonly #lists: Lists;
  readonly #nth: number;
  /** The single association that leads back from each entry, if it may have to be loaded. */
  readonly #back: AssociationType | null;
  #ends = nothingRead;
  #at = 0;
  /** How many edges were last asked for. */
  #length = 0;
  /** What `readAhead` has read. */
  #ahead: ListEnds | null = null;

  /** `time`: that of its first entry, or infinite if that is not known. */
  constructor(merged: Merged, lists: Lists, nth: number, time: number) {
    this.time = time;
    this.to = merged.range.sign * Infinity;
    this.from = lists.owners.ids[nth] ?? (0 as EntityId);
    this.#merged = merged;
    this.#lists = lists;
    this.#nth = nth;
    this.#back = merged.reader.unfiltered.holdsAll(lists.step.toType)
      ? null
      : merged.reader.singleInverseOf(lists.step);
    // Its owner's rule need not be decided again.
    if (lists.ownersBy !== null) merged.reader.context.noteVisibleEnds([this.from], lists.ownersBy);
  }

  get isKnown(): boolean {
    return this.#at < this.#ends.ids.length;
  }

  get isDone(): boolean {
    return this.#ends.complete && !this.isKnown;
  }

  /** Whether only the time of its first entry is known. */
  get isAtHead(): boolean {
    return this.#ends === nothingRead && Number.isFinite(this.time);
  }

  /** Whether it needs a further read after at most one more entry. */
  get isShort(): boolean {
    return !this.#ends.complete && this.#ahead === null && this.#at + 1 >= this.#ends.ids.length;
  }

  /** The next entry, which must be known. It may be hidden. */
  take(): Entry {
    const entry = newEntry(
      this.time,
      this.#ends.ids[this.#at] ?? this.from,
      this.from,
      this.#lists.step.type,
      waysOfList(this.#lists, this.#nth),
    );
    if (this.#back !== null) this.#merged.reader.unfiltered.noteOwner(entry.to, this.#back, this.from);
    this.#moveTo(this.#at + 1);
    return entry;
  }

  /** Reads only the end of its first entry. Many lists may begin at one time, as after an import. */
  readHead(): MaybePromise<void> {
    const { after, reader } = this.#merged;
    return andThen(reader.unfiltered.newest(this.from, this.#lists.step.type, 'to', after), (to) => {
      this.#ends =
        to === null ? { ...nothingRead, complete: true } : { ids: [to], times: [this.time], complete: false };
      this.#moveTo(0);
    });
  }

  /** Reads further entries. No page needs more than `needed` of them. Returns false if the rest of the list is lost. */
  readMore(needed: number): MaybePromise<boolean> {
    const ends = this.#ahead ?? this.#read(needed);
    this.#ahead = null;
    return isPromise(ends) ? andThen(ends, this.#goOnWith.bind(this)) : this.#goOnWith(ends);
  }

  #goOnWith(more: ListEnds): boolean {
    const last = this.#last;
    // A prefix repeats what was read before.
    const at = last === undefined ? 0 : countUpTo(more, last, this.#merged.range.sign);
    // Later commits have removed all edges of a page, so nothing shows where the list goes on.
    const isLost = more.ids.length === 0 && !more.complete;
    this.#ends = isLost ? { ...more, complete: true } : this.#merged.reader.charged(more);
    this.#moveTo(at);
    return !isLost;
  }

  /** The same in advance, so that the cache misses of several lists are one fill. */
  readAhead(needed: number): MaybePromise<void> {
    return andThen(this.#read(needed), (ends) => void (this.#ahead = ends));
  }

  /** The last edge that was read. */
  get #last(): ListPosition | undefined {
    const to = this.#ends.ids.at(-1);
    const time = this.#ends.times.at(-1);
    return to === undefined || time === undefined ? undefined : { time, to };
  }

  #moveTo(at: number): void {
    const { ids, times } = this.#ends;
    const nth = Math.min(at, ids.length - 1);
    this.#at = at;
    this.time = times[nth] ?? this.time;
    // Other lists may have the same position as its last edge. They come first.
    this.to = (ids[nth] ?? 0) - (at > nth ? this.#merged.range.sign / 2 : 0);
  }

  #read(needed: number): MaybePromise<ListEnds> {
    const { after, hidden, listCount, range, reader } = this.#merged;
    const from = this.from;
    const { type } = this.#lists.step;
    const last = this.#last;
    const before = this.#length;
    const share = Math.min(
      Math.max(Math.ceil(needed / listCount), growth),
      range.since === null ? Infinity : recentEdges,
    );
    const length = (this.#length =
      before === 0 ? share : Math.min(growth * before, before + Math.max(needed, before >> 1)));
    const first = Math.min(length, prefixLengthMax / 4);
    const start = last ?? after;
    if (range.sign < 0) {
      const request = { from, type, first, after: start ?? null, since: range.since };
      return andThen(readPageBackwards(reader.visible, request), endsOfPage);
    }
    if (last !== undefined && (hidden.get(from) ?? 0) >= hiddenMax)
      return andThen(readPage(reader.visible, { from, type, first, after: last }), endsOfPage);
    return after === undefined && length <= prefixLengthMax
      ? reader.unfiltered.ends(from, type, Math.max(length, this.#ends.ids.length + 1))
      : reader.unfiltered.ends(from, type, first, start);
  }
}

/** The number of edges up to and with this position. */
function countUpTo({ ids, times }: ListEnds, last: ListPosition, sign: number): number {
  const at = ids.findIndex((to, nth) => sign * ((times[nth] ?? 0) - last.time || to - last.to) < 0);
  return at < 0 ? ids.length : at;
}

function endsOfPage({ edges, hasNextPage }: Page<Association>): ListEnds {
  return endsOfPrefix({ edges, complete: !hasNextPage });
}
