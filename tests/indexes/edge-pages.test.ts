// Goal: with the real bounds, a page of a list costs the same at any depth, and needs no SQL. Method: random pages of
// lists that change meanwhile, compared with a sorted array.
import { expect, test, vi } from 'vitest';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { edgesHeldMax } from '#server/cache/edge-lists.ts';
import { PinnedValues } from '#server/cluster/read-view/pinned-values.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import { readPage } from '#server/gateway/lists/pages.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { pageOfList, type PageQuery } from '#server/graph/query/page-of-list.ts';
import { edgeTime, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

const [from, type] = [1 as EntityId, 'owns'];
const head: PageQuery = { kind: 'page', from, type, after: null, since: null, until: null, length: 30 };
const isNew = (id: EntityId): boolean => id % 2 === 0;

/** Three edges have the same time. */
function listOf(count: number, { isWhole = true } = {}) {
  const node = new IndexedNode({ bytesMax: isWhole ? 100_000_000 : 1_000_000, isWhole });
  const edges = new Map<EntityId, Association>();
  const link = (to: EntityId, time: number, version: LogIndex): Effect => {
    const [association, created] = [{ from, type, to, time, properties: {}, version }, !edges.has(to)];
    edges.set(to, association);
    return { kind: 'association-put', association, created };
  };
  const unlink = (to: EntityId): Effect => (edges.delete(to), { kind: 'association-removed', from, type, to });
  const put = (id: EntityId, version: LogIndex): Effect => {
    const properties = { state: isNew(id) ? 'NEW' : 'USED' };
    const entity = { id, type: 'Tool', properties, createdAt: 1, updatedAt: 1, version, deletingKey: null };
    return { kind: 'entity-put', created: true, entity };
  };
  const ids = Array.from({ length: count }, (_, nth) => idOf(nth));
  node.commit((index) => [{ kind: 'count-put', from, type, count }, ...ids.map((id) => put(id, index))]);
  if (count > edgesHeldMax) node.cache.coverage.trackEdges(from, type);
  node.commit((index) => ids.map((id, nth) => link(id, Math.floor(nth / 3), index)));
  node.cache.coverage.setEdgesWhole(from, type);
  return { node, link, unlink, sorted: () => [...edges.values()].sort(comparePositions) };
}

test.each([5_000, 2 * edgesHeldMax])('any page of %i edges takes few steps, plain or filtered', async (count) => {
  const [{ node, link, unlink, sorted }, random] = [listOf(count), seededRandom(count)];
  const below = (max: number): number => Math.floor(random() * max);
  const changeAt = (id: EntityId): void =>
    node.commit((index) => [random() < 0.5 ? unlink(id) : link(id, below(count / 3), index)]);
  node.limits = { ...thresholds, listRows: count - 1 };
  node.meanwhile = () => changeAt(idOf(below(count)));
  for (let round = 0; round < 40; round++) {
    const nth = below(count);
    const [after, isOldestFirst] = [{ time: Math.floor(nth / 3), to: idOf(nth) }, random() < 0.5];
    const nearTime = () => (random() < 0.3 ? after.time + below(9) - 4 : null);
    const times = { since: nearTime(), until: nearTime() };
    const query: PageQuery = { ...head, after, ...times, ...(isOldestFirst && { isOldestFirst }) };
    const before = await node.ask(query);
    const [shown] = idsIn(before.result);
    if (shown !== undefined) changeAt(shown);
    expect(before.isTouched()).toBe(shown !== undefined);
    const filtered = await node.ask({
      kind: 'indexed',
      type: 'Tool',
      within: { from, association: type, isIntact: true },
      where: [
        { kind: 'time', ...times },
        { kind: 'value', property: 'state', operator: '=', values: ['1NEW'] },
      ],
      order: { ...listOrder, isDescending: !isOldestFirst },
      after: { value: indexValue(edgeTime, after.time), id: after.to },
      length: 10,
    });
    const [plain, all] = [await node.ask(query), sorted()];
    expect([plain.reason, plain.result]).toEqual([null, pageOfList(all, query)]);
    const matches = idsIn(pageOfList(all, { ...query, length: 100 })).filter(isNew);
    expect([filtered.reason, idsIn(filtered.result)]).toEqual([null, matches.slice(0, 10)]);
    expect(plain.steps).toBeLessThan(10);
    expect(filtered.steps).toBeLessThan(100);
  }
  for (const query of [{ ...head, length: 10_000 }, { ...head, length: 15_000, isOldestFirst: true } as const])
    expect(idsIn((await node.ask(query)).result)).toEqual(idsIn(pageOfList(sorted(), query)));
});

test('a run at an earlier index seeks past the edges that were added since', () => {
  const { node, link, unlink, sorted } = listOf(90);
  const [pinned, before] = [new PinnedValues(node.cache), sorted()];
  pinned.readAt(node.cache.appliedIndex);
  node.commit((index) => [link(idOf(100), 5, index), link(idOf(101), 99, index)]);
  for (const after of [null, ...before])
    expect({ kind: 'page', ...pinned.page({ ...head, after }) }).toEqual(pageOfList(before, { ...head, after }));
  node.commit(() => [unlink(idOf(89))]);
  expect(pinned.page(head)).toBeUndefined();
});

test('a list that is not cached is walked with few fills, each prefix longer than the last', async () => {
  const { node, sorted } = listOf(120, { isWhole: false });
  node.evictValues();
  using sql = vi.spyOn(node, 'sql');
  const seen: Association[] = [];
  for (let pages = 0; pages < 24; pages++) {
    const request = { from, type, first: 5, after: seen.at(-1) ?? null };
    seen.push(...(await readAtOneIndex(node.session(), async (reader) => readPage(reader, request))).edges);
  }
  expect(seen).toEqual(sorted());
  // No page was far enough from the head of the list to be a query of the database.
  expect(sql.mock.calls.flatMap(([{ queries = [] }]) => queries)).toEqual([]);
  expect(sql.mock.calls.map(([{ keys }]) => keys?.at(-1))).toMatchObject([6, 32, 128].map((length) => ({ length })));
});
