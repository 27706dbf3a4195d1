import { readNodeSchema } from '#server/node/node-schema.ts';
import { clusterCoverageLine } from './cluster/cluster-coverage.ts';
import { runClusterSeed } from './cluster/run-cluster-seed.ts';
import { coverageLine } from './consensus/checkers/coverage.ts';
import { runSeed } from './consensus/run-seed.ts';
import type { WorldName } from './seed-thread.ts';

const tracedLines = 60;

/** Runs one seed again and prints its last events if it fails. Returns true if it passes. */
export async function replay(
  world: WorldName,
  { seed, sweepEvery }: { readonly seed: number; readonly sweepEvery: number | undefined },
): Promise<boolean> {
  process.stdout.write(`seed ${seed}\n`);
  const lines: string[] = [];
  const trace = (line: string): void => {
    lines.push(line);
    if (lines.length > 2 * tracedLines) lines.splice(0, tracedLines);
  };
  try {
    process.stdout.write(`${await run(world, { seed, trace, sweepEvery })}\n`);
    return true;
  } catch (error) {
    process.stdout.write(
      `${lines.slice(-tracedLines).join('\n')}\n${error instanceof Error ? (error.stack ?? '') : String(error)}\n`,
    );
    return false;
  }
}

async function run(
  world: WorldName,
  {
    seed,
    trace,
    sweepEvery,
  }: { readonly seed: number; readonly trace: (line: string) => void; readonly sweepEvery: number | undefined },
): Promise<string> {
  if (world === 'consensus') return coverageLine([runSeed(seed, { trace })]);
  const { declarations } = readNodeSchema();
  return clusterCoverageLine([await runClusterSeed(seed, { declarations, trace, sweepEvery })]);
}
