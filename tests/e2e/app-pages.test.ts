// Goal: the developer of an app tries its rules and functions in the page. Method: the example app in Chromium, without and with accounts.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { checkEveryLook } from './every-look.ts';
import { serveClient } from './served-client.ts';

const timeout = 300_000;
const secret = 'the secret of the cluster of this test';
const manuals = 'type Manual @entity(key: "code") { code: String! body: String @constraint(maxLength: 200000) }';
const body = 'Hold the drill with both hands.\n'.repeat(1_000);
const operations = [
  ...['Ada', 'Bob', 'Cyd'].map((name, nth) => ({
    createUser: { handle: name.toLowerCase(), name, phone: `555 010${nth}` },
  })),
  ...['Drill', 'Ladder', 'Saw'].map((name) => ({ createTool: { name, kind: 'HOUSE', owner: '#0' } })),
  { createManual: { code: 'drill and bits', body } },
];

async function serveApp(chromium: ChromiumService, nodes: number, more: Readonly<Record<string, string>>) {
  const folder = testFolder();
  const example = (file: string) => readFileSync(new URL(`../../docs/example-app/${file}`, import.meta.url), 'utf8');
  const schema = join(folder, 'instaface.graphql');
  writeFileSync(schema, example('instaface.graphql') + manuals);
  writeFileSync(join(folder, 'instaface.functions.mts'), example('instaface.functions.ts'));
  const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_CLUSTER_SECRET: secret, MAIL_URL: 'no address', ...more };
  const served = await serveClient(chromium, { nodes, env });
  onTestFinished(() => served.close());
  const graph = connect(served.cluster.urls, { token: await operatorToken(secret) });
  await graph.mutate(
    'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }',
    { operations },
  );
  return { ...served, ...(await openPage(served.browser)), graph };
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const phones = (page: Page) => expect.poll(() => page.getByText(/^555 /).allInnerTexts());

async function pick(page: Page, field: string, name: string): Promise<void> {
  await page.getByRole('dialog').getByRole('combobox', { name: field }).fill(name);
  await page.getByRole('option', { name }).click();
}

describeWithService('the pages of an app', findChromium(), (chromium: ChromiumService) => {
  it('apply the rules of a profile, run functions, and follow the data', { timeout }, async () => {
    const { cluster, graph, page, troubles } = await serveApp(chromium, 2, { INSTAFACE_GATEWAY_THREADS: '1' });
    // The log of functions has to come from another node, and through a thread.
    const leader = await cluster.leader();
    await page.goto(`${cluster.urls.find((url) => url !== leader.url)}/data/User`);
    const open = (name: string | RegExp) => page.getByRole('link', { name, exact: true }).click();
    const rows = () => expect.poll(() => page.locator('tbody th').allInnerTexts());
    const search = async (text: string): Promise<void> => {
      await page.getByRole('searchbox', { name: 'Search by words' }).fill(text);
      await page.keyboard.press('Enter');
    };
    await phones(page).toHaveLength(3);
    await click(page, 'Choose a profile');
    await pick(page, 'Find a profile', 'Cyd');
    await page.getByRole('button', { name: 'Viewing as Cyd' }).waitFor();
    await phones(page).toEqual(['555 0102']);
    await checkEveryLook(page);

    await open('Data');
    await click(page, 'borrow');
    await pick(page, 'tool', 'Drill');
    await page.locator('.chosen button:focus').waitFor();
    await page.getByLabel('days').fill('-1');
    await click(page, 'Run');
    await page.getByText('a loan ends after its start').waitFor();
    await page.getByLabel('days').fill('3');
    await click(page, 'Run');
    await page.getByRole('link', { name: 'Drill · Cyd' }).waitFor();
    await checkEveryLook(page);
    expect(await page.getByText('Function log').count()).toBe(0);
    await click(page, 'Close');
    await click(page, 'Viewing as Cyd');
    await checkEveryLook(page);
    await click(page, 'View as operator again');
    for (const name of ['Failed jobs', 'Function log'])
      await page.getByRole('region', { name }).getByText('no address').first().waitFor();
    await checkEveryLook(page);
    await click(page, 'borrow');
    await page.getByText('If the function needs one, view as a person').waitFor();
    await page.getByLabel('days').press('Enter');
    await expect.poll(() => page.getByText('This is needed.').count()).toBe(2);
    await page.getByLabel('days').fill('3');
    await expect.poll(() => page.getByText('This is needed.').count()).toBe(1);
    await click(page, 'Close');

    await open(/^Loan/);
    await search('saw');
    await page.getByText('No matches.').waitFor();
    await search('cyd');
    await rows().toEqual(['Drill · Cyd']);
    await open('Tool');
    await rows().toHaveLength(3);
    await search('d');
    await rows().toEqual(['Ladder', 'Drill']);
    await graph.mutate(
      'mutation { updateTools(input: { where: { name: { eq: "Saw" } }, set: { name: "Band saw" } }) { count } }',
    );
    await rows().toEqual(['Band saw', 'Ladder', 'Drill']);
    await page.getByLabel('Select all shown').check();
    await page.getByLabel('Select Ladder').uncheck();
    await click(page, 'Delete 2 selected');
    await page.getByText('This also deletes 1 loan.').waitFor();
    await checkEveryLook(page);
    await click(page, 'Delete');
    await rows().toEqual(['Ladder']);

    await open('Manual');
    await open('drill and bits');
    expect(await page.getByText('Hold the drill').textContent()).toBe(body);
    await click(page, 'Edit');
    expect(await page.getByRole('textbox', { name: 'body' }).inputValue()).toBe(body);
    await page.getByLabel('code').fill('drill or bits');
    await page.getByRole('textbox', { name: 'body' }).press('Control+End');
    await page.keyboard.insertText('The end.');
    await click(page, 'Save');
    await page.locator('dd').getByText('The end.').waitFor();
    expect(await graph.query('{ manual(code: "drill or bits") { body } }')).toEqual({
      manual: { body: `${body}The end.` },
    });
    expect(troubles).toEqual([]);
  });

  it('tell an operator why a person may read, add and create', { timeout }, async () => {
    const { cluster, page, troubles } = await serveApp(chromium, 1, {});
    await page.goto(`${cluster.urls[0]}/data/User`);
    await page.getByRole('link', { name: 'Ada', exact: true }).click();
    await page.getByRole('heading', { name: 'Ada' }).waitFor();
    await click(page, 'Explain rights');
    const rights = () => expect.poll(() => page.locator('.why h3').allInnerTexts());
    await rights().toContain('May not read phone');
    await pick(page, 'Person', 'Ada');
    await rights().toContain('May read phone');
    const failed = page.locator('.why-rule', { hasText: 'loans.tool.owner' });
    expect(await failed.innerText()).toMatch(/^Grant fails: .*instaface\.graphql:\d+\s+loans leads nowhere$/);
    await checkEveryLook(page);

    const needs = () => expect.poll(() => page.locator('.why h4').allInnerTexts());
    await page.getByRole('combobox', { name: 'Rights' }).selectOption('Add and remove tools');
    await pick(page, 'tools', 'Drill');
    await rights().toEqual(['May add', 'May not remove']);
    await needs().toContainEqual(expect.stringMatching(/^May not update Tool \w+ afterwards$/));
    const ofAda = page.url();
    await page.goto(`${cluster.urls[0]}/data/Tool`);
    await click(page, 'Explain rights');
    await pick(page, 'Person', 'Ada');
    await needs().toEqual(['May not create the new Tool']);
    await pick(page, 'owner', 'Ada');
    await rights().toEqual(['May create']);
    await checkEveryLook(page);

    await page.goto(`${cluster.urls[0]}/data/Tool`);
    await page.getByRole('link', { name: 'Drill', exact: true }).click();
    await page.getByRole('heading', { name: 'Drill' }).waitFor();
    await click(page, 'Explain rights');
    await pick(page, 'Person', 'Ada');
    await rights().toEqual(['May read', 'May update', 'May delete', 'Lacks the right review']);

    await page.goto(ofAda);
    await click(page, 'Viewing as operator');
    await pick(page, 'Person', 'Bob');
    await page.getByText('You may not read this.').waitFor();
    expect(await page.getByText('Explain rights').count()).toBe(0);
    expect(troubles).toEqual([]);
  });

  it('show an operator who has an account, and what another person sees', { timeout }, async () => {
    const { cluster, graph, page, troubles } = await serveApp(chromium, 1, { INSTAFACE_ACCOUNTS: '1' });
    const password = 'correct horse';
    await graph.mutate(`mutation { setAccount(name: "ada", password: "${password}", operates: true) }`);
    await page.goto(`${cluster.urls[0]}/data/User`);
    await page.getByText('Viewing as visitor').waitFor();
    await click(page, 'Sign in');
    await page.locator('dialog [autocomplete~=username]').fill('ada');
    await page.locator('dialog [type=password]').fill(password);
    await page.keyboard.press('Enter');
    await page.getByRole('row', { name: 'Ada operator' }).waitFor();
    await page.getByRole('row', { name: 'Bob no' }).waitFor();
    await graph.mutate(`mutation { setAccount(name: "bob", password: "${password}") }`);
    await page.getByRole('row', { name: 'Bob yes' }).waitFor();
    await checkEveryLook(page);
    await click(page, 'Viewing as operator');
    await pick(page, 'Person', 'Bob');
    await page.getByRole('button', { name: 'Viewing as Bob' }).waitFor();
    await phones(page).toEqual(['555 0101']);

    await page.getByRole('link', { name: 'Playground' }).click();
    await page.locator('.graphiql-query-editor .view-lines').getByText('tools').waitFor({ timeout });
    const sent = page.waitForRequest((request) => request.postData()?.includes('query Read') === true);
    await page.locator('.graphiql-execute-button-primary').click();
    expect((await sent).headers()['authorization']).toMatch(/^Bearer as:bob;by=./);
    await page.locator('.graphiql-response').getByText('Saw').waitFor();
    await page
      .getByRole('table', { name: 'The plans of the lists' })
      .getByText('tools', { exact: true })
      .first()
      .waitFor();

    await page.goto(new URL('/settings', page.url()).href);
    await page.getByText('To change your account, view the page as operator again.').waitFor();
    expect(await page.getByText(/^(Sign out|Delete your)/).count()).toBe(0);
    expect(troubles).toEqual([]);
  });
});
