// Goal: a newcomer finds a friend, talks, and leaves. Method: one walk in a real browser, in which each new screen is
// checked in every look. The other person acts through the API.
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import type { Page } from 'playwright-core';
import { connect, sessionFields } from '#server/client/client.ts';
import { describeWithService } from '../support/services/services.ts';
import { chooseFile, findChromium, holdOperation, openPage, type ChromiumService } from './chromium.ts';
import { checkEveryLook } from './every-look.ts';
import { serveSuite, startBoundMs } from './served-client.ts';

const picture = fileURLToPath(new URL('../../web/pictures/person.png', import.meta.url));
const password = 'correct horse battery';
const question = 'Shall we meet at the harbour?';

async function writeBob(url: string) {
  const bob = connect([url]);
  await bob.signInWith(
    `mutation { signUp(input: { handle: "bob", name: "Bob Marsh" }, password: "${password}") { ${sessionFields} } }`,
    {},
  );
  await bob.mutate(
    `mutation { postStatus(input: { author: "${bob.session?.person?.id}", text: "${question}" }) { __typename } }`,
  );
  return bob;
}

describeWithService('a newcomer', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeBob, { nodes: 1, env: { INSTAFACE_ACCOUNTS: '1' } });
  let page: Page;
  const press = (name: string) => page.getByRole('button', { name, exact: true, disabled: false }).click();
  const follow = (name: string) => page.getByRole('link', { name, exact: true }).click();
  const cardOf = (text: string) => page.getByRole('article', { name: text });
  const expectFocus = (tag: string) =>
    expect.poll(() => page.evaluate('document.activeElement.localName'), { timeout: 10_000 }).toBe(tag);
  const signUp = async (): Promise<void> => {
    await press('Sign in');
    await press('Create an account');
    for (const [label, text] of Object.entries({ Name: 'Ada King', Handle: 'a da', Password: password }))
      await page.getByLabel(label, { exact: true }).fill(text);
    await press('Create the account');
    await page.getByText('A handle cannot contain spaces').waitFor();
    await page.getByLabel('Handle').fill('ada');
    await press('Create the account');
    await page.getByRole('link', { name: 'Your profile: Ada' }).waitFor();
  };
  beforeAll(async () => {
    ({ page } = await openPage(suite.browser));
    await page.goto(`${suite.cluster.urls[0]}/`);
    await signUp();
  }, startBoundMs);

  it('gets people to befriend, and accepts a request from its notification', async () => {
    await page.getByRole('region', { name: 'People to befriend' }).getByRole('button', { name: 'Add' }).waitFor();
    await checkEveryLook(page);
    const bob = suite.graph;
    const { user } = await bob.query<{ user: { id: string } }>('{ user(handle: "ada") { id } }');
    await bob.mutate(
      `mutation { befriend(input: { user: "${bob.session?.person?.id}", friend: "${user.id}" }) { changed } }`,
    );
    await press('Notifications, 1 new');
    await checkEveryLook(page);
    await page.getByRole('group', { name: 'Notifications' }).getByRole('button', { name: 'Accept' }).click();
    await page.getByText('Friends with Bob').waitFor();
    await page.keyboard.press('Escape');
  });

  it('replies with a mention and a picture, and sees no engine', async () => {
    // The status opens while its like is under way.
    const like = await holdOperation(page, 'LikeStatus', 'request');
    await press('Like, 0 likes');
    await follow('Reply');
    await expectFocus('textarea');
    await like.held;
    like.release();
    await page.unrouteAll({ behavior: 'wait' });
    await page.keyboard.type('Yes @bo');
    await page.getByRole('option', { name: 'Bob', selected: true }).waitFor();
    await checkEveryLook(page);
    await page.keyboard.press('Enter');
    await page.keyboard.type('at eight');
    await chooseFile(page, 'Add pictures', picture);
    await page.getByLabel('What picture 1 shows').waitFor();
    await press('Reply');
    await cardOf('Yes @bob at eight').getByRole('link', { name: 'at eight' }).click();
    await page.getByRole('link', { name: `to Bob Marsh: ` }).getByText(question).waitFor();
    expect(await page.getByText('edited').count()).toBe(0);
    await press('Edit');
    await page.getByLabel('Text of the status').fill('Yes, at nine');
    await press('Save');
    await page.getByText('edited').waitFor();
    expect(await page.locator('body').innerText()).not.toMatch(/pictureTexts|committed|cache hit|at #/);
    await checkEveryLook(page);

    const address = page.url();
    for (const close of [() => page.goBack(), () => page.keyboard.press('Escape')]) {
      await press('Picture');
      await page.getByRole('dialog').waitFor();
      await close();
      await page.locator('dialog').waitFor({ state: 'detached' });
      await expectFocus('button');
      expect(page.url()).toBe(address);
    }
    await page.goBack();
    await page.getByRole('heading', { name: question }).waitFor();
    await follow('Home');
    await cardOf('at nine').getByRole('link', { name: question }).waitFor();
    await press('Delete');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await expectFocus('li');
    await press('Undo');
    await expectFocus('main');
  });

  it('crops her picture, which the graph then shows', async () => {
    await follow('Settings');
    const halves: string = await page.evaluate(`{
      const context = document.createElement('canvas').getContext('2d');
      context.fillStyle = 'lime';
      context.fillRect(150, 0, 150, 150);
      context.canvas.toDataURL().split(',')[1] }`);
    const file = { name: 'halves.png', mimeType: 'image/png', buffer: Buffer.from(halves, 'base64') };
    await page.locator('.picture-input input').setInputFiles(file);
    await page.getByLabel('Left to right').fill('1');
    await checkEveryLook(page);
    await press('Use this picture');
    await page.getByRole('button', { name: 'Remove' }).waitFor();
    await press('Save');
    await page.getByText('Profile saved').waitFor();
    await follow('Home');
    // Left of the middle, the picture is green only if it was cropped.
    const green = `{ const canvas = document.querySelectorAll('.ego-canvas canvas')[1];
      canvas?.getContext('2d').getImageData(canvas.width / 2 - 8, canvas.height / 2, 1, 1).data.join() }`;
    await expect.poll(() => page.evaluate(green), { timeout: 30_000 }).toMatch(/^\d,25\d,\d,255$/);
    await checkEveryLook(page);
  });

  it('mutes and blocks, and takes both back in her settings', async () => {
    await page.goto(`${suite.cluster.urls[0]}/@bob`);
    await press('Mute');
    await page.getByRole('button', { name: 'Unmute' }).waitFor();
    expect(await page.getByRole('link', { name: 'Muted' }).count()).toBe(0);
    await follow('Home');
    await cardOf('at nine').waitFor();
    expect(await cardOf(question).count()).toBe(0);
    await page.goBack();
    await press('Block');
    await page.getByRole('button', { name: 'Unblock', disabled: false }).waitFor();
    await follow('Settings');
    await page.getByText('Delete your account').click();
    await page.getByRole('button', { name: 'Unblock' }).waitFor();
    await checkEveryLook(page);
    for (const button of ['Unblock', 'Unmute']) await press(button);
    await page.getByText('Nobody.').nth(1).waitFor();
    await expectFocus('section');
  });

  it('deletes her account with her statuses', async () => {
    await page.getByLabel('Also delete my statuses').check();
    const remove = async (given: string): Promise<void> => {
      await page.getByLabel('Password', { exact: true }).last().fill(given);
      await press('Delete my account');
    };
    await remove('a wrong one');
    await page.getByText('The password is wrong.').waitFor();
    await remove(password);
    await signUp();
    expect(await suite.graph.query('{ statuses { nodes { text } } }')).toMatchObject({
      statuses: { nodes: [{ text: question }] },
    });
  });
});
