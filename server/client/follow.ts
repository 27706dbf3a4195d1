import { unlessAborted } from './abort.ts';
import type { Sink } from './connection.ts';
import { dataOf, GraphError, type GraphResult } from './operations.ts';

/** Events that `live` keeps for a program that is slower than they come. */
const waitingMax = 10_000;
const tooSlow = 'the program takes events more slowly than they come';

interface Following {
  /** It is a subscription, and not a query. */
  readonly isOfEvents: boolean;
  readonly signal: AbortSignal | undefined;
  /** Aborts when the program leaves the iterator. */
  readonly returned: AbortSignal;
}

/** Yields the data of each result. `watch` starts the operation, and returns a function that ends it. */
export async function* follow(
  watch: (sink: Sink<GraphResult>) => () => void,
  { isOfEvents, signal, returned }: Following,
): AsyncGenerator<never, void, void> {
  const results: GraphResult[] = [];
  let end = null as { readonly error?: unknown } | null;
  let wake = (): void => {};
  const finish = (error?: unknown): void => {
    end ??= { error };
    wake();
  };
  const next = (result: GraphResult): void => {
    // Of the answers to a query, only the latest is of use.
    if (!isOfEvents) results.length = 0;
    if (results.length < waitingMax) results.push(result);
    else finish([{ message: tooSlow, extensions: { code: 'OVERLOADED' } }]);
    wake();
  };
  returned.addEventListener('abort', () => finish());
  const stop = watch({ next, error: finish, complete: finish });
  try {
    for (;;) {
      const result = results.shift();
      if (result) yield dataOf(result);
      else if (end) break;
      else await unlessAborted(new Promise<void>((resolve) => (wake = resolve)), signal);
    }
    const { error } = end;
    if (error) throw Array.isArray(error) ? new GraphError(error) : error;
  } finally {
    stop();
  }
}
