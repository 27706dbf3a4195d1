import { expect, test } from 'vitest';
import { LastTouched } from '#server/cache/last-touched.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import { topicsMax } from '../signal.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { TouchWatch } from './touch-watch.ts';

const at = (index: number): LogIndex => index as LogIndex;
const dependencies = (...numbers: readonly number[]): readonly Dependency[] => numbers as readonly Dependency[];

class Bench {
  readonly clock = new ManualClock();
  readonly watch = new TouchWatch(new LastTouched(10_000), this.clock);
  readonly woken: string[] = [];

  wait(name: string, wanted: readonly Dependency[] | null, after: number, signal = new AbortController().signal): void {
    void this.watch.untilTouched({ dependencies: wanted, after: at(after), signal }).then(() => this.woken.push(name));
  }

  async touch(dependency: number, index: number): Promise<void> {
    this.watch.touch(dependency as Dependency, at(index));
    await this.clock.settle();
  }
}

test('those who wait for a dependency are woken once, and others are not', async () => {
  const bench = new Bench();
  bench.wait('one', dependencies(1, 2), 0);
  bench.wait('other', dependencies(3), 0);
  bench.wait('any', null, 0);
  await bench.touch(2, 1);
  await bench.touch(1, 2);
  expect(bench.woken).toEqual(['any', 'one']);
  await bench.touch(3, 3);
  expect(bench.woken).toEqual(['any', 'one', 'other']);
});

test('who comes too late for an entry does not wait', async () => {
  const bench = new Bench();
  await bench.touch(1, 5);
  bench.wait('late', dependencies(1), 4);
  bench.wait('late for any', null, 4);
  bench.wait('in time', dependencies(1), 5);
  await bench.clock.settle();
  expect(bench.woken).toEqual(['late', 'late for any']);
  bench.watch.touchAll(at(9));
  await bench.clock.settle();
  expect(bench.woken).toEqual(['late', 'late for any', 'in time']);
});

test('an end of the signal ends the wait', async () => {
  const bench = new Bench();
  const ended = new AbortController();
  bench.wait('one', dependencies(1), 0, ended.signal);
  ended.abort();
  await bench.clock.settle();
  expect(bench.woken).toEqual(['one']);
  await bench.touch(1, 1);
  expect(bench.woken).toEqual(['one']);
});

test('a wait for which there is no room ends with any entry, and the next call tells whether it was touched', async () => {
  const bench = new Bench();
  const { signal } = new AbortController();
  const wait = (wanted: readonly Dependency[] | null): Promise<boolean> =>
    bench.watch.untilTouched({ dependencies: wanted, after: at(0), signal });
  const many = wait(Array.from({ length: topicsMax }, () => 1 as Dependency));
  const [beyond, unknown, single] = [wait(dependencies(2, 3)), wait(null), wait(dependencies(2))];
  await bench.touch(4, 1);
  expect([await beyond, await unknown]).toEqual([false, false]);
  const again = wait(dependencies(2, 3));
  await bench.touch(2, 2);
  expect([await again, await wait(dependencies(2, 3)), await single]).toEqual([false, true, true]);
  await bench.touch(1, 3);
  expect(await many).toBe(true);
  const withRoom = wait(dependencies(5, 6));
  await bench.touch(4, 4);
  await bench.touch(6, 5);
  expect(await withRoom).toBe(true);
});
