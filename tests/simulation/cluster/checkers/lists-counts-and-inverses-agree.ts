import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { AssociationType, EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';

interface Edge {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly to: EntityId;
}

/**
 * After every commit, each count equals the number of edges in its list, and an edge exists exactly if its inverse
 * does. Only the changes of the entry are checked, because the rest was correct before.
 */
export class ListsCountsAndInversesAgree implements ClusterChecker {
  readonly property = 'lists, counts and inverses agree';

  check(observation: ClusterObservation): void {
    for (const { index, payload } of observation.committed) {
      if (payload?.kind !== 'mutations') continue;
      for (const { effects } of payload.records)
        for (const effect of effects) this.#hearEffect(observation, effect, index);
    }
  }

  #hearEffect(observation: ClusterObservation, effect: Effect, index: LogIndex): void {
    if (effect.kind === 'count-put') this.#checkCount(observation, effect, index);
    if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') return;
    const edge = effect.kind === 'association-put' ? effect.association : effect;
    this.#checkCount(observation, edge, index);
    this.#checkInverse(observation, edge, index);
  }

  #checkCount({ graph }: ClusterObservation, { from, type }: Omit<Edge, 'to'>, index: LogIndex): void {
    const value = graph.valueAt({ kind: 'count', from, type }, index);
    const edges = graph.edgesAt(from, type, index).length;
    if (value.kind === 'count' && value.count !== edges)
      throw new Violation(this.property, `at ${index} ${from} has ${edges} ${type}, and ${value.count} are counted`);
  }

  #checkInverse({ graph, declarations }: ClusterObservation, { from, type, to }: Edge, index: LogIndex): void {
    const inverse = declarations.associations.get(type)?.inverse ?? null;
    if (inverse === null) return;
    const isThere = graph.edgesAt(from, type, index).some((edge) => edge.to === to);
    const isBack = graph.edgesAt(to, inverse, index).some((edge) => edge.to === from);
    if (isThere !== isBack)
      throw new Violation(
        this.property,
        `at ${index} the edge ${from} ${type} ${to} ${isThere ? 'is there' : 'is gone'}, and its inverse ${inverse} not`,
      );
  }
}
