// Goal: a page is filled with few reads, and no entry is checked twice. Method: lists of numbers, of which some are visible.
import { expect, test } from 'vitest';
import { Ready } from '../ready.ts';
import { HeadStream, PageFill } from './page-fill.ts';

const upTo = (length: number): number[] => Array.from({ length }, (_, nth) => nth);

function pageOf(
  length: number,
  isVisible: (entry: number) => boolean,
  options: { hasFallback?: true; checkedMax?: number } = {},
) {
  const portions: (readonly number[])[] = [];
  const fill = new PageFill<number, never>(
    new HeadStream<number, never>(() => new Ready({ edges: upTo(length), complete: true })),
    (entries) => (portions.push(entries), new Ready(entries.filter(isVisible))),
    options.checkedMax ?? 10_000,
  );
  fill.upTo(100, options).next();
  return { items: fill.found, isAll: fill.head.complete, checked: portions.flat(), reads: portions.length };
}

test('a page that lacks one entry passes a long run of hidden ones in few reads', () => {
  const { items, checked, reads } = pageOf(20_000, (entry) => entry < 99 || entry >= 9_000);
  expect(items.slice(0, 100)).toEqual([...upTo(99), 9_000]);
  expect(checked).toEqual(upTo(checked.length));
  expect(reads).toBeLessThan(12);
});

test.each([
  { length: 10_000, options: {}, isAll: true, checked: 10_000 },
  { length: 10_001, options: {}, isAll: false, checked: 10_000 },
  { length: 10_000, options: { hasFallback: true } as const, isAll: false, checked: 100 },
])('of $length entries, $checked are checked for a single visible one', ({ length, options, isAll, checked }) => {
  expect(pageOf(length, (entry) => entry === 5, options)).toMatchObject({ items: [5], isAll, checked: upTo(checked) });
});

test('a caller with another way takes it as soon as the head cannot fill the page', () => {
  const options = { hasFallback: true, checkedMax: 400 } as const;
  expect(pageOf(1_000, (entry) => entry % 5 === 0, options)).toMatchObject({ isAll: false, reads: 1 });
  expect(pageOf(1_000, (entry) => entry % 3 === 0, options).items.length).toBeGreaterThanOrEqual(100);
});
