import type { MemberAddress } from '#consensus/core/types.ts';
import type { NodeId, TimeMs } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import type { EventHead } from '../protocol/event-protocol.ts';
import { readReportMessage, type ReportMessage } from '../protocol/monitor-protocol.ts';
import type { NodeReport, ClusterMember, ClusterState, CommitReport, DatabaseReport } from '../node-service.ts';

interface MonitorOptions extends Pick<NodeCore, 'self' | 'links' | 'clock' | 'raftStatus' | 'members'> {
  readonly report: () => NodeReport;
  /** The address of this node. */
  readonly address: MemberAddress;
  /** Called with the address that another node reports for itself. */
  readonly onAddress: (address: MemberAddress) => void;
  /** The last event of this node. */
  readonly events: () => EventHead;
  /** Called with the last event that another node reports. */
  readonly onEvents: (from: NodeId, head: EventHead) => void;
}

/** How often a node checks whether there is something to report while a client watches the cluster. */
const watchedMs = 100;
/** The same while no client watches. Every node reports at least this often. */
const idleMs = 1_000;
/** A node that has not reported for this long counts as unreachable; two reports may be lost. */
const reachableMs = 2_600;
/** How long a peer counts as watched after a report with `watching`. */
const watchingMs = 3_000;

interface ReceivedReport {
  readonly message: ReportMessage;
  readonly at: TimeMs;
  readonly atMonotonicMs: number;
}

/**
 * Sends this node's report to the others, and keeps theirs. A node reports at once when a role, the leader or a link has changed. It
 * reports up to ten times a second while a client watches and something changes. Otherwise it reports once a second, which is the cost of
 * an idle node.
 */
export class Monitor {
  readonly #options: MonitorOptions;
  readonly #received = new Map<NodeId, ReceivedReport>();
  readonly #listeners = new Set<(round: object) => void>();
  #cancelTick: () => void = () => undefined;
  #cancelFlush: (() => void) | null = null;
  #lastFlushMs = Number.NEGATIVE_INFINITY;
  #lastSentMs = Number.NEGATIVE_INFINITY;
  #lastSentVisible = '';
  #lastSentEvent = 0;
  /** The nodes that were reachable at the last check. */
  #lastReachable = '';
  #wasWatching = false;
  #isSendPlanned = false;
  #stopped = false;

  constructor(options: MonitorOptions) {
    this.#options = options;
    options.raftStatus.onChange((now, before) => {
      if (now.role !== before.role || now.term !== before.term || now.leader !== before.leader) this.changed();
    });
  }

  start(): void {
    this.#tick();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTick();
    this.#cancelFlush?.();
    this.#listeners.clear();
  }

  /** Reports a change to all nodes, after the current tick. */
  changed(): void {
    if (this.#isSendPlanned || this.#stopped) return;
    this.#isSendPlanned = true;
    this.#options.clock.soon(() => {
      this.#isSendPlanned = false;
      this.sendNow();
    });
  }

  /**
   * As `changed`, but the report has been sent when this returns. Messages that are sent to a peer afterwards arrive later than the report,
   * so the peer's view then has the change.
   */
  sendNow(): void {
    if (!this.#stopped) this.#tick();
  }

  /**
   * Calls the listener at most ten times a second, when a report arrived or this node changed. Returns a function that stops it. All listeners
   * that are called together get the same `round`, so they can share their work.
   */
  watch(listener: (round: object) => void): () => void {
    this.#listeners.add(listener);
    this.changed();
    return () => {
      this.#listeners.delete(listener);
    };
  }

  onMessage(from: NodeId, payload: unknown): void {
    const message = readReportMessage(from, payload);
    if (message === null || this.#stopped) return;
    const { clock, onAddress, onEvents } = this.#options;
    onAddress(message.address);
    onEvents(from, message.events);
    const before = this.#received.get(from);
    this.#received.set(from, { message, at: clock.nowMs(), atMonotonicMs: clock.monotonicMs() });
    if (message.watching && before?.message.watching !== true) this.changed();
    if (before === undefined || visible(before.message) !== visible(message) || !this.#isReachable(before))
      this.#notify();
  }

  onPeerClosed(peer: NodeId): void {
    const received = this.#received.get(peer);
    if (received === undefined) return;
    this.#received.set(peer, { ...received, atMonotonicMs: Number.NEGATIVE_INFINITY });
    this.#notify();
  }

  /**
   * Merges the nodes' reports about themselves into one view; what other nodes say about a node is ignored. Only membership and votes come
   * from the log, so that a change of them shows at once and not with the node's next report.
   */
  clusterState(cluster: {
    readonly id: string;
    /** For members that have not reported yet. */
    readonly publicUrlOf: (id: NodeId) => string;
    /** This node's own view of the database. Used while no leader is reachable. */
    readonly database: DatabaseReport;
  }): ClusterState {
    const { clock, members, raftStatus, report, self } = this.#options;
    const { configuration, hasQuorum } = raftStatus.now;
    const own: ClusterMember = { report: report(), reachable: true, lastHeardAt: clock.nowMs() };
    const all = members().map((id): ClusterMember => {
      if (id === self) return own;
      const known = this.#received.get(id);
      const voter = configuration.voters.includes(id);
      if (known === undefined)
        return {
          report: placeholderReport(id, { publicUrl: cluster.publicUrlOf(id), voter }),
          reachable: false,
          lastHeardAt: null,
        };
      return { report: { ...known.message.report, voter }, reachable: this.#isReachable(known), lastHeardAt: known.at };
    });
    const leading = all.filter(({ reachable, report: { role } }) => reachable && role === 'LEADER');
    // A deposed leader that does not know it yet has a smaller term.
    const leader = leading.toSorted((left, right) => right.report.term - left.report.term)[0]?.report ?? null;
    return {
      id: cluster.id,
      term: Math.max(...all.map(({ report: { term } }) => term)) as ClusterState['term'],
      leader: leader?.id ?? null,
      hasQuorum:
        leader === own.report
          ? hasQuorum
          : leader !== null && this.#received.get(leader.id)?.message.hasQuorum === true,
      commitIndex: Math.max(...all.map(({ report: { commitIndex } }) => commitIndex)) as ClusterState['commitIndex'],
      members: all,
      database: leader?.database ?? { ...cluster.database, available: false },
      commits: leader?.commits ?? noCommits,
      atMicros: Math.round(clock.monotonicMs() * 1_000),
    };
  }

  /** Undefined until the node has reported. */
  reportOf(id: NodeId): NodeReport | undefined {
    return this.#received.get(id)?.message.report;
  }

  /** Whether the node has reported that it is not warm. */
  isCold(id: NodeId): boolean {
    return this.reportOf(id)?.isWarm === false;
  }

  /** Whether the reports of all other members pass the test. Null: none fails it, but a member has not reported yet. */
  isTrueOfOthers(test: (report: NodeReport) => boolean): boolean | null {
    const { members, self } = this.#options;
    const reports = members().flatMap((id) => (id === self ? [] : [this.reportOf(id)]));
    if (reports.some((report) => report !== undefined && !test(report))) return false;
    return reports.includes(undefined) ? null : true;
  }

  /** The last reports of the other nodes that are reachable. */
  reachableReports(): readonly NodeReport[] {
    return [...this.#received.values()].flatMap((received) =>
      this.#isReachable(received) ? [received.message.report] : [],
    );
  }

  #isReachable({ atMonotonicMs }: ReceivedReport): boolean {
    return this.#options.clock.monotonicMs() - atMonotonicMs < reachableMs;
  }

  #tick(): void {
    const { clock } = this.#options;
    this.#cancelTick();
    const watching = this.#listeners.size > 0;
    if (watching) this.#notifyOfSilence();
    this.#send(watching);
    this.#wasWatching = watching;
    this.#cancelTick = clock.after(watching || this.#isWatchedElsewhere() ? watchedMs : idleMs, () => this.#tick());
  }

  /** A node that falls silent sends nothing, so only time shows it. */
  #notifyOfSilence(): void {
    const reachable = this.reachableReports()
      .map(({ id }) => id)
      .join();
    if (reachable !== this.#lastReachable) this.#notify();
    this.#lastReachable = reachable;
  }

  #send(watching: boolean): void {
    const { address, self, links, clock, members, report, raftStatus } = this.#options;
    const events = this.#options.events();
    const { hasQuorum } = raftStatus.now;
    const message: ReportMessage = { about: 'report', report: report(), hasQuorum, watching, address, events };
    const text = visible(message);
    const now = clock.monotonicMs();
    const isEvent = events.sequence !== this.#lastSentEvent;
    const isNews = text !== this.#lastSentVisible || watching !== this.#wasWatching || isEvent;
    // A little less than the interval: a timer that fires early must not delay the report by another interval.
    if (!isNews && now - this.#lastSentMs < idleMs - watchedMs / 2) return;
    if (text !== this.#lastSentVisible) this.#notify();
    this.#lastSentVisible = text;
    this.#lastSentEvent = events.sequence;
    this.#lastSentMs = now;
    for (const member of members()) if (member !== self) links.send(member, 'monitor', message);
  }

  #isWatchedElsewhere(): boolean {
    const now = this.#options.clock.monotonicMs();
    for (const { message, atMonotonicMs } of this.#received.values())
      if (message.watching && now - atMonotonicMs < watchingMs) return true;
    return false;
  }

  #notify(): void {
    if (this.#listeners.size === 0 || this.#cancelFlush !== null || this.#stopped) return;
    const { clock } = this.#options;
    const delayMs = Math.max(0, this.#lastFlushMs + watchedMs - clock.monotonicMs());
    this.#cancelFlush = clock.after(delayMs, () => {
      this.#cancelFlush = null;
      this.#lastFlushMs = clock.monotonicMs();
      const round = {};
      for (const listener of this.#listeners) listener(round);
    });
  }
}

/** The parts of a report in which a watcher would see a change. Passing time is not one. */
function visible({ report, hasQuorum }: ReportMessage): string {
  const links = report.links.map((link) => [link.to, link.connected, link.matchIndex, link.nextIndex]);
  return JSON.stringify([{ ...report, uptimeSeconds: 0, links }, hasQuorum]);
}

const noCommits: CommitReport = { mutationsPerSecond: 0, p50Ms: null, p99Ms: null };

/** Stands for the report of a member that has not reported since this node started. */
function placeholderReport(
  id: NodeId,
  { publicUrl, voter }: { readonly publicUrl: string; readonly voter: boolean },
): NodeReport {
  const none = 0 as NodeReport['firstIndex'];
  return {
    id,
    publicUrl,
    role: voter ? 'FOLLOWER' : 'LEARNER',
    voter,
    term: 0 as NodeReport['term'],
    votedFor: null,
    knownLeader: null,
    firstIndex: none,
    lastIndex: none,
    commitIndex: none,
    appliedIndex: none,
    isWarm: false,
    isDiskFull: false,
    plugged: true,
    repairing: false,
    cache: { entries: 0, bytes: 0, hits: 0, misses: 0, leaderFetches: 0, databaseFetches: 0 },
    uptimeSeconds: 0,
    version: '',
    problems: [],
    schemaDigest: '',
    hasFunctions: false,
    usage: null,
    takeover: null,
    backup: null,
    archived: null,
    log: [],
    links: [],
    database: null,
    commits: null,
  };
}
