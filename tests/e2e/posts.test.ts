// Goal: posts lead to people and to other posts, reach whom they mention, and can be shared and deleted. Method: two readers, each in a browser of their own.
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { writeBatch } from '../support/load/write-batch.ts';
import { describeWithService } from '../support/services/services.ts';
import { actAs, axeViolations, findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveSuite, untilAllHaveApplied } from './served-client.ts';
import { writeSmallGraph } from './small-graph.ts';

describeWithService('posts', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph);

  const openAs = async (index: number, path = '/') => {
    const watched = await openPage(suite.browser, { permissions: ['clipboard-read', 'clipboard-write'] });
    await actAs(watched.page, suite.graph.people[index]?.id);
    await watched.page.goto(`${suite.cluster.urls[index % 3]}${path}`);
    return watched;
  };
  const post = async ({ page }: Awaited<ReturnType<typeof openAs>>, text: string): Promise<void> => {
    await page.getByLabel(/^Post as/).fill(text);
    await page.getByRole('button', { name: 'Post', exact: true }).click();
    await page.getByRole('article').filter({ hasText: text }).waitFor();
  };

  it('tell whom they mention, and lead to the person and to posts with the same hashtag', async () => {
    const [ada, grace] = [await openAs(0), await openAs(1)];
    await ada.page.getByRole('button', { name: 'Notifications', exact: true }).waitFor();
    await post(grace, 'The first #bug, and no #bugbear');
    await post(grace, 'Another #Bug for @ada.lovelace.');
    await post(grace, 'A bug without a sign');
    await ada.page.getByRole('button', { name: 'Notifications, 1 new' }).click();
    await ada.page.getByRole('link', { name: /Grace Hopper mentioned you/ }).click();
    await ada.page.getByRole('heading', { name: 'Another #Bug' }).getByRole('link', { name: '#Bug' }).click();
    await ada.page.getByRole('heading', { name: 'Statuses with #Bug', level: 1 }).waitFor();
    await expect
      .poll(() => ada.page.locator('.card-text').allTextContents())
      .toEqual(['Another #Bug for @ada.lovelace.', 'The first #bug, and no #bugbear']);
    expect(await axeViolations(ada.page)).toEqual([]);

    await ada.page.getByRole('combobox', { name: 'Search people' }).fill('bug');
    await ada.page.getByRole('option', { name: 'Statuses with bug' }).click();
    await ada.page.getByRole('heading', { name: 'Statuses with bug', level: 1 }).waitFor();
    await expect.poll(() => ada.page.locator('.card').count()).toBe(3);
    expect(await axeViolations(ada.page)).toEqual([]);
    await ada.page.getByRole('link', { name: '@ada.lovelace' }).click();
    await ada.page.getByRole('heading', { name: 'Ada Lovelace', level: 1 }).waitFor();
    for (const { troubles, close } of [ada, grace]) {
      expect(troubles).toEqual([]);
      await close();
    }
  });

  it('can be shared, and deleted with a way back', async () => {
    const watched = await openAs(2);
    const { page, troubles, close } = watched;
    await post(watched, 'Not for long');
    const card = page.getByRole('article').filter({ hasText: 'Not for long' });
    await card.getByRole('button', { name: 'Share' }).click();
    await page.getByText('Link copied').waitFor();
    const link = await page.evaluate<string>('navigator.clipboard.readText()');
    const status = link.split('/').at(-1) ?? '';
    const exists = async (): Promise<boolean> => {
      await untilAllHaveApplied(suite.cluster);
      return (
        (await askForData<{ status: unknown }>(suite.cluster.urls[0] ?? '', `{ status(id: "${status}") { id } }`))
          .status !== null
      );
    };
    expect(await exists()).toBe(true);

    const remove = async (): Promise<void> => {
      await card.getByRole('button', { name: 'Delete' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
      await card.waitFor({ state: 'detached' });
    };
    await remove();
    await page.getByRole('button', { name: 'Undo' }).click();
    await card.waitFor();
    expect(await exists()).toBe(true);
    await remove();
    await page.getByText(/Status deleted committed/).waitFor();
    expect(await exists()).toBe(false);
    expect(troubles).toEqual([]);
    await close();
  });

  it('are deleted at once when the page is closed', async () => {
    const watched = await openAs(3);
    const { page, close } = watched;
    await post(watched, 'Gone with the page');
    const card = page.getByRole('article').filter({ hasText: 'Gone with the page' });
    const found = (): Promise<unknown> =>
      askForData(suite.cluster.urls[0] ?? '', '{ searchStatuses(text: "gone") { totalCount } }');
    await expect.poll(found).toEqual({ searchStatuses: { totalCount: 1 } });
    await card.getByRole('button', { name: 'Delete' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await card.waitFor({ state: 'detached' });
    await Promise.all([page.waitForEvent('close'), page.close({ runBeforeUnload: true })]);
    await expect.poll(found).toEqual({ searchStatuses: { totalCount: 0 } });
    await close();
  });

  it('and friends are found by their names, among those of one person', async () => {
    const { page, troubles, close } = await openAs(0, `/u/${suite.graph.people[0]?.id}?view=friends`);
    await page.getByRole('link', { name: /Radia Perlman/ }).waitFor();
    await page.getByLabel('Search friends').fill('lamp');
    await page.getByRole('link', { name: /Radia Perlman/ }).waitFor({ state: 'detached' });
    await expect.poll(() => page.locator('.person-name').allTextContents()).toEqual(['Leslie Lamport']);
    // She is no friend of hers.
    await page.getByLabel('Search friends').fill('ada');
    await page.getByText('No friend of that name.').waitFor();
    expect(await axeViolations(page)).toEqual([]);
    expect(troubles).toEqual([]);
    await close();
  });

  it('can be answered while the number of their replies cannot be read', async () => {
    const { page, close } = await openPage(suite.browser);
    const errors = [{ message: 'nobody leads', extensions: { code: 'NO_LEADER' } }];
    await page.route('**/graphql', (route) =>
      route.request().postData()?.includes('Conversations') ? route.fulfill({ json: { errors } }) : route.fallback(),
    );
    await page.goto(suite.cluster.urls[0] ?? '');
    await page.getByRole('link', { name: 'Reply', exact: true }).first().waitFor();
    await close();
  });

  it('follow likes and replies at once, and say when the status of a reply is gone', async () => {
    const [ada, grace] = [await openAs(0), await openAs(1)];
    await post(ada, 'Soon gone');
    const card = ada.page.getByRole('article', { name: 'Status: Soon gone' });
    const path = (await card.locator('[data-open]').getAttribute('href')) ?? '';
    await grace.page.goto(new URL(path, grace.page.url()).href);
    await grace.page.getByRole('button', { name: 'Like, 0 likes' }).click();
    const likers = grace.page.getByRole('complementary').filter({ hasText: 'Liked by 1 person' });
    await likers.getByRole('link', { name: /Grace Hopper/ }).waitFor();
    expect(await likers.innerText()).not.toMatch(/new like|Nobody/);
    await card.getByRole('button', { name: 'Like, 1 like' }).waitFor();

    const reply = async (text: string): Promise<void> => {
      await grace.page.getByLabel(/^Reply as/).fill(text);
      await grace.page.getByRole('button', { name: 'Reply', exact: true }).click();
    };
    for (const length of [5_001, 20_000]) {
      await reply('x'.repeat(length));
      await grace.page.getByText('A status needs a text of at most 5,000 characters.').waitFor();
    }
    await reply('A late answer');
    await card.getByRole('link', { name: '1 reply' }).waitFor();
    await grace.page.getByRole('link', { name: 'A late answer' }).click();
    await grace.page.getByRole('heading', { name: 'A late answer' }).waitFor();

    const id = path.split('/').at(-1);
    await askForData(suite.cluster.urls[0] ?? '', `mutation { deleteStatus(input: { id: "${id}" }) { deletedId } }`);
    await card.waitFor({ state: 'detached' });
    await grace.page.getByText('In answer to a status that is deleted or hidden').waitFor();
    await grace.page.goBack();
    await grace.page.getByRole('heading', { name: 'Status not found' }).waitFor();
    for (const { troubles, close } of [ada, grace]) {
      expect(troubles).toEqual([]);
      await close();
    }
  });

  it('stay under the pointer when one above them goes, and new ones come into view on request', async () => {
    const url = suite.cluster.urls[0] ?? '';
    const write = async (text: string): Promise<string> => {
      const input = `{ author: "${suite.graph.people[2]?.id}", text: "${text}" }`;
      type Posted = { postStatus: { status: { id: string } } };
      return (await askForData<Posted>(url, `mutation { postStatus(input: ${input}) { status { id } } }`)).postStatus
        .status.id;
    };
    await write('Below');
    const above = await write('Above');
    const { page, close } = await openAs(0);
    const like = page.getByRole('article', { name: 'Status: Below' }).locator('[data-like]');
    await page.getByLabel(/^Post as/).waitFor();
    await page.getByRole('article', { name: 'Status: Below' }).getByRole('button', { name: 'Share' }).waitFor();
    await like.hover();
    const before = (await like.boundingBox())?.y ?? 0;
    await askForData(url, `mutation { deleteStatus(input: { id: "${above}" }) { deletedId } }`);
    await page.getByText('Above', { exact: true }).waitFor({ state: 'detached' });
    expect(Math.abs(((await like.boundingBox())?.y ?? 0) - before)).toBeLessThan(2);

    await page.evaluate('scrollTo(0, 900)');
    await write('Newest');
    await page.getByRole('button', { name: '1 new status' }).click();
    const newest = page.getByRole('article', { name: 'Status: Newest' });
    await expect.poll(async () => (await newest.boundingBox())?.y).toBeGreaterThan(0);
    expect(await page.locator('[data-gap]').count()).toBe(0);
    await close();
  });

  it('make a friend once at a double click, and keep a reply whose status has gone', async () => {
    const { page, close } = await openAs(3, `/u/${suite.graph.people[4]?.id}`);
    await page.getByRole('button', { name: 'Add friend', disabled: false }).click();
    const unfriend = page.getByRole('button', { name: 'Unfriend', disabled: false });
    await unfriend.waitFor();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    expect(await unfriend.count()).toBe(1);

    await page.locator('[data-open]').last().click();
    await page.getByLabel(/^Reply as/).fill('Half a thought');
    const id = page.url().split('/').at(-1);
    await askForData(suite.cluster.urls[0] ?? '', `mutation { deleteStatus(input: { id: "${id}" }) { deletedId } }`);
    await page.getByText('Your reply was not sent: Half a thought').waitFor();
    // No node can correct the list that Back shows.
    for (const node of suite.cluster.nodes) node.signal('SIGSTOP');
    await page.goBack();
    await page.locator('[data-card]').first().waitFor();
    const links = await page.locator(`a[href$="/s/${id}"]`).count();
    for (const node of suite.cluster.nodes) node.signal('SIGCONT');
    expect(links).toBe(0);
    await close();
    await suite.cluster.waitUntilReady();
  });

  it('stand beside a graph that has the new friend of the reader', async () => {
    const url = suite.cluster.urls[0] ?? '';
    const people = ['Kim', 'Lou'].map((name) => ({
      createEntity: { type: 'User', properties: { name, handle: name } },
    }));
    const [id = '', friend = ''] = await writeBatch(url, people);
    const { page, close } = await openPage(suite.browser);
    await actAs(page, id);
    await page.goto(url);
    const graph = (text: string) => page.locator(`.ego-preview [aria-label^="${text}"]`);
    await page.getByRole('heading', { name: 'People to befriend' }).waitFor();
    await page.getByRole('link', { name: 'Your profile: Kim' }).click();
    await writeBatch(url, [{ addAssociation: { from: id, type: 'friend', to: friend } }]);
    await page.getByRole('link', { name: 'Home', exact: true }).click();
    await graph('Kim and 1 person').waitFor();
    await close();
  });
});
