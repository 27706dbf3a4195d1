import { greater, isAtLeast } from './state/log-index.ts';
import type { MessageOf, LogIndex, EntryId } from './types.ts';
import type { RaftState } from './state/raft-state.ts';

/**
 * Repairs a log that has lost entries which it had acknowledged: its disk damaged them, or its folder was restored from
 * an older copy (Protocol-Aware Recovery, FAST '18). The cluster relies on such entries, so the node neither votes nor
 * campaigns until it has them again. Its term and vote are known, so it can still follow, acknowledge new entries and
 * be counted.
 *
 * The repair ends when the log equals a leader's log up to some entry, and that entry is at least as up to date as the
 * end of the lost log, by the same comparison as for votes (Raft paper 5.4.1). If the terms are equal, one leader wrote
 * both entries, so the log contains the lost one (log matching). If the term is later, the leader of that term had
 * every entry that was ever committed with this node's help: in the majority that elected it, each node held the entry
 * or did not vote.
 *
 * A leader may still count an old acknowledgement of this node, and so commit an entry that is on fewer disks than a
 * majority. The entry cannot be overwritten: without this node's vote, every possible majority contains a node that
 * holds it.
 */

/**
 * Records that the log once ended at least at this entry and no longer does. This must be durable before any other
 * message leaves.
 */
export function noteLoss(raft: RaftState, lost: EntryId): void {
  if (raft.lost !== null && isAtLeast(raft.lost, lost)) return;
  raft.lost = lost;
  raft.write.repairChanged();
}

/**
 * Ends the repair if enough of the log is known to be right: up to `provedIndex` by comparison with the leader, or up
 * to the commit index.
 */
export function endRepair(raft: RaftState, provedIndex: LogIndex): void {
  if (raft.lost === null) return;
  const index = greater(provedIndex, raft.commitIndex);
  const term = raft.log.termAt(index);
  if (term === null || !isAtLeast({ index, term }, raft.lost)) return;
  raft.lost = null;
  raft.write.repairChanged();
}

/**
 * The leader has an acknowledgement from this node for an entry that the node now refuses. A late refusal can cause a
 * needless reminder, so the node checks whether it holds the entry.
 */
export function remember(raft: RaftState, { index, entryTerm }: MessageOf<'reminder'>): void {
  if (index <= raft.commitIndex || raft.log.termAt(index) === entryTerm) return;
  // Use the leader's current term: the repair then lasts until everything acknowledged to earlier leaders is back as
  // well.
  noteLoss(raft, { index, term: raft.term });
}

/** The heartbeat's commit index covers entries that this node acknowledged in this term, but its log ends before that. */
export function noteForgottenCommit(raft: RaftState, commit: LogIndex): void {
  noteLoss(raft, { index: commit, term: raft.term });
}
