/** Exchanges around graphcache. They make what a page shows independent of the order in which answers arrive. */
import type { DefinitionNode } from 'graphql';
import { composeExchanges, makeOperation, mapExchange } from 'urql';
import type { Exchange, Operation, OperationResult } from 'urql';
import { filter, fromArray, makeSubject, map, merge, mergeMap, pipe, tap } from 'wonka';
import { readAnswer } from './answers.ts';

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
        if (queries.of(query)?.isWithheld === true)
          again.next(makeOperation('query', query, { ...query.context, requestPolicy: 'network-only' }));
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
 * Keeps a new query from being sent twice. Graphcache runs it again whenever another answer has one of its entities, and urql lets every second
 * such run through. Only after a mutation is that of use.
 */
export const sendOnce: Exchange = ({ forward }) => {
  let mutations = 0;
  const queries = activeQueries((first) => ({ first, mutations, hasResult: false }));
  const isNeeded = (operation: Operation): boolean => {
    const query = queries.of(operation);
    if (query === undefined || query.hasResult || query.first === operation) return true;
    return query.mutations < mutations || operation.context.requestPolicy !== 'cache-first';
  };
  const onResult = ({ operation }: OperationResult): void => {
    const query = queries.of(operation);
    if (query !== undefined) query.hasResult = true;
    if (operation.kind === 'mutation') mutations += 1;
  };
  return (operations) => pipe(queries.watch(operations), filter(isNeeded), forward, tap(onResult));
};

/**
 * Sends a query again if a mutation has overtaken it, since its answer would hide the reader's own change. Graphcache's layers do not always prevent
 * that. Each repetition needs another mutation, so a node that is cut off still shows what it has.
 */
export const repeatOvertakenQueries: Exchange = ({ forward }) => {
  /** The log index of the latest answer to a mutation. */
  let written = 0;
  const writtenWhenSent = new WeakMap<Operation, number>();
  const again = makeSubject<Operation>();
  const onSent = (operation: Operation): void => void writtenWhenSent.set(operation, written);
  const takeOrRepeat = ({ operation, extensions }: OperationResult): boolean => {
    const index = Number(readAnswer(extensions)?.index ?? written);
    if (operation.kind === 'mutation') written = Math.max(written, index);
    if (operation.kind !== 'query' || index >= written || writtenWhenSent.get(operation) === written) return true;
    again.next(operation);
    return false;
  };
  return (operations) => pipe(merge([operations, again.source]), tap(onSent), forward, filter(takeOrRepeat));
};

/**
 * Writes the answers of live queries into the cache again after a query that they have overtaken. Its older values would otherwise stay until
 * they change again. Subscribers do not get these answers twice.
 */
export function keepLiveAnswers(cache: Exchange): Exchange {
  const ofRepeated = {};
  const repeat: Exchange = ({ forward }) => {
    const latest = new Map<number, OperationResult>();
    const forget = ({ kind, key }: Operation): void => {
      if (kind === 'teardown') latest.delete(key);
    };
    const withNewer = (result: OperationResult): OperationResult[] => {
      const { kind, key, query } = result.operation;
      const isLive = kind === 'subscription' && query.definitions.some(hasLiveDirective);
      if (isLive && result.error === undefined) latest.set(key, result);
      if (kind !== 'query') return [result];
      const newer = [...latest.values()].filter((live) => indexOf(live) > indexOf(result));
      newer.sort((one, other) => indexOf(one) - indexOf(other));
      return [result, ...newer.map((live) => ({ ...live, extensions: ofRepeated }))];
    };
    return (operations) =>
      pipe(
        operations,
        tap(forget),
        forward,
        mergeMap((result) => fromArray(withNewer(result))),
      );
  };
  return (input) => {
    const exchange = composeExchanges([cache, repeat])(input);
    return (operations) =>
      pipe(
        exchange(operations),
        filter(({ extensions }) => extensions !== ofRepeated),
      );
  };
}

function hasLiveDirective(definition: DefinitionNode): boolean {
  return definition.directives?.some(({ name }) => name.value === 'live') ?? false;
}

/** NaN if no node has answered. */
function indexOf({ extensions }: OperationResult): number {
  return Number(readAnswer(extensions)?.index);
}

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
