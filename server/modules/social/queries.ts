import type {
  QueryMostConnectedArgs,
  QueryRandomStatusesArgs,
  QueryRandomUsersArgs,
  QuerySearchArgs,
  SubscriptionStatusPostedArgs,
} from '#schema/generated/server.ts';
import { isQueryCut } from '#server/graph/query/search-words.ts';
import { planned } from '#server/gateway/context/explain-lists.ts';
import { allOf, andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import { pageLength } from '#server/gateway/resolvers/arguments.ts';
import { followEntities } from '#server/gateway/resolvers/changes.ts';
import { isPartial, entitiesOf } from '#server/gateway/lists/connections.ts';
import type { ResolverMap, FieldInfo } from '#server/gateway/resolvers/resolver.ts';
import { findPage } from '#server/gateway/lists/search.ts';
import { idsIn, type StoreQuery } from '#server/graph/cache-key.ts';
import type { Entity } from '#server/graph/entity.ts';

/** The root fields that read users and statuses, beside those that every entity type has. */
export const socialQueries: ResolverMap = {
  Query: {
    mostConnected: (_, { first }: QueryMostConnectedArgs, context) =>
      found(context, { kind: 'most-connected', type: 'friend', length: pageLength(first) }),
    search: (_, args: QuerySearchArgs, context) =>
      planned(context.plans, { wanted: 'search', list: 'field' }, () => searchUsers(context, args)),
    randomUsers: (_, { count }: QueryRandomUsersArgs, context, info) => random(context, info, 'User', count),
    randomStatuses: (_, { count }: QueryRandomStatusesArgs, context, info) => random(context, info, 'Status', count),
  },
  Subscription: {
    statusPosted: (_, args: SubscriptionStatusPostedArgs, context) =>
      followEntities(context, args, ({ kind, type }) => kind === 'ADDED' && type === 'Status'),
  },
};

/** The entities that the database has found and that still exist. */
function found(context: OperationContext, query: StoreQuery): MaybePromise<readonly Entity[]> {
  const ids = planned(context.plans, { wanted: 'page', list: 'field' }, () => context.reader.query(query));
  const entities = andThen(ids, (result) => {
    if (isPartial(result)) context.markPartial(query.kind);
    return entitiesOf(context, idsIn(result));
  });
  return andThen(entities, (all) => all.filter((entity) => entity !== null));
}

/** Random entities. The number is drawn once per operation: else each run would send another query, and none could be the answer. */
function random(
  context: OperationContext,
  info: FieldInfo,
  type: string,
  count: number,
): MaybePromise<readonly Entity[]> {
  const seed = context.remember(info, Math.random);
  return found(context, { kind: 'random', type, length: pageLength(count, 'count'), seed });
}

/** The field `search`, without pages. While the index is built, it returns what it finds, marked as partial; other searches fail. */
function searchUsers(context: OperationContext, { text, first }: QuerySearchArgs): MaybePromise<readonly Entity[]> {
  const [sought, length] = [{ type: 'User', text, where: [], asked: null }, pageLength(first)];
  const entities = andThen(findPage(context, { ...sought, after: null, length, takesPartial: true }), (page) => {
    if (page.isPartial || isQueryCut(text, {})) context.markPartial('search');
    return allOf(page.places.map(({ id }) => context.reader.entity(id)));
  });
  return andThen(entities, (all) => all.filter((entity) => entity !== null));
}
