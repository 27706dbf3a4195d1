/** A request on the `monitor` channel: which indexes does the asked node have in memory? */
import * as is from '#consensus/collections/checks.ts';
import type { UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { isOrder, isStoreQuery } from './fill-protocol.ts';
import { isWhere } from './sent-conditions.ts';

export const isIndexesRequest = is.variants('about', { indexes: {} });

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
