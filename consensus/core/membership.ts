import { isMember, isSingleServerChange, isVoter, membersOf, parseConfiguration } from './state/configuration.ts';
import type { RaftState } from './state/raft-state.ts';
import type { Configuration, Message, ProposalRefusal } from './types.ts';

/**
 * Why this configuration may not be proposed now, or null if it may. Called only on a leader. Membership changes by one
 * voter at a time, and a configuration is in force from its append (thesis 4.1).
 */
export function configurationRefusal(raft: RaftState, data: Uint8Array): ProposalRefusal | null {
  const proposed: Configuration | null = parseConfiguration(data);
  if (proposed === null || !isSingleServerChange(raft.configuration, proposed)) return 'configuration-invalid';
  // With two uncommitted changes, a majority of one configuration need not overlap with a majority of the other.
  const isOnePending = raft.log.configurationIndex > raft.commitIndex;
  // A change from an earlier term may be pending that this leader never received (the bug found in single-server
  // changes in 2015).
  if (isOnePending || !raft.isOwnTermCommitted) return 'configuration-pending';
  return null;
}

/** Must be called after every append, truncation or reset that changed the configuration. */
export function configurationChanged(raft: RaftState): void {
  if (!raft.isLeader) {
    if (raft.role === 'follower' || raft.role === 'learner') raft.settleRole();
    return;
  }
  for (const id of membersOf(raft.configuration)) {
    const peer = raft.progress.get(id);
    // A node that was removed and is added again may have an empty disk, so its earlier acknowledgements no longer
    // count.
    const isNew = peer === undefined || peer.leftAtIndex !== null;
    if (isNew && id !== raft.id) raft.progress.set(id, raft.newProgress(id));
  }
  for (const peer of raft.progress.values()) {
    if (!isMember(raft.configuration, peer.id) && peer.leftAtIndex === null)
      peer.leftAtIndex = raft.log.configurationIndex;
  }
  if (raft.transfer !== null && !isVoter(raft.configuration, raft.transfer.to)) raft.transfer = null;
}

/**
 * A removed server that does not know of its removal would campaign for ever (thesis 4.2.3 only makes that harmless).
 * So the leader goes on replicating to it until it knows that its removal is committed, or stops answering. Its answers
 * do not count towards a quorum.
 */
export function forgetThoseWhoLeft(raft: RaftState): void {
  for (const peer of raft.progress.values()) {
    if (peer.leftAtIndex !== null && (peer.knowsItLeft || !raft.isActive(peer))) raft.progress.delete(peer.id);
  }
}

/**
 * A node that was down when it was removed, or that has restarted since, campaigns with its old configuration. The
 * leader then sends it its removal (again), so that it stops. A node in a later term is left alone: its answer would
 * depose the leader.
 */
export function tellOfRemoval(raft: RaftState, { from, term }: Pick<Message, 'from' | 'term'>): void {
  if (!raft.isLeader || raft.progress.has(from) || isMember(raft.configuration, from)) return;
  // A pre-vote request has the term after that of its sender.
  if (term > raft.term + 1) return;
  const peer = raft.newProgress(from);
  peer.leftAtIndex = raft.log.configurationIndex;
  raft.progress.set(from, peer);
  raft.isReplicationDue = true;
}
