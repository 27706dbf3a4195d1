import type { Entry, RaftStatus, SnapshotMark } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import { LinkError, requestFailed, type Channel, type LinkState, type Payload } from '#consensus/transport/links.ts';
import { impossible } from '#consensus/core/assert.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { UsedIndexes } from '#server/cache/indexes/used-indexes.ts';
import { indexHeapBytesOfThread } from '#server/config/memory.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { withDeadline, type Clock } from '../clock.ts';
import type { ClusterEventsOptions, ClusterState, FeedEvent, NodeHealth, NodeService } from '../node-service.ts';
import type { RowsAnswer, RowsRequest } from '../protocol/index-protocol.ts';
import { CommittedBefore, nodeRoleOf } from '../raft-status.ts';
import type { LinksToLeader } from './fills.ts';
import { ReadView, type LeaderBeside, type ReadViewOptions } from './read-view.ts';
import type { WarmUpProgress } from './warm-up.ts';

type OperatorCalls = Pick<
  NodeService,
  'setPlugged' | 'setLink' | 'transferLeadership' | 'changeMembers' | 'functionLog' | 'noteBackup'
>;

/** What a member does for a read view in another thread. Arguments and results are copied on their way. */
export interface MemberCalls extends OperatorCalls {
  /** What a read view needs before it can be built. */
  look(): Promise<ReadViewStart>;
  /** From now on the member sends the log after this entry, and whatever else `ReadViewCalls` has. */
  follow(from: LogIndex): Promise<void>;
  readIndex(timeoutMs: number): Promise<LogIndex>;
  /** Asks any node of the cluster, the member itself included. */
  request(to: NodeId, channel: Channel, payload: Payload, timeoutMs: number): Promise<Payload>;
  /** The indexes that the read view builds after preloading. */
  wantedIndexes(): Promise<readonly UsedIndexes[]>;
  /** Reports how far the cache of the read view has warmed up, or null once it is warm. */
  onWarmUp(progress: WarmUpProgress | null): Promise<void>;
  /** Whether the member sends its view as soon as it changes. */
  watch(isWatched: boolean): Promise<void>;
  openEvents(options: Omit<ClusterEventsOptions, 'signal'>): Promise<number>;
  /** The next event of a stream. Null if the stream has ended. */
  nextEvent(stream: number): Promise<FeedEvent | null>;
  closeEvents(stream: number): Promise<void>;
}

/** What a read view in another thread receives from its member. */
export interface ReadViewCalls {
  onCommitted(entries: readonly Entry[]): void;
  onRestart(mark: SnapshotMark): void;
  onStatus(status: RaftStatus): void;
  /** Resolves to the last entry that the read view has applied. `isNews`: more has changed than the time. */
  onView(view: MemberView, isNews: boolean): Promise<LogIndex>;
  usedIndexes(countMax: number): Promise<readonly UsedIndexes[]>;
  indexRows(request: RowsRequest): Promise<RowsAnswer | null>;
}

export interface ReadViewStart {
  /** The earliest entry that the log can be followed from. */
  readonly mark: SnapshotMark;
  readonly status: RaftStatus;
  readonly view: MemberView;
}

/** The cluster as the member sees it. It is sent again every `viewMs`. */
export interface MemberView {
  readonly state: ClusterState;
  readonly health: NodeHealth;
  readonly links: readonly LinkState[];
  readonly isPlugged: boolean;
  readonly leaderHeardMs: number | null;
}

export const viewMs = 250;
/** A member that has sent no view for this long is stuck, and its node is not ready. */
const silentMsMax = 2_000;
/** How many requests may wait for the thread of the member. */
const requestsMax = 16_384;

const neverLeads = (): never => impossible('a readView whose member is in another thread leads');

/** Such a read view sees every leader as a remote one. */
const noLeaderBeside: LeaderBeside = {
  submit: neverLeads,
  status: neverLeads,
  storeReads: {
    isUnavailable: false,
    materialized: 0 as LogIndex,
    statements: 0,
    read: neverLeads,
    reached: neverLeads,
  },
};

interface RemoteReadViewOptions extends Pick<
  ReadViewOptions,
  'clusterId' | 'config' | 'declarations' | 'log' | 'clock' | 'tracing' | 'answered' | 'ended'
> {
  readonly member: MemberCalls;
  /** The name of this read view, as the nodes that it asks see it. */
  readonly self: NodeId;
  readonly cacheBytesMax: number;
  /** See `GraphCache`. */
  readonly onNearlyFull?: (graphBytes: number) => void;
  /** Called before the member sends anything. */
  readonly listen: (calls: ReadViewCalls) => void;
}

/** Builds a read view whose member is in another thread. Resolves when it has applied what the member had applied at the beginning. */
export async function openRemoteReadView(
  options: RemoteReadViewOptions,
): Promise<{ readonly readView: ReadView; readonly cache: GraphCache; readonly service: NodeService }> {
  const { cacheBytesMax, clock, listen, member, self } = options;
  const start = await member.look();
  const { health } = start.view;
  const remote = new RemoteMember({ member, start, self, clock });
  const cache = new GraphCache({
    bytesMax: cacheBytesMax,
    horizon: start.mark.index,
    indexHeapBytesMax: indexHeapBytesOfThread(),
    onNearlyFull: options.onNearlyFull,
  });
  const readView = new ReadView({
    ...options,
    nodeId: health.node,
    raft: remote.raft,
    links: remote.links,
    leaderBeside: noLeaderBeside,
    recentKeys: null,
    wantedIndexes: () => member.wantedIndexes(),
    onWarm: () => void member.onWarmUp(null).catch(() => undefined),
    cache,
    onApplied: () => undefined,
    onNoted: () => undefined,
    onRestart: () => undefined,
    onSchema: () => undefined,
  });
  listen(remote.callsOf(readView));
  await member.follow(start.mark.index);
  await readView.progress.whenApplied(health.appliedIndex, Infinity);
  await readView.schema.askNow();
  readView.preload();
  return { readView, cache, service: remote.serviceOf(readView) };
}

interface RemoteMemberOptions {
  readonly member: MemberCalls;
  readonly start: ReadViewStart;
  /** The name of this read view, as the nodes that it asks see it. */
  readonly self: NodeId;
  readonly clock: Clock;
}

/** A member in another thread, as its read view sees it: the Raft group, the links, and everything about the cluster that clients ask for. */
class RemoteMember {
  readonly #options: RemoteMemberOptions;
  readonly #watchers = new Set<() => void>();
  readonly #appliedBefore: CommittedBefore;
  #status: RaftStatus;
  #view: MemberView;
  #viewedAtMs: number;
  #requests = 0;

  constructor(options: RemoteMemberOptions) {
    const { clock, start } = options;
    this.#options = options;
    this.#status = start.status;
    this.#view = start.view;
    this.#viewedAtMs = clock.monotonicMs();
    this.#appliedBefore = new CommittedBefore(clock);
  }

  readonly raft: Pick<RaftNode, 'status' | 'readIndex'> = {
    status: () => asFollower(this.#status),
    readIndex: ({ timeoutMs }) => this.#options.member.readIndex(timeoutMs),
  };

  get links(): LinksToLeader {
    const { self } = this.#options;
    const host = this.#view.health.node;
    return {
      self,
      request: (to, channel, payload, { timeoutMs }) => this.#request(timeoutMs, [to, channel, payload]),
      isPlugged: () => this.#view.isPlugged,
      states: () => [...this.#view.links, { to: host, open: true, cut: false, roundTripMs: 0, failure: null }],
    };
  }

  /** What the member sends to this read view. */
  callsOf(readView: ReadView): ReadViewCalls {
    return {
      onCommitted: (entries) => readView.onCommitted(entries),
      onRestart: (mark) => readView.onSnapshot(mark),
      onStatus: (status) => {
        this.#status = status;
        readView.onStatus(asFollower(status));
      },
      onView: (view, isNews) => {
        this.#view = view;
        this.#viewedAtMs = this.#options.clock.monotonicMs();
        this.#appliedBefore.note(view.health.appliedIndex);
        readView.trimTail(view.health.materializedIndex);
        if (isNews) for (const changed of this.#watchers) changed();
        const progress = readView.warmUpProgress;
        if (progress !== null) void this.#options.member.onWarmUp(progress).catch(() => undefined);
        return Promise.resolve(readView.progress.applied);
      },
      usedIndexes: (countMax) => Promise.resolve(readView.usedIndexes(countMax)),
      indexRows: (request) => readView.copies.answer(request),
    };
  }

  /** The node, as the gateway in this thread sees it. */
  serviceOf(readView: ReadView): NodeService {
    const { member } = this.#options;
    return {
      nodeId: this.#view.health.node,
      openRead: readView.openRead,
      mutate: readView.mutate,
      mutationStatus: readView.mutationStatus,
      changes: readView.changes,
      untilTouched: readView.untilTouched,
      storedTypes: readView.storedTypes,
      storedSchema: readView.storedSchema,
      askForStoredSchema: readView.askForStoredSchema,
      isPaired: readView.isPaired,
      wasList: readView.wasList,
      freeCacheBytes: readView.freeCacheBytes,
      isComputed: readView.isComputed,
      setPlugged: (...node) => member.setPlugged(...node),
      noteBackup: (index) => member.noteBackup(index),
      setLink: (...link) => member.setLink(...link),
      transferLeadership: (to) => member.transferLeadership(to),
      changeMembers: (change) => member.changeMembers(change),
      functionLog: () => member.functionLog(),
      clusterState: () => this.#view.state,
      watchCluster: (listener) => this.#watch(() => listener(this.#view.state)),
      clusterEvents: (options) => this.#events(options),
      health: () => this.#health(readView.progress.applied),
      raftStatus: () => {
        const { role, term } = this.#status;
        const { leaderHeardMs } = this.#view;
        const silentMs = this.#silentMs();
        return {
          role: nodeRoleOf[role],
          term,
          appliedIndex: readView.progress.applied,
          leaderHeardMs: leaderHeardMs === null || silentMs < 2 * viewMs ? leaderHeardMs : leaderHeardMs + silentMs,
          isWarming: this.#view.health.warming === true,
        };
      },
    };
  }

  /** The thread of the member may be silent too, so the time counts here. */
  #request(timeoutMs: number, [to, ...what]: readonly [to: NodeId, channel: Channel, payload: Payload]) {
    const { clock, member } = this.#options;
    if (this.#requests >= requestsMax) {
      const message = `${this.#requests} requests of this thread are waiting for its node`;
      return Promise.reject(new LinkError({ kind: 'answered', code: 'OVERLOADED', message }));
    }
    this.#requests += 1;
    const answer = member.request(to, ...what, timeoutMs).finally(() => (this.#requests -= 1));
    const deadline = clock.monotonicMs() + timeoutMs;
    return withDeadline(answer, { clock, deadline, error: () => requestFailed('timeout', to, 'no answer in time') });
  }

  #silentMs(): number {
    return Math.round(this.#options.clock.monotonicMs() - this.#viewedAtMs);
  }

  #health(appliedIndex: LogIndex): NodeHealth {
    const { health } = this.#view;
    const silentMs = this.#silentMs();
    const reasons = [...health.reasons];
    if (silentMs > silentMsMax) reasons.push(`the consensus of this node has not answered for ${silentMs} ms`);
    if (appliedIndex < this.#appliedBefore.index) reasons.push('this thread of the node is behind the log');
    const commitIndex = Math.max(health.commitIndex, appliedIndex) as LogIndex;
    return { ...health, appliedIndex, commitIndex, reasons, ready: health.ready && reasons.length === 0 };
  }

  #watch(changed: () => void): () => void {
    const { member } = this.#options;
    if (this.#watchers.size === 0) void member.watch(true).catch(() => undefined);
    this.#watchers.add(changed);
    return () => {
      if (this.#watchers.delete(changed) && this.#watchers.size === 0) void member.watch(false).catch(() => undefined);
    };
  }

  async *#events({ signal, ...options }: ClusterEventsOptions): AsyncGenerator<FeedEvent> {
    const { member } = this.#options;
    const stream = await member.openEvents(options);
    const close = (): void => void member.closeEvents(stream).catch(() => undefined);
    signal.addEventListener('abort', close, { once: true });
    try {
      while (!signal.aborted) {
        const event = await member.nextEvent(stream);
        if (event === null) return;
        yield event;
      }
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }
}

/** Also where the node leads, its read views in other threads send commands and requests to the leader. */
function asFollower(status: RaftStatus): RaftStatus {
  return status.role === 'leader' ? { ...status, role: 'follower' } : status;
}
