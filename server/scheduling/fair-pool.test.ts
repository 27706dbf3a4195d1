import { expect, test } from 'vitest';
import { FairPool } from './fair-pool.ts';

test('clients take turns, and a task whose signal aborts leaves the queue', async () => {
  const pool = new FairPool({ all: 4, ofClient: 2 });
  const begun = new Map<string, () => void>();
  const run = (name: string, { signal } = new AbortController()) =>
    pool.run(name.charAt(0), () => new Promise<void>((end) => begun.set(name, end)), signal);
  const runs = new Map(['a1', 'a2', 'a3', 'a4', 'b1', 'b2'].map((name) => [name, run(name)]));
  const left = new AbortController();
  const ended = run('c1', left);
  void run('d1');
  expect([...begun.keys()]).toEqual(['a1', 'a2', 'b1', 'b2']);
  left.abort();
  expect([await ended, await run('c2', left)]).toEqual([null, null]);
  for (const name of ['a1', 'a2', 'b1']) {
    begun.get(name)?.();
    await runs.get(name);
  }
  expect([...begun.keys()].slice(4)).toEqual(['a3', 'd1', 'a4']);
});

const refusal = () => new Error('full');

test('without places to wait, each client that takes all it can leaves some to the next, and gives its own back', async () => {
  const pool = new FairPool({ all: 64, ofClient: 16, waiting: { max: 0, refusal } });
  const takeAll = async (client: string): Promise<number> => {
    const held = await Promise.allSettled(Array.from({ length: 64 }, () => pool.run(client, async () => undefined)));
    return held.filter(({ status }) => status === 'fulfilled').length;
  };
  expect(await Promise.all(['a', 'b', 'c', 'd', 'e'].map(takeAll))).toEqual([16, 16, 16, 8, 4]);
  expect(await takeAll('e')).toBe(16);
});

test('a client with half of the places to wait is refused, and another waits for two of its tasks', async () => {
  const pool = new FairPool({ all: 1, waiting: { max: 256, refusal } });
  const done: string[] = [];
  const run = (client: string) => pool.run(client, async () => done.push(client));
  await Promise.allSettled([...Array.from({ length: 300 }, () => run('ada')), run('bob')]);
  expect([done.length, done.indexOf('bob')]).toEqual([130, 2]);
});

test('the next task runs after a failure', async () => {
  const pool = new FairPool({ all: 1 });
  const runs = [pool.run('ada', () => Promise.reject(new Error('no'))), pool.run('ada', async () => 1)];
  expect(await Promise.allSettled(runs)).toMatchObject([{ status: 'rejected' }, { value: 1 }]);
});
