import { noClient } from '#server/scheduling/fair-queue.ts';
import DataLoader from 'dataloader';
import { endsOfPrefix, fillWeightMax, newestOfPrefix, portionsOf, weightOf } from '#server/graph/cache-key.ts';
import type { CachedEnds, ListEnds, ListPrefix, StoreQuery, StoreResult, CacheKey } from '#server/graph/cache-key.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType, TimeMs } from '#server/graph/identifiers.ts';
import { dependencyOnKey, type Dependency, type OnDependencies } from '#server/graph/dependencies.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import type { ReadSession } from '#server/cluster/node-service.ts';
import { bound } from '#server/graph/bound.ts';
import { dependsOnClient } from '#server/graph/rules/client-conditions.ts';
import { edgesAfter, type WantedEdges } from './edges-after.ts';
import { LongWork } from './long-work.ts';
import { andThen, isPromise, type MaybePromise } from './maybe-promise.ts';
import { NeedMap, needText, weightOfNeed, type Need } from './needs.ts';
import { inLaterSlice } from './time-slices.ts';
import { RemainingReader } from './remaining-reader.ts';
import { narrower, reuses, type Reuse } from './reuse.ts';
import { policyOf } from './run-policy.ts';
import type { AnswerMemory } from '../memory/answer-memory.ts';
import { estimatedBytes, missedQueryBytes } from '../memory/estimates.ts';

/** Look-ups in one run. Beyond this number the operation fails with LIMIT_EXCEEDED, since it would block the node for everyone else. */
const lookupsPerRunMax = 100_000;
const lookupsPerPayment = 128;
/** The look-ups of the loop of a field, for one list and for all lists of a run. */
export const loopLookupsMax = { ofList: bound(4_000, { small: 60 }), ofRun: 400_000 };

type KeyOf<Kind> = Extract<CacheKey, { readonly kind: Kind }>;

/** A page takes hundreds of look-ups, so none of them creates a closure. */
const finders = {
  entity: ({ id }: KeyOf<'entity'>, session: ReadSession) => session.entity(id),
  unique: ({ type, key }: KeyOf<'unique'>, session: ReadSession) => session.unique(type, key),
  association: ({ from, type, to }: KeyOf<'association'>, session: ReadSession) => session.association(from, type, to),
  count: ({ from, type }: KeyOf<'count'>, session: ReadSession) => session.count(from, type),
  list: ({ from, type, length }: KeyOf<'list'>, session: ReadSession) => session.list(from, type, length),
};

interface RunOptions {
  /** A small fill waits while this holds, to take further misses along. */
  readonly isFindingMore?: () => boolean;
  /** Called for each look-up that goes to a fill. Returns the keys that will probably be missed next. */
  readonly onMiss?: (need: Need) => readonly CacheKey[];
}

/**
 * The look-ups of one operation. A cache hit is returned without a promise. The misses of one level are loaded together, in one fill. A
 * value that could not be loaded fails with its error, in this run and in every later one, and is not requested again. What a large
 * deletion will remove is absent.
 */
export class Reader {
  /** Counts the memory of the look-ups. Null if they are not for the answer to an operation. */
  readonly memory: AnswerMemory | null;
  readonly #session: ReadSession | null;
  /** The errors of failed fills, by key. Null if no fill has failed. */
  #failures: Map<string, unknown> | null = null;
  /** Batches the cache misses. Null if everything was in memory so far. */
  #loader: DataLoader<Need, true> | null = null;
  #failure: GraphError | null = null;
  /** The failure ends only the present run. */
  #isExcused = false;
  #isFindingMore: (() => boolean) | undefined;
  #onMiss: RunOptions['onMiss'];
  /** The look-ups that wait for the next fill to begin. */
  #unsent = 0;
  /** The keys that the next fill takes along. Null: there are none. */
  #ahead: CacheKey[] | null = null;
  /** The last look-up of this run that went to a fill. */
  #loading: Promise<unknown> | null = null;
  #hasMissedQuery = false;
  #lookups = 0;
  /** The look-ups of loops, which have a bound of their own. */
  #looped = 0;
  /** Up to this number of look-ups, their memory is counted. */
  #paidLookups = lookupsPerPayment;
  #hasLooked = false;
  #run = 0;
  /** What the answer depends on. Null if dependencies are not recorded (`noteDependencies`). */
  #dependencies: ReadDependencies | null = null;
  #reuse: Reuse = reuses.unlimited;
  /** The part that is being read. Null if no part of the answer is being read. */
  #part: Part | null = null;
  /** Divides long work into slices. Null if no resolver has needed it. */
  #work: LongWork | null = null;
  #prepared: Map<object, Map<unknown, unknown>> | null = null;
  /** See `noteOwner`. Null: this run knows none. */
  #owners: Map<EntityId, Pick<Association, 'type' | 'to'>> | null = null;
  /** Reads the graph without what a large deletion will remove. Null if none is under way, and undefined until this run asks. */
  #remaining: MaybePromise<RemainingReader | null> | undefined;

  /** `session`: null if the operation does not read the graph. */
  constructor(session: ReadSession | null, memory: AnswerMemory | null = null) {
    this.memory = memory;
    this.#session = session;
  }

  beginRun({ isFindingMore, onMiss }: RunOptions = {}): void {
    this.#onMiss = onMiss;
    this.#hasMissedQuery = false;
    this.#loading = null;
    if (this.#isExcused) this.#failure = null;
    this.#isExcused = false;
    this.#isFindingMore = isFindingMore;
    this.#lookups = 0;
    this.#looped = 0;
    this.#paidLookups = lookupsPerPayment;
    this.#hasLooked = false;
    this.#remaining = undefined;
    this.#prepared = null;
    this.#owners = null;
    this.#run++;
    this.#work?.drop();
    this.#dependencies?.clear();
    this.#loader?.clearAll();
    this.#session?.beginRun(policyOf(this.#run));
  }

  /** Counts the runs. Each sees the graph at its own log index. */
  get run(): number {
    return this.#run;
  }

  /** For work within a field that may outlast a time slice. It ends with its run. */
  get work(): LongWork {
    return (this.#work ??= this.#newWork());
  }

  /** Apart from `work`, where its closures would take memory at every call. */
  #newWork(): LongWork {
    return new LongWork({
      client: this.#session?.client ?? noClient,
      onPause: () => this.#session?.willYield(),
      onTooLong: (error) => (this.#failure ??= error),
    });
  }

  /** What `oncePerRun` keeps for the present run. */
  get prepared(): Map<object, Map<unknown, unknown>> {
    return (this.#prepared ??= new Map());
  }

  /** How many the present run has made. */
  get lookups(): number {
    return this.#lookups;
  }

  /** Counts other work against the limit on look-ups. A negative number gives back look-ups that will be repeated. */
  charge(lookups: number): void {
    if ((this.#lookups += lookups) <= this.#paidLookups) return;
    if (this.#lookups > lookupsPerRunMax) throw this.#tooMany();
    const paid = Math.min(this.#lookups + lookupsPerPayment, lookupsPerRunMax);
    this.memory?.add((paid - this.#paidLookups) * estimatedBytes.lookup);
    this.#paidLookups = paid;
  }

  /** Records the dependencies of every look-up from now on. Call it before the first run. */
  noteDependencies(): void {
    this.#dependencies = new ReadDependencies();
  }

  /**
   * The dependencies that the last run has read, if `noteDependencies` was called. The result stays true until an entry touches one of them. Null:
   * it may change without that, or there are too many dependencies.
   */
  get dependencies(): ReadonlySet<Dependency> | null {
    return this.#dependencies?.all ?? null;
  }

  /** Reads a part of the answer, which may be within another one. */
  readPart<Value>(read: () => Value): ReadPart<Value> {
    const outer = this.#part;
    const whole = outer === null ? this.#dependencies : outer.whole;
    const part: Part = { own: new ReadDependencies(), whole, reuse: reuses.unlimited };
    this.#enter(part);
    try {
      return { value: read(), dependencies: part.reuse.by === 'everybody' ? part.own.all : null };
    } finally {
      if (outer === null) this.#leave(part);
      else this.#enter(outer);
      this.noteRead(part.own.all);
      this.#limitPart(part.reuse);
    }
  }

  get isInPart(): boolean {
    return this.#part !== null;
  }

  /**
   * Reads something on which only the whole answer depends. The part must record a value that it gets at once. If the
   * value has to wait or fails, the part is not cached.
   */
  outsidePart<Value>(read: () => Value): Value {
    const part = this.#part;
    if (part === null) return read();
    let isReady = false;
    this.#leave(part);
    try {
      const value = read();
      isReady = !isPromise(value);
      return value;
    } finally {
      this.#enter(part);
      if (!isReady) this.dropPart();
    }
  }

  /** Who may reuse the answer, after all that the runs have read so far. */
  get reuse(): Reuse {
    return this.#dependencies?.all === null ? narrower(this.#reuse, reuses.untracked) : this.#reuse;
  }

  /** Applies to the answer, and to the part that is being read. */
  limitReuse(reuse: Reuse): void {
    this.#reuse = narrower(this.#reuse, reuse);
    this.#limitPart(reuse);
  }

  /** Keeps the present part from being shared. Call this when you use a decision of the rules that the part does not record. */
  dropPart(): void {
    this.#limitPart(reuses.unrecordedDecision);
  }

  #limitPart(reuse: Reuse): void {
    if (this.#part !== null) this.#part.reuse = narrower(this.#part.reuse, reuse);
  }

  #enter(part: Part): void {
    this.#part = part;
    this.#dependencies = part.own;
  }

  #leave({ whole }: Part): void {
    this.#part = null;
    this.#dependencies = whole;
  }

  /** Notes a value that was read before the present part began, or outside of it. */
  noteKey(key: CacheKey): void {
    this.#dependencies?.add(key);
  }

  /** Notes what a cached part was read from. Null: that is not known. */
  noteRead(dependencies: Iterable<Dependency> | null): void {
    this.#dependencies?.addAll(dependencies);
  }

  /** Call this if the operation reads anything but the graph. No entry shows when that changes, so `dependencies` is null from then on. */
  readsMore(): void {
    this.limitReuse(reuses.outsideGraph);
    this.#dependencies?.giveUp();
  }

  /** From now on every look-up fails with this error. Fields that need no look-up are still answered. */
  fail(error: GraphError): void {
    this.#failure = error;
    this.#isExcused = false;
    this.#prepared = null;
    this.#remaining = null;
    // Nothing may wait for the unfinished work of the last run.
    this.#run++;
    this.#work?.drop();
  }

  entity(id: EntityId): MaybePromise<Entity | null> {
    return this.#isPlain ? this.storedEntity(id) : this.#withoutDoomed.entity(id);
  }

  unique(type: EntityType, key: string): MaybePromise<EntityId | null> {
    return this.#isPlain ? this.storedUnique(type, key) : this.#withoutDoomed.unique(type, key);
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    return this.#isPlain ? this.storedAssociation(from, type, to) : this.#withoutDoomed.association(from, type, to);
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    return this.#isPlain ? this.storedCount(from, type) : this.#withoutDoomed.count(from, type);
  }

  /** At least the newest `length` edges, or all. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    return this.#isPlain ? this.storedList(from, type, length) : this.#withoutDoomed.list(from, type, length);
  }

  /** A list as ids and times: at least `length` edges, or all. `after`: only the edges beyond this position count. */
  ends(from: EntityId, type: AssociationType, length: number, after?: ListPosition): MaybePromise<ListEnds> {
    const cached = this.#cachedEnds?.ends(from, type, length, after);
    if (cached === undefined) return andThen(edgesAfter(this, { from, type, length, after }), endsOfPrefix);
    this.#noteList(from, type);
    return cached;
  }

  /** As `ends`, for a caller that can do without. It loads nothing. */
  endsIfCached(from: EntityId, type: AssociationType, length: number): ListEnds | undefined {
    const cached = this.#cachedEnds?.ends(from, type, length);
    if (cached !== undefined) this.#noteList(from, type);
    return cached;
  }

  /** One member of the first of these edges. Null if there is none. */
  newest<Name extends keyof ListPosition>(
    from: EntityId,
    type: AssociationType,
    name: Name,
    after?: ListPosition,
  ): MaybePromise<ListPosition[Name] | null> {
    let known = this.#cachedEnds?.newest(from, type, name, after);
    if (known === undefined && name === 'to' && after === undefined) known = this.#ownerOf(from, type)?.[name];
    if (known === undefined) return this.#newestOfEdges({ from, type, length: 1, after }, name);
    this.#noteList(from, type);
    return known;
  }

  /**
   * Notes the only end of a single association, which its inverse list has shown: a post among Ada's posts has her as its author.
   * `newest` then need not load it.
   */
  noteOwner(id: EntityId, type: AssociationType, to: EntityId): void {
    (this.#owners ??= new Map()).set(id, { type, to });
  }

  #ownerOf(id: EntityId, type: AssociationType): Partial<ListPosition> | undefined {
    const owner = this.#owners?.get(id);
    return owner?.type === type ? owner : undefined;
  }

  /** Apart from `newest`, where its closure would take memory at every hit. */
  #newestOfEdges<Name extends keyof ListPosition>(
    wanted: WantedEdges,
    name: Name,
  ): MaybePromise<ListPosition[Name] | null> {
    return andThen(edgesAfter(this, wanted), (prefix) => newestOfPrefix(prefix, name));
  }

  /** Null if lists must be read as edges. */
  get #cachedEnds(): CachedEnds | null {
    return this.#failures === null && this.#isPlain ? this.storedEnds() : null;
  }

  #noteList(from: EntityId, type: AssociationType): void {
    this.#beginLookup();
    this.#dependencies?.add({ kind: 'list', from, type, length: 0 });
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    return this.#isPlain ? this.storedQuery(query) : this.#withoutDoomed.query(query);
  }

  /** Whether a large deletion is under way, so that the stored counts of lists and types may be too high. */
  isDeleting(): MaybePromise<boolean> {
    if (this.#remaining === null) return false;
    const known = this.#session === null || this.#failure !== null ? false : this.#session.isDeleting();
    return known ?? andThen(this.storedUnique(deletionUnderWay.type, deletionUnderWay.key), (id) => id !== null);
  }

  /** Whether it is known that no entity is doomed. */
  get #isPlain(): boolean {
    if (this.#remaining === undefined) this.#remaining = this.#remainingOfRun();
    return this.#remaining === null;
  }

  #remainingOfRun(): MaybePromise<RemainingReader | null> {
    const session = this.#session;
    return andThen(this.isDeleting(), (isDeleting) => {
      const options = isDeleting &&
        session && { stored: this.asStored, reader: this, declarations: session.declarations };
      return (this.#remaining = options ? new RemainingReader(options) : null);
    });
  }

  get #withoutDoomed(): GraphReader {
    const remaining = this.#remaining;
    if (!isPromise(remaining)) return remaining ?? this.asStored;
    // The stored value is loaded in the same fill as the key, since it is nearly always the answer.
    const later = <Value>(look: (graph: GraphReader) => MaybePromise<Value>): MaybePromise<Value> =>
      andThen(look(this.asStored), (value) => andThen(remaining, (graph) => (graph === null ? value : look(graph))));
    return {
      entity: (id) => later((graph) => graph.entity(id)),
      unique: (...key) => later((graph) => graph.unique(...key)),
      association: (...edge) => later((graph) => graph.association(...edge)),
      count: (...list) => later((graph) => graph.count(...list)),
      list: (...list) => later((graph) => graph.list(...list)),
      query: (query) => later((graph) => graph.query(query)),
    };
  }

  /** The graph with what a large deletion will remove. */
  get asStored(): GraphReader {
    return {
      entity: this.storedEntity.bind(this),
      unique: this.storedUnique.bind(this),
      association: this.storedAssociation.bind(this),
      count: this.storedCount.bind(this),
      list: this.storedList.bind(this),
      query: this.storedQuery.bind(this),
    };
  }

  protected storedEntity(id: EntityId): MaybePromise<Entity | null> {
    return this.#look(finders.entity, { kind: 'entity', id });
  }

  protected storedUnique(type: EntityType, key: string): MaybePromise<EntityId | null> {
    return this.#look(finders.unique, { kind: 'unique', type, key });
  }

  protected storedAssociation(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    return this.#look(finders.association, { kind: 'association', from, type, to });
  }

  protected storedCount(from: EntityId, type: AssociationType): MaybePromise<number> {
    return this.#look(finders.count, { kind: 'count', from, type });
  }

  protected storedList(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    return this.#look(finders.list, { kind: 'list', from, type, length });
  }

  /** The lists of `storedList` as ids. A subclass that overrides that method returns null here. */
  protected storedEnds(): CachedEnds | null {
    return this.#session;
  }

  protected storedQuery(query: StoreQuery): MaybePromise<StoreResult> {
    assert(
      !('where' in query && query.where?.some(dependsOnClient)),
      'a query has the id of the client in place of isMe',
    );
    const find = (session: ReadSession) => this.resultIn(session, query);
    const session = this.#beginLookup();
    this.#throwIfFailed({ query });
    const found = find(session);
    return found === undefined ? this.#load(session, find, { query }) : found;
  }

  protected resultIn(session: ReadSession, query: StoreQuery): StoreResult | undefined {
    return session.query(query, this.#onDependencies);
  }

  /** See `ReadSession`. */
  holdsAll(type: EntityType): boolean {
    return this.#session?.holdsAll(type) === true;
  }

  /**
   * Whether an association exists, if a full cache lacks it and has its inverse. Otherwise undefined. `inverseOf` must name
   * only an inverse that every association of the type has.
   */
  existsByInverse(
    from: EntityId,
    type: AssociationType,
    to: EntityId,
    inverseOf: (type: AssociationType) => AssociationType | null,
  ): boolean | undefined {
    const session = this.#session;
    if (session?.lacksEdge?.(from, type, to) !== true || this.#cachedEnds === null) return undefined;
    const inverse = inverseOf(type);
    if (inverse === null || session.lacksEdge(to, inverse, from)) return undefined;
    const edge = this.storedAssociation(to, inverse, from);
    return isPromise(edge) ? undefined : edge !== null;
  }

  /** See `ReadSession`. It is not known during a large deletion. */
  cachedCount(from: EntityId, type: AssociationType): number | undefined {
    return this.#isPlain ? this.#session?.cachedCount(from, type) : undefined;
  }

  /** Whether `cachedCount` has the length of a list once that is loaded. */
  get hasCachedCounts(): boolean {
    return this.#isPlain && this.#session?.hasCachedCounts === true;
  }

  /** Whether the run may begin a loop over a list, given whether the cache has all entities of its type. */
  mayLoop(isWhole: boolean): boolean {
    const { triesLoops, skipsChecks } = policyOf(this.#run);
    const hasRoom = this.#lookups + 2 * loopLookupsMax.ofList < lookupsPerRunMax;
    return (isWhole ? skipsChecks : triesLoops) && hasRoom && this.#looped < loopLookupsMax.ofRun;
  }

  /** Counts all look-ups since `lookups` as one, like the query that the loop stands for. */
  endLoop(lookups: number): void {
    this.#looped += this.#lookups - lookups;
    this.#lookups = Math.min(this.#lookups, lookups + 1);
  }

  /** The result from an index in memory, or undefined if none has it now. The database is not asked. See `ReadSession`. */
  queryIfIndexed(query: StoreQuery, missRows: number): StoreResult | undefined {
    if (this.#failure !== null) throw this.#failure;
    this.#hasLooked = true;
    const ask = (asked: StoreQuery) => this.#session?.queryIfIndexed(asked, missRows, this.#onDependencies);
    if (this.#isPlain) return ask(query);
    return isPromise(this.#remaining) ? undefined : this.#remaining?.ifUnaffected(query, ask);
  }

  get #onDependencies(): OnDependencies | undefined {
    return this.#dependencies === null ? undefined : (dependencies) => this.noteRead(dependencies);
  }

  #look<Key extends CacheKey, Value>(
    find: (key: Key, session: ReadSession) => Value | undefined,
    key: Key,
  ): MaybePromise<Value> {
    const session = this.#beginLookup();
    if (this.#failures !== null) this.#throwIfFailed({ key });
    this.#dependencies?.add(key);
    const found = find(key, session);
    return found === undefined ? this.#load(session, find.bind(null, key), { key }) : found;
  }

  #beginLookup(): ReadSession {
    if (this.#failure !== null) throw this.#failure;
    if (this.#session === null) throw new Error('A look-up in an operation that reads nothing of the graph');
    this.#hasLooked = true;
    this.charge(1);
    return this.#session;
  }

  #throwIfFailed(need: Need): void {
    if (this.#failures?.has(needText(need)) === true) throw this.#failures.get(needText(need));
  }

  /** Apart from `#look`, where its closures would take memory at every hit. */
  #load<Value>(
    session: ReadSession,
    find: (session: ReadSession) => Value | undefined,
    need: Need,
  ): MaybePromise<Value> {
    this.memory?.add('query' in need ? missedQueryBytes(needText(need)) : estimatedBytes.miss);
    this.#hasMissedQuery ||= 'query' in need;
    for (const key of this.#onMiss?.(need) ?? [])
      if (key.kind !== 'list' || this.#ownerOf(key.from, key.type) === undefined) (this.#ahead ??= []).push(key);
    this.#loader ??= new DataLoader((needs: readonly Need[]) => this.#fill(needs), {
      cacheMap: new NeedMap(),
      // After the promises that are settled now, as DataLoader does by default.
      batchScheduleFn: (send) => queueMicrotask(() => process.nextTick(() => this.#sendWhenWhole(send))),
    });
    this.#unsent += 1;
    const loading = this.#loader.load(need);
    this.#loading = loading;
    const run = this.#run;
    return andThen(loading, () => {
      // Its run has ended, and another one has begun.
      if (run !== this.#run) return endless();
      const filled = find(session);
      if (filled !== undefined) return filled;
      // The value has changed since the index of the run. The next run can read it.
      session.leaveIndex();
      const latest = find(session);
      if (latest === undefined) throw new GraphError('BUSY', 'the graph changed while the answer was read');
      return latest;
    });
  }

  #sendWhenWhole(send: () => void): void {
    if (this.#unsent < fillWeightMax && (this.#isFindingMore?.() === true || this.#work?.isWaiting === true))
      return void inLaterSlice(this.#session?.client ?? noClient, () => this.#sendWhenWhole(send));
    this.#unsent = 0;
    send();
  }

  /** Waits for the last fill. A run that fails at once leaves look-ups unfinished, and the next run would miss the same values again. */
  async untilFilled(): Promise<void> {
    await this.#loading?.catch(() => undefined);
  }

  /** Makes all further look-ups fail immediately, so that the run ends soon. The result of a query is then this one error. */
  #tooMany(): GraphError {
    this.#session?.leaveIndex();
    const error = new GraphError(
      'LIMIT_EXCEEDED',
      `the query needs more than ${lookupsPerRunMax} look-ups: ask for less at once. If the page is short, its order or its conditions may read a long list`,
    );
    if (this.#failure === null) this.#isExcused = this.hasMissed && policyOf(this.#run).excusesLookups;
    return (this.#failure ??= error);
  }

  /** Whether the run has looked anything up. A run without look-ups is correct at any log index. */
  get hasLooked(): boolean {
    return this.#hasLooked;
  }

  get hasMissed(): boolean {
    return this.#loading !== null;
  }

  get hasMissedQuery(): boolean {
    return this.#hasMissedQuery;
  }

  /** Null also if the next run may succeed. */
  get failure(): GraphError | null {
    return this.#isExcused ? null : this.#failure;
  }

  async #fill(needs: readonly Need[]): Promise<readonly (true | Error)[]> {
    return (await Promise.all(portionsOf(needs, weightOfNeed).map((portion) => this.#fetch(portion)))).flat();
  }

  async #fetch(needs: readonly Need[]): Promise<readonly (true | Error)[]> {
    const keys = needs.filter((need) => 'key' in need).map(({ key }) => key);
    const queries = needs.filter((need) => 'query' in need).map(({ query }) => query);
    const [ahead] = portionsOf(this.#ahead?.splice(0) ?? [], weightOf);
    try {
      await this.#session?.fetch(keys, queries, ahead);
      return needs.map(() => true as const);
    } catch (error) {
      for (const need of needs) (this.#failures ??= new Map()).set(needText(need), error);
      const failed = asError(error);
      return needs.map(() => failed);
    }
  }
}

/** Calls `look` for each item. Where it fails, the result holds an Error, which GraphQL reports at its path. The other items stay. */
export function mapKeepingErrors<Item, Value>(
  items: readonly Item[],
  look: (item: Item) => MaybePromise<Value>,
): readonly MaybePromise<Value | Error>[] {
  return items.map((item) => {
    try {
      const value = look(item);
      return isPromise(value) ? value.catch(asError) : value;
    } catch (error) {
      return asError(error);
    }
  });
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** All ways in which resolvers read the graph. `context.reader` shows them only data that the client may read. */
export interface GraphReader extends Pick<Reader, 'entity' | 'unique' | 'association' | 'count' | 'query'> {
  /** See `Reader.list`. With `since`, it may act as if the list had no older edges. */
  list(from: EntityId, type: AssociationType, length: number, since?: TimeMs | null): MaybePromise<ListPrefix>;
}

/** A new promise each time, because a single one would keep everything that ever waited for it. */
function endless(): Promise<never> {
  return new Promise(() => undefined);
}

/**
 * The maximum number of dependencies to record. An answer with more changes too often, and is too expensive to check. A path may reach 10,000
 * entities, and reads about three values of each: the entity, its list, and an association for a rule.
 */
const dependenciesMax = 32_768;

export interface ReadPart<Value> {
  readonly value: Value;
  /** What the part depends on. Null if it must not be cached. */
  readonly dependencies: ReadonlySet<Dependency> | null;
}

interface Part {
  readonly own: ReadDependencies;
  /** Those of the whole answer. */
  readonly whole: ReadDependencies | null;
  reuse: Reuse;
}

/** The dependencies that one run of an operation has read. */
export class ReadDependencies {
  readonly #dependencies = new Set<Dependency>();
  #isLost = false;

  /** Clears the dependencies for the next run. After `giveUp`, `all` stays null. */
  clear(): void {
    this.#dependencies.clear();
  }

  giveUp(): void {
    this.#isLost = true;
  }

  /** Adds dependencies. Null means that they are not known. */
  addAll(dependencies: Iterable<Dependency> | null): void {
    if (dependencies === null) this.giveUp();
    else if (!this.#isLost) for (const dependency of dependencies) this.#dependencies.add(dependency);
  }

  add(key: CacheKey): void {
    if (this.#isLost || this.#dependencies.size > dependenciesMax) return;
    // An entry that touches an edge also touches its list, so the list is enough. Searches often read a whole list first, and then
    // thousands of its edges.
    const isWithinList =
      key.kind === 'association' &&
      this.#dependencies.has(dependencyOnKey({ kind: 'list', from: key.from, type: key.type, length: 0 }));
    if (!isWithinList) this.#dependencies.add(dependencyOnKey(key));
  }

  /** What the answer depends on. Null if the answer may change without an entry touching its dependencies, or there are too many dependencies. */
  get all(): ReadonlySet<Dependency> | null {
    return this.#isLost || this.#dependencies.size > dependenciesMax ? null : this.#dependencies;
  }
}
