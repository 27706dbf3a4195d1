/** The directions in which lists and groups are sorted. */
import type { Direction } from './indexed-query.ts';
import { absentValue } from './property-indexes.ts';
import { compareValues } from './operators.ts';

/** By the values of the enum `SortDirection`. */
export const directions = {
  ASC: { isDescending: false },
  DESC: { isDescending: true },
  ASC_NULLS_LAST: { isDescending: false, isMissingGreatest: true },
  DESC_NULLS_FIRST: { isDescending: true, isMissingGreatest: true },
} as const satisfies Readonly<Record<string, Direction>>;

export type SortDirection = keyof typeof directions;

/** Compares two values of an index. Negative if `left` comes first. */
export function compareInDirection(
  { isDescending, isMissingGreatest }: Direction,
  left: string,
  right: string,
): number {
  const isTurned = isMissingGreatest === true && (left === absentValue || right === absentValue);
  return isDescending === isTurned ? compareValues(left, right) : compareValues(right, left);
}

/** Names a direction in stored cursors and in the names of indexes. */
export function directionMark({ isDescending, isMissingGreatest }: Direction): string {
  return `${isDescending ? '-' : '+'}${isMissingGreatest === true ? '!' : ''}`;
}
