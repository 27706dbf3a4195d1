import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

/**
 * After all faults are healed and the cluster works again, no entity is left half deleted: a new leader continues
 * unfinished deletions.
 */
export class DeletionsEnd implements ClusterChecker {
  readonly property = 'deletions end';

  check(): void {
    // Checked only at the end, since deletions may take any time until then.
  }

  atEnd({ graph }: ClusterObservation): void {
    for (const key of graph.keys()) {
      const entity = key.kind === 'entity' ? graph.entityAt(key.id, graph.index) : null;
      if (entity?.deletingKey === null || entity === null) continue;
      throw new Violation(
        this.property,
        `${entity.id} is marked since ${entity.version}, and not deleted at ${graph.index}`,
      );
    }
  }
}
