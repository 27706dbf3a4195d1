// Goal: with the real bounds, a page needs no SQL, and depends only on the range that it has read. Method: 2,000 tools whose price is their number.
import { expect, test, vi } from 'vitest';
import { edgesHeldMax } from '#server/cache/edge-lists.ts';
import { ManualClock } from '#server/cluster/testing/manual-clock.ts';
import { reasons } from '#server/cache/indexes/index-read.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, entityTimes, valueForm } from '#server/graph/query/property-indexes.ts';
import { idOf, IndexedNode } from './indexed-node.ts';

const order = { property: 'price', isDescending: false };
const cheapest: IndexedQuery = {
  kind: 'indexed',
  type: 'Tool',
  within: null,
  where: [],
  order,
  after: null,
  length: 3,
};

function put(nth: number, properties: object, version: LogIndex): Extract<Effect, { kind: 'entity-put' }> {
  const all = { price: nth, state: nth < 2 ? 'NEW' : 'USED', ...properties };
  const entity = {
    id: idOf(nth),
    type: 'Tool',
    properties: all,
    createdAt: 1,
    updatedAt: 1,
    version,
    deletingKey: null,
  };
  return { kind: 'entity-put', created: version === 1, entity };
}

function toolsIn(cache: { readonly bytesMax?: number; readonly isWhole: boolean; readonly isOff?: boolean }) {
  const node = new IndexedNode({ bytesMax: 50_000_000, ...cache });
  node.commit((index) => Array.from({ length: 2_000 }, (_, nth) => put(nth, {}, index)));
  return { node, set: (nth: number, properties: object) => node.commit((index) => [put(nth, properties, index)]) };
}

test('a page is touched only by changes of its range', async () => {
  const { node, set } = toolsIn({ isWhole: true });
  const page = await node.ask(cheapest);
  const ofNew = await node.ask({
    ...cheapest,
    where: [{ kind: 'value', property: 'state', operator: '=', values: ['1NEW'] }],
  });
  expect([page.reason, ofNew.reason, idsIn(ofNew.result)]).toEqual([null, null, [0, 1].map(idOf)]);
  set(900, { price: 100 });
  set(1, { name: 'Saw' });
  expect([page.isTouched(), ofNew.isTouched()]).toEqual([false, false]);
  set(900, { price: -1 });
  expect([page.isTouched(), ofNew.isTouched()]).toEqual([true, false]);
  expect(idsIn((await node.ask(cheapest)).result)).toEqual([900, 0, 1].map(idOf));
});

test('a comparison beside the order reads no entities', async () => {
  const { node, set } = toolsIn({ isWhole: true });
  const { key, valueOf } = valueForm(entityTimes.updatedAt);
  const page = await node.ask({
    ...cheapest,
    where: [{ kind: 'value', property: key, operator: '>=', values: [valueOf(1)] }],
  });
  set(1, { name: 'Saw' });
  expect([page.reason, idsIn(page.result), page.isTouched()]).toEqual([null, [0, 1, 2].map(idOf), false]);
});

test('queries of one operation that need different columns of a table all wait for it', async () => {
  const { node } = toolsIn({ isWhole: true });
  const queries = ['state', 'name'].map((property): IndexedQuery => {
    return { ...cheapest, where: [{ kind: 'value', property, operator: '>', values: ['1A'] }] };
  });
  const session = node.session();
  await session.fetch([], queries);
  expect(queries.map((query) => session.reasonFor(query))).toEqual([null, null]);
});

test('a result of the database depends only on the properties that it reads, and waits for no other change', async () => {
  const { node, set } = toolsIn({ isWhole: true, isOff: true });
  const saws = { kind: 'find', type: 'Tool', text: 'saw', isNear: false, after: null, length: 3 } as const;
  const [page, search] = [await node.ask(cheapest), await node.ask(saws)];
  set(1, { name: 'Saw' });
  expect([page.isTouched(), search.isTouched()]).toEqual([false, true]);
  expect([(await node.ask(cheapest)).result, node.lag]).toEqual([page.result, 1]);
  const found = await node.ask(saws);
  expect([idsIn(found.result), node.lag]).toEqual([[idOf(1)], 0]);
  set(900, { price: -1 });
  expect([page.isTouched(), found.isTouched()]).toEqual([true, false]);
});

test('an update touches all properties if its entity is not cached, or its entry is large', async () => {
  const [cold, whole] = [toolsIn({ isWhole: false, isOff: true }), toolsIn({ isWhole: true, isOff: true })];
  const pages = [await cold.node.ask(cheapest), await whole.node.ask(cheapest)];
  cold.set(900, { name: 'Saw' });
  whole.node.commit((index) => Array.from({ length: 2_000 }, (_, nth) => put(nth, { name: 'Saw' }, index)));
  expect(pages.map((page) => page.isTouched())).toEqual([true, true]);
});

test('a cache that is not whole holds the head of a list that is read again and again', async () => {
  const { node, set } = toolsIn({ isWhole: false });
  for (const reason of [reasons.notBuilt, reasons.notBuilt, null])
    expect((await node.ask(cheapest)).reason).toBe(reason);
  set(1_900, { price: -1 });
  set(0, { price: 5_000 });
  expect(await node.ask(cheapest)).toMatchObject({ reason: null, result: { ids: [1_900, 1, 2].map(idOf) } });
  const long = await node.ask({ ...cheapest, length: 600 });
  expect([long.reason, idsIn(long.result).at(-1)]).toEqual([reasons.beyondHead, idOf(599)]);
});

test('a run that has paused does not see a later state of an index', async () => {
  const { node, set } = toolsIn({ isWhole: true });
  const { result } = await node.ask(cheapest);
  const session = node.session();
  session.beginRun();
  set(900, { price: 100 });
  expect(session.query(cheapest)).toEqual(result);
  set(900, { price: -1 });
  expect(session.query(cheapest)).toBeUndefined();
});

test.each([1, 3])('a list that changes in every run needs no SQL, if it is the same from run %i on', async (last) => {
  const { node, set } = toolsIn({ isWhole: true });
  const [session, sql] = [node.session(), vi.spyOn(node, 'sql')];
  const { result, dependencies } = await readAtOneIndex(session, async (reader) => {
    reader.noteDependencies();
    session.willYield();
    set(900 + reader.run, { price: -reader.run });
    const query = { ...cheapest, length: Math.min(reader.run, last) };
    return { result: await reader.query(query), dependencies: [...(reader.dependencies ?? [])] };
  });
  expect(sql).not.toHaveBeenCalled();
  // The answer is that of the beginning of the next run, whose change has outdated it.
  expect([session.index(), idsIn(result)[0]]).toEqual([1 + last, idOf(900 + last)]);
  expect(node.touched.isTouched(dependencies, session.index())).toBe(true);
});

test('queries that widen one table at the same time need no SQL', async () => {
  const { node } = toolsIn({ isWhole: true });
  const counts = ['price', entityTimes.createdAt.name, entityTimes.updatedAt.name].map((property) => {
    const where = [{ kind: 'not', where: [{ kind: 'value', property, operator: '=', values: ['0'] }] }] as const;
    return node.ask({ kind: 'count-indexed', type: 'Tool', within: null, where });
  });
  for (const count of await Promise.all(counts)) expect(count).toMatchObject({ reason: null, source: 'columns' });
});

test('indexes that are built together read each entity once', async () => {
  const { node } = toolsIn({ isWhole: true });
  const queries = [cheapest, { ...cheapest, order: { ...order, isDescending: true } }];
  for (const query of queries) await node.ask(query);
  using read = vi.spyOn(node.cache, 'entity');
  await node.buildAgain();
  expect([node.cache.indexes.size, read.mock.calls.length]).toEqual([2, 2_000]);
  const firsts = await Promise.all(queries.map(async (query) => idsIn((await node.ask(query)).result)[0]));
  expect(firsts).toEqual([0, 1_999].map(idOf));
});

test('an index is built in slices, and one that does not fit is not tried again at once', async () => {
  const node = new IndexedNode({ isWhole: true, bytesMax: 600_000 });
  // Rows with long keys take the most memory.
  const name = (nth: number) => String(nth).padStart(4, '0').padEnd(48, 'x');
  node.commit((index) => Array.from({ length: 2_000 }, (_, nth) => put(nth, { name: name(nth) }, index)));
  const byName = { ...cheapest, order: { property: 'name', isDescending: false } };
  let slices = 0;
  node.fillUp();
  node.meanwhile = () => void (slices += 1);
  expect(await node.ask(byName)).toMatchObject({ reason: reasons.notBuilt, result: { ids: [0, 1, 2].map(idOf) } });
  expect([node.cache.coverage.isWhole, node.cache.indexes.bytes, slices > 2]).toEqual([true, 0, true]);
  slices = 0;
  await node.ask(byName);
  expect(slices, 'the wait for the database').toBe(1);
});

test('an entry that changes too many rows drops the index, and touches what was read from it', async () => {
  const { node } = toolsIn({ isWhole: true });
  const search = { kind: 'find', type: 'Tool', text: 'saw', isNear: false, after: null, length: 3 } as const;
  const found = await node.ask(search);
  const name = Array.from({ length: 300 }, (_, nth) => `w${nth}`).join(' ');
  node.commit((index) => Array.from({ length: 100 }, (_, nth) => put(nth, { name: nth < 99 ? name : 'Saw' }, index)));
  expect([found.reason, found.isTouched(), node.cache.indexes.size]).toEqual([null, true, 0]);
  expect(idsIn((await node.ask(search)).result)).toEqual([idOf(99)]);
});

test('a query waits for an index no longer than its deadline', async () => {
  const clock = new ManualClock();
  const node = new IndexedNode({ bytesMax: 2 ** 20, isWhole: true });
  const session = node.session({ clock, deadline: 50, request: () => new Promise(() => undefined) });
  const fetched = Promise.allSettled([
    session.fetch([], [{ kind: 'count-indexed', type: 'Tool', within: null, where: [] }]),
  ]);
  await clock.advance(100);
  expect(await fetched).toMatchObject([{ reason: { code: 'DEADLINE_EXCEEDED' } }]);
});

test('a query that a busy node has delayed beyond its deadline still gets its index', async () => {
  const clock = new ManualClock();
  const session = new IndexedNode({ bytesMax: 2 ** 20, isWhole: true }).session({ clock, deadline: 50 });
  const query = { kind: 'count-indexed', type: 'Tool', within: null, where: [] } as const;
  await clock.advance(100);
  await Promise.all([session.fetch([], [query]), clock.advance(10)]);
  expect([session.query(query), session.reasonFor(query)]).toEqual([{ kind: 'number', value: 0 }, null]);
});

test('a list that is longer than a prefix gets its index without a look at the other entities', async () => {
  const node = new IndexedNode({ bytesMax: 50_000_000, isWhole: true });
  const [from, other, type, count] = [1 as EntityId, 2 as EntityId, 'owns', edgesHeldMax + 10];
  const link = (owner: EntityId, nth: number, version: LogIndex): Effect => {
    const association = { from: owner, type, to: idOf(nth), time: nth, properties: {}, version };
    return { kind: 'association-put', association, created: true };
  };
  const unlink = (nth: number): void => node.commit(() => [{ kind: 'association-removed', from, type, to: idOf(nth) }]);
  node.commit((index) => Array.from({ length: 2 * count }, (_, nth) => put(nth, {}, index)));
  for (const [first, owner] of [from, other].entries()) {
    node.commit(() => [{ kind: 'count-put', from: owner, type, count }]);
    node.cache.coverage.trackEdges(owner, type);
    node.commit((index) => Array.from({ length: count }, (_, nth) => link(owner, 2 * nth + first, index)));
    node.cache.coverage.setEdgesWhole(owner, type);
  }
  unlink(0);
  let slices = 0;
  node.meanwhile = () => {
    if (++slices === 3) unlink(4);
  };
  using lookUp = vi.spyOn(node.cache, 'association');
  const within = { from, association: type };
  expect(await node.ask({ ...cheapest, within })).toMatchObject({ reason: null, result: { ids: [2, 6, 8].map(idOf) } });
  expect(lookUp.mock.calls.length).toBeLessThanOrEqual(count);
  const counted = await node.ask({ kind: 'count-indexed', type: 'Tool', within, where: [] });
  expect(counted).toMatchObject({ reason: null, result: { value: count - 2 } });
});

/** A list of 100 tools with one price, whose index is sorted by that and then by the time of the associations. */
async function listByTime() {
  const { node, set } = toolsIn({ isWhole: false, bytesMax: 1_000_000 });
  const [from, type, count] = [idOf(3_000), 'owns', 100];
  const link = (nth: number, time: number, version: LogIndex): Effect => ({
    kind: 'association-put',
    association: { from, type, to: idOf(nth), time, properties: {}, version },
  });
  node.commit((index) => [
    { kind: 'count-put', from, type, count },
    ...Array.from({ length: count }, (_, nth) => [put(nth, { price: 1 }, index), link(nth, nth, index)]).flat(),
  ]);
  const newestFirst = { property: edgeTime.name, isOfAssociation: true, isDescending: true };
  const query = { ...cheapest, within: { from, association: type }, order: [order, newestFirst] };
  const page = async () => idsIn((await node.ask(query)).result);
  expect([await page(), node.cache.indexes.size]).toEqual([[99, 98, 97].map(idOf), 1]);
  return { node, set, link, page, edgeTo: (nth: number) => node.cache.association(from, type, idOf(nth)) };
}

test('an index outlives its evicted list while only other properties change', async () => {
  const { node, set, page, edgeTo } = await listByTime();
  node.evictValues();
  await node.session().fetch([{ kind: 'entity', id: idOf(50) }], []);
  set(50, { price: 1, name: 'Saw' });
  expect([edgeTo(50), node.cache.indexes.size]).toEqual([undefined, 1]);
  set(50, { price: 0 });
  expect(await page()).toEqual([50, 99, 98].map(idOf));
});

test('an index follows the time of an association, alone and together with its entity', async () => {
  const { node, link, page } = await listByTime();
  node.commit((index) => [link(50, 200, index)]);
  node.commit((index) => [put(99, { price: 1, name: 'Saw' }, index), link(99, 0, index)]);
  node.commit((index) => [link(98, 300, index), put(98, { price: 2 }, index)]);
  expect([node.cache.indexes.size, await page()]).toEqual([1, [50, 97, 96].map(idOf)]);
});

test('a large index stays when its entities are evicted, until one of these is edited', async () => {
  const node = new IndexedNode({ bytesMax: 2_500_000, isWhole: true });
  node.commit((index) => Array.from({ length: 21_000 }, (_, nth) => put(nth, {}, index)));
  await node.ask(cheapest);
  const changeEvicted = (nth: number, versionAt: (index: LogIndex) => LogIndex): void => {
    node.evictValues();
    expect(node.cache.holds({ kind: 'entity', id: idOf(nth) })).toBe(false);
    node.commit((index) => [{ ...put(nth, { likes: 1 }, versionAt(index)), created: false }]);
  };
  changeEvicted(5_000, () => 1 as LogIndex);
  expect(node.cache.indexes.size, 'a computed property has changed').toBe(1);
  changeEvicted(6_000, (index) => index);
  expect(node.cache.indexes.size).toBe(0);
  expect(idsIn((await node.ask(cheapest)).result)).toEqual([0, 1, 2].map(idOf));
});
