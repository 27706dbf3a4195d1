import { ask, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { withWatchedCluster, type WatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { elapse } from '#tests/support/elapse.ts';
import { circleQuery, writeCircle } from '#tests/support/graphs/circle-of-people.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { costOf, measureLoad, type LoadStats } from '#tests/support/load/measured-load.ts';
import { median } from '#tests/support/load/statistics.ts';
import { minutesOf, secondsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow, type Target } from './support/row.ts';

const threadCounts = [0, 1, 2];
const clients = 32;
const heavyClients = 4;
const timeoutMs = 60_000;
const env = { INSTAFACE_READ_DEADLINE_MS: String(timeoutMs) };
const read = 'query ($id: ID!) { user(id: $id) { name friends(first: 20) { nodes { id handle name } } } }';
const write = 'mutation ($input: UpdateUserInput!) { updateUser(input: $input) { commit { index } } }';

/**
 * Three nodes with gateway threads and without: reads and writes, and then the heaviest queries beside small reads. How long does the thread
 * of the consensus stand still, and does a leader lose its leadership? The last case takes BENCH_MINUTES, and begins with empty caches.
 */
export async function run(): Promise<readonly BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const threads of threadCounts)
    rows.push(
      ...(await withWatchedCluster((cluster) => measure(cluster, threads), {
        ...env,
        INSTAFACE_GATEWAY_THREADS: String(threads),
      })),
    );
  return rows;
}

async function measure(cluster: WatchedCluster, threads: number): Promise<readonly BenchRow[]> {
  const name = `${threads} gateway threads`;
  const leader = await cluster.leader();
  const ids = await writeCircle(leader.url);
  const posts = new KeepAlivePost();
  let sent = 0;
  const load = (text: string, variablesOf: (id: string) => object): Promise<LoadStats> =>
    measureLoad({
      inFlight: clients,
      warmUpMs: 1_000,
      measureMs: secondsOf(4) * 1_000,
      pids: new Map([['node', leader.pid ?? 0]]),
      send: () => {
        const id = ids[(sent += 1) % ids.length] ?? '';
        return posts.send(
          `${leader.url}/graphql`,
          JSON.stringify({ query: text, variables: variablesOf(id) }),
          timeoutMs,
        );
      },
    });
  try {
    const reads = await load(read, (id) => ({ id }));
    const writes = await load(write, (id) => ({ input: { id, name: `Name ${sent}` } }));
    const isLast = threads === threadCounts.at(-1);
    if (isLast) await restart(cluster);
    const heavy = await beHeavy(cluster, ids, isLast ? minutesOf(10) * 60 : secondsOf(4) * 5);
    const costRow = (what: string, figures: LoadStats, target: Target): BenchRow => ({
      name: `${name}: CPU time of ${what}`,
      measured: figures.cpuMicros.get('node') ?? Number.NaN,
      unit: 'µs',
      target,
      note: `${figures.perSecond.toFixed(0)}/s; ${costOf(figures)}`,
    });
    const rows: readonly BenchRow[] = [
      costRow('a read', reads, atMost({ goal: 60, bound: 120 })),
      costRow('a write', writes, atMost({ goal: 550, bound: 1_100 })),
      {
        name: `${name}: a small read beside heavy queries, median`,
        measured: heavy.readMs,
        unit: 'ms',
        target: atMost({ goal: 60, bound: 120 }),
        note: `${heavy.answered} heavy queries answered, ${heavy.elections} changes of leader`,
      },
      {
        name: `${name}: the longest stall of the consensus beside them`,
        measured: heavy.stallMs,
        unit: 'ms',
        target: threads === 0 ? atMost({ goal: 500, bound: 1_000 }) : atMost({ goal: 50, bound: 100 }),
        note: 'without the time in which no processor was free; those below 50 ms are not noted',
      },
    ];
    // Without threads, a stall may be longer than the election timeout.
    if (threads === 0) return rows;
    return [
      ...rows,
      { name: `${name}: changes of leader beside them`, measured: heavy.elections, unit: '', target: zero },
    ];
  } finally {
    posts.close();
  }
}

/** Empties the caches of all nodes. */
async function restart(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) await node.stop(10_000);
  cluster.start();
  await cluster.waitUntilReady();
}

async function beHeavy(cluster: WatchedCluster, ids: readonly string[], seconds: number) {
  const { url } = await cluster.leader();
  const termOf = async (): Promise<number> => Number((await (await cluster.leader()).health(1_000))?.['term']);
  const before = { term: await termOf(), atMs: Date.now() };
  const over = new AbortController();
  let answered = 0;
  const readMs: number[] = [];
  const heavy = Array.from({ length: heavyClients }, async (_, client) => {
    for (let round = client; !over.signal.aborted; round += heavyClients) {
      const { errors } = await ask(url, circleQuery, { id: ids[(round * 31) % ids.length] }, { timeoutMs });
      if (errors === undefined) answered += 1;
    }
  });
  const small = (async () => {
    for (let round = 0; !over.signal.aborted; round += 1) {
      const startMs = performance.now();
      await ask(url, read, { id: ids[round % ids.length] }, { timeoutMs, headers: { connection: 'close' } });
      readMs.push(performance.now() - startMs);
    }
  })();
  await elapse(seconds * 1_000);
  over.abort();
  await Promise.all([...heavy, small]);
  return {
    answered,
    readMs: median(readMs),
    stallMs: cluster.longestStallMs(before.atMs),
    elections: (await termOf()) - before.term,
  };
}
