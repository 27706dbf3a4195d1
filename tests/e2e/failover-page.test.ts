// Goal: during a failover, readers can keep using the page: the switches stay where they are, the roles are shown in full, and a page whose
// node is unplugged offers another node. Method: three node processes and Chromium; the positions of the switches are read with every frame.
import type { Page } from 'playwright-core';
import { expect, it } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';

const testBoundMs = 180_000;
const wide = { width: 1440, height: 900 };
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

describeWithService('the page during a failover', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, async () => undefined);

  it.each([
    { path: '/cluster', width: 1440 },
    { path: '/?monitor=ring', width: 1440 },
    { path: '/cluster', width: 390 },
  ])(
    'keeps the plug switches of $path in their positions, $width pixels wide',
    { timeout: testBoundMs },
    async (view) => {
      const [other] = await suite.cluster.followers();
      const otherId = String(other?.options.id);
      const leaderId = (await suite.cluster.leader()).options.id;
      const url = String(other?.url);
      const plug = (id: string, plugged: boolean) =>
        askForData(url, `mutation { setPlugged(node: "${id}", plugged: ${plugged}) { id } }`);
      const { page, close } = await openPage(suite.browser, { viewport: { width: view.width, height: 900 } });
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
    },
  );

  it('names the role of a dead node in full beside the graph', { timeout: testBoundMs }, async () => {
    const [follower] = await suite.cluster.followers();
    const id = String(follower?.options.id);
    const { page, close } = await openPage(suite.browser, { viewport: { width: 1200, height: 900 } });
    await page.goto(`${(await suite.cluster.leader()).url}/?monitor=ring`);
    follower?.signal('SIGKILL');
    await page.locator(`[data-node-row=${id}]`).getByText('unreachable').waitFor();
    expect(await cutRoles(page)).toEqual([]);
    await close();
    await waitFor('the process to be gone', () => follower?.running !== true);
    follower?.start();
    await suite.cluster.waitUntilReady();
  });

  it.each([wide, phone])(
    'says on a page of $width pixels that its node is unplugged, and offers another',
    { timeout: testBoundMs },
    async (viewport) => {
      const [follower] = await suite.cluster.followers();
      const id = String(follower?.options.id);
      const { page, troubles, close } = await openPage(suite.browser, { viewport });
      await page.goto(`${follower?.url}/`);
      const plug = (plugged: boolean) =>
        askForData(String(follower?.url), `mutation { setPlugged(node: "${id}", plugged: ${plugged}) { id } }`);
      await page.getByRole('heading', { level: 1 }).waitFor();
      await plug(false);
      await page.getByText(`You are connected to ${id}, which is unplugged.`).waitFor();
      expect(await axeViolations(page)).toEqual([]);
      expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
      const offer = page.getByRole('button', { name: /^Switch to n\d$/ });
      const next = (await offer.innerText()).slice(-2);
      expect(next).not.toBe(id);
      await offer.click();
      await page.waitForURL(`**/?via=${next}`);
      await page.getByText(`You are connected to ${id}`).waitFor({ state: 'detached' });
      await page.getByRole('button', { name: new RegExp(`^Connection: live via ${next}`) }).waitFor();
      await plug(true);
      await suite.cluster.waitUntilReady();
      expect(troubles).toEqual([]);
      await close();
    },
  );

  it('says on a phone that it is not connected, until it is again', { timeout: testBoundMs }, async () => {
    const { page, close } = await openPage(suite.browser, { viewport: phone });
    let requests = 0;
    page.on('request', () => (requests += 1));
    page.on('requestfinished', () => (requests -= 1));
    page.on('requestfailed', () => (requests -= 1));
    // The notice is loaded soon after the page. Later no node can send it.
    const notice = page.waitForResponse('**/assets/cluster-pages*.js');
    await page.goto(`${suite.cluster.urls[0]}/`);
    await notice;
    await waitFor('the page to be loaded as a whole', () => requests === 0);
    const { nodes } = suite.cluster;
    for (const node of nodes) node.signal('SIGKILL');
    await page.getByText('Not connected. You see old data').waitFor();
    await page.getByRole('button', { name: 'Surprise me' }).click();
    await page.getByText('No node of the cluster answered.').first().waitFor();
    expect(await axeViolations(page)).toEqual([]);
    expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
    await waitFor('the processes to be gone', () => nodes.every((node) => !node.running));
    suite.cluster.start();
    await suite.cluster.waitUntilReady();
    await page.getByText('Not connected.').waitFor({ state: 'detached' });
    await expect.poll(() => page.getByText('No node of the cluster answered.').count(), { timeout: 20_000 }).toBe(0);
    await close();
  });

  it('moves to another node by itself when its node has lost the leader', { timeout: testBoundMs }, async () => {
    const [follower] = await suite.cluster.followers();
    const id = String(follower?.options.id);
    const leader = await suite.cluster.leader();
    const link = (connected: boolean) =>
      suite.cluster.nodes
        .filter((node) => node !== follower)
        .flatMap(({ options }) => [`from: "${options.id}", to: "${id}"`, `from: "${id}", to: "${options.id}"`])
        .map((ends, index) => `l${index}: setLink(${ends}, connected: ${connected}) { id }`);
    const { page, troubles, close } = await openPage(suite.browser);
    await page.goto(`${follower?.url}/`);
    await page.getByRole('button', { name: `Connection: live via ${id}` }).waitFor();
    await page.getByText('Nobody has posted yet.').waitFor();
    await askForData(leader.url, `mutation { ${link(false).join(' ')} }`);
    const input = '{ handle: "ada", name: "Ada", idempotencyKey: "ada" }';
    const { createUser } = await askForData<{ createUser: { user: { id: string } } }>(
      leader.url,
      `mutation { createUser(input: ${input}) { user { id } } }`,
    );
    const status = `{ author: "${createUser.user.id}", text: "Written while ${id} was alone" }`;
    await askForData(leader.url, `mutation { postStatus(input: ${status}) { commit { index } } }`);
    await page.getByText(new RegExp(`${id} has lost the other nodes. You are connected to n\\d now.`)).waitFor();
    await page.getByRole('button', { name: '1 new status' }).click();
    await page.getByText(`Written while ${id} was alone`).waitFor();

    // Readers who go back want to watch it.
    await page.getByRole('button', { name: /^Connection: live via/ }).click();
    await page.getByRole('button', { name: new RegExp(`^${id} `) }).click();
    await page.getByText(`You are connected to ${id}, which has lost the leader.`).waitFor();
    await page.getByRole('button', { name: /^Switch to n\d$/ }).waitFor();
    await askForData(leader.url, `mutation { ${link(true).join(' ')} }`);
    await page.getByText(`You are connected to ${id}`).waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
    await suite.cluster.waitUntilReady();
  });

  it('says that its node is alone when the others are silent', { timeout: testBoundMs }, async () => {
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
