/**
 * Linux may divide CPU time among sessions first ("autogroup" in sched(7)). Each node and browser has a session of its own. All workers of Vitest, with
 * their commands and databases, would then get as much as one node, and stand still for seconds while a cluster starts.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';

/** A session with this nice value weighs as much as two others. More would slow the nodes down too much. */
const nice = -3;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs a program, and returns whether it has succeeded. Only root on Linux can give it the larger share. */
export async function runWithFairShare(
  program: string,
  words: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<boolean> {
  const hasOwnSession = process.platform === 'linux' && process.getuid?.() === 0;
  const child = spawn(program, words, { stdio: 'inherit', env, detached: hasOwnSession });
  const ended = once(child, 'exit');
  const { pid } = child;
  if (hasOwnSession && pid !== undefined) {
    // Ctrl-C does not reach another session.
    const stop = (signal: NodeJS.Signals): void => {
      process.kill(-pid, signal);
      process.kill(process.pid, signal);
    };
    for (const signal of stopSignals) {
      process.once(signal, stop);
      child.once('exit', () => process.off(signal, stop));
    }
    // A kernel may lack the file, and a container the right.
    await writeFile(`/proc/${pid}/autogroup`, String(nice)).catch(() => {});
  }
  await ended;
  return child.exitCode === 0;
}
