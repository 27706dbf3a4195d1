import { membersOf } from '#consensus/core/state/configuration.ts';
import { writeAddress } from '#server/config/address.ts';
import { dependencyOnKey } from '#server/graph/dependencies.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { BackgroundWork, type KeyWatch, type LeaderTools } from './leader/background-work.ts';
import { DatabaseHandOver } from './leader/database-hand-over.ts';
import { FullDisks } from './leader/full-disks.ts';
import { Expiry } from './leader/key-expiry.ts';
import { KeyMemory } from './leader/key-memory.ts';
import { FillAnswers } from './leader/fill-answers.ts';
import { Deduplicator, MutationStatus } from './leader/deduplicator.ts';
import { LargeDeletions } from './leader/large-deletions.ts';
import { leaderIndexes } from './leader/leader-indexes.ts';
import { LeaderQueue } from './leader/leader-queue.ts';
import { LogRetention, MaterializedNotices } from './leader/log-retention.ts';
import { Materializer } from './leader/materializer.ts';
import { SchemaChanges } from './leader/schema-changes.ts';
import { StoreReads } from './leader/store-reads.ts';
import { JoiningAnswers } from './membership/joining.ts';
import { Membership } from './membership/membership-changes.ts';
import { Operator } from './membership/operator.ts';
import type { InstafaceNodeOptions, NodeCore, RaftMember } from './node-core.ts';
import type { DatabaseReport } from './node-service.ts';
import type { OnEntry } from './read-view/applier.ts';
import { fetchMsMax } from './read-view/fills.ts';
import { ReadView, type ReadViewOptions } from './read-view/read-view.ts';
import { TransferSender } from './read-view/transfers.ts';
import { EventFeed, eventBounds } from './telemetry/event-feed.ts';
import { EventRelay } from './telemetry/event-relay.ts';
import { Monitor } from './telemetry/monitor.ts';
import { OwnEvents } from './telemetry/own-events.ts';
import { CommitStats, OwnReport } from './telemetry/own-report.ts';
import { BackupWatch, firstKeptIndex } from './telemetry/backup-watch.ts';
import { TakeoverWatch } from './telemetry/takeover-watch.ts';

/** What the parts are given by the node, beside its options. */
interface NodeHooks extends Pick<ReadViewOptions, 'wantedIndexes' | 'onWarm'> {
  readonly raft: RaftMember;
  readonly onApplied: OnEntry;
  readonly onNoted: OnEntry;
  readonly onRestart: (mark: LogIndex) => void;
  /** Why this node is not ready, and what an operator should know of. */
  readonly problems: () => readonly string[];
  readonly isWarm: () => boolean;
  /** Built last, and used only after that. */
  readonly monitor: () => Monitor;
}

type Memory = ReturnType<typeof buildMemory>;
type Reading = ReturnType<typeof buildReadView>;
export type NodeParts = ReturnType<typeof buildParts>;

/**
 * Builds the parts of a node, each with those that it needs. They are also notified of a change of leader in this order: fills fail before
 * new ones begin.
 */
export function buildParts(options: InstafaceNodeOptions, hooks: NodeHooks) {
  const memory = buildMemory(options);
  const reading = buildReadView(options, hooks, { ...memory, writing: () => writing });
  const writing: ReturnType<typeof buildWriting> = buildWriting(options, hooks, { ...memory, ...reading });
  const database = buildDatabase(options, hooks, { ...memory, ...reading, queue: writing.queue });
  const view = buildView(options, hooks, { ...memory, ...reading, ...database });
  return { ...memory, ...reading, ...writing, ...database, ...view };
}

/** What every member keeps of the log, so that it can lead next. */
function buildMemory({ cache, clock, config, links }: InstafaceNodeOptions) {
  const { limits, timings } = config;
  const idempotencyKeyMs = timings.idempotencyKeyHours * 3_600_000;
  const keys = new KeyMemory({ self: links.self, cache, clock, idempotencyKeyMs, recentKeysMax: limits.recentKeysMax });
  return {
    retention: new LogRetention(limits, cache.appliedIndex),
    keys,
    expiry: new Expiry({ self: links.self, keys, idempotencyKeyMs }),
    commits: new CommitStats(clock),
  };
}

/** The read view, and the database as a leader reads it. `writing`: exists when the first command arrives. */
function buildReadView(
  options: InstafaceNodeOptions,
  { raft, onApplied, onNoted, onRestart, onWarm, wantedIndexes }: NodeHooks,
  { retention, keys, writing }: Memory & { readonly writing: () => { queue: LeaderQueue; background: BackgroundWork } },
) {
  const { cache, clock, config, declarations, ended, links, log, store } = options;
  const { self } = links;
  const storeReads = new StoreReads({
    store,
    clock,
    log,
    timeoutMs: config.timings.databaseTimeoutMs,
    materialized: () => retention.materialized,
  });
  const readView: ReadView = new ReadView({
    ...options,
    nodeId: self,
    raft,
    leaderBeside: {
      submit: (command) =>
        readView.traced.commit((request, waitMs) => writing().queue.submit(request, waitMs), command),
      status: (key, client, waitMs) => status.answer(key, client, waitMs),
      storeReads,
    },
    recentKeys: keys.recent,
    onApplied,
    onNoted,
    onRestart,
    onWarm,
    wantedIndexes,
    onSchema: () => writing().background.schedule(),
  });
  const { fills, progress, raftStatus, reads } = readView;
  const members = (): readonly NodeId[] => [...new Set([...membersOf(raft.status().configuration), self])].sort();
  const core: NodeCore = { self, links, cache, clock, declarations, log, ended, raftStatus, progress, members };
  const deduplicator = new Deduplicator({ cache, keys, storeReads });
  const status = new MutationStatus({ ...core, deduplicator, readIndex: () => reads.readIndex() });
  const transfers = new TransferSender({ ...options, progress, isLoading: () => readView.mayBecomeWhole });
  return { core, readView, storeReads, deduplicator, transfers, fillAnswers: new FillAnswers({ ...core, fills }) };
}

function buildWriting(
  { config, disks, functions = null, metrics, modules = [] }: InstafaceNodeOptions,
  { monitor, raft }: NodeHooks,
  { commits, core, expiry, deduplicator, keys, readView, retention, storeReads }: Memory & Reading,
) {
  const { fills, schema } = readView;
  const background = new BackgroundWork({ ...core, onDue: () => queue.schedule() });
  const common = { ...core, schema, keys, fills, functions, storeReads, background };
  const indexes = leaderIndexes(readView.indexes);
  const deletions = new LargeDeletions({ ...common, indexes });
  const isDeclaredByAll = () =>
    monitor().isTrueOfOthers(({ schemaDigest }) => schemaDigest === core.declarations.digest);
  const schemaChanges = new SchemaChanges({ ...common, isDeclaredByAll });
  background.add(schemaChanges, deletions, expiry);
  const leader = leaderTools(core, readView, storeReads);
  for (const task of modules.flatMap((module) => module.leaderTasks?.(leader, { config, log: core.log }) ?? []))
    background.repeat(task);
  const fullDisks = new FullDisks({ ...core, disks, monitor, raft });
  const queue: LeaderQueue = new LeaderQueue({
    ...common,
    fullDisks,
    deletions,
    indexes,
    deduplicator,
    raft,
    retention,
    limits: config.limits,
    onCommitted: ({ bytes, latenciesMs, ms }) => {
      for (const latencyMs of latenciesMs) commits.add(latencyMs);
      metrics?.log.committed({ mutations: latenciesMs.length, bytes, ms });
    },
  });
  return { background, deletions, fullDisks, queue, schemaChanges };
}

function leaderTools(
  { clock, declarations, progress }: NodeCore,
  readView: ReadView,
  storeReads: StoreReads,
): LeaderTools & KeyWatch {
  return {
    clock,
    declarations,
    untilChanged: (key, signal) =>
      readView.untilTouched({ dependencies: [dependencyOnKey(key)], after: progress.applied, signal }),
    query: async (query) => {
      const options = { min: progress.applied, deadline: clock.monotonicMs() + fetchMsMax };
      return (await readView.fills.query([query], options)).results[0];
    },
    read: async (keys) =>
      keys.length === 0 ? [] : (await storeReads.read({ keys, queries: [], mutations: [] })).values,
    commit: async (name, input) => {
      const command = { operations: [{ kind: 'module', name, input }] } as const;
      await readView.mutate({ command, idempotencyKey: null, requestId: name, traceparent: null });
    },
  };
}

function buildDatabase(
  { archive = null, clusterId, config, probeDatabase, store }: InstafaceNodeOptions,
  { monitor, raft }: NodeHooks,
  { core, queue, readView, retention, storeReads }: Memory & Reading & { readonly queue: LeaderQueue },
) {
  const trimTail = (keepAfter: LogIndex): void => readView.trimTail(keepAfter);
  const notices = new MaterializedNotices({ ...core, archive, raft, retention, reads: storeReads, trimTail });
  const materializer: Materializer = new Materializer({
    ...core,
    raft,
    store,
    archive,
    cluster: clusterId,
    reads: () => storeReads.reads,
    onMaterialized: (index) => {
      databaseHandOver.onMaterialized(index);
      notices.onMaterialized(index);
      storeReads.onMaterialized();
      queue.schedule();
    },
    onState: (state) => {
      storeReads.onState(state);
      monitor().changed();
    },
    onReplayed: (index) => databaseHandOver.onMaterialized(index),
    handOver: (index) => databaseHandOver.toLongerLog(index),
  });
  const databaseHandOver: DatabaseHandOver = new DatabaseHandOver({
    ...core,
    raft,
    firstIndexOf: (id) => {
      const report = monitor().reportOf(id);
      return report?.plugged === true ? firstKeptIndex(report) : null;
    },
    isCold: (id) => monitor().isCold(id),
    probe: probeDatabase,
    state: () => materializer.state,
    materialized: () => retention.materialized,
    behindEntries: () => retention.behindEntries,
    stuckMs: config.timings.databaseTimeoutMs,
  });
  storeReads.whenInDoubt(() => materializer.claimAgain());
  storeReads.whenWaitedFor(() => materializer.hurry());
  const database = (): DatabaseReport => ({
    kind: store.kind,
    available: materializer.state.kind === 'ready',
    materializedIndex: retention.materialized,
    behind: retention.behindEntries,
    trouble: 'reason' in materializer.state ? materializer.state.reason : (store.refusal ?? null),
    state: materializer.state.kind,
  });
  return { notices, materializer, databaseHandOver, database };
}

function buildView(
  options: InstafaceNodeOptions,
  { isWarm, problems, raft }: NodeHooks,
  { commits, core, database, readView }: Memory & Reading & ReturnType<typeof buildDatabase>,
) {
  const { addresses, appDigests, clusterId, config, incarnation, usage, version } = options;
  const archived = () => options.archive?.range ?? null;
  const { self } = core;
  const { publicUrl } = config;
  const { electionTimeoutTicks, tickMs } = config.timings;
  const takeover = new TakeoverWatch({ ...core, raft });
  const backups: BackupWatch = new BackupWatch({
    clock: core.clock,
    file: options.backupNoteFile,
    reports: () => [
      { id: self, firstIndex: raft.status().firstIndex, backup: null, archived: archived() },
      ...monitor.reachableReports(),
    ],
  });
  const report = new OwnReport({
    ...core,
    publicUrl,
    version,
    appDigests,
    hasFunctions: config.schema?.functions !== undefined,
    raft,
    fetches: () => readView.fills.totals,
    database,
    commits: () => commits.report(),
    usage: () => usage?.() ?? null,
    takeover: () => takeover.report,
    backup: () => backups.last(),
    archived,
    problems,
    isWarm,
    isDiskFull: () => options.disks.isFull,
  });
  const events = new EventFeed({
    bounds: eventBounds(config.limits.eventsMax),
    nowMicros: () => ownEvents.nowMicros(),
    clock: core.clock,
  });
  const onNews = (): void => monitor.changed();
  const ownEvents: OwnEvents = new OwnEvents({ ...core, incarnation, feed: events, raft, database, onNews });
  const relay = new EventRelay({ ...core, incarnation, feed: events, own: ownEvents });
  const monitor: Monitor = new Monitor({
    ...core,
    report: () => report.build(),
    address: { id: self, peer: writeAddress(config.peerAddress), publicUrl },
    onAddress: (address) => addresses.onReceived(address),
    events: () => relay.head(),
    onEvents: (from, head) => relay.onHead(from, head),
  });
  const electionTimeoutMs = electionTimeoutTicks * tickMs;
  const membership = new Membership({ ...core, raft, addresses, electionTimeoutMs });
  const changed = (): void => {
    ownEvents.lookAtLinks();
    monitor.sendNow();
  };
  const operator = new Operator({ ...core, raft, membership, changed, isCold: (id) => monitor.isCold(id) });
  const joining = new JoiningAnswers({ raft, clusterId });
  return { report, monitor, operator, joining, events, ownEvents, relay, takeover, backups };
}
