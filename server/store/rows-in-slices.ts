import { setImmediate as nextTick } from 'node:timers/promises';

const sliceMs = 5;

/** The rows of all items. Long texts take a while to fold and split, so other work of the thread goes on in between. */
export async function rowsInSlices<Item, Row>(
  items: Iterable<Item>,
  rowsOf: (item: Item) => readonly Row[],
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  let sliceEndMs = performance.now() + sliceMs;
  for (const item of items) {
    rows.push(...rowsOf(item));
    if (performance.now() < sliceEndMs) continue;
    await nextTick();
    sliceEndMs = performance.now() + sliceMs;
  }
  return rows;
}
