import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { changedKey } from '#server/graph/payload/log-payload.ts';
import type { CacheRecords } from './cache-records.ts';
import { uncountedEdgesMax, type Coverage, type UnloadedList } from './coverage.ts';
import { PageReader, PageWriter, type RecordPage } from './record-page.ts';
import { marks, recordBytes } from './record-table.ts';
import type { Tail } from './tail.ts';
import { rollForward, valueOf } from './values-in-tail.ts';

/** How many positions are still to be sent, of the records and of the ids that are not preloaded. Both are sent from the last to the first. */
export interface TransferCursor {
  readonly records: number;
  readonly ids: number;
}

/** What a whole cache says before the first page. */
export interface TransferOffer {
  readonly asOfIndex: LogIndex;
  readonly bytes: number;
  readonly cursor: TransferCursor;
  /** The lists whose edges all have records of their own. */
  readonly longLists: readonly UnloadedList[];
}

export interface TransferPage extends RecordPage {
  readonly asOfIndex: LogIndex;
  /** Of entities that are not preloaded. */
  readonly ids: readonly EntityId[];
  readonly cursor: TransferCursor;
}

/** Edges may have large properties. A list that takes more is left out, and its count makes the receiver load it. */
const listBytesMax = 1024 * 1024;

/**
 * Copies a whole cache into one that tracks the log, page by page and without decoding the values. Both go on applying entries meanwhile.
 *
 * A whole cache evicts nothing of the graph, and a record keeps its number. So a value that no entry changes during the transfer is in exactly
 * one page. The receiver tracks all others, if its tracking began before the offer.
 */
export class CacheTransfer {
  readonly #records: CacheRecords;
  readonly #coverage: Coverage;
  readonly #tail: Tail;

  constructor(parts: { readonly records: CacheRecords; readonly coverage: Coverage; readonly tail: Tail }) {
    this.#records = parts.records;
    this.#coverage = parts.coverage;
    this.#tail = parts.tail;
  }

  /** The cache must be whole, and stay so until the last page. */
  offer(): TransferOffer {
    const { eviction, table } = this.#records;
    return {
      asOfIndex: this.#tail.lastIndex,
      bytes: eviction.graphBytes,
      cursor: { records: table.end, ids: this.#coverage.notPreloadedEnd },
      longLists: this.#coverage.longLists(),
    };
  }

  /** The next page, which is true at P. It exceeds `bytesMax` by one value at most. */
  page(cursor: TransferCursor, bytesMax: number): TransferPage {
    const writer = new PageWriter();
    const ids: EntityId[] = [];
    let { records: record, ids: position } = cursor;
    // What is passed over counts too, so that the time for a page is bounded.
    for (let passed = 0; record + position > 0 && writer.bytes + passed < bytesMax; passed += recordBytes) {
      if (position > 0) {
        const id = this.#coverage.notPreloadedAt(--position);
        if (id !== undefined) ids.push(id);
      } else if (this.#isSent(--record)) this.#records.write(record, writer);
    }
    return { ...writer.finish(), asOfIndex: this.#tail.lastIndex, ids, cursor: { records: record, ids: position } };
  }

  /** Prepares for the pages of an offer, whose index is between the horizon and P. The edges of its long lists are tracked from that index on. */
  accept({ asOfIndex, cursor, longLists }: TransferOffer): void {
    const [records, tail] = [this.#records, this.#tail];
    records.table.reserve(cursor.records);
    const add = (key: CacheKey, value: CacheValue): unknown => records.recordOf(key) < 0 && records.put(key, value);
    for (const { from, type, count } of longLists) {
      const key = { kind: 'count', from, type } as const;
      add(key, rollForward({ kind: 'count', count }, tail.touched(key, asOfIndex)));
      this.#coverage.trackEdges(from, type);
      for (const effect of tail.touched({ kind: 'list', from, type, length: count }, asOfIndex).toReversed())
        add(changedKey(effect), valueOf(effect));
    }
  }

  /** Caches a page from an index between the horizon and P, while the cache tracks the log. */
  take(page: TransferPage): void {
    const [records, coverage] = [this.#records, this.#coverage];
    for (const id of page.ids)
      if (this.#tail.nextChange({ kind: 'entity', id }, page.asOfIndex) === null) coverage.setNotPreloaded(id, true);
    const reader = new PageReader(page);
    const read = records.reading(reader, (key, known, isComplete) => this.#isWanted(key, known, isComplete));
    while (!reader.isDone) {
      const { key, record } = read();
      if (record >= 0 && this.#tail.mayHaveChanged(key, page.asOfIndex)) {
        const value = rollForward(records.valueAt(record), this.#tail.touched(key, page.asOfIndex));
        if (records.put(key, value) < 0) records.drop(record);
      }
      if (key.kind === 'count' || key.kind === 'list') this.#dropNeedlessCount(key);
      if (key.kind === 'count') coverage.noteList(key.from, key.type);
    }
    records.eviction.makeSpace();
  }

  /** A cache gathers counts beside short lists while it starts. They would add up from copy to copy. */
  #dropNeedlessCount({ from, type }: Pick<UnloadedList, 'from' | 'type'>): void {
    const records = this.#records;
    const count = records.countRecord(from, type);
    if (count < 0 || records.countAt(count) > uncountedEdgesMax || records.has(count, marks.tracked | marks.ahead))
      return;
    const list = records.listRecord(from, type);
    if (list >= 0 && records.isComplete(list) && !this.#isAhead(list)) records.drop(count);
  }

  #isSent(record: number): boolean {
    const records = this.#records;
    if (records.has(record, marks.dead)) return false;
    // The value at P is not known until the next entries arrive. An evicted picture keeps its marks, but cannot be found.
    if (this.#isAhead(record) && records.recordOf(records.keyOf(record)) === record)
      throw new GraphError('BUSY', 'a value of this page is ahead of the log');
    if (!records.holdsGraph(record)) return false;
    if (records.bytesOf(record) <= listBytesMax) return true;
    const key = records.keyOf(record);
    return key.kind !== 'list' || records.countRecord(key.from, key.type) < 0;
  }

  /** `known`: the record that this cache has for the key, or -1. */
  #isWanted(key: CacheKey, known: number, isComplete: boolean): boolean {
    if (known >= 0) return this.#isAhead(known) || (isComplete && !this.#records.isComplete(known));
    return key.kind === 'association' ? this.#coverage.tracksEdges(key.from, key.type) : !this.#coverage.covers(key);
  }

  #isAhead(record: number): boolean {
    return record >= 0 && this.#records.has(record, marks.ahead);
  }
}
