import type { ValueAsOf } from '#server/cache/graph-cache.ts';
import type { CacheKey, CacheValue, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { AppliedEntry, Effect, OperationResult, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import type { MaterializedMark } from '#server/graph/store-port.ts';
import type { Consistency, MutationStatusAnswer } from '#server/cluster/node-service.ts';
import type { CommittedGraph } from './committed-graph.ts';

/**
 * A running node, as checkers see it. Reading the cache only influences which values it evicts first, because `cached`
 * counts as a use.
 */
export interface NodeView {
  readonly id: NodeId;
  /** Number of starts of this node. */
  readonly life: number;
  /** The applied index. */
  readonly appliedIndex: LogIndex;
  /** The cached value of a key, and the index at which it is true. Undefined if there is none. */
  cached(key: CacheKey): ValueAsOf | undefined;
  /** Everything in its cache. */
  cachedValues(): Iterable<ValueAsOf & { readonly key: CacheKey }>;
  /** Whether its cache also answers for keys of which it has no value. */
  holdsWholeGraph(): boolean;
}

/**
 * Values with the index `asOfIndex` at which their source says they are true: a fill as sent by the leader, or an answer of
 * the database.
 */
export interface Fill {
  readonly from: NodeId | 'database';
  readonly asOfIndex: LogIndex;
  readonly keys: readonly CacheKey[];
  readonly values: readonly CacheValue[];
}

/** The database with all committed transactions. */
export interface DatabaseView {
  /** Null before the first claim. */
  readonly mark: MaterializedMark | null;
  value(key: CacheKey): CacheValue;
  mutation(key: string): RecordedMutation | null;
}

/** One transaction that the database committed in this event, with the entries `after`+1 to `mark.index`. */
export interface DatabaseWrite {
  readonly by: NodeId;
  readonly epoch: Term;
  readonly after: LogIndex;
  readonly entries: readonly AppliedEntry[];
}

/** The answer to a mutation. Copies with the same idempotency key get separate answers. */
export interface ObservedMutation {
  readonly key: string;
  readonly hash: string;
  readonly node: NodeId;
  readonly answer:
    | { readonly kind: 'done'; readonly index: LogIndex; readonly results: readonly OperationResult[] }
    /** `index` is null if the answer contains no commit. */
    | { readonly kind: 'refused'; readonly code: string; readonly index: LogIndex | null }
    /** The node says that nothing was changed, and nothing will be. */
    | { readonly kind: 'rejected'; readonly code: string }
    | { readonly kind: 'unknown' };
}

/** All answers of one read session. */
export interface ObservedRead {
  readonly node: NodeId;
  readonly consistency: Consistency;
  /** The client's own last commit, which the session must include. */
  readonly atLeast: LogIndex;
  /** The latest commit that any client had received when this read was requested. */
  readonly acknowledgedBefore: LogIndex;
  /** The latest commit that clients of this node had received. */
  readonly answeredBefore: LogIndex;
  /** The index at which the session says its answers are true. */
  readonly index: LogIndex;
  readonly values: readonly { readonly key: CacheKey; readonly value: CacheValue }[];
  /** A query of the database, and its result. Null: the client sent none. */
  readonly found: { readonly query: IndexedQuery; readonly result: StoreResult } | null;
}

/** The answer to a client that asked for the outcome of its mutation. */
export interface ObservedStatus {
  readonly key: string;
  readonly node: NodeId;
  /** When the client asked, some client had already received the commit of this key. */
  readonly wasSettled: boolean;
  readonly answer: MutationStatusAnswer;
}

/** A commit that a client received which follows changes. */
export interface ObservedChange {
  readonly node: NodeId;
  /** The observed topics, or null for all. */
  readonly topics: ReadonlySet<EntityId> | null;
  /** The client has received everything up to this commit. Null: it follows changes from now on. */
  readonly after: LogIndex | null;
  readonly index: LogIndex;
  readonly effects: readonly Effect[];
}

/** The facts about one event. Fields without news are empty. */
export interface ClusterObservation {
  readonly declarations: Declarations;
  /** Everything that is committed, including this event. */
  readonly graph: CommittedGraph;
  /** Newly committed entries, in order. */
  readonly committed: readonly AppliedEntry[];
  /** The nodes that this event affected. */
  readonly touched: readonly NodeView[];
  readonly fills: readonly Fill[];
  readonly database: DatabaseView;
  readonly databaseWrites: readonly DatabaseWrite[];
  /** Every copy of a command that a client sent. */
  readonly mutationsAsked: readonly { readonly key: string; readonly hash: string }[];
  readonly mutationsObserved: readonly ObservedMutation[];
  readonly readsObserved: readonly ObservedRead[];
  readonly statusesObserved: readonly ObservedStatus[];
  readonly changesObserved: readonly ObservedChange[];
  /** True in occasional checks and at the end. Then checkers check everything. */
  readonly isSweep: boolean;
}

/** Checks one property of the cluster. Throws Violation. */
export interface ClusterChecker {
  readonly property: string;
  check(observation: ClusterObservation): void;
  /** Called once, after all faults are healed and the cluster works again. */
  atEnd?(observation: ClusterObservation): void;
}
