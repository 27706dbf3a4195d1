import { Violation } from '../evidence.ts';
import type { CommittedEntry, Observation, Checker } from '../evidence.ts';
import type { Witness } from '../witness.ts';

/** If an entry was committed in a term, every leader of a later term has it (Raft paper 5.4). */
export class LeaderCompleteness implements Checker {
  readonly property = 'leader completeness';

  check({ witness, everyone, evidence, claims }: Observation): void {
    const { status, before } = witness;
    const isNewLeader = status?.role === 'leader' && (before?.role !== 'leader' || before.term !== status.term);
    if (isNewLeader)
      for (let index = evidence.committedIndex; index > 0; index--) {
        const committed = evidence.committedAt(index);
        if (committed === undefined || index <= witness.log.mark.index) break;
        this.#check(witness, committed);
      }
    for (const claim of claims) {
      const committed = evidence.committedAt(claim.index);
      if (committed !== undefined) for (const other of everyone) this.#check(other, committed);
    }
  }

  #check(leader: Witness, committed: CommittedEntry): void {
    if (leader.status?.role !== 'leader' || leader.status.term <= committed.inTerm) return;
    const { index, term } = committed.entry;
    if (index <= leader.log.mark.index || leader.log.termAt(index) === term) return;
    throw new Violation(
      this.property,
      `${leader.id} leads term ${leader.status.term} without entry ${index} of term ${term}, committed in term ${committed.inTerm}`,
    );
  }
}
