import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { connect, type GraphError } from './client.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const [first, second] = ['http://127.0.0.1:1', 'http://127.0.0.1:2'];
const photo = new Blob([new Uint8Array(3_000_000)]);
const hourMs = 3_600_000;

/** Replaces the network. `script` says when a request is answered, and with which error. */
function network(script: (url: string) => { readonly afterMs: number; readonly code?: string }) {
  const uploads: Blob[] = [];
  vi.stubGlobal('fetch', (url: string, { body, signal }: RequestInit) => {
    if (body instanceof Blob) uploads.push(body);
    const { afterMs, code } = script(url);
    const result = code ? { errors: [{ message: 'no', extensions: { code } }] } : { data: { picture: url } };
    return new Promise((resolve, reject) => {
      setTimeout(resolve, afterMs, { text: async () => JSON.stringify(result) });
      signal?.addEventListener('abort', () => reject(new Error('aborted')));
    });
  });
  return { uploads, client: connect([first, second]) };
}

/** The address, the code of the error, or `waiting`. */
async function outcomeAfter(ms: number, sending: Promise<string>): Promise<string> {
  const outcome = sending.catch(({ code }: GraphError) => code);
  await vi.advanceTimersByTimeAsync(ms);
  return Promise.race([outcome, Promise.resolve('waiting')]);
}

test('an album on a slow line is sent four at a time and once, also if the client leaves the node', async () => {
  const { client, uploads } = network((url) => ({ afterMs: url.endsWith('pictures') ? hourMs / 3 : 12_000 }));
  const album = Promise.all(Array.from({ length: 6 }, () => client.sendPicture(photo)));
  const cancelled = new AbortController();
  const unwanted = client.sendPicture(photo, cancelled.signal);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(uploads).toHaveLength(4);
  cancelled.abort(new Error('cancelled'));
  await expect(unwanted).rejects.toThrow('cancelled');
  client.connection.leave(first);
  await vi.advanceTimersByTimeAsync(hourMs);
  expect([(await album).length, uploads.length]).toEqual([6, 6]);
});

test('an upload goes to the next node after 30 s of silence', async () => {
  const { client } = network((url) => ({ afterMs: url.startsWith(first) ? hourMs : 0 }));
  expect(await outcomeAfter(31_000, client.sendPicture(photo))).toBe(`${second}/pictures`);
});

test('an upload that is never answered ends, although its node is alive', async () => {
  const { client } = network((url) => ({ afterMs: url.endsWith('pictures') ? hourMs : 0 }));
  expect(await outcomeAfter(240_000, client.sendPicture(new Blob(['GIF89a'])))).toBe('NO_ANSWER');
});

test('another node gets a picture that one cannot store, but it is sent only a few times', async () => {
  const code = 'PICTURES_UNAVAILABLE';
  const one = network((url) => ({ afterMs: 0, ...(url.startsWith(first) && { code }) }));
  expect(await outcomeAfter(1_000, one.client.sendPicture(photo))).toBe(`${second}/pictures`);
  const all = network((url) => ({ afterMs: 0, ...(url.endsWith('pictures') && { code }) }));
  expect([await outcomeAfter(1_000, all.client.sendPicture(photo)), all.uploads.length]).toEqual([code, 4]);
});
