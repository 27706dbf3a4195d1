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
