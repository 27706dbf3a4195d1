import { Raft } from '#consensus/core/raft.ts';
import type { Entry, SnapshotMark } from '#consensus/core/types.ts';
import { type Joining } from '#consensus/driver/bootstrap.ts';
import { initialLog } from '#consensus/driver/initial-log.ts';
import { RaftDriver } from '#consensus/driver/raft-driver.ts';
import { openFileLog } from '#consensus/storage/file-log.ts';
import type { SimulatedDisk } from '#consensus/storage/testing/simulated-disk.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { AddressBook } from '#server/cluster/membership/address-book.ts';
import type { Clock } from '#server/cluster/clock.ts';
import { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { InstafaceNodeOptions, RaftMember } from '#server/cluster/node-core.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import type { Log } from '#server/observability/logger.ts';
import type { ClusterProfile } from './cluster-profile.ts';
import type { NodeView } from './checkers/cluster-observation.ts';
import { SimulatedDiskState } from './simulated-disk-state.ts';
import type { SimulatedLinks } from './simulated-links.ts';
import { simulatedFunctions } from './simulated-functions.ts';

export const clusterId = 'simulated';

export interface ClusterNodeOptions {
  readonly id: NodeId;
  readonly founders: readonly NodeId[];
  readonly profile: ClusterProfile;
  readonly declarations: Declarations;
  readonly disk: SimulatedDisk;
  readonly random: () => number;
  /** Created for each process at its start. */
  readonly parts: () => { readonly clock: Clock; readonly links: SimulatedLinks; readonly store: GraphStore };
  readonly onCommitted: (entries: readonly Entry[]) => void;
  readonly onRestart: (mark: SnapshotMark) => void;
  /**
   * Called when the process cannot continue: `assertion` after a failed assertion, otherwise because of a disk error.
   */
  readonly onEnd: (reason: Error, why: 'disk' | 'assertion') => void;
  readonly onStarted: () => void;
  readonly log: Log;
}

/** One node of the cluster across restarts. Node, consensus and log are real; everything around them is simulated. */
export class ClusterNode {
  readonly id: NodeId;
  readonly disk: SimulatedDisk;
  readonly disks = new SimulatedDiskState();
  /** Number of starts. */
  life = 0;
  isPaused = false;
  /** The node does not restart by itself. */
  isHeldDown = false;
  calendarOffsetMs = 0;
  /** Its disk is empty, and it waits until a leader admits it. */
  isEmptied = false;
  /** How it joined the cluster, according to its identity. Null for a founding member. */
  #joined: Joining | null = null;
  readonly #options: ClusterNodeOptions;
  #process: Process | null = null;

  constructor(options: ClusterNodeOptions) {
    this.id = options.id;
    this.disk = options.disk;
    this.#options = options;
  }

  get isUp(): boolean {
    return this.#process !== null;
  }

  get service(): InstafaceNode {
    return this.#running.service;
  }

  get driver(): RaftDriver {
    return this.#running.driver;
  }

  get links(): SimulatedLinks {
    return this.#running.links;
  }

  /** Null while the node is down. */
  get view(): NodeView | null {
    return this.#process?.view ?? null;
  }

  get #running(): Process {
    if (this.#process === null) throw new Error(`${this.id} is down`);
    return this.#process;
  }

  start(): void {
    if (this.isEmptied) return;
    this.life += 1;
    this.#process = startProcess(this.#options, { life: this.life, joined: this.#joined, disks: this.disks });
    this.#options.onStarted();
  }

  /** Only for a node that is down. */
  empty(): void {
    this.isEmptied = true;
    this.disk.wipe();
  }

  join(joining: Joining): void {
    this.isEmptied = false;
    this.#joined = joining;
    this.start();
  }

  /** Ends the process at once. Its planned actions never happen. */
  end(how: 'process' | 'power'): void {
    this.#process = null;
    this.isPaused = false;
    this.disks.endProcess();
    // The next start uses the reserve.
    this.disk.freeSpace();
    if (how === 'power') this.disk.losePower();
    else this.disk.endProcess();
  }
}

interface Process {
  readonly service: InstafaceNode;
  readonly driver: RaftDriver;
  readonly links: SimulatedLinks;
  readonly view: NodeView;
}

function startProcess(
  options: ClusterNodeOptions,
  {
    disks,
    joined,
    life,
  }: { readonly disks: SimulatedDiskState; readonly joined: Joining | null; readonly life: number },
): Process {
  const { declarations, disk, id, log, onEnd, parts, profile } = options;
  const { clock, links, store } = parts();
  const { recovered, storage } = openFileLog({
    disk,
    onFailure: (error) => onEnd(error, 'disk'),
    onFull: (retry) => {
      disks.change({ isFull: true, isLogWaiting: true });
      clock.after(250, retry);
    },
    segmentBytesMax: profile.segmentBytesMax,
  });
  const founded = initialLog(recovered, { members: options.founders, joined });
  const cache = new GraphCache({ bytesMax: profile.cacheBytesMax, horizon: founded.mark.index });
  const peers = new Map(options.founders.map((peer) => [peer, { host: peer, port: 1 }]));
  let driver = null as RaftDriver | null;
  const raft: InstafaceNodeOptions['raft'] = ({ events, send }) => {
    driver = new RaftDriver({
      core: coreOf(options, founded),
      storage,
      send,
      events: {
        onCommitted: (entries) => {
          options.onCommitted(entries);
          events.onCommitted(entries);
        },
        onRestart: (to) => {
          options.onRestart(to);
          events.onRestart(to);
        },
        onStatus: (status) => events.onStatus(status),
      },
      tickMs: profile.tickMs,
    });
    return tickedFromOutside(driver);
  };
  const service = new InstafaceNode({
    config: {
      tokenRoles: null,
      jsonWebTokens: null,
      publicUrl: `http://${id}`,
      peerAddress: { host: id, port: 1 },
      timings: timingsOf(profile),
      limits: limitsOf(profile),
    },
    clusterId,
    raft,
    links,
    addresses: new AddressBook({ links, clock, log, peers, publicUrls: new Map() }),
    store,
    disks: disks.watchedBy(clock),
    probeDatabase: () => store.open(),
    cache,
    declarations,
    functions: simulatedFunctions,
    log,
    clock,
    version: 'simulated',
    incarnation: `${id} ${life}`,
    metrics: null,
    tracing: null,
    bootstrapResponse: () => ({ state: { kind: 'founded', clusterId }, members: options.founders }),
    ended: (reason) => onEnd(reason, 'assertion'),
  });
  if (driver === null) throw new Error('a node builds its consensus at once');
  service.start();
  const view: NodeView = {
    id,
    life,
    get appliedIndex() {
      return cache.appliedIndex;
    },
    cached: (key) => cache.valueAt(key),
    cachedValues: () => cache.cachedValues(),
    holdsWholeGraph: () => cache.coverage.isWhole,
  };
  return { service, driver, links, view };
}

/** The simulation advances time, tick by tick. */
function tickedFromOutside(driver: RaftDriver): RaftMember {
  return {
    start: () => undefined,
    deliver: (message) => driver.deliver(message),
    peerClosed: (id) => driver.peerClosed(id),
    status: () => driver.status(),
    propose: (proposal) => driver.propose(proposal),
    readIndex: (options) => driver.readIndex(options),
    transferLeadership: (to) => driver.transferLeadership(to),
    compact: (upTo) => driver.compact(upTo),
    entries: (from, count) => driver.entries(from, count),
    stop: () => driver.stop(),
  };
}

function coreOf(options: ClusterNodeOptions, founded: ReturnType<typeof initialLog>): Raft {
  const { electionTimeoutTicks, heartbeatTicks } = options.profile;
  return new Raft({
    id: options.id,
    hardState: founded.hardState,
    mark: founded.mark,
    entries: founded.entries,
    lost: founded.lost ?? null,
    electionTimeoutTicks,
    heartbeatTicks,
    random: options.random,
    inflightMessagesMax: 64,
    inflightBytesMax: 1_000_000,
    entriesBytesPerMessageMax: 100_000,
    uncommittedBytesMax: 200_000,
  });
}

export function timingsOf(profile: ClusterProfile): InstafaceNodeOptions['config']['timings'] {
  const { tickMs, heartbeatTicks, electionTimeoutTicks, mutationDeadlineMs, readDeadlineMs } = profile;
  const { databaseTimeoutMs, idempotencyKeyHours } = profile;
  return {
    tickMs,
    heartbeatTicks,
    electionTimeoutTicks,
    mutationDeadlineMs,
    readDeadlineMs,
    databaseTimeoutMs,
    idempotencyKeyHours,
    // Preloading may be slower than the check of liveness allows.
    warmUpMsMax: 30_000,
    // No client connects.
    callDeadlineMs: 8_000,
    slowOperationMs: 0,
    keepAliveMs: 1_000,
  };
}

export function limitsOf(profile: ClusterProfile): InstafaceNodeOptions['config']['limits'] {
  const { batchCommandsMax, behindEntriesMax, cacheBytesMax, recentKeysMax, retainedEntries } = profile;
  return {
    nodesPerMachine: 1,
    cores: 0,
    memoryBytes: 0,
    inFlightBytesMax: 0,
    cacheBytesMax,
    preloadPercent: profile.preloadPercent,
    memoryIndexes: 1,
    responseCache: 1,
    behindEntriesMax,
    behindBytesMax: 1_000_000,
    retainedEntries,
    retainedBytes: 10_000_000,
    archiveBytesMax: 0,
    batchCommandsMax,
    batchBytesMax: 100_000,
    queueCommandsMax: 1_000,
    callsMax: 128,
    recentKeysMax,
    changeBufferEntriesMax: 100,
    eventsMax: 16_384,
    requestBodyBytesMax: 1_000_000,
    queryDepthMax: 16,
    subscriptionsPerConnectionMax: 10,
    subscriptionsPerClientMax: 10,
    connectionsPerClientMax: 10,
    operationCostMax: 10_000_000,
    gatewayThreads: 0,
    operationsPerSecondMax: 0,
    signUpsPerHourMax: 0,
    picturesPerHourMax: 0,
    unusedUploadBytesMax: 0,
  };
}
