import { expect, test } from 'vitest';
import { readDeclarations } from './read-declarations.ts';

const rights = `@right(name: "member", who: ["memberships.person"]) @right(name: "member", who: ["owner"])
  @right(name: "admin", who: ["memberships(role: ADMIN).person"])`.replace('\n', '');

/** The directives of `Post` are in line 2, those of `Group` in line 7, and `more` is in line 17. */
function read({ ofPost = '', ofGroup = '', more = '' }) {
  const text = `extend schema @strict
    type Post @entity @access(write: ["author"]) ${ofPost} {
      author: Person! @association(type: "by", inverse: "wrote")
      group: Group! @association(type: "in", inverse: "posts")
      about: Topic @association(type: "about")
    }
    type Group @entity @access(read: ["everybody"]) ${rights} ${ofGroup} {
      isOpen: Boolean @index
      owner: Person! @association(type: "ownedby", inverse: "owns")
      memberships: [Membership!]! @association(type: "memberships", inverse: "memberof")
    }
    type Membership @entity { role: Rank! @index person: Person! @association(type: "heldby", inverse: "holds") }
    type Person @entity(key: "name") @subject { name: String! @index isStaff: Boolean @index }
    enum Rank { MEMBER ADMIN }
    union Topic = Group | Person

    ${more}`;
  return readDeclarations({ text }).declarations;
}

const isMe = '{ id: { isMe: true } }';
const ifStaff = 'caller: { isStaff: { eq: true } }';

test.each([
  ['@access(read: ["may(member, group)"])', '@access(read: ["group.memberships.person", "group.owner"])', ''],
  ['@deny(update: ["may(admin, group)"])', '@deny(update: ["group.memberships(role: ADMIN).person"])', ''],
  [
    '@access(create: ["author and group.owner"])',
    `@access(create: ["author"], where: { group: { owner: ${isMe} } })`,
    '',
  ],
  ['@deny(create: ["author and group.owner"])', `@deny(create: ["author"], where: { group: { owner: ${isMe} } })`, ''],
  [
    '@access(create: ["author and may(member, group)"])',
    `@access(create: ["author"], where: { group: { owner: ${isMe} } })
     @access(create: ["author"], where: { group: { memberships: { some: { person: ${isMe} } } } })`,
    '',
  ],
  [
    '@access(read: ["may(x, group)"], create: ["may(x, group)"]) @deny(delete: ["may(x, group)"])',
    '@access(read: ["signedIn"], create: ["signedIn"]) @deny(delete: ["signedIn"])',
    '@right(name: "x", who: ["signedIn"])',
  ],
  [
    '@access(read: ["may(x, group)"]) @deny(delete: ["may(x, group)"])',
    `@access(read: ["group.owner"], ${ifStaff}) @deny(delete: ["group.owner"], ${ifStaff})`,
    `@right(name: "x", who: ["owner"], ${ifStaff})`,
  ],
  [
    '@access(read: ["may(x, group)"])',
    '@access(read: ["group.memberships(role: ADMIN).person"])',
    '@right(name: "x", who: ["may(admin)"])',
  ],
])('%s has the digest of its long form', (short, long, ofGroup) => {
  expect(read({ ofPost: short, ofGroup }).digest).toBe(read({ ofPost: long, ofGroup }).digest);
  expect(read({ ofPost: short, ofGroup }).digest).not.toBe(read({ ofGroup }).digest);
});

test('the digest tells all meanings of a right apart, even if no rule uses it', () => {
  const stated = [
    '',
    '@right(name: "x", who: [])',
    '@right(name: "y", who: [])',
    '@right(name: "x", who: ["owner"])',
    '@right(name: "x", who: ["everybody"])',
    '@right(name: "x", who: ["signedIn"])',
    '@right(name: "x", who: ["owner and may(admin)"])',
    '@right(name: "x", who: ["owner"], where: { isOpen: { eq: true } })',
    `@right(name: "x", who: ["owner"], ${ifStaff})`,
  ];
  expect(new Set(stated.map((ofGroup) => read({ ofGroup }).digest)).size).toBe(stated.length);
});

test('statements add up, from extensions and interfaces too', () => {
  const apart = `interface Run @right(name: "x", who: ["owner"]) { isOpen: Boolean @index }
    extend type Group implements Run @right(name: "x", who: "may(admin)")`;
  expect(read({ more: apart }).digest).toBe(
    read({ ofGroup: '@right(name: "x", who: ["may(admin)", "owner"])' }).digest,
  );
});

test('associations named and and may, and these words in a condition, keep their meaning', () => {
  const grantOf = (text: string, fields: string) =>
    read({ ofPost: `@access(read: [${JSON.stringify(text)}])`, more: `extend type Post { ${fields} }` }).digest;
  const named = (first: string, second: string) =>
    `${first}: Person @association(type: "first") ${second}: Person @association(type: "second")`;
  for (const text of ['X', 'Y', 'Y(name: "a and b")', 'Y(name,: "may(x, y)")', 'X and Y(name: ") and (") and X'])
    expect(grantOf(text.replaceAll('X', 'and').replace('Y', 'may'), named('and', 'may'))).toBe(
      grantOf(text.replaceAll('X', 'one').replace('Y', 'two'), named('one', 'two')),
    );
});

const many = (count: number) => Array.from({ length: count }, () => 'may(member, group)').join(' and ');

test.each([
  ['@access(read: ["may(membr, group)"])', 'may(membr, group) names no right of Group: it has member and admin'],
  ['@access(read: ["may(member)"])', 'names no right of Post: state @right(name: "member"'],
  ['@deny(read: ["may(member, about)"])', 'names no right of Person'],
  ['@access(read: ["may(read, group)"])', 'only mayRead(PATH)'],
  ['@access(read: ["may(member, groups)"])', 'Post has no association groups'],
  ['@access(read: ["may()"])', 'is none of mayRead(PATH), mayUpdate(PATH), mayDelete(PATH) and may(NAME, PATH)'],
  ['@access(read: ["author and"])', 'is neither a path nor several that «and» joins'],
  ['@access(read: ["author && group.owner"])', 'is neither a path nor several that «and» joins'],
  ['@access(read: ["author or group.owner"])', 'state each of its sides as a text of its own'],
  ['@access(read: ["author and group"])', 'has group, which leads to a Group'],
  ['@deny(read: ["author and mayRead(group)"])', 'has mayRead(group), which can only grant'],
  [
    '@right(name: "a", who: ["may(b)"]) @right(name: "b", who: ["mayRead(group)"]) @deny(read: ["may(a)"])',
    'may(a) uses the right to read (in b of Post), which can only grant',
  ],
  ['@right(name: "a", who: ["may(b)"]) @right(name: "b", who: ["may(a)"])', 'cycle: a of Post → b of Post → a of Post'],
  ['@right(name: "a", who: ["mayRead(self)"]) @access(read: ["may(a)"])', 'a of Post → read of Post → a of Post'],
  ['@right(name: "a", who: ["target"])', 'Post has no association target'],
  ['@right(name: "a", who: ["author"], where: { size: { eq: 1 } })', 'where of @right is invalid'],
  ['@right(name: "a", who: null)', 'who of @right must be a list'],
  ['@right(name: "a")', '"@right(who:)"'],
  ['@right(name: "a b", who: [])', 'name of @right must be a word'],
  ['@right(name: "createGroup", who: [])', 'is the name of a mutation'],
  ...['read', 'create', 'update', 'delete', 'write', 'add', 'remove', 'call'].map((name): [string, string] => [
    `@right(name: "${name}", who: [])`,
    `${name} is a built-in right`,
  ]),
  [`@access(read: ["${many(40)}"])`, 'grants; at most 200 are allowed'],
  [
    `@right(name: "a", who: ["author.${'owns.owner.'.repeat(5)}wrote.author"])`,
    'has 13 steps; at most 12 are followed',
  ],
])('%s is refused with its line', (ofPost, message) => {
  expect(() => read({ ofPost })).toThrow(/^schema:2: /);
  expect(() => read({ ofPost })).toThrow(message);
});

test.each([
  [(next: string) => next, 5_000, 'a chain of more than 100 rights'],
  [(next: string) => `${next} and ${next}`, 40, 'conditions; at most 20000 are allowed'],
])('a long chain of rights is refused (%#)', (who, length, message) => {
  const chain = Array.from({ length }, (_, nth) => `@right(name: "r${nth}", who: ["${who(`may(r${nth + 1})`)}"])`);
  expect(() => read({ ofPost: `${chain.join(' ')} @right(name: "r${length}", who: ["author"])` })).toThrow(message);
});
