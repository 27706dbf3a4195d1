// Goal: `useLiveList` shows the beginning of any list without a gap or a duplicate, follows all of it, and drops nothing that is still there.
// Method: React without a browser, in StrictMode, against three nodes. Each render is recorded and checked. LIST_SEED repeats the changes.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { type Client, connect } from '#server/client/client.ts';
import { type ListPage, useLiveList } from '#server/client/react.ts';
import { runStrictly } from '#server/client/testing/run-strictly.ts';
import { drawer } from '#server/gateway/testing/answer-comparison.ts';
import { startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';

const seed = Number(process.env['LIST_SEED'] ?? Date.now() % 2 ** 31);
console.log(`LIST_SEED=${seed}`);
const soon = { timeout: 30_000 };

const schema = `
type Shelf @entity {
  books: [Book!]! @association(type: "holds", inverse: "heldby")
  picks: [Book!]! @association(type: "picks", inverse: "pickedby")
  all: [Book!]! @through(paths: ["books", "picks"])
  events: [Book!]! @through(paths: ["books", "picks"], repeats: true)
}
type Book @entity {
  rank: Int! @index
  note: String
  shelf: Shelf @association(type: "heldby", inverse: "holds")
}`;

interface Edge {
  readonly cursor: string;
  readonly node: { readonly id: string; readonly note: string | null };
}
interface Data {
  readonly books?: ListPage<Edge>;
  readonly shelf?: { readonly books: ListPage<Edge> } | null;
}

const page = '{ edges { cursor node { id note } } pageInfo { hasNextPage endCursor } }';
const head = 'query ($shelf: ID!, $first: Int, $after: String)';
const newest = `${head} { shelf(id: $shelf) { books(first: $first, after: $after) ${page} } }`;
const merged = newest.replace('books(', 'books: all(');
// With a throttle, the pages answer the same commit at different times.
const ranked = `${head} @live(throttle: 200) {
  books(where: { shelf: { id: { eq: $shelf } } }, orderBy: { rank: ASC }, first: $first, after: $after) ${page} }`;
const list = (data: Data) => data.books ?? data.shelf?.books;

const folder = testFolder();
let cluster: TestCluster;
let writer: Client;
beforeAll(async () => {
  writeFileSync(join(folder, 'instaface.graphql'), schema);
  cluster = await startSteadyCluster({
    env: { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql'), INSTAFACE_SOCIAL: '0' },
  });
  writer = connect(cluster.urls);
});
afterAll(async () => {
  writer?.close();
  await cluster?.stop();
});

async function write(...operations: readonly object[]): Promise<string[]> {
  const mutation = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await writer.mutate<{ batch: { ids: string[] } }>(mutation, { input: { operations } })).batch.ids;
}

/** Adds books with the ranks from `rank` on. */
async function addBooks(shelf: string, count: number, rank = 0): Promise<string[]> {
  const books = Array.from({ length: count }, (_, nth) => ({ createBook: { shelf, rank: rank + nth } }));
  const ids: string[] = [];
  while (books.length > 0) ids.push(...(await write(...books.splice(0, 300))));
  return ids;
}

async function newShelf(count: number) {
  const [shelf = ''] = await write({ createEntity: { type: 'Shelf', properties: {} } });
  return { shelf, books: await addBooks(shelf, count) };
}

const remove = (...ids: readonly string[]) => write(...ids.map((id) => ({ deleteBook: { id } })));

/** The whole list, read page by page. */
async function idsOf(query: string, shelf: string): Promise<string[]> {
  const ids: string[] = [];
  for (let after: string | null | undefined = null; ;) {
    const found: ListPage<Edge> | undefined = list(await writer.query<Data>(query, { shelf, first: 1_000, after }));
    ids.push(...(found?.edges ?? []).map(({ node }) => node.id));
    if (found?.pageInfo.hasNextPage !== true) return ids;
    after = found.pageInfo.endCursor;
  }
}

function show(
  query: string,
  variables: { readonly shelf: string; readonly first: number },
  repeats = false,
  from?: string,
) {
  const graph = connect(cluster.urls);
  // Its node may lag behind that of the writer.
  graph.connection.see(writer.connection.seen);
  const watch = graph.watch.bind(graph);
  const queries = { open: 0, most: 0, all: 0 };
  vi.spyOn(graph, 'watch').mockImplementation((operation, sink) => {
    Object.assign(queries, { most: Math.max(queries.most, ++queries.open), all: queries.all + 1 });
    const stop = watch(operation, sink);
    return () => (queries.open--, stop());
  });
  const renders: string[][] = [];
  const useList = () => {
    const result = useLiveList(graph, query, variables, { list, repeats, from });
    renders.push(result.edges.map(({ node }) => node.id));
    return result;
  };
  const { result, stop } = runStrictly(useList);
  onTestFinished(() => (stop(), graph.close()));
  const ids = () => result().edges.map(({ node }) => node.id);
  const loaded = () => expect.poll(() => result().isLoading, { ...soon, interval: 5 }).toBe(false);
  const loadUpTo = async (count: number): Promise<void> => {
    for (await loaded(); result().hasMore && !result().error && ids().length < count; await loaded()) {
      const { length } = ids();
      result().loadMore();
      await expect
        .poll(() => ids().length > length || result().error !== undefined || !result().hasMore, {
          ...soon,
          interval: 5,
        })
        .toBe(true);
    }
  };
  /** Checks that no render had an entry twice, or lacked one that was shown before and is not `gone`. */
  const expectSteady = (gone: readonly string[] = []): void => {
    renders.forEach((now, nth) => {
      const kept = new Set([...now, ...gone]);
      expect(new Set(now).size, `duplicates in render ${nth}`).toBe(now.length);
      expect(renders[nth - 1]?.filter((id) => !kept.has(id)) ?? [], `dropped in render ${nth}`).toEqual([]);
    });
  };
  return { graph, result, stop, queries, renders, ids, loadUpTo, expectSteady };
}

test('loads 3,000 entries with a few live queries, follows the last of them, and ends them all', async () => {
  const { shelf, books } = await newShelf(3_000);
  const shown = show(newest, { shelf, first: 50 });
  await shown.loadUpTo(1);
  expect([shown.ids().length, shown.result().hasMore, shown.queries.open]).toEqual([50, true, 1]);
  await shown.loadUpTo(Infinity);
  expect(shown.ids()).toEqual(await idsOf(newest, shelf));
  await write({ updateBook: { id: books[0], note: 'read' } });
  await expect.poll(() => shown.result().edges[2_999]?.node.note, soon).toBe('read');
  for (let posts = 0; posts < 40; posts++) await addBooks(shelf, 30);
  await expect.poll(shown.ids, soon).toEqual(await idsOf(newest, shelf));
  shown.expectSteady();
  expect(shown.queries.most).toBeLessThan(25);
  shown.stop();
  expect(shown.queries.open).toBe(0);
});

test('a new entry in front costs at most two queries, however long the list is', async () => {
  const { shelf } = await newShelf(700);
  const shown = show(newest, { shelf, first: 20 });
  await shown.loadUpTo(600);
  const before = shown.queries.all;
  await addBooks(shelf, 1);
  await expect.poll(shown.ids, soon).toHaveLength(601);
  expect(shown.queries.all - before).toBeLessThanOrEqual(2);
});

test('keeps its end when many pages are added in front, and when all that it shows is removed', async () => {
  const { shelf } = await newShelf(200);
  const shown = show(newest, { shelf, first: 5 });
  await shown.loadUpTo(10);
  const last = shown.ids().slice(-1);
  await Promise.all([addBooks(shelf, 100), remove(...last)]);
  await expect.poll(() => shown.ids().length, soon).toBeGreaterThanOrEqual(109);
  await expect.poll(() => shown.ids().includes(last[0] ?? ''), soon).toBe(false);
  const all = await idsOf(newest, shelf);
  expect([all.slice(0, 109), all.slice(0, 110)]).toContainEqual(shown.ids());
  shown.expectSteady(last);
  await remove(...all.slice(0, 110));
  await expect.poll(shown.ids, soon).toEqual(all.slice(110, 120));
  await write({ deleteShelf: { id: shelf } });
  await expect.poll(shown.result, soon).toMatchObject({ edges: [], hasMore: false, data: { shelf: null } });
});

test.each([
  { name: 'an association list', query: newest },
  { name: 'a sorted list', query: ranked },
  { name: 'a list along paths', query: merged },
])('$name stays whole while entries are added, removed and moved, and nodes fail', async ({ query }) => {
  const { shelf } = await newShelf(150);
  const shown = show(query, { shelf, first: 4 });
  await shown.loadUpTo(60);
  const draw = drawer(seed);
  const gone: string[] = [];
  for (let step = 1; step <= scaled(45); step++) {
    // The last entries stay, so that none of the others moves beyond the end.
    const id = shown.ids()[draw(40)] ?? '';
    const edge = { from: shelf, type: 'holds', to: id };
    const move = { updateBook: { id, rank: draw(30) - step } };
    const kind = draw(4);
    if (kind === 0) await addBooks(shelf, 1 + draw(9), draw(20) - step);
    else if (kind === 1) gone.push(id);
    else await write(move, { removeAssociation: edge }, { addAssociation: edge });
    if (kind === 1) await remove(id);
    if (step % 15 === 5) {
      const { origin } = shown.graph.connection;
      const node = step === 20 ? await cluster.leader() : cluster.nodes.find(({ url }) => url === origin);
      await node?.kill();
      await addBooks(shelf, 6, -step);
      cluster.start();
      await cluster.waitUntilReady();
    }
    const all = await idsOf(query, shelf);
    await expect.poll(() => shown.ids().filter((each, nth) => each !== all[nth]), soon).toEqual([]);
  }
  expect(shown.result().error).toBeUndefined();
  shown.expectSteady(gone);
});

test('with `repeats`, a node is shown once for each of its entries', async () => {
  const { shelf, books } = await newShelf(6);
  const query = newest.replace('books(', 'books: events(');
  const shown = show(query, { shelf, first: 2 }, true);
  await shown.loadUpTo(6);
  await write(...books.map((to) => ({ addAssociation: { from: shelf, type: 'picks', to } })));
  await expect.poll(shown.ids, soon).toHaveLength(12);
  expect(shown.ids()).toEqual(await idsOf(query, shelf));
});

test('goes on after short and empty pages', async () => {
  const { shelf } = await newShelf(0);
  const oldest = await addBooks(shelf, 3, -3);
  await addBooks(shelf, 20_100);
  const [latest = ''] = await addBooks(shelf, 1, -1);
  const query = merged.replace('all(', 'all(where: { rank: { lt: 0 } }, ');
  const firstPage = list(await writer.query<Data>(query, { shelf, first: 3 }));
  const secondPage = list(await writer.query<Data>(query, { shelf, first: 3, after: firstPage?.pageInfo.endCursor }));
  expect(secondPage).toMatchObject({ edges: [], pageInfo: { hasNextPage: true } });
  const shown = show(query, { shelf, first: 3 });
  await shown.loadUpTo(1);
  const all = await idsOf(query, shelf);
  expect(all.toSorted()).toEqual([latest, ...oldest].toSorted());
  expect(shown.result()).toMatchObject({ edges: { length: 3 }, hasMore: true });
  const added = await addBooks(shelf, 1, -1);
  await expect.poll(shown.ids, soon).toEqual([...added, ...all.slice(0, 3)]);
  shown.expectSteady();
});

test('says why a query cannot be paged, and keeps the first page', async () => {
  const { shelf } = await newShelf(5);
  const shown = show(newest.replace(', $after: String', '').replace(', after: $after', ''), { shelf, first: 2 });
  await shown.loadUpTo(4);
  expect(shown.ids()).toHaveLength(2);
  expect(shown.result().error?.message).toContain('must use `$after`');
});

test('a full connection is an error that leaves the list as it is, and `loadMore` tries again', async () => {
  const { shelf } = await newShelf(10);
  const shown = show(newest, { shelf, first: 2 });
  await shown.loadUpTo(2);
  const others = Array.from({ length: 99 }, () =>
    shown.graph.watch({ query: '{ __typename }' }, { next() {}, error() {}, complete() {} }),
  );
  await shown.loadUpTo(4);
  expect([shown.ids().length, shown.result().error?.extensions.code]).toEqual([2, 'LIMIT_EXCEEDED']);
  for (const stop of others) stop();
  shown.result().loadMore();
  await expect.poll(shown.ids, soon).toHaveLength(4);
  expect(shown.result().error).toBeUndefined();
});

test('stops at 40 pages, and says so', async () => {
  const { shelf } = await newShelf(50);
  const shown = show(newest.replace('$first: Int, ', '').replace('$first', '1'), { shelf, first: 45 });
  await shown.loadUpTo(45);
  expect(shown.ids()).toEqual((await idsOf(newest, shelf)).slice(0, 40));
  expect(shown.result()).toMatchObject({ hasMore: true, error: { extensions: { code: 'LIMIT_EXCEEDED' } } });
});

function bothWays(query: string): string {
  return query
    .replace('$after: String', '$after: String, $last: Int, $before: String')
    .replace('after: $after', 'after: $after, last: $last, before: $before')
    .replace('endCursor', 'endCursor hasPreviousPage startCursor');
}

test.each(Object.entries({ newest, merged, ranked }))('the %s list grows both ways from an entry', async (_, query) => {
  const { shelf } = await newShelf(14);
  const edges = list(await writer.query<Data>(query, { shelf }))?.edges ?? [];
  const all = edges.map(({ node }) => node.id);
  const shown = show(bothWays(query), { shelf, first: 3 }, false, edges[5]?.cursor);
  await expect.poll(shown.ids, soon).toEqual(all.slice(2, 8));
  expect(shown.result()).toMatchObject({ hasPrevious: true, hasMore: true });
  shown.result().loadMore();
  await expect.poll(shown.ids, soon).toEqual(all.slice(2, 11));
  shown.result().loadPrevious();
  await expect.poll(shown.ids, soon).toEqual(all.slice(0, 11));
  expect(shown.result().hasPrevious).toBe(false);
  // The entry itself and its neighbour go, and more than a page arrives at the start.
  const gone = all.slice(4, 6);
  await remove(...gone);
  await addBooks(shelf, 8, -8);
  await expect.poll(shown.ids, soon).toEqual((await idsOf(query, shelf)).slice(0, 18));
  shown.expectSteady(gone);
});

test('a list that opens at its end shows what is added there, by the time that `untilShown` resolves', async () => {
  const { shelf, books } = await newShelf(6);
  const shown = show(bothWays(ranked), { shelf, first: 2 }, false, 'end');
  await expect.poll(shown.ids, soon).toEqual(books.slice(4));
  const added = await addBooks(shelf, 5, 6);
  shown.graph.connection.see(writer.connection.seen);
  expect(await shown.graph.untilShown(soon.timeout)).toBe(true);
  expect(shown.ids()).toEqual([...books.slice(4), ...added]);
  expect(shown.result()).toMatchObject({ hasPrevious: true, hasMore: false });
});

test('says why a query cannot be paged backwards', async () => {
  const shown = show(newest, { shelf: (await newShelf(3)).shelf, first: 2 }, false, 'end');
  await expect.poll(() => shown.result().error?.message, soon).toContain('must use `$last` and `$before`');
});
