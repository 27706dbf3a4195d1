/** Answers sorted and filtered lists, and their counts. It must agree with `server/store/index-branches.ts`. */
import { bound } from '#server/graph/bound.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge, ordersOf } from '#server/graph/query/indexed-query.ts';
import type { AssociatedCondition, Condition, Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import type { IndexedCountQuery, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { Truth } from '#server/graph/query/scan.ts';
import { leafConditions } from '#server/graph/rules/logic.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { idOf } from './ordered-index.ts';
import { ascending, isAbout, isComparison, isEquality, SortedRanges, type Source } from './sorted-ranges.ts';
import { merged, type Row } from './sorted-rows.ts';

/**
 * How the entities are found, in the order in which the plans are tried. `few` and `many` start from what a condition names, such as the posts of my
 * communities, if these are at most so many lists. `walk` reads the list of the query in its order.
 */
export const plans = ['few', 'walk', 'many'] as const;
export type Plan = (typeof plans)[number];

const startsMax = { few: bound(32, { small: 2 }), many: bound(1_000, { small: 8 }) };
/** Starting from an entity costs as much as checking so many of a list. */
const listedPerStart = bound(4, { small: 1 });
/** Reading so many rows is one step. */
const rowsPerStep = 8;

/** All entities that meet some conditions are in these lists, or have one of these ids. */
interface Start {
  readonly lists: readonly IndexedList[];
  readonly ids: readonly EntityId[];
  /** A condition that all of them meet. */
  readonly met?: Condition;
}

interface Candidates {
  readonly sources: readonly Source[];
  readonly mayOverlap: boolean;
  readonly accepts: SortedRanges['accepts'];
  readonly ordersAt: SortedRanges['ordersAt'];
  /** What is still to be checked. */
  readonly where: Conditions;
}

export function idsOfList(read: IndexRead, query: IndexedQuery, plan: Plan): readonly EntityId[] {
  return matching(read, query, candidatesOf(read, query, plan)).map(idOf);
}

/** For a query without a `length`. */
export function rowsOfList(read: IndexRead, query: IndexedQuery, plan: Plan) {
  const candidates = candidatesOf(read, query, plan);
  return { rows: allMatching(read, query, candidates), ordersAt: candidates.ordersAt };
}

export function countOfList(read: IndexRead, counted: IndexedCountQuery, plan: Plan): number {
  // In the order of a compared property, the matches are one range.
  const compared = read.graph.declarations.entities.has(counted.type) ? counted.where.find(isComparison) : undefined;
  const order = compared === undefined ? null : ascending(compared);
  const query: IndexedQuery = { ...counted, kind: 'indexed', order, after: null, length: Infinity };
  const candidates = candidatesOf(read, query, plan);
  const isCounted = candidates.where.length === 0 && candidates.accepts === null && !candidates.mayOverlap;
  return isCounted ? sizeOf(candidates) : allMatching(read, query, candidates).length;
}

function sizeOf({ sources }: Candidates): number {
  return sources.reduce((sum, source) => sum + source.count(), 0);
}

/** It does not begin if it is unlikely to finish. */
function allMatching(read: IndexRead, query: IndexedQuery, candidates: Candidates): readonly Row[] {
  const leaves = leafConditions(candidates.where);
  const lookups = leaves.some(({ kind }) => kind === 'associated') ? 2 : Math.sign(leaves.length);
  return read.affords(sizeOf(candidates) * (lookups + 1 / rowsPerStep)) ? matching(read, query, candidates) : [];
}

/** An entity that cannot be decided counts as a match, so that the missing values of a whole page are found together. */
function matching(
  read: IndexRead,
  { within, length }: IndexedQuery,
  { sources, accepts, where }: Candidates,
): readonly Row[] {
  const rows: Row[] = [];
  if (!read.isAnswered || length === 0) return rows;
  const list = where.some(isAboutEdge) ? within : null;
  const meets = (id: EntityId): Truth => {
    const edge = list && read.association(list.from, list.association, id);
    return edge === undefined ? undefined : read.meets(id, where, edge);
  };
  const all = sources.map((source) => source.rows());
  for (const row of (all.length === 1 ? all[0] : undefined) ?? merged(all)) {
    if (!read.charge(1 / rowsPerStep)) break;
    if (accepts?.(row) === false) continue;
    if (meets(idOf(row)) !== false && rows.push(row) === length) break;
  }
  return rows;
}

function candidatesOf(read: IndexRead, query: IndexedQuery, plan: Plan): Candidates {
  const start = plan === 'walk' ? null : startOf(read, query, plan);
  if (start === null && plan !== 'walk') read.giveUp(reasons.tooMany);
  return candidatesFrom(read, query, start);
}

function candidatesFrom(read: IndexRead, query: IndexedQuery, start: Start | null): Candidates {
  if (!read.isAnswered) return { sources: [], mayOverlap: false, accepts: null, ordersAt: 0, where: [] };
  const ranges = new SortedRanges(read, query);
  const { accepts, ordersAt } = ranges;
  if (start === null) {
    const sources = query.within === null ? ranges.ofType() : ranges.ofList(query.within);
    return { sources, mayOverlap: false, accepts, ordersAt, where: ranges.rest };
  }
  const { lists, ids, met } = start;
  const hasOneOwner = met?.kind === 'associated' && met.newest === 1;
  return {
    sources: [...ranges.ofIds(ids), ...lists.flatMap((list) => ranges.ofList(list))],
    mayOverlap: !hasOneOwner && lists.length + Math.sign(ids.length) > 1,
    accepts,
    ordersAt,
    where: ranges.rest.filter((condition) => condition !== met),
  };
}

/** Null: no condition names few enough. */
function startOf(read: IndexRead, query: IndexedQuery, plan: 'few' | 'many'): Start | null {
  const named = query.where.find((condition) => condition.kind === 'ids');
  if (named !== undefined) return { lists: [], ids: named.ids, met: named };
  for (const condition of query.where) {
    const start = startAt(read, query, condition, plan);
    if (start !== null) return start;
  }
  return null;
}

function startAt(read: IndexRead, query: IndexedQuery, condition: Condition, plan: 'few' | 'many'): Start | null {
  if (condition.kind === 'associated')
    return query.within === null ? startAtOwners(read, condition, plan) : startWithin(read, query, condition, plan);
  if (condition.kind === 'any') {
    const starts: Start[] = [];
    for (const where of condition.of) {
      const start = startOf(read, { ...query, where }, plan);
      if (start === null) return null;
      starts.push(start);
    }
    return { lists: starts.flatMap(({ lists }) => lists), ids: starts.flatMap(({ ids }) => ids) };
  }
  // Few entities may have such values, wherever they are in the order of the query.
  if (plan === 'few' || condition.kind !== 'value' || !isRange(condition)) return null;
  if (!read.graph.declarations.entities.has(query.type) || isAbout(condition, ordersOf(query)[0])) return null;
  const order = ascending(condition);
  const where = query.where.filter((each) => each === condition || (isComparison(each) && isAbout(each, order)));
  const byValue = { ...query, where, order: condition.operator === '=' ? null : order, after: null };
  const ids = idsOfList(read, { ...byValue, length: startsMax.many + 1 }, 'walk');
  return ids.length > startsMax.many ? null : { lists: [], ids };
}

/** In a long list, the few entities that an association leads back to, such as those that I like. A page first tries to walk its list. */
function startWithin(
  read: IndexRead,
  { within, length }: IndexedQuery,
  condition: AssociatedCondition,
  plan: 'few' | 'many',
): Start | null {
  if (within === null || (plan === 'few' && length < Infinity)) return null;
  // The counts only choose the way, so the answer does not depend on them.
  const countOf = ({ from, association }: IndexedList) => read.graph.view.count(from, association);
  const idsMax = Math.min(startsMax.many, (countOf(within) ?? 0) / listedPerStart);
  const start = idsMax < startsMax.few ? null : startAtOwners(read, condition, 'few');
  if (start === null || start.lists.reduce((sum, list) => sum + (countOf(list) ?? Infinity), 0) > idsMax) return null;
  const edges = start.lists.flatMap(
    ({ from, association }) => read.list(from, association, startsMax.many + 1)?.edges ?? [],
  );
  return { ...start, lists: [], ids: edges.map(({ to }) => to) };
}

/** Finds the entities at the other end of the association, whose lists lead back. */
function startAtOwners(read: IndexRead, condition: AssociatedCondition, plan: 'few' | 'many'): Start | null {
  const { association, inverse, type, newest } = condition;
  if (inverse === null) return null;
  const where = condition.where.filter((each) => !isAboutEdge(each));
  const length = startsMax[plan] + 1;
  const query: IndexedQuery = { kind: 'indexed', type, within: null, where, order: null, after: null, length };
  const start = startOf(read, query, plan);
  if (start === null && !(read.graph.declarations.entities.has(type) && where.some(isEquality))) return null;
  const owners = matching(read, query, candidatesFrom(read, query, start)).map(idOf);
  if (owners.length === length) return null;
  const countsAllEdges = newest === undefined || (newest === 1 && isSingle(read, association));
  const lists = owners.map((from) => ({ from, association: inverse }));
  return { lists, ids: [], ...(countsAllEdges && where.length === condition.where.length && { met: condition }) };
}

function isRange(condition: Condition): boolean {
  return isEquality(condition) || isComparison(condition);
}

export function isSingle({ graph }: IndexRead, association: string): boolean {
  return graph.declarations.associations?.get(association)?.single === true && !graph.wasList(association);
}
