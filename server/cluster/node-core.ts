/** What a node is given, and what its parts share. These are only types. */
import type { Message } from '#consensus/core/types.ts';
import type { BootstrapResponse } from '#consensus/driver/bootstrap.ts';
import type { RaftNode, RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import type { ArchiveWriter } from '#consensus/storage/archive-writer.ts';
import type { Links } from '#consensus/transport/links.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { Config } from '#server/config/config.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import type { FunctionLine } from '#server/observability/function-log.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Metrics } from '#server/observability/metrics.ts';
import type { Tracing } from '#server/observability/tracing.ts';
import type { Clock } from './clock.ts';
import type { KeyWatch, LeaderTools, LeaderTask } from './leader/background-work.ts';
import type { AddressBook } from './membership/address-book.ts';
import type { UsageReport } from './node-service.ts';
import type { BackupNoteFile } from './telemetry/backup-watch.ts';
import type { RaftStatusWatch } from './raft-status.ts';
import type { AppliedProgress } from './read-view/applied-progress.ts';
import type { AppDigests } from './node-service.ts';

/** The consensus under a node: a RaftDriver in production. */
export interface RaftMember extends RaftNode {
  start(): void;
  deliver(message: Message): void;
  peerClosed(id: NodeId): void;
}

/** What a module adds to a member of the cluster. */
export interface ClusterModule {
  leaderTasks?(
    leader: LeaderTools & KeyWatch,
    node: Pick<InstafaceNodeOptions, 'config' | 'log'>,
  ): readonly LeaderTask[];
}

/** Whether the disks of a node have space. */
export interface DiskState {
  /** The disk of its log or of its database file is full, or nearly. */
  readonly isFull: boolean;
  readonly isDatabaseFull: boolean;
  /** Its log can write nothing at all, so a follower falls behind. */
  readonly isLogWaiting: boolean;
  /** The listener must not throw. */
  onChange(listener: () => void): void;
}

export interface InstafaceNodeOptions {
  readonly config: Pick<
    Config,
    'publicUrl' | 'peerAddress' | 'timings' | 'limits' | 'tokenRoles' | 'jsonWebTokens' | 'archive' | 'pictures'
  > & {
    readonly dataFolder?: string;
    readonly schema?: Pick<Config['schema'], 'functions'>;
  };
  readonly clusterId: string;
  /** Builds the consensus member. It must send no message and raise no event before `start`. */
  readonly raft: (parts: { readonly events: RaftNodeEvents; readonly send: (message: Message) => void }) => RaftMember;
  readonly links: Links;
  /** The addresses of the nodes, which these links dial. */
  readonly addresses: AddressBook;
  readonly store: GraphStore;
  readonly disks: DiskState;
  /** Checks that the database answers this node, without becoming its writer. Null if no other node could do better, as with SQLite. */
  readonly probeDatabase: (() => Promise<void>) | null;
  /** Its applied index is the one before the first entry of the log. */
  readonly cache: GraphCache;
  readonly declarations: Declarations;
  /** The digests by which this node's app is compared with those of the others. Without them, nothing is compared. */
  readonly appDigests?: (() => AppDigests) | undefined;
  /** The functions of the app. Absent: there are none. */
  readonly functions?: AppFunctions | null | undefined;
  /** The last lines that they have logged here. The list changes. */
  readonly functionLines?: readonly FunctionLine[] | undefined;
  /** The modules that take part in the cluster's work. Default: none. */
  readonly modules?: readonly ClusterModule[];
  readonly log: Log;
  readonly clock: Clock;
  readonly version: string;
  /** Identifies this process among all processes that this node has had. Its events carry it. */
  readonly incarnation: string;
  /** Where the node reports its metrics. Null if nothing is measured. */
  readonly metrics: Metrics | null;
  /** The present gateway threads, and the size of each cache. Default: no threads, so the node's own read view serves the clients. */
  readonly threadPlan?: { readonly threads: number; readonly cacheBytes: number } | undefined;
  /** The latest commit that each read view of the node has answered with. This one notes its own at `slot`. Default: there is only one. */
  readonly answered?: AnsweredCommits | undefined;
  /** Reports what the node uses of its machine. Absent if it is not measured. */
  readonly usage?: (() => UsageReport) | undefined;
  /** Where the last backup is noted. Absent: only in memory. */
  readonly backupNoteFile?: BackupNoteFile | undefined;
  /** Absent or null: the node keeps no archive. */
  readonly archive?: Pick<ArchiveWriter, 'range' | 'untilWritten' | 'entriesAfter'> | null;
  /** Where the node reports its spans. Null if nothing is traced. */
  readonly tracing: Tracing | null;
  /** This node's answer to a node that has an empty data folder and asks how to begin. */
  readonly bootstrapResponse: () => BootstrapResponse;
  /** Problems outside the cluster's own parts that an operator should know of, such as a certificate that expires soon. */
  readonly warnings?: () => readonly string[];
  /** An assertion failed, or the log cannot be written: the process must end. */
  readonly ended: (reason: Error) => void;
}

/** What most parts of a node use. */
export interface NodeCore extends Pick<
  InstafaceNodeOptions,
  'links' | 'cache' | 'clock' | 'declarations' | 'log' | 'ended'
> {
  readonly self: NodeId;
  readonly raftStatus: RaftStatusWatch;
  readonly progress: AppliedProgress;
  /** The nodes of the cluster, as this one knows them. */
  readonly members: () => readonly NodeId[];
}

/** Each read view writes only its own slot, and reads all: a client may ask another thread of the node next. */
export interface AnsweredCommits {
  readonly all: Float64Array;
  readonly slot: number;
}
