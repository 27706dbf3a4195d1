import { impossible } from '../assert.ts';
import type { Configuration, Entry, LogIndex, NodeId, SnapshotMark, Term } from '../types.ts';
import { decodeConfiguration, isVoter } from './configuration.ts';
import { plus } from './log-index.ts';

/** Approximate cost of an entry in addition to its data, in a message, in memory and on disk. Used only for bounds. */
const entryOverheadBytes = 32;

export function entryBytes(entry: Entry): number {
  return entry.data.length + entryOverheadBytes;
}

interface ConfigurationAt {
  readonly index: LogIndex;
  readonly configuration: Configuration;
}

/**
 * The part of the replicated log that this node still holds, in memory. The code that changes it also records the
 * change for the disk; this class knows nothing about durability. A configuration is in force from its append (thesis
 * 4.1), so the log also knows the current one.
 */
export class Log {
  #mark: SnapshotMark;
  #entries: Entry[];
  // Invariant: never empty and ascending by index. The first configuration is that of the snapshot mark; the others are
  // entries in the log.
  #configurations: ConfigurationAt[];

  constructor(mark: SnapshotMark, entries: readonly Entry[]) {
    this.#mark = mark;
    this.#entries = [];
    this.#configurations = [{ index: mark.index, configuration: mark.configuration }];
    for (const entry of entries) this.append(entry);
  }

  get mark(): SnapshotMark {
    return this.#mark;
  }

  get firstIndex(): LogIndex {
    return plus(this.#mark.index, 1);
  }

  get lastIndex(): LogIndex {
    return plus(this.#mark.index, this.#entries.length);
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#mark.term;
  }

  get configuration(): Configuration {
    return this.#latest().configuration;
  }

  /** Index of the entry that holds the configuration in force. */
  get configurationIndex(): LogIndex {
    return this.#latest().index;
  }

  /** Whether this node is a voter in the configuration in force at `index` or in any later one. */
  isVoterSince(index: LogIndex, id: NodeId): boolean {
    for (let position = this.#configurations.length - 1; position >= 0; position--) {
      const each = this.#configurations[position];
      if (each === undefined) break;
      if (isVoter(each.configuration, id)) return true;
      if (each.index <= index) break;
    }
    return false;
  }

  /** Null if the entry is compacted away or not appended yet. */
  termAt(index: LogIndex): Term | null {
    if (index === this.#mark.index) return this.#mark.term;
    return this.#entries[index - this.#mark.index - 1]?.term ?? null;
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.#mark.index - 1];
  }

  /** Entries from `from` to `to`, both included. The log must hold all of them. */
  between(from: LogIndex, to: LogIndex): readonly Entry[] {
    if (from < this.firstIndex || to > this.lastIndex) {
      impossible(`entries ${from}..${to} requested, but the log holds ${this.firstIndex}..${this.lastIndex}`);
    }
    const offset = this.#mark.index + 1;
    return this.#entries.slice(from - offset, to - offset + 1);
  }

  /** The size of the entries from `from` to `to`, both included. The log must hold all of them. */
  bytesBetween(from: LogIndex, to: LogIndex): number {
    let bytes = 0;
    for (let index = from; index <= to; index = plus(index, 1))
      bytes += entryBytes(this.at(index) ?? impossible(`entry ${index} is not held`));
    return bytes;
  }

  append(entry: Entry): void {
    const expected = this.#mark.index + this.#entries.length + 1;
    if (entry.index !== expected) impossible(`entry ${entry.index} appended, expected ${expected}`);
    if (entry.term < this.lastTerm)
      impossible(`entry ${entry.index} of term ${entry.term} after term ${this.lastTerm}`);
    this.#entries.push(entry);
    if (entry.kind === 'configuration') {
      this.#configurations.push({ index: entry.index, configuration: decodeConfiguration(entry.data) });
    }
  }

  truncateFrom(index: LogIndex): void {
    if (index < this.firstIndex)
      impossible(`truncation from ${index}, but the log is compacted up to ${this.#mark.index}`);
    this.#entries.length = Math.min(this.#entries.length, index - this.#mark.index - 1);
    while (this.configurationIndex >= index) this.#configurations.pop();
  }

  /** Removes entries up to and including `index`, and returns the snapshot mark that replaces them. */
  compactTo(index: LogIndex): SnapshotMark {
    const term = this.termAt(index);
    if (term === null) impossible(`compaction to ${index}, but the log holds ${this.firstIndex}..${this.lastIndex}`);
    const inForce = this.#configurations.findLast((each) => each.index <= index);
    if (inForce === undefined) impossible(`no configuration in force at ${index}`);
    this.#entries.splice(0, index - this.#mark.index);
    this.#configurations = [inForce, ...this.#configurations.filter((each) => each.index > index)];
    this.#mark = { index, term, configuration: inForce.configuration };
    return this.#mark;
  }

  resetTo(mark: SnapshotMark): void {
    this.#mark = mark;
    this.#entries = [];
    this.#configurations = [{ index: mark.index, configuration: mark.configuration }];
  }

  /**
   * The last index up to `index` whose term is at most `term`. Two logs that differ may still agree there, so a search
   * for the last common entry can skip a whole term at a time (Raft paper 5.3). Terms never decrease along a log, so a
   * binary search finds it. If even the term of the snapshot mark is greater, returns the index before the mark, since
   * this log knows nothing about earlier entries.
   */
  lastAtMostTerm(index: LogIndex, term: Term): LogIndex {
    const { index: markIndex, term: markTerm } = this.#mark;
    if (index < markIndex) return index;
    if (markTerm > term) return plus(markIndex, -1);
    let low = 0; // Number of entries that are known to have a term of at most `term`.
    let high = Math.min(index - markIndex, this.#entries.length);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      const middleTerm = this.#entries[middle - 1]?.term ?? impossible(`no entry at position ${middle}`);
      if (middleTerm <= term) low = middle;
      else high = middle - 1;
    }
    return plus(markIndex, low);
  }

  #latest(): ConfigurationAt {
    return this.#configurations.at(-1) ?? impossible('the log has no configuration');
  }
}
