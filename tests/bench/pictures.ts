import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import sharp from 'sharp';
import { connect, type Client } from '#server/client/client.ts';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { residentMegabytes, scheduledSeconds } from '#tests/support/load/process-usage.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { quantile } from '#tests/support/load/statistics.ts';
import { secondsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

/** About what the console makes of a photograph. */
const pictureBytes = 200_000;
const picturesMeasured = 60;
const statusesMeasured = 600;
const memoryBytes = 512 * 2 ** 20;
const rounds = 5;
/** Base64 has four bytes for three. */
const logTarget = atMost({ goal: 1.4, bound: 1.4 });
const post = 'mutation ($input: PostStatusInput!) { postStatus(input: $input) { commit { index } } }';

/** What pictures cost the log, a follower, and the writes of others, as ratios. The nodes and the clients share the machine. */
export async function run(): Promise<readonly BenchRow[]> {
  const small = await inNewCluster({}, smallPictures);
  return [...small, ...(await inNewCluster({ INSTAFACE_MEMORY_BYTES: String(memoryBytes) }, largePhotos))];
}

async function inNewCluster(
  env: Record<string, string>,
  measure: (cluster: TestCluster) => Promise<readonly BenchRow[]>,
): Promise<readonly BenchRow[]> {
  const cluster = await startCluster({ env });
  try {
    return await measure(cluster);
  } finally {
    await cluster.stop();
  }
}

async function smallPictures(cluster: TestCluster): Promise<readonly BenchRow[]> {
  const [asked, idle] = await cluster.followers();
  if (asked === undefined || idle === undefined) throw new Error('a cluster of three has two followers');
  const client = connect([asked.url]);
  const author = await createAuthor(asked.url);
  const write = (): Promise<unknown> => client.mutate(post, { input: { author, text: 'a status' } });
  for (let nth = 0; nth < statusesMeasured; nth += 1) await write();
  return [...(await costs(idle, { client, write })), ...(await writesBeside(cluster, write))];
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
      name: `CPU time of a follower for a picture of ${kilobytes} kB, as a multiple of that for a status`,
      measured: picture.us / status.us,
      unit: '×',
      target: atMost({ goal: 10, bound: 14 }),
      note: `${picture.us.toFixed(0)} µs against ${status.us.toFixed(0)} µs`,
    },
  ];
}

/** The files of the log are filled with zeros ahead of their content. */
function logBytes({ folder }: NodeProcess): number {
  const segments = readdirSync(join(folder, 'log')).filter((name) => name.endsWith('.segment'));
  const bytesOf = (name: string): number => readFileSync(join(folder, 'log', name)).findLastIndex(Boolean) + 1;
  return segments.reduce((sum, name) => sum + bytesOf(name), 0);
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

/** Four clients send photos of 12 megapixels and about 10 MB to the leader, without a pause. */
async function largePhotos(cluster: TestCluster): Promise<readonly BenchRow[]> {
  const raw = { width: 4_000, height: 3_000, channels: 3 } as const;
  const noise = sharp(randomBytes(raw.width * raw.height * raw.channels), { raw });
  const photo = new Blob([new Uint8Array(await noise.jpeg({ quality: 90 }).toBuffer())]);
  const leader = await cluster.leader();
  const client = connect([leader.url]);
  const termOf = async (): Promise<number> => Number((await (await cluster.leader()).health(1_000))?.['term']);
  const before = { term: await termOf(), bytes: logBytes(leader) };
  let megabytes = 0;
  const sampling = setInterval(() => (megabytes = Math.max(megabytes, megabytesWithChildren(leader))), 50);
  const period = { periodMs: secondsOf(20) * 1_000, times: new Array<number>() };
  // Decoders ignore the bytes at the end, which make each file a new one.
  const send = (): Promise<string> => client.sendPicture(new Blob([photo, randomBytes(16)]));
  await Promise.all([1, 2, 3, 4].map(() => timed(send, period))).finally(() => clearInterval(sampling));
  const { length: photos } = period.times;
  return [
    {
      name: 'elections while photos of 10 MB are sent without a pause',
      measured: (await termOf()) - before.term,
      unit: '',
      target: zero,
      note: `${photos} photos of ${(photo.size / 1e6).toFixed(1)} MB, median ${quantile(period.times, 0.5).toFixed(0)} ms`,
    },
    {
      name: 'most memory of the leader and its decoder meanwhile',
      measured: megabytes,
      unit: 'MB',
      target: atMost({ goal: memoryBytes / 1e6, bound: memoryBytes / 1e6 }),
    },
    {
      name: 'bytes of the log for each of these photos',
      measured: (logBytes(leader) - before.bytes) / photos,
      unit: 'B',
      target: atMost({ goal: 1_000, bound: 1_000 }),
    },
  ];
}

function megabytesWithChildren({ pid }: NodeProcess): number {
  const threads = `/proc/${pid}/task`;
  const children = readdirSync(threads).flatMap(
    (id) => readFileSync(join(threads, id, 'children'), 'utf8').match(/\d+/g) ?? [],
  );
  return [pid, ...children].reduce<number>((sum, each) => sum + residentMegabytes(Number(each)), 0);
}
