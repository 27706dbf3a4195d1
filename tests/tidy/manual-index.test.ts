// Goal: a reader finds each page of the manual.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './sources.ts';

test.each([
  ['README.md', 'docs', 'docs/'],
  ['docs/reference/README.md', 'docs/reference', ''],
])('%s links to each page in %s', (index, folder, prefix) => {
  const text = readFileSync(join(root, index), 'utf8');
  const pages = globSync('*.md', { cwd: join(root, folder) }).filter((name) => name !== 'README.md');
  expect(pages).not.toEqual([]);
  expect(pages.filter((name) => !text.includes(`](${prefix}${name})`))).toEqual([]);
});
