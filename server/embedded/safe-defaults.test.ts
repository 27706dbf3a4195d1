// Goal: an app whose author has left something out is closed, or does not start. Each refusal prints a line that ends it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkCommand } from '#server/command-line/check-command.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startPatiently } from './testing/start-patiently.ts';

const people = (fields = '') => `extend schema @accounts @noSocial
  type Person @entity(key: "handle") @subject @access(read: ["everybody"], write: ["self"]) { handle: String! ${fields} }`;
const group = `type Group @entity @access(read: ["owner"], create: ["owner"]) {
  isPrivate: Boolean! @default(value: true) @index owner: Person! @access(remove: []) }`;
const post = (rules: string, field: string) =>
  `${people()} ${group} type Post @entity ${rules} { author: Person! ${field} }`;
const forAll = '@access(read: ["everybody"])';
const withoutGroup = '@access(read: ["everybody"], where: { group: null })';

function schemaFile(text: string): string {
  const schema = join(testFolder(), 'instaface.graphql');
  writeFileSync(schema, text);
  return schema;
}

function check(text: string) {
  return checkCommand({ flags: { schema: schemaFile(text) }, data: null, urls: null, json: false });
}

test.for([
  [
    'people can set their own isModerator',
    `${people('isModerator: Boolean @index HERE')}
    type Note @entity @access(read: ["signedIn"], caller: { isModerator: { eq: true } }) { text: String }`,
  ],
  [
    'people can sign up with any free handle',
    `${people().replace('handle: String!', '$& @index HERE')}
    type Note @entity @access(read: ["signedIn"], caller: { handle: { eq: "admin" } }) { text: String }`,
  ],
  ['deleting the Group of Post.group', post(withoutGroup, 'group: Group HERE')],
  [
    'deleting the Group of Post.group',
    post(`${forAll} @deny(read: ["everybody"], where: { group: { isPrivate: { eq: true } } })`, 'group: Group HERE'),
  ],
  [
    'deleting the Group of Post.groups',
    post('@access(read: ["signedIn"], where: { groups: { none: {} } })', 'groups: [Group!]! @association HERE'),
  ],
  ['declare it as PrivateFile', post('@access(read: ["author"])', 'scan: File HERE')],
  ['declare it as PrivatePicture', post('@access(read: ["signedIn"])', 'photos: [Picture!] HERE')],
  ['declare it as PrivateFile', post(forAll, 'scan: File @access(read: ["author"]) HERE')],
  ['the URL of Status.pictures', 'extend schema @accounts extend type Status @access(read: ["author"]) HERE'],
])('%s: check and start() refuse it until it is accepted', async ([finding = '', text = '']) => {
  const refused = await check(text.replace('HERE', ''));
  expect(refused).toEqual({ usable: false, text: expect.stringContaining(finding) });
  await expect(startPatiently({ schema: text.replace('HERE', ''), memory: true })).rejects.toMatchObject({
    code: 'SCHEMA_CONTRADICTION',
    message: expect.stringContaining(finding),
  });
  const [intention = ''] = /@intended\(.*?\]\)/.exec(refused.text) ?? [];
  expect(await check(text.replace('HERE', intention))).toMatchObject({ usable: true });
});

test.for([
  `${post(withoutGroup, 'group: Group @association(onDelete: CASCADE)')} extend type Group @access(delete: ["owner"])`,
  post(withoutGroup, 'group: Group @association(onDelete: DETACH)'),
  post('@access(read: ["group.owner"])', 'group: Group scan: PrivateFile'),
  post(`${forAll} @deny(read: ["group.owner"])`, 'group: Group scan: File'),
  'extend schema @accounts extend type Status @access(read: ["author"]) { pictures: [PrivatePicture!] }',
])('a schema that leaks nothing has no finding: %#', async (text) => {
  expect(await check(text)).toEqual({ usable: true, text: expect.stringContaining('No findings.') });
});

test('beside the built-in people, a type without a rule belongs to operators, and a rule for reading narrows a built-in type', async () => {
  const schema = `extend schema @accounts
    extend type Status @access(read: ["author"]) { pictures: [PrivatePicture!] }
    type Invoice @entity { cents: Int! }`;
  await using graph = await startPatiently({ schema, memory: true });
  await graph.mutate(`mutation { batch(input: { operations: [
    { createUser: { handle: "ada", name: "Ada" } }, { createUser: { handle: "eve", name: "Eve" } }
    { createEntity: { type: "Status", properties: { text: "mine" } } }, { addAssociation: { from: "#0", type: "posted", to: "#2" } }
    { createInvoice: { cents: 1 } }] }) { ids } }`);
  const counts = async (handle: string | null) => {
    const all = 'users { nodes { id } } statuses { nodes { id } } invoices { nodes { id } }';
    const lists = await graph.as(handle).query<Record<string, { nodes: unknown[] }>>(`{ ${all} }`);
    return Object.values(lists).map(({ nodes }) => nodes.length);
  };
  expect([await counts('ada'), await counts('eve'), await counts(null)]).toEqual([
    [2, 1, 0],
    [2, 0, 0],
    [2, 0, 0],
  ]);
  await expect(
    graph.as('eve').mutate('mutation { createInvoice(input: { cents: 2 }) { __typename } }'),
  ).rejects.toMatchObject({
    code: 'FORBIDDEN',
  });
});
