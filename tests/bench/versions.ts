/**
 * Compares the mutations of this version with those of another one: BENCH_AGAINST is a folder with a built checkout of it, such as
 * `git worktree add --detach ../other 59018cc && cd ../other && npm ci && npm run build`. Both clusters get the load alternately, because
 * the speed of a shared machine changes from minute to minute. The other cluster is stopped in the meantime, so that it takes no CPU time.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import type { LoadStats } from '#tests/support/load/measured-load.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { median } from '#tests/support/load/statistics.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { postStatuses, type WriteTarget } from './support/post-statuses.ts';
import { atLeast, type BenchRow } from './support/row.ts';

const inFlight = 64;
/** In the first rounds the nodes still compile their code. */
const warmUpRounds = 2;

interface Side {
  readonly cluster: TestCluster;
  readonly destination: WriteTarget;
  readonly loads: LoadStats[];
}

export async function run(): Promise<readonly BenchRow[]> {
  const other = process.env['BENCH_AGAINST'];
  if (other === undefined) throw new Error('BENCH_AGAINST must name the folder of another version');
  const posts = new KeepAlivePost();
  const sides: Side[] = [];
  try {
    const before = await start(programIn(other));
    sides.push(before);
    const now = await start();
    sides.push(now);
    const load = { posts, inFlight, measureMs: secondsOf(5) * 1_000 };
    for (let round = -warmUpRounds; round < roundsOf(6); round += 1) {
      for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
        for (const each of sides)
          for (const node of each.cluster.nodes) node.signal(each === side ? 'SIGCONT' : 'SIGSTOP');
        // Older versions count the time in which they were stopped against their database, and refuse writes until it has answered.
        await createAuthor(side.destination.urls[0] ?? '');
        const stats = await postStatuses(side.destination, load);
        if (round >= 0) side.loads.push(stats);
      }
    }
    return rowsOf(before.loads, now.loads);
  } finally {
    posts.close();
    for (const { cluster } of sides) await cluster.stop();
  }
}

/** The compiled program, which is a little faster. Older versions have none. */
function programIn(folder: string): string {
  const compiled = join(folder, 'dist/instaface.js');
  return existsSync(compiled) ? compiled : join(folder, 'server/command-line/instaface.ts');
}

async function start(program?: string): Promise<Side> {
  const cluster = await startCluster(program === undefined ? {} : { program });
  const leader = await cluster.leader();
  const followers = await cluster.followers();
  const destination = {
    urls: followers.map(({ url }) => url),
    author: await createAuthor(leader.url),
    pids: new Map(cluster.nodes.map((node) => [node.options.id, node.pid ?? 0] as const)),
  };
  return { cluster, destination, loads: [] };
}

function rowsOf(before: readonly LoadStats[], now: readonly LoadStats[]): readonly BenchRow[] {
  const row = (name: string, valueOf: (stats: LoadStats) => number, unit: string, isCost: boolean): BenchRow => {
    const pairs = now.map((stats, round) => [valueOf(stats), valueOf(before[round] ?? stats)] as const);
    const ratio = median(pairs.map(([ours, theirs]) => (isCost ? theirs / ours : ours / theirs)));
    const [ours, theirs] = [0, 1].map((side) => median(pairs.map((pair) => pair[side] ?? 0)).toFixed(0));
    return {
      name,
      measured: ratio,
      unit: '×',
      target: atLeast({ goal: 1, bound: 0.85 }),
      note: `${ours} and ${theirs} ${unit}`,
    };
  };
  return [
    row(`mutations, ${inFlight} in flight, against the other version`, ({ perSecond }) => perSecond, 'a second', false),
    row('mutations for the same CPU time of the nodes', nodesMicros, 'µs each', true),
  ];
}

/** The CPU time that all nodes together spend on one mutation. */
function nodesMicros({ cpuMicros }: LoadStats): number {
  return [...cpuMicros].reduce((sum, [name, micros]) => (name === 'client' ? sum : sum + micros), 0);
}
