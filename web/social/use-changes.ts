import { useEffect, useState } from 'react';
import { useSubscription, type AnyVariables, type TypedDocumentNode, type CombinedError } from 'urql';
import { EdgeChangesDocument, StatusPostedDocument, type EdgeChangesSubscription } from '../generated/graphql.ts';
import { useDelayed } from '../parts/use-delayed.ts';

export type EdgeChange = EdgeChangesSubscription['associationsChanged'];

interface ChangesOptions<Change> {
  /**
   * The log index at which the list was read; null while it is not known. The subscription starts with the commit after it, so that no
   * change in between is missed. `now` starts with the next commit.
   */
  readonly after: string | null;
  readonly onChange: (change: Change) => void;
  /**
   * The node no longer has the changes since `after`, so the list must be read again. The subscription continues from the index of that
   * read.
   */
  readonly onLost: () => void;
}

interface EdgeChangesOptions extends ChangesOptions<EdgeChange> {
  /** Id of the entity that the lists belong to; null: no subscription. */
  readonly from: string | null;
  readonly types: readonly string[];
}

/** Subscribes to the edges that are added to and removed from these lists. */
export function useEdgeChanges(options: EdgeChangesOptions): void {
  const { from, types, after, onChange, onLost } = options;
  const start = useStart(from, after, onLost);
  const [result] = useSubscription(
    {
      query: EdgeChangesDocument,
      variables: { from: [from ?? ''], types: [...types], fromCommit: start.fromCommit },
      pause: from === null || start.isWaiting,
    },
    (_previous, data) => {
      onChange(data.associationsChanged);
      return data;
    },
  );
  useRecovery(result.error, start.again);
}

/** Subscribes to new statuses by anyone. */
export function useStatusesPosted(options: ChangesOptions<{ entityId: string; commitIndex: string }>): void {
  const { after, onChange, onLost } = options;
  const start = useStart('', after, onLost);
  const [result] = useSubscription(
    { query: StatusPostedDocument, variables: { fromCommit: start.fromCommit }, pause: start.isWaiting },
    (_previous, { statusPosted }) => {
      onChange({ entityId: statusPosted.entityId, commitIndex: statusPosted.commit.index });
      return { statusPosted };
    },
  );
  useRecovery(result.error, start.again);
}

/** Keeps the index at which the subscription started, so that reading the list again does not restart it. */
function useStart(topic: string | null, after: string | null, onLost: () => void) {
  const [start, setStart] = useState<{ topic: string | null; after: string } | null>(null);
  const [lostAt, setLostAt] = useState<string | null>(null);
  // If nothing was committed since, the list is read at the same index again.
  const acceptSameIndex = useDelayed(() => setLostAt(null), AGAIN_AFTER_MS);
  const isKnown = after !== null && (after === 'now' || after !== lostAt);
  if (isKnown && start?.topic !== topic) setStart({ topic, after });
  const isWaiting = start === null || start.topic !== topic;
  return {
    fromCommit: isWaiting || start.after === 'now' ? null : (BigInt(start.after) + 1n).toString(),
    isWaiting,
    /** Ends this start. The next one waits until the list has been read again. */
    again: () => {
      setLostAt(start?.after ?? null);
      setStart(null);
      acceptSameIndex();
      onLost();
    },
  };
}

export interface LiveQueryOptions<Data, Variables> {
  /** A query with `@live`. */
  readonly query: TypedDocumentNode<Data, Variables>;
  readonly variables: Variables;
  readonly isPaused?: boolean;
  readonly onAnswer?: (data: Data) => void;
}

/**
 * Runs a live query to keep the page up to date. Its answers go into the cache of graph data, which also updates every other query with the
 * same fields.
 */
export function useLiveQuery<Data, Variables extends AnyVariables>(options: LiveQueryOptions<Data, Variables>): void {
  const { query, variables, isPaused = false, onAnswer } = options;
  const [{ error }, sendAgain] = useSubscription<Data, Data, Variables>(
    { query, variables, pause: isPaused },
    (_previous, data) => {
      onAnswer?.(data);
      return data;
    },
  );
  useRecovery(error, sendAgain);
}

/** Delay before a subscription or live query that a node ended is started again, for example because there were too many. */
const AGAIN_AFTER_MS = 2_000;

/** Starts again what has ended with an error. */
function useRecovery(error: CombinedError | undefined, startAgain: () => void): void {
  const recover = useDelayed(startAgain, AGAIN_AFTER_MS);
  useEffect(() => {
    if (error !== undefined) recover();
  }, [error, recover]);
}
