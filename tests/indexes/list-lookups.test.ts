// Goal: lists that name or exclude entities, and short ones, need neither an index nor the database. Method: each is compared with the same list under
// a further condition that every entity meets, and that must be checked for each.
import { expect, test, vi } from 'vitest';
import { IndexRead } from '#server/cache/indexes/index-read.ts';
import { NodeReadSession } from '#server/cluster/read-view/read-session.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], where: { isHidden: { eq: false } }) {
  handle: String! @index
  age: Int! @index
  isHidden: Boolean! @index
}
type Club @entity(key: "name") @access(read: ["everybody"]) {
  name: String!
  members: [Person!]! @association(type: "members", inverse: "memberof")
}`;

const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
const selection = '{ totalCount edges { cursor time node { handle } } pageInfo { hasNextPage hasPreviousPage } }';
const byChecking = 'handle: { contains: "p" }';

interface Answer {
  readonly club: { readonly members: { readonly edges: readonly { readonly cursor: string }[] } };
}

test('look-ups give the same answer as checking each entry', async () => {
  await using graph = await startPatiently({ schema, memory: true, social: false });
  const people = Array.from({ length: 40 }, (_, nth) => ({ handle: `p${nth}`, age: nth % 3, isHidden: nth % 5 === 4 }));
  const members = people.map((_, nth) => `#${nth}`);
  const operations = [
    ...people.map((createPerson) => ({ createPerson })),
    { createClub: { name: 'short', members: members.slice(0, 10) } },
    { createClub: { name: 'long', members } },
  ];
  const { ids } = (await graph.mutate<{ batch: { ids: string[] } }>(batch, { operations })).batch;
  const some = `id: { in: ${JSON.stringify([0, 0, 4, 7, 8, 38].map((nth) => ids[nth]))} }`;
  const byIds = ['id: { isMe: true }', 'id: { isMe: false }', some, `not: { ${some} }`, `${some} age: { gt: 0 }`];
  const lists = [
    ...byIds.flatMap((where) => ['short', 'long'].map((club) => ({ club, where, order: '' }))),
    { club: 'long', where: some, order: 'orderBy: { age: ASC }' },
    { club: 'short', where: 'age: { lt: 2 }', order: '' },
    { club: 'short', where: 'id: { isMe: false }', order: 'orderBy: { age: DESC }' },
    { club: 'short', where: '', order: 'orderBy: { age: DESC } thenBy: { handle: ASC }' },
  ];
  using fetch = vi.spyOn(NodeReadSession.prototype, 'fetch');
  using index = vi.spyOn(IndexRead.prototype, 'index');
  for (const caller of ['p7', 'p38', 'stranger'])
    for (const { club, where, order } of lists) {
      const read = (args: string) =>
        graph.as(caller).query<Answer>(`{ club(name: "${club}") { members(${args}) ${selection} } }`);
      const cursor = (await read('first: 3')).club.members.edges.at(-1)?.cursor;
      const fromCursor = order === '' ? [`first: 2 after: "${cursor}"`, `last: 1 before: "${cursor}"`] : [];
      for (const page of ['first: 2', 'last: 3', ...fromCursor]) {
        const expected = await read(`where: { ${where} ${byChecking} } ${order} ${page}`);
        const args = `where: { ${where} } ${order} ${page}`;
        fetch.mockClear();
        index.mockClear();
        expect(await read(args), `${caller} ${club} ${args}`).toEqual(expected);
        expect(fetch, `${caller} ${club} ${args}`).not.toHaveBeenCalled();
        // Later pages of a long list, and those from its end, are found in its index.
        const isFromHead = club === 'short' || where.startsWith('id: { in') || page === 'first: 2';
        if (isFromHead) expect(index, `${caller} ${club} ${args}`).not.toHaveBeenCalled();
      }
    }
});
