import { totalmem } from 'node:os';
import { expect, it } from 'vitest';
import { machineShare } from './machine.ts';

it('a process without a memory limit has the memory of the machine, and several nodes share it', () => {
  const { cores, memoryBytes } = machineShare();
  expect(memoryBytes).toBeGreaterThan(0);
  expect(memoryBytes).toBeLessThanOrEqual(totalmem());
  expect(machineShare(4)).toEqual({ cores: cores / 4, memoryBytes: Math.min(memoryBytes, totalmem() / 4) });
});
