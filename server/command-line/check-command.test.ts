import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { checkCommand, typesCommand } from './check-command.ts';

const folder = testFolder();

test('a type without @entity is named, unless it declares the properties of an association', async () => {
  const schema = join(folder, 'types.graphql');
  const club = `type Club @entity {
  members: [User!]! @association(type: "members", inverse: "memberof", properties: "Membership") }`;
  writeFileSync(schema, `${club}\ntype Membership { since: DateTime }\n"A picture."\ntype Photo { url: String! }`);
  const { text, usable } = await checkCommand({ flags: { schema }, data: null, urls: null, json: false });
  expect(usable).toBe(true);
  expect(text.match(/.* has no effect.*/g)).toEqual([expect.stringMatching(/types\.graphql:5: Photo has no effect/)]);
});

test('the types of a mutation are written before its function exists', async () => {
  const schema = join(folder, 'notes.graphql');
  writeFileSync(schema, 'type Note @entity { text: String! } extend type Mutation { add(text: String!): Note }');
  await typesCommand({ schema });
  expect(readFileSync(join(folder, 'instaface.types.ts'), 'utf8')).toMatch(
    /add: \(input: \{[^}]*\}, graph: Graph\) => Note \| null/,
  );
});
