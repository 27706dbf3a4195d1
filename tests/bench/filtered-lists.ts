import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { entityTimes, indexedProperties, indexValue } from '#server/graph/query/property-indexes.ts';
import type { Condition, Conditions, IndexCondition, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { openStore } from '#server/store/open-store.ts';
import { median } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { atMost, type BenchRow, type Target } from './support/row.ts';

const photos = 1_000_000;
const photosPerEntry = 2_000;
const people = 10_000;
const rounds = 60;
const ratioGoal = 3;
/** For questions that take several steps: other conditions or entities are looked at first. */
const stepsRatioGoal = 12;
const aggregateRounds = 5;
/** The default deadline of a query. */
const aggregateMsGoal = 5_000;
const log = { info: () => {}, warn: () => {} };
const declared = (name: string, kind: PropertyDeclaration['kind']): PropertyDeclaration => ({
  name,
  kind,
  list: false,
  required: false,
  defaultValue: undefined,
  isIndexed: true,
});
const properties = {
  place: declared('place', 'String'),
  light: { ...declared('light', 'String'), values: ['day', 'night'] },
  size: declared('size', 'Int'),
};
const city = declared('city', 'String');
const photo = { type: 'Photo', key: null, properties: new Map(Object.entries(properties)) };
const person = { type: 'Person', key: null, properties: new Map([['city', city]]) };
const entities = new Map([photo, person].map((each) => [each.type, each]));
const indexes = indexedProperties({ entities });

/**
 * The database time of a page with conditions and an order, as a multiple of that of a page of an unfiltered list; and the time of sums and groups of
 * all entities.
 */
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

function page(where: Conditions, ...sorted: readonly string[]): IndexedQuery {
  const orders = sorted.map((property) => ({ property, isDescending: true }));
  const order = orders.length > 1 ? orders : (orders[0] ?? null);
  return { kind: 'indexed', type: 'Photo', within: null, where, order, after: null, length: 20 };
}

const claim = { cluster: 'bench', epoch: 1 as Term, owner: 'n1' as NodeId };

async function write(store: GraphStore): Promise<void> {
  await store.claim(claim);
  // The indexes of an empty database are complete at once. Otherwise the values would be written twice.
  const queries = Object.keys(properties).map((property) => page([], property));
  await waitFor('the indexes', async () => {
    const { results } = await store.read({ keys: [], queries, mutations: [] });
    return results.every(({ kind }) => kind === 'ids');
  });
  await put(
    store,
    1 as LogIndex,
    Array.from({ length: people }, (_, nth) => personPut(nth + 1)),
  );
  for (let entry = 0; entry < photos / photosPerEntry; entry += 1) {
    const index = (entry + 2) as LogIndex;
    const effects = Array.from({ length: photosPerEntry }, (_, nth): readonly Effect[] => {
      const number = people + entry * photosPerEntry + nth + 1;
      // Sizes, places and light do not depend on each other, nor on the age.
      const values = {
        place: `place ${(number * 7_919) % 1_009}`,
        light: (number * 104_729) % 5 === 0 ? 'night' : 'day',
        size: (number * 15_485_863) % 1_000_003,
      };
      const dates = { createdAt: number, updatedAt: number, version: index, deletingKey: null };
      const entity = { id: number as EntityId, type: 'Photo', properties: values, ...dates };
      const owner = (((number * 7) % people) + 1) as EntityId;
      const rest = { time: number, properties: {}, version: index };
      return [
        { kind: 'entity-put', created: true, entity },
        { kind: 'association-put', association: { from: entity.id, type: 'ownedby', to: owner, ...rest } },
        { kind: 'association-put', association: { from: owner, type: 'owns', to: entity.id, ...rest } },
      ];
    });
    await put(store, index, effects.flat());
  }
}

async function put(store: GraphStore, index: LogIndex, effects: readonly Effect[]): Promise<void> {
  const record = { key: `bench-${index}`, hash: 'hash', outcome: { kind: 'done', results: [] }, effects } as const;
  const payload = { kind: 'mutations', time: index, leader: 'n1' as NodeId, records: [record] } as const;
  const entries = [{ index, term: 1 as Term, payload }];
  await store.materialize({ ...claim, after: (index - 1) as LogIndex, entries });
}

/** Ten people live in each city. */
function personPut(number: number): Effect {
  const dates = { createdAt: number, updatedAt: number, version: 1 as LogIndex, deletingKey: null };
  const values = { city: `city ${number % (people / 10)}` };
  return {
    kind: 'entity-put',
    created: true,
    entity: { id: number as EntityId, type: 'Person', properties: values, ...dates },
  };
}

async function measure(name: string, store: GraphStore): Promise<readonly BenchRow[]> {
  const is = (property: keyof typeof properties, value: string): IndexCondition => {
    return { kind: 'value', property, operator: '=', values: [indexValue(properties[property], value)] };
  };
  const below: IndexCondition = {
    kind: 'value',
    property: 'size',
    operator: '<',
    values: [indexValue(properties.size, 500_000)],
  };
  const plain: StoreQuery = { kind: 'entities-of-type', type: 'Photo', before: null, length: 20 };
  const ofCity: Condition = { kind: 'value', property: 'city', operator: '=', values: [indexValue(city, 'city 7')] };
  const direct = (bound: number): Target => atMost({ goal: ratioGoal, bound });
  const inSteps = (bound: number): Target => atMost({ goal: stepsRatioGoal, bound });
  const pages: readonly (readonly [what: string, query: StoreQuery, target: Target])[] = [
    ['sorted by size', page([], 'size'), direct(3)],
    ['last changed', page([], entityTimes.updatedAt.name), direct(3)],
    ['of one of 1,000 places, by size', page([is('place', 'place 7')], 'size'), direct(26)],
    ['at night and below half the sizes, by size', page([is('light', 'night'), below], 'size'), direct(20)],
    ['at night, newest first', page([is('light', 'night')]), direct(3)],
    [
      'of one of two places',
      page([{ kind: 'any', of: [[is('place', 'place 7')], [is('place', 'place 8')]] }], 'size'),
      inSteps(62),
    ],
    ['that are not of two places', page([{ kind: 'not', where: [is('place', 'place 7')] }], 'size'), inSteps(6)],
    [
      'of the people in one of 1,000 cities',
      page([{ kind: 'associated', association: 'ownedby', inverse: 'owns', type: 'Person', where: [ofCity] }], 'size'),
      inSteps(47),
    ],
    ['by light, then by size', page([], 'light', 'size'), inSteps(15)],
  ];
  const timesMs = new Map<StoreQuery, number[]>(
    [plain, ...pages.map(([, query]) => query)].map((query) => [query, []]),
  );
  const statements = new Map<StoreQuery, number>();
  for (let round = 0; round < rounds; round += 1)
    for (const [query, times] of timesMs) {
      const [startMs, before] = [performance.now(), store.statements];
      const { results } = await store.read({ keys: [], queries: [query], mutations: [], isShort: true });
      times.push(performance.now() - startMs);
      statements.set(query, store.statements - before);
      if (results[0]?.kind !== 'ids' || results[0].ids.length !== 20)
        throw new Error(`no page: ${JSON.stringify(results)}`);
    }
  const plainMs = median(timesMs.get(plain) ?? []);
  const rows = pages.map(([what, query, target]) => {
    const ms = median(timesMs.get(query) ?? []);
    return {
      name: `${name}: 20 of ${photos.toLocaleString('en')} photos ${what}, as a multiple of the 20 newest`,
      measured: ms / plainMs,
      unit: '×',
      target,
      note: `${ms.toFixed(2)} ms against ${plainMs.toFixed(2)} ms; statements: ${statements.get(query)}`,
    };
  });
  return [...rows, ...(await measureAggregates(name, store, is))];
}

async function measureAggregates(
  name: string,
  store: GraphStore,
  is: (property: keyof typeof properties, value: string) => IndexCondition,
): Promise<readonly BenchRow[]> {
  const asked = { kind: 'groups', type: 'Photo', within: null, where: [], by: [], of: null, length: 20 } as const;
  const ofOwners = Array.from({ length: 20 }, (_, nth): StoreQuery => {
    return { ...asked, within: { from: (nth + 1) as EntityId, association: 'owns' }, of: 'size' };
  });
  // The numbers are the bounds with SQLite and with a database server.
  const sums: readonly (readonly [what: string, queries: readonly StoreQuery[], sqliteMs: number, serverMs: number])[] =
    [
      ['the sum of the sizes of all photos', [{ ...asked, of: 'size' }], 1_800, 2_800],
      ['the number of photos by light', [{ ...asked, by: ['light'] }], 400, 800],
      ['the sum of the sizes by light', [{ ...asked, by: ['light'], of: 'size' }], 3_800, 14_000],
      ['the sum of the sizes at night', [{ ...asked, where: [is('light', 'night')], of: 'size' }], 1_000, 4_600],
      ['the sum of the sizes by place', [{ ...asked, by: ['place'], of: 'size' }], 6_800, 20_000],
      [
        'the sum of the sizes of one of 1,000 places',
        [{ ...asked, where: [is('place', 'place 7')], of: 'size' }],
        10,
        22,
      ],
      ['the sums of the sizes of the 100 photos of each of 20 people', ofOwners, 36, 72],
    ];
  const rows: BenchRow[] = [];
  for (const [what, queries, sqliteMs, serverMs] of sums) {
    const timesMs: number[] = [];
    for (let round = 0; round < aggregateRounds; round += 1) {
      const startMs = performance.now();
      const { results } = await store.read({ keys: [], queries, mutations: [] });
      timesMs.push(performance.now() - startMs);
      if (!results.every((result) => result.kind === 'groups' && result.groups.length > 0))
        throw new Error(`no groups: ${JSON.stringify(results)}`);
    }
    const measured = median(timesMs);
    const note = `${photos.toLocaleString('en')} photos`;
    rows.push({
      name: `${name}: ${what}`,
      measured,
      unit: 'ms',
      target: atMost({ goal: aggregateMsGoal, bound: name === 'SQLite' ? sqliteMs : serverMs }),
      note,
    });
  }
  return rows;
}
