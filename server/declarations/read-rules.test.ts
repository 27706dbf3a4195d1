// Goal: a schema with contradictory or impossible rules is rejected, with the line of each mistake. Method: small schemas.
import { print } from 'graphql';
import { expect, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { isClient } from '#server/graph/rules/client-conditions.ts';
import { schemaWith } from '#server/gateway/testing/test-gateway.ts';
import { readDeclarations } from './read-declarations.ts';

const described = (sdl: string): string => sdl.replaceAll(/^( *)(type|\w+: |\w+\()/gm, '$1"Something." $2');

/** The errors in these types, without file names. */
function faultsIn(sdl: string): readonly string[] {
  try {
    schemaWith(described(sdl));
    return [];
  } catch (error) {
    return String(error instanceof Error ? error.message : error)
      .split('\n')
      .map((line) => line.replace(/^.*\.graphql:/, ''));
  }
}

const person = 'type Person @entity(key: "login") { login: String! @subject }';

test.each([
  [
    '@access without @subject',
    'type Note @entity @access(read: ["self"]) { text: String }',
    '1: read: "self" needs to know whom',
  ],
  [
    'two subjects',
    `${person}\ntype Robot @entity(key: "name") { name: String! @subject }`,
    '2: @subject is already at Person.login',
  ],
  [
    'a subject that is not unique',
    'type Person @entity { login: String! @subject }',
    '1: @subject must be at the key or',
  ],
  [
    'a path of unknown fields',
    `${person}\ntype Note @entity @access(read: ["owner"]) { text: String }`,
    '2: read: "owner" leads nowhere: Note has no association owner',
  ],
  [
    'self where it is nobody',
    `${person}\ntype Note @entity @access(write: ["self"]) { text: String }`,
    '2: write: "self" leads to a Note, and tokens stand for a Person',
  ],
  [
    'a path to others than people',
    `${person}\ntype Team @entity @access(read: ["people.team"]) { people: [Person!]! @association(type: "has", inverse: "in") }\nextend type Person { team: Team @association(type: "in", inverse: "has") }`,
    '2: read: "people.team" leads to a Team, and tokens stand for a Person',
  ],
  [
    'add at a type',
    `${person}\ntype Note @entity @access(add: []) { text: String }`,
    '2: @access of the type Note takes no add: it must state one or more of read, create, update, delete, write',
  ],
  [
    'write at an association',
    `${person}\ntype Note @entity { by: Person @association(type: "by") @deny(write: []) }`,
    '2: @deny of Note.by takes no write: it must state one or more of read, add, remove',
  ],
  [
    'a count of hidden associations',
    `${person}\nextend type Person @access(read: ["everybody"]) { foes: [Person!]! @association(type: "foe", inverse: "foeof") @access(read: ["self"]) foeCount: Int! @computed(count: "foes") }`,
    'state includeHidden: true',
  ],
  [
    'rules at both ends',
    `${person}\ntype Team @entity { people: [Person!]! @association(type: "has", inverse: "in") @access(add: ["target"]) }\nextend type Person { team: Team @association(type: "in", inverse: "has") @access(add: ["self"]) }`,
    'Team.people already has an @access',
  ],
  [
    'add at a property',
    `${person}\ntype Note @entity { text: String @access(add: []) }`,
    '2: @access of Note.text takes no add: it must state one or more of read, write',
  ],
  [
    'a property that everybody can search',
    `${person}\ntype Note @entity { text: String @search @access(read: []) }`,
    '2: Note.text has @search',
  ],
  [
    'an interface that promises a value to everybody',
    `interface Named { note: String! }\n${person}\ntype Note implements Named @entity { note: String! @access(read: []) }`,
    '1: Interface field Named.note expects type String! but Note.note is type String. With @access, it is null',
  ],
  [
    'a field that is not there',
    `${person}\ntype Note @entity @access(field: "by", read: []) { text: String }`,
    '2: @access: Note has no property or association by',
  ],
  ...[
    ['extend type Person @deny(write: ["self"], caller: { rank: { eq: 1 } })', 'caller of @deny is invalid'],
    ['extend type Person @access(read: ["everybody"], caller: null)', 'it must be an object'],
    ['extend type Person @access(read: ["everybody"], caller: {})', 'it states no condition'],
    ['extend type Person @access(read: ["everybody"], caller: { id: { isMe: true } })', 'takes no isMe'],
    ['extend type Person @access(call: [])', 'takes no call'],
    ['extend scalar Picture @access(call: ["self"])', 'for only operators, state call: []'],
    ['extend type Mutation @access(caller: { hasConfirmedEmail: true })', 'would let nobody sign up'],
    ['extend type Query @deny(caller: { hasConfirmedEmail: false })', '@deny of Query has no meaning'],
    ['extend scalar Picture @deny(write: ["everybody"])', 'takes call or caller and nothing else'],
  ].map(([sdl = '', fault = '']) => [sdl, `${person}\n${sdl}`, fault]),
])('refuses %s', (_name, sdl, fault) => {
  expect(faultsIn(sdl).join('\n')).toContain(fault);
});

test.each([
  ['@access(read: ["owner"])', '', 'Person'],
  ['', '@access(read: ["self"])', 'Person'],
  ['', '@deny(read: ["self"])', 'Person'],
  ['', '@access(add: ["self"])', 'Person!'],
])('with "%s" at a required association and "%s" at its other end, its type is %s', (own, other, type) => {
  const text = `${person}
    extend type Person { notes: [Note!]! @association(type: "owns", inverse: "ownedby") ${other} }
    type Note @entity { owner: Person! @association(type: "ownedby", inverse: "owns") ${own} }
  `;
  expect(print(readDeclarations({ text }).typeDefs)).toContain(`owner: ${type} @association`);
});

test('the built-in types take rules by extensions', () => {
  const { declarations } = schemaWith(`
    extend type User @subject @access(write: ["self"]) @access(field: "friends", add: ["self"], remove: ["self", "target"])
    extend type Status @access(read: ["author.friends", "author"], write: ["author"])
  `);
  const { rules } = declarations;
  expect(rules?.subject).toEqual({ type: 'User', property: 'handle', space: 'User' });
  expect(rules?.types.get('Status')?.read.grants).toMatchObject([
    {
      text: 'author.friends',
      where: [{ association: 'postedby', where: [{ association: 'friend', where: [isClient] }] }],
    },
    { text: 'author', where: [{ association: 'postedby', where: [isClient] }] },
  ]);
  expect(rules?.associations.get('friend')?.remove.grants?.map(({ text }) => text)).toEqual(['self', 'target']);
});

test('nodes agree on a schema only if they have the same rules', () => {
  const digestOf = (rules: string): string =>
    schemaWith(`extend type User @subject\nextend type Status ${rules}`).declarations.digest;
  const own = digestOf('@access(write: ["author"], read: ["author", "likedBy"])');
  expect(digestOf('@access(read: ["likedBy", "author"]) @access(write: ["author"])')).toBe(own);
  expect(digestOf('@access(write: ["author"], read: ["author"])')).not.toBe(own);
  const others = [
    '@access(read: ["everybody"]) @deny(read: ["author"])',
    '@access(write: ["everybody"]) @deny(update: ["author"])',
    '@access(read: ["everybody"], where: { likedBy: { some: {} } })',
    '@access(read: ["everybody"], where: { likedBy: { none: {} } })',
    '@access(field: "likedBy", read: [])',
    '@access(field: "text", write: [])',
    '@access(write: ["everybody"]) @deny(update: ["author"], caller: { hasConfirmedEmail: false })',
    '@deny(update: ["author"]) extend type Mutation @deny(caller: { hasConfirmedEmail: false })',
  ];
  expect(new Set(others.map(digestOf)).size).toBe(others.length);
});

test('an app cannot define @deny for itself, which would turn its denials off', () => {
  expect(() => schemaWith('directive @deny(reason: String) on OBJECT')).toThrow('@deny is built in');
});

test('warns of a condition on the caller that people can make true themselves', () => {
  const warningsWith = (rule: string): string => {
    const text = `${person}
      extend type Person @access(read: ["everybody"], write: ["self"]) { isBanned: Boolean @index ${rule} }
      extend type Mutation @deny(caller: { isBanned: { eq: true } })`;
    return JSON.stringify(withAllFindings(readDeclarations({ text })).warnings);
  };
  expect(warningsWith('')).toContain('people can set their own isBanned');
  expect(warningsWith('@access(write: [])')).toBe('[]');
});

test('rules that compare texts have the digest that they had in 0.9.0', () => {
  const { declarations } = schemaWith(`extend schema @strict
    type Member @entity(key: "name") @subject { name: String! @index }
    type Note @entity @access(read: ["everybody"], where: { text: { startsWith: "Й" } }, caller: { name: { lt: "я" } }) {
      text: String! @index
    }`);
  expect(declarations.digest).toBe('e562ecc6e4564e796e3313dd6018452384b5c924909e9daf4bea0f3654e83851');
});
