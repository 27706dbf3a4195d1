// Three nodes beside three members of etcd, one cluster after the other on the same cores, with the same clients. etcd puts a key. A node creates
// a user under an idempotency key that is no UUID, checks that the handle is free, and writes the user to its database as well.
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { costOf, measureLoad } from '#tests/support/load/measured-load.ts';
import { median } from '#tests/support/load/statistics.ts';
import { findProgram } from '#tests/support/services/service-process.ts';
import { startEtcd } from './support/etcd-cluster.ts';
import { leftOut } from './support/on-each-database.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';
import { pausesAfterKills, writeOnce, type WrittenCluster } from './support/write-pauses.ts';

const inFlight = 64;
const warmUpMs = 10_000;
const kills = 12;
const createUser = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { user { id } } }';

export async function run(): Promise<readonly BenchRow[]> {
  const program = findProgram(['etcd']);
  if (program === null) return [leftOut('no etcd')];
  const [ours, theirs] = [await measure(startNodes), await measure(() => startEtcd(program))];
  const rate = ({ load }: typeof ours): string => `${load.perSecond.toFixed(0)}/s (${costOf(load)})`;
  const pauses = ({ pausesMs }: typeof ours): string => pausesMs.map((ms) => ms.toFixed(0)).join(', ');
  return [
    {
      name: 'writes, against etcd',
      measured: ours.load.perSecond / theirs.load.perSecond,
      unit: '×',
      target: atLeast({ bound: 0.65 }),
      note: `${rate(ours)} against ${rate(theirs)}`,
    },
    {
      name: 'no new users after the leader is killed, median',
      measured: median(ours.pausesMs),
      unit: 'ms',
      target: atMost({ goal: 80, bound: 150 }),
      note: pauses(ours),
    },
    {
      name: 'that pause, against etcd',
      measured: median(ours.pausesMs) / median(theirs.pausesMs),
      unit: '×',
      target: atMost({ goal: 1, bound: 0.3 }),
      note: `etcd: ${median(theirs.pausesMs).toFixed(0)} ms, of ${pauses(theirs)}`,
    },
  ];
}

async function measure(start: () => Promise<WrittenCluster>) {
  const [cluster, posts] = [await start(), new KeepAlivePost()];
  try {
    // First, while the graph is small: each restarted node loads all of it.
    const pausesMs = await pausesAfterKills(cluster, posts, roundsOf(kills));
    const send = (client: number): Promise<void> => writeOnce(cluster, posts, client);
    const load = await measureLoad({
      inFlight,
      warmUpMs,
      measureMs: secondsOf(10) * 1_000,
      pids: cluster.pids(),
      send,
    });
    return { load, pausesMs };
  } finally {
    posts.close();
    await cluster.stop();
  }
}

/** Their logs are short, as in a cluster that has run for long: a restarted node finds the older keys only in the database. */
async function startNodes(): Promise<WrittenCluster> {
  const cluster = await startCluster({ env: { INSTAFACE_RETAINED_ENTRIES: '1024' } });
  return {
    urls: cluster.urls.map((url) => `${url}/graphql`),
    bodyOf: (nth) => {
      const input = { handle: `user.${nth}`, name: 'A new user', idempotencyKey: `sign-up-${nth}` };
      return JSON.stringify({ query: createUser, variables: { input } });
    },
    isAcknowledged: (answer) => !('errors' in answer),
    findLeader: async () => {
      const leader = await cluster.leader();
      return () => {
        const killed = leader.kill();
        return async () => {
          await killed;
          leader.start();
          await cluster.waitUntilReady();
          await untilPreloaded(leader.url);
        };
      };
    },
    pids: () => new Map(cluster.nodes.map(({ options, pid }) => [options.id, pid ?? 0])),
    stop: () => cluster.stop(),
  };
}
