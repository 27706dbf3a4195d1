// Goal: a cached response is never given once it is no longer true. Method: while mutations change a small graph at random, queries for every
// field of the schema are answered twice, with and without the response cache. The comparison must also detect a node that forgets some
// dependencies. RESPONSE_CACHE_SEED repeats a run.
import { expect, test, vi } from 'vitest';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { AnswerComparison, compareWhileChanging, drawer } from '../testing/answer-comparison.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';
import { ResponseCache } from './response-cache.ts';

const seed = Number(process.env['RESPONSE_CACHE_SEED'] ?? Date.now() % 2 ** 31);
process.stdout.write(`RESPONSE_CACHE_SEED=${seed}\n`);
const options = { changes: 120, queriesPerChange: 30 };

/** Forgets one of the dependencies of each answer. */
class Forgetful extends ResponseCache {
  override set(...[key, answer]: Parameters<ResponseCache['set']>): void {
    const [, ...others] = answer.dependencies;
    super.set(key, { ...answer, dependencies: new Set<Dependency>(others) });
  }
}

/** The same for the parts of answers. */
class ForgetfulOfParts extends ResponseCache {
  override setPart(...[part]: Parameters<ResponseCache['setPart']>): void {
    super.setPart({ ...part, dependencies: part.dependencies.slice(1) });
  }
}

test.each([2 ** 24, 2 ** 18])(
  'a cached response is the same as a fresh one, whatever has changed, with %i bytes',
  async (bytesMax) => {
    const cache = new ResponseCache(bytesMax);
    const node = new AnswerComparison(new TestGateway().node, cache);
    expect(
      await compareWhileChanging([node], { ...options, changes: scaled(options.changes), draw: drawer(seed) }),
    ).toEqual([]);
    if (!isFullLength) return;
    expect(node.again).toBeGreaterThan(200);
    expect(cache.stats().outdated).toBeGreaterThan(50);
  },
);

test.each([Forgetful, ForgetfulOfParts])(
  'the comparison finds a node that forgets a dependency: %o',
  async (Forgetting) => {
    const node = new AnswerComparison(new TestGateway().node, new Forgetting(2 ** 24));
    // The seed is fixed, since some seeds hardly ever change what was forgotten.
    expect(await compareWhileChanging([node], { ...options, draw: drawer(3) })).not.toEqual([]);
  },
);

stopClock();

test('a cached page of a sorted list changes when something beyond the page moves onto it', async () => {
  const gateway = new TestGateway(
    schemaWith(`
      type Album @entity { photos: [Photo!]! @association(type: "holds", inverse: "heldin") }
      type Photo @entity { size: Int! @index album: Album @association(type: "heldin", inverse: "holds") }
    `),
  );
  const create = 'mutation ($input: CreatePhotoInput!) { createPhoto(input: $input) { photo { id } } }';
  const made = await gateway.data('mutation { createAlbum(input: {}) { album { id } } }');
  const album = textAt(made, 'createAlbum', 'album', 'id');
  const photos: string[] = [];
  for (const size of [1, 2, 3])
    photos.push(textAt(await gateway.data(create, { input: { size, album } }), 'createPhoto', 'photo', 'id'));
  const list = 'photos(first: 1, orderBy: { size: ASC }) { nodes { size } }';
  // Separate queries, since each keeps what it was read from.
  const smallest = async (): Promise<readonly unknown[]> => [
    await gateway.data(`{ album(id: "${album}") { ${list} } }`),
    await gateway.data(`{ ${list} }`),
  ];
  const sizes = (size: number) => [{ album: { photos: { nodes: [{ size }] } } }, { photos: { nodes: [{ size }] } }];
  for (let times = 0; times < 3; times += 1) expect(await smallest()).toEqual(sizes(1));
  expect(gateway.responseCache.stats().hits).toBe(2);
  await gateway.data(`mutation { updatePhoto(input: { id: "${photos[2]}", size: 0 }) { commit { index } } }`);
  expect(await smallest()).toEqual(sizes(0));
});

test('the node of an edge is a part, and is made again when its list changes', async () => {
  const gateway = new TestGateway();
  gateway.asText = true;
  const ada = await gateway.user('ada');
  const query = 'query ($id: ID!) { user(id: $id) { friends { edges { node { statuses { totalCount } } } } } }';
  const counted = (totalCount: number) => ({ user: { friends: { edges: [{ node: { statuses: { totalCount } } }] } } });
  const askAsNewFriend = async (handle: string): Promise<unknown> => {
    const id = await gateway.user(handle);
    await gateway.befriend(id, ada);
    return gateway.data(query, { id });
  };
  // The second query keeps the document, and the third one the part.
  for (const handle of ['bob', 'cyd', 'dan']) await askAsNewFriend(handle);
  const findPart = vi.spyOn(gateway.responseCache, 'findPart');
  expect(await askAsNewFriend('eve')).toEqual(counted(0));
  expect(findPart).toHaveLastReturnedWith(expect.objectContaining({ data: '{"statuses":{"totalCount":0}}' }));
  await gateway.status(ada, 'Hello');
  expect(await askAsNewFriend('fay')).toEqual(counted(1));
});

test('a part is made around a cached part whose values are no longer in memory', async () => {
  const gateway = new TestGateway();
  gateway.asText = true;
  const [ada, bob, cyd] = [await gateway.user('ada'), await gateway.user('bob'), await gateway.user('cyd')];
  await gateway.befriend(ada, bob);
  await gateway.befriend(bob, cyd);
  await gateway.status(cyd, 'Hello');
  const query = '{ user(handle: "ada") { friends { nodes { friends { nodes { statuses { nodes { text } } } } } } } }';
  // Parts belong to a compiled document, which is cached when its text comes again.
  await gateway.data(query);
  // At first only the inner part is cached. Then that of Bob is, which holds it.
  const askedAgain = vi.spyOn(gateway.responseCache, 'isPartRequestedAgain');
  vi.spyOn(gateway.responseCache, 'isRequestedAgain').mockReturnValue(false);
  askedAgain.mockImplementation(({ id }) => id === decodeGlobalId(cyd).id);
  const first = await gateway.data(query);
  askedAgain.mockImplementation(({ id }) => id === decodeGlobalId(bob).id);
  gateway.node.forget();
  await gateway.data('{ user(handle: "bob") { friends { nodes { name } } } }');
  expect([await gateway.data(query), await gateway.data(query)]).toEqual([first, first]);
  expect(gateway.responseCache.stats().answers).toBe(2);
});

test('responses that are always outdated before their use are seldom cached, until that changes', async () => {
  const gateway = new TestGateway();
  const ada = await gateway.user('ada');
  const query = '{ user(handle: "ada") { statuses { totalCount } } }';
  const cachedOf = async (times: number, asks: number): Promise<number> => {
    const before = gateway.responseCache.stats().outdated;
    for (let time = 0; time < times; time++) {
      await gateway.status(ada, 'Hello');
      for (let ask = 0; ask < asks; ask++) await gateway.data(query);
    }
    return gateway.responseCache.stats().outdated - before;
  };
  await cachedOf(70, 1);
  expect(await cachedOf(32, 1)).toBe(2);
  await cachedOf(1, 32);
  expect(await cachedOf(8, 1)).toBe(8);
});
