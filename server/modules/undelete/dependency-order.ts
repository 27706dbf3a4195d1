/**
 * Yields each item after those that it needs. Items that need each other come as one group. This is Tarjan's algorithm
 * for strongly connected components. It has a stack of its own, since a chain of replies can have any length.
 */
export function* inDependencyOrder<Item>(
  items: Iterable<Item>,
  needsOf: (item: Item) => Iterator<Item>,
): Generator<readonly Item[]> {
  const waiting: Item[] = [];
  /** The place of each visited item in `waiting`. Infinity: it was yielded. */
  const places = new Map<Item, number>();
  const visit = (item: Item) => {
    const place = waiting.push(item) - 1;
    places.set(item, place);
    return { place, lowest: place, needs: needsOf(item) };
  };
  for (const item of items) {
    const path = places.has(item) ? [] : [visit(item)];
    for (let step = path.at(-1); step !== undefined; step = path.at(-1)) {
      const next = step.needs.next();
      if (!next.done) {
        const place = places.get(next.value);
        if (place === undefined) path.push(visit(next.value));
        else step.lowest = Math.min(step.lowest, place);
        continue;
      }
      path.pop();
      const before = path.at(-1);
      if (before !== undefined) before.lowest = Math.min(before.lowest, step.lowest);
      if (step.lowest < step.place) continue;
      const group = waiting.splice(step.place);
      for (const member of group) places.set(member, Infinity);
      yield group;
    }
  }
}
