/** Rejects with the reason of the signal once it aborts. */
export async function unlessAborted<Value>(promise: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  if (signal === undefined) return promise;
  let abort = (): void => {};
  const aborted = new Promise<never>((_, reject) => (abort = () => reject(reasonOf(signal))));
  signal.addEventListener('abort', abort);
  try {
    throwIfAborted(signal);
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** The signals of React Native have neither `throwIfAborted` nor `reason`. */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw reasonOf(signal);
}

function reasonOf({ reason }: AbortSignal): Error {
  return (reason as Error | undefined) ?? Object.assign(new Error('the operation was aborted'), { name: 'AbortError' });
}
