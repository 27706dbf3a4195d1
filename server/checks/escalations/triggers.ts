import type { WantedChanges } from '#server/graph/evaluation/wanted-changes.ts';
import type { Change } from './changes.ts';
import { reversed, type Edge } from './symbolic-graph.ts';

/** The changes for which the trigger of a type runs. Undefined: it has none. */
export type TriggerOf = (type: string) => WantedChanges | undefined;

/** The types whose triggers run for a change, and so may refuse it. */
export function triggeredBy({ start }: Pick<Change, 'start'>, triggerOf: TriggerOf): readonly string[] {
  const { declarations, only, changed } = start;
  const ofEdge = (edge: Edge): readonly string[] =>
    [edge, reversed(declarations, edge) ?? []].flat().flatMap(({ from, association }) => {
      const { update = false } = from === only.before || from === only.after ? {} : (triggerOf(from.type) ?? {});
      return (typeof update === 'boolean' ? update : update.associations.includes(association.type)) ? from.type : [];
    });
  const ofFacts = (['before', 'after'] as const).flatMap((time) => {
    const fact = only[time];
    if (fact === undefined) return [];
    if ('to' in fact) return ofEdge(fact);
    const own = triggerOf(fact.type)?.[time === 'after' ? 'create' : 'delete'] ? [fact.type] : [];
    return [...own, ...start.edges.filter(({ from, to }) => from === fact || to === fact).flatMap(ofEdge)];
  });
  const ofValues = changed.flatMap(({ entity: { type }, property }) => {
    const { update = false } = triggerOf(type) ?? {};
    return (typeof update === 'boolean' ? update : update.properties.some(({ name }) => name === property.name))
      ? type
      : [];
  });
  return [...new Set([...ofFacts, ...ofValues])];
}
