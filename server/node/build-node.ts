import { randomUUID } from 'node:crypto';
import type { NodeId } from '#consensus/core/types.ts';
import { Raft } from '#consensus/core/raft.ts';
import { isBootstrapRequest, type BootstrapRequest } from '#consensus/driver/bootstrap.ts';
import { initialLog } from '#consensus/driver/initial-log.ts';
import { writeIdentity } from '#consensus/driver/identity.ts';
import { RaftDriver } from '#consensus/driver/raft-driver.ts';
import { Bootstrapper, type BootstrapWait } from '#consensus/driver/bootstrapper.ts';
import type { ArchiveWriter } from '#consensus/storage/archive-writer.ts';
import type { LogStorage, RecoveredLog } from '#consensus/storage/log-storage.ts';
import { NoLinks, type Links } from '#consensus/transport/links.ts';
import { openLinks } from '#consensus/transport/tcp-links.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { AddressBook, readMemberAddress } from '#server/cluster/membership/address-book.ts';
import { systemClock } from '#server/cluster/clock.ts';
import { refusals } from '#server/cluster/telemetry/health.ts';
import { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { InstafaceNodeOptions, RaftMember } from '#server/cluster/node-core.ts';
import { writeAddress } from '#server/config/address.ts';
import { measureDisk } from '#server/observability/disk-space.ts';
import { holdWarning, isOnHold } from '#server/config/hold-file.ts';
import type { Config } from '#server/config/config.ts';
import { cacheParts, indexHeapBytesOfThread } from '#server/config/memory.ts';
import { certificateEndMs, certificateWarning } from '#server/config/credentials/peer-certificates.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { AppDigests } from '#server/cluster/node-service.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { indexedProperties } from '#server/graph/query/property-indexes.ts';
import { searchedTypes } from '#server/graph/query/word-search.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { functionsOf } from '#server/modules/module.ts';
import type { Log } from '#server/observability/logger.ts';
import type { MetricSources } from '#server/observability/metrics.ts';
import type { Tracing } from '#server/observability/tracing.ts';
import { loadStore, openStore, storeProbe } from '#server/store/open-store.ts';
import { archiveWarning, openArchive, withArchiving } from './archive/node-archive.ts';
import { backupNoteFile } from './backup-note-file.ts';
import { NodeDisks } from './disks/node-disks.ts';
import { addressOf } from './node-address.ts';
import { meteredStore, usageMeter } from './node-metrics.ts';
import { openNodeStorage, type NodeStorage, type StorageOptions } from './node-storage.ts';
import { withRemovalNotice } from './removal-notice.ts';
import { seekLeader } from './seek-leader.ts';
import type { ThreadPlan } from './thread-plan.ts';

export interface BuildNodeOptions extends StorageOptions {
  readonly declarations: Declarations;
  /** The digests by which this node's app is compared with those of the others. Without them, nothing is compared. */
  readonly appDigests?: (() => AppDigests) | undefined;
  /** The functions of the app. Absent: there are none. */
  readonly functions?: AppFunctions | null;
  readonly functionLines?: InstafaceNodeOptions['functionLines'];
  /** Default: the node has no gateway threads. */
  readonly threadPlan?: ThreadPlan;
  readonly log: Log;
  /** Where the node reports its spans. Null if nothing is traced. */
  readonly tracing: Tracing | null;
  readonly version: string;
  /** What an operator should know of parts that are not built here. */
  readonly warnings?: () => readonly string[];
  /** Ends the wait for the bootstrap of the cluster; `buildNode` then rejects. */
  readonly signal: AbortSignal;
  /** Called when the links listen, before the bootstrap begins: the time to add the addresses of further nodes. */
  readonly onAddresses?: (addresses: AddressBook, clusterId: () => string | null) => Promise<void>;
  /** The node does not take part in the cluster yet. `waitsFor` returns the current reason; null: it is about to take part. */
  readonly onWaiting?: (waitsFor: () => BootstrapWait | null) => void;
  /** The present certificates. Default: those of the configuration. */
  readonly peerTls?: () => Config['peerTls'];
  /** Replaces the store that `databaseUrl` names, for tests that count or break its calls. */
  readonly wrapStore?: (store: GraphStore) => GraphStore;
  /** Replaces the check whether the database of `databaseUrl` can be used, likewise for tests. */
  readonly probeDatabase?: () => Promise<void>;
}

export interface BuiltNode {
  readonly service: InstafaceNode;
  readonly clusterId: string;
  readonly links: Links;
  readonly store: Pick<GraphStore, 'isBuildingIndexes'>;
  /** Hands leadership over where that is possible; what was acknowledged is on disk already. */
  close(): Promise<void>;
}

/** Bounds of replication. Even their products stay far below the memory that a node may use. */
const inflightMessagesMax = 64;
const inflightBytesMax = 8 * 1024 * 1024;
const entriesBytesPerMessageMax = 1024 * 1024;
const uncommittedBytesMax = 16 * 1024 * 1024;

/**
 * Builds a node from its parts and starts it. Waits until the node belongs to a cluster, which takes no time except at the first start. If
 * it rejects (IdentityError, LogDamaged, ListenFailed or InsecureLinks), everything that it opened is closed again.
 */
export async function buildNode(config: Config, options: BuildNodeOptions): Promise<BuiltNode> {
  const { log, signal, onAddresses, onWaiting } = options;
  await loadStore(config.databaseUrl);
  const disks = new NodeDisks(options.alone?.inMemory ? null : config, log);
  const { identity, recovered, storage } = await untilOpened(config, options, disks);
  reportLog(recovered, log);
  let opened: Links | undefined;
  try {
    if (options.alone !== undefined) refuseIncomplete(recovered);
    // The links ask it for the id of the cluster from their start. It uses them, and the addresses, only in `untilBootstrapped`.
    const bootstrapper: Bootstrapper = new Bootstrapper({
      self: identity.nodeId,
      members: identity.members,
      state: identity.state,
      ask: (to) => ask(links, to, config),
      persist: (state, joined) => {
        if (options.alone?.inMemory) return;
        disks.withReserve(() => writeIdentity(config.dataFolder, { ...identity, state, ...(joined && { joined }) }));
      },
      others: () => addresses.all().map(({ id }) => id),
      onAddresses: (received) => received.forEach((each) => addresses.onReceived(each)),
      newClusterId: randomUUID,
      log,
      signal,
    });
    const links = await openLinksOf(config, options, () => bootstrapper.clusterId());
    opened = links;
    const { peers, publicUrls } = config;
    const addresses = new AddressBook({ links, clock: systemClock, log, peers, publicUrls });
    answerWhileWaiting({ links, addresses, bootstrapper });
    await onAddresses?.(addresses, () => bootstrapper.clusterId());
    onWaiting?.(() => waitFor(bootstrapper, links));
    const clusterId = await bootstrapper.untilBootstrapped();
    signal.throwIfAborted();
    const origin = { members: identity.members, joined: bootstrapper.joined ?? identity.joined ?? null };
    const initial = initialLog(recovered, origin);
    if (isOnHold(config.dataFolder)) log.warn({ code: 'ON_HOLD' }, holdWarning);
    const archive = options.alone?.inMemory ? null : await openArchive(config, clusterId, log);
    const joinedAt = origin.joined?.lastIndex ?? 0;
    const parts = { options, links, addresses, clusterId, initial, joinedAt };
    return joinParts(config, { ...parts, storage, disks, bootstrapper, archive });
  } catch (error) {
    await opened?.close();
    await new Promise<void>((resolve) => storage.close(resolve));
    throw error;
  }
}

/** On a full disk without a reserve, a node waits for space. A graph in another program fails instead, since its caller waits for the start. */
async function untilOpened(config: Config, options: BuildNodeOptions, disks: NodeDisks): Promise<NodeStorage> {
  const { alone, onWaiting, signal } = options;
  const open = (): NodeStorage => openNodeStorage(config, options, disks);
  if (alone !== undefined) return disks.withReserve(open);
  const reason = 'the disk is full: free some space. This node then starts by itself';
  return disks.untilWritten(open, { signal, onWait: () => onWaiting?.(() => ({ reason })) });
}

/** The log of a single node must be whole: there is no other node that could send lost entries again. */
function refuseIncomplete({ lost }: RecoveredLog): void {
  if (lost === undefined) return;
  const error = new Error(`the log has lost entries up to ${lost.index}, which were durable`);
  throw Object.assign(error, { name: 'LogIncomplete', code: 'LOG_DAMAGED' });
}

async function openLinksOf(
  config: Config,
  { alone, log, metrics, peerTls }: BuildNodeOptions,
  clusterId: () => string | null,
): Promise<Links> {
  const self = config.nodeId as NodeId;
  if (alone !== undefined) return new NoLinks(self);
  const links = await openLinks({
    self,
    clusterId,
    secret: config.clusterSecret,
    listen: config.peerListen,
    peers: new Map([...config.peers].flatMap(([id, address]) => (id === self ? [] : [[id as NodeId, address]]))),
    tls: peerTls ?? (() => config.peerTls),
    log,
    onDropped: (channel) => metrics?.links.dropped(channel),
  });
  links.onClosed(() => metrics?.links.closed());
  return links;
}

/** Returns what the bootstrap waits for, and why other nodes refuse this one. */
function waitFor({ waitsFor }: Bootstrapper, links: Links): BootstrapWait | null {
  return waitsFor && { ...waitsFor, reason: [waitsFor.reason, ...refusals(links.states())].join('; ') };
}

/** The asking node may be unknown here. Its request contains its address, and the answer is sent on a link to that address. */
function answerWhileWaiting({ links, addresses, bootstrapper }: Pick<Parts, 'links' | 'addresses' | 'bootstrapper'>) {
  links.onRequest('monitor', async (from, payload) => {
    if (!isBootstrapRequest(payload)) return null;
    const received = readMemberAddress(from, payload.address);
    if (received !== null) addresses.onReceived(received);
    return bootstrapper.answer();
  });
}

interface Parts {
  readonly options: BuildNodeOptions;
  readonly links: Links;
  readonly addresses: AddressBook;
  readonly clusterId: string;
  readonly initial: RecoveredLog;
  readonly joinedAt: number;
  readonly storage: LogStorage;
  readonly disks: NodeDisks;
  readonly bootstrapper: Bootstrapper;
  readonly archive: ArchiveWriter | null;
}

function joinParts(config: Config, parts: Parts): BuiltNode {
  const { options, links, addresses, clusterId, disks, bootstrapper } = parts;
  const { declarations, log, metrics, tracing, version, ended, peerTls } = options;
  const modules = modulesOf(config.schema);
  const store = storeOf(config, parts);
  const cache = cacheOf(config, parts);
  const service = new InstafaceNode({
    config,
    clusterId,
    raft: ({ events, send }) => memberOf(config, { ...parts, events, send }),
    links,
    addresses,
    store,
    disks,
    probeDatabase: options.probeDatabase ?? storeProbe(config.databaseUrl, config.timings.databaseTimeoutMs),
    cache,
    declarations,
    appDigests: options.appDigests,
    functions: functionsOf(modules, options.functions ?? null),
    functionLines: options.functionLines,
    threadPlan: options.threadPlan,
    answered: options.threadPlan?.answered,
    modules,
    log,
    clock: systemClock,
    version,
    incarnation: randomUUID(),
    metrics,
    tracing,
    usage: metrics === null ? undefined : usageMeter(metrics, options.alone?.inMemory ? null : config.dataFolder),
    bootstrapResponse: () => bootstrapper.answer(),
    backupNoteFile: options.alone?.inMemory ? undefined : backupNoteFile(config.dataFolder, clusterId, log),
    archive: parts.archive,
    warnings: () =>
      [
        certificateWarning(peerTls?.() ?? config.peerTls),
        archiveWarning(parts.archive),
        ...(options.warnings?.() ?? []),
      ].filter((text) => text !== null),
    ended,
  });
  metrics?.expose(statsOf(service, config, parts));
  disks.start();
  service.start();
  const stopSeeking = seekLeader({
    address: addressOf(config),
    health: () => service.health(),
    links: () => links.states(),
    ask: (to) => ask(links, to, config),
    onAddresses: (received) => received.forEach((each) => addresses.onReceived(each)),
    log,
  });
  let closing: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    stopSeeking();
    await service.stop();
    disks.stop();
    await parts.archive?.close();
    await links.close();
    await store.close();
  };
  return { service, clusterId, links, store, close: () => (closing ??= close()) };
}

function cacheOf({ limits }: Config, { initial, options: { threadPlan } }: Parts): GraphCache {
  const valueBytes = (): number => cacheParts(threadPlan?.cacheBytes ?? limits.cacheBytesMax).values;
  const onNearlyFull = threadPlan?.makeRoomFor;
  const cache = new GraphCache({
    bytesMax: valueBytes(),
    horizon: initial.mark.index,
    indexHeapBytesMax: indexHeapBytesOfThread(),
    onNearlyFull,
  });
  threadPlan?.whenChanged(() => cache.raiseBytesMax(valueBytes()));
  return cache;
}

function storeOf(config: Config, { disks, options }: Parts): GraphStore {
  const { declarations, log, metrics, wrapStore } = options;
  const opened = openStore(config.databaseUrl, {
    timeoutMs: config.timings.databaseTimeoutMs,
    log,
    indexes: indexedProperties(declarations),
    searched: searchedTypes(declarations),
    disk: disks.ofDatabase,
  });
  const wrapped = wrapStore?.(opened) ?? opened;
  return metrics === null ? wrapped : meteredStore(wrapped, metrics.database);
}

function statsOf(service: InstafaceNode, config: Config, { archive, disks, links, options }: Parts): MetricSources {
  return {
    cache: service.cacheStats,
    cacheFill: service.cacheFill,
    log: () => {
      const { role, ...report } = service.report();
      return { ...report, leading: role === 'LEADER', hasQuorum: service.hasQuorum() };
    },
    links: () => {
      // The node may still dial a removed member. That link is left out, so that it causes no alert.
      const members = new Set(service.clusterState().members.map(({ report }) => report.id));
      return links.states().filter(({ to }) => members.has(to));
    },
    certificate: () => ({ endMs: certificateEndMs(options.peerTls?.() ?? config.peerTls) }),
    disk: () => {
      const space = options.alone?.inMemory ? null : measureDisk(config.dataFolder);
      return space && { ...space, isFull: disks.isFull };
    },
    archive: () => archive?.stats ?? null,
    backup: () => {
      const { ageSeconds = null, logs = [], archives = [] } = service.backupState() ?? {};
      return { ageSeconds, isReached: logs.length + archives.length > 0 };
    },
    database: () => ({ ...service.databaseReport(), available: service.report().database?.available ?? null }),
  };
}

function memberOf(config: Config, parts: Parts & Parameters<InstafaceNodeOptions['raft']>[0]): RaftMember {
  const { initial, joinedAt, options, storage, send } = parts;
  const notice = { address: addressOf(config), log: options.log, mark: initial.mark, joinedAt };
  const events = withRemovalNotice(withArchiving(parts.events, parts.archive), notice);
  const { electionTimeoutTicks, heartbeatTicks, tickMs } = config.timings;
  const core = new Raft({
    id: config.nodeId as NodeId,
    hardState: initial.hardState,
    mark: initial.mark,
    entries: initial.entries,
    lost: initial.lost ?? null,
    electionTimeoutTicks,
    heartbeatTicks,
    random: Math.random,
    inflightMessagesMax,
    inflightBytesMax,
    entriesBytesPerMessageMax,
    uncommittedBytesMax,
  });
  return new RaftDriver({ core, storage, send, events, tickMs });
}

/** Logs what an operator should know about the recovered log. */
function reportLog({ tornBytes, damages, lost }: RecoveredLog, log: Log): void {
  if (tornBytes > 0) log.warn({ tornBytes }, 'an incomplete write at the end of the log was removed');
  for (const { file, offset, durableTo, reason } of damages ?? []) {
    const fields = { code: 'LOG_DAMAGED', file, keptAs: `${file}.damaged`, offset, durableTo, reason };
    log.error(fields, 'the log has damaged data that was durable: check the disk. The damaged file was set aside');
  }
  if (lost === undefined) return;
  const fields = { code: 'LOG_REPAIR', lostUpTo: lost.index, lostTerm: lost.term };
  log.error(fields, 'the log has lost entries: this node does not vote until a leader has sent them again');
}

/** Sends a node the bootstrap request, with the address of this one. */
function ask(links: Links, member: NodeId, { nodeId, peerAddress, publicUrl }: Config): Promise<unknown> {
  const address = { id: nodeId as NodeId, peer: writeAddress(peerAddress), publicUrl };
  const request: BootstrapRequest = { about: 'founding', address };
  return links.request(member, 'monitor', request, { timeoutMs: 500 });
}
