/** The number that an association adds to the sum of its list. */
import type { CacheKey } from '../cache-key.ts';
import type { Summation } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { valueIn } from '../schema-names.ts';

/** What an edge adds to a sum. Null if it has none. Throws KeysMissing; `keysOfSummand` names the keys. */
export function summandOf(graph: GraphDraft, summation: Summation, edge: Association): number | null {
  const { members } = summation;
  if (members === null) return numberIn(summation, edge);
  const back = backOf(graph, summation, edge);
  if (back !== null && graph.association(back.from, back.type, back.to) === null) return null;
  const member = graph.entity(edge.to);
  return member?.type === members.type ? numberIn(summation, member) : null;
}

export function keysOfSummand(graph: GraphDraft, summation: Summation, edge: Association): readonly CacheKey[] {
  if (summation.members === null) return [];
  const back = backOf(graph, summation, edge);
  return [{ kind: 'entity', id: edge.to }, ...(back === null ? [] : [{ kind: 'association', ...back } as const])];
}

/** A value of another type, from before the property was declared, is converted as for an index. */
function numberIn({ property }: Summation, { properties }: Pick<Entity, 'properties'>): number | null {
  const value = valueIn(property, properties) ?? property.defaultValue ?? null;
  return value !== null && Number.isFinite(Number(value)) ? Number(value) : null;
}

/**
 * The other direction of the association, if it may be missing because its type was declared later. A change of the member could then not find the
 * accumulator, so the member is left out. Null: it is there.
 */
function backOf({ declarations }: GraphDraft, { members }: Summation, { from, type, to }: Association) {
  const isPaired = declarations.associations.get(type)?.formerInverses === undefined;
  return members === null || isPaired ? null : { from: to, type: members.inverse, to: from };
}
