import { createBirpc, type BirpcReturn } from 'birpc';
import { ReadIndexFailed } from '#consensus/driver/raft-node.ts';
import { LinkError } from '#consensus/transport/links.ts';
import type { ReadViewCalls } from '#server/cluster/read-view/remote-member.ts';
import { GraphError, type ErrorCode } from '#server/graph/errors.ts';

/** Either end of a channel between threads: a Worker, or the `parentPort` in it. */
export interface ThreadPort {
  postMessage(message: unknown): void;
  on(event: 'message', listener: (message: unknown) => void): unknown;
}

/**
 * Calls between two threads. `own`: what the other thread may call here. `events`: the calls to it that have no answer. The messages
 * of one tick of the event loop are sent together, because each one wakes the other thread, which costs more than its content.
 */
export function callsBetween<Theirs extends object, Own extends object>(
  port: ThreadPort,
  own: Own,
  events: readonly (keyof Theirs)[] = [],
): BirpcReturn<Theirs, Own> {
  let waiting: unknown[] = [];
  const flush = (): void => {
    const messages = waiting;
    waiting = [];
    port.postMessage(messages);
  };
  return createBirpc<Theirs, Own>(own, {
    eventNames: [...events],
    post: (message) => {
      if (waiting.push(message) === 1) queueMicrotask(flush);
    },
    on: (listener) =>
      port.on('message', (messages) => {
        // With `--watch`, Node sends messages of its own.
        if (Array.isArray(messages)) for (const message of messages) listener(message);
      }),
    serialize: ({ e: error, ...message }: { readonly e?: unknown }) =>
      error === undefined ? message : { ...message, e: sentError(error) },
    deserialize: ({ e: error, ...message }: { readonly e?: SentError }) =>
      error === undefined ? message : { ...message, e: receivedError(error) },
    bind: 'functions',
    // Some calls wait for an event. When the other thread ends, `$close` rejects them all.
    timeout: -1,
  });
}

/** What a read view receives without answering. It only answers views. */
export const readViewEvents = ['onCommitted', 'onRestart', 'onStatus'] as const satisfies (keyof ReadViewCalls)[];

interface SentError {
  readonly name: string;
  readonly message: string;
  readonly kind?: LinkError['kind'];
  readonly code?: string;
  readonly details?: unknown;
}

/** The engine copies the message of an error, but not its code and details. */
function sentError(error: unknown): SentError {
  if (!(error instanceof Error)) return { name: 'Error', message: String(error) };
  const { name, message } = error;
  if (error instanceof LinkError) return { name, message, kind: error.kind, code: error.code, details: error.details };
  return error instanceof GraphError ? { name, message, code: error.code, details: error.details } : { name, message };
}

function receivedError({ name, message, kind = 'closed', code = '', details }: SentError): Error {
  if (name === 'LinkError') return new LinkError({ kind, code, message, details });
  if (name === 'GraphError') return new GraphError(code as ErrorCode, message, details as GraphError['details']);
  return name === 'ReadIndexFailed' ? new ReadIndexFailed(message) : new Error(message);
}
