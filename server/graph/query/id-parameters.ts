/** A condition on ids may name a parameter instead of entities. It is then compiled once, and decided for many clients. */
import { assert } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import type { Condition, Conditions } from './indexed-query.ts';

/** The entities that the parameters stand for. */
export type IdParameters = ReadonlyMap<EntityId, readonly EntityId[]>;

/** An id that no entity has. It must be the only one of its condition. */
export function idParameter(nth: number): EntityId {
  return (-1 - nth) as EntityId;
}

/** In a rule, it stands for the entity of the client. */
export const clientParameter = idParameter(0);

/** The entities that the ids of a condition stand for. */
export function boundIds(ids: readonly EntityId[], parameters: IdParameters | undefined): readonly EntityId[] {
  const first = ids[0];
  if (parameters === undefined || first === undefined || first >= 0) return ids;
  const values = parameters.get(first);
  assert(values !== undefined, 'each parameter has a value');
  return values;
}

/** The conditions without parameters, as the database takes them. */
export function boundConditions(where: Conditions, parameters: IdParameters | undefined): Conditions {
  return where.map((each): Condition => {
    if (each.kind === 'ids') return { ...each, ids: boundIds(each.ids, parameters) };
    if (each.kind === 'any') return { ...each, of: each.of.map((one) => boundConditions(one, parameters)) };
    return 'where' in each ? { ...each, where: boundConditions(each.where, parameters) } : each;
  });
}

/** The conditions with the entity of a client in place of its parameter. Null: it has none. */
export function withClient(where: Conditions, client: EntityId | null): Conditions {
  return boundConditions(where, new Map([[clientParameter, client === null ? [] : [client]]]));
}
