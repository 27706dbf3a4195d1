import { expect, test } from 'vitest';
import { readDeclarations } from './read-declarations.ts';

const read = (text: string) => readDeclarations({ text }).declarations;
const seat = (directives: string, row = 'row: Int') => `type Seat @entity
  ${directives} {
  ${row} tags: [String!] data: JSON story: String @constraint(maxLength: 100000) count: Int! @computed(count: "next")
  previous: Seat @association(type: "after", inverse: "before")
  next: [Seat!]! @association(type: "before", inverse: "after")
}`;

test.each([
  ['', 'name its fields'],
  ['(fields: [])', 'name its fields'],
  ['(fields: ["row", 1])', 'name its fields'],
  ['(fields: ["row", "row"])', 'row is named twice'],
  ['(fields: ["row", "hall"])', 'has no field hall'],
  ['(fields: ["tags"])', 'it is a list'],
  ['(fields: ["next"])', 'it is a list'],
  ['(fields: ["data"])', 'it is JSON'],
  ['(fields: ["story"])', 'it is a long text'],
  ['(fields: ["count"])', 'it is computed'],
  ['(fields: ["createdAt"])', 'neither a declared property'],
])('@unique%s is refused with its line', (given, reason) => {
  expect(() => read(seat(`@unique${given}`))).toThrow(new RegExp(`:2: @unique of Seat: .*${reason}`));
});

test('a combination stands only at an entity type', () => {
  expect(() => read(seat('', 'row: String @unique(fields: ["row"])'))).toThrow(':3: @unique(fields:) belongs at');
  expect(() => read('type Seat @unique(fields: ["row"]) { row: Int }')).toThrow('the type has no @entity');
});

test('the digest has the combination, whatever its order, place and present names', () => {
  const { digest } = read(seat('@unique(fields: ["row", "previous"])'));
  expect(read(seat('')).digest).not.toBe(digest);
  const renamed = seat('', 'line: Int @was(name: "row")');
  expect(read(`${renamed} extend type Seat @unique(fields: ["previous", "line"])`).digest).toBe(digest);
});
