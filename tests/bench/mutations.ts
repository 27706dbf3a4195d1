// Complete mutations: GraphQL requests to followers, forwarded, replicated, synced to disk and finally written to the
// database. The client shares the cores with the nodes, so the CPU time of each process is reported too. With a
// database server, the same mutations are also sent to mercurius with that server, alternating: one process without
// replication.
import { connect } from '#server/client/client.ts';
import { untilMaterialized } from '#server/import-export/transfer/wait-for-cluster.ts';
import { askForData, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { costOf, type LoadStats } from '#tests/support/load/measured-load.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { median } from '#tests/support/load/statistics.ts';
import { startMercurius } from './mercurius/start-mercurius.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { postStatuses, type WriteTarget } from './support/post-statuses.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const inFlight = 64;
const requestTimeoutMs = 10_000;

export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(measure);
}

async function measure(
  database: string,
  databaseUrl: string | null,
  server: DatabaseService | null,
): Promise<readonly BenchRow[]> {
  const cluster = await startCluster(databaseUrl === null ? {} : { databaseUrl });
  const mercurius = server === null ? null : await startMercurius(server.freshUrl());
  const posts = new KeepAlivePost();
  try {
    const leader = await cluster.leader();
    const followers = await cluster.followers();
    const databasePid = server?.pid() ?? null;
    const databasePids = databasePid === null ? [] : [['database', databasePid] as const];
    const nodePids = cluster.nodes.map(
      (node) => [node === leader ? 'leader' : node.options.id, node.pid ?? 0] as const,
    );
    const ours: WriteTarget = {
      urls: followers.map(({ url }) => url),
      author: await createAuthor(leader.url),
      pids: new Map([...nodePids, ...databasePids]),
    };
    const baseline: WriteTarget | null = mercurius && {
      urls: [mercurius.url],
      author: await createAuthor(mercurius.url),
      pids: new Map([['mercurius', mercurius.pid], ...databasePids]),
    };
    const load = { posts, inFlight, measureMs: secondsOf(5) * 1_000 };
    const loads: LoadStats[] = [];
    const baselineRounds: LoadStats[] = [];
    const behindMs: number[] = [];
    for (let round = 0; round < roundsOf(3); round += 1) {
      loads.push(await postStatuses(ours, load));
      // Finish the remaining work first, so that it does not slow down the other system.
      behindMs.push(await materializedMs(leader.url, cluster));
      if (baseline !== null) baselineRounds.push(await postStatuses(baseline, load));
    }
    return rowsOf(database, { loads, baselineRounds, behindMs });
  } finally {
    posts.close();
    mercurius?.stop();
    await cluster.stop();
  }
}

function rowsOf(
  database: string,
  measured: {
    readonly loads: readonly LoadStats[];
    readonly baselineRounds: readonly LoadStats[];
    readonly behindMs: readonly number[];
  },
): readonly BenchRow[] {
  const { loads, baselineRounds, behindMs } = measured;
  const perSecond = median(loads.map((each) => each.perSecond));
  const p99Ms = median(loads.map((each) => each.p99Ms));
  const rows: BenchRow[] = [
    {
      name: `mutations, ${inFlight} in flight, ${database}`,
      measured: perSecond,
      unit: '/s',
      target: atLeast({ goal: 5_000, bound: 2_500 }),
      note: `${lastCost(loads)}; materialized ${median(behindMs).toFixed(0)} ms after the last one`,
    },
    {
      name: `their latency, p99, ${database}`,
      measured: p99Ms,
      unit: 'ms',
      target: atMost({ goal: 60, bound: 190 }),
      note: `median ${median(loads.map((each) => each.medianMs)).toFixed(1)} ms`,
    },
  ];
  if (baselineRounds.length === 0) return rows;
  const ratio = median(loads.map((each, round) => each.perSecond / (baselineRounds[round]?.perSecond ?? 0)));
  return [
    ...rows,
    {
      name: `against mercurius on ${database}, unreplicated`,
      measured: ratio,
      unit: '×',
      target: atLeast({ bound: 0.5 }),
      note: `${median(baselineRounds.map((each) => each.perSecond)).toFixed(0)}/s, p99 ${median(baselineRounds.map((each) => each.p99Ms)).toFixed(1)} ms; ${lastCost(baselineRounds)}`,
    },
  ];
}

function lastCost(loads: readonly LoadStats[]): string {
  const last = loads.at(-1);
  return last === undefined ? '' : costOf(last);
}

/** Waits until the database has every commit. */
async function materializedMs(url: string, { urls }: TestCluster): Promise<number> {
  const fromMs = performance.now();
  const { cluster } = await askForData<{ cluster: { commitIndex: string } }>(url, '{ cluster { commitIndex } }');
  const client = connect(urls, { timeoutMs: requestTimeoutMs, patienceMs: requestTimeoutMs });
  await untilMaterialized(client, Number(cluster.commitIndex));
  return performance.now() - fromMs;
}
