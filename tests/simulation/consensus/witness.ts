import type { RecoveredLog } from '#consensus/storage/log-storage.ts';
import type {
  Entry,
  LogIndex,
  Message,
  NodeId,
  Outbox,
  Persist,
  RaftStatus,
  ReadReady,
  SnapshotMark,
} from '#consensus/core/types.ts';
import { ShadowLog } from './shadow-log.ts';

/** The effects of one event on one node. */
export interface Cycle {
  readonly writes: readonly Persist[];
  /** The writes that the log acknowledged. */
  readonly durable: readonly Persist[];
  readonly sent: readonly Message[];
  readonly applied: readonly Entry[];
  readonly restarts: readonly SnapshotMark[];
  readonly readsAsked: readonly number[];
  readonly readsReady: readonly ReadReady[];
  /** Set when the node started: the contents of its log. */
  readonly recovered: RecoveredLog | null;
  readonly hasCrashed: boolean;
}

type Growing<Type> = { -readonly [Key in keyof Type]: Type[Key] extends readonly (infer Item)[] ? Item[] : Type[Key] };

/** Everything that can be observed about one node from outside, across restarts. Checkers read only this. */
export class Witness {
  readonly id: NodeId;
  /** Increases with each start of the node. */
  life = 0;
  /**
   * Increases when the node is admitted with an empty disk. Its earlier promises are no longer binding, and the cluster
   * must not rely on them.
   */
  disks = 1;
  /** Null while the node is down. */
  status: RaftStatus | null = null;
  /** The status after the previous event. Null if the node was down then. */
  before: RaftStatus | null = null;
  /** The log in the node's memory. */
  log: ShadowLog;
  /** The part of the log that the disk has acknowledged, and the remaining writes in order. */
  durable: ShadowLog;
  readonly unacknowledged: Persist[] = [];
  /** Whether the log on its disk lacks entries that it lost. */
  isUnderRepair = false;
  appliedIndex: LogIndex;
  readsAnswered = 0;
  readonly cycle: Growing<Cycle> = emptyCycle();
  #isTouched = false;
  #hasActed = false;

  constructor(id: NodeId, empty: RecoveredLog) {
    this.id = id;
    this.log = new ShadowLog(empty);
    this.durable = new ShadowLog(empty);
    this.appliedIndex = empty.mark.index;
  }

  /** Whether the node did anything since the last `endCycle`. */
  get isTouched(): boolean {
    return this.#isTouched;
  }

  /**
   * Whether a checker could find anything new: an action of the node, or a change of a status field that checkers read.
   * Other events, such as most ticks, leave everything as it was already checked.
   */
  get hasNews(): boolean {
    if (this.#hasActed) return true;
    const { status, before } = this;
    if (status === null || before === null) return status !== before;
    return (
      status.term !== before.term ||
      status.role !== before.role ||
      status.commitIndex !== before.commitIndex ||
      status.configuration !== before.configuration
    );
  }

  onNewDisk(empty: RecoveredLog): void {
    this.disks += 1;
    this.unacknowledged.length = 0;
    this.durable = new ShadowLog(empty);
  }

  onStart(recovered: RecoveredLog): void {
    this.#act();
    this.life += 1;
    this.cycle.recovered = recovered;
    this.isUnderRepair = recovered.lost !== undefined;
    this.log = new ShadowLog(recovered);
    this.appliedIndex = recovered.mark.index;
  }

  onOutbox(outbox: Outbox): void {
    this.#isTouched = true;
    if (outbox.persist === null && outbox.restart === null && outbox.apply.length + outbox.readsReady.length === 0)
      return;
    this.#act();
    if (outbox.persist !== null) {
      this.cycle.writes.push(outbox.persist);
      this.unacknowledged.push(outbox.persist);
      this.log.apply(outbox.persist);
    }
    if (outbox.restart !== null) this.cycle.restarts.push(outbox.restart);
    for (const entry of outbox.apply) this.cycle.applied.push(entry);
    for (const ready of outbox.readsReady) this.cycle.readsReady.push(ready);
  }

  onSend(message: Message): void {
    this.#act();
    this.cycle.sent.push(message);
  }

  onReadAsked(request: number): void {
    this.#act();
    this.cycle.readsAsked.push(request);
  }

  onDurable(write: Persist): void {
    this.#act();
    const expected = this.unacknowledged.shift();
    if (expected !== write) throw new Error(`${this.id}: write ${write.sequence} was acknowledged out of order`);
    this.cycle.durable.push(write);
    this.durable.apply(write);
  }

  onCrash(): void {
    this.#act();
    this.cycle.hasCrashed = true;
  }

  /** Called after the checkers have checked the cycle. */
  endCycle(): void {
    this.before = this.status;
    if (this.status !== null)
      this.isUnderRepair = this.status.lost !== undefined || (this.isUnderRepair && this.unacknowledged.length > 0);
    this.#isTouched = false;
    if (!this.#hasActed) return;
    this.#hasActed = false;
    const { cycle } = this;
    for (const ready of cycle.readsReady) if (ready.index !== null) this.readsAnswered += 1;
    const last = cycle.applied.at(-1);
    const restarted = cycle.restarts.at(-1);
    this.appliedIndex = last?.index ?? restarted?.index ?? this.appliedIndex;
    if (cycle.recovered !== null) {
      this.unacknowledged.length = 0;
      this.durable = new ShadowLog(cycle.recovered);
    }
    empty(cycle);
  }

  #act(): void {
    this.#isTouched = true;
    this.#hasActed = true;
  }
}

function emptyCycle(): Growing<Cycle> {
  return {
    writes: [],
    durable: [],
    sent: [],
    applied: [],
    restarts: [],
    readsAsked: [],
    readsReady: [],
    recovered: null,
    hasCrashed: false,
  };
}

/** The lists are reused, because the checks are over when the cycle ends, and most cycles fill only one or two of them. */
function empty(cycle: Growing<Cycle>): void {
  if (cycle.writes.length > 0) cycle.writes.length = 0;
  if (cycle.durable.length > 0) cycle.durable.length = 0;
  if (cycle.sent.length > 0) cycle.sent.length = 0;
  if (cycle.applied.length > 0) cycle.applied.length = 0;
  if (cycle.restarts.length > 0) cycle.restarts.length = 0;
  if (cycle.readsAsked.length > 0) cycle.readsAsked.length = 0;
  if (cycle.readsReady.length > 0) cycle.readsReady.length = 0;
  cycle.recovered = null;
  cycle.hasCrashed = false;
}
