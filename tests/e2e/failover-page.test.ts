// Goal: during a failover, readers can keep using the page: the switches stay where they are, the roles are shown in full, and a page whose
// node is unplugged moves to another node. Method: three node processes and Chromium; the positions of the switches are read with every frame.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { ask, askForData, type TestCluster } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { checkEveryLook } from './every-look.ts';
import { cutOffEnv, serveSuite } from './served-client.ts';

const phone = { width: 390, height: 844 };

/** From now on, records every position that a switch of the table has. */
const watchSwitches = `(() => {
  window.positions = {};
  const look = () => {
    for (const one of document.querySelectorAll('.node-table [role=switch]')) {
      const { x, y } = one.getBoundingClientRect();
      (window.positions[one.ariaLabel] ??= new Set()).add(Math.round(x + scrollX) + ' ' + Math.round(y + scrollY));
    }
    requestAnimationFrame(look);
  };
  look();
})()`;

const positionsOf = (page: Page): Promise<Readonly<Record<string, readonly string[]>>> =>
  page.evaluate(
    'Object.fromEntries(Object.entries(window.positions).map(([name, positions]) => [name, [...positions]]))',
  );

/** Roles in the table that are longer than their cell, such as `unreachable`. */
const cutRoles = (page: Page): Promise<readonly string[]> =>
  page.evaluate(`[...document.querySelectorAll('.node-table .role')]
    .filter((role) => role.scrollWidth > role.clientWidth)
    .map((role) => role.textContent)`);

/** The fields of a mutation that cut or restore all links of a node. */
function setLinks({ nodes }: TestCluster, id: string, connected: boolean): string {
  return nodes
    .filter(({ options }) => options.id !== id)
    .flatMap(({ options }) => [`from: "${id}", to: "${options.id}"`, `from: "${options.id}", to: "${id}"`])
    .map((ends, nth) => `l${nth}: setLink(${ends}, connected: ${connected}) { id }`)
    .join(' ');
}

const createSomeone = (): string =>
  `createUser(input: { handle: "p${crypto.randomUUID().slice(0, 8)}", name: "Someone" }) { commit { index } }`;

/** Cuts the leader off, and lets it write an entry. Null: it stepped down first, and is connected again. */
async function writeAlone(cluster: TestCluster): Promise<{ readonly id: string; readonly url: string } | null> {
  const leader = await cluster.leader();
  const [id, url] = [leader.options.id, leader.url];
  ask(url, `mutation { ${setLinks(cluster, id, false)} ${createSomeone()} }`).catch(() => null);
  const own = await waitFor('the leader to step down', async () => {
    type State = { cluster: { nodes: { id: string; role: string; lastIndex: string; commitIndex: string }[] } };
    const state = await askForData<State>(url, '{ cluster { nodes { id role lastIndex commitIndex } } }');
    return state.cluster.nodes.find((node) => node.id === id && node.role !== 'LEADER') ?? null;
  });
  if (own.lastIndex !== own.commitIndex) return { id, url };
  await askForData(url, `mutation { ${setLinks(cluster, id, true)} }`);
  return null;
}

describeWithService('the page during a failover', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, async () => undefined, { env: cutOffEnv });

  it.each([
    { path: '/cluster', width: 1440 },
    { path: '/?monitor=ring', width: 1440 },
    { path: '/cluster', width: 390 },
  ])('keeps the plug switches of $path in their positions, $width pixels wide', async (view) => {
    const [other] = await suite.cluster.followers();
    const otherId = String(other?.options.id);
    const leaderId = (await suite.cluster.leader()).options.id;
    const url = String(other?.url);
    const plug = (id: string, plugged: boolean) =>
      askForData(url, `mutation { setPlugged(node: "${id}", plugged: ${plugged}) { id } }`);
    const { page, close } = await openPage(suite.browser, {
      viewport: { width: view.width, height: 900 },
      reducedMotion: 'no-preference',
    });
    await page.goto(`${url}${view.path}`);
    await page.getByText(/is the leader; 2 of 2 followers/).waitFor();
    await page.evaluate(watchSwitches);
    await plug(leaderId, false);
    await page.locator('[data-node-row] .role-leader').waitFor();
    // Without a majority there are several notices, and long ones.
    await plug(otherId, false);
    await page.getByText(/^1 of 3 voters/).waitFor();
    expect(await cutRoles(page)).toEqual([]);
    await plug(otherId, true);
    await plug(leaderId, true);
    await page.getByText(/is the leader; 2 of 2 followers/).waitFor();
    const positions = await positionsOf(page);
    expect(Object.keys(positions)).toHaveLength(3);
    expect(Object.entries(positions).filter(([, all]) => all.length > 1)).toEqual([]);
    await close();
    await suite.cluster.waitUntilReady();
  });

  it('names the role of a dead node in full beside the graph', async () => {
    const [follower] = await suite.cluster.followers();
    const id = String(follower?.options.id);
    const { page, close } = await openPage(suite.browser, { viewport: { width: 1200, height: 900 } });
    await page.goto(`${(await suite.cluster.leader()).url}/?monitor=ring`);
    await follower?.kill();
    await page.locator(`[data-node-row=${id}]`).getByText('unreachable').waitFor();
    expect(await cutRoles(page)).toEqual([]);
    await close();
    follower?.start();
    await suite.cluster.waitUntilReady();
  });

  it('moves on when its own leader is unplugged, says who took over, and lets the reader stay', async () => {
    const {
      url,
      options: { id },
    } = await suite.cluster.leader();
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${url}/?monitor=ring`);
    await page.getByText(/is the leader; 2 of 2 followers/).waitFor();
    await page.getByRole('switch', { name: `${id} plugged in` }).click();
    await page.getByText(new RegExp(`${id} is unplugged. You are connected to n\\d now.`)).waitFor();
    await page.getByRole('button', { name: new RegExp(`^Connection: live via (?!${id})`) }).waitFor();
    await page.getByRole('button', { name: `Stay with ${id}` }).click();
    await page
      .getByText(
        new RegExp(`^n\\d took over from ${id}: writes paused for about [\\d.]+ m?s, and no confirmed change was lost`),
      )
      .waitFor();
    const offer = page.getByRole('button', { name: /^Switch to n\d$/ });
    await offer.waitFor();
    await page.reload();
    await page.getByText(`You are connected to ${id}, which is unplugged.`).waitFor();
    await checkEveryLook(page);
    await offer.click();
    await page.waitForURL(new RegExp(`via=(?!${id})`));
    await page.getByText(`You are connected to ${id}`).waitFor({ state: 'detached' });
    await page.getByRole('button', { name: new RegExp(`^Connection: live via (?!${id})`) }).waitFor();
    await askForData(url, `mutation { setPlugged(node: "${id}", plugged: true) { id } }`);
    await suite.cluster.waitUntilReady();
    expect(troubles).toEqual([]);
    await close();
  });

  it('shows how the entry of a former leader is replaced, and keeps its charts', async () => {
    const { page, close } = await openPage(suite.browser);
    await page.goto(`${(await suite.cluster.followers())[0]?.url}/cluster`);
    type Created = { createUser: { commit: { index: string } } };
    const { createUser } = await askForData<Created>(
      (await suite.cluster.leader()).url,
      `mutation { ${createSomeone()} }`,
    );
    const spread = page.locator('.log [data-entry=committed]', { hasText: `#${createUser.commit.index} ` });
    await expect.poll(() => spread.count(), { timeout: 30_000 }).toBe(3);

    const { id, url } = await waitFor('a leader to write alone', () => writeAlone(suite.cluster), 60_000);
    const log = page.getByRole('list', { name: `Log of ${id}` });
    const [index, term] = (await log.locator('[data-entry=stale]').first().innerText()).split(/\s/);
    await checkEveryLook(page);
    await askForData(url, `mutation { ${setLinks(suite.cluster, id, true)} }`);
    await log.locator('[data-entry=committed]', { hasText: `${index} `, hasNotText: `${term},` }).waitFor();

    const usage = page.getByRole('region', { name: 'What each node uses' }).getByRole('row', { name: id });
    await waitFor('the reads to be counted', async () => {
      await askForData(url, '{ __typename }');
      return /^n\d\s+[1-9][\d.]*\s+\d+ MB\s+[\d.,]+ [MG]B$/.test(await usage.innerText());
    });
    const samples = async () =>
      ((await page.locator('path.chart-writes').getAttribute('d')) ?? '').split(/[ML]/).length;
    await waitFor('some samples', () => ask(url, '{ __typename }').then(async () => (await samples()) > 5), 30_000);
    const before = await samples();
    await page.reload();
    expect(await samples()).toBeGreaterThan(before);
    await close();
    await suite.cluster.waitUntilReady();
  });

  it('says on a phone that it is not connected, until it is again', async () => {
    const { page, close } = await openPage(suite.browser, { viewport: phone });
    let requests = 0;
    page.on('request', () => (requests += 1));
    page.on('requestfinished', () => (requests -= 1));
    page.on('requestfailed', () => (requests -= 1));
    // The notice is loaded soon after the page. Later no node can send it.
    const notice = page.waitForResponse('**/assets/later*.js');
    await page.goto(`${suite.cluster.urls[0]}/`);
    await notice;
    await waitFor('the page to be loaded as a whole', () => requests === 0);
    // The page says that its data is old only if it has seen the cluster.
    await page.locator('.crumbs [title]').waitFor({ state: 'attached' });
    await Promise.all(suite.cluster.nodes.map((node) => node.kill()));
    await page.getByText('Not connected. You see old data').waitFor();
    expect(await page.locator('.light-nodes > :not([data-status=unreachable])').count()).toBe(0);
    await page.getByRole('button', { name: 'Surprise me' }).click();
    await page.getByText('No node of the cluster answered.').first().waitFor();
    expect(await axeViolations(page)).toEqual([]);
    expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
    suite.cluster.start();
    await suite.cluster.waitUntilReady();
    await page.getByText('Not connected.').waitFor({ state: 'detached' });
    await expect.poll(() => page.getByText('No node of the cluster answered.').count(), { timeout: 20_000 }).toBe(0);
    await close();
  });

  it('moves to another node by itself when its node has lost the leader', async () => {
    const [follower] = await suite.cluster.followers();
    const id = String(follower?.options.id);
    const leader = await suite.cluster.leader();
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${follower?.url}/`);
    await page.getByRole('button', { name: `Connection: live via ${id}` }).waitFor();
    await page.getByText('Nobody has posted yet.').waitFor();
    await askForData(leader.url, `mutation { ${setLinks(suite.cluster, id, false)} }`);
    const input = '{ handle: "ada", name: "Ada", idempotencyKey: "ada" }';
    const { createUser } = await askForData<{ createUser: { user: { id: string } } }>(
      leader.url,
      `mutation { createUser(input: ${input}) { user { id } } }`,
    );
    const status = `{ author: "${createUser.user.id}", text: "Written while ${id} was alone" }`;
    await askForData(leader.url, `mutation { postStatus(input: ${status}) { commit { index } } }`);
    await page.getByText(new RegExp(`${id} has lost the other nodes. You are connected to n\\d now.`)).waitFor();
    await page.getByText(`Written while ${id} was alone`).waitFor();

    // Readers who go back want to watch it.
    await page.getByRole('button', { name: /^Connection: live via/ }).click();
    await page.getByRole('button', { name: new RegExp(`^${id} `) }).click();
    await page.getByText(`You are connected to ${id}, which has lost the leader.`).waitFor();
    await page.getByRole('button', { name: /^Switch to n\d$/ }).waitFor();
    await askForData(leader.url, `mutation { ${setLinks(suite.cluster, id, true)} }`);
    await page.getByText(`You are connected to ${id}`).waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
    await suite.cluster.waitUntilReady();
  });

  it('says that its node is alone when the others are silent', async () => {
    const [follower, ...others] = await suite.cluster.followers();
    const silent = [await suite.cluster.leader(), ...others];
    const { page, close } = await openPage(suite.browser);
    await page.goto(`${follower?.url}/cluster`);
    await page.getByText(/is the leader; 2 of 2 followers/).waitFor();
    for (const node of silent) node.signal('SIGSTOP');
    await page.getByText(/^1 of 3 voters/).waitFor();
    await page.getByText(`You are connected to ${follower?.options.id}, which does not reach a majority`).waitFor();
    for (const node of silent) node.signal('SIGCONT');
    await page.getByText(/is the leader; 2 of 2 followers/).waitFor();
    await page.getByText('You are connected to').waitFor({ state: 'detached' });
    await close();
  });
});
