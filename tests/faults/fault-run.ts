// A cluster of real processes with the bot and with clients whose every answer is checked, and a fault every few
// seconds.
import { join } from 'node:path';
import { runBot } from '#bot/bot.ts';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import {
  createAuthor,
  checkJournal,
  readJournal,
  RecordingClient,
  type JournalCheck,
} from '#tests/support/load/recording-client.ts';
import { waitFor } from '#tests/support/wait.ts';
import { Random } from '../simulation/random.ts';
import { type Agreement, compareNodes } from './agreement.ts';
import { type FaultKind, faultKinds } from './fault-kinds.ts';
import { netFaults, slowFile, type Stage } from './fault-injection.ts';
import { breakAgainAndAgain, type FaultLoopOptions, healEverything } from './fault-loop.ts';
import { NodeExits } from './node-exits.ts';
import type { PrivateNet } from './private-net.ts';
import { type RegisterOperation, RegisterClients } from './register-clients.ts';
import type { SmallDisks } from './small-disks.ts';
import { breakSteadily, type NodeSample, type Soak, soakEnvironment } from './soak.ts';

export interface FaultRunOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly totalMs: number;
  readonly everyMs: number;
  /** The network between the nodes. Null if the nodes use loopback. */
  readonly net: PrivateNet | null;
  /** The small disks of the nodes. Null if the nodes use the machine's disk. */
  readonly disks: SmallDisks | null;
  /** Permanent disk faults of every node, to test the checkers. */
  readonly diskFaults: readonly string[];
  /** Only these kinds of faults. */
  readonly kinds: readonly FaultKind[];
  /** The measurements of a long run, if any are taken. */
  readonly soak: Soak | null;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

export interface FaultRunReport {
  readonly faults: number;
  readonly notInjected: number;
  readonly checks: readonly JournalCheck[];
  readonly agreement: Agreement;
  readonly history: readonly RegisterOperation[];
  /** Measurements of a soak run, otherwise empty. */
  readonly samples: readonly NodeSample[];
  /** Nodes that ended without being killed and without a hung disk as the reason. */
  readonly unexplainedExits: readonly string[];
  readonly explainedExits: number;
  /** The longest time without an acknowledged mutation of the recording client. */
  readonly longestSilenceMs: number;
  readonly bot: { readonly sent: number; readonly committed: number; readonly unanswered: number };
}

const recordingClients = 6;
const recordingPauseMs = 40;
const botRate = 20;
const requestTimeoutMs = 2_500;
const healedBoundMs = 90_000;

export async function runFaults(options: FaultRunOptions): Promise<FaultRunReport> {
  const exits = new NodeExits();
  const cluster = await startCluster({
    nodes: options.nodes,
    overrides: ({ id, folder }) => {
      options.disks?.mount(id, folder);
      // A killed process loses unsynced data, as in a power loss.
      const disk = ['drop-unsynced', ...options.diskFaults, `slow-sync=${slowFile(folder)}`].join(',');
      const env = { INSTAFACE_TEST_DISK: disk, INSTAFACE_TRUSTED_NETWORK: '1', ...(options.soak && soakEnvironment) };
      if (options.net === null) return { env };
      return {
        env: { ...env, INSTAFACE_PEER_TLS: 'off' },
        host: options.net.address(id),
        under: ['ip', 'netns', 'exec', id],
      };
    },
    cleanUp: () => options.disks?.unmountAll(),
    onExit: (id, exit) => exits.add(id, exit),
  });
  const stage: Stage = { cluster, net: options.net, disks: options.disks, keptDown: new Set() };
  exits.watch(stage, options.say);
  try {
    return await withClients(cluster, options, (clients) => breakAndCheck(stage, { options, exits, clients }));
  } finally {
    exits.stop();
    await cluster.stop();
  }
}

interface Clients {
  readonly author: string;
  readonly journal: string;
  readonly recording: RecordingClient;
  readonly registers: RegisterClients;
  /** Sends nothing new and waits for the operations under way. */
  stop(): Promise<FaultRunReport['bot']>;
}

async function withClients<Result>(
  cluster: TestCluster,
  options: FaultRunOptions,
  act: (clients: Clients) => Promise<Result>,
): Promise<Result> {
  const { urls } = cluster;
  const stopBot = new AbortController();
  let met = false;
  const bot = runBot({
    urls,
    rate: botRate,
    seed: options.seed % 2 ** 32,
    count: null,
    signal: stopBot.signal,
    onProgress: () => (met = true),
  });
  // The bot edits and deletes people that exist when it starts, so the entities to be checked are created later.
  await waitFor('the bot to have begun', () => met, healedBoundMs);
  const author = await createAuthor((await cluster.leader()).url);
  const journal = join(cluster.folder, 'journal.jsonl');
  const recording = new RecordingClient({
    urls,
    author,
    journal,
    requestTimeoutMs,
    inFlight: recordingClients,
    pauseMs: recordingPauseMs,
  });
  const random = new Random(options.seed).fork();
  const registers = new RegisterClients({ urls, random, registers: 6, clients: 8, pauseMs: 15 });
  await registers.start();
  recording.start();
  let stopping: Promise<FaultRunReport['bot']> | null = null;
  const stopAll = async (): Promise<FaultRunReport['bot']> => {
    stopBot.abort();
    await Promise.all([recording.stop(), registers.stop()]);
    return bot;
  };
  const stop = (): Promise<FaultRunReport['bot']> => (stopping ??= stopAll());
  try {
    return await act({ author, journal, recording, registers, stop });
  } finally {
    await stop();
  }
}

interface Run {
  readonly options: FaultRunOptions;
  readonly exits: NodeExits;
  readonly clients: Clients;
}

async function breakAndCheck(stage: Stage, { options, exits, clients }: Run): Promise<FaultRunReport> {
  const loop: FaultLoopOptions = {
    ...options,
    random: new Random(options.seed),
    exits,
    answered: () => clients.recording.acknowledgedAtMs.length + clients.registers.answered,
  };
  const counts =
    options.soak === null
      ? { ...(await breakAgainAndAgain(stage, loop)), samples: [] }
      : await breakSteadily(stage, loop, options.soak);
  options.signal.throwIfAborted();
  await healEverything(stage);
  const calmFromMs = performance.now();
  await waitFor(
    'mutations to be acknowledged after all faults are healed',
    () => clients.registers.answered > 0 && clients.recording.acknowledgedAtMs.some((atMs) => atMs > calmFromMs),
    healedBoundMs,
  );
  const bot = await clients.stop();
  await stage.cluster.waitUntilReady(healedBoundMs);
  options.say('all faults are healed; checking the run');
  const checks: JournalCheck[] = [];
  for (const node of stage.cluster.nodes) {
    checks.push(await checkJournal(node.url, clients.author, readJournal(clients.journal)));
  }
  return {
    ...counts,
    checks,
    agreement: await compareNodes(stage.cluster, join(stage.cluster.folder, 'graph.db')),
    history: clients.registers.history,
    unexplainedExits: exits.unexplained,
    explainedExits: exits.explained,
    longestSilenceMs: longestSilence(clients.recording.acknowledgedAtMs),
    bot,
  };
}

function longestSilence(timesMs: readonly number[]): number {
  return timesMs.reduce((longest, atMs, nth) => Math.max(longest, atMs - (timesMs[nth - 1] ?? atMs)), 0);
}

export function kindsPossible(options: {
  readonly net: PrivateNet | null;
  readonly disks: SmallDisks | null;
}): readonly FaultKind[] {
  return faultKinds.filter((kind) => {
    if (kind === 'net-loss') return options.net !== null && options.net.lossBy !== null;
    if (netFaults.includes(kind)) return options.net !== null;
    return kind !== 'full-disk' || options.disks !== null;
  });
}
