// Goal: no page says «1 misses». Method: `countOf` is tried, and the source is searched for counts that are written without it.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { countOf } from './format.ts';

test('only a count of one has the singular, whatever its type', () => {
  const texts = [0, 1, 1n, '1', '1200', null].map((count) => countOf(count, 'miss', 'misses'));
  expect(texts).toEqual(['0 misses', '1 miss', '1 miss', '1 miss', '1,200 misses', '– misses']);
});

const countBeforePlural =
  /\{(format(Count|Known)\([^{}]*\)|[\w.]*(\.length|\.size|[cC]ount))\} (more |new )?([a-z]{2,}s|people)\b/;
const chosenEnding = /=== 1 \? '(\w*)' : '\1e?s'/;

test('no text puts a plural after a count by itself', () => {
  const web = join(import.meta.dirname, '..');
  const files = globSync('**/*.{ts,tsx}', { cwd: web }).filter((file) => !/^(dist|generated)|\.test\./.test(file));
  const lines = files.flatMap((file) => readFileSync(join(web, file), 'utf8').split('\n'));
  expect(files.length).toBeGreaterThan(100);
  expect('`${formatCount(misses)} misses`').toMatch(countBeforePlural);
  expect(lines.filter((line) => countBeforePlural.test(line) || chosenEnding.test(line))).toEqual([]);
});
