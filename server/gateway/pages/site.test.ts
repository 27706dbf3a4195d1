import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
});
afterAll(() => gateway.close());

test.each(['/bot', '/playground', '/u/solon.dickens', '/u/node.js', '/solon.dickens', '/@ada', '/@node.js'])(
  'answers %s with the page, to a browser and to a program that takes anything',
  async (path) => {
    const answers = await Promise.all(
      [{ accept: 'text/html,*/*;q=0.8' }, { accept: '*/*' }, {}].map((headers) => gateway.fetch(path, { headers })),
    );
    expect(answers.map(({ status, text }) => [status, text])).toEqual(
      answers.map(() => [200, '<!doctype html><title>client</title>']),
    );
  },
);

test.each([
  ['/assets/gone.js', 'text/html'],
  ['/assets/gone', '*/*'],
  ['/favicon.ico', '*/*'],
  ['/bot', 'application/json'],
])('answers %s with 404 where %s is wanted', async (path, accept) => {
  expect((await gateway.fetch(path, { headers: { accept } })).status).toBe(404);
});

test('a script comes as its client can read it, and a cache between them tells the two apart', async () => {
  const path = '/assets/main-abc123.js';
  const plain = await gateway.fetch(path);
  const compressed = await gateway.fetch(path, { headers: { 'accept-encoding': 'gzip, br' } });
  expect([plain, compressed].map(({ headers }) => [headers['content-encoding'], headers.vary])).toEqual([
    [undefined, 'Accept-Encoding'],
    ['br', 'Accept-Encoding'],
  ]);
  expect(brotliDecompressSync(compressed.body)).toEqual(plain.body);
  // Over plain HTTP from another machine, browsers accept no Brotli.
  const zipped = await gateway.fetch(path, { headers: { 'accept-encoding': 'gzip, deflate, br;q=0' } });
  expect(zipped.headers['content-encoding']).toBe('gzip');
  expect(gunzipSync(zipped.body)).toEqual(plain.body);
});

test('a page names the files of the client from its own address, so a proxy may serve it below a path', async () => {
  const { clientFolder, close, url } = await serveGateway();
  onTestFinished(close);
  writeFileSync(join(clientFolder, 'index.html'), '<link rel="icon" href="./icon.svg">');
  const tags = new Set<string | null>();
  for (const [path, root] of Object.entries({
    '/': './',
    '/bot': './',
    '/u/7': '../',
    '/u/7/': '../../',
    '/path/7/8': '../../',
  })) {
    const page = await fetch(`${url}${path}`);
    expect(await page.text()).toBe(`<link rel="icon" href="${root}icon.svg">`);
    tags.add(page.headers.get('etag'));
  }
  expect(tags.size).toBe(3);
});
