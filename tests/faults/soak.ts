// A long run with measurements. First come faults of all kinds and a rolling restart. Then the resources of each
// process are measured during faults that do not end processes, followed by another rolling restart.
import { existsSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { residentMegabytes } from '#tests/support/load/process-usage.ts';
import { waitFor } from '#tests/support/wait.ts';
import type { FaultKind } from './fault-kinds.ts';
import type { Stage } from './fault-injection.ts';
import { breakAgainAndAgain, type FaultLoopOptions, healEverything } from './fault-loop.ts';

export interface Soak {
  /**
   * Nothing is measured before this time, while caches fill and the log grows to its retained size. By then the
   * processes have run for two thirds of this time.
   */
  readonly warmUpMs: number;
}

/** The resources of one node at one moment. */
export interface NodeSample {
  readonly node: string;
  /** As leader the node has the database open, with additional threads and memory. */
  readonly leads: boolean;
  readonly atMs: number;
  readonly residentMb: number;
  readonly descriptors: number;
  readonly logBytes: number;
  /** Files in the node's folder except the log and its output. */
  readonly otherBytes: number;
}

/** Small limits that are reached within ten minutes, so that later growth is a leak. */
export const soakEnvironment: Readonly<Record<string, string>> = {
  INSTAFACE_CACHE_BYTES_MAX: '4MiB',
  INSTAFACE_RETAINED_ENTRIES: '4096',
  INSTAFACE_RETAINED_BYTES: '4MiB',
  INSTAFACE_ARCHIVE: 'off',
  INSTAFACE_RECENT_KEYS_MAX: '16384',
  INSTAFACE_EVENTS_MAX: '2048',
};

/** These faults neither kill a process nor cause it to end. */
const gentle: ReadonlySet<FaultKind> = new Set([
  'unplug',
  'cut-link',
  'transfer',
  'slow-disk',
  'net-one-way',
  'net-split',
  'net-down',
  'net-loss',
]);
const sampleEveryMs = 5_000;
const stopTimeoutMs = 10_000;
const readyBoundMs = 60_000;
const printed = 'node.log';

export async function breakSteadily(
  stage: Stage,
  loop: FaultLoopOptions,
  { warmUpMs }: Soak,
): Promise<{ readonly faults: number; readonly notInjected: number; readonly samples: readonly NodeSample[] }> {
  const { signal, say } = loop;
  const steady = { ...loop, kinds: loop.kinds.filter((kind) => gentle.has(kind)) };
  const rough = await breakAgainAndAgain(stage, { ...loop, totalMs: warmUpMs / 3 });
  await restartAll(stage, loop);
  const settling = await breakAgainAndAgain(stage, { ...steady, totalMs: (warmUpMs * 2) / 3 });
  say('measurements start');
  const samples: NodeSample[] = [];
  const timer = setInterval(() => samples.push(...sampleAll(stage)), sampleEveryMs);
  let measured;
  try {
    measured = await breakAgainAndAgain(stage, { ...steady, totalMs: Math.max(0, loop.totalMs - warmUpMs) });
  } finally {
    clearInterval(timer);
  }
  if (!signal.aborted) await restartAll(stage, loop);
  const parts = [rough, settling, measured];
  return {
    faults: parts.reduce((sum, { faults }) => sum + faults, 0),
    notInjected: parts.reduce((sum, { notInjected }) => sum + notInjected, 0),
    samples,
  };
}

/** Restarts the nodes one after the other, under the load of all clients. */
async function restartAll(stage: Stage, { signal, say }: FaultLoopOptions): Promise<void> {
  await healEverything(stage);
  for (const node of stage.cluster.nodes) {
    if (signal.aborted) return;
    const { id } = node.options;
    say(`restarting ${id}`);
    stage.keptDown.add(id);
    await node.stop(stopTimeoutMs);
    stage.keptDown.delete(id);
    node.start();
    await waitFor(
      `${id} to be ready: ${node.lastLines(2)}`,
      async () => (await node.health(1_000))?.ready === true,
      readyBoundMs,
    );
  }
}

function sampleAll({ cluster }: Stage): readonly NodeSample[] {
  return cluster.nodes.flatMap((node) => (node.pid === null ? [] : [sample(node, node.pid)]));
}

function sample({ options, folder }: NodeProcess, pid: number): NodeSample {
  const log = join(folder, 'log');
  const all = bytesIn(folder);
  const logBytes = bytesIn(log);
  const said = join(folder, printed);
  const open = openFiles(pid);
  return {
    node: options.id,
    leads: open.some((file) => file.endsWith('/graph.db')),
    atMs: performance.now(),
    residentMb: residentMegabytes(pid),
    descriptors: open.length,
    logBytes,
    otherBytes: all - logBytes - (existsSync(said) ? statSync(said).size : 0),
  };
}

function openFiles(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  return readdirSync(folder).flatMap((descriptor) => {
    try {
      return [readlinkSync(join(folder, descriptor))];
    } catch {
      // The descriptor was closed after the list was read.
      return [];
    }
  });
}

function bytesIn(folder: string): number {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce(
      (sum, entry) => sum + (statSync(join(entry.parentPath, entry.name), { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
}
