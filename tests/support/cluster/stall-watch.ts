// Loaded into a process before its program (`--import`). Records event-loop stalls, and how much of each was caused by
// a lack of CPU time. For measurements that must distinguish a busy machine from a fault in the program.
import { appendFileSync, readFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

export interface Stall {
  /** End of the stall, in milliseconds since 1970. */
  readonly endedAtMs: number;
  /** How long no timer could run. */
  readonly loopMs: number;
  /** The part of it in which the thread was ready to run but no processor was free (Linux only, otherwise 0). */
  readonly waitedForCpuMs: number;
}

const beatMs = 10;
const noted = 50;
const file = process.env['INSTAFACE_TEST_STALLS'];

/** Nanoseconds for which the main thread was ready to run but did not. */
function runDelayMs(): number {
  try {
    return Number(readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6;
  } catch {
    return 0;
  }
}

// Threads that write to the database may block. Only the main thread matters for the consensus.
if (file !== undefined && isMainThread) {
  let lastMs = performance.now();
  let lastDelayMs = runDelayMs();
  setInterval(() => {
    const nowMs = performance.now();
    const delayMs = runDelayMs();
    const loopMs = nowMs - lastMs - beatMs;
    if (loopMs >= noted) {
      const stall: Stall = { endedAtMs: Date.now(), loopMs, waitedForCpuMs: delayMs - lastDelayMs };
      appendFileSync(file, `${JSON.stringify(stall)}\n`);
    }
    lastMs = nowMs;
    lastDelayMs = delayMs;
  }, beatMs).unref();
}
