// Goal: the console works with any types that an app declares, even if they replace users and statuses. Method: a node with such types,
// and Chromium.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { describeWithService } from '#tests/support/services/services.ts';
import { actAs, axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient } from './served-client.ts';

const boundMs = 180_000;
const create = 'mutation ($input: CreateEntityInput!) { createEntity(input: $input) { entity { id } } }';

describeWithService('the client beside types of an app', findChromium(), (chromium: ChromiumService) => {
  it('shows them, and nothing about people if the app has none', async () => {
    const folder = testFolder();
    const schema = join(folder, 'shop.graphql');
    writeFileSync(schema, 'type Product @entity(key: "code") { code: String! } type Order @entity { total: Int }');
    const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0' };
    const served = await serveClient(chromium, { nodes: 1, env });
    onTestFinished(() => served.close());
    const url = served.cluster.urls[0] ?? '';
    await askForData(url, create, { input: { type: 'Product', properties: { code: 'tea-1' } } });

    const { page } = await openPage(served.browser);
    // The browser remembers a person of another cluster.
    await actAs(page, 'VXNlcjox');
    const refused: string[] = [];
    const check = (text: string): void => {
      if (text.includes('"errors"') || text.includes('"type":"error"')) refused.push(text);
    };
    page.on('response', (response) => {
      if (response.url().endsWith('/graphql')) void response.text().then(check, () => undefined);
    });
    page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => check(String(payload))));
    for (const path of ['/u/ada', '/bot', '/cluster']) {
      await page.goto(`${url}${path}`);
      await page.locator('h1').waitFor();
    }
    await page.goto(`${url}/`);
    await page.getByRole('link', { name: 'Order 0' }).click();
    await page.getByText('None yet.').waitFor();
    await page.getByRole('link', { name: 'Product' }).click();
    await page.getByRole('rowheader', { name: 'tea-1' }).waitFor();
    expect(await page.getByText(/people|profile|status|Bot/i).count()).toBe(0);
    expect(await axeViolations(page)).toEqual([]);
    expect(refused).toEqual([]);

    await page.getByRole('link', { name: 'Data', exact: true }).click();
    await page.getByRole('link', { name: 'Query it' }).click();
    await page.locator('.graphiql-query-editor .view-lines').first().waitFor({ timeout: boundMs });
    await page.getByRole('tab', { name: 'Write', exact: true }).click();
    await page.locator('.graphiql-execute-button-primary').click();
    const answer = page.locator('.graphiql-response .view-lines').first();
    await expect.poll(() => answer.innerText(), { timeout: boundMs }).toContain('"commit"');
    expect(await askForData(url, '{ products { totalCount } }')).toEqual({ products: { totalCount: 2 } });
  });

  it('lets a newcomer sign up as a person of the app that `init` writes', async () => {
    const schema = join(import.meta.dirname, '../../docs/starter-app/instaface.graphql');
    const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0', INSTAFACE_ACCOUNTS: '1' };
    const served = await serveClient(chromium, { nodes: 1, env });
    onTestFinished(() => served.close());
    const { page } = await openPage(served.browser);
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
    await page.goto(`${served.cluster.urls[0]}/`);
    await page.getByText('Viewing as visitor').waitFor();
    await click('Sign in');
    await click('Create an account');
    await page.getByLabel('Handle').fill('ada ');
    await page.getByLabel('Password').fill('correct horse battery');
    expect(await axeViolations(page)).toEqual([]);
    await click('Create the account');
    await page.getByText('Viewing as ada').waitFor();
    await click('addNote');
    await page.getByRole('dialog').getByRole('textbox').fill('My first note');
    await click('Run');
    await page.getByRole('link', { name: 'My first note' }).waitFor();
  });

  it('shows no replies if the app declares `replies` as something else', async () => {
    const folder = testFolder();
    const schema = join(folder, 'forum.graphql');
    writeFileSync(schema, 'extend type Status { replies: Int }');
    const served = await serveClient(chromium, { nodes: 1, env: { INSTAFACE_SCHEMA: schema } });
    onTestFinished(() => served.close());
    const url = served.cluster.urls[0] ?? '';
    const post = 'mutation { createStatus(input: { text: "Hello", replies: 3 }) { status { id replies } } }';
    const { createStatus } = await askForData<{ createStatus: { status: { id: string; replies: number } } }>(url, post);
    expect(createStatus.status.replies).toBe(3);

    const { page, troubles } = await openPage(served.browser);
    await page.goto(`${url}/s/${createStatus.status.id}`);
    await page.getByRole('heading', { name: 'Liked by 0 people' }).waitFor();
    await page.getByText('Nobody likes this yet.').waitFor();
    await expect.poll(() => page.locator('.skeleton').count()).toBe(0);
    expect(await page.getByRole('link', { name: 'Reply' }).count()).toBe(0);
    expect(await page.getByRole('heading', { name: 'Replies' }).count()).toBe(0);
    expect(troubles).toEqual([]);
  });
});
