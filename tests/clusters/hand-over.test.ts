// Goal: leadership moves again and again under load, and no mutation fails, is lost or takes effect twice. Method: three real nodes in one
// process, and writers that send each mutation once, through every node. `npm run bench -- hand-over` measures how long it takes.
import { expect, onTestFinished, test } from 'vitest';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { Writers } from '#tests/support/load/writers.ts';

const handOvers = 30;

test(`${handOvers} leadership transfers fail no mutation`, async () => {
  const cluster = await InProcessCluster.startSteady();
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  const writers = await Writers.start(cluster);
  for (let turn = 0; turn < handOvers; turn++) {
    const leader = await cluster.leader();
    const others = await cluster.followers();
    const to = others[turn % others.length];
    // The request goes to another node each time. Whichever node gets it, the leader hands over.
    await cluster.running[turn % 3]?.transferLeadership(to?.nodeId ?? leader.nodeId);
    expect(to?.raftStatus().role).toBe('LEADER');
    await writers.progress(5);
  }
  await writers.stop();
  for (const node of cluster.running) await writers.check(node);
});
