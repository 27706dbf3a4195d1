// Goal: people and commands are found in one place, by keyboard, and the commands work. Method: three node processes and Chromium; the
// result is compared with a node's answers.
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

describeWithService('the palette', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  it('finds people and runs commands', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[0]}/`);
    await page.locator('.dot-ok').first().waitFor();
    const palette = page.getByRole('combobox', { name: 'Find people and commands' });
    const take = async (text: string, option: string | RegExp): Promise<void> => {
      await page.keyboard.press('Control+k');
      await palette.and(page.locator(':focus')).waitFor();
      await page.keyboard.type(text);
      await page.getByRole('option', { name: option, selected: true }).waitFor();
      await page.keyboard.press('Enter');
      await palette.waitFor({ state: 'detached' });
    };
    await page.keyboard.press('Control+k');
    await palette.waitFor();
    expect(await axeViolations(page)).toEqual([]);
    await page.keyboard.press('Escape');
    await palette.waitFor({ state: 'detached' });

    await take('barbara', /Barbara Liskov/);
    await page.getByRole('heading', { name: 'Barbara Liskov' }).waitFor();
    const isPlugged = async (): Promise<boolean> => {
      const { cluster: state } = await askForData<{ cluster: { nodes: { id: string; plugged: boolean }[] } }>(
        String(suite.cluster.urls[0]),
        '{ cluster { nodes { id plugged } } }',
      );
      return state.nodes.some(({ id, plugged }) => id === 'n3' && plugged);
    };
    await take('unplug n3', /^Unplug n3/);
    await waitFor('n3 to be unplugged', async () => !(await isPlugged()));
    await take('plug n3', 'Plug n3 in');
    await waitFor('n3 to be plugged in', isPlugged);
    await take('clus', 'Go to the cluster g c');
    await page.waitForURL('**/cluster*');
    await page.getByText(/is the leader; 2 of 2 followers connected/).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it('opens the match of the current text, however soon Enter comes', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[0]}/`);
    await page.locator('.dot-ok').first().waitFor();
    // The box appears once the page knows the schema, which may be after it has connected.
    await page.getByRole('combobox', { name: 'Search people' }).waitFor();
    const find = async (key: string, box: string): Promise<void> => {
      await page.keyboard.press(key);
      await page.getByRole('combobox', { name: box }).and(page.locator(':focus')).waitFor();
      await page.keyboard.type('barbara');
      await page.getByRole('option', { name: /Barbara Liskov/, selected: true }).waitFor();
      await page.keyboard.press('Control+A');
      await page.keyboard.type('grace');
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { name: 'Grace Hopper', level: 1 }).waitFor();
      await page.goBack();
      await page.getByRole('heading', { name: 'Recent statuses', level: 1 }).waitFor();
    };
    await find('/', 'Search people');
    await find('Control+k', 'Find people and commands');
    expect(troubles).toEqual([]);
    await close();
  });

  it('takes no shortcut for what is typed before it appears', async () => {
    const { page, close } = await openPage(suite.browser);
    const code = Promise.withResolvers<void>();
    await page.route('**/assets/later*.js', async (route) => {
      await code.promise;
      await route.continue();
    });
    await page.goto(`${suite.cluster.urls[0]}/`);
    const theme = page.getByRole('button', { name: /^Theme: / });
    await theme.waitFor();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('t');
    code.resolve();
    await page.getByRole('combobox', { name: 'Find people and commands' }).waitFor();
    expect(await theme.getAttribute('aria-label')).toBe('Theme: system');
    await close();
  });

  it('finds people by the name in the address', async () => {
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${suite.cluster.urls[2]}/u/grace.hopper`);
    await page.getByRole('heading', { name: 'Grace Hopper', level: 1 }).waitFor();
    await page.goto(`${suite.cluster.urls[2]}/u/hopper`);
    await page.getByRole('heading', { name: 'User not found', level: 1 }).waitFor();
    await page.getByRole('link', { name: /Grace Hopper/ }).click();
    await page.getByRole('heading', { name: 'Grace Hopper', level: 1 }).waitFor();
    await page.goto(`${suite.cluster.urls[2]}/s/nonsense`);
    await page.getByRole('heading', { name: 'Status not found', level: 1 }).waitFor();
    await page.goto(`${suite.cluster.urls[2]}/nowhere`);
    await page.getByRole('heading', { name: 'Page not found', level: 1 }).waitFor();
    await expect.poll(() => page.title()).toBe('Page not found · Instaface');
    expect(troubles).toEqual([]);
    await close();
  });
});
