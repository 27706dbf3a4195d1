// Goal: no change gives the right to make it, by whichever route it comes, and changes that found each other in some order still work.
import { beforeEach, expect, test } from 'vitest';
import { appWith, change, codeOf, setFunctionTimeLimit } from '#tests/functions/app-with-functions.ts';
import { startWithRules } from './graph-with-rules.ts';

interface Rules {
  readonly editor?: string;
  readonly isChief?: string;
  readonly project?: string;
}

const byEditors = '@access(write: ["mayUpdate(project)"])';

const typesWith = ({ editor = byEditors, isChief = '', project = '' }: Rules) => `extend schema @strict
  extend type Person @access(read: ["everybody"])
  type Project @entity @access(read: ["everybody"], write: ["owner", "editors.person"]) {
    owner: Person @association(type: "ownedby", inverse: "owns") @access(remove: ["owner"])
    editors: [Editor!]! @association(type: "editors", inverse: "edits")
  }
  type Editor @entity @access(read: ["everybody"]) ${editor} {
    code: String @unique
    isChief: Boolean! @default(value: false) @index ${isChief}
    project: Project @association(type: "edits", inverse: "editors") ${project}
    person: Person @association(type: "heldby", inverse: "holds")
    invite: Invite @association(type: "accepts", inverse: "acceptedby")
  }
  type Invite @entity @access(read: ["everybody"], write: ["mayUpdate(project)"]) {
    project: Project @association(type: "invitesto", inverse: "invites")
    guest: Person @association(type: "invited", inverse: "invitedby")
  }`;

/** Ada owns the project, and Eve is a stranger. */
async function startProject(rules: Rules = {}) {
  const started = await startWithRules(typesWith(rules));
  const [ada, eve] = await started.people('ada', 'eve');
  const [project] = await started.write({ createProject: { owner: ada } });
  return { ...started, ada, eve, project, own: { project, person: eve } };
}

beforeEach(() => setFunctionTimeLimit());

test('a stranger cannot appoint themselves, but the owner and the editors appoint people', async () => {
  const { graph, tryAs, ada, project, own } = await startProject();
  await expect(
    change(graph.as('eve'), '($own: CreateEditorInput!) { createEditor(input: $own) { editor { id } } }', { own }),
  ).rejects.toThrow(
    'you may not create such a Editor, since a change cannot give the right to make it (the schema allows it to: mayUpdate(project))',
  );
  expect(await tryAs('eve', { upsertEditor: { ...own, code: 'a' } })).toBe('FORBIDDEN');
  expect(await tryAs('eve', { createEditor: own }, { createEditor: own })).toBe('FORBIDDEN');
  const connect = { updateProject: { id: project, editors: { connect: ['#0'] } } };
  expect(await tryAs('eve', { createEditor: { person: own.person } }, connect)).toBe('FORBIDDEN');
  const signUp = { createPerson: { name: 'new' } };
  expect(await tryAs('new', signUp, { createEditor: { project, person: '#0' } })).toBe('FORBIDDEN');
  expect(await tryAs('new', signUp, { createProject: {} }, { createEditor: { project: '#1', person: '#0' } })).toBe(
    'done',
  );
  expect(await tryAs('ada', { createEditor: own })).toBe('done');
  expect(await tryAs('eve', { createEditor: { project, person: ada } })).toBe('done');
});

test('an editor moves only to a project that they may change without the move', async () => {
  const { graph, write, tryAs, eve, project } = await startProject();
  const [, id, second] = await write(
    { createProject: {} },
    { createEditor: { project: '#0', person: eve, code: 'a' } },
    { createProject: { owner: eve } },
  );
  const moveTo = (to: unknown) => ({ updateEditor: { id, project: to } });
  expect(await tryAs('eve', moveTo(project))).toBe('FORBIDDEN');
  expect(await tryAs('eve', moveTo(project), moveTo(second), moveTo(project))).toBe('FORBIDDEN');
  expect(await tryAs('eve', { upsertEditor: { code: 'a', project } })).toBe('FORBIDDEN');
  const bulk = `{ updateEditors(input: { where: { isChief: { eq: false } }, set: { project: "${project}" } }) { count } }`;
  expect(await codeOf(change(graph.as('eve'), bulk))).toBe('FORBIDDEN');
  expect(await tryAs('eve', { updateEditor: { id, code: 'b' } })).toBe('done');
  expect(await tryAs('eve', moveTo(second))).toBe('done');
});

test('an owner hands a project over and stays its editor in one batch', async () => {
  const { graph, tryAs, ada, eve, project } = await startProject();
  const handOver = { updateProject: { id: project, owner: eve } };
  expect(await tryAs('ada', handOver)).toBe('FORBIDDEN');
  expect(await tryAs('ada', handOver, { createEditor: { project, person: ada } })).toBe('done');
  await expect(
    change(graph.as('ada'), `{ updateProject(input: { id: "${project}", owner: "${ada}" }) { project { id } } }`),
  ).rejects.toThrow('you may not replace this owner (the schema allows it to: owner)');
});

test('an editor replaces their own entity in one batch', async () => {
  const { write, tryAs, own } = await startProject();
  const [id] = await write({ createEditor: own });
  expect(await tryAs('eve', { deleteEditor: { id } }, { createEditor: own })).toBe('done');
});

test('a person joins an open project and acts as its editor in one batch, in any order and size', async () => {
  const { tryAs, project, own } = await startProject({ editor: '@access(create: ["person"])' });
  const invites = Array.from({ length: 498 }, () => ({ createInvite: { project } }));
  expect(await tryAs('eve', ...invites)).toBe('FORBIDDEN');
  expect(await tryAs('eve', ...invites, { createEditor: own })).toBe('done');
});

test('the largest batch of editors is decided within the limits', async () => {
  const { tryAs, own } = await startProject();
  const editors = Array.from({ length: 333 }, () => ({ createEditor: own }));
  expect(await tryAs('eve', ...editors)).toBe('FORBIDDEN');
  expect(await tryAs('ada', { createEditor: own })).toBe('done');
  expect(await tryAs('eve', ...editors)).toBe('done');
});

test('a new entity gives no right while its own right depends on that', async () => {
  const { write, tryAs, eve, project, own } = await startProject({ editor: '@access(create: ["invite.guest"])' });
  const createInvite = { project, guest: eve };
  expect(await tryAs('eve', { createInvite }, { createEditor: { ...own, invite: '#0' } })).toBe('FORBIDDEN');
  const [invite] = await write({ createInvite });
  expect(await tryAs('eve', { createInvite }, { createEditor: { ...own, invite } })).toBe('done');
});

const open = '@access(create: ["person"])';
const withoutChief = '{ project: { editors: { none: { isChief: { eq: true } } } } }';

test.each<[string, Rules]>([
  ['the rule of a property', { editor: open, isChief: byEditors }],
  ['the rule of an association', { editor: open, project: '@access(add: ["project.editors.person"])' }],
  ['a denial', { editor: `${open} @deny(create: ["everybody"], where: ${withoutChief})` }],
  ['a negation', { editor: `@access(create: ["person"], where: { not: ${withoutChief} })` }],
])('a new entity does not get past %s by its own existence', async (_, rules) => {
  const { write, tryAs, own } = await startProject(rules);
  const chief = { createEditor: { ...own, isChief: true } };
  expect(await tryAs('eve', chief)).toBe('FORBIDDEN');
  expect(await tryAs('eve', { createProject: {} }, { createEditor: { ...chief.createEditor, project: '#0' } })).toBe(
    'done',
  );
  await write(chief);
  expect(await tryAs('eve', chief)).toBe('done');
});

test('a new value does not give the right to set it', async () => {
  const { write, tryAs, own } = await startProject({
    editor: `@access(update: ["person"], where: { or: [{ isChief: { eq: false } }, { not: ${withoutChief} }] })`,
  });
  const [id] = await write({ createEditor: own });
  expect(await tryAs('eve', { updateEditor: { id, isChief: true } })).toBe('FORBIDDEN');
  await write({ createEditor: { ...own, isChief: true } });
  expect(await tryAs('eve', { updateEditor: { id, isChief: true } })).toBe('done');
});

test.each(['', '@unique(fields: ["project", "person"])'])(
  'nobody promotes themselves in a long list %s',
  async (unique) => {
    const { graph, write, writeMany, tryAs, ada, project, own } = await startProject({
      editor: `${unique} @access(write: ["person"], where: { isChief: { eq: false } }) @access(write: ["project.editors(isChief: true).person"])`,
    });
    await write({ createEditor: { project, person: ada, isChief: true } });
    const others = await writeMany(150, (nth) => ({ createPerson: { name: `p${nth}` } }));
    await writeMany(150, (nth) => ({ createEditor: { project, person: others[nth] } }));
    const input = { ...own, isChief: true };
    expect(await tryAs('eve', { createEditor: input })).toBe('FORBIDDEN');
    const { text } = await graph.why({ subject: 'eve', right: 'create', type: 'Editor', input });
    expect(text).toMatch(/cannot give the right[^]*grant holds[^]*editors leads to the new Editor/);
    const [id] = await write({ createEditor: own });
    const promotion = { updateEditor: { id, isChief: true } };
    expect(await tryAs('eve', promotion)).toBe('FORBIDDEN');
    expect(
      await tryAs('ada', { updateProject: { id: project, owner: null } }, promotion, { createEditor: { project } }),
    ).toBe('done');
  },
);

test('a chain of changes that need each other has a bound', async () => {
  const { writeMany, write, tryAs, eve } = await startProject({
    editor: '@access(create: ["mayUpdate(invite.project)"])',
  });
  const projects = await writeMany(52, () => ({ createProject: {} }));
  const invites = await writeMany(51, (nth) => ({ createInvite: { project: projects[nth] } }));
  await write({ updateProject: { id: projects[0], owner: eve } });
  const chain = invites.map((invite, nth) => ({ createEditor: { invite, project: projects[nth + 1], person: eve } }));
  expect(await tryAs('eve', ...chain)).toBe('LIMIT_EXCEEDED');
  expect(await tryAs('eve', ...chain.slice(0, 50))).toBe('done');
});

test('a function founds a project in several calls, but gets into no other one', async () => {
  const { graph } = await appWith(
    `type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }
    ${typesWith({})}
    extend type Project @access(create: ["everybody"]) @intended(field: "owner", who: "editors.person", may: ["write in another's name"])
      @intended(field: "owner", who: "everybody", may: ["write in another's name"])
    extend type Mutation { join(person: ID!, project: ID, moveTo: ID): Boolean @access(call: ["everybody"]) }`,
    `export function join({ person, project, moveTo }, graph) {
      const { id } = graph.createEditor({ person, project: project ?? graph.createProject({}).id });
      if (moveTo) graph.updateEditor({ id, project: moveTo });
      return true;
    }`,
    { memory: true, social: false },
  );
  const { batch } = await change<{ batch: { ids: string[] } }>(
    graph,
    '{ batch(input: { operations: [{ createPerson: { name: "eve" } }, { createProject: {} }] }) { ids } }',
  );
  const [eve, project] = batch.ids;
  const join = (more: string) => codeOf(change(graph.as('eve'), `{ join(person: "${eve}" ${more}) }`));
  expect(await join(`project: "${project}"`)).toBe('FORBIDDEN');
  expect(await join(`moveTo: "${project}"`)).toBe('FORBIDDEN');
  expect(await join('')).toBe('done');
});
