import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readConfig } from './read-config.ts';

function newApp() {
  const folder = testFolder();
  for (const name of ['code', 'keys']) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'instaface.graphql'), '');
  writeFileSync(join(folder, 'index.html'), '');
  writeFileSync(join(folder, 'code/functions.ts'), '');
  writeFileSync(join(folder, 'keys/secret'), 'a secret that is long enough');
  symlinkSync('code', join(folder, 'link'));
  const env = {
    INIT_CWD: folder,
    INSTAFACE_SCHEMA: '.',
    INSTAFACE_FUNCTIONS: 'code/functions.ts',
    INSTAFACE_DATA: join(folder, 'data/n1'),
    INSTAFACE_ARCHIVE: join(folder, 'archive'),
    INSTAFACE_PICTURE_STORE: join(folder, 'public/uploads'),
    INSTAFACE_CLUSTER_SECRET_FILE: join(folder, 'keys/secret'),
    DATABASE_URL: `sqlite:${join(folder, 'sql/graph.db')}`,
  };
  return { folder, read: (pages: string) => readConfig({ flags: { id: 'n1', pages }, env }).pages };
}

test('the folder is relative to the app, and need not be built yet', () => {
  const { folder, read } = newApp();
  expect(['', 'web/dist', 'dat'].map(read)).toEqual([undefined, join(folder, 'web/dist'), join(folder, 'dat')]);
});

test.each([
  ['/', 'the functions'],
  ['.', 'the functions'],
  ['link', 'the functions'],
  ['data', 'the data'],
  ['data/n1/log', 'the data'],
  ['sql', 'the database'],
  ['archive', 'the archive'],
  ['public', 'the uploaded files'],
  ['secrets/tls', 'the secrets'],
  ['keys', 'INSTAFACE_CLUSTER_SECRET_FILE'],
  ['index.html', 'allowed: a folder'],
])('refuses %s and names %s', (pages, what) => {
  expect(() => newApp().read(pages)).toThrow(new RegExp(`^--pages .*${what} `));
});
