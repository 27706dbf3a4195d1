import type { CombinedError } from 'urql';
import { isTransient } from '#server/client/client.ts';

/** Why a request failed, as shown to the reader. */
export interface Failure {
  readonly text: string;
  /** A stable code of the API, `NO_ANSWER` when no node answered at all. */
  readonly code: string;
  /** Id to search for in the nodes' logs; null if the response has none. */
  readonly requestId: string | null;
  /** The mutation may have taken effect. Only a retry with the same key can tell. */
  readonly mayHaveHappened: boolean;
  /** A retry with the same key is useless: the cluster has recorded the refusal under this key, or the key has expired. */
  readonly isFinal: boolean;
}

const TEXTS: Record<string, string> = {
  NO_ANSWER: 'No node of the cluster answered.',
  NO_LEADER: 'This node cannot reach the leader. Try again soon.',
  NO_QUORUM: 'Too few nodes are connected to save changes.',
  OUTCOME_UNKNOWN: 'No reply. It may have been saved; trying again will not duplicate it.',
  UNAUTHENTICATED: 'This cluster needs an access token.',
  OVERLOADED: 'The cluster is overloaded. Try again soon.',
  RATE_LIMITED: 'Too many requests. Wait a moment.',
  BUSY: 'This is changing too fast to load. Try again.',
  DATABASE_UNAVAILABLE: 'The database is unavailable, so this cannot be loaded.',
  DATABASE_BEHIND: 'The database has not kept up. Try again soon.',
  DEADLINE_EXCEEDED: 'This node did not catch up in time.',
  HISTORY_GONE: 'That part of the history is gone.',
};

/** Whether a retry may succeed although nothing else was done. */
export function willPass(error: CombinedError): boolean {
  return isTransient({ message: error.message, extensions: { code: failureOf(error).code } });
}

/** Whether the failure means that the URL contains an invalid id. */
export function isNoId(error: CombinedError): boolean {
  return failureOf(error).code === 'BAD_INPUT';
}

/**
 * Whether a retry of this failed attempt must use the same key. Once an attempt may have taken effect, a later failure does not prove the
 * opposite.
 */
export function keepsKey({ isFinal, mayHaveHappened }: Failure, isRepeated: boolean): boolean {
  return !isFinal && (mayHaveHappened || isRepeated);
}

/** Describes an error for the reader. */
export function failureOf(error: CombinedError): Failure {
  const [first] = error.graphQLErrors;
  const extensions: Record<string, unknown> = first?.extensions ?? { code: 'NO_ANSWER' };
  const code = stringOrNull(extensions['code']) ?? 'INTERNAL_SERVER_ERROR';
  return {
    text: TEXTS[code] ?? (first ?? error).message,
    code,
    requestId: stringOrNull(extensions['requestId']) ?? stringOrNull(extensions['errorId']),
    mayHaveHappened: code === 'OUTCOME_UNKNOWN' || code === 'NO_ANSWER',
    isFinal: code === 'KEY_EXPIRED' || extensions['commit'] !== undefined,
  };
}

function stringOrNull(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}
