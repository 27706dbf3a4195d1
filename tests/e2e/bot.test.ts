// Goal: the bot's page shows what the bot does, and changes how it continues. Method: three node processes, a bot and Chromium; the page is
// compared with the answers of each node.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runBot } from '#bot/bot.ts';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import {
  axeViolations,
  findChromium,
  openPage,
  pressSequence,
  sidewaysOverflow,
  type ChromiumService,
} from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

/** axe is slow on a busy machine. */
const allPagesBoundMs = 300_000;
const botRate = 20;
const sizes = [
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];

describeWithService('the page of the bot', findChromium(), (chromium: ChromiumService) => {
  let served: ServedClient;
  const stop = new AbortController();
  let ended: Promise<unknown> | null = null;

  beforeAll(async () => {
    served = await serveClient(chromium);
  }, startBoundMs);

  afterAll(async () => {
    stop.abort();
    await ended;
    await served.close();
  });

  const startBot = (): void => {
    const options = {
      urls: served.cluster.urls,
      rate: botRate,
      seed: 7,
      count: null,
      reports: true,
      signal: stop.signal,
    };
    ended ??= runBot(options);
  };

  const rateAt = async (url: string): Promise<number | undefined> => {
    const { bot } = await askForData<{ bot: { settings: { rate: number } } | null }>(
      url,
      '{ bot { settings { rate } } }',
    );
    return bot?.settings.rate;
  };

  it('shows whether a bot runs and what it does, and can pause and change it', async () => {
    const { cluster, browser } = served;
    const { page, troubles, close } = await openPage(browser);
    await page.goto(`${cluster.urls[0]}/`);
    await page.locator('h1').waitFor();
    await pressSequence(page, 'g', 'b');
    await page.waitForURL('**/bot*');
    await page.getByText('No bot is running.').waitFor();
    startBot();
    const committed = page.locator('[data-figure=committed] dd');
    await waitFor('the page to count', async () => Number((await committed.innerText()).replaceAll(',', '')) > 20);

    const acts = page.getByRole('switch', { name: 'Acts' });
    const like = page.getByLabel('Like', { exact: true });
    await like.fill('77');
    await acts.and(page.locator('[aria-checked=true]')).click();
    await acts.and(page.locator('[aria-checked=false]')).waitFor();
    for (const url of cluster.urls) await waitFor('the node to know', async () => (await rateAt(url)) === 0);
    // Input that was not applied yet stays. The former rate is even known after a reload, and the bot resumes with it.
    await page.getByRole('link', { name: 'Home', exact: true }).click();
    await page.getByRole('heading', { name: 'Recent statuses' }).waitFor();
    await page.getByRole('link', { name: 'Bot', exact: true }).click();
    expect(await like.inputValue()).toBe('77');
    await page.reload();
    await acts.and(page.locator('[aria-checked=false]')).click();
    for (const url of cluster.urls) await waitFor('the node to know', async () => (await rateAt(url)) === botRate);

    await page.getByLabel('Actions per second').fill('501');
    await page.getByText('The rate is from 0 to 500.').waitFor();
    await page.getByRole('button', { name: 'Apply', disabled: true }).waitFor();
    await page.getByLabel('Actions per second').fill('30');
    await page.getByLabel('Seed').fill('8');
    for (const name of ['Befriend', 'Like']) await page.getByLabel(name, { exact: true }).fill('0');
    await page.keyboard.press('Enter');
    await acts.and(page.locator('[aria-checked=true]')).waitFor();
    for (const url of cluster.urls) await waitFor('the node to know', async () => (await rateAt(url)) === 30);
    const deeds = page.getByRole('region', { name: 'Recent actions' });
    await waitFor(
      'nobody to like any more',
      async () => (await deeds.getByText('Liked', { exact: true }).count()) === 0,
    );

    // While the bot rests, the links do not move. It resumes at its last rate, also if somebody else has paused it.
    await askForData(String(cluster.urls[0]), 'mutation { setBot(input: { rate: 0 }) { id } }');
    await page.getByText('Paused. It resumes at 30 a second.').waitFor();
    await deeds.getByRole('link', { name: 'Posted' }).first().click();
    await page.waitForURL('**/s/**');
    await page.locator('h1').waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it('is accessible, wide and narrow, in dark and light', { timeout: allPagesBoundMs }, async () => {
    const { cluster, browser } = served;
    startBot();
    for (const viewport of sizes) {
      for (const colorScheme of ['dark', 'light'] as const) {
        const { page, troubles, close } = await openPage(browser, { viewport, colorScheme });
        await page.goto(`${cluster.urls[1]}/bot`);
        await page.locator('[data-figure=committed]').waitFor();
        await page.locator('.dot-ok').first().waitFor();
        const folder = process.env['SCREENSHOTS'];
        if (folder !== undefined)
          await page.screenshot({ path: `${folder}/bot-${viewport.width}-${colorScheme}.png`, fullPage: true });
        expect(await axeViolations(page)).toEqual([]);
        expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
        expect(troubles).toEqual([]);
        await close();
      }
    }
  });
});
