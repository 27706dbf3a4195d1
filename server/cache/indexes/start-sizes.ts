/** Estimates how many entities a condition leads back to. It reads no entity, and no answer depends on what it reads. */
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Condition, Conditions } from '#server/graph/query/indexed-query.ts';
import type { IndexRead } from './index-read.ts';

/** Reading this many counts or edges is one step. */
const readPerStep = 8;

interface Reach {
  readonly size: number;
  readonly ids: () => readonly EntityId[];
}

/** The most entities from which one step goes back, and the most that the last step reaches. */
type Bounds = Readonly<Record<'lengthMax' | 'sizeMax', number>>;

/** At most this many entities meet the conditions. Infinity if that is beyond the bounds, or not known. */
export function estimatedSize(read: IndexRead, where: Conditions, bounds: Bounds): number {
  return smallestReach(read, where, bounds)?.size ?? Infinity;
}

function smallestReach(read: IndexRead, where: Conditions, { lengthMax, sizeMax }: Bounds): Reach | null {
  let smallest: Reach | null = null;
  for (const condition of where) {
    if (condition.kind === 'ids' && condition.ids.length <= sizeMax)
      return { size: condition.ids.length, ids: () => condition.ids };
    // To go back from more entities than are reached already costs more than it can save.
    const bounds: Bounds =
      smallest === null
        ? { lengthMax, sizeMax }
        : { lengthMax: Math.min(lengthMax, smallest.size), sizeMax: smallest.size - 1 };
    smallest = reachOf(read, condition, bounds) ?? smallest;
  }
  return smallest;
}

function reachOf(read: IndexRead, condition: Condition, bounds: Bounds): Reach | null {
  const { lengthMax, sizeMax } = bounds;
  if (condition.kind === 'any') return united(condition.of, (where) => smallestReach(read, where, bounds), sizeMax);
  if (condition.kind !== 'associated' || condition.inverse === null) return null;
  const { inverse } = condition;
  const listOf = (from: EntityId): Reach | null => {
    const size = read.cachedCount({ from, association: inverse });
    if (size === undefined || !read.charge(1 / readPerStep)) return null;
    const { view } = read.graph;
    const ids = () => view.ends(from, inverse, size)?.ids ?? view.list(from, inverse, size)?.edges.map(({ to }) => to);
    return { size, ids: () => ids() ?? [] };
  };
  const ends = smallestReach(read, condition.where, { lengthMax, sizeMax: lengthMax });
  return ends !== null && read.charge(ends.size / readPerStep) ? united(ends.ids(), listOf, sizeMax) : null;
}

function united<Part>(parts: readonly Part[], reachAt: (part: Part) => Reach | null, sizeMax: number): Reach | null {
  const all: Reach[] = [];
  let size = 0;
  for (const part of parts) {
    const reach = reachAt(part);
    if (reach === null || (size += reach.size) > sizeMax) return null;
    all.push(reach);
  }
  return { size, ids: () => all.flatMap(({ ids }) => ids()) };
}
