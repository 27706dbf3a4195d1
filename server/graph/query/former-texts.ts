/**
 * For stored data of 0.4.0, which sorted most alphabets by code points and indexed fewer forms of words. After an
 * upgrade, all nodes go on with this _former_ order and these words while `StoredSchema.hasFormerTexts` is set. The leader
 * clears it when the new indexes are built and every member can read them. So all nodes change over at one commit.
 */
import { withAllConditions, type StoreQuery } from '../cache-key.ts';
import type { IndexCursor } from '../opaque-text.ts';
import type { Conditions } from './indexed-query.ts';
import { absentValue, textOrderSuffix, valuePrefix } from './property-indexes.ts';
import { formerTextOrder, textOrder } from './sorted-text.ts';

/** A replacer for `JSON.stringify`, which writes the conditions of rules as 0.4.0 did. */
export function asFormerCondition(key: string, value: unknown): unknown {
  if (key === 'kind' && value === 'value') return undefined;
  return typeof value === 'object' && value !== null && 'former' in value ? value.former : value;
}

/** The query, with the conditions of its rules on the former indexes. */
export function withFormerConditions(query: StoreQuery): StoreQuery {
  return withAllConditions(query, formerConditions);
}

function formerConditions(where: Conditions): Conditions {
  return where.map((condition) => {
    if (condition.kind === 'value') return condition.former ?? condition;
    if (condition.kind === 'any') return { ...condition, of: condition.of.map(formerConditions) };
    return 'where' in condition ? { ...condition, where: formerConditions(condition.where) } : condition;
  });
}

/**
 * Converts a cursor from the other order of texts to that of a list. Any other cursor stays as it is. `orders`: those of
 * the list, to which the last values of the cursor belong.
 */
export function inTextOrderOf(orders: readonly { readonly property: string }[], cursor: IndexCursor): IndexCursor {
  const isFormer = orders.some(({ property }) => property.endsWith(textOrderSuffix(formerTextOrder)));
  const [from, to] = isFormer ? [textOrder, formerTextOrder] : [formerTextOrder, textOrder];
  const order = cursor.order?.replaceAll(textOrderSuffix(from), textOrderSuffix(to));
  if (order === cursor.order) return cursor;
  const values = [cursor.value ?? []].flat().map((value, nth, { length }) => {
    const isText = orders.at(nth - length)?.property.endsWith(textOrderSuffix(to)) === true;
    return isText && value !== absentValue ? valuePrefix(to.converted(value.slice(1), from)) : value;
  });
  return { id: cursor.id, order, value: typeof cursor.value === 'string' ? values.join('') : values };
}
