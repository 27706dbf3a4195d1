import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import { isLongProperty } from '#server/graph/declarations.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { AnyIndexedQuery, IndexedCountQuery } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { declaredIndex, edgeTime } from '#server/graph/query/property-indexes.ts';
import type { RankQuery } from '#server/graph/query/relevance.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { foundCountMax, searchedType } from '#server/graph/query/word-search.ts';
import type { FindCountQuery, FindQuery, SearchedType } from '#server/graph/query/word-search.ts';
import { countUnderRules } from './count-under-rules.ts';
import { pageOfEdges } from './edge-pages.ts';
import { groupsOfList } from './group-query.ts';
import { IndexRead, reasons, type IndexedGraph, type Reason } from './index-read.ts';
import { foundInLongTexts } from './long-text-query.ts';
import { countOfMatches, firstMatches } from './matching.ts';
import { attemptsAt, planOf, type Attempt } from './planner.ts';
import { rankedPositions } from './rank-query.ts';
import { countOfFound } from './word-count.ts';
import { foundPositions } from './word-query.ts';

export interface MemoryAnswer {
  /** The result from memory. If it is undefined, `read` says what is missing, or why the database must answer. */
  readonly result: StoreResult | undefined;
  readonly read: IndexRead;
  /** Of all plans that were tried. */
  readonly steps: number;
}

type SearchQuery = FindQuery | FindCountQuery | RankQuery;

/** The steps of a condition for each entity. A whole text must be folded. */
const weights = { comparison: 1 / 4, wholeText: 4 };
/** A count, an aggregate and a search may take more steps than a page, since the database takes much longer for them. */
const longStepsFactor = 4;

/** Answers a query of the database from the indexes in memory, with the same result. */
export function answerInMemory(graph: IndexedGraph, query: StoreQuery): MemoryAnswer {
  switch (query.kind) {
    case 'indexed':
    case 'count-indexed':
      return answerList(graph, query);
    case 'find':
    case 'count-found':
    case 'rank':
      return answerSearch(graph, query);
    case 'page':
      return answerPage(graph, query);
    case 'groups':
      return query.within !== null || graph.isWhole(query.type)
        ? answerList(graph, query)
        : refused(graph, reasons.notWhole);
    default:
      return refused(graph, reasons.kind);
  }
}

/** See `countUnderRules`. */
export function answerByPublicTotal(graph: IndexedGraph, query: IndexedCountQuery, applied: LogIndex): MemoryAnswer {
  const weight = weightOf(graph, query);
  if (weight === null) return refused(graph, reasons.undeclared);
  const read = new IndexRead(graph, weight);
  read.source = 'total';
  const value = countUnderRules(read, query, applied);
  return { result: value === undefined ? undefined : { kind: 'number', value }, read, steps: read.steps };
}

function answerList(graph: IndexedGraph, query: AnyIndexedQuery): MemoryAnswer {
  const weight = weightOf(graph, query);
  if (weight === null) return refused(graph, reasons.undeclared);
  let steps = 0;
  for (const attempt of attemptsAt(query)) {
    const read = new IndexRead(graph, weight, attempt === 'long-scan' ? longStepsFactor : 1);
    const result = resultOfList(read, query, attempt);
    steps += read.steps;
    if (read.reason !== reasons.tooMany) return { result: read.isAnswered ? result : undefined, read, steps };
  }
  return { ...refused(graph, reasons.tooMany), steps };
}

function resultOfList(read: IndexRead, query: AnyIndexedQuery, attempt: Attempt): StoreResult {
  if (query.kind === 'groups') return { kind: 'groups', groups: groupsOfList(read, query, attempt) };
  if (query.kind === 'count-indexed') return { kind: 'number', value: countOfList(read, query, attempt) };
  return { kind: 'ids', ids: firstMatches(read, planOf(read, query, attempt), query.length) };
}

/** It must agree with `countBranch` in `server/store/index-branches.ts`. */
function countOfList(read: IndexRead, query: IndexedCountQuery, attempt: Attempt): number {
  const { type, within, where } = query;
  if (where.length === 0 && within?.isIntact === true) return read.storedCount(within) ?? 0;
  // The few entities that are left out by their ids are subtracted, so that the others need not be checked.
  const excluding = where.find((each) => each.kind === 'not' && each.where.some(({ kind }) => kind === 'ids'));
  if (excluding?.kind === 'not') {
    const others = where.filter((each) => each !== excluding);
    const all = countOfList(read, { ...query, where: others }, others.length === 0 ? 'scan' : attempt);
    const { source } = read;
    const excluded = countOfList(read, { ...query, where: [...others, ...excluding.where] }, 'few');
    read.source = source;
    return all - excluded;
  }
  const list = { type, within, where, order: null, after: null, length: Infinity };
  return countOfMatches(read, planOf(read, list, attempt));
}

function answerPage(graph: IndexedGraph, query: PageQuery): MemoryAnswer {
  const read = new IndexRead(graph, 1);
  const page = pageOfEdges(read, query);
  return { result: page && read.isAnswered ? { kind: 'page', ...page } : undefined, read, steps: read.steps };
}

function answerSearch(graph: IndexedGraph, query: SearchQuery): MemoryAnswer {
  const { type, where = [] } = query;
  const searched = searchedType(graph.declarations, type);
  const weight = weightOf(graph, { kind: 'count-indexed', type, within: null, where });
  if (weight === null || searched === undefined) return refused(graph, reasons.undeclared);
  const read = new IndexRead(graph, weight, longStepsFactor);
  const result = resultOfSearch(read, query, searched);
  read.source = 'words';
  return { result: read.isAnswered ? result : undefined, read, steps: read.steps };
}

function resultOfSearch(read: IndexRead, query: SearchQuery, searched: SearchedType): StoreResult {
  if (query.kind === 'rank') return { kind: 'ranked', places: rankedPositions(read, query, searched) };
  const hasLongTexts = searched.properties.some(isLongProperty);
  const find = hasLongTexts ? foundInLongTexts : foundPositions;
  if (query.kind === 'find') return { kind: 'found', places: find(read, query, searched), isPartial: false };
  if (!hasLongTexts) return { kind: 'number', value: countOfFound(read, query, searched) };
  // An inverted index tells the positions without splitting a text.
  const all = { ...query, kind: 'find', after: null, length: foundCountMax + 1 } as const;
  return { kind: 'number', value: find(read, all, searched).length };
}

/** The steps that checking one entity takes. Null: the query names what the schema does not declare, as a former rule may. */
function weightOf({ declarations }: IndexedGraph, query: AnyIndexedQuery): number | null {
  if (query.within === null && !declarations.entities.has(query.type)) return null;
  let weight = 0;
  for (const each of touchedBy(query)) {
    if (each.kind !== 'property' || each.property === edgeTime.name) continue;
    if (declaredIndex(declarations, each) === undefined) return null;
    weight += each.operator && operators[each.operator].needsWholeText ? weights.wholeText : weights.comparison;
  }
  return Math.max(1, weight);
}

function refused(graph: IndexedGraph, reason: Reason): MemoryAnswer {
  const read = new IndexRead(graph, 0);
  return { result: read.giveUp(reason), read, steps: 0 };
}
