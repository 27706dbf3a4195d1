// Goal: the playground shows each result of a subscription, and Stop ends it at once. Method: a sink that the test fills.
import { expect, it, vi } from 'vitest';
import { iterate } from './iterate.ts';

it('yields each value, and then the error', async () => {
  const stop = vi.fn<() => void>();
  const values = iterate<number>((sink) => {
    sink.next(1);
    sink.next(2);
    sink.error(new Error('refused'));
    return stop;
  });
  expect([(await values.next()).value, (await values.next()).value]).toEqual([1, 2]);
  await expect(values.next()).rejects.toThrow('refused');
  expect(stop).toHaveBeenCalledOnce();
});

it('ends when the sink completes', async () => {
  const values = iterate((sink) => {
    setTimeout(() => sink.complete());
    return () => {};
  });
  expect((await values.next()).done).toBe(true);
});

it('stops while it waits for a value', async () => {
  const stop = vi.fn<() => void>();
  const values = iterate(() => stop);
  const waiting = values.next();
  await values.return();
  expect((await waiting).done).toBe(true);
  expect(stop).toHaveBeenCalledOnce();
});
