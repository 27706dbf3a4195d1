import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { indexedProperties, indexValue } from '#server/graph/query/property-indexes.ts';
import type { IndexCondition, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { openStore } from '#server/store/open-store.ts';
import { median } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { atMost, type BenchRow } from './support/row.ts';

const members = 100_000;
const membersPerEntry = 2_000;
const rounds = 60;
/** With conditions, an additional statement first counts the members that meet them. */
const target = atMost({ goal: 5, bound: 6.6 });
const log = { info: () => {}, warn: () => {} };
const property = (name: string, kind: PropertyDeclaration['kind']): PropertyDeclaration => ({
  name,
  kind,
  list: false,
  required: false,
  defaultValue: undefined,
  isIndexed: true,
});
const properties = { role: property('role', 'String'), since: property('since', 'Int') };
const list = { type: 'members', inverse: null, fromType: 'Club', toType: 'User', single: false };
const declared = { type: 'Membership', properties: new Map(Object.entries(properties)) };
const indexes = indexedProperties({
  entities: new Map(),
  associations: new Map([['members', { ...list, properties: declared }]]),
});
const club = 1 as EntityId;
const isOfAssociation = true;

/** The database time of a page that is filtered or sorted by properties of its associations, as a multiple of that of the newest page. */
export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(async (name, databaseUrl) => {
    const folder = testFolder();
    const store = openStore(databaseUrl ?? `sqlite:${join(folder, 'graph.db')}`, { timeoutMs: 60_000, log, indexes });
    try {
      await store.open();
      await write(store);
      return await measure(name, store);
    } finally {
      await store.close();
    }
  });
}

function page(where: readonly IndexCondition[]): IndexedQuery {
  const within = { from: club, association: 'members' };
  const order = { property: 'since', isOfAssociation, isDescending: true };
  return { kind: 'indexed', type: 'User', within, where, order, after: null, length: 20 };
}

async function write(store: GraphStore): Promise<void> {
  const claim = { cluster: 'bench', epoch: 1 as Term, owner: 'n1' as NodeId };
  await store.claim(claim);
  // The indexes of an empty database are complete at once. Otherwise the values would be written twice.
  const role: IndexCondition = { kind: 'value', property: 'role', isOfAssociation, operator: '=', values: [''] };
  await waitFor('the indexes', async () => {
    const { results } = await store.read({ keys: [], queries: [page([role])], mutations: [] });
    return results.every(({ kind }) => kind === 'ids');
  });
  for (let entry = 0; entry < members / membersPerEntry; entry += 1) {
    const index = (entry + 1) as LogIndex;
    const effects = Array.from({ length: membersPerEntry }, (_, nth): Effect => {
      const number = entry * membersPerEntry + nth + 2;
      const values = { role: roleOf(number), since: (number * 15_485_863) % 1_000_003 };
      const ends = { from: club, type: 'members', to: number as EntityId };
      return { kind: 'association-put', association: { ...ends, time: number, properties: values, version: index } };
    });
    const record = { key: `bench-${index}`, hash: 'hash', outcome: { kind: 'done', results: [] }, effects } as const;
    const payload = { kind: 'mutations', time: index, leader: 'n1' as NodeId, records: [record] } as const;
    await store.materialize({ ...claim, after: entry as LogIndex, entries: [{ index, term: 1 as Term, payload }] });
  }
}

/** One of 1,000 members is an admin, and one of ten a guest. */
function roleOf(number: number): string {
  if (number % 1_000 === 0) return 'ADMIN';
  return number % 10 === 1 ? 'GUEST' : 'MEMBER';
}

async function measure(name: string, store: GraphStore): Promise<readonly BenchRow[]> {
  const is = (role: string): IndexCondition => {
    return {
      kind: 'value',
      property: 'role',
      isOfAssociation,
      operator: '=',
      values: [indexValue(properties.role, role)],
    };
  };
  const newest = { from: club, type: 'members', after: null, since: null, until: null, length: 20 };
  const plain: StoreQuery = { kind: 'page', ...newest };
  const pages: Readonly<Record<string, StoreQuery>> = {
    'by the time since when': page([]),
    'with a rare role, by the time since when': page([is('ADMIN')]),
    'with a frequent role, by the time since when': page([is('GUEST')]),
  };
  const timesMs = new Map<StoreQuery, number[]>([plain, ...Object.values(pages)].map((query) => [query, []]));
  for (let round = 0; round < rounds; round += 1)
    for (const [query, times] of timesMs) {
      const startMs = performance.now();
      const { results } = await store.read({ keys: [], queries: [query], mutations: [] });
      times.push(performance.now() - startMs);
      const [found] = results;
      const length = found?.kind === 'ids' ? found.ids.length : found?.kind === 'page' ? found.edges.length : 0;
      if (length !== 20) throw new Error(`no page: ${JSON.stringify(results)}`);
    }
  const plainMs = median(timesMs.get(plain) ?? []);
  return Object.entries(pages).map(([what, query]) => {
    const ms = median(timesMs.get(query) ?? []);
    return {
      name: `${name}: 20 of ${members.toLocaleString('en')} members ${what}, as a multiple of the 20 newest`,
      measured: ms / plainMs,
      unit: '×',
      target,
      note: `${ms.toFixed(2)} ms against ${plainMs.toFixed(2)} ms`,
    };
  });
}
