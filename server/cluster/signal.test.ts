import { getEventListeners } from 'node:events';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FairQueue } from '#server/scheduling/fair-queue.ts';
import { Signal, topicsMax, topicsPerTickMax, wakesPerTickMax } from './signal.ts';
import { ManualClock } from './testing/manual-clock.ts';

class Bench {
  readonly planned: (() => void)[] = [];
  readonly clock = new ManualClock();
  readonly signal: Signal<string, number>;
  readonly woken: unknown[] = [];

  constructor() {
    this.clock.soon = (run) => void this.planned.push(run);
    this.signal = new Signal(this.clock);
  }

  wait(name: number, options: Parameters<Signal<string>['wait']>[0] = {}): void {
    void this.signal.wait(options).then(() => this.woken.push(name));
  }

  /** Runs the calls that have been planned so far, and then the callers that they woke. */
  async turn(): Promise<void> {
    for (const run of this.planned.splice(0)) run();
    await Promise.resolve();
  }
}

const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, nth) => nth);

test('as many as the bound go on in one tick, those first that waited first', async () => {
  const bench = new Bench();
  for (const name of upTo(2 * wakesPerTickMax + 1)) bench.wait(name);
  bench.signal.wakeAll();
  await Promise.resolve();
  expect(bench.woken).toEqual(upTo(wakesPerTickMax));
  await bench.turn();
  expect(bench.woken).toEqual(upTo(2 * wakesPerTickMax));
  await bench.turn();
  expect(bench.woken).toEqual(upTo(2 * wakesPerTickMax + 1));
  expect(bench.planned).toEqual([]);
});

test.each([
  ['one topic', ['shared']],
  ['a topic each', upTo(5).map((name) => `own ${name}`)],
])('few callers with many topics go on in one tick, if %s wakes them', async (_what, news) => {
  const bench = new Bench();
  const others = upTo(topicsPerTickMax / 2).map(String);
  for (const name of upTo(5)) bench.wait(name, { topics: ['shared', `own ${name}`, ...others] });
  for (const topic of news) bench.signal.wake(topic);
  await Promise.resolve();
  expect(bench.woken).toEqual(upTo(2));
  await bench.turn();
  expect(bench.woken).toEqual(upTo(4));
  await bench.turn();
  expect([bench.woken, bench.planned]).toEqual([upTo(5), []]);
});

test('who waits again while others wait for their turn is woken by the next call alone, after them', async () => {
  const bench = new Bench();
  for (const name of upTo(wakesPerTickMax + 1)) bench.wait(name);
  bench.signal.wakeAll();
  await Promise.resolve();
  bench.wait(1_000);
  bench.signal.wakeAll();
  expect(bench.planned).toHaveLength(1);
  await bench.turn();
  expect(bench.woken.slice(-2)).toEqual([wakesPerTickMax, 1_000]);
  bench.wait(2_000);
  await bench.turn();
  expect(bench.woken).not.toContain(2_000);
});

test('who is not wanted any more goes on at once, and takes nobody’s turn', async () => {
  const bench = new Bench();
  for (const name of upTo(wakesPerTickMax)) bench.wait(name);
  const left = new AbortController();
  bench.wait(1_000, { signal: left.signal });
  bench.signal.wakeAll();
  left.abort();
  await Promise.resolve();
  expect(bench.woken).toContain(1_000);
  await bench.turn();
  expect(bench.woken).toHaveLength(wakesPerTickMax + 1);
});

test('an AbortSignal that lives long keeps nothing of who waited with it', async () => {
  const bench = new Bench();
  const { signal } = new AbortController();
  for (const name of upTo(20)) {
    bench.wait(name, { signal });
    bench.signal.wakeAll();
    await bench.turn();
  }
  expect(bench.woken).toHaveLength(20);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

test('who waits for topics gets the first news about one of them', async () => {
  const { signal } = new Bench();
  const both = signal.wait({ topics: ['a', 'b'] });
  const anything = signal.wait();
  signal.wake('c', 1);
  signal.wake('b', 2);
  signal.wake('a', 3);
  expect([await both, signal.size]).toEqual([2, 1]);
  signal.wake(null, 4);
  expect([await anything, signal.size]).toEqual([4, 0]);
});

test('a wait ends in time, and leaves no timer behind', async () => {
  const bench = new Bench();
  const after = vi.spyOn(bench.clock, 'after');
  bench.wait(1, { withinMs: 50 });
  bench.wait(2, { withinMs: 100 });
  bench.wait(3);
  await bench.clock.advance(50);
  expect(bench.woken).toEqual([1]);
  bench.signal.wakeAll();
  await bench.clock.advance(1_000);
  expect(bench.woken).toEqual([1, 2, 3]);
  // The one for the first wait, and the one for the second.
  expect(after).toHaveBeenCalledTimes(2);
});

test.each([
  ['a topic', ['a']],
  ['anything', null],
])('however often there is news about %s, each of its many callers is woken once', (_what, topics) => {
  const { signal } = new Bench();
  for (let caller = 0; caller < 1_000; caller++) void signal.wait({ topics });
  const add = vi.spyOn(FairQueue.prototype, 'add');
  onTestFinished(() => add.mockRestore());
  for (let nth = 0; nth < 1_000; nth++) signal.wake(topics === null ? null : 'a');
  expect(add).toHaveBeenCalledTimes(1_000);
});

test('a repeated wait is woken by its present topics alone, whatever it has waited for before', async () => {
  const all = ['a', 'b', 'c', 'd'];
  const round = fc.record({
    earlier: fc.subarray(all),
    topics: fc.shuffledSubarray(all, { minLength: 1 }),
    news: fc.shuffledSubarray(all, { minLength: all.length }),
  });
  await fc.assert(
    fc.property(fc.array(round), async (rounds) => {
      const signal = new Signal<string, string>(new ManualClock());
      const ended = new AbortController();
      for (const { earlier, topics, news } of rounds) {
        for (const topic of earlier) signal.wake(topic, 'too early');
        const woken = signal.wait({ topics, signal: ended.signal, isRepeated: true });
        for (const topic of news) if (signal.size > 0) signal.wake(topic, topic);
        expect(signal.size).toBe(0);
        expect(await woken).toBe(news.find((topic) => topics.includes(topic)));
      }
    }),
  );
});

test('the topics of a repeated wait count once against the bound, until its AbortSignal aborts', () => {
  const signal = new Signal<number>(new ManualClock());
  const ended = new AbortController();
  const noted = (): readonly number[] => {
    const topics: number[] = [];
    signal.wakeAll((topic) => topics.push(topic) < 0);
    return topics.toSorted((one, other) => one - other);
  };
  void signal.wait({ topics: Array.from({ length: topicsMax - 2 }, () => 0) });
  for (const other of [2, 3]) {
    void signal.wait({ topics: [1, other], signal: ended.signal, isRepeated: true });
    signal.wake(1);
    expect(noted()).toEqual([0, other]);
  }
  ended.abort();
  void signal.wait({ topics: [4, 5] });
  expect(noted()).toEqual([0, 4, 5]);
});

test('a caller goes on before the thousand that another client has woken', async () => {
  const bench = new Bench();
  for (const name of upTo(1_000)) bench.wait(name, { client: 'ada' });
  bench.wait(-1, { client: 'bob' });
  bench.signal.wakeAll();
  await Promise.resolve();
  expect(bench.woken.slice(0, 3)).toEqual([0, -1, 1]);
});

test('a client that has its share of the topics leaves the rest to others', async () => {
  const bench = new Bench();
  bench.wait(0, { client: 'ada', topics: upTo(topicsMax / 2).map(() => 'a') });
  bench.wait(1, { client: 'ada', topics: ['a', 'b'] });
  bench.wait(2, { client: 'bob', topics: ['a', 'b'] });
  bench.signal.wake(null);
  await bench.turn();
  expect(bench.woken).toEqual([1]);
});
