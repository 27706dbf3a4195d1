import { Raft } from '#consensus/core/raft.ts';
import type {
  Entry,
  LogIndex,
  Message,
  NodeId,
  Persist,
  Proposal,
  RaftCore,
  RaftStatus,
  SnapshotMark,
  Term,
} from '#consensus/core/types.ts';
import { type Joining } from '#consensus/driver/bootstrap.ts';
import { initialLog } from '#consensus/driver/initial-log.ts';
import { RaftDriver } from '#consensus/driver/raft-driver.ts';
import { openFileLog } from '#consensus/storage/file-log.ts';
import type { LogStorage, RecoveredLog } from '#consensus/storage/log-storage.ts';
import type { SimulatedDisk } from '#consensus/storage/testing/simulated-disk.ts';
import type { FaultProfile } from './fault-profile.ts';
import type { Witness } from './witness.ts';

export interface SimulatedNodeOptions {
  readonly id: NodeId;
  readonly initialConfiguration: SnapshotMark['configuration'];
  readonly profile: FaultProfile;
  readonly disk: SimulatedDisk;
  readonly witness: Witness;
  readonly random: () => number;
  readonly send: (message: Message) => void;
  readonly onApplied: (entries: readonly Entry[]) => void;
  /** A disk operation failed, so the process ends. */
  readonly onDiskFailure: () => void;
  /** A write has found no space, and waits for `retry`. */
  readonly onDiskFull: (retry: () => void) => void;
}

/** One node of the cluster across restarts: the real core, driver and log on a simulated disk. */
export class SimulatedNode {
  readonly id: NodeId;
  readonly disk: SimulatedDisk;
  readonly witness: Witness;
  readonly #options: SimulatedNodeOptions;
  #driver: RaftDriver | null = null;
  #core: RaftCore | null = null;
  isPaused = false;
  /** The node ends in the middle of its next append. */
  isToCrashInAppend = false;
  /** The node does not restart by itself. */
  isHeldDown = false;
  /** Bits of its durable data are flipped. It may refuse to start for good. */
  isDamaged = false;
  /** Its disk was replaced by an empty one. */
  isWiped = false;
  /** Disk operations finish at this time at the earliest. */
  diskHangsUntilUs = 0;
  /** Its clock stands still until then, while everything else continues. */
  clockStandsUntilUs = 0;
  tornTails = 0;
  /** How it joined the cluster, according to its identity. Null for an initial member. */
  #joined: Joining | null = null;
  #onStopped: (() => void) | null = null;

  constructor(options: SimulatedNodeOptions) {
    this.id = options.id;
    this.disk = options.disk;
    this.witness = options.witness;
    this.#options = options;
  }

  /** The cluster can no longer rely on this node, whether it is running or not. */
  get isLost(): boolean {
    return this.isDamaged || this.isWiped;
  }

  get isUp(): boolean {
    return this.#driver !== null;
  }

  /** Only for a running node. */
  get driver(): RaftDriver {
    if (this.#driver === null) throw new Error(`${this.id} is down`);
    return this.#driver;
  }

  get status(): RaftStatus | null {
    return this.#core?.status() ?? null;
  }

  start(): void {
    const { profile, witness, disk, id, random } = this.#options;
    const opened = openFileLog({
      disk,
      segmentBytesMax: profile.segmentBytesMax,
      onFailure: () => this.#options.onDiskFailure(),
      onFull: (retry) => this.#options.onDiskFull(retry),
    });
    const recovered = this.#initialLog(opened.recovered);
    if (recovered.tornBytes > 0) this.tornTails += 1;
    witness.onStart(recovered);
    const core = new Raft({
      id,
      hardState: recovered.hardState,
      mark: recovered.mark,
      entries: recovered.entries,
      lost: recovered.lost ?? null,
      electionTimeoutTicks: profile.electionTimeoutTicks,
      heartbeatTicks: profile.heartbeatTicks,
      random,
      inflightMessagesMax: profile.inflightMessagesMax,
      inflightBytesMax: 100_000,
      entriesBytesPerMessageMax: profile.entriesBytesPerMessageMax,
      uncommittedBytesMax: 4000,
      preVote: profile.preVote,
      checkQuorum: profile.checkQuorum,
    });
    this.#core = core;
    this.#driver = new RaftDriver({
      core: watchedCore(core, witness),
      storage: watchedStorage(opened.storage, witness, () => this.#onStopped?.()),
      send: (message) => {
        witness.onSend(message);
        this.#options.send(message);
      },
      events: {
        onCommitted: this.#options.onApplied,
        onRestart: () => undefined,
        onStatus: () => undefined,
      },
      tickMs: profile.tickUs / 1000,
    });
    witness.status = core.status();
    witness.before = null;
  }

  /** Replaces its disk by an empty one. */
  wipe(): void {
    this.isWiped = true;
    this.disk.wipe();
  }

  /** A leader admits it, without anything from its earlier disk. */
  join(joining: Joining): void {
    this.isWiped = false;
    this.#joined = joining;
    this.witness.onNewDisk(this.#initialLog(nothingRecovered));
  }

  /** An empty log contains neither the initial members nor the leader that admitted this node. Its identity does. */
  #initialLog(recovered: RecoveredLog): RecoveredLog {
    const { initialConfiguration } = this.#options;
    if (this.#joined !== null)
      return initialLog(recovered, { members: initialConfiguration.voters, joined: this.#joined });
    return recovered.mark.index === 0
      ? { ...recovered, mark: { ...recovered.mark, configuration: initialConfiguration } }
      : recovered;
  }

  /** Ends the process, with or without a power loss. The old driver is not used again. */
  crash(how: 'process' | 'power'): void {
    this.#driver = null;
    this.#core = null;
    this.isPaused = false;
    this.isToCrashInAppend = false;
    this.#onStopped = null;
    if (how === 'power') this.disk.losePower();
    else this.disk.endProcess();
    this.witness.onCrash();
    this.witness.status = null;
  }

  /** Stops the node properly. `stopped` is called when the log is closed, unless the node fails before. */
  stop(stopped: () => void): void {
    this.#onStopped = stopped;
    // The promise settles in a later tick of the event loop, which does not exist in the simulation.
    void this.driver.stop();
  }

  refreshStatus(): void {
    if (this.#core !== null) this.witness.status = this.#core.status();
  }

  /** Whether the log in memory equals the log that its writes describe. */
  isLogAsWritten(): boolean {
    if (this.#core === null) return true;
    const { log } = this.witness;
    const held = this.#core.entries((log.mark.index + 1) as LogIndex, Number.MAX_SAFE_INTEGER);
    return log.equals({ hardState: log.hardState, mark: log.mark, entries: held });
  }
}

const nothingRecovered: RecoveredLog = {
  hardState: { term: 0 as Term, votedFor: null },
  mark: { index: 0 as LogIndex, term: 0 as Term, configuration: { voters: [], learners: [] } },
  entries: [],
  tornBytes: 0,
};

function watchedCore(core: RaftCore, witness: Witness): RaftCore {
  return {
    step: (message) => core.step(message),
    tick: () => core.tick(),
    propose: (proposal: Proposal) => core.propose(proposal),
    readIndex: (request) => {
      witness.onReadAsked(request);
      core.readIndex(request);
    },
    transferLeadership: (to) => core.transferLeadership(to),
    peerClosed: (id) => core.peerClosed(id),
    compact: (upTo) => core.compact(upTo),
    persisted: (sequence) => core.persisted(sequence),
    takeOutbox: () => {
      const outbox = core.takeOutbox();
      witness.onOutbox(outbox);
      return outbox;
    },
    status: () => core.status(),
    entries: (from, count) => core.entries(from, count),
  };
}

function watchedStorage(storage: LogStorage, witness: Witness, onClosed: () => void): LogStorage {
  return {
    persist: (write: Persist, done) =>
      storage.persist(write, () => {
        witness.onDurable(write);
        done();
      }),
    close: (done) =>
      storage.close(() => {
        done();
        onClosed();
      }),
  };
}
