// Goal: an operator finds a person and helps them into their account, and a person downloads their data. Method: Chromium at a follower of an app
// that has no built-in users and no index.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { photo } from '#server/modules/files/testing/photos.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { checkEveryLook } from './every-look.ts';
import { serveClient, startBoundMs, type ServedClient } from './served-client.ts';

const timeout = 300_000;
const secret = 'the secret of the cluster of this test';
const password = 'correct horse battery';
const types = `
  extend schema @strict
  type Member @entity(key: "login") @subject @access(read: ["everybody"], write: ["self"]) {
    login: String!
    name: String!
    badge: String @unique
  }
  type Receipt @entity(key: "number") @access(read: ["owner"], write: ["owner"]) {
    number: String!
    title: String! @search
    scan: PrivatePicture
    attachments: [PrivateFile!]
    owner: Member! @association(type: "paidby", inverse: "paid", onDelete: CASCADE)
  }`;
const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';

async function writeMembers(url: string) {
  const graph = connect([url], { token: await operatorToken(secret) });
  const scan = await graph.sendPicture(await photo('receipt'), { private: true });
  const attachments = [await graph.sendFile(new Blob(['42 euros']), { name: 'sum.txt', private: true })];
  const operations = [
    ...['Ada', 'Bob', 'Cyd'].map((name) => ({ createMember: { login: name.toLowerCase(), name, badge: `B-${name}` } })),
    { createReceipt: { number: 'R-7', title: 'Running shoes', scan, attachments, owner: '#2' } },
    // The page looks through only the latest 500 rows.
    ...Array.from({ length: 500 }, (_, nth) => ({ createMember: { login: `m${nth}`, name: 'Somebody' } })),
  ];
  const { ids } = (await graph.mutate<{ batch: { ids: string[] } }>(batch, { operations })).batch;
  await graph.mutate(`mutation {
    ada: setAccount(name: "ada", password: "${password}", operates: true)
    cyd: setAccount(name: "cyd", password: "${password}", email: "cyd@example.org")
  }`);
  return { bob: ids[1] ?? '', receipt: ids[3] ?? '' };
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click();

describeWithService('the pages for support', findChromium(), (chromium: ChromiumService) => {
  const schema = join(testFolder(), 'members.graphql');
  writeFileSync(schema, types);
  const env = {
    INSTAFACE_SCHEMA: schema,
    INSTAFACE_CLUSTER_SECRET: secret,
    INSTAFACE_ACCOUNTS: '1',
    INSTAFACE_SOCIAL: '0',
  };
  let served: ServedClient;
  let ids: Awaited<ReturnType<typeof writeMembers>>;
  beforeAll(async () => {
    served = await serveClient(chromium, { nodes: 2, env });
    ids = await writeMembers((await served.cluster.leader()).url);
  }, startBoundMs);
  afterAll(() => served.close());

  async function openAs(name: string, path: string) {
    const leader = await served.cluster.leader();
    const { page, troubles, close } = await openPage(served.browser);
    onTestFinished(close);
    await page.goto(`${served.cluster.urls.find((url) => url !== leader.url)}${path}`);
    await click(page, 'Sign in');
    await page.locator('dialog [autocomplete~=username]').fill(name);
    await page.locator('dialog [type=password]').fill(password);
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    return { page, troubles };
  }

  async function expectFound(page: Page, text: string, labels: readonly string[]): Promise<void> {
    await page.getByRole('searchbox').fill(text);
    await page.keyboard.press('Enter');
    await page.waitForURL(({ searchParams }) => searchParams.get('q') === text);
    await expect.poll(() => page.locator('.skeleton').count(), { timeout: 30_000 }).toBe(0);
    await expect.poll(() => page.locator('tbody th').allInnerTexts(), { timeout: 30_000 }).toEqual(labels);
  }

  it('find an entity by its id, its key, a unique value or the address of its account', { timeout }, async () => {
    const { page, troubles } = await openAs('ada', '/data/Member');
    await page.getByRole('columnheader', { name: 'account' }).waitFor();
    await expectFound(page, 'B-Ada', ['Ada']);
    await expectFound(page, ids.bob, ['Bob']);
    await expectFound(page, 'CYD@example.org', ['Cyd']);
    await checkEveryLook(page);
    await expectFound(page, 'bob', ['Bob']);
    await expectFound(page, ids.receipt, []);
    await page.getByRole('link', { name: 'Receipt', exact: true }).click();
    await page.getByRole('heading', { name: /^Receipt/ }).waitFor();
    for (const text of ['R-7', 'shoes']) await expectFound(page, text, ['Running shoes']);
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Find people and commands' }).fill('cyd@example.org');
    await page.getByRole('option', { name: /^Cyd/ }).click();
    await page.getByRole('heading', { name: 'Cyd' }).waitFor();
    expect(troubles).toEqual([]);
  });

  it('let an operator create and change an account', { timeout }, async () => {
    const { page } = await openAs('ada', `/data/Member/${ids.bob}`);
    const state = () => expect.poll(() => page.locator('.account dd').allInnerTexts(), { timeout: 30_000 });
    const bob = connect(served.cluster.urls);
    onTestFinished(() => bob.close());
    await click(page, 'Create an account');
    await page.keyboard.type(password);
    await page.getByLabel('Email address').fill('cyd@example.org');
    await page.keyboard.press('Enter');
    await page
      .getByRole('dialog')
      .getByRole('alert')
      .getByText(/address/)
      .waitFor();
    await checkEveryLook(page);
    await page.getByLabel('Email address').fill('bob@example.org');
    await page.keyboard.press('Enter');
    await state().toEqual(['no', 'bob@example.org', 'none', 'none']);
    await expect.poll(() => page.evaluate('document.activeElement.textContent')).toBe('Set a password');
    await checkEveryLook(page);
    await bob.signIn('bob@example.org', password);

    await click(page, 'Make an operator');
    await page.getByText('The person will be signed out everywhere.').waitFor();
    await page.keyboard.press('Escape');
    expect(await bob.query('{ myEmail }')).toEqual({ myEmail: 'bob@example.org' });
    for (const [button, operates] of Object.entries({ 'Make an operator': 'yes', 'Remove as operator': 'no' })) {
      await click(page, button);
      await page.getByRole('dialog').getByRole('button', { name: button }).click();
      await state().toContain(operates);
    }
    await click(page, 'Set the email address');
    await page.getByLabel('Email address', { exact: true }).fill('robert@example.org');
    await click(page, 'Save');
    await state().toContain('robert@example.org');
    await click(page, 'Set a password');
    await page.getByLabel('New password').fill('another long password');
    await click(page, 'Set the password');
    await state().toEqual(['no', 'none', 'none', 'none']);
    expect(await bob.signIn('bob', 'another long password')).toMatchObject({ name: 'bob' });
    await bob.mutate(
      'mutation { requestEmailConfirmation(email: "bo@example.org", password: "another long password") }',
    );
    await state().toEqual(['no', 'none', 'bo@example.org', 'none', 'none']);
  });

  it('show others no account, and let them download their data', { timeout }, async () => {
    const { page, troubles } = await openAs('cyd', '/data/Member');
    await expectFound(page, 'B-Bob', ['Bob']);
    await expectFound(page, 'cyd@example.org', []);
    await page.goto(new URL(`/data/Member/${ids.bob}`, page.url()).href);
    await page.getByText('B-Bob').waitFor();
    expect(await page.getByRole('region', { name: 'Account' }).count()).toBe(0);

    await page.goto(new URL('/settings', page.url()).href);
    await page.getByText('Get a copy of all your data').click();
    await checkEveryLook(page);
    const [download] = await Promise.all([page.waitForEvent('download'), click(page, 'Download everything')]);
    const text = readFileSync(await download.path(), 'utf8');
    const lines = JSON.parse(`[${text.trimEnd().replaceAll('\n', ',')}]`);
    expect(lines).toMatchObject([
      { kind: 'download', subject: 'cyd', account: { email: 'cyd@example.org' } },
      { type: 'Member', properties: { badge: 'B-Cyd' } },
      { type: 'paid', toKey: 'R-7' },
      { type: 'Receipt', properties: { title: 'Running shoes' } },
      { kind: 'file', type: 'image/jpeg' },
      { kind: 'file', name: 'sum.txt', data: btoa('42 euros') },
      { kind: 'end' },
    ]);
    expect(await (await fetch(lines[3].properties.attachments[0])).text()).toBe('42 euros');
    const scan: string = lines[3].properties.scan;
    const statuses = [scan, scan.replace(/\?.*/, '')].map(async (url) => (await fetch(url, { method: 'HEAD' })).status);
    expect([await Promise.all(statuses), troubles]).toEqual([[200, 404], []]);
  });
});
