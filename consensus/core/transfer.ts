import { isVoter } from './state/configuration.ts';
import type { RaftState } from './state/raft-state.ts';
import type { MessageOf, NodeId } from './types.ts';
import { campaign, mayCampaign, becomeFollower } from './elections.ts';
import type { Progress } from './state/progress.ts';

/**
 * Leadership transfer (thesis 3.10). The leader refuses proposals, brings the target up to date, and tells it to
 * campaign at once. If the target does not lead within an election timeout, the leader continues as before. A second
 * request replaces the first.
 */
export function beginTransfer(raft: RaftState, to: NodeId): boolean {
  if (!raft.isLeader || to === raft.id || !isVoter(raft.configuration, to)) return false;
  if (raft.transfer?.to === to) return true;
  raft.transfer = { to, abortAtTick: raft.nowTick + raft.options.electionTimeoutTicks };
  const target = raft.progress.get(to);
  if (target !== undefined) continueTransfer(raft, target);
  return true;
}

/**
 * Once the target has the last entry on disk, no log is more up to date than its own, because nothing is appended
 * during a transfer.
 */
export function continueTransfer(raft: RaftState, peer: Progress): void {
  if (raft.transfer?.to === peer.id && peer.matchIndex === raft.log.lastIndex) tellToCampaign(raft, peer);
}

export function abortOverdueTransfer(raft: RaftState): void {
  if (raft.transfer !== null && raft.nowTick >= raft.transfer.abortAtTick) raft.transfer = null;
}

/**
 * A leader whose disk hangs hands over, if the others have committed entries without it: then their disks work, and they
 * can elect a leader without its vote. The hand-over needs nothing from its own disk. If all disks hang, a hand-over
 * would not help, and the leader stays. Called at each tick.
 */
export function leaveHungDisk(raft: RaftState): void {
  if (raft.transfer !== null || raft.commitIndex <= raft.durability.durableIndex || !raft.isDiskHung) return;
  const others = successors(raft).filter((peer) => peer.matchIndex >= raft.commitIndex);
  // The node that did not take over last time is asked again only if there is no other.
  const successor = others.find(({ id }) => id !== raft.askedToSucceed) ?? others[0];
  if (successor === undefined) return;
  raft.askedToSucceed = successor.id;
  beginTransfer(raft, successor.id);
}

/** On a leader: the other voters that it currently hears, the one with the most complete log first. */
function successors(raft: RaftState): readonly Progress[] {
  return raft.configuration.voters
    .map((id) => raft.progress.get(id))
    .filter((peer) => peer !== undefined)
    .filter((peer) => raft.isActive(peer))
    .toSorted((a, b) => b.matchIndex - a.matchIndex);
}

/**
 * A leader that has been removed from the voters leads until its removal is committed, without counting itself (thesis
 * 4.2.2). It then tells the voter with the most complete log to campaign, so that the cluster does not wait for an
 * election timeout. Entries that the leader accepted after its removal could be lost if it left at once. So it refuses
 * new ones and waits until a voter has everything, like a leadership transfer.
 */
export function leaveIfRemoved(raft: RaftState): void {
  if (isVoter(raft.configuration, raft.id) || raft.commitIndex < raft.log.configurationIndex) return;
  raft.leaveByTick ??= raft.nowTick + raft.options.electionTimeoutTicks;
  const [successor] = successors(raft);
  const isComplete = successor !== undefined && successor.matchIndex === raft.log.lastIndex;
  if (!isComplete && raft.nowTick < raft.leaveByTick) return;
  if (successor !== undefined) tellToCampaign(raft, successor);
  becomeFollower(raft, raft.term, null);
}

/**
 * The target's side of a transfer: it campaigns at once, without a pre-vote, and nodes that still hear the leader may
 * vote for it.
 */
export function onTimeoutNow(raft: RaftState, message: MessageOf<'timeout-now'>): void {
  const isLeaders = raft.leader === null || raft.leader === message.from;
  if (isLeaders && !raft.isLeader && mayCampaign(raft)) campaign(raft, { transfer: true });
}

function tellToCampaign(raft: RaftState, peer: Progress): void {
  raft.sendNow.push({ kind: 'timeout-now', from: raft.id, to: peer.id, term: raft.term });
}
