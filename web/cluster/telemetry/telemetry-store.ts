import { asOfLeader } from '#server/client/as-of-leader.ts';
import type { ClusterStateSubscription } from '../../generated/graphql.ts';
import { ExternalStore } from '../../parts/observable.ts';

export type ClusterState = ClusterStateSubscription['cluster'];
export type NodeState = ClusterState['nodes'][number];

/** The state of the cluster as this page last received it, with what follows from earlier states. */
export interface Telemetry {
  readonly cluster: ClusterState | null;
  /** Since when no leader is known; null while there is one. */
  readonly leaderlessSinceMs: number | null;
  /** Since when connected nodes name different leaders; null while they agree. */
  readonly differingSinceMs: number | null;
  /** Since when the database does not answer; null while it does. */
  readonly databaseAwaySinceMs: number | null;
  /**
   * Switches that were turned here and that the cluster has not confirmed yet: whether a node is plugged in, by its id, and whether a direction
   * of a link is connected, by `linkKey`.
   */
  readonly wanted: ReadonlyMap<string, boolean>;
  /** Writes and their latency, one sample a second, for the last `COMMIT_SAMPLES_MAX` seconds, oldest first. */
  readonly commitSamples: readonly CommitSample[];
}

export interface CommitSample {
  readonly atMs: number;
  readonly mutationsPerSecond: number;
  /** Null while nothing is written. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface TelemetryStoreOptions {
  readonly nowMs: () => number;
  /** Calls back before the next frame is drawn. */
  readonly onNextFrame: (flush: () => void) => void;
}

export const COMMIT_SAMPLES_MAX = 300;
const SAMPLE_EVERY_MS = 1_000;

/**
 * The live state of the cluster. It is kept apart from the cache of graph data because it changes ten times a second, is never queried by
 * id, and only its newest value counts. Components are notified at most once a frame, however many snapshots arrive.
 */
export class TelemetryStore extends ExternalStore {
  private readonly options: TelemetryStoreOptions;
  private shown: Telemetry = {
    cluster: null,
    leaderlessSinceMs: null,
    differingSinceMs: null,
    databaseAwaySinceMs: null,
    wanted: new Map(),
    commitSamples: [],
  };
  private next: Telemetry = this.shown;
  private isFlushPlanned = false;

  constructor(options: TelemetryStoreOptions) {
    super();
    this.options = options;
  }

  readonly get = (): Telemetry => this.shown;

  receive(cluster: ClusterState): void {
    const nowMs = this.options.nowMs();
    this.plan({
      cluster: { ...cluster, ...asOfLeader(cluster) },
      leaderlessSinceMs: cluster.leader === null ? (this.next.leaderlessSinceMs ?? nowMs) : null,
      differingSinceMs: viewsOf(cluster).size > 1 ? (this.next.differingSinceMs ?? nowMs) : null,
      databaseAwaySinceMs: cluster.database.available ? null : (this.next.databaseAwaySinceMs ?? nowMs),
      wanted: unconfirmed(this.next.wanted, cluster),
      commitSamples: withCommits(this.next.commitSamples, cluster, nowMs),
    });
  }

  /** The reader turned a switch: it is shown turned at once, and stays so until the cluster agrees or refuses. */
  want(key: string, isOn: boolean): void {
    this.plan({ ...this.next, wanted: new Map(this.next.wanted).set(key, isOn) });
  }

  /** Shows the reported state again instead of this requested one. A later, different request is kept. */
  forget(key: string, isOn: boolean): void {
    if (this.next.wanted.get(key) !== isOn) return;
    const wanted = new Map(this.next.wanted);
    wanted.delete(key);
    this.plan({ ...this.next, wanted });
  }

  private plan(next: Telemetry): void {
    this.next = next;
    if (this.isFlushPlanned) return;
    this.isFlushPlanned = true;
    this.options.onNextFrame(() => {
      this.isFlushPlanned = false;
      this.shown = this.next;
      this.notify();
    });
  }
}

/** The same array until a second has passed. */
function withCommits(
  samples: readonly CommitSample[],
  { commits }: ClusterState,
  atMs: number,
): readonly CommitSample[] {
  const last = samples.at(-1);
  if (last !== undefined && atMs - last.atMs < SAMPLE_EVERY_MS) return samples;
  const { mutationsPerSecond, p50Ms, p99Ms } = commits;
  return [...samples, { atMs, mutationsPerSecond, p50Ms, p99Ms }].slice(-COMMIT_SAMPLES_MAX);
}

/** Names one direction of one link. */
export function linkKey(from: string, to: string): string {
  return `${from} ${to}`;
}

function unconfirmed(
  wanted: ReadonlyMap<string, boolean>,
  { nodes, links }: ClusterState,
): ReadonlyMap<string, boolean> {
  if (wanted.size === 0) return wanted;
  const reported = new Map(nodes.map(({ id, plugged }) => [id, plugged]));
  for (const { from, to, connected } of links) reported.set(linkKey(from, to), connected);
  return new Map([...wanted].filter(([key, isOn]) => reported.get(key) !== isOn));
}

/**
 * Which leader the nodes believe in: for each leader named, the ids of the nodes that name it. Only nodes that are plugged in and reachable
 * count. Nodes that know of no leader are left out.
 */
export function viewsOf({ nodes }: Pick<ClusterState, 'nodes'>): ReadonlyMap<string, readonly string[]> {
  const views = new Map<string, readonly string[]>();
  for (const { id, plugged, reachable, knownLeader } of nodes) {
    if (!plugged || !reachable || knownLeader === null) continue;
    views.set(knownLeader, [...(views.get(knownLeader) ?? []), id]);
  }
  return views;
}
