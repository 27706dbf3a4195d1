import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { NodeId, Term } from '#server/graph/identifiers.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

/**
 * Only one node writes in an epoch. After a newer epoch has claimed the database, no older one writes. Each transaction
 * begins where the last one ended. So the session of a deposed leader that is still running changes nothing.
 */
export class OneWriterAnEpoch implements ClusterChecker {
  readonly property = 'one writer an epoch';
  readonly #writers = new Map<Term, NodeId>();
  #epoch = 0;

  check({ database, databaseWrites }: ClusterObservation): void {
    for (const { by, epoch } of databaseWrites) {
      const writer = this.#writers.get(epoch) ?? by;
      this.#writers.set(epoch, writer);
      if (writer !== by) throw new Violation(this.property, `${by} writes in epoch ${epoch}, which is of ${writer}`);
      if (epoch < this.#epoch)
        throw new Violation(
          this.property,
          `${by} writes in epoch ${epoch}, and ${this.#epoch} has claimed the database`,
        );
    }
    // A database restored from an old backup has forgotten newer claims. Its stored owner may write.
    this.#epoch = database.mark?.epoch ?? 0;
    for (const { by, after, entries } of databaseWrites) {
      entries.forEach(({ index }, place) => {
        if (index !== after + 1 + place)
          throw new Violation(this.property, `${by} writes entry ${index} at the place of ${after + 1 + place}`);
      });
    }
  }
}
