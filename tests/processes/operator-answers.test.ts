// Goal: the answer to an operator's command shows the cluster after the command, even at a node that learns of the change from others.
// Method: three node processes. Nodes are unplugged, links are cut and leaders are changed many times through one of them, since the news
// of the change races with the answer.
import { expect, onTestFinished, test } from 'vitest';
import { askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';

const rounds = 200;
const transfers = 12;

const toggle = `mutation ($node: ID!, $to: ID!, $on: Boolean!) {
  setPlugged(node: $node, plugged: $on) { plugged }
  setLink(from: $node, to: $to, connected: $on) { links { from to connected } }
}`;
const transfer = 'mutation ($to: ID!) { transferLeadership(to: $to) { term leader { id } } }';

interface Toggled {
  readonly setPlugged: { readonly plugged: boolean };
  readonly setLink: { readonly links: readonly { from: string; to: string; connected: boolean }[] };
}

interface Led {
  readonly term: number;
  readonly leader: { readonly id: string } | null;
}

test('the answer to a command shows the cluster after the command', async () => {
  const cluster = await startSteadyCluster();
  onTestFinished(() => cluster.stop());
  const { url, options } = await cluster.leader();
  const [node = ''] = (await cluster.followers()).map((follower) => follower.options.id);
  for (let i = 0; i < rounds; i += 1) {
    const on = i % 2 === 1;
    const { setPlugged, setLink } = await askUntilAnswered<Toggled>(url, toggle, { node, to: options.id, on });
    const link = setLink.links.find(({ from, to }) => from === node && to === options.id);
    expect([setPlugged.plugged, link?.connected], `round ${i}`).toEqual([on, on]);
  }

  await cluster.waitUntilReady();
  const led: { readonly wanted: string | undefined; readonly found: string | undefined }[] = [];
  for (let i = 0; i < transfers; i += 1) {
    const wanted = cluster.nodes[i % cluster.nodes.length]?.options.id;
    const before = await askUntilAnswered<{ cluster: Led }>(url, '{ cluster { term leader { id } } }');
    const { transferLeadership: after } = await askUntilAnswered<{ transferLeadership: Led }>(url, transfer, {
      to: wanted,
    });
    // On a busy machine the next election may have happened already.
    if (after.term <= before.cluster.term + 1) led.push({ wanted, found: after.leader?.id });
  }
  expect(led.length).toBeGreaterThan(0);
  expect(led.filter(({ wanted, found }) => wanted !== found)).toEqual([]);
});
