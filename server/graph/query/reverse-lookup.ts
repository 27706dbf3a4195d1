/** Follows conditions backwards, from the entities that they name. `person: { id: { isMe: true } }` leads from the client to its memberships. */
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { ListPrefix } from '../cache-key.ts';
import { boundIds, type IdParameters } from './id-parameters.ts';
import type { Condition, Conditions, IndexedList } from './indexed-query.ts';

interface Lists {
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
  /** The same as ids, which are faster to read. */
  ends?(from: EntityId, type: AssociationType, length: number): readonly EntityId[] | undefined;
  /** Spares reading a list that is too long. */
  cachedCount?(list: IndexedList): number | undefined;
}

/** Whether inverses lead from named entities to all that meet the condition. */
export function hasReverseLookup(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.every((where) => where.some(hasReverseLookup));
  if (condition.kind !== 'associated') return condition.kind === 'ids';
  return condition.inverse !== null && condition.where.some(hasReverseLookup);
}

/** At least the entities that meet the conditions. Null: a step has more than `lengthMax` entities. Undefined: a list is not known yet. */
export function reverseLookup(
  where: Conditions,
  source: { readonly graph: Lists; readonly parameters: IdParameters | undefined },
  lengthMax: number,
): readonly EntityId[] | null | undefined {
  const start = where.find(({ kind }) => kind === 'ids') ?? where.find(hasReverseLookup);
  if (start?.kind === 'ids') return united([start.ids], (ids) => boundIds(ids, source.parameters), lengthMax);
  if (start?.kind === 'any') return united(start.of, (each) => reverseLookup(each, source, lengthMax), lengthMax);
  if (start?.kind !== 'associated' || start.inverse === null) return null;
  const { inverse } = start;
  const leadingTo = (from: EntityId) => {
    const count = source.graph.cachedCount?.({ from, association: inverse }) ?? lengthMax;
    return count > lengthMax ? null : endsIn(source.graph, from, inverse, count + 1);
  };
  const ends = reverseLookup(start.where, source, lengthMax);
  return ends && united(ends, leadingTo, lengthMax);
}

function endsIn(graph: Lists, from: EntityId, type: AssociationType, length: number): readonly EntityId[] | undefined {
  return graph.ends ? graph.ends(from, type, length) : graph.list(from, type, length)?.edges.map(({ to }) => to);
}

/** It goes on past a part that is not known, so that all missing lists are loaded together. */
function united<Part>(
  parts: readonly Part[],
  idsOf: (part: Part) => readonly EntityId[] | null | undefined,
  lengthMax: number,
): readonly EntityId[] | null | undefined {
  const all: EntityId[] = [];
  let isKnown = true;
  for (const part of parts) {
    const ids = idsOf(part);
    if (ids === undefined) isKnown = false;
    else if (ids === null || all.length + ids.length > lengthMax) return null;
    else for (const id of ids) all.push(id);
  }
  if (!isKnown) return undefined;
  return parts.length > 1 ? [...new Set(all)] : all;
}
