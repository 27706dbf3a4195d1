// Goal: everything can be done without seeing the page and without a mouse. Method: real keys; the focus and the results are read only from
// roles and names, as a screen reader does.
import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { actAs, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

const electionBoundMs = 30_000;
const tabsMax = 120;

type Role = Parameters<Page['getByRole']>[0];

/** Presses Tab until the element with this role and name has the focus. */
async function tabTo(page: Page, role: Role, name: string | RegExp): Promise<void> {
  const wanted = page.getByRole(role, { name });
  await wanted.first().waitFor();
  const focused = wanted.and(page.locator(':focus'));
  for (let tabs = 0; tabs < tabsMax; tabs += 1) {
    await page.keyboard.press('Tab');
    if ((await focused.count()) > 0) return;
  }
  throw new Error(`the Tab key does not lead to the ${role} ${name}`);
}

async function open(page: Page, role: Role, name: string | RegExp): Promise<void> {
  await tabTo(page, role, name);
  await page.keyboard.press('Enter');
}

describeWithService('the keyboard alone', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  it('goes on in the page after a profile was chosen', async () => {
    const { page, close } = await openPage(suite.browser);
    await page.goto(suite.cluster.urls[0] ?? '');
    await open(page, 'button', /^Choose a profile to post/);
    await page.getByLabel('Find a profile').and(page.locator(':focus')).waitFor();
    await page.keyboard.type('grace');
    await page.getByRole('option', { name: /Grace Hopper/ }).waitFor();
    await page.keyboard.press('Enter');
    // The button that opened the dialog is gone.
    await page.locator('main:focus').waitFor();
    await close();
  });

  it('finds a friend of a friend, and likes what they wrote', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    const me = suite.graph.people[5];
    await actAs(page, me?.id);
    await page.goto(suite.cluster.urls[0] ?? '');
    await tabTo(page, 'combobox', 'Search people');
    await page.keyboard.type('grace');
    await page.getByRole('option', { name: /Grace Hopper/ }).waitFor();
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Grace Hopper', level: 1 }).waitFor();
    await open(page, 'link', /^Friends/);
    await open(page, 'link', /^Ada Lovelace/);
    await page.getByRole('heading', { name: 'Ada Lovelace', level: 1 }).waitFor();
    // The link is gone with its page.
    await page.locator('main:focus').waitFor();
    await open(page, 'link', /^Friends/);
    await open(page, 'link', /^Barbara Liskov/);
    await page.getByRole('heading', { name: 'Barbara Liskov', level: 1 }).waitFor();

    await open(page, 'link', 'Status 14 of Barbara Liskov');
    await page.getByRole('heading', { name: 'Status 14 of Barbara Liskov', level: 1 }).waitFor();
    await tabTo(page, 'button', 'Like, 1 like');
    await page.keyboard.press('Space');
    const announced = page.getByRole('status');
    await waitFor('the like to be committed', async () => {
      // An election may happen in between. The page then offers to retry the like.
      const again = announced.getByRole('button', { name: 'Retry' });
      if ((await again.count()) > 0) await again.first().press('Enter');
      return (await announced.filter({ hasText: /Liked committed/ }).count()) > 0;
    });
    await page.getByRole('button', { name: 'Like, 2 likes', pressed: true }).and(page.locator(':focus')).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it.each([
    { width: 1440, height: 900 },
    { width: 390, height: 844 },
  ])('finds all of a dialog, and itself where it was afterwards, $width pixels wide', async (viewport) => {
    const { page, troubles, close } = await openPage(suite.browser, { viewport });
    await page.goto(suite.cluster.urls[0] ?? '');
    await page.locator('[data-card]').first().waitFor();
    const dialog = page.getByRole('dialog');
    const isWhole = async (last: Locator): Promise<void> => {
      await last.scrollIntoViewIfNeeded();
      const [inner, outer] = [await last.boundingBox(), await dialog.boundingBox()];
      if (inner === null || outer === null) throw new Error('nothing is shown');
      expect(inner.y + inner.height).toBeLessThan(outer.y + outer.height);
      expect(await dialog.evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0);
    };
    await page.keyboard.press('?');
    await isWhole(dialog.getByLabel('Enable single-key shortcuts'));
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    // Nothing had the focus before the dialog, so the page gets it.
    await page.locator('main:focus').waitFor();
    await page.getByRole('link', { name: 'Skip to content' }).focus();

    await open(page, 'button', 'Choose a profile');
    await page.getByRole('combobox', { name: 'Find a profile' }).and(page.locator(':focus')).waitFor();
    // Anyone may be suggested.
    await dialog.getByRole('button', { name: /@/ }).first().waitFor();
    await isWhole(dialog.getByRole('button', { name: 'Create profile' }));
    await page.keyboard.type('grace');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Your profile: Grace Hopper' }).waitFor();
    await page.getByRole('button', { name: 'Switch profile' }).and(page.locator(':focus')).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it('leaves Enter to an input method while a word is composed', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    const me = suite.graph.people[5];
    await actAs(page, me?.id);
    await page.goto(`${suite.cluster.urls[0]}/u/${me?.id}?view=props`);
    const keyboard = await page.context().newCDPSession(page);
    const compose = async (text: string): Promise<void> => {
      await keyboard.send('Input.imeSetComposition', {
        text,
        selectionStart: text.length,
        selectionEnd: text.length,
      });
      await page.keyboard.press('Enter');
    };
    const editor = page.getByRole('form', { name: 'field' });
    await page.getByRole('button', { name: 'Change field' }).press('Enter');
    await editor.waitFor();
    await page.keyboard.press('Control+A');
    await compose('ネット');
    await keyboard.send('Input.insertText', { text: 'ネットワーク' });
    await page.keyboard.press('Enter');
    await page.getByText(/Changed field committed #\d+/).waitFor();
    await page.locator('.properties').getByText('ネットワーク', { exact: true }).waitFor();

    for (const [key, box] of [
      ['/', 'Search people'],
      ['Control+k', 'Find people and commands'],
    ] as const) {
      await page.keyboard.press(key);
      const search = page.getByRole('combobox', { name: box });
      await search.and(page.locator(':focus')).waitFor();
      await compose('grace');
      await page.getByRole('option', { name: /Grace Hopper/, selected: true }).waitFor();
      expect(await search.inputValue()).toBe('grace');
      expect(new URL(page.url()).pathname).toBe(`/u/${me?.id}`);
      await keyboard.send('Input.insertText', { text: 'grace' });
      for (const escape of ['Escape', 'Escape']) await page.keyboard.press(escape);
    }
    expect(troubles).toEqual([]);
    await close();
  });

  it('unplugs the leader, learns who leads now, and plugs it in again', async () => {
    // The page is opened at a node that stays plugged in.
    const [follower] = await suite.cluster.followers();
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(follower?.url ?? '');
    await open(page, 'link', 'Cluster');
    const announced = page.getByRole('status').filter({ hasText: /n\d is the leader; / });
    const announcedLeader = async (): Promise<string> =>
      /(n\d) is the leader; /.exec(await announced.innerText())?.[1] ?? '';
    let old = await announcedLeader();
    if (old === follower?.options.id) {
      // This node was elected in the meantime, so the test uses another one.
      await page.goto(`${suite.cluster.nodes.find((node) => node !== follower)?.url}/cluster`);
      old = await announcedLeader();
    }
    await tabTo(page, 'switch', `${old} plugged in`);
    await page.keyboard.press('Space');
    await page.getByRole('switch', { name: `${old} plugged in`, checked: false }).waitFor();
    const isAway = new RegExp(`Still working without ${old}`);
    await announced.filter({ hasText: isAway }).waitFor({ timeout: electionBoundMs });
    await expect.poll(announcedLeader).not.toBe(old);

    await page.keyboard.press('Space');
    await announced
      .filter({ hasText: /is the leader; 2 of 2 followers connected/ })
      .waitFor({ timeout: electionBoundMs });
    expect(troubles).toEqual([]);
    await close();
  });
});
