// Goal: a chunk that cannot be loaded never takes the rest of the page with it. Method: the component as React runs it, with loads that fail.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runHook } from '#server/client/testing/run-hook.ts';
import { inChunk } from './chunks.tsx';

interface BellProps {
  readonly count: number;
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** An optional component whose first loads fail. */
function bellAfter(failures: number) {
  const load = vi.fn(
    async () =>
      ({ count }: BellProps) =>
        `a bell with ${count}`,
  );
  for (let nth = 0; nth < failures; nth += 1) load.mockRejectedValueOnce(new Error('404'));
  return inChunk(load, ({ count }: BellProps) => `a placeholder for ${count}`, { isOptional: true });
}

it('a component is requested again when the network has changed', async () => {
  const shown = runHook(bellAfter(1), { count: 1 });
  expect(shown.result()).toBe('a placeholder for 1');
  await vi.runAllTimersAsync();
  shown.rerun({ count: 2 });
  expect(shown.result()).toMatchObject({ props: { count: 2 } });
  shown.stop();
});

it('an optional component that was not loaded leaves its placeholder, and is loaded the next time', async () => {
  const Bell = bellAfter(3);
  const first = runHook(Bell, { count: 1 });
  await vi.runAllTimersAsync();
  first.rerun({ count: 2 });
  expect(first.result()).toBe('a placeholder for 2');
  first.stop();

  const second = runHook(Bell, { count: 3 });
  await vi.runAllTimersAsync();
  second.rerun({ count: 4 });
  expect(second.result()).toMatchObject({ props: { count: 4 } });
  second.stop();
});
