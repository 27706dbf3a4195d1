/**
 * Compiles each rule once for a schema. The client is a parameter, and so are the entities that lead to it by the last step of a denial. A rule has
 * a few variants, since the clauses that cannot concern a client are left out.
 */
import type { Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { clientParameter, idParameter } from '../query/id-parameters.ts';
import type { Condition, Conditions } from '../query/indexed-query.ts';
import { withJoinedSteps } from '../query/joined-steps.ts';
import { precompiled } from '../query/scan.ts';
import { callersIn, clausesOf, conditionsIn, mapConditions, type Clause, type Rule } from './access-rules.ts';
import type { Situation } from './clause-conditions.ts';
import { namesClient, plainPathOf } from './client-conditions.ts';
import {
  isNever,
  leafConditions,
  namedIds,
  namesIds,
  negatedConditions,
  nestedConditions,
  never,
  rewritten,
} from './logic.ts';
import { RuleConditions } from './rule-conditions.ts';

/** Each condition on the caller and each denial may double the variants of a rule. */
const variantsMax = 256;

/** All entities from which an association of the type leads to the client. Null: they are not known. */
export type LeadingToClient = (type: AssociationType) => readonly EntityId[] | null;

/** All members have parameters in place of entities. */
export interface CompiledRule {
  /** The conditions of `shortenedRule`. */
  readonly where: Conditions;
  /** See `namedIds`. */
  readonly named: readonly EntityId[] | null;
  /** The rule holds for all entities but these. Null if it asks more about them than their ids. */
  readonly excluded: readonly EntityId[] | null;
}

/** An association to the client that takes a right away. It can be decided from the end of the client. */
export interface LastStep {
  readonly clause: Clause;
  readonly type: AssociationType;
  /** Stands for the entities that lead to the client. */
  readonly parameter: EntityId;
}

export class RuleVariants {
  readonly lastSteps: readonly LastStep[];
  /** About how many look-ups it takes at most to decide the rule for one entity. */
  readonly lookups: number;
  readonly #declarations: Declarations;
  readonly #stated: Rule;
  readonly #callers: ReadonlySet<string>;
  /** The types about whose inverses the conditions ask. */
  readonly #followed: ReadonlySet<AssociationType>;
  readonly #variants = new Map<string, CompiledRule>();

  constructor(declarations: Declarations, stated: Rule) {
    this.#declarations = declarations;
    this.#stated = stated;
    this.#callers = new Set(callersIn(stated).map(({ key }) => key));
    const lastStepsOf = (clause: Clause, isDenial: boolean): readonly LastStep[] =>
      negatedConditions(conditionsIn(clause), isDenial)
        .flatMap((condition) => lastStepOf(condition) ?? [])
        .map((type) => ({ clause, type, parameter: parameterOf(declarations, type) }));
    this.lastSteps = [
      ...stated.denials.flatMap((denial) => lastStepsOf(denial, true)),
      ...(stated.grants ?? []).flatMap((grant) => lastStepsOf(grant, false)),
    ];
    const withAllClauses = { subject: clientParameter, callers: this.#callers, isPaired: () => true };
    const conditions = new RuleConditions(declarations, withAllClauses);
    const all = nestedConditions(clausesOf(stated).flatMap(conditionsIn));
    this.#followed = new Set(all.flatMap((each) => (each.kind === 'associated' ? each.association : [])));
    this.lookups = lookupsFor(withJoinedSteps(conditions.ofRule(stated)));
  }

  variantFor(situation: Situation, leading: LeadingToClient): CompiledRule {
    let key = situation.subject === null ? '0' : '1';
    for (const caller of this.#callers) key += situation.callers.has(caller) ? '1' : '0';
    for (const { type } of this.lastSteps) key += Math.sign(leading(type)?.length ?? -1) + 1;
    for (const type of this.#followed) if (!situation.isPaired(type)) key += ` ${type}`;
    let variant = this.#variants.get(key);
    if (variant !== undefined) return variant;
    if (this.#variants.size === variantsMax) this.#variants.clear();
    this.#variants.set(key, (variant = this.#compile(situation, leading)));
    return variant;
  }

  #compile(situation: Situation, leading: LeadingToClient): CompiledRule {
    const declarations = this.#declarations;
    const subject = situation.subject === null ? null : clientParameter;
    const conditions = new RuleConditions(declarations, { ...situation, subject });
    const rule = shortenedRule(this.#stated, conditions, (type) => {
      const ids = leading(type);
      return ids?.length ? [parameterOf(declarations, type)] : ids;
    });
    const where = precompiled(withJoinedSteps(conditions.ofRule(rule)));
    return { where, named: namedIds(where), excluded: excludedIds(where) };
  }
}

const variantsIn = oncePer((declarations: Declarations) =>
  oncePer((rule: Rule) => new RuleVariants(declarations, rule)),
);

/** Pass the same object for the same rule, or it is compiled again. */
export function variantsOf(declarations: Declarations, rule: Rule): RuleVariants {
  return variantsIn(declarations)(rule);
}

/**
 * The rule as it applies to one client. Most people are blocked by nobody, or by a few. So a denial ends one step earlier, at the entities that lead
 * to the client, and it is left out if there are none.
 */
export function shortenedRule(rule: Rule, conditions: RuleConditions, leading: LeadingToClient): Rule {
  const endEarlier = (condition: Condition, excludes: boolean): Conditions => {
    if (conditions.subject === null && namesClient(condition)) return never;
    const type = excludes ? lastStepOf(condition) : null;
    const ids = type === null ? null : leading(type);
    if (ids === null) return [condition];
    if (ids.length === 0) return never;
    // If more is asked than that the association exists, that is only checked at these entities.
    return plainPathOf(condition) === null ? [{ kind: 'ids', ids }, condition] : [{ kind: 'ids', ids }];
  };
  const shortened = (clause: Clause, isDenial: boolean): Clause =>
    mapConditions(clause, (where) => rewritten(where, endEarlier, isDenial));
  return {
    ...rule,
    grants: rule.grants?.map((grant) => (excludesSomebody(grant) ? shortened(grant, false) : grant)) ?? null,
    denials: rule.denials
      .filter((denial) => conditions.concernsClient(denial))
      .map((denial) => (denial.where.some(namesIds) ? shortened(denial, true) : denial))
      .filter(({ where }) => !isNever(where)),
  };
}

/** Whether a grant may fail because of who the client is, although it holds for a visitor. An inherited denial does that. */
export const excludesSomebody = oncePer((grant: Clause): boolean =>
  negatedConditions(conditionsIn(grant)).some(({ kind }) => kind === 'ids'),
);

/**
 * The type of an association that must lead to the client. Null: the condition asks for something else, or for more of a
 * single association, which one look-up decides anyway.
 */
function lastStepOf(condition: Condition): AssociationType | null {
  if (condition.kind !== 'associated' || !condition.where.some(namesClient)) return null;
  return condition.where.length === 1 || condition.newest !== 1 ? condition.association : null;
}

function parameterOf({ associations }: Declarations, type: AssociationType): EntityId {
  return idParameter(1 + [...associations.keys()].indexOf(type));
}

function excludedIds(where: Conditions): readonly EntityId[] | null {
  return allIds(where.map((each) => (each.kind === 'not' ? exactIds(each.where) : null)));
}

/** The entities that meet the conditions, if these ask for nothing but ids. */
function exactIds([only, ...others]: Conditions): readonly EntityId[] | null {
  if (others.length > 0) return null;
  if (only?.kind === 'any') return allIds(only.of.map(exactIds));
  return only?.kind === 'ids' ? only.ids : null;
}

function allIds(parts: readonly (readonly EntityId[] | null)[]): readonly EntityId[] | null {
  return parts.every((ids) => ids !== null) ? parts.flat() : null;
}

/** About how many look-ups it takes to decide the conditions for one entity. A list that is searched counts as ten entries. */
export function lookupsFor(where: Conditions): number {
  return leafConditions(where).reduce((sum, condition) => {
    if (condition.kind !== 'associated') return sum + (condition.kind === 'ids' ? 0 : 1);
    return sum + 1 + (condition.newest === 1 || condition.combination ? 1 : 10) * lookupsFor(condition.where);
  }, 0);
}
