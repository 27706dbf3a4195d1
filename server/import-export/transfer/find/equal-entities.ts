/** Tells which of several entities with the same values is which, by their associations. A wrong choice would mix up their lists. */

/** The associations of an entity, each as a string. */
export type Neighbours = readonly string[];

/** A neighbour that more candidates have tells too little to be worth the time. */
const sharersMax = 1_000;

/**
 * For each entity of the file, the index of its candidate, or null if none is left. Those with the same neighbours are matched first, then those
 * with the most in common. The rest are matched in their order, since a seed creates entities in the order of its file.
 */
export function matchEqual(
  ofFile: readonly Neighbours[],
  candidates: readonly Neighbours[],
): readonly (number | null)[] {
  const free = new Set(candidates.keys());
  const take = (index: number | undefined): number | null => (index !== undefined && free.delete(index) ? index : null);
  const neighboursKey = (neighbours: Neighbours): string => JSON.stringify([...new Set(neighbours)].toSorted());
  // Reversed, so that `pop` returns the oldest.
  const same = Map.groupBy([...free].toReversed(), (index) => neighboursKey(candidates[index] ?? []));
  const exact = ofFile.map((neighbours) => take(same.get(neighboursKey(neighbours))?.pop()));

  const pairs = [...free].flatMap((index) => (candidates[index] ?? []).map((neighbour) => ({ neighbour, index })));
  const sharers = Map.groupBy(pairs, ({ neighbour }) => neighbour);
  const nearest = (neighbours: Neighbours): number | undefined => {
    const shared = neighbours.map((each) => sharers.get(each) ?? []).filter(({ length }) => length <= sharersMax);
    const counts = Map.groupBy(
      shared.flat().filter(({ index }) => free.has(index)),
      ({ index }) => index,
    );
    return [...counts].toSorted(
      ([one, ofOne], [other, ofOther]) => ofOther.length - ofOne.length || one - other,
    )[0]?.[0];
  };
  const near = ofFile.map((neighbours, nth) => exact[nth] ?? take(nearest(neighbours)));
  const rest = free.values();
  return near.map((index) => index ?? rest.next().value ?? null);
}
