import { totalmem } from 'node:os';
import { expect, it } from 'vitest';
import { machineShare } from './machine.ts';

it('several nodes share the memory of the machine', () => {
  const { memoryBytes } = machineShare();
  expect(memoryBytes).toBeGreaterThan(0);
  expect(memoryBytes).toBeLessThanOrEqual(totalmem());
  expect(machineShare(4).memoryBytes).toBe(Math.min(memoryBytes, totalmem() / 4));
});

it('several nodes share the cores of the machine, but not the quota of a container', () => {
  expect([24, 12, 6].map((quota) => machineShare(3, { all: 24, quota }).cores)).toEqual([8, 8, 6]);
  expect(machineShare(3, { all: 0, quota: 6 }).cores).toBe(2);
});
