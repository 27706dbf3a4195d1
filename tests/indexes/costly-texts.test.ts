// Goal: texts that take long to fold do not hold the thread. An entry of the log drops the index instead, which is built again in time slices.
// A query goes to the database.
import { expect, test } from 'vitest';
import { reasons } from '#server/cache/indexes/index-read.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { idOf, IndexedNode } from './indexed-node.ts';
import { declarations } from './random-tools.ts';

const marks = (length: number): string => '\u0301\u0323'.repeat(length / 2);
const newNode = () => new IndexedNode({ bytesMax: 50_000_000, isWhole: true });

/** Creates tools of this name in one entry, and returns their ids. */
function createTools(node: IndexedNode, name: string, count: number, first = 0) {
  const ids = Array.from({ length: count }, (_, nth) => idOf(first + nth));
  node.commit((version) =>
    ids.map((id) => {
      const stamps = { createdAt: 1, updatedAt: 1, version, deletingKey: null };
      return { kind: 'entity-put', created: true, entity: { id, type: 'Tool', properties: { name }, ...stamps } };
    }),
  );
  return ids;
}

test.for([
  { what: 'a few texts of marks', count: 3, more: marks(4_000), slicesMin: 0 },
  { what: 'many short texts', count: 100, more: 'säge', slicesMin: 0 },
  { what: 'many texts of marks', count: 100, more: marks(4_000), slicesMin: 10 },
  { what: 'many texts of one word', count: 100, more: ' a'.repeat(2_500), slicesMin: 4 },
])('$what are found after their entry, and only costly ones take time slices', async ({ count, more, slicesMin }) => {
  const node = newNode();
  const search = () => node.ask({ kind: 'find', type: 'Tool', text: 'saw', isNear: false, after: null, length: 200 });
  createTools(node, 'saw', 1);
  await search();
  createTools(node, `saw a${more}`, count, 1);
  let slices = 0;
  node.meanwhile = () => {
    slices++;
  };
  expect(idsIn((await search()).result)).toHaveLength(count + 1);
  if (slicesMin === 0) expect(slices).toBe(0);
  else expect(slices).toBeGreaterThanOrEqual(slicesMin);
});

const byName = sortForm(declarations.entities.get('Tool')?.properties.get('name') ?? expect.unreachable()).key;

test.for([
  { what: 'short texts', name: 'Säge', reason: null },
  { what: 'texts of marks', name: `Säge${marks(900)}`, reason: reasons.tooMany },
])(
  'a condition on the $what of 300 entities is met, and only costly ones go to the database',
  async ({ name, reason }) => {
    const node = newNode();
    const ids = createTools(node, name, 300);
    const answer = await node.ask({
      kind: 'count-indexed',
      type: 'Tool',
      within: null,
      where: [
        { kind: 'ids', ids },
        { kind: 'value', property: byName, operator: 'contains', values: ['sage'] },
      ],
    });
    expect(answer).toMatchObject({ result: { value: 300 }, reason });
  },
);
