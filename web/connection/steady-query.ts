import { useCallback, useState } from 'react';
import { createRequest, useQuery, type AnyVariables, type UseQueryArgs, type UseQueryState } from 'urql';

/**
 * A query that has only data of its own variables. A temporary error is returned along with the last complete data (`keptAnswers`), and a live
 * query goes on by itself after it. Also returns a function that runs the query again.
 */
export function useSteadyQuery<Data, Variables extends AnyVariables>(
  query: UseQueryArgs<Variables, Data>,
): readonly [UseQueryState<Data, Variables>, () => void] {
  const [result, execute] = useQuery<Data, Variables>(query);
  const readAgain = useCallback(() => execute({ requestPolicy: 'network-only' }), [execute]);
  // While a new request is pending, urql still returns the previous result. `variables` is missing only if the query has none.
  const isAnswer = result.operation?.key === createRequest(query.query, query.variables as Variables).key;
  const { data, ...withoutData } = result;
  // Despite its type, `data` is null if a non-null field could not be read.
  return [isAnswer && data !== null ? result : withoutData, readAgain];
}

/** The last value that was there. So a picture stays until the next one is read, and a form if somebody deletes what the reader edits. */
export function useLast<Value>(value: Value | null | undefined): Value | null {
  const [last, setLast] = useState<Value | null>(null);
  if (value !== null && value !== undefined && value !== last) setLast(value);
  return value ?? last;
}
