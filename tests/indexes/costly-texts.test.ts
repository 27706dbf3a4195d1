// Goal: an entry of the log does not hold the thread while its texts are folded. The index is dropped instead, and built again in time slices.
import { expect, test } from 'vitest';
import { idsIn } from '#server/graph/cache-key.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

test.for([
  { what: 'a few texts of marks', count: 3, more: '\u0301\u0323'.repeat(2_000), slicesMin: 0 },
  { what: 'many short texts', count: 100, more: 'säge', slicesMin: 0 },
  { what: 'many texts of marks', count: 100, more: '\u0301\u0323'.repeat(2_000), slicesMin: 10 },
  { what: 'many texts of one word', count: 100, more: ' a'.repeat(2_500), slicesMin: 4 },
])('$what are found after their entry, and only costly ones take time slices', async ({ count, more, slicesMin }) => {
  const node = new IndexedNode({ bytesMax: 50_000_000, isWhole: true });
  const create = (first: number, names: readonly string[]) =>
    node.commit((version) =>
      names.map((name, nth) => {
        const stamps = { createdAt: 1, updatedAt: 1, version, deletingKey: null };
        const entity = { id: idOf(first + nth), type: 'Tool', properties: { name }, ...stamps };
        return { kind: 'entity-put', created: true, entity };
      }),
    );
  const search = () => node.ask({ kind: 'find', type: 'Tool', text: 'saw', isNear: false, after: null, length: 200 });
  create(0, ['saw']);
  await search();
  create(1, Array<string>(count).fill(`saw a${more}`));
  let slices = 0;
  node.meanwhile = () => void slices++;
  expect(idsIn((await search()).result)).toHaveLength(count + 1);
  if (slicesMin === 0) expect(slices).toBe(0);
  else expect(slices).toBeGreaterThanOrEqual(slicesMin);
});
