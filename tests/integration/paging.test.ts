// Goal: `first`, `after`, `last`, `before` and `countBefore` cut every kind of list as the Relay specification says. Method: a real node with and
// without indexes in memory, as an operator and under rules. Each page is compared with the specification's algorithm on the whole list.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Operations } from '#server/client/operations.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { prefixLengthMax } from '#server/gateway/context/edges-after.ts';
import { drawer } from '#server/gateway/testing/answer-comparison.ts';

const schema = `
type Person @entity(key: "name") @subject @access(read: ["everybody"]) { name: String! }
type Chat @entity(key: "name") @access(read: ["everybody"]) {
  name: String!
  messages: [Message!]! @association(type: "has", inverse: "in")
  pinned: [Message!]! @association(type: "pins", inverse: "pinnedin")
  saved: [Message!]! @association(type: "saves")
  all: [Message!]! @through(paths: ["messages", "pinned"])
}
type Message @entity @deny(read: ["everybody"], where: { rank: { eq: 0 } }) @access(read: ["everybody"]) {
  rank: Int! @index
  text: String! @index @search
}`;

interface List {
  readonly edges: readonly { readonly cursor: string }[];
  readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string | null };
  readonly countBefore: number | null;
}
interface Data {
  readonly list?: List;
  readonly chat?: { readonly list: List };
}

const variables = '$first: Int, $after: String, $last: Int, $before: String';
const paging = 'first: $first, after: $after, last: $last, before: $before';
const selection =
  '{ edges { cursor } pageInfo { hasNextPage hasPreviousPage startCursor endCursor } countBefore(cursor: $before, max: 30) }';
const ofType = (field: string, rest = ''): string => `list: ${field}(${paging} ${rest}) ${selection}`;
const ofChat = (field: string, rest = ''): string => `chat(name: "main") { ${ofType(field, rest)} }`;
const iso = (time: number): string => new Date(time).toISOString();
const lists = {
  'a type': ofType('messages'),
  'a filtered type': ofType('messages', 'where: { text: { eq: "a" } }'),
  'a sorted type': ofType('messages', 'orderBy: { text: ASC }, thenBy: { rank: DESC }'),
  'an entity': ofChat('messages'),
  'a span of time': ofChat('messages', `since: "${iso(2)}", until: "${iso(190)}"`),
  'a filtered list': ofChat('messages', 'where: { rank: { lt: 3 } }'),
  'a sorted list': ofChat('pinned', 'orderBy: { rank: ASC }'),
  paths: ofChat('all'),
  'sorted paths': ofChat('all', 'orderBy: { rank: DESC }'),
};

async function ask(client: Operations, field: string, values: Readonly<Record<string, unknown>>): Promise<List> {
  const data = await client.query<Data>(`query (${variables}) { ${field} }`, values);
  return data.list ?? data.chat?.list ?? expect.fail('there is no list');
}

async function allCursors(client: Operations, field: string, after: string | null = null): Promise<string[]> {
  const { edges, pageInfo } = await ask(client, field, { first: 1_000, after });
  const rest = pageInfo.hasNextPage ? await allCursors(client, field, pageInfo.endCursor) : [];
  return [...edges.map(({ cursor }) => cursor), ...rest];
}

async function write(client: Operations, operations: readonly object[]): Promise<string[]> {
  const mutation = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await client.mutate<{ batch: { ids: string[] } }>(mutation, { input: { operations } })).batch.ids;
}

async function checkPages(client: Operations, field: string): Promise<void> {
  const all = await allCursors(client, field);
  expect(all.length).toBeGreaterThan(40);
  const draw = drawer(all.length);
  // Each bit of `given` stands for one argument. The cursors are near the start of the list, and then near its end.
  for (const offset of [0, all.length - 12])
    for (let given = 4; given < 16; given++) {
      const drawn = [offset + draw(6), offset + 6 + draw(6), draw(7), draw(7)];
      const [after = -1, before = all.length, first, last] = drawn.map((value, bit) =>
        given & (1 << bit) ? value : undefined,
      );
      const between = all.slice(after + 1, before);
      const cursors = between.slice(0, first).toReversed().slice(0, last).toReversed();
      const page = await ask(client, field, { first, last, after: all[after], before: all[before] });
      expect(page, JSON.stringify({ first, last, after, before })).toEqual({
        edges: cursors.map((cursor) => ({ cursor })),
        countBefore: Math.min(before, 30),
        pageInfo: {
          hasNextPage: first === undefined ? before < all.length : between.length > first,
          hasPreviousPage: last === undefined ? after >= 0 || field.includes('until') : between.length > last,
          startCursor: cursors[0] ?? null,
          endCursor: cursors.at(-1) ?? null,
        },
      });
    }
}

describe.each([
  { source: 'memory', indexes: '1', length: 300 },
  { source: 'SQL', indexes: '0', length: prefixLengthMax + 300 },
])('from $source', ({ indexes, length }) => {
  let graph: Awaited<ReturnType<typeof startPatiently>>;
  beforeAll(async () => {
    const env = {
      INSTAFACE_MEMORY_INDEXES: indexes,
      INSTAFACE_READ_DEADLINE_MS: '60000',
      INSTAFACE_DATABASE_TIMEOUT_MS: '60000',
    };
    graph = await startPatiently({ memory: true, social: false, schema, env });
    const [from] = await write(graph, [{ createChat: { name: 'main' } }, { createPerson: { name: 'ada' } }]);
    const draw = drawer(1);
    const added = (type: string) => (to: string) => ({ addAssociation: { from, type, to, time: iso(draw(200)) } });
    for (let done = 0; done < length; done += 100) {
      const ids = await write(
        graph,
        Array.from({ length: 100 }, () => ({ createMessage: { rank: draw(12), text: 'aBc'[draw(3)] } })),
      );
      await write(graph, [...ids.map(added('has')), ...ids.slice(70).map(added('pins'))]);
    }
  });
  afterAll(() => graph.stop());

  test.each(Object.entries(lists))('the pages of %s are those of the specification', async (_, field) => {
    await checkPages(graph, field);
    await checkPages(graph.as('ada'), field);
  });

  test.each(['', `since: "${iso(2)}", until: "${iso(190)}"`])(
    'a condition keeps the order and the cursors %s',
    async (span) => {
      const filtered = ofChat('messages', `where: { rank: { gt: 0 } } ${span}`);
      const visible = await allCursors(graph.as('ada'), ofChat('messages', span));
      expect(await allCursors(graph, filtered)).toEqual(visible);
      expect(await allCursors(graph.as('ada'), filtered)).toEqual(visible);
    },
  );

  test('the cursor of a filtered list stays in its place when its entry moves', async () => {
    const message = { createMessage: { rank: 1, text: '' } };
    const [, to, from] = await write(graph, [
      message,
      message,
      { createChat: { name: 'moved', messages: ['#0', '#1'] } },
    ]);
    const field = lists['a filtered list'].replace('main', 'moved');
    const [before] = await allCursors(graph, field);
    await write(graph, [{ addAssociation: { from, type: 'has', to, time: iso(Date.now() + 1_000) } }]);
    expect((await ask(graph, field, { before })).countBefore).toBe(1);
  });

  test('filtered and sorted lists without an inverse leave out deleted entities', async () => {
    const saved = await write(
      graph,
      [1, 2, 3, 4, 5].map((rank) => ({ createMessage: { rank, text: '' } })),
    );
    await write(graph, [{ createChat: { name: 'saving', saved } }]);
    const query = `{ chat(name: "saving") {
      filtered: saved(first: 1, where: { not: { id: { in: [] } } }) { totalCount nodes { rank } }
      sorted: saved(first: 1, orderBy: { rank: DESC }) { totalCount nodes { rank } }
      savedAggregate { count } } }`;
    const expectLeft = async (count: number): Promise<void> => {
      const list = { totalCount: count, nodes: [{ rank: count }] };
      for (const client of [graph, graph.as('ada')])
        expect(await client.query(query)).toEqual({
          chat: { filtered: list, sorted: list, savedAggregate: { count } },
        });
    };
    await expectLeft(5);
    await write(
      graph,
      saved.slice(2).map((id) => ({ deleteMessage: { id } })),
    );
    await expectLeft(2);
  });

  test('`before` alone gives the 20 entries next to it', async () => {
    const { edges } = await ask(graph, lists.paths, { first: 30 });
    expect((await ask(graph, lists.paths, { before: edges[25]?.cursor })).edges).toEqual(edges.slice(5, 25));
  });

  test('a live unread count is 0 at the newest entry, leaves out what is hidden, and outlives its entry', async () => {
    const [from] = await write(graph, [{ createChat: { name: 'other' } }]);
    const post = (rank: number) =>
      write(graph, [
        { createMessage: { rank, text: '' } },
        { addAssociation: { from, type: 'has', to: '#0', time: iso(1) } },
      ]);
    const [id] = await post(1);
    const [read] = await allCursors(graph, lists['an entity'].replace('main', 'other'));
    const live = graph
      .as('ada')
      .live<Data>(`{ chat(name: "other") { list: messages { countBefore(cursor: "${read}") } } }`);
    expect((await live.next()).value?.chat?.list).toEqual({ countBefore: 0 });
    await write(graph, [{ deleteMessage: { id } }]);
    await post(0);
    await post(1);
    expect((await live.next()).value?.chat?.list).toEqual({ countBefore: 1 });
    await post(1);
    expect((await live.next()).value?.chat?.list).toEqual({ countBefore: 2 });
    await live.return();
  });

  test.each([
    ['messages(last: -1) { totalCount }', 'last must be from 0'],
    ['messages(last: 1001) { totalCount }', 'last must be from 0'],
    ['messages(before: "x") { totalCount }', 'cursor'],
    ['messages(orderBy: { rank: ASC }) { countBefore(cursor: "x") }', 'cursor'],
    ['messages { countBefore(max: 1001) }', 'max must be from 0'],
    ['searchMessages(text: "a") { countBefore }', 'a search has no countBefore'],
  ])('refuses %s', async (field, message) => {
    await expect(graph.query(`{ ${field} }`)).rejects.toMatchObject({
      code: 'BAD_INPUT',
      message: expect.stringContaining(message),
    });
  });
});
