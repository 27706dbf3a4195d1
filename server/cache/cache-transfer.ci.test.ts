/**
 * Goal: a cache that has copied a whole one answers every key as the log does. Method: a log of random real commands, which both caches apply at
 * their own pace between small pages, while misses fill the receiver from behind and ahead. Further tests give the caches different codes.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { changedKey } from '#server/graph/payload/log-payload.ts';
import { commandSketch } from '#server/graph/testing/arbitrary-command.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { GraphCache } from './graph-cache.ts';
import { pageFormat } from './record-page.ts';
import { assertTrue, checkTruth } from './testing/check-truth.ts';
import { historyOf, type History } from './testing/random-history.ts';

const start = 0 as LogIndex;
const bytesMax = 100_000_000;

function keysOf({ entries }: History): readonly CacheKey[] {
  return entries
    .flatMap(({ payload }) => (payload?.kind === 'mutations' ? payload.records : []))
    .flatMap(({ effects }) => effects.map(changedKey))
    .flatMap((key): CacheKey[] => (key.kind === 'count' ? [key, { ...key, kind: 'list', length: 1_000 }] : [key]));
}

test('a copy that was made under writes is true and whole, and stays so', async () => {
  const seen = { pages: 0, behind: 0, answered: 0 };
  const sketches = fc.array(commandSketch, { minLength: 30, maxLength: 80, size: 'max' });
  const streams = fc.iterator(fc.noBias(fc.nat(10_000)), { minLength: Infinity });
  const property = fc.property(sketches, streams, (commands, picks) => {
    const history = historyOf(commands);
    const [keys, last] = [keysOf(history), history.entries.length];
    const pick = (below: number): number => Number(picks.next().value) % below;
    const truth = (key: CacheKey, index: number): CacheValue =>
      history.graphs[index]?.value(key) ?? expect.unreachable(`no graph at ${index}`);
    const applyUpTo = (cache: GraphCache, index: number): void => {
      for (const entry of history.entries.slice(cache.appliedIndex, index)) cache.apply(logged(entry));
    };
    const sender = new GraphCache({ bytesMax, horizon: start });
    sender.coverage.track(start);
    sender.coverage.coverAll();
    const receiver = new GraphCache({ bytesMax, horizon: (15 + pick(last - 25)) as LogIndex });
    receiver.coverage.track(receiver.appliedIndex);
    applyUpTo(sender, receiver.appliedIndex + pick(2));
    for (let { cursor } = sender.transfer.offer(); cursor.records > 0; seen.pages++) {
      applyUpTo(sender, Math.max(sender.appliedIndex, receiver.appliedIndex) + pick(2));
      const page = sender.transfer.page(cursor, 1 + pick(1_000));
      applyUpTo(receiver, page.asOfIndex + pick(3));
      const missed = keys[pick(keys.length)] ?? expect.unreachable('no keys');
      const key = missed.kind === 'list' ? { ...missed, length: 1 + pick(2) } : missed;
      const index = Math.min(last, page.asOfIndex + pick(6)) as LogIndex;
      receiver.fill(key, truth(key, index), index);
      if (page.asOfIndex < receiver.appliedIndex) seen.behind += 1;
      receiver.transfer.take(page);
      receiver.assertInvariants();
      checkTruth(receiver, truth);
      ({ cursor } = page);
    }
    receiver.coverage.coverAll();
    for (const index of [receiver.appliedIndex, last]) {
      applyUpTo(receiver, index);
      receiver.tail.trim({ keepAfter: receiver.appliedIndex, bytesMax: 0, entriesMax: 0 });
      for (const key of keys) {
        const answer = receiver.valueAt(key);
        if (answer !== undefined) assertTrue(key, answer.value, truth(key, answer.asOfIndex), answer.asOfIndex);
        // A list may be known only by its count, and then the preloader loads it.
        if (index === last && key.kind !== 'list' && key.kind !== 'association') expect(answer).toBeDefined();
        if (answer !== undefined) seen.answered += 1;
      }
    }
  });
  await fc.assert(property, { numRuns: scaled(200) });
  if (isFullLength) for (const [what, times] of Object.entries(seen)) expect(times, what).toBeGreaterThan(300);
});

type Filled = readonly [CacheKey, CacheValue];
const version = 1 as LogIndex;

function entity(number: number, type: string, properties: Properties): Filled {
  const id = number as EntityId;
  const value = { id, type, properties, createdAt: 1, updatedAt: 2, version, deletingKey: null };
  return [
    { kind: 'entity', id },
    { kind: 'entity', entity: value },
  ];
}

function list(number: number, type: string, all: readonly Properties[]): Filled {
  const from = number as EntityId;
  const edges = all.map((properties, nth) => ({
    from,
    type,
    to: (nth + 1) as EntityId,
    time: -nth - 1,
    properties,
    version,
  }));
  return [
    { kind: 'list', from, type, length: edges.length },
    { kind: 'list', prefix: { edges, complete: true } },
  ];
}

function count(number: number, type: string, value: number): Filled {
  return [
    { kind: 'count', from: number as EntityId, type },
    { kind: 'count', count: value },
  ];
}

function cacheWith(values: readonly Filled[]): GraphCache {
  const cache = new GraphCache({ bytesMax, horizon: version });
  cache.coverage.track(version);
  for (const [key, value] of values) cache.fill(key, value, version);
  return cache;
}

const allOf = ({ transfer }: GraphCache) => transfer.page(transfer.offer().cursor, Infinity);
const times = <Item>(length: number, make: (nth: number) => Item): Item[] =>
  Array.from({ length }, (_, nth) => make(nth));

test.each([
  ['has given its codes to others', 40],
  ['has no codes left', 300],
])('values arrive unchanged at a cache that %s', (_, others) => {
  const texts = ['é', '😀', '\ud83d', '\0"\\', 'x'.repeat(5_000), 'ő'.repeat(20_000)];
  const sent = [
    ...texts.map((text, nth) => entity(1 + nth, 'User', { text, [`name ${nth}`]: [nth, null] })),
    entity(9, 'Photo', {}),
    list(1, 'likes', [{}, ...texts.map((text) => ({ text })), { text: 'é' }]),
    list(2, 'follows', [{ text: 'é' }]),
    list(
      3,
      'likes',
      times(100, (nth) => ({ nth })),
    ),
  ];
  const own = [
    list(100, 'follows', [{ role: 1 }]),
    list(
      100,
      'likes',
      times(others, (other) => ({ other })),
    ),
    ...times(others, (nth) => entity(100 + nth, 'User', { [`other ${nth}`]: nth })),
  ];
  const receiver = cacheWith(own);
  receiver.transfer.take(allOf(cacheWith(sent)));
  for (const [key, value] of [...sent, ...own]) expect(receiver.valueAt(key)?.value).toEqual(value);
  expect(['User', 'Photo'].map((type) => receiver.countOfType(type))).toEqual([texts.length + others, 1]);
  receiver.assertInvariants();
});

test('a list that is too large for a page is left to be loaded', () => {
  const large = list(
    1,
    'likes',
    times(200, () => ({ text: 'x'.repeat(10_000) })),
  );
  const [page, receiver] = [allOf(cacheWith([large, count(1, 'likes', 200)])), cacheWith([])];
  receiver.transfer.take(page);
  expect(page.texts.length).toBeLessThan(100);
  expect([...receiver.coverage.takeUnloaded()]).toEqual([{ from: 1, type: 'likes', count: 200 }]);
});

test('a short list arrives without a record for its count', () => {
  const receiver = cacheWith([count(2, 'likes', 1)]);
  receiver.transfer.take(allOf(cacheWith([count(1, 'likes', 1), list(1, 'likes', [{}]), list(2, 'likes', [{}])])));
  expect(Array.from(receiver.cachedValues(), ({ key }) => key.kind)).toEqual(['list', 'list']);
});

test('a value from ahead of the log is not sent', () => {
  const sender = cacheWith([]);
  sender.fill(...entity(1, 'User', {}), (version + 1) as LogIndex);
  expect(() => allOf(sender)).toThrow('ahead of the log');
});

test('whoever changes what a page holds must raise its format', () => {
  const unique: Filled = [
    { kind: 'unique', type: 'User', key: 'a' },
    { kind: 'unique', id: 1 as EntityId },
  ];
  const values = [
    entity(1, 'User', { name: 'a', tags: [1.5] }),
    unique,
    count(1, 'knows', 3),
    list(1, 'likes', [{}, { value: 1 }]),
  ];
  const { numbers, texts } = allOf(cacheWith(values));
  expect({ pageFormat, numbers: new Float64Array(numbers.slice().buffer).join(' '), texts }).toMatchInlineSnapshot(`
    {
      "numbers": "20 1 1 2 2 -2 4098 1 -1 4096 11 1 3 1 1 0 1",
      "pageFormat": 1,
      "texts": "["likes","{\\"value\\":1}","knows","User","a","\\u0004\\u0004\\u0004\\u0004\\u0004\\u0005a\\u0006\\u000f1.5","[\\"User\\",\\"name\\",\\"tags\\"]"]",
    }
  `);
});
