// Goal: a wrong `@through` is refused with its line, and the directive changes nothing for schemas that were valid. Method: read small schemas.
import { buildASTSchema, printType } from 'graphql';
import { expect, test } from 'vitest';
import { socialGraph } from '#server/modules/social/module.ts';
import { readDeclarations } from './read-declarations.ts';

const read = (text: string) => readDeclarations({ text, modules: [socialGraph({ hasAccounts: false })] });
const withField = (field: string): string => `type Pet @entity {
  ${field}
  owner: User @association(type: "ownedby")
  pals: [Pet!]! @association(type: "pal", inverse: "pal")
  toys: [Toy!]! @association(type: "playswith")
  near: [Pet!]! @through(paths: "pals")
  age: Int @index
  nick: String
  palCount: Int! @computed(count: "pals") @index
}
union Toy = Pet | Ball
type Ball @entity { pals: [Pet!]! @association(type: "chasedby") }`;

test.each([
  ['[Pet!]! @through(paths: [])', 'needs at least one path'],
  ['[Pet!]! @through(paths: "pals.foes")', 'paths: "pals.foes" leads nowhere: Pet has no association foes'],
  ['[Pet!]! @through(paths: "pals..pals")', 'is not a path'],
  ['[Pet!]! @through(paths: ["pals", "pals"])', 'is stated twice'],
  ['[Pet!]! @through(paths: "owner")', 'leads to a User, and list is a list of Pet'],
  ['[Pet!]! @through(paths: "toys")', 'leads to a Ball, and list is a list of Pet'],
  ['[String!]! @through(paths: "pals")', 'leads to a Pet, and list is a list of String'],
  ['[Pet!]! @through(paths: "toys.pals")', 'cannot go on from a Ball or Pet: pals is not the same for all of them'],
  ['[Pet!]! @through(paths: "pals", except: "owner")', 'except: "owner" leads to a User, so it removes nothing'],
  ['[Pet!]! @through(paths: "pals.pals.pals.pals.pals.pals")', 'has 6 steps; at most 5'],
  ['[Pet!]! @through(paths: "pals.list")', 'goes in a circle'],
  ['[Pet!]! @through(paths: "pals", except: "list")', 'goes in a circle'],
  ['[Pet!]! @through(paths: "near+")', 'only an association can be repeated'],
  ['[User!]! @through(paths: "owner+")', 'repeats owner, which leads to a User and cannot go on from there'],
  ['[Pet!]! @through(paths: "")', 'is not a path'],
  ['[Pet!]! @through(paths: "pals(age: 1")', 'is not a path'],
  ['[Pet!]! @through(paths: "pals(age: 1)+")', 'is not a path, such as .*replies+'],
  ['[Pet!]! @through(paths: "self(age: 1)")', 'has conditions at self, which takes none'],
  ['[Pet!]! @through(paths: "pals()")', 'has invalid conditions at pals: it states no condition'],
  ['[Pet!]! @through(paths: "pals(age)")', 'has invalid conditions at pals: Syntax Error'],
  ['[Pet!]! @through(paths: "near(age: OLD)")', 'has invalid conditions at near: at age.eq'],
  ['[Pet!]! @through(paths: "pals", except: "pals(nick: null)")', 'except: .* properties with @index'],
  ['[Toy!]! @through(paths: "toys(age: 1)")', 'it leads to several types'],
  ['[Pet!]! @through(paths: "pals(palCount: 1)")', 'palCount is computed'],
  ['[User!]! @through(paths: "owner(id: { isMe: true })")', 'isMe needs to know whom a token stands for'],
  ['[Pet!]! @through(paths: "pals", width: 0)', 'width must be from 1 to 10000'],
  ['[Pet!]! @through(paths: "pals", width: 10001)', 'width must be from 1 to 10000'],
  ['[Pet!]! @through(paths: "pals", width: 1.5)', 'must be a whole number'],
  ['[Pet!]! @through(paths: "pals", repeats: "yes")', 'repeats must be true or false'],
  ['Pet @through(paths: "pals")', 'must be a list'],
  ['[[Pet]] @through(paths: "pals")', 'must be a list'],
  ['[Pet!]! @through(paths: "pals") @association(type: "x")', 'leave @association out'],
  ['[Pet!]! @through(paths: "pals") @index', 'leave @index out'],
  ['[Pet!]! @through(paths: "pals") @was(name: "old")', 'nothing is stored under its name'],
  ['[Pet!]! @through(paths: "pals") @computed(count: "pals")', 'list'],
])('%s is refused with its line', (field, message) => {
  expect(() => read(withField(`list: ${field}`))).toThrow(
    new RegExp(`^schema:2: .*${message.replace('+', '\\+')}`, 'm'),
  );
});

test('only entity types have such lists, and rules do not follow them', () => {
  expect(() => read('type Box { all: [User!]! @through(paths: "self") }')).toThrow('schema:1: Box has @through');
  const rule = 'extend type User @subject @access(read: "feed.author")';
  expect(() => read(rule)).toThrow('User has no association feed');
});

test('the field is in no input but the filter, and not in the digest', () => {
  const plain = read(withField(''));
  const longest = read(withField('list: [Pet!]! @through(paths: "pals(age: 1).pals.pals.pals.near", width: 10000)'));
  expect(longest.declarations.digest).toBe(plain.declarations.digest);
  const [before, after] = [plain, longest].map(({ typeDefs }) => {
    const schema = buildASTSchema(typeDefs);
    const inputs = ['CreatePetInput', 'UpdatePetInput', 'PetOrder'];
    return inputs.map((name) => printType(schema.getType(name) ?? expect.fail(name)));
  });
  expect(after).toEqual(before);
});

test('generated types leave their names to the app', () => {
  const { typeDefs } = read(
    `${withField('')} type PetThrough @entity { name: String @index } type EntityThroughEdge { a: Int }`,
  );
  const schema = buildASTSchema(typeDefs);
  const textOf = (name: string): string => printType(schema.getType(name) ?? expect.fail(name));
  expect(textOf('PetThroughConnection')).toContain('nodes: [PetThrough]!');
  expect(textOf('Pet')).toMatch(/orderBy: PetEntityThroughOrder[^)]*\): PetEntityThroughConnection/);
  expect(textOf('EntityThroughConnection')).toContain('edges: [EntityEntityThroughEdge!]!');
});

test('the built-in notices give way to those of an app, and lose the paths that its schema lacks', () => {
  const pathsOf = (text: string) =>
    read(text)
      .declarations.through?.get('User')
      ?.get('notices')
      ?.paths.map((path) => path.text);
  expect(pathsOf('extend type User { age: Int }')).toEqual(['friends', 'statuses.likedBy', 'statuses.replies']);
  expect(pathsOf('extend type Status { replies: Int }')).toEqual(['friends', 'statuses.likedBy']);
  expect(pathsOf('extend type User { notices: Int }')).toBeUndefined();
  expect(pathsOf('extend type User { notices: [User!]! @through(paths: "friends") }')).toEqual(['friends']);
});
