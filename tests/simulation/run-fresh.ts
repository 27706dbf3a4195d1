import { clusterCoverageGaps, clusterCoverageLine } from './cluster/cluster-coverage.ts';
import { coverageGaps, coverageLine } from './consensus/checkers/coverage.ts';
import { keepSeeds, keptSeeds } from './kept-seeds.ts';
import { appendToLedger, commitNow } from './ledger.ts';
import { runSeeds, seedsFrom } from './run-seeds.ts';
import type { ResultsByWorld, WorldName } from './seed-thread.ts';

export interface FreshOptions {
  readonly first: number;
  /** Infinity: until the time is over. */
  readonly count: number;
  /** No seed starts after this time, in milliseconds since 1970. */
  readonly endsAtMs: number;
  readonly threads: number;
  /** Whether failed seeds are stored even if the code has uncommitted changes. */
  readonly isKeeping: boolean;
  readonly isNoted: boolean;
  readonly sweepEvery: number | undefined;
}

/** The functions for the results of one world. */
interface World<Name extends WorldName> {
  readonly name: Name;
  /** Writes a line into the ledger regularly, so that a killed run loses only the seeds since the last one. */
  readonly batchSeeds: number;
  readonly replay: (seed: number) => string;
  readonly line: (results: readonly ResultsByWorld[Name][]) => string;
  readonly gaps: (results: readonly ResultsByWorld[Name][]) => readonly string[];
}

const consensus: World<'consensus'> = {
  name: 'consensus',
  batchSeeds: 10_000,
  replay: (seed) => `npm run sim -- --seed ${seed}`,
  line: coverageLine,
  gaps: coverageGaps,
};

const cluster: World<'cluster'> = {
  name: 'cluster',
  batchSeeds: 500,
  replay: (seed) => `npm run sim -- --cluster --seed ${seed}`,
  line: clusterCoverageLine,
  gaps: clusterCoverageGaps,
};

/** Returns true if no seed failed and all expected events occurred. */
export function runFresh(world: WorldName, options: FreshOptions): Promise<boolean> {
  return world === 'consensus' ? new FreshRun(consensus, options).run() : new FreshRun(cluster, options).run();
}

class FreshRun<Name extends WorldName> {
  readonly #world: World<Name>;
  readonly #options: FreshOptions;
  readonly #results: ResultsByWorld[Name][] = [];
  #cpuMs = 0;

  constructor(world: World<Name>, options: FreshOptions) {
    this.#world = world;
    this.#options = options;
  }

  async run(): Promise<boolean> {
    const { first, count, endsAtMs } = this.#options;
    const { batchSeeds, name } = this.#world;
    process.stdout.write(`seeds from ${first} on, after those that are kept; again with --first ${first}\n`);
    let isGood = await this.#runBatch(keptSeeds(name));
    for (let begun = 0; begun < count && Date.now() < endsAtMs; begun += batchSeeds)
      isGood = (await this.#runBatch(seedsFrom(first + begun, Math.min(batchSeeds, count - begun)))) && isGood;
    const isCovered = this.#sayWhatItDid();
    return isGood && isCovered;
  }

  /** Returns true if no seed failed. Failed seeds are stored at once, because a long run may be killed. */
  async #runBatch(seeds: readonly number[]): Promise<boolean> {
    const { threads, endsAtMs, isKeeping, isNoted, sweepEvery } = this.#options;
    const { name, replay } = this.#world;
    const order = { world: name, seeds, threads, mutant: null, stopAtFirstFailure: false, endsAtMs, sweepEvery };
    const { results, failures, cpuMs } = await runSeeds(order);
    for (const result of results) this.#results.push(result);
    this.#cpuMs += cpuMs;
    for (const { seed, message } of failures)
      process.stdout.write(
        `FAILED ${message}\n  replay: ${replay(seed)}${sweepEvery === undefined ? '' : ` --sweep-every ${sweepEvery}`}\n`,
      );
    // Failures during uncommitted changes are not worth keeping.
    if (failures.length > 0 && (isKeeping || !commitNow().endsWith('+'))) keepSeeds(name, failures);
    const run = {
      world: name,
      seeds: results.length + failures.length,
      events: results.reduce((sum, { checks }) => sum + checks, 0),
      values: results.reduce((sum, result) => sum + ('values' in result ? result.values : 0), 0),
      violations: failures.length,
    };
    if (isNoted && run.seeds > 0) appendToLedger(run);
    return failures.length === 0;
  }

  /** Returns true if all expected events occurred. */
  #sayWhatItDid(): boolean {
    const { line, gaps } = this.#world;
    const perSecond = (of: (result: ResultsByWorld[Name]) => number): string => {
      const total = this.#results.reduce((sum, result) => sum + of(result), 0);
      return Math.round(total / (this.#cpuMs / 1000)).toLocaleString('en');
    };
    const speed = `${perSecond(({ events }) => events)} events and ${perSecond(({ checks }) => checks)} checks a second`;
    process.stdout.write(`${line(this.#results)}; ${(this.#cpuMs / 1000).toFixed(1)} s on one core, ${speed}\n`);
    const missing = gaps(this.#results);
    for (const gap of missing) process.stdout.write(`NOT COVERED ${gap}\n`);
    return missing.length === 0;
  }
}
