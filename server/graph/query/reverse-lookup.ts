/** Follows conditions backwards, from the entities that they name. `person: { id: { isMe: true } }` leads from the client to its memberships. */
import type { AssociationType, EntityId } from '../identifiers.ts';
import type { ListPrefix } from '../cache-key.ts';
import { boundIds, type IdParameters } from './id-parameters.ts';
import type { Condition, Conditions, IndexedList } from './indexed-query.ts';

/** Undefined: the list is not known yet. */
interface Lists {
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
  /** The same as ids, which are faster to read. */
  ends?(from: EntityId, type: AssociationType, length: number): readonly EntityId[] | undefined;
  /** Spares reading a list that is too long. */
  cachedCount?(list: IndexedList): number | undefined;
}

/** All entities that meet some conditions are in these lists, or have one of these ids. */
export interface Start {
  readonly lists: readonly IndexedList[];
  readonly ids: readonly EntityId[];
  /** A condition that all of them meet. */
  readonly met?: Condition;
}

/** Whether inverses lead from named entities to all that meet the condition. */
export function hasReverseLookup(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.every((where) => where.some(hasReverseLookup));
  if (condition.kind !== 'associated') return condition.kind === 'ids';
  return condition.inverse !== null && condition.where.some(hasReverseLookup);
}

/** At least the entities that meet the conditions. Null: a step has more than `lengthMax` entities. Undefined: a list is not known yet. */
export function reverseLookup(
  where: Conditions,
  { graph, parameters }: { readonly graph: Lists; readonly parameters: IdParameters | undefined },
  lengthMax: number,
): readonly EntityId[] | null | undefined {
  const lookup = new ReverseLookup(graph, lengthMax, parameters);
  const start = lookup.of('', where);
  const ids = start && lookup.idsOf(start, lengthMax);
  return ids === null || lookup.isKnown ? ids : undefined;
}

/** At each step it follows one condition, and ignores the others. The planner's `Starts` also checks these. */
export class ReverseLookup {
  /** False once a list was missing. It goes on past that, so that all missing lists are loaded together. */
  isKnown = true;
  /** The most entities from which one step goes back. */
  protected readonly lengthMax: number;
  readonly #graph: Lists;
  readonly #parameters: IdParameters | undefined;

  constructor(graph: Lists, lengthMax: number, parameters?: IdParameters) {
    this.#graph = graph;
    this.lengthMax = lengthMax;
    this.#parameters = parameters;
  }

  /** Null if no condition leads back through few enough entities. `isUseful`: whether a condition may be the start. */
  of(type: string, where: Conditions, isUseful?: (condition: Condition) => boolean): Start | null {
    const named = where.find((condition) => condition.kind === 'ids');
    if (named !== undefined) return { lists: [], ids: boundIds(named.ids, this.#parameters), met: named };
    for (const condition of this.candidates(type, where)) {
      const start = isUseful?.(condition) === false ? null : this.at(type, condition, where);
      if (start !== null) return start;
    }
    return null;
  }

  /** `_all`: the conditions beside it. */
  at(type: string, condition: Condition, _all: Conditions): Start | null {
    if (condition.kind === 'any') return this.#ofAlternatives(type, condition);
    if (condition.kind !== 'associated' || condition.inverse === null) return null;
    const [owners, association] = [this.owners(condition.type, condition.where), condition.inverse];
    return owners && { lists: owners.map((from) => ({ from, association })), ids: [] };
  }

  /** How many entities it has at most. `unknown`: for a list whose count is not cached. */
  sizeOf({ lists, ids }: Start, unknown = Infinity): number {
    return lists.reduce((sum, list) => sum + (this.#graph.cachedCount?.(list) ?? unknown), ids.length);
  }

  /** Its entities, of whatever type, each once. Null if they are more than `lengthMax`. */
  idsOf(start: Start, lengthMax: number): readonly EntityId[] | null {
    const { lists, ids } = start;
    if (this.sizeOf(start, 0) > lengthMax) return null;
    const all = [...ids];
    for (const list of lists) {
      const ends = this.#endsOf(list, (this.#graph.cachedCount?.(list) ?? lengthMax) + 1);
      if (ends === undefined) this.isKnown = false;
      else if (all.length + ends.length > lengthMax) return null;
      else for (const id of ends) all.push(id);
    }
    return lists.length + ids.length > 1 ? [...new Set(all)] : all;
  }

  /** The conditions that may be the start, the best first. */
  protected candidates(_type: string, where: Conditions): Conditions {
    return where.filter(hasReverseLookup);
  }

  /** At least the entities at the other end of an association that meet its conditions. Their lists lead back. */
  protected owners(type: string, where: Conditions): readonly EntityId[] | null {
    const start = this.of(type, where);
    return start && this.idsOf(start, this.lengthMax);
  }

  protected ofAlternative(type: string, where: Conditions): Start | null {
    return this.of(type, where);
  }

  #ofAlternatives(type: string, condition: Extract<Condition, { readonly kind: 'any' }>): Start | null {
    const starts: Start[] = [];
    for (const where of condition.of) {
      const start = this.ofAlternative(type, where);
      if (start === null) return null;
      starts.push(start);
    }
    const isMet = starts.every(({ met }, nth) => met !== undefined && condition.of[nth]?.length === 1);
    // Several grants of a rule often lead to the same lists.
    const lists = new Map(
      starts.flatMap((each) => each.lists).map((list) => [`${list.from} ${list.association}`, list]),
    );
    return { lists: [...lists.values()], ids: starts.flatMap((each) => each.ids), ...(isMet && { met: condition }) };
  }

  #endsOf({ from, association }: IndexedList, length: number): readonly EntityId[] | undefined {
    const graph = this.#graph;
    if (graph.ends) return graph.ends(from, association, length);
    return graph.list(from, association, length)?.edges.map(({ to }) => to);
  }
}
