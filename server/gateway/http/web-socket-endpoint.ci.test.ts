/**
 * Goal: subscriptions over WebSocket and server-sent events end cleanly, stay bounded, and use nothing once their client has disconnected.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { createClient as createEvents } from 'graphql-sse';
import { createClient, type Client } from 'graphql-ws';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { gatewayConfig, serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

let gateway: ServedGateway;
let client: Client;
beforeEach(async () => {
  gateway = await serveGateway();
  client = createClient({ url: `ws://127.0.0.1:${gateway.port}/graphql`, webSocketImpl: WebSocket, retryAttempts: 0 });
});
afterEach(async () => {
  await client.dispose();
  await gateway.close();
});

const create = (handle: string): Promise<unknown> =>
  gateway.post(`mutation { createUser(input: { handle: "${handle}", name: "N" }) { commit { index } } }`);

describe('over WebSocket', () => {
  test('a subscription tells what happens, and its source ends when the client leaves', async () => {
    await create('ada');
    const events = client.iterate({
      query: 'subscription { entityChanged(ids: ["VXNlcjo0MDk2"], fromCommit: "1") { kind commit { index } } }',
    });
    expect((await events.next()).value).toMatchObject({
      data: { entityChanged: { kind: 'ADDED', commit: { index: '1' } } },
    });
    expect(gateway.service.followers).toBe(1);
    await events.return?.();
    await expect.poll(() => gateway.service.followers).toBe(0);
  });

  test('the acknowledgement and each pong tell how well the node follows the cluster, unless the ping had a payload', async () => {
    const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
    onTestFinished(() => socket.terminate());
    await once(socket, 'open');
    const answerTo = async (message: object): Promise<unknown> => {
      socket.send(JSON.stringify({ type: 'ping', ...message }));
      const [answer] = (await once(socket, 'message')) as [Buffer];
      return JSON.parse(String(answer));
    };
    const { id } = gateway.service.clusterState();
    const standing = { cluster: id, node: 'n1', index: '0', leaderHeardMs: 0 };
    expect(await answerTo({})).toEqual({ type: 'pong', payload: { instaface: standing } });
    expect(await answerTo({ payload: { own: 1 } })).toEqual({ type: 'pong', payload: { own: 1 } });
    const payload = { role: 'operate', instaface: standing };
    expect(await answerTo({ type: 'connection_init' })).toEqual({ type: 'connection_ack', payload });
  });

  test('an event says its commit, and a subscription goes on from the one that its request names', async () => {
    for (const handle of ['ada', 'bob', 'eve']) await create(handle);
    const eventsFrom = async (fromCommit: string | number, own = ''): Promise<unknown> => {
      const query = `subscription { entitiesChanged(types: ["User"]${own}) { commit { index } } }`;
      const events = client.iterate({ query, extensions: { instaface: { fromCommit, live: true } } });
      const seen = [await events.next(), await events.next()].map(({ value }) => [
        value?.data?.['entitiesChanged'],
        (value?.extensions?.['instaface'] as { readonly commit?: string } | undefined)?.commit,
      ]);
      await events.return?.();
      return seen;
    };
    const [first, second, third] = ['1', '2', '3'].map((index) => [{ commit: { index } }, index]);
    expect(await eventsFrom('2')).toEqual([second, third]);
    expect(await eventsFrom(0)).toEqual([first, second]);
    expect(await eventsFrom('3', ', fromCommit: 2')).toEqual([second, third]);
  });

  test('an event that is about no commit, and the answer to a query, name none', async () => {
    for (const query of ['subscription { cluster { id } }', '{ user(handle: "ada") { id } }']) {
      const results = client.iterate({ query });
      const { value } = await results.next();
      expect(value?.extensions?.['instaface']).toMatchObject({ node: 'n1' });
      expect(value?.extensions?.['instaface']).not.toHaveProperty('commit');
      await results.return?.();
    }
  });

  test('a query includes the commit that its request names', async () => {
    const ask = (atLeast: string | null, query = '{ user(handle: "ada") { id } }') =>
      client.iterate({ query, extensions: { instaface: { atLeast } } }).next();
    await ask('7');
    expect(gateway.service.opened.at(-1)).toMatchObject({ consistency: 'SESSION', atLeast: 7 });
    await ask('7', 'query @read(atLeast: "9") { user(handle: "ada") { id } }');
    expect(gateway.service.opened.at(-1)).toMatchObject({ atLeast: 9 });
    await ask(null);
    expect(gateway.service.opened.at(-1)).toMatchObject({ atLeast: 0 });
  });

  test.each([
    [7, 'extensions.instaface must be an object, not 7'],
    [[], 'extensions.instaface must be an object, not []'],
    [{ live: 'yes' }, 'extensions.instaface.live must be true or false, not "yes"'],
    [{ atLeast: 'soon' }, 'extensions.instaface.atLeast must be a log index, a whole number, not "soon"'],
    [{ fromCommit: -1 }, 'extensions.instaface.fromCommit must be a log index, a whole number, not -1'],
  ])('refuses the options %j', async (instaface, message) => {
    const results = client.iterate({ query: '{ __typename }', extensions: { instaface } });
    await expect(results.next()).rejects.toEqual([{ message, extensions: { code: 'BAD_INPUT' } }]);
  });

  test('queries and mutations work too, with what they cost', async () => {
    const results = client.iterate({
      query: 'mutation { createUser(input: { handle: "x", name: "X" }) { user { handle } } }',
    });
    expect((await results.next()).value).toMatchObject({
      data: { createUser: { user: { handle: 'x' } } },
      extensions: { instaface: { node: 'n1' } },
    });
  });

  test('what cannot begin is refused with its code, and without status codes of HTTP', async () => {
    const errorsOf = async (query: string): Promise<unknown> => {
      const results = client.iterate({ query });
      return results.next().then(
        (result) => result.value?.errors,
        (errors: unknown) => errors,
      );
    };
    const unclear = 'query A { __typename } query B { __typename }';
    for (const query of ['{ nobody }', '{', unclear, 'subscription { entityChanged(ids: ["x"]) { kind } }'])
      expect(await errorsOf(query)).toMatchObject([{ extensions: { code: 'BAD_INPUT' } }]);
    expect(JSON.stringify(await errorsOf('{ nobody }'))).not.toContain('http');
  });

  test('a subscription from before what the node remembers ends with HISTORY_GONE, and the connection stays', async () => {
    await create('ada');
    gateway.service.horizon = 1;
    const results: unknown[] = [];
    const query = 'subscription { statusPosted(fromCommit: "1") { kind } }';
    for await (const { errors } of client.iterate({ query }))
      results.push(errors?.map((each) => each.extensions?.['code']));
    expect(results).toEqual([['HISTORY_GONE']]);
    expect((await client.iterate({ query: '{ __typename }' }).next()).value).toMatchObject({ data: {} });
  });

  test('a connection carries so many operations and no more', async () => {
    const open = [1, 2, 3].map(() => client.iterate({ query: 'subscription { cluster { id } }' }));
    for (const stream of open) await stream.next();
    const tooMany = client.iterate({ query: 'subscription { cluster { id } }' });
    await expect(tooMany.next()).rejects.toMatchObject([{ extensions: { code: 'LIMIT_EXCEEDED' } }]);
  });

  test('a client has so many connections and no more, and one that it closes frees a slot', async () => {
    const open = (): WebSocket => new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
    const sockets = Array.from({ length: 4 }, open);
    await Promise.all(sockets.map((socket) => once(socket, 'open')));
    const [error] = (await once(open(), 'error')) as [Error];
    expect(error.message).toContain('429');
    sockets[0]?.close();
    const again = await vi.waitFor(async () => {
      const socket = open();
      await once(socket, 'open');
      return socket;
    }, 10_000);
    for (const socket of [...sockets, again]) socket.terminate();
  });

  test('connections that never came about take no slot', async () => {
    const head = 'GET /graphql HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n';
    for (let nth = 0; nth <= gatewayConfig.limits.connectionsPerClientMax; nth += 1) {
      const socket = connect(gateway.port, '127.0.0.1');
      socket.end(`${head}Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: none\r\n\r\n`).resume();
      await once(socket, 'close');
    }
    expect((await client.iterate({ query: '{ __typename }' }).next()).value).toMatchObject({ data: {} });
  });

  test('a client has so many subscriptions, however it asks for them', async () => {
    const query = 'subscription { statusPosted { kind } }';
    const stream = async (): Promise<string> => {
      const headers = { 'content-type': 'application/json', accept: 'text/event-stream' };
      const leaving = new AbortController();
      onTestFinished(() => leaving.abort());
      const body = JSON.stringify({ query });
      const response = await fetch(`${gateway.url}/graphql`, { method: 'POST', headers, body, signal: leaving.signal });
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
      return (await reader?.read())?.value ?? '';
    };
    const overWebSocket = [1, 2, 3].map(() => client.iterate({ query }));
    for (const events of overWebSocket) void events.next();
    await expect.poll(() => gateway.service.followers).toBe(3);
    expect([await stream(), await stream()].join()).not.toContain('LIMIT_EXCEEDED');
    expect(await stream()).toContain('LIMIT_EXCEEDED');
    await overWebSocket[0]?.return?.();
    await expect.poll(() => gateway.service.followers).toBe(4);
    expect(await stream()).not.toContain('LIMIT_EXCEEDED');
  });

  test('a page of a stranger, another name and another path get no connection', async () => {
    const attempt = (path: string, headers: Record<string, string>): Promise<string> =>
      new Promise((resolve) => {
        const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}${path}`, 'graphql-transport-ws', { headers });
        socket.on('open', () => resolve('open'));
        socket.on('error', (error) => resolve(error.message));
      });
    expect(await attempt('/graphql', { origin: 'http://evil.example' })).toContain('403');
    expect(await attempt('/graphql', { host: 'evil.example' })).toContain('403');
    expect(await attempt('/other', {})).toContain('404');
    expect(await attempt('/graphql', { origin: 'http://n2.example:4001' })).toBe('open');
  });

  test('rubbish closes the connection and nothing else', async () => {
    const closes = (text: string | Buffer): Promise<number> =>
      new Promise((resolve) => {
        const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
        socket.on('open', () => socket.send(text));
        socket.on('error', () => {});
        socket.on('close', resolve);
      });
    expect(await closes('no json')).toBe(4400);
    expect(await closes(JSON.stringify({ id: '1', type: 'subscribe', payload: { query: '{ __typename }' } }))).toBe(
      4401,
    );
    expect(await closes(Buffer.alloc(1_000_000, 97))).toBe(1009);
    expect((await gateway.post('{ __typename }')).status).toBe(200);
  });

  test('a node that stops says goodbye to its clients', async () => {
    const closed = new Promise<unknown>((resolve) => client.on('closed', resolve));
    const events = client.iterate({ query: 'subscription { statusPosted { kind } }' });
    const waiting = events.next().catch(() => null);
    await expect.poll(() => gateway.service.followers).toBe(1);
    await gateway.close();
    expect(await closed).toMatchObject({ code: 1001 });
    await waiting;
    expect(gateway.service.followers).toBe(0);
  });
});

test('a node that stops answers the mutations that it is executing over WebSocket', async () => {
  const mutate = gateway.service.mutate.bind(gateway.service);
  const begun = Promise.withResolvers<void>();
  const mayEnd = Promise.withResolvers<void>();
  gateway.service.mutate = async (request) => {
    begun.resolve();
    await mayEnd.promise;
    return mutate(request);
  };
  const query = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { handle } } }';
  const result = client.iterate({ query }).next();
  await begun.promise;
  const closed = gateway.close();
  mayEnd.resolve();
  expect((await result).value).toMatchObject({ data: { createUser: { user: { handle: 'ada' } } } });
  await closed;
});

describe('over server-sent events', () => {
  test('a subscription is a stream of events, and its source ends when the client leaves', async () => {
    await create('ada');
    const leaving = new AbortController();
    const response = await fetch(`${gateway.url}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', accept: 'text/event-stream' },
      body: JSON.stringify({
        query: 'subscription { entityChanged(ids: ["VXNlcjo0MDk2"], fromCommit: "1") { kind } }',
      }),
      signal: leaving.signal,
    });
    expect(response.headers.get('content-type')).toBe('text/event-stream');
    let text = '';
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    while (!text.includes('data: {')) text += (await reader?.read())?.value ?? '';
    expect(text).toContain('event: next\ndata: {"data":{"entityChanged":{"kind":"ADDED"}}');
    expect(gateway.service.followers).toBe(1);
    leaving.abort();
    await expect.poll(() => gateway.service.followers).toBe(0);
  });

  test('a subscription from before what the node remembers gets HISTORY_GONE, and completed', async () => {
    await create('ada');
    gateway.service.horizon = 1;
    const response = await fetch(`${gateway.url}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', accept: 'text/event-stream' },
      body: JSON.stringify({ query: 'subscription { statusPosted(fromCommit: "1") { kind } }' }),
    });
    const text = await response.text();
    expect(text.match(/"code":"[A-Z_]*"/g)).toEqual(['"code":"HISTORY_GONE"']);
    expect(text).toMatch(/\nevent: complete\ndata:/);
    expect(gateway.service.followers).toBe(0);
  });

  test('a client that does not take them learns so, and holds none', async () => {
    const query = 'subscription { statusPosted { kind } }';
    const more = gatewayConfig.limits.subscriptionsPerClientMax + 1;
    for (let nth = 0; nth < more; nth += 1) {
      const answer = await gateway.post(
        query,
        {},
        { accept: 'multipart/mixed;subscriptionSpec=1.0, application/json' },
      );
      expect([answer.status, answer.json().errors]).toMatchObject([406, [{ extensions: { code: 'BAD_INPUT' } }]]);
    }
    expect(gateway.service.followers).toBe(0);
  });

  test.each(['subscription { statusPosted { kind } }', 'query @live { user(handle: "ada") { id } }'])(
    'a node that stops ends them so that clients connect again: %s',
    async (query) => {
      const retry = vi.fn<() => Promise<void>>(async () => {});
      const events = createEvents({ url: `${gateway.url}/graphql`, singleConnection: false, retryAttempts: 1, retry });
      const [complete, error] = [vi.fn<() => void>(), vi.fn<() => void>()];
      events.subscribe({ query }, { next: () => {}, complete, error });
      await expect.poll(() => gateway.service.followers).toBe(1);
      await gateway.close();
      expect(gateway.service.followers).toBe(0);
      // No other node takes over in this test, so the one retry fails.
      await expect.poll(() => error).toHaveBeenCalled();
      expect([retry.mock.calls.length, complete.mock.calls.length]).toEqual([1, 0]);
    },
  );
});

test('a client that sends half a request holds nothing up', async () => {
  const socket = connect(gateway.port, '127.0.0.1');
  socket.write(
    'POST /graphql HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: 100\r\n\r\n{"query"',
  );
  await expect.poll(async () => (await gateway.post('{ __typename }')).status).toBe(200);
  const closed = new Promise((resolve) => socket.once('close', resolve));
  const started = performance.now();
  await gateway.close();
  await closed;
  expect(performance.now() - started).toBeLessThan(6_000);
});

test('a client whose WebSocket was refused holds nothing up, although it keeps its side open', async () => {
  const socket = connect({ port: gateway.port, host: '127.0.0.1', allowHalfOpen: true });
  onTestFinished(() => void socket.destroy());
  socket.write('GET /elsewhere HTTP/1.1\r\nhost: localhost\r\nconnection: Upgrade\r\nupgrade: websocket\r\n\r\n');
  const [answer] = (await once(socket, 'data')) as [Buffer];
  expect(answer.toString()).toContain('404 Not Found');
  await gateway.close();
});
