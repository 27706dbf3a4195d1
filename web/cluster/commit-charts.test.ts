import { expect, it } from 'vitest';
import { lineThrough, roundTop } from './commit-charts.tsx';

const size = { width: 100, height: 10, fromMs: 0, toMs: 10_000, top: 10 };

it('draws a line through the values, interrupted where one is missing or the page was not connected', () => {
  const points = [0, 5, null, 10, 0].map((value, index) => ({ atMs: index * 1_000, value }));
  expect(lineThrough(points, size)).toBe('M0.0 10.0L10.0 5.0M30.0 0.0L40.0 10.0');
  const far = [0, 9_000].map((atMs) => ({ atMs, value: 20 }));
  expect(lineThrough(far, size)).toBe('M0.0 0.0M90.0 0.0');
  expect(lineThrough(far, { ...size, fromMs: 1_000 })).toBe('M88.9 0.0');
});

it('chooses a round top for the scale', () => {
  expect([0, 0.3, 1, 1.5, 4.6, 12, 73, 101, 999].map(roundTop)).toEqual([1, 1, 1, 2, 5, 20, 100, 200, 1_000]);
});
