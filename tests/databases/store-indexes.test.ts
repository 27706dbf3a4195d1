// Goal: queries by indexed properties give the same results as a scan of all entities, while entities change, and even if they are older
// than the index. Method: random entities and queries on every database. STORE_SEED repeats a run.
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import type { AssociationDeclaration, EntityDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { indexedProperties, sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { textOrder } from '#server/graph/query/sorted-text.ts';
import type {
  IndexCondition,
  IndexedCountQuery,
  IndexedList,
  IndexedQuery,
  IndexOrder,
} from '#server/graph/query/indexed-query.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { indexedAnswer } from '#server/graph/testing/indexed-answer.ts';
import { openStore } from '#server/store/open-store.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';

const seed = Number(process.env['STORE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`STORE_SEED=${seed}`);
const log = { info: () => undefined, warn: () => undefined };
const declared = (name: string, kind: PropertyDeclaration['kind']): [string, PropertyDeclaration] => [
  name,
  { name, kind, list: false, required: false, defaultValue: undefined, isIndexed: true },
];
const light = { ...declared('light', 'String')[1], values: ['SUN', 'LAMP', 'MOON'] };
const photo: EntityDeclaration = {
  type: 'Photo',
  key: null,
  properties: new Map([
    declared('place', 'String'),
    declared('size', 'Int'),
    declared('takenAt', 'DateTime'),
    ['light', light],
  ]),
};
const owned = new Map([declared('place', 'String'), declared('since', 'Int')]);
const owns: AssociationDeclaration = {
  type: 'owns',
  inverse: null,
  fromType: 'User',
  toType: 'Photo',
  single: false,
  properties: { type: 'Owning', properties: owned },
};
const declarations = { entities: new Map([['Photo', photo]]), associations: new Map([['owns', owns]]) };
const indexes = indexedProperties(declarations);

const places = [undefined, '', 'Rome', 'Rome ', 'rome', 'Zürich', `${'long '.repeat(12)}a`, `${'long '.repeat(12)}b`];
const times = [undefined, '2026-01-01T00:00:00.000Z', '1969-07-20T20:17:40.000Z'];
const lights = [undefined, 'LAMP', 'MOON', 'SUN', 'GONE'];
const sizes = [undefined, -5, 0, 3, 1_000_000];
const propertiesMade = fc
  .record({
    place: fc.constantFrom(...places),
    size: fc.constantFrom(...sizes),
    takenAt: fc.constantFrom(...times),
    light: fc.constantFrom(...lights),
  })
  .map((all) => Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)));
const change = fc.record({
  number: fc.integer({ min: 1, max: 12 }),
  properties: fc.option(propertiesMade, { freq: 6 }),
  owning: fc.record({ place: fc.constantFrom('Rome', 'Zürich'), since: fc.constantFrom(-5, 0, 3) }),
});

/** An entity with a list that contains every second photo. */
const owner = { from: 4095 as EntityId, association: 'owns' };
const isListed = (id: EntityId): boolean => Math.floor(id / 4096) % 2 === 1;

const ownerEntity: Entity = {
  id: owner.from,
  type: 'User',
  properties: {},
  createdAt: 1,
  updatedAt: 1,
  version: 1 as LogIndex,
  deletingKey: null,
};

/** Converts changes to log entries. A change creates or updates an entity, or removes it if `properties` is null. */
function play(
  changes: readonly {
    readonly number: number;
    readonly properties: object | null;
    readonly owning: Association['properties'];
  }[],
) {
  const entities = new Map<EntityId, Entity>();
  const associations = new Map<EntityId, Association>();
  /** How many entities of each number were removed. No id is used twice. */
  const removed = new Map<number, number>();
  const entries = changes.map(({ number, properties, owning }, position) => {
    const id = (number * 4096 + (removed.get(number) ?? 0)) as EntityId;
    const version = (position + 1) as LogIndex;
    const effects: Effect[] = position > 0 ? [] : [{ kind: 'entity-put', created: true, entity: ownerEntity }];
    if (properties === null) {
      associations.delete(id);
      if (entities.delete(id)) {
        removed.set(number, (removed.get(number) ?? 0) + 1);
        effects.push({ kind: 'entity-removed', id, type: 'Photo' });
        if (isListed(id)) effects.push({ kind: 'association-removed', from: owner.from, type: 'owns', to: id });
      }
    } else {
      const created = !entities.has(id);
      const dates = { createdAt: 1, updatedAt: 1, version, deletingKey: null };
      const entity: Entity = { id, type: 'Photo', properties: properties as Entity['properties'], ...dates };
      entities.set(id, entity);
      effects.push({ kind: 'entity-put', created, entity });
      const association = { from: owner.from, type: 'owns', to: id, time: 1, properties: owning, version };
      if (isListed(id)) {
        associations.set(id, association);
        effects.push({ kind: 'association-put', association });
      }
    }
    return entryWith(position + 1, effects);
  });
  const associationTo = (_list: IndexedList, id: EntityId): Association | null => associations.get(id) ?? null;
  return { graph: { entities: [...entities.values()], associationTo }, entries };
}

type Graph = ReturnType<typeof play>['graph'];
type Value = string | number | undefined;

const valueOf = ({ property: name, isOfAssociation }: IndexCondition | IndexOrder, value: Value): string => {
  const properties = (isOfAssociation === true ? owned : photo.properties).values();
  const form = [...properties].flatMap((each) => [valueForm(each), sortForm(each)]).find(({ key }) => key === name);
  if (form === undefined) throw new Error(`there is no index ${name}`);
  return form.valueOf(value);
};
const orderKey = (name: string): string => sortForm(photo.properties.get(name) ?? light).key;
const known: readonly (readonly [Pick<IndexCondition, 'property' | 'isOfAssociation'>, readonly Value[]])[] = [
  [{ property: 'place' }, places],
  [{ property: orderKey('place') }, places],
  [{ property: orderKey('light') }, lights],
  [{ property: 'size' }, sizes],
  [{ property: 'takenAt' }, times],
  [{ property: 'place', isOfAssociation: true }, places],
  [{ property: orderKey('place'), isOfAssociation: true }, places],
  [{ property: 'since', isOfAssociation: true }, sizes],
];
const conditions = fc.array(
  fc.oneof(
    ...known.map(([property, values]) =>
      fc
        .record({
          operator: fc.constantFrom('=', '<', '<=', '>', '>=' as const),
          given: fc.array(fc.constantFrom(...values), { minLength: 1, maxLength: 2 }),
        })
        .map(({ operator, given }): IndexCondition => {
          const condition = { kind: 'value', ...property, operator, values: [] } as const;
          return { ...condition, values: given.map((value) => valueOf(condition, value)) };
        }),
    ),
  ),
  { maxLength: 3 },
);
const orders = fc.option(
  fc
    .record({ property: fc.constantFrom(...known.map(([property]) => property)), isDescending: fc.boolean() })
    .map(({ property, isDescending }): IndexOrder => ({ ...property, isDescending })),
);
const queries = fc.array(
  fc
    .record({ where: conditions, order: orders, within: fc.constantFrom(null, owner) })
    // Only associations of a list have properties.
    .map(({ where, order, within }) => ({
      where: where.filter(({ isOfAssociation }) => within !== null || isOfAssociation !== true),
      order: within === null && order?.isOfAssociation === true ? null : order,
      within,
    })),
  { minLength: 1, maxLength: 20, size: 'max' },
);

function single(where: readonly IndexCondition[]): readonly IndexCondition[] {
  return where.map((each) => (each.operator === '=' ? each : { ...each, values: each.values.slice(0, 1) }));
}

/** Compares the list, its pages and its length with a scan of all entities. */
async function check(
  store: GraphStore,
  { entities, associationTo }: Graph,
  wanted: Pick<IndexedQuery, 'within'> & {
    readonly where: readonly IndexCondition[];
    readonly order: IndexOrder | null;
  },
) {
  const where = single(wanted.where);
  const { order, within } = wanted;
  const all: IndexedQuery = { kind: 'indexed', type: 'Photo', within, where, order, after: null, length: 100 };
  const read = async (query: IndexedQuery | IndexedCountQuery) =>
    (await store.read({ keys: [], queries: [query], mutations: [] })).results[0];
  expect(await read(all), JSON.stringify(all)).toEqual(indexedAnswer(entities, all, declarations, { associationTo }));
  if (where.length > 0) {
    const count: IndexedCountQuery = { kind: 'count-indexed', type: 'Photo', within, where };
    expect(await read(count)).toEqual(indexedAnswer(entities, count, declarations, { associationTo }));
  }
  for (const { id, properties } of entities) {
    const values = order?.isOfAssociation === true ? associationTo(owner, id)?.properties : properties;
    const name = [...photo.properties.keys()].find((each) => orderKey(each) === order?.property) ?? order?.property;
    const value = order === null ? null : valueOf(order, values?.[name ?? ''] as Value);
    const page = { ...all, after: { value, id }, length: 2 };
    expect(await read(page), JSON.stringify(page)).toEqual(
      indexedAnswer(entities, page, declarations, { associationTo }),
    );
  }
}

await describeEveryStore('the indexes of a store', (databases) => {
  it('give the same answers as a scan of all entities', async () => {
    const changes = fc.array(change, { minLength: 1, maxLength: 40, size: 'max' });
    await fc.assert(
      fc.property(changes, queries, fc.integer({ min: 0, max: 40 }), fc.boolean(), async (made, asked, cut, had) => {
        const { graph, entries } = play(made);
        const url = databases.freshUrl();
        const open = async (options: object): Promise<GraphStore> => {
          const store = openStore(url, { timeoutMs: 60_000, log, ...options });
          onTestFinished(() => store.close());
          await store.open();
          return store;
        };
        // The first entries are written by a node without indexes in its schema, or by one of the release that had no separate orders.
        const older = await open(
          had ? { indexes: indexes.filter(({ property, form }) => form.key === property.name) } : {},
        );
        await older.claim(claimOf(1));
        const before = entries.slice(0, cut);
        if (before.length > 0) await older.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: before });
        await older.close();
        const store = await open({ indexes });
        await store.claim(claimOf(2));
        const rest = entries.slice(cut);
        if (rest.length > 0)
          await store.materialize({ ...claimOf(2), after: before.length as LogIndex, entries: rest });
        const probes = known.map(([property]): IndexedQuery => {
          const order = { ...property, isDescending: true };
          const within = property.isOfAssociation === true ? owner : null;
          return { kind: 'indexed', type: 'Photo', within, where: [], order, after: null, length: 1 };
        });
        await waitFor('the indexes to be complete', async () => {
          const { results } = await store.read({ keys: [], queries: probes, mutations: [] });
          return results.every(({ kind }) => kind === 'ids');
        });
        for (const wanted of asked) await check(store, graph, wanted);
        await store.close();
      }),
      // Failing examples are not reduced. That would take minutes, since each example creates a database.
      { numRuns: scaled(4), seed, endOnFailure: true },
    );
  });

  it('follow a computed property, whose entity keeps its version, its words and its other values', async () => {
    const computed = { kind: 'count', key: '__tally likes', type: 'Photo', association: 'likedby' } as const;
    const [place, likes] = [declared('place', 'String')[1], { ...declared('likes', 'Int')[1], computed }];
    const properties = new Map([place, likes].map((each) => [each.name, each]));
    const store = openStore(databases.freshUrl(), {
      timeoutMs: 60_000,
      log,
      indexes: indexedProperties({ entities: new Map([['Photo', { ...photo, properties }]]) }),
      searched: [{ type: 'Photo', properties: [place] }],
    });
    onTestFinished(() => store.close());
    await store.open();
    await store.claim(claimOf(1));
    for (const [after, counts] of [
      [3, 2, 1],
      [5, 7],
    ].entries()) {
      const effects = counts.map((count, position): Effect => {
        const own = { id: (position + 1) as EntityId, properties: { place: 'Rome', [computed.key]: [count, '0'] } };
        return { kind: 'entity-put', created: after === 0, entity: { ...ownerEntity, type: 'Photo', ...own } };
      });
      await store.materialize({ ...claimOf(1), after: after as LogIndex, entries: [entryWith(after + 1, effects)] });
    }
    const sorted = ['likes', 'place'].map((property): IndexedQuery => {
      const order = { property, isDescending: true };
      return { kind: 'indexed', type: 'Photo', within: null, where: [], order, after: null, length: 9 };
    });
    const search = { kind: 'search', type: 'Photo', text: 'rome', length: 9 } as const;
    const { results } = await store.read({ keys: [], queries: [...sorted, search], mutations: [] });
    expect(results).toMatchObject([{ ids: [2, 1, 3] }, { ids: [3, 2, 1] }, { ids: [1, 2, 3] }]);
  });

  it('are also built for lists that take more than one step', async () => {
    const url = databases.freshUrl();
    const older = openStore(url, { timeoutMs: 60_000, log });
    onTestFinished(() => older.close());
    await older.open();
    await older.claim(claimOf(1));
    const length = 5_001;
    const effects = Array.from({ length }, (_, nth): Effect => {
      const to = (4096 * (nth + 2)) as EntityId;
      const properties = { since: nth % 10 };
      const association = { from: owner.from, type: 'owns', to, time: 1, properties, version: 1 as LogIndex };
      return { kind: 'association-put', association };
    });
    const entry = entryWith(1, [{ kind: 'entity-put', created: true, entity: ownerEntity }, ...effects]);
    await older.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: [entry] });
    await older.close();
    const store = openStore(url, { timeoutMs: 60_000, log, indexes });
    onTestFinished(() => store.close());
    await store.open();
    await store.claim(claimOf(2));
    const is = { property: 'since', isOfAssociation: true } as const;
    const values = [valueOf({ ...is, isDescending: true }, 7)];
    const query = {
      kind: 'count-indexed',
      type: 'Photo',
      // The photos are not stored, so the count must not look for them.
      within: { ...owner, isIntact: true },
      where: [{ kind: 'value', ...is, operator: '=', values }],
    } as const;
    const count = await waitFor('the index', async () => {
      const { results } = await store.read({ keys: [], queries: [query], mutations: [] });
      return results[0]?.kind === 'number' ? results[0] : null;
    });
    expect(count.value).toBe(Math.floor(length / 10));
  });

  it('find a part of a text wherever it is, also in texts that are older than the index', async () => {
    const parts = ['ladder', '梯子', '🪜'.repeat(48)];
    // Each part at each distance from the end of a piece, and near the end of the longest text.
    const before = [...Array.from({ length: 30 }, (_, nth) => 9 * nth), 251, 252, 503, 504, 8_000];
    const texts = parts.flatMap((part) =>
      before.map((length) => `${'É'.repeat(length)}${part.toUpperCase()} and more`),
    );
    const effects = [...texts, `${'x'.repeat(249)}lad`, `der${'x'.repeat(300)}lad`].flatMap((text, nth): Effect[] => {
      const [id, properties] = [(4096 * (nth + 2)) as EntityId, { place: text }];
      const association = { from: owner.from, type: 'owns', to: id, time: 1, properties, version: 1 as LogIndex };
      const entity = { ...ownerEntity, id, type: 'Photo', properties };
      return [
        { kind: 'entity-put', created: true, entity },
        { kind: 'association-put', association },
      ];
    });
    const url = databases.freshUrl();
    const write = async (epoch: number, options: object, some: readonly Effect[]): Promise<GraphStore> => {
      const store = openStore(url, { timeoutMs: 60_000, log, ...options });
      onTestFinished(() => store.close());
      await store.open();
      await store.claim(claimOf(epoch));
      await store.materialize({ ...claimOf(epoch), after: (epoch - 1) as LogIndex, entries: [entryWith(epoch, some)] });
      return store;
    };
    const older = await write(1, {}, [
      { kind: 'entity-put', created: true, entity: ownerEntity },
      ...effects.slice(0, 100),
    ]);
    await older.close();
    const store = await write(2, { indexes }, effects.slice(100));
    const entities = effects.flatMap((effect) => (effect.kind === 'entity-put' ? effect.entity : []));
    for (const part of parts)
      for (const isOfAssociation of [false, true]) {
        const values = [textOrder.sortedBeginning(part) ?? ''];
        const where = [
          { kind: 'value', property: orderKey('place'), isOfAssociation, operator: 'contains', values },
        ] as const;
        const query = { kind: 'count-indexed', type: 'Photo', within: isOfAssociation ? owner : null, where } as const;
        const found = await waitFor('the index', async () => {
          const [result] = (await store.read({ keys: [], queries: [query], mutations: [] })).results;
          return result?.kind === 'index-missing' ? null : result;
        });
        expect(found).toEqual({ kind: 'number', value: before.length });
        if (!isOfAssociation) expect(indexedAnswer(entities, query, declarations)).toEqual(found);
      }
  });

  it('report which index is missing if the schema declares none', async () => {
    const store = openStore(databases.freshUrl(), { timeoutMs: 60_000, log });
    onTestFinished(() => store.close());
    await store.open();
    await store.claim(claimOf(1));
    const where = [{ kind: 'value', property: 'place', operator: '=', values: ['1Rome'] }] as const;
    const query = { kind: 'count-indexed', type: 'Photo', within: null, where } as const;
    expect((await store.read({ keys: [], queries: [query], mutations: [] })).results).toEqual([
      { kind: 'index-missing', property: 'place' },
    ]);
  });
});
