/**
 * Goal: the database gives the same answers as a naive replay of the log, however the entries are divided into transactions. Method:
 * random logs, and every kind of key and query, on every database.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { CacheKey, StoreQuery } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { pagedTables, type PagedTable, type TableRow } from '#server/graph/query/table-page.ts';
import { listsPage, tablePage } from '#server/graph/testing/table-rows.ts';
import type { NaiveGraph } from '#tests/support/graphs/naive-graph.ts';
import { entriesOf, graphChange, handleOf } from '#tests/support/graphs/random-entries.ts';
import { claimOf, describeEveryStore, withStore } from '#tests/support/services/test-databases.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';

const claim = claimOf(1);
const seed = Number(process.env['STORE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`STORE_SEED=${seed}`);
type CheckedQuery = Extract<
  StoreQuery,
  { kind: 'page' | 'entities-of-type' | 'most-connected' | 'count-of-type' | 'deleting' }
>;

await describeEveryStore('a store', (databases) => {
  it('gives the same answers as a naive replay of the log', async () => {
    const changes = fc.array(graphChange, { minLength: 1, maxLength: 60, size: 'max' });
    const cuts = fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(changes, cuts, async (made, sizes) => {
        const { entries, graph } = entriesOf(made);
        await withStore(databases.freshUrl(), async (store) => {
          await store.claim(claim);
          await materializeInPieces(store, entries, sizes);
          await check(store, graph, entries.length);
        });
      }),
      // Making a counterexample smaller would take many databases, and longer than the test may.
      { numRuns: scaled(8), seed, endOnFailure: true },
    );
  });
});

async function materializeInPieces(store: GraphStore, entries: readonly AppliedEntry[], sizes: readonly number[]) {
  for (let after = 0, piece = 0; after < entries.length; piece++) {
    const size = sizes[piece % sizes.length] ?? 1;
    await store.materialize({ ...claim, after: after as LogIndex, entries: entries.slice(after, after + size) });
    after += size;
  }
}

async function check(store: GraphStore, graph: NaiveGraph, last: number): Promise<void> {
  const users = graph.idsOfType('User');
  const keys = users.flatMap((id) => keysOf(graph, id, users)).concat(absentKeys);
  const queries = [...generalQueries, ...users.flatMap((id) => pagesOf(graph, id))];
  const mutations = Array.from({ length: 8 }, (_, number) => `key ${number}`);
  const answer = await store.read({ keys, queries, mutations });
  expect(answer.asOfIndex).toBe(last);
  expect(answer.values).toEqual(keys.map((key) => graph.value(key)));
  expect(answer.results).toEqual(queries.map((query) => graph.result(query)));
  expect(answer.mutations).toEqual(mutations.map((key) => graph.mutation(key)));
  // Many lists share a branch, and a single one has its own.
  for (const key of keys.filter(({ kind }) => kind === 'list').slice(0, 6))
    expect((await store.read({ keys: [key], queries: [], mutations: [] })).values).toEqual([graph.value(key)]);
  for (const table of pagedTables) await checkPages(store, table, graph.rowsOf(table));
  await checkPagesOfLists(store, graph);
}

async function checkPagesOfLists(store: GraphStore, graph: NaiveGraph): Promise<void> {
  const cursors = graph.rowsOf('counts').map(({ id, type }) => ({ from: id, type }));
  const queries = [null, ...cursors].map((after) => ({ kind: 'lists-page', after, length: 3 }) as const);
  const { results } = await store.read({ keys: [], queries, mutations: [] });
  expect(results).toEqual(queries.map((query) => listsPage(graph.associations.values(), query)));
}

/** The page at the start, and that after every row. */
async function checkPages(store: GraphStore, table: PagedTable, rows: readonly TableRow[]): Promise<void> {
  const queries = [null, ...rows].map((after) => ({ kind: 'table-page', table, after, length: 3 }) as const);
  const { results } = await store.read({ keys: [], queries, mutations: [] });
  expect(results).toEqual(queries.map((query) => tablePage(rows, query)));
}

const noId = 7 as EntityId;
const absentKeys: readonly CacheKey[] = [
  { kind: 'entity', id: noId },
  { kind: 'unique', type: 'User', key: 'H1' },
  { kind: 'unique', type: 'User', key: 'h1 ' },
  { kind: 'count', from: noId, type: 'friend' },
  { kind: 'list', from: noId, type: 'friend', length: 5 },
  { kind: 'association', from: noId, type: 'friend', to: noId },
];

const generalQueries: readonly CheckedQuery[] = [
  { kind: 'entities-of-type', type: 'User', before: null, length: 4 },
  { kind: 'entities-of-type', type: 'Status', before: (20 * 4096) as EntityId, length: 100 },
  { kind: 'most-connected', type: 'friend', length: 5 },
  { kind: 'count-of-type', type: 'User' },
  { kind: 'count-of-type', type: 'Status' },
  { kind: 'count-of-type', type: 'Nothing' },
  { kind: 'deleting', length: 3 },
];

function keysOf(graph: NaiveGraph, id: EntityId, users: readonly EntityId[]): readonly CacheKey[] {
  const user = graph.entities.get(id);
  return [
    { kind: 'entity', id },
    { kind: 'count', from: id, type: 'friend' },
    { kind: 'count', from: id, type: 'likes' },
    { kind: 'list', from: id, type: 'friend', length: 1 },
    { kind: 'list', from: id, type: 'friend', length: 3 },
    { kind: 'list', from: id, type: 'friend', length: 100 },
    { kind: 'list', from: id, type: 'friend', length: 2, isShort: true },
    { kind: 'unique', type: 'User', key: user === undefined ? '' : handleOf(user) },
    ...users.map((to) => ({ kind: 'association', from: id, type: 'friend', to }) as const),
  ];
}

/** Pages that begin at the start and after every edge, in several ranges of time, with a length of one and that of the whole list. */
function pagesOf(graph: NaiveGraph, from: EntityId): readonly CheckedQuery[] {
  const edges = graph.list(from, 'friend');
  const positions = [null, { time: 2, to: noId }, ...edges.map(({ time, to }) => ({ time, to }))];
  return positions.flatMap((after) =>
    [1, edges.length].flatMap((length) =>
      [null, 1, 2].flatMap((since, nth) => {
        const until = [3, null, 3][nth] ?? null;
        const page = { kind: 'page', from, type: 'friend', after, since, until, length } as const;
        return [page, { ...page, isOldestFirst: true }];
      }),
    ),
  );
}
