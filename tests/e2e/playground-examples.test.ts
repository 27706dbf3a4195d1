// Goal: every example of the playground works as it is supplied, for whoever opens it. Method: apps with and without accounts, each on one node.
// Chromium runs each tab as a visitor, and then as a person who has signed in.
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '#server/client/client.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient } from './served-client.ts';

const timeout = 240_000;
const secret = 'the secret of the cluster of this test';
const password = 'correct horse battery';
const schemaOf = (app: string): string => join(import.meta.dirname, `../../docs/${app}/instaface.graphql`);
const all = ['Read', 'Write', 'Follow', 'WatchCluster'];

/** Runs each example, and returns their names. `change` causes an event for the one that follows changes. */
async function runExamples(page: Page, url: string, change: () => Promise<unknown>): Promise<readonly string[]> {
  await page.goto(`${url}/playground`);
  await page.locator('.graphiql-query-editor .view-lines').getByText('Read').waitFor({ timeout });
  const tabs = page.getByRole('tablist', { name: 'Operations' }).getByRole('tab');
  const names = await tabs.allInnerTexts();
  const answer = page.locator('.graphiql-response .view-lines').first();
  const run = () => page.locator('.graphiql-execute-button-primary').click();
  for (const name of names) {
    await tabs.getByText(name).click();
    await expect.poll(() => answer.innerText()).not.toContain('{');
    await run();
    const shown = async (): Promise<string> => {
      if (name === 'Follow') await change();
      return answer.innerText();
    };
    await expect.poll(shown, { timeout: 60_000, interval: 300, message: name }).toMatch(/"data"|"errors"/);
    expect(await page.locator('.graphiql-response-status--error').count(), await answer.innerText()).toBe(0);
    // The next click stops a subscription.
    if (name === 'Follow' || name === 'WatchCluster') await run();
  }
  return names;
}

const status = () => 'createStatus(input: { text: "Hello" })';
const tool = (ada: string) => `createTool(input: { name: "Saw", kind: HOUSE, owner: "${ada}" })`;
const person = () => `createPerson(input: { handle: "p${Math.floor(Math.random() * 1e9)}" })`;

describeWithService('the examples of the playground', findChromium(), (chromium: ChromiumService) => {
  it.for([
    { app: 'the social graph', hasAccounts: false, create: status },
    { app: 'the social graph', hasAccounts: true, create: status },
    { app: 'example-app', hasAccounts: false, create: tool },
    { app: 'example-app', hasAccounts: true, create: tool },
    { app: 'starter-app', hasAccounts: true, create: person },
  ])('work in $app, with accounts: $hasAccounts', { timeout }, async ({ app, hasAccounts, create }) => {
    const isSocial = app !== 'starter-app';
    const env = {
      INSTAFACE_CLUSTER_SECRET: secret,
      ...(app.endsWith('-app') && { INSTAFACE_SCHEMA: schemaOf(app) }),
      ...(hasAccounts && { INSTAFACE_ACCOUNTS: '1' }),
      ...(!isSocial && { INSTAFACE_SOCIAL: '0' }),
    };
    const served = await serveClient(chromium, { nodes: 1, env });
    onTestFinished(() => served.close());
    const [url = ''] = served.cluster.urls;
    const graph = connect([url], { token: await operatorToken(secret) });
    const { batch } = await graph.mutate<{ batch: { ids: [string] } }>(
      'mutation ($ada: BatchOperation!) { batch(input: { operations: [$ada] }) { ids } }',
      { ada: isSocial ? { createUser: { handle: 'ada', name: 'Ada' } } : { createPerson: { handle: 'ada' } } },
    );
    const change = () => graph.mutate(`mutation { ${create(batch.ids[0])} { __typename } }`);
    const { page } = await openPage(served.browser);
    expect(await runExamples(page, url, change)).toEqual(all.filter((name) => !hasAccounts || name !== 'Write'));
    if (!hasAccounts) return;

    await graph.mutate(`mutation { setAccount(name: "ada", password: "${password}") }`);
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await page.locator('dialog [autocomplete~=username]').fill('ada');
    await page.locator('dialog [type=password]').fill(password);
    await Promise.all([page.waitForEvent('load'), page.keyboard.press('Enter')]);
    expect(await runExamples(page, url, change)).toEqual(all);
  });
});
