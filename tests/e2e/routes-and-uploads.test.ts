// Goal: what depends on the rules of browsers works in one: forms and cached answers of routes, and slow uploads.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { chromium } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { appWith } from '#tests/functions/app-with-functions.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium } from './chromium.ts';

const functions = `
  export const routes = {
    ask: { method: 'GET', path: '/api/leave', visitors: true },
    leave: { method: 'POST', path: '/api/leave', visitors: true },
    badge: { method: 'GET', path: '/api/badge', visitors: true },
  };
  const cached = (body, type) => new Response(body, { headers: { 'content-type': type, 'cache-control': 'max-age=600' } });
  export const ask = async () => cached('<form method="post"><button>Leave</button></form><script>document.title = "ran"</script>', 'text/html');
  export const leave = async () => new Response('left');
  export const badge = async () => cached('<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>', 'image/svg+xml');`;

/** An empty page, and the built client. */
const serveSite: RequestListener = ({ url = '' }, response) => {
  const isScript = url.endsWith('.js');
  response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
  response.end(isScript ? readFileSync(new URL(`../../dist/client/${basename(url)}`, import.meta.url)) : '<p>App');
};

describeWithService('a page of an app', findChromium(), ({ program }) => {
  test('fetches what it has shown, sends a picture slowly, and submits the form of a route', async () => {
    const server = createServer(serveSite);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const options = { memory: true, port: 0, env: { INSTAFACE_ALLOWED_ORIGINS: site } };
    const { url } = (await appWith('type Note @entity { text: String }', functions, options)).graph;
    const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking'];
    await using browser = await chromium.launch({ executablePath: program, args });
    const page = await browser.newPage();
    await page.goto(site);
    await page.evaluate(`Object.assign(new Image(), { src: '${url}/api/badge' }).decode()`);
    expect(await page.evaluate(`fetch('${url}/api/badge').then(({ status }) => status)`)).toBe(200);

    const devTools = await page.context().newCDPSession(page);
    const line = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 35_000 };
    await devTools.send('Network.enable');
    await devTools.send('Network.emulateNetworkConditions', line);
    const beganMs = performance.now();
    const address = await page.evaluate(`import('/client.js').then(({ connect }) =>
      connect(['${url}'], { timeoutMs: 1000, patienceMs: 0 }).sendPicture(new Blob(['GIF89a', new Uint8Array(280000)])))`);
    expect(address).toMatch(/^pictures\//);
    expect(performance.now() - beganMs).toBeGreaterThan(7_000);

    await page.goto(`${url}/api/leave`);
    expect(await page.title()).toBe('');
    const [answer] = await Promise.all([
      page.waitForEvent('response', (it) => it.request().method() === 'POST'),
      page.click('button'),
    ]);
    expect(await answer.text()).toBe('left');
  });
});
