/** Finds the smallest graphs in which conditions hold, by adding what they ask for. */
import { declaredAssociation, type Declarations } from '#server/graph/declarations.ts';
import type { AssociatedCondition, Condition, IndexCondition } from '#server/graph/query/indexed-query.ts';
import type { Clause } from '#server/graph/rules/access-rules.ts';
import { isAboutCaller } from '#server/graph/rules/client-conditions.ts';
import { allows, applies, grants, partsOf, type Demand, type Part } from './demands.ts';
import {
  endsOf,
  holds,
  isPossible,
  isSame,
  propertyOf,
  typesAt,
  type SymbolicGraph,
  type SymbolicEntity,
  type Time,
  type Value,
} from './symbolic-graph.ts';

/** A graph, and why the demands allow the client there. */
export interface Way extends SymbolicGraph {
  readonly grants: readonly { readonly demand: Demand; readonly clause: Clause }[];
  readonly reasons: readonly Reason[];
  /** What must not come about, such as a ban. */
  readonly obstacles: readonly Part[];
}

/** A condition has arrived at the client, or has asked for a value. */
export interface Reason {
  readonly demand: Demand;
  /** The entities through which it has gone. */
  readonly trail: readonly SymbolicEntity[];
  readonly value?: Value;
}

interface Place extends Pick<Reason, 'demand' | 'trail'> {
  readonly entity: SymbolicEntity;
  readonly time: Time;
}

interface SearchOptions {
  /** Default: 200,000, and 10,000 more for each type. */
  readonly stepsMax?: number;
  /** A condition also tries the entries that a list already has. The graphs are then smaller, but there are more of them. */
  readonly reusesEntries?: boolean;
}

export class Search {
  /** The graph that has only the client. */
  readonly empty: Way;
  /** The bound of all searches together. An app with a dozen types takes about 6,000 steps. */
  readonly stepsMax: number;
  readonly #reusesEntries: boolean;
  #steps = 0;

  constructor(declarations: Declarations, { stepsMax, reusesEntries = false }: SearchOptions = {}) {
    this.stepsMax = stepsMax ?? 200_000 + 10_000 * declarations.entities.size;
    this.#reusesEntries = reusesEntries;
    const client = { type: declarations.rules?.subject?.type ?? '' };
    const facts = { aliases: [], edges: [], values: [], only: {}, changed: [] };
    this.empty = { declarations, client, ...facts, grants: [], reasons: [], obstacles: [] };
  }

  get steps(): number {
    return this.#steps;
  }

  /** Resets the count of steps. */
  restart(): void {
    this.#steps = 0;
  }

  /** The steps are used up, and nothing more is found. */
  get isCut(): boolean {
    return this.#steps > this.stepsMax;
  }

  /** Counts work that is done outside of the search. False: it must end. */
  charge(steps: number): boolean {
    this.#steps += steps;
    return !this.isCut;
  }

  /** The ways in which all demands allow the client. `isIdle`: a way is of no interest, whatever is added to it. */
  passing(start: Way, demands: readonly Demand[], isIdle?: (way: Way) => boolean): IteratorObject<Way> {
    if (demands.some(({ rule }) => rule.grants?.length === 0) || isIdle?.(start)) return [].values();
    return inTurn(start, demands, (way, demand) => this.#passing(way, demand).filter((each) => !isIdle?.(each))).filter(
      (way) => demands.every((demand) => allows(way, demand)),
    );
  }

  /** The ways in which these parts of a clause hold. */
  meeting(start: Way, demand: Demand, parts: readonly Part[]): IteratorObject<Way> {
    return inTurn(start, parts, (way, { entity, where, time }) =>
      inTurn(way, where, (each, condition) => this.#assume(each, condition, { demand, entity, time, trail: [entity] })),
    );
  }

  /** Counts one step for each fact, since a larger graph takes longer. False: the search must end. */
  #step({ edges, values }: Way): boolean {
    return this.charge(1 + edges.length + values.length);
  }

  *#passing(start: Way, demand: Demand): Generator<Way> {
    if (!this.#step(start)) return;
    const { rule } = demand;
    // Each escape from a denial is another way to a right. For a change, one is enough.
    const escapesMax = start === this.empty ? Infinity : 1;
    const withoutDenials = (granted: Way) =>
      inTurn(granted, rule.denials, (way, clause) =>
        this.#escaping(way, demand, clause)
          .filter((each) => !applies(each, demand, clause))
          .take(escapesMax),
      );
    if (rule.grants === null) return yield* withoutDenials(start);
    const isBefore =
      demand.time === 'before' && ![demand.at, demand.target].some((end) => end && end === start.only.after);
    // A client who is allowed already needs no further role. After the change, that might rest on the change itself.
    const isSettled = isBefore && grants(start, demand);
    const hasHeld = (clause: Clause): boolean => applies(start, { ...demand, time: 'before' }, clause);
    const held = rule.grants.find(
      (clause) =>
        !clause.after &&
        (isSettled || (this.#reusesEntries && demand.isAfterUpdate && hasHeld(clause))) &&
        applies(start, demand, clause),
    );
    // Grants with `after` allow different updates, so none can stand for another.
    const clauses = held ? [held, ...rule.grants.filter(({ after }) => after)] : rule.grants;
    for (const clause of clauses) {
      const way = { ...start, grants: [...start.grants, { demand, clause }] };
      yield* this.meeting(way, demand, partsOf(way, demand, clause)).flatMap(withoutDenials);
    }
  }

  *#escaping(way: Way, demand: Demand, denial: Clause): Generator<Way> {
    if (denial.caller?.hasConfirmedEmail === false) return yield way;
    for (const { entity, where, time } of partsOf(way, demand, denial))
      for (const condition of where) yield* this.#refute(way, condition, { demand, entity, time, trail: [entity] });
  }

  *#assume(way: Way, condition: Condition, place: Place): Generator<Way> {
    if (!this.#step(way)) return;
    const { entity, demand, trail } = place;
    if (condition.kind === 'value') yield* withValue(way, { condition, isMet: true }, place);
    else if (isAboutCaller(condition))
      yield* this.meeting(way, demand, [{ entity: way.client, where: condition.caller.where, time: place.time }]);
    else if (condition.kind === 'type' && condition.type === entity.type) yield way;
    else if (condition.kind === 'ids' && entity.type === way.client.type)
      yield { ...way, aliases: [...way.aliases, entity], reasons: [...way.reasons, { demand, trail }] };
    else if (condition.kind === 'not') for (const each of condition.where) yield* this.#refute(way, each, place);
    else if (condition.kind === 'any')
      for (const where of condition.of) yield* inTurn(way, where, (next, each) => this.#assume(next, each, place));
    // A repeated step is taken once: more repetitions give the same rights, and multiply the ways.
    else if (condition.kind === 'associated' && condition.repetition === undefined)
      for (const [longer, end] of this.#ends(way, condition, place))
        yield* inTurn(longer, condition.where, (next, each) => this.#assume(next, each, end));
  }

  *#refute(way: Way, condition: Condition, place: Place): Generator<Way> {
    if (!this.#step(way)) return;
    const { entity, time } = place;
    if (condition.kind === 'value') yield* withValue(way, { condition, isMet: false }, place);
    else if (condition.kind === 'not')
      yield* inTurn(way, condition.where, (next, each) => this.#assume(next, each, place));
    else if (condition.kind === 'any')
      yield* inTurn(way, condition.of, (next, where) => this.#assume(next, { kind: 'not', where }, place));
    else if (isAboutCaller(condition) && condition.caller.hasConfirmedEmail !== false)
      yield* this.#assume(
        way,
        { kind: 'not', where: condition.caller.where },
        { ...place, entity: way.client, trail: [way.client] },
      );
    else if (condition.kind !== 'associated') yield way;
    else if (hasOneEnd(way, condition, place))
      for (const [longer, end] of followed(way, condition, place))
        yield* this.#assume(longer, { kind: 'not', where: condition.where }, end);
    else yield { ...way, obstacles: [...way.obstacles, { entity, time, where: [condition] }] };
  }

  /** Where a condition can lead. Of the present entries of a list, only those count that it has both before and after the change. */
  #ends(way: Way, condition: AssociatedCondition, place: Place): readonly (readonly [Way, Place])[] {
    const { association, where } = condition;
    if (!this.#reusesEntries || declaredAssociation(way.declarations, association).single)
      return followed(way, condition, place);
    const after = endsOf(way, place.entity, association, 'after');
    const present = endsOf(way, place.entity, association, 'before').filter((end) => after.includes(end));
    const at = (entity: SymbolicEntity) => [way, { ...place, entity, trail: [...place.trail, entity] }] as const;
    const enough = present.find((end) => holds(way, end, where, 'before') && holds(way, end, where, 'after'));
    if (enough) return [at(enough)];
    // An update cannot give the right to make it.
    const usable = present.filter(
      (end) => place.time === 'before' || !way.changed.some(({ entity }) => entity === end),
    );
    return [...usable.map(at), ...followed(way, condition, place)];
  }
}

/** Extends a way by each item in turn, in every possible manner. */
function inTurn<Item>(start: Way, items: readonly Item[], extend: (way: Way, item: Item) => Iterable<Way>) {
  return items.reduce<IteratorObject<Way>>((ways, item) => ways.flatMap((way) => extend(way, item)), [start].values());
}

function withValue(way: Way, asked: { condition: IndexCondition; isMet: boolean }, place: Place): readonly Way[] {
  const { entity, time, demand, trail } = place;
  const property = propertyOf(way, entity, asked.condition);
  if (property === undefined) return [way];
  const isChanged = way.changed.some((each) => each.property === property && isSame(way, each.entity, entity));
  const value = { ...asked, entity, property, ...(isChanged && { time }) };
  if (!isPossible(way, value, time)) return [];
  return [{ ...way, values: [...way.values, value], reasons: [...way.reasons, { demand, trail, value }] }];
}

function hasOneEnd(way: Way, { association }: AssociatedCondition, { entity, time }: Place): boolean {
  const { single, required = false } = declaredAssociation(way.declarations, association);
  return required || (single && endsOf(way, entity, association, time).length > 0);
}

/** A list always gets a new entry. So a change never rests on what it brings about. */
function followed(way: Way, condition: AssociatedCondition, place: Place): readonly (readonly [Way, Place])[] {
  const { entity: from, time, trail } = place;
  const association = declaredAssociation(way.declarations, condition.association);
  const at = (entity: SymbolicEntity): Place => ({ ...place, entity, trail: [...trail, entity] });
  const [known] = association.single ? endsOf(way, from, association.type, time) : [];
  if (known) return [[way, at(known)]];
  // The change sets or clears it, and at this time it leads nowhere.
  if (association.single && endsOf({ ...way, only: {} }, from, association.type, time).length > 0) return [];
  return typesAt(way.declarations, condition.type).map((type) => {
    const to = { type, via: { from, association } };
    return [{ ...way, edges: [...way.edges, { from, association, to }] }, at(to)];
  });
}
