// Goal: the cost of a page depends neither on the length of its list nor on its position in it. Method: the server counts the rows that it
// reads for pages of lists in which thousands of entries have the same word, value or time.
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { idsIn, type StoreQuery } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { Condition, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, indexedProperties, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { openStore } from '#server/store/open-store.ts';
import { entryWith, friendPut, userPut } from '#tests/support/graphs/store-entries.ts';
import { privateDatabaseServer } from '#tests/support/services/private-database.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { claimOf } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

/** With 20,000, MariaDB does not yet choose all of its bad plans. */
const users = 60_000;
const length = 20;
const rowsReadMax = 10 * length;
/** The middle user has so many friends, which the database sorts for a page. */
const few = 1_000;
const withSeveralWords = 14_000;
const tables = ['entity', 'entity_key', 'entity_value', 'entity_word', 'counted_word', 'association'];
const type = 'User';
const [owner, middle] = [1 as EntityId, (users / 2) as EntityId];
const property = { list: false, required: false, defaultValue: undefined };
const name = { ...property, name: 'name', kind: 'String', isSearched: true } as const;
const level = { ...property, name: 'level', kind: 'Int', isIndexed: true } as const;
const value = indexValue(level, 0);

/** Long texts, of which every fourth has the word `heron`. */
const guides = { count: 100, words: 500 };
const guideIds = Array.from({ length: guides.count }, (_, nth) => (users + 1 + nth) as EntityId);

function guidePut(id: EntityId): Effect {
  const words = Array.from({ length: guides.words }, (_, nth) => `w${nth}`);
  const properties = { name: `${words.join(' ')} ${id % 4 === 0 ? 'heron' : ''}` };
  const stamps = { createdAt: 1, updatedAt: 1, version: 1 as LogIndex, deletingKey: null };
  return { kind: 'entity-put', created: true, entity: { id, type: 'Guide', properties, ...stamps } };
}

function effectsOf(id: EntityId): readonly Effect[] {
  // A plan that goes through all users by id reads many others before the first match, in either direction.
  const isMatch = Math.abs(id - middle) < users / 4;
  const other = id <= withSeveralWords ? 'cyd dee eve fay' : 'bob';
  const user = { handle: `u${id}`, name: isMatch ? 'ann' : other, level: isMatch ? 0 : 1 };
  const ofMiddle = id > users - few ? [friendPut(middle, id, 5), friendPut(id, middle, 5)] : [];
  return [userPut(id, user), { kind: 'key-put', type, key: user.handle, id }, friendPut(owner, id, 5), ...ofMiddle];
}

const found = { kind: 'find', type, text: 'ann', isNear: false, after: null, length } as const;
const atWord = { by: 0, word: 'ann', id: middle };
const listed = { kind: 'indexed', type, within: null, where: [], order: null, after: null, length } as const;
const ofLevel = [{ kind: 'value', property: 'level', operator: '=', values: [value] }] as const;
const edges = { kind: 'page', from: owner, type: 'friend', since: null, until: null, length } as const;

const pagesIn = (isDescending: boolean): Readonly<Record<string, StoreQuery>> => {
  const isOldestFirst = !isDescending;
  const sorted = { ...listed, order: { property: 'level', isDescending } };
  const byId = { ...listed, isOldestFirst, after: { value: null, id: middle } };
  const search = { ...found, ofPosts: isDescending };
  return {
    'the first page of a search': search,
    'a later page of a search': { ...search, after: { ...atWord, stage: isDescending ? 'words' : 'beginnings' } },
    'a later page of a search by a beginning': { ...search, text: 'an', after: { ...atWord, stage: 'beginnings' } },
    'the first page of a sorted list': sorted,
    'a later page of a sorted list': { ...sorted, after: { value, id: middle } },
    'the first page of one value, sorted by it': { ...sorted, where: ofLevel },
    'a later page of one value, sorted by it': { ...sorted, where: ofLevel, after: { value, id: middle } },
    'the first page of one value': { ...listed, isOldestFirst, where: ofLevel },
    'a later page of one value': { ...byId, where: ofLevel },
    'a later page of a type': byId,
    'the first page of associations': { ...edges, isOldestFirst, after: null },
    // With different times, MySQL sorts the newer ones for an ascending page: see docs/reference/queries.md.
    'a later page of associations with the same time': { ...edges, isOldestFirst, after: { time: 5, to: middle } },
  };
};

const otherPages: Readonly<Record<string, StoreQuery>> = {
  'older entities': { kind: 'entities-of-type', type, before: middle, length },
  'random entities': { kind: 'random', type, seed: 0.5, length },
  'the first page of all lists': { kind: 'lists-page', after: null, length },
  'a later page of all lists': { kind: 'lists-page', after: { from: middle, type: 'friend' }, length },
  'a page of all lists that begins within an entity': { kind: 'lists-page', after: { from: owner, type: 'g' }, length },
  'a later page of keys': {
    kind: 'table-page',
    table: 'keys',
    after: { type, key: 'u3', id: middle, count: 0 },
    length,
  },
};

const friendOf = (id: EntityId): Condition => {
  return { kind: 'associated', association: 'friend', inverse: 'friend', type, where: [{ kind: 'ids', ids: [id] }] };
};
const byLevel = { property: 'level', isDescending: true };
const pagesOfFew: Readonly<Record<string, IndexedQuery>> = {
  'a sorted list of an entity': { ...listed, within: { from: middle, association: 'friend' }, order: byLevel },
  'a filtered list of an entity': {
    ...listed,
    within: { from: middle, association: 'friend' },
    order: listOrder,
    where: [{ kind: 'value', property: 'level', operator: '>', values: [value] }],
  },
  'a condition on associations': { ...listed, where: [friendOf(middle)] },
  'a condition on associations, sorted': { ...listed, where: [friendOf(middle)], order: byLevel },
};

// The counters are those of the whole server, so nobody else may use it.
const service = await privateDatabaseServer({ flushLogAtCommit: 0 });
const missing = { kind: 'none', reason: 'no mariadbd or mysqld' } as const;

describeWithService<DatabaseService>('the rows that a page reads', service ?? missing, (database) => {
  let store: GraphStore;
  let server: Connection;
  const read = async (query: StoreQuery) =>
    (await store.read({ keys: [], queries: [query], mutations: [] })).results[0];

  beforeAll(async () => {
    const url = database.freshUrl();
    const entities = new Map([[type, { type, key: null, properties: new Map([['level', level]]) }]]);
    store = openStore(url, {
      timeoutMs: 60_000,
      log: { info: () => {}, warn: () => {} },
      indexes: indexedProperties({ entities }),
      searched: [
        { type, properties: [name] },
        { type: 'Guide', properties: [name], isRanked: true },
      ],
    });
    await store.open();
    await store.claim(claimOf(1));
    // The store ends other sessions that use its schema.
    server = await connectToMysql(new URL('/', url).href);
    const schema = new URL(url).pathname.slice(1);
    // Building an index reads rows too.
    await waitFor('the indexes', async () => {
      const [unfinished] = await server.query<RowDataPacket[]>(`select 1 from ${schema}.migration where place >= 0`);
      return unfinished.length === 0;
    });
    const effects = Array.from({ length: users }, (_, nth) => effectsOf((nth + 1) as EntityId)).flat();
    await store.materialize({
      ...claimOf(1),
      after: 0 as LogIndex,
      entries: [entryWith(1, [...effects, ...guideIds.map(guidePut)])],
    });
    for (const table of tables) await server.query(`analyze table ${schema}.${table}`);
  }, 160_000);

  afterAll(async () => {
    await server.end();
    await store.close();
  });

  async function rowsReadSoFar(): Promise<number> {
    const [rows] = await server.query<RowDataPacket[]>(
      "show global status where variable_name like 'Handler_read%' or variable_name = 'Handler_icp_attempts'",
    );
    return rows.reduce((sum, row) => sum + Number(row['Value']), 0);
  }

  async function rowsReadBy(query: StoreQuery): Promise<number> {
    // Reading the counters counts too.
    const [first, before] = [await rowsReadSoFar(), await rowsReadSoFar()];
    const result = (await read(query)) ?? expect.fail('no result');
    const rowsRead = (await rowsReadSoFar()) - before - (before - first);
    expect(result.kind === 'rows' ? result.rows : idsIn(result)).toHaveLength(length);
    expect(rowsRead).toBeGreaterThanOrEqual(length);
    return rowsRead;
  }

  describe.each([
    ['ascending', pagesIn(false)],
    ['descending', pagesIn(true)],
    ['in one direction', otherPages],
  ])('%s', (_direction, pages) => {
    test.each(Object.entries(pages))('%s', async (_what, query) => {
      expect(await rowsReadBy(query)).toBeLessThanOrEqual(rowsReadMax);
    });
  });

  test.each([null, { value: indexValue(edgeTime, 5), id: middle }])(
    'a long list with a condition is read in its order after %o',
    async (after) => {
      const [within, where] = [{ from: owner, association: 'friend' }, [{ ...ofLevel[0], operator: '>=' }]] as const;
      // Up to 5,001 rows of the list and of the condition are counted first, and each of them is read twice.
      expect(await rowsReadBy({ ...listed, within, where, order: listOrder, after })).toBeLessThanOrEqual(users / 2);
    },
  );

  test('short lists of several types are found by their keys', async () => {
    const keys = ['friend', 'enemy'].flatMap((each) =>
      Array.from(
        { length },
        (_, nth) =>
          ({ kind: 'list', from: (users - 40 * nth) as EntityId, type: each, length: 1, isShort: true }) as const,
      ),
    );
    const before = await rowsReadSoFar();
    await store.read({ keys, queries: [], mutations: [] });
    expect((await rowsReadSoFar()) - before).toBeLessThan(few);
  });

  test('a search for several words reads only the words of its candidates', async () => {
    expect(await rowsReadBy({ ...found, text: 'cyd dee eve fay' })).toBeLessThanOrEqual(30 * withSeveralWords);
  });

  test.each([
    { ...found, text: 'heron' },
    { ...found, text: 'hreon', isNear: true },
    { ...found, text: 'her', kind: 'rank' },
  ] as const)('a search among few long texts does not read all their words: $kind $text', async (query) => {
    const rowsRead = await rowsReadBy({ ...query, type: 'Guide', where: [{ kind: 'ids', ids: guideIds }] });
    // A match with a typing error is checked for the exact word, and for other errors.
    expect(rowsRead).toBeLessThan((guides.count * guides.words) / (query.isNear ? 1.5 : 10));
  });

  test.each(Object.entries(pagesOfFew))('rules are checked only until the page is full: %s', async (_what, query) => {
    const underDenials = (...ids: readonly EntityId[]): Promise<number> => {
      const denials = ids.map((id): Condition => ({ kind: 'not', where: [friendOf(id)] }));
      return rowsReadBy({ ...query, where: [...query.where, ...denials], ruleConditions: ids.length });
    };
    const ofSecondDenial = (await underDenials(owner, 2 as EntityId)) - (await underDenials(owner));
    expect(ofSecondDenial).toBeLessThanOrEqual(rowsReadMax);
  });
});
