/** Finds the shortest path of friendships between two people, by searching from both ends at once. */
import type { QueryFriendPathArgs } from '#schema/generated/server.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { andThen, allOf, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { GraphReader } from '#server/gateway/context/reader.ts';
import { idOfType } from '#server/gateway/resolvers/arguments.ts';
import type { ResolverMap } from '#server/gateway/resolvers/resolver.ts';

export interface PathBounds {
  /** The search does not go on from people with more friends. A path through them is still found if the other side reaches them. */
  readonly friendsPerPersonMax: number;
  /** Friends read in one search. */
  readonly friendsMax: number;
  /** People met in one search, both ends together. */
  readonly peopleMax: number;
}

/** The maximum length of a path, in friendships. */
const pathLengthMax = 20;
const pathLengthDefault = 6;
/** A search that reaches these limits blocks the node for tens of milliseconds. */
export const pathBounds: PathBounds = {
  friendsPerPersonMax: 5_000,
  friendsMax: 100_000,
  peopleMax: 20_000,
};

export const friendPathResolvers: ResolverMap = {
  Query: {
    friendPath: (_, args: QueryFriendPathArgs, { reader }) => {
      const from = idOfType(args.from, 'User', 'from');
      const to = idOfType(args.to, 'User', 'to');
      const lengthMax = args.maxLength ?? pathLengthDefault;
      if (lengthMax < 0 || lengthMax > pathLengthMax)
        throw new GraphError('BAD_INPUT', `maxLength must be from 0 to ${pathLengthMax}, not ${lengthMax}`);
      return andThen(allOf([existing(reader, from), existing(reader, to)]), () =>
        andThen(findPath(reader, { from, to, lengthMax, bounds: pathBounds }), (path) =>
          path === null ? null : allOf(path.map((id) => reader.entity(id))),
        ),
      );
    },
  },
};

function existing(reader: GraphReader, id: EntityId): MaybePromise<Entity> {
  return andThen(reader.entity(id), (entity) => {
    if (entity?.type !== 'User') throw new GraphError('NOT_FOUND', `there is no User ${encodeGlobalId('User', id)}`);
    return entity;
  });
}

type FriendReader = Pick<GraphReader, 'count' | 'list'>;

/** One end of the search: everyone within `depth` friendships of it. */
interface Side {
  /** For each person that was reached, the previous person on the way; null for the end itself. */
  readonly metThrough: Map<EntityId, EntityId | null>;
  /** The people at exactly `depth`, in the order in which they were reached. */
  frontier: readonly EntityId[];
  /** The number of friends of each person in `frontier`; null until it has been read. */
  counts: readonly number[] | null;
  depth: number;
}

/**
 * Searches breadth-first from both ends. Each step goes one friendship further at the end where fewer friends have to be read. Friendship
 * is symmetric, so a search from one end would find the same paths, only at a higher cost. For the same reason an end can pause if its next
 * step is too expensive, while the other one continues.
 *
 * Among equally short paths the order of the lists decides, so the same graph gives the same path.
 */
export function findPath(
  reader: FriendReader,
  search: { readonly from: EntityId; readonly to: EntityId; readonly lengthMax: number; readonly bounds: PathBounds },
): MaybePromise<readonly EntityId[] | null> {
  const { from, to, lengthMax, bounds } = search;
  if (from === to) return [from];
  const [fromSide, toSide] = [sideAt(from), sideAt(to)];
  let friendsRead = 0;
  /** Invariant: every path is longer than the depths of both sides together. */
  const goOn = (): MaybePromise<readonly EntityId[] | null> => {
    if (fromSide.depth + toSide.depth >= lengthMax) return null;
    if (fromSide.frontier.length === 0 || toSide.frontier.length === 0) return null;
    return andThen(
      allOf([countsOf(reader, fromSide), countsOf(reader, toSide)]),
      ([fromCounts = [], toCounts = []]) => {
        const [fromCost, toCost] = [costOf(fromCounts, bounds), costOf(toCounts, bounds)];
        friendsRead += Math.min(fromCost, toCost);
        if (friendsRead > bounds.friendsMax) throw tooFar(bounds);
        const met =
          fromCost <= toCost
            ? goFurther(reader, { side: fromSide, counts: fromCounts, other: toSide })
            : goFurther(reader, { side: toSide, counts: toCounts, other: fromSide });
        return andThen(met, (meeting) => {
          if (meeting !== null)
            return [...pathToStart(fromSide, meeting).reverse(), meeting, ...pathToStart(toSide, meeting)];
          if (fromSide.metThrough.size + toSide.metThrough.size > bounds.peopleMax) throw tooFar(bounds);
          return goOn();
        });
      },
    );
  };
  return goOn();
}

function sideAt(id: EntityId): Side {
  return { metThrough: new Map([[id, null]]), frontier: [id], counts: null, depth: 0 };
}

function countsOf(reader: FriendReader, side: Side): MaybePromise<readonly number[]> {
  if (side.counts !== null) return side.counts;
  const counts = allOf(side.frontier.map((id) => reader.count(id, 'friend')));
  return andThen(counts, (known) => (side.counts = known));
}

/** The number of friends that a step reads. It is infinite if one of the people has too many friends. */
function costOf(counts: readonly number[], { friendsPerPersonMax }: PathBounds): number {
  let cost = 0;
  for (const count of counts) cost += count > friendsPerPersonMax ? Number.POSITIVE_INFINITY : count;
  return cost;
}

/** Goes one friendship further. Returns the first person whom the other side has reached, too: nobody in this step is nearer to it. */
function goFurther(
  reader: FriendReader,
  { side, counts, other }: { readonly side: Side; readonly counts: readonly number[]; readonly other: Side },
): MaybePromise<EntityId | null> {
  // Asks for count + 1 edges: only a page that ends early proves to the cache that the list is complete.
  const lists = allOf(side.frontier.map((id, index) => reader.list(id, 'friend', (counts[index] ?? 0) + 1)));
  return andThen(lists, (prefixes) => {
    const met: EntityId[] = [];
    for (const [index, id] of side.frontier.entries())
      for (const { to } of prefixes[index]?.edges ?? []) {
        if (side.metThrough.has(to)) continue;
        side.metThrough.set(to, id);
        if (other.metThrough.has(to)) return to;
        met.push(to);
      }
    side.frontier = met;
    side.counts = null;
    side.depth += 1;
    return null;
  });
}

/** The way from the person's predecessor back to the end of this side. */
function pathToStart({ metThrough }: Side, person: EntityId): EntityId[] {
  const way: EntityId[] = [];
  for (let next = metThrough.get(person); next !== null && next !== undefined; next = metThrough.get(next))
    way.push(next);
  return way;
}

function tooFar({ friendsMax, friendsPerPersonMax, peopleMax }: PathBounds): GraphError {
  return new GraphError(
    'LIMIT_EXCEEDED',
    `the search would exceed its limits (${friendsMax} friends read, ${peopleMax} people visited, ${friendsPerPersonMax} friends of one person): use a smaller maxLength`,
  );
}
