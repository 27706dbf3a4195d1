/**
 * The cluster as the answering node sees it, and the mutations with which operators change and test it.
 * None of this reads the graph.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type {
  ClusterNodeLogArgs,
  MutationAddNodeArgs,
  MutationNoteClusterBackupArgs,
  MutationPromoteNodeArgs,
  MutationRemoveNodeArgs,
  MutationSetLinkArgs,
  MutationSetPluggedArgs,
  MutationTransferLeadershipArgs,
  SubscriptionClusterArgs,
  SubscriptionClusterEventsArgs,
} from '#schema/generated/server.ts';
import type {
  CacheReport,
  ClusterMember,
  ClusterState,
  FeedEvent,
  LogEntryReport,
  NodeReport,
  NodeService,
} from '#server/cluster/node-service.ts';
import { clusterEventKinds } from '#server/cluster/node-service.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { boundedList } from './arguments.ts';
import { StreamEnd, type Resolver, type ResolverMap, type StreamEvent, withTraits, forOperators } from './resolver.ts';

/** How many of the newest log entries of a node an answer may hold. */
const logEntriesMax = 1_000;
const throttleMsMax = 60_000;
/** The stats before and after a query would show how many hidden entities it has met. */
const hiddenCache: CacheReport = { entries: 0, bytes: 0, hits: 0, misses: 0, leaderFetches: 0, databaseFetches: 0 };

export const clusterResolvers: ResolverMap = {
  Query: {
    cluster: withTraits({ readsGraph: false }, (_, _args, { service }) => service.clusterState()),
  },
  Mutation: {
    setPlugged: withTraits(forOperators, (_, { node, plugged }: MutationSetPluggedArgs, context, info) =>
      context.once(info, async () => {
        await context.service.setPlugged(node as NodeId, plugged);
        return nodeNamed(node, context.service.clusterState());
      }),
    ),
    setLink: clusterMutation(
      (service, { from, to, connected }: MutationSetLinkArgs) =>
        service.setLink(from as NodeId, to as NodeId, connected),
      { needsLeader: false },
    ),
    transferLeadership: clusterMutation((service, { to }: MutationTransferLeadershipArgs) =>
      service.transferLeadership(to as NodeId),
    ),
    addNode: clusterMutation((service, { id, peerUrl: peer, publicUrl, voter = true }: MutationAddNodeArgs) =>
      service.changeMembers({ kind: 'add', id: id as NodeId, peer, publicUrl, voter }),
    ),
    promoteNode: clusterMutation((service, { id }: MutationPromoteNodeArgs) =>
      service.changeMembers({ kind: 'promote', id: id as NodeId }),
    ),
    removeNode: clusterMutation((service, { id }: MutationRemoveNodeArgs) =>
      service.changeMembers({ kind: 'remove', id: id as NodeId }),
    ),
    noteClusterBackup: withTraits(forOperators, (_, { cluster, index }: MutationNoteClusterBackupArgs, context, info) =>
      context.once(info, async () => {
        const { id } = context.service.clusterState();
        if (cluster !== id) throw new GraphError('CONFLICT', `the backup is not of this cluster, which is ${id}`);
        await context.service.noteBackup(index as LogIndex);
        return true;
      }),
    ),
  },
  Subscription: {
    cluster: withTraits({ readsGraph: false }, (_, { throttle = 0 }: SubscriptionClusterArgs, context) => {
      if (throttle < 0 || throttle > throttleMsMax)
        throw new GraphError('BAD_INPUT', `throttle must be from 0 to ${throttleMsMax}, not ${throttle}`);
      return states(context, throttle);
    }),
    clusterEvents: withTraits(
      { readsGraph: false },
      (_, { after, kinds }: SubscriptionClusterEventsArgs, { service, signal, isRestricted }) => {
        const isShown = (kind: string): boolean => !isRestricted || kind !== 'CACHE';
        const positions = after ? boundedList(after, 'after') : null;
        return shownEvents(
          service.clusterEvents({
            after: positions?.map((position) => ({ ...position, source: position.source as NodeId })) ?? null,
            kinds: kinds || isRestricted ? new Set((kinds ?? clusterEventKinds).filter(isShown)) : null,
            signal,
          }),
        );
      },
    ),
  },
  Cluster: {
    leader: (state: ClusterState) => nodeNamed(state.leader, state),
    nodes: ({ members }: ClusterState) => members.map(nodeOf),
    links: ({ members }: ClusterState) =>
      members.flatMap(({ report }) => report.links.map((link) => ({ from: report.id, ...link }))),
  },
  ClusterNode: {
    cache: ({ cache }: NodeReport, _args, { isRestricted }) => (isRestricted ? hiddenCache : cache),
    usage: ({ usage }: NodeReport, _args, { isRestricted }) => (isRestricted ? null : usage),
    uptimeSeconds: ({ uptimeSeconds }: NodeReport) => Math.floor(uptimeSeconds),
    log: ({ log }: NodeReport, { last }: ClusterNodeLogArgs) => {
      if (last < 0 || last > logEntriesMax)
        throw new GraphError('BAD_INPUT', `last must be from 0 to ${logEntriesMax}, not ${last}`);
      return last === 0 ? [] : log.slice(-last);
    },
  },
  /** The log names all entities: also those that rules hide from the client, and the people who sign in. */
  LogEntry: {
    summary: ({ kind, summary, mutations }: LogEntryReport, _args, { isRestricted }) =>
      isRestricted && kind === 'MUTATIONS' ? `${mutations} ${mutations === 1 ? 'mutation' : 'mutations'}` : summary,
    entityIds: ({ entityIds }: LogEntryReport, _args, { isRestricted }) => (isRestricted ? [] : entityIds),
  },
  CacheStats: {
    hitRate: ({ hits, misses }: CacheReport) => (hits + misses === 0 ? 0 : hits / (hits + misses)),
  },
};

/** Declared as a method for the same reason as Resolver. */
type Act = { act(service: NodeService, args: unknown): Promise<void> }['act'];

/** The resolver of a mutation that answers with the new state of the cluster. */
function clusterMutation(act: Act, { needsLeader = true } = {}): Resolver {
  return withTraits(forOperators, (_, args, context, info) =>
    context.once(info, async () => {
      const { session } = context.request;
      // These changes are no commands, whose session the leader would check. This node may not know yet that it has ended.
      if (needsLeader && session !== undefined) await context.sessions?.confirm(session);
      await act(context.service, args);
      return context.service.clusterState();
    }),
  );
}

/** A ClusterNode has the members of its report, and what the answering node knows of it. */
function nodeOf({ report, ...known }: ClusterMember) {
  return { ...report, ...known };
}

function nodeNamed(id: string | null, { members }: ClusterState) {
  const member = members.find(({ report }) => report.id === id);
  return member === undefined ? null : nodeOf(member);
}

/** Yields the current state, then the latest one after each change. A slow client skips those in between, so nothing accumulates. */
async function* states(
  { service, signal }: OperationContext,
  restMs: number,
): AsyncGenerator<StreamEvent<ClusterState>> {
  let latest: ClusterState | null = service.clusterState();
  let wake: () => void = () => {};
  const stop = service.watchCluster((state) => {
    latest = state;
    wake();
  });
  const onAbort = (): void => wake();
  signal.addEventListener('abort', onAbort);
  try {
    while (!signal.aborted) {
      if (latest === null) {
        await new Promise<void>((resolve) => (wake = resolve));
        continue;
      }
      const value = latest;
      latest = null;
      yield { value, atLeast: 0 as LogIndex, isState: true };
      // It ends early, without an error, if the stream ends.
      if (restMs > 0) await pause(restMs, undefined, { signal }).catch(() => undefined);
    }
  } finally {
    stop();
    signal.removeEventListener('abort', onAbort);
  }
}

async function* shownEvents(feed: AsyncIterable<FeedEvent>): AsyncGenerator<StreamEvent<object>> {
  for await (const each of feed) {
    if (each.kind === 'gone')
      throw new StreamEnd(
        'HISTORY_GONE',
        `the next events of ${each.source} are no longer available: subscribe without its position`,
      );
    const value = shownEvent(each);
    if (value !== null) yield { value, atLeast: 0 as LogIndex };
  }
}

const eventTypes = {
  ROLE: 'RoleEvent',
  VOTE: 'VoteEvent',
  MESSAGE: 'MessageEvent',
  COMMIT: 'CommitEvent',
  CACHE: 'CacheEvent',
  LINK: 'LinkEvent',
  DATABASE: 'DatabaseEvent',
} as const;

/**
 * An event with the fields of its type. `receivedAtMicros` is missing, since only the receiver knows when a message arrived, and so is `key`,
 * since look-ups are only counted. Null: this version does not know the kind of event.
 */
function shownEvent({ event, previous }: FeedEvent & { readonly kind: 'event' }): object | null {
  const { details, ...origin } = event;
  if (details.kind === 'UNKNOWN') return null;
  const kind = details.kind === 'MESSAGE' ? details.message : details.kind;
  return { ...origin, previous, from: event.source, ...details, kind, type: eventTypes[details.kind] };
}
