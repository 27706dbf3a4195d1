// Goal: whoever copies the photo app has one that works. Method: do what its README says in a copy of the one that the package contains, as two
// people in a real browser. The leader is killed between two likes.
import { randomBytes } from 'node:crypto';
import type { Browser, Page } from 'playwright-core';
import sharp from 'sharp';
import { expect, test } from 'vitest';
import { openPage } from '#tests/e2e/chromium.ts';
import { waitFor } from '#tests/support/wait.ts';
import { browserOn, machineWithApp } from './copied-app.ts';
import { stepMsMax, type Machine } from './machine.ts';
import { describePage } from './page.ts';

/** Some 3 MB, taken with the phone on its side. */
function photoOfPhone(): Promise<Buffer> {
  const raw = { width: 2_000, height: 1_500, channels: 3 } as const;
  return sharp(randomBytes(raw.width * raw.height * raw.channels), { raw })
    .withMetadata({ orientation: 6 })
    .jpeg({ quality: 95 })
    .toBuffer();
}

async function signUp(browser: Browser, handle: string) {
  const watched = await openPage(browser);
  const { page } = watched;
  await page.goto('http://localhost:5173/');
  await page.getByPlaceholder('Name').fill(handle);
  await page.getByPlaceholder('Password').fill('a long enough phrase');
  await page.getByRole('button', { name: 'Sign up' }).click();
  await page.getByText('(0 unread)').waitFor();
  return watched;
}

async function post(page: Page, buffer: Buffer): Promise<void> {
  await page.getByLabel('Photo').setInputFiles({ name: 'photo.jpg', mimeType: 'image/jpeg', buffer });
  await page.getByRole('button', { name: 'Post' }).click();
}

/** Records each text that the like button shows from now on, however briefly. */
const recordLikes = `{
  const button = document.querySelector('[title=Like]');
  window.shown = [];
  new MutationObserver(() => shown.push(button.textContent)).observe(button, { characterData: true, childList: true, subtree: true });
}`;

async function killLeader(machine: Machine): Promise<void> {
  const find = async () =>
    (await machine.data<{ cluster: { leader: { id: string } | null } }>('{ cluster { leader { id } } }')).cluster.leader
      ?.id ?? false;
  await machine.run(`kill -9 $(cat .instaface/${await waitFor('a leader', find, stepMsMax)}/node.pid)`);
}

describePage('docs/photo-app/README.md', (readme) => {
  test('shares a private photo, counts unread messages, takes a webhook, migrates, likes without flicker, and bans', async () => {
    const machine = await machineWithApp('photo-app', readme);
    await machine.up(readme.take('npm run graph'));
    await machine.start(readme.take('npm start')).prints('localhost:5173');
    await machine.run('tsc');
    const browser = await browserOn(machine);
    const people = [await signUp(browser, 'ada'), await signUp(browser, 'bob')] as const;
    const [{ page: ada }, { page: bob }] = people;

    const photo = await photoOfPhone();
    await post(ada, photo);
    await ada.getByRole('figure').waitFor();
    await ada.getByLabel('To', { exact: true }).selectOption('bob');
    await ada.getByPlaceholder('Message').fill('Have a look');
    await ada.getByRole('button', { name: 'Send' }).click();
    await bob.getByText('Have a look').waitFor();
    await bob.getByText('(1 unread)').waitFor();
    await bob.getByRole('button', { name: 'Mark as read' }).click();
    await bob.getByText('(0 unread)').waitFor();
    expect(await bob.getByRole('figure').count()).toBe(0);

    await ada.getByLabel('Show mine to bob').click();
    const size = () =>
      bob.evaluate('[...document.images].flatMap((image) => [image.naturalWidth, image.naturalHeight])');
    await expect.poll(size, { timeout: stepMsMax }).toEqual([810, 1_080]);
    const address = (await bob.locator('img').getAttribute('src')) ?? '';
    await expect(machine.run(`curl -sSf '${address.split('?')[0]}'`)).rejects.toThrow(/error: 40[34]/);

    await expect(machine.run(readme.take('/api/paid', { '-hmac example': '-hmac wrong' }))).rejects.toThrow(
      'error: 401',
    );
    await machine.run(readme.take('/api/paid'));
    await ada.getByText('Thank you for your support').waitFor();
    await machine.run(readme.take('instaface migrate'));
    await bob.getByText('Untitled').waitFor();
    await machine.run(readme.take('moderators.json'));
    expect(people.flatMap(({ troubles }) => troubles).filter((trouble) => !trouble.includes('WebSocket'))).toEqual([]);

    const like = bob.getByTitle('Like');
    await bob.evaluate(recordLikes);
    const expected = Array.from({ length: 20 }, (_, nth) => `♥ ${(nth + 1) % 2}`);
    for (const [nth, text] of expected.entries()) {
      if (nth === 10) await killLeader(machine);
      await like.click();
      await ada.getByText(text).waitFor();
    }
    expect(await bob.evaluate('shown')).toEqual(expected);

    await bob.getByRole('button', { name: 'Ban' }).click();
    await ada.getByRole('figure').waitFor({ state: 'detached' });
    await post(ada, photo);
    await ada.getByRole('alert').getByText('you may not send pictures').waitFor();
  });
});
