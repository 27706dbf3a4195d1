import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { Links } from '#consensus/transport/links.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import { withDeadline } from '../clock.ts';
import { isProbeAnswer, type ProbeAnswer } from '../protocol/monitor-protocol.ts';
import { successors } from '../raft-status.ts';
import type { DatabaseState } from './materializer.ts';

interface DatabaseHandOverOptions extends Pick<NodeCore, 'clock' | 'log' | 'raftStatus'> {
  readonly links: Pick<Links, 'request'>;
  readonly raft: Pick<RaftNode, 'status' | 'transferLeadership'>;
  /** Resolves if the database answers this node, else rejects. Null if no other node could do better, as with SQLite. */
  readonly probe: (() => Promise<void>) | null;
  readonly state: () => DatabaseState;
  readonly materialized: () => LogIndex;
  readonly behindEntries: () => number;
  /** The first index of another node's log, from its report; null if it has not reported, or is unplugged. */
  readonly firstIndexOf: (id: NodeId) => LogIndex | null;
  readonly isCold: (id: NodeId) => boolean;
  /** After this long without progress the database counts as hanging. */
  readonly stuckMs: number;
}

const lookMs = 250;
/** Wait after a round of probes that found no better node, and after a hand-over that failed. */
const retryMs = 10_000;
/**
 * A node that handed over because of its database does not offer to take over from another such leader for this long: it cannot claim to do
 * better. So leadership does not wander between nodes that all see the database hang.
 */
const quietMs = 600_000;

/**
 * A leader whose database hangs still sends heartbeats, so no election would replace it. So it hands leadership over itself, at most once a
 * term: if the database does not answer it, or takes no entries although some wait, and if another voter can reach the database.
 */
export class DatabaseHandOver {
  readonly #options: DatabaseHandOverOptions;
  /** When the database last made progress, or had nothing to do. */
  #progressMs: number;
  #index = 0 as LogIndex;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #transferredMs = Number.NEGATIVE_INFINITY;
  #transferredIn: Term | null = null;
  #asking = false;
  #cancel: (() => void) | null = null;
  #cancelRetry: (() => void) | null = null;
  #answer: Promise<ProbeAnswer> | null = null;

  constructor(options: DatabaseHandOverOptions) {
    this.#options = options;
    this.#progressMs = options.clock.monotonicMs();
    options.raftStatus.onChange((now, before) => {
      if (now.role === before.role && now.term === before.term) return;
      this.#onProgress();
      this.stop();
      if (now.role === 'leader' && options.probe !== null) this.#schedule();
    });
  }

  /** The database holds everything up to `index`. Only a higher index is progress, since every claim reports the index again. */
  onMaterialized(index: LogIndex): void {
    if (index > this.#index) this.#onProgress();
    this.#index = index;
  }

  /** Hands over because the database needs the entry after `index`, and the log of this node begins later. */
  toLongerLog(index: LogIndex): void {
    const { clock, log, raft, state } = this.#options;
    // The other node may be busy or away now. The end of the term cancels the retry.
    this.#cancelRetry = clock.after(retryMs, () => {
      if (state().kind !== 'ready') this.toLongerLog(index);
    });
    const [to] = this.#reachingBackTo(index);
    if (to === undefined) return;
    log.warn({ to, index }, 'handing over: the log of another node reaches back to what the database needs');
    raft.transferLeadership(to).catch((error: unknown) => {
      log.warn({ to, error: String(error) }, 'the hand-over failed');
    });
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#cancelRetry?.();
    this.#cancelRetry = null;
  }

  #onProgress(): void {
    this.#progressMs = this.#options.clock.monotonicMs();
  }

  /** Answers a leader that asks whether the database answers this node. Concurrent requests share one probe. */
  answer(): Promise<ProbeAnswer> {
    this.#answer ??= this.#look().finally(() => {
      this.#answer = null;
    });
    return this.#answer;
  }

  async #look(): Promise<ProbeAnswer> {
    const { clock, probe, stuckMs } = this.#options;
    const nowMs = clock.monotonicMs();
    if (probe === null || nowMs - this.#transferredMs < quietMs) return { answers: false };
    try {
      await withDeadline(probe(), { clock, deadline: nowMs + stuckMs, error: () => new Error('the probe hangs') });
      return { answers: true };
    } catch {
      return { answers: false };
    }
  }

  #schedule(): void {
    this.#cancel = this.#options.clock.after(lookMs, () => {
      this.#schedule();
      if (this.#isStuck() && !this.#asking) void this.#transferLeadership();
    });
  }

  #isStuck(): boolean {
    const { behindEntries, clock, raftStatus, state, stuckMs } = this.#options;
    const { kind } = state();
    const isIdle = kind === 'ready' && behindEntries() === 0;
    // A database that refuses this cluster refuses it on every node.
    if (isIdle || kind === 'refused' || kind === 'foreign' || kind === 'not-leading') this.#onProgress();
    const nowMs = clock.monotonicMs();
    return (
      nowMs - this.#progressMs >= stuckMs && nowMs >= this.#notBeforeMs && this.#transferredIn !== raftStatus.now.term
    );
  }

  /** Never rejects. */
  async #transferLeadership(): Promise<void> {
    const { clock, log, raft, raftStatus } = this.#options;
    const { term } = raftStatus.now;
    this.#asking = true;
    this.#notBeforeMs = clock.monotonicMs() + retryMs;
    try {
      const to = await this.#findBetter();
      if (to === null || raftStatus.now.role !== 'leader' || raftStatus.now.term !== term || !this.#isStillStuck())
        return;
      this.#transferredIn = term;
      this.#transferredMs = clock.monotonicMs();
      log.warn({ to }, 'handing over: the database answers another node, but not this one');
      await raft.transferLeadership(to);
    } catch (error) {
      this.#transferredIn = null;
      log.warn({ error: String(error) }, 'the hand-over because of the database failed');
    } finally {
      this.#asking = false;
    }
  }

  /** The database may have made progress while the probes ran. */
  #isStillStuck(): boolean {
    const { clock, stuckMs } = this.#options;
    return clock.monotonicMs() - this.#progressMs >= stuckMs;
  }

  /** Of the voters whose own probe succeeds, and whose log reaches back to what the database needs, the best successor. */
  async #findBetter(): Promise<NodeId | null> {
    const { links, materialized, stuckMs } = this.#options;
    const candidates = this.#reachingBackTo(materialized());
    const answers = await Promise.all(
      candidates.map((id) =>
        links.request(id, 'monitor', { about: 'probe' }, { timeoutMs: stuckMs + lookMs }).then(
          (payload) => isProbeAnswer(payload) && payload.answers,
          () => false,
        ),
      ),
    );
    return candidates[answers.indexOf(true)] ?? null;
  }

  /** The voters whose logs reach back to the entry after `index`, the best successor first. */
  #reachingBackTo(index: LogIndex): readonly NodeId[] {
    const { firstIndexOf, isCold, raft } = this.#options;
    return successors(raft.status(), isCold)
      .map(({ id }) => id)
      .filter((id) => (firstIndexOf(id) ?? Number.POSITIVE_INFINITY) <= index + 1);
  }
}
