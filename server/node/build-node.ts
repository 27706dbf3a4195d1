import { randomUUID } from 'node:crypto';
import type { NodeId } from '#consensus/core/types.ts';
import { Raft } from '#consensus/core/raft.ts';
import { isBootstrapRequest, type BootstrapRequest } from '#consensus/driver/bootstrap.ts';
import { initialLog } from '#consensus/driver/initial-log.ts';
import { writeIdentity, type Identity } from '#consensus/driver/identity.ts';
import { RaftDriver } from '#consensus/driver/raft-driver.ts';
import { Bootstrapper, type BootstrapWait } from '#consensus/driver/bootstrapper.ts';
import type { Disk } from '#consensus/storage/disk.ts';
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
import type { Config } from '#server/config/config.ts';
import { cacheParts } from '#server/config/memory.ts';
import { certificateEndMs, certificateWarning } from '#server/config/peer-certificates.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { indexedProperties } from '#server/graph/query/property-indexes.ts';
import { searchedTypes } from '#server/graph/query/word-search.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { functionsOf } from '#server/modules/module.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Metrics } from '#server/observability/metrics.ts';
import type { Tracing } from '#server/observability/tracing.ts';
import { loadStore, openStore, storeProbe } from '#server/store/open-store.ts';
import { diskOf, meteredStore } from './node-metrics.ts';
import { openPlace, refuseIncomplete } from './node-place.ts';
import { placeOf, withRemovalNotice, seekLeader } from './outside-cluster.ts';

export interface BuildNodeOptions {
  readonly declarations: Declarations;
  /** The functions of the app. Absent: there are none. */
  readonly functions?: AppFunctions | null;
  readonly log: Log;
  /** Null: nothing is measured. */
  readonly metrics: Metrics | null;
  /** Null: nothing is traced. */
  readonly tracing: Tracing | null;
  readonly version: string;
  /** What an operator should know of parts that are not built here. */
  readonly warnings?: () => readonly string[];
  /** Called once, when the node cannot continue (a log that cannot be written, a broken invariant). It must end the process. */
  readonly ended: (reason: Error) => void;
  /** Ends the wait for the founding of the cluster; `buildNode` then rejects. */
  readonly signal: AbortSignal;
  /** Called when the links listen, before founding begins: the time to add the addresses of further nodes. */
  readonly onAddresses?: (addresses: AddressBook, clusterId: () => string | null) => Promise<void>;
  /** The node does not take part in the cluster yet. `waitsFor` returns the current reason; null: it is about to take part. */
  readonly onWaiting?: (waitsFor: () => BootstrapWait | null) => void;
  /** The present certificates. Default: those of the configuration. */
  readonly peerTls?: () => Config['peerTls'];
  /** Set for a single-node cluster, which does not open a port for other nodes. `inMemory`: it also writes nothing to disk. */
  readonly alone?: { readonly inMemory: boolean };
  /** Replaces the disk, for tests of what a killed node may lose. */
  readonly wrapDisk?: (disk: Disk) => Disk;
  /** Replaces the store that `databaseUrl` names, for tests that count or break its calls. */
  readonly wrapStore?: (store: GraphStore) => GraphStore;
  /** Replaces the check whether the database of `databaseUrl` can be used, likewise for tests. */
  readonly probeDatabase?: () => Promise<void>;
}

export interface BuiltNode {
  readonly service: InstafaceNode;
  readonly clusterId: string;
  readonly links: Links;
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
  const { identity, recovered, storage } = openPlace(config, options);
  reportLog(recovered, log);
  let links: Links | null = null;
  try {
    if (options.alone !== undefined) refuseIncomplete(recovered);
    let addresses: AddressBook | null = null;
    const founding = openFounding(config, {
      identity,
      options,
      ask: (to) => ask(links, to, questionOf(config)),
      addresses: () => addresses,
    });
    links = await openLinksOf(config, options, () => founding.clusterId());
    const book = new AddressBook({
      links,
      clock: systemClock,
      log,
      peers: config.peers,
      publicUrls: config.publicUrls,
    });
    addresses = book;
    answerWhileWaiting({ links, book, founding });
    await onAddresses?.(book, () => founding.clusterId());
    const waiting = links;
    onWaiting?.(() => waitFor(founding, waiting));
    const clusterId = await founding.untilBootstrapped();
    signal.throwIfAborted();
    const origin = { members: identity.members, joined: founding.joined ?? identity.joined ?? null };
    return joinParts(config, {
      options,
      links,
      addresses: book,
      clusterId,
      founded: initialLog(recovered, origin),
      storage,
      founding,
    });
  } catch (error) {
    await links?.close();
    await new Promise<void>((resolve) => storage.close(resolve));
    throw error;
  }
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
    peers: peersOf(config),
    tls: peerTls ?? (() => config.peerTls),
    log,
    onDropped: (channel) => metrics?.links.dropped(channel),
  });
  links.onClosed(() => metrics?.links.closed());
  return links;
}

/** Returns what founding waits for, and why other nodes refuse this one. */
function waitFor({ waitsFor }: Bootstrapper, links: Links): BootstrapWait | null {
  return waitsFor && { ...waitsFor, reason: [waitsFor.reason, ...refusals(links.states())].join('; ') };
}

/** The asking node may be unknown here. Its question contains its address, and the answer is sent on a link to that address. */
function answerWhileWaiting(parts: {
  readonly links: Links;
  readonly book: AddressBook;
  readonly founding: Bootstrapper;
}): void {
  const { links, book, founding } = parts;
  links.onRequest('monitor', async (from, payload) => {
    if (!isBootstrapRequest(payload)) return null;
    const told = readMemberAddress(from, payload.address);
    if (told !== null) book.onReceived(told);
    return founding.answer();
  });
}

interface Parts {
  readonly options: BuildNodeOptions;
  readonly links: Links;
  readonly addresses: AddressBook;
  readonly clusterId: string;
  readonly founded: RecoveredLog;
  readonly storage: LogStorage;
  readonly founding: Bootstrapper;
}

function joinParts(config: Config, parts: Parts): BuiltNode {
  const { options, links, addresses, clusterId, founded, founding } = parts;
  const { declarations, log, metrics, tracing, version, ended, wrapStore } = options;
  const { peerTls = () => config.peerTls } = options;
  const modules = modulesOf(config.schema);
  const opened = openStore(config.databaseUrl, {
    timeoutMs: config.timings.databaseTimeoutMs,
    log,
    indexes: indexedProperties(declarations),
    searched: searchedTypes(declarations),
  });
  const wrapped = wrapStore?.(opened) ?? opened;
  const store = metrics === null ? wrapped : meteredStore(wrapped, metrics.database);
  const cache = new GraphCache({
    bytesMax: cacheParts(config.limits.cacheBytesMax).values,
    horizon: founded.mark.index,
  });
  const service = new InstafaceNode({
    config,
    clusterId,
    raft: ({ events, send }) => memberOf(config, { ...parts, events, send }),
    links,
    addresses,
    store,
    probeDatabase: options.probeDatabase ?? storeProbe(config.databaseUrl, config.timings.databaseTimeoutMs),
    cache,
    declarations,
    functions: functionsOf(modules, options.functions ?? null),
    modules,
    log,
    clock: systemClock,
    version,
    incarnation: randomUUID(),
    metrics,
    tracing,
    bootstrapResponse: () => founding.answer(),
    warnings: () => [certificateWarning(peerTls()), ...(options.warnings?.() ?? [])].filter((text) => text !== null),
    ended,
  });
  metrics?.expose(statsOf(service, { config, links, peerTls }));
  service.start();
  const stopSeeking = seekLeader({
    place: placeOf(config),
    health: () => service.health(),
    links: () => links.states(),
    ask: (to) => ask(links, to, questionOf(config)),
    onAddresses: (told) => told.forEach((address) => addresses.onReceived(address)),
    log,
  });
  let closing: Promise<void> | null = null;
  const close = async (): Promise<void> => {
    stopSeeking();
    await service.stop();
    await links.close();
    await store.close();
  };
  return { service, clusterId, links, close: () => (closing ??= close()) };
}

function statsOf(
  service: InstafaceNode,
  {
    config,
    links,
    peerTls,
  }: { readonly config: Config; readonly links: Links; readonly peerTls: () => Config['peerTls'] },
): Parameters<Metrics['expose']>[0] {
  return {
    cache: service.cacheStats,
    log: () => {
      const { role, ...report } = service.report();
      return { ...report, leading: role === 'LEADER', hasQuorum: service.hasQuorum() };
    },
    links: () => {
      // The node may still dial a removed member. That link is left out, so that it causes no alert.
      const members = new Set(service.clusterState().members.map(({ report }) => report.id));
      return links.states().filter(({ to }) => members.has(to));
    },
    certificate: () => ({ endMs: certificateEndMs(peerTls()) }),
    disk: () => diskOf(config.dataFolder),
    database: () => ({ ...service.databaseReport(), available: service.report().database?.available ?? null }),
  };
}

function memberOf(config: Config, parts: Parts & Parameters<InstafaceNodeOptions['raft']>[0]): RaftMember {
  const { founded, options, storage, send } = parts;
  const notice = { place: placeOf(config), log: options.log, configuration: founded.mark.configuration };
  const events = withRemovalNotice(parts.events, notice);
  const { electionTimeoutTicks, heartbeatTicks, tickMs } = config.timings;
  const core = new Raft({
    id: config.nodeId as NodeId,
    hardState: founded.hardState,
    mark: founded.mark,
    entries: founded.entries,
    lost: founded.lost ?? null,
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

function openFounding(
  config: Config,
  parts: {
    readonly identity: Identity;
    readonly options: BuildNodeOptions;
    readonly ask: (member: NodeId) => Promise<unknown>;
    readonly addresses: () => AddressBook | null;
  },
): Bootstrapper {
  const { identity, options, ask: askMember, addresses } = parts;
  return new Bootstrapper({
    self: identity.nodeId,
    members: identity.members,
    state: identity.state,
    ask: askMember,
    persist: (state, joined) => {
      if (options.alone?.inMemory) return;
      writeIdentity(config.dataFolder, { ...identity, state, ...(joined === null ? {} : { joined }) });
    },
    others: () =>
      addresses()
        ?.all()
        .map(({ id }) => id) ?? [],
    onAddresses: (told) => told.forEach((address) => addresses()?.onReceived(address)),
    newClusterId: randomUUID,
    log: options.log,
    signal: options.signal,
  });
}

function ask(links: Links | null, member: NodeId, question: BootstrapRequest): Promise<unknown> {
  if (links === null) return Promise.reject(new Error('the links are not open yet'));
  return links.request(member, 'monitor', question, { timeoutMs: 500 });
}

function questionOf({ nodeId, peerAddress, publicUrl }: Config): BootstrapRequest {
  const address = { id: nodeId as NodeId, peer: writeAddress(peerAddress), publicUrl };
  return { about: 'founding', address };
}

function peersOf({ peers, nodeId }: Config): ReadonlyMap<NodeId, { readonly host: string; readonly port: number }> {
  const others = [...peers].filter(([id]) => id !== nodeId);
  return new Map(others.map(([id, address]) => [id as NodeId, address]));
}
