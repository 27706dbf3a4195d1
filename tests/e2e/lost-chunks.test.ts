// Goal: a page goes on when the node that served it has failed or serves a newer client, so that it can load no more code. Method: Chromium,
// whose requests for code fail once the page has loaded what it loads ahead.
import { expect, it } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';
import { untilLaterCodeIsLoaded } from './later-code.ts';

describeWithService('a page that can load no more code', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph, { nodes: 1 });

  it('still opens every other page', async () => {
    const { page, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[0]}/`);
    await untilLaterCodeIsLoaded(page);
    await page.route('**/assets/**', (route) => route.abort());

    await page.getByRole('button', { name: 'Choose a profile to post' }).click();
    await page.locator('.suggestion').first().click();
    await page.getByRole('button', { name: 'Notifications' }).waitFor();
    await page.getByRole('link', { name: 'Your profile' }).click();
    await page.getByRole('link', { name: 'Graph', exact: true }).click();
    await page.getByText('Friends of friends', { exact: true }).waitFor();
    await page.getByRole('link', { name: 'Bot', exact: true }).click();
    await page.getByRole('heading', { name: 'Bot', level: 1 }).waitFor();
    expect(await page.getByText('cannot be shown').count()).toBe(0);
    // Its editor is too large to be loaded ahead.
    await page.getByRole('link', { name: 'Playground', exact: true }).click();
    await page.getByText('This page cannot be shown.').waitFor();
    await page.unroute('**/assets/**');
    await page.getByRole('button', { name: 'Try again' }).click();
    await page.getByRole('heading', { name: 'Playground', level: 1 }).waitFor();
    await close();
  });
});
