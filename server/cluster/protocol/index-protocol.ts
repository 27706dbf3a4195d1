/** The requests by which a starting node learns which indexes other nodes have in memory, and copies their rows. */
import * as is from '#consensus/collections/checks.ts';
import type { CopiedRows } from '#server/cache/indexes/copied-rows.ts';
import type { UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { isOrder, isStoreQuery } from './fill-protocol.ts';
import { isWhere } from './sent-conditions.ts';

/** On the `monitor` channel. */
export const isIndexesRequest = is.variants('about', { indexes: {} });

const isIndex = is.branded<LogIndex>(is.count);
const isRow = is.fields({ key: is.string, id: is.number });

/** On the `fill` channel. A node that lacks the index answers null. */
export const isRowsRequest = is.variants('about', {
  rows: {
    name: is.string,
    /** Stands for all that the rows depend on at the receiver, beside the graph. */
    digest: is.string,
    /** The answer must be true at this index or a later one. */
    min: isIndex,
    after: is.orNull(isRow),
  },
});
export type RowsRequest = is.Checked<typeof isRowsRequest>;

export type RowsAnswer = CopiedRows & { readonly asOfIndex: LogIndex };

export const isRowsAnswer: is.Check<RowsAnswer> = is.fields({
  asOfIndex: isIndex,
  keys: is.listOf(is.string),
  lengths: is.listOf(is.count),
  ids: is.listOf(is.branded<EntityId>(is.count)),
  last: is.orNull(isRow),
});

const isUsedIndexes: is.Check<UsedIndexes> = is.fields({
  recipe: is.variants('kind', {
    sorted: {
      type: is.string,
      association: is.string,
      groups: is.listOf(isOrder),
      order: is.orNull(is.either(isOrder, is.listOf(isOrder))),
      isOldestFirst: is.flag,
    },
    table: {
      type: is.string,
      association: is.string,
      columns: is.listOf(
        is.either(is.fields({ property: is.string, isOfAssociation: is.flag }), is.fields({ association: is.string })),
      ),
    },
    edges: { type: is.string },
    words: { type: is.string },
    documents: { type: is.string },
    public: { type: is.string, where: isWhere, steps: is.listOf(is.string) },
  }),
  scopes: is.listOf(
    is.variants('kind', {
      type: {},
      list: { list: is.fields({ from: is.branded<EntityId>(is.count), association: is.string }), count: is.count },
      head: {
        group: is.string,
        query: (value): value is IndexedQuery => isStoreQuery(value) && value.kind === 'indexed',
      },
    }),
  ),
});

/** Leaves out the indexes that this version does not know. */
export function readIndexesAnswer(payload: unknown): readonly UsedIndexes[] {
  return Array.isArray(payload) ? payload.filter(isUsedIndexes) : [];
}
