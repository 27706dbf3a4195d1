import { isAddresses, readConfiguration } from '#consensus/core/state/configuration.ts';
import * as is from '#consensus/collections/checks.ts';
import type { Configuration, LogIndex, MemberAddress, NodeId, Term } from '#consensus/core/types.ts';
import { isIndex, isName, isNode } from './check-message.ts';

/**
 * How empty nodes become a cluster (bootstrapping), exactly once, and how a node that lost its disk is kept from
 * voting. Single-server Raft cannot distinguish a new voter from one that forgot its votes.
 *
 * Each initial member is `empty`, `prepared` for a cluster id, or `founded`. The state only moves forward, and it is
 * on disk before the node reports it. Members ask each other for their state in rounds; there are no other messages. In
 * one round:
 *
 * - An **empty** node acts only if every other member has answered and none is founded. If one is prepared, it prepares
 *   for the same cluster. If all are empty, the one with the smallest node id creates the cluster id and prepares for
 *   it.
 * - A **prepared** node is founded if every other member is prepared or founded for the same cluster, or if one is
 *   founded.
 * - Only a **founded** node takes part in Raft. The initial members are its voters.
 *
 * A wiped node does no harm: its votes and acknowledgements only ever mattered to another founded node. If there was
 * one before the wipe, it answers `founded` afterwards, and the wiped node stays empty. It is quarantined until it is
 * removed and added again. If there was none, nothing was decided yet, and the node may prepare again.
 *
 * A node that is added later, or that lost its disk and was removed and added again, is admitted by the leader
 * (`joining`). It joins as a learner. It behaves as if it had voted for that leader in the leader's term, and may not
 * vote before its log reaches the end of the leader's log (`initial-log.ts`). So it does not vote twice in a term in
 * which it may have voted earlier, and does not help to elect a node without the entries that it may have acknowledged.
 * This matters because a member that was down since before the removal still counts on this node's vote.
 *
 * One case ends without a cluster: the member with the smallest id is wiped after another one received its cluster id
 * and before that one is prepared. The members may then be prepared for two cluster ids. No cluster is made of
 * both, and the members report a `conflict`. Nothing is stored yet, so emptying their folders starts the bootstrap
 * again.
 */
export type BootstrapState =
  | { readonly kind: 'empty' }
  | { readonly kind: 'prepared' | 'founded'; readonly clusterId: string };

/** A member's answer when it is asked for its state. */
export interface BootstrapResponse {
  readonly state: BootstrapState;
  /** The initial members in its settings, sorted. */
  readonly members: readonly NodeId[];
  /** Sent by a leader whose cluster the asker may join as a learner. */
  readonly joining?: Joining;
  /** Sent by a founded node: the addresses of the nodes, so that an asker that knows only one of them finds the leader. */
  readonly addresses?: readonly MemberAddress[];
}

/** The data with which a learner joins a cluster that already exists. */
export interface Joining {
  readonly clusterId: string;
  readonly term: Term;
  readonly leader: NodeId;
  /** The configuration in force on the leader. It lists the asker as a learner. */
  readonly configuration: Configuration;
  /**
   * The end of the leader's log, whose last entry is of its current term. The log contains every entry that was
   * committed with the asker's help.
   */
  readonly lastIndex: LogIndex;
}

export type BootstrapDecision =
  /** Write this state to disk, then adopt it. */
  | { readonly kind: 'become'; readonly state: BootstrapState }
  | { readonly kind: 'done' }
  /** Write this to disk, then begin with an empty log as a learner. */
  | { readonly kind: 'join'; readonly joining: Joining }
  /** Wait for members that have not answered or are not ready. Needs no intervention. */
  | { readonly kind: 'wait'; readonly for: readonly NodeId[] }
  /** This node is empty, but its cluster is not. It must be removed and added again, as a learner. */
  | { readonly kind: 'quarantined'; readonly clusterId: string; readonly founded: readonly NodeId[] }
  /** Members were started with different lists of members, or are prepared for different clusters. Needs an operator. */
  | { readonly kind: 'conflict'; readonly reason: string; readonly with: readonly NodeId[] };

export interface BootstrapRound {
  readonly self: NodeId;
  /** The initial members, including this node. */
  readonly members: readonly NodeId[];
  readonly state: BootstrapState;
  /**
   * The answers of this round, also of nodes that are not initial members. Answers of earlier rounds do not count,
   * because those nodes may have been wiped since.
   */
  readonly responses: ReadonlyMap<NodeId, BootstrapResponse>;
  /** Returns a new unique cluster id. Called at most once. */
  readonly newClusterId: () => string;
}

/** Decides what this node does after one round of answers. */
export function decideBootstrap(round: BootstrapRound): BootstrapDecision {
  if (round.state.kind === 'founded') return { kind: 'done' };
  const others = round.members.filter((id) => id !== round.self);
  const conflict = findConflict(round, others);
  return round.state.kind === 'empty'
    ? decideEmpty(round, others, conflict)
    : decidePrepared(round.state.clusterId, round, others, conflict);
}

export function sortedMembers(members: Iterable<NodeId>): readonly NodeId[] {
  return [...new Set(members)].toSorted();
}

function decideEmpty(
  round: BootstrapRound,
  others: readonly NodeId[],
  conflict: BootstrapDecision | null,
): BootstrapDecision {
  const joining = findJoining(round);
  if (joining !== null) return { kind: 'join', joining };
  const founded = [...round.responses.keys()].filter((id) => stateOf(round, id)?.kind === 'founded');
  const clusterId = founded.map((id) => clusterOf(round, id)).find((id) => id !== null) ?? null;
  if (clusterId !== null) return { kind: 'quarantined', clusterId, founded };
  if (conflict !== null) return conflict;
  const silent = others.filter((id) => !round.responses.has(id));
  if (silent.length > 0) return { kind: 'wait', for: silent };
  // The other nodes are bootstrapping a cluster that does not list this node. It can only be added later.
  if (!round.members.includes(round.self)) return { kind: 'wait', for: others };
  const prepared = others.map((id) => clusterOf(round, id)).find((id) => id !== null) ?? null;
  if (prepared !== null) return { kind: 'become', state: { kind: 'prepared', clusterId: prepared } };
  const first = sortedMembers(round.members)[0];
  if (first !== undefined && first !== round.self) return { kind: 'wait', for: [first] };
  return { kind: 'become', state: { kind: 'prepared', clusterId: round.newClusterId() } };
}

/** Two leaders can both send one, if the first is about to be replaced. The one with the later term is up to date. */
function findJoining({ responses, self }: BootstrapRound): Joining | null {
  let latest: Joining | null = null;
  for (const { joining, state } of responses.values()) {
    if (joining === undefined || state.kind !== 'founded' || state.clusterId !== joining.clusterId) continue;
    const { learners, voters } = joining.configuration;
    if (!learners.includes(self) || voters.includes(self)) continue;
    if (latest === null || joining.term > latest.term) latest = joining;
  }
  return latest;
}

function decidePrepared(
  clusterId: string,
  round: BootstrapRound,
  others: readonly NodeId[],
  conflict: BootstrapDecision | null,
): BootstrapDecision {
  const become = { kind: 'become', state: { kind: 'founded', clusterId } } as const;
  const isFounded = (id: NodeId): boolean =>
    stateOf(round, id)?.kind === 'founded' && clusterOf(round, id) === clusterId;
  // That member saw all members prepared, including this one. So it no longer matters which others are down or wiped.
  if (others.some(isFounded)) return become;
  if (conflict !== null) return conflict;
  const behind = others.filter((id) => clusterOf(round, id) !== clusterId);
  return behind.length === 0 ? become : { kind: 'wait', for: behind };
}

/** Finds members with which this node cannot form a cluster, however long it waits. */
function findConflict(round: BootstrapRound, others: readonly NodeId[]): BootstrapDecision | null {
  const wanted = sortedMembers(round.members).join(', ');
  // A founded member may have been restarted with other peers. Its real members are in its log.
  const misled = others.filter((id) => {
    const answer = round.responses.get(id);
    return (
      answer !== undefined && answer.state.kind !== 'founded' && sortedMembers(answer.members).join(', ') !== wanted
    );
  });
  if (misled.length > 0) {
    const theirs = round.responses.get(misled[0] ?? round.self)?.members.join(', ');
    return {
      kind: 'conflict',
      reason: `the lists of initial members differ: ${wanted} on this node, ${theirs} on another one`,
      with: misled,
    };
  }
  const own = round.state.kind === 'empty' ? null : round.state.clusterId;
  const ids = new Set(others.map((id) => clusterOf(round, id)).filter((id) => id !== null));
  if (own !== null) ids.add(own);
  if (ids.size <= 1) return null;
  const strangers = others.filter((id) => clusterOf(round, id) !== null && clusterOf(round, id) !== own);
  return { kind: 'conflict', reason: `prepared for different clusters: ${[...ids].join(', ')}`, with: strangers };
}

function stateOf(round: BootstrapRound, id: NodeId): BootstrapState | null {
  return round.responses.get(id)?.state ?? null;
}

function clusterOf(round: BootstrapRound, id: NodeId): string | null {
  const state = stateOf(round, id);
  return state === null || state.kind === 'empty' ? null : state.clusterId;
}

/** A request on the channel `monitor`. Other requests on that channel have a different `about`. */
export interface BootstrapRequest {
  readonly about: 'founding';
  /**
   * The asker's address. A response travels on a connection that the responder opens, and the responder may not know
   * the asker yet.
   */
  readonly address?: MemberAddress;
}

export function isBootstrapRequest(payload: unknown): payload is BootstrapRequest {
  return typeof payload === 'object' && payload !== null && 'about' in payload && payload.about === 'founding';
}

export const isBootstrapState: is.Check<BootstrapState> = is.variants('kind', {
  empty: {},
  prepared: { clusterId: isName },
  founded: { clusterId: isName },
});
export const isMembers = is.listOf(isNode);
export const isJoining: is.Check<Joining> = is.fields({
  clusterId: isName,
  term: (value): value is Term => is.count(value) && value > 0,
  leader: isNode,
  configuration: (value): value is Configuration => readConfiguration(value) !== null,
  lastIndex: isIndex,
});
const isAnswer = is.fields({ state: isBootstrapState, members: isMembers });

/** Decodes a response from the link. Null if it is invalid, for example from a newer version. */
export function readBootstrapResponse(payload: unknown): BootstrapResponse | null {
  if (!isAnswer(payload)) return null;
  const { state, members, joining, addresses } = payload as Readonly<Record<keyof BootstrapResponse, unknown>> &
    typeof payload;
  return {
    state,
    members,
    ...(isJoining(joining) ? { joining } : {}),
    ...(isAddresses(addresses) ? { addresses } : {}),
  };
}
