import type { ListEnds, ListPrefix } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { AssociatedCondition, Conditions, KeyedCombination } from '#server/graph/query/indexed-query.ts';
import { Scan, tooManyAssociated, type ScannedGraph, type ScanOptions, type Truth } from '#server/graph/query/scan.ts';
import type { SubjectProperty } from '#server/graph/rules/access-rules.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader, Reader } from '../context/reader.ts';
import type { MemoReader } from '../context/run-memo.ts';
import type { Actor } from './actors.ts';
import { PastReader, unknownHolder } from './past-reader.ts';
import { boundConditions } from '#server/graph/query/id-parameters.ts';
import { StepMeter } from '../context/long-work.ts';
import { bound } from '#server/graph/bound.ts';

/** Reads the whole graph, including hidden entities. */
export type UnfilteredReader = GraphReader &
  MemoReader &
  Pick<Reader, 'work' | 'charge' | 'queryIfIndexed' | 'holdsAll' | 'cachedCount' | 'isDeleting'> &
  Pick<Reader, 'ends' | 'newest'> &
  Partial<Pick<Reader, 'prepared' | 'endsIfCached' | 'existsByInverse'>>;

/** The part of it by which rules are decided. */
export interface RuleReader extends Omit<
  UnfilteredReader,
  'count' | 'cachedCount' | 'queryIfIndexed' | 'isDeleting' | 'ends' | 'newest'
> {
  /** Rules read lists only from their heads. */
  ends(from: EntityId, type: AssociationType, length: number): MaybePromise<ListEnds>;
  newest(from: EntityId, type: AssociationType, name: 'to'): MaybePromise<EntityId | null>;
}

const stepsPerClockReading = bound(32, { small: 2 });

/** Undefined: values are missing. */
type Attempt<Decision> = (id: EntityId, where: Conditions) => Decision | undefined;

const noId = 0 as EntityId;
const always: Conditions = [];

/** The result of each search. It is null if it depends on `lostProperties`. */
type Searches = Map<EntityId | string, MaybePromise<boolean | null>>;

interface KnownInRun {
  readonly run: number;
  readonly scan: Scan;
  searched: Map<AssociatedCondition, Searches> | null;
}

/** Lets `Scan` decide conditions in a query. It works on the values that are in memory, and begins again when the missing ones are loaded. */
export class ScannedReader implements ScannedGraph {
  readonly #reader: RuleReader;
  readonly #declarations: Declarations;
  readonly #options: ScanOptions;
  #known: KnownInRun | null = null;
  /** Of the present attempt at a decision. */
  #loading: Promise<unknown>[] | null = null;
  #lookups = 0;
  readonly #meter = new StepMeter();

  constructor(reader: RuleReader, declarations: Declarations, options: ScanOptions = {}) {
    this.#reader = reader;
    this.#declarations = declarations;
    this.#options = options;
  }

  get isPast(): boolean {
    return this.#reader instanceof PastReader;
  }

  get #inRun(): KnownInRun {
    const { run } = this.#reader;
    if (this.#known?.run === run) return this.#known;
    const scan = new Scan(this.#declarations, this, { isFrozen: true, ...this.#options });
    return (this.#known = { run, scan, searched: null });
  }

  /** Whether an entity is known to meet the conditions. */
  holdsFor(id: EntityId, where: Conditions): MaybePromise<boolean> {
    return where.length === 0 || this.decide(this.#holdsFor, false, id, where);
  }

  readonly #holdsFor: Attempt<boolean> = (id, where) => this.#inRun.scan.holdsFor(id, where);

  /** The same for an entity that is loaded already. */
  meets(entity: Entity, where: Conditions): MaybePromise<boolean> {
    return where.length === 0 || this.decide(() => this.#inRun.scan.meets({ entity, edge: null }, where), false);
  }

  /** The entity that a client acts as. Null: it has none. */
  personOf(client: Pick<Actor, 'person' | 'subject'>, property: SubjectProperty): MaybePromise<EntityId | null> {
    return client.person ?? this.decide(() => subjectEntity(this, property, client.subject), null);
  }

  /**
   * Calls `attempt`, and again after each load, until all values that it needs are in memory. `ifUnknown`: the decision if
   * it depends on `lostProperties`. The attempt gets `id` and `where`, which spares a closure for every entity.
   */
  decide<Decision>(attempt: Attempt<Decision>, ifUnknown: Decision, id = noId, where = always): MaybePromise<Decision> {
    // Reading the clock takes longer than most decisions.
    const isQuick = this.#meter.steps++ < stepsPerClockReading && !this.#reader.work.isWaiting;
    if (isQuick) return this.#decideNow(attempt, ifUnknown, id, where);
    return this.#decideInSlice(attempt.bind(null, id, where), ifUnknown);
  }

  #decideInSlice<Decision>(attempt: () => Decision | undefined, ifUnknown: Decision): MaybePromise<Decision> {
    return this.#reader.work.step(() => {
      this.#meter.steps = 0;
      return this.#decideNow(attempt, ifUnknown);
    });
  }

  #decideNow<Result>(attempt: Attempt<Result>, ifUnknown: Result, id = noId, where = always): MaybePromise<Result> {
    // The search of a list is an attempt within another one.
    const outerLoading = this.#loading;
    const outerLookups = this.#lookups;
    this.#loading = null;
    this.#lookups = 0;
    try {
      const decision = attempt(id, where);
      return decision === undefined ? this.#decideWhenLoaded(attempt.bind(null, id, where), ifUnknown) : decision;
    } finally {
      this.#loading = outerLoading;
      this.#lookups = outerLookups;
    }
  }

  #decideWhenLoaded<Decision>(attempt: () => Decision | undefined, ifUnknown: Decision): MaybePromise<Decision> {
    if (this.#loading === null) {
      // An unknown search counts only if the conditions around it depend on it.
      if (ifUnknown === false && this.#reader instanceof PastReader) this.#reader.hasGap = true;
      return ifUnknown;
    }
    // The next attempt repeats them. A query that is within the limit with a full cache must also be with an empty one.
    this.#reader.charge(-this.#lookups);
    return andThen(allOf(this.#loading), () => this.decide(attempt, ifUnknown));
  }

  charge(steps: number): boolean {
    return this.#meter.charge(steps);
  }

  entity(id: EntityId): Entity | null | undefined {
    return this.#lookedUp(this.#reader.entity(id));
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    return this.#lookedUp(this.#reader.unique(type, key));
  }

  holdersOf({ space }: KeyedCombination, key: string): readonly EntityId[] | null | undefined {
    const id = this.unique(space, key);
    if (id === null) return [];
    if (id === unknownHolder) return null;
    return id === undefined ? undefined : [id];
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    return this.#lookedUp(this.#reader.association(from, type, to));
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    return this.#lookedUp(this.#reader.list(from, type, length));
  }

  ends(from: EntityId, type: AssociationType, length: number): readonly EntityId[] | undefined {
    return this.#lookedUp(this.#reader.ends(from, type, length))?.ids;
  }

  newest(from: EntityId, type: AssociationType): EntityId | null | undefined {
    return this.#lookedUp(this.#reader.newest(from, type, 'to'));
  }

  once(condition: AssociatedCondition, part: EntityId | string, search: () => Truth): Truth {
    const searched = (this.#inRun.searched ??= new Map<AssociatedCondition, Searches>());
    const results: Searches = searched.get(condition) ?? new Map();
    searched.set(condition, results);
    let result = results.get(part);
    if (result === undefined) {
      result = andThen(this.decide(search, null), (value) => {
        // The result replaces its promise, since the next attempt must find it without waiting.
        results.set(part, value);
        return value;
      });
      results.set(part, result);
    }
    return this.#inMemory(result) ?? undefined;
  }

  askDatabase(from: EntityId, condition: AssociatedCondition): Truth {
    const entity = this.entity(from);
    if (!entity) return entity === null ? false : undefined;
    const where = boundConditions([{ kind: 'ids', ids: [from] }, condition], this.#options.parameters);
    const result = this.#lookedUp(
      this.#reader.query({ kind: 'count-indexed', type: entity.type, within: null, where }),
    );
    if (result === undefined || result.kind === 'number') return result && result.value > 0;
    throw result.kind === 'index-missing' ? indexMissing() : tooManyAssociated();
  }

  #lookedUp<Value>(value: MaybePromise<Value>): Value | undefined {
    this.#lookups += 1;
    this.#meter.steps += 1;
    return this.#inMemory(value);
  }

  #inMemory<Value>(value: MaybePromise<Value>): Value | undefined {
    if (!isPromise(value)) return value;
    (this.#loading ??= []).push(value);
    return undefined;
  }
}

export function indexMissing(): GraphError {
  return new GraphError('DATABASE_BEHIND', 'the database is still building an index that this list needs: try again');
}
