// Goal: the manual stays quick to read. Method: measure the prose of its pages.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './sources.ts';

const cellLengthMax = 140;
const guideWordsMax = 12_500;

/** The pages for those who build an app. All others are for operators and contributors, or for looking up. */
const guides =
  'types rules queries clients accounts files functions jobs recipes testing console deploying small-server'.split(' ');
const firstPages = ['README.md', ...['tutorial', 'from-sql', 'missing', ...guides].map((name) => `docs/${name}.md`)];

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** What a reader sees of a page outside its code blocks. */
function proseOf(path: string): string {
  return read(path)
    .replaceAll(/^ *```[^]*?^ *```/gm, '')
    .replaceAll(/\]\([^)]*\)|[[`*]/g, '');
}

test(`the README, the tutorial and the guides have at most ${guideWordsMax} words of prose`, () => {
  const words = firstPages.flatMap((path) => proseOf(path).split(/\s+/)).filter((word) => /\w/.test(word));
  expect(words.length).toBeGreaterThan(guideWordsMax / 2);
  expect(words.length).toBeLessThanOrEqual(guideWordsMax);
});

test('the README links to each of them', () => {
  expect(firstPages.slice(1).filter((path) => !read('README.md').includes(`](${path})`))).toEqual([]);
});

test('the index of the reference links to each of its pages', () => {
  const names = globSync('*.md', { cwd: join(root, 'docs', 'reference') });
  expect(names.filter((name) => !read('docs/reference/README.md').includes(`](${name})`))).toEqual(['README.md']);
});

test(`no table cell of the manual has more than ${cellLengthMax} characters`, () => {
  const pages = ['README.md', ...globSync('docs/{,reference/}*.md', { cwd: root })];
  const cells = pages.flatMap((path) =>
    (proseOf(path).match(/^\|.*/gm) ?? [])
      .flatMap((row) => row.split(/(?<!\\)\|/))
      .map((cell) => ({ path, cell: cell.trim() })),
  );
  expect(cells.length).toBeGreaterThan(100);
  expect(cells.filter(({ cell }) => cell.length > cellLengthMax && /\w/.test(cell))).toEqual([]);
});
