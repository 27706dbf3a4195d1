/**
 * A change cannot give the right to make it. Say the editors of a project may appoint editors. After a stranger has
 * created their own `Editor`, that rule holds: `project.editors.person` leads to them, through the new entity.
 *
 * So a right must also be founded. Its walk starts at the entity as it is afterwards, and goes through new entities.
 * From the first entity that existed before the command, here the project, it sees only the changes that are already
 * accepted. Changes are accepted in rounds, so their order does not matter, and a circle of them is never accepted.
 * The graph before the command founds a right too, so that an editor can replace their own `Editor`.
 */
import { isOneOf } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { effectsPerCommandMax } from '../limits.ts';
import { oncePer } from '../once-per.ts';
import { isAboutEdge, type AssociatedCondition, type Condition, type Conditions } from '../query/indexed-query.ts';
import type { Scan, ScannedGraph } from '../query/scan.ts';
import type { Rule } from '../rules/access-rules.ts';
import { leafConditions, not } from '../rules/logic.ts';
import type { DeletionScope } from '../deletion/doomed.ts';
import { SearchResults } from './checked-graph.ts';
import type { GraphDraft } from './graph-draft.ts';
import { bothDirections, GraphWithout, PendingChanges, type Change, type PendingEdge } from './pending-changes.ts';
import { Refusal } from './refusal.ts';
import { formerGraphForRules, graphForRules, type RuleCheck } from './rule-check.ts';

/** How often the changes of one command are checked. Each change that needs another one first takes two passes. */
const passesMax = 100;

/** A right that a change needs, and that holds in the graph after the command. */
export interface Claim {
  readonly change: Change;
  readonly rule: Rule;
  readonly from: EntityId;
  /** The other end, if the rule is that of an association. */
  readonly to?: EntityId;
}

interface EvaluatedCommand {
  readonly scope: DeletionScope;
  /** On the graph after the command. */
  readonly check: RuleCheck;
  /** The changed entities, as they were before it. */
  readonly changed: ReadonlyMap<EntityId, Entity>;
  readonly edges: readonly PendingEdge[];
}

/** The claims that keep changes from being accepted. Throws KeysMissing, and Refusal at a limit. */
export function unfoundedOf<Each extends Claim>(claims: readonly Each[], command: EvaluatedCommand): readonly Each[] {
  const { scope, check, changed } = command;
  const { draft } = scope;
  const reaches = reachesOf(claims, command);
  if (reaches.length === 0) return [];
  const edges = command.edges.flatMap((edge) => bothDirections(draft, edge));
  if (!reachesChange(reaches, edges, command)) return [];
  const pending = new PendingChanges(draft, changed, edges);
  const [before, after] = [formerGraphForRules(scope), graphForRules(scope)];
  const stateOf = (graph: ScannedGraph): State => ({ graph, scan: check.scanOf(graph) });
  return leftAfterRounds(claims, (candidates, { waiting, dropped }) => {
    const proposed = stateOf(new GraphWithout(after, pending, dropped));
    const failingIn = (graph: ScannedGraph, asked: readonly Each[]): readonly Each[] => {
      const walk = new Walk({ draft, check, pending, proposed, accepted: stateOf(graph) });
      const failing = asked.filter((claim) => !walk.founds(claim));
      for (const read of [before, after]) read.needAll();
      return failing;
    };
    const left = failingIn(before, candidates);
    return left.length === 0 ? left : failingIn(new GraphWithout(after, pending, waiting), left);
  });
}

interface Pass {
  /** The changes that no earlier round has accepted. */
  readonly waiting: ReadonlySet<Change>;
  /** Those of them that have failed in this round. */
  readonly dropped: ReadonlySet<Change>;
}

/** Returns the claims that have failed first in a round that accepted nothing. */
function leftAfterRounds<Each extends Claim>(
  claims: readonly Each[],
  failingOf: (candidates: readonly Each[], pass: Pass) => readonly Each[],
): readonly Each[] {
  let passes = 0;
  for (let waiting = changesOf(claims); waiting.size > 0;) {
    const dropped = new Set<Change>();
    const pass = (): readonly Each[] => {
      if (++passes > passesMax) throw tooManyPasses();
      const candidates = claims.filter(({ change }) => waiting.has(change) && !dropped.has(change));
      return failingOf(candidates, { waiting, dropped });
    };
    const first = pass();
    // A walk may have gone through a change that has failed. So the others are checked again without it.
    for (let failing = first; failing.length > 0; failing = pass()) {
      for (const { change } of failing) dropped.add(change);
      if (dropped.size === waiting.size) return first;
    }
    waiting = dropped;
  }
  return [];
}

function changesOf(claims: readonly Claim[]): ReadonlySet<Change> {
  return new Set(claims.map(({ change }) => change));
}

function tooManyPasses(): Refusal {
  return new Refusal(
    'LIMIT_EXCEEDED',
    `more than ${passesMax / 2} changes of this mutation each need the one before for their right: change less at once`,
  );
}

/** What the claims may read in the graph of accepted changes. */
function reachesOf(claims: readonly Claim[], { check, scope }: EvaluatedCommand): readonly Reach[] {
  const reaches = new Set<Reach>();
  for (const { rule, from, to } of claims) {
    if (to === undefined) reaches.add(reachOf(check.compiled(rule)));
    else
      for (const [id, where] of check.askedOfEnds(rule, from, to))
        reaches.add(scope.draft.isNew(id) ? reachOf(where) : withReads(noReach(), where, scope.draft.entity(id)?.type));
  }
  return [...reaches].filter(({ associations, types }) => associations.size + types.size > 0);
}

/** What conditions read of other entities than the one at which they start. */
interface Reach {
  readonly associations: Set<AssociationType>;
  /** The types whose properties they read. */
  readonly types: Set<string>;
}

const noReach = (): Reach => ({ associations: new Set(), types: new Set() });

const reachOf = oncePer((where: Conditions): Reach => {
  const reach = noReach();
  for (const each of leafConditions(where)) if (each.kind === 'associated') withReads(reach, each.where, each.type);
  return reach;
});

function withReads(reach: Reach, where: Conditions, type = ''): Reach {
  for (const each of leafConditions(where)) {
    if (each.kind === 'value') reach.types.add(type);
    if (each.kind !== 'associated') continue;
    reach.associations.add(each.association);
    withReads(reach, each.where, each.type);
  }
  return reach;
}

/** Whether a rule reads what the command has changed. Few do: a new task changes `Project.tasks`, which the rule `project.team` does not read. */
function reachesChange(
  reaches: readonly Reach[],
  edges: readonly PendingEdge[],
  { scope, changed }: EvaluatedCommand,
): boolean {
  const lists = new Set(edges.filter(({ from }) => !scope.draft.isNew(from)).map(({ type }) => type));
  const changedTypes = [...new Set([...changed.values()].map(({ type }) => type))];
  return reaches.some(
    ({ associations, types }) =>
      !associations.isDisjointFrom(lists) ||
      changedTypes.some((type) => types.values().some((all) => isOneOf(all, type))),
  );
}

interface State {
  readonly graph: ScannedGraph;
  readonly scan: Scan;
}

interface WalkOptions {
  readonly draft: GraphDraft;
  readonly check: RuleCheck;
  readonly pending: PendingChanges;
  /** The graph before the command, or that with the changes of earlier rounds. */
  readonly accepted: State;
  /** Also with the changes that may still be accepted in this round. */
  readonly proposed: State;
}

/** The same array for each use, which `Scan` then compiles only once. */
const alone = oncePer((condition: Condition): Conditions => [condition]);

/** Decides claims in one pass. Its results count only if the graph has lacked no value. */
class Walk {
  readonly #options: WalkOptions;
  readonly #searched = new SearchResults();

  constructor(options: WalkOptions) {
    this.#options = options;
  }

  founds({ rule, from, to }: Claim): boolean {
    const { check } = this.#options;
    if (to === undefined) return this.#holdsAfterwards(from, check.compiled(rule), null);
    return (
      check.allowsEdge(rule, from, to, { holdsFor: (id, where) => this.#holdsOnArrival(id, where, null) }) === true
    );
  }

  /** `edge`: the association that has led to the entity. */
  #holdsOnArrival(id: EntityId, where: Conditions, edge: Association | null): boolean {
    const { draft, accepted } = this.#options;
    return draft.isNew(id) ? this.#holdsAfterwards(id, where, edge) : holdsIn(accepted, id, where, edge);
  }

  #holdsAfterwards(id: EntityId, where: Conditions, edge: Association | null): boolean {
    return where.every((condition) => {
      if (condition.kind === 'any') return condition.of.some((each) => this.#holdsAfterwards(id, each, edge));
      if (condition.kind === 'not') return !this.#holdsAfterwards(id, condition.where, edge);
      if (condition.kind === 'associated') return this.#searched.once(condition, id, () => this.#leads(id, condition));
      return holdsIn(this.#options.proposed, id, alone(condition), edge);
    });
  }

  #leads(from: EntityId, condition: AssociatedCondition): boolean {
    const { draft, pending, accepted, proposed } = this.#options;
    const { association, inverse, where, newest } = condition;
    const isMatch = (edge: Association | null | undefined): boolean => {
      // An association without an inverse outlives its end.
      if (!edge || (inverse === null && !proposed.graph.entity(edge.to))) return false;
      return this.#holdsOnArrival(edge.to, where, edge);
    };
    if (newest !== undefined || draft.isNew(from)) {
      const length = newest ?? effectsPerCommandMax;
      return proposed.graph.list(from, association, length)?.edges.slice(0, length).some(isMatch) === true;
    }
    // The list may be long, so `Scan` searches the entries that the command has left as they were.
    const ids = [...pending.inList(from, association).keys()];
    if (ids.some((to) => isMatch(proposed.graph.association(from, association, to)))) return true;
    const others = ids.length === 0 ? condition : { ...condition, where: [...where, ...not([{ kind: 'ids', ids }])] };
    return holdsIn(accepted, from, alone(others), null);
  }
}

function holdsIn({ graph, scan }: State, id: EntityId, where: Conditions, edge: Association | null): boolean {
  const entity = edge !== null && where.some(isAboutEdge) ? graph.entity(id) : null;
  return (entity ? scan.meets({ entity, edge }, where) : scan.holdsFor(id, where)) === true;
}
