// Goal: a new user can work with the client without reading documentation. Method: the actions of a first hour in a real browser. The test
// finds each control by its visible text.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, openPage, sidewaysOverflow, wideContent, type ChromiumService } from './chromium.ts';
import { successionAfter } from './cluster-page.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

const testBoundMs = 360_000;
const looks = [
  {
    who: 'Mary Somerville',
    viewport: { width: 1440, height: 900 },
    colorScheme: 'light' as const,
    reducedMotion: 'no-preference' as const,
  },
  { who: 'Alicia Boole Stott', viewport: { width: 390, height: 844 }, colorScheme: 'dark' as const },
];

describeWithService('the first hour', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);
  const cardOf = (page: Page, text: string) => page.locator('[data-card]').filter({ hasText: text });

  it.each(looks)('goes well $viewport.width pixels wide, $colorScheme', { timeout: testBoundMs }, async (look) => {
    const { who, ...options } = look;
    const permissions = ['clipboard-read', 'clipboard-write'];
    const { page, troubles, close } = await openPage(suite.browser, { ...options, permissions });
    const [home, other] = await suite.cluster.followers();
    await page.goto(home?.url ?? '');

    // Open the page, like a status, and create a profile, which the like needs. Then the like takes effect.
    await page.getByText('Instaface is one social network').waitFor();
    await cardOf(page, 'Status 16')
      .getByRole('button', { name: /^Like, \d/ })
      .click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name', { exact: true }).fill(who);
    await dialog.getByLabel('Handle').fill('ada.lovelace');
    await dialog.getByRole('button', { name: 'Create profile' }).click();
    await dialog.getByText('This handle is taken.').waitFor();
    await dialog.getByLabel('Handle').fill(who.toLowerCase().replaceAll(' ', '.'));
    await dialog.getByRole('button', { name: 'Create profile' }).click();
    await cardOf(page, 'Status 16').getByRole('button', { pressed: true }).waitFor();

    // Write a draft, visit another page, come back, and post the draft.
    const box = page.getByLabel(`Post as ${who}`);
    await box.fill(`Good morning from ${who}`);
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    await page.getByRole('heading', { name: 'Cluster', level: 1 }).waitFor();
    await page.getByRole('link', { name: 'Home', exact: true }).click();
    await expect.poll(() => box.inputValue()).toBe(`Good morning from ${who}`);
    await page.getByRole('button', { name: 'Post', exact: true }).click();
    const own = cardOf(page, `Good morning from ${who}`);
    await own.getByRole('button', { name: 'Edit' }).click();
    await dialog.getByLabel('Text of the status').fill(`Good evening from ${who}`);
    await dialog.getByRole('button', { name: 'Save' }).click();
    const edited = cardOf(page, `Good evening from ${who}`);
    await edited.getByRole('button', { name: 'Delete' }).click();
    await dialog.getByRole('button', { name: 'Delete' }).click();
    await edited.waitFor({ state: 'detached' });

    // Find a person by a misspelt name, among all results, and befriend them.
    await page.getByRole('combobox', { name: 'Search people' }).fill('barbra liskov');
    await page.getByRole('option', { name: /Barbara Liskov/ }).waitFor();
    await page.getByRole('option', { name: 'All results' }).click();
    await page.getByRole('heading', { name: 'People found for barbra liskov', level: 1 }).waitFor();
    await page.getByRole('link', { name: /Barbara Liskov/ }).click();
    await page.getByRole('button', { name: 'Add friend' }).click();
    await page.getByRole('button', { name: 'Unfriend' }).waitFor();
    await expect.poll(() => page.title()).toBe('Barbara Liskov · Instaface');

    // See their next post appear.
    await page.getByRole('link', { name: 'Home', exact: true }).click();
    await page.getByRole('link', { name: 'Friends', exact: true }).click();
    // The list of everyone has both.
    await cardOf(page, 'Status 17').waitFor({ state: 'detached' });
    await cardOf(page, 'Status 14').waitFor();
    const post =
      'mutation ($author: ID!, $text: String!) { postStatus(input: { author: $author, text: $text }) { status { id } } }';
    const news = `News for ${who}`;
    const author = suite.graph.people[2]?.id;
    const posted = await askForData<{ postStatus: { status: { id: string } } }>(suite.cluster.urls[1] ?? '', post, {
      author,
      text: news,
    });
    await page.getByRole('button', { name: '1 new status' }).click();
    await cardOf(page, news).getByRole('button', { name: 'Like, 0 likes' }).click();
    expect(posted.postStatus.status.id).not.toBe('');

    // Change the profile's name, which the page header shows at once. Post a status, and be notified of a like.
    await page.getByRole('link', { name: /^Your profile/ }).click();
    await page.getByRole('link', { name: 'Edit profile' }).click();
    await page.getByLabel('Name', { exact: true }).fill(`Dr. ${who}`);
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByRole('link', { name: `Your profile: Dr. ${who}` }).waitFor();
    await page.goBack();
    await page.getByLabel(`Post as Dr. ${who}`).fill('Does anybody read this?');
    await page.getByRole('button', { name: 'Post', exact: true }).click();
    await cardOf(page, 'Does anybody read this?').getByRole('link', { name: 'Does anybody read this?' }).click();
    await page.waitForURL('**/s/**');
    const status = new URL(page.url()).pathname.split('/').at(-1);
    const like =
      'mutation ($user: ID!, $status: ID!) { likeStatus(input: { user: $user, status: $status }) { changed } }';
    await askForData(suite.cluster.urls[2] ?? '', like, { user: author, status });
    await page.getByRole('button', { name: 'Notifications, 1 new' }).click();
    await page.getByRole('link', { name: /Barbara Liskov likes your status/ }).waitFor();
    await page.keyboard.press('Escape');

    // Get a notification of a reply, and answer it.
    await page.getByText('No replies yet.').waitFor();
    const reply =
      'mutation ($author: ID!, $to: ID!) { postStatus(input: { author: $author, text: "I do.", inReplyTo: $to }) { status { id } } }';
    await askForData(suite.cluster.urls[0] ?? '', reply, { author, to: status });
    // The first entry of a list moves nothing, so it is not held back.
    await cardOf(page, 'I do.').waitFor();
    await page.getByRole('link', { name: '1 reply' }).waitFor();
    await page.getByRole('button', { name: 'Notifications, 1 new' }).click();
    await page.getByRole('link', { name: /Barbara Liskov replied I do\./ }).click();
    await page.getByRole('heading', { name: 'I do.', level: 1 }).waitFor();
    await page.getByRole('link', { name: `to Dr. ${who}` }).waitFor();
    await page.getByLabel(`Reply as Dr. ${who}`).fill('Thank you');
    await page.getByRole('button', { name: 'Reply', exact: true }).click();
    await cardOf(page, 'Thank you').waitFor();
    await page.getByRole('link', { name: '1 reply' }).waitFor();

    expect([await wideContent(page), Math.max(await sidewaysOverflow(page), 0)]).toEqual([[], 0]);

    // Unplug the leader, and read in another browser how its successor was elected.
    const leader = (await suite.cluster.leader()).options.id;
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    await page.getByRole('switch', { name: `${leader} plugged in` }).click();
    await page.locator(`[data-status=leader]:not([data-node=${leader}])`).waitFor();
    await successionAfter(page, leader).waitFor();
    const elsewhere = await openPage(suite.browser, options);
    await elsewhere.page.goto(`${other?.url}/cluster`);
    await successionAfter(elsewhere.page, leader).waitFor();
    expect(elsewhere.troubles).toEqual([]);
    await elsewhere.close();
    await page.getByRole('switch', { name: `${leader} plugged in` }).click();
    await page.getByText(/is the leader; 2 of 2 followers/).waitFor();

    expect(troubles).toEqual([]);
    await close();
  });
});
