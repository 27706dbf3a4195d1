import { expect, test } from 'vitest';
import { ClientTurns } from './client-turns.ts';

test('clients take turns, and a query that has ended leaves the queue', async () => {
  const turns = new ClientTurns({ all: 4, ofClient: 2 });
  const begun = new Map<string, () => void>();
  const run = (name: string, { signal } = new AbortController()) =>
    turns.run(name.charAt(0), signal, () => new Promise<void>((end) => begun.set(name, end)));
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
