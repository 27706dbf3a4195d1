import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { NodeId, Term } from '#server/graph/identifiers.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

/**
 * Only the leader of a term claims the database in that term. Otherwise the leader would be locked out as long as it
 * leads. The leader of a term is known from the committed entries.
 */
export class OwnerLeads implements ClusterChecker {
  readonly property = 'the owner of the database leads';
  readonly #leaders = new Map<Term, NodeId>();

  check({ committed, database: { mark } }: ClusterObservation): void {
    for (const { term, payload } of committed) if (payload !== null) this.#leaders.set(term, payload.leader);
    if (mark === null || mark.owner === null) return;
    const leader = this.#leaders.get(mark.epoch);
    if (leader !== undefined && leader !== mark.owner)
      throw new Violation(this.property, `${mark.owner} has claimed epoch ${mark.epoch}, a term of ${leader}`);
  }
}
