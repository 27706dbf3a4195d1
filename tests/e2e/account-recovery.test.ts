// Goal: a person gets into their account without their password, and no secret is stored on the way. Method: a real browser at three nodes with gateway
// threads. The app's function writes the links to a file, after it has failed once with the link in its error.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { serveProvider } from '#server/modules/accounts/testing/provider.ts';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient, startBoundMs } from './served-client.ts';

const [password, next] = ['correct horse battery', 'another long phrase'];
const functions = `
  import { appendFileSync } from 'node:fs';
  const tried = new Set();
  export async function sendAccountLink({ link }, { key }) {
    if (!tried.has(key) && tried.add(key)) throw new Error('cannot send ' + link);
    appendFileSync(new URL('links', import.meta.url), link + ' ');
  }`;

describeWithService('a person without their password', findChromium(), (chromium: ChromiumService) => {
  it('gets back into their account', { timeout: 360_000 }, async () => {
    const folder = testFolder();
    writeFileSync(join(folder, 'functions.mjs'), functions);
    const { openId, register } = await serveProvider();
    writeFileSync(join(folder, 'secret'), openId.secret);
    const second = await serveProvider();
    const env = {
      ...second.variables('SECOND'),
      INSTAFACE_OIDC_ISSUER: openId.issuer,
      INSTAFACE_OIDC_CLIENT_ID: openId.clientId,
      INSTAFACE_OIDC_SECRET_FILE: join(folder, 'secret'),
      INSTAFACE_ACCOUNTS: '1',
      INSTAFACE_GATEWAY_THREADS: '1',
      INSTAFACE_FUNCTIONS: join(folder, 'functions.mjs'),
    };
    const served = await serveClient(chromium, { env });
    onTestFinished(() => served.close());
    const { browser, cluster } = served;
    const [home = '', other = ''] = (await cluster.followers()).map(({ url }) => url);
    const { page } = await openPage(browser, { viewport: { width: 390, height: 844 }, colorScheme: 'light' });
    const forms = page.locator('body > main, dialog, body:not(:has(dialog)) section[aria-label=Account]');
    const send = async (name: string, fields: Readonly<Record<string, string>> = {}): Promise<void> => {
      for (const [label, text] of Object.entries(fields))
        await forms.getByLabel(label, { exact: true }).filter({ visible: true }).fill(text);
      expect(await forms.filter({ hasText: name }).evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0);
      await forms.getByRole('button', { name, exact: true }).click();
    };
    const openSignIn = () => page.getByRole('button', { name: 'Sign in', exact: true }).click();
    const openAccount = async (name: string): Promise<void> => {
      await page.getByRole('link', { name: `Your profile: ${name}` }).waitFor();
      await page.getByRole('link', { name: 'Settings' }).click();
    };
    const mailed = async (nth: number): Promise<string> => {
      const read = (): string => readFileSync(join(folder, 'links'), 'utf8').split(' ')[nth] ?? '';
      await expect.poll(read, { timeout: 30_000 }).toContain(home);
      return read();
    };

    await page.goto(home);
    await openSignIn();
    await send('Create an account');
    const email = 'ada@example.org';
    await send('Create the account', {
      Name: 'Ada',
      Handle: 'ada',
      'Email address (optional)': email,
      Password: password,
    });
    await openAccount('Ada');
    // At another node, she has not signed in yet.
    await page.goto((await mailed(0)).replace(home, other));
    await send('Confirm', { Password: password });
    await send('Continue');
    await openAccount('Ada');
    await forms.getByText('Set your email address').click();
    await forms.getByText(`Your address is ${email}.`).waitFor();
    expect(await axeViolations(page)).toEqual([]);
    await send('Send me a link', { 'New address': 'lovelace@example.org', Password: password });
    await page.goto(await mailed(1));
    await send('Confirm');
    await page.getByText('Your address is confirmed').waitFor();

    await page.goto(home);
    await openAccount('Ada');
    register(`${home}/`);
    const withProvider = `Sign in with ${new URL(openId.issuer).host}`;
    await forms.getByText(withProvider).click();
    await send('Connect', { Password: password });
    // If this fails, it shows what the page says instead.
    await expect.poll(() => page.locator('body').innerText(), { timeout: 60_000 }).toContain('account is connected.');
    await openAccount('Ada');
    await send('Sign out');
    await openSignIn();
    await send(withProvider);
    await openAccount('Ada');
    await send('Sign out');
    await openSignIn();
    await send('Reset your password');
    await send('Send me a link', { 'Handle or email address': 'lovelace@example.org' });
    const link = await mailed(2);
    const leader = await cluster.leader();
    await leader.kill();
    // The form gives up after ten seconds.
    await cluster.leader(startBoundMs);
    await page.goto('about:blank');
    await page.goto(link);
    await send('Set the password', { 'New password': next });
    await send('Continue');
    await openAccount('Ada');
    expect(page.url()).not.toContain('#');
    await page.goto(link.replace(home, other));
    await forms.getByText('This link no longer works').waitFor();

    // The reset has removed the identity, and the same address does not bring it back.
    await page.goto(home);
    await openAccount('Ada');
    await send('Sign out');
    await openSignIn();
    await send(withProvider);
    await send('Create the account', { Name: 'Augusta', Handle: 'augusta' });
    await openAccount('Augusta');
    // She has no password, so her first provider confirms the second one, a new address and her deletion.
    second.register(`${home}/open-id/via/second/${home.replace('://', '/')}/`);
    await forms.getByText('Sign in with Second').click();
    await send(withProvider.replace('Sign in', 'Confirm'));
    await page.getByText('Your account is connected.').waitFor();
    await openAccount('Augusta');
    await send('Sign out');
    await openSignIn();
    await send('Sign in with Second');
    await openAccount('Augusta');
    await forms.getByText('Sign in with Second (connected)').waitFor();
    await forms.getByText('Set your email address').click();
    await send(withProvider.replace('Sign in', 'Confirm'), { 'New address': 'augusta@example.org' });
    await page.getByText('on its way to augusta@example.org').waitFor();
    await openAccount('Augusta');
    await page.getByText('Delete your account').click();
    await page.getByRole('button', { name: withProvider.replace('Sign in', 'Delete') }).click();
    await page.getByRole('button', { name: 'Sign in', exact: true }).waitFor();
    expect(await connect([home]).query('{ user(handle: "augusta") { id } }')).toEqual({ user: null });

    const stored = readdirSync(dirname(leader.folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name, parentPath }) => readFileSync(join(parentPath, name)));
    const [harmless, secrets] = [
      ['ada@example.org', 'cannot send'],
      [openId.secret, password, next, link.slice(-64), (await mailed(0)).slice(-64)],
    ];
    expect([...harmless, ...secrets].filter((text) => stored.some((file) => file.includes(text)))).toEqual(harmless);
  });
});
