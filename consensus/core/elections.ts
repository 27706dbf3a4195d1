import { isAtLeast, plus } from './state/log-index.ts';
import { voteResult } from './state/quorum.ts';
import type { MessageOf, Message, NodeId, Term } from './types.ts';
import type { RaftState } from './state/raft-state.ts';
import { failReads } from './reads.ts';
import { impossible } from './assert.ts';

/**
 * Elections (Raft paper 5.2, 5.4.1) with pre-vote (thesis 9.6) and leader stickiness (thesis 4.2.3).
 *
 * Fast failover: a closed connection reveals a dead leader long before the election timeout does. A follower whose link
 * to the leader closes forgets the leader and grants pre-votes. This is safe, because nodes that still hear the leader
 * refuse. If two survivors campaigned at once, they would split the vote and wait for a whole timeout, so their campaigns
 * are staggered in the order of their ids: the first one campaigns at once, the others a few ticks later. If the first one
 * has the shorter log, the voter that refuses it campaigns soon itself.
 */
const staggerTicks = 2;
const overtakeTicksMax = 2;

export function tickElection(raft: RaftState): void {
  if (raft.nowTick < raft.campaignAtTick) return;
  if (isVoteOnItsWay(raft) || !mayCampaign(raft)) raft.resetElectionTimer();
  else beginCampaign(raft);
}

/**
 * While the disk still writes a vote, a node does not campaign: the next vote would only queue behind it, and so on for
 * ever.
 */
function isVoteOnItsWay(raft: RaftState): boolean {
  return raft.votedFor !== null && !raft.write.isHardStateDurable;
}

/**
 * Who may campaign: voters, and nodes whose removal may not be committed. Their log may be the only complete one; `voteResult`
 * ignores their own vote (thesis 4.2.2, figure 4.6). No node campaigns while its log lacks entries that it lost
 * (`repair.ts`), or while its disk hangs: the campaign would disturb the others and could not be won.
 */
export function mayCampaign(raft: RaftState): boolean {
  return raft.lost === null && !raft.isDiskHung && raft.log.isVoterSince(raft.commitIndex, raft.id);
}

function beginCampaign(raft: RaftState): void {
  if (!raft.preVote) return campaign(raft, { transfer: false });
  becomePreCandidate(raft);
  raft.votes.set(raft.id, true);
  if (!decidePreVote(raft)) askForVotes(raft, { kind: 'pre-vote-request', transfer: false });
}

/**
 * Starts a real campaign. The node has won its pre-vote, has pre-vote disabled, or campaigns at the request of the
 * leader (thesis 3.10).
 */
export function campaign(raft: RaftState, options: { readonly transfer: boolean }): void {
  becomeCandidate(raft);
  askForVotes(raft, { kind: 'vote-request', transfer: options.transfer });
}

function askForVotes(
  raft: RaftState,
  ask: { readonly kind: 'pre-vote-request' | 'vote-request'; readonly transfer: boolean },
): void {
  const { lastIndex, lastTerm } = raft.log;
  const isReal = ask.kind === 'vote-request';
  // Voters compare their log with the one that the request describes, so that log must be durable: a crash must not
  // shorten a log that has collected votes. The term and the node's own vote may still be on their way to the disk, see
  // `decideVote`. The request does not wait for other writes, because the disk may hang.
  const isLogSettled = raft.durability.isIdle && raft.durability.durableIndex === lastIndex;
  const term = isReal ? raft.term : ((raft.term + 1) as Term);
  for (const to of raft.configuration.voters) {
    if (to === raft.id) continue;
    const message: Message = { kind: ask.kind, from: raft.id, to, term, lastIndex, lastTerm, transfer: ask.transfer };
    if (isReal && !isLogSettled) raft.sendAfterPersist.push(message);
    else raft.sendNow.push(message);
  }
}

/**
 * Whether the candidate's log is at least as up to date as this one (Raft paper 5.4.1). A log that lost entries cannot
 * be compared.
 */
function isUpToDate(raft: RaftState, message: MessageOf<'pre-vote-request' | 'vote-request'>): boolean {
  if (raft.lost !== null) return false;
  const { lastIndex, lastTerm } = raft.log;
  return isAtLeast({ index: message.lastIndex, term: message.lastTerm }, { index: lastIndex, term: lastTerm });
}

/**
 * Whether this node heard from a leader within the smallest election timeout. A vote would then only disturb the
 * cluster (thesis 4.2.3).
 */
export function hearsLeader(raft: RaftState): boolean {
  if (raft.isLeader) return true;
  return raft.leader !== null && raft.nowTick - raft.leaderContactTick < raft.options.electionTimeoutTicks;
}

/** While this node hears a leader, it ignores vote requests, unless that leader is handing over its leadership. */
export function ignoreDisturbance(raft: RaftState, message: MessageOf<'pre-vote-request' | 'vote-request'>): boolean {
  return raft.checkQuorum && !message.transfer && hearsLeader(raft);
}

/** Changes neither term nor vote nor election timer, because a pre-vote promises nothing. */
export function onPreVoteRequest(raft: RaftState, message: MessageOf<'pre-vote-request' | 'vote-request'>): void {
  const mayVote = message.term > raft.term || (message.term === raft.term && mayVoteFor(raft, message.from));
  const granted = mayVote && !ignoreDisturbance(raft, message) && isUpToDate(raft, message);
  // A grant carries the requested term. A refusal carries the voter's own term, so that a candidate with an older one
  // catches up.
  const term = granted ? message.term : raft.term;
  raft.reply({ kind: 'pre-vote-response', from: raft.id, to: message.from, term, granted });
  if (granted) return;
  raft.refusedPreVote = { message, atTick: raft.nowTick };
  overtake(raft, message);
}

/** The message has this node's term: `step` adopts higher terms first and answers lower ones itself. */
export function onVoteRequest(raft: RaftState, message: MessageOf<'pre-vote-request' | 'vote-request'>): void {
  const granted = mayVoteFor(raft, message.from) && isUpToDate(raft, message);
  if (granted) {
    raft.vote(message.from);
    raft.resetElectionTimer();
  }
  raft.sendAfterPersist.push({ kind: 'vote-response', from: raft.id, to: message.from, term: raft.term, granted });
  if (!granted) overtake(raft, message);
}

/** One vote per term, first come, first served (Raft paper 5.2). */
function mayVoteFor(raft: RaftState, candidate: NodeId): boolean {
  return raft.votedFor === null || raft.votedFor === candidate;
}

/**
 * Called after a refusal. If the candidate's log is behind this one and no leader is known, this node can win where the
 * candidate cannot. So it campaigns soon instead of waiting for its election timeout.
 */
function overtake(raft: RaftState, message: MessageOf<'pre-vote-request' | 'vote-request'>): void {
  const isIdle = raft.role !== 'leader' && raft.role !== 'candidate';
  if (!isIdle || raft.leader !== null || isUpToDate(raft, message)) return;
  campaignWithin(raft, 1 + Math.floor(raft.options.random() * overtakeTicksMax));
}

export function onPreVoteResponse(raft: RaftState, message: MessageOf<'pre-vote-response' | 'vote-response'>): void {
  if (raft.role !== 'pre-candidate') return;
  if (message.granted && message.term !== raft.term + 1) return;
  raft.votes.set(message.from, message.granted);
  decidePreVote(raft);
}

/** The response has the candidate's current term: `step` drops those of older terms. */
export function onVoteResponse(raft: RaftState, message: MessageOf<'pre-vote-response' | 'vote-response'>): void {
  if (raft.role !== 'candidate') return;
  raft.votes.set(message.from, message.granted);
  decideVote(raft);
}

/**
 * The node's own vote counts only once it is durable. A candidate that crashed and forgot its vote could vote for
 * another one in the same term.
 */
export function countOwnVote(raft: RaftState): void {
  if (raft.role !== 'candidate' || raft.votes.has(raft.id) || !raft.write.isHardStateDurable) return;
  raft.votes.set(raft.id, true);
  decideVote(raft);
}

function decidePreVote(raft: RaftState): boolean {
  const result = voteResult(raft.configuration.voters, raft.votes);
  if (result === 'won') campaign(raft, { transfer: false });
  else if (result === 'lost') becomeFollower(raft, raft.term, null);
  return result !== 'open';
}

/**
 * A candidate becomes leader only once its own vote is durable, even if the other votes are a majority. Otherwise it
 * could crash, campaign in the same term again, lead that term a second time, and write other entries in it.
 *
 * A candidate that does not lead may forget its campaign in a crash. If it campaigns again in that term, it may receive
 * a vote that was granted to its first campaign. That is safe: the log that the vote was granted to held every
 * committed entry. The log still does, because every leader in between held those entries too and did not truncate
 * them.
 */
function decideVote(raft: RaftState): void {
  const result = voteResult(raft.configuration.voters, raft.votes);
  if (result === 'won' && raft.votes.has(raft.id)) becomeLeader(raft);
  else if (result === 'lost') becomeFollower(raft, raft.term, null);
}

/** The link to the leader closed, see the head of this file. */
export function onLeaderLost(raft: RaftState): void {
  const others = raft.configuration.voters.filter((id) => id !== raft.leader);
  raft.leader = null;
  failReads(raft);
  // Another follower may have noticed first, and have asked while this node still seemed to hear the leader.
  const refused = raft.refusedPreVote;
  if (refused !== null && raft.nowTick - refused.atTick <= 1) onPreVoteRequest(raft, refused.message);
  const rank = others.filter((id) => id < raft.id).length;
  if (!mayCampaign(raft)) return;
  if (rank === 0 && !isVoteOnItsWay(raft)) beginCampaign(raft);
  else campaignWithin(raft, 1 + rank * staggerTicks);
}

function campaignWithin(raft: RaftState, ticks: number): void {
  raft.campaignAtTick = Math.min(raft.campaignAtTick, raft.nowTick + ticks);
}

/**
 * Returns to following: because of a newer term, because another node leads this term, or because an election or the
 * quorum was lost.
 */
export function becomeFollower(raft: RaftState, term: Term, leader: NodeId | null): void {
  if (term < raft.term) impossible(`term ${raft.term} would fall to ${term}`);
  if (term > raft.term) raft.advanceTerm(term);
  clearLeadership(raft);
  raft.settleRole();
  raft.leader = leader;
  raft.resetElectionTimer();
}

/** Asks whether a campaign would succeed, without raising the term (thesis 9.6). */
export function becomePreCandidate(raft: RaftState): void {
  clearLeadership(raft);
  raft.role = 'pre-candidate';
  raft.leader = null;
  raft.resetElectionTimer();
}

/** The candidate's own vote counts only once it is on disk, see `countOwnVote`. */
export function becomeCandidate(raft: RaftState): void {
  clearLeadership(raft);
  raft.advanceTerm((raft.term + 1) as Term);
  raft.vote(raft.id);
  raft.role = 'candidate';
  raft.leader = null;
  raft.resetElectionTimer();
}

export function becomeLeader(raft: RaftState): void {
  // A leader sends its messages without waiting for the disk, so its term must already be durable.
  if (!raft.write.isHardStateDurable) impossible(`elected in term ${raft.term}, which is not on disk yet`);
  clearLeadership(raft);
  raft.role = 'leader';
  raft.leader = raft.id;
  raft.heartbeatAtTick = raft.nowTick + raft.options.heartbeatTicks;
  const { voters, learners } = raft.configuration;
  for (const id of [...voters, ...learners]) if (id !== raft.id) raft.progress.set(id, raft.newProgress(id));
  raft.uncommittedBytes = raft.log.bytesBetween(plus(raft.commitIndex, 1), raft.log.lastIndex);
  // Append an empty entry. Only when an entry of its current term is committed does a leader know which earlier entries
  // are committed too (Raft paper 8, 5.4.2).
  raft.termStartIndex = raft.appendOwn('leader-start', new Uint8Array(0)).index;
}

function clearLeadership(raft: RaftState): void {
  failReads(raft);
  raft.votes.clear();
  raft.progress.clear();
  raft.transfer = null;
  raft.leaveByTick = null;
  raft.isReplicationDue = false;
}
