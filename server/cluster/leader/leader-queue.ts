/**
 * Turns commands into log entries. First the values that a command will read are loaded, for many commands at once. Then the commands that
 * are ready are evaluated as a batch and appended. Nothing waits between the first look-up of a batch and its append, so the log before the
 * entry is exactly the state on which the entry was evaluated: what is applied here, and on top of it the effects of the entries in flight.
 *
 * An error before the append fails its command and never the node, because nothing has changed yet. If it ended the node, the retry of the
 * client would end the next leader. Only a broken invariant of the log or the cache ends a node.
 */
import { randomUUID } from 'node:crypto';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { RaftStatus } from '#consensus/core/types.ts';
import { DeadlineTimer } from '#consensus/collections/deadline-timer.ts';
import { hasFairShareLeft } from '#server/scheduling/fair-queue.ts';
import { BriefMap } from '#consensus/collections/brief-map.ts';
import { ClientTally, withServedLast } from '#server/scheduling/fair-queue.ts';
import { senderOf, type CommandRequest } from '#server/graph/evaluation/command.ts';
import type { LeaderState } from '#server/graph/deletion/check-progress.ts';
import { GraphError, assert, type ErrorCode } from '#server/graph/errors.ts';
import type { LogIndex, Term } from '#server/graph/identifiers.ts';
import type { Effect, KeyedEntry, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { validateCommand } from '#server/graph/evaluation/validate.ts';
import type { NodeCore } from '../node-core.ts';
import type { CommandAnswer } from '../protocol/forward-protocol.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';
import type { Leadership } from '../raft-status.ts';
import type { BackgroundWork } from './background-work.ts';
import { EntriesInFlight, type EntryInFlight } from './entries-in-flight.ts';
import { diskFull, type FullDisks } from './full-disks.ts';
import type { EntryHead } from './log-clock.ts';
import type { LogRetention } from './log-retention.ts';
import type { StoreReads } from './store-reads.ts';
import { BacklogShares } from './backlog-shares.ts';
import { Batch } from './batch.ts';
import { PendingCommand, copiesMax, CommandPreparation, type CommandPreparationOptions } from './pending-command.ts';
import { leaderState } from './deletion-checks.ts';
import type { LargeDeletions } from './large-deletions.ts';
import { SentKey } from './deduplicator.ts';

interface LeaderQueueOptions
  extends Pick<NodeCore, 'self' | 'raftStatus' | 'log' | 'ended'>, Omit<CommandPreparationOptions, 'isCurrent'> {
  readonly raft: Pick<RaftNode, 'status' | 'propose'>;
  readonly deletions: Pick<LargeDeletions, 'isUnderWay' | 'mayHave' | 'noteSender'>;
  readonly indexes?: LeaderState['indexes'];
  readonly retention: LogRetention;
  readonly fullDisks: Pick<FullDisks, 'refusesWrites'>;
  readonly storeReads: Pick<StoreReads, 'isUnavailable'>;
  readonly limits: {
    readonly batchCommandsMax: number;
    readonly batchBytesMax: number;
    readonly queueCommandsMax: number;
  };
  readonly background: Pick<BackgroundWork, 'nextEntry'>;
  /** Called for each committed entry of commands. `ms`: from its append to its commit. `latenciesMs`: from the arrival of each command. */
  readonly onCommitted: (entry: {
    readonly bytes: number;
    readonly ms: number;
    readonly latenciesMs: readonly number[];
  }) => void;
}

/**
 * `settled`: the command is not part of this batch. It was answered or dropped, or is being prepared again. `later`: it has to wait for an entry
 * in flight.
 */
type Evaluated = 'added' | 'full' | 'later' | 'settled';

/**
 * After evaluating for this long, the leader leaves the other commands to the next entry. It answers nobody meanwhile. Commands that fail or
 * lack values count too, although they do not fill the batch.
 */
const evaluationMsMax = 10;
/** How many checks of large deletions go on after their deadline. Each takes memory, and turns from other commands. */
const outlastingMax = 4;

/** While disks are full, the queue looks this often whether its own entries can go on. */
const fullLookMs = 250;

/** Gets the effects of each command that this node has committed as the leader, and the client that sent it. */
export type OnCommand = (sender: string, effects: readonly Effect[]) => void;

export class LeaderQueue {
  readonly #options: LeaderQueueOptions;
  readonly #preparation: CommandPreparation;
  /** The term in which this node leads; null: it does not. */
  #leaderTerm: Term | null = null;
  /** Every command under way, by its client's key. Bounded by `queueCommandsMax`. */
  readonly #commands = new BriefMap<string, PendingCommand>();
  #senders = new ClientTally();
  readonly #backlog: BacklogShares;
  #onCommand: OnCommand | null = null;
  /** The large deletions among them. */
  readonly #deleting = new Set<PendingCommand>();
  /** Those with `outlastsRequests` that are not appended yet. */
  readonly #outlasting = new Set<PendingCommand>();
  /** The keys in the entries in flight. */
  readonly #keysInFlight = new Set<string>();
  readonly #timer: DeadlineTimer;
  #ready: PendingCommand[] = [];
  readonly #inFlight = new EntriesInFlight();
  #scheduled = false;
  #isDelayed = false;
  /** Own entries and batches alternate. */
  #isOwnNext = false;
  /** How many commands have begun a large deletion, and the entry of the last one. */
  #begun = { count: 0, index: 0 };

  constructor(options: LeaderQueueOptions) {
    this.#options = options;
    this.#backlog = new BacklogShares(options.retention);
    this.#preparation = new CommandPreparation({
      ...options,
      isCurrent: (pending) => this.#leaderTerm !== null && this.#commands.get(pending.key.own) === pending,
    });
    this.#timer = new DeadlineTimer(options.clock, (nowMs) => this.#expire(nowMs));
    options.raftStatus.onChange((now) => this.#onRaftStatus(now));
  }

  get size(): number {
    return this.#commands.size;
  }

  /** Never rejects. `waitMs`: how long the caller will wait for the answer. */
  submit(request: CommandRequest, waitMs: number): Promise<CommandAnswer> {
    if (this.#leaderTerm === null) return Promise.resolve({ kind: 'moved', appended: false });
    try {
      validateCommand(request.command, this.#options.schema.own);
      const key = new SentKey(request.idempotencyKey, request.client);
      const known = this.#commands.get(key.own);
      const pending = known ?? this.#begin(request, key);
      if (pending.request.hash !== request.hash) return Promise.resolve(mismatch());
      if (pending.copies >= copiesMax)
        throw new GraphError('OVERLOADED', `${copiesMax} requests with this idempotency key are already waiting`);
      const deadline = this.#options.clock.monotonicMs() + waitMs;
      const answer = pending.wait(deadline);
      this.#timer.watch(pending.held === null ? deadline : this.#options.clock.monotonicMs());
      // Only after `wait`, because a command without a waiting request is dropped.
      if (known === undefined) this.#prepare(pending);
      return answer;
    } catch (error) {
      return Promise.resolve(this.#rejection(error));
    }
  }

  whenCommitted(listener: OnCommand): void {
    this.#onCommand = listener;
  }

  /** Plans the next append. */
  schedule(): void {
    if (this.#scheduled || this.#leaderTerm === null) return;
    this.#scheduled = true;
    this.#options.clock.soon(() => {
      this.#scheduled = false;
      try {
        this.#appendNext();
      } catch (error) {
        // Errors of commands and of own entries do not get here, so this one is from the log.
        this.#options.ended(error instanceof Error ? error : new Error(String(error)));
      }
    });
  }

  #scheduleIn(waitMs: number): void {
    if (this.#isDelayed || waitMs === Infinity) return;
    this.#isDelayed = true;
    this.#options.clock.after(waitMs, () => {
      this.#isDelayed = false;
      this.schedule();
    });
  }

  /** Called in the macrotask that applied the entry. */
  onApplied(entry: KeyedEntry): void {
    const inFlight = this.#inFlight.take(entry.index);
    if (inFlight !== null) {
      for (const { key } of inFlight.commands) this.#keysInFlight.delete(key.name);
      if (entry.term === inFlight.term) this.#settleCommitted(inFlight, entry);
      // Another entry has this index now, so the one of this node will never be committed.
      else for (const pending of inFlight.commands) this.#settle(pending, { kind: 'moved', appended: false });
    }
    this.#settleDeletions();
    this.schedule();
  }

  stop(): void {
    this.#stepDown();
  }

  #begin(request: CommandRequest, key: SentKey): PendingCommand {
    const { limits, cache, clock } = this.#options;
    if (!this.#senders.allows(senderOf(request), { amount: 1, max: limits.queueCommandsMax }))
      throw new GraphError('OVERLOADED', `${this.#commands.size} commands are already waiting at the leader`);
    const pending = new PendingCommand({ request, key, pinned: new PinnedValues(cache), clock });
    this.#commands.set(key.own, pending);
    this.#senders.add(pending.sender, 1);
    return pending;
  }

  #prepare(pending: PendingCommand): void {
    pending.state = 'preparing';
    this.#preparation.prepare(pending).then(
      (prepared) => {
        if (prepared === 'gone') return;
        if (prepared === 'ready') {
          pending.state = 'ready';
          // A command that a batch has sent back goes first, so that no other command of the batch can change the data that it reads.
          if (pending.wanted.length > 0) this.#ready.unshift(pending);
          else this.#ready.push(pending);
          this.schedule();
        } else this.#settleRecorded(pending, prepared);
      },
      (error: unknown) => this.#settle(pending, this.#rejection(error)),
    );
  }

  /** Everything from here to `propose` is one tick: nothing in it may wait. */
  #appendNext(): void {
    const { background, clock, fullDisks, raft, keys, retention, self } = this.#options;
    const inFlight = this.#inFlight;
    const status = raft.status();
    if (!this.#mayAppend(status)) return;
    // Commands do not wait for the entries in flight then, which may take until there is space.
    if (fullDisks.refusesWrites) {
      this.#refuseReady(diskFull);
      return this.#scheduleIn(fullLookMs);
    }
    const waitMs = inFlight.waitMs(this.#ready.length, clock.monotonicMs());
    if (waitMs > 0) return this.#scheduleIn(waitMs);
    const head = { ...inFlight.follow(keys.now), index: (status.lastIndex + 1) as LogIndex, leader: self };
    if (retention.isFull) return this.#refuseReady(() => databaseBehind(retention));
    const mayAppendOwn = inFlight.isEmpty && (this.#isOwnNext || this.#ready.length === 0);
    const own = mayAppendOwn ? background.nextEntry(head) : null;
    this.#isOwnNext = own === null;
    if (own !== null) return this.#propose(own, [], null);
    const { batch, commands } = this.#evaluate(head);
    const data = batch.size === 0 ? null : this.#encode(batch, commands);
    if (data !== null) this.#propose(data, commands, batch.changes);
    if (inFlight.isEmpty && this.#ready.length > 0) this.schedule();
  }

  /** A copy of a command may have been committed since the command was prepared. It then gets that outcome. */
  #refuseReady(refusal: () => GraphError): void {
    for (const pending of this.#ready.splice(0)) {
      try {
        if (this.#isStillNew(pending)) throw refusal();
      } catch (error) {
        this.#settle(pending, this.#rejection(error));
      }
    }
  }

  /** Checks the key again in the tick of the append. If it is not new, the command is answered or prepared again. */
  #isStillNew(pending: PendingCommand): boolean {
    const decision = this.#preparation.checkAtAppend(pending);
    if (decision === 'ask-table') this.#prepare(pending);
    else if (decision !== 'new') this.#settleRecorded(pending, decision);
    return decision === 'new';
  }

  #mayAppend(status: RaftStatus): boolean {
    const { cache } = this.#options;
    return (
      // In the term that this queue knows of, once an entry of it is committed,
      status.role === 'leader' &&
      status.term === this.#leaderTerm &&
      status.ownTermCommitted &&
      // not while it hands over: waiting commands then go to the next leader at once, or continue here if no node takes over,
      status.transferringTo === null &&
      // and with the whole log known, including entries of earlier leaders and changes of the members.
      status.lastIndex === (this.#inFlight.lastIndex ?? cache.appliedIndex)
    );
  }

  #evaluate(head: EntryHead): { readonly batch: Batch; readonly commands: readonly PendingCommand[] } {
    const { cache, clock, functions = null, limits, schema } = this.#options;
    const batch = new Batch({
      ...head,
      declarations: schema.declarations,
      functions,
      commandsMax: limits.batchCommandsMax,
      bytesMax: limits.batchBytesMax,
      end: this.#inFlight.end,
      changesAfter: (index) => cache.tail.headsAfter(index)?.concat(this.#inFlight.effects),
    });
    const commands: PendingCommand[] = [];
    const later: PendingCommand[] = [];
    const served: PendingCommand[] = [];
    const endMs = clock.monotonicMs() + evaluationMsMax;
    let taken = 0;
    for (const pending of this.#ready) {
      if (taken > 0 && clock.monotonicMs() > endMs) break;
      // The values that this command lacked were loaded without the effects of the entries in flight, which may have changed them.
      if (pending.wanted.length > 0 && !this.#inFlight.isEmpty) break;
      const added = this.#evaluateOrFail(pending, batch);
      if (added === 'full') break;
      taken += 1;
      if (added === 'added') commands.push(pending);
      (added === 'later' ? later : served).push(pending);
    }
    this.#ready.splice(0, taken, ...later);
    this.#ready = withServedLast(this.#ready, served, ({ sender }) => sender);
    return { batch, commands };
  }

  #evaluateOrFail(pending: PendingCommand, batch: Batch): Evaluated {
    try {
      return batch.isTooEarlyFor(pending.request.command) ? 'later' : this.#evaluateOne(pending, batch);
    } catch (error) {
      this.#settle(pending, this.#rejection(error));
      return 'settled';
    }
  }

  #evaluateOne(pending: PendingCommand, batch: Batch): Evaluated {
    if (pending.isAbandoned) {
      this.#forget(pending);
      return 'settled';
    }
    // Much may have been committed since the command was prepared.
    if (!this.#isStillNew(pending)) return 'settled';
    const { retention, storeReads } = this.#options;
    // While the database is away, the backlog is no client's doing.
    if (!this.#backlog.hasRoomFor(pending.sender) && !storeReads.isUnavailable) throw databaseBehind(retention);
    const { name } = pending.key;
    // Another client has used the key. Once its mutation is applied, this one gets a key of its own.
    if (this.#keysInFlight.has(name)) return 'later';
    const added = this.#add(pending, batch);
    if (added.kind === 'added') this.#keysInFlight.add(name);
    if (added.kind !== 'missing') return added.kind;
    pending.wanted = added.keys;
    pending.wasEvaluated = true;
    this.#prepare(pending);
    return 'settled';
  }

  #add(pending: PendingCommand, batch: Batch): ReturnType<Batch['add']> {
    const { cache, clock, deletions, indexes, schema } = this.#options;
    const { key, pinned, progress, request } = pending;
    progress.leader = leaderState(clock, {
      appliedIndex: cache.appliedIndex,
      applied: pinned,
      indexes,
      isDeleting: deletions.isUnderWay || this.#begun.index > cache.appliedIndex,
      deletionsBegun: this.#begun.count,
      isReadyFor: (command, view) => schema.isReadyFor(command, view),
      changesAfter: batch.changesAfter,
    });
    const added = batch.add({ ...request, idempotencyKey: key.name }, pinned, progress);
    if (added.kind === 'added') this.#outlasting.delete(pending);
    else if (this.#mayOutlast(pending)) this.#outlasting.add(pending);
    pending.outlastsRequests = this.#outlasting.has(pending);
    if (added.kind !== 'added') return added;
    for (const effect of batch.records.at(-1)?.effects ?? [])
      if (effect.kind === 'entity-put' && effect.entity.deletingKey !== null) pending.marked.push(effect.entity.id);
    if (pending.marked.length > 0) this.#begun = { count: this.#begun.count + 1, index: batch.index };
    return added;
  }

  /** Whether a command is the check of a large deletion, and its sender may take one more place among those that go on. */
  #mayOutlast({ progress, sender }: PendingCommand): boolean {
    if (progress.done === 0 && !progress.defersTriggers) return false;
    const own = [...this.#outlasting].filter((other) => other.sender === sender).length;
    return hasFairShareLeft({ max: outlastingMax, used: this.#outlasting.size, own });
  }

  /** The payload of the batch. Null if it has failed, and the commands are answered. */
  #encode(batch: Batch, commands: readonly PendingCommand[]): Uint8Array | null {
    try {
      return batch.encode();
    } catch (error) {
      this.#settleUnappended(commands, this.#rejection(error));
      return null;
    }
  }

  #propose(data: Uint8Array, commands: readonly PendingCommand[], changes: EntryInFlight['changes']): void {
    const proposed = this.#options.raft.propose({ kind: 'command', data });
    if ('refused' in proposed) {
      const answer: CommandAnswer =
        proposed.refused === 'tail-full'
          ? { kind: 'rejected', code: 'OVERLOADED', message: 'the log is full of entries that wait for a majority' }
          : { kind: 'moved', appended: false };
      return this.#settleUnappended(commands, answer);
    }
    for (const pending of commands) {
      pending.state = 'appended';
      pending.isOwn = true;
    }
    const { index, term } = proposed;
    const appendedAt = this.#options.clock.monotonicMs();
    this.#inFlight.add({ index, term, commands, changes, bytes: data.length, appendedAt });
  }

  #settleUnappended(commands: readonly PendingCommand[], answer: CommandAnswer): void {
    for (const pending of commands) {
      this.#keysInFlight.delete(pending.key.name);
      this.#settle(pending, answer);
    }
  }

  /** Expected errors keep their code. Any other is a bug: the client gets an id, under which the log has the details. */
  #rejection(error: unknown): CommandAnswer {
    if (error instanceof GraphError) {
      const { code, message, details } = error;
      return { kind: 'rejected', code, message, details };
    }
    const { log, self } = this.#options;
    const errorId = randomUUID();
    log.error({ errorId, err: error }, 'a mutation failed with an unexpected error');
    const message = `an unexpected error occurred at the leader, and nothing was changed: the log of ${self} has the details under this id`;
    return { kind: 'rejected', code: 'INTERNAL_SERVER_ERROR', message, details: { errorId } };
  }

  #settleCommitted({ commands, changes, bytes, appendedAt }: EntryInFlight, entry: KeyedEntry): void {
    const { index, term, payload } = entry;
    if (commands.length === 0) return;
    assert(payload?.kind === 'mutations', `entry ${index} was appended as mutations and applied as something else`);
    const { clock, deletions, onCommitted } = this.#options;
    const { leader, time, records } = payload;
    const now = clock.monotonicMs();
    onCommitted({ bytes, ms: now - appendedAt, latenciesMs: commands.map((pending) => now - pending.arrivedAt) });
    commands.forEach((pending, position) => {
      const outcome = changes?.records[position]?.outcome;
      const isSame = records[position]?.key === pending.key.name && outcome !== undefined;
      assert(isSame, `entry ${index} holds another command at position ${position}`);
      const commit = { index, term, leader, time, replayed: false };
      const effects = changes?.records[position]?.effects ?? [];
      // The record of the command is a row too.
      this.#backlog.add({ index, client: pending.sender, rows: effects.length + 1 });
      this.#onCommand?.(pending.sender, effects);
      for (const id of pending.marked) deletions.noteSender(id, pending.request.command);
      if (outcome.kind === 'done') this.#settleOrHold(pending, { kind: 'done', commit, results: outcome.results });
      else if (outcome.kind === 'refused') this.#settle(pending, { ...outcome, commit });
      else this.#awaitDeletion(pending);
    });
  }

  /** A client expects that what it has deleted is gone when it gets the answer. */
  #settleOrHold(pending: PendingCommand, answer: NonNullable<PendingCommand['held']>): void {
    if (pending.marked.length === 0) return this.#settle(pending, answer);
    pending.held = answer;
    this.#awaitDeletion(pending);
    this.#timer.watch(this.#options.clock.monotonicMs());
  }

  #settleRecorded(pending: PendingCommand, recorded: RecordedMutation): void {
    const { outcome, hash, index, term, leader, time } = recorded;
    const commit = { index, term, leader, time, replayed: !pending.isOwn };
    if (hash !== pending.request.hash) this.#settle(pending, mismatch());
    else if (outcome.kind === 'done') this.#settle(pending, { kind: 'done', commit, results: outcome.results });
    else if (outcome.kind === 'refused') this.#settle(pending, { ...outcome, commit });
    else this.#awaitDeletion(pending);
  }

  #awaitDeletion(pending: PendingCommand): void {
    pending.state = 'deleting';
    this.#deleting.add(pending);
  }

  /** The last commit of a large deletion answers all requests that wait for it. */
  #settleDeletions(): void {
    const { cache, deduplicator, deletions } = this.#options;
    for (const pending of this.#deleting) {
      const { held, key, marked } = pending;
      if (held === null) {
        const recorded = deduplicator.check(key);
        if (typeof recorded === 'object') this.#settleRecorded(pending, recorded);
      } else if (cache.appliedIndex > held.commit.index && !marked.some((id) => deletions.mayHave(id)))
        this.#settle(pending, { ...held, deletedAt: cache.appliedIndex });
    }
  }

  #settle(pending: PendingCommand, answer: CommandAnswer): void {
    this.#forget(pending);
    pending.settle(answer);
  }

  #forget(pending: PendingCommand): void {
    const { own } = pending.key;
    if (this.#commands.get(own) === pending) {
      this.#commands.delete(own);
      this.#senders.add(pending.sender, -1);
    }
    this.#deleting.delete(pending);
    this.#outlasting.delete(pending);
  }

  #expire(nowMs: number): number {
    let next = Infinity;
    for (const [, pending] of this.#commands)
      next = Math.min(
        next,
        pending.expire(nowMs, () => this.#late(pending)),
      );
    return next;
  }

  #late(pending: PendingCommand): CommandAnswer {
    this.#forget(pending);
    const { fullDisks, raftStatus, storeReads } = this.#options;
    // At a first start on a full disk, the database has no tables from which a command could be prepared.
    if (pending.state === 'preparing' && fullDisks.refusesWrites) return this.#rejection(diskFull());
    if (pending.state === 'preparing' && storeReads.isUnavailable)
      return {
        kind: 'rejected',
        code: 'DATABASE_UNAVAILABLE',
        message: 'this mutation needs values from the database, which does not answer; nothing was changed',
      };
    const code: ErrorCode = raftStatus.now.hasQuorum ? 'DEADLINE_EXCEEDED' : 'NO_QUORUM';
    return {
      kind: 'rejected',
      code,
      message: `the mutation was not written to the log in time (it was ${pending.state}); it did not take effect`,
    };
  }

  #onRaftStatus({ role, term, ownTermCommitted }: Leadership): void {
    const leaderTerm = role === 'leader' ? term : null;
    if (leaderTerm !== this.#leaderTerm) {
      this.#stepDown();
      this.#leaderTerm = leaderTerm;
      this.schedule();
    }
    if (ownTermCommitted) this.schedule();
  }

  /** Commands in the log may still be committed by the next leader; the others are dropped. */
  #stepDown(): void {
    this.#leaderTerm = null;
    this.#inFlight.clear();
    this.#keysInFlight.clear();
    this.#deleting.clear();
    this.#outlasting.clear();
    this.#begun = { count: 0, index: 0 };
    this.#ready = [];
    const commands = [...this.#commands].map(([, pending]) => pending);
    this.#commands.clear();
    this.#senders = new ClientTally();
    this.#timer.stop();
    for (const pending of commands) {
      const appended = pending.state === 'appended' || pending.state === 'deleting';
      pending.settle({ kind: 'moved', appended });
    }
  }
}

function mismatch(): CommandAnswer {
  return {
    kind: 'rejected',
    code: 'IDEMPOTENCY_MISMATCH',
    message: 'this idempotency key was already used for another mutation',
  };
}

function databaseBehind({ behindEntries }: LogRetention): GraphError {
  return new GraphError(
    'DATABASE_BEHIND',
    `the database is ${behindEntries} commits behind; mutations are refused until it has caught up`,
  );
}
