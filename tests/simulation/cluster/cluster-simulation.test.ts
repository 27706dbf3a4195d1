/**
 * Runs whole nodes with one seed at a time. Log, caches, leader queue and materializer are real; clock, network, disk
 * and database are simulated. The answers to clients are checked.
 */
import { expect, test } from 'vitest';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { keptSeeds } from '../kept-seeds.ts';
import { clusterCoverageGaps } from './cluster-coverage.ts';
import { runClusterSeed, type ClusterSeedResult } from './run-cluster-seed.ts';

const { declarations } = readNodeSchema();
const seeds = [...keptSeeds('cluster'), ...Array.from({ length: scaled(40) }, (_, nth) => nth + 1)];
/** Most seeds take a second, and the slowest 15 s on a busy machine. */
const runMsMax = 120_000;
const results: ClusterSeedResult[] = [];

test.for(seeds)('seed %i passes', { timeout: runMsMax }, async (seed) => {
  results.push(await runClusterSeed(seed, { declarations }));
});

if (isFullLength)
  test('these seeds have every expected kind of event', () => {
    expect(clusterCoverageGaps(results)).toEqual([]);
  });

test('a seed replays exactly', { timeout: runMsMax }, async () => {
  for (const seed of [3, 9, 15]) {
    const result = await runClusterSeed(seed, { declarations });
    expect(await runClusterSeed(seed, { declarations })).toEqual(result);
  }
});
