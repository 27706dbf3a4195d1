import { cacheExchange } from '@urql/exchange-graphcache';
import { composeExchanges } from 'urql';
import type { BatchInput } from '../generated/later/graphql.ts';
import { hasAccounts } from './session.ts';
import { keepLiveAnswers, repeatOvertakenQueries, sendOnce, sendWithheldQueries } from './answer-order.ts';
import type { Cache, DataField, OptimisticMutationResolver, Variables } from '@urql/exchange-graphcache';

/** Types that are cached as part of the field that contains them, not by id. */
const EMBEDDED_TYPES = [
  'Association',
  'AssociationConnection',
  'AssociationEdge',
  'AssociationChange',
  'BotDeed',
  'BotLatency',
  'BotSettings',
  'BotShare',
  'Cluster',
  'ClusterNode',
  'Commit',
  'DeletePayload',
  'EntityChange',
  'EntityThroughConnection',
  'EntityThroughEdge',
  'FeedConnection',
  'FriendshipPayload',
  'LikePayload',
  'LogEntry',
  'MutualFriendConnection',
  'PageInfo',
  'StatusConnection',
  'StatusEdge',
  'StatusPayload',
  'TimelineConnection',
  'TimelineEdge',
  'TimelineItem',
  'UserConnection',
  'UserEdge',
  'UserPayload',
] as const;

/**
 * The normalised cache of graph data. The count of a list is always queried as `list(first: 1) { totalCount }`, so the cache has one place
 * for it. The optimistic responses below change it there, and so at once everywhere it is shown. If a mutation is refused, only its own
 * change is reverted.
 */
const normalised = cacheExchange({
  keys: Object.fromEntries(EMBEDDED_TYPES.map((type) => [type, () => null])),
  resolvers: {
    Query: {
      user: (_parent, args, cache) =>
        typeof args['id'] === 'string' ? byId('User', args, cache) : cache.resolve('Query', 'user', args),
      status: (_parent, args, cache) => byId('Status', args, cache),
    },
  },
  updates: {
    Mutation: {
      // Queries that hold the entity are sent again.
      deleteStatus: (_result, args, cache) => cache.invalidate({ __typename: 'Status', id: idIn(args) }),
      deleteUser: (_result, args, cache) => cache.invalidate({ __typename: 'User', id: idIn(args) }),
      batch: (_result, args, cache) => forgetBlocked(args, cache),
    },
  },
  optimistic: {
    likeStatus: likeAnswer(1),
    unlikeStatus: likeAnswer(-1),
    // Where people have accounts, this may only ask for a friendship, so nothing is foreseen.
    befriend: (...asked) => (hasAccounts.get() === true ? null : friendAnswer(1)(...asked)),
    unfriend: friendAnswer(-1),
    updateUser: updateAnswer('User', ['handle', 'name', 'bio']),
    updateStatus: updateAnswer('Status', ['text']),
  },
});

export const graphCache = composeExchanges([
  sendOnce,
  sendWithheldQueries(keepLiveAnswers(normalised)),
  repeatOvertakenQueries,
]);

/** A block hides statuses in any list, and its end shows them again. So all lists of statuses are read again, and those of the other person. */
function forgetBlocked(args: Variables, cache: Cache): void {
  for (const { addAssociation, removeAssociation } of (args['input'] as BatchInput).operations) {
    const edge = addAssociation ?? removeAssociation;
    if (edge?.type === 'blocks' || edge?.type === 'mutes')
      cache.invalidate('Query', 'associations', { from: edge.from, type: edge.type, first: 1000 });
    if (edge?.type !== 'blocks') continue;
    cache.invalidate('Status');
    cache.invalidate({ __typename: 'User', id: edge.to });
  }
}

/** The entity that a query names, also if only other queries have read it. Null if a node has answered that there is none. */
function byId(type: 'User' | 'Status', args: Variables, cache: Cache): DataField {
  const isGone = cache.resolve('Query', type.toLowerCase(), args) === null;
  return isGone ? null : { __typename: type, id: args['id'] as string };
}

/**
 * The optimistic response to an update: the entity with the change applied. If the update is refused, the old values are shown again.
 * `fields`: the properties that are also fields of the type.
 */
function updateAnswer(type: 'User' | 'Status', fields: readonly string[]): OptimisticMutationResolver {
  return (args, cache) => {
    const { id, properties } = args['input'] as { readonly id: string; readonly properties: Record<string, unknown> };
    const entity = { __typename: type, id };
    const known = (name: string): DataField => cache.resolve(entity, name) ?? null;
    const changed = (name: string): DataField => (name in properties ? (properties[name] as DataField) : known(name));
    const merged = Object.entries({ ...(known('properties') as object | null), ...properties });
    return {
      __typename: `${type}Payload`,
      [type.toLowerCase()]: {
        ...entity,
        ...Object.fromEntries(fields.map((name) => [name, changed(name)])),
        // Null removes a property.
        properties: Object.fromEntries(merged.filter(([, value]) => value !== null)) as DataField,
        updatedAt: known('updatedAt'),
        version: known('version'),
      },
      commit: null,
    };
  };
}

function likeAnswer(step: number): OptimisticMutationResolver {
  return (args, cache) => {
    const { user, status } = inputOf(args);
    return {
      __typename: 'LikePayload',
      status: counted(cache, { __typename: 'Status', id: status }, { list: 'likedBy', step }),
      user: counted(cache, { __typename: 'User', id: user }, { list: 'likes', step }),
      commit: null,
    };
  };
}

function friendAnswer(step: number): OptimisticMutationResolver {
  return (args, cache) => {
    const { user, friend } = inputOf(args);
    return {
      __typename: 'FriendshipPayload',
      user: counted(cache, { __typename: 'User', id: user }, { list: 'friends', step }),
      friend: counted(cache, { __typename: 'User', id: friend }, { list: 'friends', step }),
      commit: null,
    };
  };
}

interface CountChange {
  readonly list: 'friends' | 'likes' | 'likedBy';
  readonly step: number;
}

/** The entity with the count of one list changed by a step; a count that is not known stays unknown. */
function counted(cache: Cache, entity: { __typename: 'User' | 'Status'; id: string }, change: CountChange) {
  const connection = cache.resolve(entity, change.list, { first: 1 });
  const known = typeof connection === 'string' ? cache.resolve(connection, 'totalCount') : null;
  return {
    ...entity,
    [change.list]: {
      __typename: change.list === 'likes' ? 'StatusConnection' : 'UserConnection',
      totalCount: typeof known === 'number' ? Math.max(known + change.step, 0) : null,
    },
  };
}

function idIn(args: Record<string, unknown>): string {
  return (args['input'] as { readonly id: string }).id;
}

function inputOf(args: Record<string, unknown>): Record<'user' | 'status' | 'friend', string> {
  return args['input'] as Record<'user' | 'status' | 'friend', string>;
}
