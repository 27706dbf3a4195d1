import { expect, test } from 'vitest';
import type { Association } from '../entity.ts';
import type { EntityId, LogIndex } from '../identifiers.ts';
import { pageInPrefix, pageOfList, type PageQuery } from './page-of-list.ts';

const list = { from: 9 as EntityId, type: 'has' };
const edges = [6, 5, 4, 3, 2, 1].map((to): Association => ({
  ...list,
  to: to as EntityId,
  time: to >> 1,
  properties: {},
  version: 1 as LogIndex,
}));

test.each([false, true])('a prefix gives the page of the whole list, or none (oldest first: %s)', (isOldestFirst) => {
  let answered = 0;
  for (const after of [null, ...edges])
    for (const since of [null, 1, 2])
      for (let length = 0; length < edges.length; length++) {
        const query: PageQuery = { kind: 'page', ...list, after, since, until: null, length: 2, isOldestFirst };
        const page = pageInPrefix({ edges: edges.slice(0, length), complete: false }, query);
        expect([undefined, pageOfList(edges, query)]).toContainEqual(page);
        if (page !== undefined) answered++;
      }
  expect(answered).toBeGreaterThan(20);
});

test.each([false, true])('a page has the first edges within its bounds (oldest first: %s)', (isOldestFirst) => {
  const [ordered, times] = [isOldestFirst ? edges.toReversed() : edges, [null, 0, 1, 2, 3, 4]];
  for (const [nth, after] of [null, ...ordered].entries())
    for (const since of times)
      for (const until of times) {
        const all = ordered.slice(nth).filter(({ time }) => time >= (since ?? 0) && time < (until ?? Infinity));
        const query: PageQuery = { kind: 'page', ...list, after, since, until, length: 2, isOldestFirst };
        expect(pageOfList(edges, query)).toEqual({ kind: 'page', edges: all.slice(0, 2), complete: all.length <= 2 });
      }
});
