// Goal: a request that meets every kind of failure of a cluster still ends with one answer, and takes effect once. Method: nodes with
// scripted replies.
import { isExecutableDefinitionNode, parse, type DocumentNode, type TypedQueryDocumentNode } from 'graphql';
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { connect, type ClientOptions, type TypedDocument } from './client.ts';
import { done, failed, scriptedNode } from './testing/scripted-node.ts';

const options: ClientOptions = { timeoutMs: 30_000, patienceMs: 30_000 };
const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { commit { index } } }';

test('the same mutation, under the same key, goes from node to node until one answers', async () => {
  const first = await scriptedNode('n1', { replies: ['hang up'] });
  const second = await scriptedNode('n2', { replies: [failed('NO_LEADER'), failed('OUTCOME_UNKNOWN'), done] });
  const reasons: string[] = [];
  const client = connect([first.url, second.url], { ...options, onRetry: (reason) => reasons.push(reason) });
  await expect(client.mutate(post, { input: { text: 'once' } })).resolves.toEqual({ done: true });
  const requests = [...first.requests, ...second.requests];
  expect(requests.length).toBeGreaterThan(3);
  expect(new Set(requests.map(({ body }) => body))).toEqual(
    new Set([JSON.stringify({ query: post, variables: { input: { text: 'once' } } })]),
  );
  const keys = new Set(requests.map(({ headers }) => headers['idempotency-key']));
  expect([...keys]).toEqual([expect.stringMatching(/^[0-9a-f]{8}-[0-9a-f]{4}-7/)]);
  expect(reasons.join()).toMatch(/NO_LEADER.*OUTCOME_UNKNOWN/);
});

test('a picture is sent as it is, also to the next node', async () => {
  const first = await scriptedNode('n1', { replies: ['hang up'] });
  const picture = 'pictures/x';
  const second = await scriptedNode('n2', { replies: [failed('OVERLOADED'), { body: { data: { picture } } }] });
  const client = connect([first.url, second.url], { ...options, token: 't' });
  await expect(client.sendPicture(new Blob(['GIF89a'], { type: 'image/gif' }))).resolves.toBe(picture);
  const requests = [...first.requests, ...second.requests];
  expect(requests.length).toBeGreaterThan(2);
  for (const { body, headers } of requests) {
    expect(body).toBe('GIF89a');
    expect(headers).toMatchObject({ 'content-type': 'image/gif', authorization: 'Bearer t' });
  }
  const refusing = await scriptedNode('n3', { replies: [failed('TOO_LARGE')] });
  await expect(connect([refusing.url], options).sendPicture(new Blob([]))).rejects.toMatchObject({ code: 'TOO_LARGE' });
});

test('each mutation has a key of its own, and queries have none', async () => {
  const node = await scriptedNode('n1');
  const client = connect([node.url], options);
  await client.mutate(post);
  await client.mutate(post);
  await client.query('{ users { totalCount } }');
  const keys = node.requests.map(({ headers }) => headers['idempotency-key']);
  expect(keys).toEqual([expect.any(String), expect.any(String), undefined]);
  expect(keys[0]).not.toBe(keys[1]);
});

test('a picture whose Blob has no type, or a wrong one, is sent as bytes', async () => {
  const node = await scriptedNode('n1', { replies: [{ body: { data: { picture: 'pictures/x' } } }] });
  for (const type of ['', 'text/plain']) await connect([node.url], options).sendPicture(new Blob(['GIF89a'], { type }));
  const types = node.requests.map(({ headers }) => headers['content-type']);
  expect(types).toEqual(['application/octet-stream', 'application/octet-stream']);
});

const two = 'mutation { a: like(input: { idempotencyKey: "0198" }) b: like(input: {}) }';

test.each([
  ['the word in a text', post, { input: { text: 'about idempotencyKey' } }],
  ['the word in properties', post, { input: { properties: { idempotencyKey: '0198' } } }],
  ['a key that is null', post, { input: { idempotencyKey: null } }],
  ['a key whose variable is left out', 'mutation ($key: String) { like(input: { idempotencyKey: $key }) }', {}],
  ['a key for only one of two fields', two, {}],
  ['a fragment', 'mutation { ...F } fragment F on Mutation { like(input: { text: "idempotencyKey" }) }', {}],
])('a mutation with %s gets a key', async (_name, document, variables) => {
  const node = await scriptedNode('n1', { replies: ['hang up', done] });
  await connect([node.url], options).mutate(document, variables);
  const [first, second] = node.requests.map(({ headers }) => headers['idempotency-key']);
  expect([first, second]).toEqual([expect.any(String), first]);
});

test.each([
  ['mutation { like(input: { idempotencyKey: "0198" }) }', {}],
  ['mutation { like(idempotencyKey: "0198") }', {}],
  ['mutation ($key: String) { like(input: { idempotencyKey: $key }) }', { key: '0198' }],
  [post, { input: { idempotencyKey: '0198' } }],
])('%s has its own key, and gets no other', async (document, variables) => {
  const node = await scriptedNode('n1');
  await connect([node.url], options).mutate(document, variables);
  expect(node.requests.map(({ headers }) => headers['idempotency-key'])).toEqual([undefined]);
});

test('the key does not change if the key of another field is refused', async () => {
  const node = await scriptedNode('n1', { replies: [failed('KEY_EXPIRED', { logTimeMs: Date.now() }), done] });
  await expect(connect([node.url], options).mutate(two)).rejects.toMatchObject({ code: 'KEY_EXPIRED' });
  expect(node.requests).toHaveLength(1);
});

test.each(['subscribe', 'watch'] as const)('`%s` sends a mutation once, with a key', async (method) => {
  const node = await scriptedNode('n1');
  const received: unknown[] = [];
  const sink = { next: (result: unknown) => received.push(result), error: (error: unknown) => received.push(error) };
  const query = 'mutation { postStatus(input: { text: "about @defer" }) { __typename } }';
  connect([node.url], options)[method]({ query }, { ...sink, complete: () => received.push('end') });
  await expect.poll(() => received).toEqual([done.body, 'end']);
  expect(node.requests.map(({ headers }) => headers['idempotency-key'])).toEqual([expect.any(String)]);
});

test('the client works without `crypto` and with the signals of React Native', async () => {
  const node = await scriptedNode('n1', { replies: [done, done, failed('NO_LEADER')] });
  vi.stubGlobal('crypto', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const left = new AbortController();
  Object.defineProperties(left.signal, { throwIfAborted: { value: undefined }, reason: { value: undefined } });
  const client = connect([node.url], { ...options, onRetry: () => left.abort() });
  await client.mutate(post, {}, left.signal);
  await client.mutate(post, {}, left.signal);
  expect(new Set(node.requests.map(({ headers }) => headers['idempotency-key'])).size).toBe(2);
  await expect(client.mutate(post, {}, left.signal)).rejects.toMatchObject({ name: 'AbortError' });
});

test('the client learns the addresses of the nodes without `URL`', () => {
  vi.stubGlobal('URL', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const { connection } = connect('http://localhost:4000');
  const addresses = [
    'http://127.0.0.1:4000/',
    'http://[::1]:4001',
    'HTTPS://N3.example/graph/',
    'ftp://n4',
    'no address',
  ];
  connection.learn(addresses.map((publicUrl, index) => ({ id: `n${index + 1}`, publicUrl })));
  const origins = connection.endpoints.map(({ origin }) => origin);
  expect(origins).toEqual(['http://localhost:4000', 'http://localhost:4001', 'https://n3.example/graph']);
});

test('a mutation whose input has a key is repeated', async () => {
  const node = await scriptedNode('n1', { replies: ['hang up', failed('OUTCOME_UNKNOWN'), done] });
  const input = { idempotencyKey: '0198' };
  await expect(connect([node.url], options).mutate(post, { input })).resolves.toEqual({ done: true });
  expect(node.requests).toHaveLength(3);
});

test('a refused request is not repeated', async () => {
  const node = await scriptedNode('n1', { replies: [failed('CONFLICT')] });
  const request = connect([node.url], options).mutate(post);
  await expect(request).rejects.toMatchObject({ name: 'GraphError', code: 'CONFLICT', isFinal: true });
  expect(node.requests).toHaveLength(1);
});

test('retries end after `patienceMs`', async () => {
  const node = await scriptedNode('n1', { replies: [failed('NO_QUORUM')] });
  const request = connect([node.url], { ...options, patienceMs: 200 }).query('{ a }');
  await expect(request).rejects.toMatchObject({ code: 'NO_QUORUM', isFinal: false });
});

test('a request may be tried longer than others while no node answers', async () => {
  const replies = [...Array.from({ length: 6 }, () => 'hang up' as const), done];
  const node = await scriptedNode('n1', { replies });
  const client = connect([node.url], { ...options, patienceMs: 20 });
  await expect(client.ask({ query: '{ a }' })).resolves.toMatchObject({ errors: [{}] });
  await expect(client.ask({ query: '{ a }', unansweredMs: 30_000 })).resolves.toEqual(done.body);
  const refused = await scriptedNode('n1', { replies: ['hang up', failed('NO_LEADER')] });
  const other = connect([refused.url], { ...options, patienceMs: 20 });
  await expect(other.ask({ query: '{ a }', unansweredMs: 30_000 })).resolves.toMatchObject({
    errors: [{ extensions: { code: 'NO_LEADER' } }],
  });
});

test('the next node is asked if one does not answer in time, and stays in use', async () => {
  const [hanging, well] = [await scriptedNode('n1', { replies: ['hang'] }), await scriptedNode('n2')];
  const timeoutMs = 123_000;
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  const client = connect([hanging.url, well.url], { timeoutMs });
  const answer = client.query('{ a }');
  await expect.poll(() => hanging.requests).toHaveLength(1);
  for (const [onTimeout, ms] of timers.mock.calls) if (ms === timeoutMs) onTimeout();
  await expect(answer).resolves.toEqual({ done: true });
  await client.query('{ a }');
  expect([hanging.requests.length, well.requests.length]).toEqual([1, 2]);
});

test.each([
  ['an HTML page', { status: 502, body: '<html>bad gateway</html>' }],
  ['other JSON', { body: '"text"' }],
])('after %s instead of an answer, the next node is asked', async (_name, reply) => {
  const [first, second] = [await scriptedNode('n1', { replies: [reply] }), await scriptedNode('n2')];
  await expect(connect([first.url, second.url], options).query('{ a }')).resolves.toEqual({ done: true });
});

test('an answer that lacks a part for the moment is asked for again, unless the client takes it', async () => {
  const errors = [{ message: 'no', extensions: { code: 'DATABASE_UNAVAILABLE' } }];
  const partial = { body: { data: { a: 1, b: null }, errors } };
  const node = await scriptedNode('n1', { replies: [partial, done, partial] });
  await expect(connect([node.url], options).ask({ query: '{ a b }' })).resolves.toEqual(done.body);
  const page = connect([node.url], { ...options, takesPartial: true });
  await expect(page.ask({ query: '{ a b }' })).resolves.toEqual(partial.body);
});

test('an error of a gateway without a code is an answer', async () => {
  const gateway = await scriptedNode('n1', {
    replies: [{ status: 400, body: { errors: [{ message: 'no such field' }] } }],
  });
  const request = connect([gateway.url], options).query('{ a }');
  await expect(request).rejects.toMatchObject({
    message: 'no such field',
    code: 'INTERNAL_SERVER_ERROR',
    isFinal: true,
  });
});

test('the page of a proxy is reported with its status', async () => {
  const proxy = await scriptedNode('n1', { replies: [{ status: 502, body: '<html>Bad Gateway</html>' }] });
  const request = connect([proxy.url], { ...options, patienceMs: 100 }).query('{ a }');
  await expect(request).rejects.toThrow('the answer (status 502) is not a GraphQL answer');
});

test.each([
  [400, 'BAD_INPUT'],
  [401, 'UNAUTHENTICATED'],
  [403, 'FORBIDDEN'],
  [413, 'TOO_LARGE'],
  [431, 'BAD_INPUT'],
])('what a proxy refuses with %i is not sent again', async (status, code) => {
  const proxy = await scriptedNode('n1', { replies: [{ status, body: '<html>No</html>' }] });
  const client = connect([proxy.url], options);
  const refusal = { code, reason: 'PROXY_REFUSED', isFinal: true };
  await expect(client.sendPicture(new Blob(['GIF89a']))).rejects.toMatchObject(refusal);
  await expect(client.mutate(post)).rejects.toMatchObject(refusal);
  expect(proxy.requests).toHaveLength(2);
});

test.each([404, 408, 429, 504])('after the status %i of a proxy, the request is sent again', async (status) => {
  const proxy = await scriptedNode('n1', { replies: [{ status, body: '' }, done] });
  await expect(connect([proxy.url], options).mutate(post)).resolves.toEqual({ done: true });
});

test('if a proxy refuses a retry, the outcome of the mutation is unknown', async () => {
  const proxy = await scriptedNode('n1', { replies: ['hang up', { status: 403, body: '' }] });
  await expect(connect([proxy.url], options).mutate(post)).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
});

test('an error has the rest of the answer', async () => {
  const [data, errors] = [{ a: 1, b: null }, [{ message: 'no', extensions: { code: 'NOT_FOUND' } }]];
  const node = await scriptedNode('n1', { replies: [{ body: { data, errors } }] });
  await expect(connect([node.url], options).query('{ a b }')).rejects.toMatchObject({ code: 'NOT_FOUND', data });
});

test('an operation can have its own timeout', async () => {
  const node = await scriptedNode('n1', { replies: ['hang'] });
  const client = connect([node.url], { timeoutMs: 3_600_000, patienceMs: 0 });
  const { errors } = await client.ask({ query: '{ a }', timeoutMs: 1 });
  expect(errors).toMatchObject([{ message: 'no answer in time' }]);
});

test('an answer that stops halfway is reported as late', async () => {
  const node = await scriptedNode('n1', { replies: ['hang in the body'] });
  const request = connect([node.url], { timeoutMs: 200, patienceMs: 100 }).query('{ a }');
  await expect(request).rejects.toMatchObject({ code: 'NO_ANSWER', message: 'no answer in time' });
});

test('if the clock of this machine is wrong, the key gets the time of the cluster', async () => {
  const logTimeMs = Date.now() + 48 * 3_600_000;
  const node = await scriptedNode('n1', { replies: [failed('KEY_EXPIRED', { logTimeMs }), done] });
  const client = connect([node.url], options);
  await client.mutate(post);
  await client.mutate(post);
  const times = node.requests.map(({ headers }) => {
    const key = String(headers['idempotency-key']);
    return Number.parseInt(key.slice(0, 8) + key.slice(9, 13), 16);
  });
  expect(times).toHaveLength(3);
  for (const time of times.slice(1)) expect(Math.abs(time - logTimeMs)).toBeLessThan(10_000);
});

test('after a refusal, requests that run side by side share one new token', async () => {
  const node = await scriptedNode('n1', {
    replies: [failed('UNAUTHENTICATED'), failed('UNAUTHENTICATED'), done],
  });
  const token = vi.fn(async (isRefused: boolean) => (isRefused ? 'new' : 'old'));
  const client = connect([node.url], { ...options, token });
  await Promise.all([client.query('{ a }'), client.query('{ b }')]);
  expect(node.requests.map(({ headers }) => headers['authorization'])).toEqual([
    'Bearer old',
    'Bearer old',
    'Bearer new',
    'Bearer new',
  ]);
});

test('a token that stays refused is an error', async () => {
  const node = await scriptedNode('n1', { replies: [failed('UNAUTHENTICATED')] });
  const request = connect([node.url], { ...options, token: () => 'old' }).query('{ a }');
  await expect(request).rejects.toMatchObject({ code: 'UNAUTHENTICATED', isFinal: true });
  expect(node.requests).toHaveLength(2);
});

test('an answer must include the latest state that the client has seen, unless that log is gone', async () => {
  const seen = { body: { data: { done: true }, extensions: { instaface: { index: '41' } } } };
  const node = await scriptedNode('n1', { replies: [seen, failed('HISTORY_GONE'), done] });
  const client = connect([node.url], options);
  await client.query('{ a }');
  await client.query('{ a }');
  expect(node.requests.map(({ headers }) => headers['instaface-at-least'])).toEqual(['0', '41', '0']);
});

test('a signal ends a request that waits, with its reason', async () => {
  const node = await scriptedNode('n1', { replies: [failed('NO_LEADER')] });
  const left = new AbortController();
  const client = connect([node.url], { ...options, onRetry: () => left.abort(new Error('the page was left')) });
  await expect(client.query('{ a }', {}, left.signal)).rejects.toThrow('the page was left');
});

test('`subscribe` answers a query once, like a transport of a GraphQL library', async () => {
  const node = await scriptedNode('n1');
  const received: unknown[] = [];
  const sink = { next: (result: unknown) => received.push(result), error: (error: unknown) => received.push(error) };
  connect([node.url], options).subscribe(
    { query: '{ subscription }' },
    { ...sink, complete: () => received.push('end') },
  );
  await expect.poll(() => received).toEqual([{ data: { done: true } }, 'end']);
});

test('`signInWith` checks the variables of a typed document, and keeps its session', async () => {
  const session = { token: 't', expiresAt: '2099-01-01T00:00:00Z', renewal: 'r', name: 'ada', person: { id: '1' } };
  const node = await scriptedNode('n1', { replies: [{ body: { data: { signUp: session } } }] });
  const graph = connect([node.url]);
  const signUp: DocumentNode & TypedDocument<{ signUp: typeof session }, { name: string }> = parse(
    'mutation ($name: String!) { signUp(name: $name) { token expiresAt renewal name person { id } } }',
  );
  expect(await graph.signInWith(signUp, { name: 'ada' })).toEqual(session);
  // @ts-expect-error -- the name must be a string
  await graph.signInWith(signUp, { name: 1 });
});

test('a syntax tree of the package `graphql` is a document, with or without types', async () => {
  const graph = connect([(await scriptedNode('n1', { replies: [done, done, done, done] })).url]);
  const plain = parse('query ($id: ID) { done(id: $id) }');
  const typed: TypedQueryDocumentNode<{ done: boolean }, { id: string }> = {
    ...plain,
    definitions: plain.definitions.filter(isExecutableDefinitionNode),
  };
  expect(await graph.query(plain, { id: '1' })).toEqual({ done: true });
  expectTypeOf(await graph.query<{ done: boolean }>(plain)).toEqualTypeOf<{ done: boolean }>();
  expectTypeOf(await graph.query(typed, { id: '1' })).toEqualTypeOf<{ done: boolean }>();
  // @ts-expect-error -- the id must be a string
  await graph.query(typed, { id: 1 });
});

test('without WebSocket, a live query fails at once and says so', async () => {
  vi.stubGlobal('WebSocket', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const client = connect((await scriptedNode('n1', { replies: [done] })).url, options);
  await expect(client.live('{ done }')[Symbol.asyncIterator]().next()).rejects.toThrow('need WebSocket');
  await expect(client.query('{ done }')).resolves.toEqual({ done: true });
});
