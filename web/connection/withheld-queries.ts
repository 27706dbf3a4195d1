import { composeExchanges, makeOperation, mapExchange, type Exchange, type Operation } from 'urql';
import { makeSubject, merge } from 'wonka';

/**
 * Sends the new queries that graphcache withholds. It neither answers nor forwards a cache miss that has read an optimistic change. After
 * the mutation it asks urql to run the query again. But urql takes a query without a result to be under way, so it would never be sent.
 *
 * Such a query is sent at once, since a mutation may wait long for a leader. Its answer may hide the optimistic change until then.
 */
export function sendingWithheldQueries(cache: Exchange): Exchange {
  return (input) => {
    // The active queries that have been neither answered nor forwarded yet, and all active ones.
    const [withheld, active] = [new Set<number>(), new Set<number>()];
    const again = makeSubject<Operation>();
    const before = mapExchange({
      onOperation(operation) {
        const { kind, key, context } = operation;
        if (kind === 'teardown') active.delete(key);
        if (kind !== 'query' || active.has(key)) return;
        active.add(key);
        withheld.add(key);
        queueMicrotask(() => {
          if (withheld.has(key))
            again.next(makeOperation(kind, operation, { ...context, requestPolicy: 'network-only' }));
        });
      },
      onResult: ({ operation }) => void withheld.delete(operation.key),
    });
    const after = mapExchange({ onOperation: ({ key }) => void withheld.delete(key) });
    const exchange = composeExchanges([before, cache, after])(input);
    return (operations) => exchange(merge([operations, again.source]));
  };
}
