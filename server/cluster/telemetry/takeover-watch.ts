import type { Message } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import type { TakeoverReport } from '../node-service.ts';

interface TakeoverWatchOptions extends Pick<NodeCore, 'clock' | 'raftStatus'> {
  readonly raft: Pick<RaftNode, 'status' | 'entries'>;
}

/** Measures how long writes paused when this node took over: from the last message of the former leader to its own first commit. */
export class TakeoverWatch {
  readonly #options: TakeoverWatchOptions;
  #heard: { readonly from: NodeId; readonly atMs: number } | null = null;
  /** Null unless this node leads, and followed another one before. */
  report: TakeoverReport | null = null;

  constructor(options: TakeoverWatchOptions) {
    this.#options = options;
    options.raftStatus.onChange(({ role, ownTermCommitted }) => {
      if (role !== 'leader') this.report = null;
      else if (ownTermCommitted && this.#heard !== null) {
        const { from, atMs } = this.#heard;
        this.report = { from, pauseMs: options.clock.monotonicMs() - atMs, firstIndex: this.#firstOfTerm() };
        this.#heard = null;
      }
    });
  }

  onMessage({ kind, from, term }: Message): void {
    const { clock, raftStatus } = this.#options;
    const isOfLeader = kind === 'append-request' || kind === 'heartbeat-request';
    if (isOfLeader && term >= raftStatus.now.term) this.#heard = { from, atMs: clock.monotonicMs() };
  }

  #firstOfTerm(): LogIndex {
    const { raft } = this.#options;
    const { commitIndex, firstIndex, term } = raft.status();
    let index = commitIndex;
    while (index > firstIndex && raft.entries((index - 1) as LogIndex, 1)[0]?.term === term) index--;
    return index;
  }
}
