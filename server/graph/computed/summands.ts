/** The number that an association adds to the sum of its list, or by which it is ranked. */
import { newestOfPrefix, type CacheKey } from '../cache-key.ts';
import { instantOf } from '../date-time.ts';
import type { Summation } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { valueOfEntity } from '../query/property-indexes.ts';
import { Scan } from '../query/scan.ts';
import { valueIn } from '../schema-names.ts';

/** What an edge adds to a sum. Null if it has none. Throws KeysMissing; `keysOfSummand` names the keys. */
export function summandOf(graph: GraphDraft, summation: Summation, edge: Association): number | null {
  const { members, property, isOfAssociation } = summation;
  const member = members === null ? null : memberOf(graph, summation, edge);
  if ((members !== null && member === null) || !meets(graph, summation, edge, member)) return null;
  if (property === null) return 1;
  const stored =
    member === null || isOfAssociation ? valueIn(property, edge.properties) : valueOfEntity(property, member);
  const value = stored ?? property.defaultValue ?? null;
  // A value of another type, from before the property was declared, is converted as for an index.
  const number = property.kind === 'DateTime' && typeof value === 'string' ? instantOf(value) : Number(value);
  return value !== null && Number.isFinite(number) ? number : null;
}

export function keysOfSummand(graph: GraphDraft, summation: Summation, edge: Association): readonly CacheKey[] {
  if (summation.members === null) return [];
  const back = backOf(graph, summation, edge);
  return [
    { kind: 'entity', id: edge.to },
    ...(back === null ? [] : [{ kind: 'association', ...back } as const]),
    ...summation.followed.map((type) => ({ kind: 'list', from: edge.to, type, length: 1 }) as const),
  ];
}

function memberOf(graph: GraphDraft, summation: Summation, edge: Association): Entity | null {
  const back = backOf(graph, summation, edge);
  if (back !== null && graph.association(back.from, back.type, back.to) === null) return null;
  const member = graph.entity(edge.to);
  return member?.type === summation.members?.type ? member : null;
}

/** `member` null: the conditions are only about the edge, which counts whether or not its end still exists. */
function meets(graph: GraphDraft, { where }: Summation, edge: Association, member: Entity | null): boolean {
  if (where.length === 0) return true;
  const scan = new Scan(graph.declarations, {
    charge: () => true,
    entity: (id) => graph.entity(id),
    list: (from, type, length) => graph.list(from, type, length),
    newest: (from, type) => newestOfPrefix(graph.list(from, type, 1), 'to'),
    association: (from, type, to) => graph.association(from, type, to),
  });
  const { to: id, time, version } = edge;
  const entity = member ?? {
    id,
    type: '',
    properties: {},
    createdAt: time,
    updatedAt: time,
    version,
    deletingKey: null,
  };
  return scan.meets({ entity, edge }, where) === true;
}

/**
 * The other direction of the association, if it may be missing because its type was declared later. A change of the member could then not find the
 * accumulator, so the member is left out. Null: it is there.
 */
function backOf({ declarations }: GraphDraft, { members }: Summation, { from, type, to }: Association) {
  const isPaired = declarations.associations.get(type)?.formerInverses === undefined;
  return members === null || isPaired ? null : { from: to, type: members.inverse, to: from };
}
