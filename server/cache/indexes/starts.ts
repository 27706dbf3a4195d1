/** Follows conditions backwards, from the entities or values that they name to the lists that hold all matches. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge, type AssociatedCondition } from '#server/graph/query/indexed-query.ts';
import type { Condition, Conditions, IndexCondition } from '#server/graph/query/indexed-query.ts';
import type { IndexedList, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { hasReverseLookup } from '#server/graph/query/reverse-lookup.ts';
import type { IndexRead } from './index-read.ts';
import { listName } from './ordered-index.ts';
import { ascending, isAbout, isComparison, isEquality } from './sorted-ranges.ts';
import { estimatedSize } from './start-sizes.ts';

/** All entities that meet some conditions are in these lists, or have one of these ids. */
export interface Start {
  readonly lists: readonly IndexedList[];
  readonly ids: readonly EntityId[];
  /** A condition that all of them meet. */
  readonly met?: Condition;
  /** The ids are too many to be read one by one. They are marked in the table of the list. */
  readonly isMarked?: true;
}

/** The conditions that the entities of a start may still fail. */
export function restOf(where: Conditions, start: Start | null): Conditions {
  return start?.met === undefined ? where : where.filter((each) => each !== start.met);
}

/** The first entities of a list. `start`: null for its own list or type. */
type FirstIds = (list: Omit<IndexedQuery, 'kind'>, start: Start | null) => readonly EntityId[];

export class Starts {
  readonly #read: IndexRead;
  readonly #firstIds: FirstIds;
  /** The most entities from which one step goes back. */
  readonly #lengthMax: number;

  constructor(read: IndexRead, lengthMax: number, firstIds: FirstIds) {
    this.#read = read;
    this.#lengthMax = lengthMax;
    this.#firstIds = firstIds;
  }

  /** The few entities from which the query can start. Null if no condition names few enough. `isUseful`: whether a condition may be the start. */
  of(type: string, where: Conditions, isUseful?: (condition: Condition) => boolean): Start | null {
    const named = where.find((condition) => condition.kind === 'ids');
    if (named !== undefined) return { lists: [], ids: named.ids, met: named };
    // The reverse lookup from a named entity is as long as its own data. A value may be that of everybody's.
    for (const condition of [
      ...this.smallestFirst(type, where.filter(hasReverseLookup)),
      ...where.filter((each) => !hasReverseLookup(each)),
    ]) {
      const start = isUseful?.(condition) === false ? null : this.at(type, condition, where);
      if (start !== null) return start;
    }
    return null;
  }

  /** Sorts conditions by how many entities they lead back to. Only a whole cache has the counts for that. */
  smallestFirst(type: string, where: Conditions): Conditions {
    if (where.length < 2 || !this.#read.graph.isWhole(type)) return where;
    let sizeMax = Infinity;
    const sized = where.map((condition) => {
      const size = estimatedSize(this.#read, [condition], { lengthMax: Math.min(this.#lengthMax, sizeMax), sizeMax });
      sizeMax = Math.min(sizeMax, size);
      return { condition, size: Math.min(size, Number.MAX_VALUE) };
    });
    return sized.sort((one, other) => one.size - other.size).map(({ condition }) => condition);
  }

  /** `all`: the conditions beside it. */
  at(type: string, condition: Condition, all: Conditions): Start | null {
    if (condition.kind === 'associated') return this.#atOwners(condition);
    if (condition.kind === 'value') return this.#atValue(type, condition, all);
    if (condition.kind !== 'any') return null;
    const starts: Start[] = [];
    // Without a whole cache, the database would have to find the entities with a value.
    const mayUseValues = this.#read.graph.isWhole(type) || this.#lengthMax > this.#read.limits.few;
    for (const where of condition.of) {
      const start = this.of(type, where, (each) => each.kind !== 'value' || mayUseValues);
      if (start === null) return null;
      starts.push(start);
    }
    const isMet = starts.every(({ met }, nth) => met !== undefined && condition.of[nth]?.length === 1);
    // Several grants of a rule often lead to the same lists.
    const lists = new Map(starts.flatMap((each) => each.lists).map((list) => [listName(list), list]));
    const ids = starts.flatMap((each) => each.ids);
    return { lists: [...lists.values()], ids, ...(isMet && { met: condition }) };
  }

  /** How many entities it has at most. */
  sizeOf({ lists, ids }: Start): number {
    return lists.reduce((sum, list) => sum + (this.#read.cachedCount(list) ?? Infinity), ids.length);
  }

  /** Its entities, of whatever type. Some may come twice. The counts of its lists must be cached. */
  idsOf({ lists, ids }: Start): readonly EntityId[] {
    const all = [...ids];
    for (const list of lists) {
      const length = (this.#read.cachedCount(list) ?? 0) + 1;
      for (const to of this.#read.ends(list.from, list.association, length) ?? []) all.push(to);
    }
    return all;
  }

  /** Those of `idsOf` that meet conditions, each once. */
  meeting(start: Start, where: Conditions): readonly EntityId[] {
    const all = this.idsOf(start);
    const ids = start.lists.length + start.ids.length > 1 ? [...new Set(all)] : all;
    return where.length === 0 ? ids : ids.filter((id) => this.#read.meets(id, where) !== false);
  }

  /** Finds the entities at the other end of the association, whose lists lead back. */
  #atOwners(condition: AssociatedCondition): Start | null {
    const { association, inverse, type, newest } = condition;
    if (inverse === null) return null;
    const where = condition.where.filter((each) => !isAboutEdge(each));
    const start = this.of(type, where);
    const owners = start && this.#owners(type, where, this.#byAlternatives(type, where, start));
    if (owners === null) return null;
    const countsAllEdges = newest === undefined || this.#read.isSingle(association);
    const lists = owners.map((from) => ({ from, association: inverse }));
    return { lists, ids: [], ...(countsAllEdges && where.length === condition.where.length && { met: condition }) };
  }

  /**
   * A smaller start, if an alternative leaves few of a long list by a value, as "the public channels of my workspace"
   * does. The table of the list finds these, so that the other alternatives need not be checked for all of it.
   */
  #byAlternatives(type: string, where: Conditions, start: Start): Start {
    const { graph, limits } = this.#read;
    const any = restOf(where, start)
      .filter(hasReverseLookup)
      .find((each) => each.kind === 'any');
    if (any === undefined || !graph.isWhole(type) || this.sizeOf(start) <= limits.shortList) return start;
    if (!any.of.flat().some(({ kind }) => kind === 'value')) return start;
    const ids: EntityId[] = [];
    for (const alternative of any.of) {
      const own = this.of(type, alternative, hasReverseLookup);
      const found = own && this.#owners(type, alternative, own, limits.shortList);
      if (found === null || ids.push(...found) > this.sizeOf(start)) return start;
    }
    return { lists: [], ids, met: any };
  }

  /** The entities of the type that lead to the start. Null if they are too many. `checkedMax`: more take a plan. */
  #owners(type: string, where: Conditions, start: Start, checkedMax = Infinity): readonly EntityId[] | null {
    const [size, rest] = [this.sizeOf(start), restOf(where, start)];
    if (size <= this.#lengthMax && (size <= checkedMax || rest.length === 0)) return this.meeting(start, rest);
    if (size < Infinity && rest.length === 0) return null;
    const length = this.#lengthMax + 1;
    const owners = this.#firstIds({ type, within: null, where, order: null, after: null, length }, start);
    return owners.length === length ? null : owners;
  }

  /** Few entities may have such values, wherever they are in the order of the query. */
  #atValue(type: string, condition: IndexCondition, all: Conditions): Start | null {
    const isRange = [isEquality, isComparison].some((is) => is(condition));
    if (!isRange || !this.#read.graph.declarations.entities.has(type)) return null;
    const order = ascending(condition);
    const where = all.filter((each) => each === condition || (isComparison(each) && isAbout(each, order)));
    const length = this.#lengthMax + 1;
    const list = { type, within: null, where, order: isEquality(condition) ? null : order, after: null, length };
    const ids = this.#firstIds(list, null);
    return ids.length === length ? null : { lists: [], ids, met: condition };
  }
}
