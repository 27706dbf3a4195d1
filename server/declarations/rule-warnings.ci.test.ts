import { describe, expect, test } from 'vitest';
import { withEscalations } from '#server/checks/escalations/warn-of-escalations.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

const strict = 'extend schema @strict';
const person = (fields = '') =>
  `type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) { name: String! ${fields} }`;
const note = (rules: string) =>
  `type Note @entity ${rules} { author: Person @association(type: "by") editor: Person @association(type: "editedby") }`;

function warningsOf(...lines: readonly string[]): readonly string[] {
  return withEscalations(readNodeSchema({ social: false, functions: '' }, lines.join('\n'))).warnings;
}

/** Matches a list with this one warning, or without any. */
const only = (text: string | null): unknown[] => (text === null ? [] : [expect.stringContaining(text)]);

describe('the rights to a type', () => {
  test.each([
    ['', '', 'no rule says who may read, create, update and delete Note, so everybody may'],
    ['', '@access(read: ["author"], create: [], update: [])', 'no rule says who may delete Note'],
    ['', '@access(write: []) @deny(read: ["editor"])', 'no rule says who may read Note'],
    ['', '@access(read: ["everybody"], write: ["everybody"])', null],
    [
      '',
      '@access(read: [], write: ["author"], delete: ["editor"])',
      'delete of Note replaces write, and takes that right from author',
    ],
    ['', '@access(read: [], write: ["author"], delete: ["author", "editor"], update: [])', null],
    [strict, '', 'no rule says who may read Note, so only operators may'],
    [strict, '@access(read: [])', null],
    [strict, '@access(read: [], write: ["author"], delete: ["editor"])', null],
    [
      strict,
      '@access(read: [], write: ["everybody"], delete: ["author"])',
      'delete of Note only adds to write, and leaves that right to everybody',
    ],
  ])('%s %s', (line, rules, warning) => {
    expect(warningsOf(line, person(), note(rules))).toEqual(only(warning && `schema:3: ${warning}`));
  });

  test('an empty list that was meant to take a right away is an error in a strict schema', () => {
    expect(() => warningsOf(strict, person(), note('@access(write: ["author"], update: [])'))).toThrow(
      'schema:3: update of Note only adds to write',
    );
  });

  test('an app without rules is warned only if it has accounts', () => {
    const text = 'type Note @entity { text: String }';
    expect(warningsOf(text)).toEqual([]);
    expect(withEscalations(readNodeSchema({ accounts: true }, text)).warnings).toEqual(only('schema:1: no rule says'));
  });

  test('a built-in type whose rules the app has replaced is reported in the file of the app', () => {
    const { warnings } = withEscalations(
      readNodeSchema({ accounts: true }, 'extend type User @subject @access(read: [], write: [])'),
    );
    expect(warnings).toEqual(
      only('schema:1: no rule says who may read, create, update and delete the built-in Status'),
    );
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
    expect(warningsOf(strict, person(field), type, note(`@access(read: []) ${rule}`))).toEqual(
      only(warning && `schema:${warning.includes('Rank') ? 3 : 2}: ${warning}`),
    );
  });
});

test.each([
  ['everybody', '', 'schema:3: visitors can list Person.login'],
  ['everybody', '@access(read: ["self"])', null],
  ['everybody', '@access(read: ["everybody"])', null],
  ['self', '', null],
])('a sign-in address of people whom %s may read, with "%s"', (readers, rule, warning) => {
  const type = `type Person @entity(key: "name") @access(read: ["${readers}"]) { name: String!`;
  expect(warningsOf(strict, type, `login: String! @unique @subject ${rule} }`)).toEqual(only(warning));
});

test.each([
  [strict, '', 'schema:3: no rule says who may call expel'],
  [strict, '@deny(caller: { hasConfirmedEmail: false })', 'no rule says who may call expel'],
  [strict, '@access(call: ["signedIn"])', null],
  [strict, '@access(call: ["everybody"])', null],
  [strict, '@access(call: [])', null],
  [strict, '@visitors', null],
  ['', '', null],
])('a function in a schema with "%s" and "%s"', (line, rule, warning) => {
  expect(warningsOf(line, person(), `extend type Mutation { expel: Boolean ${rule} }`)).toEqual(only(warning));
});
