// Goal: a change of the schema that gives somebody a right to stored data is refused, unless its author has stated that.
// Method: `check` at a running node, `check` at its database and a start must agree on each edit of one app.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { SchemaFinding } from '#server/checks/changes/schema-finding.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { withIntentions } from '#tests/support/intentions.ts';
import { newFolder } from './app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

const first = `extend schema @strict
  enum Role { USER ADMIN }
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
    handle: String!
    phone: String @access(read: ["self"])
    role: Role! @default(value: USER) @index @access(write: [])
    isPrivate: Boolean! @default(value: false) @index
    isShy: Boolean @index
    avatar: Post
    friends: [Person!]! @access(read: ["self"])
    blocked: [Person!]! @association
    circle: [Person!]! @through(paths: ["blocked"]) @access(read: ["self", "blocked"])
  }
  type Post @entity @access(read: ["author"], write: ["author"]) @deny(read: ["author.blocked"])
    @access(read: ["everybody"], where: { author: { isPrivate: { eq: false } } }) {
    author: Person! @association(onDelete: CASCADE)
    reviewers: [Person!]! @association
  }
  type Report @entity @access(read: ["signedIn"], caller: { role: { eq: ADMIN } }) { post: Post }`;

const operations = [
  { createPerson: { handle: 'eve' } },
  { createPerson: { handle: 'bob', role: 'ADMIN' } },
  { createPerson: { handle: 'ada', phone: '555', isPrivate: true, isShy: true, friends: ['#1'] } },
  { createPerson: { handle: 'cid', isShy: false, blocked: ['#0'] } },
  { createPost: { author: '#2', reviewers: ['#0'] } },
  { createPost: { author: '#3' } },
  { createPerson: { handle: 'dan', isShy: false, avatar: '#5' } },
  { createReport: { post: '#5' } },
];

type Edits = Readonly<Record<string, string>>;

function edited(edits: Edits): string {
  return Object.entries(edits).reduce((text, [before, after]) => {
    expect(text).toContain(before);
    return text.replaceAll(before, after);
  }, first);
}

async function storedApp() {
  const folder = newFolder();
  const [data, file] = [join(folder, 'data'), join(folder, 'next.graphql')];
  const start = (text: string) => {
    writeFileSync(file, withIntentions(text, { social: false }));
    return startPatiently({ data, schema: file, social: false, port: 0 });
  };
  let [graph, running] = [await start(first), first];
  onTestFinished(() => graph.stop());
  const batch = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const write = async (all: readonly object[]) =>
    (await graph.mutate<{ batch: { ids: string[] } }>(`mutation ${batch}`, { operations: all })).batch.ids;
  const ids = await write(operations);
  const check = async (source: { data: string | null; urls: string[] | null }) => {
    const { text, usable } = await checkCommand({ flags: { schema: file, social: '0' }, json: true, ...source });
    const { errors, findings } = JSON.parse(text) as { errors: string[]; findings: SchemaFinding[] };
    return {
      errors,
      usable,
      advice: findings.map((each) => each.advice).join('\n'),
      findings: findings.filter(({ code }) => /^(RIGHTS|MEANING)/.test(code)),
    };
  };
  return {
    ids,
    write,
    /** If the schema is refused, the former one runs again. */
    async deploy(text: string) {
      writeFileSync(file, withIntentions(text, { social: false }));
      const atNode = await check({ data: null, urls: [graph.url ?? ''] });
      await graph.stop();
      const { advice, errors, findings, usable } = await check({ data, urls: null });
      expect(atNode).toMatchObject({ errors, findings, usable });
      if (usable) running = text;
      else await expect(start(text)).rejects.toThrow(errors.join('\n'));
      graph = await start(running);
      return {
        advice,
        found: findings.map(({ code, subject }) => `${code} ${subject}`),
        said: findings.map(({ message }) => message.replaceAll(/\b(Post|Report) \w{8,}/g, '$1 ID')).join('\n'),
        accepted: [text, ...(errors.join('\n').match(/extend schema @open\(.*\)/g) ?? [])].join('\n'),
      };
    },
  };
}

const byEnum = {
  'isPrivate: { eq: false }': 'profile: { eq: PUBLIC }',
  'enum Role': 'enum Profile { PUBLIC PRIVATE } enum Role',
  'isShy:': 'profile: Profile! @default(value: PUBLIC) @index isShy:',
};
const withoutPhoneRule = { 'phone: String @access(read: ["self"])': 'phone: String' };

const refusedGains: readonly (readonly [string, Edits, string, string])[] = [
  [
    'a flag gives way to an empty enum',
    byEnum,
    'read Post',
    'Visitors can now read 1 of 2 posts, such as Post ID, because Person.profile is not filled yet',
  ],
  [
    'the rule of a property is gone',
    withoutPhoneRule,
    'read Person.phone',
    'read the phone of 1 of 5 people, such as Person "ada", because its rule is gone',
  ],
  [
    'the rule of a role is gone',
    { '@index @access(write: [])': '@index' },
    'write Person.role',
    '5 people, such as Person "dan", can now write the role of 5 of 5',
  ],
  [
    'the rule of a list is gone',
    { ']! @access(read: ["self"])': ']!' },
    'read Person.friends',
    'read 1 of the associations of Person.friends',
  ],
  [
    'the rule of a path is gone',
    { '@access(read: ["self", "blocked"])': '' },
    'read Person.circle',
    'read the circle of 5 of 5 people',
  ],
  ['a condition is turned around', { 'eq: false': 'eq: true' }, 'read Post', 'Visitors can now read 1 of 2 posts'],
  [
    'a grant is replaced',
    { 'read: ["author"]': 'read: ["author.friends"]' },
    'read Post',
    'granted to author.friends in place of author',
  ],
  [
    'a denial is replaced',
    { '"author.blocked"': '"author.friends"' },
    'read Post',
    'Person "eve" can now read 1 of 2 posts',
  ],
  [
    'the caller is another',
    { 'eq: ADMIN': 'eq: USER' },
    'read Report',
    '4 people, such as Person "dan", can now read 1 of 1 reports',
  ],
  [
    'a cascade deletes a person',
    { 'avatar: Post': 'avatar: Post @association(onDelete: CASCADE)' },
    'delete Person.avatar',
    'delete 1 of 5 people by deleting their avatar',
  ],
  ['a grant is widened', { 'eq: ADMIN': 'in: [ADMIN, USER]' }, 'read Report', '4 people'],
  ['a denial is removed', { '@deny(read: ["author.blocked"])': '' }, 'read Post', 'no longer denied to author.blocked'],
  [
    'a report goes with its post',
    { '{ post: Post }': '{ post: Post @association(onDelete: CASCADE) }' },
    'delete Report.post',
    'delete 1 of 1 reports',
  ],
  [
    'a condition is gone',
    { ', where: { author: { isPrivate: { eq: false } } }': '' },
    'read Post',
    'Visitors can now read 1 of 2 posts',
  ],
  ['the caller is gone', { ', caller: { role: { eq: ADMIN } }': '' }, 'read Report', '4 people'],
];

test.for(fewerInCi(3, refusedGains))('refused until it is accepted: %s', async ([, edits, right, said]) => {
  const app = await storedApp();
  const refusal = await app.deploy(edited(edits));
  expect(refusal).toMatchObject({ found: [`RIGHTS_GAINED ${right}`], said: expect.stringContaining(said) });
  expect(await app.deploy(refusal.accepted)).toMatchObject({ found: [`RIGHTS_WIDENED ${right}`], said: refusal.said });
  expect((await app.deploy(edited(edits))).found).toEqual([]);
});

const statedGains: readonly (readonly [string, Edits, string, string])[] = [
  [
    'a grant is added',
    { 'read: ["author"]': 'read: ["author", "author.friends"]' },
    'read Post',
    'Person "bob" can now read 1 of 2 posts',
  ],
  [
    'a field is opened',
    { 'String @access(read: ["self"])': 'String @access(read: ["everybody"])' },
    'read Person.phone',
    'Visitors',
  ],
];

test.for(fewerInCi(3, statedGains))('starts with its numbers: %s', async ([, edits, right, said]) => {
  const result = await (await storedApp()).deploy(edited(edits));
  expect(result).toMatchObject({ found: [`RIGHTS_WIDENED ${right}`], said: expect.stringContaining(said) });
});

const withoutGains: readonly (readonly [string, Edits])[] = [
  [
    'a right @was',
    { 'isPrivate: {': 'isLocked: {', 'isPrivate: Boolean!': 'isLocked: Boolean! @was(name: "isPrivate")' },
  ],
  ['a condition in other words', { 'isPrivate: { eq: false }': 'not: { isPrivate: { eq: true } }' }],
  ['a narrower rule', { 'read: ["everybody"], where': 'read: ["signedIn"], where' }],
  [
    'a grant to a new list',
    { 'read: ["author"]': 'read: ["author", "guests"]', 'reviewers:': 'guests: [Person!]! @association reviewers:' },
  ],
  [
    'a migrated flag is dropped',
    { 'isPrivate: { eq': 'isShy: { eq', 'isPrivate: Boolean! @default(value: false) @index': '' },
  ],
  ['a type is dropped, and another one added', { '{ post: Post }': '{ text: String }', 'type Report': 'type Ticket' }],
];

test.for(fewerInCi(3, withoutGains))('starts without a warning: %s', async ([, edits]) => {
  expect((await (await storedApp()).deploy(edited(edits))).found).toEqual([]);
});

test('an added grant is refused if it reads a property that is not filled', async () => {
  const grant = '@access(read: ["everybody"], where: { isOpen: { eq: true } }) @deny';
  const edits = { '@deny': grant, 'reviewers:': 'isOpen: Boolean! @default(value: true) @index reviewers:' };
  expect((await (await storedApp()).deploy(edited(edits))).found).toEqual(['RIGHTS_GAINED read Post']);
});

test('a list that returns gives its old entries no right unasked', async () => {
  const app = await storedApp();
  await app.deploy(edited({ 'reviewers: [Person!]! @association': '' }));
  const { found, said } = await app.deploy(edited({ 'read: ["author"]': 'read: ["author", "reviewers"]' }));
  expect(found).toContain('RIGHTS_GAINED read Post');
  expect(said).toContain('Post.reviewers still has what an earlier schema has stored');
});

test('a type returns under its former rule, and not under a wider one', async () => {
  const app = await storedApp();
  await app.deploy(first.slice(0, first.indexOf('type Report')));
  expect((await app.deploy(edited({ ', caller: { role: { eq: ADMIN } }': '' }))).found).toEqual([
    'RIGHTS_GAINED read Report',
  ]);
  expect((await app.deploy(first)).found).toEqual(['RIGHTS_WIDENED read Report']);
});

test('a new property with a default needs no advice', async () => {
  const edits = { 'reviewers:': 'views: Int! @default(value: 0) reviewers:' };
  expect((await (await storedApp()).deploy(edited(edits))).advice).toBe('');
});

test('a flag that an enum replaces at once gets the order of the steps', async () => {
  const edits = { ...byEnum, 'isPrivate: Boolean! @default(value: false) @index': '' };
  const { advice, found } = await (await storedApp()).deploy(edited(edits));
  expect(found).toEqual(['MEANING_LOST Person.isPrivate']);
  expect(advice).toContain('declare both, fill the new one, and then change the rule');
});

test('a lifted RESTRICT names the entity that it has protected', async () => {
  const app = await storedApp();
  await app.deploy(edited({ '{ post: Post }': '{ post: Post! }' }));
  expect((await app.deploy(first)).said).toContain('delete the post of 1 of 1 reports, such as Report ID, because');
});

test.for([
  [true, []],
  [false, ['MEANING_LOST Post.reviewers']],
] as const)('a list gives way to entities that a migration has written: %s', async ([isMigrated, refused]) => {
  const app = await storedApp();
  const schema = (path: string, list: string) =>
    `${edited({
      'read: ["author"], write: ["author"]': `read: ["author", "${path}"], write: ["author"]`,
      'reviewers: [Person!]! @association': `${list} reviews: [Review!]! @association(of: "post")`,
    })} type Review @entity @access(read: ["person"], create: ["post.${path}"]) { post: Post person: Person }`;
  await app.deploy(schema('reviewers', 'reviewers: [Person!]! @association'));
  if (isMigrated) await app.write([{ createReview: { post: app.ids[4], person: app.ids[0] } }]);
  const { found } = await app.deploy(schema('reviews.person', ''));
  expect(found.filter((each) => !each.startsWith('RIGHTS_WIDENED create'))).toEqual(refused);
});

test('only operators read the recorded rules', async () => {
  await using graph = await startPatiently({ memory: true, schema: first, social: false });
  const query = '{ undeclared { ruleInputs } }';
  expect(await graph.query(query)).toHaveProperty('undeclared.ruleInputs.rules');
  expect(await graph.as('eve').query(query)).not.toHaveProperty('undeclared.ruleInputs.rules');
});

test('@open accepts no other change of the same right', async () => {
  const app = await storedApp();
  const { accepted } = await app.deploy(edited(byEnum));
  expect(
    (await app.deploy(accepted.replace('eq: PUBLIC', 'in: [PUBLIC, PRIVATE] }, isShy: { eq: true'))).found,
  ).toEqual(['RIGHTS_GAINED read Post']);
});

test.for([
  [true, {}],
  [false, { ', caller: { role: { eq: ADMIN } }': '' }],
] as const)('a @was is advised only if it opens nothing: %s', async ([isAdvised, edits]) => {
  const { advice } = await (await storedApp()).deploy(edited({ 'type Report': 'type Notice', ...edits }));
  expect(advice).toContain('@abandon(data: "Report")');
  expect(advice.includes('@was(name: "Report")')).toBe(isAdvised);
});
