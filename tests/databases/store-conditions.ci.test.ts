// Goal: conditions within others, on associated entities and on times, several orders, groups and searches with conditions give the same results as a
// scan of all entities. Method: random graphs and queries on every database. STORE_SEED repeats a run.
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { AssociationDeclaration, EntityDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import {
  ordersOf,
  type Condition,
  type Conditions,
  type IndexedQuery,
  type IndexOrder,
  reversed,
} from '#server/graph/query/indexed-query.ts';
import {
  edgeTime,
  entityTimes,
  indexedProperties,
  indexValue,
  listOrder,
  sortForm,
  valueForm,
} from '#server/graph/query/property-indexes.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { indexedValue, Scan, type ScannedGraph } from '#server/graph/query/scan.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { foundAnswer } from '#server/graph/testing/found-answer.ts';
import { indexedAnswer, unmetered } from '#server/graph/testing/indexed-answer.ts';
import { searchedTypes, type FindQuery } from '#server/graph/query/word-search.ts';
import { memoryDatabaseUrl, openStore } from '#server/store/open-store.ts';
import { MemoryEngine } from '#server/store/sqlite/sqlite-engine.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryPrivateStore, withStore } from '#tests/support/services/test-databases.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';

const seed = Number(process.env['STORE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`STORE_SEED=${seed}`);
const log = { info: () => undefined, warn: () => undefined };

const property = (name: string, kind: PropertyDeclaration['kind'], isSearched = false): PropertyDeclaration => {
  return { name, kind, list: false, required: false, defaultValue: undefined, isIndexed: true, isSearched };
};
const name = property('name', 'String', true);
const state = { ...property('state', 'String'), values: ['NEW', 'USED'] };
const price = property('price', 'Float');
const city = property('city', 'String');
const tool: EntityDeclaration = {
  type: 'Tool',
  key: null,
  properties: new Map([name, state, price].map((each) => [each.name, each])),
};
const person: EntityDeclaration = { type: 'Person', key: null, properties: new Map([['city', city]]) };
const edge = { fromType: 'Tool', toType: 'Person', inverse: 'owns', type: 'ownedby', single: true };
const back = { fromType: 'Person', toType: 'Tool', inverse: 'ownedby', type: 'owns', single: false };
const declarations = {
  entities: new Map([tool, person].map((each) => [each.type, each])),
  associations: new Map<string, AssociationDeclaration>([edge, back].map((each) => [each.type, each])),
};
const indexes = indexedProperties(declarations);
const searched = searchedTypes(declarations);

const names = [undefined, 'Kreissäge', 'Säge', 'Akkuschrauber', 'akku säge', 'Hammer'];
const cities = [undefined, 'Ulm', 'Rome'];
const prices = [undefined, -1.5, 0, 2, 1_000];
const people = 4;
const personId = (number: number): EntityId => (number + 1) as EntityId;

const toolsMade = fc.array(
  fc.record({
    name: fc.constantFrom(...names),
    state: fc.constantFrom(undefined, 'NEW', 'USED'),
    price: fc.constantFrom(...prices),
    owner: fc.option(fc.nat({ max: people - 1 })),
    updatedAt: fc.integer({ min: 1, max: 5 }),
  }),
  { minLength: 1, maxLength: 40, size: 'max' },
);
const citiesMade = fc.array(fc.constantFrom(...cities), { minLength: people, maxLength: people });

const is = (of: PropertyDeclaration, operator: '=' | '<' | '>', value: string | number | undefined): Condition => {
  const form = operator === '=' ? valueForm(of) : sortForm(of);
  return { kind: 'value', property: form.key, operator, values: [form.valueOf(value)] };
};
/** The owner has a tool in this state. `newest`: it must be the newest one. */
const ownerHas = (value: string, newest?: 1): Condition => {
  const owns = {
    kind: 'associated',
    association: 'owns',
    inverse: 'ownedby',
    type: 'Tool',
    ...(newest && { newest }),
  } as const;
  const where = [{ ...owns, where: [is(state, '=', value)] }];
  return { kind: 'associated', association: 'ownedby', inverse: 'owns', type: 'Person', where, newest: 1 };
};
const operators = fc.constantFrom('=' as const, '<' as const, '>' as const);
const ofPeople = fc.array(
  fc.tuple(operators, fc.constantFrom(...cities)).map(([operator, value]) => is(city, operator, value)),
  { maxLength: 2 },
);
const time = fc.option(fc.nat({ max: 7 }), { freq: 3 });
const inTime = fc.tuple(time, time).map(([since, until]): Condition => ({ kind: 'time', since, until }));
const { conditions } = fc.letrec<{ condition: Condition; conditions: Conditions }>((tie) => ({
  // Without `size`, most inner lists would be empty.
  conditions: fc.array(tie('condition'), { maxLength: 3, size: 'max', depthIdentifier: 'conditions' }),
  condition: fc.oneof(
    { depthSize: 'small', depthIdentifier: 'conditions' },
    fc.tuple(operators, fc.constantFrom(...names)).map(([operator, value]) => is(name, operator, value)),
    fc.constantFrom('NEW', 'USED', undefined).map((value) => is(state, '=', value)),
    fc.tuple(operators, fc.constantFrom(...prices)).map(([operator, value]) => is(price, operator, value)),
    fc
      .tuple(operators, fc.integer({ min: 1, max: 5 }))
      .map(([operator, at]) => is(entityTimes.updatedAt, operator, at)),
    fc.constantFrom('sage', 'kku', 'a', '1').map((part): Condition => {
      return { kind: 'value', property: sortForm(name).key, operator: 'contains', values: [part] };
    }),
    fc
      .array(fc.integer({ min: 1, max: 40 }))
      .map((ids): Condition => ({ kind: 'ids', ids: ids.map((id) => (id * 10) as EntityId) })),
    inTime,
    fc.constantFrom('säge', 'sage akku', 'schraub', 'hamer', 'ham', '').map((text): Condition => {
      return { kind: 'words', type: 'Tool', text, isRanked: false };
    }),
    fc.tuple(fc.oneof(ofPeople, fc.tuple(inTime)), fc.constantFrom('owns', null)).map(([where, inverse]): Condition => {
      return { kind: 'associated', association: 'ownedby', inverse, type: 'Person', where };
    }),
    fc.constantFrom<Condition>({ kind: 'type', type: 'Tool' }, { kind: 'type', type: 'Person' }, { kind: 'deleting' }),
    fc.tuple(fc.constantFrom('NEW', 'USED'), fc.constantFrom(1, undefined)).map((drawn) => ownerHas(...drawn)),
    fc.array(tie('conditions'), { maxLength: 3 }).map((of): Condition => ({ kind: 'any', of })),
    tie('conditions').map((where): Condition => ({ kind: 'not', where })),
  ),
}));
const direction = { isDescending: fc.boolean(), isMissingGreatest: fc.boolean() };
const byOwner = fc
  .tuple(ofPeople, fc.array(fc.constant(is(state, '=', 'NEW')), { maxLength: 1 }))
  .map(([where, own]) => {
    const end = {
      kind: 'associated',
      association: 'ownedby',
      inverse: 'owns',
      type: 'Person',
      newest: 1,
      where,
    } as const;
    return { association: 'ownedby', when: [...own, end] };
  });
const orders = fc.uniqueArray(
  fc.record({
    property: fc.constantFrom(...[name, state, price, entityTimes.createdAt].map((each) => sortForm(each).key)),
    ...direction,
  }),
  { maxLength: 3, selector: (order) => order.property },
);
const queries = fc.array(
  fc.record({
    where: fc.oneof(
      { arbitrary: conditions, weight: 4 },
      fc.tuple(inTime, conditions).map((parts) => parts.flat()),
    ),
    orders,
    within: fc.option(fc.constantFrom(0, 1)),
    by: fc.uniqueArray(fc.oneof(fc.constantFrom('state', 'name'), byOwner), { maxLength: 2 }),
    ranking: fc.option(fc.record({ sumOf: fc.constantFrom(null, 'price'), ...direction }), { freq: 3 }),
    of: fc.constantFrom(null, 'price', '@updated'),
    text: fc.constantFrom('säge', 'akku', 'sage akku', 'schraub', 'hamer', 'ham'),
  }),
  { minLength: 10, maxLength: 30, size: 'max' },
);

type Made = typeof toolsMade extends fc.Arbitrary<infer Value> ? Value : never;

/** The entries of the log that make this graph, and the graph itself. */
function play(made: Made, citiesOfPeople: readonly (string | undefined)[]) {
  const version = 1 as LogIndex;
  const entityOf = (id: EntityId, type: string, properties: object, updatedAt = 1): Entity => {
    const given = Object.entries(properties).filter(([, value]) => value !== undefined);
    return {
      id,
      type,
      properties: Object.fromEntries(given),
      createdAt: id % 3,
      updatedAt,
      version,
      deletingKey: id % 7 === 3 ? 'a deletion' : null,
    };
  };
  const owners = citiesOfPeople.map((value, number) => entityOf(personId(number), 'Person', { city: value }));
  const tools = made.map(({ updatedAt, ...given }, position) => {
    const properties = { name: given.name, state: given.state, price: given.price };
    return entityOf(((position + 1) * 10) as EntityId, 'Tool', properties, updatedAt);
  });
  const edges = made.flatMap(({ owner }, position): Association[] => {
    const id = tools[position]?.id;
    if (owner === null || id === undefined) return [];
    const rest = { time: position % 7, properties: {}, version };
    const [from, to] = [id, personId(owner)];
    return [
      { from, type: 'ownedby', to, ...rest },
      { from: to, type: 'owns', to: from, ...rest },
    ];
  });
  const entities = [...owners, ...tools];
  const effects: Effect[] = [
    ...entities.map((entity): Effect => ({ kind: 'entity-put', created: true, entity })),
    ...edges.map((association): Effect => ({ kind: 'association-put', association })),
  ];
  const lists = Map.groupBy(edges.toSorted(comparePositions), ({ from, type }) => `${from} ${type}`);
  const listOf = (from: EntityId, type: string) => lists.get(`${from} ${type}`) ?? [];
  const byId = new Map(entities.map((entity) => [entity.id, entity]));
  const resultsOf = oncePer((_condition: Condition) => new Map<EntityId | string, boolean | undefined>());
  const graph: ScannedGraph = {
    ...unmetered,
    once: (condition, part, search) =>
      resultsOf(condition).get(part) ?? resultsOf(condition).set(part, search()).get(part),
    entity: (id) => byId.get(id) ?? null,
    association: (from, type, to) => listOf(from, type).find((edge) => edge.to === to) ?? null,
    list: (from, type) => ({ edges: listOf(from, type), complete: true }),
    newest: (from, type) => listOf(from, type)[0]?.to ?? null,
  };
  return { entities, graph, listOf, entry: entryWith(1, effects) };
}

async function ask(store: GraphStore, query: StoreQuery): Promise<StoreResult | undefined> {
  return (await store.read({ keys: [], queries: [query], mutations: [] })).results[0];
}

await describeEveryPrivateStore('a store', (databases) => {
  it('answers queries like a scan of all entities', { timeout: 240_000 }, async () => {
    await fc.assert(
      fc.property(toolsMade, citiesMade, queries, async (made, citiesOfPeople, asked) => {
        const { entities, graph, listOf, entry } = play(made, citiesOfPeople);
        const store = openStore(databases.freshUrl(), { timeoutMs: 10_000, log, indexes, searched });
        onTestFinished(() => store.close());
        await store.open();
        await store.claim(claimOf(1));
        await store.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: [entry] });
        const associationTo = ({ from, association }: { from: EntityId; association: string }, id: EntityId) =>
          listOf(from, association).find(({ to }) => to === id) ?? null;
        const expected = (query: Parameters<typeof indexedAnswer>[1]): StoreResult =>
          indexedAnswer(entities, query, declarations, { associationTo, graph });
        for (const { where, orders: sorted, within: owner, by, of, ranking, text } of asked) {
          const within = owner === null ? null : { from: personId(owner), association: 'owns' };
          const order = sorted.length > 1 ? sorted : (sorted[0] ?? null);
          const type = 'Tool';
          const page: IndexedQuery = { kind: 'indexed', type, within, where, order, after: null, length: 5 };
          expect(await ask(store, page), JSON.stringify(page)).toEqual(expected(page));
          for (const entity of entities.filter((each) => each.type === type).slice(0, 4)) {
            const next = { ...page, after: positionOf(entity, ordersOf(page)) };
            expect(await ask(store, next), JSON.stringify(next)).toEqual(expected(next));
            if (order === null)
              expect(await ask(store, reversed(next)), JSON.stringify(next)).toEqual(expected(reversed(next)));
          }
          for (const edge of within === null ? [] : [null, ...listOf(within.from, 'owns').slice(2, 4)]) {
            const after = edge && { value: indexValue(edgeTime, edge.time), id: edge.to };
            const listed = { ...page, order: listOrder, after };
            for (const each of [listed, reversed(listed)])
              expect(await ask(store, each), JSON.stringify(each)).toEqual(expected(each));
          }
          const count = { kind: 'count-indexed', type, within, where } as const;
          if (where.length > 0) expect(await ask(store, count), JSON.stringify(count)).toEqual(expected(count));
          const groups = {
            kind: 'groups',
            type,
            within,
            where,
            by,
            of,
            ...(ranking && { order: ranking }),
            length: 3,
          } as const;
          expect(await ask(store, groups), JSON.stringify(groups)).toEqual(expected(groups));
          const scan = new Scan(declarations, graph);
          for (const isNear of [false, true]) {
            const find: FindQuery = {
              kind: 'find',
              type,
              text,
              isNear,
              hasParts: true,
              ...(of === null && { by: 0 }),
              where,
              after: null,
              length: 50,
            };
            const isAsked = (entity: Entity): boolean => scan.meets({ entity, edge: null }, where) === true;
            const found = (query: FindQuery) => foundAnswer(entities, query, searched, isAsked);
            expect(await ask(store, find), JSON.stringify(find)).toEqual(found(find));
          }
        }
        await store.close();
      }),
      { numRuns: scaled(4), seed, endOnFailure: true },
    );
  });

  it(
    'answers queries about many entities in a long read, and in a short one either alike or not at all',
    { timeout: 240_000 },
    async () => {
      const [drawn] = await fc.sample(fc.tuple(toolsMade, citiesMade, queries), { seed, numRuns: 1 });
      const [kinds = [], citiesOfPeople = [], asked = []] = drawn ?? [];
      // More than the database checks one by one. Only the oldest ones are new, so a page of these is at the end of the list.
      const made = Array.from({ length: 6_000 }, (_, nth) => kinds[nth % kinds.length] ?? [])
        .flat()
        .map((each, nth) => ({ ...each, state: nth < 3 ? ('NEW' as const) : ('USED' as const) }));
      const { entities, graph, entry } = play(made, citiesOfPeople);
      const used = is(state, '=', 'USED');
      const broad: readonly Conditions[] = [
        [],
        [used],
        [is(entityTimes.updatedAt, '>', 0)],
        [is(entityTimes.updatedAt, '>', 0), used],
        [{ kind: 'not', where: [used] }],
        // This exceeds the timeout if the database reads the whole list of the owner for each tool.
        [ownerHas('USED', 1), { kind: 'not', where: [ownerHas('NEW', 1)] }],
        // So does this, if the database searches that list again for each tool.
        [{ kind: 'not', where: [ownerHas('LOST')] }],
      ];
      await withStore(
        databases.freshUrl(),
        async (store) => {
          await store.claim(claimOf(1));
          await store.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: [entry] });
          const common = { type: 'Tool', within: null, length: 3 };
          const long = new Set<string>();
          for (const [nth, where] of [...broad, ...asked.slice(0, 5).map((each) => each.where)].entries())
            for (const query of [
              { kind: 'indexed', ...common, where, order: asked[nth]?.orders[0] ?? null, after: null },
              { kind: 'indexed', ...common, where, order: null, after: { value: null, id: 30_000 as EntityId } },
              { kind: 'count-indexed', ...common, where },
              ...[[], ['state'], ['name'], ['state', 'name']].map(
                (by) => ({ kind: 'groups', ...common, where, by, of: 'price' }) as const,
              ),
            ] as const) {
              const expected = indexedAnswer(entities, query, declarations, { graph });
              expect(await ask(store, query), JSON.stringify(query)).toEqual(expected);
              const [short] = (await store.read({ keys: [], queries: [query], mutations: [], isShort: true })).results;
              if (short?.kind === 'too-many') long.add(query.kind);
              else expect(short, JSON.stringify(query)).toEqual(expected);
            }
          expect([...long].toSorted()).toEqual(['count-indexed', 'groups', 'indexed']);
        },
        { indexes, searched, timeoutMs: 60_000 },
      );
    },
  );

  it('does not take a sum beyond the range of a number for 0', async () => {
    const made = [1.7e308, 1.7e308].map((price) => ({
      name: 'Säge',
      state: undefined,
      price,
      owner: null,
      updatedAt: 1,
    }));
    await withStore(
      databases.freshUrl(),
      async (store) => {
        await store.claim(claimOf(1));
        await store.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: [play(made, []).entry] });
        for (const by of [[], ['name']]) {
          const sum = await ask(store, {
            kind: 'groups',
            type: 'Tool',
            within: null,
            where: [],
            by,
            of: 'price',
            length: 1,
          });
          expect(sum).toMatchObject({ groups: [{ present: 2, sum: Number.POSITIVE_INFINITY }] });
        }
      },
      { indexes, searched },
    );
  });
});

it.each([1, 2, 3, 4])(
  'a page with several orders is of one moment if entities leave it before statement %i',
  async (nth) => {
    const made = [0, 2, 2, 2, 1_000, 1_000, 1_000].map((price) => ({
      name: 'Säge',
      state: undefined,
      price,
      owner: null,
      updatedAt: 1,
    }));
    const { entities, entry } = play(made, []);
    const order = [state, price, name].map((each) => ({ property: sortForm(each).key, isDescending: false }));
    const first = entities.find(({ type }) => type === 'Tool');
    const after = first === undefined ? null : positionOf(first, order);
    const query = { kind: 'indexed', type: 'Tool', within: null, where: [], order, after, length: 3 } as const;
    const leaving = entities.filter(({ properties }) => properties['price'] === 2);
    const removal = entryWith(
      2,
      leaving.map(({ id, type }): Effect => ({ kind: 'entity-removed', id, type })),
    );
    await withStore(
      memoryDatabaseUrl,
      async (store) => {
        await store.claim(claimOf(1));
        await store.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: [entry] });
        let reads = 0;
        const readOfMemory = Reflect.get(MemoryEngine.prototype, 'read');
        const spy = vi.spyOn(MemoryEngine.prototype, 'read').mockImplementation(async function (
          this: MemoryEngine,
          ...asked
        ) {
          if (++reads === nth) await store.materialize({ ...claimOf(1), after: 1 as LogIndex, entries: [removal] });
          return readOfMemory.apply(this, asked);
        });
        onTestFinished(() => spy.mockRestore());
        const answer = await ask(store, query);
        expect(reads).toBeGreaterThanOrEqual(nth);
        expect(answer).toEqual(
          indexedAnswer(
            entities.filter((each) => !leaving.includes(each)),
            query,
            declarations,
          ),
        );
      },
      { indexes, searched },
    );
  },
);

function positionOf(entity: Entity, sorted: readonly IndexOrder[]): IndexedQuery['after'] {
  const [first = null, ...others] = sorted.map(
    (order) => indexedValue(declarations, { entity, edge: null }, order, unmetered) ?? '',
  );
  return { value: others.length === 0 || first === null ? first : [first, ...others], id: entity.id };
}
