import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { leftOutOf, ownSchemaOf } from './own-schema.ts';

let app: string;
let current: string;
const checkout = process.cwd();

beforeEach(() => {
  app = testFolder();
  current = app;
  vi.spyOn(process, 'cwd').mockImplementation(() => current);
});
afterEach(() => {
  vi.restoreAllMocks();
});

const read = (flags: Readonly<Record<string, string>> = {}, env = {}) => ownSchemaOf({ flags, env });

test('without a setting, instaface.graphql or schema/ of the working folder is taken', () => {
  expect(read()).toEqual({ path: null, social: true, workingFolder: app });
  mkdirSync(join(app, 'schema'));
  expect(read().path).toBeNull();
  writeFileSync(join(app, 'schema', 'photo.graphql'), '');
  expect(read().path).toBe(join(app, 'schema'));
  writeFileSync(join(app, 'instaface.graphql'), '');
  expect(read().path).toBe(join(app, 'instaface.graphql'));
});

test('other endings count as well; files in subfolders are left out, and reported', () => {
  mkdirSync(join(app, 'schema', 'old', 'older'), { recursive: true });
  writeFileSync(join(app, 'schema', 'old', 'photo.graphql'), '');
  const warning = 'schema/old/photo.graphql: left out, since files in subfolders are not read.';
  expect([read().path, leftOutOf(read())]).toEqual([null, warning]);
  writeFileSync(join(app, 'schema', 'photo.gql'), '');
  expect([read().path, leftOutOf(read())]).toEqual([join(app, 'schema'), warning]);
  rmSync(join(app, 'schema'), { recursive: true });
  writeFileSync(join(app, 'instaface.graphqls'), '');
  expect([read().path, leftOutOf(read())]).toEqual([join(app, 'instaface.graphqls'), null]);
});

test('the setting names a file or a folder, from the folder in which the command was typed', () => {
  writeFileSync(join(app, 'types.graphql'), '');
  expect(read({ schema: 'types.graphql' }).path).toBe(join(app, 'types.graphql'));
  expect(read({}, { INSTAFACE_SCHEMA: '.', INSTAFACE_SOCIAL: '0' })).toMatchObject({ path: app, social: false });
});

test('npm names that folder when it runs a script of the checkout', () => {
  current = checkout;
  writeFileSync(join(app, 'instaface.graphql'), '');
  expect(read({}, { INIT_CWD: app })).toMatchObject({ path: join(app, 'instaface.graphql'), workingFolder: app });
});

test('the schema/ of the checkout itself is not taken for one of the user', () => {
  current = checkout;
  expect(read({}, { INIT_CWD: checkout })).toMatchObject({ path: null, workingFolder: checkout });
});

test('what holds no schema is refused, and so is another text than 0 or 1', () => {
  writeFileSync(join(app, 'types.txt'), '');
  expect(() => read({ schema: 'types.txt' })).toThrow('--schema is "types.txt"; allowed: a .graphql file');
  expect(() => read({ schema: 'nowhere' })).toThrow(join(app, 'nowhere'));
  expect(() => read({}, { INSTAFACE_SOCIAL: 'no' })).toThrow('INSTAFACE_SOCIAL is "no"; allowed: 1 or 0');
});

test.each([
  ['extend schema @strict @accounts @noSocial', { accounts: true, social: false }],
  ['extend schema @noSocial\r\nextend schema\n  @ accounts', { accounts: true, social: false }],
  ['\uFEFFextend schema @accounts', { accounts: true, social: true }],
  ['schema @noSocial { query: Query }', { social: false }],
  ['# extend schema @accounts\n"extend schema @noSocial" type Note { accounts: Int }', { social: true }],
  ['type Note @accounts { text: String @noSocial }', { social: true }],
  ['extend schema @accounts @noSocial type Broken {', { accounts: true, social: false }],
])('the schema %j states %j', (text, switches) => {
  const path = join(app, 'instaface.graphql');
  writeFileSync(path, text);

  expect(read()).toEqual({ path, workingFolder: app, ...switches });
});

test('a schema that is given as a text states its own switches', () => {
  writeFileSync(join(app, 'instaface.graphql'), 'extend schema @accounts');
  const { accounts, social } = ownSchemaOf({ flags: {}, env: {}, schemaText: 'extend schema @noSocial' });

  expect({ accounts, social }).toEqual({ accounts: undefined, social: false });
});

test('any file of a folder can state a switch, and a setting overrides it', () => {
  const path = join(app, 'schema');
  mkdirSync(path);
  writeFileSync(join(path, 'a.graphql'), 'extend schema @noSocial');
  writeFileSync(join(path, 'b.graphql'), 'extend schema @accounts');

  expect(read()).toEqual({ path, workingFolder: app, accounts: true, social: false });
  expect(read({ social: '1' }, { INSTAFACE_ACCOUNTS: '0' })).toEqual({ path, workingFolder: app, social: true });
});
