/** A thread that runs every nth seed of one world, with or without a planted bug, and reports each result. */
import { parentPort, workerData } from 'node:worker_threads';
import { mutantNamed } from './all-mutants.ts';
import type { ClusterSeedResult } from './cluster/run-cluster-seed.ts';
import { plantMutant } from './plant-mutant.ts';
import type { SeedResult } from './consensus/run-seed.ts';

/** The results of a passed seed in each world. */
export interface ResultsByWorld {
  readonly consensus: SeedResult;
  readonly cluster: ClusterSeedResult;
}
export type WorldName = keyof ResultsByWorld;

export interface SeedOrder {
  readonly world: WorldName;
  readonly seeds: readonly number[];
  readonly mutant: string | null;
  /** For whole nodes, see ClusterWorldOptions. */
  readonly sweepEvery?: number | undefined;
  readonly endsAtMs: number;
  /** No seed starts after this much CPU time of the thread. */
  readonly cpuMsMax: number;
}

export interface SeedFailure {
  readonly kind: 'failed';
  readonly seed: number;
  readonly events: number;
  /** The violated property, or `assertion` if the code itself stopped. */
  readonly checker: string;
  readonly message: string;
}

export type SeedReport<World extends WorldName = WorldName> = (
  | { readonly kind: 'passed'; readonly result: ResultsByWorld[World] }
  | SeedFailure
) & {
  /** CPU time of this thread, without loading, compilation and garbage collection in other threads. */
  readonly cpuMs: number;
};

const order = workerData as SeedOrder;
if (order.mutant !== null) plantMutant(mutantNamed(order.mutant));
// Failed reads create thousands of errors whose stacks are never used. For a failed seed the message is enough.
Error.stackTraceLimit = 0;
// Imported last, because modules loaded before the bug is planted do not have it.
const runOne = order.world === 'consensus' ? await consensusRunner() : await clusterRunner();
const { SeedFailed } = await import('./consensus/run-seed.ts');
const { Violation } = await import('./consensus/evidence.ts');

let worked = 0;
for (const seed of order.seeds) {
  if (Date.now() >= order.endsAtMs || worked >= order.cpuMsMax) break;
  const cpuBefore = process.threadCpuUsage();
  const outcome = await run(seed);
  const { user, system } = process.threadCpuUsage(cpuBefore);
  const cpuMs = (user + system) / 1000;
  worked += cpuMs;
  const report: SeedReport = { ...outcome, cpuMs };
  // Ports between threads have no target origin.
  // oxlint-disable-next-line unicorn/require-post-message-target-origin
  parentPort?.postMessage(report);
  // Lets pending promises settle, and allows the thread to be terminated.
  await new Promise((resolve) => setImmediate(resolve));
}

async function run(seed: number) {
  try {
    return { kind: 'passed', result: await runOne(seed) } as const;
  } catch (error) {
    const cause = error instanceof SeedFailed ? error.cause : error;
    const checker = cause instanceof Violation ? cause.property : 'assertion';
    const events = error instanceof SeedFailed ? error.events : 0;
    const message = error instanceof Error ? error.message : String(error);
    return { kind: 'failed', seed, events, checker, message } as const;
  }
}

async function consensusRunner(): Promise<(seed: number) => SeedResult | Promise<ClusterSeedResult>> {
  const { runSeed } = await import('./consensus/run-seed.ts');
  return (seed) => runSeed(seed);
}

async function clusterRunner(): Promise<(seed: number) => SeedResult | Promise<ClusterSeedResult>> {
  const { readNodeSchema } = await import('#server/node/node-schema.ts');
  const { runClusterSeed } = await import('./cluster/run-cluster-seed.ts');
  const { declarations } = readNodeSchema();
  return (seed) => runClusterSeed(seed, { declarations, sweepEvery: order.sweepEvery });
}
