// Goal: a search finds the same entities as a scan of all of them, page by page, on every database, even if they are older than its index.
// Method: random names made of few parts, and queries made of the same parts with typing errors. STORE_SEED repeats a run.
import * as fc from 'fast-check';
import { sql } from 'kysely';
import { expect, it, onTestFinished } from 'vitest';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { FindCountQuery, FindQuery, SearchedType } from '#server/graph/query/word-search.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { foundAnswer } from '#server/graph/testing/found-answer.ts';
import { statementOf } from '#server/store/engine.ts';
import { engineAt, openStore } from '#server/store/open-store.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';

const seed = Number(process.env['STORE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`STORE_SEED=${seed}`);
const log = { info: () => undefined, warn: () => undefined };
const declared = { kind: 'String', required: false, defaultValue: undefined, isSearched: true } as const;
const properties = [
  { ...declared, name: 'title', list: false },
  { ...declared, name: 'tags', list: true },
];

const names = [
  'Anna',
  'Annabel',
  'Hanna',
  'Ann',
  'Müller',
  'Mueller',
  'Muller',
  'Jürgen',
  'Juergen',
  'O’Brien',
  '山田太郎',
  '太郎',
  '1234',
  '#boat',
  '＃Boat!',
  '(#boathouse)',
  'to @ann.lee.',
  'ann@boat',
  '@ann’s',
];
const slips = [
  'anna',
  'anan',
  'hana',
  'muler',
  'müller',
  'jürgen müller',
  'obrein',
  '太郎',
  '郎',
  'a',
  'm',
  '1243',
  '#boat',
  '#boa müller',
  '@ann',
  '@Ann.Lee',
  'boat #boat',
  'ann ann anna',
  '',
];
const text = fc.array(fc.constantFrom(...names), { minLength: 1, maxLength: 3 }).map((parts) => parts.join(' '));
const queries = fc.array(fc.oneof(text, fc.constantFrom(...slips)), { minLength: 8, maxLength: 8 });
const photos = fc.array(fc.record({ title: text, tags: fc.array(text, { maxLength: 2 }) }), {
  minLength: 1,
  maxLength: 40,
  size: 'max',
});

function entityOf(properties: Entity['properties'], position: number): Entity {
  const dates = { createdAt: 1, updatedAt: 1, version: 1 as LogIndex, deletingKey: null };
  return { id: (position + 1) as EntityId, type: 'Photo', properties, ...dates };
}

async function ask(store: GraphStore, query: FindQuery | FindCountQuery) {
  return (await store.read({ keys: [], queries: [query], mutations: [] })).results[0];
}

/** Compares the whole list, its length, and its pages. */
async function check(
  store: GraphStore,
  { entities, searched, asked }: { entities: readonly Entity[]; searched: readonly SearchedType[]; asked: string },
): Promise<void> {
  const ofPosts = searched.some((each) => each.ofPosts);
  for (const isNear of [false, true]) {
    const all: FindQuery = { kind: 'find', type: 'Photo', text: asked, isNear, ofPosts, after: null, length: 100 };
    const expected = foundAnswer(entities, all, searched);
    expect(await ask(store, all), JSON.stringify(all)).toEqual(expected);
    const count: FindCountQuery = { kind: 'count-found', type: 'Photo', text: asked, isNear, ofPosts };
    expect(await ask(store, count)).toEqual(foundAnswer(entities, count, searched));
    if (expected.kind !== 'found') throw new Error('places answer a search');
    for (const after of expected.places) {
      const page = { ...all, after, length: 2 };
      expect(await ask(store, page), JSON.stringify(page)).toEqual(foundAnswer(entities, page, searched));
    }
  }
}

await describeEveryStore('a search by words', (databases) => {
  const open = async (url: string, options: object): Promise<GraphStore> => {
    const store = openStore(url, { timeoutMs: 60_000, log, ...options });
    onTestFinished(() => store.close());
    await store.open();
    return store;
  };

  it('finds a mention that version 0.2.1 has stored with its apostrophe', async () => {
    const url = databases.freshUrl();
    const searched = [{ type: 'Photo', properties, ofPosts: true }];
    const entity = entityOf({ title: 'By @ada’s #boat' }, 0);
    const older = await open(url, { searched });
    await older.claim(claimOf(1));
    const entries = [entryWith(1, [{ kind: 'entity-put', created: true, entity }])];
    await older.materialize({ ...claimOf(1), after: 0 as LogIndex, entries });
    await older.close();
    const engine = engineAt(url, { timeoutMs: 60_000, log });
    await engine.open();
    const [first, ...last] = [
      sql`update entity_word set word = ${'@adaʼs@'} where word = ${'@ada@'}`,
      // That version has recorded none of today's migrations.
      sql`delete from migration`,
    ].map((query) => statementOf(engine.db, query));
    expect(await engine.write({ first: first ?? expect.fail(), rows: [], last })).not.toBeNull();
    await engine.close();
    const store = await open(url, { searched });
    await store.claim(claimOf(2));
    const count = (text: string) =>
      ask(store, { kind: 'count-found', type: 'Photo', text, isNear: false, ofPosts: true });
    const one = { kind: 'number', value: 1 };
    await expect.poll(() => count('@ada')).toEqual(one);
    expect([await count('#boat'), await count('by'), await count('@adaʼs')]).toEqual([one, one, { ...one, value: 0 }]);
  });

  it.each([false, true])('finds the same as a scan of all entities; of posts: %s', async (ofPosts) => {
    const searched = [{ type: 'Photo', properties, ofPosts }];
    await fc.assert(
      fc.property(photos, queries, fc.nat(40), async (made, asked, cut) => {
        const entities = made.map(entityOf);
        const entries = entities.map((entity, nth) => {
          const effect: Effect = { kind: 'entity-put', created: true, entity };
          return entryWith(nth + 1, [effect]);
        });
        const url = databases.freshUrl();
        // The first entries are written by a node without searchable properties in its schema.
        const older = await open(url, {});
        await older.claim(claimOf(1));
        const before = entries.slice(0, cut);
        if (before.length > 0) await older.materialize({ ...claimOf(1), after: 0 as LogIndex, entries: before });
        await older.close();
        const store = await open(url, { searched });
        await store.claim(claimOf(2));
        const rest = entries.slice(cut);
        if (rest.length > 0)
          await store.materialize({ ...claimOf(2), after: before.length as LogIndex, entries: rest });
        const probe: FindCountQuery = { kind: 'count-found', type: 'Photo', text: 'a', isNear: false };
        await waitFor('the words of all entities', async () => (await ask(store, probe))?.kind === 'number');
        for (const each of asked) await check(store, { entities, searched, asked: each });
        await store.close();
      }),
      // Failing examples are not reduced. That would take minutes, since each example creates a database.
      { numRuns: scaled(4), seed, endOnFailure: true },
    );
  });
});
