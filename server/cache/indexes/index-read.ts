import { bound } from '#server/graph/bound.ts';
import { newestOfPrefix, type CachedEnds, type CacheKey, type ListPrefix } from '#server/graph/cache-key.ts';
import { dependencyOnKey, type Dependency, type OnDependency } from '#server/graph/dependencies.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import type { Conditions, IndexedList, KeyedCombination } from '#server/graph/query/indexed-query.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import type { IndexDeclarations } from '#server/graph/query/property-indexes.ts';
import { Scan, type ScannedGraph, type Truth } from '#server/graph/query/scan.ts';
import { thresholds, type Thresholds } from '#server/graph/query/thresholds.ts';
import type { CachedIndexes } from './cached-indexes.ts';
import { positionOfColumn, tableShape, type ColumnName, type Holders, type IndexShape } from './index-shapes.ts';
import { defineIndex, type IndexDefinition, type IndexScope, type OrderedIndex } from './ordered-index.ts';
import { stepsFor } from '#server/graph/query/steps.ts';

/** The most work for one plan of a query. It cannot pause. */
const stepsMax = bound(4_000, { small: 40 });

/** Unpacking this many edges of a list is one step, and so is reading this many of their ends. */
const edgesPerStep = 8;
const endsPerStep = 32;

/** Where the candidates of a list come from, as operators read it. */
export const sources = {
  stored: 'the stored count of the list',
  named: 'the entities that its conditions name',
  edges: 'the cached edges of the list',
  index: 'an index in the order of the list',
  columns: 'a table of the columns that it is filtered or grouped by',
  backwards: 'the lists that its conditions lead back to',
  total: 'the kept count for strangers, and the exceptions for this client',
  words: 'the index of words',
} as const;

export type SourceName = keyof typeof sources;

/** Why the database has to answer a query, as operators read it. */
export const reasons = {
  kind: 'only the database answers this kind of query',
  off: 'indexes in memory are turned off at this node',
  undeclared: 'the schema of this node does not declare an index that it needs',
  tooMany: 'no index in memory narrows it down, so too many entities would have to be checked',
  tooMuch: 'the operation has too many sorted or filtered lists',
  notWhole: 'the cache does not hold the whole graph',
  beyondHead: 'it reads beyond the cached head of its list',
  notBuilt: 'its index in memory is not built yet, or does not fit',
  changed: 'the list has changed while the operation waited',
} as const;

export type Reason = (typeof reasons)[keyof typeof reasons];

interface CachedEdges {
  /** Undefined if the cached prefix does not reach the page. */
  page(query: PageQuery): ListPrefix | undefined;
  hasEdgeRecords(from: EntityId, type: AssociationType): boolean;
}

/** What queries are answered from. */
export interface IndexedGraph {
  readonly declarations: IndexDeclarations;
  readonly indexes: CachedIndexes;
  readonly view: GraphView & CachedEnds;
  /** Seeks in the lists of `view`. Without it, a list is only read from its head. */
  readonly edges?: CachedEdges | undefined;
  /** Whether the cache has all entities of the type. */
  readonly isWhole: (type: EntityType) => boolean;
  /** How many entities of the type the cache has. */
  readonly countOfType: (type: EntityType) => number;
  /** Whether a single association may still have several edges. */
  readonly wasList: (type: AssociationType) => boolean;
  /** The last entry that may have touched one of the dependencies. Null: `view` is at an earlier one. */
  readonly versionOf: (dependencies: readonly Dependency[]) => LogIndex | null;
  /** Default: `thresholds`. */
  readonly limits?: Thresholds | undefined;
}

/** One attempt to answer a query in memory. It records what was read and what was missing. Its result counts only if it `isAnswered`. */
export class IndexRead implements ScannedGraph {
  readonly graph: IndexedGraph;
  readonly limits: Thresholds;
  /** The dependencies of the values that were looked up. */
  readonly ofValues: Dependency[] = [];
  /** The same for the indexes. Unlike values, they cannot be read as they were at an earlier log index. */
  readonly ofRanges: Dependency[] = [];
  readonly missingKeys: CacheKey[] = [];
  readonly missingIndexes: IndexDefinition[] = [];
  /** Why the database must answer. Null if loading what is missing may help. */
  reason: Reason | null = null;
  /** What the planner has chosen. */
  source: SourceName = 'edges';
  /** The latest `trueSince` of the indexes. */
  trueSince = 0;
  steps = 0;
  /** An entity takes this many times its steps, since each condition reads it. */
  readonly #weight: number;
  readonly #stepsMax: number;
  #scan: Scan | undefined;

  readonly note: OnDependency = (dependency) => void this.ofRanges.push(dependency);

  constructor(graph: IndexedGraph, weight: number, stepsFactor = 1) {
    this.#stepsMax = stepsFactor * stepsMax;
    this.graph = graph;
    this.limits = graph.limits ?? thresholds;
    this.#weight = weight;
  }

  get isAnswered(): boolean {
    return this.reason === null && this.missingKeys.length === 0 && this.missingIndexes.length === 0;
  }

  get stepsLeft(): number {
    return this.#stepsMax - this.steps;
  }

  /** Another attempt with the same bounds. This one does not learn what it reads. */
  another(): IndexRead {
    return new IndexRead(this.graph, this.#weight, this.#stepsMax / stepsMax);
  }

  /**
   * Does work that this attempt can do without, in at most this many steps. Returns null if they are not enough. The
   * answer depends on what the work has read only if it has a result.
   */
  trying<Result>(steps: number, work: (read: IndexRead) => Result | null): Result | null {
    const read = new IndexRead(this.graph, this.#weight, Math.min(steps, this.stepsLeft / 2) / stepsMax);
    const result = work(read);
    this.charge(Math.min(read.steps, read.#stepsMax));
    if (read.reason !== null) return null;
    this.missingKeys.push(...read.missingKeys);
    this.missingIndexes.push(...read.missingIndexes);
    if (result === null) return null;
    this.ofValues.push(...read.ofValues);
    this.ofRanges.push(...read.ofRanges);
    this.trueSince = Math.max(this.trueSince, read.trueSince);
    return result;
  }

  giveUp(reason: Reason): undefined {
    this.reason ??= reason;
  }

  /** Returns whether the attempt may go on. */
  charge(steps: number): boolean {
    this.steps += steps;
    return this.affords(0);
  }

  /** Gives up at once if this many more steps would be too many. */
  affords(steps: number): boolean {
    if (this.steps + steps > this.#stepsMax) this.giveUp(reasons.tooMany);
    return this.reason === null;
  }

  index(definition: IndexDefinition): OrderedIndex | undefined {
    const index = this.graph.indexes.find(definition);
    if (index === undefined || index.lacksTexts) return void this.missingIndexes.push(definition);
    this.trueSince = Math.max(this.trueSince, index.trueSince ?? 0);
    this.note(index.dependency);
    return index;
  }

  /** The table of a list or a type. One that lacks a column is replaced by a wider one, so each has only one. */
  tableOf(holders: Holders, scope: IndexScope, columns: readonly ColumnName[]): OrderedIndex | undefined {
    const definition = defineIndex(tableShape(holders, []), scope);
    const held = this.graph.indexes.named(definition)?.definition.shape ?? definition.shape;
    const lacking = columns.filter((column) => positionOfColumn(held, column) < 0);
    const shape = lacking.length === 0 ? held : tableShape(holders, [...(held.table?.columns ?? []), ...lacking]);
    return this.index({ ...definition, shape });
  }

  /** The length of a list, if the cache has it. It is not recorded as a dependency, so use it only to choose a plan. */
  cachedCount({ from, association }: IndexedList): number | undefined {
    return this.graph.view.count(from, association);
  }

  storedCount({ from, association: type }: IndexedList): number | undefined {
    this.source = 'stored';
    return this.#read({ kind: 'count', from, type }, this.graph.view.count(from, type), 1);
  }

  /** Whether each entity has at most one such association. */
  isSingle(association: AssociationType): boolean {
    const { declarations, wasList } = this.graph;
    return declarations.associations?.get(association)?.single === true && !wasList(association);
  }

  /** An index of all entities of a type. Only a whole cache can build it. */
  indexOfType(shape: IndexShape): OrderedIndex | undefined {
    const definition = defineIndex(shape, { kind: 'type' });
    const canHold = this.graph.isWhole(shape.type) || this.graph.indexes.find(definition) !== undefined;
    return canHold ? this.index(definition) : this.giveUp(reasons.notWhole);
  }

  /** `edge`: by which the entity is listed, if a condition is about that. */
  meets(id: EntityId, where: Conditions, edge: Association | null = null): Truth {
    if (where.length === 0) return true;
    this.#scan ??= new Scan(this.graph.declarations, this, { isFrozen: true });
    if (!this.charge(this.#weight / 4)) return undefined;
    if (edge === null) return this.#scan.holdsFor(id, where);
    const entity = this.entity(id);
    return entity === null ? false : entity && this.#scan.meets({ entity, edge }, where);
  }

  entity(id: EntityId): Entity | null | undefined {
    if (this.reason !== null) return undefined;
    const entity = this.graph.view.entity(id);
    return this.#read({ kind: 'entity', id }, entity, this.#weight * stepsFor(entity));
  }

  association(
    from: EntityId,
    type: AssociationType,
    to: EntityId,
    weight = this.#weight,
  ): Association | null | undefined {
    if (this.reason !== null) return undefined;
    const edge = this.graph.view.association(from, type, to);
    return this.#read({ kind: 'association', from, type, to }, edge, weight * stepsFor(edge));
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    if (this.reason !== null) return undefined;
    const prefix = this.graph.view.list(from, type, length);
    const edges = Math.min(length, prefix?.edges.length ?? 0);
    return this.#read({ kind: 'list', from, type, length }, prefix, 1 + edges / edgesPerStep);
  }

  newest(from: EntityId, type: AssociationType): EntityId | null | undefined {
    const end = this.reason === null ? this.graph.view.newest(from, type, 'to') : undefined;
    if (end !== undefined) return this.#read({ kind: 'list', from, type, length: 1 }, end, 1);
    const prefix = this.list(from, type, 1);
    return prefix && newestOfPrefix(prefix, 'to');
  }

  /** The ends of `list`. */
  ends(from: EntityId, type: AssociationType, length: number): readonly EntityId[] | undefined {
    const ids = this.reason === null ? this.graph.view.ends(from, type, length)?.ids : undefined;
    if (ids === undefined) return this.list(from, type, length)?.edges.map(({ to }) => to);
    return this.#read({ kind: 'list', from, type, length }, ids, 1 + ids.length / endsPerStep);
  }

  /** A page, if the cached prefix of its list reaches it. Otherwise nothing counts as missing. */
  seek(query: PageQuery): ListPrefix | undefined {
    const { from, type, length } = query;
    const page = this.reason === null ? this.graph.edges?.page(query) : undefined;
    return page && this.#read({ kind: 'list', from, type, length }, page, 1 + page.edges.length / edgesPerStep);
  }

  holdersOf({ space }: KeyedCombination, key: string): readonly EntityId[] | undefined {
    if (this.reason !== null) return undefined;
    const id = this.#read({ kind: 'unique', type: space, key }, this.graph.view.unique(space, key), 2);
    if (id === undefined) return undefined;
    return id === null ? [] : [id];
  }

  askDatabase(): Truth {
    return this.giveUp(reasons.tooMany);
  }

  #read<Value>(key: CacheKey, value: Value | undefined, steps: number): Value | undefined {
    if (value === undefined) this.missingKeys.push(key);
    else this.ofValues.push(dependencyOnKey(key));
    return this.charge(steps) ? value : undefined;
  }
}
