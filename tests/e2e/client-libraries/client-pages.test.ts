// Goal: pages of an app that has installed the package lose nothing, do nothing twice and go on quickly, whatever happens to their nodes, the
// network, their token and their computer. Method: two pages, one of React and one of urql, built outside the checkout, in Chromium. Both
// write and follow all the time. Each cable between them and the nodes can be cut.
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { SignJWT } from 'jose';
import { chromium, type BrowserServer, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { findChromium } from '#tests/e2e/chromium.ts';
import { startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { longestGap } from '#tests/support/cluster/longest-gap.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { type Cable, cableTo } from './network-cut.ts';
import { buildOutsideApp, type OutsideApp } from './outside-app.ts';

const buildBoundMs = 600_000;
const testBoundMs = 300_000;
const cutMs = 20_000;
const sleepMs = 15_000;
const secret = randomBytes(64).toString('base64');
const [issuer, audience] = ['https://issuer.example.org', 'instaface'];

const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { status { id } } }';

interface Created {
  readonly createUser: { readonly user: { readonly id: string } };
}

interface Received {
  readonly text: string;
  readonly atMs: number;
}

describeWithService('pages of an app', findChromium(), (found) => {
  const folder = testFolder();
  let app: OutsideApp;
  let site: Server;
  let cluster: TestCluster;
  let cables: readonly Cable[];
  let browser: BrowserServer;

  beforeAll(async () => {
    app = await buildOutsideApp(join(folder, 'app'));
    site = serve(app.pages);
    await new Promise<void>((resolve) => void site.listen(0, '127.0.0.1', resolve));
    writeFileSync(join(folder, 'secret'), secret);
    cluster = await startSteadyCluster({
      env: {
        INSTAFACE_JWT_SECRET_FILE: join(folder, 'secret'),
        INSTAFACE_JWT_ISSUER: issuer,
        INSTAFACE_JWT_AUDIENCE: audience,
        INSTAFACE_ALLOWED_ORIGINS: originOf(site),
      },
    });
    cables = await Promise.all(cluster.urls.map((url) => cableTo(url)));
    const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking'];
    browser = await chromium.launchServer({ executablePath: found.program, args });
  }, buildBoundMs);

  afterAll(async () => {
    await browser.close();
    for (const cable of cables) cable.close();
    await cluster.stop();
    site.close();
    site.closeAllConnections();
  });

  test('the client adds at most 16 kB to a page', () => {
    expect(app.clientBytes).toBeLessThan(16_000);
  });

  test('they lose nothing and do nothing twice', { timeout: testBoundMs }, async () => {
    const graph = connect(cluster.urls, { token: await tokenFor(3_600) });
    const create = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }';
    const { createUser } = await graph.mutate<Created>(create);
    const author = createUser.user.id;
    const context = await (await chromium.connect(browser.wsEndpoint())).newContext();
    const pages = new Map<string, Page>();
    const complaints: string[] = [];
    // Also after a failure: the errors of the pages explain it, and their writes would disturb the next test.
    onTestFinished(async () => {
      await context.close();
      expect(complaints).toEqual([]);
    });
    for (const name of ['react', 'urql']) {
      const page = await context.newPage();
      page.on('pageerror', (error) => complaints.push(`${name}: ${String(error)}`));
      const nodes = cables.map(({ url }) => `node=${url}`).join('&');
      await page.goto(`${originOf(site)}/${name}.html?${nodes}`);
      pages.set(name, page);
    }
    const receivedBy = (name: string): Promise<readonly Received[]> =>
      pages.get(name)?.evaluate('received') ?? expect.fail(name);
    await waitFor('both pages to follow', async () => {
      await graph.mutate(post, { input: { author, text: 'before' } });
      return (await receivedBy('react')).length > 0 && (await receivedBy('urql')).length > 0;
    });
    for (const [name, page] of pages)
      await page.evaluate(`window.ending = { isOver: false }; window.over = write('${author}', '${name}', ending); 0`);
    /**
     * Both pages receive something that happened after this call, and end the write that they had begun. One that waited through two faults
     * would time out.
     */
    const allGoOn = async (what: string): Promise<void> => {
      const fromMs = Date.now();
      for (const [name, page] of pages) {
        const writes = (): Promise<number> => page.evaluate('written.length');
        const before = await writes();
        const goesOn = async (): Promise<boolean> =>
          (await page.evaluate<number>('received.at(-1)?.atMs ?? 0')) > fromMs && (await writes()) > before;
        await waitFor(`${name} to go on after ${what}`, goesOn, 60_000);
      }
    };
    const gaps: Record<string, Record<string, number>> = {};
    const during = async (what: string, act: () => Promise<void>): Promise<void> => {
      await allGoOn(`the time before ${what}`);
      const fromMs = Date.now();
      await act();
      await allGoOn(what);
      const window = { fromMs, endMs: Date.now() };
      for (const name of pages.keys()) {
        const times = (await receivedBy(name)).map(({ atMs }) => atMs);
        (gaps[what] ??= {})[name] = Math.round(longestGap(times, window));
      }
    };
    const killAndReturn = async (node: TestCluster['nodes'][number] | undefined): Promise<void> => {
      await node?.kill();
      await allGoOn('the death of a node');
      node?.start();
      await cluster.waitUntilReady();
    };

    await during('the death of the node in use', () => killAndReturn(cluster.nodes[0]));
    await during('the death of the leader', async () => killAndReturn(await cluster.leader()));
    await during('a cut network', async () => {
      for (const cable of cables) cable.cut(true);
      await context.setOffline(true);
      await new Promise((resolve) => setTimeout(resolve, cutMs));
      for (const cable of cables) cable.cut(false);
      await context.setOffline(false);
    });
    await during('a sleep of the computer', async () => {
      const group = -(browser.process().pid ?? expect.fail('the browser runs'));
      process.kill(group, 'SIGSTOP');
      await new Promise((resolve) => setTimeout(resolve, sleepMs));
      process.kill(group, 'SIGCONT');
    });
    // Nodes accept a token for ten seconds, so each page has had several by now.
    console.log('longest time without an event, in ms:', JSON.stringify(gaps));

    const written: string[] = [];
    for (const page of pages.values()) {
      await page.evaluate('ending.isOver = true; over');
      const own: readonly string[] = await page.evaluate('written');
      written.push(...own);
    }
    for (const [name, page] of pages) {
      const texts = async (): Promise<readonly string[]> =>
        (await receivedBy(name)).map(({ text }) => text).filter((text) => text !== 'before');
      await waitFor(`${name} to receive everything`, async () => (await texts()).length >= written.length);
      expect(new Set(await texts()).size, 'no event comes twice').toBe((await texts()).length);
      expect((await texts()).toSorted()).toEqual(written.toSorted());
      await expect.poll(() => page.locator('li').allTextContents()).toEqual((await texts()).slice(-10).reverse());
    }
  });

  test('the endless list loads more, and keeps it when a status is posted', async () => {
    const graph = connect(cluster.urls, { token: await tokenFor(3_600) });
    const send = <Data>(text: string, input: object) => graph.mutate<Data>(text, { input });
    const create = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { user { id } } }';
    const author = (await send<Created>(create, { handle: 'bob', name: 'Bob' })).createUser.user.id;
    const texts = Array.from({ length: 46 }, (_, nth) => `status ${nth}`);
    for (const text of texts.slice(0, 45)) await send(post, { author, text });
    const page = await (await chromium.connect(browser.wsEndpoint())).newPage();
    await page.goto(`${originOf(site)}/list.html?node=${graph.connection.origin}`);
    await page.getByRole('button', { name: 'Show more' }).click();
    await expect.poll(() => page.locator('li').count()).toBe(40);
    await send(post, { author, text: texts[45] });
    await expect.poll(() => page.locator('li').allTextContents()).toEqual(texts.slice(5).reverse());
  });
});

function originOf(site: Server): string {
  return `http://localhost:${(site.address() as AddressInfo).port}`;
}

/** Serves the pages, and a short-lived token at `/token`. */
function serve(pages: string): Server {
  const types: Readonly<Record<string, string>> = { '.html': 'text/html', '.js': 'text/javascript' };
  return createServer((request, response) => {
    const { pathname } = new URL(request.url ?? '/', 'http://localhost');
    if (pathname === '/token') return void tokenFor(5).then((token) => response.end(token));
    const file = join(pages, pathname);
    if (!existsSync(file)) return void response.writeHead(404).end();
    response.writeHead(200, { 'content-type': types[extname(file)] ?? 'text/plain' }).end(readFileSync(file));
  });
}

function tokenFor(seconds: number): Promise<string> {
  return new SignJWT({ role: 'write', sub: 'ada' })
    .setProtectedHeader({ alg: 'HS256' })
    .setIssuer(issuer)
    .setAudience(audience)
    .setExpirationTime(Math.floor(Date.now() / 1_000) + seconds)
    .sign(Buffer.from(secret));
}
