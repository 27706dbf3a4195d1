import { expect, onTestFinished, test, vi } from 'vitest';
import { followDegraded } from './follow-degraded.ts';

test('what nodes find wrong is said once, and again when it is over', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const refused = 'the database cannot be used: it refuses the password';
  const degraded = new Map<string, readonly string[] | null>([
    ['n1', []],
    ['n2', []],
  ]);
  const nodes = [...degraded.keys()].map((node) => ({
    health: async () => {
      const texts = degraded.get(node) ?? null;
      return texts && { ready: true, node, degraded: texts };
    },
  }));
  const said: string[] = [];
  onTestFinished(
    followDegraded(
      () => nodes,
      (line) => said.push(line),
    ),
  );
  const look = () => vi.advanceTimersByTimeAsync(2_000);
  await look();
  expect(said).toEqual([]);
  for (const id of degraded.keys()) degraded.set(id, [refused]);
  await look();
  await look();
  expect(said).toEqual([`Warning (n1, n2): ${refused}`]);
  degraded.set('n1', []);
  degraded.set('n2', null);
  await look();
  expect(said, 'n2 does not answer').toHaveLength(1);
  degraded.set('n2', []);
  await look();
  await look();
  expect(said.slice(1)).toEqual([`Solved: ${refused}`]);
});
