import type { Message } from '#consensus/core/types.ts';
import { Violation, type Observation, type Checker } from '../evidence.ts';
import type { Witness } from '../witness.ts';

/**
 * Everything that others rely on is on the sender's disk when the message leaves: a vote, the log described in a vote
 * request, and the part of the log that an acknowledgement covers (Raft paper, figure 2). Promises of an older term
 * than that on disk are no longer binding. Neither is the vote request of a node that has followed a leader since and
 * truncated its log.
 */
export class PromisesAreOnDisk implements Checker {
  readonly property = 'a promise is on disk';

  check({ witness }: Observation): void {
    for (const message of witness.cycle.sent) {
      const missing = missingOnDisk(message, witness);
      if (missing !== null)
        throw new Violation(this.property, `${witness.id} sends ${message.kind} to ${message.to}, and ${missing}`);
    }
  }
}

function missingOnDisk(message: Message, { durable, status }: Witness): string | null {
  const { term, votedFor } = durable.hardState;
  if (message.term < term) return null;
  switch (message.kind) {
    case 'vote-response':
      if (!message.granted || (message.term === term && votedFor === message.to)) return null;
      return `its disk knows of a vote for ${votedFor} in term ${term}, not in ${message.term}`;
    case 'vote-request':
      if (status?.role !== 'candidate' || status.term !== message.term) return null;
      return missingUpTo(message.lastIndex, durable.lastIndex);
    case 'append-response':
      return message.success ? missingUpTo(message.index, durable.lastIndex) : null;
    case 'snapshot-response':
      return missingUpTo(message.index, durable.lastIndex);
    default:
      return null;
  }
}

function missingUpTo(index: number, lastIndex: number): string | null {
  return index <= lastIndex ? null : `its disk has the log up to ${lastIndex}, not to ${index}`;
}
