/** Long computations as generators, which yield between short steps. The caller decides whether to do them at once or in time slices. */
export type Steps<Result> = Generator<void, Result, void>;

/** So many items are sorted in one step. */
const sortedAtOnce = 512;

/** A merge sort. The longest step merges two sorted halves, with one comparison for each item. */
export function* sortInSteps<Item>(
  items: readonly Item[],
  compare: (left: Item, right: Item) => number,
): Steps<Item[]> {
  if (items.length <= sortedAtOnce) return items.toSorted(compare);
  const middle = items.length >> 1;
  const left = yield* sortInSteps(items.slice(0, middle), compare);
  yield;
  const right = yield* sortInSteps(items.slice(middle), compare);
  yield;
  // The sort of V8 finds the two runs, and merges them.
  return [...left, ...right].sort(compare);
}
