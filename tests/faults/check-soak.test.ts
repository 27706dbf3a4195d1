// Goal: a node that uses more and more resources is detected, and normal variation is not. Method: generated samples
// for both cases.
import { expect, test } from 'vitest';
import { soakFailures, soakStats } from './check-soak.ts';
import type { NodeSample } from './soak.ts';

const steps = 200;

function samples(of: (step: number) => Partial<NodeSample>): readonly NodeSample[] {
  return Array.from({ length: steps }, (_, step) => ({
    node: 'n1',
    leads: false,
    atMs: step * 5_000,
    residentMb: 150,
    descriptors: 40,
    logBytes: 5_000_000,
    otherBytes: 400,
    ...of(step),
  }));
}

const failuresOf = (of: (step: number) => Partial<NodeSample>): readonly string[] =>
  soakFailures(soakStats(samples(of)));

test('memory and connections that vary do not count as growth', () => {
  expect(failuresOf((step) => ({ residentMb: 150 + (step % 7), descriptors: 40 + (step % 30) }))).toEqual([]);
});

test('growth on any single node is detected', () => {
  expect(failuresOf((step) => ({ residentMb: 150 + step / 8 }))).toEqual([expect.stringContaining('memory')]);
  expect(failuresOf((step) => ({ descriptors: 40 + step / 10 }))).toEqual([expect.stringContaining('descriptors')]);
  expect(failuresOf((step) => ({ logBytes: step * 1_000_000 }))).toEqual([expect.stringContaining('log')]);
  expect(failuresOf((step) => ({ otherBytes: step * 1_000 }))).toEqual([expect.stringContaining('outside the log')]);
  const two = [...samples(() => ({})), ...samples((step) => ({ node: 'n2', residentMb: 150 - step / 8 }))];
  expect(soakFailures(soakStats(two))).toEqual([expect.stringContaining('memory')]);
});

test('a change of leadership does not count as growth, but a growing leader is detected', () => {
  const both = (leaderMb: (step: number) => number): readonly NodeSample[] => [
    ...samples((step) => ({
      leads: step >= steps / 2,
      ...(step >= steps / 2 ? { residentMb: leaderMb(step), descriptors: 55 } : {}),
    })),
    ...samples((step) => ({
      node: 'n2',
      leads: step < steps / 2,
      ...(step < steps / 2 ? { residentMb: leaderMb(step), descriptors: 55 } : {}),
    })),
  ];
  expect(soakFailures(soakStats(both(() => 190)))).toEqual([]);
  expect(soakFailures(soakStats(both((step) => 190 + step / 4)))).toEqual([expect.stringContaining('memory')]);
});

test('a temporary increase of memory is detected', () => {
  expect(failuresOf((step) => ({ residentMb: step > 80 && step < 120 ? 200 : 150 }))).toHaveLength(1);
});

test('too few samples are a failure', () => {
  expect(soakFailures(soakStats(samples(() => ({})).slice(0, 10)))).toEqual([expect.stringContaining('too few')]);
});
