import { impossible } from './assert.ts';
import { broadcastHeartbeat, confirmReads, numberEarlyReads } from './reads.ts';
import { entryBytes } from './state/raft-log.ts';
import { lesser, plus, isAtLeast } from './state/log-index.ts';
import { forgetThoseWhoLeft } from './membership.ts';
import { abortOverdueTransfer, continueTransfer, leaveHungDisk } from './transfer.ts';
import type { MessageOf, LogIndex, EntryId, Term } from './types.ts';
import type { Progress } from './state/progress.ts';
import type { RaftState } from './state/raft-state.ts';
import { becomeFollower } from './elections.ts';

/**
 * The leader's side of replication (Raft paper 5.3). Appends are pipelined (thesis 10.2.1) and sent while the leader's
 * own disk writes.
 */

export function tickLeader(raft: RaftState): void {
  if (raft.checkQuorum && !raft.hearsQuorum()) {
    // The others may have elected another leader, so clients of this node should look for it (thesis 6.2).
    becomeFollower(raft, raft.term, null);
    return;
  }
  abortOverdueTransfer(raft);
  leaveHungDisk(raft);
  forgetThoseWhoLeft(raft);
  if (raft.nowTick < raft.heartbeatAtTick) return;
  if (raft.reads.wantsRound) raft.reads.newestNumber++;
  broadcastHeartbeat(raft);
}

/**
 * Called at the end of a cycle, so that all entries of the cycle share a message. Sends each peer what it lacks, as far
 * as its window allows.
 */
export function replicate(raft: RaftState): void {
  if (!raft.isReplicationDue) return;
  raft.isReplicationDue = false;
  for (const peer of raft.progress.values()) sendWhatFits(raft, peer);
}

function sendWhatFits(raft: RaftState, peer: Progress): void {
  if (peer.state !== 'replicate') {
    if (!peer.isWaiting) sendAppend(raft, peer);
    return;
  }
  const hadEntries = peer.nextIndex <= raft.log.lastIndex;
  while (peer.state === 'replicate' && peer.nextIndex <= raft.log.lastIndex && !peer.inFlight.isFull)
    sendAppend(raft, peer);
  // Announce a new commit index at once instead of with the next heartbeat.
  if (!hadEntries && peer.state === 'replicate' && peer.commitSent < raft.commitIndex)
    sendAppend(raft, peer, { isEmpty: true });
}

/**
 * Sends one append with as many entries as fit, or the snapshot if the entries that the peer needs are compacted away.
 * `isEmpty`: only announces the commit index, or asks whether earlier appends have arrived.
 */
function sendAppend(raft: RaftState, peer: Progress, { isEmpty } = { isEmpty: false }): void {
  const previousIndex = plus(peer.nextIndex, -1);
  const previousTerm = raft.log.termAt(previousIndex);
  if (previousTerm === null) {
    sendSnapshot(raft, peer);
    return;
  }
  if (peer.state === 'snapshot') impossible(`append to ${peer.id}, which waits for a snapshot`);
  const lastIndex = isEmpty ? previousIndex : lastThatFits(raft, peer.nextIndex);
  const entries = lastIndex < peer.nextIndex ? [] : raft.log.between(peer.nextIndex, lastIndex);
  const { commitIndex: commit, id: from, term } = raft;
  raft.sendNow.push({ kind: 'append-request', from, to: peer.id, term, previousIndex, previousTerm, entries, commit });
  peer.commitSent = commit;
  // An announcement does not count towards the window.
  if (!isEmpty) peer.sent(lastIndex, raft.log.bytesBetween(peer.nextIndex, lastIndex));
}

function sendSnapshot(raft: RaftState, peer: Progress): void {
  if (peer.state !== 'snapshot') peer.needSnapshot();
  raft.sendNow.push({ kind: 'snapshot-request', from: raft.id, to: peer.id, term: raft.term, mark: raft.log.mark });
  peer.isWaiting = true;
}

function lastThatFits(raft: RaftState, from: LogIndex): LogIndex {
  let bytes = 0;
  let index = from;
  for (; index <= raft.log.lastIndex; index = plus(index, 1)) {
    const entry = raft.log.at(index) ?? impossible(`entry ${index} to send is not held`);
    bytes += entryBytes(entry);
    if (index > from && bytes > raft.options.entriesBytesPerMessageMax) break;
  }
  return plus(index, -1);
}

/** Any response in the leader's own term shows that the peer follows it. */
export function onPeerResponse(
  raft: RaftState,
  peer: Progress,
  message: MessageOf<'append-response'> | MessageOf<'heartbeat-response'> | MessageOf<'snapshot-response'>,
): void {
  peer.lastContactTick = raft.nowTick;
  raft.isReplicationDue = true;
  if (message.kind === 'append-response') onAppendResponse(raft, peer, message);
  else if (message.kind === 'heartbeat-response') onHeartbeatResponse(raft, peer, message);
  else onAcknowledged(raft, peer, message.index);
  continueTransfer(raft, peer);
}

function onAppendResponse(raft: RaftState, peer: Progress, message: MessageOf<'append-response'>): void {
  if (message.success) {
    onAcknowledged(raft, peer, message.index);
    return;
  }
  const mayAgreeAt = raft.log.lastAtMostTerm(lesser(message.hintIndex, raft.log.lastIndex), message.hintTerm);
  if (message.index > peer.matchIndex) peer.refuse(message.index, mayAgreeAt);
  else if (message.lost !== undefined && covers(raft, peer, message.lost)) peer.forget(mayAgreeAt);
  else sendReminder(raft, peer);
}

/**
 * Whether a node that repairs its log up to `lost` will then hold everything that it acknowledged to this leader, see
 * `repair.ts`.
 */
function covers(raft: RaftState, peer: Progress, lost: EntryId): boolean {
  return isAtLeast(lost, { index: peer.matchIndex, term: termOfMatch(raft, peer) });
}

/**
 * The peer refuses an entry that it acknowledged. Either the refusal is late, or the peer's log was replaced by an
 * older copy and it does not know.
 */
function sendReminder(raft: RaftState, peer: Progress): void {
  const { id: from, term } = raft;
  const entryTerm = termOfMatch(raft, peer);
  raft.sendNow.push({ kind: 'reminder', from, to: peer.id, term, index: peer.matchIndex, entryTerm });
}

/** For a compacted entry only an upper bound of its term is known. */
function termOfMatch({ log }: RaftState, { matchIndex }: Progress): Term {
  return log.termAt(matchIndex) ?? log.mark.term;
}

/** The peer's disk holds the leader's log up to `index`. */
function onAcknowledged(raft: RaftState, peer: Progress, index: LogIndex): void {
  if (index > raft.log.lastIndex) impossible(`${peer.id} holds ${index}, beyond the leader's log`);
  peer.acknowledge(index);
  commitByCounting(raft);
}

/**
 * The peer is alive. In probe and snapshot state the leader may send again; in replicate state it asks about appends
 * that went unanswered since the previous heartbeat.
 */
function onHeartbeatResponse(raft: RaftState, peer: Progress, message: MessageOf<'heartbeat-response'>): void {
  peer.readConfirmed = Math.max(peer.readConfirmed, message.readNumber);
  confirmReads(raft);
  if (peer.state !== 'replicate') {
    peer.isWaiting = false;
  } else if (message.lost === true || message.lastIndex < peer.matchIndex) {
    // The peer lacks entries that it acknowledged. An append makes it report that, even if the leader has nothing new
    // to send.
    sendAppend(raft, peer, { isEmpty: true });
  } else if (!peer.inFlight.isEmpty) {
    if (peer.isStalled) sendAppend(raft, peer, { isEmpty: true });
    peer.isStalled = true;
  }
}

/**
 * Commits every entry that a majority of the voters has on disk, if the last of them is of the leader's current term.
 * Earlier entries are committed with it. Entries of older terms are never committed by counting replicas, because they
 * may still be overwritten (Raft paper 5.4.2, figure 8).
 */
export function commitByCounting(raft: RaftState): void {
  // The leader's own disk counts like any other: only up to the last write that it has acknowledged.
  const replicated = raft.quorumReached(raft.durability.durableIndex, (peer) => peer.matchIndex) as LogIndex;
  if (replicated > raft.commitIndex && raft.log.termAt(replicated) === raft.term) {
    const wasOwnTermCommitted = raft.isOwnTermCommitted;
    raft.uncommittedBytes -= raft.log.bytesBetween(plus(raft.commitIndex, 1), replicated);
    raft.commitIndex = replicated;
    raft.isReplicationDue = true;
    if (!wasOwnTermCommitted) numberEarlyReads(raft);
  }
}

/**
 * Advances a follower's commit index to what the leader sent, but not beyond `provedIndex`, up to which the two logs
 * are known to be equal.
 */
export function followCommit(raft: RaftState, leaderCommit: LogIndex, provedIndex: LogIndex): void {
  const commit = lesser(leaderCommit, provedIndex);
  if (commit > raft.log.lastIndex)
    impossible(`commit ${commit} beyond the last entry ${raft.log.lastIndex}: this log has lost entries`);
  if (commit > raft.commitIndex) raft.commitIndex = commit;
}
