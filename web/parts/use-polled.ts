import { useEffect } from 'react';
import type { TypedDocumentNode } from 'urql';
import { useSteadyQuery } from '../connection/steady-query.ts';

/** Reads again and again what is not in the graph, so that no live query can follow it. A hidden tab rests. */
export function usePolled<Data>(query: TypedDocumentNode<Data, Record<string, never>>, everyMs: number) {
  const [{ data, error, fetching }, readAgain] = useSteadyQuery({
    query,
    variables: {},
    requestPolicy: 'network-only',
  });
  useEffect(() => {
    const timer = setInterval(() => document.hidden || fetching || readAgain(), everyMs);
    return () => clearInterval(timer);
  }, [fetching, readAgain, everyMs]);
  return { data, error, readAgain };
}
