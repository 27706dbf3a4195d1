import { setTimeout as pause } from 'node:timers/promises';
import { ask, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { median } from '#tests/support/load/statistics.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const kills = 20;
/** A node prepares its store only after it has followed a leader for a while. */
const calmMs = 4_000;
const pollMs = 3;

/** The time from `kill -9` of the leader to the first answer that needs its database: a search. `failover` and `etcd` measure mutations. */
export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster();
  const searches: number[] = [];
  try {
    for (let round = 0; round < roundsOf(kills); round += 1) {
      await pause(calmMs);
      searches.push(await killLeader(cluster, round));
    }
  } finally {
    await cluster.stop();
  }
  return [rowOf('a search', searches)];
}

async function killLeader(cluster: TestCluster, round: number): Promise<number> {
  const leader = await cluster.leader();
  const url = cluster.nodes.find((node) => node !== leader)?.url ?? '';
  const killed = leader.kill();
  const killedMs = performance.now();
  for (let attempt = 0; ; attempt += 1) {
    const answer = await ask(url, `{ search(text: "r${round}a${attempt}") { __typename } }`).catch(() => null);
    if (answer !== null && answer.errors === undefined) break;
    await pause(pollMs);
  }
  const ms = performance.now() - killedMs;
  await killed;
  leader.start();
  await cluster.waitUntilReady();
  return ms;
}

function rowOf(what: string, times: readonly number[]): BenchRow {
  const measured = median(times);
  const note = `longest of ${times.length}: ${Math.max(...times).toFixed(0)} ms`;
  return {
    name: `${what} after a kill of the leader`,
    measured,
    unit: 'ms',
    target: atMost({ goal: 200, bound: 230 }),
    note,
  };
}
