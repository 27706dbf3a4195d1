/**
 * Proves that an edit of the rules gives nobody a right: each new grant must imply a former one, and each former denial must still hold.
 * The proof compares conditions, and so holds for every graph. What it cannot prove counts as a gain.
 */
import { declaredInverse, owningEnds, typesIn } from '#server/graph/declarations.ts';
import type { AssociationDeclaration, Declarations } from '#server/graph/declarations.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import {
  associationRights,
  entityRights,
  noRule,
  propertyRights,
  ruleOfTakingBack,
} from '#server/graph/rules/access-rules.ts';
import type { AccessRules, Clause, Rule } from '#server/graph/rules/access-rules.ts';
import { isWithin } from '#server/graph/rules/within.ts';
import { negatedConditions, nestedConditions, not } from '#server/graph/rules/logic.ts';

/** Both schemas must have the same types and fields. */
export function mayGiveRight({ before, after }: Readonly<Record<'before' | 'after', Declarations>>): boolean {
  const [former, present] = [new Map(rulesIn(before.rules)), new Map(rulesIn(after.rules))];
  const isKept = (key: string): boolean => isWithin(present.get(key) ?? noRule, former.get(key) ?? noRule);
  return !(
    [...new Set([...former.keys(), ...present.keys()])].every(isKept) &&
    after.associations.values().every((association) => keepsNeedToUpdate(association, { before, after }))
  );
}

function* rulesIn(rules: AccessRules | undefined): Generator<readonly [string, Rule]> {
  if (rules === undefined) return;
  for (const [type, stated] of rules.types) {
    for (const right of entityRights) yield [`${right} ${type}`, stated[right]];
    yield [`take back ${type}`, ruleOfTakingBack(stated.delete)];
  }
  for (const [type, byName] of rules.properties)
    for (const [name, stated] of byName)
      for (const right of propertyRights) yield [`${right} ${type}.${name}`, stated[right]];
  for (const [type, stated] of rules.associations)
    for (const right of associationRights) yield [`${right} association ${type}`, stated[right]];
  for (const kind of ['lists', 'named'] as const)
    for (const [type, byName] of rules[kind] ?? [])
      for (const [name, rule] of byName) yield [`${kind} ${type}.${name}`, rule];
  yield* rules.actions ?? [];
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
