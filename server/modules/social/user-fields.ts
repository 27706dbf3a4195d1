/** The fields of a user other than properties and associations. */
import type {
  UserFeedArgs,
  UserFriendshipArgs,
  UserMutualFriendsArgs,
  UserTimelineArgs,
} from '#schema/generated/server.ts';
import { mergedPage, readPage, type Page } from '#server/gateway/resolvers/pages.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { comparePositions, decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import { andThen, allOf, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { OperationContext } from '#server/gateway/context/operation-context.ts';
import type { GraphReader } from '#server/gateway/context/reader.ts';
import { cursorOf, idOfType, pageLength } from '#server/gateway/resolvers/arguments.ts';
import { Connection } from '#server/gateway/resolvers/connections.ts';
import type { ResolverMap } from '#server/gateway/resolvers/resolver.ts';

/** How many friends a feed includes, and how many edges it may read for one page. */
const feedFriendsMax = 1_000;
const feedEdgesMax = 100_000;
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
    timeline: (user: Entity, args: UserTimelineArgs, { reader }) => {
      const after = typeof args.after === 'string' ? decodePosition(args.after) : null;
      const wanted = { user: user.id, first: pageLength(args.first), after };
      return new Connection<TimelinePosition>({ page: () => timeline(reader, wanted), cursor: encodePosition });
    },
    feed: (user: Entity, args: UserFeedArgs, context) => {
      const wanted = { user: user.id, first: pageLength(args.first), after: cursorOf(args.after) };
      return new Connection({ page: () => feed(context, wanted) });
    },
  },
  TimelineEdge: {
    cursor: (position: TimelinePosition) => encodePosition(position),
    node: (position: TimelinePosition) => position,
  },
  TimelineItem: {
    status: ({ to }: TimelinePosition, _args, { reader }) => reader.entity(to),
  },
};

interface WantedPage<Position> {
  readonly user: EntityId;
  readonly first: number;
  readonly after: Position | null;
}

/** Reads the head of the other user's friends first. If that is the whole list, it answers all further look-ups of single edges. */
function mutualFriends(
  reader: GraphReader,
  other: EntityId,
  { user: from, first, after }: WantedPage<ListPosition>,
): MaybePromise<Page<Association>> {
  /** Collects one more than requested, or all that there are. */
  const collect = (
    found: readonly Association[],
    last: ListPosition | null,
    seen: number,
  ): MaybePromise<readonly Association[]> => {
    if (seen >= mutualFriendsSeenMax)
      throw new GraphError(
        'LIMIT_EXCEEDED',
        `mutualFriends checks at most ${mutualFriendsSeenMax} friends at once: continue from an earlier cursor`,
      );
    const page = readPage(reader, { from, type: 'friend', first: listLengthMax, after: last });
    return andThen(page, ({ edges, hasNextPage }) =>
      andThen(allOf(edges.map(({ to }) => reader.association(other, 'friend', to))), (others) => {
        const all = [...found, ...edges.filter((_edge, index) => others[index] !== null)];
        return all.length > first || !hasNextPage ? all : collect(all, edges.at(-1) ?? null, seen + edges.length);
      }),
    );
  };
  return andThen(reader.list(other, 'friend', listLengthMax), () =>
    andThen(collect([], after, 0), (found) => ({
      edges: found.slice(0, first),
      hasNextPage: found.length > first,
      hasPreviousPage: after !== null,
    })),
  );
}

function feed(
  context: OperationContext,
  { user, first, after }: WantedPage<ListPosition>,
): MaybePromise<Page<Association>> {
  const { reader } = context;
  return andThen(reader.list(user, 'friend', feedFriendsMax + 1), (friends) => {
    if (friends.edges.length > feedFriendsMax) context.markPartial('feed');
    const followed = friends.edges.slice(0, feedFriendsMax);
    if (followed.length * first > feedEdgesMax)
      throw new GraphError(
        'LIMIT_EXCEEDED',
        `a feed of ${followed.length} friends takes at most ${Math.floor(feedEdgesMax / followed.length)} at once`,
      );
    const pages = followed.map(({ to }) => readPage(reader, { from: to, type: 'posted', first, after }));
    return andThen(allOf(pages), (read) => mergedPage({ pages: read, first, compare: comparePositions }));
  });
}

const kinds = ['POSTED', 'LIKED'] as const;
type TimelineKind = (typeof kinds)[number];
const listOf: Readonly<Record<TimelineKind, string>> = { POSTED: 'posted', LIKED: 'likes' };

/** A position in the timeline. A user may like a status in the same commit that posts it, so the kind is part of the position. */
interface TimelinePosition extends ListPosition {
  readonly kind: TimelineKind;
}

/** The statuses that the user posted or liked, in one list, newest first. */
function timeline(
  reader: GraphReader,
  { user, first, after }: WantedPage<TimelinePosition>,
): MaybePromise<Page<TimelinePosition>> {
  const pages = kinds.map((kind) =>
    andThen(readPage(reader, { from: user, type: listOf[kind], first, after: positionIn(kind, after) }), (page) => ({
      ...page,
      edges: page.edges.map(({ time, to }): TimelinePosition => ({ time, to, kind })),
    })),
  );
  return andThen(allOf(pages), (read) => mergedPage({ pages: read, first, compare: compareItems }));
}

/** By position in the list, then POSTED before LIKED. */
function compareItems(left: TimelinePosition, right: TimelinePosition): number {
  return comparePositions(left, right) || kinds.indexOf(left.kind) - kinds.indexOf(right.kind);
}

/** The position after which the list of this kind continues. A like of the same status at the same time still follows its post. */
function positionIn(kind: TimelineKind, after: TimelinePosition | null): ListPosition | null {
  if (after === null || kinds.indexOf(kind) <= kinds.indexOf(after.kind)) return after;
  return { time: after.time, to: (after.to + 1) as EntityId };
}

function encodePosition(position: TimelinePosition): string {
  return `${encodeCursor(position)}.${kinds.indexOf(position.kind)}`;
}

function decodePosition(text: string): TimelinePosition {
  const dot = text.lastIndexOf('.');
  const kind = kinds.find((_kind, number) => text.slice(dot + 1) === String(number));
  if (kind === undefined)
    throw new GraphError('BAD_INPUT', `${JSON.stringify(text.slice(0, 200))} is not a valid cursor of a timeline`);
  return { ...decodeCursor(text.slice(0, dot)), kind };
}
