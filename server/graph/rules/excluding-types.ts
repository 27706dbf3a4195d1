/** Finds the associations by which rules exclude somebody. Where one of their edges is missing, such a rule allows too much. */
import type { AssociationType } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { allRules, conditionsIn, type AccessRules, type Clause, type Rule } from './access-rules.ts';
import { isAboutCaller, leadsToClient, namesClient } from './client-conditions.ts';
import { negatedConditions, rewritten } from './logic.ts';

/** The association types of which a missing edge could give somebody a right. */
export const excludingTypes = oncePer(
  (rules: AccessRules): ReadonlySet<AssociationType> => new Set(allRules(rules).flatMap(typesOfRule)),
);

export function typesOfRule({ grants, denials }: Rule): readonly AssociationType[] {
  return [...denials.flatMap(typesOfDenial), ...(grants ?? []).flatMap(typesOfGrant)];
}

export function typesOfDenial(denial: Clause): readonly AssociationType[] {
  return typesIn(negatedConditions(withCallers(denial), true));
}

export function typesOfGrant(grant: Clause): readonly AssociationType[] {
  return typesIn(negatedConditions([...withCallers(grant), ...(grant.after ?? [])]));
}

function typesIn(where: Conditions): readonly AssociationType[] {
  return where.flatMap((each) => (each.kind === 'associated' ? each.association : []));
}

/** The conditions of a clause, with those that it has on the entity of the caller. They only show what it reads, and cannot be decided. */
function withCallers(clause: Clause): Conditions {
  return rewritten(conditionsIn(clause), (each) => (isAboutCaller(each) ? [each, ...each.caller.where] : [each]));
}

export interface ExcludingPath {
  readonly types: readonly AssociationType[];
  /** It leads to the people who lose the right. */
  readonly isToClient: boolean;
}

/**
 * The paths in conditions on which a missing edge could give the right. `excludes`: the right is lost if the conditions hold. Each negation
 * turns that around.
 */
export function excludingPaths(
  where: Conditions,
  { excludes }: { readonly excludes: boolean },
): readonly ExcludingPath[] {
  return where.flatMap((condition) => {
    if (condition.kind === 'any') return excludingPaths(condition.of.flat(), { excludes });
    if (condition.kind === 'not') return excludingPaths(condition.where, { excludes: !excludes });
    if (condition.kind !== 'associated') return [];
    const { association, where: inner } = condition;
    const longer = excludingPaths(inner, { excludes }).map((path) => ({
      ...path,
      types: [association, ...path.types],
    }));
    const isPartOfLonger = leadsToClient(condition) && longer.some(({ isToClient }) => isToClient);
    if (!excludes || isPartOfLonger) return longer;
    return [{ types: [association], isToClient: inner.some(namesClient) }, ...longer];
  });
}
