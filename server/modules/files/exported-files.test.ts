import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect } from '#server/client/client.ts';
import { fetchFile } from './exported-files.ts';

test('the download of an export goes on while bytes arrive, and ends after a minute without any', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const node = writable.getWriter();
  using _ = vi.spyOn(globalThis, 'fetch').mockImplementation(async (_url, init) => {
    init?.signal?.addEventListener('abort', () => void node.abort(init.signal?.reason));
    return new Response(readable);
  });
  const [origin, onError] = ['http://127.0.0.1:1', vi.fn<(error: unknown) => void>()];
  const ended = fetchFile(connect([origin]), { origin, address: `pictures/${'a'.repeat(43)}` }, async (parts) => {
    await buffer(parts);
  }).catch(onError);
  for (let part = 0; part < 5; part++) {
    await node.write(Uint8Array.of(part));
    await vi.advanceTimersByTimeAsync(50_000);
  }
  expect(onError).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(10_000);
  await ended;
  expect(onError).toHaveBeenCalledWith(new Error('the download has stalled'));
});
