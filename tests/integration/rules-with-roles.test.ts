// Goal: rules about memberships hold where their keys cannot be trusted, and the short spellings mean what the manual says.
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { appWith, codeOf } from '#tests/functions/app-with-functions.ts';
import { startWithRules } from './graph-with-rules.ts';

const unique = '@unique(fields: ["group", "person"])';
const typesWith = (ofMembership: string) => `
  enum Rank { MEMBER ADMIN BANNED }
  type Group @entity @access(read: ["signedIn"], write: ["memberships(rank: ADMIN).person"]) @deny(read: ["memberships(rank: BANNED).person"]) {
    name: String
    memberships: [Membership!]! @association(type: "memberships", inverse: "memberof")
  }
  type Membership @entity ${ofMembership} @access(write: []) {
    rank: Rank! @index
    group: Group! @association(type: "memberof", inverse: "memberships")
    person: Person! @association(type: "heldby", inverse: "holds")
  }
  type Doc @entity @access(read: ["mayRead(groups)"]) { groups: [Group!]! @association(type: "shownin", inverse: "shows") }`;

test('both of two memberships count that are older than their @unique', async () => {
  const data = testFolder();
  const first = await startWithRules(typesWith(''), { data });
  const [ada, bob] = await first.people('ada', 'bob');
  const [group] = await first.write({ createGroup: {} });
  const join = (person: string | undefined, rank: string) => ({ createMembership: { group, person, rank } });
  await first.write(join(ada, 'MEMBER'), join(ada, 'ADMIN'), join(bob, 'MEMBER'), join(bob, 'BANNED'));
  await first.graph.stop();
  const lines: string[] = [];
  const refusal = await startWithRules(typesWith(unique), { data }).then(String, String);
  const accepted = `${typesWith(unique)} ${/extend schema @abandon.*"\)/.exec(refusal)?.[0]}`;
  const { graph, tryAs } = await startWithRules(accepted, { data, log: (line) => lines.push(line) });
  await expect.poll(() => lines.join(), { timeout: 30_000 }).toContain('KEY_CONFLICTS');
  expect(await tryAs('ada', { updateGroup: { id: group, name: 'Choir' } })).toBe('done');
  expect(await graph.as('bob').query('{ groups { nodes { id } } }')).toEqual({ groups: { nodes: [] } });
});

test.each(['', unique])(
  'a ban that is inherited through a list counts only for its own entry %s',
  async (directive) => {
    const { graph, people, write } = await startWithRules(typesWith(directive));
    const [, person] = await people('ada', 'bob');
    await write(
      { createGroup: {} },
      { createGroup: {} },
      { createMembership: { group: '#0', person, rank: 'BANNED' } },
      { createDoc: { groups: ['#0'] } },
      { createDoc: { groups: ['#0', '#1'] } },
    );
    const seenBy = (name: string | null) => graph.as(name).query('{ docs { totalCount nodes { __typename } } }');
    const seen = (length: number) => ({
      docs: { totalCount: length, nodes: Array.from({ length }, () => ({ __typename: 'Doc' })) },
    });
    expect(await Promise.all(['ada', 'bob', null].map(seenBy))).toEqual([2, 1, 0].map(seen));
  },
);

test('a denial of an association holds for a person who signs up in the same batch', async () => {
  const { write, tryAs } = await startWithRules(`type Club @entity @access(read: ["everybody"]) {
    isClosed: Boolean! @index
    members: [Person!]! @association(type: "has", inverse: "isin")
      @access(add: ["target"]) @deny(add: ["everybody"], where: { isClosed: { eq: true } })
  }`);
  const [closed, open] = await write({ createClub: { isClosed: true } }, { createClub: { isClosed: false } });
  const join = (from?: string) =>
    tryAs('eve', { createPerson: { name: 'eve' } }, { addAssociation: { from, type: 'has', to: '#0' } });
  expect([await join(closed), await join(open)]).toEqual(['FORBIDDEN', 'done']);
});

test.each(['', '@async'])('call says who may call a function %s', async (directive) => {
  const { graph } = await appWith(
    `extend type User @subject @access(read: ["everybody"]) extend type Mutation {
      open: Boolean ${directive} @visitors @access(call: ["everybody"])
      personal: Boolean ${directive} @visitors @access(call: ["signedIn"])
      internal: Boolean ${directive} @access(call: [])
    }`,
    `export const open = ${directive.slice(1)} () => true, personal = open, internal = open;`,
  );
  await graph.mutate('mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }');
  const callsOf = (client: Pick<typeof graph, 'mutate'>) =>
    Promise.all(['open', 'personal', 'internal'].map((name) => codeOf(client.mutate(`mutation { ${name} }`))));
  expect(await callsOf(graph)).toEqual(['done', 'done', 'done']);
  expect(await callsOf(graph.as('ada'))).toEqual(['done', 'done', 'FORBIDDEN']);
  expect(await callsOf(graph.as(null))).toEqual(['done', 'FORBIDDEN', 'FORBIDDEN']);
});
