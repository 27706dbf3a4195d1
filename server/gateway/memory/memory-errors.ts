import { GraphError } from '#server/graph/errors.ts';

/** Work that gets no memory throws this very object. `Reservation.refusal` chooses what its client is told. */
export const noMemory = new GraphError(
  'OVERLOADED',
  'the requests and unread answers of this client have used up its share of memory: ask for less at once, and try again',
  { reason: 'SHARE_USED_UP' },
);

export const nodeIsFull = new GraphError(
  'OVERLOADED',
  'this node has no memory left for more requests and live queries: try again later, or at another node',
  { reason: 'NODE_FULL' },
);

export const evicted = new GraphError(
  'OVERLOADED',
  'this node is full, and has ended this operation because its client or IP address held the most memory: ask for less at once',
  { reason: 'SHARE_USED_UP' },
);

export const unanswered = new GraphError(
  'OUTCOME_UNKNOWN',
  'the request may have taken effect, but there was no memory left for its answer: ask for less at once',
);
