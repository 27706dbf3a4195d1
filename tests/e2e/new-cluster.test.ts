// Goal: a page that stays open while a developer starts an empty cluster at its address shows the new cluster. Method: a cluster whose data
// folder is emptied.
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

describeWithService('an open page', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  it('shows the new cluster at its address', async () => {
    const { cluster, browser } = suite;
    const { page, close } = await openPage(browser);
    await page.goto(`${cluster.urls[0]}/?at=5`);
    const idOnPage = (): Promise<string | null> => page.locator('.crumbs [title]').getAttribute('title');
    const former = await waitFor('the cluster to be named', idOnPage);

    for (const node of cluster.nodes) await node.stop(10_000);
    for (const name of readdirSync(cluster.folder)) rmSync(join(cluster.folder, name), { recursive: true });
    cluster.start();
    await cluster.waitUntilReady();
    await page.getByText('Nobody has posted yet.').waitFor();
    await page.getByText('Nobody has friends yet.').waitFor();
    expect(await idOnPage()).not.toBe(former);
    expect(new URL(page.url()).search).toBe('');
    await close();
  });
});
