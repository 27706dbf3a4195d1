/** Says what rules mean for one client, by turning them into conditions. `Scan` decides these in memory, and the database in SQL. */
import { typesIn, type Declarations } from '../declarations.ts';
import { GraphError } from '../errors.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { AssociatedCondition, Conditions, IndexCondition } from '../query/indexed-query.ts';
import { isMetByNull } from '../query/scan.ts';
import { noRule, type Clause, type Rule } from './access-rules.ts';
import type { MetCallers } from './callers.ts';
import { conditionsFor, type Situation } from './clause-conditions.ts';
import { anyOf, conditionCount, isNever, never, not, stepsIn } from './logic.ts';
import { rightsOf, type EdgeClause, type EdgeRule, type ReadRights } from './read-rights.ts';
import { isAboutHidden, isUnfiltered, type Hidden } from './sight-marks.ts';

/** What a clause of an association asks of its two ends. It holds if both meet their conditions. */
type AtEnds = Readonly<Record<'from' | 'to', Conditions>>;

const noEdgeRule: EdgeRule = { grants: null, denials: [] };

/** The rule of an association may repeat all conditions behind it, so their number can grow with each step. */
const seenConditionsMax = 4_000;
/** For apps of 0.8.0: conditions with at most this many steps have no such limit. */
const unlimitedSteps = 2;

export class RuleConditions {
  readonly subject: EntityId | null;
  readonly callers: MetCallers;
  readonly situation: Situation;
  readonly #declarations: Declarations;
  readonly #rights: ReadRights;
  /** A clause keeps its conditions, so that what is known about them can be found again. */
  readonly #ofClauses = new Map<Clause, Conditions>();

  constructor(declarations: Declarations, situation: Situation) {
    this.subject = situation.subject;
    this.callers = situation.callers;
    this.#declarations = declarations;
    this.#rights = rightsOf(declarations);
    this.situation = situation;
  }

  /** The rule for reading the associations of a type. */
  edgeRuleOf(type: AssociationType): EdgeRule {
    return this.#rights.listOf(type).ofEdges ?? noEdgeRule;
  }

  /** Met by the entities of these types that the client may read. */
  ofTypes(types: string): Conditions {
    const all = typesIn(types);
    const each = all.map((type) => this.ofRule(this.#rights.ruleOf(type)));
    if (all.length === 1 || each.every((where) => where.length === 0)) return each.flat();
    return anyOf(all.map((type, position) => [{ kind: 'type', type }, ...(each[position] ?? never)]));
  }

  /** Met by the entities at which the rule gives the client its right. */
  ofRule({ grants, denials }: Rule): Conditions {
    const granted = grants === null ? [] : this.ofAny(grants);
    return denials.length === 0 ? granted : [...granted, ...not(this.ofAny(denials))];
  }

  /** Met by the entities for which one of the clauses holds. */
  ofAny(clauses: readonly Clause[]): Conditions {
    return anyOf(clauses.map((clause) => this.ofClause(clause)));
  }

  /** Whether the rule may give the client its right at any entity. That decides the rule of an action. */
  allowsSomewhere(rule: Rule): boolean {
    return !isNever(this.ofRule(rule));
  }

  /** Whether the clause is about this client. */
  concernsClient({ caller }: Clause): boolean {
    return caller === undefined || this.callers.has(caller.key);
  }

  /** Some conditions of a clause, for this client. */
  ofStated(where: Conditions): Conditions {
    return conditionsFor(this.#declarations, where, this.situation);
  }

  /** A clause about both ends of an association must be split first (`inParts`). */
  ofClause(clause: Clause): Conditions {
    if (!this.concernsClient(clause)) return never;
    let where = this.#ofClauses.get(clause);
    if (where !== undefined) return where;
    where = this.ofStated(clause.ofTarget ? [...clause.where, ...clause.ofTarget] : clause.where);
    this.#ofClauses.set(clause, where);
    return where;
  }

  /**
   * The conditions of a client, as they hold in the graph that it sees. There, hidden entities and associations do not exist, and hidden properties of
   * other entities have no value.
   */
  asSeen(where: Conditions): Conditions {
    const seen = this.#seen(where, null);
    if (stepsIn(where) <= unlimitedSteps || conditionCount(seen, seenConditionsMax) <= seenConditionsMax) return seen;
    throw new GraphError(
      'LIMIT_EXCEEDED',
      `with the rules of what it asks about, where has more than ${seenConditionsMax} conditions: follow fewer associations`,
    );
  }

  /**
   * One pass, so that the conditions of rules are added but never rewritten: they see hidden values. `type`: null for the listed entities, whose hidden
   * properties the caller guards.
   */
  #seen(where: Conditions, type: string | null): Conditions {
    return where.flatMap((condition): Conditions => {
      if (condition.kind === 'any') return anyOf(condition.of.map((each) => this.#seen(each, type)));
      if (condition.kind === 'not') return this.#seenNegation(condition.where, type);
      if (isAboutHidden(condition)) return not(this.#readable(condition.hidden));
      if (condition.kind === 'associated') return this.#seenAssociation(condition);
      return condition.kind === 'value' && type !== null ? this.#guarded(type, condition) : [condition];
    });
  }

  /** A rule that is negated twice would not lead to its entities. */
  #seenNegation(where: Conditions, type: string | null): Conditions {
    const [first] = where;
    return where.length === 1 && isAboutHidden(first) ? this.#readable(first.hidden) : not(this.#seen(where, type));
  }

  #readable(hidden: Hidden): Conditions {
    const { type } = hidden;
    if (hidden.part === 'entity') return this.ofTypes(type);
    if (hidden.part === 'property') return this.ofRule(this.#rights.guardOf(type, hidden.name) ?? noRule);
    return this.ofRule(this.#declarations.rules?.lists.get(type)?.get(hidden.name) ?? noRule);
  }

  #seenAssociation(condition: AssociatedCondition): Conditions {
    const { association, type } = condition;
    const some = (all: Conditions): Conditions => (isNever(all) ? never : [{ ...condition, where: all }]);
    if (isUnfiltered(condition)) return some(this.#seen(condition.where, type));
    const inner = [...this.#seen(condition.where, type), ...this.ofTypes(type)];
    const rule = this.edgeRuleOf(association);
    const [grants, denials] = [rule.grants && this.#atEnds(rule.grants), this.#atEnds(rule.denials)];
    const granted = (all: Conditions): Conditions =>
      grants === null ? some(all) : anyOf(grants.map(({ from, to }) => [...from, ...some([...all, ...to])]));
    // A denial fails at this end or at the other one.
    const allowed = (all: Conditions, [denial, ...others]: readonly AtEnds[]): Conditions => {
      if (denial === undefined || isNever(all)) return granted(all);
      const [here, there] = [not(denial.from), not(denial.to)];
      return anyOf([isNever(here) ? never : [...here, ...allowed(all, others)], allowed([...all, ...there], others)]);
    };
    return allowed(inner, denials);
  }

  /** The clauses that can hold for this client, in as few as possible: each grant repeats the client's conditions, and each denial may double them. */
  #atEnds(clauses: readonly EdgeClause[]): readonly AtEnds[] {
    const possible = clauses
      .map(({ from, to }) => ({ from: this.ofClause(from), to: this.ofClause(to) }))
      .filter(({ from, to }) => !isNever(from) && !isNever(to));
    return possible.length < 2 ? possible : merged(merged(possible, 'from', 'to'), 'to', 'from');
  }

  #guarded(type: string, condition: IndexCondition): Conditions {
    const guard = condition.isOfAssociation === true ? undefined : this.#rights.guardOf(type, condition.property);
    if (guard === undefined) return [condition];
    const readable = this.ofRule(guard);
    return isMetByNull(condition) ? anyOf([[condition], not(readable)]) : [condition, ...readable];
  }
}

/** Joins the clauses that ask the same of one end. */
function merged(clauses: readonly AtEnds[], same: keyof AtEnds, other: keyof AtEnds): readonly AtEnds[] {
  const groups = Map.groupBy(clauses, (each) => JSON.stringify(each[same]));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first ? { ...first, [other]: anyOf(group.map((each) => each[other])) } : [];
  });
}
