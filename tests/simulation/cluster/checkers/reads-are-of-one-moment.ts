import { isDeepStrictEqual } from 'node:util';
import { indexedAnswer } from '#server/graph/testing/indexed-answer.ts';
import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker, ObservedRead } from './cluster-observation.ts';
import { contradiction, isShort } from './same-value.ts';

/**
 * All answers of one read session are the graph at one index. That index includes what the consistency requires.
 * SESSION: the client's own commits, and those that this node has acknowledged, also before a restart. LINEARIZABLE:
 * everything that any client had received before.
 */
export class ReadsAreOfOneMoment implements ClusterChecker {
  readonly property = 'reads are of one moment';

  check({ declarations, graph, readsObserved }: ClusterObservation): void {
    for (const read of readsObserved) {
      const least = leastOf(read);
      if (read.index < least)
        throw new Violation(
          this.property,
          `${read.node} answers ${read.consistency} at ${read.index}, which had to include ${least}`,
        );
      if (read.found !== null) {
        const { query, result } = read.found;
        const is = indexedAnswer(graph.entitiesAt(read.index), query, declarations);
        if (!isDeepStrictEqual(result, is))
          throw new Violation(
            this.property,
            `${read.node} answers ${read.consistency} at ${read.index}: ${JSON.stringify(query)} finds ${JSON.stringify(result)}, and not ${JSON.stringify(is)}`,
          );
      }
      for (const { key, value } of read.values) {
        const wrong = isShort(key, value)
          ? `${JSON.stringify(key)} is answered with too few edges, which are not all`
          : contradiction(graph, { key, value, index: read.index });
        if (wrong !== null) throw new Violation(this.property, `${read.node} answers ${read.consistency}: ${wrong}`);
      }
    }
  }
}

function leastOf({ consistency, atLeast, acknowledgedBefore, answeredBefore }: ObservedRead): number {
  switch (consistency) {
    case 'LOCAL':
      return 0;
    case 'SESSION':
      return Math.max(atLeast, answeredBefore);
    case 'LINEARIZABLE':
      return Math.max(atLeast, acknowledgedBefore);
  }
}
