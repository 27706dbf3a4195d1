import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

/** Within one process the applied index never decreases, and it never exceeds the commit index. */
export class AppliedOnlyForward implements ClusterChecker {
  readonly property = 'the applied index only goes forward';
  readonly #applied = new Map<string, number>();

  check({ graph, touched }: ClusterObservation): void {
    for (const { id, life, appliedIndex } of touched) {
      const before = this.#applied.get(`${id} ${life}`) ?? 0;
      this.#applied.set(`${id} ${life}`, appliedIndex);
      if (appliedIndex < before)
        throw new Violation(this.property, `${id} went back from ${before} to ${appliedIndex}`);
      if (appliedIndex > graph.index)
        throw new Violation(this.property, `${id} has applied ${appliedIndex}, and ${graph.index} is committed`);
    }
  }
}
