import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';
import { contradiction, isShort } from './same-value.ts';

/** A value sent by its source is the value in the log at the index of its `asOfIndex`, not an earlier or later one. */
export class FillsAreTrueAtTheirIndex implements ClusterChecker {
  readonly property = 'fills are true at their index';

  check({ fills, graph }: ClusterObservation): void {
    for (const { from, keys, values, asOfIndex } of fills) {
      if (keys.length !== values.length)
        throw new Violation(this.property, `${from} answers ${keys.length} keys with ${values.length} values`);
      keys.forEach((key, place) => {
        const value = values[place];
        if (value === undefined) return;
        const wrong = isShort(key, value)
          ? `${JSON.stringify(key)} is answered with too few edges, which are not all`
          : contradiction(graph, { key, value, index: asOfIndex });
        if (wrong !== null) throw new Violation(this.property, `${from} sends: ${wrong}`);
      });
    }
  }
}
