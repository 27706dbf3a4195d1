// Goal: a search in short texts is woken by each word that it can find, and not by unrelated ones.
import { expect, test } from 'vitest';
import { idsIn } from '#server/graph/cache-key.ts';
import { marksOf, nearMarks, nearWords } from '#server/graph/query/near-words.ts';
import { queryWords } from '#server/graph/query/search-words.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

test.each([
  ['zebra', 'zebra', false],
  ['z', 'zebra', false],
  ['zebra crossings', 'crossings zebras', false],
  ['зебра', 'зебрами', false],
  ['zebra', 'debra', true],
  ['zebra', 'zebr', true],
  ['form', 'from', true],
  ['зебра', 'езбра', true],
])('a search for %j is woken when %j comes or goes', async (text, found, isNear) => {
  const node = new IndexedNode({ bytesMax: 50_000_000, isWhole: true });
  const put = (nth: number, name: string, created = true) =>
    node.commit((version) => {
      const stamps = { createdAt: 1, updatedAt: 1, version, deletingKey: null };
      return [
        { kind: 'entity-put', created, entity: { id: idOf(nth), type: 'Tool', properties: { name }, ...stamps } },
      ];
    });
  const search = () => node.ask({ kind: 'find', type: 'Tool', text, isNear, after: null, length: 9 });
  put(0, 'saw');
  await search();
  const before = await search();
  put(1, 'hi');
  put(2, 'hi you');
  expect([before.reason, before.isTouched()]).toEqual([null, false]);
  put(1, found, false);
  const after = await search();
  expect([before.isTouched(), idsIn(after.result)]).toEqual([true, [idOf(1)]]);
  put(1, 'hi', false);
  expect([after.isTouched(), idsIn((await search()).result)]).toEqual([true, []]);
});

test.each(['form', 'anna', 'zebra', 'crossings', 'Müller', 'Bär', 'зебра', '𐐨𐐩𐐪𐐫'])(
  'each word near %s has a watched mark',
  (text) => {
    const areWatched = queryWords(text, {}).flatMap((word) =>
      nearWords(word).map((near) => marksOf(near).some((mark) => nearMarks(word).includes(mark))),
    );
    expect(new Set(areWatched)).toEqual(new Set([true]));
  },
);
