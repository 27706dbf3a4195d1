import { impossible } from './assert.ts';
import { followCommit } from './replication.ts';
import { greater, lesser, plus } from './state/log-index.ts';
import { configurationChanged } from './membership.ts';
import type { MessageOf, LogIndex, NodeId } from './types.ts';
import type { RaftState } from './state/raft-state.ts';
import { endRepair, noteForgottenCommit, remember } from './repair.ts';
import { becomeFollower } from './elections.ts';

/** The follower's side of replication: figure 2 of the Raft paper, "Receiver implementation", and snapshots. */

/** Notes the sender as the leader. Only the leader of a term sends these messages in it (Raft paper 5.2). */
function hearLeader(raft: RaftState, leader: NodeId): void {
  if (raft.isLeader) impossible(`${leader} claims to lead term ${raft.term}, which this node leads`);
  if (raft.leader !== null && raft.leader !== leader)
    impossible(`${leader} claims to lead term ${raft.term}, which ${raft.leader} leads`);
  if (raft.leader === leader) raft.leaderPauses.onMessage(raft.nowTick - raft.leaderContactTick, raft.nowTick);
  if (raft.role === 'follower' || raft.role === 'learner') raft.leader = leader;
  else becomeFollower(raft, raft.term, leader);
  raft.leaderContactTick = raft.nowTick;
  raft.resetElectionTimer();
}

export function onAppendRequest(raft: RaftState, message: MessageOf<'append-request'>): void {
  hearLeader(raft, message.from);
  const { previousIndex, previousTerm, entries } = message;
  // Committed entries are the same on every leader, so they need no comparison, even if they are compacted away.
  const isEqualBefore = previousIndex <= raft.commitIndex || raft.log.termAt(previousIndex) === previousTerm;
  if (!isEqualBefore) {
    refuse(raft, message);
    return;
  }
  appendMissing(raft, message);
  const provedIndex = plus(previousIndex, entries.length);
  followCommit(raft, message.commit, provedIndex);
  endRepair(raft, provedIndex);
  raft.sendAfterPersist.push({
    kind: 'append-response',
    from: raft.id,
    to: message.from,
    term: raft.term,
    success: true,
    index: greater(provedIndex, raft.commitIndex),
    hintIndex: previousIndex,
    hintTerm: previousTerm,
  });
}

/**
 * Keeps the entries that this log already has: a late message may carry only the beginning of what a newer one has
 * brought (Raft paper 5.3).
 */
function appendMissing(raft: RaftState, message: MessageOf<'append-request'>): void {
  const { entries } = message;
  let position = 0;
  for (; position < entries.length; position++) {
    const entry = entries[position];
    if (entry === undefined || entry.index > raft.log.lastIndex) break;
    if (entry.index > raft.commitIndex && raft.log.termAt(entry.index) !== entry.term) {
      truncate(raft, entry.index);
      break;
    }
  }
  let hasConfiguration = false;
  for (; position < entries.length; position++) {
    const entry = entries[position];
    if (entry === undefined) break;
    raft.log.append(entry);
    if (entry.kind === 'configuration') hasConfiguration = true;
  }
  if (hasConfiguration) configurationChanged(raft);
}

function truncate(raft: RaftState, from: LogIndex): void {
  if (from <= raft.commitIndex) impossible(`truncation from ${from}, but ${raft.commitIndex} is committed`);
  raft.log.truncateFrom(from);
  raft.write.truncated(from);
  configurationChanged(raft);
}

/**
 * The hint is the last index at which the logs can agree. It skips all entries of terms that the leader cannot have
 * there.
 */
function refuse(raft: RaftState, message: MessageOf<'append-request'>): void {
  const hintIndex = raft.log.lastAtMostTerm(lesser(message.previousIndex, raft.log.lastIndex), message.previousTerm);
  const hintTerm = raft.log.termAt(hintIndex) ?? impossible(`no term for the hint ${hintIndex}`);
  raft.reply({
    kind: 'append-response',
    from: raft.id,
    to: message.from,
    term: raft.term,
    success: false,
    index: message.previousIndex,
    hintIndex,
    hintTerm,
    ...(raft.lost === null ? {} : { lost: raft.lost }),
  });
}

/** See `repair.ts`. */
export function onReminder(raft: RaftState, message: MessageOf<'reminder'>): void {
  hearLeader(raft, message.from);
  remember(raft, message);
}

/** Sent without waiting for the disk: it shows that this node follows, and says nothing about which entries are durable. */
export function onHeartbeatRequest(raft: RaftState, message: MessageOf<'heartbeat-request'>): void {
  hearLeader(raft, message.from);
  // The leader sends no commit index beyond what this node acknowledged in this term, so the logs are equal up to
  // there, unless this node has lost entries since.
  if (message.commit > raft.log.lastIndex) noteForgottenCommit(raft, message.commit);
  if (raft.lost === null) followCommit(raft, message.commit, message.commit);
  const { readNumber } = message;
  const { lastIndex } = raft.log;
  const answer = { from: raft.id, to: message.from, term: raft.term, readNumber, lastIndex } as const;
  raft.reply({ kind: 'heartbeat-response', ...answer, ...(raft.lost === null ? {} : { lost: true }) });
}

export function onSnapshotRequest(raft: RaftState, message: MessageOf<'snapshot-request'>): void {
  hearLeader(raft, message.from);
  const { mark } = message;
  if (mark.index > raft.commitIndex) {
    if (raft.log.termAt(mark.index) === mark.term) followCommit(raft, mark.index, mark.index);
    else restartFrom(raft, message);
  }
  const index = raft.commitIndex;
  endRepair(raft, index);
  raft.sendAfterPersist.push({ kind: 'snapshot-response', from: raft.id, to: message.from, term: raft.term, index });
}

function restartFrom(raft: RaftState, message: MessageOf<'snapshot-request'>): void {
  const { mark } = message;
  raft.log.resetTo(mark);
  raft.write.replaced(mark);
  raft.commitIndex = mark.index;
  raft.appliedIndex = mark.index;
  raft.restart = mark;
  configurationChanged(raft);
}
