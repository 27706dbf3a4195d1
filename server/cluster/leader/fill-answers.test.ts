// Goal: the leader answers large requests for values completely, and in small turns. Method: a cache that holds some of them, and fills that
// bring the others at once.
import { expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { fillWeightMax, type CacheKey } from '#server/graph/cache-key.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { AppliedProgress } from '../read-view/applied-progress.ts';
import type { PinnedValues } from '../read-view/pinned-values.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { FillAnswers } from './fill-answers.ts';

const index = 7 as LogIndex;
const countsOf = (first: number, length: number): readonly CacheKey[] =>
  Array.from({ length }, (_, nth) => ({ kind: 'count', from: (first + nth) as EntityId, type: 'friend' }));

function bench(bytesMax: number) {
  const clock = new ManualClock();
  const cache = new GraphCache({ bytesMax, horizon: index });
  const fill = (key: CacheKey) => cache.fill(key, { kind: 'count', count: 1 }, index);
  const fills = {
    query: () => Promise.resolve({ asOfIndex: index, results: [] }),
    load: (pinned: PinnedValues, keys: readonly CacheKey[]) => {
      for (const key of keys) {
        fill(key);
        pinned.pin(key, { kind: 'count', count: 1 }, index);
      }
      return Promise.resolve(index);
    },
  };
  const raftStatus = new RaftStatusWatch(clock, new RaftDouble().status());
  const answers = new FillAnswers({ cache, clock, fills, raftStatus, progress: new AppliedProgress(clock, index) });
  const ask = (keys: readonly CacheKey[]) => answers.answer({ keys, queries: [], min: index, waitMs: 1_000 });
  return { ask, clock, fill };
}

test('values that the cache has are answered, although those that are loaded push them out', async () => {
  const { ask, clock, fill } = bench(20_000);
  const [known, others] = [countsOf(1, 50), countsOf(1_000, fillWeightMax - 50)];
  for (const key of known) fill(key);
  const answered = ask([...known, ...others]);
  await clock.settle();
  expect((await answered).values).toHaveLength(fillWeightMax);
});

test('the portions of a large request are answered one after the other, each in its own macrotask', async () => {
  const { ask, clock, fill } = bench(10_000_000);
  const portions = Array.from({ length: 5 }, (_, nth) => countsOf(1 + nth * fillWeightMax, fillWeightMax));
  for (const key of portions.flat()) fill(key);
  let answers = 0;
  const all = portions.map((keys) => ask(keys).then(() => (answers += 1)));
  await new Promise(setImmediate);
  expect(answers).toBe(1);
  await clock.settle();
  await Promise.all(all);
});
