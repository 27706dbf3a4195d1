export const clusterProfileKinds = [
  'any',
  'short-logs',
  'unsteady-database',
  'small-caches',
  'hubs',
  'busy-loops',
  'second-thoughts',
  'stalls',
  'new-disks',
] as const;
export type ClusterProfileKind = (typeof clusterProfileKinds)[number];

export const clusterFaultKinds = [
  'crash',
  'crash-leader',
  'lose-power-everywhere',
  'stop-in-good-order',
  'pause',
  'pause-leader',
  'partition',
  'isolate-leader',
  'cut-one-way',
  'unplug',
  'heal-links',
  'transfer',
  'calendar-jumps',
  'database-away',
  'database-hangs',
  'database-hangs-for-leader',
  'database-goes-back',
  'connection-stalls',
  'absent-one-leads',
  'leader-sleeps-alone',
  'thread-ends',
  'thread-hangs',
  'disk-full',
] as const;
export type ClusterFaultKind = (typeof clusterFaultKinds)[number];

/** The conditions and fault rates of one seed for whole nodes. The cluster itself uses the product's timings. */
export interface ClusterProfile {
  readonly kind: ClusterProfileKind;
  readonly nodes: number;
  /** Read views of each node in other threads. */
  readonly threads: number;
  readonly tickMs: number;
  readonly electionTimeoutTicks: number;
  readonly heartbeatTicks: number;
  readonly stormSeconds: number;
  readonly clients: number;
  /** Average pause between two operations of a client. */
  readonly thinkMs: number;
  readonly readShare: number;
  /** Fraction of changes that create people with more to delete than fits into one commit. */
  readonly hubShare: number;
  /** Number of entities that such people have. */
  readonly hubEdges: number;
  /** Fraction of friendship changes that undo one of the last few changes. */
  readonly secondThoughtsShare: number;
  /** Fraction of client operations that repeat a command long after its answer, like a message queue might. */
  readonly repeatShare: number;
  /** Number of recent commands from which the repeated one is chosen. */
  readonly repeatableMax: number;
  /** Fraction of repeated commands whose status is queried first, or instead. */
  readonly statusShare: number;
  /** Number of people that clients know by name. Small, so that their operations conflict often. */
  readonly people: number;
  readonly delayUs: readonly [number, number];
  readonly lossProbability: number;
  /** Maximum duration of one macrotask of a node's event loop, to simulate a busy process. */
  readonly macrotaskUsMax: number;
  /** Simulated cost of reading the clock. Code that limits its working time then works in small steps. */
  readonly lookUs: number;
  readonly diskUs: readonly [number, number];
  readonly slowDiskFactor: number;
  readonly databaseUs: readonly [number, number];
  readonly databaseTimeoutMs: number;
  readonly lostAnswerProbability: number;
  readonly cacheBytesMax: number;
  readonly preloadPercent: number;
  readonly retainedEntries: number;
  readonly behindEntriesMax: number;
  readonly batchCommandsMax: number;
  readonly segmentBytesMax: number;
  readonly idempotencyKeyHours: number;
  readonly recentKeysMax: number;
  /** How far the clocks of clients are ahead. The timestamps of keys are checked with a tolerance of a minute. */
  readonly clientsAheadMs: number;
  readonly mutationDeadlineMs: number;
  readonly readDeadlineMs: number;
  /**
   * Pause of the operator between two changes of a member, which is removed, usually gets a new disk, and is added
   * again. 0: members do not change.
   */
  readonly operatorPauseMs: number;
  readonly faultEveryMs: number;
  /** Maximum time for which a node is suspended. */
  readonly pauseMsMax: number;
  readonly faults: Readonly<Record<ClusterFaultKind, number>>;
}

export function noClusterFaults(): Readonly<Record<ClusterFaultKind, number>> {
  return Object.fromEntries(clusterFaultKinds.map((kind) => [kind, 0])) as Record<ClusterFaultKind, number>;
}
