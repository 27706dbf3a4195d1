import { isDeepStrictEqual } from 'node:util';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';
import type { CommittedGraph } from './committed-graph.ts';
import { isSamePlainData } from './same-data.ts';

/** A client that follows changes receives every commit about its topics, in order, with all its effects. */
export class ChangesAreWhole implements ClusterChecker {
  readonly property = 'changes are whole';

  check({ changesObserved, graph }: ClusterObservation): void {
    for (const { after, effects, index, node, topics } of changesObserved) {
      if (after !== null && index <= after)
        throw new Violation(this.property, `${node} tells ${index} after everything up to ${after}`);
      const missed = after === null ? null : nextAbout(graph, { topics, after });
      if (missed !== null && missed < index)
        throw new Violation(this.property, `${node} tells ${index} after ${after}, and leaves out ${missed}`);
      const committed = effectsAt(graph, index);
      if (!isSamePlainData(effects, committed) && !isDeepStrictEqual(effects, committed))
        throw new Violation(
          this.property,
          `${node} tells ${index} with ${JSON.stringify(effects)}, and not ${JSON.stringify(committed)}`,
        );
    }
  }
}

/** The first commit after an index that changes one of the topics; null: none does. */
export function nextAbout(
  graph: CommittedGraph,
  { after, topics }: { readonly after: LogIndex; readonly topics: ReadonlySet<EntityId> | null },
): LogIndex | null {
  for (let index = after + 1; index <= graph.index; index += 1) {
    const effects = effectsAt(graph, index as LogIndex);
    const changed = effects.map(topicOf);
    if (changed.some((id) => topics === null || (id !== null && topics.has(id)))) return index as LogIndex;
  }
  return null;
}

function effectsAt(graph: CommittedGraph, index: LogIndex): readonly Effect[] {
  const payload = graph.entryAt(index)?.payload;
  return payload?.kind === 'mutations' ? payload.records.flatMap(({ effects }) => effects) : [];
}

/** Null for keys and counts, which only change along with an entity or an edge. */
function topicOf(effect: Effect): EntityId | null {
  switch (effect.kind) {
    case 'entity-put':
      return effect.entity.id;
    case 'entity-removed':
      return effect.id;
    case 'association-put':
      return effect.association.from;
    case 'association-removed':
      return effect.from;
    case 'key-put':
    case 'key-removed':
    case 'count-put':
      return null;
  }
}
