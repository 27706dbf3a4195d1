// Goal: a change to a person or a status is shown at once. Afterwards either every node has it, or the page takes it back and gives the
// reason.
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { actAs, axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

describeWithService('properties', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  const openAs = async (person: { readonly id: string; readonly name: string } | undefined) => {
    const watched = await openPage(suite.browser);
    await actAs(watched.page, person?.id);
    return watched;
  };

  it('show changes at once, and revert those that are refused', async () => {
    const id = suite.graph.people[5]?.id;
    const url = suite.cluster.urls[1] ?? '';
    const { page, troubles, close } = await openAs(suite.graph.people[5]);
    await page.goto(`${url}/u/${id}?view=props`);
    const properties = page.locator('.properties');
    await page.getByRole('button', { name: 'Change field' }).press('Enter');
    await page.keyboard.press('Control+A');
    await page.keyboard.type('spanning trees');
    await page.keyboard.press('Enter');
    await page.getByText(/Changed field committed #\d+/).waitFor();
    await properties.getByText('spanning trees').waitFor();
    await page.locator('[data-edit=field]:focus').waitFor();

    await page.getByRole('button', { name: 'Add a property' }).click();
    await page.getByLabel('Name of the property').fill('field');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('field already exists. Edit it above.').waitFor();
    await page.getByLabel('Name of the property').fill('patents');
    await page.getByLabel('Kind of value').selectOption('number');
    await page.getByLabel('Value', { exact: true }).fill('many');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Enter a number').waitFor();
    expect(await axeViolations(page)).toEqual([]);
    await page.getByLabel('Value', { exact: true }).fill('100');
    await page.getByRole('button', { name: 'Save' }).click();
    const toast = page.getByText(/Changed patents committed #\d+/);
    await toast.waitFor();
    const propertiesOf = async (node: string): Promise<Record<string, unknown> | undefined> => {
      const data = await askForData<{ user: { properties: Record<string, unknown> } }>(
        node,
        `{ user(id: "${id}") { properties } }`,
      );
      return data.user.properties;
    };
    await waitFor('every node to answer both', async () => {
      const answers = await Promise.all(suite.cluster.urls.map(propertiesOf));
      return answers.every((own) => own?.['patents'] === 100 && own['field'] === 'spanning trees');
    });

    // Another client changes the person just before the page's own change arrives. So the page would overwrite a value that it has not
    // seen.
    await page.getByRole('button', { name: 'Change patents' }).click();
    const [own] = await Promise.all([
      page.waitForRequest((request) => request.postData()?.includes('UpdatePerson') === true),
      (async () => {
        await page.route('**/graphql', async (route) => {
          if (route.request().postData()?.includes('UpdatePerson') !== true) return route.continue();
          const change = `mutation { updateUser(input: { id: "${id}", properties: { patents: 101 } }) { commit { index } } }`;
          await askForData(url, change);
          return route.continue();
        });
        await page.getByLabel('Value', { exact: true }).fill('1');
        await page.getByRole('button', { name: 'Save' }).click();
      })(),
    ]);
    expect(own.postDataJSON()).toMatchObject({ variables: { input: { properties: { patents: 1 } } } });
    await page.getByText('This was changed in the meantime.').waitFor();
    await expect.poll(() => page.getByLabel('Value', { exact: true }).inputValue()).toBe('1');
    await page.unroute('**/graphql');
    await page.getByRole('button', { name: 'Cancel' }).click();
    await properties.getByText('101', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Change patents' }).click();
    // Waits until the message of the first change is gone: it would be taken for that of the next one.
    await toast.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Remove' }).click();
    await toast.waitFor();
    await properties.getByText('patents').waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
  });

  it('include the text of a status, which can be changed too', async () => {
    const id = suite.graph.statuses[2] ?? '';
    const { page, troubles, close } = await openAs(suite.graph.people[2]);
    await page.goto(`${suite.cluster.urls[0]}/s/${id}`);
    await page.getByRole('button', { name: 'Change text' }).press('Enter');
    await page.getByLabel('Value', { exact: true }).fill('Written anew');
    await page.keyboard.press('Enter');
    await page.getByText(/Changed text committed #\d+/).waitFor();
    await page.getByRole('heading', { name: 'Written anew', level: 1 }).waitFor();
    await waitFor('every node to answer it', async () => {
      const query = `{ status(id: "${id}") { text } }`;
      const answers = await Promise.all(
        suite.cluster.urls.map((url) => askForData<{ status: { text: string } }>(url, query)),
      );
      return answers.every(({ status }) => status.text === 'Written anew');
    });
    expect(troubles).toEqual([]);
    await close();
  });

  it('show their controls only to the owner', async () => {
    for (const reader of [undefined, suite.graph.people[1]]) {
      const { page, close } = reader === undefined ? await openPage(suite.browser) : await openAs(reader);
      for (const path of [`/u/${suite.graph.people[5]?.id}`, `/s/${suite.graph.statuses[5]}`, '/']) {
        await page.goto(`${suite.cluster.urls[0]}${path}`);
        await page
          .getByRole('link', { name: 'Radia Perlman' })
          .or(page.getByRole('heading', { name: 'Radia Perlman' }))
          .first()
          .waitFor();
        // It comes together with the others.
        await page.getByRole('button', { name: 'Share' }).first().waitFor();
        const tools = page.locator('main').getByRole('button', { name: /^(Edit|Delete|Change|Add a property)/ });
        // Grace finds these on her own statuses on the start page, and only there.
        const own = page
          .locator('[data-card]')
          .filter({ has: page.getByRole('link', { name: 'Grace Hopper', exact: true }) });
        expect(await tools.count()).toBe(path === '/' && reader !== undefined ? 2 * (await own.count()) : 0);
      }
      await close();
    }
  });
});
