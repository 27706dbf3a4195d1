import { Violation } from '../evidence.ts';
import type { Observation, Checker } from '../evidence.ts';

/** No node is in a term in which no node has campaigned. A pre-vote does not raise any term (thesis 9.6). */
export class TermsBeginWithCampaigns implements Checker {
  readonly property = 'a term begins with a campaign';
  readonly #campaigned = new Set<number>([0]);

  check({ witness }: Observation): void {
    const { id, status, before, cycle } = witness;
    if (status === null || status.term === before?.term) return;
    // A candidate votes for itself first. A vote for itself in an older term says nothing about this one.
    if (status.votedFor === id && cycle.recovered === null) this.#campaigned.add(status.term);
    if (!this.#campaigned.has(status.term))
      throw new Violation(this.property, `${id} is in term ${status.term}, in which nobody campaigned`);
  }
}
