import type { RaftNode } from '#consensus/driver/raft-node.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { DiskState, NodeCore } from '../node-core.ts';
import { successors } from '../raft-status.ts';
import type { Monitor } from '../telemetry/monitor.ts';

interface FullDisksOptions extends Pick<NodeCore, 'self' | 'clock' | 'log' | 'raftStatus'> {
  readonly disks: DiskState;
  readonly raft: Pick<RaftNode, 'status' | 'transferLeadership'>;
  readonly monitor: () => Pick<Monitor, 'isCold' | 'reachableReports' | 'reportOf'>;
}

/** A leader with a full disk looks this often for a successor. Mutations wait during an attempt, so one that fails is not repeated at once. */
const lookMs = 500;
const retryMs = 10_000;

/**
 * What the leader does about full disks. An entry needs space at a majority of the voters, and in the database. Without that, the leader
 * refuses mutations before they are in the log, where their outcome would stay unknown. If only its own disk is full, it hands over.
 */
export class FullDisks {
  readonly #options: FullDisksOptions;
  #cancel: (() => void) | null = null;
  #isStopped = false;

  constructor(options: FullDisksOptions) {
    this.#options = options;
    options.disks.onChange(() => this.#schedule(0));
    options.raftStatus.onChange(() => this.#schedule(lookMs));
  }

  /** Whether this node, as the leader, may append nothing. */
  get refusesWrites(): boolean {
    const { disks, monitor, raftStatus, self } = this.#options;
    if (disks.isDatabaseFull) return true;
    const { voters } = raftStatus.now.configuration;
    if (!voters.some((id) => this.#isFull(id))) return false;
    const reachable = new Set([
      self,
      ...monitor()
        .reachableReports()
        .map(({ id }) => id),
    ]);
    return voters.filter((id) => reachable.has(id) && !this.#isFull(id)).length <= voters.length / 2;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  #isFull(id: NodeId): boolean {
    const { disks, monitor, self } = this.#options;
    return id === self ? disks.isFull : monitor().reportOf(id)?.isDiskFull === true;
  }

  get #leadsOnFullDisk(): boolean {
    return this.#options.raftStatus.now.role === 'leader' && this.#options.disks.isFull;
  }

  #schedule(delayMs: number): void {
    if (this.#cancel !== null || this.#isStopped || !this.#leadsOnFullDisk) return;
    this.#cancel = this.#options.clock.after(delayMs, () => {
      void this.#handOver().then((pauseMs) => {
        this.#cancel = null;
        this.#schedule(pauseMs);
      });
    });
  }

  /** Resolves to the pause before the next look. Never rejects. */
  async #handOver(): Promise<number> {
    const { log, monitor, raft } = this.#options;
    // Another leader would refuse too.
    if (!this.#leadsOnFullDisk || this.refusesWrites) return lookMs;
    const to = successors(raft.status(), (id) => monitor().isCold(id)).find(({ id }) => !this.#isFull(id))?.id;
    if (to === undefined) return lookMs;
    log.warn({ to }, 'handing over: the disk of this node is full');
    try {
      await raft.transferLeadership(to);
      return lookMs;
    } catch (error) {
      log.warn({ to, error: String(error) }, 'the hand-over failed');
      return retryMs;
    }
  }
}

/** Nodes of the release before could not read a code of its own. */
export function diskFull(): GraphError {
  const message = 'the disk is full, so mutations are refused until it has space again; nothing was changed';
  return new GraphError('DATABASE_UNAVAILABLE', message, { reason: 'DISK_FULL' });
}
