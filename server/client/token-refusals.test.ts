// Goal: a new token that expires before a node sees it ends nothing. Method: scripted nodes, and a clock that jumps while a token is fetched.
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, type Client } from './client.ts';
import { done, failed, scriptedNode } from './testing/scripted-node.ts';

const refused = failed('UNAUTHENTICATED');

/** A client whose computer sleeps for an hour during each of its first renewals. */
function sleepingClient(url: string, sleeps: number): Client {
  let renewals = 0;
  const token = (isRefused: boolean): string => {
    if (isRefused && ++renewals <= sleeps) vi.setSystemTime(Date.now() + 3_600_000);
    return renewals > sleeps ? 'valid' : 'expired';
  };
  vi.setSystemTime(Date.now());
  const graph = connect([url], { token });
  onTestFinished(() => {
    graph.close();
    vi.useRealTimers();
  });
  return graph;
}

test('a subscription goes on after a sleep during a renewal', async () => {
  const node = await scriptedNode('n1', { token: 'valid' });
  const event = sleepingClient(node.url, 1).live('subscription { event }').next();
  await Promise.race([event, vi.waitUntil(() => node.asked().length > 0, 30_000)]);
  node.sendEvent(1, '8');
  expect((await event).value).toEqual({ event: 1 });
});

test('a request goes on after a sleep during a renewal', async () => {
  const node = await scriptedNode('n1', { replies: [refused, refused, done] });
  await expect(sleepingClient(node.url, 1).query('{ a }')).resolves.toEqual({ done: true });
  expect(node.requests.at(-1)?.headers['authorization']).toBe('Bearer valid');
});

test('the refusal of the third new token is final', async () => {
  const node = await scriptedNode('n1', { token: 'valid', replies: [refused] });
  const graph = sleepingClient(node.url, Infinity);
  await expect(graph.query('{ a }')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  await expect(graph.live('subscription { event }').next()).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect([node.requests.length, node.sent.length]).toEqual([4, 4]);
});

test('a request goes on if both its token and the log that it has seen are gone', async () => {
  const node = await scriptedNode('n1', { replies: [refused, failed('HISTORY_GONE'), done] });
  await expect(sleepingClient(node.url, 0).query('{ a }')).resolves.toEqual({ done: true });
});
