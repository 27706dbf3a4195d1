// Goal: a client of a live query always ends up with the answer that a fresh query would get. Method: third-party client libraries over
// both routes that stay open, on a node in memory.
import { createClient as createEvents } from 'graphql-sse';
import { createClient, type Client } from 'graphql-ws';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { GraphError } from '#server/graph/errors.ts';
import { inLaterSlice } from '../context/time-slices.ts';
import { JsonText } from './answer-parts.ts';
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

async function write(mutation: string): Promise<string> {
  const { data, errors } = (await gateway.post(`mutation { made: ${mutation} }`)).json();
  expect(errors).toBeUndefined();
  const made = data?.['made'] as { readonly user?: { readonly id: string } } | undefined;
  return made?.user?.id ?? '';
}
const create = (handle: string): Promise<string> =>
  write(`createUser(input: { handle: "${handle}", name: "${handle}" }) { user { id } }`);
const rename = (id: string, name: string): Promise<string> =>
  write(`updateUser(input: { id: "${id}", name: "${name}" }) { commit { index } }`);

/** Collects the `data` of each answer until the stream ends. */
function follow(
  query: string,
  extensions: Record<string, unknown> = {},
): { readonly answers: unknown[]; readonly stop: () => Promise<unknown> } {
  const answers: unknown[] = [];
  const results = client.iterate({ query, extensions });
  const reading = (async () => {
    for await (const { data, errors } of results) answers.push(errors ?? data);
  })();
  const stop = async (): Promise<unknown> => {
    await results.return?.();
    return reading;
  };
  onTestFinished(() => stop().then(() => undefined));
  return { answers, stop };
}

test('the whole answer comes at once, then after each commit that changed it, and after no other', async () => {
  const ada = await create('ada');
  const { answers, stop } = follow('query @live(throttle: 10) { user(handle: "ada") { name friends { totalCount } } }');
  const answer = (name: string, totalCount: number): unknown => ({ user: { name, friends: { totalCount } } });
  await expect.poll(() => answers).toEqual([answer('ada', 0)]);
  const bob = await create('bob');
  await rename(bob, 'Robert');
  await rename(ada, 'Ada');
  await expect.poll(() => answers).toEqual([answer('ada', 0), answer('Ada', 0)]);
  await write(`befriend(input: { user: "${ada}", friend: "${bob}" }) { commit { index } }`);
  await expect.poll(() => answers).toEqual([answer('ada', 0), answer('Ada', 0), answer('Ada', 1)]);
  expect(gateway.counted.polls).toBe(0);
  await stop();
  await expect.poll(() => gateway.service.followers).toBe(0);
});

test('a request makes a query live that has no @live, and nothing else', async () => {
  const live = { instaface: { live: true } };
  const ada = await create('ada');
  const { answers } = follow('{ user(handle: "ada") { name } }', live);
  await expect.poll(() => answers).toEqual([{ user: { name: 'ada' } }]);
  await rename(ada, 'Ada');
  await expect.poll(() => answers).toEqual([{ user: { name: 'ada' } }, { user: { name: 'Ada' } }]);
  const once = [
    'query @live(if: false) { user(handle: "ada") { name } }',
    `mutation { updateUser(input: { id: "${ada}", name: "Ada" }) { user { name } } }`,
  ];
  for (const query of once) {
    const results: unknown[] = [];
    for await (const { data } of client.iterate({ query, extensions: live })) results.push(data);
    expect(results).toEqual([expect.any(Object)]);
  }
  const outside = await client.iterate({ query: '{ cluster { id } }', extensions: live }).next();
  expect(outside.value?.errors).toMatchObject([{ extensions: { code: 'BAD_INPUT' } }]);
});

test('a key that nobody has yet wakes whoever waits for it', async () => {
  const { answers } = follow('query @live { user(handle: "eve") { name } }');
  await expect.poll(() => answers).toEqual([{ user: null }]);
  await create('eve');
  await expect.poll(() => answers).toEqual([{ user: null }, { user: { name: 'eve' } }]);
});

test('commits in quick succession are answered together, and the last answer is the present one', async () => {
  const ada = await create('ada');
  const { answers } = follow('query @live(throttle: 60000) { user(handle: "ada") { name } }');
  await expect.poll(() => answers).toHaveLength(1);
  const startMs = performance.now();
  const quick = follow('query @live(throttle: 200) { user(handle: "ada") { name } }');
  await expect.poll(() => quick.answers).toHaveLength(1);
  for (let nth = 1; nth <= 40; nth++) await rename(ada, `Ada ${nth}`);
  await expect.poll(() => quick.answers.at(-1)).toEqual({ user: { name: 'Ada 40' } });
  expect(quick.answers.length).toBeLessThan(2 + (performance.now() - startMs) / 200);
  expect(answers).toHaveLength(1);
});

test('it works over server-sent events, and over other routes the query is answered once', async () => {
  const ada = await create('ada');
  const query = 'query @live { user(handle: "ada") { name } }';
  const events = createEvents({ url: `${gateway.url}/graphql`, singleConnection: false });
  onTestFinished(() => events.dispose());
  const results = events.iterate({ query });
  expect((await results.next()).value).toMatchObject({ data: { user: { name: 'ada' } } });
  await rename(ada, 'Ada');
  expect((await results.next()).value).toMatchObject({ data: { user: { name: 'Ada' } } });
  await results.return?.();
  await expect.poll(() => gateway.service.followers).toBe(0);
  for (const accept of ['application/json', '*/*', 'application/graphql-response+json, multipart/mixed'])
    expect((await gateway.post(query, {}, { accept })).json().data).toEqual({ user: { name: 'Ada' } });
});

test('those who hold the same query share its run, and get its text without anybody parsing it', async () => {
  const ada = await create('ada');
  const query = 'query @live { user(handle: "ada") { name } }';
  const events = createEvents({ url: `${gateway.url}/graphql`, singleConnection: false });
  onTestFinished(() => events.dispose());
  const parse = vi.spyOn(JsonText.prototype, 'toJSON');
  onTestFinished(() => parse.mockRestore());
  const holders = [client.iterate({ query }), client.iterate({ query }), events.iterate({ query })];
  for (const results of holders) await results.next();
  await rename(ada, 'Ädä 🌊');
  const answers = await Promise.all(holders.map(async (results) => (await results.next()).value));
  expect(answers.map(({ data }) => data)).toEqual(holders.map(() => ({ user: { name: 'Ädä 🌊' } })));
  expect(answers.filter(({ extensions }) => extensions.instaface.runs > 0)).toHaveLength(1);
  expect(parse).not.toHaveBeenCalled();
});

test('a request does not wait until all live queries that a commit has woken have run', async () => {
  const ada = await create('ada');
  const holders = ['a', 'b', 'c'].map((alias) =>
    follow(`query @live(throttle: 10) { ${alias}: user(handle: "ada") { name } }`),
  );
  const counts = () => holders.map(({ answers }) => answers.length);
  await expect.poll(counts).toEqual([1, 1, 1]);
  const { service } = gateway;
  const openRead = service.openRead.bind(service);
  const realNow = performance.now.bind(performance);
  // The throttle is over, and from now on each run takes a whole time slice.
  let skippedMs = 10;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + skippedMs);
  onTestFinished(() => now.mockRestore());
  let runs = 0;
  let runsBeforeRequest = Promise.resolve(Infinity);
  vi.spyOn(service, 'openRead').mockImplementation((options) => {
    skippedMs += 10;
    // The first session is that of the mutation.
    if (++runs === 2) runsBeforeRequest = inLaterSlice('another client', () => runs);
    return openRead(options);
  });
  await rename(ada, 'Ada');
  await expect.poll(counts).toEqual([2, 2, 2]);
  expect(await runsBeforeRequest).toBeLessThan(runs);
});

test('a failure that passes is not reported, and the query goes on after it', async () => {
  const ada = await create('ada');
  const { answers } = follow('query @live { user(handle: "ada") { name } }');
  await expect.poll(() => answers).toHaveLength(1);
  gateway.service.failing.openRead = new GraphError('NO_LEADER', 'an election is under way');
  await rename(ada, 'Ada').catch(() => undefined);
  const { opened } = gateway.service;
  const before = opened.length;
  await expect.poll(() => opened.length).toBeGreaterThan(before);
  delete gateway.service.failing.openRead;
  await expect.poll(() => answers).toEqual([{ user: { name: 'ada' } }, { user: { name: 'Ada' } }]);
});

test('a query whose dependencies are not watched polls once a second, and runs only if one was touched', async () => {
  const ada = await create('ada');
  const { service } = gateway;
  const untilTouched = vi.spyOn(service, 'untilTouched').mockResolvedValueOnce(false);
  const startMs = performance.now();
  const { answers } = follow('query @live { user(handle: "ada") { name } }');
  await expect.poll(() => answers).toHaveLength(1);
  const runs = service.opened.length;
  await expect.poll(() => untilTouched).toHaveBeenCalledTimes(2);
  expect(performance.now() - startMs).toBeGreaterThan(990);
  expect([gateway.counted.polls, service.opened.length]).toEqual([1, runs]);
  await rename(ada, 'Ada');
  await expect.poll(() => answers).toEqual([{ user: { name: 'ada' } }, { user: { name: 'Ada' } }]);
});

test('what cannot be followed is refused with the reason', async () => {
  const codeOf = async (query: string): Promise<unknown> => {
    const answer = await client
      .iterate({ query })
      .next()
      .then(
        ({ value }) => value?.errors,
        (errors: unknown) => errors,
      );
    return (answer as readonly { readonly message: string; readonly extensions: { readonly code: string } }[])[0];
  };
  expect(await codeOf('query @live { cluster { id } user(handle: "ada") { name } }')).toMatchObject({
    message: expect.stringContaining('`cluster` is not in the graph'),
    extensions: { code: 'BAD_INPUT' },
  });
  expect(await codeOf('query @live(throttle: 1) { user(handle: "ada") { name } }')).toMatchObject({
    message: expect.stringContaining('between 10 and 60000'),
    extensions: { code: 'BAD_INPUT' },
  });
  expect(await codeOf('mutation @live { deleteUser(input: { id: "x" }) { commit { index } } }')).toMatchObject({
    extensions: { code: 'BAD_INPUT' },
  });
});

test('live queries count as subscriptions of their client', async () => {
  const { subscriptionsPerClientMax } = gatewayConfig.limits;
  const url = `ws://127.0.0.1:${gateway.port}/graphql`;
  const others = createClient({ url, webSocketImpl: WebSocket, retryAttempts: 0 });
  // It ends before the gateway does.
  await using _ = { [Symbol.asyncDispose]: async () => others.dispose() };
  const query = 'query @live { user(handle: "ada") { name } }';
  const open = [client, client, client, others, others].map((each) => each.iterate({ query }));
  expect(open).toHaveLength(subscriptionsPerClientMax);
  for (const results of open) expect((await results.next()).value).toMatchObject({ data: { user: null } });
  await expect(others.iterate({ query }).next()).resolves.toMatchObject({
    value: { errors: [{ extensions: { code: 'LIMIT_EXCEEDED' } }] },
  });
});
