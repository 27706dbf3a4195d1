// Goal: the client works below a path of a proxy that the nodes do not know. Method: the nginx configuration of docs/operating.md in front
// of a node, and Chromium. No request of the page may leave the path.
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findNginx, type NginxProgram, type Proxy, startProxy } from '../support/services/nginx.ts';
import { describeWithService, isMissing } from '../support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';
import { type SmallGraph, writeSmallGraph } from './small-graph.ts';

/** The editor is two megabytes of script. */
const slowMs = 120_000;

const found = findChromium();
const nginx = findNginx();

describeWithService('the client below a path', isMissing(nginx) ? nginx : found, (chromium: ChromiumService) => {
  let served: ServedClient;
  let proxy: Proxy;
  let graph: SmallGraph;
  beforeAll(async () => {
    served = await serveClient(chromium, { nodes: 1, env: { INSTAFACE_TRUSTED_NETWORK: '1' } });
    const nodeUrl = String(served.cluster.urls[0]);
    graph = await writeSmallGraph(nodeUrl);
    const started = await startProxy(nginx as NginxProgram, { nodes: [nodeUrl], tls: false });
    proxy = { ...started, url: `${started.url}/graph` };
  }, startBoundMs);
  afterAll(async () => {
    await proxy.stop();
    await served.close();
  });

  const visit = async (path: string) => {
    const watched = await openPage(served.browser);
    const outside: string[] = [];
    const note = (sent: { url(): string }): void => {
      const address = sent.url().replace(/^ws/, 'http');
      if (address.startsWith('http') && !address.startsWith(`${proxy.url}/`)) outside.push(address);
    };
    watched.page.on('request', note);
    watched.page.on('websocket', note);
    await watched.page.goto(`${proxy.url}${path}`);
    return { ...watched, outside };
  };
  const isConnected = (page: Page) => page.getByRole('button', { name: /^Connection.*n1/ }).waitFor();

  it('opens at its root, leads to its pages, and comes back after a reload', async () => {
    const { page, troubles, outside, close } = await visit('/');
    await page.locator('h1').waitFor();
    await isConnected(page);
    await page.getByRole('link', { name: 'Cluster' }).first().click();
    await page.waitForURL(`${proxy.url}/cluster*`);
    await page.reload();
    await page
      .getByText(/is the leader/)
      .first()
      .waitFor();
    expect([troubles, outside]).toEqual([[], []]);
    await close();
  });

  it('opens a person by a deep link, and leads on from there', async () => {
    const [ada] = graph.people;
    const { page, troubles, outside, close } = await visit(`/u/${ada?.id}?view=friends`);
    await page.getByRole('heading', { name: 'Ada Lovelace' }).waitFor();
    await isConnected(page);
    await page.getByRole('link', { name: 'Grace Hopper' }).first().click();
    await page.waitForURL(`${proxy.url}/u/*`);
    await page.getByRole('heading', { name: 'Grace Hopper' }).waitFor();
    expect([troubles, outside]).toEqual([[], []]);
    await close();
  });

  it('redirects from the API address to the playground, which can query and subscribe', async () => {
    const { page, troubles, outside, close } = await visit('/graphql');
    await page.waitForURL(`${proxy.url}/playground*`);
    await page.locator('.graphiql-query-editor .view-lines').first().waitFor({ timeout: slowMs });
    const result = page.locator('.graphiql-response .view-lines').first();
    for (const [tab, text] of [
      ['Read', '"mostConnected"'],
      ['WatchCluster', '"appliedIndex"'],
    ] as const) {
      await page.getByRole('tab', { name: tab, exact: true }).click();
      await page.locator('.graphiql-execute-button-primary').click();
      await expect.poll(() => result.innerText(), { timeout: slowMs }).toContain(text);
    }
    expect([troubles, outside]).toEqual([[], []]);
    await close();
  });
});
