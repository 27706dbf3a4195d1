// Goal: the picture of a person's friends can be explored by mouse and by keyboard. Its address contains its whole state, the same address
// gives the same picture, and everybody can be reached.
import type { Locator, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { drawnNames, watchNames } from './drawn-names.ts';
import { serveSuite } from './served-client.ts';
import { writeWideGraph } from './wide-graph.ts';

const sizes = [
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];

/** The picture, once nobody moves in it any more. */
const picture = (page: Page): Locator => page.locator('.ego-canvas[data-still=true]');

async function pixels(page: Page): Promise<string> {
  await picture(page).waitFor();
  return page.evaluate('[...document.querySelectorAll(".ego-canvas canvas")].map((layer) => layer.toDataURL()).join()');
}

/** Moves the pointer over the picture until somebody is below it, or until nobody is. */
async function pointAt(page: Page, who: 'somebody' | 'nobody'): Promise<{ readonly x: number; readonly y: number }> {
  const box = await picture(page).boundingBox();
  if (box === null) throw new Error('nobody is drawn');
  const found = page.locator(who === 'somebody' ? '.ego-pointed' : '.ego-canvas:not(.ego-pointed)');
  for (let step = 0; step < 400; step += 1) {
    const [x, y] = [box.x + box.width * (0.6 + 0.015 * (step % 20)), box.y + box.height * (0.3 + 0.025 * (step / 20))];
    await page.mouse.move(x, y);
    if (!(await found.isVisible())) continue;
    // The page may still show what was below the pointer a step before.
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    if (await found.isVisible()) return { x, y };
  }
  throw new Error(`the pointer was never over ${who}`);
}

describeWithService('the picture of a person among friends', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeWideGraph, { nodes: 1 });

  const address = (search: string): string => `${suite.cluster.urls[0]}/u/${suite.graph.hub}?view=graph${search}`;

  it.each(sizes)(
    'is the same for the same address, $width pixels wide, whether people moved to their positions or not',
    async (viewport) => {
      const search = `&sel=${suite.graph.friends.at(-1)}&zoom=2&pin=${suite.graph.friends.at(-2)}:-60,40`;
      const pictures: string[] = [];
      for (const reducedMotion of ['reduce', 'no-preference'] as const) {
        const { page, troubles, close } = await openPage(suite.browser, { viewport, reducedMotion });
        await page.addInitScript(watchNames);
        await page.goto(address(search));
        await page.getByText(/, a friend, knows \d+ of the others here/).waitFor();
        await page.evaluate('document.fonts.ready');
        pictures.push(await pixels(page));
        expect(await axeViolations(page)).toEqual([]);
        expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
        expect(troubles).toEqual([]);
        await close();
      }
      expect(pictures[0] === pictures[1]).toBe(true);
    },
  );

  it.each(sizes)('has names that do not touch, $width pixels wide', async (viewport) => {
    const { page, close } = await openPage(suite.browser, { viewport });
    await page.addInitScript(watchNames);
    for (const search of ['', '&hops=1', '&zoom=3', `&sel=${suite.graph.friends[30]}`]) {
      await page.goto(address(search));
      await pixels(page);
      const { count, touching } = await drawnNames(page);
      expect([search, touching]).toEqual([search, []]);
      expect(count).toBeGreaterThan(2);
    }
    await close();
  });

  it('is zoomed and dragged by mouse, and opens people in new tabs', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(address(''));
    const { x, y } = await pointAt(page, 'somebody');
    for (const act of [{ button: 'middle' }, {}] as const) {
      const tab = page.context().waitForEvent('page');
      if (!('button' in act)) await page.keyboard.down('Control');
      await page.mouse.click(x, y, act);
      await page.keyboard.up('Control');
      await (await tab).waitForURL('**/u/*?view=graph');
      expect((await tab).url()).not.toContain(suite.graph.hub);
      await (await tab).close();
    }
    await page.mouse.wheel(0, -300);
    await page.waitForURL(/zoom=1\.8/);
    const middle = (): string | null => new URL(page.url()).searchParams.get('mid');
    const before = middle();
    const free = await pointAt(page, 'nobody');
    await page.mouse.down();
    await page.mouse.move(free.x - 80, free.y - 60, { steps: 4 });
    await page.mouse.up();
    await expect.poll(middle).not.toBe(before);
    expect(new URL(page.url()).searchParams.has('pin')).toBe(false);
    expect(troubles).toEqual([]);
    await close();
  });

  it('is zoomed by two fingers, and leaves wheel and finger to a page that scrolls', async () => {
    const viewport = { width: 390, height: 844 };
    const { page, troubles, close } = await openPage(suite.browser, { viewport, hasTouch: true, isMobile: true });
    await page.goto(address(''));
    await picture(page).waitFor();
    const touch = await page.context().newCDPSession(page);
    const touches = (type: string, ...xs: readonly number[]) =>
      touch.send('Input.dispatchTouchEvent', { type, touchPoints: xs.map((x, id) => ({ x, y: 500, id })) } as never);
    await touches('touchStart', 180, 210);
    for (const apart of [20, 40, 60]) await touches('touchMove', 180 - apart, 210 + apart);
    await touches('touchEnd');
    await page.waitForURL(/zoom=[345]/);
    await page.setViewportSize({ width: 1000, height: 420 });
    await page.goto(address(''));
    await picture(page).waitFor();
    await page.mouse.move(500, 380);
    await page.mouse.wheel(0, 100);
    await expect.poll(() => page.evaluate('scrollY')).toBeGreaterThan(50);
    expect(page.url()).not.toContain('zoom');
    expect(troubles).toEqual([]);
    await close();
  });

  it('can be explored by mouse: select, drag, open a person, and return', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(address(''));
    await page.getByText('181 people, ').waitFor();
    const { x, y } = await pointAt(page, 'somebody');
    await page.mouse.click(x, y);
    await page.waitForURL('**sel=*');
    const there = new URL(page.url()).searchParams.get('sel');
    await page.mouse.down();
    await page.mouse.move(x - 40, y + 30, { steps: 4 });
    await page.mouse.up();
    await page.waitForURL('**pin=*');
    await page.getByRole('button', { name: 'Reset (1 pinned)' }).waitFor();
    // The button lies on the picture, which must not show through it.
    const background = `getComputedStyle(document.querySelector('.ego-tools > .button')).backgroundColor`;
    expect(await page.evaluate(background)).not.toBe('rgba(0, 0, 0, 0)');
    await page.getByRole('button', { name: 'Hide' }).click();
    // Friends of friends whom only this one knows are gone too.
    await page.getByText(/^(17\d|180) people, /).waitFor();
    await page.getByRole('button', { name: 'Reset (1 pinned, 1 hidden)' }).click();
    await page.getByText('181 people, ').waitFor();
    await page.mouse.dblclick(x, y);
    await page.waitForURL(`**/u/${there}?view=graph`);
    await page.goBack();
    await page.waitForURL(`**/u/${suite.graph.hub}?*`);
    expect(troubles).toEqual([]);
    await close();
  });

  it('can be explored by keyboard only', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(address(''));
    await page.getByRole('button', { name: 'Show as list' }).focus();
    await picture(page).waitFor();
    await page.keyboard.press('Tab');
    await page
      .locator('.ego-canvas:focus')
      .and(page.getByLabel(/^Hedy Lamarr and 180 people nearby/))
      .waitFor();
    await page.keyboard.press('e');
    await page.getByText('61 people, ').waitFor();
    await page.keyboard.press('ArrowRight');
    await page.getByText(/, a friend, knows/).waitFor();
    const there = new URL(page.url()).searchParams.get('sel');
    await page.keyboard.press('p');
    await page.waitForURL('**pin=*');
    await page.keyboard.press('+');
    await page.waitForURL('**zoom=1.5*');
    await page.keyboard.press('0');
    await page.keyboard.press('Enter');
    await page.waitForURL(`**/u/${there}?*hops=1*`);
    // After a move by keyboard, the focus is in the next picture.
    await page.locator('.ego-canvas:focus').waitFor();
    await page.keyboard.press('[');
    await page.waitForURL(`**/u/${suite.graph.hub}?*`);
    expect(troubles).toEqual([]);
    await close();
  });

  it('adds new friendships when the reader asks for them', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    const url = suite.cluster.urls[0] ?? '';
    const [, one, other] = suite.graph.friends;
    await page.goto(`${url}/u/${one}?view=graph`);
    const count = page.getByText(/^\d+ people, \d+ friendships$/);
    const before = await count.innerText();
    await askForData(url, 'mutation ($a: ID!, $b: ID!) { befriend(input: { user: $a, friend: $b }) { changed } }', {
      a: one,
      b: other,
    });
    const pill = page.getByRole('button', { name: '1 new friend' });
    await pill.click();
    await waitFor('one friendship more', async () => (await count.innerText()) !== before);
    await pill.waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
  });

  it('has a list of the same people, as links to their graphs', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(address(''));
    await page.getByRole('button', { name: 'Show as list' }).click();
    const list = page.getByRole('list', { name: 'People in this graph' });
    await list
      .getByRole('link', { name: /Liskov a friend, knows \d+ of the others here$/ })
      .first()
      .waitFor();
    expect(await list.getByRole('link').count()).toBe(100);
    await list.getByRole('button', { name: 'Show more of 80 people' }).press('Enter');
    await expect.poll(() => list.getByRole('link').count()).toBe(180);
    expect(await axeViolations(page)).toEqual([]);
    await page.getByRole('button', { name: 'Friends', exact: true }).click();
    await expect.poll(() => list.getByRole('link').count()).toBe(60);
    await list.getByRole('link').first().press('Enter');
    await page.waitForURL((url) => !url.pathname.endsWith(suite.graph.hub));
    expect(new URL(page.url()).searchParams.get('hops')).toBe('1');
    expect(troubles).toEqual([]);
    await close();
  });
});
