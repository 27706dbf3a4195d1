import { LogPauses } from '#consensus/collections/log-pauses.ts';
import { delay } from '#consensus/collections/timer-clock.ts';
import { isMember } from '#consensus/core/state/configuration.ts';
import { checkMessage } from '#consensus/driver/check-message.ts';
import { isBootstrapRequest, type BootstrapRequest, type BootstrapResponse } from '#consensus/driver/bootstrap.ts';
import type { RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import type { Channel, Payload } from '#consensus/transport/links.ts';
import { searchIndexes, type UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import { cacheBaseOf } from '#server/config/memory.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Metrics } from '#server/observability/metrics.ts';
import type { OnCommand } from './leader/leader-queue.ts';
import type { LeaderTask } from './leader/background-work.ts';
import { readMemberAddress } from './membership/address-book.ts';
import { isEventsRequest } from './protocol/event-protocol.ts';
import { isReadByParts, type OnEntry } from './read-view/applier.ts';
import type { MemberCalls, ReadViewCalls } from './read-view/remote-member.ts';
import { ReadViewFeed, SharedEntries, type ReadViewFeedOptions } from './read-view/read-view-feed.ts';
import type { WarmUpProgress } from './read-view/warm-up.ts';
import { CommittedBefore, bestSuccessor, nodeRoleOf, type RaftStatusWatch } from './raft-status.ts';
import type {
  ClusterEventsOptions,
  FeedEvent,
  ClusterState,
  DatabaseReport,
  NodeHealth,
  NodeReport,
  NodeService,
} from './node-service.ts';
import { backupWarning } from './telemetry/backup-watch.ts';
import { appWarnings, functionsWarning, mixtureWarning } from './telemetry/member-warnings.ts';
import { cacheWarning } from './telemetry/cache-warning.ts';
import { isIndexesRequest, isRowsRequest, type RowsAnswer, type RowsRequest } from './protocol/index-protocol.ts';
import { isProbeRequest } from './protocol/monitor-protocol.ts';
import { isTransferRequest } from './protocol/transfer-protocol.ts';
import { databaseTrouble, healthOf, type DatabaseTrouble } from './telemetry/health.ts';
import type { InstafaceNodeOptions, RaftMember } from './node-core.ts';
import { buildParts, type NodeParts } from './node-parts.ts';
import { logRepairs } from './telemetry/own-events.ts';
import { collectFunctionLines, isFunctionLinesRequest } from './telemetry/function-lines.ts';
import { WarmWait } from './telemetry/warm-wait.ts';

/** How long a stopping leader may take to hand over. */
const handOverMsMax = 800;
/** How long a node that stops as the leader may take to write the rest of the log to the database. */
const lastWriteMsMax = 1_000;
/** How much of the log may wait for a read view in another thread, as a part of the memory for its cache. */
const unappliedShare = 1 / 4;
/** How many of its indexes a node names to a starting one. */
const namedIndexesMax = 20_000;
const threadStarts: WarmUpProgress = { text: 'a gateway thread is starting', isStalled: false };

/** A read view in another thread. */
interface Thread {
  readonly readView: ReadViewCalls;
  /** How far the thread has warmed up. Null if its cache is warm. */
  progress: WarmUpProgress | null;
}

/**
 * One node, which consists of the log, the cache, the database and the links. `node-parts.ts` builds its parts; this class passes them what
 * arrives.
 */
export class InstafaceNode implements NodeService {
  readonly nodeId: NodeId;
  readonly #options: InstafaceNodeOptions;
  readonly #raft: RaftMember;
  readonly #parts: NodeParts;
  readonly #startedWith: LogIndex;
  readonly #committedBefore: CommittedBefore;
  readonly #warmWait: WarmWait;
  #hasBeenReady = false;
  #isWarming = false;
  /** Read views in other threads, which follow this member. */
  readonly #feeds = new Map<ReadViewFeed, Thread>();
  readonly #shared = new SharedEntries();
  readonly #warningPauses = new LogPauses();
  readonly #stateOf = oncePer(() => this.clusterState());

  // What one part does alone.
  readonly openRead: NodeService['openRead'] = (options) => this.#parts.readView.openRead(options);
  readonly mutate: NodeService['mutate'] = (request) => this.#parts.readView.mutate(request);
  readonly mutationStatus: NodeService['mutationStatus'] = (key, client) =>
    this.#parts.readView.mutationStatus(key, client);
  readonly changes: NodeService['changes'] = (options) => this.#parts.readView.changes(options);
  readonly untilTouched: NodeService['untilTouched'] = (options) => this.#parts.readView.untilTouched(options);
  readonly setPlugged: NodeService['setPlugged'] = (...node) => this.#parts.operator.setPlugged(...node);
  readonly setLink: NodeService['setLink'] = (...link) => this.#parts.operator.setLink(...link);
  readonly transferLeadership: NodeService['transferLeadership'] = (to) => this.#parts.operator.transferLeadership(to);
  readonly changeMembers: NodeService['changeMembers'] = (change) => this.#parts.operator.changeMembers(change);
  readonly storedTypes: NodeService['storedTypes'] = () => this.#parts.readView.storedTypes();
  readonly storedSchema: NodeService['storedSchema'] = () => this.#parts.readView.storedSchema();
  readonly askForStoredSchema: NodeService['askForStoredSchema'] = () => this.#parts.readView.askForStoredSchema();
  readonly isPaired: NodeService['isPaired'] = (type) => this.#parts.readView.isPaired(type);
  readonly wasList: NodeService['wasList'] = (type) => this.#parts.readView.wasList(type);
  readonly freeCacheBytes: NodeService['freeCacheBytes'] = () => this.#parts.readView.freeCacheBytes();
  readonly isComputed: NodeService['isComputed'] = (computation) => this.#parts.readView.isComputed(computation);
  readonly repeatAsLeader = (task: LeaderTask): void => this.#parts.background.repeat(task);
  readonly whenCommitted = (listener: OnCommand): void => this.#parts.queue.whenCommitted(listener);
  /** This node's report about itself. */
  readonly report = (): NodeReport => this.#parts.report.build();
  readonly cacheStats = () => this.#parts.readView.cacheStats;
  readonly backupState = () => this.#parts.backups.state();
  readonly cacheFill = () => this.#parts.readView.cacheFill;
  readonly databaseReport = (): DatabaseReport => this.#parts.database();
  readonly schemaComparison = () => this.#parts.readView.schema.comparison;
  /** Whether this node, as the leader, refuses mutations because of full disks. */
  readonly refusesWrites = (): boolean => this.#parts.fullDisks.refusesWrites;
  readonly hasQuorum = (): boolean => this.#parts.readView.raftStatus.now.hasQuorum;

  constructor(options: InstafaceNodeOptions) {
    const { config, links, log, metrics } = options;
    this.nodeId = links.self;
    this.#options = options;
    this.#committedBefore = new CommittedBefore(options.clock);
    this.#warmWait = new WarmWait({
      ...options,
      waitMsMax: config.timings.warmUpMsMax,
      progress: () => this.#warmUpProgress(),
      others: () => this.#parts.monitor.reachableReports(),
    });
    this.#raft = options.raft({
      events: this.#events(),
      send: (message) => this.#parts.ownEvents.onMessage(message, links.send(message.to, 'raft', message)),
    });
    this.#parts = buildParts(options, {
      raft: this.#raft,
      onApplied: (...entry) => this.#onApplied(...entry),
      onNoted: (...entry) => this.#onNoted(...entry),
      onRestart: (mark) => this.#onRestart(mark),
      problems: () => this.#problems(),
      isWarm: () => this.#hasBeenReady && this.#warmUpProgress() === null,
      onWarm: () => this.#onWarm(),
      // Beside gateway threads, this read view answers no queries.
      wantedIndexes: async () => (this.#threads > 0 ? [] : this.#wantedIndexes()),
      monitor: () => this.#parts.monitor,
    });
    this.#startedWith = this.#raft.status().lastIndex;
    const { ownEvents, readView } = this.#parts;
    const { raftStatus } = readView;
    options.addresses.onConfiguration(raftStatus.now.configuration);
    raftStatus.onChange((status) => {
      options.addresses.onConfiguration(status.configuration);
      ownEvents.onStatus(status);
    });
    if (metrics !== null) measureElections(raftStatus, metrics);
    logRepairs(raftStatus, log);
    options.disks.onChange(() => {
      for (const feed of this.#feeds.keys()) feed.onHealth();
      this.#parts.monitor.changed();
    });
    this.#listen();
  }

  /** From now on this node takes part in the cluster. */
  start(): void {
    this.#raft.start();
    this.#parts.ownEvents.start();
    this.#parts.monitor.start();
    this.#parts.readView.preload();
  }

  /** Hands leadership over if it can, then stops the parts, each before those that it needs. The owner of the links closes them. */
  async stop(): Promise<void> {
    this.#parts.fullDisks.stop();
    await this.#handOver();
    this.#parts.queue.stop();
    // If no other node could take over, as in a cluster of one, the database gets the rest of the log: for a backup or a recovery from it.
    const { cache, clock } = this.#options;
    await this.#parts.storeReads
      .reached(cache.appliedIndex, clock.monotonicMs() + lastWriteMsMax)
      .catch(() => undefined);
    this.#parts.background.stop();
    this.#parts.readView.stopChanges();
    this.#parts.events.stop();
    this.#parts.ownEvents.stop();
    this.#parts.relay.stop();
    this.#parts.monitor.stop();
    this.#parts.notices.stop();
    this.#parts.databaseHandOver.stop();
    await this.#raft.stop();
    this.#parts.readView.stop();
    await this.#parts.materializer.stop();
  }

  /** Builds the indexes of the last gateway thread in this one, which is to serve its clients. */
  buildIndexes(): void {
    this.#parts.readView.buildIndexes();
  }

  /** Lets a read view in another thread follow this member. `name`: what the leader calls it. */
  feed(options: Pick<ReadViewFeedOptions, 'name' | 'onHung'> & Pick<Thread, 'readView'>): {
    readonly calls: MemberCalls;
    readonly stop: () => void;
  } {
    const { cache, clock, config, ended, links } = this.#options;
    const thread: Thread = { readView: options.readView, progress: threadStarts };
    const feed = new ReadViewFeed({
      ...options,
      raft: this.#raft,
      links,
      service: this,
      horizon: () => cache.tail.horizon,
      answer: (...request) => this.#onRequest(...request),
      wantedIndexes: () => this.#wantedIndexes(),
      onWarmUp: async (progress) => {
        thread.progress = progress;
        if (progress === null) this.#onWarm();
      },
      shared: this.#shared,
      unappliedBytesMax: cacheBaseOf(config.limits) * unappliedShare,
      clock,
      ended,
    });
    this.#feeds.set(feed, thread);
    const stop = (): void => {
      this.#feeds.delete(feed);
      feed.stop();
    };
    return { calls: feed.calls, stop };
  }

  functionLog(): ReturnType<NodeService['functionLog']> {
    const { links, functionLines = [] } = this.#options;
    const nodes = this.clusterState().members.flatMap(({ reachable, report }) => (reachable ? report.id : []));
    return collectFunctionLines(links, nodes, functionLines);
  }

  async noteBackup(index: LogIndex): Promise<void> {
    this.#parts.backups.note(index);
    this.#parts.monitor.sendNow();
  }

  clusterState(): ClusterState {
    const { addresses, clusterId: id } = this.#options;
    const publicUrlOf = (member: NodeId): string => addresses.of(member)?.publicUrl ?? '';
    return this.#parts.monitor.clusterState({ id, publicUrlOf, database: this.#parts.database() });
  }

  watchCluster(listener: (state: ClusterState) => void): () => void {
    return this.#parts.monitor.watch((round) => listener(this.#stateOf(round)));
  }

  clusterEvents(options: ClusterEventsOptions): AsyncIterable<FeedEvent> {
    // All nodes report more often while a client watches the cluster.
    const unwatch = this.#parts.monitor.watch(() => undefined);
    const { signal } = options;
    if (signal.aborted) unwatch();
    signal.addEventListener('abort', unwatch, { once: true });
    return this.#parts.events.events(options);
  }

  health(): NodeHealth {
    const { cache, clusterId, disks, links } = this.#options;
    const { monitor, readView, schemaChanges } = this.#parts;
    const [status, database] = [this.#raft.status(), this.#databaseTrouble()];
    const isFollowing = status.leader !== null && links.isPlugged() && isMember(status.configuration, this.nodeId);
    const canLoad = isFollowing && (database === null || database.effect === 'delays');
    const health = healthOf({
      id: this.nodeId,
      cluster: clusterId,
      status,
      startedWith: this.#startedWith,
      committedBefore: this.#committedBefore.index,
      appliedIndex: cache.appliedIndex,
      materializedIndex: this.#parts.retention.materialized,
      isPlugged: links.isPlugged(),
      links: links.states(),
      database,
      disks,
      leaderCommitIndex: status.leader === null ? undefined : monitor.reportOf(status.leader)?.commitIndex,
      // A node that has been ready stays ready while a changed schema rewrites stored keys or computes properties. On a full
      // disk that waits.
      isAdaptingData: !this.#hasBeenReady && schemaChanges.isBusy && !this.refusesWrites(),
      isComparingSchema: readView.schema.comparison !== null,
      warming: this.#hasBeenReady ? null : this.#warmWait.reason(canLoad),
      warnings: [...readView.schema.warnings, ...this.#warnings()],
    });
    if (health.ready && !this.#hasBeenReady) this.#warmWait.onReady();
    this.#isWarming = health.warming === true;
    this.#hasBeenReady ||= health.ready;
    return { ...health, backup: this.backupState() };
  }

  raftStatus(): ReturnType<NodeService['raftStatus']> {
    const { now, hasKnownLeader } = this.#parts.readView.raftStatus;
    const { role, term } = now;
    const silentMs = (): number => this.#raft.status().ticksSinceLeader * this.#options.config.timings.tickMs;
    return {
      role: nodeRoleOf[role],
      term,
      appliedIndex: this.#options.cache.appliedIndex,
      // The status of a leader is not read here: it describes all followers, which would take too long for each answer.
      leaderHeardMs: role === 'leader' ? 0 : hasKnownLeader ? silentMs() : null,
      isWarming: this.#isWarming,
    };
  }

  get #threads(): number {
    return this.#options.threadPlan?.threads ?? 0;
  }

  /** Of the first cache that is not warm yet. Null: there is none. */
  #warmUpProgress(): WarmUpProgress | null {
    if (this.#options.config.limits.preloadPercent === 0) return null;
    const ofThreads =
      this.#feeds.size < this.#threads ? [threadStarts] : [...this.#feeds.values()].map(({ progress }) => progress);
    return [this.#parts.readView.warmUpProgress, ...ofThreads].find((progress) => progress !== null) ?? null;
  }

  /** A cache has become warm. If it was the last one, the threads and the other nodes learn that at once. */
  #onWarm(): void {
    if (this.#warmUpProgress() !== null) return;
    for (const feed of this.#feeds.keys()) feed.onHealth();
    this.#parts.monitor.changed();
  }

  /** The indexes that other nodes use. If none tells of any, those that the schema's searches will need. */
  async #wantedIndexes(): Promise<readonly UsedIndexes[]> {
    const { config, declarations } = this.#options;
    if (config.limits.memoryIndexes === 0) return [];
    const ofLastThread = this.#threads === 0 && this.#feeds.size > 0 ? await this.#usedIndexes() : [];
    if (ofLastThread.length > 0) return ofLastThread;
    const used = await this.#warmWait.indexesOfOthers(this.#raft.status().leader);
    return used.length > 0 ? used : searchIndexes(declarations);
  }

  /** The indexes of the read views that serve clients. */
  async #usedIndexes(): Promise<readonly UsedIndexes[]> {
    if (this.#feeds.size === 0) return this.#parts.readView.usedIndexes(namedIndexesMax);
    const countMax = Math.floor(namedIndexesMax / this.#feeds.size);
    // A thread may end meanwhile.
    const answers = [...this.#feeds.values()].map(({ readView }) => readView.usedIndexes(countMax).catch(() => []));
    return (await Promise.all(answers)).flat();
  }

  /** From the first of those read views that has the index. */
  async #indexRows(request: RowsRequest): Promise<RowsAnswer | null> {
    for (const { readView } of this.#feeds.values()) {
      const answer = await readView.indexRows(request).catch(() => null);
      if (answer !== null) return answer;
    }
    return this.#parts.readView.copies.answer(request);
  }

  /** For this node's report, which is built every second. So it is also the time to log warnings that no other part logs. */
  #problems(): readonly string[] {
    const { clock, log } = this.#options;
    for (const text of this.#warnings())
      if (this.#warningPauses.isDue(text, clock.monotonicMs())) log.warn({ code: 'DEGRADED' }, text);
    const { degraded, reasons } = this.health();
    return [...reasons, ...degraded];
  }

  #warnings(): readonly string[] {
    const { appDigests, config, version, warnings } = this.#options;
    const others = this.#parts.monitor.reachableReports();
    const own = { id: this.nodeId, appDigests: appDigests?.(), hasFunctions: config.schema?.functions !== undefined };
    const found = [
      cacheWarning(this.cacheFill(), this.#options.threadPlan?.cacheBytes ?? config.limits.cacheBytesMax),
      mixtureWarning(version, others),
      backupWarning(this.backupState()),
      functionsWarning([own, ...others]),
      ...appWarnings([own, ...others]),
    ];
    return [...(warnings?.() ?? []), ...found.filter((text) => text !== null)];
  }

  /**
   * What the leader says about its database. Everybody may read the health of a node, but the reason may contain addresses and names. So it
   * is returned only if clients need no token. Otherwise the text only names the node whose log has the reason.
   */
  #databaseTrouble(): DatabaseTrouble | null {
    const { leader } = this.#raft.status();
    if (leader === null) return null;
    const report =
      leader === this.nodeId ? this.#parts.database() : (this.#parts.monitor.reportOf(leader)?.database ?? null);
    const { tokenRoles, jsonWebTokens } = this.#options.config;
    const isOpen = tokenRoles === null && jsonWebTokens === null;
    return databaseTrouble({ report, leader, isOpen, hasBeenReady: this.#hasBeenReady });
  }

  #events(): RaftNodeEvents {
    return {
      onCommitted: (entries) => {
        const seen = this.#feeds.size === 0 ? entries : this.#shared.copy(entries);
        this.#parts.readView.onCommitted(seen);
        for (const feed of this.#feeds.keys()) feed.onCommitted(seen);
      },
      onRestart: (mark) => {
        this.#parts.readView.onSnapshot(mark);
        for (const feed of this.#feeds.keys()) feed.onRestart(mark);
      },
      onStatus: (status) => {
        if (status.role === 'leader') this.#committedBefore.note(status.commitIndex);
        this.#parts.readView.onStatus(status);
        for (const feed of this.#feeds.keys()) feed.onStatus(status);
      },
    };
  }

  /** Passes what arrives over the links to the parts. Every message is checked first. */
  #listen(): void {
    const { links } = this.#options;
    links.onMessage('raft', (from, payload) => {
      const message = checkMessage(payload, { from, to: this.nodeId });
      if (message === null) return;
      if ('commit' in message) this.#committedBefore.note(message.commit);
      this.#parts.takeover.onMessage(message);
      this.#raft.deliver(message);
    });
    links.onMessage('fill', (from, payload) => this.#parts.notices.onMessage(from, payload));
    links.onMessage('monitor', (from, payload) => this.#parts.monitor.onMessage(from, payload));
    for (const channel of ['forward', 'fill', 'monitor'] as const)
      links.onRequest(channel, (from, payload) => this.#onRequest(channel, from, payload));
    links.onClosed((peer) => {
      this.#raft.peerClosed(peer);
      this.#parts.monitor.onPeerClosed(peer);
      this.#parts.ownEvents.lookAtLinks();
    });
  }

  /** Answers another node, or a read view in another thread of this one. */
  #onRequest(channel: Channel, from: NodeId, payload: Payload): Promise<Payload> {
    const { databaseHandOver, fillAnswers, operator, relay, readView, transfers } = this.#parts;
    if (channel === 'forward') return readView.forwarder.answer(from, payload);
    if (channel === 'fill' && isRowsRequest(payload)) return this.#indexRows(payload);
    if (channel === 'fill') return isTransferRequest(payload) ? transfers.answer(payload) : fillAnswers.answer(payload);
    if (isBootstrapRequest(payload)) return this.#answerBootstrap(from, payload);
    if (isProbeRequest(payload)) return databaseHandOver.answer();
    if (isIndexesRequest(payload)) return this.#usedIndexes();
    if (isEventsRequest(payload)) return Promise.resolve(relay.answer(payload));
    if (isFunctionLinesRequest(payload)) return Promise.resolve({ lines: this.#options.functionLines ?? [] });
    return operator.onRequest(payload);
  }

  /** Runs in the macrotask of the entry, after the cache has applied it and before the operations that wait for it. */
  #onApplied(...[entry, scanned, bytes]: Parameters<OnEntry>): void {
    this.#remember(entry, scanned, bytes);
    this.#parts.queue.onApplied(scanned);
    this.#wake();
    this.#parts.report.onApplied(entry, bytes);
    this.#parts.ownEvents.onApplied(scanned);
  }

  /** As `#onApplied`, for the parts that need old entries too. No operation waits for such an entry. */
  #onNoted(...[entry, scanned, bytes]: Parameters<OnEntry>): void {
    this.#remember(entry, scanned, bytes);
    this.#wake();
  }

  /** For the parts that remember something of each entry. */
  #remember(...[entry, scanned, bytes]: Parameters<OnEntry>): void {
    const { index, payload } = scanned;
    this.#parts.retention.onApplied(index, bytes);
    if (payload !== null) this.#parts.retention.onDated(index);
    this.#parts.keys.onApplied(scanned);
    this.#parts.expiry.onApplied(scanned);
    if (isReadByParts(scanned)) this.#parts.deletions.onApplied(entry);
  }

  /** Wakes the parts of the member that read the log themselves. */
  #wake(): void {
    this.#parts.materializer.wake();
    // Writes must not be refused because the database rests.
    if (this.#parts.retention.fullness >= 1 / 8) this.#parts.materializer.hurry();
    this.#parts.notices.onApplied();
  }

  #onRestart(mark: LogIndex): void {
    this.#parts.retention.onRestart(mark);
    this.#parts.keys.onRestart();
    this.#parts.deletions.onRestart();
    this.#parts.ownEvents.onRestart(mark);
  }

  /** Answers a node with an empty data folder. It may have been added to the cluster, and may know no other node than this one. */
  async #answerBootstrap(from: NodeId, { address }: BootstrapRequest): Promise<BootstrapResponse> {
    const { addresses, bootstrapResponse } = this.#options;
    const received = readMemberAddress(from, address);
    if (received !== null) addresses.onReceived(received);
    const joining = await this.#parts.joining.of(from);
    return { ...bootstrapResponse(), addresses: addresses.all(), ...(joining === null ? {} : { joining }) };
  }

  async #handOver(): Promise<void> {
    const { clock } = this.#options;
    const next = bestSuccessor(this.#raft.status(), (id) => this.#parts.monitor.isCold(id));
    if (next === null) return;
    await Promise.race([
      // Any successor will do, since this node stops in any case.
      this.#raft.transferLeadership(next).catch(() => undefined),
      delay(clock, handOverMsMax),
    ]);
  }
}

function measureElections(raftStatus: RaftStatusWatch, { elections }: Metrics): void {
  raftStatus.onChange((now, before) => {
    if (now.leader !== null && now.leader !== before.leader) elections.leaderChanged();
    if (before.role === 'leader' && now.role !== 'leader') elections.ended('stepped-down');
    if (before.role === 'candidate' && now.role === 'leader') elections.ended('won');
    if (before.role === 'candidate' && now.role === 'follower') elections.ended('lost');
  });
}
