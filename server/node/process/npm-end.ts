import { readFileSync } from 'node:fs';

/**
 * Calls back if npm has started this process, and is gone. npm passes on SIGINT and SIGTERM. Of a SIGHUP, or of its being
 * killed, its child only learns by looking.
 */
export function whenNpmIsGone(then: () => void): void {
  if (!isChildOfNpm() && !endsScript()) return;
  const starters = startersNow();
  const timer = setInterval(() => {
    if (startersNow() === starters) return;
    clearInterval(timer);
    then();
  }, 200).unref();
}

/** The id of the parent process. On Linux that may be the shell of a script, which outlives npm, so its parent counts too. */
function startersNow(): string {
  const read = (name: string): string => readFileSync(`/proc/${process.ppid}/${name}`, 'utf8');
  try {
    if (read('cmdline').split('\0')[1] === '-c') return `${process.ppid} ${/^PPid:.*/m.exec(read('status'))?.[0]}`;
  } catch {
    // Other systems lack these files.
  }
  return String(process.ppid);
}

/** For `npx`, and the scripts of a clone. Further processes inherit npm's variables, so the launcher notes its own id. */
function isChildOfNpm(): boolean {
  const { LAUNCHED_PID: launched, npm_lifecycle_event: event, npm_lifecycle_script: script } = process.env;
  return launched === String(process.pid) && (event === 'npx' || script?.includes('server/launch.mjs') === true);
}

/**
 * Whether a script of the app ends with this command of Instaface. npm sends a signal only to the script's shell, and dash
 * does not pass it on. `exec` would help, but Windows lacks it. A command with `&` is meant to stay.
 */
function endsScript(): boolean {
  const last = (process.env['npm_lifecycle_script'] ?? '').split(/&&|;/).at(-1) ?? '';
  const [, command] = /^\s*(?:\w+=\S*\s+)*instaface\s+(\S+)(?:>&|[^&])*$/.exec(last) ?? [];
  return command !== undefined && command === process.argv[2];
}
