// Goal: our pages and the client work in a browser that blocks site data, or that translates pages.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { sessionFields } from '#server/client/client.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, openPage } from './chromium.ts';
import { serveClient, serveSuite, startBoundMs as timeout } from './served-client.ts';

const [password, token] = ['correct horse battery', 'operator-'.repeat(4)];

/** What Chromium does if its settings allow no site data. Its headless shell has no settings. */
const blockSiteData = `{
  const denied = () => new DOMException('Access is denied for this document.', 'SecurityError');
  for (const name of ['localStorage', 'sessionStorage', 'indexedDB'])
    Object.defineProperty(window, name, { get() { throw denied(); } });
  Object.defineProperty(document, 'cookie', { get() { throw denied(); }, set() { throw denied(); } });
  LockManager.prototype.request = async () => { throw denied(); };
}`;

/** The texts that a translation would replace by elements. */
const translatedTexts = `[...document.body.querySelectorAll(':not(script, noscript)')]
  .filter((each) => each.translate && [...each.childNodes].some((node) => node.nodeType === 3 && node.data.trim()))
  .map((each) => each.textContent)`;

async function openBlocked(browser: Browser, url: string): Promise<{ page: Page; exceptions: string[] }> {
  const { close, page } = await openPage(browser);
  onTestFinished(close);
  const exceptions: string[] = [];
  page.on('pageerror', (error) => exceptions.push(String(error)));
  await page.addInitScript(blockSiteData);
  await page.goto(url);
  return { page, exceptions };
}

describeWithService('a cluster with accounts, where site data is blocked', findChromium(), (chromium) => {
  const suite = serveSuite(chromium, async () => undefined, { nodes: 1, env: { INSTAFACE_ACCOUNTS: '1' } });

  it('the console signs up, and changes the password', { timeout }, async () => {
    const { exceptions, page } = await openBlocked(suite.browser, suite.cluster.urls[0] ?? '');
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('button', { name: 'Create an account' }).click();
    await dialog.getByLabel('Name', { exact: true }).fill('Ada');
    await dialog.getByLabel('Handle').fill('ada');
    await dialog.getByLabel('Password').fill(password);
    await dialog.getByRole('button', { name: 'Create the account' }).click();
    await page.getByRole('link', { name: 'Your profile: Ada' }).waitFor();
    await page.getByRole('link', { name: 'Settings' }).click();
    await page.getByText('Change the password').click();
    await page.getByLabel('Present password').fill(password);
    await page.getByLabel('New password').fill('another long phrase');
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Change password' }).click()]);
    await page.getByRole('link', { name: 'Your profile: Ada' }).waitFor();
    expect([exceptions, await page.evaluate(translatedTexts)]).toEqual([[], []]);
  });

  it('the client keeps a session in memory, and changes its password', { timeout }, async () => {
    const { page } = await openBlocked(suite.browser, `${suite.cluster.urls[0]}/health/live`);
    await page.route('**/client/*.js', (route) =>
      route.fulfill({
        contentType: 'text/javascript',
        body: readFileSync(join(programFolder, 'dist/client', basename(route.request().url()))),
      }),
    );
    const names = await page.evaluate(`import('/client/client.js').then(async ({ connect }) => {
      const memory = new Map();
      const own = { getItem: (key) => memory.get(key) ?? null, setItem: memory.set.bind(memory), removeItem: memory.delete.bind(memory) };
      const names = [];
      for (const [handle, storage] of Object.entries({ bob: 'local', cy: 'session', di: own })) {
        const graph = connect([location.origin], { storage });
        await graph.signInWith('mutation { signUp(input: { handle: "' + handle + '", name: "x" }, password: "${password}") { ${sessionFields} } }');
        await graph.changePassword('${password}', 'another long phrase');
        names.push((await graph.query('{ me { handle } }')).me.handle);
      }
      return names;
    })`);
    expect(names).toEqual(['bob', 'cy', 'di']);
  });
});

describeWithService('a cluster with tokens, where site data is blocked', findChromium(), (chromium) => {
  const file = join(testFolder(), 'tokens');
  writeFileSync(file, `operate ${token}\n`, { mode: 0o600 });

  it('the console takes a token, and shows each page', { timeout }, async () => {
    const served = await serveClient(chromium, { nodes: 1, env: { INSTAFACE_TOKEN_FILE: file } });
    onTestFinished(() => served.close());
    const { exceptions, page } = await openBlocked(served.browser, served.cluster.urls[0] ?? '');
    const form = page.getByRole('form', { name: 'Access token' });
    await form.getByLabel('Token', { exact: true }).fill(token);
    await form.getByRole('button', { name: 'Sign in' }).click();
    const shown = { cluster: '[data-node=n1]', data: 'main h1', bot: 'main h1', playground: '.monaco-editor' };
    for (const [path, selector] of Object.entries(shown)) {
      await page.locator(`nav a[href="/${path}"]`).first().click();
      await page.waitForURL(`**/${path}*`);
      await page.locator(selector).first().waitFor();
      expect([path, await page.getByText(/cannot be shown|went wrong/).count()]).toEqual([path, 0]);
      expect(await page.evaluate(translatedTexts)).toEqual([]);
    }
    expect(exceptions).toEqual([]);
    expect(await page.evaluate('JSON.stringify(history.state)')).not.toContain(token);
  });
});
