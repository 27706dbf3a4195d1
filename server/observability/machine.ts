import { availableParallelism, totalmem } from 'node:os';

export interface MachineShare {
  readonly cores: number;
  readonly memoryBytes: number;
}

/** What this process may use as one of so many nodes on the machine, within the memory limit of its container. */
export function machineShare(nodes = 1): MachineShare {
  // 0: unknown. Without a limit, it is more than the machine has.
  const memoryBytes = Math.min(process.constrainedMemory() || Infinity, Math.floor(totalmem() / nodes));
  return { cores: availableParallelism() / nodes, memoryBytes };
}
