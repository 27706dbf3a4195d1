/**
 * An inverse that is declared later lacks the associations from before. A grant through it holds for too few people,
 * which is safe. A denial through it would miss people. So the leader backfills each inverse by which a rule excludes
 * somebody, and until that is done, the rule excludes everybody.
 */
import { typesIn, type Declarations } from './declarations.ts';
import type { AssociationType, EntityType } from './identifiers.ts';
import { mapRules, nobody, type Rule } from './rules/access-rules.ts';
import { excludingTypes, typesOfDenial, typesOfGrant } from './rules/excluding-types.ts';

/** The work of adding the missing inverses to the lists of one entity type. */
export interface InverseBackfill {
  readonly kind: 'inverse';
  /** The name of its progress in the record of the schema. */
  readonly key: string;
  readonly type: EntityType;
  readonly association: AssociationType;
  readonly inverse: AssociationType;
}

/** `stored`: every inverse that each association type has had. */
export function inverseBackfills(
  own: Declarations,
  stored: ReadonlyMap<AssociationType, { readonly inverses: readonly (AssociationType | null)[] }>,
): readonly InverseBackfill[] {
  return [...own.associations.values()].flatMap(({ type: association, inverse, fromType }) => {
    if (inverse === null || own.rules === undefined || !excludingTypes(own.rules).has(inverse)) return [];
    if (stored.get(association)?.inverses.some((former) => former !== inverse) !== true) return [];
    return typesIn(fromType).map((type): InverseBackfill => {
      return { kind: 'inverse', key: `inverse ${type} ${association} ${inverse}`, type, association, inverse };
    });
  });
}

/** The declarations with rules that do not rely on these inverses. */
export function withoutInverses(declarations: Declarations, incomplete: readonly AssociationType[]): Declarations {
  if (incomplete.length === 0 || declarations.rules === undefined) return declarations;
  return { ...declarations, rules: mapRules(declarations.rules, (rule) => ruleWithout(rule, incomplete)) };
}

/** The same for one rule. */
export function ruleWithout({ grants, denials }: Rule, incomplete: readonly AssociationType[]): Rule {
  const isIncomplete = (type: AssociationType): boolean => incomplete.includes(type);
  if (denials.flatMap(typesOfDenial).some(isIncomplete)) return nobody;
  return { grants: grants && grants.filter((grant) => !typesOfGrant(grant).some(isIncomplete)), denials };
}
