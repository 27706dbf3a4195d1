/**
 * Runs whole nodes with one seed at a time. Log, caches, leader queue and materializer are real; clock, network, disk
 * and database are simulated. The answers to clients are checked.
 */
import { expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { keptSeeds } from '../kept-seeds.ts';
import { clusterCoverageGaps } from './cluster-coverage.ts';
import { runClusterSeed, type ClusterSeedResult } from './run-cluster-seed.ts';

const { declarations } = readNodeSchema();
const seedCount = 40;
/** Time limit on two shared cores. Takes about ten seconds on an idle machine. */
const runMsMax = 120_000;

test(
  'seeds that once failed pass, and a run of fixed seeds has every expected kind of event',
  { timeout: runMsMax },
  async () => {
    const results: ClusterSeedResult[] = [];
    for (const seed of keptSeeds('cluster')) results.push(await runClusterSeed(seed, { declarations }));
    for (let seed = 1; seed <= seedCount; seed++) results.push(await runClusterSeed(seed, { declarations }));
    expect(clusterCoverageGaps(results)).toEqual([]);
  },
);

test('a seed replays exactly', { timeout: runMsMax }, async () => {
  for (const seed of [3, 9, 15]) {
    const result = await runClusterSeed(seed, { declarations });
    expect(await runClusterSeed(seed, { declarations })).toEqual(result);
  }
});
