import { edgesShape, keyOfTime, rowValues } from '#server/cache/indexes/index-shapes.ts';
import type { LongText } from '#server/cache/indexes/indexed-texts.ts';
import type { InvertedIndex } from '#server/cache/indexes/inverted-index.ts';
import { listName, type IndexDefinition, type OrderedIndex } from '#server/cache/indexes/ordered-index.ts';
import { stepsFor, stepsForTexts } from '#server/graph/query/steps.ts';
import { edgesHeldMax } from '#server/cache/edge-lists.ts';
import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { textIn } from '#server/graph/long-texts.ts';
import type { IndexedList, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import type { NodeCore } from '../node-core.ts';
import { BuildTurns } from './build-turns.ts';
import { fetchMsMax, loadAndWait, type Fills } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';

export interface IndexBuildsOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly fills: Pick<Fills, 'load' | 'query'>;
  readonly log: Pick<NodeCore['log'], 'warn'>;
}

/** What one build gathers before it adds the rows: a share of the cache's bytes, in the heap, and this many keys. */
const gathered = {
  share: 1 / 80,
  bytesMax: 16 * 2 ** 20,
  keysMax: bound(65_536, { small: 3 }),
  keyBytes: 200,
  rowBytes: 12,
};
/** The most rows that are added together. */
const runLengthMax = bound(1_024, { small: 2 });
/** Adding this many rows together is one step. */
const rowsPerStep = 8;
const entitiesPerFill = 250;
const textBytesPerFill = 256 * 1024;
const buildsMax = 256;
/** For so long after a build has begun, queries wait for it. Then the database answers them until it is done. */
const waitMsMax = 1_000;

interface Member {
  readonly id: EntityId;
  readonly edge: Association | null;
}

interface Build {
  /** Resolves when queries should wait no longer. */
  readonly waited: Promise<void>;
  readonly ended: Promise<void>;
}

/** Builds indexes in time slices. Entries change an index from its beginning, so a build only adds the entities that no entry has changed since. */
export class IndexBuilds {
  readonly #options: IndexBuildsOptions;
  /** By the names of their indexes. */
  readonly #builds = new Map<string, Build>();
  /** The names of those that a query has missed. */
  readonly #missed = new Set<string>();
  readonly #turns: BuildTurns;

  constructor(options: IndexBuildsOptions) {
    this.#options = options;
    this.#turns = new BuildTurns(options.clock, () => this.#missed.size > 0);
  }

  /**
   * Call it when a query has missed an index. Resolves when it is built, has failed, or takes long. Null: it is not built now.
   * `missRows`: see `CachedIndexes.admits`.
   */
  request(definition: IndexDefinition, missRows?: number): Promise<void> | null {
    const waited = this.#begin(definition, missRows);
    if (this.#builds.has(definition.name)) this.#missed.add(definition.name);
    return waited;
  }

  /** Builds indexes that no query has missed yet. Those with one `sourceOf` read each entity once. Resolves when they are built, or cannot be. */
  async build(definitions: readonly IndexDefinition[]): Promise<void> {
    const distinct = definitions.filter(({ name }, nth) => definitions.findIndex((each) => each.name === name) === nth);
    for (const some of Map.groupBy(distinct, sourceOf).values()) {
      const indexes = some.flatMap((definition) => this.#admitted(definition, Infinity) ?? []);
      if (indexes.length > 0) void this.#start(indexes);
    }
    for (const { name } of definitions) await this.#builds.get(name)?.ended;
  }

  #begin(definition: IndexDefinition, missRows?: number): Promise<void> | null {
    const known = this.#builds.get(definition.name);
    if (known !== undefined) return known.waited;
    if (this.#options.cache.indexes.find(definition)?.lacksTexts === false) return Promise.resolve();
    const index = this.#admitted(definition, missRows);
    return index && this.#start([index]);
  }

  /** The index, if it is to be built now or lacks texts. */
  #admitted(definition: IndexDefinition, missRows?: number): OrderedIndex | null {
    const { indexes } = this.#options.cache;
    const built = indexes.find(definition);
    if (this.#builds.has(definition.name) || built?.lacksTexts === false || this.#builds.size >= buildsMax) return null;
    const loadedRows = this.#loadedRows(definition);
    if (loadedRows === null || !indexes.admits(definition, loadedRows, missRows)) return null;
    return built ?? indexes.begin(definition);
  }

  /** Returns `Build.waited`. */
  #start(indexes: readonly OrderedIndex[]): Promise<void> {
    const { cache, clock, log } = this.#options;
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = clock.after(waitMsMax, resolve);
    const names = indexes.map(({ definition }) => definition.name);
    const loadedRows = Math.max(...indexes.map(({ definition }) => this.#loadedRows(definition) ?? 0));
    const ended = this.#build(indexes)
      .catch((error: unknown) => {
        if (!(error instanceof GraphError)) log.warn({ err: error }, 'an index could not be built in memory');
        for (const index of indexes)
          if (index.trueSince === null || index.lacksTexts) cache.indexes.drop(index, Math.max(index.size, loadedRows));
      })
      .finally(() => {
        for (const name of names) for (const held of [this.#builds, this.#missed]) held.delete(name);
        cancel();
        resolve();
        this.#turns.passOn();
      });
    for (const name of names) this.#builds.set(name, { waited: promise, ended });
    return promise;
  }

  /** How many entities may have to be loaded. Null: the index cannot be built. */
  #loadedRows({ shape, scope }: IndexDefinition): number | null {
    const { coverage } = this.#options.cache;
    if (scope.kind !== 'list') return scope.kind === 'head' ? scope.query.length : 0;
    const { from, association } = scope.list;
    if (shape === edgesShape) return coverage.hasEdgeRecords(from, association) ? 0 : null;
    const isWhole = coverage.coversType(shape.type);
    if (scope.count <= edgesHeldMax) return isWhole && !coverage.isPartial ? 0 : scope.count;
    return isWhole && scope.count <= thresholds.listRows && coverage.coversEdges(from, association) ? 0 : null;
  }

  async #build(indexes: readonly OrderedIndex[]): Promise<void> {
    const { cache } = this.#options;
    const [first, ...others] = indexes.filter(({ trueSince }) => trueSince === null);
    if (first !== undefined) {
      const { scope, shape } = first.definition;
      const rows = new GatheredRows([first, ...others], Math.min(gathered.bytesMax, cache.bytesMax * gathered.share));
      let last: EntityId | undefined;
      await this.#nextSlice(rows.indexes);
      if (scope.kind === 'head') last = await this.#gatherHead(rows, scope.query);
      else if (scope.kind === 'type') await this.#gatherType(rows);
      else if (scope.count > edgesHeldMax || shape === edgesShape) await this.#gatherLongList(rows, scope.list);
      else await this.#gatherList(rows, scope.list, scope.count);
      await this.#putGathered(rows);
      for (const index of rows.indexes) cache.indexes.finish(index, cache.appliedIndex, last);
    }
    for (const index of indexes) await this.#readTexts(index);
  }

  /** Adds the words of the unread long texts. It loads a few at a time, and the cache evicts them first. */
  async #readTexts(index: OrderedIndex): Promise<void> {
    const { cache } = this.#options;
    while (index.words !== null && index.lacksTexts && cache.indexes.holds(index)) {
      const { words } = index;
      const [pinned, texts] = [new PinnedValues(cache), nextTexts(words)];
      const missing = texts.map(({ reference }) => reference.id).filter((id) => pinned.entity(id) === undefined);
      if (missing.length > 0)
        await loadAndWait(
          this.#options,
          pinned,
          missing.map((id) => ({ kind: 'entity', id })),
        );
      const contents = texts.map(({ reference }) => pinned.entity(reference.id));
      if (contents.every((each) => each === undefined)) throw interrupted();
      // A text that was evicted meanwhile is loaded in the next round.
      for (const [nth, text] of texts.entries())
        if (words.isUnread(text) && contents[nth] !== undefined)
          await this.#inSlices(index, words.read(text, textIn(contents[nth])));
    }
    cache.makeSpace();
  }

  /** `work` changes the index, and yields its steps. */
  async #inSlices(index: OrderedIndex, work: Iterator<number, void>): Promise<void> {
    const slice = { isLast: false };
    for (;;) {
      this.#options.cache.indexes.resizing(index, () => {
        while (!slice.isLast && !this.#turns.isSliceOver) {
          const next = work.next();
          if (next.done === true) slice.isLast = true;
          else this.#turns.steps += next.value;
        }
      });
      if (slice.isLast) return;
      await this.#nextSlice([index]);
    }
  }

  /** All entities of the type, from a whole cache. */
  async #gatherType(rows: GatheredRows): Promise<void> {
    const { cache } = this.#options;
    const { type } = rows.indexes[0].definition.shape;
    for (const id of cache.idsOfType(type)) {
      if (id === null) this.#turns.steps += 1;
      else this.#gather(rows, id, cache.entity(id), null);
      if (this.#mustPause(rows)) await this.#pause(rows);
    }
    if (!cache.coverage.coversType(type)) throw interrupted();
  }

  /** A list whose edges all have records of their own, from a whole cache. */
  async #gatherLongList(rows: GatheredRows, { from, association }: IndexedList): Promise<void> {
    const { cache } = this.#options;
    for (const id of cache.endsOfEdges(from, association)) {
      const edge = id === null ? null : cache.association(from, association, id);
      if (id === null || edge === null) this.#turns.steps += 1;
      else if (rows.indexes[0].definition.shape === edgesShape) this.#gatherEdge(rows, edge);
      else this.#gather(rows, id, cache.entity(id), edge);
      if (this.#mustPause(rows)) await this.#pause(rows);
    }
    if (!cache.coverage.coversEdges(from, association)) throw interrupted();
  }

  #gatherEdge(rows: GatheredRows, edge: Association | undefined): void {
    if (edge === undefined) throw interrupted();
    rows.add(0, keyOfTime(edge.time), edge.to);
    this.#turns.steps += 1;
  }

  async #gatherList(rows: GatheredRows, { from, association: type }: IndexedList, count: number): Promise<void> {
    const pinned = new PinnedValues(this.#options.cache);
    // The list may have grown meanwhile.
    const length = Math.min(2 * count, edgesHeldMax) + 1;
    // An index that holds values of the edges needs these again when an entity changes.
    const isScan = !rows.indexes.some(({ definition }) => definition.shape.needsEdge);
    if (pinned.list(from, type, length) === undefined)
      await loadAndWait(this.#options, pinned, [{ kind: 'list', from, type, length }], { isScan });
    const prefix = pinned.list(from, type, length);
    if (prefix?.complete !== true) throw interrupted();
    const members = prefix.edges.map((edge) => ({ id: edge.to, edge }));
    await this.#gatherMembers(rows, members);
  }

  /**
   * The database answers at a log index since the build began. So every entity up to the last unchanged one of its answer is in that answer, or was
   * changed by an entry. Resolves to that last one; undefined: no more entities follow.
   */
  async #gatherHead(rows: GatheredRows, query: IndexedQuery): Promise<EntityId | undefined> {
    const { cache, clock, fills, progress } = this.#options;
    const [min, deadline] = [cache.appliedIndex, clock.monotonicMs() + fetchMsMax];
    const { asOfIndex, results } = await fills.query([query], { min, deadline });
    await progress.whenApplied(asOfIndex, deadline);
    const [result] = results;
    if (asOfIndex < min || result?.kind !== 'ids' || result.isPartial === true) throw interrupted();
    const members = result.ids.map((id) => ({ id, edge: null }));
    await this.#gatherMembers(rows, members);
    if (members.length < query.length) return undefined;
    // The last entity is chosen after the rows are added, because entries may change entities while that pauses.
    await this.#putGathered(rows);
    const last = result.ids.findLast((id) => !rows.indexes[0].changed.has(id));
    if (last === undefined) throw interrupted();
    return last;
  }

  async #gatherMembers(rows: GatheredRows, members: readonly Member[]): Promise<void> {
    const { cache } = this.#options;
    const missing = await this.#gatherKnown(rows, members, new PinnedValues(cache));
    for (let start = 0; start < missing.length; start += entitiesPerFill) {
      const some = missing.slice(start, start + entitiesPerFill);
      const [pinned, keys] = [new PinnedValues(cache), some.map(({ id }): CacheKey => ({ kind: 'entity', id }))];
      await loadAndWait(this.#options, pinned, keys, { isBackground: true, isScan: true });
      if ((await this.#gatherKnown(rows, some, pinned)).length > 0) throw interrupted();
    }
  }

  /** Resolves to the members whose entities are not in memory. */
  async #gatherKnown(rows: GatheredRows, members: readonly Member[], pinned: PinnedValues): Promise<readonly Member[]> {
    const missing: Member[] = [];
    for (const member of members) {
      const entity = pinned.entity(member.id);
      if (entity === undefined) {
        missing.push(member);
        this.#turns.steps += 1;
      } else this.#gather(rows, member.id, entity, member.edge);
      if (this.#mustPause(rows)) await this.#pause(rows);
    }
    return missing;
  }

  /** Adds an entity to the rows of a build. A value is undefined if it was evicted. */
  #gather(
    rows: GatheredRows,
    id: EntityId,
    entity: Entity | null | undefined,
    edge: Association | null | undefined,
  ): void {
    if (entity === undefined || edge === undefined) throw interrupted();
    const { indexes } = this.#options.cache;
    this.#turns.steps += stepsFor(entity);
    for (const [nth, index] of rows.indexes.entries()) {
      if (!indexes.holds(index)) continue;
      const { shape } = index.definition;
      const values = rowValues(shape, entity, edge);
      const keys = values === null ? [] : shape.keysOf(values);
      indexes.expect(index, id);
      for (const key of keys) rows.add(nth, key, id);
      this.#turns.steps += stepsForTexts(values ?? []) + keys.length;
      if (!this.#gatherCells(index, entity, edge, this.#options.cache)) rows.withoutCells.push({ index, id, edge });
      const { words } = index;
      if (words !== null && entity !== null)
        indexes.resizing(index, () => (this.#turns.steps += words.put(entity).steps));
    }
  }

  /** Returns false if a single association is missing. */
  #gatherCells(index: OrderedIndex, entity: Entity | null, edge: Association | null, graph: GraphView): boolean {
    const { table, type } = index.definition.shape;
    if (table === undefined || entity === null || !isOneOf(type, entity.type) || index.changed.has(entity.id))
      return true;
    const cells = table.cellsOf(entity, edge, graph);
    if (cells === undefined) return false;
    this.#options.cache.indexes.setCells(index, entity.id, { cells, isListed: true });
    this.#turns.steps += cells.length / 2;
    return true;
  }

  /** A cache that is too small for the graph may have the entities of a table without their associations. */
  async #loadCells({ withoutCells }: GatheredRows): Promise<void> {
    const [members, pinned] = [withoutCells.splice(0), new PinnedValues(this.#options.cache)];
    const keys = members.flatMap(({ id, index }): CacheKey[] => [
      { kind: 'entity', id },
      ...(index.definition.shape.followed ?? []).map((type) => ({ kind: 'list' as const, from: id, type, length: 1 })),
    ]);
    const { appliedIndex } = this.#options.cache;
    const missing = keys.filter((key) => {
      const value = pinned.valueOf(key);
      // The load may evict it.
      if (value !== undefined) pinned.pin(key, value, appliedIndex);
      return value === undefined;
    });
    await loadAndWait(this.#options, pinned, missing, { isBackground: true, isScan: true });
    for (const { id, edge, index } of members) {
      const entity = pinned.entity(id);
      if (entity === undefined || !this.#gatherCells(index, entity, edge, pinned)) throw interrupted();
    }
  }

  #mustPause(rows: GatheredRows): boolean {
    return this.#turns.isSliceOver || rows.isFull;
  }

  #pause(rows: GatheredRows): Promise<void> {
    return rows.isFull ? this.#putGathered(rows) : this.#nextSlice(rows.indexes);
  }

  async #putGathered(rows: GatheredRows): Promise<void> {
    if (rows.withoutCells.length > 0) await this.#loadCells(rows);
    for (const { index, idsByKey } of rows.take())
      for (const [key, ids] of idsByKey)
        for (let start = 0; start < ids.length; start += runLengthMax) {
          const run = ids.slice(start, start + runLengthMax);
          this.#options.cache.indexes.put(index, key, run);
          this.#turns.steps += 1 + run.length / rowsPerStep;
          if (this.#turns.isSliceOver) await this.#nextSlice(rows.indexes);
        }
  }

  /** Builds take turns. Rejects if all of its indexes were evicted meanwhile. */
  async #nextSlice(indexes: readonly OrderedIndex[]): Promise<void> {
    const { cache } = this.#options;
    cache.makeSpace();
    await this.#turns.next();
    if (!indexes.some((index) => cache.indexes.holds(index))) throw interrupted();
  }
}

/** Equal for the indexes that can be built together, since they are made from the same entities. */
export function sourceOf({ name, scope, shape }: IndexDefinition): string {
  if (scope.kind === 'head' || shape === edgesShape) return name;
  return scope.kind === 'type' ? shape.type : listName(scope.list);
}

/** The rows that a build has gathered for its indexes. Rows with one key are added several times faster together. */
class GatheredRows {
  readonly indexes: readonly [OrderedIndex, ...OrderedIndex[]];
  /** The entities whose cells need associations that are not cached. */
  readonly withoutCells: (Member & { readonly index: OrderedIndex })[] = [];
  readonly #bytesMax: number;
  #gathered: readonly { readonly index: OrderedIndex; readonly idsByKey: Map<string, EntityId[]> }[] = [];
  #keys = 0;
  #rows = 0;

  constructor(indexes: GatheredRows['indexes'], bytesMax: number) {
    this.indexes = indexes;
    this.#bytesMax = bytesMax;
    this.take();
  }

  get isFull(): boolean {
    const keys = this.#keys;
    if (this.withoutCells.length >= entitiesPerFill) return true;
    return keys >= gathered.keysMax || keys * gathered.keyBytes + this.#rows * gathered.rowBytes >= this.#bytesMax;
  }

  /** `nth`: of `indexes`. */
  add(nth: number, key: string, id: EntityId): void {
    const idsByKey = this.#gathered[nth]?.idsByKey;
    const others = idsByKey?.get(key);
    if (others === undefined) {
      idsByKey?.set(key, [id]);
      this.#keys += 1;
    } else others.push(id);
    this.#rows += 1;
  }

  take() {
    const taken = this.#gathered;
    this.#gathered = this.indexes.map((index) => ({ index, idsByKey: new Map() }));
    this.#keys = this.#rows = 0;
    return taken;
  }
}

function nextTexts(words: InvertedIndex): readonly LongText[] {
  const texts: LongText[] = [];
  let bytes = 0;
  for (const text of words.unread()) {
    bytes += text.reference.bytes;
    if (texts.push(text) === entitiesPerFill || bytes >= textBytesPerFill) break;
  }
  return texts;
}

function interrupted(): GraphError {
  return new GraphError('BUSY', 'the cache has changed too much while an index was built');
}
