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

/** The same at any depth: those about an associated entity follow the condition that leads there. */
export function nestedConditions(where: Conditions): Conditions {
  return leafConditions(where).flatMap((each) =>
    each.kind === 'associated' ? [each, ...nestedConditions(each.where)] : each,
  );
}

/** Those of `nestedConditions` that count against the whole, since an odd number of `not` stand around them. */
export function negatedConditions(where: Conditions, isNegated = false): Conditions {
  return where.flatMap((each) => {
    if (each.kind === 'any') return negatedConditions(each.of.flat(), isNegated);
    if (each.kind === 'not') return negatedConditions(each.where, !isNegated);
    const inner = each.kind === 'associated' ? negatedConditions(each.where, isNegated) : [];
    return isNegated ? [each, ...inner] : inner;
  });
}

/** Replaces each of `nestedConditions`, the innermost first, and leaves out what then cannot hold. */
export function rewritten(
  where: Conditions,
  replace: (condition: Condition, isNegated: boolean) => Conditions,
  isNegated = false,
): Conditions {
  const all = where.flatMap((condition): Conditions => {
    if (condition.kind === 'any') return anyOf(condition.of.map((each) => rewritten(each, replace, isNegated)));
    if (condition.kind === 'not') return not(rewritten(condition.where, replace, !isNegated));
    if (condition.kind !== 'associated') return replace(condition, isNegated);
    const inner = rewritten(condition.where, replace, isNegated);
    return isNever(inner) ? never : replace({ ...condition, where: inner }, isNegated);
  });
  return isNever(all) ? never : all;
}

/** Whether a condition is about other entities. */
export function followsAssociation(where: Conditions): boolean {
  return leafConditions(where).some(({ kind }) => kind === 'associated');
}

/** How many associations away the farthest entity is that the conditions are about. `weightOf`: what a step counts as. */
export function stepsIn(where: Conditions, weightOf: (step: AssociatedCondition) => number = () => 1): number {
  return Math.max(
    0,
    ...leafConditions(where).map((each) =>
      each.kind === 'associated' ? weightOf(each) + stepsIn(each.where, weightOf) : 0,
    ),
  );
}

/** How many conditions there are, at all levels together. It stops counting beyond `max`, since parts may be shared many times. */
export function conditionCount(where: Conditions, max = Infinity): number {
  let count = 0;
  for (const condition of where) {
    if (++count > max) break;
    if ('where' in condition) count += conditionCount(condition.where, max - count);
    else if (condition.kind === 'any')
      for (const each of condition.of) count += Math.max(1, conditionCount(each, max - count));
  }
  return count;
}

/** Whether the condition names entities, such as the client, at any depth. */
export function namesIds(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.some((where) => where.some(namesIds));
  return condition.kind === 'ids' || ('where' in condition && condition.where.some(namesIds));
}

/** The conditions, as if no entity had one of the ids that they name. */
export function withoutIds(where: Conditions): Conditions {
  return rewritten(where, (condition) => (condition.kind === 'ids' ? never : [condition]));
}
