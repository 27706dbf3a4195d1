// Goal: pages ignore invalid parameters in their URL. Method: Chromium opens each page with some of them.
import { expect, it } from 'vitest';
import { createAuthor } from '../support/load/recording-client.ts';
import { describeWithService } from '../support/services/services.ts';
import { type ChromiumService, findChromium, openPage } from './chromium.ts';
import { serveSuite } from './served-client.ts';

describeWithService('a URL with parameters that are not valid', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, createAuthor);

  /** Each URL with a text that the page shows if it works. */
  it.each([
    ['/?feed=5&monitor=none&via=[1]', 'Recent statuses'],
    ['/search?q=[1]&in=x', 'Write a name'],
    ['/cluster?view=table&sel=5&at=[7]&speed=x&entry=z&kinds=3&node=[1]&text={"a":1}', 'colour of a circle'],
    ['/u/PERSON?view=none&at=x&hops=9&sel=[1]&zoom=x', 'An author'],
    ['/u/PERSON?view=graph&at=x&hops=9&sel=[1]&pin=5&hide=[2]&zoom=x&as=x', 'An author'],
    ['/path/PERSON/PERSON?far=x', 'That is the same person'],
    ['/playground?q=5&v=[1]&op={"a":1}', 'runs it'],
  ])('shows its page: %s', async (path, words) => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[0]}${path.replaceAll('PERSON', encodeURIComponent(suite.graph))}`);
    await page.locator('main').getByText(words).first().waitFor();
    expect(troubles).toEqual([]);
    await close();
  });
});
