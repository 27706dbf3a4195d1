import { useEffect, useRef, useState } from 'react';
import { GraphError } from '#server/client/client.ts';
import { showToast } from './toasts.ts';

/**
 * What a form or a button sends: whether it is under way, and why the last attempt has failed. One attempt runs at a time.
 * If the reader has left the form when it fails, a toast gives the reason.
 */
export function useAction(explain = problemOf) {
  const [isSending, setIsSending] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const isShown = useRef(true);
  useEffect(() => {
    isShown.current = true;
    return () => void (isShown.current = false);
  }, []);
  const fail = (error: unknown): void => {
    if (isShown.current) setProblem(explain(error));
    else showToast({ tone: 'bad', text: explain(error), note: '', retry: null });
  };
  const run = (act: () => Promise<unknown>): void => {
    if (isSending) return;
    setIsSending(true);
    setProblem(null);
    void act()
      .catch(fail)
      .finally(() => setIsSending(false));
  };
  return { isSending, problem, setProblem, run };
}

/** An error as a sentence. A name at its start, such as `n4` or `peerUrl`, keeps its case. */
export function problemOf(error: unknown): string {
  if (error instanceof GraphError && ['NO_ANSWER', 'OUTCOME_UNKNOWN'].includes(error.code))
    return 'No reply. It may have taken effect: check before you try again.';
  const message = error instanceof Error ? error.message : String(error);
  return message.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()).replace(/(?<![.!?])$/, '.');
}
