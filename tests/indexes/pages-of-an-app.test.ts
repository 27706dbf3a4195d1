// Goal: with a whole cache, the lists of an app are right under rules and need no SQL. Method: all pages of each list, before and after changes.
import { expect, test, vi } from 'vitest';
import { CachedIndexes } from '#server/cache/indexes/cached-indexes.ts';
import { StoreReads } from '#server/cluster/leader/store-reads.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { prefixLengthMax } from '#server/gateway/context/edges-after.ts';
import { fileLease } from '#server/modules/files/stored-files.ts';
import { waitFor } from '#tests/support/wait.ts';

const schema = `
type Library @entity(key: "name") @access(read: ["everybody"]) {
  name: String!
  shelves: [Shelf!]! @association(type: "has", inverse: "in")
  books: [Book!]! @through(paths: ["shelves.books"])
}
type Shelf @entity(key: "name") @access(read: ["everybody"]) {
  name: String!
  library: Library @association(type: "in", inverse: "has")
  books: [Book!]! @association(type: "holds", inverse: "on")
  same: [Book!]! @through(paths: ["books"])
}
type Book @entity @access(read: ["everybody"], where: { isHidden: { eq: false } }) {
  title: String! @search
  pages: Int! @index
  isLent: Boolean! @index
  isHidden: Boolean! @index
  shelf: Shelf @association(type: "on", inverse: "holds")
}`;

const bookOf = (nth: number, turn: number) => ({
  title: `Volume ${nth}`,
  pages: (nth * (7 + turn)) % 11,
  isLent: (nth + turn) % 3 === 0,
  isHidden: (nth + turn) % 5 === 0,
});
type Book = ReturnType<typeof bookOf> & { readonly nth: number };

const onFirst = (books: readonly Book[]) => books.filter(({ nth }) => nth % 2 === 0);
const lent = (books: readonly Book[]) => books.filter(({ isLent }) => isLent);
const longest = (books: readonly Book[]) => books.toSorted((one, other) => other.pages - one.pages);
const [byPages, isLent] = ['orderBy: { pages: DESC }', 'where: { isLent: { eq: true } }'];

/** The owner of a list, the list, and what it makes of all visible books, newest first. */
const lists: readonly (readonly [string, string, (books: readonly Book[]) => readonly Book[]])[] = [
  ['', 'books(', (books) => books],
  ['', `books(${byPages} ${isLent}`, (books) => longest(lent(books))],
  ['', 'searchBooks(text: "volume"', (books) => books.toReversed()],
  ['shelf(name: "a")', `books(${byPages}`, (books) => longest(onFirst(books))],
  ['shelf(name: "a")', `same(${isLent}`, (books) => lent(onFirst(books))],
  ['shelf(name: "a")', `same(${isLent} until: "2000-01-01T00:00:00Z"`, () => []],
  ['library(name: "l")', `books(${byPages} since: "2000-01-01T00:00:00Z"`, longest],
  ['library(name: "l")', `books(${byPages} ${isLent}`, (books) => longest(lent(books))],
];

interface Answer {
  readonly owner?: Answer;
  readonly list: {
    readonly totalCount: number;
    readonly nodes: readonly { readonly title: string }[];
    readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string };
  };
}

const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
const numbers = Array.from({ length: 120 }, (_, nth) => nth);

function fillShelves(graph: Graph) {
  return graph.mutate<{ batch: { ids: string[] } }>(batch, {
    operations: [
      { createLibrary: { name: 'l' } },
      ...['a', 'b'].map((name) => ({ createShelf: { name, library: '#0' } })),
      ...numbers.map((nth) => ({ createBook: { ...bookOf(nth, 0), shelf: `#${1 + (nth % 2)}` } })),
    ],
  });
}

async function metric({ url }: Graph, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text();
  return Number(new RegExp(`^instaface_${name}\\S* (\\d+)`, 'm').exec(text)?.[1]);
}

test('sorted, filtered and searched lists come from memory', async () => {
  using read = vi.spyOn(StoreReads.prototype, 'read');
  // The leader looks for unused pictures at times of its own.
  const reads = () =>
    read.mock.calls.map((call) => JSON.stringify(call)).filter((text) => !text.includes(fileLease.type));
  await using graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  const asVisitor = async (query: string, after: string | null): Promise<Answer> => {
    const { data, errors } = await graph.execute<Answer>(query, { after }, { subject: null });
    return data ?? expect.unreachable(JSON.stringify(errors));
  };
  const made = await fillShelves(graph);
  await waitFor(
    'a whole cache',
    async () => (await metric(graph, 'cache_whole')) > 0 && (await metric(graph, 'cache_loading')) === 0,
  );
  expect(reads(), 'those of the preload').not.toEqual([]);
  for (const turn of [0, 1]) {
    const operations = numbers.map((nth) => ({ updateBook: { id: made.batch.ids[3 + nth], ...bookOf(nth, turn) } }));
    await graph.mutate(batch, { operations });
    const visible = numbers.map((nth) => ({ ...bookOf(nth, turn), nth })).filter(({ isHidden }) => !isHidden);
    read.mockClear();
    for (const [owner, field, expectedOf] of lists) {
      const list = `list: ${field} first: 7 after: $after) { totalCount nodes { title } pageInfo { hasNextPage endCursor } }`;
      const query = `query ($after: String) { ${owner === '' ? list : `owner: ${owner} { ${list} }`} }`;
      const expected = expectedOf(visible.toReversed()).map(({ title }) => title);
      const titles: string[] = [];
      for (let after: string | null = null, hasNext = true; hasNext && titles.length <= numbers.length;) {
        const data: Answer = await asVisitor(query, after);
        const { totalCount, nodes, pageInfo } = (data.owner ?? data).list;
        expect(totalCount, query).toBe(expected.length);
        titles.push(...nodes.map(({ title }) => title));
        [after, hasNext] = [pageInfo.endCursor, pageInfo.hasNextPage];
      }
      expect(titles, query).toEqual(expected);
    }
    // On a slow machine, the database may answer while an index is built.
    if (turn > 0) expect(reads()).toEqual([]);
  }
  expect(await metric(graph, 'cache_index_bytes')).toBeGreaterThan(0);
});

test('pages far from the head of a cached list come from memory', async () => {
  await using graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  const shelf = (await fillShelves(graph)).batch.ids[1];
  const operations = Array.from({ length: 250 }, () => ({ createBook: { ...bookOf(1, 0), shelf } }));
  for (let added = 0; added < prefixLengthMax; added += operations.length) await graph.mutate(batch, { operations });
  await waitFor('a whole cache', async () => (await metric(graph, 'cache_whole')) > 0);
  const page = async (range: string) => {
    const query = `{ owner: shelf(name: "a") { list: books(${range}) { nodes { title } pageInfo { endCursor } } } }`;
    const { data, extensions } = await graph.execute<Answer>(query);
    expect(extensions).toMatchObject({ instaface: { databaseFetches: 0 } });
    return data?.owner?.list ?? expect.unreachable();
  };
  const end = await page('last: 1');
  const before = await page(`last: 1, before: "${end.pageInfo.endCursor}"`);
  expect([...before.nodes, ...end.nodes]).toEqual([{ title: 'Volume 2' }, { title: 'Volume 0' }]);
  expect(await page(`first: 5, after: "${before.pageInfo.endCursor}"`)).toEqual(end);
});

test('without a whole cache, a sorted path gets its index at the first read, which loads all entries anyway', async () => {
  const env = { INSTAFACE_PRELOAD_PERCENT: '0' };
  await using graph = await startPatiently({ schema, memory: true, social: false, port: 0, env });
  using begin = vi.spyOn(CachedIndexes.prototype, 'begin');
  const indexedLists = () => begin.mock.calls.filter(([{ scope }]) => scope.kind === 'list');
  await fillShelves(graph);
  expect(await metric(graph, 'cache_whole')).toBe(0);
  await graph.query(`{ shelf(name: "a") { same(${isLent} first: 2) { nodes { title } } } }`);
  expect(indexedLists()).toHaveLength(0);
  await graph.query(`{ shelf(name: "a") { same(${byPages} first: 2) { nodes { title } } } }`);
  expect(indexedLists()).toHaveLength(1);
});
