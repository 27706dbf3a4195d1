/** Exchanges around graphcache. They make what a page shows independent of the order in which answers arrive. */
import { composeExchanges, makeOperation, mapExchange } from 'urql';
import type { Exchange, Operation, OperationResult, RequestPolicy } from 'urql';
import { filter, makeSubject, map, merge, pipe, tap } from 'wonka';

/**
 * Sends the new queries that graphcache withholds. It neither answers nor forwards a cache miss that has read an optimistic change. After
 * the mutation it asks urql to run the query again. But urql takes a query without a result to be under way, so it would never be sent.
 *
 * Such a query is sent at once, since a mutation may wait long for a leader. Its answer may hide the optimistic change until then.
 */
export function sendWithheldQueries(cache: Exchange): Exchange {
  return (input) => (operations) => {
    const again = makeSubject<Operation>();
    const queries = activeQueries((query) => {
      queueMicrotask(() => {
        if (queries.of(query)?.isWithheld === true) again.next(withPolicy(query, 'network-only'));
      });
      return { isWithheld: true };
    });
    const onHandled = (operation: Operation): void => {
      const query = queries.of(operation);
      if (query !== undefined) query.isWithheld = false;
    };
    const exchange = composeExchanges([cache, mapExchange({ onOperation: onHandled })])(input);
    return pipe(
      exchange(merge([queries.watch(operations), again.source])),
      tap(({ operation }) => onHandled(operation)),
    );
  };
}

/**
 * Reads each answered query again from the cache. While other queries are under way, graphcache returns a late answer without the changes that
 * have overtaken it, and nothing would correct that. If the cache has lost a part of the answer meanwhile, the page keeps what it has.
 */
export const rereadAnswers: Exchange = ({ forward }) => {
  const again = makeSubject<Operation>();
  const queries = activeQueries(() => ({ isReread: false }));
  const reread = (operation: Operation): void => {
    const query = queries.of(operation);
    if (query === undefined) return;
    query.isReread = true;
    again.next(withPolicy(operation, 'cache-only'));
    query.isReread = false;
  };
  const onResult = ({ operation, extensions, error }: OperationResult): void => {
    // Only the answers of a node have extensions.
    if (extensions !== undefined && error === undefined) queueMicrotask(() => reread(operation));
  };
  const isUsable = ({ operation, data }: OperationResult): boolean => data !== null || !queries.of(operation)?.isReread;
  return (operations) =>
    pipe(forward(merge([queries.watch(operations), again.source])), filter(isUsable), tap(onResult));
};

/** Graphcache may send a query again while it is under way. This drops the earlier answer if it arrives after the later one. */
export const dropOvertakenAnswers: Exchange = ({ forward }) => {
  // The requests whose answers are wanted, the oldest first.
  const wanted = activeQueries((): Operation[] => []);
  const onSent = (operation: Operation): void => void wanted.of(operation)?.push(operation);
  const takeIfWanted = ({ operation }: OperationResult): boolean => {
    const requests = wanted.of(operation) ?? [operation];
    const position = requests.indexOf(operation);
    if (position > 0) requests.splice(0, position);
    return position >= 0;
  };
  return (operations) => pipe(wanted.watch(operations), tap(onSent), forward, filter(takeIfWanted));
};

/**
 * Gives results from the cache the extensions of the last answer to their query. React may render only the later of two results, and a list needs
 * the log index of its answer to subscribe to changes.
 */
export const keepExtensions: Exchange = ({ forward }) => {
  const queries = activeQueries((): Pick<OperationResult, 'extensions'> => ({}));
  const withKept = (result: OperationResult): OperationResult => {
    const kept = queries.of(result.operation);
    if (kept !== undefined && result.extensions !== undefined) kept.extensions = result.extensions;
    return { ...result, ...kept };
  };
  return (operations) => pipe(queries.watch(operations), forward, map(withKept));
};

/** Keeps a state for each query, from its first run to its teardown. urql's `mapExchange` does not report teardowns. */
function activeQueries<State>(begin: (query: Operation) => State) {
  const states = new Map<number, State>();
  return {
    of: ({ key }: Operation): State | undefined => states.get(key),
    watch: tap((operation: Operation) => {
      const { kind, key } = operation;
      if (kind === 'teardown') states.delete(key);
      else if (kind === 'query' && !states.has(key)) states.set(key, begin(operation));
    }),
  };
}

function withPolicy(query: Operation, requestPolicy: RequestPolicy): Operation {
  return makeOperation('query', query, { ...query.context, requestPolicy });
}
