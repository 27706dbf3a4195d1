import { Violation } from '../evidence.ts';
import type { Observation, Checker } from '../evidence.ts';

/**
 * No node gives up an entry that it knows to be committed, and a snapshot never lowers its commit index. Once an entry
 * is committed, no node gives it up in that term or a later one. In an earlier term it may: a leader of that term
 * without followers can still replace the entry on a node that the commit did not need.
 */
export class CommittedStays implements Checker {
  readonly property = 'committed stays committed';

  check({ witness, evidence }: Observation): void {
    const { id, cycle, before, log, status } = witness;
    const commitBefore = cycle.recovered === null && before !== null ? before.commitIndex : 0;
    for (const { truncateFrom, reset } of cycle.writes) {
      if (truncateFrom !== null && truncateFrom <= commitBefore)
        throw new Violation(this.property, `${id} drops ${truncateFrom} and on, but committed ${commitBefore}`);
      if (reset !== null && reset.index < commitBefore)
        throw new Violation(this.property, `${id} goes back to ${reset.index}, but committed ${commitBefore}`);
    }
    if (cycle.writes.every((write) => write.truncateFrom === null)) return;
    // The earlier content is on disk or on its way there.
    for (const { truncateFrom } of cycle.writes) {
      if (truncateFrom === null) continue;
      const committed = evidence.committedAt(truncateFrom);
      if (committed === undefined || status === null || status.term < committed.inTerm) continue;
      const { term } = committed.entry;
      if (this.#heldBefore(witness, truncateFrom) === term && log.termAt(truncateFrom) !== term)
        throw new Violation(
          this.property,
          `${id} drops entry ${truncateFrom} of term ${term} in term ${status.term}, committed in term ${committed.inTerm}`,
        );
    }
  }

  /** The term at an index before this cycle's writes. */
  #heldBefore(witness: Observation['witness'], index: number): number | undefined {
    let held = witness.durable.termAt(index);
    const { cycle, unacknowledged } = witness;
    for (const write of unacknowledged) {
      if (cycle.writes.includes(write)) break;
      if (write.truncateFrom !== null && write.truncateFrom <= index) held = undefined;
      if (write.reset !== null) held = undefined;
      held = write.entries.find((entry) => entry.index === index)?.term ?? held;
    }
    return held;
  }
}
