import type { Sink } from '#server/client/client.ts';
import { endable } from '#server/client/endable.ts';

/** Yields what a sink receives. `start` returns a function that ends its work, which is called when the reader leaves. */
export function iterate<Value>(start: (sink: Sink<Value>) => () => void): AsyncGenerator<Value, void, void> {
  return endable(async function* (returned) {
    const values: Value[] = [];
    let next = Promise.withResolvers<void>();
    let end: { readonly error?: unknown } | undefined;
    const finish = (how: NonNullable<typeof end>): void => {
      end ??= how;
      next.resolve();
    };
    returned.addEventListener('abort', () => finish({}));
    const stop = start({
      next(value) {
        values.push(value);
        next.resolve();
      },
      error: (error) => finish({ error }),
      complete: () => finish({}),
    });
    try {
      for (;;) {
        await next.promise;
        next = Promise.withResolvers();
        while (values.length > 0) for (const value of values.splice(0)) yield value;
        if (end === undefined) continue;
        if ('error' in end) throw end.error;
        return;
      }
    } finally {
      stop();
    }
  });
}
