// Goal: a long text behaves like any property, although it is stored apart from its entity. Keys may have spaces.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { ExportReader } from '#server/import-export/transfer/export-reader.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, codeOf, setFunctionTimeLimit, newFolder } from '#tests/functions/app-with-functions.ts';

const long = 'String @constraint(maxLength: 262144)';
const schema = `type Post @entity { title: String @index, body: ${long} }`;
const japanese = '長い文章'.repeat(1_500);
const longest = 'x'.repeat(262_144);

type Writer = Pick<Graph, 'mutate'>;

async function create(graph: Writer, input: object): Promise<string> {
  const text = '($input: CreatePostInput!) { createPost(input: $input) { post { id } } }';
  return (await change<{ createPost: { post: { id: string } } }>(graph, text, { input })).createPost.post.id;
}

const update = (graph: Writer, input: object, fields = 'body') =>
  change(graph, `($input: UpdatePostInput!) { updatePost(input: $input) { post { ${fields} } } }`, { input });
const read = (graph: Pick<Graph, 'query'>, id: string, fields = 'body') =>
  graph.query(`{ post(id: "${id}") { ${fields} } }`);

beforeEach(() => setFunctionTimeLimit());

test('a long text is written, read, followed and replaced, within its limit', async () => {
  const { graph } = await appWith(schema, {});
  const id = await create(graph, { body: japanese });
  expect(await read(graph, id, 'body properties')).toEqual({
    post: { body: japanese, properties: { body: japanese } },
  });
  const live = (await graph.subscribe(`query @live { post(id: "${id}") { body } }`))[Symbol.asyncIterator]();
  await live.next();
  for (const body of [longest, japanese, 'short', japanese, null]) {
    expect(await update(graph, { id, body })).toEqual({ updatePost: { post: { body } } });
    expect(await live.next()).toMatchObject({ value: { data: { post: { body } } } });
    for (let round = 0; round < 3; round++) expect(await read(graph, id)).toEqual({ post: { body } });
  }
  expect(await codeOf(update(graph, { id, body: '長'.repeat(87_382) }))).toBe('TOO_LARGE');
  expect(await codeOf(update(graph, { id, body: '\u0001'.repeat(200_000) }))).toBe('TOO_LARGE');
  expect(await codeOf(update(graph, { id, title: 'x'.repeat(8_193) }))).toBe('BAD_INPUT');
});

test('the rules of a property hold for its text, and nothing else leads to it', async () => {
  const types = `extend type User @subject @access(read: ["everybody"])
    type Post @entity @access(read: ["everybody"], write: ["everybody"]) { body: ${long} @access(write: []), draft: ${long} @access(read: []) }`;
  const { graph } = await appWith(types, {});
  const id = await create(graph, { body: japanese, draft: longest });
  await change(graph, '{ createUser(input: { handle: "ada", name: "Ada" }) { __typename } }');
  const ada = graph.as('ada');
  expect(await read(ada, id, 'draft properties')).toEqual({ post: { draft: null, properties: { body: japanese } } });
  expect(await codeOf(update(ada, { id, body: japanese }))).toBe('done');
  expect(await codeOf(update(ada, { id, body: japanese.replace('長', '短') }))).toBe('FORBIDDEN');

  const textId = (decodeGlobalId(id).id + 2) as EntityId;
  const properties = { copy: { prototype: '__Text', id: textId } };
  const forge = '($input: UpdateEntityInput!) { updateEntity(input: $input) { __typename } }';
  await expect(change(ada, forge, { input: { id, properties } })).rejects.toThrow('a property named prototype');
  for (const madeUp of ['__Text', 'Post'].map((type) => encodeGlobalId(type, textId))) {
    const { data } = await graph.execute(`{ node(id: "${madeUp}") { ... on Entity { properties } } }`);
    expect(data).toEqual({ node: null });
    const removal = change(graph, `{ deleteEntity(input: { id: "${madeUp}" }) { __typename } }`);
    expect(await codeOf(removal)).toMatch(/BAD_INPUT|NOT_FOUND/);
  }
});

test('a property becomes long, and then short under another name', async () => {
  const data = newFolder();
  const startWith = async (types: string) => (await appWith(types, {}, { data })).graph;
  const first = await startWith('type Post @entity { body: String }');
  const before = 'x'.repeat(8_000);
  const old = await create(first, { body: before });
  await first.stop();

  const second = await startWith(schema);
  expect(await read(second, old)).toEqual({ post: { body: before } });
  const id = await create(second, { body: longest });
  await second.stop();

  const third = await startWith('type Post @entity { title: String, text: String @was(name: "body") @index @search }');
  expect(await update(third, { id, title: 'New' }, 'text properties')).toEqual({
    updatePost: { post: { text: longest, properties: { title: 'New', text: longest } } },
  });
  expect(await codeOf(update(third, { id, text: longest }, 'id'))).toBe('BAD_INPUT');
  await third.stop();
  const again = await startWith(schema);
  expect([await read(again, id), await read(again, old)]).toEqual(
    [longest, before].map((body) => ({ post: { body } })),
  );
});

test('functions take, write and read long texts, each as it was when they got the entity', async () => {
  const functions = `
    export function append({ id, more }, graph) {
      const first = graph.post(id);
      const second = graph.updatePost({ id, body: first.body + more });
      const third = graph.updatePost({ id, body: second.body + more });
      return graph.updatePost({ id, title: [first, second, third].map(({ body }) => body.length).join() });
    }
    export function Post(post, before) {
      if (before && (post?.body ?? '').length < before.body.length) throw new Error('it had ' + before.body.length);
    }`;
  const { graph } = await appWith(
    `${schema} extend type Mutation { append(id: ID!, more: String!): Post! }`,
    functions,
  );
  const id = await create(graph, { body: japanese });
  const append = '($id: ID!, $more: String!) { append(id: $id, more: $more) { title } }';
  expect(await change(graph, append, { id, more: 'x'.repeat(100_000) })).toEqual({
    append: { title: '6000,106000,206000' },
  });
  await expect(update(graph, { id, body: null })).rejects.toThrow('it had 206000');
});

test('an export reads more texts than one answer may hold', async () => {
  const { graph } = await appWith(schema, {}, { memory: true, port: 0 });
  for (let nth = 0; nth < 100; nth++) await create(graph, { body: longest });
  expect(await codeOf(graph.query('{ posts(first: 100) { nodes { title } } }'))).toBe('done');
  expect(await codeOf(graph.query('{ posts(first: 100) { nodes { body } } }'))).toBe('LIMIT_EXCEEDED');
  const reader = new ExportReader([graph.url]);
  await reader.begin();
  const posts = [];
  for await (const { items } of reader.entities('Post')) posts.push(...items);
  expect(posts.filter(({ properties }) => properties['body'] === longest).length).toBe(100);
});

test('an import keeps long texts and the spaces of keys, and finds keys that have dots in their place', async () => {
  const types = `type Post @entity(key: "title") { title: String!, body: ${long} }`;
  const { graph, folder } = await appWith(types, {}, { memory: true, port: 0 });
  const dotted = await create(graph, { title: 'deep.learning' });
  const file = join(folder, 'posts.csv');
  writeFileSync(file, `title,body\nmachine learning,${longest}\ndeep learning,${japanese}\n`);
  await importFile({ file, urls: [graph.url], type: 'Post', onProgress: () => undefined });
  expect(await graph.query('{ post(title: "machine learning") { body } }')).toEqual({ post: { body: longest } });
  expect(await graph.query('{ post(title: "machine learning ") { id } }')).toEqual({ post: null });
  expect(await read(graph, dotted)).toEqual({ post: { body: japanese } });
  expect(await codeOf(create(graph, { title: 'machine learning' }))).toBe('CONFLICT');
});

test.each([
  ['it has @index', `type A @entity { b: ${long} @index }`],
  ['it has @unique', `type A @entity { b: ${long} @unique }`],
  ['it is the key', 'type A @entity(key: "b") { b: String! @constraint(maxLength: 8193) }'],
  [
    'it belongs to an association',
    `type E { b: ${long} } type A @entity { to: [A!]! @association(type: "to", properties: "E") }`,
  ],
])('a property cannot be long if %s', async (reason, types) => {
  await expect(appWith(types, {})).rejects.toThrow(`b can have at most 8192 characters, since ${reason}`);
});

test('undelete takes the long text of a property that is no longer declared', async () => {
  const { graph } = await appWith('type Post @entity { title: String }', {});
  const id = await create(graph, {});
  await change(graph, `{ deletePost(input: { id: "${id}" }) { deletedId } }`);
  const properties = { body: 'x'.repeat(20_000) };
  const entities = [{ id: decodeGlobalId(id).id, type: 'Post', properties, createdAt: 1, updatedAt: 1, needs: [] }];
  const rows = [JSON.stringify({ entities, associations: [], needs: [], needed: [] })];
  await change(graph, '($rows: [String!]!) { undeleteEntities(rows: $rows) { index } }', { rows });
  expect(await read(graph, id, 'properties')).toEqual({ post: { properties } });
});
