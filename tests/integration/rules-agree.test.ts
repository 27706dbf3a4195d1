// Goal: a rule means the same in memory and in SQL, from both ends of an association, and past every bound. Method: a node in this process.
import { describe, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { startWithRules } from './graph-with-rules.ts';

const docQuery = (id = '') =>
  `{ doc(id: "${id}") { price } docs { totalCount nodes { price } } docsAggregate { sum { price } } }`;
const seen = {
  doc: { price: 7 },
  docs: { totalCount: 1, nodes: [{ price: 7 }] },
  docsAggregate: { sum: { price: 7 } },
};
const hidden = {
  doc: null,
  docs: { totalCount: 0, nodes: [] },
  docsAggregate: expect.not.objectContaining(seen.docsAggregate),
};

describe.each([
  ['in memory', {}],
  ['in the database', sqlOnly],
])('with the indexes %s', (_where, env) => {
  test('a rule that is inherited from a union asks no type for the properties of another', async () => {
    const types = `
      union Topic = Person | Tool
      type Tool @entity @access(read: []) @access(where: { size: { lt: 7 } }, update: ["signedIn"]) { size: Int @index }
      type Loan @entity @access(read: ["everybody"]) { topic: Topic @access(read: ["mayUpdate(target)"]) }`;
    const { graph, people, write } = await startWithRules(types, { env });
    const [ada, bob] = await people('ada', 'bob');
    const [tool] = await write({ createTool: { size: 1 } });
    await write(...[ada, ada, bob, tool].map((topic) => ({ createLoan: { topic } })));
    const query = '{ loansAggregate { groups(by: [topic]) { keys { topic { ... on Person { name } } } count } } }';
    const { loansAggregate } = await graph.as('ada').query<{ loansAggregate: { groups: object[] } }>(query);
    expect(new Set(loansAggregate.groups)).toEqual(
      new Set([
        { keys: { topic: { name: 'ada' } }, count: 2 },
        { keys: { topic: null }, count: 2 },
      ]),
    );
  });

  test('of a list that has become single, only the newest edge counts', async () => {
    const data = testFolder();
    const typesWith = (owner: string) => `
    extend type Person { docs: [Doc!]! @association(type: "owns", inverse: "ownedby") }
    type Doc @entity @access(read: ["owner"]) {
      price: Int @index
      owner: ${owner} @association(type: "ownedby", inverse: "owns")
      owners: [Person!]! @through(paths: ["owner"])
    }`;
    const first = await startWithRules(typesWith('Person'), { data, env });
    const [ada, bob] = await first.people('ada', 'bob');
    await first.graph.stop();
    const second = await startWithRules(typesWith('[Person!]!'), { data, env });
    const [doc] = await second.write({ createDoc: { price: 7, owner: [ada, bob] } });
    await second.graph.stop();

    const abandoned = 'extend schema @abandon(data: "ownedby as a list")';
    const { graph } = await startWithRules(`${typesWith('Person')} ${abandoned}`, { data, env });
    expect(await graph.as('bob').query(docQuery(doc))).toEqual(seen);
    expect(await graph.as('ada').query(docQuery(doc))).toEqual(hidden);
    expect(await graph.as('ada').query('{ person(name: "ada") { docs { totalCount nodes { price } } } }')).toEqual({
      person: { docs: hidden.docs },
    });
    expect(
      await graph.query(
        `{ docs(where: { owner: { id: { eq: "${ada}" } } }) { totalCount } doc(id: "${doc}") { owners { nodes { name } } } }`,
      ),
    ).toEqual({
      docs: { totalCount: 0 },
      doc: { owners: { nodes: [{ name: 'bob' }] } },
    });
  });

  test('a path follows all entries of each list', async () => {
    const { graph, people, write, writeMany } = await startWithRules(
      `
    type Team @entity @access(read: ["everybody"]) { members: [Person!]! @association(type: "has", inverse: "isin") }
    type Firm @entity @access(read: ["everybody"]) { teams: [Team!]! @association(type: "teams", inverse: "teamof") }
    type Doc @entity @access(read: ["firms.teams.members"]) { price: Int @index firms: [Firm!]! @association(type: "shared", inverse: "docs") }`,
      { env },
    );
    const firms: string[] = [];
    for (const [name, length] of Object.entries({ ada: 100, bob: 100, cyd: 101 })) {
      const members = await people(name);
      const teams = await writeMany(length, (nth) => ({ createTeam: nth === 0 ? { members } : {} }));
      firms.push(...(await write({ createFirm: { teams } })));
    }
    const [doc] = await write({ createDoc: { price: 7, firms } }, { createTeam: { members: await people('dan') } });
    const answers = ['ada', 'bob', 'cyd', 'dan'].map((name) => graph.as(name).query(docQuery(doc)));
    expect(await Promise.all(answers)).toEqual([seen, seen, seen, hidden]);
  });

  test.each([
    ['a denial', '@deny(read: ["everybody"], where: { isShy: { eq: true } })', 0],
    ['a grant', '@access(read: ["self"]) @access(read: ["everybody"], where: { isShy: { eq: false } })', 1],
  ])('%s hides a symmetric association from both ends', async (_, rule, ownCount) => {
    const { graph, write } = await startWithRules(
      `extend type Person {
    isShy: Boolean! @default(value: false) @index
    friends: [Person!]! @association(type: "friend", inverse: "friend") ${rule}
  }`,
      { env },
    );
    const [ada] = await write(
      { createPerson: { name: 'ada', isShy: true } },
      { createPerson: { name: 'bob', friends: ['#0'] } },
      { createPerson: { name: 'cyd', friends: ['#1'] } },
    );
    const query = `{
    ada: person(name: "ada") { friends { totalCount } }
    bob: person(name: "bob") { friends { totalCount } }
    people(where: { friends: { some: { id: { eq: "${ada}" } } } }) { totalCount }
  }`;
    const withHers = (totalCount: number) => ({
      ada: { friends: { totalCount } },
      bob: { friends: { totalCount: totalCount + 1 } },
      people: { totalCount },
    });
    expect(await graph.as(null).query(query)).toEqual(withHers(0));
    expect(await graph.as('ada').query(query)).toEqual(withHers(ownCount));
  });
});

test('many counts are exact, and conditions work on a list of any length', async () => {
  const { graph, people, write, writeMany } = await startWithRules(`
    extend type Person {
      isPrivate: Boolean! @default(value: false) @index
      notes: [Note!]! @association(type: "wrote", inverse: "writtenby")
      approved: [Person!]! @association(type: "approves", inverse: "approvedby")
      family: [Person!]! @association(type: "family", inverse: "family")
      tags: [Tag!]! @through(paths: ["notes.tag"])
    }
    type Tag @entity @access(read: ["everybody"]) { notes: [Note!]! @association(type: "tags", inverse: "tagged") }
    type Note @entity @access(read: ["author", "author.approved", "author.family"])
      @access(read: ["everybody"], where: { stars: { gt: 0 }, author: { isPrivate: { eq: false } }, tag: {} }) {
      stars: Int @index
      author: Person! @association(type: "writtenby", inverse: "wrote")
      tag: Tag @association(type: "tagged", inverse: "tags")
    }`);
  await people('reader');
  const authors = await writeMany(12, (nth) => ({ createPerson: { name: `author${nth}` } }));
  const [tag] = await write({ createTag: {} });
  const notes = await writeMany(12 * 900, (nth) => ({
    createNote: { author: authors[nth % 12], tag, stars: nth < 12 ? 0 : nth === 12 ? 2 : 1 },
  }));
  const reader = graph.as('reader');
  expect(await reader.query('{ people(first: 12) { nodes { notes { totalCount } } } }')).toEqual({
    people: { nodes: authors.map(() => ({ notes: { totalCount: 899 } })) },
  });
  for (const [some, totalCount] of [
    [`id: { eq: "${notes[12]}" }`, 1],
    [`id: { eq: "${notes[0]}" }`, 0],
    ['stars: { eq: 2 }', 1],
    ['stars: { eq: 0 }', 0],
  ]) {
    const tags = `tags(where: { notes: { some: { ${some} } } }) { totalCount }`;
    expect(await reader.query(`{ ${tags} person(name: "author0") { ${tags} } }`), `${some}`).toEqual({
      tags: { totalCount },
      person: { tags: { totalCount } },
    });
  }
  // If the list of the tag were searched for each note, this would take minutes.
  expect(
    await reader.query('{ notesAggregate(where: { tag: { notes: { none: { stars: { eq: 5 } } } } }) { count } }'),
  ).toEqual({ notesAggregate: { count: 12 * 899 } });
});

test('the leader searches a list once for a whole batch, and refuses a batch whose rules need too many look-ups', async () => {
  const { write, writeMany, tryAs } = await startWithRules(`
    extend type Person { level: Int @index teams: [Team!]! @association(type: "memberof", inverse: "members") }
    type Team @entity @access(read: ["everybody"]) { members: [Person!]! @association(type: "members", inverse: "memberof") }
    type Task @entity @access(read: ["everybody"]) ${Array.from({ length: 30 }, (_, level) => `@access(write: ["team.members"], where: { team: { members: { some: { level: { eq: ${level} } } } } })`).join(' ')} {
      isDone: Boolean
      team: Team @association(type: "taskof", inverse: "tasks")
    }`);
  const teams = await writeMany(4, () => ({ createTeam: {} }));
  await write({ createPerson: { name: 'ada', level: 29, teams } });
  for (const half of [0, 1]) await writeMany(150, (nth) => ({ createPerson: { name: `member${half}-${nth}`, teams } }));
  const finish = (ids: readonly string[]) => tryAs('ada', ...ids.map((id) => ({ updateTask: { id, isDone: true } })));
  expect(await finish(await writeMany(100, () => ({ createTask: { team: teams[0] } })))).toBe('done');
  expect(await finish(await writeMany(4, (nth) => ({ createTask: { team: teams[nth] } })))).toBe('LIMIT_EXCEEDED');
});
