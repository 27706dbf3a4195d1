// The CPU time of a node for a read from its cache, compared with that of `node:http` for a constant body of the
// same size. Both get the same load, alternating in the same run, which gives reliable results on two busy cores. Also
// compared with mercurius and a database server, whose time is counted too.
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { residentMegabytes } from '#tests/support/load/process-usage.ts';
import { isMissing, privateDatabase } from '#tests/support/services/services.ts';
import { startConstantAnswer } from './support/constant-answer.ts';
import { startMercurius } from './mercurius/start-mercurius.ts';
import {
  bodyOf,
  createNeighbourhood,
  microsecondsAlternating,
  reads,
  requestTimeoutMs,
} from './support/neighbourhood.ts';
import type { ReadTarget, Read } from './support/neighbourhood.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow, type Target } from './support/row.ts';

const requestsPerRound = 2_000;
/** One request costs mercurius as much time as dozens cost a node. */
const baselineRequestsPerRound = 200;

export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster({ nodes: 1 });
  const database = await privateDatabase();
  const mercurius = isMissing(database) ? null : await startMercurius(database.freshUrl());
  const posts = new KeepAlivePost();
  try {
    const [node] = cluster.nodes;
    if (node === undefined) throw new Error('a cluster of no nodes');
    const ours: ReadTarget = {
      url: `${node.url}/graphql`,
      pids: [node.pid ?? 0],
      requestsPerRound,
      id: await createNeighbourhood(node.url),
    };
    const databasePid = isMissing(database) ? null : database.pid();
    const baseline: ReadTarget | null = mercurius && {
      url: `${mercurius.url}/graphql`,
      pids: [mercurius.pid, ...(databasePid === null ? [] : [databasePid])],
      requestsPerRound: baselineRequestsPerRound,
      id: await createNeighbourhood(mercurius.url),
    };
    const rows: BenchRow[] = [];
    for (const read of reads) {
      const answer = JSON.stringify(await posts.send(ours.url, bodyOf(read, ours), requestTimeoutMs));
      if (answer.includes('"errors"')) throw new Error(`${read.name}: ${answer}`);
      const constant = await startConstantAnswer(cluster.folder, answer);
      try {
        const targets = {
          ours,
          baseline,
          constant: { url: constant.url, pids: [constant.pid], requestsPerRound, id: ours.id },
        };
        rows.push(...(await compare(read, targets, { posts, bytes: Buffer.byteLength(answer) })));
      } finally {
        constant.stop();
      }
    }
    return rows;
  } finally {
    posts.close();
    mercurius?.stop();
    await cluster.stop();
    if (!isMissing(database)) await database.stop();
  }
}

async function compare(
  read: Read,
  {
    ours,
    baseline,
    constant,
  }: { readonly ours: ReadTarget; readonly baseline: ReadTarget | null; readonly constant: ReadTarget },
  { posts, bytes }: { readonly posts: KeepAlivePost; readonly bytes: number },
): Promise<readonly BenchRow[]> {
  const targets = [ours, constant, ...(baseline === null ? [] : [baseline])];
  const asked = [{ target: ours, posts, isNew: true }, ...targets.map((target) => ({ target, posts }))];
  const [executed = 0, kept = 0, ofConstant = 0, ofBaseline] = await microsecondsAlternating(read, asked, roundsOf(8));
  const memory = ours.pids.map((pid) => residentMegabytes(pid).toFixed(0)).join(' + ');
  const theirs =
    ofBaseline === undefined
      ? ''
      : `; mercurius ${ofBaseline.toFixed(0)} µs ${baseline?.pids.length === 2 ? 'with' : 'without'} its database`;
  const rowOf = (what: string, ofNode: number, target: Target): BenchRow => ({
    name: `${read.name}, ${what}, CPU time against a constant answer`,
    measured: ofNode / ofConstant,
    unit: '×',
    target,
    note: `${ofNode.toFixed(0)} µs against ${ofConstant.toFixed(0)} µs a request, ${bytes} bytes; ${memory} MB resident${theirs}`,
  });
  return [rowOf('executed', executed, read.executed), rowOf('kept', kept, atMost({ goal: 2, bound: 2.7 }))];
}
