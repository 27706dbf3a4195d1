// Goal: with the real bounds, the count of a search comes from memory and agrees with SQL. Method: texts that are too long to be split again.
import { expect, test } from 'vitest';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { foundCountMax, type FindCountQuery } from '#server/graph/query/word-search.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

function withTools(count: number, nameOf: (nth: number) => string) {
  const node = new IndexedNode({ bytesMax: 100_000_000, isWhole: true });
  node.commit((version) =>
    Array.from({ length: count }, (_, nth) => {
      const properties = { name: nameOf(nth), state: nth % 3 === 0 ? 'NEW' : 'USED' };
      const stamps = { createdAt: 1, updatedAt: 1, version, deletingKey: null };
      return { kind: 'entity-put', created: true, entity: { id: idOf(nth), type: 'Tool', properties, ...stamps } };
    }),
  );
  return node;
}

async function counted(node: IndexedNode, search: Pick<FindCountQuery, 'text' | 'isNear' | 'where'>) {
  const query = { kind: 'count-found', type: 'Tool', hasParts: true, ...search } as const;
  const { result, reason, steps } = await node.ask(query);
  const { results } = await node.sql({ queries: [query] });
  expect({ result, reason }, JSON.stringify(search)).toEqual({ result: results[0], reason: null });
  return { count: result.kind === 'number' ? result.value : null, steps };
}

test('the results for several words are counted without splitting their texts', async () => {
  const names = ['Akku Kreissäge', 'Akku Säge', 'Akku Sege', 'Akku Sege Säge', 'Akko Saege', 'Hammer Säge', 'Akku'];
  const node = withTools(1_400, (nth) => `${names[nth % names.length]} ${'filler '.repeat(130)}`);
  const conditions: readonly Conditions[] = [
    [],
    [{ kind: 'value', property: 'state', operator: '=', values: ['1NEW'] }],
    [{ kind: 'ids', ids: [0, 1, 2, 3, 4, 5].map(idOf) }],
  ];
  for (const text of ['akku säge', 'akk fill säg', 'akku sege', 'akko säge', 'säge', 'sege', 'akku bohrer', ''])
    for (const where of conditions) for (const isNear of [false, true]) await counted(node, { text, isNear, where });
  const { count, steps } = await counted(node, { text: 'akku säge', isNear: false });
  expect(count).toBe(600);
  expect(steps).toBeLessThan(count ?? 0);
});

test('a count does not read all rows of a frequent word', async () => {
  const node = withTools(2 * foundCountMax, (nth) => (nth < 5 ? 'saw rare' : 'saw'));
  const [rare, all] = [
    await counted(node, { text: 'rare saw', isNear: false }),
    await node.ask({ kind: 'count-found', type: 'Tool', text: 'saw', isNear: false }),
  ];
  expect([rare.count, all.result]).toEqual([5, { kind: 'number', value: foundCountMax + 1 }]);
  expect(rare.steps).toBeLessThan(50);
  expect(all.steps).toBeLessThan(foundCountMax / 6);
});
