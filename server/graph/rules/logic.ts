/** Combines and rewrites conditions. */
import type { EntityId } from '../identifiers.ts';
import type { AssociatedCondition, Condition, Conditions } from '../query/indexed-query.ts';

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
  return withLeaves([], where);
}

function withLeaves(leaves: Condition[], where: Conditions): Condition[] {
  for (const condition of where) {
    if (condition.kind === 'any') for (const each of condition.of) withLeaves(leaves, each);
    else if (condition.kind === 'not') withLeaves(leaves, condition.where);
    else leaves.push(condition);
  }
  return leaves;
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
  return leafConditions(where).some(({ kind }) => kind === 'associated');
}

/** Whether the condition names entities, such as the client, at any depth. */
export function namesIds(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.some((where) => where.some(namesIds));
  return condition.kind === 'ids' || ('where' in condition && condition.where.some(namesIds));
}

/** The conditions, as if no entity had one of the ids that they name. */
export function withoutIds(where: Conditions): Conditions {
  const rest = where.flatMap((condition): Conditions => {
    if (condition.kind === 'any') return anyOf(condition.of.map(withoutIds));
    if (condition.kind === 'not') return not(withoutIds(condition.where));
    if (condition.kind !== 'associated') return condition.kind === 'ids' ? never : [condition];
    const inner = withoutIds(condition.where);
    return isNever(inner) ? never : [{ ...condition, where: inner }];
  });
  return isNever(rest) ? never : rest;
}
