// Goal: the client works in a real browser with a real cluster. Method: three node processes, Chromium, mouse and keyboard; the page is
// compared with the answers of each node.
import { expect, it } from 'vitest';
import { askForData, askUntilAnswered } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import {
  actAs,
  axeViolations,
  findChromium,
  openPage,
  pressSequence,
  runningAnimations,
  sidewaysOverflow,
  type ChromiumService,
} from './chromium.ts';
import { firstLoadBytes, firstLoadScriptBytes } from './first-load.ts';
import { nodesByThemselves, nodesOnPage } from './cluster-page.ts';
import { cutOffEnv, serveSuite, type ServedSuite } from './served-client.ts';
import { writeSmallGraph, type SmallGraph } from './small-graph.ts';
import { untilLaterCodeIsLoaded } from './later-code.ts';

/** Every page is checked by axe. */
const allPagesBoundMs = 480_000;
const newLeaderBoundMs = 5_000;
const looks = [
  { viewport: { width: 1440, height: 900 }, colorScheme: 'dark', otherScheme: 'light' },
  { viewport: { width: 390, height: 844 }, colorScheme: 'light', otherScheme: 'dark' },
] as const;
/** The rules of axe that depend on the colour scheme. */
const colourRules = ['color-contrast', 'link-in-text-block'];
/** Script and style, compressed. */
const firstLoadBytesMax = 175_000;
const firstLoadScriptBytesMax = 171_000;

interface LinkReport {
  readonly from: string;
  readonly to: string;
  readonly connected: boolean;
}

function stepsOf(suite: ServedSuite<SmallGraph>) {
  const person = (index: number) => {
    const found = suite.graph.people[index];
    if (found === undefined) throw new Error(`the small graph has no person ${index}`);
    return found;
  };

  const visit = async (options: { at: string; path: string; actingAs?: number }) => {
    const watched = await openPage(suite.browser);
    if (options.actingAs !== undefined) await actAs(watched.page, person(options.actingAs).id);
    await watched.page.goto(`${options.at}${options.path}`);
    return watched;
  };

  /** Waits until every node, asked by itself, answers with this count. */
  const everyNodeAnswers = (query: string, wanted: number) =>
    waitFor(`${wanted} from every node for ${query}`, async () => {
      const answers = await Promise.all(
        suite.cluster.urls.map((url) => askForData<{ of: { list: { totalCount: number } } }>(url, query)),
      );
      return answers.every(({ of }) => of.list.totalCount === wanted);
    });

  return { person, visit, everyNodeAnswers };
}

describeWithService('the console', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, writeSmallGraph, { env: cutOffEnv });
  const { person, visit, everyNodeAnswers } = stepsOf(suite);

  it.each(looks)(
    'opens every page without errors in a new browser, $viewport.width pixels wide, $colorScheme and then $otherScheme',
    { timeout: allPagesBoundMs },
    async ({ colorScheme, otherScheme, viewport }) => {
      const paths = [
        '/',
        '/?monitor=ring',
        `/u/${person(0).id}`,
        `/u/${person(0).id}?view=graph`,
        `/u/${person(0).id}?view=friends`,
        `/u/${person(0).id}?view=likes`,
        `/u/${person(0).id}?view=props`,
        `/s/${suite.graph.statuses[0]}`,
        `/path/${person(1).id}`,
        `/path/${person(1).id}/${person(2).id}`,
        '/cluster',
        '/cluster?sel=n2',
        // Bookmarks may have parameters that the page no longer knows.
        '/cluster?view=matrix&kinds=role,vote&entry=3',
        '/cluster?at=n1.gone.7&speed=16&all=true',
        '/?monitor=columns',
      ];
      for (const path of paths) {
        const { page, troubles, close } = await openPage(suite.browser, {
          viewport,
          colorScheme,
          reducedMotion: 'reduce',
        });
        await page.goto(`${suite.cluster.urls[0]}${path}`);
        await page.locator('h1').waitFor();
        await page.locator('.dot-ok').first().waitFor();
        await waitFor('the page to have loaded', async () => (await page.locator('.skeleton').count()) === 0);
        const view = `${path} ${viewport.width} ${colorScheme}`;
        expect([view, await axeViolations(page)]).toEqual([view, []]);
        expect([view, Math.max(await sidewaysOverflow(page), 0)]).toEqual([view, 0]);
        await page.emulateMedia({ colorScheme: otherScheme });
        expect([view, await runningAnimations(page)]).toEqual([view, 0]);
        expect([view, otherScheme, await axeViolations(page, colourRules)]).toEqual([view, otherScheme, []]);
        expect([view, troubles]).toEqual([view, []]);
        await close();
      }
    },
  );

  it('can be navigated by mouse from a person to a friend, a status and a liker, and back', async () => {
    const { page, troubles, close } = await visit({ at: suite.cluster.urls[1] ?? '', path: `/u/${person(0).id}` });
    await page.getByRole('heading', { name: 'Ada Lovelace', level: 1 }).waitFor();
    await page.getByRole('link', { name: /^Friends/ }).click();
    await page.getByRole('link', { name: /Grace Hopper/ }).click();
    await page.getByRole('heading', { name: 'Grace Hopper', level: 1 }).waitFor();
    // Grace posted statuses 1, 7 and 13, and likes those of Ada.
    await page.getByRole('link', { name: 'Status 13 of Grace Hopper' }).click();
    await page.getByRole('heading', { name: 'Status 13 of Grace Hopper', level: 1 }).waitFor();
    await page.getByRole('link', { name: /Barbara Liskov/ }).click();
    await page.getByRole('heading', { name: 'Barbara Liskov', level: 1 }).waitFor();
    await page.getByRole('link', { name: 'Details' }).click();
    await page.locator('.properties').getByText('[ 1, 2, 3 ]').waitFor();
    for (const name of ['Status 13 of Grace Hopper', 'Grace Hopper', 'Ada Lovelace']) {
      await page.goBack();
      await page.getByRole('heading', { name, level: 1 }).waitFor();
    }
    expect(troubles).toEqual([]);
    await close();
  });

  it('can be navigated by keyboard only', async () => {
    const { page, troubles, close } = await visit({ at: suite.cluster.urls[0] ?? '', path: '/', actingAs: 5 });
    await page.locator('[data-card]').first().waitFor();
    for (const key of ['j', 'j', 'o']) await page.keyboard.press(key);
    await page.waitForURL('**/s/**');
    await pressSequence(page, 'g', 'c');
    await page.getByRole('heading', { name: 'Cluster', level: 1 }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('grace');
    await page.getByRole('option', { name: /Grace Hopper/ }).waitFor();
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Grace Hopper', level: 1 }).waitFor();
    await pressSequence(page, 'g', 'g');
    await page.getByRole('heading', { name: 'Recent statuses', level: 1 }).waitFor();
    expect(troubles).toEqual([]);
    await close();
  });

  it('likes and befriends at once, and every node answers the same afterwards', async () => {
    const { page, troubles, close } = await visit({
      at: suite.cluster.urls[2] ?? '',
      path: `/u/${person(4).id}`,
      actingAs: 3,
    });
    await page.getByRole('button', { name: 'Add friend' }).click();
    await page.getByText(/committed #\d+/).waitFor();
    await page.getByRole('button', { name: 'Unfriend' }).waitFor();
    await everyNodeAnswers(`{ of: user(id: "${person(3).id}") { list: friends { totalCount } } }`, 2);
    await everyNodeAnswers(`{ of: user(id: "${person(4).id}") { list: friends { totalCount } } }`, 2);
    await page.getByRole('link', { name: 'Friends 2' }).waitFor();

    const status = suite.graph.statuses[4] ?? '';
    await page.goto(`${suite.cluster.urls[2]}/s/${status}`);
    await page.getByRole('button', { name: 'Like, 1 like', pressed: false }).click();
    await page.getByRole('button', { name: 'Like, 2 likes', pressed: true }).waitFor();
    await page.getByText('Liked by 2 people').waitFor();
    await everyNodeAnswers(`{ of: status(id: "${status}") { list: likedBy { totalCount } } }`, 2);
    await page.getByRole('button', { name: 'Like, 2 likes', pressed: true }).click();
    await page.getByRole('button', { name: 'Like, 1 like', pressed: false }).waitFor();
    await everyNodeAnswers(`{ of: status(id: "${status}") { list: likedBy { totalCount } } }`, 1);
    expect(troubles).toEqual([]);
    await close();
  });

  const postElsewhere = (author: string) =>
    askForData(
      suite.cluster.urls[1] ?? '',
      'mutation ($author: ID!) { postStatus(input: { author: $author, text: "From elsewhere" }) { commit { index } } }',
      { author },
    );

  it('announces new posts of others without moving the page', async () => {
    const { page, troubles, close } = await visit({ at: suite.cluster.urls[0] ?? '', path: '/', actingAs: 0 });
    await page.getByLabel('Post as Ada Lovelace').fill('Written on the page');
    await page.getByRole('button', { name: 'Post', exact: true }).click();
    const first = page.locator('[data-card]').first();
    await first.filter({ hasText: 'Written on the page' }).waitFor();
    const before = await first.boundingBox();
    // The list subscribes from the log index at which it was read, so it does not matter when the socket is ready.
    await postElsewhere(person(1).id);
    await page.getByRole('button', { name: '1 new status' }).waitFor();
    expect(await first.innerText()).toContain('Written on the page');
    expect(Math.abs(((await first.boundingBox())?.y ?? 0) - (before?.y ?? 0))).toBeLessThan(1);
    await page.keyboard.press('n');
    await first.filter({ hasText: 'From elsewhere' }).waitFor();

    // Among the statuses of friends, those of others are not announced. Grace has one friend, Ada.
    const ofFriends = await visit({ at: suite.cluster.urls[0] ?? '', path: '/', actingAs: 1 });
    await ofFriends.page.locator('[data-card]').first().waitFor();
    await ofFriends.page.getByRole('link', { name: 'Friends', exact: true }).click();
    await ofFriends.page.waitForURL('**/?feed=friends');
    await postElsewhere(person(2).id);
    await page.getByRole('button', { name: '1 new status' }).waitFor();
    expect(await ofFriends.page.locator('[data-show-new]').count()).toBe(0);
    await ofFriends.close();
    expect(troubles).toEqual([]);
    await close();
  });

  it('cuts one direction of a link beside the ring, shows it there, and joins it again', async () => {
    const [one] = await suite.cluster.followers();
    if (one === undefined) throw new Error('no follower');
    const [from, to] = [one.options.id, (await suite.cluster.leader()).options.id];
    const { page, troubles, close } = await visit({ at: one.url, path: `/cluster?sel=${from}` });
    const itSays = async (connected: boolean): Promise<boolean> => {
      const query = '{ cluster { links { from to connected } } }';
      const data = await askForData<{ cluster: { links: readonly LinkReport[] } }>(one.url, query);
      return data.cluster.links.find((link) => link.from === from && link.to === to)?.connected === connected;
    };
    const there = page.getByRole('switch', { name: `${from} reaches ${to}` });
    const back = page.getByRole('switch', { name: `${to} reaches ${from}` });
    await there.and(page.locator('[data-state=open]')).focus();
    await page.keyboard.press('Space');
    await page.getByRole('switch', { name: `${from} reaches ${to}`, checked: false }).waitFor();
    await waitFor('the node to have cut it', () => itSays(false));
    await there.and(page.locator('[aria-busy=false]')).waitFor();
    await back.and(page.locator('[aria-checked=true]')).waitFor();
    await page.getByText(`${from} → ${to} is disconnected`).waitFor();
    await page.getByText(`${from} cannot reply to the leader`).waitFor();

    await page.locator(`[data-lane="${from} ${to}"][data-state=cut]`).waitFor({ state: 'attached' });
    await page.locator(`[data-lane="${to} ${from}"][data-state=open]`).waitFor({ state: 'attached' });
    await page.getByRole('link', { name: new RegExp(`^${to} leader T\\d+ · #[\\d,]+, hears 1 of 2`) }).press('Enter');
    await page.waitForURL(`**/cluster?sel=${to}`);
    const says = page.getByRole('region', { name: 'Selected node' });
    await says.getByRole('heading', { name: to }).waitFor();
    await there.click();
    await waitFor('the node to have joined it', () => itSays(true));
    await page.locator(`[data-lane="${from} ${to}"][data-state=open]`).waitFor({ state: 'attached' });
    expect(troubles).toEqual([]);
    await close();
  });

  it('explains the loss of a quorum, keeps showing data, and recovers', async () => {
    const own = await suite.cluster.leader();
    const others = suite.cluster.nodes.filter((node) => node !== own);
    const { page, troubles, close } = await visit({
      at: own.url,
      path: `/s/${suite.graph.statuses[9]}?monitor=ring`,
      actingAs: 0,
    });
    const plugs = others.map((node) => page.getByRole('switch', { name: `${node.options.id} plugged in` }));
    for (const plug of plugs) await plug.click();
    await page.getByText('1 of 3 voters is connected, 2 are needed.').waitFor();
    const leaderless = page.locator('[data-figure=leader] dd').filter({ hasText: /^none, \d/ });
    const since = await leaderless.innerText();
    await waitFor('the time without a leader to go on', async () => (await leaderless.innerText()) !== since);
    await page.getByRole('button', { name: 'Like, 1 like', pressed: false }).click();
    await page.getByText('Not liked').waitFor();
    await page.getByRole('button', { name: 'Like, 1 like', pressed: false }).waitFor();
    await page.getByRole('link', { name: 'Edsger Dijkstra' }).first().click();
    await page.getByRole('heading', { name: 'Edsger Dijkstra', level: 1 }).waitFor();
    await page.goBack();

    await plugs[0]?.click();
    await page.getByText(/is the leader; 1 of 2 followers connected/).waitFor();
    // The like may already be in the log, and then it commits by itself. The retry uses the key of the first attempt, so the like counts
    // once. Reads that failed in between have their own Retry, until the page reads again by itself.
    await page.getByRole('status').getByRole('button', { name: 'Retry' }).click();
    await page.getByText(/committed #\d+/).waitFor();
    await page.getByRole('button', { name: 'Like, 2 likes', pressed: true }).waitFor();
    await plugs[1]?.click();
    await everyNodeAnswers(`{ of: status(id: "${suite.graph.statuses[9]}") { list: likedBy { totalCount } } }`, 2);
    expect(troubles).toEqual([]);
    await close();
  });

  it('loads what its node lacks from another one while its node is cut off, and keeps its data', async () => {
    const [follower] = await suite.cluster.followers();
    if (follower === undefined) throw new Error('no follower');
    const { id } = follower.options;
    const plug = (plugged: boolean) =>
      askForData(follower.url, `mutation { setPlugged(node: "${id}", plugged: ${plugged}) { id } }`);
    await plug(false);
    const { page, close } = await visit({ at: follower.url, path: `/?via=${id}` });
    // This node does not have the statuses in memory, and cannot ask the leader for them.
    await page.getByRole('link', { name: 'Ada Lovelace' }).first().waitFor();
    await waitFor('nothing to be wrong', async () => (await page.getByRole('alert').count()) === 0);

    await page.getByText(`${id} is unplugged`).first().waitFor();
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.getByRole('link', { name: 'Home', exact: true }).click();
    await page.getByRole('link', { name: 'Ada Lovelace' }).first().waitFor();
    await plug(true);
    await suite.cluster.waitUntilReady();
    await close();
  });

  it('switches to another node by itself when its own dies', async () => {
    const [follower] = await suite.cluster.followers();
    if (follower === undefined) throw new Error('no follower');
    const { page, close } = await visit({ at: follower.url, path: '/' });
    await page.getByText(`live via ${follower.options.id}`).waitFor();
    await page.locator('[data-card]').first().waitFor();
    // The page learns the other nodes with the name of the cluster.
    await page.locator('.crumbs [title]').waitFor();
    await untilLaterCodeIsLoaded(page);
    await follower.kill();
    await page
      .getByText(/live via n\d/)
      .filter({ hasNotText: follower.options.id })
      .waitFor();
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    await page.locator(`[data-node=${follower.options.id}][data-status=unreachable]`).waitFor();
    await page.getByRole('link', { name: 'Home', exact: true }).click();
    await page.getByRole('link', { name: 'Ada Lovelace' }).first().click();
    await page.getByRole('heading', { name: 'Ada Lovelace', level: 1 }).waitFor();
    follower.start();
    await suite.cluster.waitUntilReady();
    await close();
  });

  it('takes back the end of a friendship, which then has its properties again', async () => {
    const [me, friend] = [person(1), person(2)];
    const url = suite.cluster.urls[0] ?? '';
    const ends = `user: "${me.id}", friend: "${friend.id}"`;
    await askForData(url, `mutation { befriend(input: { ${ends}, properties: { met: "at Yale" } }) { changed } }`);
    const { page, troubles, close } = await visit({ at: url, path: `/u/${friend.id}`, actingAs: 1 });
    await page.getByRole('button', { name: 'Unfriend' }).click();
    await page.getByRole('button', { name: 'Add friend' }).waitFor();
    await page.getByRole('button', { name: 'Undo' }).click();
    await page.getByText(`Friends with ${friend.name}`).waitFor();
    const query = `{ association(from: "${me.id}", type: "friend", to: "${friend.id}") { properties } }`;
    await expect.poll(() => askForData(url, query)).toEqual({ association: { properties: { met: 'at Yale' } } });
    expect(troubles).toEqual([]);
    await close();
  });

  it('keeps its first load below the size limit', () => {
    expect(firstLoadBytes()).toBeLessThanOrEqual(firstLoadBytesMax);
    expect(firstLoadScriptBytes()).toBeLessThanOrEqual(firstLoadScriptBytesMax);
  });
});

describeWithService('the console with quick elections', findChromium(), (chromium: ChromiumService) => {
  // An election begins after one second, or two, which leaves time within `newLeaderBoundMs`.
  const env = { ...cutOffEnv, INSTAFACE_ELECTION_TIMEOUT_TICKS: '40' };
  const suite = serveSuite(chromium, writeSmallGraph, { env });
  const { visit, everyNodeAnswers } = stepsOf(suite);

  it('unplugs the leader by its switch, shows the next one, and plugs it in again', async () => {
    const old = await suite.cluster.leader();
    const oldId = old.options.id;
    const { page, troubles, close } = await visit({
      at: old.url,
      path: `/s/${suite.graph.statuses[8]}`,
      actingAs: 0,
    });
    // The status is now in the node's memory. Once unplugged, the node can serve only what it has there.
    await page.getByRole('button', { name: 'Like, 1 like', pressed: false }).waitFor();
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    const agrees = () =>
      waitFor('the table to say what each node says of itself', async () => {
        const [shown, own] = [await nodesOnPage(page), await nodesByThemselves(suite.cluster)];
        return JSON.stringify(shown) === JSON.stringify(own);
      });
    await page.locator(`[data-node-row=${oldId}]`).waitFor();
    // Another node may have been elected while the page was loading.
    await askUntilAnswered(old.url, `mutation { transferLeadership(to: "${oldId}") { term } }`);
    await page.locator(`[data-node=${oldId}][data-status=leader]`).waitFor();
    await agrees();
    const oldTerm = Number(await page.locator(`[data-node-row=${oldId}] [data-cell=term]`).innerText());

    const plug = page.getByRole('switch', { name: `${oldId} plugged in` });
    await plug.click();
    // The switch changes with the next frame that is drawn.
    await page.getByRole('switch', { name: `${oldId} plugged in`, checked: false }).waitFor();
    const next = page.locator(`[data-status=leader]:not([data-node=${oldId}])`);
    await next.waitFor({ timeout: newLeaderBoundMs });
    await page.locator(`[data-node=${oldId}][data-status=unreachable]`).waitFor();
    await page.getByText(`${oldId} is unplugged. You are connected to`).waitFor();
    await agrees();
    const nextId = await next.getAttribute('data-node');
    expect(Number(await page.locator(`[data-node-row=${nextId}] [data-cell=term]`).innerText())).toBeGreaterThan(
      oldTerm,
    );

    // The unplugged node refuses the like, so the page sends it to another one.
    await page.goto(`${old.url}/s/${suite.graph.statuses[8]}?via=${oldId}`);
    await page.getByRole('button', { name: 'Like, 1 like', pressed: false }).click();
    await page.locator('.toast-ok').getByText('Liked').waitFor();
    await page.getByRole('button', { name: 'Like, 2 likes', pressed: true }).waitFor();

    await page.goto(`${old.url}/cluster`);
    await plug.waitFor();
    // The other two hold an election whenever one of them stands still for a second.
    const leaderId = (await suite.cluster.leader()).options.id;
    await plug.click();
    await page.locator(`[data-node=${oldId}][data-status=follower]`).waitFor();
    await waitFor('it to have caught up', async () => {
      return (await page.locator(`[data-node-row=${oldId}] [data-cell=lag]`).innerText()) === '0';
    });
    await page.getByText(new RegExp(`${leaderId} is the leader; 2 of 2 followers connected`)).waitFor();
    await agrees();
    await everyNodeAnswers(`{ of: status(id: "${suite.graph.statuses[8]}") { list: likedBy { totalCount } } }`, 2);
    expect(troubles).toEqual([]);
    await close();
  });
});
