// Plain JavaScript, since the launchers use it on Node 20.

/**
 * Calls back if a script of the app ends with this command of Instaface, and its shell is gone. npm sends a signal only to
 * that shell, and dash does not pass it on. `exec` would help, but Windows lacks it. A command with `&` is meant to stay.
 */
export function whenScriptEnds(command, then) {
  const last = (process.env.npm_lifecycle_script ?? '').split(/&&|;/).at(-1);
  if (/^\s*(?:\w+=\S*\s+)*instaface\s+(\S+)(?:>&|[^&])*$/.exec(last)?.[1] === command) whenParentIsGone(then);
}

export function whenParentIsGone(then) {
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    then();
  }, 200).unref();
}
