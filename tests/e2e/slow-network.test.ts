// Goal: every page ends up loaded, true and live, in whatever order its answers arrive. Method: a random walk in a real browser whose requests are
// delayed. The reader clicks without waiting. Then the page is compared with the graph, and somebody else changes its list.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { actAs, delayRequests, findChromium, holdLiveQuery, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

const rounds = scaled(10);
const waiting = { timeout: 30_000 };
const [like, status, pill] = ['[data-like]', '.card-acts a', 'section [data-show-new]'];
/** What the reader clicks on. The likely ones are named twice. */
const targets = [like, like, status, status, 'a.author', 'a.view-link', 'nav a[href="/"]'];

/** Clicks on one of the elements, if there is any. Unlike Playwright's `click`, it does not wait until the page is calm. */
async function clickOne(page: Page, selector: string, share: number): Promise<void> {
  await page.evaluate(`{
    const all = document.querySelectorAll(${JSON.stringify(selector)});
    all[Math.floor(${share} * all.length)]?.click();
    new Promise(requestAnimationFrame) }`);
}

describeWithService('a slow network', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph, { nodes: 1 });
  const ask = <Data>(query: string) => askForData<Data>(suite.cluster.urls[0] ?? '', query);
  const personId = (nth: number): string => suite.graph.people[nth]?.id ?? '';

  /** The like buttons that differ from the graph. */
  async function wrongLikes(page: Page): Promise<readonly unknown[]> {
    const shown: { id: string; count: number; isOwn: boolean }[] = await page.evaluate(`
      [...document.querySelectorAll('${like}')].map((button) => ({
        id: button.parentElement.querySelector('a')?.pathname.split('/').at(-1),
        count: Number(button.textContent),
        isOwn: button.ariaPressed === 'true' }))`);
    const { statuses } = await ask<{ statuses: { nodes: { id: string; likedBy: { nodes: { id: string }[] } }[] } }>(
      '{ statuses(first: 500) { nodes { id likedBy(first: 10) { nodes { id } } } } }',
    );
    const likers = new Map(statuses.nodes.map(({ id, likedBy }) => [id, likedBy.nodes.map((each) => each.id)]));
    return shown.filter(
      ({ id, count, isOwn }) => likers.get(id)?.length !== count || likers.get(id)?.includes(personId(0)) !== isOwn,
    );
  }

  /** Posts a status that belongs in the list of the page, which must announce or show it. */
  async function expectLive(page: Page, text: string): Promise<void> {
    const { pathname, searchParams } = new URL(page.url());
    if (searchParams.has('view')) return;
    const [, kind, id] = pathname.split('/');
    const more = `author: "${kind === 'u' ? id : personId(1)}", inReplyTo: ${kind === 's' ? `"${id}"` : null}`;
    await ask(`mutation { postStatus(input: { text: "${text}", ${more} }) { __typename } }`);
    const card = page.getByRole('article', { name: text });
    // The button may be about an earlier change, and go before it is clicked. A second click would restart the read.
    await page.evaluate('window.clicked = null');
    const isShown = async (): Promise<boolean> => {
      await page.evaluate(`{
        const button = document.querySelector('${pill}');
        if (button !== window.clicked) (window.clicked = button)?.click() }`);
      return card.isVisible();
    };
    await expect.poll(isShown, { ...waiting, message: `"${text}" at ${page.url()}` }).toBe(true);
  }

  it('leaves no page unfinished, wrong or deaf to changes', { timeout: rounds * 60_000 }, async () => {
    const random = seededRandom(rounds);
    const { page, troubles, close } = await openPage(suite.browser);
    await delayRequests(page.context(), 450);
    await actAs(page, personId(0));
    await page.goto(suite.cluster.urls[0] ?? '');
    await page.locator(status).first().waitFor();
    for (let round = 0; round < rounds; round++) {
      const clicked = Array.from({ length: 4 }, () => targets[Math.floor(random() * targets.length)] ?? like);
      for (const target of clicked) await clickOne(page, target, random());
      const told = { ...waiting, message: `round ${round}: ${clicked.join(', ')} led to ${page.url()}` };
      await expect.poll(() => page.locator('main [aria-busy=true]').count(), told).toBe(0);
      await expect.poll(() => wrongLikes(page), told).toEqual([]);
      await expectLive(page, `Round ${round}.`);
    }
    expect(troubles).toEqual([]);
    await close();
  });

  it('says that a part is late, and announces a change that came after a list was read, and before its owner was', async () => {
    const { page, close } = await openPage(suite.browser);
    const person = await holdLiveQuery(page, 'Person');
    await page.goto(`${suite.cluster.urls[0]}/u/${personId(2)}`);
    await page.locator('[data-card]').first().waitFor({ state: 'attached' });
    await ask(`mutation { postStatus(input: { text: "Between", author: "${personId(2)}" }) { __typename } }`);
    await page.getByText('Some of this page is not up to date.').waitFor();
    person.release();
    await page.getByText('Some of this page is not up to date.').waitFor({ state: 'detached' });
    await expect.poll(() => page.locator(pill).allTextContents(), waiting).toEqual(['1 new post or like']);
    await close();
  });

  it('draws the graph of a person only below their name, so that it does not jump', async () => {
    const { page, close } = await openPage(suite.browser);
    const person = await holdLiveQuery(page, 'Person');
    await page.goto(`${suite.cluster.urls[0]}/u/${personId(0)}?view=graph`);
    const stage = page.locator('.ego-stage');
    await stage.waitFor({ state: 'attached' });
    expect(await stage.isVisible()).toBe(false);
    person.release();
    await page.locator('.ego-canvas').waitFor();
    await close();
  });
});
