import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { withPeople } from '#server/declarations/testing/rule-designs.ts';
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

test('a refusal and the summary name the triggers that run for a change', async () => {
  const app = testFolder();
  const schema = join(app, 'instaface.graphql');
  const types = withPeople(`
    type Team @entity @access(read: ["signedIn"]) { players: [Person!]! }
    type Note @entity @access(read: ["author", "team.players"], create: ["author"]) { team: Team! author: Person! }`);
  writeFileSync(schema, types);
  const textWith = async (wanted: string): Promise<string> => {
    writeFileSync(
      join(app, 'instaface.functions.mjs'),
      `export const Note = () => {}; export const triggers = { Note: { ${wanted}: true } };`,
    );
    return (await checkCommand({ flags: { schema, social: '0' }, data: null, urls: null, json: false })).text;
  };
  const refusal = await textWith('create');
  expect(refusal).toMatch(/may create Note in any Team.*The trigger of Note may refuse this change\n/s);
  expect(await textWith('delete')).not.toContain('may refuse');
  writeFileSync(schema, types.replace('team: Team!', `$& ${/@intended\(.*?\]\)/.exec(refusal)?.[0]}`));
  expect(await textWith('create')).toContain('create Note (team)*');
});

test('an operation of a job that does not fit the schema fails the check', async () => {
  const app = testFolder();
  const schema = join(app, 'instaface.graphql');
  writeFileSync(schema, withPeople('type Note @entity @access(read: ["signedIn"]) { text: String }'));
  const checkWith = (field: string) => {
    const job = `export async function count(_, client) { await client.query('{ notes { nodes { ${field} } } }'); }`;
    writeFileSync(join(app, 'instaface.functions.mjs'), job);
    return checkCommand({ flags: { schema, social: '0' }, data: null, urls: null, json: false });
  };
  expect(await checkWith('body')).toEqual({
    usable: false,
    text: expect.stringContaining('.mjs:1: this operation will fail'),
  });
  expect(await checkWith('text')).toMatchObject({ usable: true });
});

test('the findings come last, and the tables only on request', async () => {
  const schema = join(testFolder(), 'instaface.graphql');
  writeFileSync(
    schema,
    withPeople('type Note @entity @access(read: ["signedIn"]) { text: String } type Idle { a: Int }'),
  );
  const command = { flags: { schema, social: '0' }, data: null, urls: null, json: false };
  const [short, long] = [await checkCommand(command), await checkCommand({ ...command, rules: true })];
  expect(short.text).toMatch(/stranger can.*Idle has no effect[^\n]*\n1 finding\. With --rules, [^\n]*$/s);
  expect(short.text).not.toMatch(/^Note +signedIn/m);
  expect(long.text).toMatch(/^Note +signedIn.*Idle has no effect[^\n]*\n1 finding\.$/ms);
});

test('the types of a mutation are written before its function exists', async () => {
  const schema = join(folder, 'notes.graphql');
  writeFileSync(schema, 'type Note @entity { text: String! } extend type Mutation { add(text: String!): Note }');
  await typesCommand({ schema });
  expect(readFileSync(join(folder, 'instaface.types.ts'), 'utf8')).toMatch(
    /add: \(input: \{[^}]*\}, graph: Graph\) => Note \| null/,
  );
});
