/** The reverse lookup of the planner. It takes the smallest start, checks all conditions on its way, and can also start from values. */
import type { EntityId } from '#server/graph/identifiers.ts';
import { isAboutEdge } from '#server/graph/query/indexed-query.ts';
import type { Condition, Conditions, IndexCondition, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { hasReverseLookup, ReverseLookup, type Start } from '#server/graph/query/reverse-lookup.ts';
import type { IndexRead } from './index-read.ts';
import { ascending, isAbout, isComparison, isEquality } from './sorted-ranges.ts';

/** On its way back, it builds indexes for at most this many lists of one step. */
const indexedListsMax = 8;

/** The conditions that the entities of a start may still fail. */
export function restOf(where: Conditions, start: Start | null): Conditions {
  return start?.met === undefined ? where : where.filter((each) => each !== start.met);
}

/** The first entities of a list. `start`: null for its own list or type. */
type FirstIds = (list: Omit<IndexedQuery, 'kind'>, start: Start | null) => readonly EntityId[];

export class Starts extends ReverseLookup {
  readonly #read: IndexRead;
  readonly #firstIds: FirstIds;

  constructor(read: IndexRead, lengthMax: number, firstIds: FirstIds) {
    super(read, lengthMax);
    this.#read = read;
    this.#firstIds = firstIds;
  }

  override at(type: string, condition: Condition, all: Conditions): Start | null {
    if (condition.kind === 'value') return this.#atValue(type, condition, all);
    const start = super.at(type, condition, all);
    if (start === null || condition.kind !== 'associated' || condition.where.some(isAboutEdge)) return start;
    const countsAllEdges = condition.newest === undefined || this.#read.isSingle(condition.association);
    return countsAllEdges ? { ...start, met: condition } : start;
  }

  /** Sorts conditions by how many entities they lead back to. Only a whole cache has the counts for that. */
  smallestFirst(type: string, where: Conditions): Conditions {
    if (where.length < 2 || !this.#read.graph.isWhole(type)) return where;
    let { lengthMax } = this;
    const sized = where.map((condition) => {
      const size = estimatedSize(this.#read, [condition], lengthMax);
      // To go back from more entities than are reached already costs more than it can save.
      lengthMax = Math.min(lengthMax, size);
      return { condition, size: Math.min(size, Number.MAX_VALUE) };
    });
    return sized.sort((one, other) => one.size - other.size).map(({ condition }) => condition);
  }

  /** Its entities that meet conditions. The counts of its lists must be cached. */
  meeting(start: Start, where: Conditions = []): readonly EntityId[] {
    const ids = this.idsOf(start, Infinity) ?? [];
    return where.length === 0 ? ids : ids.filter((id) => this.#read.meets(id, where) !== false);
  }

  /** The reverse lookup from a named entity is as long as its own data. A value may be that of everybody's. */
  protected override candidates(type: string, where: Conditions): Conditions {
    const named = this.smallestFirst(type, super.candidates(type, where));
    return [...named, ...where.filter((each) => !named.includes(each))];
  }

  protected override owners(type: string, stated: Conditions): readonly EntityId[] | null {
    const where = stated.filter((each) => !isAboutEdge(each));
    const start = this.of(type, where);
    return start && this.#matches(type, where, this.#byAlternatives(type, where, start));
  }

  /** Without a whole cache, the database would have to find the entities with a value. */
  protected override ofAlternative(type: string, where: Conditions): Start | null {
    const mayUseValues = this.#read.graph.isWhole(type) || this.lengthMax > this.#read.limits.few;
    return this.of(type, where, (each) => each.kind !== 'value' || mayUseValues);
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
      const found = own && this.#matches(type, alternative, own, limits.shortList);
      if (found === null || ids.push(...found) > this.sizeOf(start)) return start;
    }
    return { lists: [], ids, met: any };
  }

  /** The entities of the start that meet the conditions. Null if they are too many. `checkedMax`: more take a plan. */
  #matches(type: string, where: Conditions, start: Start, checkedMax = Infinity): readonly EntityId[] | null {
    const [read, size, rest] = [this.#read, this.sizeOf(start), restOf(where, start)];
    if (size <= this.lengthMax && (size <= checkedMax || rest.length === 0)) return this.meeting(start, rest);
    if (size < Infinity && rest.length === 0) return null;
    const long = start.lists.filter((list) => (read.cachedCount(list) ?? 0) > read.limits.shortList);
    return long.length > indexedListsMax ? null : this.#allOf({ type, where, order: null }, start);
  }

  /** Few entities may have such values, wherever they are in the order of the query. */
  #atValue(type: string, condition: IndexCondition, all: Conditions): Start | null {
    const isRange = [isEquality, isComparison].some((is) => is(condition));
    if (!isRange || !this.#read.graph.declarations.entities.has(type)) return null;
    const order = ascending(condition);
    const where = all.filter((each) => each === condition || (isComparison(each) && isAbout(each, order)));
    const ids = this.#allOf({ type, where, order: isEquality(condition) ? null : order }, null);
    return ids && { lists: [], ids, met: condition };
  }

  #allOf(list: Pick<IndexedQuery, 'type' | 'where' | 'order'>, start: Start | null): readonly EntityId[] | null {
    const ids = this.#firstIds({ ...list, within: null, after: null, length: this.lengthMax + 1 }, start);
    return ids.length > this.lengthMax ? null : ids;
  }
}

/** At most this many entities meet the conditions. Infinity if that is not known. It reads no entity, and no answer depends on what it reads. */
export function estimatedSize(read: IndexRead, where: Conditions, lengthMax: number): number {
  const unrecorded = read.another();
  const estimate = new Estimate(unrecorded, lengthMax);
  const start = estimate.of('', where);
  read.charge(Math.min(unrecorded.steps, read.stepsLeft / 2));
  return start !== null && estimate.isKnown ? estimate.sizeOf(start) : Infinity;
}

/** It tries each condition, and takes the smallest start. */
class Estimate extends ReverseLookup {
  override of(type: string, where: Conditions): Start | null {
    if (where.some(({ kind }) => kind === 'ids')) return super.of(type, where);
    const starts = this.candidates(type, where).flatMap((each) => this.at(type, each, where) ?? []);
    return starts.sort((one, other) => this.sizeOf(one) - this.sizeOf(other))[0] ?? null;
  }
}
