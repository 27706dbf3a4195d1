// Goal: each limit on what a client sends holds at its value, and wrong values get few and short errors. Method: a node in memory.
import { expect, test } from 'vitest';
import { TestGateway } from '../testing/test-gateway.ts';
import { documentLinesMax } from './document-limits.ts';
import { jsonTextError, inputDepthMax, inputTextLengthMax, inputValuesMax, objectMembersMax } from './input-limits.ts';

const gateway = new TestGateway();
const codeOf = async (query: string, variables = {}): Promise<unknown> =>
  (await gateway.execute(query, variables)).errors?.[0]?.extensions['code'];
const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);
const members = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, nth) => [`k${nth}`, 1]));
const filtered = 'query ($where: UserFilter) { users(where: $where) { totalCount } }';

test.each([
  // The variables and the list are values too.
  ['objects', inputValuesMax - 2, (length: number) => Array.from({ length }, () => ({})), 'TOO_LARGE'],
  ['numbers in a list', 2 * (inputValuesMax - 2), (length: number) => Array.from({ length }, () => 0), 'TOO_LARGE'],
  ['members', objectMembersMax, members, 'TOO_LARGE'],
  ['levels', inputDepthMax, nested, 'BAD_INPUT'],
  ['characters of a text', inputTextLengthMax, (length: number) => 'x'.repeat(length), 'BAD_INPUT'],
  ['characters of a name', inputTextLengthMax, (length: number) => ({ ['x'.repeat(length)]: 1 }), 'BAD_INPUT'],
])('the %s of variables are limited', async (_, most, make, code) => {
  expect(jsonTextError(JSON.stringify({ query: '', variables: { value: make(most) } }))).toBeNull();
  expect(await codeOf('{ __typename }', { value: make(most) })).toBeUndefined();
  expect(await codeOf('{ __typename }', { value: make(most + 1) })).toBe(code);
});

test('the error for a string that is too long names its field', async () => {
  const long = 'x'.repeat(inputTextLengthMax + 1);
  for (const { errors } of [
    await gateway.execute(`{ user(handle: "${long}") { id } }`),
    await gateway.execute('{ __typename }', { input: { name: 'a', handle: [long] } }),
  ]) {
    expect(errors?.[0]?.message).toContain('The value of handle is too long');
    expect(errors?.[0]?.extensions['field']).toBe('handle');
  }
});

test('a variable counts as often as one field uses it', async () => {
  const variables = { ids: Array.from({ length: inputValuesMax }, () => 'x') };
  const once = 'users(where: { id: { in: $ids } }) { totalCount }';
  const twice = 'users(where: { id: { in: $ids }, not: { id: { in: $ids } } }) { totalCount }';
  expect(await codeOf(`query ($ids: [ID!]) { a: ${once} b: ${once} }`, variables)).toBe('BAD_INPUT');
  expect(await codeOf(`query ($ids: [ID!]) { ${twice} }`, variables)).toBe('TOO_LARGE');
});

test('what is written in a document has the same limits, and its lines have one', async () => {
  const handle = (length: number): string => `{ user(handle: "${'x'.repeat(length)}") { id } }`;
  const not = (depth: number): string =>
    `{ users(where: ${'{ not: '.repeat(depth)}null${'}'.repeat(depth)}) { totalCount } }`;
  const lines = (count: number): string => `${'#\r\n'.repeat(count - 1)}{ __typename }`;
  const codesAt = async (make: (size: number) => string, most: number) => [
    await codeOf(make(most)),
    await codeOf(make(most + 1)),
  ];
  expect(await codesAt(handle, inputTextLengthMax)).toEqual([undefined, 'BAD_INPUT']);
  expect(await codesAt(not, inputDepthMax)).toEqual([undefined, 'BAD_INPUT']);
  expect(await codesAt(lines, documentLinesMax)).toEqual([undefined, 'LIMIT_EXCEEDED']);
});

test('JSON with too many values is refused before it is parsed, whatever its texts hold', () => {
  const many = '{},'.repeat(2 * inputValuesMax);
  expect(jsonTextError(`[${many}0]`)?.message).toContain(`${inputValuesMax} values`);
  expect(jsonTextError(`["\\\\", ${many}0]`)?.message).toContain(`${inputValuesMax} values`);
  expect(jsonTextError(`["\\"${many}"]`)).toBeNull();
});

test('a small variable has all its errors, and a large one the first, with its path', async () => {
  const messages = async (where: unknown) =>
    (await gateway.execute(filtered, { where })).errors?.map(({ message }) => message);
  expect(await messages(members(3))).toHaveLength(3);
  expect(await messages({ or: [{}, members(2_000)] })).toEqual([
    expect.stringMatching(/^Variable "\$where" got an invalid value at "where.or\[1\]"; Field "k0" is not defined/),
  ]);
  expect(await messages({ id: { eq: members(2_000) } })).toEqual([
    'A variable has an object or a list where ID is expected.',
  ]);
});

test('alternatives without conditions count as conditions', async () => {
  const or = (length: number) => ({ where: { or: Array.from({ length }, () => ({})) } });
  expect([await codeOf(filtered, or(99)), await codeOf(filtered, or(100))]).toEqual([undefined, 'BAD_INPUT']);
});
