/**
 * Finds the changes by which a stranger gets to do something. A stranger has no association, and only the default values.
 *
 * The search goes backwards. To read a post, the client must be a member of its club. No stranger is, so an earlier change must have added that
 * edge. Its rule asks that the club is open. That fact is not about the client, so it remains as a condition of the plan.
 */
import { declaredInverse } from '#server/graph/declarations.ts';
import { noRule } from '#server/graph/rules/access-rules.ts';
import { anyChange, ruleOfAction } from '#server/graph/rules/actions.ts';
import { leadsToClient } from '#server/graph/rules/client-conditions.ts';
import { beforeChange, creating, linking, setting, type Change } from './changes.ts';
import { allows, ofEntity, type Demand, type Part } from './demands.ts';
import type { Search, Way } from './search.ts';
import { breaksCombination, fits, isClient, type Edge, type SymbolicEntity, type Value } from './symbolic-graph.ts';

/** Something to do with other people's data. */
export interface Goal extends Pick<Change, 'start' | 'demands' | 'named'> {
  /** What belongs to others: it exists from the beginning, and is not the client. */
  readonly foreign: readonly (SymbolicEntity | Edge)[];
  /** Set if the goal creates an entity or an association. The plan then omits the conditions for reading its ends. */
  readonly isAdding?: boolean;
}

export interface Step {
  readonly change: Change;
  readonly way: Way;
  /** What others add to the new entity afterwards, such as the key of a booking. The last edge leads to that entity. */
  readonly supplied: readonly Edge[];
}

export interface Plan {
  /** The changes before the goal, in their order. */
  readonly steps: readonly Step[];
  /** The way in which the goal is then allowed. */
  readonly last: Way;
  /** The graph before the first change. */
  readonly first: Way;
  /** Its facts that are conditions of the plan. */
  readonly values: readonly Value[];
  readonly edges: readonly Edge[];
  readonly obstacles: readonly Part[];
}

/** The end of a plan, and the graph that it needs. */
interface Remainder {
  readonly goal: Goal;
  readonly graph: Way;
  readonly steps: readonly Step[];
  /** For each step, and last for the goal. */
  readonly checks: readonly { readonly way: Way; readonly demands: readonly Demand[] }[];
}

/** The plans with exactly this many changes before the goal. */
export function* plansFor(search: Search, goal: Goal, changes: number): Generator<Plan> {
  const demands = withReading(goal);
  for (const way of allowed(search, { goal, start: goal.start, demands, changes }))
    yield* completed(search, { goal, graph: earlier(way), steps: [], checks: [{ way, demands }] }, changes);
}

function* completed(search: Search, remainder: Remainder, changes: number): Generator<Plan> {
  if (changes === 0) return yield planOf(remainder);
  const { goal, graph, steps, checks } = remainder;
  for (const { change, supplied } of stepsTo(remainder)) {
    // People may pass through several values of a property, but need not add the same thing twice.
    if (
      change.act !== 'set' &&
      steps.some((step) => step.change.place === change.place && step.change.act === change.act)
    )
      continue;
    const demands = [...withReading(change), ofAnyChange(graph)];
    for (const way of allowed(search, { goal, start: change.start, demands, changes: changes - 1 })) {
      // What this change needs is still there later, where a denial may count it.
      const added = way.edges.filter((edge) => !graph.edges.includes(edge) && edge !== way.only.before);
      const later = checks.map((check) => ({
        ...check,
        way: { ...check.way, aliases: way.aliases, edges: [...check.way.edges, ...added] },
      }));
      if (!later.every((check) => check.demands.every((demand) => allows(check.way, demand)))) continue;
      // What others supply is theirs only if the entry is at something of theirs, as a booking is at a room.
      const parents = way.edges.flatMap(({ from, to }) =>
        supplied.length > 0 && from === way.only.after && to.type !== way.client.type ? to : [],
      );
      const longer = {
        goal: { ...goal, foreign: [...goal.foreign, ...parents] },
        graph: earlier(way),
        steps: [{ change, way, supplied }, ...steps],
        checks: [{ way, demands }, ...later],
      };
      yield* completed(search, longer, changes - 1);
    }
  }
}

interface Question extends Pick<Change, 'start' | 'demands'> {
  readonly goal: Goal;
  /** How many changes may come before. */
  readonly changes: number;
}

function allowed(search: Search, { goal, start, demands, changes }: Question): IteratorObject<Way> {
  const isIdle = (way: Way): boolean =>
    goal.foreign.some((each) => !('to' in each) && isClient(way, each)) ||
    foundedWith(way).some((entry) => goal.foreign.includes(entry) || entriesOf(way, entry).length > 0) ||
    tiesIn(earlier(way)) > changes;
  return search.passing(start, demands, isIdle).flatMap((way) => {
    if (breaksCombination(way, 'before') || breaksCombination(way, 'after')) return [];
    const { after } = way.only;
    if (after === undefined || 'to' in after) return [way];
    if (!foundedWith(way).every((entry) => isOwnEntry(way, entry))) return [];
    // The rule may have asked for values and associations of the new entity, which need rights of their own.
    const further = founding(way, after).demands.filter((demand) => !allows(way, demand));
    return search.passing(way, further, isIdle).take(1);
  });
}

function withReading({ start, demands, named }: Pick<Change, 'start' | 'demands' | 'named'>): readonly Demand[] {
  return [...demands, ...named.map((entity) => ofEntity(start, 'read', entity))];
}

/** The denials at `Mutation` hold for every change. */
export function ofAnyChange({ declarations: { rules }, client }: Way): Demand {
  return { rule: rules ? ruleOfAction(rules, anyChange) : noRule, right: 'write', at: client, time: 'before' };
}

function* stepsTo(remainder: Remainder): Generator<Omit<Step, 'way'>> {
  for (const change of changesTo(remainder.graph, remainder.goal)) yield { change, supplied: [] };
  yield* suppliedCreations(remainder);
}

/**
 * The goal may belong to an entry of the client, and ask for a value of it, as a key does of a confirmed booking.
 * It cannot be older than the entry, so others add it after the client has created that.
 */
function* suppliedCreations({ goal, graph, checks }: Remainder): Generator<Omit<Step, 'way'>> {
  const reasons = checks.at(-1)?.way.reasons ?? [];
  const entries = new Set<SymbolicEntity>();
  for (const { demand, trail, value } of reasons) {
    const entry = value?.entity;
    if (entry === undefined || entries.has(entry) || entry.type === graph.client.type) continue;
    const dependents = trail.slice(0, -1);
    const isOwn = reasons.some((each) => each.demand === demand && !each.value && each.trail.includes(entry));
    if (!isOwn || !goal.foreign.includes(demand.at) || goal.foreign.includes(entry)) continue;
    const supplied = dependents.flatMap(
      (from, nth) =>
        graph.edges.find((edge) => edge.from === from && edge.to === trail[nth + 1] && edge.association.single) ?? [],
    );
    const edges = graph.edges.filter(({ from, to }) => !dependents.includes(from) && !dependents.includes(to));
    if (
      supplied.length === 0 ||
      supplied.length < dependents.length ||
      edges.length + supplied.length < graph.edges.length
    )
      continue;
    entries.add(entry);
    yield { change: founding({ ...graph, edges }, entry), supplied };
  }
}

/** Each change that brings about one fact of a graph. */
function* changesTo(graph: Way, { foreign }: Goal): Generator<Change> {
  for (const entity of new Set(graph.edges.flatMap(({ from, to }) => [from, to])))
    if (entity.type !== graph.client.type && !foreign.includes(entity)) yield founding(graph, entity);
  for (const edge of graph.edges) if (!foreign.includes(edge)) yield* linking(graph, 'add', edge);
  for (const value of graph.values) yield* setting(graph, value);
}

/** Creates an entity, in one batch with the client's entries in it, such as a group with its first membership. */
function founding(graph: Way, entity: SymbolicEntity): Change {
  const entries = entriesOf(graph, entity);
  const theirs = graph.edges.filter(({ from, to }) => entries.includes(from) || entries.includes(to));
  const change = creating({ ...graph, edges: graph.edges.filter((edge) => !theirs.includes(edge)) }, entity);
  return { ...change, start: { ...change.start, edges: [...change.start.edges, ...theirs] } };
}

/** Whether an entry leads to the client, who may create it. */
function isOwnEntry(way: Way, entry: SymbolicEntity): boolean {
  const { start, demands } = creating(way, entry);
  return (
    way.edges.some(({ from, to }) => from === entry && isClient(way, to)) &&
    demands.every((demand) => allows(start, { ...demand, time: 'after' }))
  );
}

function entriesOf({ declarations, edges }: Way, entity: SymbolicEntity): readonly SymbolicEntity[] {
  const entryAt = ({ from, association, to }: Edge): SymbolicEntity | undefined => {
    if (to === entity) return association.single ? from : undefined;
    return from === entity && !association.single && declaredInverse(declarations, association)?.single
      ? to
      : undefined;
  };
  return edges.map(entryAt).filter((entry) => entry !== undefined);
}

/** The entries that are created together with a new entity. */
export function foundedWith(way: Way): readonly SymbolicEntity[] {
  const { after } = way.only;
  return after === undefined || 'to' in after
    ? []
    : entriesOf(way, after).filter(({ type }) => type !== way.client.type);
}

function earlier(way: Way): Way {
  return beforeChange(way, foundedWith(way));
}

/** At least how many changes it takes until a stranger is the client of this graph. An entry may be created with its group. */
function tiesIn(graph: Way): number {
  const tied = graph.edges.flatMap(({ from, to }) => (isClient(graph, to) ? from : isClient(graph, from) ? to : []));
  const groups = tied.filter(
    (entity) => !tied.some((other) => other !== entity && entriesOf(graph, other).includes(entity)),
  );
  const values = graph.values.filter((value) => isClient(graph, value.entity) && !fits(value, null));
  return (
    Math.max(new Set(groups).size, Math.min(1, tied.length)) + new Set(values.map(({ property }) => property)).size
  );
}

function planOf({ goal, graph, steps, checks }: Remainder): Plan {
  const ways = checks.map(({ way }) => way);
  const last = ways.at(-1) ?? graph;
  // A value is a condition if a rule has asked for it. The others only say that a step changes something.
  const asked = ways.flatMap((way) =>
    way.reasons.flatMap(({ demand, value }) =>
      value && !(goal.isAdding && way === last && demand.right === 'read') ? value : [],
    ),
  );
  const values = graph.values.filter(
    (value) =>
      !isClient(graph, value.entity) &&
      asked.some(
        ({ entity, condition, isMet }) =>
          entity === value.entity && condition === value.condition && isMet === value.isMet,
      ),
  );
  const isOnlyAskedFor = (edge: Edge): boolean =>
    !edge.association.required &&
    !goal.foreign.includes(edge.to) &&
    !ways.some(({ only }) => only.before === edge) &&
    !graph.values.some(({ entity }) => entity === edge.to) &&
    !graph.edges.some(({ from }) => from === edge.to);
  const obstacles = ways
    .flatMap((way) => way.obstacles)
    .filter(
      ({ entity, where }) =>
        !where.some(leadsToClient) && !isClient(graph, entity) && !ways.some(({ only }) => only.after === entity),
    );
  return { steps, last, first: graph, values, edges: graph.edges.filter(isOnlyAskedFor), obstacles };
}
