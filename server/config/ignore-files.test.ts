import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ignoreFile, ignoreFolder } from './ignore-files.ts';

test('Git takes neither a folder of data nor a database, and still takes the project around them', () => {
  const folder = testFolder();
  const git = (...words: string[]) => execFileSync('git', words, { cwd: folder, encoding: 'utf8', stdio: 'pipe' });
  git('init');
  for (const name of ['page.ts', 'secret', 'data/n1/log', 'web/page.ts', 'web/[a].db', 'web/[a].db-wal']) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), '');
  }
  writeFileSync(join(folder, '.gitignore'), '.gitignore');
  ignoreFolder(join(folder, 'data'));
  ignoreFolder(folder, ['/secret']);
  ignoreFile(join(folder, 'web/[a].db'));
  expect(git('ls-files', '--others', '--exclude-standard')).toBe('page.ts\nweb/page.ts\n');
});

test('a missing folder is not created', () => {
  const missing = join(testFolder(), 'archive');
  ignoreFolder(missing);
  expect(existsSync(missing)).toBe(false);
});
