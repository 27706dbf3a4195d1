import { combinedValues, keyOfValues } from '../combinations.ts';
import type { Combination } from '../declarations.ts';
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Entity, Properties } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import type { CallerGraph } from './caller-graph.ts';
import { changedBy } from './combination-keys.ts';
import type { Command } from './command.ts';
import { readEach } from './graph-view.ts';

/** A value for each part of a combination. `ends`: in the order of its associations. */
export interface CombinedParts {
  readonly properties: Properties;
  readonly ends: readonly EntityId[];
}

const anyCall: Command = { operations: [{ kind: 'call', name: '', input: {} }] };

/**
 * The entities that have a unique combination in the middle of a command. The keys change only at its end, so each entity that it has changed is
 * compared too, and there may be several. Throws KeysMissing.
 */
export function holdersOf(graph: RemainingGraph, combination: Combination, parts: CombinedParts): readonly Entity[] {
  const { draft, progress } = graph;
  // A call waits while keys are being built. The command of a trigger may not have waited.
  if (progress.leader?.isReadyFor?.(anyCall, draft.view) === false) progress.pause({ kind: 'schema' });
  const declaration = draft.declarations.entities.get(combination.type);
  const values = combinedValues(combination, declaration, parts.properties);
  const candidates = new Set([draft.unique(combination.space, keyOfValues([...values, ...parts.ends]))]);
  for (const effect of draft.effectsOfCommand(Infinity) ?? []) candidates.add(changedBy(effect, combination));
  const hasEnds = (id: EntityId): boolean =>
    !readEach(combination.associations, (type) => graph.list(id, type, 1).edges[0]?.to).some(
      (end, nth) => end !== parts.ends[nth],
    );
  return readEach([...candidates], (id) => {
    const entity = id === null ? null : graph.entity(id);
    if (entity?.type !== combination.type) return [];
    const own = combinedValues(combination, declaration, entity.properties);
    return own.every((value, nth) => value === values[nth]) && hasEnds(entity.id) ? entity : [];
  }).flat();
}

/** Whether the caller may read a holder of the combination, and each of its parts. Throws KeysMissing. */
export function isFoundBy(caller: CallerGraph, { properties, associations }: Combination, entity: Entity): boolean {
  return (
    caller.sees(entity) &&
    !caller.hiddenOf(entity).some((hidden) => properties.some(({ name }) => name === hidden.name)) &&
    readEach(associations, (type) => caller.singleEnd(entity.id, type).length > 0).every(Boolean)
  );
}
