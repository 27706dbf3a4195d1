// Goal: the cluster page of a cluster in which nothing happens does not stand still. Method: one node without writes.
import { expect, it, onTestFinished } from 'vitest';
import { askForData } from '../support/cluster/cluster-process.ts';
import { describeWithService } from '../support/services/services.ts';
import { findChromium, openPage, type ChromiumService } from './chromium.ts';
import { serveClient, startBoundMs } from './served-client.ts';

describeWithService('an idle cluster of one node', findChromium(), (chromium: ChromiumService) => {
  it('shows how long ago its leader was elected, every second', { timeout: startBoundMs }, async () => {
    const served = await serveClient(chromium, { nodes: 1 });
    onTestFinished(() => served.close());
    const { page, close } = await openPage(served.browser);
    const uptime = async (): Promise<number | undefined> => {
      type State = { cluster: { nodes: { uptimeSeconds: number }[] } };
      const { cluster } = await askForData<State>(
        served.cluster.urls[0] ?? '',
        '{ cluster { nodes { uptimeSeconds } } }',
      );
      return cluster.nodes[0]?.uptimeSeconds;
    };
    const uptimeAsLeader = (await uptime()) ?? 0;
    await expect.poll(uptime, { timeout: startBoundMs }).toBeGreaterThanOrEqual(uptimeAsLeader + 6);
    await page.goto(`${served.cluster.urls[0]}/cluster`);
    const elected = page.locator('[data-figure=elected] dd');
    await elected.getByText(/ ago$/).waitFor();
    // The election was before the page was opened. The first value that the page shows may not know that yet.
    const secondsBeforePage = () =>
      elected.evaluate((figure) => Number.parseFloat(figure.textContent) - performance.now() / 1_000);
    await expect.poll(secondsBeforePage).toBeGreaterThanOrEqual(3);
    // From now on, the page receives no new state of the cluster.
    served.cluster.nodes[0]?.signal('SIGSTOP');
    const shown = await elected.innerText();
    await expect.poll(() => elected.innerText(), { timeout: 10_000 }).not.toBe(shown);
    await close();
  });
});
