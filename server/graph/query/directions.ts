/** The directions in which lists and groups are sorted. */
import { hasAscendingIds, type Direction, type IndexOrder, type IndexPosition } from './indexed-query.ts';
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

/** Compares two entities of a sorted list. Those with the same values are sorted by id, in the direction of the last order. */
export function compareSorted(orders: readonly IndexOrder[], left: IndexPosition, right: IndexPosition): number {
  for (const [nth, direction] of orders.entries()) {
    const order = compareInDirection(direction, valueAt(left, nth), valueAt(right, nth));
    if (order !== 0) return order;
  }
  return hasAscendingIds({ order: orders }) ? left.id - right.id : right.id - left.id;
}

function valueAt({ value }: IndexPosition, nth: number): string {
  return typeof value === 'string' ? value : (value?.[nth] ?? '');
}

/** Names a direction in stored cursors and in the names of indexes. */
export function directionMark({ isDescending, isMissingGreatest }: Direction): string {
  return `${isDescending ? '-' : '+'}${isMissingGreatest === true ? '!' : ''}`;
}
