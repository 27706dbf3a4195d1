/** The fields of a user other than properties and associations. */
import type {
  UserFeedArgs,
  UserFriendshipArgs,
  UserMutualFriendsArgs,
  UserTimelineArgs,
} from '#schema/generated/server.ts';
import { readPage, type Page } from '#server/gateway/resolvers/pages.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import { andThen, allOf, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import type { Position } from '#server/gateway/paths/entries.ts';
import { ThroughList, type ThroughEdge } from '#server/gateway/paths/through-list.ts';
import { cursorOf, idOfType, pageLength } from '#server/gateway/resolvers/arguments.ts';
import { Connection, twoWayConnection } from '#server/gateway/resolvers/connections.ts';
import type { FieldInfo, ResolverMap } from '#server/gateway/resolvers/resolver.ts';

/** How many friends are checked for one page of mutual friends. */
const mutualFriendsSeenMax = 10_000;

export const userResolvers: ResolverMap = {
  User: {
    friendship: (user: Entity, args: UserFriendshipArgs, { reader }) =>
      reader.association(user.id, 'friend', idOfType(args.with, 'User', 'with')),
    mutualFriends: (user: Entity, args: UserMutualFriendsArgs, { reader }) => {
      const other = idOfType(args.with, 'User', 'with');
      const wanted = { user: user.id, first: pageLength(args.first), after: cursorOf(args.after) };
      return new Connection({ page: () => mutualFriends(reader, other, wanted) });
    },
    timeline: (user: Entity, args: UserTimelineArgs, context, info) => {
      const list = declaredThroughList(context, user, 'timeline', info);
      return twoWayConnection<Position, Position>(
        {
          positionOf: (cursor) => decodePosition(cursor, user.id),
          compare: (edge, position) => list.compare(edge, position),
          forwards: (length, after) => list.forwards(length, after),
          backwards: (length, before) => list.backwards(length, before),
          cursor: encodePosition,
        },
        args,
      );
    },
    feed: (user: Entity, args: UserFeedArgs, context, info) => {
      const list = declaredThroughList(context, user, 'feed', info);
      // A client that does not ask for `isCut` learns it from `partial`.
      const reported = (page: Page<ThroughEdge>): Page<ThroughEdge> => {
        if (page.isCut === true) context.markPartial('feed');
        return page;
      };
      return twoWayConnection<ThroughEdge, Position>(
        {
          positionOf: (cursor, argument) => list.positionOf(cursor, argument),
          compare: (edge, position) => list.compare(edge, position),
          forwards: (length, after) => andThen(list.forwards(length, after), reported),
          backwards: (length, before) => andThen(list.backwards(length, before), reported),
        },
        args,
      );
    },
  },
  TimelineEdge: {
    cursor: (position: Position) => encodePosition(position),
    node: (position: Position) => position,
  },
  TimelineItem: {
    kind: ({ type }: Position) => (type === 'posted' ? 'POSTED' : 'LIKED'),
    status: ({ to }: Position, _args, { reader }) => reader.entity(to),
  },
};

interface WantedPage {
  readonly user: EntityId;
  readonly first: number;
  readonly after: ListPosition | null;
}

/** Reads the head of the other user's friends first. If that is the whole list, the answer is an intersection with its ids. */
function mutualFriends(
  reader: OperationContext['reader'],
  other: EntityId,
  { user: from, first, after }: WantedPage,
): MaybePromise<Page<Association>> {
  /** Collects one more than requested, or all that there are. */
  const collect = (
    found: readonly Association[],
    last: ListPosition | null,
    seen: number,
    ofOther: ReadonlySet<EntityId> | null,
  ): MaybePromise<readonly Association[]> => {
    if (seen >= mutualFriendsSeenMax)
      throw new GraphError(
        'LIMIT_EXCEEDED',
        `mutualFriends checks at most ${mutualFriendsSeenMax} friends at once: continue from an earlier cursor`,
      );
    const page = readPage(reader, { from, type: 'friend', first: listLengthMax, after: last });
    return andThen(page, ({ edges, hasNextPage }) =>
      andThen(
        allOf(edges.map(({ to }) => ofOther?.has(to) ?? andThen(reader.association(other, 'friend', to), Boolean))),
        (areMutual) => {
          const all = [...found, ...edges.filter((_edge, index) => areMutual[index])];
          return all.length > first || !hasNextPage
            ? all
            : collect(all, edges.at(-1) ?? null, seen + edges.length, ofOther);
        },
      ),
    );
  };
  return andThen(reader.ends(other, 'friend', listLengthMax), ({ complete, ids }) =>
    andThen(collect([], after, 0, complete ? new Set(ids) : null), (found) => ({
      edges: found.slice(0, first),
      hasNextPage: found.length > first,
      hasPreviousPage: after !== null,
    })),
  );
}

/** The list that `social.graphql` declares with `@through`. The types of these fields are older than the directive, so they have resolvers of their own. */
function declaredThroughList(context: OperationContext, start: Entity, name: string, info: FieldInfo): ThroughList {
  const field = context.declarations.through?.get('User')?.get(name);
  assert(field !== undefined, `User.${name} has @through`);
  return new ThroughList(context, { field, start }, {}, info);
}

/** The association types of a timeline, by their numbers in its cursors. A user may like a status in the same commit that posts it. */
const timelineTypes = ['posted', 'likes'];

function encodePosition(position: Position): string {
  return `${encodeCursor(position)}.${timelineTypes.indexOf(position.type)}`;
}

function decodePosition(text: string, from: EntityId): Position {
  const dot = text.lastIndexOf('.');
  const type = timelineTypes.find((_type, number) => text.slice(dot + 1) === String(number));
  if (type === undefined)
    throw new GraphError('BAD_INPUT', `${JSON.stringify(text.slice(0, 200))} is not a valid cursor of a timeline`);
  return { ...decodeCursor(text.slice(0, dot)), from, type };
}
