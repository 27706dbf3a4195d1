import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ownSchemaOf } from '#server/config/own-schema.ts';
import { appDigestsOf } from './app-digests.ts';
import { readCode } from './functions-code.ts';
import { readNodeSchema } from './node-schema.ts';

const app = {
  'instaface.graphql': 'type Tool @entity { name: String } type Shed @entity { size: Int }',
  'instaface.functions.ts': "import type {} from './instaface.types.ts';\nimport './limit.ts';",
  'limit.ts': 'export const limit = 1;\n',
};

function digestsWith(files: Readonly<Record<string, string>>, env = {}) {
  const folder = testFolder();
  for (const [name, text] of Object.entries({ ...app, ...files })) writeFileSync(join(folder, name), text);
  const own = ownSchemaOf({ flags: { schema: join(folder, 'instaface.graphql') }, env });
  return appDigestsOf(own, readNodeSchema(own).ownDefinitions, readCode(own.functions ?? ''));
}

test('folders, line ends, generated types and the layout of a schema make no difference', () => {
  const same = digestsWith({
    'instaface.graphql': '# Sheds\ntype Shed @entity {size:Int}\r\ntype Tool @entity { name: String }',
    'instaface.types.ts': 'export {};',
    'limit.ts': 'export const limit = 1;\r\n',
  });
  expect(same).toEqual(digestsWith({}));
});

test('an index, accounts and an imported file make a difference', () => {
  const { schema, functions } = digestsWith({});
  const indexed = app['instaface.graphql'].replace('Int', 'Int @index');
  expect(digestsWith({ 'instaface.graphql': indexed }).schema).not.toBe(schema);
  expect(digestsWith({}, { INSTAFACE_ACCOUNTS: '1' }).schema).not.toBe(schema);
  expect(digestsWith({ 'limit.ts': 'export const limit = 2;\n' }).functions).not.toBe(functions);
});

test('a required file makes a difference, unless it is a native addon', () => {
  const files = {
    'limit.ts': "import './old.cjs';",
    'old.cjs': "require('./limit.json'); require('./fast.node');",
    'limit.json': '1',
  };
  const { functions } = digestsWith(files);
  expect(digestsWith({ ...files, 'limit.json': '2' }).functions).not.toBe(functions);
  expect(digestsWith({ ...files, 'fast.node': 'bytes' }).functions).toBe(functions);
});
