/**
 * The graph as a function reads it with the rights of its caller. Hidden entities and associations do not exist, as in a
 * query (`server/gateway/rules/visible-graph.ts`). It caches its decisions, so each state of the draft needs a new one.
 */
import { bound } from '../bound.ts';
import type { ListPrefix } from '../cache-key.ts';
import type { PropertyDeclaration } from '../declarations.ts';
import type { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Association, Entity } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { comparePositions } from '../opaque-text.ts';
import type { Conditions, IndexedList } from '../query/indexed-query.ts';
import { Ready } from '../ready.ts';
import { noRule, type Rule } from '../rules/access-rules.ts';
import { anyChange, ruleOfAction } from '../rules/actions.ts';
import { firstVisible } from '../rules/first-visible.ts';
import { isNever, namedIds, never } from '../rules/logic.ts';
import { rightsOf, type ReadRights } from '../rules/read-rights.ts';
import { readEach } from './graph-view.ts';
import { Refusal } from './refusal.ts';
import { graphForRules, RuleCheck } from './rule-check.ts';
import type { CheckedGraph } from './checked-graph.ts';

/** How many entries of a list one read may check. That takes a small part of a function's time. */
export const checkedMax = 2_000;
/** If hidden entries leave too few, so many more are checked at least. Each further read may need the database. */
const furtherMin = bound(32, { small: 1 });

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
    return this.#rights.isOpen(type) || this.#decide((check) => check.allows(this.#rights.ruleOf(type), id) === true);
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
    return edge && (this.#meeting([edge], this.#ofEntries(from, type))[0] ?? null);
  }

  count(from: EntityId, type: AssociationType): number {
    const where = this.#ofEntries(from, type);
    return where.length === 0
      ? this.#whole.count(from, type)
      : this.#first({ from, type, where }, Infinity).edges.length;
  }

  /** At least the newest `length` visible edges, or all. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix {
    const where = this.#ofEntries(from, type);
    if (where.length === 0) return this.#whole.list(from, type, length);
    if (!this.#whole.draft.declarations.associations.get(type)?.single)
      return this.#first({ from, type, where }, length);
    // If it was a list before, only its newest entry counts.
    return { edges: this.#meeting(this.#whole.list(from, type, 1).edges.slice(0, 1), where), complete: true };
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
    const { isFromOpen, hasOpenEntries } = this.#rights.listOf(type);
    if (!isFromOpen) {
      const owner = this.#whole.draft.entity(from);
      if (owner === null || !this.sees(owner)) return never;
    }
    return hasOpenEntries ? [] : this.#decide((check) => check.ofEntries(from, type));
  }

  #first(
    { from, type, where }: Pick<Association, 'from' | 'type'> & { readonly where: Conditions },
    length: number,
  ): ListPrefix {
    const named = isNever(where) ? [] : namedIds(where);
    if (named !== null) {
      const edges = readEach(named, (to) => this.#whole.association(from, type, to) ?? []).flat();
      return { edges: this.#meeting(edges, where).toSorted(comparePositions), complete: true };
    }
    const head = newestMatches(this.#whole, { from, association: type }, length, (edges) =>
      this.#meeting(edges, where),
    );
    if (head !== null) return head;
    throw new Refusal(
      'LIMIT_EXCEEDED',
      `the rules would have to be checked for more than ${checkedMax} entries of a list`,
    );
  }

  #meeting(edges: readonly Association[], where: Conditions): readonly Association[] {
    if (where.length === 0) return edges;
    return this.#decide((_, graph) =>
      // An association without an inverse outlives its end.
      readEach(edges, (edge) =>
        graph.entity(edge.to) !== null && graph.scan.holdsFor(edge.to, where) ? edge : [],
      ).flat(),
    );
  }

  /** Returns the result only if no value was missing for it. */
  #decide<Result>(decide: (check: RuleCheck, graph: CheckedGraph) => Result): Result {
    const graph = this.#checking?.graph ?? graphForRules(this.#whole);
    const check = this.#checking?.check ?? new RuleCheck(graph, this.#actor);
    // A check that has missed values would report them again at each read.
    this.#checking = null;
    const result = decide(check, graph);
    graph.needAll();
    this.#checking = { graph, check };
    return result;
  }
}

/** At least the newest `length` entries that `matches` keeps, or all of them. Null: too many entries would have to be checked. */
export function newestMatches(
  whole: RemainingGraph,
  { from, association }: IndexedList,
  length: number,
  matches: (edges: readonly Association[]) => readonly Association[],
): ListPrefix | null {
  const { value } = firstVisible<Association, never>(Math.min(length, checkedMax), {
    read: (wanted) => {
      // One more shows whether the list ends there.
      const { edges } = whole.list(from, association, wanted + 1);
      return new Ready({ items: edges, isAll: edges.length <= wanted });
    },
    visible: (edges) => new Ready(matches(edges)),
    lengthMax: checkedMax,
    furtherMin,
  }).next();
  return value.isAll || value.items.length >= length ? { edges: value.items, complete: value.isAll } : null;
}
