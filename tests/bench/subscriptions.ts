import { once } from 'node:events';
import { WebSocket } from 'ws';
import { askForData, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { followByWebSocket, type Follower } from '#tests/support/cluster/followers.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { PacedWriter, postedBy } from '#tests/support/load/paced-writer.ts';
import { residentMegabytes } from '#tests/support/load/process-usage.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { quantile } from '#tests/support/load/statistics.ts';
import { missedBy, outOfOrder } from '#tests/support/cluster/received-events.ts';
import { waitFor } from '#tests/support/wait.ts';
import { echoP99 } from './support/echo-p99.ts';
import { secondsOf } from './support/parameters.ts';
import { atLeast, atMost, zero, type BenchRow } from './support/row.ts';

const socketCount = 1_000;
const subscriptionsPerSocket = 10;
const perSecond = 1_000;
/** If the rate is lower than requested by more than this fraction, it was not reached. */
const paceKept = 0.98;
const watchers = 10;
const failovers = 2;
const warmUpMs = 5_000;
const betweenFailoversMs = 5_000;
const boundMs = 60_000;

/**
 * The cost of many subscriptions for a node, and the delay, order and completeness of the changes that subscribers
 * receive.
 */
export async function run(): Promise<readonly BenchRow[]> {
  return [...(await onCluster(manySockets)), ...(await onCluster(manyMutations))];
}

async function onCluster(
  measure: (cluster: TestCluster) => Promise<readonly BenchRow[]>,
): Promise<readonly BenchRow[]> {
  const cluster = await startCluster();
  try {
    return await measure(cluster);
  } finally {
    await cluster.stop();
  }
}

/**
 * All subscribe to one follower. Each receives one commit before and one after all have started, so that only running
 * subscriptions are measured.
 */
async function manySockets(cluster: TestCluster): Promise<readonly BenchRow[]> {
  const [node] = await cluster.followers();
  const pid = node?.pid ?? null;
  if (node === undefined || pid === null) throw new Error('a cluster of three has followers');
  const author = await createAuthor(node.url);
  const fromCommit = await postOne(node.url, author);
  const beforeMb = residentMegabytes(pid);
  let eventCount = 0;
  const onEvent = (): void => void (eventCount += 1);
  const sockets: WebSocket[] = [];
  try {
    for (let nth = 0; nth < socketCount; nth += 1)
      sockets.push(await openSubscriptions(node.url, { author, fromCommit, onEvent }));
    const count = socketCount * subscriptionsPerSocket;
    await waitFor('all subscriptions to have begun', () => eventCount >= count, boundMs);
    const begunMb = residentMegabytes(pid);
    await postOne(node.url, author);
    await waitFor('each subscription to receive the event', () => eventCount >= 2 * count, boundMs).catch(() => {});
    const afterMb = Math.max(begunMb, residentMegabytes(pid));
    return [
      {
        name: `memory of a node with ${socketCount} sockets of ${subscriptionsPerSocket} subscriptions`,
        measured: afterMb,
        unit: 'MB',
        target: atMost({ goal: 500, bound: 360 }),
        note: `before: ${beforeMb.toFixed(0)} MB`,
      },
      {
        name: 'subscriptions that received a commit never, or twice',
        measured: Math.abs(2 * count - eventCount),
        unit: 'subscriptions',
        target: zero,
      },
    ];
  } finally {
    for (const socket of sockets) socket.terminate();
  }
}

async function postOne(url: string, author: string): Promise<string> {
  const post =
    'mutation ($author: ID!) { postStatus(input: { author: $author, text: "to all" }) { commit { index } } }';
  type Posted = { postStatus: { commit: { index: string } } };
  return (await askForData<Posted>(url, post, { author })).postStatus.commit.index;
}

/**
 * A minimal implementation of the protocol for a client with thousands of connections. Resolves when the node has
 * accepted the connection.
 */
async function openSubscriptions(
  url: string,
  options: { readonly author: string; readonly fromCommit: string; readonly onEvent: () => void },
): Promise<WebSocket> {
  const { author, fromCommit, onEvent } = options;
  const socket = new WebSocket(`${url.replace('http', 'ws')}/graphql`, 'graphql-transport-ws');
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'connection_init' }));
  await once(socket, 'message');
  socket.on('message', (data: Buffer) => {
    const { type, payload } = JSON.parse(data.toString()) as { type: string; payload?: { data?: unknown } };
    if (type === 'next' && payload?.data) onEvent();
  });
  const query = `subscription ($from: [ID!]!, $fromCommit: LogIndex) {
    associationsChanged(from: $from, types: ["posted"], fromCommit: $fromCommit) { to commit { index } } }`;
  const payload = { query, variables: { from: [author], fromCommit } };
  for (let id = 0; id < subscriptionsPerSocket; id += 1)
    socket.send(JSON.stringify({ type: 'subscribe', id: String(id), payload }));
  return socket;
}

async function manyMutations(cluster: TestCluster): Promise<readonly BenchRow[]> {
  const seconds = secondsOf(60);
  const author = await createAuthor((await cluster.leader()).url);
  const { urls } = cluster;
  const followers = Array.from({ length: watchers }, (_, position) =>
    followByWebSocket({
      urls: urls.map((_url, step) => urls[(position + step) % urls.length] ?? ''),
      from: author,
      type: 'posted',
    }),
  );
  const posts = new KeepAlivePost();
  const writer = new PacedWriter({ posts, urls, author, perSecond });
  try {
    writer.start();
    await elapse(warmUpMs);
    const fromMs = performance.timeOrigin + performance.now();
    await elapse(seconds * 1_000);
    const toMs = performance.timeOrigin + performance.now();
    for (let nth = 0; nth < failovers; nth += 1) await failOver(cluster);
    await writer.stop(boundMs);
    const written = writer.acknowledged;
    const receivedAll = (): boolean => followers.every((follower) => missedBy(follower, written.keys()).length === 0);
    await waitFor('everything to be received', receivedAll, boundMs).catch(() => {});
    const steady = steadyStats({ followers, written, fromMs, toMs });
    const echoP99Ms = await echoP99({
      watchers,
      bytes: Math.max(...followers.map(({ resultBytes }) => resultBytes())),
      perSecond: steady.perSecond,
      seconds,
    });
    return [
      ...latencyRows(steady, echoP99Ms),
      ...checkedRows({ followers, writer, posted: await postedBy(urls[0] ?? '', author) }),
    ];
  } finally {
    posts.close();
    await Promise.all(followers.map((follower) => follower.stop()));
  }
}

async function failOver(cluster: TestCluster): Promise<void> {
  const leader = await cluster.leader();
  await leader.kill();
  await elapse(betweenFailoversMs);
  leader.start();
  await cluster.waitUntilReady();
  await elapse(betweenFailoversMs);
}

interface Steady {
  readonly perSecond: number;
  /**
   * Measured from the leader's evaluation, which is earlier than the commit by the time for writing to the disks of a
   * majority.
   */
  readonly evaluatedToReceivedMs: readonly number[];
  /** Measured from the answer to the author, which is later than the commit by the time for its way back. */
  readonly acknowledgedToReceivedMs: readonly number[];
}

function steadyStats(options: {
  readonly followers: readonly Follower[];
  readonly written: ReadonlyMap<string, number>;
  readonly fromMs: number;
  readonly toMs: number;
}): Steady {
  const { followers, written, fromMs, toMs } = options;
  const within = (atMs: number): boolean => atMs >= fromMs && atMs < toMs;
  const received = followers.flatMap((follower) =>
    follower.received.filter(({ committedAtMs }) => within(committedAtMs)),
  );
  return {
    perSecond: [...written.values()].filter(within).length / ((toMs - fromMs) / 1_000),
    evaluatedToReceivedMs: received.map(({ committedAtMs, receivedAtMs }) => receivedAtMs - committedAtMs),
    acknowledgedToReceivedMs: received.map(({ to, receivedAtMs }) => receivedAtMs - (written.get(to) ?? Number.NaN)),
  };
}

function latencyRows(steady: Steady, echoP99Ms: number): readonly BenchRow[] {
  const { evaluatedToReceivedMs, acknowledgedToReceivedMs } = steady;
  const p99Ms = quantile(evaluatedToReceivedMs, 0.99);
  const ratio = p99Ms / echoP99Ms;
  return [
    {
      name: `mutations acknowledged, each watched by ${watchers} subscribers over all nodes`,
      measured: steady.perSecond,
      unit: '/s',
      target: atLeast({ goal: perSecond * paceKept, bound: perSecond * 0.9 }),
    },
    {
      name: 'commit to receipt, p99, as a multiple of a bare echo at the same rate and size',
      measured: ratio,
      unit: '×',
      target: atMost({ goal: 3, bound: 70 }),
      note: `${p99Ms.toFixed(1)} ms, from before the commit is written anywhere; the echo ${echoP99Ms.toFixed(1)} ms`,
    },
    {
      name: 'commit to receipt, p50',
      measured: quantile(evaluatedToReceivedMs, 0.5),
      unit: 'ms',
      target: atMost({ goal: 7, bound: 13 }),
    },
    {
      name: 'acknowledgement to receipt, p99',
      measured: quantile(acknowledgedToReceivedMs, 0.99),
      unit: 'ms',
      target: atMost({ goal: 11, bound: 33 }),
      note: `p50 ${quantile(acknowledgedToReceivedMs, 0.5).toFixed(1)} ms; below 0: the subscriber knew first`,
    },
  ];
}

function checkedRows(options: {
  readonly followers: readonly Follower[];
  readonly writer: PacedWriter;
  readonly posted: number;
}): readonly BenchRow[] {
  const { followers, writer, posted } = options;
  const written = writer.acknowledged;
  const sum = (count: (follower: Follower) => number): number =>
    followers.reduce((total, follower) => total + count(follower), 0);
  const none = (name: string, measured: number, note?: string): BenchRow => {
    return { name, measured, unit: 'changes', target: zero, ...(note === undefined ? {} : { note }) };
  };
  return [
    none(
      `acknowledged and not sent to a subscriber, across ${failovers} failovers`,
      sum((follower) => missedBy(follower, written.keys()).length),
      `${written.size} mutations, ${writer.retries} sent again, ${sum(({ connections }) => connections())} connections`,
    ),
    none(
      'sent out of order',
      sum((follower) => outOfOrder(follower).length),
    ),
    none(
      'subscriptions that failed',
      sum(({ failures }) => failures.length),
    ),
    none('acknowledged and not there, or there twice', Math.abs(posted - written.size)),
  ];
}
