import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';
import { isHashed } from './hashed-files.ts';
import { keepAssets } from './kept-assets.ts';

const html = { headers: { accept: 'text/html,*/*;q=0.8' } };
let gateway: ServedGateway;
let pages: string;
let dataFolder: string;

beforeAll(async () => {
  [pages, dataFolder] = [join(testFolder(), 'dist'), testFolder()];
  gateway = await serveGateway({ pages, dataFolder });
});
afterAll(() => gateway.close());
beforeEach(() => {
  build({});
  rmSync(join(dataFolder, 'pages'), { recursive: true, force: true });
});

function build(files: Readonly<Record<string, string | Buffer>>): void {
  rmSync(pages, { recursive: true, force: true });
  for (const [name, content] of Object.entries({ 'index.html': 'app', ...files })) {
    mkdirSync(dirname(join(pages, name)), { recursive: true });
    writeFileSync(join(pages, name), content);
  }
}

/** The text at each path, or the status if that is not 200. */
async function answersAt(paths: readonly string[], options = {}): Promise<readonly (string | number)[]> {
  const answers = await Promise.all(paths.map((path) => gateway.fetch(path, options)));
  return answers.map(({ status, text }) => (status === 200 ? text : status));
}

test('deep links get the page, without the policy of the console', async () => {
  const paths = ['/', '/playground', '/2027/1?a=b', '/u/node.js', '/@node.js', '/caf%C3%A9/', `/${'a'.repeat(300)}`];
  expect(await answersAt(paths, html)).toEqual(paths.map(() => 'app'));
  const { headers } = await gateway.fetch('/posts/7');
  expect(headers).toMatchObject({ 'cache-control': 'no-cache', 'content-type': 'text/html; charset=utf-8' });
  expect(headers).not.toHaveProperty('content-security-policy');
});

test('a route may look like a folder of files, or like a hidden name', async () => {
  const paths = ['/assets/42', '/static/terms', '/tags/.net', '/share/https%3A%2F%2Fnews.example%2Fa', '/a//b'];
  expect(await answersAt(paths, html)).toEqual(paths.map(() => 'app'));
  expect(await gateway.fetch('/node.js', html)).toMatchObject({ status: 404, text: 'app' });
});

test.each([
  {
    tool: 'Vite with its PWA plugin',
    code: ['assets/About-U6EXzgUL.js', 'workbox-2fbc6a65.js'],
    others: ['sw.js', 'registerSW.js', 'manifest.webmanifest'],
    deep: { status: 200, text: 'app' },
  },
  {
    tool: 'SvelteKit',
    code: ['_app/immutable/nodes/3.DSfO-U-9.js', '_app/immutable/chunks/Tajvzt7p.js'],
    others: ['200.html', '404.html', 'about.html', '_app/version.json'],
    deep: { status: 200, text: '200.html' },
  },
  {
    tool: 'Next.js',
    code: ['_next/static/chunks/0uyl-6artxdov.js', '_next/static/uUruvItMGtx0Y-kMGarJ1/_buildManifest.js'],
    others: ['404.html', 'about.html', 'about.txt', 'about/__next._tree.txt'],
    deep: { status: 404, text: '404.html' },
  },
])('a build of $tool is served, and only its code is cached and kept', async ({ code, deep, others }) => {
  const names = [...code, ...others];
  build(Object.fromEntries(names.map((name) => [name, name])));
  expect(await gateway.fetch('/posts/7', html)).toMatchObject(deep);
  for (const name of names) {
    const { headers, text } = await gateway.fetch(`/${name}`);
    expect([text, headers['cache-control'] === 'no-cache']).toEqual([name, others.includes(name)]);
  }
  await keepAssets({ pages, dataFolder });
  build({});
  expect(await answersAt(names.map((name) => `/${name}`))).toEqual([...code, ...others.map(() => 404)]);
});

test('the nearest 404.html is sent whole, unless _redirects names a page for all routes', async () => {
  build({ '404.html': 'lost', 'blog/404.html': '<a href="./ä">' });
  const asked = { headers: { ...html.headers, range: 'bytes=0-1', 'if-none-match': '*' } };
  expect(await gateway.fetch('/blog/a/b', asked)).toMatchObject({
    status: 404,
    text: '<a href="../../blog/ä">',
    headers: { 'cache-control': 'no-store' },
  });
  build({ '404.html': 'lost', _redirects: '/old /new 301\r\n/*  /index.html  200\r\n' });
  expect(await answersAt(['/posts/7', '/gone.js'], html)).toEqual(['app', 404]);
});

test.for([
  ['/* /shell.html 200!', 'shell'],
  ['/* /shell.html 200 # for the router', 'shell'],
  ['\uFEFF/*\t/shell.html\t200!\t#forced\r\n', 'shell'],
  ['# /* /index.html 200\n/* /shell 200\n/* /index.html 200', 'shell'],
  ['/* /m%C3%BC?from=all 200', 'folder'],
  ['/* /shell.html 200 Country=de', 404],
  ['/* /shell.html # 200', 404],
  ['/* /shell.html 2000', 404],
  ['/* /../outside.html 200', 404],
] as const)('with %j in _redirects, a deep link gets %s', async ([rules, answer]) => {
  build({ '404.html': 'lost', 'shell.html': 'shell', 'mü/index.html': 'folder', 'a.js': 'code', _redirects: rules });
  expect(await answersAt(['/posts/7', '/a.js'], html)).toEqual([answer, 'code']);
});

test('a file that a person has named is gone with its build, and code that the bundle imports stays', async () => {
  const named = [
    'staff-salaries.pdf',
    'photo-BxQ3k_9a.jpg',
    'admin-settings.js',
    'prices-EUR-2026.js',
    'theme-DarkMode.css',
    'texts-de-DE-v2.js',
    'data-20260608.js',
  ].map((name) => `/assets/${name}`);
  build({
    ...Object.fromEntries(named.map((path) => [path, 'withdrawn'])),
    'index.html': '<script type="module" crossorigin src="/assets/index-DiwrgTda.js"></script>',
    'assets/index-DiwrgTda.js':
      'import(`./Cart-Tajvzt77.js`); load("/assets/admin-settings.js", "./staff-salaries.pdf")',
    'assets/Cart-Tajvzt77.js': 'cart',
  });
  await keepAssets({ pages, dataFolder });
  build({});
  expect(await answersAt(['/assets/Cart-Tajvzt77.js', ...named])).toEqual(['cart', ...named.map(() => 404)]);
  expect(named.filter(isHashed)).toEqual([]);
});

test('a compressed copy of a former build does not hide a changed file', async () => {
  build({ 'terms.txt': 'new', 'terms.txt.gz': 'old' });
  utimesSync(join(pages, 'terms.txt.gz'), 1, 1);
  expect(await answersAt(['/terms.txt'], { headers: { 'accept-encoding': 'gzip' } })).toEqual(['new']);
});

test.each([1, 300_000])(
  'a service worker with %i letters stays strict, and leaves the node its paths',
  async (count) => {
    const script = `// Ours.\n"use strict"; '${'ä'.repeat(count)}'; (function () { return this === undefined; })()`;
    build({ 'sw.js': script });
    const { text } = await gateway.fetch('/sw.js', { headers: { 'service-worker': 'script' } });
    const ofNode = ['_/', 'files/a', 'pictures/a#b', 'api/unsubscribe', 'graphql?a'];
    const hidden: string[] = [];
    const addEventListener = (_: string, listener: (event: object) => void): void => {
      for (const path of ['', 'posts/7', 'metrics-guide', ...ofNode])
        for (const mode of ['navigate', 'cors'])
          listener({
            request: { method: 'GET', mode, url: `https://a.example/app/${path}` },
            stopImmediatePropagation: () => hidden.push(path),
          });
    };
    const self = { Object, URL, addEventListener, location: new URL('https://a.example/app/sw.js') };
    expect([runInNewContext(text, { self }), text.endsWith(script), hidden]).toEqual([true, true, ofNode]);
  },
);

test('a missing file or route gets a 404 that no cache keeps', async () => {
  const paths = ['/assets/gone.js', '/favicon.ico', '/api/gone', '/health/redy', '/.well-known/gone', '/%E0'];
  expect(await answersAt(paths, html)).toEqual(paths.map(() => 404));
  expect(await gateway.fetch('/models/gone.glb')).toMatchObject({
    status: 404,
    headers: { 'cache-control': 'no-store' },
  });
});

test('further pages and encoded names are found', async () => {
  build({ 'about.html': 'about', 'help/index.html': 'help', 'ä b.txt': 'text', '.well-known/webauthn': '{}' });
  const paths = ['/about', '/help/', '/%C3%A4%20b.txt', '/.well-known/webauthn'];
  expect(await answersAt(paths)).toEqual(['about', 'help', 'text', '{}']);
  expect((await gateway.fetch('/help?a=b')).headers.location).toBe('./help/?a=b');
  expect((await gateway.fetch('/about/?a=b')).headers.location).toBe('../about?a=b');
  expect((await gateway.fetch('/about%23account-link%3Da.b')).headers.location).toBe('./about#account-link=a.b');
});

test('the routes of the product win, and the console is under /_/', async () => {
  build({ metrics: 'file', '_/index.html': 'file' });
  const client = expect.stringContaining('<title>client');
  expect(await answersAt(['/metrics', '/_/', '/_/data/User'])).toEqual(['up 1\n', client, client]);
  expect((await gateway.fetch('/_/')).headers['content-security-policy']).toContain("script-src 'self'");
  expect((await gateway.fetch('/_')).headers.location).toBe('./_/');
  expect((await gateway.fetch('/graphql', html)).headers.location).toBe('./_/playground');
});

test('nothing hidden or outside the folder is served or kept', async () => {
  const secrets = ['../dist-private/key.txt', '.env', '.git/config', '.well-known/.key'];
  build({ ...Object.fromEntries(secrets.map((name) => [name, 'secret'])), 'open.txt': 'open' });
  const links = {
    out: '../dist-private',
    'key-BxQ3k_9a.js': '../dist-private/key.txt',
    'open.txt.gz': '../dist-private/key.txt',
    'env.txt': '.env',
    'loop.txt': 'loop.txt',
    'inside.txt': 'open.txt',
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(pages, name));
  await keepAssets({ pages, dataFolder });
  const upwards = ['%2e%2e/', '..%2f', '%252e%252e/', '..%5c', '.well-known/../../', '_/../'];
  const names = ['%2eenv', 'out/key.txt', 'key-BxQ3k_9a.js', 'env.txt', 'loop.txt', 'open.txt%00'];
  const paths = [...secrets, ...names, ...upwards.map((up) => `${up}dist-private/key.txt`)].map((name) => `/${name}`);
  expect(await answersAt(paths)).toEqual(paths.map(() => 404));
  const zipped = { headers: { 'accept-encoding': 'gzip' } };
  expect(await answersAt(['/open.txt', '/inside.txt'], zipped)).toEqual(['open', 'open']);
});

test.each([100, 600_000])('a file of %i bytes answers HEAD, ranges and revalidation', async (bytes) => {
  const film = randomBytes(bytes);
  build({ 'film.mp4': film });
  const get = (headers: Record<string, string>) => gateway.fetch('/film.mp4', { headers });
  const head = await gateway.fetch('/film.mp4', { method: 'HEAD' });
  expect(head).toMatchObject({ text: '', headers: { 'content-type': 'video/mp4', 'content-length': `${bytes}` } });
  const part = await get({ range: `bytes=7-${bytes - 2}` });
  expect([part.status, part.body.equals(film.subarray(7, -1))]).toEqual([206, true]);
  expect((await get({ range: 'bytes=7-', 'if-range': '"former"' })).body.equals(film)).toBe(true);
  expect((await get({ range: `bytes=${bytes}-` })).status).toBe(416);
  expect((await get({ 'if-none-match': `W/${head.headers.etag}` })).status).toBe(304);
});

test('pipelined requests are all answered', async () => {
  const socket = connect(gateway.port, '127.0.0.1');
  for (const connection of ['keep-alive', 'keep-alive', 'close'])
    socket.write(`GET / HTTP/1.1\r\nHost: localhost\r\nConnection: ${connection}\r\n\r\n`);
  expect((await text(socket)).match(/\r\napp/g)).toHaveLength(3);
});

test('only names with a hash count as immutable', () => {
  const hashed = ['/assets/main-BxQ3k_9a.js', '/static/js/7.3f2a9c1b.chunk.js', '/chunk-5XJ2KQ7A.js'];
  const named = ['logo.png', 'icon-settings.svg', 'Inter-SemiBold.woff2', 'card-1200x630.png', 'a-1700000000.jpg'];
  const others = ['/sw.js', '/report-Q3-final.pdf', ...named.map((name) => `/assets/${name}`)];
  expect([...hashed, ...others].filter(isHashed)).toEqual(hashed);
});

test('a new build is served at once, beside the hashed files of the former one', async () => {
  build({ 'assets/a-BxQ3k_9a.js': 'old', 'terms.txt': 'old' });
  await keepAssets({ pages, dataFolder });
  const { etag } = (await gateway.fetch('/')).headers;
  rmSync(pages, { recursive: true });
  expect(await answersAt(['/'])).toEqual([503]);
  build({ 'index.html': 'new', 'assets/a-C7wp2ZkQ.js': 'new' });
  const paths = ['/', '/assets/a-BxQ3k_9a.js', '/assets/a-C7wp2ZkQ.js', '/terms.txt'];
  expect(await answersAt(paths, { headers: { 'if-none-match': etag } })).toEqual(['new', 'old', 'new', 404]);
  expect((await gateway.fetch('/assets/a-BxQ3k_9a.js')).headers).toMatchObject({
    'cache-control': 'public, max-age=31536000, immutable',
    'content-type': 'text/javascript; charset=utf-8',
  });
});

test.each([
  { days: 6, bytesMax: 6, former: 'old' },
  { days: 8, bytesMax: 6, former: 404 },
  { days: 6, bytesMax: 5, former: 404 },
])('after $days days with room for $bytesMax bytes, a former file is $former', async ({ bytesMax, days, former }) => {
  build({ 'a-BxQ3k_9a.js': 'old', 'b-C7wp2ZkQ.js': 'new' });
  await keepAssets({ pages, dataFolder });
  const then = new Date(Date.now() - days * 86_400_000);
  for (const name of readdirSync(join(dataFolder, 'pages'))) utimesSync(join(dataFolder, 'pages', name), then, then);
  build({ 'b-C7wp2ZkQ.js': 'new' });
  await keepAssets({ pages, dataFolder }, bytesMax);
  build({});
  expect(await answersAt(['/a-BxQ3k_9a.js', '/b-C7wp2ZkQ.js'])).toEqual([former, 'new']);
});
