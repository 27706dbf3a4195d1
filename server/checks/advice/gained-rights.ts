/**
 * Proves that an edit of the rules gives nobody a right: each new grant must imply a former one, and each former denial must still hold.
 * The proof compares conditions, and so holds for every graph. What it cannot prove counts as a gain.
 */
import { declaredInverse, owningEnds, typesIn } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { noRule, ruleOfTakingBack, type Clause, type Rule } from '#server/graph/rules/access-rules.ts';
import { placedRules } from '#server/graph/rules/placed-rules.ts';
import { rightId } from '#server/graph/schema-change/rights.ts';
import { isWithin } from '#server/graph/rules/within.ts';
import { negatedConditions, nestedConditions, not } from '#server/graph/rules/logic.ts';

/** Both schemas must have the same types and fields. */
export function mayGiveRight({ before, after }: Readonly<Record<'before' | 'after', Declarations>>): boolean {
  const [former, present] = [rulesByPlace(before), rulesByPlace(after)];
  const isKept = (key: string): boolean => isWithin(present.get(key) ?? noRule, former.get(key) ?? noRule);
  return !(
    [...new Set([...former.keys(), ...present.keys()])].every(isKept) &&
    after.associations.values().every((association) => keepsNeedToUpdate(association, { before, after }))
  );
}

function rulesByPlace(declarations: Declarations): ReadonlyMap<string, Rule> {
  const rules = new Map(placedRules(declarations).map((placed) => [rightId(placed), placed.rule]));
  for (const [type, stated] of declarations.rules?.types ?? [])
    rules.set(`take back ${type}`, ruleOfTakingBack(stated.delete));
  return rules;
}

/** The first grant to add or remove an association replaces the need to update its ends. So it must imply that right. */
function keepsNeedToUpdate(
  association: AssociationDeclaration,
  { before, after }: Readonly<Record<'before' | 'after', Declarations>>,
): boolean {
  const [former, present] = [before, after].map(({ rules }) => rules?.associations.get(association.type));
  const inverse = declaredInverse(after, association);
  const owners = owningEnds(association, inverse);
  return (['add', 'remove'] as const).every((right) => {
    const rule = present?.[right] ?? noRule;
    if (former?.[right].grants || !rule.grants?.length) return true;
    // A required end is removed only when another is added. That still needs the right to update.
    const isReplaced = owners.length === 1 && [association, inverse].some((each) => each?.required);
    if (isReplaced && right === 'remove' && present?.add.grants === null) return true;
    const isOnlyAdded = right === 'add' && !present?.remove.grants?.length;
    // The right to update must also hold afterwards. It does if its conditions cannot be ended by this change.
    const lasts = (where: Conditions): boolean =>
      !(isOnlyAdded ? negatedConditions : nestedConditions)(where).some(
        (each) => each.kind === 'associated' && [association.type, association.inverse].includes(each.association),
      );
    return owners.every((end) =>
      typesIn(association[`${end}Type`]).every((type) => {
        const { grants, denials } = before.rules?.types.get(type)?.update ?? noRule;
        const atEnd = (clause: Clause): Clause =>
          end === 'from' ? clause : { ...clause, where: [], ofTarget: clause.where };
        const lasting = grants?.filter((grant) => !grant.after && lasts(allConditions(grant)));
        return (
          denials.every((denial) => lasts(not(allConditions(denial)))) &&
          isWithin(rule, { grants: lasting?.map(atEnd) ?? null, denials: denials.map(atEnd) })
        );
      }),
    );
  });
}

function allConditions({ where, caller }: Clause): Conditions {
  return [...where, ...(caller?.where ?? [])];
}
