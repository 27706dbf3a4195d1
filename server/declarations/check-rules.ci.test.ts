import { describe, expect, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { SchemaError } from './schema-errors.ts';

const person = (fields = '') =>
  `type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! ${fields} }`;
const note = (rules: string) =>
  `type Note @entity ${rules} { author: Person @association(type: "by") editor: Person @association(type: "editedby") }`;

/** The errors, or else the refusals and the warnings. */
function findingsOf(...lines: readonly string[]): readonly string[] {
  try {
    return withAllFindings(readNodeSchema({ social: false, functions: '' }, ['', ...lines].join('\n'))).warnings;
  } catch (error) {
    if (error instanceof SchemaError) return error.message.split('\n').map((line) => `error at ${line}`);
    throw error;
  }
}

/** Matches a list with this one warning, or without any. */
const only = (text: string | null): unknown[] => (text === null ? [] : [expect.stringContaining(text)]);

describe('the rights to a type', () => {
  test.each([
    ['', 'schema:3: no rule says who may read Note, so only operators may'],
    ['@access(write: []) @deny(read: ["editor"])', 'schema:3: no rule says who may read Note'],
    ['@access(read: [])', null],
    ['@access(read: ["everybody"], write: ["everybody"])', null],
    ['@access(read: [], write: ["author"], delete: ["editor"])', null],
    ['@access(read: [], write: ["author"], update: [])', 'error at schema:3: update of Note only adds to write'],
    [
      '@access(read: [], write: ["everybody"], delete: ["author"])',
      'error at schema:3: delete of Note only adds to write, and leaves that right to everybody',
    ],
  ])('%s', (rules, finding) => {
    expect(findingsOf(person(), note(rules))).toEqual(only(finding));
  });

  test('an app without rules is warned only if it has accounts', () => {
    const text = 'type Note @entity { text: String }';
    expect(findingsOf(text)).toEqual([]);
    expect(withAllFindings(readNodeSchema({ accounts: true }, text)).warnings).toEqual(only('schema:1: no rule says'));
  });

  test('a built-in type whose rules the app has replaced is reported in the file of the app', () => {
    const { warnings } = withAllFindings(
      readNodeSchema({ accounts: true }, 'extend type User @subject @access(read: [], write: [])'),
    );
    expect(warnings).toEqual(only('schema:1: no rule says who may read the built-in Status'));
  });
});

describe('what a caller depends on', () => {
  const rank = 'rank: Rank @association(type: "holds", inverse: "heldby")';
  const ranks = 'ranks: [Rank!]! @association(type: "holds", inverse: "heldby")';
  const isStaff = '@access(read: ["everybody"], caller: { rank: { title: { eq: "staff" } } })';
  const hasAny = '(read: ["everybody"], caller: { ranks: { some: {} } })';
  const isAdmin = '@access(read: ["everybody"], caller: { isAdmin: { eq: true } })';
  test.each([
    [rank, 'write: []', isStaff, 'people can add Person.rank'],
    [`${rank} @access(add: [])`, 'write: []', isStaff, null],
    [`${rank} @access(add: [])`, 'update: ["heldby"]', isStaff, 'people can set Rank.title'],
    [ranks, 'write: []', `@access${hasAny}`, null],
    [`${ranks} @access(add: ["self"])`, 'write: []', `@access${hasAny}`, 'people can add Person.ranks'],
    [`${ranks} @access(remove: ["self"])`, 'write: []', `@access${hasAny}`, null],
    [`${ranks} @access(remove: ["self"])`, 'write: []', `@deny${hasAny}`, 'people can remove Person.ranks'],
    [ranks, 'delete: ["heldby"]', `@deny${hasAny}`, 'people can delete Rank'],
    ['isAdmin: Boolean @index @access(write: ["self"])', 'write: []', isAdmin, 'people can set their own isAdmin'],
    ['isAdmin: Boolean @index @access(write: ["everybody"])', 'write: []', isAdmin, null],
  ])('%s; %s; %s', (field, ofRank, rule, warning) => {
    const type = `type Rank @entity @access(read: [], ${ofRank}) { title: String @index }`;
    expect(findingsOf(person(field), type, note(`@access(read: []) ${rule}`))).toEqual(
      only(warning && `schema:${warning.includes('Rank') ? 3 : 2}: ${warning}`),
    );
  });
});

test.each([
  ['everybody', '', 'error at schema:3: visitors can list Person.login'],
  ['everybody', '@access(read: ["self"])', null],
  ['everybody', '@access(read: ["everybody"])', null],
  ['self', '', null],
])('a sign-in address of people whom %s may read, with "%s"', (readers, rule, warning) => {
  const type = `type Person @entity(key: "name") @access(read: ["${readers}"]) { name: String!`;
  expect(findingsOf(type, `login: String! @unique @subject ${rule} }`)).toEqual(only(warning));
});

test.each([
  ['', 'error at schema:3: no rule says who may call expel'],
  ['@deny(caller: { hasConfirmedEmail: false })', 'no rule says who may call expel'],
  ['@access(call: ["signedIn"])', null],
  ['@access(call: ["everybody"])', null],
  ['@access(call: [])', null],
  ['@visitors', null],
])('a function with "%s"', (rule, warning) => {
  expect(findingsOf(person(), `extend type Mutation { expel: Boolean ${rule} }`)).toEqual(only(warning));
});

describe('a list whose except follows', () => {
  const muted = 'muted: [Person!]! @access(read: ["self"]) following: [Person!]! @association';
  const mute = (readers: string) => `type Mute @entity @access(read: ["${readers}"]) { by: Person! of: Person! }`;
  const heard = (except: string, rule = '') =>
    `mutes: [Mute!]! @association(of: "by") quiet: [Person!]! @through(paths: "muted")
    heard: [Person!]! @through(paths: "following", except: "${except}") ${rule}`;
  test.each([
    ['muted', '', 'by', true],
    ['quiet', '', 'by', true],
    ['mutes.of', '', 'by', true],
    ['muted', '@deny(read: ["muted"])', 'by', true],
    ['muted', '@access(read: ["self"])', 'by', false],
    ['muted', '@access(read: ["everybody"])', 'by', false],
    ['mutes.of', '', 'everybody', false],
    ['following.following', '', 'by', false],
  ])('%s, with "%s" and mutes that %s reads, is refused: %s', (except, rule, readers, isRefused) => {
    expect(findingsOf(person(`${muted} ${heard(except, rule)}`), mute(readers))).toEqual(
      only(isRefused ? 'error at schema:3: heard has @through, and what it leaves out would tell of' : null),
    );
  });
});
