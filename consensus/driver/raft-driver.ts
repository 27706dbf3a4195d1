import { assert } from '../core/assert.ts';
import type {
  Entry,
  LogIndex,
  Message,
  NodeId,
  Outbox,
  Persist,
  Proposal,
  RaftCore,
  RaftStatus,
  Configuration,
} from '../core/types.ts';
import type { LogStorage } from '../storage/log-storage.ts';
import { TransferFailed, type RaftNode, type RaftNodeEvents } from './raft-node.ts';
import { WaitingReads } from './waiting-reads.ts';

interface RaftDriverOptions {
  readonly core: RaftCore;
  readonly storage: LogStorage;
  /** The message may be lost. This function must not throw. */
  readonly send: (message: Message) => void;
  readonly events: RaftNodeEvents;
  readonly tickMs: number;
}

/** A transfer without a known outcome fails after this many ticks, which is several election timeouts. */
const transferTicksMax = 160;

/**
 * Executes what the core decides. Each call to the core leaves an outbox. Outboxes are executed one after the
 * other in the order in which they were created, even if an event handler or the disk calls back in the middle of one.
 */
export class RaftDriver implements RaftNode {
  readonly #core: RaftCore;
  readonly #storage: LogStorage;
  readonly #send: (message: Message) => void;
  readonly #events: RaftNodeEvents;
  readonly #tickMs: number;
  readonly #reads: WaitingReads;
  readonly #transfers = new Set<PendingTransfer>();
  /**
   * Outboxes that are not yet executed. Bounded, because the loop ends only when the list is empty and a cycle adds
   * few.
   */
  readonly #outboxes: Outbox[] = [];
  #isInCycle = false;
  /** Sequence of the last persist given to the log, and of the last durable one. Invariant: durable <= handed. */
  #handedSequence = 0;
  #durableSequence = 0;
  /** Replies that wait for a durable write, in order, with the sequence of that write. Bounded by the appends in flight. */
  #held: { readonly sequence: number; readonly messages: readonly Message[] }[] = [];
  #reported: RaftStatus;
  #nowTick = 0;
  #timer: ReturnType<typeof setInterval> | null = null;
  #stopped = false;

  constructor(options: RaftDriverOptions) {
    this.#core = options.core;
    this.#storage = options.storage;
    this.#send = options.send;
    this.#events = options.events;
    this.#tickMs = options.tickMs;
    this.#reads = new WaitingReads((request) => this.#cycle(() => this.#core.readIndex(request)));
    this.#reported = options.core.status();
  }

  /** Starts the timer that calls `tick`. */
  start(): void {
    assert(this.#timer === null && !this.#stopped, 'a driver can be started only once');
    this.#timer = setInterval(() => this.tick(), this.#tickMs);
  }

  /** Advances time by one unit. */
  tick(): void {
    if (this.#stopped) return;
    this.#nowTick += 1;
    this.#cycle(() => this.#core.tick());
    this.#reads.tick(this.#nowTick);
    for (const { deadlineTick, end } of this.#transfers)
      if (this.#nowTick >= deadlineTick) end('no new leader is known');
  }

  /** Handles a message from another node. Payloads from a link go through `checkMessage` first. */
  deliver(message: Message): void {
    if (!this.#stopped) this.#cycle(() => this.#core.step(message));
  }

  peerClosed(id: NodeId): void {
    if (!this.#stopped) this.#cycle(() => this.#core.peerClosed(id));
  }

  status(): RaftStatus {
    return this.#core.status();
  }

  propose(proposal: Proposal): ReturnType<RaftCore['propose']> {
    if (this.#stopped) return { refused: 'not-leader' };
    return this.#cycle(() => this.#core.propose(proposal));
  }

  readIndex(options: { readonly timeoutMs: number }): Promise<LogIndex> {
    const timeoutTicks = this.#stopped ? 0 : Math.ceil(options.timeoutMs / this.#tickMs);
    const answer = this.#reads.add({ nowTick: this.#nowTick, timeoutTicks });
    if (this.#stopped) this.#reads.stop();
    return answer;
  }

  transferLeadership(to: NodeId): Promise<void> {
    if (this.#stopped) return Promise.reject(new TransferFailed('the node is stopping'));
    return new Promise((resolve, reject) => {
      // This comes before the status of the cycle is checked, so that a second transfer fails the first one there.
      if (!this.#core.transferLeadership(to))
        return reject(new TransferFailed(`this node does not lead, or ${to} is not another voter`));
      const end = (failure: string | null): void => {
        this.#transfers.delete(transfer);
        if (failure === null) resolve();
        else reject(new TransferFailed(failure));
      };
      const transfer: PendingTransfer = { to, deadlineTick: this.#nowTick + transferTicksMax, end };
      this.#transfers.add(transfer);
      this.#cycle(() => undefined);
    });
  }

  compact(upTo: LogIndex): void {
    if (!this.#stopped) this.#cycle(() => this.#core.compact(upTo));
  }

  entries(from: LogIndex, count: number): readonly Entry[] {
    return this.#core.entries(from, count);
  }

  /** Writes that were given to the log still finish. Nothing more is sent or reported. */
  stop(): Promise<void> {
    if (this.#stopped) return Promise.resolve();
    this.#stopped = true;
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#held = [];
    this.#reads.stop();
    for (const { end } of this.#transfers) end('the node is stopping');
    return new Promise((resolve) => this.#storage.close(resolve));
  }

  /** Makes one call to the core and executes the outbox, unless an outer call of this method will do that. */
  #cycle<Result>(step: () => Result): Result {
    const result = step();
    this.#outboxes.push(this.#core.takeOutbox());
    if (this.#isInCycle) return result;
    this.#isInCycle = true;
    try {
      for (
        let outbox = this.#outboxes.shift();
        outbox !== undefined && !this.#stopped;
        outbox = this.#outboxes.shift()
      ) {
        this.#execute(outbox);
        if (this.#outboxes.length === 0) this.#reportStatus();
      }
    } finally {
      this.#isInCycle = false;
    }
    return result;
  }

  #execute(outbox: Outbox): void {
    if (outbox.persist !== null) this.#persist(outbox.persist);
    for (const message of outbox.sendNow) this.#send(message);
    if (outbox.sendAfterPersist.length > 0) this.#sendWhenDurable(outbox.sendAfterPersist);
    if (outbox.restart !== null) this.#events.onRestart(outbox.restart);
    if (outbox.apply.length > 0) this.#events.onCommitted(outbox.apply);
    for (const ready of outbox.readsReady) this.#reads.answer(ready, this.#nowTick);
  }

  #persist(write: Persist): void {
    assert(write.sequence > this.#handedSequence, 'the sequence numbers of persists must increase');
    this.#handedSequence = write.sequence;
    this.#storage.persist(write, () => this.#onDurable(write.sequence));
  }

  #onDurable(sequence: number): void {
    if (this.#stopped) return;
    assert(sequence > this.#durableSequence, 'the log must acknowledge persists in order');
    this.#durableSequence = sequence;
    while (this.#held[0] !== undefined && this.#held[0].sequence <= sequence) {
      for (const message of this.#held.shift()?.messages ?? []) this.#send(message);
    }
    this.#cycle(() => this.#core.persisted(sequence));
  }

  /** Waits for writes of earlier cycles too, because the reply may depend on one that is still under way. */
  #sendWhenDurable(messages: readonly Message[]): void {
    if (this.#durableSequence === this.#handedSequence) for (const message of messages) this.#send(message);
    else this.#held.push({ sequence: this.#handedSequence, messages });
  }

  #reportStatus(): void {
    const status = this.#core.status();
    if (isSameStatus(status, this.#reported)) return;
    this.#reported = status;
    for (const { to, end } of this.#transfers) {
      const outcome = outcomeOfTransfer(status, to);
      if (outcome !== undefined) end(outcome);
    }
    this.#events.onStatus(status);
  }
}

/** A leadership transfer in progress, on the node that gives up leadership. */
interface PendingTransfer {
  readonly to: NodeId;
  readonly deadlineTick: number;
  /** `failure`: why the other node does not lead; null: it does. */
  readonly end: (failure: string | null) => void;
}

/** Why the transfer has failed. Null if the other node leads, and undefined while the transfer is in progress. */
function outcomeOfTransfer({ leader, role, transferringTo }: RaftStatus, to: NodeId): string | null | undefined {
  if (leader === to) return null;
  // The core gives up after an election timeout, or at once if another transfer replaces this one.
  if (role === 'leader') return transferringTo === to ? undefined : `${to} did not take over in time`;
  return leader === null ? undefined : `${leader} leads instead of ${to}`;
}

/**
 * Whether two statuses are equal in everything that `onStatus` reports. Called after every cycle, so it compares and
 * does not copy.
 */
function isSameStatus(a: RaftStatus, b: RaftStatus): boolean {
  return (
    a.commitIndex === b.commitIndex &&
    a.role === b.role &&
    a.term === b.term &&
    a.leader === b.leader &&
    a.votedFor === b.votedFor &&
    a.ownTermCommitted === b.ownTermCommitted &&
    a.hasQuorum === b.hasQuorum &&
    a.transferringTo === b.transferringTo &&
    a.firstIndex === b.firstIndex &&
    a.lost === b.lost &&
    isSameConfiguration(a.configuration, b.configuration)
  );
}

function isSameConfiguration(a: Configuration, b: Configuration): boolean {
  if (a === b) return true;
  return isSameList(a.voters, b.voters) && isSameList(a.learners, b.learners) && a.addresses === b.addresses;
}

function isSameList(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a === b || (a.length === b.length && a.every((id, at) => id === b[at]));
}
