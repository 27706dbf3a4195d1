import { afterAll, expect, test } from 'vitest';
import { start } from '#server/embedded/start.ts';

const schema = `extend schema @strict
  type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
    name: String!
    motto: String @was(name: "slogan")
    follows: [Person!]! @association(type: "follows", properties: "Following")
    knows: [Person!]! @association(type: "knows")
  }
  type Following { note: String }
  type Group @entity @access(read: ["members"], update: ["everybody"]) @deny(read: ["banned"]) {
    members: [Person!]! @association(type: "members", inverse: "memberof")
    banned: [Person!]! @association(type: "bans", inverse: "bannedfrom")
    posts: [Post!]! @association(type: "holds", inverse: "in")
  }
  type Post @entity @access(read: ["author", "mayRead(group)"], write: ["author"], delete: ["mayUpdate(group)"]) {
    author: Person! @association(type: "by", inverse: "wrote")
    group: Group! @association(type: "in", inverse: "holds")
  }
  type Page @entity @access(read: ["everybody"], where: { isDraft: { eq: false } }) { isDraft: Boolean @index }
  union Marked = Post | Page
  type Mark @entity @access(read: ["mayRead(on)"]) { on: Marked! @association(type: "marks", inverse: "markedby") }
  type Report @entity @access(read: ["mayUpdate(group)"]) { group: Group! @association(type: "about", inverse: "reports") }
  type Secret @entity { text: String }`;

const graph = await start({ schema, memory: true, social: false });
afterAll(() => graph.stop());

/** `name`: undefined for an operator. */
async function batch(name: string | undefined, ...operations: readonly object[]): Promise<readonly string[]> {
  const document = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  const client = name === undefined ? graph : graph.as(name);
  return (await client.mutate<{ batch: { ids: string[] } }>(document, { input: { operations } })).batch.ids;
}

const [ada, bob, , , group, , , , , secret] = await batch(
  undefined,
  ...['ada', 'bob', 'banned', 'stranger'].map((name) => ({ createPerson: { name } })),
  { createGroup: { members: ['#0', '#1', '#2'], banned: ['#2'] } },
  ...['#0', '#2'].map((author) => ({ createPost: { author, group: '#4' } })),
  ...[false, true].map((isDraft) => ({ createPage: { isDraft } })),
  { createSecret: { text: 'hidden' } },
  ...['#5', '#6', '#7', '#8'].map((on) => ({ createMark: { on } })),
  { createReport: { group: '#4' } },
);

test.each([
  ['a type without a rule is hidden', 'secrets', [0, 0, 0, 0]],
  ['an inherited denial leaves the other grants alone', 'posts', [2, 1, 0, 0]],
  ['each type of a union passes on its own rule', 'marks', [3, 2, 1, 1]],
  ['a right to change is inherited only by those who may read', 'reports', [1, 0, 0, 0]],
])('%s', async (_, field, counts) => {
  for (const [at, name] of ['bob', 'banned', 'stranger', null].entries())
    expect(await graph.as(name).query(`{ list: ${field} { totalCount nodes { id } } }`), `for ${name}`).toMatchObject({
      list: { totalCount: counts[at], nodes: { length: counts[at] } },
    });
});

test('a refusal names the rule that is missing', async () => {
  await expect(batch('ada', { deleteGroup: { id: group } })).rejects.toThrow('Group has no @access(delete:)');
  await expect(batch('ada', { createSecret: { text: 'new' } })).rejects.toThrow('Secret has no @access(create:)');
  await expect(batch('ada', { deleteSecret: { id: secret } })).rejects.toThrow('Secret has no @access(read:)');
});

test.each(['ada', 'bob'])('delete adds to write: %s deletes a post', async (name) => {
  const [id] = await batch('ada', { createPost: { author: ada, group } });
  await batch(name, { deletePost: { id } });
  expect(await graph.query('query ($id: ID!) { post(id: $id) { id } }', { id })).toEqual({ post: null });
});

const follows = { from: ada, type: 'follows', to: bob };

test.each([
  ['new', { createEntity: { type: 'Person', properties: { name: 'new', isAdmin: true } } }],
  ['ada', { updateEntity: { id: ada, properties: { isAdmin: true } } }],
  ['ada', { addAssociation: { ...follows, properties: { isAdmin: true } } }],
  ['ada', { addAssociation: { ...follows, time: '2999-01-01T00:00:00Z' } }],
])('only operators write what is undeclared or in the future: %s %j', async (name, operation) => {
  await expect(batch(name, operation)).rejects.toMatchObject({ code: 'FORBIDDEN' });
  await batch(undefined, operation);
});

test('people write declared properties, also renamed ones, but do not carry them to a type that lacks them', async () => {
  await batch(
    'ada',
    { updateEntity: { id: ada, properties: { motto: 'Go on', isAdmin: null } } },
    { addAssociation: { ...follows, properties: { note: 'a friend' }, time: '2001-01-01T00:00:00Z' } },
  );
  const change = 'mutation ($input: ChangeAssociationTypeInput!) { changeAssociationType(input: $input) { changed } }';
  await expect(graph.as('ada').mutate(change, { input: { ...follows, newType: 'knows' } })).rejects.toThrow(
    'knows declares no such property',
  );
});
