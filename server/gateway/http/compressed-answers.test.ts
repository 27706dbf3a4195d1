import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

const asking = { 'instaface-compress': '1', 'accept-encoding': 'br, gzip' };
const alias = 'a'.repeat(900);
const longQuery = `{ ${alias}: __typename b${alias}: __typename }`;

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
});
afterAll(() => gateway.close());

test.each(['Ada', 'Zoë', '李'])('an answer with the name %s is compressed for a proxy that asks', async (name) => {
  const input = `{ handle: "user${name.codePointAt(0)}", name: "${name}" }`;
  const { data } = (await gateway.post(`mutation { createUser(input: ${input}) { user { handle } } }`)).json();
  expect(data).toBeTruthy();
  const query = `{ ${alias}: __typename b${alias}: user(handle: "user${name.codePointAt(0)}") { name } }`;
  // The second answer is from the cache.
  for (const _ of [1, 2]) {
    const { body, headers } = await gateway.post(query, {}, asking);
    expect(headers).toMatchObject({ 'content-encoding': 'gzip', 'content-length': String(body.length) });
    expect(headers.vary).toBe('Accept-Encoding');
    expect(JSON.parse(gunzipSync(body).toString()).data[`b${alias}`]).toEqual({ name });
  }
});

test('an error keeps its status', async () => {
  const query = `{ ${alias} b${alias} }`;
  const accept = { accept: 'application/graphql-response+json' };
  const { body, status } = await gateway.post(query, {}, { ...asking, ...accept });
  expect([status, gunzipSync(body).toString()]).toEqual([400, expect.stringContaining('Cannot query field')]);
});

test.each([
  [longQuery, { 'accept-encoding': 'gzip' }],
  [longQuery, { ...asking, 'accept-encoding': 'gzip;q=0' }],
  [longQuery, { ...asking, accept: 'text/event-stream' }],
  ['{ __typename }', asking],
])('other answers stay as they are (%#)', async (query, headers) => {
  const answer = await gateway.post(query, {}, headers);
  expect(answer.text).toContain('"Query"');
  expect(answer.headers['content-encoding']).not.toBe('gzip');
});

test('a compressed file can be revalidated, and its ranges count the plain bytes', async () => {
  const text = 'p { color: teal }\n'.repeat(500);
  writeFileSync(join(gateway.clientFolder, 'assets/a.css'), text);
  const get = (headers = {}) => gateway.fetch('/assets/a.css', { headers: { ...asking, ...headers } });
  const { body, headers } = await get();
  expect([gunzipSync(body).toString(), headers.vary]).toEqual([text, 'Accept-Encoding']);
  expect(headers.etag).toMatch(/^W\//);
  expect((await get({ 'if-none-match': headers.etag })).status).toBe(304);
  expect(await get({ range: 'bytes=0-1999' })).toMatchObject({ status: 206, text: text.slice(0, 2_000) });
});

test('a file that is compressed already, or is sent in parts, arrives whole', async () => {
  const script = await gateway.fetch('/assets/main-abc123.js', { headers: { ...asking, 'accept-encoding': 'gzip' } });
  expect(gunzipSync(script.body).toString()).toMatch(/^console/);
  const text = 'x'.repeat(600_000);
  writeFileSync(join(gateway.clientFolder, 'assets/large.css'), text);
  const large = await gateway.fetch('/assets/large.css', { headers: asking });
  expect(large).toMatchObject({
    text,
    headers: { 'content-length': '600000', 'content-type': 'text/css; charset=utf-8' },
  });
});
