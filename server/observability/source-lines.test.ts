import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { withSourceLines } from './source-lines.ts';

test('a stack names the sources of compiled files, and other files as they are', () => {
  const folder = testFolder();
  // The second line of the compiled file is the first line of the source.
  const map = { version: 3, sources: ['../server/source.ts'], names: [], mappings: ';AAAA' };
  writeFileSync(join(folder, 'compiled.js.map'), JSON.stringify(map));
  const at = (path: string): string => pathToFileURL(join(folder, path)).href;
  const stack = (first: string): string =>
    `Error: x\n    at act (${first})\n    at ${at('other.js')}:3:4\n    at node:fs:5:6`;
  expect(withSourceLines(stack(`${at('compiled.js')}:2:1`))).toBe(stack(`${at('../server/source.ts')}:1:1`));
});
