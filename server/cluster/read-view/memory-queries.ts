import {
  reasons,
  type IndexedGraph,
  type IndexRead,
  type Reason,
  type SourceName,
} from '#server/cache/indexes/index-read.ts';
import { answerByPublicTotal, answerInMemory, type MemoryAnswer } from '#server/cache/indexes/memory-answer.ts';
import type { LastTouched } from '#server/cache/last-touched.ts';
import { bound } from '#server/graph/bound.ts';
import type { CacheKey, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import { dependenciesOfQuery, type OnDependencies } from '#server/graph/dependencies.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedCountQuery } from '#server/graph/query/indexed-query.ts';
import type { StoredSchema } from '#server/graph/stored-schema.ts';
import type { IndexBuilds } from './index-builds.ts';
import type { PinnedValues } from './pinned-values.ts';

/** What all operations of a read view share. */
export interface NodeIndexes extends Omit<IndexedGraph, 'view' | 'edges' | 'versionOf'> {
  readonly builds: Pick<IndexBuilds, 'request'>;
  readonly isOff?: boolean;
}

/** The same for a reader that is always at the applied index. */
export interface CurrentIndexes extends NodeIndexes, Pick<IndexedGraph, 'versionOf'> {
  readonly builds: Pick<IndexBuilds, 'request' | 'build'>;
  readonly storedSchema: () => StoredSchema | null;
}

/** The work of one run, and of one round of loading. */
const stepsMax = 40_000;
/** A repeated run answers queries ahead until it has done this work. It cannot pause meanwhile. */
const ahead = { stepsMax: bound(16_000, { small: 60 }), queriesMax: bound(500, { small: 3 }) };
/** The values that one operation loads for its lists. Beyond them, it is cheaper to let the database choose. */
const loadedKeysMax = 500;
/** Of loading: for example the lists of the owners, the owners, their lists, and the entities of these. */
const roundsMax = 5;
/** An answer that has read more depends on whole types instead, which is cheaper to watch. */
const dependenciesMax = 2_000;

/** The queries of one operation that indexes in memory answer. Once a query is left to the database, it stays there, so that the runs come to an end. */
export class MemoryQueries {
  /** Where the last result came from. Null: memory had none. */
  lastSource: SourceName | null = null;
  /** The work for that result, with the attempts that were given up. */
  lastSteps = 0;
  readonly #graph: IndexedGraph;
  readonly #view: PinnedValues;
  readonly #builds: NodeIndexes['builds'];
  readonly #isOff: boolean;
  readonly #touched: LastTouched;
  /** By the text of their queries. Null: the query has missed something, which was then loaded. */
  readonly #reasons = new Map<string, Reason | null>();
  /** The queries of this run that have read or missed an index. */
  readonly #indexed: StoreQuery[] = [];
  /** What `answerAhead` has found for this run, by the text of the queries. */
  #ahead: { readonly index: LogIndex; readonly answers: ReadonlyMap<string, MemoryAnswer> } | null = null;
  #steps = 0;
  #loadedKeys = 0;
  #retriesIndexes = true;
  /** A range has changed under a run that may not try again. */
  #hasGivenUp = false;

  constructor(shared: NodeIndexes, view: PinnedValues, touched: LastTouched) {
    const { builds, countOfType, declarations, indexes, isWhole, limits, wasList, isOff = false } = shared;
    this.#isOff = isOff;
    const versionOf: IndexedGraph['versionOf'] = (dependencies) => {
      const version = touched.lastTouch(dependencies);
      return version > view.index ? null : version;
    };
    const edges = isOff ? undefined : view;
    this.#graph = { countOfType, declarations, indexes, isWhole, limits, wasList, view, edges, versionOf };
    this.#view = view;
    this.#builds = builds;
    this.#touched = touched;
  }

  beginRun(retriesIndexes: boolean): void {
    this.#retriesIndexes = retriesIndexes;
    this.#steps = 0;
    this.#ahead = null;
    if (retriesIndexes) for (const [text, reason] of this.#reasons) if (reason === null) this.#reasons.delete(text);
  }

  /**
   * Answers the queries of the last run again, for a run that begins at P. An index keeps no earlier versions, so a
   * run that pauses before it reaches a busy list would otherwise find it changed each time.
   */
  answerAhead(): void {
    const answers = new Map<string, MemoryAnswer>();
    let steps = 0;
    // The later a run asks, the likelier it has paused before.
    for (const query of this.#indexed.splice(0).reverse()) {
      if (steps >= ahead.stepsMax) break;
      const text = queryJson(query);
      if (answers.has(text) || this.reasonFor(query) !== null) continue;
      const answer = answerInMemory(this.#graph, query);
      steps += answer.steps;
      if (answer.result !== undefined) answers.set(text, answer);
    }
    if (answers.size > 0) this.#ahead = { index: this.#view.index, answers };
  }

  /** `past`: the index of the run, if that is before P. `isLoading`: the run loads what is missing at that index. */
  answer(query: StoreQuery, past: LogIndex | null, note?: OnDependencies, isLoading = false): StoreResult | undefined {
    this.lastSource = null;
    const known = this.#ahead?.index === this.#view.index ? this.#ahead.answers.get(queryJson(query)) : undefined;
    const answer = known ?? this.#attempt(query);
    if (answer === null) return undefined;
    this.#steps += known?.steps ?? 0;
    const { ofRanges, missingIndexes } = answer.read;
    if (ofRanges.length + missingIndexes.length > 0 && this.#indexed.length < ahead.queriesMax)
      this.#indexed.push(query);
    // What is missing at an earlier index may be known at P, so loading it after the run would not help.
    if (past !== null && answer.result === undefined && !isLoading) this.#noteOutdated();
    return this.#resultOf(query, answer, known ? null : past, note);
  }

  /** As `answer`, for a caller that can do without. Missing indexes are built for later operations. */
  answerIfIndexed(
    query: StoreQuery,
    missRows: number,
    past: LogIndex | null,
    note?: OnDependencies,
  ): StoreResult | undefined {
    const isOnlyUnderRules = query.kind === 'count-indexed' && query.ruleConditions === query.where.length;
    const answer = isOnlyUnderRules ? this.#attemptByTotal(query, past) : this.#attempt(query);
    if (answer === null) return undefined;
    for (const definition of answer.read.missingIndexes) void this.#builds.request(definition, missRows);
    return this.#resultOf(query, answer, past, note);
  }

  /** Why the database answers the query. Null if it is not left to the database. */
  reasonFor(query: StoreQuery): Reason | null {
    const reason = this.#reasons.size === 0 ? null : (this.#reasons.get(queryJson(query)) ?? null);
    // Most pages of edges need no index.
    if (query.kind === 'page') return reason;
    if (this.#isOff) return reasons.off;
    return reason ?? (this.#hasGivenUp ? reasons.changed : null);
  }

  /** Loads the values and builds the indexes that these queries have missed. Those for which that is not enough are left to the database. */
  async prepare(queries: readonly StoreQuery[], load: (keys: readonly CacheKey[]) => Promise<void>): Promise<void> {
    for (const text of new Set(queries.map(queryJson)))
      this.#reasons.set(text, this.#reasons.has(text) ? (this.#reasons.get(text) ?? reasons.changed) : null);
    const requested = new Map<string, number>();
    for (let round = 1, open = queries; open.length > 0; round++) {
      const keys: CacheKey[] = [];
      const builds: Promise<void>[] = [];
      this.#steps = 0;
      open = open.filter((query) => {
        const read = this.#attempt(query)?.read;
        if (read === undefined || read.isAnswered) return false;
        if (round > roundsMax || this.#loadedKeys + read.missingKeys.length > loadedKeysMax)
          return this.#leave(query, read.missingKeys.length > 0 ? reasons.notWhole : reasons.notBuilt);
        const own = read.missingIndexes.map((definition) => {
          // A build that has failed or takes long is not waited for again. But a table may still lack a column, or another query may be widening it.
          const isWidened = definition.shape.table !== undefined && this.#graph.indexes.named(definition) !== undefined;
          if (!isWidened && (requested.get(definition.name) ?? round) < round) return null;
          requested.set(definition.name, round);
          return this.#builds.request(definition);
        });
        if (!own.every((build) => build !== null)) return this.#leave(query, reasons.notBuilt);
        this.#loadedKeys += read.missingKeys.length;
        keys.push(...read.missingKeys);
        builds.push(...own);
        return true;
      });
      await Promise.all(keys.length > 0 ? [load(keys), ...builds] : builds);
    }
    this.#steps = 0;
  }

  /** Tries to answer the query from memory. Null if it is left to the database. */
  #attempt(query: StoreQuery): MemoryAnswer | null {
    if (this.reasonFor(query) !== null) return null;
    const answer = this.#steps > stepsMax ? null : answerInMemory(this.#graph, query);
    this.#steps += answer?.steps ?? 0;
    const reason = answer === null ? reasons.tooMuch : answer.read.reason;
    if (reason !== null) this.#leave(query, reason);
    return reason === null ? answer : null;
  }

  /** A total is only known at P. Half of the steps are kept for the queries that would otherwise go to the database. */
  #attemptByTotal(query: IndexedCountQuery, past: LogIndex | null): MemoryAnswer | null {
    if (this.#isOff || past !== null || this.#steps > stepsMax / 2) return null;
    const answer = answerByPublicTotal(this.#graph, query, this.#view.index);
    this.#steps += answer.steps;
    return answer;
  }

  #leave(query: StoreQuery, reason: Reason): false {
    this.#reasons.set(queryJson(query), reason);
    return false;
  }

  #resultOf(
    query: StoreQuery,
    { result, read, steps }: MemoryAnswer,
    past: LogIndex | null,
    note?: OnDependencies,
  ): StoreResult | undefined {
    if (result === undefined) return undefined;
    if (past !== null && (read.trueSince > past || this.#touched.isTouched(read.ofRanges, past)))
      return this.#noteOutdated();
    if (note !== undefined) this.#noteRead(query, read, note);
    this.lastSource = read.source;
    this.lastSteps = steps;
    return result;
  }

  #noteRead(query: StoreQuery, { ofRanges, ofValues }: IndexRead, note: OnDependencies): void {
    if (ofRanges.length + ofValues.length > dependenciesMax)
      return note(dependenciesOfQuery(query, this.#graph.declarations));
    note(ofRanges);
    note(ofValues);
  }

  #noteOutdated(): undefined {
    this.#hasGivenUp ||= !this.#retriesIndexes;
  }
}

export function queryJson(query: StoreQuery): string {
  return JSON.stringify(query);
}
