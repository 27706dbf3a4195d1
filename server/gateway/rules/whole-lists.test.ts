// Goal: where the owner of a list decides who reads its entities, only denials are checked one by one. Method: the cache is empty, so fills show all look-ups.
import { expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const types = (listed: string): string => `
  type Person @entity(key: "login") @access(read: ["everybody"]) {
    login: String! @subject
    blocked: [Person!]! @association(type: "bars", inverse: "barredby")
  }
  type Club @entity(key: "slug") @access(read: ["everybody"]) {
    slug: String!
    isOpen: Boolean! @index
    members: [Person!]! @association(type: "has", inverse: "in")
    notes: [${listed}!]! @association(type: "holds", inverse: "heldby")
    news: [${listed}!]! @through(paths: ["notes"])
  }
  type ${listed} @entity
    @access(read: ["everybody"], where: { club: { isOpen: { eq: true } } })
    @access(read: ["club.members"])
    @deny(read: ["author.barredby"]) {
    stars: Int! @index
    author: Person @association(type: "writtenby", inverse: "wrote")
    club: Club @association(type: "heldby", inverse: "holds")
  }`;
const served = schemaWith(types('Note'));

/** Ada and Bob are members, and each has written a note. Bob and Dan have blocked Ada. */
async function club(isOpen: boolean) {
  const gateway = new TestGateway(served);
  const operations = [
    { createPerson: { login: 'ada' } },
    { createPerson: { login: 'bob', blocked: ['#0'] } },
    { createClub: { slug: 'chess', isOpen, members: ['#0', '#1'] } },
    { createNote: { stars: 1, author: '#0', club: '#2' } },
    { createNote: { stars: 2, author: '#1', club: '#2' } },
    { createPerson: { login: 'cyd' } },
    { createPerson: { login: 'dan', blocked: ['#0'] } },
  ];
  const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  return { gateway, note: textAt(await gateway.data(batch, { operations }), 'batch', 'ids', 4) };
}

test.each([
  { isOpen: true, subject: null, seen: [2, 1], ofEach: [] },
  { isOpen: false, subject: 'ada', seen: [2, 1], ofEach: [] },
  { isOpen: false, subject: 'cyd', seen: [], ofEach: [] },
  { isOpen: true, subject: 'bob', seen: [2], ofEach: ['writtenby'] },
  { isOpen: false, subject: 'bob', seen: [2], ofEach: ['writtenby'] },
  { isOpen: false, subject: 'dan', seen: [], ofEach: [] },
])('$subject reads the notes of a club (open: $isOpen)', async ({ isOpen, subject, seen, ofEach }) => {
  const { gateway } = await club(isOpen);
  gateway.subject = subject;
  gateway.node.forget();
  for (const list of ['notes', 'notes(orderBy: { stars: DESC })', 'news'])
    expect(await gateway.data(`{ club(slug: "chess") { list: ${list} { totalCount nodes { stars } } } }`)).toEqual({
      club: { list: { totalCount: seen.length, nodes: seen.map((stars) => ({ stars })) } },
    });
  const read = gateway.node.state.fills.flatMap(({ keys }) => keys);
  const isRead = (type: string): boolean => read.some((key) => key.kind === 'list' && key.type === type);
  expect(['heldby', 'writtenby'].filter(isRead)).toEqual(ofEach);
});

test.each(['ada', 'bob'])('an entity from before the list had its type keeps its own rule for %s', async (subject) => {
  const { gateway, note } = await club(true);
  const later = schemaWith(`${types('Memo')} type Note @entity @access(read: []) { stars: Int! }`);
  const client = Object.assign(new TestGateway(later, gateway.node), { subject });
  const data = await client.data(`{ club(slug: "chess") { notes { edges { time } } } note(id: "${note}") { stars } }`);
  expect(data['note']).toBeNull();
});
