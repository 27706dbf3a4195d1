import { expect, test, vi } from 'vitest';
import { Paging } from './paging.ts';

test('a page before a cursor compares only its last entries with it', async () => {
  const edges = Array.from({ length: 50 }, (_, nth) => nth);
  const read = () => ({ edges, hasNextPage: false, hasPreviousPage: false });
  const compare = vi.fn<(edge: number, position: number) => number>((edge, position) => edge - position);
  const list = { positionOf: Number, compare, forwards: read, backwards: read };
  const page = await new Paging(list, { first: 50, before: '49' }).page();
  expect(page).toMatchObject({ edges: edges.slice(0, 49), hasNextPage: false });
  expect(compare).toHaveBeenCalledTimes(3);
});
