// Goal: a run that waits for missing values reads all of them as they were at one log index. Method: values are read
// one after the other, while the graph changes at each wait and the cache evicts. The database is often past the index of the run.
import '#tests/product/small-bounds.ts';
import { isDeepStrictEqual } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeReadSession } from '#server/cluster/read-view/read-session.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import { changedKey } from '#server/graph/payload/log-payload.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { IndexedNode } from './indexed-node.ts';
import { RandomTools } from './random-tools.ts';

async function valueOf(reader: Reader, key: CacheKey): Promise<CacheValue> {
  switch (key.kind) {
    case 'entity':
      return { kind: key.kind, entity: await reader.entity(key.id) };
    case 'unique':
      return { kind: key.kind, id: await reader.unique(key.type, key.key) };
    case 'association':
      return { kind: key.kind, association: await reader.association(key.from, key.type, key.to) };
    case 'count':
      return { kind: key.kind, count: await reader.count(key.from, key.type) };
    case 'list':
      return { kind: key.kind, prefix: await reader.list(key.from, key.type, key.length) };
  }
}

/** Counts the reads: those that ended at an index of the past after one run, those that were repeated, and the wrong ones. */
async function outcomes(seeds: number) {
  const counted = { inPast: 0, repeated: 0, wrong: 0 };
  for (let seed = 1; seed <= seeds; seed++) {
    const [tools, node] = [new RandomTools(seed), new IndexedNode({ bytesMax: 60_000, isWhole: false })];
    const graphs = [tools.graph.copy()];
    const keys: CacheKey[] = [];
    const change = (): void =>
      node.commit((index) => {
        const effects = tools.change(index);
        graphs.push(tools.graph.copy());
        for (const key of effects.map(changedKey))
          keys.push(key, ...(key.kind === 'count' ? [{ ...key, kind: 'list', length: 100 } as const] : []));
        return effects;
      });
    for (let nth = 0; nth < 40; nth++) change();
    node.meanwhile = () => {
      if (tools.random() < 0.7) change();
    };
    for (let step = 0; step < 40; step++) {
      await node.sql({});
      node.evictValues();
      const wanted = Array.from({ length: 8 }, () => tools.pick(keys.slice(-150)));
      const session = node.session();
      let runs = 0;
      const values = await readAtOneIndex(session, async (reader) => {
        runs += 1;
        const read: CacheValue[] = [];
        for (const key of wanted) read.push(await valueOf(reader, key));
        return read;
      });
      const expected = wanted.map((key) => graphs[session.index()]?.value(key));
      counted.wrong += Number(!isDeepStrictEqual(values, expected));
      counted.inPast += Number(runs === 1 && session.index() < node.cache.appliedIndex);
      counted.repeated += Number(runs > 1);
    }
    node.meanwhile = () => undefined;
  }
  return counted;
}

test('a run that waits reads everything at the index at which it began', async () => {
  const { inPast, repeated, wrong } = await outcomes(scaled(10));
  expect(wrong).toBe(0);
  if (!isFullLength) return;
  expect(inPast).toBeGreaterThan(100);
  expect(repeated).toBeGreaterThan(10);
});

test('the comparison notices if a run that has left its index is taken for the answer', async () => {
  const endRun = vi.spyOn(NodeReadSession.prototype, 'endRun').mockReturnValue(true);
  onTestFinished(() => endRun.mockRestore());
  expect((await outcomes(3)).wrong).toBeGreaterThan(0);
});
