// Goal: an operator changes the members of the cluster on the page, and sees the result. Method: three node processes, a fourth that waits
// to be added, and Chromium; the page is compared with the answers of the nodes.
import { afterAll, expect, it } from 'vitest';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { askForData, healthOf } from '../support/cluster/cluster-process.ts';
import { freePorts } from '../support/free-ports.ts';
import { describeWithService } from '../support/services/services.ts';
import { waitFor } from '../support/wait.ts';
import { axeViolations, findChromium, openPage, sidewaysOverflow, type ChromiumService } from './chromium.ts';
import { serveSuite } from './served-client.ts';

describeWithService('the members of the cluster', findChromium(), (chromium: ChromiumService) => {
  const suite = serveSuite(chromium, async () => undefined);
  let fourth: NodeProcess | undefined;

  afterAll(() => fourth?.stop(5_000));

  async function startFourth(): Promise<NodeProcess> {
    const [port = 0, peerPort = 0] = await freePorts(2);
    const first = suite.cluster.node('n1').options;
    const node = new NodeProcess({
      ...first,
      id: 'n4',
      port,
      peerPort,
      peers: `n1=127.0.0.1:${first.peerPort},n4=127.0.0.1:${peerPort}`,
      publicUrls: `n4=http://127.0.0.1:${port}`,
    });
    node.start();
    return node;
  }

  it('can be made leader, added and removed', async () => {
    const { cluster, browser } = suite;
    const url = String(cluster.urls[0]);
    const members = async (): Promise<string> => {
      const { cluster: state } = await askForData<{
        cluster: { leader: { id: string } | null; nodes: { id: string; voter: boolean }[] };
      }>(url, '{ cluster { leader { id } nodes { id voter } } }');
      const nodes = state.nodes.map(({ id, voter }) => `${id} ${voter ? 'votes' : 'learns'}`);
      return `${state.leader?.id} leads: ${nodes.toSorted().join(', ')}`;
    };
    const { page, troubles, close } = await openPage(browser);
    await page.goto(`${url}/cluster`);
    const dialog = page.getByRole('dialog', { name: 'Nodes of the cluster' });
    await page.getByRole('button', { name: 'Manage nodes' }).click();
    await dialog.waitFor();
    expect(await axeViolations(page)).toEqual([]);

    const old = (await cluster.leader()).options.id;
    const next = old === 'n2' ? 'n3' : 'n2';
    const focused = page.locator(':focus');
    await dialog.getByRole('button', { name: `Make leader: ${next}` }).press('Enter');
    await dialog.getByText(`${next} is the leader.`).waitFor();
    await dialog
      .getByRole('button', { name: `Make leader: ${next}`, disabled: true })
      .and(focused)
      .waitFor();
    await waitFor(`${next} to lead`, async () => (await members()).startsWith(`${next} leads`));

    fourth = await startFourth();
    // The page waits only ten seconds for an answer, and the start of a node may take longer.
    await healthOf(fourth);
    await dialog.getByLabel('Name').fill('n4');
    await dialog.getByLabel('Address for the other nodes').fill('nowhere');
    await dialog.getByLabel('URL for clients').fill(fourth.url);
    await dialog.getByRole('button', { name: 'Add', exact: true }).click();
    await dialog.getByText(/not a valid peerUrl.*BAD_INPUT/).waitFor();
    await dialog.getByLabel('Address for the other nodes').fill(`127.0.0.1:${fourth.options.peerPort}`);
    await dialog.getByRole('button', { name: 'Add', exact: true }).click();
    await dialog.getByText('n4 was added as a voter.').waitFor();
    await expect.poll(members).toContain('n1 votes, n2 votes, n3 votes, n4 votes');

    await page
      .getByRole('listitem')
      .filter({ hasText: /is leader, .*n4/ })
      .first()
      .waitFor();
    // The leader has reported the new member, which is no election.
    expect(await page.locator('.event-election').allTextContents()).not.toContainEqual(expect.stringContaining('n4'));
    await page.locator('[data-figure=elected]').waitFor();

    await dialog.getByRole('button', { name: 'Remove n4' }).dblclick();
    const removal = page.getByRole('dialog', { name: 'Remove n4?' }).getByRole('button', { name: 'Remove the node' });
    // The second click of a double click may also land on this button.
    await removal.dispatchEvent('click', { detail: 2 });
    expect(await members()).toContain('n4 votes');
    expect(await axeViolations(page)).toEqual([]);
    await removal.click();
    await dialog.getByText('n4 was removed').waitFor();
    await dialog.getByRole('list', { name: 'Members' }).and(focused).waitFor();
    await expect.poll(members).toMatch(/: n1 votes, n2 votes, n3 votes$/);
    await dialog.getByRole('button', { name: 'Remove n4' }).waitFor({ state: 'detached' });
    expect(troubles).toEqual([]);
    await close();
  });

  it('fit a phone', async () => {
    const phone = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' as const };
    const { page, close } = await openPage(suite.browser, phone);
    await page.goto(`${suite.cluster.urls[0]}/cluster`);
    await page.getByRole('button', { name: 'Manage nodes' }).click();
    await page.getByRole('button', { name: 'Add', exact: true }).scrollIntoViewIfNeeded();
    expect(await axeViolations(page)).toEqual([]);
    expect(await sidewaysOverflow(page)).toBeLessThanOrEqual(0);
    await close();
  });
});
