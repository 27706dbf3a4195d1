import { spawnSync } from 'node:child_process';
import { familyOf } from './process-usage.ts';

/** Why processes cannot be pinned to a core on this machine, or null if they can. */
export function pinningMissing(): string | null {
  if (process.platform !== 'linux') return 'needs Linux';
  const { error, stdout } = spawnSync('taskset', ['-c', '-p', String(process.pid)], { encoding: 'utf8' });
  if (error) return 'needs taskset';
  return /[,-]/.test(stdout.slice(stdout.lastIndexOf(':'))) ? null : `needs two cores: ${stdout.trim()}`;
}

/**
 * Pins all threads of a process, including later ones, to these cores, such as `0` or `0-1`. Returns the previous
 * cores.
 */
export function pin(pid: number, cores: string): string {
  const before = taskset(['-c', '-p', String(pid)]);
  taskset(['-a', '-c', '-p', cores, String(pid)]);
  return before.slice(before.lastIndexOf(':') + 1).trim();
}

/** Pins a process and all that it has started. */
export function pinFamily(pid: number, cores: string): void {
  for (const member of familyOf(pid)) pin(member, cores);
}

function taskset(args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync('taskset', args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`taskset ${args.join(' ')}: ${stderr.trim()}`);
  return stdout;
}
