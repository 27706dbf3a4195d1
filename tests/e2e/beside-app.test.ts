// Goal: beside an app's pages, the console is under /_/ and only for operators. Method: Chromium at a graph of `start()`.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { updateClient } from '#server/command-line/start/prepare-folder.ts';
import { start } from '#server/embedded/start.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, launch, openPage, type ChromiumService } from './chromium.ts';
import { startBoundMs } from './served-client.ts';

const password = 'correct horse battery';
const schema = `type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String! }`;
const functions = `import { writeFileSync } from 'node:fs';
  export const sendAccountLink = async ({ link }) => writeFileSync(new URL('link', import.meta.url), link);`;

describeWithService('the console beside an app', findChromium(), (chromium: ChromiumService) => {
  it('connects again if its first WebSockets fail', { timeout: startBoundMs }, async () => {
    updateClient();
    const pages = testFolder();
    writeFileSync(join(pages, 'index.html'), '');
    await using graph = await start({ schema, pages, memory: true, accounts: true, social: false, port: 0 });
    const browser = await launch(chromium);
    onTestFinished(() => browser.close());
    const { page } = await openPage(browser);
    let isDown = true;
    await page.routeWebSocket(/graphql/, (socket) => (isDown ? socket.close() : socket.connectToServer()));
    await page.goto(`${graph.url}/_/`);
    await page.getByText('No node answers yet').waitFor();
    isDown = false;
    await page.getByText('This page is for operators.').waitFor();
    expect(await page.getByLabel('Password').count()).toBe(1);
  });

  it('lets only operators in, and leaves the session of the app alone', { timeout: startBoundMs }, async () => {
    updateClient();
    const [pages, app] = [testFolder(), testFolder()];
    writeFileSync(join(app, 'functions.mjs'), functions);
    writeFileSync(join(pages, 'index.html'), `<script>localStorage['instaface.session'] = 'of the app'</script>`);
    const { register, variables } = await serveProvider();
    const env = {
      ...variables('OWN'),
      INSTAFACE_SIGN_IN_BY_LINK: 'existing',
      INSTAFACE_FUNCTIONS: join(app, 'functions.mjs'),
    };
    await using graph = await start({ schema, pages, env, memory: true, accounts: true, social: false, port: 0 });
    register(`${graph.url}/open-id/via/own/${graph.url.replace('://', '/')}/_/`);
    for (const name of ['ada', 'bob'])
      await graph.mutate(`mutation { createPerson(input: { handle: "${name}" }) { person { id } }
        setAccount(name: "${name}", email: "${name}@app.example", password: "${password}", operates: ${name === 'ada'}) }`);
    const browser = await launch(chromium);
    onTestFinished(() => browser.close());
    const { page, troubles } = await openPage(browser);
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const showsOnly = async (text: string): Promise<void> => {
      await page.getByText(text).waitFor();
      expect(await page.locator('a, nav, table').count()).toBe(0);
      expect(await axeViolations(page)).toEqual([]);
    };

    await page.goto(graph.url);
    await page.goto(`${graph.url}/graphql`);
    await showsOnly('This page is for operators.');
    expect(page.url()).toBe(`${graph.url}/_/playground`);
    await click('Sign in with Own');
    await showsOnly('You have no account here.');
    await click('Back');

    await page.goto(`${graph.url}/_/data/Person`);
    await page.getByLabel('email address').fill('bob');
    await page.getByLabel('Password').fill(password);
    await click('Sign in');
    await showsOnly('bob is not an operator.');
    await click('Sign out');
    await click('Use a mailed link');
    await page.getByLabel('Email address').fill('ada@app.example');
    await click('Send me a link');
    await page.getByText('a link is on its way').first().waitFor();
    await page.goto(await waitFor('the link', () => readFileSync(join(app, 'link'), 'utf8') || null, 60_000));
    await page.getByRole('button', { name: /^Sign in/ }).click();
    await page.getByRole('link', { name: 'bob' }).first().click();
    await page.waitForURL(`${graph.url}/_/data/Person/*`);
    await click('Viewing as operator');
    await page.getByRole('dialog').getByRole('combobox').fill('bob');
    await page.getByRole('option', { name: 'bob' }).click();
    await click('Viewing as bob');
    await Promise.all([page.waitForEvent('load'), click('View as operator again')]);
    await page.getByRole('link', { name: 'Playground' }).click();
    await page.locator('.graphiql-query-editor .view-lines').first().waitFor();
    await page.locator('.graphiql-execute-button-primary').click();
    await page.locator('.graphiql-response').getByText('"data"').waitFor();
    expect(await page.evaluate(`localStorage['instaface.session']`)).toBe('of the app');
    expect(await page.evaluate('JSON.stringify(localStorage)')).not.toContain('renewal');
    expect(troubles).toEqual([]);

    await graph.mutate('mutation { setAccount(name: "ada", operates: false) }');
    await page.getByText('This page is for operators.').waitFor();
  });
});
