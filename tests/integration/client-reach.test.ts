// Goal: a query gets the ids that the client reaches in place of a repeated step, and has the answer of the rules, also where these are too many.
// Method: a node in this process, whose queries are watched. `repeated-steps.test.ts` has the bound of 8 steps and the cycles.
import { describe, expect, test, vi } from 'vitest';
import { Reader } from '#server/gateway/context/reader.ts';
import { nestedConditions } from '#server/graph/rules/logic.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { startWithRules } from './graph-with-rules.ts';

type Started = Awaited<ReturnType<typeof startWithRules>>;

const typesWith = (rules: string) => `
  enum Role { MEMBER ADMIN }
  type Club @entity @access(read: ["members"]) {
    parent: Club
    subclubs: [Club!]! @association(of: "parent")
    members: [Person!]!
    memberships: [Membership!]! @association(of: "club")
  }
  type Membership @entity { role: Role! @index, club: Club!, person: Person! }
  type Post @entity ${rules} { club: Club! }`;
const admins = 'club.parent+.memberships(role: ADMIN).person';
const query = '{ posts { totalCount } }';

/** Ada is an admin of the top club, and Bob a member. Neither may read a club. The top club has a post, and so have two clubs below it. */
async function startWithClubs(rules: string, env: Readonly<Record<string, string>>) {
  const started = await startWithRules(typesWith(rules), { env });
  const [ada, bob] = await started.people('ada', 'bob');
  const [top, middle, bottom, , ofBob] = await started.write(
    { createClub: {} },
    { createClub: { parent: '#0' } },
    { createClub: { parent: '#1' } },
    { createMembership: { role: 'ADMIN', club: '#0', person: ada } },
    { createMembership: { role: 'MEMBER', club: '#0', person: bob } },
    ...['#0', '#1', '#2'].map((club) => ({ createPost: { club } })),
  );
  return { ...started, top, middle, bottom, ofBob };
}

/** The number of posts that a person reads, and the associations that the queries for it follow. */
async function countedBy({ graph }: Started, name: string) {
  const asked = vi.spyOn(Reader.prototype, 'query');
  try {
    const { posts } = await graph.as(name).query<{ posts: { totalCount: number } }>(query);
    const all = asked.mock.calls.flatMap(([each]) => nestedConditions(('where' in each && each.where) || []));
    const steps = all.filter((each) => each.kind === 'associated');
    return {
      count: posts.totalCount,
      repeats: steps.some(({ repetition }) => repetition !== undefined),
      readsMemberships: steps.some(({ type }) => type === 'Membership'),
    };
  } finally {
    asked.mockRestore();
  }
}

describe.each([
  ['in memory', {}],
  ['in the database', sqlOnly],
])('with the indexes %s', (_where, env) => {
  test('a grant is asked as the ids of the clubs that it reaches, also if they are hidden', async () => {
    const started = await startWithClubs(`@access(read: ["${admins}"])`, env);
    expect(await countedBy(started, 'ada')).toEqual({ count: 2, repeats: false, readsMemberships: false });
    expect(await countedBy(started, 'bob')).toEqual({ count: 0, repeats: false, readsMemberships: false });
  });

  test('of a denial, only the length of the chain is left to ask', async () => {
    const started = await startWithClubs(`@access(read: ["everybody"]) @deny(read: ["${admins}"])`, env);
    expect(await countedBy(started, 'ada')).toEqual({ count: 1, repeats: true, readsMemberships: false });
    expect(await countedBy(started, 'bob')).toEqual({ count: 3, repeats: true, readsMemberships: false });
  });

  test('only a person who reaches more than 2,000 clubs gets the step as it is', async () => {
    const started = await startWithClubs(`@access(read: ["${admins}"])`, env);
    await started.writeMany(1_998, () => ({ createClub: { parent: started.middle } }));
    expect(await countedBy(started, 'ada')).toMatchObject({ count: 2, repeats: false });
    await started.write({ createClub: { parent: started.bottom } }, { createPost: { club: '#0' } });
    expect(await countedBy(started, 'ada')).toMatchObject({ count: 3, repeats: true });
    expect(await countedBy(started, 'bob')).toMatchObject({ count: 0, repeats: false });
  });

  test('a list has only its own type, although a shared association also leads back to another', async () => {
    const rules = '@access(read: ["parent+.admins"])';
    const { graph, people, write } = await startWithRules(
      `interface Filed { parent: Folder }
      type Folder implements Filed @entity ${rules} { admins: [Person!]!, entries: [Filed!]! @association(of: "parent") }
      type Note implements Filed @entity ${rules} { text: String }`,
      { env },
    );
    const [, folder, ...notes] = await write(
      { createFolder: { admins: await people('ada') } },
      { createFolder: { parent: '#0' } },
      { createNote: { parent: '#0' } },
      { createNote: { parent: '#1' } },
    );
    const lists = '{ folders { totalCount nodes { id } } notes { totalCount nodes { id } } notesAggregate { count } }';
    expect(await graph.as('ada').query(lists)).toEqual({
      folders: { totalCount: 1, nodes: [{ id: folder }] },
      notes: { totalCount: 2, nodes: notes.toReversed().map((id) => ({ id })) },
      notesAggregate: { count: 2 },
    });
  });

  test('a live query and a cached answer follow all that the ids were read from', async () => {
    const { graph, write, top, middle, bottom, ofBob } = await startWithClubs(`@access(read: ["${admins}"])`, env);
    const live = graph.as('bob').live(query)[Symbol.asyncIterator]();
    const expectCount = async (totalCount: number): Promise<void> => {
      expect((await live.next()).value).toEqual({ posts: { totalCount } });
      expect(await graph.as('bob').query(query)).toEqual({ posts: { totalCount } });
    };
    await expectCount(0);
    await write({ updateMembership: { id: ofBob, role: 'ADMIN' } });
    await expectCount(2);
    await write({ updateClub: { id: bottom, parent: null } });
    await expectCount(1);
    await write({ updateClub: { id: bottom, parent: top } });
    await expectCount(2);
    await write({ updateMembership: { id: ofBob, club: middle } });
    await expectCount(0);
    await live.return?.();
  });
});
