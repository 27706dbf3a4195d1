import type { Effect, CommandRecord } from '#server/graph/payload/log-payload.ts';
import { assert } from '#server/graph/errors.ts';
import { GraphOverlay } from '#server/graph/evaluation/graph-overlay.ts';
import { type GraphView } from '#server/graph/evaluation/graph-view.ts';
import { type LogIndex, type Term } from '#server/graph/identifiers.ts';
import type { EntryMoment } from './log-clock.ts';
import type { PendingCommand } from './pending-command.ts';

/** An entry that the leader has appended, and that is not committed and applied here yet. */
export interface EntryInFlight {
  readonly index: LogIndex;
  readonly term: Term;
  /** Empty for the leader's own entries. */
  readonly commands: readonly PendingCommand[];
  /** Null for the leader's own entries: nothing is evaluated on top of them. */
  readonly changes: Changes | null;
  readonly bytes: number;
  readonly appendedAt: number;
}

/** The changes of an entry that is not applied yet. The next entry is evaluated on top of them. */
export interface Changes {
  readonly records: readonly Pick<CommandRecord, 'outcome' | 'effects'>[];
  readonly time: EntryMoment['time'];
  /** The latest timestamp of a key from the future, in this entry or before it. */
  readonly futureUntil: EntryMoment['keyTimes']['futureUntil'];
}

const entriesMax = 16;
/**
 * An entry with enough commands waits at most this long for the last one to commit. Between nearby nodes a commit takes less, and waiting
 * for it makes fewer and larger entries, which cost less.
 */
const apartMs = 10;
/**
 * After an entry of this size, such as one of an import, the next one waits until it is applied. Evaluating and applying such an entry
 * takes longer than its commit, and keeping its effects would take too much memory.
 */
const largeBytes = 32_000;
/**
 * If the oldest entry has waited this long, there may be no majority, and nothing more is appended. A command that is not in the log has
 * certainly not taken effect, so its client gets a clear refusal instead of OUTCOME_UNKNOWN.
 */
const stalledMs = 250;
/**
 * After this many entries or bytes in a row, the leader waits until all of them are applied. Its own entries can only be appended then, and
 * until then the effects of the whole row are kept in memory.
 */
const rowMax = { entries: 64, bytes: 500_000 };

/**
 * The leader's entries that are appended and not applied yet, the oldest first. The next entry is evaluated on top of them and need not
 * wait for their commit, because it can only be committed after them.
 */
export class EntriesInFlight {
  /** The graph on which the next entry is evaluated. */
  readonly end = new LogEnd();
  #entries: EntryInFlight[] = [];
  /** The entries and bytes that were added since no entry was in flight. */
  #row = { entries: 0, bytes: 0 };

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** Their effects, in order. */
  get effects(): readonly Effect[] {
    return this.#entries.flatMap(({ changes }) => changes?.records.flatMap(({ effects }) => effects) ?? []);
  }

  /** The index of the last one; null: there is none. */
  get lastIndex(): LogIndex | null {
    return this.#entries.at(-1)?.index ?? null;
  }

  /**
   * In how many milliseconds an entry with this number of commands may be appended. 0: now. Infinity: not before another entry is applied.
   * An entry with less than half the commands of the last one waits for more, because each entry has a fixed cost.
   */
  waitMs(commands: number, nowMs: number): number {
    const last = this.#entries.at(-1);
    const oldest = this.#entries[0];
    if (last === undefined || oldest === undefined) return 0;
    const isRowFull = this.#row.entries >= rowMax.entries || this.#row.bytes >= rowMax.bytes;
    const isLast = last.changes === null || last.bytes >= largeBytes || this.#entries.length === entriesMax;
    if (isLast || isRowFull || nowMs - oldest.appendedAt >= stalledMs) return Infinity;
    return commands * 2 < last.commands.length ? Infinity : Math.max(0, last.appendedAt + apartMs - nowMs);
  }

  add(entry: EntryInFlight): void {
    this.#row.entries += 1;
    this.#row.bytes += entry.bytes;
    this.#entries.push(entry);
    // Nothing is evaluated on top of a large entry.
    if (entry.bytes < largeBytes) for (const { effects } of entry.changes?.records ?? []) this.end.add(effects);
  }

  /** Removes the entry with this index, which is the oldest. Null: it is not one of them. */
  take(index: LogIndex): EntryInFlight | null {
    if (this.#entries[0]?.index !== index) return null;
    const entry = this.#entries.shift() ?? null;
    if (this.isEmpty) this.clear();
    return entry;
  }

  clear(): void {
    this.#entries = [];
    this.#row = { entries: 0, bytes: 0 };
    this.end.clear();
  }

  /** The times of the next entry. `now`: the times if everything in the log were applied. */
  follow(now: EntryMoment): EntryMoment {
    const last = this.#entries.at(-1)?.changes ?? null;
    if (last === null) return now;
    const time = Math.max(now.time, last.time);
    return {
      time,
      date: now.date === now.time ? time : now.date,
      keyTimes: { ...now.keyTimes, futureUntil: Math.max(now.keyTimes.futureUntil, last.futureUntil) },
    };
  }
}

/**
 * The graph at the end of the log: what is applied here, with the effects of later entries on top. Effects are new values, so applying them
 * twice does no harm. Clear them before an entry of another leader is applied.
 */
export class LogEnd {
  /**
   * The applied graph for the command under evaluation: the cache, and the values that were loaded for the command. Null between
   * evaluations.
   */
  applied: GraphView | null = null;
  readonly #applied: GraphView;
  #overlay: GraphOverlay | null = null;
  /** Effects that the overlay lacks. Most entries are applied before the next one is evaluated, and never get there. */
  #added: (readonly Effect[])[] = [];

  constructor() {
    const applied = (): GraphView => {
      assert(this.applied !== null, 'the graph is read only while a command is evaluated');
      return this.applied;
    };
    this.#applied = {
      entity: (id) => applied().entity(id),
      unique: (type, key) => applied().unique(type, key),
      association: (from, type, to) => applied().association(from, type, to),
      count: (from, type) => applied().count(from, type),
      list: (from, type, length) => applied().list(from, type, length),
    };
  }

  /** Read it again after each change. */
  get view(): GraphView {
    for (const effects of this.#added.splice(0)) (this.#overlay ??= new GraphOverlay(this.#applied)).apply(effects);
    return this.#overlay ?? this.#applied;
  }

  /** Adds the effects of the next entry. */
  add(effects: readonly Effect[]): void {
    this.#added.push(effects);
  }

  /** Removes all effects. Called when no entry is in flight any more. */
  clear(): void {
    this.#overlay = null;
    this.#added = [];
  }
}
