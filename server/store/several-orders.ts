/**
 * Splits a page that is sorted by several properties. An index sorts by one property, and all entities of a type may have the same value of it, such as a
 * state. So the page is made of pages that the indexes give: the entities before the last value of the page, which are few, and then those
 * with this value, sorted by the next property. An index has missing values first, so an order that takes them for the greatest is split too.
 */
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import {
  ordersOf,
  type IndexCondition,
  type IndexedQuery,
  type IndexOrder,
} from '#server/graph/query/indexed-query.ts';
import { absentValue } from '#server/graph/query/property-indexes.ts';

/** A page, as pages that follow each other. `isCut`: they are not the whole rest of the list, but had enough entities when it was split. */
export interface SplitPage {
  readonly pages: readonly IndexedQuery[];
  readonly isCut: boolean;
}

/** The value by which the last entity of a full page is sorted. Null: the page is not full. */
export type LastValue = (page: IndexedQuery) => Promise<string | null>;

/** Whether no index has the order of the query. */
export function needsSplit(query: IndexedQuery): boolean {
  const [first, ...others] = ordersOf(query);
  return others.length > 0 || first?.isMissingGreatest === true;
}

export async function splitPage(query: IndexedQuery, lastValue: LastValue): Promise<SplitPage> {
  const [first, ...others] = ordersOf(query);
  if (first?.isMissingGreatest === true) return splitAtMissing(query, first, lastValue);
  if (first === undefined || others.length === 0) return { pages: [query], isCut: false };
  const { after, where } = query;
  const [value, ...values] = after === null ? [] : [after.value ?? []].flat();
  const withValue = (same: string, from: IndexedQuery['after']): Promise<SplitPage> => {
    const rest = { ...query, where: [...where, conditionOn(first, '=', same)], order: orderOf(others), after: from };
    return splitPage(rest, lastValue);
  };
  const same =
    after === null || value === undefined
      ? { pages: [], isCut: false }
      : await withValue(value, { value: positionOf(values), id: after.id });
  if (same.isCut) return same;
  const [before, beyond] = first.isDescending ? (['>', '<'] as const) : (['<', '>'] as const);
  const later = value === undefined ? where : [...where, conditionOn(first, beyond, value)];
  const next = { ...query, where: later, after: null };
  const last = await lastValue({ ...next, order: first });
  if (last === null) return { pages: [...same.pages, next], isCut: false };
  const few = { ...next, where: [...later, conditionOn(first, before, last)] };
  return { pages: [...same.pages, few, ...(await withValue(last, null)).pages], isCut: true };
}

/** The entities with a value of the first order and those without are two lists, one after the other. */
async function splitAtMissing(query: IndexedQuery, first: IndexOrder, lastValue: LastValue): Promise<SplitPage> {
  const order = orderOf([{ ...first, isMissingGreatest: false }, ...ordersOf(query).slice(1)]);
  const part = (operator: '=' | '>', after: IndexedQuery['after']): Promise<SplitPage> =>
    splitPage(
      { ...query, where: [...query.where, conditionOn(first, operator, absentValue)], order, after },
      lastValue,
    );
  const [earlier, later] = first.isDescending ? (['=', '>'] as const) : (['>', '='] as const);
  const { after } = query;
  const isInLater = after !== null && ([after.value].flat()[0] === absentValue ? '=' : '>') === later;
  if (isInLater) return part(later, after);
  const head = await part(earlier, after);
  if (head.isCut) return head;
  const rest = await part(later, null);
  return { pages: [...head.pages, ...rest.pages], isCut: rest.isCut };
}

/** A page is split before the snapshot that reads it. If entities have left it since, its parts lack those that follow. */
export function isOutdated(query: StoreQuery, split: SplitPage | undefined, result: StoreResult | undefined): boolean {
  const isWhole = result?.kind === 'ids' && result.isPartial !== true;
  return split?.isCut === true && query.kind === 'indexed' && isWhole && result.ids.length < query.length;
}

function conditionOn(
  { property, isOfAssociation }: IndexOrder,
  operator: '=' | '<' | '>',
  value: string,
): IndexCondition {
  return {
    kind: 'value',
    property,
    ...(isOfAssociation === true ? { isOfAssociation } : {}),
    operator,
    values: [value],
  };
}

function orderOf(orders: readonly IndexOrder[]): IndexedQuery['order'] {
  return orders.length > 1 ? orders : (orders[0] ?? null);
}

function positionOf(values: readonly string[]): string | readonly string[] {
  return values.length > 1 ? values : (values[0] ?? '');
}
