import { expect, test } from 'vitest';
import { PostingLists } from './posting-lists.ts';

function postingsOf(lists: PostingLists, list: number, max = Infinity) {
  const postings: number[][] = [];
  lists.read(list, max, (text, count) => postings.push([text, count]));
  return postings;
}

test('lists that grow in turns keep large numbers and texts in any order, across pages', () => {
  const lists = new PostingLists();
  const both = [lists.create(), lists.create()];
  const added = Array.from({ length: 2_000 }, (_, nth) => [nth ** 3 % 50_000_017, nth ** 2] as const);
  for (const [text, count] of added) for (const list of both) lists.add(list, text, count);
  for (const list of both) {
    expect(postingsOf(lists, list)).toEqual(added);
    expect(postingsOf(lists, list, 3)).toEqual(added.slice(0, 3));
  }
  expect(postingsOf(lists, lists.create())).toEqual([]);
});

test('a usual posting takes less than three bytes', () => {
  const lists = new PostingLists();
  const list = lists.create();
  for (let nth = 0; nth < 30_000; nth++) lists.add(list, 20 * nth, 3);
  expect(lists.bytes / 30_000).toBeLessThan(3);
});
