/**
 * Chooses where the entities of a list come from, by the counts that the cache has. `server/graph/query/thresholds.ts` has the sizes.
 * Counts only choose the way, so no answer depends on them.
 */
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import {
  isAboutEdge,
  ordersOf,
  type Condition,
  type Conditions,
  type IndexCondition,
} from '#server/graph/query/indexed-query.ts';
import type { AnyIndexedQuery, IndexedList, IndexedQuery, WordsCondition } from '#server/graph/query/indexed-query.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { edgeTime, numberOf } from '#server/graph/query/property-indexes.ts';
import { hasReverseLookup, type Start } from '#server/graph/query/reverse-lookup.ts';
import { leafConditions, namesIds } from '#server/graph/rules/logic.ts';
import { checksPerTable, ColumnRead, columnsFor } from './column-read.ts';
import { reasons, type IndexRead, type SourceName } from './index-read.ts';
import { columnOf, sortedShape, type ColumnName, type Holders } from './index-shapes.ts';
import { firstMatches } from './matching.ts';
import { defineIndex, type IndexScope } from './ordered-index.ts';
import { ascending, isAbout, isComparison, isEquality, SortedRanges, type Listed } from './sorted-ranges.ts';
import { edgeIn, hasType, type Plan, type Source } from './sources.ts';
import { estimatedSize, restOf, Starts } from './starts.ts';
import { wordMatches } from './word-matches.ts';

/**
 * One attempt at a list, with its own bound on steps. A scan reads the list or type of the query. A reverse lookup starts
 * from what a condition leads back to, such as the posts of my communities: through `few` lists, or through `many`.
 */
export type Attempt = 'few' | 'scan' | 'many' | 'long-scan';

/** In their order. A page of a type may be full soon, but its count would pass over the entities of everybody else. */
export function attemptsAt({ kind, within, where }: AnyIndexedQuery): readonly Attempt[] {
  if (kind === 'indexed') return where.length === 0 ? ['scan'] : ['few', 'scan', 'many'];
  if (where.length === 0) return ['long-scan'];
  return within === null && where.some(namesIds) ? ['few', 'many', 'long-scan'] : ['few', 'scan', 'many', 'long-scan'];
}

/** A list, and what is wanted of it. With the length `Infinity` that is all entities in any order, for a count or for groups. */
export interface WantedList extends Omit<IndexedQuery, 'kind'> {
  /** The columns that are read of each entity. */
  readonly columns?: readonly ColumnName[];
  /** Conditions that are decided for each entity, and exclude none. */
  readonly asked?: Conditions;
}

/** `isMarked`: its ids are too many to be read one by one, so they are marked in the table of the list. */
type ChosenStart = Start & { readonly isMarked?: true };

/** Null if the attempt has failed already. `read` says why, or what it lacks. */
export function planOf(read: IndexRead, list: WantedList, attempt: Attempt): Plan | null {
  const goesBack = attempt === 'few' || attempt === 'many';
  const start = goesBack ? startOf(read, list, attempt) : null;
  if (goesBack && start === null) read.giveUp(reasons.tooMany);
  const plan = planFrom(read, list, start);
  if (plan !== null) read.source = nameOf(plan, start);
  return plan;
}

/** Follows conditions backwards, through at most this many entities at each step. */
export function startsOf(read: IndexRead, lengthMax: number): Starts {
  return new Starts(read, lengthMax, (list, start) => firstMatches(read, planFrom(read, list, start), list.length));
}

function startOf(read: IndexRead, list: WantedList, attempt: 'few' | 'many'): ChosenStart | null {
  const { type, within, where } = list;
  if (within !== null && !where.some(({ kind }) => kind === 'ids')) return startWithin(read, list, within, attempt);
  const words = where.find((each) => each.kind === 'words');
  if (words !== undefined && within === null && attempt === 'few') return startOfSearch(read, list, words);
  // The type's own index finds values as well, unless the matches are rare in its order.
  const [order] = ordersOf(list);
  const lengthMax = attempt === 'few' ? fewFor(read, list, read.graph.countOfType(type)) : read.limits.many;
  const starts = startsOf(read, lengthMax);
  const wantsAll = list.length === Infinity && within === null;
  const start = starts.of(
    type,
    // A rule with a public grant has no reverse lookup. It still leads to less of other people's data than a value does.
    wantsAll ? where.toSorted((one, other) => +namesIds(other) - +namesIds(one)) : where,
    (each) => each.kind !== 'value' || (attempt === 'many' && !isAbout(each, order)),
  );
  if (start === null) return attempt === 'few' && within === null ? startOfRare(read, list) : null;
  return wantsAll && isWorthMarking(read, type, start, starts.sizeOf(start))
    ? { ...start, lists: [], ids: starts.meeting(start), isMarked: true }
    : start;
}

/** Whether a pass over the table of the type is less work than reading the entities that values have found. */
function isWorthMarking(read: IndexRead, type: string, { ids, met }: Start, size: number): boolean {
  const { marked, rowsPerSorted } = read.limits;
  const sizeMax = Math.min(marked, ids.length * rowsPerSorted);
  return met?.kind !== 'ids' && ids.length > checksPerTable(read, type) && size <= sizeMax;
}

/**
 * A page passes over `length * count / matches` of `count` entities. So it starts from its matches if they are at most
 * this many, in however many lists they are.
 */
function rareSizeMax({ limits }: IndexRead, length: number, count: number): number {
  return Math.min(limits.many, count, Math.floor(Math.sqrt(Math.min(length, count) * count)));
}

/** Through how many entities the first attempt goes back. They are more than `few` if the counts show rare matches. */
function fewFor(read: IndexRead, { type, where, length }: WantedList, count: number): number {
  const { few } = read.limits;
  const sizeMax = length < Infinity && read.graph.isWhole(type) ? rareSizeMax(read, length, count) : 0;
  return sizeMax > few && estimatedSize(read, where, sizeMax) <= sizeMax ? sizeMax : few;
}

/** The matches may be rare although the counts do not show it, since conditions on the way leave few entities. */
function startOfRare(read: IndexRead, { type, where, length }: WantedList): ChosenStart | null {
  const { graph, limits } = read;
  if (length === Infinity || !graph.isWhole(type)) return null;
  const sizeMax = rareSizeMax(read, length, graph.countOfType(type));
  const starts = startsOf(read, sizeMax);
  const start = sizeMax > limits.few ? starts.of(type, where, hasReverseLookup) : null;
  return start !== null && starts.sizeOf(start) <= sizeMax ? start : null;
}

/** The entities that have the words, unless another condition leads back to so few that splitting their texts is less work. */
function startOfSearch(read: IndexRead, { type, where }: WantedList, words: WordsCondition): ChosenStart {
  const { limits } = read;
  const [starts, matches] = [startsOf(read, limits.few), wordMatches(read, words)];
  // The reverse lookup is only worth as many steps as the words have rows.
  const other = read.trying(matches.rows(), (trial) => startsOf(trial, limits.few).of(type, where, namesIds));
  if (other !== null && starts.sizeOf(other) * limits.rowsPerSplit <= matches.rows()) return other;
  const ids = matches.ids();
  const hasTable = read.graph.isWhole(type) && read.graph.countOfType(type) <= limits.tableRows;
  return { lists: [], ids, met: words, ...(hasTable && ids.length > limits.shortList && { isMarked: true }) };
}

/** The entities of a long list that a condition leads back to, such as those that I like or that have a label. */
function startWithin(
  read: IndexRead,
  list: WantedList,
  within: IndexedList,
  attempt: 'few' | 'many',
): ChosenStart | null {
  const { limits } = read;
  const count = read.cachedCount(within) ?? 0;
  if (count <= limits.shortList) return null;
  const hasTable = attempt === 'few' && read.graph.isWhole(list.type) && count <= limits.listRows;
  const mayLookUpMany = attempt === 'many' || (!hasTable && list.length === Infinity);
  const lookedUpMax = Math.min(count / limits.listedPerLookup, mayLookUpMany ? limits.many : limits.shortList);
  const markedMax = hasTable ? Math.min(count * limits.listedPerLookup, limits.marked) : 0;
  const where = list.where.filter(
    (each) => !isAboutEdge(each) && (hasReverseLookup(each) || (attempt === 'many' && each.kind === 'associated')),
  );
  const starts = startsOf(read, attempt === 'few' ? fewFor(read, { ...list, where }, count) : limits.many);
  for (const condition of starts.smallestFirst(list.type, where)) {
    const start = starts.at(list.type, condition, list.where);
    if (start === null) continue;
    const size = starts.sizeOf(start);
    // With a list for each entity, as for my memberships, marking them would take as many look-ups.
    if (size <= Math.max(lookedUpMax, Math.min(count, start.lists.length)))
      return { ...start, lists: [], ids: starts.meeting(start) };
    // A single association needs no marks, since it is a column of the table.
    const isColumn = leafConditions([condition]).every((each) => each.kind === 'associated' && each.newest === 1);
    if (size <= markedMax && !isColumn) return { ...start, lists: [], ids: starts.meeting(start), isMarked: true };
  }
  return null;
}

/** `start`: null for the list or the type of the query. */
function planFrom(read: IndexRead, wanted: WantedList, start: ChosenStart | null): Plan | null {
  return read.isAnswered ? new Planner(read, { ...wanted, where: restOf(wanted.where, start) }, start).plan() : null;
}

function nameOf({ sources: [first] }: Plan, start: ChosenStart | null): SourceName {
  if (start === null || start.isMarked) return first === undefined || first.kind === 'entries' ? 'edges' : first.kind;
  if (start.met?.kind === 'words') return 'words';
  return start.met?.kind === 'ids' ? 'named' : 'backwards';
}

/** The edges with which a list in its own order begins. */
function firstPageOf({ from, association: type }: IndexedList, wanted: WantedList): PageQuery {
  const { since = null, until = null } = wanted.where.find((each) => each.kind === 'time') ?? {};
  const after = wanted.after && { time: numberOf(String(wanted.after.value)), to: wanted.after.id };
  const page = { kind: 'page', from, type, after, since, until, length: wanted.length } as const;
  return ordersOf(wanted)[0]?.isDescending === true ? page : { ...page, isOldestFirst: true };
}

/** Whether it names the entity itself, or one to which single associations lead from there. */
function namesEnd(condition: Condition): boolean {
  if (condition.kind !== 'associated') return condition.kind === 'ids';
  return condition.newest === 1 && condition.where.some(namesEnd);
}

/** Which conditions are decided by the key of an index, by its range, and by a table. */
interface Split {
  readonly keyed: readonly IndexCondition[];
  readonly bounds: readonly IndexCondition[];
  readonly tested: Conditions;
}

class Planner {
  readonly #read: IndexRead;
  readonly #holders: Holders;
  /** The conditions that no source decides. */
  readonly #rest: Conditions;
  readonly #list: WantedList;
  readonly #start: ChosenStart | null;
  readonly #columns: readonly ColumnName[];
  #split: Split;
  #ranges: SortedRanges | undefined;

  constructor(read: IndexRead, list: WantedList, start: ChosenStart | null) {
    const { type, within, where } = list;
    this.#read = read;
    this.#holders = { declarations: read.graph.declarations, type, association: within?.association ?? '' };
    this.#start = start;
    const isOfType = within === null && start === null;
    const hasTable = this.#mayHaveTable(list, isOfType);
    // Without a table, the matches of a comparison are one range in the order of its property.
    const compared = hasTable || list.length < Infinity ? undefined : where.filter(isComparison).find(this.#isIndexed);
    this.#list = compared === undefined ? list : { ...list, order: ascending(compared) };
    const [first] = ordersOf(this.#list);
    // Comparisons treat a missing value as the smallest. If the order treats it as the greatest, their matches are not one range.
    const bounds = where.filter(isComparison).filter((each) => isAbout(each, first) && !first?.isMissingGreatest);
    const others = where.filter((each) => !bounds.some((one) => one === each));
    const keyed = hasTable ? [] : this.#keysAmong(others.filter(isEquality).filter(this.#isIndexed));
    const tested = hasTable ? others.filter((each) => this.#isTested(each)) : [];
    const decided: Conditions = [...keyed, ...bounds, ...tested];
    this.#split = { keyed, bounds, tested };
    const ofConditions = [...tested, ...(list.asked ?? [])].flatMap((each) => columnsFor(this.#holders, each) ?? []);
    this.#columns = [...ofConditions, ...(list.columns ?? [])];
    this.#rest = decided.length === 0 ? where : where.filter((each) => !decided.includes(each));
  }

  plan(): Plan {
    const [sources, { lists = [], ids = [], met } = {}] = [this.#sources(), this.#start ?? undefined];
    const hasOneOwner = met?.kind === 'associated' && met.newest === 1;
    const mayOverlap = !hasOneOwner && sources.length > 1 && lists.length + Math.sign(ids.length) > 1;
    const [holders, { within }] = [this.#holders, this.#list];
    return { sources, mayOverlap, where: this.#rest, holders, within, ranges: () => this.#sortedRanges() };
  }

  #sortedRanges(): SortedRanges {
    return (this.#ranges ??= new SortedRanges(this.#read, this.#holders, this.#list, this.#split));
  }

  #sources(): readonly Source[] {
    const [start, { within }] = [this.#start, this.#list];
    if (start === null || start.isMarked === true) return within === null ? this.#ofType() : this.#ofList(within);
    // The entities of all short lists are sorted together.
    const ids = [...start.ids];
    const sources: Source[] = [];
    for (const list of start.lists) {
      const edges = this.#edgesIfShort(list);
      if (edges === null) sources.push(...this.#ofLongList(list));
      else for (const { to } of edges) ids.push(to);
    }
    return ids.length === 0 ? sources : [this.#ofIds(ids), ...sources];
  }

  /** Without a whole cache, a page would have to load all entities of its list twice: for its index and for the table. */
  #mayHaveTable({ type, length, columns }: WantedList, isOfType: boolean): boolean {
    const { graph, limits } = this.#read;
    if (graph.isWhole(type)) return !isOfType || graph.countOfType(type) <= limits.tableRows;
    return !isOfType && length === Infinity && columns !== undefined;
  }

  readonly #isIndexed = (condition: IndexCondition): boolean => columnOf(this.#holders, condition) !== undefined;

  /**
   * Most pages check few entities, so what they ask about the ends of these is not worth a column, unless it names them. But a page gets its rules as
   * conditions only if most of its head is hidden.
   */
  #isTested(condition: Condition): boolean {
    if (columnsFor(this.#holders, condition) === null) return false;
    const ends = leafConditions([condition]).flatMap((each) => (each.kind === 'associated' ? [each.where] : []));
    if (ends.length > 0 && !this.#read.graph.isWhole(this.#holders.type)) return false;
    const { length, ruleConditions } = this.#list;
    return length === Infinity || ruleConditions !== undefined || ends.flat().every(namesEnd);
  }

  /** They are sorted, so that queries share an index however they are written. */
  #keysAmong(equalities: readonly IndexCondition[]): readonly IndexCondition[] {
    const { keyedProperties, keyedGroups } = this.#read.limits;
    const taken: IndexCondition[] = [];
    let groups = 1;
    for (const each of equalities.toSorted((one, other) => (one.property < other.property ? -1 : 1))) {
      if (taken.length === keyedProperties || groups * each.values.length > keyedGroups) continue;
      groups *= each.values.length;
      taken.push(each);
    }
    return taken;
  }

  #ofIds(ids: readonly EntityId[]): Source {
    const { within } = this.#list;
    const edgeTo = (id: EntityId) => (this.#isKnownUnlisted(id) ? null : edgeIn(this.#read, within, id));
    const entries = [...new Set(ids)].map((id) => ({ id, edge: edgeTo(id) }));
    return this.#ofEntries(within === null ? entries : entries.filter(({ edge }) => edge !== null));
  }

  /** Most posts are not liked by me. My own list shows that for all of them, and is more likely to be cached than each of theirs. */
  #isKnownUnlisted(id: EntityId): boolean {
    const [read, { within }] = [this.#read, this.#list];
    const inverse = within?.isIntact === true && read.graph.declarations.associations?.get(within.association)?.inverse;
    if (!inverse || read.graph.view.association(id, inverse, within.from) !== null) return false;
    return read.association(id, inverse, within.from) === null;
  }

  /** The ranges of a page decide its bounds and the type of each entity when they sort it. They also know the time of an edge. */
  #ofEntries(all: readonly Listed[]): Source {
    const [read, { keyed, bounds, tested }, { length, within }] = [this.#read, this.#split, this.#list];
    const [where, list] = [
      length === Infinity ? [...keyed, ...bounds, ...tested] : tested,
      { holders: this.#holders, within },
    ];
    const isMatch = ({ id, edge }: Listed): boolean =>
      read.meets(id, where, edge) !== false && (length < Infinity || hasType(read, list, id));
    return { kind: 'entries', entries: all.filter(isMatch) };
  }

  #ofList(list: IndexedList): readonly Source[] {
    const { keyed, bounds, tested } = this.#split;
    if (this.#isReadByEdges(list))
      return [{ kind: 'edges', first: firstPageOf(list, this.#list), where: [...keyed, ...bounds, ...tested] }];
    const edges = this.#start?.isMarked === true ? null : this.#edgesIfShort(list);
    return edges === null ? this.#ofLongList(list) : [this.#ofEntries(edges.map((edge) => ({ id: edge.to, edge })))];
  }

  /** All edges of a short list. Null if the list is long, or its count is not cached. */
  #edgesIfShort(list: IndexedList): readonly Association[] | null {
    const read = this.#read;
    if ((read.cachedCount(list) ?? Infinity) > read.limits.shortList) return null;
    return read.list(list.from, list.association, read.limits.shortList + 1)?.edges ?? [];
  }

  #ofLongList(list: IndexedList): readonly Source[] {
    const read = this.#read;
    const { from, association: type } = list;
    const { shortList } = read.limits;
    const count = read.cachedCount(list);
    const scope = { kind: 'list', list, count: count ?? 0 } as const;
    if (count !== undefined || read.graph.indexes.ofList(list).length > 0) {
      const missing = read.missingIndexes.length;
      const sources = this.#ofScope(scope);
      if (count !== undefined || read.missingIndexes.length === missing) return sources;
      read.missingIndexes.length = missing;
    }
    // Only its count tells whether the list needs an index.
    read.missingKeys.push({ kind: 'count', from, type }, { kind: 'list', from, type, length: shortList + 1 });
    return [];
  }

  /** Whether the list is wanted in its own order, and an index would not help or cannot be built. */
  #isReadByEdges(list: IndexedList): boolean {
    const [read, { type, where, after }] = [this.#read, this.#list];
    const [order, other] = ordersOf(this.#list);
    if (order?.property !== edgeTime.name || other !== undefined || this.#start !== null) return false;
    const maySeek = read.graph.edges !== undefined && read.graph.isWhole(type);
    if (maySeek && (read.cachedCount(list) ?? 0) > read.limits.listRows) return true;
    return this.#rest === where && list.isIntact === true && (maySeek || (order.isDescending && after === null));
  }

  #ofType(): readonly Source[] {
    const read = this.#read;
    const { type, order, isOldestFirst } = this.#list;
    if (read.graph.isWhole(type)) this.#keySelective();
    const ranges = this.#sortedRanges();
    if (read.graph.isWhole(type) || read.graph.indexes.find(defineIndex(ranges.shape, { kind: 'type' })))
      return this.#ofScope({ kind: 'type' });
    const head = { kind: 'indexed', type, order, ...(isOldestFirst && { isOldestFirst }), within: null } as const;
    return ranges.groups.flatMap((group) => {
      const query = { ...head, where: group.where, after: null, length: read.limits.head };
      const index = read.index(defineIndex(ranges.shape, { kind: 'head', group: group.prefix, query }));
      return ranges.ofIndex(index, [group]).map((range): Source => ({ kind: 'index', range }));
    });
  }

  /** A table is read as a whole. So that a page costs no more when other people's entities become more, an index finds those with a rare value. */
  #keySelective(): void {
    const { graph, limits } = this.#read;
    const [{ tested }, scope] = [this.#split, { kind: 'type' } as const];
    const equalities = tested.filter(isEquality);
    if (equalities.length === 0 || graph.countOfType(this.#holders.type) <= limits.largeType) return;
    const columns = tested.length === 1 ? undefined : this.#table(scope);
    const shareOf = (each: Condition): number => (tested.length === 1 ? 0 : (columns?.shareOf(each) ?? 1));
    const [rarest] = equalities.toSorted((one, other) => shareOf(one) - shareOf(other));
    if (rarest === undefined || shareOf(rarest) > limits.keyedShare || rarest.values.length > limits.keyedGroups)
      return;
    const isHeld = graph.indexes.named(defineIndex(sortedShape(this.#holders, [ascending(rarest)], this.#list), scope));
    if (isHeld === undefined && graph.indexes.ofType(this.#holders.type).length >= limits.keyedIndexes) return;
    this.#split = { ...this.#split, keyed: [rarest], tested: tested.filter((each) => each !== rarest) };
  }

  /** A long list or a type: its table if that leaves few entities or all are wanted, and otherwise its index in the order of the query. */
  #ofScope(scope: IndexScope): readonly Source[] {
    const read = this.#read;
    const { length, columns: wanted } = this.#list;
    const { keyed, tested } = this.#split;
    const marked = this.#start?.isMarked === true ? this.#start.ids : null;
    const rangesOf = () => this.#sortedRanges().ofIndex(read.index(defineIndex(this.#sortedRanges().shape, scope)));
    const needsCells = wanted !== undefined && keyed.length === 0;
    if (tested.length === 0 && marked === null && !needsCells)
      return rangesOf().map((range) => ({ kind: 'index', range }));
    const columns = this.#table(scope);
    if (columns === undefined) return [];
    const byShare = tested.map((each) => ({ each, share: columns.shareOf(each) })).sort((a, b) => a.share - b.share);
    const tests = byShare.map(({ each }) => columns.testOf(each));
    if (marked !== null) tests.unshift(columns.testOfIds(marked));
    const { size } = columns.table;
    const expected = byShare.reduce((left, { share }) => left * share, Math.min(size, marked?.length ?? size));
    // Merged lists each give a share of the page. For that share, it passes over `taken * size / matches` rows of an index.
    const taken = length / Math.max(1, this.#start?.lists.length ?? 1);
    const sortedMax = Math.max(taken, Math.sqrt((taken * size) / read.limits.rowsPerSorted));
    const slots = keyed.length === 0 && expected <= sortedMax ? columns.slotsPassing(tests) : null;
    if (slots !== null && slots.length <= 2 * sortedMax) return [{ kind: 'columns', columns, slots }];
    return rangesOf().map((range) => ({ kind: 'index', range, filter: { columns, tests } }));
  }

  #table(scope: IndexScope): ColumnRead | undefined {
    const [read, holders] = [this.#read, this.#holders];
    if (scope.kind === 'type' && read.graph.countOfType(holders.type) > read.limits.tableRows)
      return read.giveUp(reasons.tooMany);
    const index = read.tableOf(holders, scope, this.#columns);
    return index && new ColumnRead(read, index, holders);
  }
}
