/** The interface between the gateway and a node. These are only types, without details of how the cluster works. */
import type { StoredSchema } from '#server/graph/stored-schema.ts';
import type { CachedEnds, CacheKey, CacheValue, ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { AssociationDeclaration, Computation, Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { Command } from '#server/graph/evaluation/command.ts';
import type { Effect, OperationResult, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import type {
  AssociationType,
  EntityId,
  EntityType,
  LogIndex,
  NodeId,
  Term,
  TimeMs,
} from '#server/graph/identifiers.ts';
import type { Dependency, OnDependencies } from '#server/graph/dependencies.ts';
import type { FunctionLine } from '#server/observability/function-log.ts';

export type Consistency = 'LOCAL' | 'SESSION' | 'LINEARIZABLE';

export interface ReadOptions {
  readonly consistency: Consistency;
  /** The answer must include this commit; 0: none asked for. */
  readonly atLeast: LogIndex;
  /** Milliseconds for the whole operation. Default: the setting `readDeadlineMs`. */
  readonly deadlineMs?: number;
  /** Whose turns at the thread and the database the read takes. Default: those of the node itself. */
  readonly client?: string | undefined;
  readonly memory?: LoadedMemory | null | undefined;
}

/** Counts what a read session keeps of its fills. If it throws, the fill fails with that error. */
export interface LoadedMemory {
  addLoaded(bytes: number): void;
}

/** The commit that holds a mutation. */
export interface Commit {
  readonly index: LogIndex;
  readonly term: Term;
  readonly leader: NodeId;
  /** The key was used before, and this is the recorded result of its first use. */
  readonly replayed: boolean;
  readonly time: TimeMs;
}

export interface MutationAnswer {
  /** The index by which later commits have removed the entities that this one has only marked. */
  readonly deletedAt?: LogIndex | undefined;
  readonly commit: Commit;
  readonly results: readonly OperationResult[];
}

export interface MutationRequest {
  readonly command: Command;
  /** The key by which a retry takes effect once. If it is null, the node makes a UUIDv7. */
  readonly idempotencyKey: string | null;
  /** The client that the key belongs to. Without it, all clients share their keys. */
  readonly client?: string | null;
  /** The name under which the gateway counts the client's requests. The leader shares its time among these names. */
  readonly sender?: string | undefined;
  readonly requestId: string;
  /** The trace that the request belongs to. */
  readonly traceparent: string | null;
}

/** The cost of an operation, for `extensions.instaface`. */
export interface ReadCost {
  readonly cacheHits: number;
  readonly cacheMisses: number;
  /** Fills sent to the leader, and SQL statements sent to the database for this operation. */
  readonly leaderFetches: number;
  readonly databaseFetches: number;
  readonly waitMs: number;
  readonly fetchMs: number;
}

/**
 * The reads of one GraphQL operation. Look-ups are synchronous and answer what is known at the index of the run: a value, null for known
 * absence, undefined for a miss. Misses are fetched many at a time; what was fetched stays with the session, rolled forward with the log.
 *
 * A run of the operation is an answer at exactly one index, unless it has left that index. It must then be repeated: `beginRun`, execute,
 * `endRun` until that returns true.
 */
export interface ReadSession extends CachedEnds {
  /** See `ReadOptions`. */
  readonly client: string;
  /** With what the record of the schema adds. */
  readonly declarations: Declarations;
  /** Whether the graph has the key `deletionUnderWay`. It counts as no look-up. Undefined: the key is not in memory. */
  isDeleting(): boolean | undefined;
  entity(id: EntityId): Entity | null | undefined;
  unique(type: EntityType, key: string): EntityId | null | undefined;
  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined;
  count(from: EntityId, type: AssociationType): number | undefined;
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined;
  /** `note` gets what the result depends on. That is less if an index in memory has answered. */
  query(query: StoreQuery, note?: OnDependencies): StoreResult | undefined;
  /**
   * The same for a caller that can do without the result. Undefined is no miss: no index in memory has it now. `missRows`: how many entities
   * the caller then reads instead. The more, the sooner the index is built.
   */
  queryIfIndexed(query: StoreQuery, missRows: number, note?: OnDependencies): StoreResult | undefined;
  /** Whether the cache has all entities of the type. This may only decide how something is found. */
  holdsAll(type: EntityType): boolean;
  /** Whether the cache is too small for the graph. */
  readonly evicts?: boolean;
  /** Whether such a cache would miss this association. This may only decide how something is found. */
  lacksEdge?(from: EntityId, type: AssociationType, to: EntityId): boolean;
  /** False or absent: `cachedCount` never answers. */
  readonly hasCachedCounts?: boolean;
  /** The length of a list if it is cached, and lists may be answered from memory. It is no look-up, and the same caution applies. */
  cachedCount(from: EntityId, type: AssociationType): number | undefined;
  /** Which source in memory has given the result of the last query, as operators read it, and in how many steps. Null: the database has. */
  lastWork(): { readonly source: string; readonly steps: number } | null;
  /** Why the database answers a query. Null: memory does, perhaps after values were loaded for it. It is final after the query's `fetch`. */
  reasonFor(query: StoreQuery): string | null;
  /**
   * One fill. Rejects with a GraphError (NO_LEADER, DATABASE_UNAVAILABLE, DATABASE_BEHIND, DEADLINE_EXCEEDED, OVERLOADED).
   * `ahead`: keys that will probably be needed next. Those that are not in memory may be loaded as well.
   */
  fetch(keys: readonly CacheKey[], queries: readonly StoreQuery[], ahead?: readonly CacheKey[]): Promise<void>;
  /**
   * From here on the answer must include this commit too (after a mutation of the same document). Resolves when it is applied; null: it is
   * applied already.
   */
  advance(index: LogIndex): Promise<void> | null;
  /** After a miss, the run must fetch the value and look it up again, or call `leaveIndex`. See `RunPolicy`. */
  beginRun(policy?: { readonly retriesIndexes: boolean; readonly retriesInMemory: boolean }): void;
  /** For a run that cannot read a fetched value at its index. Its look-ups go on at the applied index, to find what else is missing. */
  leaveIndex(): void;
  hasLeftIndex(): boolean;
  /** The run goes on in later macrotasks. It still reads everything as it is at `index()`, or misses it. */
  willYield(): void;
  /**
   * Returns whether the run is an answer at `index()`. If not, run again: this node has then applied the log up to the indexes of the fetched values.
   */
  endRun(): Promise<boolean> | boolean;
  /** The index that the last run was at. Its answer stays true until a later entry touches something that the run has read. */
  index(): LogIndex;
  /** Whether an entry after this index has touched one of the dependencies (`server/graph/dependencies.ts`), or may have. */
  isTouched(dependencies: ArrayLike<number>, after: LogIndex): boolean;
  /** The effects that entries after this index have had on the value of a key, in order. Undefined: the node no longer holds these entries. */
  effectsAfter(key: CacheKey, after: LogIndex): readonly Effect[] | undefined;
  /** What a value was at an earlier index, if entries since then have changed it. Undefined: that is no longer known. */
  pastValue(key: CacheKey, index: LogIndex): CacheValue | undefined;
  /** The first commit of the large deletion of which this commit is a step. Null: it is none, or the node no longer holds the first one. */
  deletionBegunAt(commit: LogIndex): LogIndex | null;
  cost(): ReadCost;
  close(): void;
}

export interface TouchOptions {
  /** Whose share of the watched dependencies it takes. Default: that of the node itself. */
  readonly client?: string;
  /** The dependencies to wait for (`server/graph/dependencies.ts`). Null: any entry that changes the graph. */
  readonly dependencies: readonly Dependency[] | null;
  /** Entries up to this index do not count. */
  readonly after: LogIndex;
  readonly signal: AbortSignal;
  /** Makes further waits with this signal cheap. The signal must belong to one caller and abort in the end, and the dependencies must be distinct. */
  readonly isRepeated?: boolean;
  /** Called at once when an entry ends the wait. If it wakes many callers, their promises resolve later. */
  readonly onTouched?: () => void;
}

export interface ChangesOptions {
  /** Inclusive; null: from now on. */
  readonly fromCommit: LogIndex | null;
  /** Only commits that change one of these entities, or a list of theirs; null: all commits. */
  readonly topics: ReadonlySet<EntityId> | null;
  readonly signal: AbortSignal;
}

/** One applied entry, for subscriptions. `gone`: the log no longer reaches back that far, or the node jumped to a snapshot. */
export type ChangeEvent =
  | {
      readonly kind: 'commit';
      readonly commit: Commit;
      /** Each consumer has its own event, so it may replace these to free them. */
      effects: readonly Effect[];
    }
  | { readonly kind: 'gone'; readonly index: LogIndex };

export interface CacheReport {
  readonly entries: number;
  readonly bytes: number;
  readonly hits: number;
  readonly misses: number;
  readonly leaderFetches: number;
  readonly databaseFetches: number;
}

export interface LogEntryReport {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: 'MUTATIONS' | 'CONFIGURATION' | 'LEADER_START' | 'EXPIRY';
  readonly committed: boolean;
  readonly mutations: number;
  readonly summary: string;
  /** Global ids (`encodeGlobalId`), because they include the type of the entity; empty unless committed. */
  readonly entityIds: readonly string[];
}

/** A node's report about itself. */
export interface NodeReport {
  readonly id: NodeId;
  readonly publicUrl: string;
  readonly role: NodeRole;
  readonly voter: boolean;
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly knownLeader: NodeId | null;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly plugged: boolean;
  /** Its log lost entries, and it does not vote until it has them again. */
  readonly repairing: boolean;
  readonly cache: CacheReport;
  /** It has been ready, and all its caches are warm. */
  readonly isWarm: boolean;
  readonly isDiskFull: boolean;
  readonly uptimeSeconds: number;
  readonly version: string;
  /** Why it is not ready, and what an operator should know of. Everybody may read it. */
  readonly problems: readonly string[];
  /** The digest of what its schema declares. */
  readonly schemaDigest: string;
  /** Whether it has a file with the functions of an app. */
  readonly hasFunctions: boolean;
  readonly appDigests?: AppDigests | undefined;
  readonly log: readonly LogEntryReport[];
  /** The links from this node, one direction each. matchIndex and nextIndex are null unless it leads. */
  readonly links: readonly {
    readonly to: NodeId;
    readonly connected: boolean;
    readonly roundTripMs: number | null;
    readonly matchIndex: LogIndex | null;
    readonly nextIndex: LogIndex | null;
  }[];
  /** Null unless the node leads; so is `commits`. */
  readonly database: DatabaseReport | null;
  readonly commits: CommitReport | null;
  readonly usage: UsageReport | null;
  readonly takeover: TakeoverReport | null;
  /** The last backup that it knows of. */
  readonly backup: BackupNote | null;
  /** The newest entries that its archive has without a gap. Null: it keeps no archive. */
  readonly archived: IndexRange | null;
}

/** Both ends are included. */
export interface IndexRange {
  readonly from: number;
  readonly to: number;
}

export interface BackupNote {
  /** Counts the backups of a cluster, so that their order does not depend on clocks. */
  readonly sequence: number;
  /** The last commit in the backup. */
  readonly index: number;
  readonly atMs: number;
}

/** The last backup, and the nodes whose logs or archives have all commits after it. */
export interface BackupState extends Pick<BackupNote, 'index'> {
  readonly ageSeconds: number;
  readonly logs: readonly string[];
  readonly archives: readonly string[];
}

export interface UsageReport {
  readonly readsPerSecond: number;
  readonly memoryBytes: number;
  readonly diskFreeBytes: number | null;
}

export interface TakeoverReport {
  readonly from: NodeId;
  readonly pauseMs: number;
  readonly firstIndex: LogIndex;
}

export interface DatabaseReport {
  readonly kind: string;
  readonly available: boolean;
  readonly materializedIndex: LogIndex;
  /** Entries committed and not yet in the database. */
  readonly behind: number;
  /** Why it is not available, or what its tables lack, and what to do; null if no trouble is known. */
  readonly trouble?: string | null;
  /** What the leader can do with it (`DatabaseState`). */
  readonly state: string;
}

/** Over the last ten seconds. */
export interface CommitReport {
  readonly mutationsPerSecond: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface ClusterMember {
  readonly report: NodeReport;
  /** The answering node receives its reports at present. */
  readonly reachable: boolean;
  readonly lastHeardAt: TimeMs | null;
}

/** The merged view of the answering node. A node's report about itself counts, not what others say about it. */
export interface ClusterState {
  readonly id: string;
  readonly term: Term;
  readonly leader: NodeId | null;
  readonly hasQuorum: boolean;
  readonly commitIndex: LogIndex;
  readonly members: readonly ClusterMember[];
  readonly database: DatabaseReport;
  readonly commits: CommitReport;
  /** When this state was taken, by the clock of the events. */
  readonly atMicros: number;
}

export interface NodeHealth {
  readonly ready: boolean;
  readonly node: NodeId;
  readonly cluster: string;
  readonly role: NodeRole;
  readonly term: Term;
  readonly leader: NodeId | null;
  /** The nodes of the cluster, as this node knows them. */
  readonly members: readonly NodeId[];
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** The last entry that the database contains: exactly on the leader, as last announced elsewhere. */
  readonly materializedIndex: LogIndex;
  /** Why it is not ready; empty when it is. */
  readonly reasons: readonly string[];
  /** Set while one of the reasons is that its caches are not warm yet, and those of another node are. */
  readonly warming?: true;
  /** Set if it cannot be ready before an operator acts. */
  readonly code?: 'DATABASE_REFUSED';
  /** Problems that an operator should know of, although the node serves. */
  readonly degraded: readonly string[];
  /** The last backup. Null: none is known. */
  readonly backup?: BackupState | null;
}

export interface MutationStatusAnswer {
  readonly status: 'COMMITTED' | 'REFUSED' | 'UNKNOWN' | 'EXPIRED';
  readonly recorded: RecordedMutation | null;
}

/** The types that may have stored data, whether or not the schema of this node declares them. */
export interface StoredTypes {
  readonly entities: readonly EntityType[];
  /** As `everyAssociation` returns them. */
  readonly associations: readonly AssociationDeclaration[];
}

/** A change of the members, as an operator asks for it. `peer` is `host:port`. */
export type MembershipChange =
  | {
      readonly kind: 'add';
      readonly id: NodeId;
      readonly peer: string;
      readonly publicUrl: string;
      readonly voter: boolean;
    }
  | { readonly kind: 'promote' | 'remove'; readonly id: NodeId };

/** One node, as the gateway sees it. */
export interface NodeService {
  readonly nodeId: NodeId;
  /**
   * Waits for the index that the consistency asks for. Rejects with NO_LEADER or DEADLINE_EXCEEDED. Returns a promise only if it must wait.
   */
  openRead(options: ReadOptions): Promise<ReadSession> | ReadSession;
  /** Rejects with a GraphError. A refusal that is recorded in the log rejects with its own code. */
  mutate(request: MutationRequest): Promise<MutationAnswer>;
  mutationStatus(idempotencyKey: string, client?: string | null): Promise<MutationStatusAnswer>;
  /**
   * Applied commits from `fromCommit` on that are about the topics, in order. Waits if this node is behind `fromCommit`. Ends with `gone`
   * if the log does not reach back that far, or if the consumer falls `changeBufferEntriesMax` behind.
   */
  changes(options: ChangesOptions): AsyncIterable<ChangeEvent>;
  /**
   * Resolves when an applied entry has touched one of the dependencies, or may have, and when the signal aborts. False: any entry has ended the
   * wait, because the dependencies are null, or because this thread watches too many already. Another call tells whether one was touched.
   */
  untilTouched(options: TouchOptions): Promise<boolean>;
  clusterState(): ClusterState;
  /** Calls the listener at most ten times a second, and only when something changed. Returns a function that stops it. */
  watchCluster(listener: (state: ClusterState) => void): () => void;
  /**
   * The events of all nodes, in order for each source. Ends with `gone` if the next event of a source is no longer remembered, for example
   * because the consumer is too slow.
   */
  clusterEvents(options: ClusterEventsOptions): AsyncIterable<FeedEvent>;
  /** The last lines that functions have logged at the reachable nodes, the latest first. */
  functionLog(): Promise<readonly (FunctionLine & { readonly node: NodeId })[]>;
  /**
   * Uses the `monitor` channel, so it reaches an unplugged node too. `clusterState` shows the change once this resolves. Rejects with
   * NOT_FOUND for an unknown node, NO_LEADER if the node cannot be reached, and OUTCOME_UNKNOWN if its answer got lost. The same holds for
   * the next two.
   */
  setPlugged(node: NodeId, plugged: boolean): Promise<void>;
  setLink(from: NodeId, to: NodeId, connected: boolean): Promise<void>;
  /** Notes that a backup up to this commit has just been made. */
  noteBackup(index: LogIndex): Promise<void>;
  transferLeadership(to: NodeId): Promise<void>;
  /**
   * At the leader, one change at a time. Adding a voter waits until it has caught up. Rejects with NOT_FOUND, CONFLICT, BAD_INPUT,
   * LIMIT_EXCEEDED, NO_LEADER, DEADLINE_EXCEEDED (it did not catch up in time, and stays a learner) or OUTCOME_UNKNOWN.
   */
  changeMembers(change: MembershipChange): Promise<void>;
  storedTypes(): StoredTypes;
  /** The cluster's record of its schemas, as of the applied index. Null: it is not known yet. */
  storedSchema(): StoredSchema | null;
  /** Resolves when the record is known, or cannot be read now. */
  askForStoredSchema(): Promise<void>;
  /** Whether every association of this type has its inverse. Those from before a change of the schema may lack it. A type and its inverse get the same answer. */
  isPaired(type: AssociationType): boolean;
  /** Whether a single association has been a list. Only its newest edge counts, but the other ends of the older ones still list them. */
  wasList(type: AssociationType): boolean;
  /** Whether the leader has computed the property for all entities that were there before it. */
  isComputed(computation: Computation): boolean;
  /** The memory for values of the graph that the cache of this thread does not use now. */
  freeCacheBytes(): number;
  health(): NodeHealth;
  /** Role, term, applied index and milliseconds since the leader was last heard (0 on the leader, null: never). */
  raftStatus(): {
    readonly role: NodeRole;
    readonly term: Term;
    readonly appliedIndex: LogIndex;
    readonly leaderHeardMs: number | null;
    /** See `NodeHealth.warming`. It may be a second old. */
    readonly isWarming?: boolean;
  };
}

export type NodeRole = 'FOLLOWER' | 'PRE_CANDIDATE' | 'CANDIDATE' | 'LEADER' | 'LEARNER';

export const clusterEventKinds = ['ROLE', 'VOTE', 'MESSAGE', 'COMMIT', 'CACHE', 'LINK', 'DATABASE'] as const;
type ClusterEventKind = (typeof clusterEventKinds)[number];

export interface MessageDetails {
  readonly kind: 'MESSAGE';
  readonly message: string;
  readonly to: NodeId;
  /** How many messages this event summarizes, and how many entries they carried. */
  readonly messages: number;
  readonly entries: number;
  /** When the last one was sent. */
  readonly sentAtMicros: number;
  /** True if the message was never sent. Loss in transit is not detected, and the sender does not know when a message arrived. */
  readonly dropped: boolean;
}

export interface CommitDetails {
  readonly kind: 'COMMIT';
  readonly index: LogIndex;
  readonly mutations: number;
}

/** An event, as the node where it happened reports it. Kinds and fields are those of ClusterEvent in the schema. */
export type EventDetails =
  | { readonly kind: 'ROLE'; readonly role: NodeRole; readonly leader: NodeId | null; readonly reason: string }
  | { readonly kind: 'VOTE'; readonly candidate: NodeId; readonly granted: boolean; readonly preVote: boolean }
  | MessageDetails
  | CommitDetails
  | { readonly kind: 'CACHE'; readonly hits: number; readonly misses: number }
  /** A link from the source to a peer. A link to itself means that the node was unplugged or plugged in. */
  | { readonly kind: 'LINK'; readonly to: NodeId; readonly connected: boolean }
  | { readonly kind: 'DATABASE'; readonly available: boolean; readonly materializedIndex: LogIndex }
  /** An event of a kind that only later versions know. It keeps its number and is delivered to no consumer. */
  | { readonly kind: 'UNKNOWN' };

export interface ClusterEvent {
  readonly source: NodeId;
  /** Identifies one process of the source: each start has another incarnation. */
  readonly incarnation: string;
  /** From 1, without a gap, in each incarnation. */
  readonly sequence: number;
  /** By the monotonic clock of the node that holds this copy of the event. */
  readonly atMicros: number;
  readonly term: Term;
  readonly details: EventDetails;
}

export interface EventPosition {
  readonly source: NodeId;
  readonly incarnation: string;
  /** 0 is the position before the first event. */
  readonly sequence: number;
}

export interface ClusterEventsOptions {
  /** The events after these positions are sent, and all remembered events of sources that are not named. If it is null, events are sent from now on. */
  readonly after: readonly EventPosition[] | null;
  /** The kinds of events to send, or null for all. */
  readonly kinds: ReadonlySet<ClusterEventKind> | null;
  readonly signal: AbortSignal;
}

/** One item of a stream. `gone`: the next event of that source is no longer remembered, and the stream has ended. */
export type FeedEvent =
  | { readonly kind: 'event'; readonly event: ClusterEvent; readonly previous: number | null }
  | { readonly kind: 'gone'; readonly source: NodeId };

/** The digests of the files of an app, as a node read them at its start. Unlike `schemaDigest`, they include names, indexes and mutations. */
export interface AppDigests {
  readonly schema: string;
  /** The digest of the app's functions. Null if there are none. */
  readonly functions: string | null;
}
