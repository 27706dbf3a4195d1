import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';

const ticksPerSecond = 100;

/** Seconds of CPU time that a process has used, according to Linux. */
export function cpuSeconds(pid: number): number {
  return secondsIn(pid, [11, 12]);
}

/** The CPU time of a process and of all that it has started, whether that still runs or not. */
export function familyCpuSeconds(pid: number): number {
  return familyOf(pid).reduce((sum, member) => sum + secondsWithEndedChildren(member), 0);
}

/** A process and its running descendants. */
export function familyOf(pid: number): readonly number[] {
  const lines = execFileSync('ps', ['-e', '-o', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n');
  const byParent = Map.groupBy(
    lines.map((line) => line.trim().split(/\s+/).map(Number)),
    ([, parent]) => parent,
  );
  const from = (own: number): readonly number[] => [
    own,
    ...(byParent.get(own) ?? []).flatMap(([child = 0]) => from(child)),
  ];
  return from(pid);
}

function secondsWithEndedChildren(pid: number): number {
  try {
    return secondsIn(pid, [11, 12, 13, 14]);
  } catch (error) {
    // A child may end while it is read.
    if (error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ESRCH')) return 0;
    throw error;
  }
}

function secondsIn(pid: number, positions: readonly number[]): number {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The process name in parentheses may contain spaces.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return positions.reduce((sum, position) => sum + Number(fields[position]), 0) / ticksPerSecond;
}

/**
 * Like `cpuSeconds`, but from the scheduler's clock in nanoseconds instead of hundredths of a second, for short
 * periods. Threads that have ended are not included.
 */
export function scheduledSeconds(pid: number): number {
  const folder = `/proc/${pid}/task`;
  const nanoseconds = readdirSync(folder).map((task) =>
    Number(readFileSync(`${folder}/${task}/schedstat`, 'utf8').split(' ')[0]),
  );
  return nanoseconds.reduce((sum, each) => sum + each, 0) / 1e9;
}

/** Resident memory in megabytes (10⁶ bytes). */
export function residentMegabytes(pid: number): number {
  const kilobytes = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return (Number(kilobytes) * 1024) / 1e6;
}
