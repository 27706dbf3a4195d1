// Goal: a dialog never discards what a reader writes in it by mistake. Method: mouse and keyboard, as readers use them.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { actAs, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

/** A point beside every dialog. */
const outside = { x: 20, y: 300 };

describeWithService('dialogs', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  const openEditor = async () => {
    const watched = await openPage(suite.browser);
    const me = suite.graph.people[0];
    await actAs(watched.page, me?.id);
    await watched.page.goto(`${suite.cluster.urls[0]}/u/${me?.id}`);
    await watched.page.getByRole('button', { name: 'Edit' }).first().click();
    await watched.page.getByLabel('Text of the status').waitFor();
    return watched;
  };

  const clickOutside = (page: Page) => page.mouse.click(outside.x, outside.y);

  it('stay open when a selection of text ends outside, or a click misses a changed form', async () => {
    const { page, troubles, close } = await openEditor();
    const dialog = page.getByRole('dialog');
    const text = dialog.getByLabel('Text of the status');
    await text.and(page.locator(':focus')).waitFor();
    const box = await text.boundingBox();
    if (box === null) throw new Error('the field is not shown');
    await page.mouse.move(box.x + box.width - 10, box.y + 15);
    await page.mouse.down();
    await page.mouse.move(outside.x, box.y + 15, { steps: 4 });
    await page.mouse.up();
    await page.keyboard.type('Ada King');
    expect(await text.inputValue()).toBe('Ada King');
    await clickOutside(page);
    // A dialog that closes is gone with the next frame.
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    expect(await text.inputValue()).toBe('Ada King');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });

    await page.getByRole('button', { name: 'Edit' }).first().click();
    await dialog.waitFor();
    await clickOutside(page);
    await dialog.waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
  });

  it('keep what was typed, however they are closed', async () => {
    const { page, troubles, close } = await openEditor();
    const dialog = page.getByRole('dialog');
    const text = dialog.getByLabel('Text of the status');
    const edit = page.getByRole('button', { name: 'Edit' }).first();
    const profile = page.url();
    const saved = await text.inputValue();
    await text.fill('Half a thought');
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
    await edit.click();
    await dialog.getByText('You have not saved this yet.').waitFor();
    expect(await text.inputValue()).toBe('Half a thought');

    await dialog.getByRole('button', { name: 'Discard' }).click();
    expect(await text.inputValue()).toBe(saved);
    await dialog.getByRole('button', { name: 'Undo' }).click();
    expect(await text.inputValue()).toBe('Half a thought');
    await text.fill('A whole thought');
    await dialog.getByRole('button', { name: 'Close' }).click();

    // Back leaves the page of the dialog.
    await page.getByRole('link', { name: 'Home' }).click();
    await page.getByRole('link', { name: /^Your profile/ }).click();
    await edit.click();
    await text.waitFor();
    await page.goBack();
    await dialog.waitFor({ state: 'detached' });
    await page.goto(profile);
    await edit.click();
    expect(await text.inputValue()).toBe('A whole thought');
    await dialog.getByRole('button', { name: 'Save' }).click();
    await page.getByText(/Changed the status committed/).waitFor();
    await edit.click();
    await text.waitFor();
    expect(await dialog.getByText('You have not saved this yet.').count()).toBe(0);
    expect(troubles).toEqual([]);
    await close();
  });

  it('go on with a newer version when somebody else has changed the status', async () => {
    const { page, close } = await openEditor();
    const dialog = page.getByRole('dialog');
    const text = dialog.getByLabel('Text of the status');
    const status = suite.graph.statuses[0];
    await page.goto(`${suite.cluster.urls[0]}/s/${status}`);
    await page.getByRole('button', { name: 'Edit' }).first().click();
    await text.fill('By me');
    const change = `mutation { updateStatus(input: { id: "${status}", properties: { text: "By another" } }) { commit { index } } }`;
    await askForData(String(suite.cluster.urls[1]), change);
    await dialog.getByRole('button', { name: 'Save' }).click();
    await dialog.getByText(/changed in the meantime/).waitFor();
    await dialog.getByText(/it was changed elsewhere since/).waitFor();
    expect(await text.inputValue()).toBe('By me');
    await text.press('Control+Enter');
    await page.getByText(/Changed the status committed/).waitFor();
    await page.getByRole('main').getByText('By me').first().waitFor();

    await page.getByRole('button', { name: 'Edit' }).first().click();
    await text.fill('Long thoughts');
    const remove = `mutation { deleteStatus(input: { id: "${status}" }) { commit { index } } }`;
    await askForData(String(suite.cluster.urls[1]), remove);
    await page.getByRole('heading', { name: 'Status not found', includeHidden: true }).waitFor();
    await dialog.getByRole('button', { name: 'Save' }).click();
    await dialog.getByRole('alert').waitFor();
    expect(await text.inputValue()).toBe('Long thoughts');
    await close();
  });

  it('create and delete once, also if the first answers are lost', async () => {
    const { page, close } = await openPage(suite.browser);
    let lost = 0;
    /** Every node carries the mutation out, but its answer does not arrive. */
    const loseAnswersTo = async (mutation: string): Promise<void> => {
      lost = 0;
      await page.route('**/graphql', async (route) => {
        const isMeant = route.request().postData()?.includes(mutation) === true;
        if (!isMeant || lost === suite.cluster.urls.length) return route.fallback();
        lost += 1;
        await route.fetch();
        return route.abort();
      });
    };
    const dialog = page.getByRole('dialog');
    await page.goto(`${suite.cluster.urls[0]}/?monitor=ring`);
    // Only then does the page know all nodes.
    await page.getByText(/is the leader; 2 of 2 followers connected/).waitFor();
    await loseAnswersTo('createUser(');
    await page.getByRole('button', { name: /^Choose a profile to/ }).click();
    await dialog.getByLabel('Name', { exact: true }).fill('Joan Clarke');
    await dialog.getByRole('button', { name: 'Create profile' }).click();
    // The browser says there that it is missing.
    await dialog.getByLabel('Handle', { exact: true }).and(page.locator(':focus:invalid')).waitFor();
    await dialog.getByLabel('Handle', { exact: true }).fill('joan');
    await dialog.getByRole('button', { name: 'Create profile' }).click();
    await page.getByRole('link', { name: 'Your profile: Joan Clarke' }).click();
    expect(lost).toBe(suite.cluster.urls.length);

    await loseAnswersTo('deleteUser(');
    await page.getByRole('link', { name: 'Edit profile' }).click();
    await page.getByText('Delete your profile').click();
    await page.getByRole('button', { name: 'Delete my profile' }).click();
    await page.getByText(/Profile deleted committed/).waitFor();
    expect(lost).toBe(suite.cluster.urls.length);
    await close();
  });
});
