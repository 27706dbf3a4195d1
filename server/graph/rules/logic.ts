/** Combines and rewrites conditions. */
import type { EntityId } from '../identifiers.ts';
import type { AssociatedCondition, Conditions } from '../query/indexed-query.ts';

/** No entity meets it. */
export const never: Conditions = [{ kind: 'any', of: [] }];

export function isNever(where: Conditions): boolean {
  return where.some((condition) => condition.kind === 'any' && condition.of.length === 0);
}

/** Leaves out what cannot hold, since a query with fewer conditions depends on less. */
export function anyOf(alternatives: readonly Conditions[]): Conditions {
  const of = alternatives.filter((each) => !isNever(each));
  if (of.some((each) => each.length === 0)) return [];
  return of.length === 1 ? (of[0] ?? never) : [{ kind: 'any', of }];
}

export function not(where: Conditions): Conditions {
  if (isNever(where)) return [];
  return where.length === 0 ? never : [{ kind: 'not', where }];
}

/** The only entities that can meet the conditions. Null: these do not name them. */
export function namedIds(where: Conditions): readonly EntityId[] | null {
  for (const condition of where) {
    if (condition.kind === 'ids') return condition.ids;
    if (condition.kind !== 'any') continue;
    const named = condition.of.map(namedIds);
    if (named.every((ids) => ids !== null)) return [...new Set(named.flat())];
  }
  return null;
}

/** The conditions within `any` and `not`. */
export function leafConditions(where: Conditions): Conditions {
  return where.flatMap((condition) => {
    if (condition.kind === 'any') return condition.of.flatMap(leafConditions);
    return condition.kind === 'not' ? leafConditions(condition.where) : [condition];
  });
}

/** Replaces each condition about other entities, the innermost first. */
export function mapAssociated(where: Conditions, replace: (condition: AssociatedCondition) => Conditions): Conditions {
  const mapped = (inner: Conditions): Conditions => mapAssociated(inner, replace);
  return where.flatMap((condition): Conditions => {
    if (condition.kind === 'any') return anyOf(condition.of.map(mapped));
    if (condition.kind === 'not') return not(mapped(condition.where));
    return condition.kind === 'associated' ? replace({ ...condition, where: mapped(condition.where) }) : [condition];
  });
}

/** Whether a condition is about other entities. */
export function followsAssociation(where: Conditions): boolean {
  return where.some((condition) => {
    if (condition.kind === 'any') return condition.of.some(followsAssociation);
    return condition.kind === 'not' ? followsAssociation(condition.where) : condition.kind === 'associated';
  });
}
