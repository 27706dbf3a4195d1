import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { entityTimes, indexedProperties, indexValue } from '#server/graph/property-indexes.ts';
import type { Condition, Conditions, IndexCondition, IndexedQuery } from '#server/graph/indexed-query.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { openStore } from '#server/store/open-store.ts';
import { median } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { onEachDatabase } from './on-each-database.ts';
import type { BenchRow } from './row.ts';

const photos = 1_000_000;
const photosPerEntry = 2_000;
const people = 10_000;
const turns = 60;
const ratioMax = 3;
/** For questions that take several steps: other conditions or entities are looked at first. */
const stepsRatioMax = 12;
const aggregateTurns = 5;
const aggregateMsMax = 5_000;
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
    const folder = mkdtempSync(join(tmpdir(), 'instaface-bench-'));
    const store = openStore(databaseUrl ?? `sqlite:${join(folder, 'graph.db')}`, { timeoutMs: 60_000, log, indexes });
    try {
      await store.open();
      await write(store);
      return await measure(name, store);
    } finally {
      await store.close();
      rmSync(folder, { recursive: true, force: true });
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
    return { property, operator: '=', values: [indexValue(properties[property], value)] };
  };
  const below: IndexCondition = { property: 'size', operator: '<', values: [indexValue(properties.size, 500_000)] };
  const plain: StoreQuery = { kind: 'entities-of-type', type: 'Photo', before: null, length: 20 };
  const pages: Readonly<Record<string, StoreQuery>> = {
    'sorted by size': page([], 'size'),
    'last changed': page([], entityTimes.updatedAt.name),
    'of one of 1,000 places, by size': page([is('place', 'place 7')], 'size'),
    'at night and below half the sizes, by size': page([is('light', 'night'), below], 'size'),
    'at night, newest first': page([is('light', 'night')]),
  };
  const ofCity: Condition = { property: 'city', operator: '=', values: [indexValue(city, 'city 7')] };
  const severalSteps: Readonly<Record<string, StoreQuery>> = {
    'of one of two places': page([{ kind: 'any', of: [[is('place', 'place 7')], [is('place', 'place 8')]] }], 'size'),
    'that are not of two places': page([{ kind: 'not', where: [is('place', 'place 7')] }], 'size'),
    'of the people in one of 1,000 cities': page(
      [{ kind: 'associated', association: 'ownedby', inverse: 'owns', type: 'Person', where: [ofCity] }],
      'size',
    ),
    'by light, then by size': page([], 'light', 'size'),
  };
  const timesMs = new Map<StoreQuery, number[]>(
    [plain, ...Object.values(pages), ...Object.values(severalSteps)].map((query) => [query, []]),
  );
  const statements = new Map<StoreQuery, number>();
  for (let turn = 0; turn < turns; turn += 1)
    for (const [query, times] of timesMs) {
      const [startMs, before] = [performance.now(), store.statements];
      const { results } = await store.read({ keys: [], queries: [query], mutations: [], isShort: true });
      times.push(performance.now() - startMs);
      statements.set(query, store.statements - before);
      if (results[0]?.kind !== 'ids' || results[0].ids.length !== 20)
        throw new Error(`no page: ${JSON.stringify(results)}`);
    }
  const plainMs = median(timesMs.get(plain) ?? []);
  const rows = [...Object.entries(pages), ...Object.entries(severalSteps)].map(([what, query]) => {
    const ms = median(timesMs.get(query) ?? []);
    const bound = what in pages ? ratioMax : stepsRatioMax;
    return {
      name: `${name}: 20 of ${photos.toLocaleString('en')} photos ${what}, as a multiple of the 20 newest`,
      measured: ms / plainMs,
      unit: '×',
      bound,
      ok: ms <= bound * plainMs,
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
  const aggregates: Readonly<Record<string, StoreQuery>> = {
    'the sum of the sizes of all photos': { ...asked, of: 'size' },
    'the number of photos by light': { ...asked, by: ['light'] },
    'the sum of the sizes by light': { ...asked, by: ['light'], of: 'size' },
    'the sum of the sizes at night': { ...asked, where: [is('light', 'night')], of: 'size' },
    'the sum of the sizes by place': { ...asked, by: ['place'], of: 'size' },
    'the sum of the sizes of one of 1,000 places': { ...asked, where: [is('place', 'place 7')], of: 'size' },
  };
  const ofOwner = (from: number): StoreQuery => {
    return { ...asked, within: { from: from as EntityId, association: 'owns' }, of: 'size' };
  };
  const sums: Readonly<Record<string, readonly StoreQuery[]>> = {
    ...Object.fromEntries(Object.entries(aggregates).map(([what, query]) => [what, [query]])),
    'the sums of the sizes of the 100 photos of each of 20 people': Array.from({ length: 20 }, (_, nth) =>
      ofOwner(nth + 1),
    ),
  };
  const rows: BenchRow[] = [];
  for (const [what, queries] of Object.entries(sums)) {
    const timesMs: number[] = [];
    for (let turn = 0; turn < aggregateTurns; turn += 1) {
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
      bound: aggregateMsMax,
      ok: measured <= aggregateMsMax,
      note,
    });
  }
  return rows;
}
