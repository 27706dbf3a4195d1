import { typesIn, type Declarations } from '../declarations.ts';
import type { DeletionScope } from '../deletion/doomed.ts';
import { remainingView } from '../deletion/remaining-graph.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import { clientParameter } from '../query/id-parameters.ts';
import type { Conditions } from '../query/indexed-query.ts';
import { Scan, some, type ScannedGraph, type Truth } from '../query/scan.ts';
import { isOpen, type Clause, type Rule } from '../rules/access-rules.ts';
import { callersOf, type MetCallers } from '../rules/callers.ts';
import { variantsOf } from '../rules/compiled-rules.ts';
import { isNever, never } from '../rules/logic.ts';
import { inParts, rightsOf } from '../rules/read-rights.ts';
import { holdsUnread, ListRestrictions, wholeList, type ListHistory, type Place } from '../rules/restricted-list.ts';
import type { RuleConditions } from '../rules/rule-conditions.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import { CheckedGraph, type Budget } from './checked-graph.ts';
import { GraphDraft } from './graph-draft.ts';
import type { EdgeName } from './graph-overlay.ts';
import { Refusal } from './refusal.ts';

/** As many look-ups as a query may make. */
const budgetOfRules: Budget = {
  readsMax: 100_000,
  exceeded: (need) =>
    new Refusal('LIMIT_EXCEEDED', `checking the rules of this mutation needs ${need}: change less at once`),
};

/** The draft as rules see it: large deletions count as ended. */
export function graphForRules(scope: DeletionScope, budget = budgetOfRules): CheckedGraph {
  return new CheckedGraph(remainingView(scope), scope.draft.declarations, budget, scope.draft);
}

/** The same without the effects of the draft. */
export function formerGraphForRules({ draft, progress }: DeletionScope, budget = budgetOfRules): CheckedGraph {
  const { declarations, index, isDeleting, now } = draft;
  const before = new GraphDraft({ view: draft.viewBefore(), declarations, index, isDeleting, now });
  return new CheckedGraph(remainingView({ draft: before, progress }), declarations, budget, draft);
}

/** Decides rules at the leader, for one client and one state of the graph. */
export class RuleCheck {
  /** The entity of the client; null: it has none. */
  readonly subject: EntityId | null;
  readonly #graph: CheckedGraph;
  readonly #conditions: RuleConditions;
  /** Decides compiled rules, in which the client is a parameter. */
  readonly #scan: Scan;
  /** The operations of a command often name the same entity. */
  readonly #decided = new Map<Rule, { readonly where: Conditions; readonly truths: Map<EntityId, Truth> }>();

  /** `actor`: the subject of the client's token. `before`: the check of the graph before the command. Throws KeysMissing. */
  constructor(graph: CheckedGraph, actor: string | null, before?: RuleCheck) {
    const property = graph.declarations.rules?.subject;
    this.subject = (property && subjectEntity(graph, property, actor)) ?? null;
    this.#graph = graph;
    this.#conditions = graph.rulesFor(this.subject, before && this.#callersAfter(before));
    this.#scan = this.scanOf(graph);
    graph.needAll();
  }

  get conditions(): RuleConditions {
    return this.#conditions;
  }

  /** Decides compiled rules for this client in any graph. */
  scanOf(graph: ScannedGraph): Scan {
    const parameters = new Map([[clientParameter, this.subject === null ? [] : [this.subject]]]);
    return new Scan(this.#graph.declarations, graph, { parameters });
  }

  /** The caller counts as it was before the command, so nobody signs up as a moderator by a moderator's right. Denials hold for a new person at once. */
  #callersAfter(before: RuleCheck): MetCallers {
    if (before.subject !== null) return before.#conditions.callers;
    const denials = callersOf(this.#graph.declarations).flatMap(({ key, isOfDenial }) => (isOfDenial ? key : []));
    return new Set(denials).intersection(this.#graph.rulesFor(this.subject).callers);
  }

  allowsAction(rule: Rule): boolean {
    return isOpen(rule) || !isNever(this.compiled(rule));
  }

  /** A command names few entities, so denials are followed from these, and not from the client. */
  compiled(rule: Rule): Conditions {
    const { situation } = this.#conditions;
    return variantsOf(this.#graph.declarations, rule).variantFor(situation, () => null).where;
  }

  allows(rule: Rule, id: EntityId): Truth {
    if (isOpen(rule)) return true;
    const decided = this.#decided.get(rule) ?? {
      where: this.compiled(rule),
      truths: new Map<EntityId, Truth>(),
    };
    this.#decided.set(rule, decided);
    const { where, truths } = decided;
    if (!truths.has(id)) truths.set(id, this.#scan.holdsFor(id, where));
    return truths.get(id);
  }

  /** Met by the entries of a list that the client may read. It must be allowed to read the owner. The result means nothing if values are missing. */
  ofEntries(owner: EntityId, type: AssociationType): Conditions {
    return this.#partsOfEntries(owner, type, (rule) => this.#conditions.ofRule(rule)).flat();
  }

  /** Whether one entry meets `ofEntries`. It is decided by the compiled rules. */
  seesEntry({ from, type, to }: EdgeName): boolean {
    const parts = this.#partsOfEntries(from, type, (rule) => this.compiled(rule));
    // An association without an inverse outlives its end.
    return parts.every(
      (where) => where.length === 0 || (this.#graph.entity(to) !== null && this.#scan.holdsFor(to, where)),
    );
  }

  #partsOfEntries(owner: EntityId, type: AssociationType, ofRule: (rule: Rule) => Conditions): readonly Conditions[] {
    const { declarations } = this.#graph;
    const list = wholeList(rightsOf(declarations), owner, type);
    const asking = new ListRestrictions(declarations, historyOf(declarations)).of(list);
    const holds = (rule: Rule, at: Place): boolean =>
      typeof at === 'number' ? this.allows(rule, at) === true : holdsUnread(this.compiled(rule), at);
    let step = asking.next([]);
    while (step.done !== true) step = asking.next(step.value.at.map(holds.bind(null, step.value.rule)));
    if (step.value === null) return [never];
    const { ofEdges, ofEntries } = step.value;
    const own = ofEntries ?? (typesIn(list.type).length === 1 ? rightsOf(declarations).ruleOf(list.type) : null);
    return [ofRule(ofEdges), own === null ? this.#conditions.ofTypes(list.type) : ofRule(own)];
  }

  /** All conditions that `allowsEdge` may decide, each with its end. */
  askedOfEnds(rule: Rule, from: EntityId, to: EntityId): readonly (readonly [EntityId, Conditions])[] {
    const { grants, denials } = rule;
    return [...(grants ?? []), ...denials].flatMap((clause) => [
      [from, this.compiled(grantedBy(inParts(clause).from))] as const,
      [to, this.compiled(grantedBy(inParts(clause).to))] as const,
    ]);
  }

  /** `from`: the end of the association that states the rule. The association need not exist. */
  allowsEdge(rule: Rule, from: EntityId, to: EntityId, scan: Pick<Scan, 'holdsFor'> = this.#scan): Truth {
    const { grants, denials } = rule;
    const holdsAt = (id: EntityId, part: Clause): Truth => scan.holdsFor(id, this.compiled(grantedBy(part)));
    const holds = (clause: Clause): Truth => holdsAt(from, inParts(clause).from) && holdsAt(to, inParts(clause).to);
    const [isGranted, isDenied] = [grants === null || some(grants, holds), some(denials, holds)];
    return isDenied === undefined ? undefined : !isDenied && isGranted;
  }
}

/** A rule that holds where the clause does. It is always the same object, so it is compiled once. */
const grantedBy = oncePer((clause: Clause): Rule => ({ grants: [clause], denials: [] }));

/** The leader's declarations say what earlier schemas have left. They do not tell whether the owners of a list had another type. */
function historyOf({ associations }: Declarations): ListHistory {
  const leadsBack = (type: AssociationType): boolean => {
    const forth = associations.get(type);
    const back = associations.get(forth?.inverse ?? '');
    return forth?.formerInverses === undefined && back !== undefined && back.wasList !== true;
  };
  return { leadsBack, hasDeclaredOwners: () => false };
}
