import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MemoryBudget } from './memory-budget.ts';
import { MemoryRetries } from './memory-retries.ts';
import type { MemoryUse } from './reservation.ts';
import { SharedMemory } from './shared-memory.ts';

const mb = 2 ** 20;

function budgetOf(megabytes: number) {
  const budget = new MemoryBudget(megabytes * mb);
  const take = (client: string, size: number, use: MemoryUse = 'answer') => {
    const reservation = budget.open(client);
    return reservation.tryResize(use, size * mb) ? reservation : null;
  };
  return { budget, take };
}

test('a client gets half of what is free, and its ordinary requests go on', () => {
  const { take } = budgetOf(128);
  const taken = (client: string) => Array.from({ length: 99 }, () => take(client, 1)).filter(Boolean).length;
  expect([taken('ada'), taken('bob')]).toEqual([48, 24]);
  expect(take('ada', 0.125)).not.toBeNull();
});

test('one request at a time may be larger than the budget, and takes nothing from other clients', () => {
  const { take } = budgetOf(16);
  const large = take('ada', 100);
  expect([large, take('ada', 1), take('bob', 100), take('eve', 6)].map(Boolean)).toEqual([true, false, false, true]);
  large?.release();
  expect(take('bob', 100)).not.toBeNull();
});

test('a stream keeps neither the overdraft nor the reserve', () => {
  const { budget, take } = budgetOf(16);
  expect(take('ada', 7, 'body')?.tryKeep('kept', 1)).toBe(false);
  expect([budget.open('bob').tryKeep('kept', 6 * mb), budget.open('bob').tryKeep('kept', 1)]).toEqual([true, false]);
});

test('a wait ends when memory is given back, or when its signal aborts', async () => {
  const { budget, take } = budgetOf(16);
  const [held, impatient] = [take('ada', 5), new AbortController()];
  const waits = [impatient, new AbortController()].map(({ signal }) =>
    budget.open('ada').waitToResize('answer', 5 * mb, signal),
  );
  impatient.abort();
  held?.release();
  expect(await Promise.all(waits)).toEqual([false, true]);
});

test('requests whose bodies fill the share get the overdraft one after the other', async () => {
  const { budget, take } = budgetOf(16);
  const requests = Array.from({ length: 6 }, () => take('ada', 1, 'body') ?? expect.unreachable());
  const [retries, { signal }] = [new MemoryRetries(), new AbortController()];
  const answers = requests.map((reservation) =>
    retries
      .run({ reservation, wantedBytes: 20 * mb, signal, attempt: () => budget.stats().bytes / mb })
      .finally(() => reservation.release()),
  );
  expect(await Promise.all(answers)).toEqual([26, 25, 24, 23, 22, 21]);
});

test('a document counts once, until its last request has ended', () => {
  const { budget } = budgetOf(16);
  const document = new SharedMemory(mb);
  const requests = ['ada', 'bob'].map((client) => budget.open(client));
  expect(requests.map((each) => each.tryShare(document))).toEqual([true, true]);
  const left = requests.map((each) => {
    each.release();
    return budget.stats().bytes;
  });
  expect(left).toEqual([mb, 0]);
});

test('the users of a document pay for it in similar parts, whoever comes and goes, and however it grows', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(40), fc.nat(1_000)), { size: 'large' }), (steps) => {
      const { budget } = budgetOf(64);
      const document = new SharedMemory(mb);
      const users = new Map<number, ReturnType<MemoryBudget['open']>>();
      for (const [nth, growth] of steps) {
        users.get(nth)?.release();
        if (!users.delete(nth))
          users
            .set(nth, budget.open(`client ${nth}`))
            .get(nth)
            ?.tryShare(document);
        document.grow(growth);
        expect(budget.stats().bytes).toBe(users.size === 0 ? 0 : document.bytes);
        for (const { bytes } of users.values())
          expect(bytes).toBeLessThanOrEqual((4 * document.bytes) / users.size + 2_048);
      }
    }),
  );
});

test('watched values leave room for streams', () => {
  const { budget } = budgetOf(24);
  for (let nth = 0; nth < 1_000; nth++) budget.open(`client ${nth}`).tryKeep('watched', 10_000);
  expect(budget.stats().bytes / mb).toBeCloseTo(4, 1);
});

test('all requests but the largest stay within the budget, and nothing is left when they have ended', async () => {
  const use = fc.constantFrom<MemoryUse>('request', 'body', 'answer', 'payload');
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(11), use, fc.nat(24)), { size: 'large' }), (steps) => {
      const { budget } = budgetOf(16);
      const requests = Array.from({ length: 12 }, (_, nth) => budget.open(`client ${nth % 4}`));
      for (const [nth, purpose, power] of steps) {
        requests[nth]?.tryResize(purpose, 2 ** power);
        const sizes = requests.map(({ bytes }) => bytes);
        expect(budget.stats().bytes).toBe(sizes.reduce((sum, bytes) => sum + bytes));
        expect(budget.stats().bytes - Math.max(...sizes)).toBeLessThanOrEqual(16 * mb);
      }
      for (const each of requests) each.release();
      expect(budget.stats().bytes).toBe(0);
    }),
  );
});
