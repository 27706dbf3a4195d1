import type { Sink, StreamRequest } from './connection.ts';
import type { GraphResult } from './operations.ts';

/** An operation as it is sent to a node. */
type Request = Omit<StreamRequest, 'query' | 'isLive'> & { readonly query?: string | undefined };

/** The options of urql's `subscriptionExchange`. Operations with the same document and variables have the same `key`. */
export interface UrqlTransport {
  readonly enableAllOperations: true;
  readonly forwardSubscription: (
    request: Request,
    operation: { readonly key: number; readonly kind: string },
  ) => { subscribe(sink: Sink<object>): { unsubscribe(): void } };
}

/**
 * Lets urql send all operations through a client. Pass the result to `subscriptionExchange`, and make that the last exchange.
 *
 * @example
 * const transport = urqlTransport(graph);
 */
export function urqlTransport(graph: {
  readonly subscribe: (request: Request, sink: Sink<GraphResult>) => () => void;
}): UrqlTransport {
  /** For each live query, a function that ends it. */
  const liveQueries = new Map<number, () => void>();
  return {
    enableAllOperations: true,
    forwardSubscription: (request, { key, kind }) => ({
      subscribe: (sink) => {
        // urql sends a query again after a mutation, and leaves the earlier one open.
        liveQueries.get(key)?.();
        let hasAnswered = false;
        const next = (result: GraphResult): void => {
          // If a later result has no `errors`, urql keeps those of the one before. The parts of a deferred answer need that.
          sink.next(hasAnswered && !('hasNext' in result) ? { errors: [], ...result } : result);
          hasAnswered = true;
        };
        const unsubscribe = (): void => {
          liveQueries.delete(key);
          stop();
        };
        const complete = (): void => {
          unsubscribe();
          sink.complete();
        };
        const error = (cause: unknown): void => {
          unsubscribe();
          sink.error(cause);
        };
        const stop = graph.subscribe(request, { next, error, complete });
        if (kind === 'query' && request.query?.includes('@live')) liveQueries.set(key, complete);
        return { unsubscribe };
      },
    }),
  };
}
