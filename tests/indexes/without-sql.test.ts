// Goal: with the real bounds, searches of long texts and aggregates need no SQL, and have its results.
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import { IndexedNode } from './indexed-node.ts';
import { RandomTools } from './random-tools.ts';

test.each<[string, (query: StoreQuery) => boolean]>([
  ['searches of long texts', (query) => 'text' in query && query.type === 'Guide'],
  ['aggregates', (query) => query.kind === 'groups'],
])('memory answers all %s', { timeout: 120_000 }, async (_, isWanted) => {
  const [tools, node] = [new RandomTools(1), new IndexedNode({ bytesMax: 10_000_000, isWhole: true })];
  const change = (): void => node.commit((index) => tools.change(index));
  for (let nth = 0; nth < 100; nth++) change();
  // The build must load the texts.
  node.cache.tail.trim({ keepAfter: node.cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  for (let step = 0; step < scaled(400); step++) {
    let query = tools.query();
    while (!isWanted(query)) query = tools.query();
    for (let again = 0; again < 2; again++) {
      const { result, reason } = await node.ask(query);
      const { results } = await node.sql({ queries: [query] });
      expect([reason, result], JSON.stringify(query)).toEqual([null, results[0]]);
      change();
    }
  }
});
