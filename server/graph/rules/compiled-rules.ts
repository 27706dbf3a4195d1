/**
 * Compiles each rule once for a schema. The client is a parameter, and so are the entities that lead to it by the last step of a denial. A rule has
 * a few variants, since the clauses that cannot concern a client are left out.
 */
import type { Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { idParameter } from '../query/id-parameters.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { withJoinedSteps } from '../query/joined-steps.ts';
import { precompiled } from '../query/scan.ts';
import { clausesOf, isOpen, provisosOf, type Clause, type Rule } from './access-rules.ts';
import { leafConditions, namedIds } from './logic.ts';
import { RuleConditions, type Situation } from './rule-conditions.ts';

/** Each condition on the caller and each denial may double the variants of a rule. */
const variantsMax = 256;

export const clientParameter = idParameter(0);

/** All entities from which an association of the type leads to the client. Null: they are not known. */
export type LeadingToClient = (type: AssociationType) => readonly EntityId[] | null;

/** All members have parameters in place of entities. */
export interface CompiledRule {
  /** See `shortenedRule`. */
  readonly rule: Rule;
  readonly where: Conditions;
  /** See `namedIds`. */
  readonly named: readonly EntityId[] | null;
}

/** A denial that can be decided from the end of the client. */
export interface LastStep {
  readonly denial: Clause;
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
  readonly #followed = new Set<AssociationType>();
  readonly #variants = new Map<string, CompiledRule>();

  constructor(declarations: Declarations, stated: Rule, isDeleting: boolean) {
    this.#declarations = declarations;
    this.#stated = stated;
    this.#callers = new Set(clausesOf(stated).flatMap(({ caller }) => caller?.key ?? []));
    this.lastSteps = denialsOf(stated).flatMap((denial) => {
      const type = lastStepOf(denial);
      return type === null ? [] : { denial, type, parameter: parameterOf(declarations, type) };
    });
    const isPaired = (type: AssociationType): boolean => {
      this.#followed.add(type);
      return true;
    };
    const withAllClauses = { subject: clientParameter, callers: this.#callers, isDeleting, isPaired };
    this.lookups = lookupsFor(withJoinedSteps(new RuleConditions(declarations, withAllClauses).ofRule(stated)));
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
    return { rule, where, named: namedIds(where) };
  }
}

const variantsIn = oncePer((declarations: Declarations) => ({
  usually: oncePer((rule: Rule) => new RuleVariants(declarations, rule, false)),
  duringDeletion: oncePer((rule: Rule) => new RuleVariants(declarations, rule, true)),
}));

/** Pass the same object for the same rule, or it is compiled again. */
export function variantsOf(declarations: Declarations, rule: Rule, isDeleting: boolean): RuleVariants {
  const { usually, duringDeletion } = variantsIn(declarations);
  return isDeleting ? duringDeletion(rule) : usually(rule);
}

/**
 * The rule as it applies to one client. Most people are blocked by nobody, or by a few. So a denial ends one step earlier, at the entities that lead
 * to the client, and it is left out if there are none.
 */
export function shortenedRule(stated: Rule, conditions: RuleConditions, leading: LeadingToClient): Rule {
  const rule = conditions.inForce(stated);
  const denials = rule.denials.flatMap((denial) => {
    const { steps } = denial;
    if (!conditions.concernsClient(denial) || (steps !== null && conditions.subject === null)) return [];
    const type = lastStepOf(denial);
    const ends = type === null ? null : leading(type);
    if (steps === null || ends === null) return denial;
    return ends.length === 0 ? [] : { ...denial, steps: steps.slice(0, -1), ends };
  });
  const grants = rule.grants?.map((grant) => {
    const provisos = grant.provisos?.map((each) => ({ ...each, ...shortenedRule(each, conditions, leading) }));
    return provisos?.length ? { ...grant, provisos: provisos.filter((each) => !isOpen(each)) } : grant;
  });
  return { ...rule, grants: grants ?? null, denials };
}

function denialsOf(rule: Rule): readonly Clause[] {
  return [...rule.denials, ...provisosOf(rule).flatMap(denialsOf)];
}

/** Null: the path must be followed from its start. */
function lastStepOf(denial: Clause): AssociationType | null {
  const last = denial.steps?.at(-1);
  return last === undefined || last.where?.length ? null : last.type;
}

function parameterOf({ associations }: Declarations, type: AssociationType): EntityId {
  return idParameter(1 + [...associations.keys()].indexOf(type));
}

/** A list that is searched counts as ten entries. */
function lookupsFor(where: Conditions): number {
  return leafConditions(where).reduce((sum, condition) => {
    if (condition.kind !== 'associated') return sum + (condition.kind === 'ids' ? 0 : 1);
    return sum + 1 + (condition.newest === 1 ? 1 : 10) * lookupsFor(condition.where);
  }, 0);
}
