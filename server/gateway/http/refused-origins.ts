import type { Log } from '#server/observability/logger.ts';

interface Outputs {
  readonly log: Pick<Log, 'warn'>;
  readonly say?: (line: string) => void;
}

/** Anybody can send an origin, so only this many are reported in each period. */
const reportsMax = 10;
const periodMs = 600_000;
const shownLengthMax = 200;

/** The message for a page of a refused origin. It has no control characters, since a terminal may show it. */
export function originAdvice(origin = ''): string {
  if (origin === 'null')
    return 'a page that was opened as a file or in a sandbox may not use this node: serve it over HTTP';
  const shown = origin.slice(0, shownLengthMax).replaceAll(/[^!-~]/g, '?');
  return `pages of ${shown} may not use this node: add the origin to --allowed-origins (INSTAFACE_ALLOWED_ORIGINS)`;
}

/** Returns a function that reports a refused origin in the log and in the terminal. A browser hides our answer from such a page. */
export function originReporter({ log, say }: Outputs): (origin: string) => void {
  const reported = new Set<string>();
  let endsAtMs = 0;
  return (origin) => {
    if (performance.now() >= endsAtMs) {
      reported.clear();
      endsAtMs = performance.now() + periodMs;
    }
    const advice = originAdvice(origin);
    if (reported.has(advice) || reported.size === reportsMax) return;
    reported.add(advice);
    log.warn({}, advice);
    say?.(`Warning: ${advice}`);
  };
}
