/** The first `length` listed items in an order, without sorting all. `isListed` is asked only about items that may be among them. */
export function firstSorted<Item>(
  items: readonly Item[],
  length: number,
  compare: (one: Item, other: Item) => number,
  isListed: (item: Item) => boolean = () => true,
): Item[] {
  let first: Item[] = [];
  let last: Item | undefined;
  for (const item of items) {
    if ((last !== undefined && compare(item, last) > 0) || !isListed(item) || first.push(item) < 2 * length) continue;
    first = first.sort(compare).slice(0, length);
    last = first.at(-1);
  }
  return first.sort(compare).slice(0, length);
}
