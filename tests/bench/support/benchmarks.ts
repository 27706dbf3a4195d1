// Every file of `tests/bench` but the command and its test is a benchmark.
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import type { BenchRow } from './row.ts';

const folder = new URL('../', import.meta.url);

export const names = readdirSync(folder)
  .filter((file) => file.endsWith('.ts') && !['run.ts', 'run.test.ts'].includes(file))
  .map((file) => basename(file, '.ts'))
  .sort();

/** What to use instead of a benchmark of an earlier release. */
const removed = new Map([
  ...instead('`npm run test:faults -- --minutes 30`', 'fault-history'),
  ...instead('`npm run test:faults -- --minutes 60 --soak`', 'soak'),
  ...instead('`npm run sim`, which prints its time', 'sim', 'sim-speed'),
  ...instead('`npm test -- consensus/core`', 'core', 'link-states'),
  ...instead('`npm run test:all -- e2e/web`', 'web-faults'),
  ...instead('`npm run test:all -- clusters/learners`', 'learners'),
  ...instead('`cold-list`', 'cold-read'),
  ...instead('`cores`', 'elections'),
  ...instead('`database-faults`', 'database-away'),
  ...instead('`failover`', 'silent-failure'),
  ...instead('`growth`', 'cold-start'),
  ...instead('`mutations`', 'proposals'),
  ...instead('`node-start`', 'containers', 'idle'),
  ...instead('`peers`', 'tao-mix'),
  ...instead('`read-after-write`', 'linearizable-reads', 'visibility'),
  ...instead('`reads`', 'cache-speed', 'limits'),
  ...instead('`reads-beside-writes`', 'lists-beside-writes'),
]);

function instead(other: string, ...gone: readonly string[]): readonly (readonly [string, string])[] {
  return gone.map((name) => [name, other]);
}

export function whyMissing(name: string): string {
  if (name.startsWith('-')) return 'The only flag is --json.';
  const other = removed.get(name);
  return other === undefined
    ? `There is no benchmark ${name}.`
    : `The benchmark ${name} was removed. The closest to it is ${other}.`;
}

interface Benchmark {
  readonly run: () => Promise<readonly BenchRow[]>;
}

export async function load(name: string): Promise<Benchmark> {
  const module: unknown = await import(new URL(`${name}.ts`, folder).href);
  if (!isBenchmark(module)) throw new Error(`tests/bench/${name}.ts exports no function run`);
  return module;
}

function isBenchmark(module: unknown): module is Benchmark {
  return typeof module === 'object' && module !== null && 'run' in module && typeof module.run === 'function';
}
