// Goal: named rights and «and» keep what the long forms have, and functions, pages and operators can ask for a right by its name.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { typesCommand } from '#server/command-line/check-command.ts';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { appWith, change, codeOf, setFunctionTimeLimit } from '#tests/functions/app-with-functions.ts';
import { startWithRules } from './graph-with-rules.ts';

const types = (ofPost = '@access(create: ["author and may(member, group)"])') => `
  extend schema @strict
  enum Rank { MEMBER ADMIN BANNED }
  extend type Person @access(read: ["everybody"])
  type Group @entity
    @right(name: "member", who: ["memberships(rank: [MEMBER, ADMIN]).person"])
    @right(name: "admin", who: ["memberships(rank: ADMIN).person"])
    @right(name: "banned", who: ["memberships(rank: BANNED).person"])
    @access(read: ["signedIn"], create: ["signedIn"], update: ["may(admin)"]) @deny(read: ["may(banned)"]) {
    memberships: [Membership!]! @association(type: "memberships", inverse: "memberof")
  }
  type Membership @entity @unique(fields: ["group", "person"]) @access(read: ["mayRead(group)"], write: ["may(admin, group)"]) {
    rank: Rank! @index
    group: Group! @association(type: "memberof", inverse: "memberships")
    person: Person! @association(type: "heldby", inverse: "holds")
  }
  type Post @entity ${ofPost} @access(read: ["may(admin, group)"], delete: ["author and may(member, group)"]) {
    author: Person! @association(type: "by", inverse: "wrote")
    group: Group! @association(type: "in", inverse: "posts")
  }`;
const person = 'type Person @entity(key: "name", plural: "people") @subject { name: String! }';
const membership = (group: unknown, member: unknown, rank: string) => ({
  createMembership: { group, person: member, rank },
});

/** Ada is an admin, Bob a member, Cyd banned, and Eve a stranger. */
const founding = [
  ...['ada', 'bob', 'cyd', 'eve'].map((name) => ({ createPerson: { name } })),
  { createGroup: {} },
  ...['ADMIN', 'MEMBER', 'BANNED'].map((rank, nth) => membership('#4', `#${nth}`, rank)),
];

beforeEach(() => setFunctionTimeLimit());

test('«and» needs both, lets people take back, and cannot be met by the change itself', async () => {
  const { write, tryAs } = await startWithRules(types());
  const [ada, bob, , eve, group] = await write(...founding);
  const post = (author: unknown, where = group) => ({ createPost: { author, group: where } });
  expect(await tryAs('bob', post(bob))).toBe('done');
  expect(await tryAs('bob', post(ada))).toBe('FORBIDDEN');
  expect(await tryAs('eve', post(eve))).toBe('FORBIDDEN');
  expect(await tryAs('eve', membership(group, eve, 'ADMIN'), post(eve))).toBe('FORBIDDEN');
  expect(await tryAs('eve', { createGroup: {} }, membership('#0', eve, 'ADMIN'), post(eve, '#0'))).toBe('done');
  // Only admins read posts.
  const [ofBob, ofEve] = await write(post(bob), post(eve));
  expect(await tryAs('eve', { deletePost: { id: ofEve } })).toBe('NOT_FOUND');
  expect(await tryAs('bob', { deletePost: { id: ofEve } })).toBe('NOT_FOUND');
  expect(await tryAs('bob', { deletePost: { id: ofBob } })).toBe('done');
});

test('a member is found by the unique combination, however long both lists are', { timeout: 120_000 }, async () => {
  const { write, writeMany, tryAs } = await startWithRules(types());
  const [, bob, , , group] = await write(...founding);
  // A search of either list would give up after the newest 10,000 entries.
  const others = await writeMany(10_001, (nth) => ({ createPerson: { name: `p${nth}` } }));
  const groups = await writeMany(others.length, () => ({ createGroup: {} }));
  await writeMany(others.length, (nth) => membership(group, others[nth], 'MEMBER'));
  await writeMany(others.length, (nth) => membership(groups[nth], bob, 'MEMBER'));
  expect(await tryAs('bob', { createPost: { author: bob, group } })).toBe('done');
});

test('the short form is compiled to the conditions of the long one', () => {
  const isMember = '{ some: { rank: { in: [MEMBER, ADMIN] }, person: { id: { isMe: true } } } }';
  const sorted = (key: string, value: unknown): unknown =>
    key === 'where' && Array.isArray(value) ? value.toSorted((a, b) => String(a.kind).localeCompare(b.kind)) : value;
  const conditionsOf = (ofPost?: string) => {
    const { rules } = readDeclarations({ text: person + types(ofPost) }).declarations;
    return rules?.types.get('Post')?.create.grants?.map(({ where }) => JSON.parse(JSON.stringify({ where }, sorted)));
  };
  expect(conditionsOf()).toHaveLength(1);
  expect(conditionsOf()).toEqual(
    conditionsOf(`@access(create: ["author"], where: { group: { memberships: ${isMember} } })`),
  );
});

const boxes = `type Box @entity
  @right(name: "editor", who: ["mayUpdate(self)"])
  @access(read: ["everybody"], update: ["everybody"]) @deny(read: ["barred"]) {
  barred: [Person!]! @association(type: "bars")
  links: [Box!]! @association(type: "links") @access(add: ["may(editor) and mayRead(target.next)", "target.barred"])
  next: Box @association(type: "next")
}
type Sticker @entity @access(read: ["may(editor, box)"]) { box: Box @association(type: "on") }`;

test('each part of «and» keeps its inherited denials, at its own end', async () => {
  const { graph, people, write, tryAs } = await startWithRules(boxes);
  const [ada] = await people('ada');
  const [open, barred] = await write({ createBox: {} }, { createBox: { barred: [ada] } });
  const [toOpen, toBarred] = await write({ createBox: { next: open } }, { createBox: { next: barred } });
  const link = (from?: string, to?: string) => tryAs('ada', { addAssociation: { from, type: 'links', to } });
  expect([await link(toBarred, toOpen), await link(toOpen, toBarred)]).toEqual(['done', 'FORBIDDEN']);
  const question = {
    subject: 'ada',
    right: 'add',
    association: 'links',
    id: toOpen ?? '',
    target: toBarred ?? '',
  } as const;
  expect((await graph.why(question)).text).toMatch(
    /an inherited rule refuses:\n *denial holds: barred \(at target.next\)/,
  );
});

test('mayUpdate(self) in a named right includes the right to read', async () => {
  const { graph, people, write } = await startWithRules(boxes);
  const [ada] = await people('ada', 'bob');
  await write({ createBox: { barred: [ada] } }, { createSticker: { box: '#0' } });
  const seenBy = (name: string | null) => graph.as(name).query('{ stickers { totalCount } }');
  expect(await Promise.all(['ada', 'bob', null].map(seenBy))).toEqual(
    [0, 1, 0].map((totalCount) => ({ stickers: { totalCount } })),
  );
});

test('a page asks for a named right, and learns nothing of a hidden entity', async () => {
  const { graph, write } = await startWithRules(types());
  const [, bob, , , id] = await write(...founding);
  const query = 'query ($id: ID!, $right: String!) { declared { rights(id: $id) { may(right: $right) } } }';
  const ask = (name: string | null, right = 'admin') => graph.as(name).query(query, { id, right });
  const answers = (...all: (boolean | null)[]) =>
    all.map((may) => ({ declared: { rights: may === null ? null : { may } } }));
  expect(await Promise.all(['ada', 'bob', 'cyd', null].map((name) => ask(name)))).toEqual(
    answers(true, false, null, null),
  );
  await expect(ask('ada', 'owner')).rejects.toThrow('Group has no @right "owner". It has: member, admin, banned');
  await graph.mutate('mutation ($input: CreateMembershipInput!) { upsertMembership(input: $input) { __typename } }', {
    input: { group: id, person: bob, rank: 'ADMIN' },
  });
  expect([await ask('bob')]).toEqual(answers(true));
});

test('why explains a named right, and a rule that uses it', async () => {
  const { graph, write } = await startWithRules(types());
  const [, , , eve, id = ''] = await write(...founding);
  const banned = await graph.why({ subject: 'cyd', right: 'banned', id });
  expect(banned.isAllowed).toBe(true);
  expect(banned.text).toMatch(/^Person "cyd" has the right banned at .*\n {2}grant holds: memberships\(rank: BANNED\)/);
  expect((await graph.why({ subject: 'bob', right: 'admin', id })).text).toMatch(
    /lacks the right admin[^]*rank is "MEMBER"/,
  );
  const { text } = await graph.why({
    subject: 'eve',
    right: 'create',
    type: 'Post',
    input: { author: eve, group: id },
  });
  expect(text).toMatch(
    /grant fails: author and may\(member, group\).*\n *inherited from memberships\(rank: \[MEMBER, ADMIN/,
  );
  await expect(graph.why({ subject: 'eve', right: 'owner', id })).rejects.toThrow('remove, member, admin, banned');
  expect(await codeOf(graph.why({ subject: 'eve', right: 'admin', id: eve ?? '' }))).toBe('BAD_INPUT');
});

test('a function asks for a named right, and only graph.operator does so at a hidden entity', async () => {
  const { graph } = await appWith(
    `${person} ${types()} extend type Mutation { ask(right: String!, id: ID!, person: ID): [Boolean!]! @access(call: ["signedIn"]) }`,
    `export const ask = ({ right, id, person }, graph) =>
      person ? [graph.operator.may(right, id, { person })] : [graph.may(right, id), graph.operator.may(right, id)];`,
    { memory: true, social: false },
  );
  const batch = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const { ids } = (await change<{ batch: { ids: string[] } }>(graph, batch, { operations: founding })).batch;
  const [, bob, cyd, , id] = ids;
  const text = '($right: String!, $id: ID!, $person: ID) { ask(right: $right, id: $id, person: $person) }';
  const ask = async (name: string, right: string, more = {}) =>
    (await change<{ ask: boolean[] }>(graph.as(name), text, { right, id, ...more })).ask;
  expect(await ask('ada', 'admin')).toEqual([true, true]);
  expect(await ask('bob', 'admin')).toEqual([false, false]);
  expect(await ask('cyd', 'banned')).toEqual([false, true]);
  expect(await ask('ada', 'banned', { person: cyd })).toEqual([true]);
  expect(await ask('ada', 'banned', { person: bob })).toEqual([false]);
  await expect(ask('ada', 'admin', { id: bob })).rejects.toThrow('Person has no @right "admin". It has: none');
  await expect(ask('ada', 'owner')).rejects.toThrow(
    'the right must be read, update, delete, member, admin, banned, or',
  );
});

test('the types of functions know each right, and the entities that have it', async () => {
  const folder = testFolder();
  const compilerOptions = { strict: true, noEmit: true, allowImportingTsExtensions: true, lib: ['es2022'], types: [] };
  const files = {
    'instaface.graphql': `${person} ${types()}`,
    'tsconfig.json': JSON.stringify({ compilerOptions }),
    'instaface.functions.ts': `import type { Functions } from './instaface.types.ts';
      export const Post: Functions['Post'] = (post, _, graph) => {
        if (post === null) return;
        graph.may('admin', post.group, { person: post.author }) satisfies boolean;
        graph.may('member', post.group.id);
        // @ts-expect-error Only groups have it.
        graph.may('admin', post);
        // @ts-expect-error There is no such right.
        graph.may('owner', post.group);
      };`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  await typesCommand({ schema: join(folder, 'instaface.graphql') });
  const compiler = join(import.meta.dirname, '../../node_modules/.bin/tsc');
  expect(spawnSync(compiler, ['-p', folder], { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});
