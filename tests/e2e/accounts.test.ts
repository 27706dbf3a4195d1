// Goal: people who are new to a cluster with accounts find each other and can do all that they expect, also while the leader fails. Method: two people in
// two real browsers, at different widths and colours, on different nodes. The test finds each control by its visible text.
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import {
  axeViolations,
  chooseFile,
  findChromium,
  openPage,
  sidewaysOverflow,
  wideContent,
  type ChromiumService,
} from './chromium.ts';
import { serveSuite, untilAllHaveApplied } from './served-client.ts';

const picture = fileURLToPath(new URL('../../web/pictures/person.png', import.meta.url));
const testBoundMs = 360_000;
const password = 'correct horse battery';
const wide = { viewport: { width: 1440, height: 900 }, colorScheme: 'light' as const };
const phone = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' as const };

describeWithService('people with accounts', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, async () => undefined, { env: { INSTAFACE_ACCOUNTS: '1' } });
  const cardOf = (page: Page, text: string) =>
    page.locator('[data-card]').filter({ has: page.locator('.card-text', { hasText: text }) });
  /** Browsers have passkeys for names of hosts alone. */
  const byName = (url = ''): string => url.replace('127.0.0.1', 'localhost');

  const createAccount = async (page: Page, name: string): Promise<void> => {
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('button', { name: 'Create an account' }).click();
    await dialog.getByLabel('Name', { exact: true }).fill(name);
    await dialog.getByLabel('Handle').fill(handleOf(name));
    await dialog.getByLabel('Password').fill(password);
    expect(await axeViolations(page)).toEqual([]);
    await dialog.getByRole('button', { name: 'Create the account' }).click();
    await page.getByRole('link', { name: `Your profile: ${name}` }).waitFor();
  };

  it.each([
    { who: 'Mary Somerville', friend: 'Ada Lovelace', look: wide, other: phone },
    { who: 'Alicia Boole Stott', friend: 'Emmy Noether', look: phone, other: wide },
  ])(
    'makes friends and goes on without the leader, $look.viewport.width pixels wide',
    { timeout: testBoundMs },
    async (people) => {
      const { friend, look, other, who } = people;
      const [home, elsewhere] = await suite.cluster.followers();
      const mine = await openPage(suite.browser, look);
      const theirs = await openPage(suite.browser, other);
      const { page } = mine;
      await Promise.all([page.goto(byName(home?.url)), theirs.page.goto(byName(elsewhere?.url))]);
      await createAccount(theirs.page, friend);
      await createAccount(page, who);

      await page.getByRole('link', { name: `Your profile: ${who}` }).click();
      await page.getByRole('link', { name: 'Edit profile' }).click();
      await chooseFile(page, 'Choose a picture', picture);
      await page.getByRole('button', { name: 'Use this picture' }).click();
      await page.getByRole('button', { name: 'Remove' }).waitFor();
      await page.getByRole('button', { name: 'Save' }).click();
      await page.getByText('Profile saved').waitFor();
      await page.goBack();
      await page.getByRole('button', { name: `Picture of ${who}` }).waitFor();

      // Find a friend, and be accepted.
      await page.getByRole('combobox', { name: 'Search people' }).fill(friend);
      await page
        .getByRole('option', { name: new RegExp(handleOf(friend)) })
        .first()
        .click();
      await page.getByRole('button', { name: 'Add friend' }).click();
      await page.getByRole('button', { name: 'Withdraw request' }).waitFor();
      await theirs.page.getByRole('button', { name: 'Notifications, 1 new' }).click();
      await theirs.page.getByRole('link', { name: `${who} asks to be your friend` }).click();
      await theirs.page.getByRole('button', { name: 'Accept friendship' }).click();
      // A friendship that had ended would have to be accepted again.
      await page.getByRole('button', { name: 'Unfriend', disabled: false }).click();
      await page.getByRole('button', { name: 'Undo' }).click();
      await page.getByRole('button', { name: 'Unfriend', disabled: false }).waitFor();
      expect(await axeViolations(page)).toEqual([]);

      // Post, and be read by the friend.
      await page.getByRole('link', { name: 'Home', exact: true }).click();
      await page.getByLabel(`Post as ${who}`).fill(`Good morning @${handleOf(friend)}`);
      await chooseFile(page, 'Add pictures', picture);
      await page.getByLabel('What picture 1 shows').fill('A person');
      await page.getByRole('button', { name: 'Post', exact: true }).click();
      await cardOf(page, 'Good morning').getByRole('button', { name: 'Delete' }).waitFor();
      await untilAllHaveApplied(suite.cluster);
      await theirs.page.getByRole('link', { name: 'Home', exact: true }).click();
      await theirs.page.getByRole('button', { name: /^Notifications, \d new/ }).click();
      await theirs.page.getByRole('link', { name: new RegExp(`${who} mentioned you`) }).waitFor();
      await theirs.page.keyboard.press('Escape');
      const read = cardOf(theirs.page, `Good morning @${handleOf(friend)}`);
      await read.getByRole('button', { name: 'A person' }).waitFor();
      await read.getByRole('button', { name: 'Like, 0 likes' }).click();
      expect(await read.getByRole('button', { name: 'Delete' }).count()).toBe(0);

      // See the own graph.
      await page.getByRole('link', { name: `Your profile: ${who}` }).click();
      await page.getByRole('link', { name: 'Graph', exact: true }).click();
      await page.getByLabel(`${who} and 1 person nearby`).waitFor();
      expect([await wideContent(page), Math.max(await sidewaysOverflow(page), 0)]).toEqual([[], 0]);

      // The leader dies, and everybody goes on.
      const leader = await suite.cluster.leader();
      for (const { expectDown } of [mine, theirs]) expectDown(leader.url);
      await leader.kill();
      await page.getByRole('link', { name: 'Home', exact: true }).click();
      await page.getByLabel(`Post as ${who}`).fill('Did anything happen?');
      await page.getByRole('button', { name: 'Post', exact: true }).click();
      await cardOf(page, 'Did anything happen?').getByRole('button', { name: 'Delete' }).waitFor();
      await cardOf(theirs.page, 'Did anything happen?')
        .or(theirs.page.getByRole('button', { name: /new status/ }))
        .first()
        .waitFor();
      suite.cluster.start();
      await suite.cluster.waitUntilReady();
      expect(mine.troubles).toEqual([]);
      expect(theirs.troubles).toEqual([]);
      await mine.close();
      await theirs.close();
    },
  );

  it(
    'renews its session, changes the password beside another tab, and signs out everywhere',
    { timeout: testBoundMs },
    async () => {
      const { close, page } = await openPage(suite.browser, wide);
      const home = byName(suite.cluster.urls[0]);
      await page.goto(home);
      await createAccount(page, 'Mary Cartwright');
      const profileIn = (tab: Page) => tab.getByRole('link', { name: 'Your profile: Mary Cartwright' });
      const postIn = async (tab: Page, text: string): Promise<void> => {
        await tab.getByLabel('Post as Mary Cartwright').fill(text);
        await tab.getByRole('button', { name: 'Post', exact: true }).click();
        await cardOf(tab, text).getByRole('button', { name: 'Delete' }).waitFor();
      };
      await page.evaluate(`localStorage['instaface.session'] = JSON.stringify({
      ...JSON.parse(localStorage['instaface.session']), token: 'expired', expiresAt: new Date(0) })`);
      await page.reload();
      await postIn(page, 'After the renewal');

      const other = await page.context().newPage();
      await other.goto(home);
      await profileIn(other).waitFor();
      // Both tabs lose their connections before the answer arrives.
      let closed = 0;
      other.on('websocket', (socket) => socket.on('close', () => closed++));
      await other.reload();
      await postIn(other, 'Before the change');
      await page.route('**/graphql', async (route) => {
        if (route.request().postData()?.includes('changePassword') !== true) return route.continue();
        const before = closed;
        const response = await route.fetch();
        await expect.poll(() => closed, { timeout: 30_000 }).toBeGreaterThan(before);
        return route.fulfill({ response });
      });
      const openAccount = () => page.getByRole('link', { name: 'Settings' }).click();
      await openAccount();
      await page.getByText('Change the password').click();
      await page.getByLabel('Present password').fill(password);
      await page.getByLabel('New password').fill('another long phrase');
      await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Change password' }).click()]);
      await page.getByText('Your password is changed.').waitFor();
      await page.getByRole('link', { name: 'Home', exact: true }).click();
      await postIn(page, 'After the change');
      await postIn(other, 'From the other tab');

      await openAccount();
      await page.route('**/graphql', (route) => route.abort());
      await page.getByRole('button', { name: 'Sign out everywhere' }).click();
      await page.getByRole('alert').getByText('No reply.').waitFor();
      await page.unrouteAll();
      await page.getByRole('button', { name: 'Sign out everywhere' }).click();
      await page.getByText('You are signed out everywhere.').waitFor();
      for (const tab of [page, other]) await tab.getByRole('button', { name: 'Sign in', exact: true }).waitFor();
      await close();
    },
  );

  it('hides statuses and notifications in both directions of a block', { timeout: testBoundMs }, async () => {
    const [ida, bob, cyd] = [
      await openPage(suite.browser, wide),
      await openPage(suite.browser, phone),
      await openPage(suite.browser, wide),
    ];
    const home = byName(suite.cluster.urls[0]);
    const press = (page: Page, name: string) =>
      page.getByRole('button', { name, exact: true, disabled: false }).click();
    const goHome = (page: Page) => page.getByRole('link', { name: 'Home', exact: true }).click();
    const post = async (page: Page, text: string, action = 'Post'): Promise<void> => {
      await page.getByLabel(`${action} as`).fill(text);
      await press(page, action);
      await cardOf(page, text).getByRole('button', { name: 'Delete' }).waitFor();
    };
    for (const [name, { page }] of Object.entries({ Ida: ida, Bob: bob, Cyd: cyd })) {
      await page.goto(home);
      await createAccount(page, name);
      await post(page, `I am ${name}`);
    }
    await cardOf(bob.page, 'I am Ida').getByRole('button', { name: 'Like, 0 likes' }).click();
    await cardOf(bob.page, 'I am Ida').getByRole('link', { name: 'I am Ida' }).click();
    await post(bob.page, 'Bob answers', 'Reply');
    await cardOf(cyd.page, 'I am Bob').getByRole('link', { name: 'I am Bob' }).click();
    await post(cyd.page, 'Cyd answers', 'Reply');
    await ida.page.getByRole('button', { name: 'Notifications, 2 new' }).waitFor();
    await ida.page.reload();
    await cardOf(ida.page, 'Cyd answers').getByRole('link', { name: 'to Bob' }).waitFor();

    await cardOf(ida.page, 'I am Bob').getByRole('link', { name: 'Bob', exact: true }).click();
    await cardOf(ida.page, 'I am Bob').waitFor();
    await press(ida.page, 'Block');
    await ida.page.getByText('neither of you sees the other’s statuses').waitFor();
    await cardOf(ida.page, 'I am Bob').waitFor({ state: 'detached' });
    await cardOf(ida.page, 'I am Ida').getByRole('link', { name: 'Reply', exact: true }).waitFor();
    await bob.page.getByRole('heading', { name: 'Status not found' }).waitFor();
    expect(await axeViolations(ida.page)).toEqual([]);

    await goHome(bob.page);
    await post(bob.page, '@ida still here');
    expect(await cardOf(bob.page, 'I am Ida').count()).toBe(0);
    await goHome(cyd.page);
    await post(cyd.page, '@ida good morning');
    await goHome(ida.page);
    await cardOf(ida.page, '@ida good morning').waitFor();
    await ida.page.getByRole('button', { name: 'Notifications, 1 new' }).click();
    await expect
      .poll(() => ida.page.locator('.notification').allTextContents())
      .toEqual([expect.stringContaining('Cyd mentioned you')]);
    await ida.page.keyboard.press('Escape');
    // The reply to a hidden status stays, without its link.
    await cardOf(ida.page, 'Cyd answers').waitFor();
    await expect.poll(() => ida.page.locator('[data-card]').filter({ hasText: 'Bob' }).count()).toBe(0);

    await ida.page.goBack();
    await press(ida.page, 'Unblock');
    await cardOf(ida.page, '@ida still here').waitFor();
    await cardOf(ida.page, 'I am Ida').getByRole('link', { name: '1 reply' }).waitFor();
    expect([ida, bob, cyd].flatMap(({ troubles }) => troubles)).toEqual([]);
    for (const { close } of [ida, bob, cyd]) await close();
  });

  it('signs in with a passkey that the account has added', { timeout: testBoundMs }, async () => {
    const { close, page } = await openPage(suite.browser, wide);
    const device = await page.context().newCDPSession(page);
    await device.send('WebAuthn.enable');
    const options = {
      protocol: 'ctap2',
      transport: 'internal',
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
    } as const;
    await device.send('WebAuthn.addVirtualAuthenticator', { options });
    await page.goto(byName(suite.cluster.urls[0]));
    await createAccount(page, 'Sophie Germain');
    const dialog = page.getByRole('dialog');
    const openAccount = () => page.getByRole('link', { name: 'Settings' }).click();
    await openAccount();
    await page.getByText('Passkeys', { exact: true }).click();
    await page.getByLabel('Your password').fill(password);
    await page.getByRole('button', { name: 'Add a passkey' }).click();
    await page.getByText('You can sign in with your passkey now.').waitFor();
    await openAccount();
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Sign out', exact: true }).click()]);
    // Any node signs people in.
    await page.goto(byName(suite.cluster.urls[1]));
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await dialog.getByRole('button', { name: 'Sign in with a passkey' }).click();
    await page.getByRole('link', { name: 'Your profile: Sophie Germain' }).waitFor();
    await openAccount();
    await page.getByText('Delete your account').click();
    await page.getByRole('button', { name: 'Delete with a passkey' }).click();
    await page.getByText('Your account is deleted.').waitFor();
    await page.getByRole('button', { name: 'Sign in', exact: true }).waitFor();
    await close();
  });
});

function handleOf(name: string): string {
  return name.toLowerCase().replaceAll(' ', '.');
}
