import type { CacheKey } from '#server/graph/cache-key.ts';
import { CheckProgress } from '#server/graph/deletion/check-progress.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { senderOf, type CommandRequest } from '#server/graph/evaluation/command.ts';
import { GraphError } from '#server/graph/errors.ts';
import { keysOfCommand } from '#server/graph/evaluation/keys-of-command.ts';
import { propertiesBytesMax } from '#server/graph/limits.ts';
import { unparsedSigns } from '#server/graph/payload/large-properties.ts';
import type { RecordedMutation } from '#server/graph/payload/log-payload.ts';
import type { NodeCore } from '../node-core.ts';
import type { Clock } from '../clock.ts';
import type { CommandAnswer } from '../protocol/forward-protocol.ts';
import { fetchMsMax, type Fills } from '../read-view/fills.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';
import type { SchemaInForce } from '../read-view/schema-watch.ts';
import type { SentKey, Deduplicator } from './deduplicator.ts';
import { untilResumable } from './deletion-checks.ts';
import type { KeyMemory } from './key-memory.ts';

/**
 * `preparing`: the values that it needs are being loaded. `ready`: it waits for a batch. `appended`: it is in an entry that is not
 * committed yet. `deleting`: it has begun a large deletion whose first commit is applied, and whose last is still to come.
 */
type PendingCommandState = 'preparing' | 'ready' | 'appended' | 'deleting';

interface Waiter {
  readonly answer: (answer: CommandAnswer) => void;
  /** Monotonic milliseconds. */
  readonly deadline: number;
  /** A copy that came while the command was already under way. */
  readonly joined: boolean;
}

/** How many copies of one command may wait for its answer. More are refused. */
export const copiesMax = 64;
/** An answer that is held back is sent this long before the deadline at the latest, so that it arrives in time. */
const heldMarginMs = 400;

/** One command at the leader, from its arrival to its answer, and the requests that wait for it. */
export class PendingCommand {
  readonly request: CommandRequest;
  /** The client that is charged for it. */
  readonly sender: string;
  readonly key: SentKey;
  readonly progress: CheckProgress;
  pinned: PinnedValues;
  /** How far the checks were when `pinned` was last replaced. */
  pinnedSince = 0;
  readonly arrivedAt: number;
  state: PendingCommandState = 'preparing';
  /** How many rounds of loading have brought no further value. */
  rounds = 0;
  /** Keys that were missing when a batch evaluated it, beyond those that the command itself names. */
  wanted: readonly CacheKey[] = [];
  /** A batch has evaluated it, and sent it back. */
  wasEvaluated = false;
  /** True if this leader appended its entry; false if a record of it was found. */
  isOwn = false;
  /** It is never abandoned, because the check of its large deletion may take longer than any request waits. */
  outlastsRequests = false;
  /** The entities that it has marked for a large deletion. */
  readonly marked: EntityId[] = [];
  /** Its answer, while that is held back until the marked entities are gone. */
  held: Extract<CommandAnswer, { kind: 'done' }> | null = null;
  readonly #waiters = new Set<Waiter>();
  #everJoined = false;

  constructor(options: {
    readonly request: CommandRequest;
    readonly key: SentKey;
    readonly pinned: PinnedValues;
    readonly clock: Clock;
  }) {
    this.request = options.request;
    this.sender = senderOf(options.request);
    this.progress = new CheckProgress(this.sender);
    this.key = options.key;
    this.pinned = options.pinned;
    this.arrivedAt = options.clock.monotonicMs();
  }

  /** No request waits for it any more. If it is not in the log yet, it need not be appended. */
  get isAbandoned(): boolean {
    return this.#waiters.size === 0 && !this.outlastsRequests;
  }

  get copies(): number {
    return this.#waiters.size;
  }

  /** Resolves when the command is settled, or when `expire` finds that the deadline has passed. */
  wait(deadline: number): Promise<CommandAnswer> {
    return new Promise((resolve) => {
      this.#waiters.add({ answer: resolve, deadline, joined: this.#everJoined });
      this.#everJoined = true;
    });
  }

  /**
   * Answers the requests whose deadline has passed, and returns the earliest of the other deadlines, or Infinity. The answer is `unknown` if
   * the command is in the log, or may still get there for another copy. Otherwise `late` makes the answer.
   */
  expire(nowMs: number, late: () => CommandAnswer): number {
    let next = Infinity;
    for (const waiter of this.#waiters) {
      const deadline = waiter.deadline - (this.held === null ? 0 : heldMarginMs);
      if (deadline > nowMs) {
        next = Math.min(next, deadline);
        continue;
      }
      this.#waiters.delete(waiter);
      const mayHappen = this.state === 'appended' || this.state === 'deleting' || !this.isAbandoned;
      answerTo(waiter, this.held ?? (mayHappen ? { kind: 'unknown' } : late()));
    }
    return next;
  }

  settle(answer: CommandAnswer): void {
    for (const waiter of this.#waiters) answerTo(waiter, answer);
    this.#waiters.clear();
  }
}

function answerTo(waiter: Waiter, answer: CommandAnswer): void {
  const isCommitted = answer.kind === 'done' || answer.kind === 'refused';
  waiter.answer(isCommitted && waiter.joined ? { ...answer, commit: { ...answer.commit, replayed: true } } : answer);
}

export interface CommandPreparationOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly schema: SchemaInForce;
  readonly keys: Pick<KeyMemory, 'now'>;
  readonly deduplicator: Deduplicator;
  readonly fills: Pick<Fills, 'load' | 'query'>;
  /** The app's functions, if it has any. */
  readonly functions?: AppFunctions | null;
  /** Whether the command is still under way, and this node has led in the same term since it began. */
  readonly isCurrent: (pending: PendingCommand) => boolean;
}

/**
 * How often a command may load only values that it had before. The other rounds are bounded by its deadline, and by the
 * bytes that it may pin.
 */
const roundsMax = 20;
/** The same with functions of the app. They may ask for ever more of a list. */
const functionRoundsMax = 200;
/** The check of a large deletion lets go of its values after this many entities and lists. */
const pinnedChecksMax = 1_000;

/** Loads what evaluating a command will read, and what the table knows of its idempotency key. */
export class CommandPreparation {
  readonly #options: CommandPreparationOptions;

  constructor(options: CommandPreparationOptions) {
    this.#options = options;
  }

  /**
   * Resolves to `ready` when the command can be evaluated, to the record of its key if there is one, or to `gone` if no request waits for
   * it any more. Rejects with a GraphError, such as KEY_EXPIRED, BUSY or DATABASE_UNAVAILABLE. The command is then not in the log and will
   * not get there. Each round checks everything again, since anything may have changed while the last one waited.
   */
  async prepare(pending: PendingCommand): Promise<'ready' | 'gone' | RecordedMutation> {
    const { cache, fills, functions = null, clock, isCurrent, deduplicator, progress, schema } = this.#options;
    if (pending.progress.done > 0 || pending.progress.awaited !== null) await this.#resume(pending);
    for (;;) {
      // Only a batch knows whether the command needs functions. The others do not wait while they are loaded again.
      if (pending.wasEvaluated && functions?.loading) await functions.loading;
      if (!isCurrent(pending) || pending.isAbandoned) return 'gone';
      const decision = this.#checkKey(pending);
      if (decision !== 'new' && decision !== 'ask-table') return decision;
      refuseLargeTargets(pending);
      const missing = [
        ...keysOfCommand(pending.request.command, schema.declarations, pending.pinned),
        ...pending.wanted.filter((key) => pending.pinned.valueOf(key) === undefined),
      ];
      if (decision === 'new' && missing.length === 0) {
        if (schema.isReadyFor(pending.request.command, pending.pinned)) return 'ready';
        await schema.changed();
        continue;
      }
      const { size } = pending.pinned;
      if (pending.rounds >= (functions === null ? roundsMax : functionRoundsMax))
        throw new GraphError('BUSY', 'the data that this mutation depends on keeps changing: try again');
      const options = { client: pending.sender, min: cache.tail.horizon, deadline: clock.monotonicMs() + fetchMsMax };
      const [asOfIndex] = await Promise.all([
        fills.load(pending.pinned, missing, options),
        decision === 'ask-table' ? deduplicator.askTable(pending.key) : null,
      ]);
      if (pending.pinned.size <= size) pending.rounds += 1;
      // The database may be ahead of a node that has just started. This node then waits until it has applied as much.
      await progress.whenApplied(asOfIndex, options.deadline)?.catch(() => undefined);
    }
  }

  async #resume(pending: PendingCommand): Promise<void> {
    await untilResumable(pending, this.#options);
    if (pending.progress.done - pending.pinnedSince < pinnedChecksMax) return;
    pending.pinned = new PinnedValues(this.#options.cache);
    pending.pinnedSince = pending.progress.done;
    pending.rounds = 0;
  }

  /**
   * Checks the key again in the tick of the append. A command that must wait for the record of the schema gets `ask-table` too, so that it
   * is prepared again.
   */
  checkAtAppend(pending: PendingCommand): 'new' | 'ask-table' | RecordedMutation {
    const decision = this.#checkKey(pending);
    const isReady = this.#options.schema.isReadyFor(pending.request.command, pending.pinned);
    return decision === 'new' && !isReady ? 'ask-table' : decision;
  }

  /**
   * Whether the key is new. Throws KEY_EXPIRED, or BAD_INPUT for a key from the future; both carry the log's time, with which a valid key can
   * be made.
   */
  #checkKey({ key }: PendingCommand): 'new' | 'ask-table' | RecordedMutation {
    const { deduplicator, keys } = this.#options;
    const decision = deduplicator.check(key);
    if (decision === 'too-far-ahead')
      throw new GraphError(
        'BAD_INPUT',
        'the idempotency key is a UUIDv7 from the future: check the clock of the client',
        { logTimeMs: keys.now.time },
      );
    if (decision === 'expired')
      throw new GraphError(
        'KEY_EXPIRED',
        'the idempotency key is too old: the cluster no longer knows whether it was used',
        { logTimeMs: keys.now.time },
      );
    return decision;
  }
}

/** As many as the largest request has. Changing entities with this many values takes some 100 ms. */
const targetSignsMax = 250_000;
/** No entity has more. */
const signsOfOneMax = propertiesBytesMax;

/** Throws TOO_LARGE if the entities that a command changes or deletes would take too long to parse. It parses none of them. */
function refuseLargeTargets({ request, pinned }: PendingCommand): void {
  const { operations } = request.command;
  if (operations.length * signsOfOneMax <= targetSignsMax) return;
  let signs = 0;
  for (const operation of operations) {
    if (operation.kind !== 'update-entity' && operation.kind !== 'delete-entity') continue;
    const entity = typeof operation.id === 'number' ? pinned.entity(operation.id) : null;
    if (entity && (signs += unparsedSigns(entity)) > targetSignsMax)
      throw new GraphError(
        'TOO_LARGE',
        'the entities of this mutation hold too much nested JSON to be changed in one commit: change fewer at once',
      );
  }
}
