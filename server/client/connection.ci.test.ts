// Goal: what is live goes on at another node, without a gap and without repetition. Method: nodes that speak the protocol by a script.
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, type ClientOptions, type GraphResult } from './client.ts';
import { scriptedNode } from './testing/scripted-node.ts';

/** Follows a subscription, or a live query. */
function follow(urls: readonly string[], options: ClientOptions & { readonly query?: string } = {}) {
  const { query = 'subscription { event }', ...others } = options;
  const graph = connect(urls, others);
  const received: unknown[] = [];
  const next = ({ data }: GraphResult): void => void received.push((data as { readonly event: number }).event);
  graph.watch({ query }, { next, error: (error) => received.push(error), complete: () => received.push('end') });
  onTestFinished(() => graph.close());
  return { connection: graph.connection, received };
}

test('a subscription goes on at the next node, where the events of the last commit come again', async () => {
  const [first, second] = [await scriptedNode('n1'), await scriptedNode('n2')];
  const { received, connection } = follow([first.url, second.url]);
  await expect.poll(first.asked).toMatchObject([{ atLeast: '7', fromCommit: '8' }]);
  first.sendEvent(1, '8');
  first.sendEvent(2, '9');
  first.sendEvent(3, '9');
  await expect.poll(() => received).toEqual([1, 2, 3]);
  first.stop();
  await expect.poll(second.asked).toMatchObject([{ atLeast: '9', fromCommit: '9' }]);
  for (const event of [2, 3, 4]) second.sendEvent(event, '9');
  second.sendEvent(5, '10');
  await expect.poll(() => received).toEqual([1, 2, 3, 4, 5]);
  expect(connection.state).toMatchObject({ kind: 'live', endpoint: { nodeId: 'n2', origin: second.url } });
});

test('a subscription may start at an earlier commit than the latest', async () => {
  const node = await scriptedNode('n1');
  const { received } = follow([node.url], { query: 'subscription { event(fromCommit: 3) }' });
  await expect.poll(node.asked).toHaveLength(1);
  node.sendEvent(1, '3');
  node.sendEvent(2, '4');
  await expect.poll(() => received).toEqual([1, 2]);
});

test.each([
  ['refused', 'error', [{ message: 'no', extensions: { code: 'OVERLOADED' } }]],
  ['ended', 'next', { errors: [{ message: 'no', extensions: { code: 'OVERLOADED' } }] }],
])('a subscription that is %s because of a transient error goes on', async (_name, type, payload) => {
  const node = await scriptedNode('n1');
  const { received } = follow([node.url]);
  await expect.poll(node.asked).toHaveLength(1);
  node.sendEvent(1, '8');
  node.say(type, payload);
  if (type === 'next') node.say('complete');
  await expect.poll(node.asked).toMatchObject([{ fromCommit: '8' }, { fromCommit: '8' }]);
  node.sendEvent(1, '8');
  node.sendEvent(2, '9');
  await expect.poll(() => received).toEqual([1, 2]);
});

test('it ends if the log no longer holds the next event', async () => {
  const node = await scriptedNode('n1');
  const { received } = follow([node.url]);
  await expect.poll(node.asked).toHaveLength(1);
  node.sendEvent(1, '8');
  const errors = [{ message: 'no', extensions: { code: 'HISTORY_GONE' } }];
  node.say('error', errors);
  await expect.poll(() => received).toEqual([1, errors]);
});

test('if the cluster has lost the commit that the client has seen last, a new subscription begins with the next one', async () => {
  const node = await scriptedNode('n1');
  const { received } = follow([node.url]);
  await expect.poll(node.asked).toHaveLength(1);
  const errors = [{ message: 'no', extensions: { code: 'HISTORY_GONE' } }];
  node.say('error', errors);
  await expect.poll(node.asked).toMatchObject([{ fromCommit: '8' }, { atLeast: '0' }]);
  node.say('error', errors);
  await expect.poll(() => received).toEqual([errors]);
});

test('a live query that a node ends is sent again', async () => {
  const node = await scriptedNode('n1');
  const { received } = follow([node.url], { query: '{ event }' });
  await expect.poll(node.asked).toMatchObject([{ live: true }]);
  node.sendEvent(1);
  node.say('complete');
  await expect.poll(node.asked).toHaveLength(2);
  node.sendEvent(2);
  await expect.poll(() => received).toEqual([1, 2]);
});

test('a node that has lost the cluster is left, unless the client wants to watch it, or all have', async () => {
  const [silent, well] = [await scriptedNode('n1', { leaderHeardMs: 6_000 }), await scriptedNode('n2')];
  const watching = follow([silent.url, well.url], { leavesSilent: false });
  const { connection } = follow([silent.url, well.url]);
  await expect.poll(() => connection.state).toMatchObject({ kind: 'live', endpoint: { nodeId: 'n2' } });
  await expect.poll(() => watching.connection.state).toMatchObject({ kind: 'live', endpoint: { nodeId: 'n1' } });
  const other = await scriptedNode('n3', { leaderHeardMs: 6_000 });
  const anyhow = follow([silent.url, other.url]);
  await expect.poll(() => anyhow.connection.state).toMatchObject({ kind: 'live', endpoint: { nodeId: 'n3' } });
});

test('a node that warms up is left, unless no other one answers', async () => {
  const replies = [{ body: { data: { done: true }, extensions: { instaface: { warming: true } } } }];
  const [cold, warm] = [await scriptedNode('n1', { warming: true, replies }), await scriptedNode('n2')];
  const client = connect([cold.url, warm.url]);
  onTestFinished(() => client.close());
  for (let nth = 0; nth < 3; nth++) await client.query('{ done }');
  expect([cold.requests.length, warm.requests.length]).toEqual([1, 2]);
  const { connection } = follow([cold.url, warm.url]);
  await expect.poll(() => connection.state).toMatchObject({ kind: 'live', endpoint: { nodeId: 'n2' } });
  warm.stop();
  await expect.poll(() => connection.state).toMatchObject({ kind: 'live', endpoint: { nodeId: 'n1' } });
});

test('at a cluster that was started anew, nothing is expected of the old log', async () => {
  const [old, anew] = [await scriptedNode('n1'), await scriptedNode('n1', { cluster: 'c2' })];
  const { received } = follow([old.url, anew.url]);
  await expect.poll(old.asked).toHaveLength(1);
  old.sendEvent(1, '900');
  await expect.poll(() => received).toEqual([1]);
  old.stop();
  await expect.poll(anew.asked).toMatchObject([{ atLeast: '7', fromCommit: '8' }]);
});

test('after a refusal another token is asked for', async () => {
  const node = await scriptedNode('n1', { token: 'new' });
  const token = vi.fn((isRefused: boolean) => (isRefused ? 'new' : 'old'));
  const { connection } = follow([node.url], { token });
  await expect.poll(() => connection.state.kind).toBe('live');
  expect(node.sent.slice(0, 2).map(({ payload }) => payload.token)).toEqual(['old', 'new']);
});

test('what is live goes on with the token of the next person, but not with each new token of the same one', async () => {
  const node = await scriptedNode('n1');
  let [sub, serial] = ['kim', 0];
  const graph = connect([node.url], { token: () => `e30.${btoa(JSON.stringify({ sub, jti: serial++ }))}.x` });
  onTestFinished(() => graph.close());
  const watch = () => graph.watch({ query: '{ event }' }, { next: () => {}, error: () => {}, complete: () => {} });
  const sent = () =>
    node.sent.map(({ payload: { token }, type }) =>
      token ? (JSON.parse(atob(token.split('.')[1] ?? '')) as { sub: string }).sub : type,
    );
  watch();
  await expect.poll(sent).toEqual(['kim', 'subscribe']);
  await graph.query('{ a }');
  watch();
  await expect.poll(sent).toEqual(['kim', 'subscribe', 'subscribe']);
  sub = 'lee';
  watch();
  await expect.poll(() => sent().slice(3)).toEqual(['lee', 'subscribe', 'subscribe', 'subscribe']);
  sub = 'max';
  await graph.query('{ a }');
  await expect.poll(() => sent().slice(7)).toEqual(['max', 'subscribe', 'subscribe', 'subscribe']);
});

test('after a refusal the client waits for the mutation that may bring the next token', async () => {
  const node = await scriptedNode('n1', { token: 'new' });
  const answer = Promise.withResolvers<Response>();
  const fetched = vi.spyOn(globalThis, 'fetch').mockReturnValueOnce(answer.promise);
  onTestFinished(() => fetched.mockRestore());
  let token = 'old';
  const graph = connect([node.url], { token: () => token, addsKeys: false });
  onTestFinished(() => graph.close());
  const changed = graph.mutate('mutation { changePassword }').then(() => (token = 'new'));
  const error = vi.fn();
  graph.watch({ query: '{ event }' }, { next: () => {}, error, complete: () => {} });
  const states: string[] = [];
  graph.connection.onChange(() => states.push(graph.connection.state.kind));
  await expect.poll(() => states).toContain('connecting');
  answer.resolve(Response.json({ data: { changePassword: true } }));
  await changed;
  await expect.poll(node.asked).toHaveLength(1);
  expect([node.sent.flatMap(({ payload }) => payload.token ?? []), error.mock.calls]).toEqual([['old', 'new'], []]);
});

test('while no token can be had, as without a network, the client goes on trying', async () => {
  const node = await scriptedNode('n1', { token: 'new' });
  const token = vi.fn(async () => 'new');
  token.mockRejectedValueOnce(new TypeError('fetch failed')).mockRejectedValueOnce(new TypeError('fetch failed'));
  const { connection, received } = follow([node.url], { token });
  await expect.poll(() => connection.state.kind).toBe('live');
  expect(received).toEqual([]);
  const client = connect([node.url], { token });
  token.mockRejectedValueOnce(new TypeError('fetch failed'));
  await expect(client.query('{ a }')).resolves.toEqual({ done: true });
});

test('a token that stays refused ends everything that is live', async () => {
  const node = await scriptedNode('n1', { token: 'new' });
  const { received } = follow([node.url], { token: () => 'old' });
  const error = { message: 'the token has expired', extensions: { code: 'UNAUTHENTICATED' } };
  await expect.poll(() => received).toEqual([[error]]);
});

test('`live` has the latest answer to a query, and every event of a subscription', async () => {
  const node = await scriptedNode('n1');
  const graph = connect([node.url]);
  onTestFinished(() => graph.close());
  const take = async (document: string, last: number): Promise<unknown[]> => {
    const taken: unknown[] = [];
    for await (const { event } of graph.live(document)) if (taken.push(event) && event === last) return taken;
    return taken;
  };
  const events = take('subscription { event }', 3);
  await expect.poll(node.asked).toHaveLength(1);
  for (const event of [1, 2, 3]) node.sendEvent(event, String(event + 7));
  await expect(events).resolves.toEqual([1, 2, 3]);
  const answers = take('{ event }', 3);
  await expect.poll(node.asked).toHaveLength(2);
  for (const event of [1, 2, 3]) node.sendEvent(event);
  const taken = await answers;
  expect(taken.at(-1)).toBe(3);
});

test('only addresses that the client can use are learnt', () => {
  const learnt = (known: string, publicUrl: string): readonly unknown[] => {
    const { connection } = connect([known]);
    connection.learn([{ id: 'n2', publicUrl }]);
    return connection.endpoints.map(({ origin }) => origin);
  };
  expect(learnt('http://localhost:1', 'http://127.0.0.1:2/')).toEqual(['http://localhost:1', 'http://localhost:2']);
  expect(learnt('https://a.example', 'https://b.example')).toEqual(['https://a.example', 'https://b.example']);
  expect(learnt('https://a.example', 'http://b.example'), 'a token must not leave TLS').toEqual(['https://a.example']);
});
