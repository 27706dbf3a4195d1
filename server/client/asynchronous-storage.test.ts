import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, type Client, type SessionStore } from './client.ts';
import { MirroredStore, storageWaitMs } from './mirrored-store.ts';
import { useSession } from './react.ts';
import { runHook } from './testing/run-hook.ts';
import { done, scriptedNode, type Script } from './testing/scripted-node.ts';

const sessionOf = (name: string) => ({
  token: `token-of-${name}`,
  renewal: 'r',
  name,
  person: null,
  expiresAt: new Date(Date.now() + 600_000).toISOString(),
});
const ofAda = JSON.stringify(sessionOf('ada'));

/** A storage whose calls end when the test says so. A write takes effect at its end. */
function slowStorage() {
  const reading = Promise.withResolvers<string | null>();
  const writes: { readonly text: string | null; readonly end: () => void }[] = [];
  const state: { held?: string | null } = {};
  const write = (text: string | null) =>
    new Promise<unknown>((resolve) => void writes.push({ text, end: () => resolve((state.held = text)) }));
  const storage: SessionStore = {
    getItem: () => reading.promise,
    setItem: (_, text) => write(text),
    removeItem: () => write(null),
  };
  return { storage, reading, writes, state };
}

async function clientWith(storage: SessionStore, script: Script = {}) {
  const node = await scriptedNode('n1', script);
  const graph = connect([node.url], { storage });
  onTestFinished(() => graph.close());
  return { graph, node, tokens: () => node.requests.map(({ headers }) => headers['authorization']) };
}

function useFakeTimers(): void {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
}

const stateOf = ({ isSessionKnown, session }: Client) => (isSessionKnown ? (session?.name ?? 'visitor') : 'unknown');

test('requests, uploads and live queries wait for the stored session', async () => {
  const { storage, reading } = slowStorage();
  const { graph, node, tokens } = await clientWith(storage);
  const asked = [graph.query('{ done }'), graph.mutate('mutation { done }'), graph.sendPicture(new Blob(['x']))];
  graph.watch({ query: '{ done }' }, { next: () => {}, error: () => {}, complete: () => {} });
  expect(stateOf(graph)).toBe('unknown');
  reading.resolve(ofAda);
  await Promise.all(asked);
  expect(tokens()).toEqual(Array.from(asked, () => 'Bearer token-of-ada'));
  await vi.waitFor(() => expect(node.asked()).toHaveLength(1));
  expect(node.sent.flatMap(({ type, payload }) => (type === 'connection_init' ? payload.token : []))).toEqual([
    'token-of-ada',
  ]);
});

test.each(['bob', 'visitor'])('becoming %s while the storage is read wins, and ends what waits', async (who) => {
  const { storage, reading, writes } = slowStorage();
  const bob = sessionOf('bob');
  const { graph, node } = await clientWith(storage, { replies: [{ body: { data: { signIn: bob } } }, done] });
  const waiting = graph.ask({ query: 'mutation { ofAda }' });
  if (who === 'bob') await graph.signIn('bob', 'secret');
  else void graph.signOut();
  expect((await waiting).errors?.[0]?.extensions.code).toBe('UNAUTHENTICATED');
  reading.resolve(ofAda);
  await graph.mutate('mutation { later }');
  expect(stateOf(graph)).toBe(who);
  expect(writes.map(({ text }) => text)).toEqual([who === 'bob' ? JSON.stringify(bob) : null]);
  expect(node.requests.filter(({ body }) => body.includes('ofAda'))).toEqual([]);
});

test.each([
  ['fails', () => Promise.reject(new Error('locked'))],
  ['holds something else', async () => '{'],
  ['is empty', async () => undefined],
])('with a storage that %s, the session is kept in memory', async (_, getItem) => {
  const refuse = () => Promise.reject(new Error('full'));
  const replies = [{ body: { data: { signIn: sessionOf('bob') } } }];
  const { graph } = await clientWith({ getItem, setItem: refuse, removeItem: refuse }, { replies });
  expect(await graph.untilSessionKnown()).toBeNull();
  await graph.signIn('bob', 'secret');
  expect(await graph.token()).toBe('token-of-bob');
});

test('a read that hangs is given up, and its late answer is still used', async () => {
  useFakeTimers();
  const { storage, reading } = slowStorage();
  const graph = connect(['http://127.0.0.1:1'], { storage });
  const token = graph.token();
  await vi.advanceTimersByTimeAsync(storageWaitMs);
  expect([await token, stateOf(graph)]).toEqual([null, 'visitor']);
  reading.resolve(ofAda);
  await vi.advanceTimersByTimeAsync(0);
  expect(await graph.token()).toBe('token-of-ada');
});

test('writes keep their order, and one that ends late does not undo a later one', async () => {
  useFakeTimers();
  const { storage, reading, writes, state } = slowStorage();
  const [set, clear] = [vi.spyOn(globalThis, 'setTimeout'), vi.spyOn(globalThis, 'clearTimeout')];
  onTestFinished(() => [set, clear].forEach((spy) => spy.mockRestore()));
  const store = new MirroredStore(storage, reading.promise, () => {});
  reading.resolve(null);
  const end = (position: number) => (writes[position]?.end(), vi.advanceTimersByTimeAsync(0));
  for (const text of ['first', 'second', 'third']) store.setItem('key', text);
  expect(writes).toHaveLength(1);
  await end(0);
  store.removeItem('key');
  await vi.advanceTimersByTimeAsync(storageWaitMs);
  for (const position of [2, 1, 3]) await end(position);
  expect(writes.map(({ text }) => text)).toEqual(['first', 'third', null, null]);
  expect(state.held).toBeNull();
  // The connections of earlier tests may still set timers, so only those of the store are counted.
  const timers = set.mock.results.filter((_, nth) => set.mock.calls[nth]?.[1] === storageWaitMs);
  expect(timers).toHaveLength(1 + writes.length);
  for (const { value } of timers) expect(clear).toHaveBeenCalledWith(value);
});

test.each([
  [ofAda, 'ada'],
  [null, null],
])('useSession tells a session that is not known yet from none', async (text, name) => {
  const { storage, reading } = slowStorage();
  const hook = runHook(useSession, connect(['http://127.0.0.1:1'], { storage }));
  onTestFinished(hook.stop);
  expect(hook.result()).toBeUndefined();
  reading.resolve(text);
  await vi.waitFor(() => expect(hook.result()).toEqual(name && expect.objectContaining({ name })));
});

test('a synchronous storage is known at once', () => {
  const storage = { getItem: () => ofAda, setItem: () => undefined, removeItem: () => undefined };
  expect(stateOf(connect(['http://127.0.0.1:1'], { storage }))).toBe('ada');
});
