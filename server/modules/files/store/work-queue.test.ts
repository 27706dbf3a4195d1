import { expect, test } from 'vitest';
import { WorkQueue } from './work-queue.ts';

test('a client at its limit is refused, and another waits for two of its tasks', async () => {
  const queue = new WorkQueue();
  const done: string[] = [];
  const run = (client: string) => queue.run(client, async () => done.push(client));
  await Promise.allSettled([...Array.from({ length: 300 }, () => run('ada')), run('bob')]);
  expect([done.length, done.indexOf('bob')]).toEqual([130, 2]);
});

test('work goes on after a failure', async () => {
  const queue = new WorkQueue();
  const runs = [queue.run('ada', () => Promise.reject(new Error('no'))), queue.run('ada', async () => 1)];
  expect(await Promise.allSettled(runs)).toMatchObject([{ status: 'rejected' }, { value: 1 }]);
});
