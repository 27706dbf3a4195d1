// Goal: readers can see what happened in the cluster, also before they opened the page. Method: three node processes and Chromium; a node is
// unplugged and plugged in again.
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { successionAfter } from './cluster-page.ts';
import { serveSuite } from './served-client.ts';

describeWithService('the events of the cluster page', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, async () => undefined);

  it('tell of an election, on its page and on one that is opened later', async () => {
    const old = await suite.cluster.leader();
    const oldId = old.options.id;
    const [watched, other] = await suite.cluster.followers();
    const { page, troubles, expectDown, close } = await openPage(suite.browser);
    await page.goto(`${watched?.url}/cluster`);
    await page.locator(`[data-node=${oldId}][data-status=leader]`).waitFor();
    expectDown(old.url);
    await old.kill();
    const election = successionAfter(page, oldId);
    await election.waitFor();
    const elsewhere = await openPage(suite.browser, { viewport: { width: 390, height: 844 } });
    await elsewhere.page.goto(`${other?.url}/cluster`);
    await successionAfter(elsewhere.page, oldId).waitFor();
    const withoutTime = (text: string) => text.replace(/^[\d:.]+/, '');
    expect(withoutTime(await successionAfter(elsewhere.page, oldId).innerText())).toBe(
      withoutTime(await election.innerText()),
    );
    expect(await axeViolations(elsewhere.page)).toEqual([]);
    expect(await sidewaysOverflow(elsewhere.page)).toBeLessThanOrEqual(0);
    await elsewhere.close();

    await page.locator('.time-line .mark-election').last().click();
    await expect.poll(() => page.evaluate('document.activeElement.innerText')).toBe(await election.innerText());
    expect(troubles).toEqual([]);
    await close();
    old.start();
    await suite.cluster.waitUntilReady();
  });

  it('do not move while a reader has scrolled down', async () => {
    const { url } = await suite.cluster.leader();
    const [follower] = await suite.cluster.followers();
    const other = follower?.options.id ?? '';
    const { page, close } = await openPage(suite.browser);
    await page.goto(`${url}/cluster`);
    const list = page.getByRole('list', { name: 'Events' });
    const unplugged = list.getByRole('listitem').filter({ hasText: `${other} was unplugged` });
    const pullAndPlug = async (): Promise<void> => {
      for (const plugged of [false, true]) {
        await askForData(url, `mutation { setPlugged(node: "${other}", plugged: ${plugged}) { id } }`);
        await page.locator(`[data-node-row=${other}] [aria-checked=${plugged}]`).waitFor();
      }
    };
    for (let times = 1; times <= 3; times += 1) {
      await pullAndPlug();
      await expect.poll(() => unplugged.count()).toBe(times);
    }
    await list.hover();
    await page.mouse.wheel(0, 120);
    /** Which event the reader sees first, counted from the oldest one. */
    const top = (): Promise<number> =>
      list.evaluate((rows) => {
        const { left, top: edge } = rows.getBoundingClientRect();
        const row = rows.ownerDocument.elementFromPoint(left + 20, edge + 12)?.closest('li') ?? rows;
        return rows.children.length - [...rows.children].indexOf(row);
      });
    await waitFor('the list to be scrolled', () => list.evaluate((rows) => rows.scrollTop > 100));
    const read = await top();
    await pullAndPlug();
    await expect.poll(() => unplugged.count()).toBe(4);
    expect(await top()).toBe(read);
    await close();
  });
});
