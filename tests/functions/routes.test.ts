import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { brotliCompressSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { connect, sessionFields } from '#server/client/client.ts';
import { appWith } from './app-with-functions.ts';

const schema = 'type Payment @entity @access(read: [], write: []) { text: String }';
const functions = `
  export const routes = {
    echo: { method: 'POST', path: '/api/echo/*', visitors: true },
    pay: { method: 'POST', path: '/api/echo/pay', visitors: true },
    me: { method: 'GET', path: '/api/me', call: ['signedIn'] },
    run: { method: 'PUT', path: '/api/run', visitors: true },
  };
  export async function echo(request) {
    const headers = [['set-cookie', 'a=1'], ['set-cookie', 'b=2'], ['content-length', '1'], ['asked', request.url + ' ' + request.headers.get('authorization')]];
    return new Response(request.body, { status: 201, headers });
  }
  export const pay = async (_, client) => Response.json(await client.operator.execute('mutation { createPayment(input: {}) { payment { id } } }'));
  export const me = async (_, client) => Response.json(client.me);
  export const run = async (request, client) => eval(await request.text());`;
const env = {
  INSTAFACE_ACCOUNTS: '1',
  INSTAFACE_CLUSTER_SECRET: 'a secret of this test',
  INSTAFACE_REQUEST_BODY_BYTES_MAX: '2048',
};

test('a route gets the raw request, and is closed to visitors unless it is opened', async () => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0, env });
  const ask = (path: string, init?: RequestInit) => fetch(`${graph.url}/api/${path}`, init);
  const [body, foreign] = [Uint8Array.of(255, 0, 13, 10), { authorization: 'Bearer of-a-provider' }];
  const echo = await ask('echo/a?b=1', { method: 'POST', body, headers: foreign });
  expect([echo.status, await echo.bytes(), echo.headers.getSetCookie()]).toEqual([201, body, ['a=1', 'b=2']]);
  expect(echo.headers.get('asked')).toBe(`${graph.url}/api/echo/a?b=1 Bearer of-a-provider`);
  expect(echo.headers.get('content-security-policy')).toContain('sandbox');

  for (const key of ['a', 'a', 'b']) await ask('echo/pay', { method: 'POST', headers: { 'idempotency-key': key } });
  expect(await graph.query('{ payments { totalCount } }')).toEqual({ payments: { totalCount: 2 } });

  const ada = connect([graph.url], { timeoutMs: 60_000 });
  await ada.signInWith(
    `mutation { signUp(input: { handle: "ada", name: "Ada" }, password: "a long and rare password") { ${sessionFields} } }`,
  );
  const me = await ask('me', { headers: { authorization: `Bearer ${await ada.token()}` } });
  expect({ me: { id: await me.json() } }).toEqual(await ada.query('{ me { id } }'));

  const run = (code: string, headers = {}) => ['run', { method: 'PUT', body: code, headers }] as const;
  for (const [status, path, init] of [
    [403, 'me', {}],
    [401, 'me', { headers: foreign }],
    [405, 'me', { method: 'DELETE' }],
    [204, ...run('new Response(null, { status: 204 })')],
    [400, ...run('throw new Error("no")')],
    [401, ...run('client.execute("{ __typename }")', foreign)],
    [403, ...run('client.execute("mutation { createPayment(input: {}) { __typename } }")')],
    [403, ...run('new Response()', { origin: 'https://other.example' })],
    [413, ...run(' '.repeat(2_049))],
    [500, ...run('"no response"')],
    [500, ...run('new Response(new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(1e6)) }))')],
  ] as const)
    expect((await ask(path, init)).status, JSON.stringify(init)).toBe(status);
});

test('an operation that does not fit the schema is a bug of the route, and the log has the cause', async () => {
  const { graph, lines } = await appWith(schema, functions, { memory: true, port: 0 });
  const run = (body: string) => fetch(`${graph.url}/api/run`, { method: 'PUT', body });
  const create = '"mutation ($input: CreatePaymentInput!) { createPayment(input: $input) { __typename } }"';
  for (const [status, operation, cause] of [
    [500, '"{ refunds }"', 'refunds'],
    [500, '"{"', 'Syntax Error'],
    [500, `${create}, { input: { words: "a" } }`, 'words'],
    [400, `${create}, { input: { text: 5 } }`, 'non string value'],
  ] as const) {
    const answer = await run(`client.execute(${operation})`);
    expect([answer.status, (await answer.text()).includes(cause)]).toEqual([status, status === 400]);
    expect(lines.join()).toContain(cause);
  }
  const caught = async (query: string) =>
    (await run(`client.execute('${query}').catch(({ code, data }) => Response.json([code, data]))`)).json();
  expect(await caught('{ refunds }')).toEqual(['BAD_INPUT', null]);
  expect(await caught('{ payments { totalCount } node(id: "?") { id } }')).toEqual([
    'BAD_INPUT',
    { payments: { totalCount: 0 }, node: null },
  ]);
});

test('a route follows the rules of HTTP for HEAD, caches, redirects and connections', async () => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  const ask = async (path: string, init: RequestInit = {}) => {
    const answer = await fetch(`${graph.url}/${path}`, { redirect: 'manual', ...init });
    return { ...Object.fromEntries(answer.headers), status: answer.status, text: await answer.text() };
  };
  const run = (body: string, headers = {}) => ask('api/run', { method: 'PUT', body, headers });
  expect(await ask('api/me', { method: 'HEAD' })).toMatchObject({ status: 200, 'content-length': '4', text: '' });
  expect(await ask('api/run', { method: 'HEAD' })).toMatchObject({ status: 405, allow: 'PUT' });
  for (const method of ['POST', 'OPTIONS'])
    expect(await ask('api/me', { method })).toMatchObject({ allow: 'GET, HEAD' });
  for (const path of ['api/me', 'graphql?query={__typename}', 'graphql?query={__typename}'])
    expect(await ask(path)).toMatchObject({ status: 200, vary: 'Origin' });

  const headers = '{ vary: "Accept", connection: "X-Hop", "x-hop": "1", "content-length": "9" }';
  const known = await run(`new Response(null, { status: 304, headers: ${headers} })`);
  expect(known).toMatchObject({ status: 304, vary: 'Accept, Origin' });
  for (const name of ['x-hop', 'content-length']) expect(known).not.toHaveProperty(name);
  expect(await run('Response.redirect(request.url, 303)')).toMatchObject({
    status: 303,
    location: `${graph.url}/api/run`,
  });
  expect(await run('Response.json(request.headers.has("connection"))')).toMatchObject({ text: 'false' });

  const ofForm = (site: string) => run('new Response()', { origin: 'null', 'sec-fetch-site': site });
  expect([await ofForm('same-origin'), await ofForm('cross-site')]).toMatchObject([{ status: 200 }, { status: 403 }]);
  expect(await ofForm('same-origin')).not.toHaveProperty('access-control-allow-origin');
});

test('a response is readable whether another service or the route has compressed it', async () => {
  // Its first byte alone is a valid Brotli stream.
  const text = '3 words, repeated. '.repeat(9);
  const encoders = { gzip: gzipSync, br: brotliCompressSync, deflate: deflateSync, zstd: zstdCompressSync };
  const bodies = new Map(Object.entries(encoders).map(([name, encode]) => [name, encode(text)]));
  const service = createServer(({ url = '' }, response) => {
    response.writeHead(200, { 'content-encoding': url.slice(1), connection: 'close' }).end(bodies.get(url.slice(1)));
  });
  await once(service.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void service.close());
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  for (const [name, bytes] of bodies) {
    const fetched = `fetch('http://127.0.0.1:${(service.address() as AddressInfo).port}/${name}')`;
    for (const body of [
      fetched,
      `${fetched}.then((it) => new Response(it.body, it))`,
      `new Response(Uint8Array.of(${bytes.join()}), { headers: { 'content-encoding': '${name}' } })`,
    ])
      expect(await (await fetch(`${graph.url}/api/run`, { method: 'PUT', body })).text(), body).toBe(text);
  }
});

test('a banned person can use only routes with GET, and cannot delete their account', async () => {
  const ban = `
    extend type User { isBanned: Boolean @index @access(write: []) }
    extend type Mutation @deny(caller: { isBanned: { eq: true } })`;
  const { graph } = await appWith(schema + ban, functions, { memory: true, port: 0, env });
  const [ada, password] = [connect([graph.url], { timeoutMs: 60_000 }), 'password: "a long and rare password"'];
  await ada.signInWith(`mutation { signUp(input: { handle: "ada", name: "Ada" }, ${password}) { ${sessionFields} } }`);
  const headers = { authorization: `Bearer ${await ada.token()}` };
  const statusOf = async (method: string, path: string) =>
    (await fetch(`${graph.url}/api/${path}`, { method, headers })).status;
  expect(await statusOf('POST', 'echo/a')).toBe(201);
  await graph.mutate(
    `mutation { updateUser(input: { id: "${ada.session?.person?.id}", isBanned: true }) { __typename } }`,
  );
  expect([await statusOf('POST', 'echo/a'), await statusOf('GET', 'me')]).toEqual([403, 200]);
  await expect(ada.mutate(`mutation { deleteAccount(${password}) }`)).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('without tokens, a foreign page does not call a route as an operator', async () => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  expect((await fetch(`${graph.url}/api/me`)).status).toBe(200);
  expect((await fetch(`${graph.url}/api/me`, { headers: { 'sec-fetch-site': 'cross-site' } })).status).toBe(401);
});

test('wrong routes and migrations stop the start', async () => {
  const appExporting = (table: string) => appWith(schema, `export async function it() {}\nexport const ${table};`);
  await expect(appExporting("routes = { it: { method: 'GET', path: '/graphql' } }")).rejects.toThrow(
    'must be like /api/',
  );
  await expect(appExporting("migrations = { it: 'Paymen' }")).rejects.toThrow('Paymen is no entity type');
  await expect(appExporting("routes = ['north', 'south']")).rejects.toThrow('not an exported async function');
});

test('a route runs only for the callers that it names', async () => {
  const appRouting = (rest: string) =>
    appWith(
      schema,
      `export const it = async () => new Response('ran');
      export const routes = { it: { method: 'GET', path: '/api/it', ${rest} } };`,
      { memory: true, port: 0 },
    );
  await expect(appRouting('')).rejects.toThrow("no rule says who may call routes.it: add call: ['signedIn']");
  for (const wrong of ["call: ['admins']", 'calls: []', 'visitors: true, call: []'])
    await expect(appRouting(wrong)).rejects.toThrow('routes.it takes method, path, and one of');
});

test.for([
  ['[]', [403, 403, 200]],
  ["['signedIn']", [200, 403, 200]],
  ["['everybody']", [200, 200, 200]],
] as const)(
  'a route with call: %s answers a person, a client without an entity and an operator',
  async ([call, statuses]) => {
    const { graph } = await appWith(
      'extend type User @subject @access(read: ["everybody"]) extend type Status @access(read: [])',
      `export const it = async () => new Response('ran');
    export const routes = { it: { method: 'GET', path: '/api/it', call: ${call} } };`,
      { memory: true, port: 0 },
    );
    await graph.mutate('mutation { createUser(input: { handle: "ada", name: "Ada" }) { __typename } }');
    const statusOf = async (headers: Record<string, string>) =>
      (await fetch(`${graph.url}/api/it`, { headers })).status;
    const clients = [{ authorization: 'Bearer as:ada' }, { authorization: 'Bearer as:nobody' }, {}];
    expect(await Promise.all(clients.map(statusOf))).toEqual(statuses);
  },
);
