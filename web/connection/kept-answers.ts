import type { Exchange, Operation, OperationResult } from 'urql';
import { filter, map, merge, pipe } from 'wonka';
import { keepLatest } from '../parts/keep-latest.ts';
import { willPass } from './failure.ts';

/**
 * Keeps the last answer to each query, so that Back shows a page at once, and a temporary error does not empty it. A live query is sent in any case, and its kept answer is `stale` until
 * a node has answered. No mutation changes what is kept: all that can change is read by live queries.
 */
export const keptAnswers: Exchange = ({ forward }) => {
  const kept = new Map<number, unknown>();
  const isKept = ({ kind, key, context }: Operation): boolean =>
    kind === 'query' && context.requestPolicy !== 'network-only' && kept.has(key);
  const isSent = (operation: Operation): boolean =>
    !isKept(operation) || isLive(operation) || operation.context.requestPolicy === 'cache-and-network';
  // With `hasNext`, urql gives a further component the running query, and does not send it again.
  const keptResult = (operation: Operation): OperationResult => ({
    operation,
    data: kept.get(operation.key),
    stale: isSent(operation),
    hasNext: isLive(operation),
  });
  const keep = (result: OperationResult): OperationResult => {
    const { operation, data, error } = result;
    if (operation.kind !== 'query') return result;
    if (error === undefined) keepLatest(kept, operation.key, data);
    else if (!willPass(error)) kept.delete(operation.key);
    return { ...result, data: kept.get(operation.key) ?? data, hasNext: error === undefined && isLive(operation) };
  };
  return (operations) =>
    merge([pipe(operations, filter(isKept), map(keptResult)), pipe(operations, filter(isSent), forward, map(keep))]);
};

function isLive({ query }: Operation): boolean {
  return query.definitions.some(({ directives }) => directives?.some(({ name }) => name.value === 'live'));
}
