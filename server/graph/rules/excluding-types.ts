/** Finds the associations by which rules exclude somebody. Where one of their edges is missing, such a rule allows too much. */
import type { AssociationType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { allRules, clausesOf, type AccessRules, type Clause, type Rule } from './access-rules.ts';

/** The association types of which a missing edge could give somebody a right. */
export const excludingTypes = oncePer(
  (rules: AccessRules): ReadonlySet<AssociationType> => new Set(allRules(rules).flatMap(typesOfRule)),
);

/** Whether somebody may gain the right when an association is removed, or their own entity, without which no ban applies. */
export const dependsOnAbsence = oncePer(
  (rule: Rule): boolean => typesOfRule(rule).length > 0 || clausesOf(rule).some(({ caller }) => caller?.isOfDenial),
);

function typesOfRule({ grants, denials }: Rule): readonly AssociationType[] {
  return [...denials.flatMap(typesOfDenial), ...(grants ?? []).flatMap(typesOfGrant)];
}

export function typesOfDenial({ steps, where, caller }: Clause): readonly AssociationType[] {
  const conditions = [...where, ...(caller?.where ?? [])];
  return [...(steps ?? []).map(({ type }) => type), ...typesOfConditions(conditions, { excludes: true })];
}

export function typesOfGrant({ where, caller, provisos = [] }: Clause): readonly AssociationType[] {
  const conditions = [...where, ...(caller?.where ?? [])];
  return [...typesOfConditions(conditions, { excludes: false }), ...provisos.flatMap(typesOfRule)];
}

/**
 * The paths in conditions on which a missing edge could give the right. `excludes`: the right is lost if the conditions hold. Each negation
 * turns that around.
 */
export function excludingPaths(
  where: Conditions,
  { excludes }: { readonly excludes: boolean },
): readonly (readonly AssociationType[])[] {
  return where.flatMap((condition) => {
    if (condition.kind === 'any') return excludingPaths(condition.of.flat(), { excludes });
    if (condition.kind === 'not') return excludingPaths(condition.where, { excludes: !excludes });
    if (condition.kind !== 'associated') return [];
    const longer = excludingPaths(condition.where, { excludes }).map((path) => [condition.association, ...path]);
    return excludes ? [[condition.association], ...longer] : longer;
  });
}

function typesOfConditions(where: Conditions, options: { readonly excludes: boolean }): readonly AssociationType[] {
  return excludingPaths(where, options).flatMap((path) => path.slice(-1));
}
