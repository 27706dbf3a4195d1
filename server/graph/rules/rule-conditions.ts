/** Turns rules for reading into conditions, so that the database finds and counts only what one client may read. */
import { declaredAssociation, typesIn, type Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { associated } from '../query/where.ts';
import type { AssociatedCondition, Condition, Conditions, IndexCondition } from '../query/indexed-query.ts';
import { isMetWithoutValue } from '../query/scan.ts';
import { followedMax, type AccessStep, type Clause, type Rule } from './access-rules.ts';
import { rightsOf, type EdgeClause, type ReadRights } from './read-rights.ts';

/** No entity meets it. */
export const never: Conditions = [{ kind: 'any', of: [] }];

export function isNever(where: Conditions): boolean {
  return where.some((condition) => condition.kind === 'any' && condition.of.length === 0);
}

/** Leaves out what cannot hold, since a query with fewer conditions depends on less. */
export function anyOf(alternatives: readonly Conditions[]): Conditions {
  const of = alternatives.filter((each) => !isNever(each));
  if (of.some((each) => each.length === 0)) return [];
  return of.length === 1 ? of.flat() : [{ kind: 'any', of }];
}

export function not(where: Conditions): Conditions {
  if (isNever(where)) return [];
  return where.length === 0 ? never : [{ kind: 'not', where }];
}

export class RuleConditions {
  readonly #declarations: Declarations;
  readonly #rights: ReadRights;
  readonly #subject: EntityId | null;
  readonly #isPaired: (type: AssociationType) => boolean;

  /** `isPaired`: whether every association of a type has its inverse. Only then can entities be found from the other end. */
  constructor(declarations: Declarations, subject: EntityId | null, isPaired: (type: AssociationType) => boolean) {
    this.#declarations = declarations;
    this.#rights = rightsOf(declarations);
    this.#subject = subject;
    this.#isPaired = isPaired;
  }

  /** Met by the entities of these types that the client may read. */
  ofTypes(types: string): Conditions {
    const all = typesIn(types);
    const each = all.map((type) => this.ofRule(this.#rights.ruleOf(type)));
    if (all.length === 1 || each.every((where) => where.length === 0)) return each.flat();
    return anyOf(all.map((type, position) => [{ kind: 'type', type }, ...(each[position] ?? never)]));
  }

  ofRule({ grants, denials }: Rule): Conditions {
    return [...(grants === null ? [] : this.ofAny(grants)), ...not(this.ofAny(denials))];
  }

  /** Met by the entities for which one of the clauses holds. */
  ofAny(clauses: readonly Clause[]): Conditions {
    return anyOf(clauses.map((clause) => this.#ofClause(clause)));
  }

  #ofClause({ steps, where, ends }: Clause): Conditions {
    const stated = this.#mapped(where, (condition) => [this.#associated(condition.association, condition.where)]);
    if (steps === null) return stated;
    return this.#subject === null ? never : [this.#along(steps, ends ?? [this.#subject]), ...stated];
  }

  #along([step, ...others]: readonly AccessStep[], ids: readonly EntityId[]): Condition {
    if (step === undefined) return { kind: 'ids', ids };
    const condition = this.#associated(step.type, [this.#along(others, ids)]);
    return step.single || others.length === 0 ? condition : { ...condition, newest: followedMax };
  }

  #associated(association: AssociationType, where: Conditions): AssociatedCondition {
    const declaration = declaredAssociation(this.#declarations, association);
    return associated(declaration, this.#isPaired(association) ? declaration.inverse : null, where);
  }

  /**
   * The conditions of a client, as they hold in the graph that it sees. There, hidden entities and associations do not exist, and hidden properties of
   * other entities have no value.
   */
  asSeen(where: Conditions): Conditions {
    return this.#mapped(where, (condition) => {
      const { association, type } = condition;
      const inner = [...this.#withGuards(type, condition.where), ...this.ofTypes(type)];
      const { grants = null, denials = [] } = this.#rights.listOf(association).ofEdges ?? {};
      const some = (all: Conditions): Conditions => (isNever(all) ? never : [{ ...condition, where: all }]);
      const granted = (all: Conditions): Conditions =>
        grants === null
          ? some(all)
          : anyOf(grants.map(({ from, to }) => [...this.#ofClause(from), ...some([...all, ...this.#ofClause(to)])]));
      // A denial fails at this end or at the other one.
      const allowed = (all: Conditions, [denial, ...others]: readonly EdgeClause[]): Conditions => {
        if (denial === undefined || isNever(all)) return granted(all);
        const [here, there] = [not(this.#ofClause(denial.from)), not(this.#ofClause(denial.to))];
        return anyOf([isNever(here) ? never : [...here, ...allowed(all, others)], allowed([...all, ...there], others)]);
      };
      return allowed(inner, denials);
    });
  }

  #withGuards(type: string, where: Conditions): Conditions {
    return where.flatMap((condition): Conditions => {
      if (condition.kind === 'any') return anyOf(condition.of.map((each) => this.#withGuards(type, each)));
      if (condition.kind === 'not') return not(this.#withGuards(type, condition.where));
      return condition.kind === undefined ? this.#guarded(type, condition) : [condition];
    });
  }

  #guarded(type: string, condition: IndexCondition): Conditions {
    const guard = condition.isOfAssociation === true ? undefined : this.#rights.guardOf(type, condition.property);
    if (guard === undefined) return [condition];
    const readable = this.ofRule(guard);
    return isMetWithoutValue(this.#declarations, type, condition)
      ? anyOf([[condition], not(readable)])
      : [condition, ...readable];
  }

  /** Replaces each condition about other entities, the innermost first. */
  #mapped(where: Conditions, replace: (condition: AssociatedCondition) => Conditions): Conditions {
    const mapped = (inner: Conditions): Conditions => this.#mapped(inner, replace);
    return where.flatMap((condition): Conditions => {
      if (condition.kind === 'any') return anyOf(condition.of.map(mapped));
      if (condition.kind === 'not') return not(mapped(condition.where));
      return condition.kind === 'associated' ? replace({ ...condition, where: mapped(condition.where) }) : [condition];
    });
  }
}
