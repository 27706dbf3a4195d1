/**
 * For clients of 0.4.0, which sorted most alphabets by code points. No index has this _former_ order any more, but
 * cursors may have it, and so do the conditions from which the digest of a schema is made.
 */
import type { IndexCursor } from '../opaque-text.ts';
import { absentValue, isTextOrder, textOrderSuffix, valuePrefix } from './property-indexes.ts';
import { formerTextOrder, fromFormerOrder, textOrder } from './sorted-text.ts';

/** A replacer for `JSON.stringify`, which writes the conditions of rules as 0.4.0 did. */
export function asFormerCondition(key: string, value: unknown): unknown {
  if (key === 'kind' && value === 'value') return undefined;
  return typeof value === 'object' && value !== null && 'former' in value ? value.former : value;
}

/**
 * Converts a cursor from the former order of texts. Any other cursor stays as it is. `orders`: those of the list, to
 * which the last values of the cursor belong.
 */
export function inTextOrderOf(orders: readonly { readonly property: string }[], cursor: IndexCursor): IndexCursor {
  const order = cursor.order?.replaceAll(textOrderSuffix(formerTextOrder), textOrderSuffix(textOrder));
  if (order === cursor.order) return cursor;
  const values = [cursor.value ?? []].flat().map((value, nth, { length }) => {
    const isText = isTextOrder(orders.at(nth - length)?.property ?? '');
    return isText && value !== absentValue ? valuePrefix(fromFormerOrder(value.slice(1))) : value;
  });
  return { id: cursor.id, order, value: typeof cursor.value === 'string' ? values.join('') : values };
}
