import { getHeapStatistics } from 'node:v8';
import { AggregatorRegistry, collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client';
import { errorCodes } from '#server/graph/errors.ts';
import { BatchedHistogram } from './batched-histogram.ts';
import { machineShare } from './machine.ts';

type OperationKind = 'query' | 'mutation' | 'subscription';

const statementKinds = ['read', 'materialize', 'takeover'] as const;
type StatementKind = (typeof statementKinds)[number];

const electionOutcomes = ['won', 'lost', 'stepped-down'] as const;

/** Events that the parts of a node report. Each call costs about a microsecond or less, and none can fail. */
export type Metrics = ReturnType<typeof createMetrics>;

interface MetricsOptions {
  readonly node: string;
  readonly cluster: string;
  readonly version: string;
  /** Whether to include the metrics of the process, which may belong to another program. Default: true. */
  readonly ofProcess?: boolean;
}

/** Half a millisecond to ten seconds: a cached answer, a commit on a slow disk, a deadline. */
const secondsBuckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10];

/** The metrics of one node, in their own registry: tests run several nodes in one process. */
export function createMetrics(options: MetricsOptions) {
  const registry = new Registry();
  registry.setDefaultLabels({ node: options.node, cluster: options.cluster });
  if (options.ofProcess !== false) measureProcess(registry);
  const help = 'Always 1; the labels name the node and its version';
  const build = gauge(registry, 'instaface_build_info', help, 'version', 'runtime');
  build.set({ version: options.version, runtime: process.version }, 1);
  const queries = new Uint32Array(new SharedArrayBuffer(Uint32Array.BYTES_PER_ELEMENT));
  return {
    /** For the gateway's `/metrics`. */
    registry,
    /** The number of queries that all threads have answered. It wraps around. */
    queries,
    gateway: gatewayMetrics(registry, queries),
    log: logMetrics(registry),
    elections: electionMetrics(registry),
    links: linkMetrics(registry),
    database: databaseMetrics(registry),
    /** Connects the stats that are only read on request. Call it once, when the parts of the node exist. */
    expose: (sources: MetricSources): void => exposeSources(registry, sources),
    exposeThreads: (read: () => StatsOf<typeof ofThreads>): void => exposeStats(registry, ofThreads, read),
    exposePictures: (read: () => StatsOf<typeof ofPictures, boolean | null>): void =>
      exposeStats(registry, ofPictures, read),
  };
}

/** The metrics of one gateway thread. `mergedMetrics` adds them up. */
export function createThreadMetrics({ node, cluster }: Pick<MetricsOptions, 'node' | 'cluster'>, queries: Uint32Array) {
  const registry = new Registry();
  registry.setDefaultLabels({ node, cluster });
  const help = 'Time that the event loops of the gateway threads were not waiting for anything to do';
  exposeValue(registry, 'instaface_gateway_active_seconds_total', help, activeSeconds);
  return {
    registry,
    gateway: gatewayMetrics(registry, queries),
    exposeCache: (read: MetricSources['cache']): void => exposeStats(registry, ofCache, read),
  };
}

/** The metrics of a thread, on their way to the one that merges them. */
export type SentMetrics = Awaited<ReturnType<Registry['getMetricsAsJSON']>>;

/** The metrics of a node whose threads have a registry each. */
export function mergedMetrics(ofThreads: readonly SentMetrics[]): Registry {
  return AggregatorRegistry.aggregate([...ofThreads]);
}

/** Without the gauges, which say nothing about a thread that has ended. */
export function totalsOf(metrics: SentMetrics): SentMetrics {
  return metrics.filter(({ type }) => String(type) !== 'gauge');
}

/** The longest that a timer waits. */
const neverMs = 2 ** 31 - 1;

function measureProcess(registry: Registry): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: neverMs });
  exposeEventLoop(registry);
  exposeMemoryLimits(registry);
  deprecateTotals(registry);
}

/**
 * Replaces the usual percentiles of event-loop lag by the time that the event loop was busy. The percentiles need a timer that wakes an
 * idle node more often than everything else it does, and they count the timer's own interval as lag. The busy time costs nothing to
 * measure, and misses nothing.
 */
function exposeEventLoop(registry: Registry): void {
  for (const suffix of ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'])
    registry.removeSingleMetric(`nodejs_eventloop_lag_${suffix}_seconds`);
  const help = 'Time that the event loop was not waiting for anything to do';
  exposeValue(registry, 'nodejs_eventloop_active_seconds_total', help, activeSeconds);
}

function activeSeconds(): number {
  return performance.eventLoopUtilization().active / 1_000;
}

/** Neither changes while the process runs. At the first limit the system ends it, at the second one V8 does. */
function exposeMemoryLimits(registry: Registry): void {
  const help = 'Memory that the container, or else the machine, has for this process';
  gauge(registry, 'instaface_memory_limit_bytes', help).set(machineShare().memoryBytes);
  const heapHelp = 'The largest heap of JavaScript objects that this process may have';
  gauge(registry, 'instaface_heap_limit_bytes', heapHelp).set(getHeapStatistics().heap_size_limit);
}

/** prom-client also exposes sums of three gauges, named like counters. They stay for old dashboards, and their help names what to use. */
function deprecateTotals(registry: Registry): void {
  for (const name of ['nodejs_active_handles', 'nodejs_active_requests', 'nodejs_active_resources']) {
    const sum = registry.getSingleMetric(`${name}_total`);
    if (sum !== undefined) Object.assign(sum, { help: `Deprecated, because it is a gauge: use sum(${name})` });
  }
}

function gatewayMetrics(registry: Registry, queries: Uint32Array) {
  const seconds = new BatchedHistogram({
    name: 'instaface_operation_seconds',
    help: 'One GraphQL operation, by kind',
    labelNames: ['kind'],
    buckets: secondsBuckets,
    registers: [registry],
  });
  const errors = counter(registry, 'instaface_operation_errors_total', 'Errors in answers, by code', 'code');
  const runs = new BatchedHistogram({
    name: 'instaface_operation_runs',
    help: 'Runs of an operation until its answer was at one index',
    buckets: [1, 2, 3, 4, 6, 8],
    registers: [registry],
  });
  const subscriptions = gauge(registry, 'instaface_subscriptions', 'Subscriptions that are open');
  const pollsHelp = 'Times that any commit woke a live query, because its dependencies are unknown or too many';
  const polls = counter(registry, 'instaface_live_query_polls_total', pollsHelp);
  const known = new Set<string>(errorCodes);
  // Of the errors, only this one may be worth an alert at its first occurrence.
  beginAtZero(errors, 'code', ['INTERNAL_SERVER_ERROR']);
  const ofKind = {
    query: seconds.observer({ kind: 'query' }),
    mutation: seconds.observer({ kind: 'mutation' }),
    subscription: seconds.observer({ kind: 'subscription' }),
  } satisfies Record<OperationKind, unknown>;
  return {
    operation: (kind: OperationKind, ms: number): void => {
      ofKind[kind](ms / 1_000);
      if (kind === 'query') Atomics.add(queries, 0, 1);
    },
    /** By the code in the error's extensions; codes that the API does not name count as INTERNAL_SERVER_ERROR. */
    error: (code: string): void => errors.inc({ code: known.has(code) ? code : 'INTERNAL_SERVER_ERROR' }),
    /** How many runs an operation needed until its whole answer belonged to one log index. */
    runs: runs.observer(),
    subscriptionOpened: (): void => subscriptions.inc(),
    subscriptionClosed: (): void => subscriptions.dec(),
    liveQueryPolled: (): void => polls.inc(),
    /** Connects the stats of the cached responses, which are only read on request. Call it once. */
    exposeResponseCache: (read: () => ResponseCacheStats): void => exposeResponseCache(registry, read),
    exposeMemoryBudget: (read: () => MemoryBudgetStats): void => exposeStats(registry, ofMemoryBudget, read),
    exposeDocuments: (read: () => { readonly bytes: number }): void => exposeStats(registry, ofDocuments, read),
  };
}

function logMetrics(registry: Registry) {
  const commit = histogram(registry, 'instaface_commit_seconds', 'From the append at the leader to the commit');
  const sync = histogram(registry, 'instaface_log_sync_seconds', 'One group commit of the log on disk');
  const entries = counter(registry, 'instaface_committed_entries_total', 'Entries committed while this node led');
  const mutations = counter(registry, 'instaface_committed_mutations_total', 'Mutations in those entries');
  const bytes = counter(registry, 'instaface_committed_bytes_total', 'Bytes of those entries');
  return {
    committed: (entry: { readonly mutations: number; readonly bytes: number; readonly ms: number }): void => {
      commit.observe(entry.ms / 1_000);
      entries.inc();
      mutations.inc(entry.mutations);
      bytes.inc(entry.bytes);
    },
    synced: (ms: number): void => sync.observe(ms / 1_000),
  };
}

function electionMetrics(registry: Registry) {
  const help = 'Ended candidacies and leaderships of this node';
  const ended = counter(registry, 'instaface_elections_total', help, 'outcome');
  beginAtZero(ended, 'outcome', electionOutcomes);
  const changes = counter(registry, 'instaface_leader_changes_total', 'Changes of leader that this node has seen');
  return {
    /** The end of this node's candidacy or leadership. */
    ended: (outcome: (typeof electionOutcomes)[number]): void => ended.inc({ outcome }),
    /** This node sees another leader than before, possibly itself. */
    leaderChanged: (): void => changes.inc(),
  };
}

function linkMetrics(registry: Registry) {
  const closed = counter(registry, 'instaface_links_closed_total', 'Connections between nodes that closed');
  const dropped = counter(registry, 'instaface_messages_dropped_total', 'Messages that could not be sent', 'channel');
  return {
    closed: (): void => closed.inc(),
    dropped: (channel: string): void => dropped.inc({ channel }),
  };
}

function databaseMetrics(registry: Registry) {
  const seconds = histogram(registry, 'instaface_database_seconds', 'One statement or transaction, by kind', 'kind');
  const errors = counter(registry, 'instaface_database_errors_total', 'Statements that failed, by kind', 'kind');
  beginAtZero(errors, 'kind', statementKinds);
  const entries = counter(registry, 'instaface_materialized_entries_total', 'Entries this node wrote to the database');
  return {
    statement: (kind: StatementKind, ms: number): void => seconds.observe({ kind }, ms / 1_000),
    error: (kind: StatementKind): void => errors.inc({ kind }),
    materialized: (count: number): void => entries.inc(count),
  };
}

function histogram<Label extends string>(registry: Registry, name: string, help: string, ...labelNames: Label[]) {
  return new Histogram({ name, help, labelNames, buckets: secondsBuckets, registers: [registry] });
}

function gauge<Label extends string>(registry: Registry, name: string, help: string, ...labelNames: Label[]) {
  return new Gauge({ name, help, labelNames, registers: [registry] });
}

function counter<Label extends string>(registry: Registry, name: string, help: string, ...labelNames: Label[]) {
  return new Counter({ name, help, labelNames, registers: [registry] });
}

/**
 * Exposes a counter for each value of its label before anything is counted. `rate` and `increase` of Prometheus see only changes: a counter
 * that appears with its first event would hide that event.
 */
function beginAtZero(count: Counter, label: string, values: readonly string[]): void {
  for (const value of values) count.inc({ [label]: value }, 0);
}

/** For each value of a part of the node: its metric, the help text, and its unit. Names that end in `_total` only grow. */
type MetricTable = Readonly<Record<string, readonly [name: string, help: string, unit?: number]>>;
type StatsOf<Of, Value = number> = Readonly<Record<keyof Of, Value>>;

/** Totals count from the start of the process. */
const ofCache = {
  entries: ['instaface_cache_entries', 'Values in the cache'],
  bytes: ['instaface_cache_bytes', 'Memory of the cache'],
  loading: [
    'instaface_cache_loading',
    'Caches that are being preloaded, or build their first indexes; a node has one, and one for each gateway thread',
  ],
  indexBytes: ['instaface_cache_index_bytes', 'The memory of the indexes of sorted lists and searches'],
  whole: ['instaface_cache_whole', 'Caches that hold the whole graph'],
  hits: ['instaface_cache_hits_total', 'Look-ups that the cache answered'],
  misses: ['instaface_cache_misses_total', 'Look-ups that the cache did not answer'],
  leaderFetches: ['instaface_leader_fetches_total', 'Requests to the leader for missing values'],
  databaseFetches: ['instaface_database_fetches_total', 'SQL statements that this node has sent to read'],
} as const satisfies MetricTable;

const ofThreads = {
  threads: ['instaface_gateway_threads', 'Threads that serve clients; 0: the thread of the consensus does'],
  givenUp: [
    'instaface_gateway_threads_given_up',
    'Gateway threads whose memory has gone to the caches since the start',
  ],
  cacheBytes: ['instaface_cache_limit_bytes', 'The size of each cache, with its indexes'],
} as const satisfies MetricTable;

/** The answers that the gateway keeps. */
const ofAnswers = {
  answers: ['instaface_kept_answers', 'Answers that are kept, to be given again while they are true'],
  bytes: ['instaface_kept_answer_bytes', 'Memory of the cached responses'],
  hits: ['instaface_kept_answer_hits_total', 'Queries that were answered without being executed'],
} as const satisfies MetricTable;

const ofMemoryBudget = {
  bytes: ['instaface_in_flight_bytes', 'Memory of requests, live queries, and answers that are being built or sent'],
  bytesMax: ['instaface_in_flight_limit_bytes', 'The budget of that memory. One request at a time may exceed it'],
  waits: ['instaface_in_flight_waits_total', 'Times that a request has waited for its share of that memory'],
  evictions: [
    'instaface_in_flight_evictions_total',
    'Streams and connections of large holders that were ended for others',
  ],
  refusalsWhenFull: ['instaface_in_flight_full_total', 'Requests of modest clients that found that memory full'],
} as const satisfies MetricTable;

const ofDocuments = {
  bytes: ['instaface_cached_document_bytes', 'Memory of the compiled documents and persisted queries in the cache'],
} as const satisfies MetricTable;

const ofLog = {
  term: ['instaface_term', 'The current term'],
  leading: ['instaface_leading', '1 while this node leads'],
  hasQuorum: ['instaface_has_quorum', '1 while this node can reach a majority'],
  repairing: ['instaface_log_repairing', '1 while the log lacks entries and this node may not vote'],
  firstIndex: ['instaface_log_first_index', 'The first entry that is kept'],
  lastIndex: ['instaface_log_last_index', 'The last entry'],
  commitIndex: ['instaface_commit_index', 'The last entry known to be committed'],
  appliedIndex: ['instaface_applied_index', 'The last entry that the cache of this node includes'],
} as const satisfies MetricTable;

const ofDatabase = {
  available: ['instaface_database_available', '1 while the database answers the leader; only the leader reports it'],
  materializedIndex: ['instaface_materialized_index', 'The last entry that the database contains'],
  behind: ['instaface_database_behind_entries', 'Committed entries that are not in the database yet'],
} as const satisfies MetricTable;

const ofCertificate = {
  endMs: [
    'instaface_certificate_expires_seconds',
    'Unix time at which the certificate for the links between nodes expires, or that of its authority if that is earlier',
    1_000,
  ],
} as const satisfies MetricTable;

const ofDisk = {
  bytes: ['instaface_disk_bytes', 'Size of the disk that holds the data folder'],
  freeBytes: ['instaface_disk_free_bytes', 'Space on that disk which this node may use'],
  isFull: ['instaface_disk_full', '1 while that disk, or that of the SQLite file, has no space for mutations'],
} as const satisfies MetricTable;

const ofArchive = {
  writable: ['instaface_archive_writable', '1 while this node can write its archive; absent if it has none'],
  archivedIndex: ['instaface_archived_index', 'The last entry that this node has archived'],
  gapMs: ['instaface_archive_last_gap_seconds', 'Unix time at which this node last found a gap in its archive', 1_000],
} as const satisfies MetricTable;

const ofBackup = {
  ageSeconds: ['instaface_backup_age_seconds', 'Age of the last backup of the cluster; absent if none is known'],
  isReached: [
    'instaface_backup_reached',
    '1 while the log or the archive of some node reaches back to the last backup',
  ],
} as const satisfies MetricTable;

const ofPictures = {
  disk: ['instaface_upload_space_available', '1 while the disks have space for uploads; absent if the app has none'],
  decoder: ['instaface_picture_decoder_available', '1 while this node can decode pictures; absent if the app has none'],
  store: [
    'instaface_picture_store_writable',
    '1 while this node can store and read large pictures; absent if it need not',
  ],
} as const satisfies MetricTable;

export type MemoryBudgetStats = StatsOf<typeof ofMemoryBudget>;

export interface ResponseCacheStats extends StatsOf<typeof ofAnswers> {
  /** Answers that were outdated when they were requested, because a log entry had touched the data behind them. */
  readonly outdated: number;
  /** Answers that were dropped to make space for newer ones. */
  readonly crowdedOut: number;
}

/** Functions that read the stats of the node's parts. They are called only when `/metrics` is requested, and cost nothing until then. */
export interface MetricSources {
  readonly cache: () => StatsOf<typeof ofCache>;
  /** How full the cache is. Null if it is not known. Gateway threads do not report it, since their caches are equally large. */
  readonly cacheFill: () => number | null;
  readonly log: () => StatsOf<Omit<typeof ofLog, 'repairing'>, number | boolean> & { readonly repairing?: boolean };
  readonly links: () => readonly { readonly to: string; readonly open: boolean; readonly roundTripMs: number | null }[];
  /** `available`: null unless this node leads. */
  readonly database: () => StatsOf<typeof ofDatabase, number | boolean | null>;
  /** The state of the node's certificate. Null if there is no certificate. */
  readonly certificate: () => StatsOf<typeof ofCertificate, number | null>;
  /** The state of the node's disk. Null if the node keeps nothing on a disk. */
  readonly disk: () => StatsOf<typeof ofDisk, number | boolean> | null;
  readonly backup: () => StatsOf<typeof ofBackup, number | boolean | null>;
  /** The state of the node's archive. Null if the node keeps no archive. */
  readonly archive: () => StatsOf<typeof ofArchive, number | boolean | null> | null;
}

/** Registers gauges and counters that read the parts of the node at each scrape. */
function exposeSources(registry: Registry, sources: MetricSources): void {
  exposeStats(registry, ofCache, sources.cache);
  const fillHelp = 'How much of its space in the cache the graph takes; 1 if it has outgrown the cache';
  exposeValue(registry, 'instaface_cache_fill_ratio', fillHelp, sources.cacheFill);
  exposeStats(registry, ofLog, () => ({ repairing: false, ...sources.log() }));
  exposeStats(registry, ofDatabase, sources.database);
  exposeStats(registry, ofCertificate, sources.certificate);
  exposeStats(registry, ofDisk, sources.disk);
  exposeStats(registry, ofArchive, sources.archive);
  exposeStats(registry, ofBackup, sources.backup);
  exposeLinks(registry, sources.links);
}

function exposeResponseCache(registry: Registry, read: () => ResponseCacheStats): void {
  exposeStats(registry, ofAnswers, read);
  const drops: Counter<'reason'> = new Counter({
    name: 'instaface_kept_answer_drops_total',
    help: 'Cached responses that were dropped: an entry had touched what they were read from, or newer ones needed their memory',
    labelNames: ['reason'],
    registers: [registry],
    collect: () => {
      const { outdated, crowdedOut } = read();
      drops.reset();
      drops.inc({ reason: 'touched' }, outdated);
      drops.inc({ reason: 'room' }, crowdedOut);
    },
  });
}

function exposeStats<Of extends MetricTable>(
  registry: Registry,
  metrics: Of,
  read: () => StatsOf<Of, number | boolean | null> | null,
): void {
  for (const [field, [name, help, unit = 1]] of Object.entries(metrics)) {
    exposeValue(registry, name, help, () => {
      const value = read()?.[field] ?? null;
      return value === null ? null : Number(value) / unit;
    });
  }
}

/** Registers a metric that is read at each scrape: a counter if its name ends in `_total`, else a gauge. Null: it has no value now. */
function exposeValue(registry: Registry, name: string, help: string, read: () => number | null): void {
  const collect = (): void => {
    const value = read();
    metric.reset();
    if (value !== null) metric.inc(value);
    else if (metric instanceof Gauge) metric.remove();
  };
  const options = { name, help, registers: [registry], collect };
  const metric: Counter | Gauge = name.endsWith('_total') ? new Counter(options) : new Gauge(options);
}

function exposeLinks(registry: Registry, read: MetricSources['links']): void {
  const byLink = (name: string, help: string, valueOf: (link: ReturnType<typeof read>[number]) => number | null) => {
    const collect = (): void => {
      // Removes the value of an unreachable node. Otherwise the old one would look current.
      metric.reset();
      for (const link of read()) {
        const value = valueOf(link);
        if (value !== null) metric.set({ to: link.to }, value);
      }
    };
    const metric: Gauge<'to'> = new Gauge({ name, help, labelNames: ['to'], registers: [registry], collect });
  };
  byLink('instaface_link_open', '1 while the link from this node to the other is open', ({ open }) => Number(open));
  const help = 'The last ping to the other node and back';
  byLink('instaface_link_round_trip_seconds', help, ({ roundTripMs }) => roundTripMs && roundTripMs / 1_000);
}
