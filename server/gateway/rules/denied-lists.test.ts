// Goal: a list that a denial hides as a whole costs no look-up for each entry, and no other list is hidden so. Method: a node in memory.
import { expect, test, vi } from 'vitest';
import { MemoryReadSession } from '../testing/memory-read-session.ts';
import { schemaWith, TestGateway } from '../testing/test-gateway.ts';

const types = (denial: string): string => `
  type Person @entity(key: "login") @access(read: ["everybody"]) {
    login: String! @subject
    blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
    posts: [Post!]! @association(type: "wrote", inverse: "writtenby")
    reviewed: [Post!]! @association(type: "reviewed", inverse: "reviewedby")
  }
  type Post @entity @deny(${denial}) @access(read: ["everybody"]) {
    number: Int! @index
    author: Person @association(type: "writtenby", inverse: "wrote")
    reviewers: [Person!]! @association(type: "reviewedby", inverse: "reviewed")
  }`;

/** Bob has blocked Ada, has written the posts 1 and 2, and has reviewed post 2 and post 3, which has no author. Ada reads his lists. */
async function graphWith(denial: string): Promise<TestGateway> {
  const gateway = new TestGateway(schemaWith(types(denial)));
  const link = (from: number, type: string, to: number) => ({
    addAssociation: { from: `#${from}`, type, to: `#${to}` },
  });
  const operations = [
    { createEntity: { type: 'Person', properties: { login: 'bob' } } },
    ...[1, 2, 3].map((number) => ({ createEntity: { type: 'Post', properties: { number } } })),
    { createEntity: { type: 'Person', properties: { login: 'ada' } } },
    link(0, 'blocks', 4),
    ...[1, 2].map((post) => link(0, 'wrote', post)),
    ...[2, 3].map((post) => link(0, 'reviewed', post)),
  ];
  await gateway.data('mutation ($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
  gateway.subject = 'ada';
  return gateway;
}

const listOf = (field: string): string => `{ person(login: "bob") { list: ${field} { totalCount nodes { number } } } }`;
const holding = (...numbers: readonly number[]) => ({
  person: { list: { totalCount: numbers.length, nodes: numbers.map((number) => ({ number })) } },
});

test('the posts of somebody who has blocked the client are not read', async () => {
  const gateway = await graphWith('read: ["author.blocked"]');
  using list = vi.spyOn(MemoryReadSession.prototype, 'list');
  expect(await gateway.data(listOf('posts'))).toEqual(holding());
  expect(new Set(list.mock.calls.map(([, type]) => type))).toEqual(new Set(['blockedby']));
  gateway.subject = 'bob';
  expect(await gateway.data(listOf('posts'))).toEqual(holding(2, 1));
});

test.each([
  ['has a condition', 'read: ["author.blocked"], where: { number: { eq: 2 } }', 'posts', holding(1)],
  ['does not lead through its owner', 'read: ["author.blocked"]', 'reviewed', holding(3)],
])('a list is checked entry by entry if the denial %s', async (_, denial, field, expected) => {
  const gateway = await graphWith(denial);
  expect(await gateway.data(listOf(field))).toEqual(expected);
});
