import { setTimeout as pause } from 'node:timers/promises';
import { ask, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { median } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const kills = 20;
/** A node prepares its store only after it has followed a leader for a while. */
const calmMs = 4_000;
const pollMs = 3;

/**
 * The time from `kill -9` of the leader to the first answers that need its database: a search, and a new user, whose handle must be free.
 * `failover` measures mutations that the memory of the nodes is enough for.
 */
export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster();
  const [searches, users]: [number[], number[]] = [[], []];
  try {
    for (let round = 0; round < roundsOf(kills); round += 1) {
      await pause(calmMs);
      const [searched, created] = await killLeader(cluster, round);
      searches.push(searched);
      users.push(created);
    }
  } finally {
    await cluster.stop();
  }
  return [rowOf('a search', searches), rowOf('a new user', users)];
}

async function killLeader(cluster: TestCluster, round: number): Promise<readonly [number, number]> {
  const leader = await cluster.leader();
  const url = cluster.nodes.find((node) => node !== leader)?.url ?? '';
  leader.signal('SIGKILL');
  const killedMs = performance.now();
  const untilAnswered = async (query: (attempt: string) => string): Promise<number> => {
    for (let attempt = 0; ; attempt += 1) {
      const answer = await ask(url, query(`r${round}a${attempt}`)).catch(() => null);
      if (answer !== null && answer.errors === undefined) return performance.now() - killedMs;
      await pause(pollMs);
    }
  };
  const times = await Promise.all([
    untilAnswered((text) => `{ search(text: "${text}") { __typename } }`),
    untilAnswered((text) => `mutation { createUser(input: { handle: "${text}", name: "New" }) { user { id } } }`),
  ]);
  await waitFor('the killed process to be gone', () => !leader.running);
  leader.start();
  await cluster.waitUntilReady();
  return times;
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
