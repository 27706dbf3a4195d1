import type { MessageOf, LogIndex } from './types.ts';
import type { RaftState, AskedRead } from './state/raft-state.ts';
import { lesser } from './state/log-index.ts';

/**
 * Linearizable reads without a log entry (thesis 6.4). The leader notes its commit index, gives the read a number, and
 * sends a heartbeat that carries the number. Once a majority has answered, no other leader can have been elected before
 * the read arrived, and the leader answers the read.
 *
 * One round is under way at a time. Reads that arrive during it share the next, so a read waits for at most two.
 */
const readsWaitingMax = 16_384;

/** Starts a read for a caller on this node. */
export function askReadIndex(raft: RaftState, request: number): void {
  const { reads, leader } = raft;
  const read: AskedRead = { from: raft.id, request };
  if (raft.isLeader) {
    acceptRead(raft, read);
    return;
  }
  if (leader === null || reads.waitingCount >= readsWaitingMax) {
    answer(raft, read, null);
    return;
  }
  const number = ++reads.forwardNumber;
  reads.forwarded.set(number, { request, expiresAtTick: raft.nowTick + raft.options.electionTimeoutTicks });
  raft.sendNow.push({ kind: 'read-index-request', from: raft.id, to: leader, term: raft.term, request: number });
}

export function onReadIndexRequest(raft: RaftState, message: MessageOf<'read-index-request'>): void {
  const read: AskedRead = { from: message.from, request: message.request };
  if (raft.isLeader) acceptRead(raft, read);
  else answer(raft, read, null);
}

export function onReadIndexResponse(raft: RaftState, message: MessageOf<'read-index-response'>): void {
  const { reads } = raft;
  const forwarded = reads.forwarded.get(message.request);
  if (forwarded === undefined) return;
  reads.forwarded.delete(message.request);
  reads.ready.push({ request: forwarded.request, index: message.index });
}

function acceptRead(raft: RaftState, read: AskedRead): void {
  if (raft.reads.waitingCount >= readsWaitingMax) answer(raft, read, null);
  else if (!raft.isOwnTermCommitted) raft.reads.early.push(read);
  else numberRead(raft, read);
}

/**
 * Called once the leader has committed an entry of its term. Before that it does not know what earlier leaders have
 * committed (Raft paper 8).
 */
function numberRead(raft: RaftState, read: AskedRead): void {
  raft.reads.numbered.push({ ...read, number: raft.reads.newestNumber + 1, index: raft.commitIndex });
}

/** The leader has committed its first entry of this term. */
export function numberEarlyReads(raft: RaftState): void {
  for (const read of raft.reads.early) numberRead(raft, read);
  raft.reads.early = [];
}

/** Called at the end of a cycle, so that all reads of the cycle share one round. */
export function startReadRound(raft: RaftState): void {
  const { reads } = raft;
  if (!reads.wantsRound || reads.confirmedNumber < reads.newestNumber) return;
  reads.newestNumber++;
  broadcastHeartbeat(raft);
  confirmReads(raft);
}

/**
 * Answers reads for which a majority has answered a later heartbeat. Confirmations are counted like acknowledged
 * entries.
 */
export function confirmReads(raft: RaftState): void {
  const { reads } = raft;
  const confirmed = raft.quorumReached(reads.newestNumber, (peer) => peer.readConfirmed);
  if (confirmed <= reads.confirmedNumber) return;
  reads.confirmedNumber = confirmed;
  const waiting = reads.numbered.findIndex((read) => read.number > confirmed);
  const answered = reads.numbered.splice(0, waiting === -1 ? reads.numbered.length : waiting);
  for (const read of answered) answer(raft, read, read.index);
}

/** Fails forwarded reads whose request or answer may have been lost. */
export function expireReads(raft: RaftState): void {
  const { reads } = raft;
  for (const [number, forwarded] of reads.forwarded) {
    if (forwarded.expiresAtTick > raft.nowTick) break;
    reads.forwarded.delete(number);
    reads.ready.push({ request: forwarded.request, index: null });
  }
}

/** Leadership changed, so the waiting reads can no longer be confirmed. */
export function failReads(raft: RaftState): void {
  const { reads } = raft;
  if (reads.waitingCount > 0) {
    for (const read of [...reads.early, ...reads.numbered]) answer(raft, read, null);
    for (const { request } of reads.forwarded.values()) reads.ready.push({ request, index: null });
    reads.early = [];
    reads.numbered = [];
    reads.forwarded.clear();
  }
  reads.newestNumber = 0;
  reads.confirmedNumber = 0;
}

function answer(raft: RaftState, read: AskedRead, index: LogIndex | null): void {
  const { from, request } = read;
  if (from === raft.id) raft.reads.ready.push({ request, index });
  else raft.reply({ kind: 'read-index-response', from: raft.id, to: from, term: raft.term, request, index });
}

/** Keeps followers from campaigning. Carries the commit index and the number of the newest read. */
export function broadcastHeartbeat(raft: RaftState): void {
  raft.heartbeatAtTick = raft.nowTick + raft.options.heartbeatTicks;
  for (const peer of raft.progress.values()) {
    // Never beyond what this peer is known to hold, because a heartbeat does not compare logs.
    const commit = lesser(raft.commitIndex, peer.matchIndex);
    const readNumber = raft.reads.newestNumber;
    raft.sendNow.push({ kind: 'heartbeat-request', from: raft.id, to: peer.id, term: raft.term, commit, readNumber });
  }
}
