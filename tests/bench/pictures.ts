import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type Client } from '#server/client/client.ts';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { scheduledSeconds } from '#tests/support/load/process-usage.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { quantile } from '#tests/support/load/statistics.ts';
import { secondsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

/** About what the web client makes of a photograph. */
const pictureBytes = 200_000;
const picturesMeasured = 60;
const statusesMeasured = 600;
const rounds = 5;
/** Base64 has four bytes for three. */
const logTarget = atMost({ goal: 1.4, bound: 1.4 });
const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { commit { index } } }';

/** What pictures cost the log, a follower, and the writes of others, as ratios. The nodes and the clients share the machine. */
export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster();
  try {
    const [asked, idle] = await cluster.followers();
    if (asked === undefined || idle === undefined) throw new Error('a cluster of three has two followers');
    const client = connect([asked.url]);
    const author = await createAuthor(asked.url);
    const write = (): Promise<unknown> => client.mutate(post, { input: { author, text: 'a status' } });
    for (let nth = 0; nth < statusesMeasured; nth += 1) await write();
    return [...(await costs(idle, { client, write })), ...(await writesBeside(cluster, write))];
  } finally {
    await cluster.stop();
  }
}

function sendPicture(client: Client): Promise<unknown> {
  return client.sendPicture(new Blob(['GIF89a', randomBytes(pictureBytes - 6)], { type: 'image/gif' }));
}

/** Of a follower that no client asks. */
async function costs(
  node: NodeProcess,
  { client, write }: { readonly client: Client; readonly write: () => Promise<unknown> },
): Promise<readonly BenchRow[]> {
  const costOf = async (count: number, act: () => Promise<unknown>): Promise<{ us: number; bytes: number }> => {
    const before = { seconds: scheduledSeconds(node.pid ?? 0), bytes: logBytes(node) };
    for (let nth = 0; nth < count; nth += 1) await act();
    const seconds = scheduledSeconds(node.pid ?? 0) - before.seconds;
    return { us: (seconds * 1e6) / count, bytes: (logBytes(node) - before.bytes) / count };
  };
  const status = await costOf(statusesMeasured, write);
  const picture = await costOf(picturesMeasured, () => sendPicture(client));
  const kilobytes = pictureBytes / 1_000;
  const logRatio = picture.bytes / pictureBytes;
  return [
    {
      name: 'bytes of the log for each byte of a picture',
      measured: logRatio,
      unit: '×',
      target: logTarget,
    },
    {
      name: `processor time of a follower for a picture of ${kilobytes} kB, as a multiple of that for a status`,
      measured: picture.us / status.us,
      unit: '×',
      target: atMost({ goal: 10, bound: 14 }),
      note: `${picture.us.toFixed(0)} µs against ${status.us.toFixed(0)} µs`,
    },
  ];
}

/** The files of the log may be longer than their content, so the blocks on the disk count. */
function logBytes({ folder }: NodeProcess): number {
  const files = readdirSync(join(folder, 'log'), { recursive: true, encoding: 'utf8' });
  return files.reduce((sum, file) => {
    const found = statSync(join(folder, 'log', file));
    return found.isFile() ? sum + found.blocks * 512 : sum;
  }, 0);
}

/** One client writes statuses, alternately alone and while another one sends pictures without a pause. */
async function writesBeside(cluster: TestCluster, write: () => Promise<unknown>): Promise<readonly BenchRow[]> {
  const [, other] = await cluster.followers();
  const sender = connect([other?.url ?? '']);
  const [alone, beside]: [number[], number[]] = [[], []];
  let pictures = 0;
  const periodMs = (secondsOf(20) * 1_000) / rounds / 2;
  for (let round = 0; round < rounds; round += 1) {
    await timed(write, { periodMs, times: alone });
    const turned = { isOver: false };
    const sending = (async () => {
      for (; !turned.isOver; pictures += 1) await sendPicture(sender);
    })();
    await timed(write, { periodMs, times: beside });
    turned.isOver = true;
    await sending;
  }
  const perSecond = (pictures * 1_000) / periodMs / rounds;
  return (
    [
      ['median', 0.5, atMost({ goal: 10, bound: 4 })],
      ['p99', 0.99, atMost({ goal: 4, bound: 10 })],
    ] as const
  ).map(([name, share, target]) => {
    const [withMs, withoutMs] = [quantile(beside, share), quantile(alone, share)];
    return {
      name: `a write while another client sends pictures without a pause, ${name}, as a multiple of one without them`,
      measured: withMs / withoutMs,
      unit: '×',
      target,
      note: `${withMs.toFixed(1)} ms against ${withoutMs.toFixed(1)} ms, ${perSecond.toFixed(0)} pictures/s`,
    };
  });
}

async function timed(
  act: () => Promise<unknown>,
  { periodMs, times }: { readonly periodMs: number; readonly times: number[] },
): Promise<void> {
  for (const endMs = performance.now() + periodMs; performance.now() < endMs;) {
    const beganMs = performance.now();
    await act();
    times.push(performance.now() - beganMs);
  }
}
