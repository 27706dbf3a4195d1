import { useCallback, useEffect, useRef, useState } from 'react';
import { createRequest, useQuery, type AnyVariables, type UseQueryArgs, type UseQueryState } from 'urql';
import { retryWaitMs, willPass } from './failure.ts';
import { onConnected } from './page-client.ts';

/**
 * A query that has only data of its own variables. A temporary error is returned along with the last complete data (`keptAnswers`), and the
 * query is retried: at once when the page has connected to a node, otherwise after a wait that doubles from 1 s to 30 s. Also returns a function
 * that runs the query again.
 */
export function useSteadyQuery<Data, Variables extends AnyVariables>(
  query: UseQueryArgs<Variables, Data>,
): readonly [UseQueryState<Data, Variables>, () => void] {
  const [result, execute] = useQuery<Data, Variables>(query);
  const readAgain = useCallback(() => execute({ requestPolicy: 'network-only' }), [execute]);
  useRetries(result, readAgain);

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

function useRetries({ error, fetching }: Pick<UseQueryState, 'error' | 'fetching'>, readAgain: () => void): void {
  const failures = useRef(0);
  // An attempt that was sent before the page was connected again may fail afterwards. Then the next one follows soon.
  useEffect(
    () =>
      onConnected(() => {
        failures.current = 0;
      }),
    [],
  );
  useEffect(() => {
    if (fetching) return;
    if (error === undefined) failures.current = 0;
    if (error === undefined || !willPass(error)) return;
    const timer = setTimeout(readAgain, retryWaitMs(failures.current));
    failures.current += 1;
    const stopListening = onConnected(readAgain);
    return () => {
      clearTimeout(timer);
      stopListening();
    };
  }, [error, fetching, readAgain]);
}
