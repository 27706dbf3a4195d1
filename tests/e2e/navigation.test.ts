// Goal: readers find their way back, and lists stay as they left them but never stop to count what is new. Method: more statuses than fit on
// one page, and changes that are made while the reader is elsewhere.
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { writeBatch } from '../support/load/write-batch.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

/** More than one page of a list. */
const more = 30;

describeWithService('pages', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, async (url) => {
    const graph = await writeSmallGraph(url);
    const author = graph.people[0]?.id ?? '';
    const statuses = Array.from({ length: more }, (_, index) => ({
      createEntity: { type: 'Status', properties: { text: `Later status ${index}` } },
    }));
    const edges = statuses.map((_, index) => ({
      addAssociation: { from: author, type: 'posted', to: `#${index}` },
    }));
    await writeBatch(url, [...statuses, ...edges]);
    return graph;
  });

  const post = (author: string | undefined, text: string) =>
    askForData(
      suite.cluster.urls[1] ?? '',
      'mutation ($author: ID!, $text: String!) { postStatus(input: { author: $author, text: $text }) { commit { index } } }',
      { author, text },
    );

  it('have the same lists after Back, and say how much is new since then', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    for (const path of ['/', `/u/${suite.graph.people[0]?.id}`]) {
      await page.goto(`${suite.cluster.urls[0]}${path}`);
      await page.getByRole('button', { name: 'Show older' }).click();
      const cards = page.locator('[data-card]');
      await cards.nth(25).scrollIntoViewIfNeeded();
      const read = page.getByLabel((await cards.nth(25).getAttribute('aria-label')) ?? '', { exact: true });
      const before = (await read.boundingBox())?.y ?? 0;
      await read.locator('[data-open]').click();
      await page.waitForURL('**/s/**');
      await page.getByRole('heading', { name: 'Replies' }).waitFor();
      await post(suite.graph.people[0]?.id, 'One');
      await post(suite.graph.people[0]?.id, 'Two');
      await page.goBack();
      await page.getByRole('button', { name: /^2 new/ }).waitFor({ state: 'attached' });
      expect(Math.abs(((await read.boundingBox())?.y ?? 0) - before)).toBeLessThan(2);
      await page.keyboard.press('n');
      await cards.first().filter({ hasText: 'Two' }).waitFor({ state: 'attached' });
    }
    expect(troubles).toEqual([]);
    await close();
  });

  it('of a person go on counting new posts after the node has ended their live queries', async () => {
    const { page, close } = await openPage(suite.browser);
    let refusals = 0;
    await page.routeWebSocket('**/graphql', (socket) => {
      const node = socket.connectToServer();
      socket.onMessage((message) => {
        if (!message.includes('"countsNew":true') || refusals === 2) return node.send(message);
        refusals += 1;
        const { id } = JSON.parse(String(message)) as { readonly id: string };
        const errors = [{ message: 'There are too many subscriptions.', extensions: { code: 'OVERLOADED' } }];
        socket.send(JSON.stringify({ id, type: 'error', payload: errors }));
      });
    });
    await page.goto(`${suite.cluster.urls[0]}/u/${suite.graph.people[0]?.id}`);
    await page.locator('[data-card]').first().waitFor();
    await post(suite.graph.people[0]?.id, 'Three');
    await page.getByRole('button', { name: /^1 new/ }).waitFor();
    expect(refusals).toBe(2);
    await close();
  });

  it('stop counting new statuses at fifty, and show the newest on request', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[0]}/`);
    const first = page.locator('[data-card]').first();
    const top = await first.getAttribute('aria-label');
    for (let nth = 1; nth <= 55; nth++) await post(suite.graph.people[1]?.id, `Flood ${nth}`);
    const pill = page.getByRole('button', { name: '50+ new statuses' });
    await pill.waitFor();
    expect(await first.getAttribute('aria-label')).toBe(top);
    await pill.click();
    await first.filter({ hasText: 'Flood 55' }).waitFor();
    await post(suite.graph.people[1]?.id, 'After the flood');
    await page.getByRole('button', { name: '1 new status' }).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it('are left by a click on a node in the ring beside them, and Back returns', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[0]}/?monitor=ring`);
    await page.getByRole('link', { name: 'Ada Lovelace' }).first().click();
    await page.getByRole('heading', { name: 'Ada Lovelace', level: 1 }).waitFor();
    await page.locator('.ring-node').first().click();
    await page.getByRole('heading', { name: 'Cluster', level: 1 }).waitFor();
    await page.goBack();
    await page.getByRole('heading', { name: 'Ada Lovelace', level: 1 }).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it('do not keep the name of the person before', async () => {
    const url = suite.cluster.urls[0] ?? '';
    const friend = suite.graph.people[3];
    const { createUser: made } = await askForData<{ createUser: { user: { id: string } } }>(
      url,
      'mutation { createUser(input: { name: "Soon Gone", handle: "gone" }) { user { id } } }',
    );
    const { id } = made.user;
    await askForData(
      url,
      'mutation ($user: ID!, $friend: ID!) { befriend(input: { user: $user, friend: $friend }) { changed } }',
      { user: id, friend: friend?.id },
    );
    const { page, close } = await openPage(suite.browser);
    await page.goto(`${url}/u/${friend?.id}?view=friends`);
    await expect.poll(() => page.title()).toBe(`${friend?.name} · Instaface`);
    await page.getByRole('link', { name: /Soon Gone/ }).click();
    await expect.poll(() => page.title()).toBe('Soon Gone · Instaface');
    await askForData(url, 'mutation ($id: ID!) { deleteUser(input: { id: $id }) { commit { index } } }', { id });
    await page.getByRole('heading', { name: 'User not found' }).waitFor();
    await expect.poll(() => page.title()).toBe('Person · Instaface');
    await close();
  });
});
