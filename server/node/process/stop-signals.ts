import { whenNpmIsGone } from './npm-end.ts';

/**
 * Signals that arrive within this time after the first one count as the same signal: Ctrl-C reaches every process of the terminal, and npm
 * passes it on as well.
 */
const sameSignalMs = 1_000;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
export type StopSignal = (typeof stopSignals)[number];

export interface StopHandlers {
  /** Called once. `signal` is null if the parent process is gone. */
  readonly onStop: (signal: StopSignal | null) => void;
  /** Called at a later signal: the user does not want to wait for a shutdown in order. */
  readonly onInsist: (signal: StopSignal) => void;
}

/** The first stop signal, or the end of the parent process, asks this process to stop. A later signal calls `onInsist`. */
export function handleStopSignals({ onStop, onInsist }: StopHandlers): void {
  let askedAtMs: number | null = null;
  const ask = (signal: StopSignal | null): void => {
    if (askedAtMs === null) {
      askedAtMs = performance.now();
      onStop(signal);
    } else if (signal !== null && performance.now() - askedAtMs > sameSignalMs) onInsist(signal);
  };
  for (const signal of stopSignals) process.on(signal, () => ask(signal));
  if (process.connected) process.once('disconnect', () => ask(null));
  else whenNpmIsGone(() => ask(null));
}

/**
 * Ends this process by the signal itself, as if there were no handler. So the shell knows that its program was interrupted, and stops too.
 */
export function endBySignal(signal: StopSignal): void {
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}
