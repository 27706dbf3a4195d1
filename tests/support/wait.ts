/** The pause between two looks grows with the wait, because looking takes time from the processes that are waited for. */
const pause = { minMs: 20, maxMs: 200, shareOfWait: 1 / 20 };

/**
 * Calls `look` until it returns something other than null or false. Fails after the time limit and names what it waited
 * for. The default limit only ends a test that hangs.
 */
export async function waitFor<Value>(
  what: string,
  look: () => Promise<Value | null | false> | Value | null | false,
  boundMs = 30_000,
): Promise<Value> {
  const beganMs = performance.now();
  let lastError: unknown = null;
  for (;;) {
    try {
      const seen = await look();
      if (seen !== null && seen !== false) return seen;
      lastError = null;
    } catch (error) {
      lastError = error;
    }
    const waitedMs = performance.now() - beganMs;
    if (waitedMs > boundMs) throw new Error(`waited ${boundMs} ms for ${what}`, { cause: lastError });
    await new Promise((resolve) => {
      setTimeout(resolve, Math.min(pause.maxMs, Math.max(pause.minMs, waitedMs * pause.shareOfWait)));
    });
  }
}
