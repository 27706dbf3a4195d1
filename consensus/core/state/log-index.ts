import type { LogIndex, EntryId } from '../types.ts';

/** Arithmetic that keeps the branded type. Only these functions turn a plain number into a log index. */

export const beforeFirst = 0 as LogIndex;

export function plus(index: LogIndex, count: number): LogIndex {
  return (index + count) as LogIndex;
}

export function lesser(a: LogIndex, b: LogIndex): LogIndex {
  return a < b ? a : b;
}

export function greater(a: LogIndex, b: LogIndex): LogIndex {
  return a > b ? a : b;
}

/** Whether a log that ends at `end` is at least as up to date as one that ends at `other` (Raft paper 5.4.1). */
export function isAtLeast(end: EntryId, other: EntryId): boolean {
  return end.term > other.term || (end.term === other.term && end.index >= other.index);
}
