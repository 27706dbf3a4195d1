import type { EntityId } from '../identifiers.ts';
import { some, type Truth } from '../query/scan.ts';
import { isOpen, type Clause, type Rule } from '../rules/access-rules.ts';
import { callersOf, type MetCallers } from '../rules/callers.ts';
import { inParts } from '../rules/read-rights.ts';
import type { RuleConditions } from '../rules/rule-conditions.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import type { CheckedGraph } from './checked-graph.ts';

/** Decides rules at the leader, for one client and one state of the graph. */
export class RuleCheck {
  /** The entity of the client; null: it has none. */
  readonly subject: EntityId | null;
  readonly #graph: CheckedGraph;
  readonly #conditions: RuleConditions;
  /** The operations of a command often name the same entity. */
  readonly #decided = new Map<Rule, Map<EntityId, Truth>>();

  /** `actor`: the subject of the client's token. `before`: the check of the graph before the command. Throws KeysMissing. */
  constructor(graph: CheckedGraph, actor: string | null, before?: RuleCheck) {
    const property = graph.declarations.rules?.subject;
    this.subject = (property && subjectEntity(graph, property, actor)) ?? null;
    this.#graph = graph;
    this.#conditions = graph.rulesFor(this.subject, before && this.#callersAfter(before));
    graph.needAll();
  }

  /** The caller counts as it was before the command, so nobody signs up as a moderator by a moderator's right. Denials hold for a new person at once. */
  #callersAfter(before: RuleCheck): MetCallers {
    if (before.subject !== null) return before.#conditions.callers;
    const denials = callersOf(this.#graph.declarations).flatMap(({ key, isOfDenial }) => (isOfDenial ? key : []));
    return new Set(denials).intersection(this.#graph.rulesFor(this.subject).callers);
  }

  allowsAction(rule: Rule): boolean {
    return isOpen(rule) || this.#conditions.allowsSomewhere(rule);
  }

  allows(rule: Rule, id: EntityId): Truth {
    if (isOpen(rule)) return true;
    const decided = this.#decided.get(rule) ?? new Map<EntityId, Truth>();
    this.#decided.set(rule, decided);
    if (!decided.has(id)) decided.set(id, this.#graph.scan.holdsFor(id, this.#conditions.ofRule(rule)));
    return decided.get(id);
  }

  /** `from`: the end of the association that states the rule. The association need not exist. */
  allowsEdge(rule: Rule, from: EntityId, to: EntityId): Truth {
    const { grants, denials } = this.#conditions.inForce(rule);
    const holdsAt = (id: EntityId, part: Clause): Truth =>
      this.#graph.scan.holdsFor(id, this.#conditions.ofClause(part));
    const holds = (clause: Clause): Truth => holdsAt(from, inParts(clause).from) && holdsAt(to, inParts(clause).to);
    const [isGranted, isDenied] = [grants === null || some(grants, holds), some(denials, holds)];
    return isDenied === undefined ? undefined : !isDenied && isGranted;
  }
}
