import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { BriefMap } from './brief-map.ts';

it('answers like a Map', () => {
  const map = new BriefMap<string, number>();
  map.set('a', 1);
  map.set('b', 2);
  map.set('a', 3);
  expect([map.size, map.get('a'), map.get('c')]).toEqual([2, 3, undefined]);
  expect([map.delete('a'), map.delete('a')]).toEqual([3, undefined]);
  expect([...map]).toEqual([['b', 2]]);
  map.clear();
  expect([map.size, ...map]).toEqual([0]);
});

it('values may be deleted and added during an iteration', () => {
  const map = new BriefMap<number, string>();
  for (const key of [1, 2, 3]) map.set(key, `value ${key}`);
  const seen: number[] = [];
  for (const [key] of map) {
    seen.push(key);
    if (key === 1) map.delete(2);
    if (key === 3) map.set(4, 'value 4');
  }
  expect(seen).toEqual([1, 3, 4]);
});

it('hardly anything of a deleted value reaches the old generation', () => {
  const program = fileURLToPath(new URL('testing/survivors.ts', import.meta.url));
  const bytesPerValue = (kind: string): number =>
    Number(execFileSync(process.execPath, ['--expose-gc', program, kind], { encoding: 'utf8' }));
  expect(bytesPerValue('BriefMap')).toBeLessThan(200);
  // A plain Map shows that the measurement can see the difference.
  expect(bytesPerValue('Map')).toBeGreaterThan(1_000);
});
