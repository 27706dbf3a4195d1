// Goal: the examples of the documentation work as written. Method: each GraphQL block runs against a gateway with a graph in memory. The
// graph contains the people, the status and the photo that the variables refer to.
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';

const root = resolve(import.meta.dirname, '../..');
const createStatus = 'mutation ($ada: ID!) { postStatus(input: { author: $ada, text: "x" }) { status { id } } }';
const befriend = 'mutation ($ada: ID!, $grace: ID!) { befriend(input: { user: $ada, friend: $grace }) { changed } }';

const gateway = new TestGateway();
let ids: Readonly<Record<string, string>>;

beforeAll(async () => {
  const ada = await gateway.user('ada');
  const bob = await gateway.user('bob');
  const posted = await gateway.data(createStatus, { ada });
  ids = { ada, bob, status: (posted['postStatus'] as { status: { id: string } }).status.id };
});

/** Only the variables that the operation declares: others would be refused. */
function variablesOf(text: string, known = ids): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(known).filter(([name]) => text.includes(`$${name}:`)));
}

describe.each(['README.md', 'docs/queries.md'])('the GraphQL examples of %s', (page) => {
  const blocks = codeBlocks(join(root, page), { language: 'graphql' });
  const isSubscription = (text: string): boolean => text.startsWith('subscription');

  test('are there', () => {
    expect(blocks.length).toBeGreaterThan(0);
  });

  test.each(blocks.filter(({ text }) => !isSubscription(text)))('answer without errors: $title', async ({ text }) => {
    const data = await gateway.data(text, variablesOf(text));
    expect(Object.values(data)).not.toContain(null);
  });

  test.each(blocks.filter(({ text }) => isSubscription(text)))('deliver a change: $title', async ({ text }) => {
    const stream = await gateway.subscribe(text, variablesOf(text));
    const first = stream[Symbol.asyncIterator]().next();
    const grace = await gateway.user(`grace.${page}`);
    await gateway.data(befriend, { ...ids, grace });
    const { value } = await first;
    expect(value).toMatchObject({ data: { associationsChanged: { kind: 'ADDED', to: grace } } });
  });
});

test('the associations of docs/types.md that allow several types accept each of them', async () => {
  const types = codeBlocks(join(root, 'docs/types.md'), { chapter: 'Declare', language: 'graphql' });
  const own = new TestGateway(schemaWith(types.map(({ text }) => text).join('\n')));
  const ada = await own.user('ada');
  const album = `mutation ($ada: ID!) { createAlbum(input: { title: "Sea", owner: $ada }) { album { id } } }`;
  await own.data(album, { ada });
  const photo = 'mutation { createPhoto(input: { url: "x", caption: "x" }) { photo { id } } }';
  const subject = textAt(await own.data(photo), 'createPhoto', 'photo', 'id');
  const report = `mutation ($subject: ID!) {
    createReport(input: { reason: "dull", subject: $subject }) { report { subject { __typename ... on Photo { url } } } }
  }`;
  expect(await own.data(report, { subject })).toMatchObject({
    createReport: { report: { subject: { __typename: 'Photo', url: 'x' } } },
  });
  expect(await own.data('{ albums { nodes { owner { id name albums { totalCount } } } } }')).toEqual({
    albums: { nodes: [{ owner: { id: ada, name: 'ada', albums: { totalCount: 1 } } }] },
  });
});

test('the renamed types of docs/types.md show the data of the types that it declares first', async () => {
  const page = join(root, 'docs/types.md');
  const textOf = (chapter: string): string =>
    codeBlocks(page, { chapter, language: 'graphql' })
      .map(({ text }) => text)
      .join('\n');
  const before = new TestGateway(schemaWith(textOf('Declare')));
  const ada = await before.user('ada');
  const create =
    'mutation ($ada: ID!) { createPhoto(input: { url: "x", caption: "sea", audience: FRIENDS, tags: [$ada] }) { photo { id } } }';
  await before.data(create, { ada });
  const after = new TestGateway(schemaWith(textOf('Change a schema later')), before.node);
  expect(await after.data('{ picture(url: "x") { title audience people { nodes { handle } } } }')).toEqual({
    picture: { title: 'sea', audience: 'CIRCLE', people: { nodes: [{ handle: 'ada' }] } },
  });
});

test('the examples of docs/types.md work with the types that it declares', async () => {
  const page = join(root, 'docs/types.md');
  const types = codeBlocks(page, { chapter: 'Declare', language: 'graphql' }).map(({ text }) => text);
  const own = new TestGateway(schemaWith(types.join('\n')));
  const [ada, bob] = [await own.user('ada'), await own.user('bob')];
  const create = 'mutation { createPhoto(input: { url: "x", caption: "x" }) { photo { id } } }';
  const photo = textAt(await own.data(create), 'createPhoto', 'photo', 'id');
  const blocks = codeBlocks(page, { chapter: 'Use', language: 'graphql' });
  expect(blocks.length).toBeGreaterThan(2);
  for (const { text } of blocks)
    expect(Object.values(await own.data(text, variablesOf(text, { ada, bob, photo })))).not.toContain(null);
});

test('the query of docs/computed.md finds a tool by the properties that the page declares', async () => {
  const [types, query] = codeBlocks(join(root, 'docs/computed.md'), { language: 'graphql' }).map(({ text }) => text);
  const own = new TestGateway(schemaWith(types ?? ''));
  const reviews = [5, 4, 3].map((stars) => `{ createReview: { tool: "#0", stars: ${stars} } }`);
  await own.data(
    `mutation { batch(input: { operations: [{ createTool: { name: "Saw" } }, ${reviews.join()}] }) { ids } }`,
  );
  expect(await own.data(query ?? '')).toEqual({ tools: { nodes: [{ name: 'Saw', rating: 4 }] } });
});
