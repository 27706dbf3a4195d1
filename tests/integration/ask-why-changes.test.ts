// Goal: an operator learns which rights a new entity or an association needs. `tests/product` compares random verdicts with the mutations.
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { ChangeQuestion } from '#server/embedded/start.ts';
import { startWithRules } from './graph-with-rules.ts';

const types = `extend schema @strict
  extend type Person @access(read: ["everybody"])
  type Project @entity(key: "name") @access(read: ["everybody"], write: ["owner", "editors.person"]) @deny(read: ["barred"]) {
    name: String!
    owner: Person @association(type: "ownedby", inverse: "owns")
    editors: [Editor!]! @association(type: "editors", inverse: "edits")
    fans: [Person!]! @association(type: "likedby", inverse: "likes") @access(add: ["target"], remove: ["target", "owner"])
    barred: [Person!]! @association(type: "bars", inverse: "barredby")
  }
  type Editor @entity @access(read: ["everybody"], write: ["project.owner", "project.editors.person"]) {
    title: String!
    isChief: Boolean! @default(value: false) @access(write: ["project.owner"])
    project: Project! @association(type: "edits", inverse: "editors")
    person: Person! @association(type: "heldby", inverse: "holds")
  }`;

async function startProject(options: Parameters<typeof startWithRules>[1] = {}) {
  const { graph, people, write } = await startWithRules(types, options);
  const [ada = '', eve = '', bob = ''] = await people('ada', 'eve', 'bob');
  const [project = ''] = await write({ createProject: { name: 'atlas', owner: ada, fans: [bob], barred: [bob] } });
  const why = async (question: ChangeQuestion) =>
    (await graph.why(question)).text.replaceAll(project, 'ID').replaceAll(eve, 'ID');
  return { graph, why, ada, eve, bob, project };
}

test('a creation is explained with its properties and its founding, also from the database, and is not stored', async () => {
  const data = testFolder();
  const { graph: first, eve, project } = await startProject({ data });
  await first.stop();
  const { graph } = await startWithRules(types, { data });
  const question = { right: 'create', type: 'Editor', input: { project, person: eve, isChief: true } } as const;
  expect((await graph.why({ subject: 'eve', ...question })).text).toMatchInlineSnapshot(`
    "Person "eve" may not create this Editor. The mutation fails with FORBIDDEN: you may not set the isChief of a new Editor (the schema allows it to: project.owner).
      They may not create the new Editor. The rule allows it only once the change is made, and a change cannot give the right to make it.
        grant fails: project.owner (schema:10)
          project leads to Project "atlas"
          owner leads to Person "ada", not to Person "eve"
        grant holds: project.editors.person (schema:10)
          project leads to Project "atlas"
          editors leads to the new Editor
          person leads to Person "eve"
      They may not write the isChief of the new Editor. No grant holds.
        grant fails: project.owner (schema:12)
          project leads to Project "atlas"
          owner leads to Person "ada", not to Person "eve""
  `);
  expect(await graph.why({ subject: 'ada', ...question })).toMatchObject({ isAllowed: true });
  expect(await graph.why({ subject: null, ...question })).toMatchObject({ isAllowed: false });
  expect(await graph.query('{ editors { totalCount } }')).toEqual({ editors: { totalCount: 0 } });
});

test('a sign-up is explained', async () => {
  const { why } = await startProject();
  const signUp = { right: 'create', type: 'Person', input: { name: 'new' } } as const;
  expect(await why({ subject: 'new', ...signUp })).toContain('"new" may create this Person');
  expect(await why({ subject: 'eve', ...signUp })).toContain("for somebody else's name");
});

test('an association is explained by its own rule, or by the right to update its owner', async () => {
  const { why, eve, project: id } = await startProject();
  const question = { subject: 'ada', right: 'add', id, target: eve } as const;
  expect(await why({ ...question, association: 'fans' })).toMatchInlineSnapshot(`
    "Person "ada" may not add the fans from Project "atlas" to Person "eve". The mutation fails with FORBIDDEN: you may not add Person ID to the fans of Project ID (the schema allows it to: target).
      They may not add the fans from Project "atlas" to Person "eve". No grant holds.
        grant fails: target (schema:7)
          the target is not Person "ada""
  `);
  expect(await why({ ...question, association: 'owner' })).toMatchInlineSnapshot(`
    "Person "ada" may not add the owner from Project "atlas" to Person "eve". The mutation fails with FORBIDDEN: you may not change Project ID in such a way that you could not change it afterwards (the schema allows it to: owner, editors.person).
      They may update Project "atlas". A grant holds.
        grant holds: owner (schema:3)
          owner leads to Person "ada"
        grant fails: editors.person (schema:3)
          editors leads nowhere
      They may not update Project "atlas" afterwards. No grant holds.
        grant fails: owner (schema:3)
          owner leads to Person "eve", not to Person "ada"
        grant fails: editors.person (schema:3)
          editors leads nowhere"
  `);
});

test('a hidden end refuses an addition, but not taking back', async () => {
  const { why, bob, project: id } = await startProject();
  const question = { subject: 'bob', id, association: 'fans', target: bob };
  expect(await why({ ...question, right: 'add' })).toMatch(
    /NOT_FOUND.*\n.*may not read Project "atlas". A denial holds/,
  );
  expect(await why({ ...question, right: 'remove' })).toContain('Person "bob" may remove');
});

test('an inherited denial is explained at the end that it comes from', async () => {
  const { graph, people, write } = await startWithRules(`extend schema @strict
    extend type Person @access(read: ["everybody"])
    type Tag @entity(key: "name") @access(read: ["everybody"]) @deny(read: ["everybody"], where: { level: { gt: 5 } }) {
      name: String!
      level: Int @index
    }
    type Note @entity(key: "name") @access(read: ["everybody"], write: ["owner"]) {
      name: String!
      level: Int @index
      owner: Person @association(type: "ownedby", inverse: "owns")
      tags: [Tag!]! @association(type: "tags", inverse: "tagged") @access(add: ["owner", "mayRead(target)"])
    }`);
  await people('ada');
  const [id = '', target = ''] = await write(
    { createNote: { name: 'plan', level: 9 } },
    { createTag: { name: 'open', level: 1 } },
  );
  const { isAllowed, text } = await graph.why({ subject: 'ada', right: 'add', id, association: 'tags', target });
  expect(isAllowed).toBe(true);
  expect(text).toContain('grant holds: mayRead(target)');
  expect(text).not.toContain('an inherited rule refuses');
});

test('a wrong question gets a clear error', async () => {
  const { graph, eve, project } = await startProject();
  for (const [question, code, message] of [
    ['right: "own"', 'BAD_INPUT', 'right must be one of'],
    ['right: "create"', 'BAD_INPUT', 'needs the argument type'],
    [`id: "${project}", target: "${eve}"`, 'BAD_INPUT', 'does not take the argument target'],
    ['right: "create", type: "Nothing"', 'BAD_INPUT', 'Nothing'],
    ['right: "create", type: "Editor", input: [1]', 'BAD_INPUT', 'must be an object'],
    ['right: "create", type: "Editor", input: { constructor: 1 }', 'BAD_INPUT', 'has no field "constructor"'],
    ['right: "create", type: "Editor", input: { isChief: 1 }', 'BAD_INPUT', 'input.isChief'],
    ['right: "create", type: "Project", input: { name: "atlas" }', 'CONFLICT', 'atlas'],
    [`right: "add", id: "${project}", association: "name", target: "${eve}"`, 'BAD_INPUT', 'It has: owner, editors'],
    [`right: "add", id: "${project}", association: "editors", target: "${eve}"`, 'BAD_INPUT', 'target'],
  ] as const)
    await expect(graph.query(`{ declared { why(subject: "ada", ${question}) { text } } }`)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    });
});
