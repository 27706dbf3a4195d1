// Goal: no name or text breaks a page. Method: people and statuses with the most difficult texts that the API accepts. On every page that
// shows them, each element is measured.
import { expect, it } from 'vitest';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import {
  actAs,
  axeViolations,
  findChromium,
  openPage,
  sidewaysOverflow,
  wideContent,
  type ChromiumService,
} from './chromium.ts';
import { writeHardTexts } from './hard-texts.ts';
import { serveSuite } from './served-client.ts';

const testBoundMs = 300_000;
const looks = [
  { viewport: { width: 1440, height: 900 }, colorScheme: 'light' as const },
  { viewport: { width: 390, height: 844 }, colorScheme: 'dark' as const },
];

describeWithService('long, right-to-left and emoji texts', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeHardTexts, { nodes: 1 });

  it.each(looks)('fit into every page, $viewport.width pixels wide', { timeout: testBoundMs }, async (look) => {
    const { people, statuses } = suite.graph;
    const [long, , arabic] = people;
    const { page, troubles, close } = await openPage(suite.browser, look);
    await actAs(page, long?.id);
    const paths = [
      '/',
      '/?feed=friends',
      `/search?q=${'wolf'.repeat(30)}`,
      '/search?q=wolf',
      ...people.map(({ id }) => `/u/${id}`),
      ...['graph', 'friends', 'likes', 'props'].map((view) => `/u/${arabic?.id}?view=${view}`),
      `/u/${long?.id}?view=graph&as=list`,
      ...statuses.map((id) => `/s/${id}`),
      `/path/${long?.id}/${arabic?.id}`,
    ];
    for (const path of paths) {
      await page.goto(`${suite.cluster.urls[0]}${path}`);
      await page.locator('h1').first().waitFor();
      await waitFor('the page to have loaded', async () => (await page.locator('.skeleton').count()) === 0);
      expect([path, await wideContent(page), Math.max(await sidewaysOverflow(page), 0)]).toEqual([path, [], 0]);
    }
    // Axe checks only two pages: the last one shows names, and the page of a status shows all other texts.
    expect(await axeViolations(page)).toEqual([]);
    await page.goto(`${suite.cluster.urls[0]}/s/${statuses[1]}`);
    await page.locator('h1').first().waitFor();
    expect(await axeViolations(page)).toEqual([]);
    expect(troubles).toEqual([]);
    await close();
  });

  it(
    'keep their line breaks and direction, and their links have rel="noopener nofollow"',
    { timeout: testBoundMs },
    async () => {
      const { page, close } = await openPage(suite.browser);
      await page.goto(`${suite.cluster.urls[0]}/s/${suite.graph.statuses[2]}`);
      const text = page.getByRole('heading', { level: 1 });
      expect(await text.innerText()).toBe('مرحبا بالعالم https://example.com/ مرة أخرى\nسطر ثان');
      expect(await page.evaluate(`getComputedStyle(document.querySelector('h1')).direction`)).toBe('rtl');
      const link = text.getByRole('link', { name: 'https://example.com/' });
      expect([await link.getAttribute('href'), await link.getAttribute('rel')]).toEqual([
        'https://example.com/',
        'noopener nofollow',
      ]);
      await close();
    },
  );

  it('stand before what is said about them, in the direction of the page', { timeout: testBoundMs }, async () => {
    const { page, close } = await openPage(suite.browser);
    const [long, , arabic] = suite.graph.people;
    await page.goto(`${suite.cluster.urls[0]}/u/${long?.id}?view=graph&sel=${arabic?.id}`);
    const said = page.locator('.ego-selection p').first();
    await said.filter({ hasText: `${arabic?.name}, a friend` }).waitFor();
    const edges = await page.evaluate<{ readonly nameEnds: number; readonly restBegins: number }>(`(() => {
      const line = document.querySelector('.ego-selection p');
      const edgesOf = (node) => {
        const range = document.createRange();
        range.selectNodeContents(node);
        return range.getBoundingClientRect();
      };
      return { nameEnds: edgesOf(line.firstChild).right, restBegins: edgesOf(line.lastChild).left };
    })()`);
    expect(edges.restBegins).toBeGreaterThanOrEqual(edges.nameEnds - 1);
    await close();
  });
});
