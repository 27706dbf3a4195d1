import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { filesAt, prepareRecord, secondTier, unchangedSuites } from './second-tier.ts';

test('a suite is left out only while its files are those with which it has passed', () => {
  const root = testFolder();
  execFileSync('git', ['init', '--quiet'], { cwd: root });
  mkdirSync(join(root, '.ci'));
  const unchangedAfter = (file: string, text: string): readonly string[] => {
    writeFileSync(join(root, file), text);
    return unchangedSuites(root).map(({ name }) => name);
  };
  expect(unchangedAfter('Dockerfile', 'one')).toEqual([]);
  prepareRecord(root)();
  expect(unchangedAfter('README.md', 'new')).toEqual(['containers', 'galera', 'git-install']);
  expect(unchangedAfter('Dockerfile', 'two')).toEqual(['galera', 'git-install']);
  expect(unchangedAfter('package.json', 'new')).toEqual(['galera']);
});

test('every path of the second tier has files', () => {
  const paths = secondTier.flatMap(({ tests, guards }) => [...tests, ...guards]);
  expect(paths.filter((path) => filesAt([path]).length === 0)).toEqual([]);
});
