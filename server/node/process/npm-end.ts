/**
 * Calls back if npm has started this process, and is gone. npm passes on SIGINT and SIGTERM. Of a SIGHUP, or of its being
 * killed, its child only learns by looking.
 */
export function whenNpmIsGone(then: () => void): void {
  if (!isChildOfNpm() && !endsScript()) return;
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    then();
  }, 200).unref();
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
