import { expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { describeRules } from './describe-rules.ts';

const own = { path: null, workingFolder: '.', social: true };

test('a schema without rules has no table', () => {
  expect(describeRules(readNodeSchema(own), 120)).toEqual([]);
});

test('the table names everybody who may do something, as the schema calls them', () => {
  const types = `
    extend type User @subject @access(read: ["everybody"], write: ["self"]) @access(field: "friends", add: ["self"], remove: ["self", "target"])
    extend type Status @access(read: [], write: ["author"])
  `;
  expect(describeRules(readNodeSchema(own, types), 120)).toEqual([
    '',
    'Clients act as the User whose handle is the subject of their token. Operators may do everything.',
    '',
    'type    read       create  update  delete',
    'User    everybody  self    self    self',
    'Status  nobody     author  author  author',
    '',
    'association   read                    add   remove',
    'User.friends  who may read both ends  self  self, target',
  ]);
});

test('conditions and denials have lines of their own, and properties and lists their own tables', () => {
  const types = `
    type Person @entity(key: "login") @subject @access(read: ["everybody"], write: ["everybody"]) {
      login: String!
      role: String @access(write: [])
      foeCount: Int @computed(count: "foes", includeHidden: true) @access(read: ["self"])
      foes: [Person!]! @association(type: "foe") @access(read: ["self"])
      allies: [Person!]! @through(paths: ["foes.foes"]) @access(read: ["self"])
    }
    type Note @entity @access(read: ["by"]) @access(read: ["everybody"], where: { open: { eq: true } }) @deny(read: ["by.foes"]) {
      open: Boolean @index
      by: Person @association(type: "by")
    }`;
  const lines = describeRules(readNodeSchema({ ...own, social: false }, types), 120);
  expect(lines.slice(3).map((line) => line.trim().replaceAll(/ {2,}/g, ' | '))).toEqual([
    'type | read | create | update | delete',
    'Person | everybody | everybody | everybody | everybody',
    'Note | by | nobody | nobody | nobody',
    'everybody where {open: {eq: true}}',
    'but not by.foes',
    '',
    'property | read | write',
    'Person.role | who may read the Person | nobody',
    'Person.foeCount | self | nobody',
    'Of these, only those count who may also read or update the entity.',
    '',
    'association | read | add | remove',
    'Person.foes | self | who may change it | who may change it',
    '',
    'list | read',
    'Person.allies | self',
  ]);
});

test('every function has a row, with the denials of all changes', () => {
  const types = `
    extend type User @subject { isBanned: Boolean @index }
    extend type Query { weather: String @async @visitors }
    extend type Mutation @deny(caller: { isBanned: { eq: true } }) { expel: Boolean @access(call: ["everybody"]) }`;
  const lines = describeRules(readNodeSchema({ ...own, functions: '' }, types), 120);
  expect(lines.slice(-3).map((line) => line.trim().replaceAll(/ {2,}/g, ' | '))).toEqual([
    'Mutation.expel | everybody who may write',
    'but not everybody if the caller has {isBanned: {eq: true}}',
    'Query.weather | everybody',
  ]);
});

test('named rights have a table, and the rules that use them keep their texts', () => {
  const types = `
    extend type User @subject @right(name: "close", who: ["self", "friends"]) @access(read: ["may(close)"])
    extend type Status @access(read: [], create: ["author and may(close, author)"], update: [], delete: [])
  `;
  expect(describeRules(readNodeSchema(own, types), 120).map((line) => line.replaceAll(/ {2,}/g, ' | '))).toEqual(
    expect.arrayContaining([
      'named right | who has it',
      'close of User | self, friends',
      'Status | nobody | author and may(close, author) | nobody | nobody',
    ]),
  );
});
