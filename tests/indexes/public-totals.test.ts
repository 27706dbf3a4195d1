// Goal: a count by a public total is that of SQL, and stays so until one of its dependencies is touched. Method: random rules and changes.
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import { IndexedNode } from './indexed-node.ts';
import { RandomTools } from './random-tools.ts';

const firstSeed = Number(process.env['INDEX_SEED'] ?? Date.now() % 2 ** 30);
const seeds = Array.from({ length: Math.max(3, scaled(20)) }, (_, nth) => firstSeed + nth);

/** Nothing if the index does not have the count now. */
function counted(node: IndexedNode, query: StoreQuery) {
  const [session, dependencies] = [node.session(), new Array<Dependency>()];
  const result = session.queryIfIndexed(query, 100, (some) => void dependencies.push(...(some ?? [])));
  return result === undefined ? [] : [{ query, result, dependencies, index: session.index() }];
}

test.each(seeds)('counts under rules agree with the database (INDEX_SEED=%i)', { timeout: 60_000 }, async (seed) => {
  const [tools, node] = [new RandomTools(seed), new IndexedNode({ bytesMax: 10_000_000, isWhole: true })];
  const change = (): void => node.commit((index) => tools.change(index));
  for (let nth = 0; nth < 80; nth++) change();
  const queries = Array.from({ length: 12 }, () => tools.countUnderRules());
  let compared = 0;
  for (let step = 0; step < 60; step++) {
    const answers = queries.flatMap((query) => (tools.random() < 0.5 ? counted(node, query) : []));
    if (step % 2 === 0) change();
    const held = answers.filter(({ dependencies, index }) => !node.touched.isTouched(dependencies, index));
    const { results } = await node.sql({ queries: held.map(({ query }) => query) });
    for (const [nth, { query, result }] of held.entries())
      expect(result, `step ${step}: ${JSON.stringify(query)}`).toEqual(results[nth]);
    compared += held.length;
    change();
    // Builds go on in later macrotasks.
    await setImmediate();
  }
  expect(compared).toBeGreaterThan(10);
});
