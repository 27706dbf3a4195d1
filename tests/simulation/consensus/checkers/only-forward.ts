import type { Message } from '#consensus/core/types.ts';
import { Violation, type Observation, type Checker } from '../evidence.ts';

/**
 * Term and commit index never decrease without a restart. After a restart, the term is never older than one in which
 * the node promised something.
 */
export class OnlyForward implements Checker {
  readonly property = 'only forward';
  readonly #spokenTerms = new Map<string, number>();

  check({ witness }: Observation): void {
    const { id, disks, status, before, cycle } = witness;
    const who = `${id} (disk ${disks})`;
    const spokenBefore = this.#spokenTerms.get(who) ?? 0;
    let spoken = spokenBefore;
    if (status !== null) {
      if (status.term < spoken)
        throw new Violation(this.property, `${id} is in term ${status.term} and spoke in term ${spoken}`);
      if (cycle.recovered === null && before !== null) {
        if (status.term < before.term)
          throw new Violation(this.property, `${id} went from term ${before.term} to ${status.term}`);
        if (status.commitIndex < before.commitIndex)
          throw new Violation(
            this.property,
            `${id} took its commit index from ${before.commitIndex} back to ${status.commitIndex}`,
          );
      }
    }
    for (const message of cycle.sent) if (isPromise(message)) spoken = Math.max(spoken, message.term);
    if (spoken > spokenBefore) this.#spokenTerms.set(who, spoken);
  }
}

/**
 * The term of a pre-vote may never be used, and a request promises nothing, so neither waits for the disk. The same
 * applies to a vote request: the node leads only once its term is durable.
 */
function isPromise(message: Message): boolean {
  switch (message.kind) {
    case 'pre-vote-request':
    case 'vote-request':
    case 'read-index-request':
      return false;
    case 'pre-vote-response':
      return !message.granted;
    default:
      return true;
  }
}
