import { unlessAborted } from './abort.ts';
import type { Sink } from './connection.ts';

/** The values that are kept for a reader that is slower than they come. */
export const waitingMax = 10_000;
const tooSlow = 'the program takes events more slowly than they come';

export interface IterateOptions {
  /** Each value replaces those that wait, as the answers to a query do. */
  readonly keepsLatestOnly?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** Aborts when the reader leaves. */
  readonly returned: AbortSignal;
}

/** Yields what a sink receives, and throws its error. `start` returns a function that ends its work, which is called when the reader leaves. */
export async function* iterate<Value>(
  start: (sink: Sink<Value>) => () => void,
  { keepsLatestOnly = false, signal, returned }: IterateOptions,
): AsyncGenerator<Value, void, void> {
  const values: Value[] = [];
  let end = null as { readonly error?: unknown } | null;
  let wake = (): void => {};
  const finish = (error?: unknown): void => {
    end ??= { error };
    wake();
  };
  const next = (value: Value): void => {
    // After a value was dropped, a later one would hide the gap.
    if (end) return;
    if (keepsLatestOnly) values.length = 0;
    if (values.length < waitingMax) values.push(value);
    else finish([{ message: tooSlow, extensions: { code: 'OVERLOADED' } }]);
    wake();
  };
  returned.addEventListener('abort', () => finish());
  const stop = start({ next, error: finish, complete: finish });
  try {
    for (;;) {
      if (values.length > 0) yield* values.splice(0, 1);
      else if (end) break;
      else await unlessAborted(new Promise<void>((resolve) => (wake = resolve)), signal);
    }
    if (end.error) throw end.error;
  } finally {
    stop();
  }
}
