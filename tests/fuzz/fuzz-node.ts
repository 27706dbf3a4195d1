import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ask, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { residentMegabytes } from '#tests/support/load/process-usage.ts';
import { waitFor } from '#tests/support/wait.ts';
import { fuzzRequests, type RequestFuzz } from './graphql-requests.ts';
import { fuzzFrames, type FrameFuzz } from './peer-frames.ts';
import { smallGraph, trueRequests } from './true-requests.ts';

const tokens = { read: 'a-token-that-may-read-alone', write: 'a-token-that-may-write-too' };
/**
 * The share of requests whose token may write; they test how mutations are carried out. The others may only read, so that any change of
 * the graph during them is an error.
 */
const writersShare = 0.1;
const graphBoundMs = 30_000;

export interface FuzzedNode {
  readonly reading: RequestFuzz;
  readonly writing: RequestFuzz;
  readonly frames: FrameFuzz;
  /** The graph before and after the requests and frames that may not change it. */
  readonly graphs: readonly [string, string];
  /** Resident memory in megabytes during the readers' requests and during the frames: after a fifth of them, and at the end. */
  readonly memory: { readonly requests: readonly [number, number]; readonly frames: readonly [number, number] };
  /** How often the process ended by itself. */
  readonly crashes: number;
}

/** Starts a node, and sends it requests of readers, then frames of strangers and peers, and last requests of writers. */
export async function fuzzNode(options: {
  readonly seed: number;
  readonly requests: number;
  readonly frames: number;
}): Promise<FuzzedNode> {
  const folder = testFolder();
  const tokenFile = join(folder, 'tokens');
  writeFileSync(tokenFile, `read ${tokens.read}\nwrite ${tokens.write}\n`, { mode: 0o600 });
  let crashes = 0;
  let isStopping = false;
  const cluster = await startSteadyCluster({
    nodes: 1,
    env: { INSTAFACE_TOKEN_FILE: tokenFile },
    onExit: () => (crashes += isStopping ? 0 : 1),
  });
  try {
    return await fuzzCluster(cluster, options, () => crashes);
  } finally {
    isStopping = true;
    await cluster.stop();
  }
}

async function fuzzCluster(
  cluster: TestCluster,
  { seed, requests, frames }: { readonly seed: number; readonly requests: number; readonly frames: number },
  crashes: () => number,
): Promise<FuzzedNode> {
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('a cluster of no nodes');
  const { port, peerPort, secret } = node.options;
  const pid = node.pid ?? 0;
  const writers = Math.ceil(requests * writersShare);
  const originals = trueRequests(await writeSmallGraph(node.url));
  const before = await graphOf(node.url);
  const ofRequests = sampled(pid);
  const reading = await fuzzRequests({
    port,
    originals,
    seed,
    count: requests - writers,
    token: tokens.read,
    onProgress: ofRequests.take,
  });
  const ofFrames = sampled(pid);
  const peerTarget = { host: '127.0.0.1', port: peerPort, clusterId: await clusterId(node.url), secret };
  const framed = await fuzzFrames({ peerTarget, seed, count: frames, onProgress: ofFrames.take });
  const after = await graphOf(node.url);
  const writing = await fuzzRequests({ port, originals, seed: seed + 1, count: writers, token: tokens.write });
  return {
    reading,
    writing,
    frames: framed,
    graphs: [before, after],
    memory: { requests: ofRequests.figures(), frames: ofFrames.figures() },
    crashes: crashes(),
  };
}

interface Samples {
  readonly take: () => void;
  readonly figures: () => readonly [number, number];
}

function sampled(pid: number): Samples {
  const samples: number[] = [];
  const at = (share: number): number => samples[Math.min(samples.length - 1, Math.floor(share * samples.length))] ?? 0;
  return { take: () => samples.push(residentMegabytes(pid)), figures: () => [at(0.2), at(1)] };
}

async function writeSmallGraph(url: string): Promise<readonly (string | null)[]> {
  const headers = { authorization: `Bearer ${tokens.write}` };
  const query = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  const input = { operations: smallGraph, idempotencyKey: randomUUID() };
  type Written = { readonly batch: { readonly ids: readonly (string | null)[] } };
  const written = async () => (await ask<Written>(url, query, { input }, { headers })).data?.batch?.ids ?? null;
  return waitFor('a small graph to be written', written, graphBoundMs);
}

/** Everything that a client may have changed. The last commit index is not suitable, because a leader also appends internal entries. */
async function graphOf(url: string): Promise<string> {
  const headers = { authorization: `Bearer ${tokens.read}` };
  const query = `{
    users: entities(type: "User", first: 100) {
      nodes { id version ... on User { friends { nodes { id } } likes { nodes { id } } statuses { nodes { id } } } }
    }
    statuses: entities(type: "Status", first: 100) { nodes { id version } }
  }`;
  const { data } = await ask<object>(url, query, {}, { headers });
  if (data === null) throw new Error('the node does not show its graph');
  return JSON.stringify(data);
}

async function clusterId(url: string): Promise<string> {
  const headers = { authorization: `Bearer ${tokens.read}` };
  const { data } = await ask<{ readonly cluster: { readonly id: string } }>(url, '{ cluster { id } }', {}, { headers });
  if (data === null) throw new Error('the node does not say of which cluster it is');
  return data.cluster.id;
}
