// Goal: a reader gets each value of a subscription in order, or an error, and can leave at once. Method: a sink that the test fills.
import { expect, it, vi } from 'vitest';
import type { Sink } from './connection.ts';
import { endable } from './endable.ts';
import { iterate, waitingMax } from './iterate.ts';

/** The reader has asked for its first value. */
function reading(options: { readonly keepsLatestOnly?: boolean } = {}) {
  const stop = vi.fn<() => void>();
  const started = Promise.withResolvers<Sink<number>>();
  const values = endable((returned) =>
    iterate<number>((sink) => (started.resolve(sink), stop), { ...options, returned }),
  );
  return { stop, values, first: values.next(), started: started.promise };
}

it('yields each value, and then the error', async () => {
  const { stop, values, first, started } = reading();
  const sink = await started;
  sink.next(0);
  sink.next(1);
  sink.error(new Error('refused'));
  expect([(await first).value, (await values.next()).value]).toEqual([0, 1]);
  await expect(values.next()).rejects.toThrow('refused');
  expect(stop).toHaveBeenCalledOnce();
});

it('ends when the sink completes', async () => {
  const { first, started } = reading();
  (await started).complete();
  expect((await first).done).toBe(true);
});

it('stops while it waits for a value', async () => {
  const { stop, values, first } = reading();
  await values.return();
  expect((await first).done).toBe(true);
  expect(stop).toHaveBeenCalledOnce();
});

it('can keep only the latest value', async () => {
  const { first, started } = reading({ keepsLatestOnly: true });
  const sink = await started;
  for (let value = 0; value <= waitingMax; value++) sink.next(value);
  expect((await first).value).toBe(waitingMax);
});

it('gives a slow reader the values before the first dropped one, and then an error', async () => {
  const { stop, values, first, started } = reading();
  const sink = await started;
  for (let value = 0; value <= waitingMax; value++) sink.next(value);
  const seen = [(await first).value];
  sink.next(waitingMax + 1);
  const readAll = async (): Promise<void> => {
    for await (const value of values) seen.push(value);
  };
  await expect(readAll()).rejects.toMatchObject([{ extensions: { code: 'OVERLOADED' } }]);
  expect(seen).toEqual(Array.from({ length: waitingMax }, (_, value) => value));
  expect(stop).toHaveBeenCalledOnce();
});
