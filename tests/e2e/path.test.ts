// Goal: the path from one person to another is found from the search and from a person's page, and its address contains its whole state.
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { axeViolations, findChromium, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { serveSuite, untilAllHaveApplied } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

describeWithService('paths between people', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  it('can be opened from the search', async () => {
    const [ada, grace, , , , radia] = suite.graph.people.map(({ id }) => id);
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[1]}/u/${grace}`);
    await page.getByRole('heading', { name: 'Grace Hopper' }).waitFor();
    await page.getByRole('combobox', { name: 'Search people' }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('radia');
    await page.getByRole('option', { name: /Radia Perlman/ }).waitFor();
    await page.keyboard.press('Shift+Enter');
    await page.getByRole('heading', { name: '2 steps apart' }).waitFor();
    await page.waitForURL(`**/path/${grace}/${radia}`);
    const links = page.getByRole('list', { name: 'People on the path' }).getByRole('link');
    const steps = (): Promise<readonly (string | null)[]> =>
      links.evaluateAll((all) => all.map((link) => link.getAttribute('href')));
    await expect.poll(steps).toEqual([grace, ada, radia].map((id) => `/u/${id}`));
    expect(await axeViolations(page)).toEqual([]);
    await page.setViewportSize({ width: 390, height: 844 });
    const rename = `mutation { updateUser(input: { id: "${radia}", name: "Radia Joy McLaughlin" }) { user { id } } }`;
    await askForData(String(suite.cluster.urls[1]), rename);
    await page.reload();
    await links.getByText('McLaughlin').waitFor();
    const names = links.locator('.person-name');
    expect(await names.evaluateAll((all) => all.filter((name) => name.scrollWidth > name.clientWidth).length)).toBe(0);
    await page.getByRole('link', { name: 'Swap' }).click();
    await page.waitForURL(`**/path/${radia}/${grace}`);
    expect(troubles).toEqual([]);
    await close();
  });

  it.each([1440, 390])('explain why no path is shown, %i pixels wide', async (width) => {
    const ada = suite.graph.people[0]?.id ?? '';
    const alone = `mutation { createUser(input: { name: "Emmy Noether", handle: "emmy${width}" }) { user { id } } }`;
    const { createUser } = await askForData<{ createUser: { user: { id: string } } }>(
      (await suite.cluster.leader()).url,
      alone,
    );
    await untilAllHaveApplied(suite.cluster);
    const { page, close } = await openPage(suite.browser, { viewport: { width, height: 844 } });
    await page.goto(`${suite.cluster.urls[0]}/path/${ada}`);
    await page.getByText('Choose a second person.').waitFor();
    await page.goto(`${suite.cluster.urls[0]}/path/${ada}/${ada}`);
    await page.getByRole('heading', { name: 'That is the same person' }).waitFor();
    await page.goto(`${suite.cluster.urls[0]}/path/${ada}/VXNlcjo5OTk`);
    await page.getByText('One of the two does not exist.').waitFor();
    await page.goto(`${suite.cluster.urls[0]}/path/${ada}/${createUser.user.id}`);
    await page.getByRole('heading', { name: 'Not connected within 6 steps' }).waitFor();
    expect(await axeViolations(page)).toEqual([]);
    expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
    await page.getByRole('link', { name: 'Search up to 20 steps' }).click();
    await page.getByRole('heading', { name: 'Not connected within 20 steps' }).waitFor();
    await page.waitForURL('**?far=true');
    await close();
  });
});
