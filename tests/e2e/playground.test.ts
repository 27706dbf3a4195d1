// Goal: in the playground users can read, write and subscribe, share what they wrote, and leave the editor without a mouse. Method: three
// node processes and Chromium; the editor is compared with the answers of another node.
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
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
import { serveSuite, untilAllHaveApplied } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

/** The editor is two megabytes of script, and axe is slow on a busy machine. */
const slowMs = 120_000;

const packed = (text: string): string => deflateRawSync(text).toString('base64url');
const unpacked = (text: string | null): string => inflateRawSync(Buffer.from(text ?? '', 'base64url')).toString();

describeWithService('the playground', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  const visit = async (path: string, options: Parameters<typeof openPage>[1] = {}) => {
    const watched = await openPage(suite.browser, options);
    await watched.page.goto(`${suite.cluster.urls[1]}${path}`);
    await editor(watched.page).waitFor({ timeout: slowMs });
    return watched;
  };
  const editor = (page: Page) => page.locator('.graphiql-query-editor .view-lines').first();
  const written = async (page: Page) => (await editor(page).innerText()).replaceAll('\u00a0', ' ');
  const result = async (page: Page) =>
    (await page.locator('.graphiql-response .view-lines').first().innerText()).replaceAll('\u00a0', ' ');
  const run = async (page: Page) => page.locator('.graphiql-execute-button-primary').click();
  const shows = async (page: Page, text: string | RegExp) => {
    let shown = '';
    const isShown = async (): Promise<boolean> => (shown = await result(page)).search(text) >= 0;
    await waitFor(`the result to show ${String(text)}`, isShown, slowMs).catch((error: unknown) => {
      throw new Error(`${String(error)}; it shows: ${shown}`, { cause: error });
    });
  };
  const openTab = (page: Page, name: string) => page.getByRole('tab', { name, exact: true }).click();

  it('runs a query with Ctrl+Enter', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[1]}/`);
    await page.locator('h1').waitFor();
    await pressSequence(page, 'g', 'p');
    await page.waitForURL('**/playground*');
    await editor(page).click({ timeout: slowMs });
    await page.keyboard.press('Control+Enter');
    await shows(page, '"mostConnected"');
    expect(troubles).toEqual([]);
    await close();
  });

  it('shows the plans of the lists, also for a live query, until they are turned off', async () => {
    const query = 'query @live {\n  users(first: 2) { nodes { friends { totalCount } } }\n}';
    const { page, troubles, close } = await visit(`/playground?q=${packed(query)}`);
    await run(page);
    const plans = page.getByRole('table', { name: 'The plans of the lists' });
    await plans.getByRole('row', { name: /users.nodes.friends line\s2 count\s×\s2 none/ }).waitFor({ timeout: slowMs });
    // The first click stops the live query.
    await run(page);
    await page.getByRole('checkbox', { name: 'Plans' }).uncheck();
    await run(page);
    await plans.waitFor({ state: 'detached' });
    await page.getByRole('region', { name: 'Where the answer came from' }).waitFor({ timeout: slowMs });
    expect(await plans.count()).toBe(0);
    expect(troubles).toEqual([]);
    await close();
  });

  it('follows a live query, and says which fields asked the database', async () => {
    const query = 'query @live { user(handle: "newcomer") { name }\n  randomUsers(count: 2) { name }\n}';
    const { page, troubles, close } = await visit(`/playground?q=${packed(query)}`);
    await run(page);
    await shows(page, '"user": null');
    const create = 'mutation { createUser(input: { handle: "newcomer", name: "Newcomer" }) { commit { index } } }';
    await askForData(String(suite.cluster.urls[0]), create);
    await shows(page, '"Newcomer"');
    const sources = page.getByRole('region', { name: 'Where the answer came from' });
    await sources
      .getByRole('row', { name: /randomUsers line\s2 database/ })
      .first()
      .waitFor({ timeout: slowMs });
    await openTab(page, 'Write');
    await sources.waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
  });

  it('runs mutations, and subscribes to the cluster and to statuses', async () => {
    const { page, troubles, close } = await visit('/playground');
    await openTab(page, 'Write');
    await run(page);
    await shows(page, '"commit"');
    await untilAllHaveApplied(suite.cluster);
    const [, handle] = /"(example\d+)"/.exec(await written(page)) ?? [];
    const created = await askForData(String(suite.cluster.urls[0]), `{ user(handle: "${handle}") { name } }`);
    expect(created).toEqual({ user: { name: 'example' } });

    await openTab(page, 'WatchCluster');
    await run(page);
    await shows(page, '"appliedIndex"');

    await openTab(page, 'Follow');
    await run(page);
    const { mostConnected } = await askForData<{ mostConnected: readonly { id: string }[] }>(
      String(suite.cluster.urls[0]),
      '{ mostConnected(first: 1) { id } }',
    );
    const post = `mutation { postStatus(input: { author: "${mostConnected[0]?.id}", text: "seen in the playground" }) { commit { index } } }`;
    // Nothing on the page says when the subscription has begun.
    const seen = async (): Promise<string> => {
      await askForData(String(suite.cluster.urls[2]), post);
      return result(page);
    };
    await expect.poll(seen, { timeout: slowMs, interval: 1_000 }).toContain('seen in the playground');
    expect(troubles).toEqual([]);
    await close();
  });

  it('shows why a mutation was refused, also in the table', async () => {
    const query = 'mutation { createUser(input: { handle: "ada.lovelace", name: "Ada" }) { user { id } } }';
    const { page, close } = await visit(`/playground?q=${packed(query)}`);
    await page.getByText('Table', { exact: true }).click();
    await run(page);
    await page.getByRole('alert').getByText('ada.lovelace').waitFor();
    expect(await page.locator('.graphiql-response-status--error').innerText()).toBe('Error');
    await close();
  });

  it('keeps its font size and what the reader wrote, and renews examples that nobody has changed', async () => {
    const { page, close } = await visit('/playground');
    const stored = () => page.evaluate<string>(`localStorage['graphiql:tabState'] ?? ''`);
    const comeBack = async (): Promise<void> => {
      await page.goto(new URL('/playground', page.url()).href);
      await editor(page).getByText('mostConnected').waitFor({ timeout: slowMs });
    };
    await page.getByRole('button', { name: /settings/i }).click();
    await page
      .getByRole('dialog')
      .getByText(/^(XL|Extra large)$/i)
      .click();
    await page.keyboard.press('Escape');
    await openTab(page, 'Write');
    await expect.poll(stored).toContain('"activeTabIndex":1');
    await comeBack();
    await expect.poll(() => editor(page).getAttribute('style')).toContain('font-size: 16px');
    await editor(page).click();
    await page.keyboard.press('Control+Home');
    await page.keyboard.type('# mine\n');
    await expect.poll(stored).toContain('# mine\\n');
    await comeBack();
    expect(await written(page)).toContain('# mine');
    await close();
  });

  it('can be shared by its address, which contains the text of the editors', async () => {
    const query =
      'query One { nobody: user(handle: "nobody") { id } }\nquery Two($handle: String!) { user(handle: $handle) { name } }';
    const variables = JSON.stringify({ handle: 'ada.lovelace' });
    const address = `/playground?q=${packed(query)}&v=${packed(variables)}&op=Two`;
    const first = await visit(address);
    await run(first.page);
    await shows(first.page, 'Ada Lovelace');
    await editor(first.page).click();
    await first.page.keyboard.press('Control+Home');
    await first.page.keyboard.type('# written here\n');
    await waitFor('the address to follow', () =>
      unpacked(new URL(first.page.url()).searchParams.get('q')).includes('# written here\n'),
    );
    const second = await visit(new URL(first.page.url()).pathname + new URL(first.page.url()).search);
    await expect.poll(() => written(second.page)).toContain('# written here');
    await expect.poll(() => written(second.page)).toBe(await written(first.page));

    // Links and shortcuts to the playground lead to where the reader already is.
    const shared = second.page.url();
    await second.page.getByRole('link', { name: 'Playground', exact: true }).click();
    await pressSequence(second.page, 'g', 'p');
    await second.page.getByRole('link', { name: 'Home', exact: true }).click();
    await second.page.waitForURL((next) => next.pathname === '/');
    await second.page.goBack();
    await second.page.waitForURL(shared);
    expect([...first.troubles, ...second.troubles]).toEqual([]);
    await first.close();
    await second.close();
  });

  it('can be left by keyboard: Escape, then Tab', async () => {
    const { page, close } = await visit('/playground');
    await editor(page).click();
    const isInside = (): Promise<boolean> =>
      page.evaluate('document.activeElement.closest(".graphiql-query-editor .monaco-editor") !== null');
    await page.keyboard.press('Tab');
    await expect.poll(isInside).toBe(true);
    await page.keyboard.press('Escape');
    await page.keyboard.press('Tab');
    await expect.poll(isInside).toBe(false);
    await close();
  });

  it('can be entered by keyboard, and takes the letters that are shortcuts elsewhere', async () => {
    const { page, close } = await visit(`/playground?q=${packed('{ __typename }')}`);
    await page.locator('.graphiql-query-editor .graphiql-editor').press('Enter');
    await page.keyboard.type('# t gd j/?');
    await expect.poll(() => written(page)).toContain('# t gd j/?');
    await close();
  });

  it('takes the theme that the reader chooses, as the page does', async () => {
    const { page, close } = await visit('/playground', { colorScheme: 'light' });
    const background = () => page.evaluate('getComputedStyle(document.documentElement).backgroundColor');
    const light = await background();
    await page.getByRole('button', { name: 'Theme: system' }).click();
    await page.getByRole('button', { name: 'Theme: light' }).click();
    await page.locator('.graphiql-query-editor .monaco-editor.vs-dark').waitFor();
    await expect.poll(background).not.toBe(light);
    expect(await axeViolations(page, ['color-contrast'])).toEqual([]);
    await close();
  });

  it('has space for variables on a phone', async () => {
    const { page, close } = await visit('/playground', { viewport: { width: 360, height: 740 } });
    await page.getByRole('button', { name: 'Show editor tools' }).click();
    // Fails if the response covers the editor.
    await page.locator('.graphiql-editor-tool .view-lines').first().click();
    await page.keyboard.type('{ "first": 2');
    await page.locator('.graphiql-editor-tool').getByText('"first"').waitFor();
    await close();
  });

  it('does not scroll while the address follows the text', async () => {
    const { page, close } = await visit('/playground', { viewport: { width: 390, height: 500 } });
    await editor(page).click();
    const address = page.url();
    await page.evaluate('scrollTo(0, 80)');
    await page.keyboard.type('#');
    await page.waitForURL((next) => next.href !== address);
    // The router scrolls after it has rendered the page.
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    expect(await page.evaluate('scrollY')).toBe(80);
    await close();
  });

  it('opens with the query of the page that leads to it', async () => {
    const { page, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[1]}/u/${suite.graph.people[0]?.id}`);
    await page.getByTitle('Opens its query in the playground').click();
    await page.waitForURL('**/playground?q=*');
    await editor(page).waitFor({ timeout: slowMs });
    await expect.poll(() => written(page)).toMatch(/^query \w+/);
    await run(page);
    await shows(page, '"data"');
    await close();
  });

  it.each([
    { colorScheme: 'light', width: 1440, height: 900 },
    { colorScheme: 'dark', width: 1440, height: 900 },
    { colorScheme: 'light', width: 390, height: 844 },
    { colorScheme: 'dark', width: 390, height: 844 },
  ] as const)('can be read by anyone: $colorScheme, $width px', async (look) => {
    const { colorScheme, ...viewport } = look;
    const { page, close } = await visit('/playground', { colorScheme, viewport });
    await run(page);
    await shows(page, '"data"');
    expect(await axeViolations(page)).toEqual([]);
    expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
