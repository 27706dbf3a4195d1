/**
 * The graph as a function reads it with the rights of its caller. Hidden entities and associations do not exist, as in a
 * query (`server/gateway/rules/visible-graph.ts`). It caches its decisions, so each state of the draft needs a new one.
 */
import type { PropertyDeclaration } from '../declarations.ts';
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Association, Entity } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { Conditions, IndexedList } from '../query/indexed-query.ts';
import { noRule, type Rule } from '../rules/access-rules.ts';
import { anyChange, ruleOfAction } from '../rules/actions.ts';
import { isNever, never } from '../rules/logic.ts';
import { rightsOf, type ReadRights } from '../rules/read-rights.ts';
import { graphForRules, RuleCheck } from './rule-check.ts';
import type { CheckedGraph } from './checked-graph.ts';

/** Every read throws KeysMissing if it lacks a value. */
export class CallerGraph {
  readonly #whole: RemainingGraph;
  readonly #actor: string | null;
  readonly #rights: ReadRights;
  #checking: { readonly graph: CheckedGraph; readonly check: RuleCheck } | null = null;

  constructor(whole: RemainingGraph, actor: string | null) {
    this.#whole = whole;
    this.#actor = actor;
    this.#rights = rightsOf(whole.draft.declarations);
  }

  sees({ id, type }: Pick<Entity, 'id' | 'type'>): boolean {
    return this.#rights.isOpen(type) || this.meets(this.#rights.ruleOf(type), id);
  }

  /** Whether the rule gives the caller its right at an entity, visible or not. */
  meets(rule: Rule, id: EntityId): boolean {
    return this.#decide((check) => check.allows(rule, id) === true);
  }

  /** The properties of a visible entity that the caller may not read. */
  hiddenOf({ id, type }: Pick<Entity, 'id' | 'type'>): readonly PropertyDeclaration[] {
    const guarded = this.#rights.guardedOf(type);
    if (guarded === undefined) return [];
    return this.#decide((check) => guarded.flatMap(({ property, rule }) => (check.allows(rule, id) ? [] : property)));
  }

  /** Whether the caller may update a visible entity. Whether it may give it certain values is a question for `CommandAuthorization`. */
  mayUpdate({ id, type }: Pick<Entity, 'id' | 'type'>): boolean {
    const { rules } = this.#whole.draft.declarations;
    if (rules === undefined) return true;
    return this.#decide(
      (check) =>
        (check.subject !== null || rules.subject === null) &&
        check.allowsAction(ruleOfAction(rules, anyChange)) &&
        check.allows(rules.types.get(type)?.update ?? noRule, id) === true,
    );
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null {
    const edge = this.#whole.association(from, type, to);
    return edge !== null && this.#seesEdge(edge) ? edge : null;
  }

  /** Whether the rules leave nothing to decide for the entries of a list. Otherwise `SelectedList` reads it. */
  seesAllOf(from: EntityId, type: AssociationType): boolean {
    return this.#ofEntries(from, type).length === 0;
  }

  /** The end of a single association, unless it is hidden. If it was a list before, only its newest entry counts. */
  singleEnd(from: EntityId, type: AssociationType): readonly EntityId[] {
    const [edge] = this.#whole.list(from, type, 1).edges;
    return edge !== undefined && this.#seesEdge(edge) ? [edge.to] : [];
  }

  /** Met by the visible entries that meet the conditions in the graph that the caller sees. `guards`: the rules of the properties that are asked about. */
  withRules({ from, association }: IndexedList, where: Conditions, guards: readonly Rule[]): Conditions {
    const ofEntries = this.#ofEntries(from, association);
    if (isNever(ofEntries)) return never;
    // The rules come first, so that the work for an entry does not depend on its hidden values.
    return this.#decide(({ conditions }) => [
      ...ofEntries,
      ...guards.flatMap((guard) => conditions.ofRule(guard)),
      ...conditions.asSeen(where),
    ]);
  }

  /** Met by the entries of a list that the caller may read. */
  #ofEntries(from: EntityId, type: AssociationType): Conditions {
    if (!this.#seesOwner(from, type)) return never;
    return this.#rights.listOf(type).hasOpenEntries ? [] : this.#decide((check) => check.ofEntries(from, type));
  }

  #seesEdge(edge: Association): boolean {
    if (!this.#seesOwner(edge.from, edge.type)) return false;
    return this.#rights.listOf(edge.type).hasOpenEntries || this.#decide((check) => check.seesEntry(edge));
  }

  #seesOwner(from: EntityId, type: AssociationType): boolean {
    if (this.#rights.listOf(type).isFromOpen) return true;
    const owner = this.#whole.draft.entity(from);
    return owner !== null && this.sees(owner);
  }

  /** Returns the result only if no value was missing for it. */
  #decide<Result>(decide: (check: RuleCheck) => Result): Result {
    const graph = this.#checking?.graph ?? graphForRules(this.#whole);
    const check = this.#checking?.check ?? new RuleCheck(graph, this.#actor);
    // A check that has missed values would report them again at each read.
    this.#checking = null;
    const result = decide(check);
    graph.needAll();
    this.#checking = { graph, check };
    return result;
  }
}
