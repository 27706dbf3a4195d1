// Goal: a form may send back the single associations that it has read. That needs no right, and removes none that is hidden.
// Method: Bob may edit a post. Its group and its reviewer are hidden from him, and he may not move it to another shelf.
import { beforeEach, expect, test } from 'vitest';
import { appWith, change, codeOf, setFunctionTimeLimit } from './app-with-functions.ts';

const schema = `extend schema @accounts @noSocial
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) { handle: String! }
type Group @entity @access(read: ["owner"], write: ["owner"]) { owner: Person! }
type Shelf @entity @access(read: ["everybody"]) { name: String }
type Post @entity(key: "slug") @access(read: ["author"], write: ["author"]) {
  slug: String!
  text: String @index
  verdict: String @access(read: [], write: [])
  author: Person!
  group: Group
  reviewer: Person @access(read: [])
  editor: Person
  shelf: Shelf @access(add: [], remove: [])
}
extend type Mutation { save(input: JSON!): Boolean! @access(call: ["signedIn"]) }`;

const functions = `export function save({ input }, graph) {
  if (!graph.may('updatePost', input)) throw new Error('you may not');
  graph.updatePost(input);
}`;

beforeEach(() => setFunctionTimeLimit());

const batch = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
const routes = {
  'an update': (id: string, form: object) => [
    '($input: UpdatePostInput!) { updatePost(input: $input) { __typename } }',
    { input: { id, ...form } },
  ],
  'an upsert': (_: string, form: object) => [
    '($input: CreatePostInput!) { upsertPost(input: $input) { __typename } }',
    { input: { slug: 'a', ...form } },
  ],
  'a batch': (id: string, form: object) => [batch, { operations: [{ updatePost: { id, ...form } }] }],
  'a bulk update': (id: string, set: object) => [
    '($input: UpdatePostsInput!) { updatePosts(input: $input) { count } }',
    { input: { where: { id: { eq: id } }, set } },
  ],
  'a function': (id: string, form: object) => ['($input: JSON!) { save(input: $input) }', { input: { id, ...form } }],
} satisfies Record<string, (id: string, form: object) => [string, object]>;

async function bobsPost() {
  const { graph } = await appWith(schema, functions);
  const operations = [
    { createPerson: { handle: 'ada' } },
    { createPerson: { handle: 'bob' } },
    { createGroup: { owner: '#0' } },
    { createShelf: {} },
    {
      createPost: { slug: 'a', verdict: 'good', author: '#1', group: '#2', reviewer: '#0', editor: '#0', shelf: '#3' },
    },
    { createGroup: { owner: '#1' } },
  ];
  const { ids } = (await change<{ batch: { ids: string[] } }>(graph, batch, { operations })).batch;
  const [ada, author, group, shelf, id = '', ownGroup] = ids;
  const stored = async () =>
    (await graph.query('{ post(slug: "a") { text verdict group { id } reviewer { id } editor { id } } }'))['post'];
  return { bob: graph.as('bob'), stored, ada, author, group, shelf, id, ownGroup };
}

test.each(Object.entries(routes))('%s changes only what the form has changed', async (_, route) => {
  const { bob, stored, ada, author, group, shelf, id } = await bobsPost();
  const save = (form: object) => {
    const [text, variables] = route(id, { author, ...form });
    return codeOf(change(bob, text, variables));
  };
  expect(await save({ text: 'new', group: null, reviewer: null, editor: null, shelf })).toBe('done');
  for (const form of [{ shelf: null }, { verdict: null }, { group }]) expect(await save(form)).not.toBe('done');
  expect(await stored()).toEqual({
    text: 'new',
    verdict: 'good',
    group: { id: group },
    reviewer: { id: ada },
    editor: null,
  });
});

test('other operations of a batch do not make a null remove what is hidden', async () => {
  const { bob, stored, group, id, ownGroup } = await bobsPost();
  const empty = { updatePost: { id, group: null } };
  await change(bob, batch, { operations: [{ deleteGroup: { id: ownGroup } }, empty, empty] });
  expect(await stored()).toMatchObject({ group: { id: group } });
});

test('a null removes what an earlier operation of the batch has set', async () => {
  const { bob, stored, author, id } = await bobsPost();
  const editors = [null, author, null].map((editor) => ({ updatePost: { id, editor } }));
  for (let round = 0; round < 2; round++) await change(bob, batch, { operations: editors });
  expect(await stored()).toMatchObject({ editor: null });
});
