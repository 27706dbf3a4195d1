import { availableParallelism, cpus, totalmem } from 'node:os';

export interface MachineShare {
  readonly cores: number;
  readonly memoryBytes: number;
}

/** What this process may use as one of this many nodes on the machine. The limits of its container are its own, and are not divided. */
export function machineShare(nodes = 1, cores = { all: cpus().length, quota: availableParallelism() }): MachineShare {
  // 0: unknown. Without a limit, it is more than the machine has.
  const memoryBytes = Math.min(process.constrainedMemory() || Infinity, Math.floor(totalmem() / nodes));
  // The list of CPUs is empty where the system hides it.
  return { cores: Math.min(cores.quota, (cores.all || cores.quota) / nodes), memoryBytes };
}
