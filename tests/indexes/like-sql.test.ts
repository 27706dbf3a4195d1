// Goal: indexes in memory answer as SQL does, and an answer stays true until one of its dependencies is touched. Method: random changes and queries
// with small bounds. The graph also changes while indexes are built, and the database lags. INDEX_SEED repeats a run.
import '#tests/product/small-bounds.ts';
import { expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { IndexedNode } from './indexed-node.ts';
import { RandomTools } from './random-tools.ts';

const firstSeed = Number(process.env['INDEX_SEED'] ?? Date.now() % 2 ** 30);
const runs = scaled(10);
console.log(`INDEX_SEED=${firstSeed}`);

const caches = [
  { name: 'a whole cache', bytesMax: 10_000_000, isWhole: true },
  { name: 'a whole cache that evicts indexes', bytesMax: 40_000, isWhole: true },
  { name: 'a cache that evicts values', bytesMax: 60_000, isWhole: false },
  { name: 'a whole cache that begins to evict values', bytesMax: 60_000, isWhole: true },
  { name: 'a cache without indexes', bytesMax: 10_000_000, isWhole: true, isOff: true },
];

/** Each makes the planner take one source wherever it can. */
const forced = [
  { source: 'edges', limits: { shortList: 100, edges: 100 } },
  { source: 'edges', limits: { listRows: 0, few: 0, edges: 100 } },
  { source: 'columns', limits: { shortList: 0, few: 0, many: 0, tableRows: 100, largeType: 100, rowsPerSorted: 1e-9 } },
  { source: 'index', limits: { shortList: 0, few: 0, many: 0, tableRows: 100, largeType: 100, rowsPerSorted: 1e9 } },
  { source: 'index', limits: { shortList: 0, tableRows: 100, largeType: 0, keyedShare: 1 } },
  { source: 'index', limits: { shortList: 0, tableRows: 0, edges: 100 } },
  { source: 'backwards', limits: { few: 100, many: 100, listedPerLookup: 0.01, searchedShare: 9, rowsPerSplit: 0 } },
  { source: 'columns', limits: { shortList: 0, few: 100, listedPerLookup: 100, marked: 100, rowsPerSplit: 100 } },
  { source: 'words', limits: { shortList: 0, few: 100, searchedShare: 9, rowsPerSplit: 100 } },
  { source: 'words', limits: { marked: 0, many: 100, searchedShare: 9, few: 1 } },
  { source: 'words', limits: { shortList: 0, searchedShare: 0, tableRows: 100 } },
  { source: 'columns', limits: { shortList: 0, many: 100, marked: 100, tableRows: 100, largeType: 100 } },
] as const;

const cases = [
  ...caches.map((cache) => ({ isOff: false, ...cache, source: null, limits: {} })),
  ...forced.map((each) => ({
    ...each,
    name: `the source ${each.source} by ${Object.keys(each.limits).join(', ')}`,
    bytesMax: 10_000_000,
    isWhole: true,
    isOff: false,
  })),
];

test.each(cases)('$name answers as the database does', { timeout: Math.max(runs, 10) * 20_000 }, async (options) => {
  const compared = { inMemory: 0, fromLagging: 0, afterChanges: 0, fromForced: 0 };
  // Grouped associations, sorted groups, missing values as the greatest, and sorted searches.
  const unanswered = new Set(
    options.name === 'a whole cache' ? ['"when"', '"sumOf"', '"isMissingGreatest"', '"words"'] : [],
  );
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const [tools, node] = [new RandomTools(seed), new IndexedNode(options)];
    const { cache } = node;
    node.limits = { ...thresholds, ...options.limits };
    const change = (): void => node.commit((index) => tools.change(index));
    for (let nth = 0; nth < 40; nth++) change();
    node.meanwhile = () => {
      if (tools.random() < 0.3) change();
    };
    const queries = Array.from({ length: 6 }, () => tools.query());
    let held: Awaited<ReturnType<IndexedNode['ask']>>[] = [];
    for (let step = 0; step < 60; step++) {
      const answer = await node.ask(step % 6 === 5 ? tools.page() : tools.pick(queries));
      const { query, result, reason } = answer;
      compared.afterChanges += held.filter((each) => !each.isTouched()).length;
      compared.inMemory += Number(reason === null);
      if (reason === null)
        for (const form of unanswered) if (JSON.stringify(query).includes(form)) unanswered.delete(form);
      compared.fromForced += Number(answer.source === options.source);
      compared.fromLagging += Number(reason !== null && node.lag > 0);
      held = [...held.filter((each) => each.query !== query), answer].filter((each) => !each.isTouched());
      const { results } = await node.sql({ queries: held.map((each) => each.query) });
      for (const [nth, each] of held.entries())
        expect(each.result, `seed ${seed}, step ${step}: ${JSON.stringify(each.query)}`).toEqual(results[nth]);
      const after = result.kind === 'found' ? result.places.at(-1) : undefined;
      if (step % 4 === 0) queries[(step / 4) % queries.length] = tools.query();
      if (query.kind === 'find' && after !== undefined) queries[0] = { ...query, after };
      if (query.kind === 'rank' && result.kind === 'ranked') queries[0] = { ...query, after: result.places[0] ?? null };
      if (options.name.endsWith(' values') && step % 5 === 0) node.evictValues();
      // Long texts must then be loaded.
      if (step % 20 === 1) cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
      if (step % 20 === 18) await node.buildAgain();
      if (options.isWhole && step === 50) cache.coverage.end();
      change();
    }
    node.meanwhile = () => undefined;
  }
  if (!isFullLength) return;
  expect(options.isOff ? compared.fromLagging : compared.inMemory).toBeGreaterThan(10 * runs);
  if (options.source !== null) expect(compared.fromForced).toBeGreaterThan(0);
  expect(unanswered).toEqual(new Set());
  expect(compared.afterChanges).toBeGreaterThan(5 * runs);
});
