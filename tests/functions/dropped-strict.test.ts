// Goal: `@strict` does not go unsaid, even if every type states all of its rights.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SchemaFinding } from '#server/checks/comparison/schema-finding.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { appWith, change, newFolder } from './app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const people = `type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String!
}`;
const mutation = 'extend type Mutation { greet: String! @access(call: ["signedIn"]) }';

async function withoutStrict(more: string) {
  const options = { data: join(newFolder(), 'data'), social: false };
  const functions = more === mutation ? 'export const greet = () => "hello";' : {};
  const { folder, graph } = await appWith(`extend schema @strict ${people} ${more}`, functions, options);
  await change(graph, '{ createPerson(input: { handle: "ada" }) { __typename } }');
  await graph.stop();
  const schema = join(folder, 'instaface.graphql');
  writeFileSync(schema, `${people} ${more}`);
  const { text } = await checkCommand({ flags: { schema, social: '0' }, json: true, data: options.data, urls: null });
  const { findings } = JSON.parse(text) as { findings: SchemaFinding[] };
  return { findings, schema, start: () => startPatiently({ ...options, schema }) };
}

test.for([
  [mutation, 'functions and triggers have all rights'],
  ['extend type Person { photo: Picture }', "the camera's location"],
] as const)('it is refused until it is accepted: %s', async ([more, said]) => {
  const { findings, schema, start } = await withoutStrict(more);
  expect(findings).toMatchObject([
    { code: 'RIGHTS_GAINED', subject: 'bypass @strict', message: expect.stringContaining(said) },
  ]);
  await expect(start()).rejects.toThrow('you can start the former schema again');
  writeFileSync(schema, `${people} ${more} ${findings[0]?.advice.split('`')[1]}`);
  await using graph = await start();
  expect(await graph.query('{ people { totalCount } }')).toEqual({ people: { totalCount: 1 } });
});

test('without functions and pictures it is reported', async () => {
  expect((await withoutStrict('')).findings).toMatchObject([{ code: 'RIGHTS_WIDENED', subject: 'bypass @strict' }]);
});

test('a right that only @strict has kept from people names that cause', async () => {
  const { findings } = await withoutStrict('type Log @entity { text: String }');
  expect(findings.find(({ subject }) => subject === 'read Log')?.message).toContain('@strict is gone');
});
