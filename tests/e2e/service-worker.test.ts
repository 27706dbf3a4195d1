// Goal: with any service worker of an app, a navigation to a path of the node reaches the node, and only once. Method: a
// browser with each common worker, and a proxy that lists the requests.
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, launch, openPage } from './chromium.ts';

const functions = `
  export const routes = {
    show: { method: 'GET', path: '/api/show', visitors: true },
    origin: { method: 'GET', path: '/api/origin', visitors: true },
    hop: { method: 'GET', path: '/api/hop', visitors: true },
    save: { method: 'GET', path: '/api/save', visitors: true },
    fail: { method: 'GET', path: '/api/fail', visitors: true },
  };
  export const origin = async ({ headers }) => Response.json(['cookie', 'sec-fetch-site'].map((name) => headers.get(name)));
  export const show = async () => new Response('shown');
  export const hop = async () => new Response(null, { status: 302, headers: { location: '/api/show?after#part' } });
  export const save = async () => new Response('saved', { headers: { 'content-disposition': 'attachment' } });
  export const fail = async () => new Response('failed', { status: 500 });`;

const answerWithApp = `(event) => event.request.mode === 'navigate' && event.respondWith(new Response('worker'))`;
const offlinePage = `(event) => event.request.mode === 'navigate' &&
  event.respondWith(event.preloadResponse.then((early) => early ?? fetch(event.request)))`;
const workers = {
  'an offline page': `self.addEventListener('fetch', ${offlinePage});`,
  'the app for every path': `'use strict'; addEventListener('fetch', ${answerWithApp}, { capture: true });`,
  'a handler in onfetch': `onfetch = ${answerWithApp};`,
  'a listener that comes late, as with Workbox': `Promise.resolve().then(() => addEventListener('fetch', ${answerWithApp}));`,
  'its own fetch, which repeats a request that has failed': `const plain = fetch;
    self.fetch = (request) => plain(request).then((answer) => (answer.status < 500 ? answer : plain(request)));
    addEventListener('fetch', ${answerWithApp});`,
  'a function that is named fetch': `function fetch(event) { (${answerWithApp})(event); } addEventListener('fetch', fetch);`,
  'a hashbang': `#!/usr/bin/env node\naddEventListener('fetch', ${answerWithApp});`,
  'no listener': `addEventListener('push', () => {});`,
};
const cases = Object.entries(workers).flatMap(([name, script]) =>
  [true, false].map((hasPreload) => ({ name, script, hasPreload })),
);

async function serve(worker: string): Promise<{ url: string; requests: string[] }> {
  const pages = join(testFolder(), 'dist');
  mkdirSync(pages);
  writeFileSync(join(pages, 'index.html'), '<!doctype html><link rel="icon" href="data:,">app');
  writeFileSync(join(pages, 'sw.js'), worker);
  const options = { memory: true, port: 0, pages };
  const { graph } = await appWith('type Note @entity { text: String }', functions, options);
  const requests: string[] = [];
  const proxy = createServer((request, response) => {
    const { headers, method, url = '' } = request;
    if (!['/sw.js', '/favicon.ico'].includes(url)) requests.push(`${method} ${url}`);
    const passed = forward(graph.url + url, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 500, answer.headers)),
    );
    request.pipe(passed.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => proxy.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, requests };
}

async function install(page: Page, { hasPreload }: { hasPreload: boolean }): Promise<void> {
  await page.evaluate(`navigator.serviceWorker.register('/sw.js').then(() => navigator.serviceWorker.ready)
    .then(({ navigationPreload }) => ${hasPreload} && navigationPreload.enable())`);
}

describeWithService('a service worker', findChromium(), (chromium) => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch(chromium);
    return () => browser.close();
  });

  test.for(cases)('with $name repeats no request (preload: $hasPreload)', async ({ hasPreload, script }) => {
    const { requests, url } = await serve(script);
    const { close, page } = await openPage(browser);
    onTestFinished(close);
    await page.goto(url);
    await install(page, { hasPreload });
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('ServiceWorker.enable');
    const textAt = (path: string) => page.goto(url + path).then(() => page.innerText('body'));
    const taken = () => requests.splice(0);

    // A browser may send the request by itself while it starts the worker.
    for (const isStopped of [false, true]) {
      const prepare = async () => {
        if (isStopped) await devTools.send('ServiceWorker.stopAllWorkers');
      };
      taken();
      await prepare();
      expect([await textAt('/api/show'), taken()]).toEqual(['shown', ['GET /api/show']]);
      await prepare();
      expect([await textAt('/api/hop'), taken()]).toEqual(['shown', ['GET /api/hop', 'GET /api/show?after']]);
      expect(page.url()).toBe(`${url}/api/show?after#part`);
      await prepare();
      expect([await textAt('/api/fail'), taken()]).toEqual(['failed', ['GET /api/fail']]);

      await page.goto(`${url}/health/live`);
      await prepare();
      const [download] = await Promise.all([page.waitForEvent('download'), page.evaluate(`location = '/api/save'`)]);
      expect(readFileSync(await download.path(), 'utf8')).toBe('saved');
      expect(taken()).toEqual(['GET /health/live', 'GET /api/save']);

      await prepare();
      const form = `Object.assign(document.createElement('form'), { method: 'post', action: '/files' })`;
      await Promise.all([
        page.waitForURL('**/files'),
        page.evaluate(`document.body.append(${form}); document.forms[0].submit()`),
      ]);
      expect(taken()).toEqual(['POST /files']);
    }

    const isAnsweredByWorker = script.includes(answerWithApp);
    expect(await textAt('/posts/7')).toBe(isAnsweredByWorker ? 'worker' : 'app');
    if (!isAnsweredByWorker) expect(taken()).toEqual(['GET /posts/7']);
  });

  test.for([true, false])('lets a route see that another site has linked to it (preload: %s)', async (hasPreload) => {
    const { url } = await serve(workers['the app for every path']);
    const { close, page } = await openPage(browser);
    onTestFinished(close);
    await page.goto(url);
    await install(page, { hasPreload });
    await page.evaluate(`document.cookie = 'lax=1; SameSite=Lax'; document.cookie = 'strict=1; SameSite=Strict'`);
    await page.goto(url.replace('127.0.0.1', 'localhost'));
    await Promise.all([page.waitForURL('**/api/origin'), page.evaluate(`location = '${url}/api/origin'`)]);
    expect(JSON.parse(await page.innerText('pre'))).toEqual(['lax=1', 'cross-site']);
  });
});
