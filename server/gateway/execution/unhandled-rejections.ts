import { GraphQLError } from 'graphql';
import { GraphError } from '#server/graph/errors.ts';
import type { Log } from '#server/observability/logger.ts';

/**
 * Handles a rejected promise that no code waited for. By default, Node.js ends the process.
 *
 * An error that answers a client (GraphError, or GraphQLError, in which graphql wraps whatever a resolver throws) is logged, and the node
 * continues. Such an error means that one request failed. It says nothing about the state of the node. If it ended the process, anybody
 * with read access could stop one node after the other with the same query. `maybe-promise.ts` handles the promises of our own look-ups.
 * graphql itself leaves some behind if one item of a list fails while another one is still being read.
 *
 * Any other error ends the node. It may come from the log, the disk or the consensus, where a lost failure can mean that a mutation is
 * acknowledged but not stored. A restart reads the log again and is safe. It does not matter whether a request caused the error: requests
 * often start work of the consensus, too.
 */
export function unhandledRejection(log: Log, end: (error: Error) => void): (reason: unknown) => void {
  return (reason) => {
    if (reason instanceof GraphError || reason instanceof GraphQLError)
      log.error({ err: reason }, 'a request left an unhandled rejection');
    else end(reason instanceof Error ? reason : new Error(`a promise was rejected with ${String(reason)}`));
  };
}
