/** The fields of a user that take another user, and the items and cursors of a timeline. */
import type { UserFriendshipArgs, UserMutualFriendsArgs } from '#schema/generated/server.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { ThroughList, type ThroughEdge } from '#server/gateway/paths/through-list.ts';
import { idOfType } from '#server/gateway/resolvers/arguments.ts';
import { twoWayConnection } from '#server/gateway/lists/connections.ts';
import { associationList } from '#server/gateway/lists/filtered-list.ts';
import type { ListArguments } from '#server/gateway/lists/list-plan.ts';
import { withTraits, type ResolverMap } from '#server/gateway/resolvers/resolver.ts';

const friends = associationList('friend');

/** All rows of a field get the same object, so that they share its plan. */
const asCondition = oncePer(({ with: other, ...page }: UserMutualFriendsArgs): ListArguments => {
  idOfType(other, 'User', 'with');
  return { ...page, where: { friends: { some: { id: { eq: other } } } } };
});

/** The association types of a timeline, by their numbers in its cursors. A user may like a status in the same commit that posts it. */
const timelineTypes = ['posted', 'likes'];

export const userResolvers: ResolverMap = {
  User: {
    friendship: (user: Entity, args: UserFriendshipArgs, { reader }) =>
      reader.association(user.id, 'friend', idOfType(args.with, 'User', 'with')),
    mutualFriends: (user: Entity, args: UserMutualFriendsArgs, context, info) =>
      friends(user, asCondition(args), context, info),
    timeline: withTraits({ bindsCaller: true }, (start: Entity, args: ListArguments, context, info) => {
      const field = context.declarations.through?.get('User')?.get('timeline');
      assert(field !== undefined, 'User.timeline has @through');
      const list = new ThroughList(context, { field, start }, args, info);
      const ofAnyList = list.positionOf.bind(list);
      const positionOf: typeof ofAnyList = (cursor, argument) => {
        const type = timelineTypes.find((_type, number) => cursor.endsWith(`.${number}`));
        if (type === undefined || list.isSorted) return ofAnyList(cursor, argument);
        return { ...decodeCursor(cursor.slice(0, -2)), from: start.id, type };
      };
      return twoWayConnection(Object.assign(list, { positionOf, cursor: timelineCursor }), args);
    }),
  },
  TimelineEdge: { cursor: timelineCursor, node: (edge: ThroughEdge) => edge },
  TimelineItem: {
    kind: ({ type }: ThroughEdge) => (type === 'posted' ? 'POSTED' : 'LIKED'),
    status: ({ to }: ThroughEdge, _args, { reader }) => reader.entity(to),
  },
};

/** In the order of time, a timeline has cursors of its own. Clients have stored them, and nodes of 0.9.0 know no others. */
function timelineCursor(edge: ThroughEdge): string {
  return edge.values?.length ? (edge.cursor?.() ?? '') : `${encodeCursor(edge)}.${timelineTypes.indexOf(edge.type)}`;
}
