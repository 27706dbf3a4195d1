import { type ChildProcess, spawn } from 'node:child_process';

/**
 * Starts a shell that waits for the end of this process, for whatever reason, and then runs the script with the
 * arguments as `$1`, `$2` …
 */
export function runAfterThisProcess(script: string, ...args: readonly string[]): ChildProcess {
  const watch = spawn('sh', ['-c', `while read -r _; do :; done; ${script}`, 'watch', ...args], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Otherwise Ctrl-C in the terminal would end the shell first.
    detached: true,
  });
  watch.unref();
  watch.stdin?.on('error', () => {});
  return watch;
}
