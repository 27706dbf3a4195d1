import { isMember } from '#consensus/core/state/configuration.ts';
import type { Entry, RaftStatus, SnapshotMark } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import { usedIndexes, type UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import { LastTouched } from '#server/cache/last-touched.ts';
import type { Config } from '#server/config/config.ts';
import { cacheBaseOf, cacheParts } from '#server/config/memory.ts';
import { historyGaps } from '#server/graph/cluster-identity.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { InstafaceNodeOptions } from '../node-core.ts';
import type { StoreReads } from '../leader/store-reads.ts';
import type { NodeService, ReadOptions, ReadSession } from '../node-service.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import type { AppliedProgress } from './applied-progress.ts';
import { Applier, isReadByParts, type OnEntry } from './applier.ts';
import { ChangeFeed } from './change-feed.ts';
import { Fills, type LinksToLeader } from './fills.ts';
import { IndexBuilds } from './index-builds.ts';
import { IndexCopies } from './index-copies.ts';
import type { CurrentIndexes, NodeIndexes } from './memory-queries.ts';
import { MutationForwarder, TracedCommands, type MutationForwarderOptions } from './mutation-forwarder.ts';
import { Preloader, type PreloaderOptions } from './preloader.ts';
import { ReadGate } from './read-session.ts';
import { SchemaWatch } from './schema-watch.ts';
import { TouchWatch } from './touch-watch.ts';
import { sendersFor } from './transfers.ts';
import { WarmUp, type WarmUpOptions, type WarmUpProgress } from './warm-up.ts';

/** What a read view asks the member beside it while that member leads. Any other leader is asked over the links. */
export interface LeaderBeside extends Pick<MutationForwarderOptions, 'submit' | 'status'> {
  readonly storeReads: Pick<StoreReads, 'read' | 'reached' | 'isUnavailable' | 'materialized' | 'statements'>;
}

export interface ReadViewOptions extends Pick<
  InstafaceNodeOptions,
  'clusterId' | 'cache' | 'declarations' | 'log' | 'clock' | 'tracing' | 'answered' | 'ended'
> {
  readonly config: Pick<Config, 'limits' | 'timings'>;
  /** The member of the Raft group whose log this read view follows. */
  readonly nodeId: NodeId;
  readonly raft: Pick<RaftNode, 'status' | 'readIndex'>;
  readonly links: LinksToLeader;
  readonly leaderBeside: LeaderBeside;
  readonly recentKeys: PreloaderOptions['recentKeys'];
  readonly wantedIndexes: WarmUpOptions['wantedIndexes'];
  readonly onWarm: () => void;
  /** For the parts of the member, in the macrotask of the entry: after the cache has applied it, before the operations that wait for it run. */
  readonly onApplied: OnEntry;
  /** The same for an entry that was only added to the tail. */
  readonly onNoted: OnEntry;
  readonly onRestart: (mark: LogIndex) => void;
  /** The record of the cluster's schemas is known or has changed. */
  readonly onSchema: () => void;
}

/** How much the tail keeps beyond the entries that are not in the database yet: for idempotency keys, fills and subscriptions. */
const tailBytesShare = 1 / 8;
const tailBytesMax = 64 * 1024 * 1024;
const tailEntriesMax = 65_536;

type ClientCalls =
  | 'openRead'
  | 'mutate'
  | 'mutationStatus'
  | 'changes'
  | 'untilTouched'
  | 'storedTypes'
  | 'storedSchema'
  | 'askForStoredSchema'
  | 'isPaired'
  | 'wasList'
  | 'isComputed';

/**
 * The part of a node that answers clients. It applies the committed log to a cache, reads from there, and asks the leader for what it lacks
 * and for every mutation. It takes no part in the Raft group: it only follows the log of a member.
 */
export class ReadView implements Pick<NodeService, ClientCalls> {
  readonly raftStatus: RaftStatusWatch;
  readonly progress: AppliedProgress;
  readonly fills: Fills;
  readonly reads: ReadGate;
  readonly schema: SchemaWatch;
  readonly indexes: CurrentIndexes;
  readonly copies: IndexCopies;
  readonly forwarder: MutationForwarder;
  readonly traced: TracedCommands;
  readonly #options: ReadViewOptions;
  readonly #applier: Applier;
  readonly #feed: ChangeFeed;
  readonly #touchWatch: TouchWatch;
  readonly #builds: IndexBuilds;
  /** Fills the cache after the start. Null if preloading is turned off, or has not begun. */
  #preloader: Preloader | null = null;
  #warmUp: WarmUp | null = null;

  readonly openRead: NodeService['openRead'] = (options) =>
    this.schema.stored === null ? this.#openWithRecord(options) : this.reads.open(options);
  readonly mutate: NodeService['mutate'] = (request) => this.forwarder.mutate(request);
  readonly mutationStatus: NodeService['mutationStatus'] = (key, client) => this.forwarder.mutationStatus(key, client);
  readonly changes: NodeService['changes'] = (options) => this.#feed.changes(options);
  readonly untilTouched: NodeService['untilTouched'] = (options) => this.#touchWatch.untilTouched(options);
  readonly storedTypes: NodeService['storedTypes'] = () => this.schema.types;
  readonly storedSchema: NodeService['storedSchema'] = () => this.schema.stored;
  readonly askForStoredSchema: NodeService['askForStoredSchema'] = () => this.schema.askNow();
  readonly isPaired: NodeService['isPaired'] = (type) => this.schema.isPaired(type);
  readonly wasList: NodeService['wasList'] = (type) => this.schema.wasList(type);
  readonly isComputed: NodeService['isComputed'] = (computation) => this.schema.isComputed(computation);
  readonly freeCacheBytes: NodeService['freeCacheBytes'] = () => this.#options.cache.freeBytes;

  /** The parts are notified of a change of leader in the order in which they are built: fills fail before new ones begin. */
  constructor(options: ReadViewOptions) {
    const { cache, clock, clusterId, config, declarations, leaderBeside, links, log, nodeId, raft } = options;
    const { limits, timings } = config;
    const { self } = links;
    const { storeReads, submit, status } = leaderBeside;
    this.#options = options;
    const touched = new LastTouched(cacheParts(cacheBaseOf(limits)).touched);
    this.#touchWatch = new TouchWatch(touched, clock);
    const raftStatus = (this.raftStatus = new RaftStatusWatch(clock, raft.status()));
    this.#applier = new Applier({
      cache,
      touched: this.#touchWatch,
      clock,
      noteUpTo: raft.status().lastIndex,
      onApplied: (...entry) => this.#onEntry(options.onApplied, entry),
      onNoted: (...entry) => this.#onEntry(options.onNoted, entry),
      onRestart: (mark) => this.#onRestart(mark),
      ended: options.ended,
    });
    const { progress } = this.#applier;
    this.progress = progress;
    const core = { self, cache, clock, declarations, log, raftStatus, progress };
    this.#feed = new ChangeFeed({ cache, changeBufferEntriesMax: limits.changeBufferEntriesMax, clock });
    // Followers notice the loss of the leader after up to two timeouts, if it has paused before. Then the timer of a candidate must run out.
    // A second round is seldom needed.
    const electionMsMax = 4 * timings.electionTimeoutTicks * timings.tickMs;
    const isSingle = (type: string): boolean =>
      declarations.associations.get(type)?.single === true && !this.wasList(type);
    const fills = new Fills({ ...core, links, storeReads, electionMsMax, isSingle });
    this.fills = fills;
    const builds = (this.#builds = new IndexBuilds({ ...core, fills }));
    this.copies = new IndexCopies({ ...core, links, builds, senders: () => sendersFor({ ...core, links, nodeId }) });
    const isInCluster = (): boolean => isMember(raft.status().configuration, nodeId);
    this.schema = new SchemaWatch({
      ...core,
      fills,
      ended: options.ended,
      readIndex: () => this.reads.readIndex(),
      onRecord: options.onSchema,
    });
    this.indexes = {
      ...this.#nodeIndexes(),
      builds: { request: this.copies.request.bind(this.copies), build: builds.build.bind(builds) },
      versionOf: (dependencies) => touched.lastTouch(dependencies),
      storedSchema: this.storedSchema,
    };
    this.reads = new ReadGate({
      ...core,
      touched,
      fills,
      indexes: this.#nodeIndexes(),
      schema: this.schema,
      willArrive: (index) => index <= raft.status().lastIndex || isInCluster(),
      raft,
      readDeadlineMs: timings.readDeadlineMs,
      gaps: historyGaps(clusterId),
      answered: options.answered,
    });
    this.traced = new TracedCommands(options.tracing);
    this.forwarder = new MutationForwarder({
      ...core,
      links,
      mutationDeadlineMs: timings.mutationDeadlineMs,
      isMember: isInCluster,
      traced: this.traced,
      submit,
      status,
      onAnswered: (index) => this.reads.onAnswered(index),
    });
  }

  /** How much of its space in the cache the graph takes: 1 if it does not fit. Null: it has not been preloaded. */
  get cacheFill(): number | null {
    const { cache } = this.#options;
    if (cache.coverage.isWhole) return cache.filledShare;
    return cache.coverage.isPartial ? 1 : null;
  }

  /** The state of the cache, for metrics. */
  get cacheStats() {
    const { cache } = this.#options;
    const isLoading = this.#preloader?.isLoading === true || this.warmUpProgress !== null;
    return {
      ...cache.stats(),
      ...this.fills.totals,
      indexBytes: cache.indexes.bytes,
      loading: Number(isLoading),
      whole: Number(cache.coverage.isWhole),
    };
  }

  /** See `Preloader.mayBecomeWhole`. */
  get mayBecomeWhole(): boolean {
    return this.#preloader?.mayBecomeWhole ?? false;
  }

  /** How far the cache has warmed up. Null if the cache is warm, or preloading is turned off. */
  get warmUpProgress(): WarmUpProgress | null {
    return this.#warmUp?.progress ?? null;
  }

  usedIndexes(countMax: number): readonly UsedIndexes[] {
    return usedIndexes(this.#options.cache.indexes, countMax);
  }

  /** Begins to load the graph into the cache, and then to build indexes. */
  preload(): void {
    const { config, raft } = this.#options;
    const { fills, progress, raftStatus } = this;
    const percent = config.limits.preloadPercent;
    const readIndex = (): Promise<LogIndex> => raft.readIndex({ timeoutMs: config.timings.readDeadlineMs });
    if (percent === 0) return;
    this.#preloader = new Preloader({ ...this.#options, fills, progress, raftStatus, readIndex, percent });
    this.buildIndexes();
  }

  /** Builds the wanted indexes once the graph is loaded. Until then the cache does not count as warm. */
  buildIndexes(): void {
    if (this.#preloader === null) return;
    this.#warmUp?.stop();
    this.#warmUp = new WarmUp({
      ...this.#options,
      preloader: this.#preloader,
      builds: this.#builds,
      copies: this.copies,
    });
  }

  /** Nobody waits for this cache to become warm any more. */
  stopPreloading(): void {
    this.#preloader?.stop();
    this.#preloader = null;
    this.#warmUp?.stop();
    this.#warmUp = null;
  }

  onCommitted(entries: readonly Entry[]): void {
    this.#applier.onCommitted(entries);
  }

  /** The member was further behind than the leader's log reaches back. */
  onSnapshot(mark: SnapshotMark): void {
    this.#applier.onRestart(mark);
  }

  onStatus(status: RaftStatus): void {
    this.raftStatus.update(status);
  }

  /** Drops old entries from memory. Those after `keepAfter` are still needed. */
  trimTail(keepAfter: LogIndex): void {
    const { cache, config } = this.#options;
    const bytesMax = Math.min(cacheBaseOf(config.limits) * tailBytesShare, tailBytesMax);
    cache.tail.trim({ keepAfter, bytesMax, entriesMax: tailEntriesMax });
  }

  /** Ends subscriptions and preloading. Operations go on until `stop`. */
  stopChanges(): void {
    this.#preloader?.stop();
    this.#preloader = null;
    this.#warmUp?.stop();
    this.schema.stop();
    this.#feed.stop();
  }

  /** Call it when no more entries arrive. */
  stop(): void {
    this.#applier.stop();
    this.#options.cache.indexes.clear();
  }

  #nodeIndexes(): NodeIndexes {
    const { cache, config, declarations } = this.#options;
    return {
      declarations,
      indexes: cache.indexes,
      builds: this.copies,
      isWhole: (type) => cache.coverage.coversType(type),
      countOfType: (type) => cache.countOfType(type),
      wasList: this.wasList,
      isOff: config.limits.memoryIndexes === 0,
    };
  }

  /** Without the record of the schema, a read would take computed properties for unfinished, and miss undeclared types. */
  async #openWithRecord(options: ReadOptions): Promise<ReadSession> {
    const session = await this.reads.open(options);
    await this.schema.untilKnown((options.deadlineMs ?? this.#options.config.timings.readDeadlineMs) / 2);
    return session;
  }

  #onEntry(forMember: OnEntry, entry: Parameters<OnEntry>): void {
    const [applied, scanned] = entry;
    this.schema.onApplied(applied, { mayHoldRecord: isReadByParts(scanned) });
    forMember(...entry);
    this.#feed.onApplied();
    this.#preloader?.onApplied();
  }

  #onRestart(mark: LogIndex): void {
    this.#options.log.warn({ mark }, 'the log of this node was too old: it starts again from a snapshot mark');
    this.schema.onRestart();
    this.#options.onRestart(mark);
    this.#feed.onRestart();
    if (this.#preloader === null) return;
    this.#preloader.stop();
    this.preload();
  }
}
