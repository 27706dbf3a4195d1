import { expect, test } from 'vitest';
import { shrink } from './shrink.ts';

const all = Array.from({ length: 200 }, (_, nth) => nth + 1);

test('a failure shrinks to the steps that it needs', async () => {
  const needed = [3, 77, 78, 150, 200];
  let attempts = 0;
  const attempt = (played: readonly number[]) => {
    attempts += 1;
    return Promise.resolve(needed.every((step) => played.includes(step)) ? { played } : null);
  };
  expect(await shrink({ played: all }, attempt, new AbortController().signal)).toEqual({ played: needed });
  expect(attempts).toBeLessThan(60);
});

test('shrinking ends when its time is over', async () => {
  const attempt = () => Promise.resolve({ played: [200] });
  expect(await shrink({ played: all }, attempt, AbortSignal.abort())).toEqual({ played: all });
});
