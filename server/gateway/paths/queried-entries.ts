/** Asks for the entries of the last lists by the queries that ordinary lists use, so that a page need not look at every entry. */
import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { reversed, type Conditions, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import { associated } from '#server/graph/query/where.ts';
import { anyOf } from '#server/graph/rules/logic.ts';
import { bound } from '#server/graph/bound.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { allOf, andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { conditionsForReader } from '../lists/caller-in-where.ts';
import { isPartial, numberIn } from '../lists/connections.ts';
import { DistinctEntries, entryOf, isInTime, positionAfter } from './entries.ts';
import type { Entry, EntryStream, Position, Sorted, Ways } from './entries.ts';
import { waysOfList } from './reached.ts';
import { withValues, type Asked } from './sorted-entries.ts';

/** Each list is asked for a whole page, so there must be few. */
const listsMax = bound(32, { small: 2 });

/** One of the last lists, or null for all entities of their type from which an association leads back to an owner. */
type Scope = (Pick<Position, 'from' | 'type'> & { readonly ways: Ways }) | null;

/** The queries that find the same entries as the last lists have. */
export interface Queries {
  readonly scopes: readonly Scope[];
  readonly where: Conditions;
  /** The stored length of the longest scope. */
  readonly length: number;
  readonly work: 'conditions' | 'sortingAcrossLists';
}

/** Null if there are none. `isCount`: their order does not matter. */
export function* queriesOf(asked: Asked, { isCount = false } = {}): Waiting<Queries | null> {
  const { ends, order } = asked;
  const { itemType, repeats, width } = ends.field;
  const { context, unfiltered, work } = ends.reader;
  const isSorted = order.orders.length > 0;
  const isOfOneType = ends.entries.length === 0 && ends.lists.every(({ step }) => step.toType === itemType);
  if (repeats || order.isByEdge || !isOfOneType || ends.listCount > widthMax + 1) return null;
  // Without a whole cache, the database would get a query for each list.
  const areFew = !ends.mayOverlap && ends.listCount <= (unfiltered.holdsAll(itemType) ? listsMax : 1);
  const ofSteps = areFew ? ends.conditions() : null;
  if (ofSteps === null && !isSorted && !isCount) return null;
  const counts = yield* waitFor(
    work.map(ends.distinctLists(), (list) => unfiltered.count(list.from, list.type), quickItems),
  );
  const longest = Math.max(0, ...counts);
  // A width cuts the last lists of a sorted list, and only those lists tell where.
  if (isSorted && longest > width && width < widthMax && ends.lists.some(({ step }) => !step.isRepeated)) return null;
  if (ofSteps !== null) {
    const scopes = ends.lists.flatMap((each) =>
      each.owners.ids.map((from, nth) => ({ from, type: each.step.type, ways: waysOfList(each, nth) })),
    );
    return { scopes, where: [...asked.where, ...ofSteps], length: longest, work: 'conditions' };
  }
  const ways = ends.lists.flatMap(({ owners, step }) => {
    const back = context.declarations.associations.get(ends.reader.inverseOf(step) ?? '');
    return !back || context.wasList(back.type)
      ? []
      : [[associated(back, step.type, [{ kind: 'ids', ids: owners.ids }])]];
  });
  if (ways.length < ends.lists.length) return null;
  const length = counts.reduce((sum, count) => sum + count, 0);
  return { scopes: [null], where: [...asked.where, ...anyOf(ways)], length, work: 'sortingAcrossLists' };
}

/** The number of entries. Null if no queries find exactly these, or they are too many. */
export function* countByQueries(asked: Asked): Waiting<number | null> {
  const { ends, since, until } = asked;
  const { context, visible } = ends.reader;
  const queries = ends.exceptions === null ? yield* queriesOf(asked, { isCount: true }) : null;
  const isOfType = queries?.scopes[0] === null;
  if (queries === null || (isOfType && (ends.field.checksEnds || since !== null || until !== null))) return null;
  const where = yield* waitFor(conditionsForReader(context, queries.where));
  const counts = (isOfType ? [null] : ends.distinctLists()).map((list) =>
    visible.query({ kind: 'count-indexed', ...listOf(asked, list, where) }),
  );
  const results = yield* waitFor(allOf(counts));
  return results.every(({ kind }) => kind === 'number') ? results.reduce((sum, each) => sum + numberIn(each), 0) : null;
}

function listOf({ ends, since, until }: Asked, list: Pick<Position, 'from' | 'type'> | null, conditions: Conditions) {
  const hasTimes = list !== null && (since !== null || until !== null);
  const where: Conditions = hasTimes ? [{ kind: 'time', since, until }, ...conditions] : conditions;
  return { type: ends.field.itemType, within: list && { from: list.from, association: list.type }, where };
}

export class QueriedEntries implements EntryStream {
  hasEnded = false;
  readonly #asked: Asked;
  readonly #queries: Queries;
  #last: Sorted<Position> | null;

  constructor(asked: Asked, queries: Queries, start: Sorted<Position> | null) {
    this.#asked = asked;
    this.#queries = queries;
    this.#last = start;
  }

  *next(count: number): Waiting<readonly Entry[] | null> {
    const [{ ends, order, sign }, { scopes }, length] = [this.#asked, this.#queries, Math.min(count, listLengthMax)];
    const { context, visible, work } = ends.reader;
    const where = yield* waitFor(conditionsForReader(context, this.#queries.where));
    const results = yield* waitFor(allOf(scopes.map((scope) => visible.query(this.#queryOf(scope, where, length)))));
    // Behind a partial result, the entries of other lists could come too early.
    if (results.some((result) => result.kind !== 'ids' || (scopes.length > 1 && isPartial(result)))) return null;
    const found = results.flatMap((result, nth) => idsIn(result).map((id) => ({ id, scope: scopes[nth] ?? null })));
    const entries = yield* waitFor(work.map(found, ({ id, scope }) => this.#entryOf(id, scope)));
    // Several paths may end in the same list.
    const distinct = scopes.length > 1 ? new DistinctEntries(false).addAll(entries).all : entries;
    const all = yield* waitFor(withValues(this.#asked, distinct));
    const first = all.toSorted((left, right) => sign * order.compare(left, right)).slice(0, length);
    this.hasEnded = found.length === 0 || (found.length < length && !results.some(isPartial));
    this.#last = first.at(-1) ?? this.#last;
    return first;
  }

  #queryOf(scope: Scope, conditions: Conditions, length: number): IndexedQuery {
    const [{ order, sign }, last] = [this.#asked, this.#last];
    const [first = listOrder, second] = order.orders;
    const values = last && (last.values?.map(String) ?? [indexValue(edgeTime, last.time)]);
    const query: IndexedQuery = {
      kind: 'indexed',
      ...listOf(this.#asked, scope, conditions),
      order: second ? order.orders : first,
      after: last && { value: second ? values : (values?.[0] ?? ''), id: last.to },
      length,
    };
    return sign > 0 ? query : reversed(query);
  }

  /** It is marked if it fails a condition that the query lacks. */
  #entryOf(id: EntityId, scope: Scope): MaybePromise<Entry> {
    const { ends } = this.#asked;
    const entry =
      scope === null
        ? ends.entryOf(id)
        : andThen(ends.reader.unfiltered.association(scope.from, scope.type, id), (edge) =>
            edge === null ? undefined : entryOf(edge, scope.ways),
          );
    return andThen(entry, (found) =>
      found !== undefined && isInTime(found, this.#asked)
        ? found
        : { ...entryOf(positionAfter(0, id), { path: 0, pathCount: 0, distance: 0 }), isOut: true },
    );
  }
}
