import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { CheckProgress } from '#server/graph/deletion/check-progress.ts';
import { remainingView } from '#server/graph/deletion/remaining-graph.ts';
import { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { withCheckedMatches } from '#server/graph/evaluation/changed-matches.ts';
import { PayloadEncoder } from '#server/graph/payload/encode-payload.ts';
import type { Effect, EffectHead, CommandRecord } from '#server/graph/payload/log-payload.ts';
import { GraphOverlay } from '#server/graph/evaluation/graph-overlay.ts';
import { KeysMissing, type GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { evaluate, type Evaluation } from '#server/graph/evaluation/evaluate.ts';
import { idsPerEntryMax, type EntityId, type TimeMs, type LogIndex } from '#server/graph/identifiers.ts';
import { isCreation, type Command, type CommandRequest, type Matches } from '#server/graph/evaluation/command.ts';
import { LogEnd, type Changes } from './entries-in-flight.ts';
import { futureTimestamp } from './idempotency-key.ts';
import type { EntryHead } from './log-clock.ts';

/** The largest record. An entry must fit a frame between nodes with space to spare, and must not keep every node busy for long. */
const recordBytesMax = 4 * 1024 * 1024;

/** Includes the head of the entry that the batch becomes. */
export interface BatchOptions extends EntryHead {
  readonly declarations: Declarations;
  readonly commandsMax: number;
  readonly bytesMax: number;
  /** The app's functions, if it has any. */
  readonly functions?: AppFunctions | null;
  /** Default: everything in the log is applied. */
  readonly end?: LogEnd;
  /** The effects of the log after an index, up to its end. Undefined, also by default: they are not known. */
  readonly changesAfter?: (index: LogIndex) => readonly EffectHead[] | undefined;
}

/** `full`: the command belongs in the next batch. `missing`: these keys must be loaded first. */
type Added = { readonly kind: 'added' | 'full' } | { readonly kind: 'missing'; readonly keys: readonly CacheKey[] };

/** The command lacks nothing, but must be evaluated again. */
const again: Added = { kind: 'missing', keys: [] };

const none: ReadonlySet<EntityId> = new Set();

/** The functions of an app create more entities than fit into what is left of the entry. */
class EntryFull extends Error {}

/** Evaluates commands one after the other against the end of the log, each on top of those before it. All of this is synchronous. */
export class Batch {
  readonly records: CommandRecord[] = [];
  readonly #options: BatchOptions;
  readonly #encoder: PayloadEncoder;
  readonly #overlay: GraphOverlay;
  readonly #end: LogEnd;
  /** The entities that must stay as a command has left them. */
  readonly #answered = new Set<EntityId>();
  /** How many ids the records have taken. */
  #ids = 0;
  /** The latest timestamp of a key from the future, in this entry or before it. */
  #futureUntil: TimeMs;

  constructor(options: BatchOptions) {
    this.#options = options;
    this.#encoder = new PayloadEncoder(options);
    this.#end = options.end ?? new LogEnd();
    this.#futureUntil = options.keyTimes.futureUntil;
    this.#overlay = new GraphOverlay(this.#end.view);
  }

  get index(): LogIndex {
    return this.#options.index;
  }

  get size(): number {
    return this.records.length;
  }

  /**
   * Whether the command only updates an entity that an earlier one has changed, and so belongs in the next batch. Commands about other entities
   * need not wait for that: thousands of clients may update one entity, such as a counter. Commands that update the same entity keep their
   * order, because each of them is too early or makes the batch full.
   */
  isTooEarlyFor({ operations }: Command): boolean {
    const [operation] = operations;
    if (operation?.kind !== 'update-entity' || operations.length > 1) return false;
    return typeof operation.id === 'number' && this.#overlay.hasChangedEntity(operation.id);
  }

  /** The batch changes only if the command is added. So it can go on after any error that this throws. */
  add(request: CommandRequest, view: GraphView, progress?: CheckProgress): Added {
    const { idempotencyKey: key, hash, command, client } = request;
    const { index, time, commandsMax, bytesMax } = this.#options;
    const isFirst = this.records.length === 0;
    if (!isFirst && (this.size >= commandsMax || this.#ids + creationsOf(command) > idsPerEntryMax))
      return { kind: 'full' };
    let ids = this.#ids;
    const nextId = (): EntityId => {
      if (ids >= idsPerEntryMax) throw new EntryFull();
      return (index * idsPerEntryMax + ids++) as EntityId;
    };
    let evaluation: Evaluation;
    let sideUpdates = none;
    try {
      const evaluated = this.#evaluate(request, view, { nextId, progress });
      sideUpdates = evaluated.sideUpdates ?? none;
      evaluation = ofClient(evaluated, client);
    } catch (error) {
      if (error instanceof KeysMissing) return { kind: 'missing', keys: error.keys };
      if (!(error instanceof EntryFull)) throw error;
      if (!isFirst) return { kind: 'full' };
      evaluation = ofClient(tooLarge(`the functions create more than ${idsPerEntryMax} entities at once`), client);
    }
    let size = this.#encoder.pack({ key, hash, ...evaluation });
    if (size > recordBytesMax) {
      const message = `the command changes ${size} bytes of the graph at once; at most ${recordBytesMax} are allowed`;
      evaluation = ofClient(tooLarge(message), client);
      size = this.#encoder.pack({ key, hash, ...evaluation });
    } else if (
      !isFirst &&
      (this.#changesAgain(evaluation.effects, sideUpdates) || this.#encoder.bytes + size > bytesMax)
    )
      return { kind: 'full' };
    const { outcome } = evaluation;
    if (outcome.kind === 'refused' && outcome.code === 'TOO_LARGE' && progress?.deferTriggers()) return again;
    this.#futureUntil = Math.max(this.#futureUntil, futureTimestamp(key, time) ?? 0);
    if (evaluation.outcome.kind !== 'refused') this.#ids = ids;
    this.#overlay.apply(evaluation.effects);
    this.#noteAnswered(evaluation.effects, sideUpdates);
    this.#encoder.add();
    this.records.push({ key, hash, ...evaluation });
    return { kind: 'added' };
  }

  /** The effects after an index, up to those of this batch. Undefined: they are not known. */
  readonly changesAfter = (index: LogIndex): readonly EffectHead[] | undefined =>
    this.#options.changesAfter?.(index)?.concat(this.records.flatMap(({ effects }) => effects));

  encode(): Uint8Array {
    return this.#encoder.finish({ ...this.#options.keyTimes, futureUntil: this.#futureUntil });
  }

  /** The changes of this entry, on which the next one is evaluated if this one is not applied yet. */
  get changes(): Changes {
    return { records: this.records, time: this.#options.time, futureUntil: this.#futureUntil };
  }

  /**
   * Whether an earlier command has changed the same entity or edge. Both changes would have the same version, and the first command would be
   * answered with the result of the second.
   *
   * Only triggers may update one entity several times, such as a channel for each message. Otherwise a busy entity would end every batch.
   * Nobody sees the values in between: readers get the graph after the whole entry, and functions cannot read a version.
   */
  #changesAgain(effects: readonly Effect[], sideUpdates: ReadonlySet<EntityId>): boolean {
    return effects.some((effect) => {
      if (!isAnswered(effect, this.#options.index)) return false;
      const isSideUpdate = effect.kind === 'entity-put' && sideUpdates.has(effect.entity.id);
      return isSideUpdate ? this.#answered.has(effect.entity.id) : this.#overlay.hasChanged(effect);
    });
  }

  #noteAnswered(effects: readonly Effect[], sideUpdates: ReadonlySet<EntityId>): void {
    for (const effect of effects)
      if (effect.kind === 'entity-put' && isAnswered(effect, this.#options.index) && !sideUpdates.has(effect.entity.id))
        this.#answered.add(effect.entity.id);
  }

  #evaluate(
    { command: sent, idempotencyKey: key }: CommandRequest,
    view: GraphView,
    { nextId, progress }: { readonly nextId: () => EntityId; readonly progress: CheckProgress | undefined },
  ): Evaluation {
    const { index, date: now, declarations, functions } = this.#options;
    this.#end.applied = view;
    try {
      const command = sent.matches === undefined ? sent : this.#checked(sent, sent.matches, progress);
      return evaluate({ view: this.#overlay, command, key, now, index, nextId, declarations, functions, progress });
    } finally {
      this.#end.applied = null;
    }
  }

  #checked(command: Command, matches: Matches, progress = new CheckProgress()): Command {
    const { declarations, index, date: now } = this.#options;
    const view = this.#overlay;
    const draft = new GraphDraft({ view, declarations, index, now, isDeleting: progress.leader?.isDeleting });
    const changes = this.changesAfter(matches.asOfIndex);
    return withCheckedMatches(command, matches, { view: remainingView({ draft, progress }), declarations, changes });
  }
}

function tooLarge(message: string): Evaluation {
  return { outcome: { kind: 'refused', code: 'TOO_LARGE', message }, effects: [] };
}

/** How many ids the command needs. */
function creationsOf({ operations }: Command): number {
  let creations = 0;
  for (const operation of operations) if (isCreation(operation)) creations += 1;
  return creations;
}

/** Records the client with the outcome. */
function ofClient({ outcome, effects }: Evaluation, client: string | undefined): Evaluation {
  return { outcome: client === undefined ? outcome : { ...outcome, client }, effects };
}

/**
 * Whether the answer must show exactly this change. A count in an answer may be a later one, since counts change with every edge. Entities
 * and edges must be as the command left them. A computed property is like a count: its entity keeps its version.
 */
function isAnswered(effect: Effect, index: LogIndex): boolean {
  if (effect.kind === 'entity-put') return effect.entity.version === index || effect.entity.deletingKey !== null;
  return effect.kind !== 'count-put';
}
