/**
 * Goal: requests that could crash a node, block it, exhaust its memory or write without permission are answered with an error code, and
 * nothing reaches the graph.
 */
import { connect } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { gatewayConfig, serveGateway, type Answer, type ServedGateway } from '../testing/served-gateway.ts';

const bodyBytesMax = 1024 * 1024;
const limits = { ...gatewayConfig.limits, requestBodyBytesMax: bodyBytesMax };
/** Values of the header `accept`. */
const routes = ['application/json', 'application/json, text/html;q=0.1'];

let gateway: ServedGateway;
/** For requests that never end. On a busy machine, its timeouts would also end others. */
let impatient: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway({ limits });
  impatient = await serveGateway(
    { limits },
    { requestTimeout: 2_000, headersTimeout: 1_000, connectionsCheckingInterval: 50 },
  );
});
afterAll(() => Promise.all([gateway.close(), impatient.close()]));
afterEach(() => {
  for (const { service, log } of [gateway, impatient]) {
    expect(service.state.appliedIndex).toBe(0);
    expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  }
});

const create = (name: string, more = ''): string =>
  `${name}: createUser(input: { handle: "${name}", name: "N"${more} }) { user { id } }`;
const nested = (depth: number): string =>
  `mutation { createUser(input: { handle: "deep", name: "D" }) { user { ${'friends { nodes { '.repeat(depth / 2)}id${' } }'.repeat(depth / 2)} } } }`;
const createWith =
  'mutation ($p: JSONObject) { createUser(input: { handle: "p", name: "P", properties: $p }) { user { id } } }';
const nestedJson = (depth: number): string => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`;
const asBody = (query: string, variables = '{}'): string =>
  `{"query":${JSON.stringify(query)},"variables":${variables}}`;

describe.each(routes)('hostile documents, accepting %s', (accept) => {
  test.each([
    ['10,000 fields deep', asBody(nested(10_000)), 'BAD_INPUT'],
    ['1,000 fields deep', asBody(nested(1_000)), 'LIMIT_EXCEEDED'],
    [
      'lists 10,000 deep',
      asBody(`mutation { createUser(input: ${'['.repeat(10_000)}${']'.repeat(10_000)}) { user { id } } }`),
      'BAD_INPUT',
    ],
    ['JSON 100,000 deep', asBody(createWith, `{"p":${nestedJson(100_000)}}`), 'BAD_INPUT'],
    ['JSON 100 deep', asBody(createWith, `{"p":${nestedJson(100)}}`), 'BAD_INPUT'],
    [
      '10,000 aliases',
      asBody(`{ ${Array.from({ length: 10_000 }, (_, nth) => `a${nth}: __typename`).join(' ')} }`),
      'BAD_INPUT',
    ],
    [
      '501 aliases',
      asBody(`{ ${Array.from({ length: 501 }, (_, nth) => `a${nth}: __typename`).join(' ')} }`),
      'LIMIT_EXCEEDED',
    ],
    [
      '101 mutations',
      asBody(`mutation { ${Array.from({ length: 101 }, (_, nth) => create(`m${nth}`)).join(' ')} }`),
      'LIMIT_EXCEEDED',
    ],
    [
      'fragments in a circle',
      asBody(`mutation { ...A } fragment A on Mutation { ${create('a')} ...B } fragment B on Mutation { ...A }`),
      'BAD_INPUT',
    ],
    ['a fragment in itself', asBody(`mutation { ${create('a')} ...A } fragment A on Mutation { ...A }`), 'BAD_INPUT'],
    [
      'fragments that double 40 times',
      asBody(
        `{ ...F0 } ${Array.from({ length: 40 }, (_, nth) => `fragment F${nth} on Query { ...F${nth + 1} ...F${nth + 1} }`).join(' ')} fragment F40 on Query { __typename }`,
      ),
      'LIMIT_EXCEEDED',
    ],
    ...['__proto__', 'constructor', 'prototype'].map((key): [string, string, string] => [
      `the key ${key} in properties`,
      asBody(createWith, `{"p":{"${key}":{"polluted":true}}}`),
      'BAD_INPUT',
    ]),
    [
      'the key __proto__ deep in properties',
      asBody(createWith, '{"p":{"a":[{"__proto__":{"polluted":true}}]}}'),
      'BAD_INPUT',
    ],
    [
      '__proto__ as a literal',
      asBody(`mutation { ${create('a', ', properties: { __proto__: { polluted: true } }')} }`),
      'BAD_INPUT',
    ],
    [
      '__proto__ as a variable',
      `{"query":${JSON.stringify(createWith)},"variables":{"__proto__":{"p":7}},"operationName":"constructor"}`,
      'BAD_INPUT',
    ],
    [
      'a half of a surrogate pair',
      asBody(`mutation { ${create('a')} }`).replace('\\"N\\"', '\\"\\\\uD800\\"'),
      'BAD_INPUT',
    ],
    ['a NUL character', asBody('mutation { \u0000 }'), 'BAD_INPUT'],
  ])('%s', async (_what, body, code) => {
    const answer = await post(body, { accept });
    expect(codesOf(answer)).toContain(code);
    expect(answer.status).toBeLessThan(500);
    expect(Object.hasOwn(Object.prototype, 'polluted')).toBe(false);
  });

  test.each([
    ['in the document', Buffer.from([0xff, 0xfe, 0xc3, 0x28])],
    ['overlong', Buffer.from([0xc0, 0xaf])],
    ['cut off', Buffer.from([0xe2, 0x82])],
  ])('invalid UTF-8, %s', async (_what, bytes) => {
    const [before, after] = asBody(`mutation { ${create('a').replace('"N"', '"#"')} }`).split('#');
    const body = Buffer.concat([Buffer.from(before ?? ''), bytes, Buffer.from(after ?? '')]);
    const answer = await post(body, { accept });
    expect([answer.status, codesOf(answer)]).toEqual([400, ['BAD_INPUT']]);
  });

  test('ids of another type', async () => {
    const id = (text: string): string => Buffer.from(text).toString('base64url');
    for (const hostile of [
      id('Status:4096'),
      id('Nothing:1'),
      id('User:-1'),
      id('User:1e999'),
      id('__proto__:1'),
      'x'.repeat(10_000),
      '',
      '\u0000',
    ]) {
      const query = 'mutation ($input: FriendshipInput!) { befriend(input: $input) { changed } }';
      const answer = await post(asBody(query, JSON.stringify({ input: { user: hostile, friend: hostile } })), {
        accept,
      });
      expect(codesOf(answer), hostile.slice(0, 40)).toEqual(['BAD_INPUT']);
    }
  });
});

describe('hostile bodies', () => {
  const hundredMegabytes = 100 * 1024 * 1024;

  test('of 100 MB are refused by their stated length, before they have come', async () => {
    const answer = await rawAnswer(
      `POST /graphql HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: ${hundredMegabytes}\r\n\r\n`,
    );
    expect(answer).toMatch(/^HTTP\/1\.1 413 .*"code":"TOO_LARGE"/s);
  });

  test('of 100 MB without a length are refused at the bound, and what still comes is not kept', async () => {
    const before = process.memoryUsage().rss;
    const chunk = Buffer.alloc(64 * 1024, ' ');
    const head = `${chunk.length.toString(16)}\r\n`;
    const answer = await rawAnswer(
      'POST /graphql HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n',
      function* () {
        for (let sent = 0; sent < hundredMegabytes; sent += chunk.length)
          yield Buffer.concat([Buffer.from(head), chunk, Buffer.from('\r\n')]);
      },
    );
    expect(answer).toMatch(/^HTTP\/1\.1 413 .*"code":"TOO_LARGE"/s);
    expect(process.memoryUsage().rss - before).toBeLessThan(64 * 1024 * 1024);
  });

  test.each([false, true])('of exactly the bound are taken, and one byte more is not; chunked: %s', async (chunked) => {
    const statuses = [0, 1].map(async (more) => {
      const body = '{"query":"{ __typename }"}'.padEnd(bodyBytesMax + more);
      const headers = { 'content-type': 'application/json' };
      return (await gateway.fetch('/graphql', { method: 'POST', headers, body, chunked })).status;
    });
    expect(await Promise.all(statuses)).toEqual([200, 413]);
  });

  test.each([
    [
      'a body',
      'POST /graphql HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{',
    ],
    [
      'a body without a length',
      'POST /graphql HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n',
    ],
    ['headers', 'POST /graphql HTTP/1.1\r\nHost: localhost\r\n'],
  ])('that stop in the middle of %s are ended with 408', async (_what, start) => {
    expect(await rawAnswer(start)).toMatch(/^HTTP\/1\.1 408 .*"code":"DEADLINE_EXCEEDED"/s);
  });

  test('whose client goes away leave no error behind', async () => {
    for (const head of ['Content-Length: 100', 'Transfer-Encoding: chunked']) {
      const socket = connect(gateway.port, '127.0.0.1');
      socket.write(`POST /graphql HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n${head}\r\n\r\n`);
      await expect.poll(() => socket.bytesWritten).toBeGreaterThan(50);
      socket.destroy();
    }
    expect((await post('{"query":"{ __typename }"}')).status).toBe(200);
  });

  test('and what is no HTTP get a code', async () => {
    expect(await rawAnswer('\x16\x03\x01\x02\x00\x01\x00\x01\r\n\r\n')).toMatch(
      /^HTTP\/1\.1 400 .*"code":"BAD_INPUT"/s,
    );
    const large = `GET / HTTP/1.1\r\nHost: localhost\r\nX: ${'x'.repeat(100_000)}\r\n\r\n`;
    expect(await rawAnswer(large)).toMatch(/^HTTP\/1\.1 431 .*"code":"TOO_LARGE"/s);
  });
});

test('what nobody expected is a 500 with an id that the log has too', async () => {
  const broken = await serveGateway();
  onTestFinished(() => broken.close());
  broken.service.health = () => {
    throw new Error('a secret of the inside');
  };
  const answer = await broken.fetch('/health/ready');
  expect([answer.status, codesOf(answer)]).toEqual([500, ['INTERNAL_SERVER_ERROR']]);
  expect(answer.text).not.toContain('inside');
  const errorId = answer.json().errors?.[0]?.extensions['errorId'];
  expect(errorId).toMatch(/^[0-9a-f-]{36}$/);
  expect(broken.log.lines.map(({ details }) => details)).toContainEqual(expect.objectContaining({ errorId }));
});

function post(body: string | Buffer, headers: Record<string, string> = {}): Promise<Answer> {
  return gateway.fetch('/graphql', {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body,
  });
}

function codesOf(answer: Answer): readonly unknown[] {
  return (answer.json().errors ?? []).map(({ extensions }) => extensions['code']);
}

/** Everything that the node sends until it closes the connection. */
function rawAnswer(start: string, more: () => Iterable<Buffer> = () => []): Promise<string> {
  return new Promise((resolve) => {
    const parts: Buffer[] = [];
    const socket = connect(impatient.port, '127.0.0.1');
    socket.on('data', (part: Buffer) => parts.push(part));
    socket.on('error', () => {});
    socket.on('close', () => resolve(Buffer.concat(parts).toString('latin1')));
    socket.write(start, 'latin1');
    const chunks = more()[Symbol.iterator]();
    const writeOn = (): void => {
      while (!socket.destroyed) {
        const next = chunks.next();
        if (next.done === true || !socket.write(next.value)) return;
      }
    };
    socket.on('drain', writeOn);
    writeOn();
  });
}
