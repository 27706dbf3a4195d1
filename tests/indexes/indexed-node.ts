import { expect, onTestFinished } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { LastTouched } from '#server/cache/last-touched.ts';
import { systemClock, type Clock } from '#server/cluster/clock.ts';
import { AppliedProgress } from '#server/cluster/read-view/applied-progress.ts';
import { IndexBuilds, type IndexBuildsOptions } from '#server/cluster/read-view/index-builds.ts';
import { NodeReadSession } from '#server/cluster/read-view/read-session.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '#server/graph/identifiers.ts';
import type { AppliedEntry, Effect } from '#server/graph/payload/log-payload.ts';
import { indexedProperties } from '#server/graph/query/property-indexes.ts';
import { searchedTypes } from '#server/graph/query/word-search.ts';
import type { StoreRead } from '#server/graph/store-port.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { memoryDatabaseUrl, openStore } from '#server/store/open-store.ts';
import { entryWith } from '#tests/support/graphs/store-entries.ts';
import { claimOf } from '#tests/support/services/test-databases.ts';
import { declarations } from './random-tools.ts';

export const idOf = (nth: number): EntityId => (idsPerEntryMax + nth) as EntityId;

const zero = 0 as LogIndex;
const log = { info: () => undefined, warn: (details: object) => expect.soft(details).toBeUndefined() };

interface IndexedNodeOptions {
  readonly bytesMax: number;
  readonly isWhole: boolean;
  /** The database answers every query. */
  readonly isOff?: boolean;
}

/** The read path of a node, with SQLite behind it and without a cluster. */
export class IndexedNode {
  readonly cache: GraphCache;
  readonly touched = new LastTouched(2 ** 22);
  /** Replace them to force a source. */
  limits = thresholds;
  /** Called whenever the node waits: for the database, or between the time slices of a build. */
  meanwhile: () => void = () => undefined;
  /** No time passes, so a query always waits for its index. */
  readonly #clock: Clock = {
    ...systemClock,
    after: () => () => undefined,
    soon: (run) => (this.meanwhile(), systemClock.soon(run)),
  };
  readonly #progress = new AppliedProgress(this.#clock, Infinity as LogIndex);
  readonly #store = openStore(memoryDatabaseUrl, {
    timeoutMs: 60_000,
    log,
    indexes: indexedProperties(declarations),
    searched: searchedTypes(declarations),
  });
  readonly #unwritten: AppliedEntry[] = [];
  #lastRead: Promise<unknown> = this.#store.open().then(() => this.#store.claim(claimOf(1)));
  readonly builds: IndexBuilds;
  readonly #isOff: boolean;
  readonly #fills: IndexBuildsOptions['fills'] = {
    query: async (queries, { min }) =>
      queries.length === 0 ? { asOfIndex: zero, results: [] } : this.sql({ queries }, min).finally(this.meanwhile),
    load: async (pinned, keys) => {
      if (keys.length === 0) return zero;
      const { values, asOfIndex } = await this.sql({ keys }).finally(this.meanwhile);
      for (const [nth, key] of keys.entries()) {
        const value = values[nth] ?? expect.unreachable();
        this.cache.fill(key, value, asOfIndex);
        pinned.pin(key, value, asOfIndex);
      }
      return asOfIndex;
    },
  };

  constructor({ bytesMax, isWhole, isOff = false }: IndexedNodeOptions) {
    this.#isOff = isOff;
    const cache = (this.cache = new GraphCache({ bytesMax, horizon: zero }));
    if (isWhole) cache.coverage.track(zero);
    cache.coverage.coverAll();
    this.builds = new IndexBuilds({ cache, clock: this.#clock, progress: this.#progress, fills: this.#fills, log });
    onTestFinished(() => this.#lastRead.then(() => this.#store.close()));
  }

  commit(effectsAt: (index: LogIndex) => readonly Effect[]): void {
    const index = (this.cache.appliedIndex + 1) as LogIndex;
    const entry = entryWith(index, effectsAt(index));
    const touch = (dependency: Dependency): void => this.touched.touch(dependency, index);
    this.cache.apply(logged(entry), touch);
    this.#unwritten.push(entry);
  }

  /** Empties the tail, and pushes the values out of the cache with others that are read more often. */
  evictValues(): void {
    const { cache } = this;
    cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
    for (let nth = 1; nth < 100; nth++) {
      const [id, version] = [nth as EntityId, cache.appliedIndex];
      const properties = { text: ' '.repeat(cache.bytesMax / 12) };
      const entity = { id, type: 'Other', properties, createdAt: 0, updatedAt: 0, version, deletingKey: null };
      // A cache that tracks the log takes no entity that it knows to be absent.
      cache.coverage.setPartial();
      cache.coverage.noteUncached({ kind: 'entity', id }, entity.type);
      cache.fill({ kind: 'entity', id }, { kind: 'entity', entity }, version);
      for (let use = 0; use < 3; use++) cache.entity(id);
    }
  }

  /** Nearly fills the cache with other values, so that indexes have little more than their share. */
  fillUp(): void {
    const properties = { text: ' '.repeat(this.cache.bytesMax / 200) };
    for (let id = 1 as EntityId; this.cache.filledShare < 0.98; id++) {
      const entity = { id, type: 'Other', properties, createdAt: 0, updatedAt: 0, deletingKey: null };
      this.commit((version) => [{ kind: 'entity-put', created: true, entity: { ...entity, version } }]);
    }
  }

  /** Drops all indexes, and builds them together, as a starting node does. */
  async buildAgain(): Promise<void> {
    const all = [...this.cache.indexes.all()];
    for (const index of all) this.cache.indexes.drop(index);
    await this.builds.build(all.map(({ definition }) => definition));
  }

  /** How many applied entries the database lacks. */
  get lag(): number {
    return this.#unwritten.length;
  }

  /** The database gets no more of the log than this read needs. */
  sql(read: Partial<StoreRead>, min = this.cache.appliedIndex) {
    const after = (this.cache.appliedIndex - this.lag) as LogIndex;
    const entries = this.#unwritten.splice(0, Math.max(0, min - after));
    const answer = this.#lastRead.then(async () => {
      if (entries.length > 0) await this.#store.materialize({ ...claimOf(1), after, entries });
      return this.#store.read({ keys: [], queries: [], mutations: [], ...read });
    });
    return (this.#lastRead = answer);
  }

  session({
    clock = this.#clock,
    deadline = Infinity,
    request = this.builds.request.bind(this.builds),
  } = {}): NodeReadSession {
    const { cache, touched } = this;
    const isWhole = (type: string): boolean => cache.coverage.coversType(type);
    const indexes = {
      declarations,
      indexes: cache.indexes,
      builds: { request },
      isWhole,
      countOfType: (type: string) => cache.countOfType(type),
      limits: this.limits,
      wasList: () => false,
      isOff: this.#isOff,
    };
    const parts = { cache, touched, indexes, fills: this.#fills, progress: this.#progress, clock };
    const read = { floor: cache.appliedIndex, isLocal: false, deadline, waitedMs: 0 };
    const schema = { declarations: { ...declarations, digest: '' } };
    return new NodeReadSession({
      client: 'ada',
      ...parts,
      ...read,
      schema: { ...schema, checkUsable() {} },
      willArrive: () => true,
    });
  }

  /** `reason`: null if memory has answered. `isTouched`: whether a live query would have been woken since. */
  async ask(query: StoreQuery) {
    const session = this.session();
    const { result, dependencies } = await readAtOneIndex(session, async (reader) => {
      reader.noteDependencies();
      return { result: await reader.query(query), dependencies: [...(reader.dependencies ?? [])] };
    });
    const index = session.index();
    return {
      query,
      result,
      reason: session.reasonFor(query),
      source: session.lastSource(),
      steps: session.lastWork()?.steps ?? 0,
      isTouched: () => this.touched.isTouched(dependencies, index),
    };
  }
}
