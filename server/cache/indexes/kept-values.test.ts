import { expect, test } from 'vitest';
import { KeptValues } from './kept-values.ts';

const [first, second] = [1, 2];

test('a value is given only for its version, and never at an earlier log index', () => {
  const kept = new KeptValues<string>(2);
  kept.set('a', first, 'now');
  kept.set('a', null, 'earlier');
  expect([first, second, null].map((version) => kept.get('a', () => version))).toEqual(['now', undefined, undefined]);
});

test('the values that were used longest ago make way', () => {
  const kept = new KeptValues<string>(4, ({ length }) => length);
  for (const key of ['a', 'b', 'c', 'c']) kept.set(key, first, key);
  kept.get('a', () => first);
  kept.set('d', first, 'dd');
  expect(['a', 'b', 'c', 'd'].map((key) => kept.get(key, () => first))).toEqual(['a', undefined, 'c', 'dd']);
  kept.set('e', first, 'too long');
  expect(kept.get('e', () => first)).toBeUndefined();
});
