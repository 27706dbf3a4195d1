/** Finding entities by the words of their properties. */
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { decodeRankCursor, encodeRankCursor, otherCursor, type RankPosition } from '#server/graph/query/relevance.ts';
import { isQueryCut, partBeginning, queryWords } from '#server/graph/query/search-words.ts';
import type { Filterable, OrderBy } from '#server/graph/query/where.ts';
import {
  decodeFindCursor,
  encodeFindCursor,
  foundCountMax,
  searchedType,
  type FindPosition,
} from '#server/graph/query/word-search.ts';
import { andThen, allOf, orElse, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { declaredEntity, pageLength } from '../resolvers/arguments.ts';
import { conditionsForReader } from './caller-in-where.ts';
import { available, listOfType } from './filtered-list.ts';
import { planList, type ListArguments } from './list-plan.ts';
import type { PagingArguments } from './paging.ts';
import { Connection, edgeTo, entitiesOf, numberIn, type Edge } from './connections.ts';
import type { Page } from './pages.ts';
import { withTraits, type FieldResolvers } from '../resolvers/resolver.ts';

interface SearchArguments extends PagingArguments, Pick<ListArguments, 'where' | 'thenBy'> {
  readonly text: string;
  readonly orderBy?: 'RELEVANCE' | null;
  readonly sortBy?: OrderBy | null;
}

/** What is searched for. */
interface Sought {
  readonly type: string;
  readonly text: string;
  readonly where: Conditions;
  readonly asked: Filterable | null;
  readonly ofPosts?: boolean;
}

interface WantedPage extends Sought {
  readonly after: FindPosition | null;
  readonly length: number;
  /** See `FindQuery`. */
  readonly takesPartial?: true;
}

interface FoundPage {
  readonly places: readonly (FindPosition | RankPosition)[];
  readonly isPartial: boolean;
}

/** The query that finds entities of a type by words. `field`: its name; null if the type has none. */
export function searchQuery(name: string, field: string | null): FieldResolvers {
  if (field === null) return {};
  return {
    [field]: withTraits({ bindsCaller: true }, (_, args: SearchArguments, context, info) => {
      // The type may be stored under a former name.
      const { type } = declaredEntity(context.declarations, name);
      const { ofPosts = false, isRanked = false } = searchedType(context.declarations, type) ?? {};
      const words = { type, text: args.text, ofPosts };
      if (isQueryCut(args.text, words)) context.markPartial(field);
      if (isSorted(args)) {
        const sorted = { ...args, orderBy: args.sortBy ?? null, words: { kind: 'words', ...words, isRanked } } as const;
        return listOfType(context, name, sorted, info).asSearch();
      }
      const { asked, where } = planList(context, { type, association: null }, { where: args.where ?? null }, info);
      const sought = { ...words, where, asked };
      const first = pageLength(args.first);
      const after = args.after ?? null;
      const read = (args.orderBy === 'RELEVANCE' ? byRelevance : byWords)(context, sought, after);
      return new Connection<Edge>({
        page: () =>
          andThen(read(first + 1), (found) => {
            if (found.isPartial) context.markPartial(field);
            return pageOf(context, found, { first, hasPreviousPage: after !== null });
          }),
        count: () => countOf(context, sought),
        cursor: ({ cursor }) => cursor?.() ?? '',
      }).asSearch();
    }),
  };
}

/** Whether a property sorts the results. Throws if the other arguments do not fit that. */
function isSorted({ sortBy, thenBy, orderBy = null, last = null, before = null }: SearchArguments): boolean {
  const hasProperty = [sortBy ?? {}, ...(thenBy ?? [])].some((order) => Object.values(order).some(Boolean));
  if (hasProperty && orderBy !== null)
    throw new GraphError(
      'BAD_INPUT',
      'a search is sorted by relevance or by properties: leave out orderBy, or sortBy and thenBy',
    );
  if (!hasProperty && (last !== null || before !== null))
    throw new GraphError('BAD_INPUT', 'a search pages backwards only with sortBy: give it, or use first and after');
  return hasProperty;
}

type ReadPage = (length: number) => MaybePromise<FoundPage>;

function byWords(context: OperationContext, sought: Sought, cursor: string | null): ReadPage {
  const after = cursor === null ? null : decodeFindCursor(cursor);
  return (length) => findPage(context, { ...sought, after, length });
}

/** Relevance orders the stages `words` and `beginnings`. The other stages follow as in every search. */
function byRelevance(context: OperationContext, sought: Sought, cursor: string | null): ReadPage {
  const after = cursor === null ? null : decodeRankCursor(cursor, queryWords(sought.text, sought).length);
  if (cursor !== null && after === null) {
    if (!['parts', 'near'].includes(decodeFindCursor(cursor).stage)) throw otherCursor();
    return byWords(context, sought, cursor);
  }
  return (length) =>
    andThen(askIndex(context, sought, { kind: 'rank', after, length }), (result) => {
      const places = result.kind === 'ranked' ? result.places : [];
      if (places.length === length) return { places, isPartial: false };
      const rest = { ...sought, after: beforeParts(sought), length: length - places.length };
      const read = () => (rest.after === null ? find(context, rest, true) : findPage(context, rest));
      return andThen(places.length === 0 ? read() : orPartial(read), (later) => ({
        places: [...places, ...later.places],
        isPartial: later.isPartial,
      }));
    });
}

/** The position at which the stage `parts` begins. Null: the search has no such stage. */
function beforeParts(sought: Sought): FindPosition | null {
  const parts = sought.ofPosts === true ? [] : queryWords(sought.text, sought).map(partBeginning);
  const word = parts.find((part) => part !== null);
  return word === undefined ? null : { stage: 'parts', by: parts.indexOf(word), word, id: 0 as EntityId };
}

function pageOf(
  context: OperationContext,
  { places, isPartial }: FoundPage,
  { first, hasPreviousPage }: { readonly first: number; readonly hasPreviousPage: boolean },
): MaybePromise<Page<Edge>> {
  const shown = places.slice(0, first);
  const ids = shown.map(({ id }) => id);
  return andThen(entitiesOf(context, ids), (entities) => ({
    // An entity may be gone by now.
    edges: shown.flatMap((position, nth) => {
      const entity = entities[nth];
      return entity ? [{ ...edgeTo(entity), cursor: () => cursorOf(position) }] : [];
    }),
    hasNextPage: places.length > first || (isPartial && places.length > 0),
    hasPreviousPage,
  }));
}

function cursorOf(position: FindPosition | RankPosition): string {
  return 'score' in position ? encodeRankCursor(position) : encodeFindCursor(position);
}

/** Null if there are too many to be counted. */
function countOf(context: OperationContext, sought: Sought): MaybePromise<number | null> {
  const counts = [false, true].map((isNear) =>
    andThen(askIndex(context, sought, { kind: 'count-found', isNear }), numberIn),
  );
  return andThen(allOf(counts), ([exact = 0, near = 0]) => (exact + near > foundCountMax ? null : exact + near));
}

/** The next entities with these words. Matches with a typing error are looked up only if the exact matches do not fill the page. */
export function findPage(context: OperationContext, wanted: WantedPage): MaybePromise<FoundPage> {
  const { after, length } = wanted;
  if (after?.stage === 'near') return find(context, wanted, true);
  return andThen(find(context, wanted, false), (exact) => {
    const missing = length - exact.places.length;
    // There may be more exact matches. The next page finds them only if this page does not end with typing errors.
    if (missing === 0 || (exact.isPartial && exact.places.length > 0)) return exact;
    const read = () => find(context, { ...wanted, after: null, length: missing }, true);
    return andThen(exact.places.length === 0 ? read() : orPartial(read), (near) => ({
      places: [...exact.places, ...near.places],
      isPartial: exact.isPartial || near.isPartial,
    }));
  });
}

/** For the rest of a page that has some matches. If the client may read none of the many that were checked, the page is partial. */
function orPartial(read: () => MaybePromise<FoundPage>): MaybePromise<FoundPage> {
  return orElse(read, (error) => {
    if (error instanceof GraphError && error.code === 'LIMIT_EXCEEDED') return { places: [], isPartial: true };
    throw error;
  });
}

/** `isNear`: finds only entities that have one of the words with a typing error; otherwise only exact matches. */
function find(context: OperationContext, wanted: WantedPage, isNear: boolean): MaybePromise<FoundPage> {
  const { after, length, takesPartial } = wanted;
  const asked = { kind: 'find', isNear, after, length, ...(takesPartial && { takesPartial }) } as const;
  return andThen(askIndex(context, wanted, asked), (result) =>
    result.kind === 'found' ? result : { places: [], isPartial: false },
  );
}

type Asked =
  | { readonly kind: 'rank'; readonly after: RankPosition | null; readonly length: number }
  | { readonly kind: 'count-found'; readonly isNear: boolean }
  | { readonly kind: 'find'; readonly isNear: boolean; readonly after: FindPosition | null; readonly length: number };

/** Fails with DATABASE_BEHIND while the words of some entities are not in the index. */
function askIndex(
  context: OperationContext,
  { type, text, where, asked, ofPosts = false }: Sought,
  query: Asked,
): MaybePromise<StoreResult> {
  const words = { ...query, type, text, ...(ofPosts ? { ofPosts } : { hasParts: true }) };
  const queryOf = (own: Conditions): StoreQuery => (own.length === 0 ? words : { ...words, where: own });
  const found = andThen(conditionsForReader(context, where), (own) => context.reader.query(queryOf(own)));
  return andThen(found, (result) => {
    if (result.kind !== 'index-missing') return result;
    if (asked !== null && result.property !== '@search') return available(result, asked);
    throw new GraphError(
      'DATABASE_BEHIND',
      `the database is still building the index in which ${type} is searched: try again`,
    );
  });
}
