// Goal: if a cluster requires tokens, the client asks for one, uses it, and explains which actions it does not allow.
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { TestCluster } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

const tokens = { read: 'reader-'.repeat(4), operate: 'operator-'.repeat(4), next: 'successor-'.repeat(4) };

describeWithService('a token', findChromium(), (chromium: ChromiumService) => {
  const folder = testFolder();
  let served: ServedClient | undefined;
  let cluster: TestCluster;
  let browser: Browser;

  beforeAll(async () => {
    const file = join(folder, 'tokens');
    writeFileSync(file, `read ${tokens.read}\noperate ${tokens.operate}\n`, { mode: 0o600 });
    served = await serveClient(chromium, { env: { INSTAFACE_TOKEN_FILE: file } });
    ({ cluster, browser } = served);
  }, startBoundMs);

  afterAll(() => served?.close());

  it('can be entered, replaced and forgotten, and missing rights are explained', async () => {
    const { page, close } = await openPage(browser);
    await page.goto(`${cluster.urls[0]}/cluster`);
    const dialog = page.getByRole('dialog', { name: 'Access token' });
    const form = page.getByRole('form', { name: 'Access token' });
    const enter = async (token: string): Promise<void> => {
      await form.getByLabel('Token', { exact: true }).fill(token);
      await form.getByRole('button', { name: 'Sign in' }).click();
      await page.waitForLoadState();
    };
    const askAgain = async (): Promise<void> => {
      await page.getByRole('button', { name: /^Connection/ }).click();
      await page.getByRole('button', { name: 'Token', exact: true }).click();
    };
    // Before the user signs in, the page shows nothing else: no failed panels and no attempts to reconnect.
    await page.getByRole('heading', { name: 'Sign in to Instaface', level: 1 }).waitFor();
    await page.getByText('This cluster needs an access token.').waitFor();
    await form.locator('input:focus').waitFor();
    expect(await page.getByRole('alert').or(page.getByRole('navigation')).count()).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    await enter('not-a-token-of-this-cluster');
    await page.getByText('That token was not accepted').waitFor();

    await enter(tokens.read);
    await page.getByText(/is the leader; 2 of 2 followers connected/).waitFor();
    const plug = page.getByRole('switch', { name: 'n2 plugged in' });
    await page.getByText('Your token does not allow you to unplug nodes or cut links.').waitFor();
    expect(await plug.isDisabled()).toBe(true);
    expect(await page.getByRole('switch', { name: /reaches/, disabled: false }).count()).toBe(0);
    expect(await page.getByRole('button', { name: 'Manage nodes' }).isDisabled()).toBe(true);
    await page.getByRole('button', { name: 'Choose a profile' }).click();
    await dialog.getByText('Your token is read-only.').waitFor();
    expect(await axeViolations(page)).toEqual([]);
    await dialog.getByRole('button', { name: 'Close' }).click();

    await askAgain();
    await enter(tokens.operate);
    await plug.click();
    await page.locator('[data-node=n2][data-status=unreachable]').waitFor();
    await plug.click();
    await page.getByText(/is the leader; 2 of 2 followers connected/).waitFor();
    expect(page.url()).not.toContain(tokens.operate);

    await askAgain();
    await dialog.getByRole('button', { name: 'Sign out' }).click();
    await page.getByText('This cluster needs an access token.').waitFor();
    expect(await page.evaluate('JSON.stringify([{ ...sessionStorage }, { ...localStorage }])')).not.toContain(
      tokens.operate,
    );
    await close();
  });

  it('that has expired is replaced without losing what is being written', async () => {
    const { page, close } = await openPage(browser);
    await page.goto(`${cluster.urls[1]}/`);
    const form = page.getByRole('form', { name: 'Access token' });
    const enter = async (token: string): Promise<void> => {
      await form.getByLabel('Token', { exact: true }).fill(token);
      await form.getByRole('button', { name: 'Sign in' }).click();
    };
    await enter(tokens.operate);
    await page.getByRole('button', { name: 'Choose a profile', exact: true }).click();
    const choice = page.getByRole('dialog', { name: 'Choose a profile' });
    await choice.getByLabel('Name', { exact: true }).fill('Ada');
    await choice.getByLabel('Handle', { exact: true }).fill('ada');
    await choice.getByRole('button', { name: 'Create profile' }).click();
    await page.getByLabel('Post as Ada').fill('Written before the token expired');

    writeFileSync(join(folder, 'next'), `operate ${tokens.next}\n`, { mode: 0o600 });
    renameSync(join(folder, 'next'), join(folder, 'tokens'));
    await page.getByText('Your token is no longer accepted.').waitFor();
    await enter(tokens.next);
    await form.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Post', exact: true }).click();
    await page.locator('.toast-ok').getByText('Posted').waitFor();
    await page.getByRole('button', { name: /^Connection: live/ }).waitFor();
    await close();
  });
});
