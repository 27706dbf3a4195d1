import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { withCheckedMatches } from '#server/graph/evaluation/changed-matches.ts';
import type { Effect, EffectHead, CommandRecord } from '#server/graph/payload/log-payload.ts';
import { assert } from '#server/graph/errors.ts';
import { GraphOverlay } from '#server/graph/evaluation/graph-overlay.ts';
import { KeysMissing, type GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { evaluate, type Evaluation } from '#server/graph/evaluation/evaluate.ts';
import { idsPerEntryMax, type EntityId, type TimeMs, type LogIndex, type Term } from '#server/graph/identifiers.ts';
import { isCreation, type Command, type CommandRequest, type Matches } from '#server/graph/evaluation/command.ts';
import { PayloadEncoder } from '#server/graph/payload/encode-payload.ts';
import { futureStamp, type EntryHead, type EntryMoment } from './key-memory.ts';
import type { PendingCommand } from './pending-command.ts';

/** The largest record. An entry must fit a frame between nodes with room to spare, and must not keep every node busy for long. */
const recordBytesMax = 4 * 1024 * 1024;

/** Includes the head of the entry that the batch becomes. */
export interface BatchOptions extends EntryHead {
  readonly declarations: Declarations;
  readonly commandsMax: number;
  readonly bytesMax: number;
  /** Null: the app has none. */
  readonly functions?: AppFunctions | null;
  /** Default: everything in the log is applied. */
  readonly end?: LogEnd;
  /** The effects of the log after an index, up to its end. Undefined, also by default: they are not known. */
  readonly changesAfter?: (index: LogIndex) => readonly EffectHead[] | undefined;
}

/** `full`: the command belongs in the next batch. `missing`: these keys must be loaded first. */
type Added = { readonly kind: 'added' | 'full' } | { readonly kind: 'missing'; readonly keys: readonly CacheKey[] };

/** The functions of an app create more entities than fit into what is left of the entry. */
class EntryFull extends Error {}

/** Evaluates commands one after the other against the end of the log, each on top of those before it. All of this is synchronous. */
export class Batch {
  readonly records: CommandRecord[] = [];
  readonly #options: BatchOptions;
  readonly #encoder: PayloadEncoder;
  readonly #overlay: GraphOverlay;
  readonly #end: LogEnd;
  /** How many ids the records have taken. */
  #places = 0;
  /** The latest stamp of a key from the future, in this entry or before it. */
  #futureUntil: TimeMs;

  constructor(options: BatchOptions) {
    this.#options = options;
    this.#encoder = new PayloadEncoder(options);
    this.#end = options.end ?? new LogEnd();
    this.#futureUntil = options.keyTimes.futureUntil;
    this.#overlay = new GraphOverlay(this.#end.view);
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
  add(request: CommandRequest, view: GraphView): Added {
    const { idempotencyKey: key, hash, command, client } = request;
    const { index, time, commandsMax, bytesMax } = this.#options;
    const isFirst = this.records.length === 0;
    if (!isFirst && (this.size >= commandsMax || this.#places + creationsOf(command) > idsPerEntryMax))
      return { kind: 'full' };
    let places = this.#places;
    const nextId = (): EntityId => {
      if (places >= idsPerEntryMax) throw new EntryFull();
      return (index * idsPerEntryMax + places++) as EntityId;
    };
    let evaluation: Evaluation;
    try {
      evaluation = ofClient(this.#evaluate(request, view, nextId), client);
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
    } else if (!isFirst && (this.#changesAgain(evaluation.effects) || this.#encoder.bytes + size > bytesMax))
      return { kind: 'full' };
    this.#futureUntil = Math.max(this.#futureUntil, futureStamp(key, time) ?? 0);
    if (evaluation.outcome.kind !== 'refused') this.#places = places;
    this.#overlay.apply(evaluation.effects);
    this.#encoder.add();
    this.records.push({ key, hash, ...evaluation });
    return { kind: 'added' };
  }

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
   */
  #changesAgain(effects: readonly Effect[]): boolean {
    return effects.some((effect) => isAnswered(effect, this.#options.index) && this.#overlay.hasChanged(effect));
  }

  #evaluate(
    { command: sent, idempotencyKey: key }: CommandRequest,
    view: GraphView,
    nextId: () => EntityId,
  ): Evaluation {
    const { index, date: now, declarations, functions } = this.#options;
    this.#end.applied = view;
    try {
      const command = sent.matches === undefined ? sent : this.#checked(sent, sent.matches);
      return evaluate({ view: this.#overlay, command, key, now, index, nextId, declarations, functions });
    } finally {
      this.#end.applied = null;
    }
  }

  #checked(command: Command, matches: Matches): Command {
    const { changesAfter, declarations } = this.#options;
    const changes = changesAfter?.(matches.asOfIndex)?.concat(this.records.flatMap(({ effects }) => effects));
    return withCheckedMatches(command, matches, { view: this.#overlay, declarations, changes });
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

/** An entry that the leader has appended, and that is not committed and applied here yet. */
export interface EntryInFlight {
  readonly index: LogIndex;
  readonly term: Term;
  /** Empty for the leader's own entries. */
  readonly commands: readonly PendingCommand[];
  /** Null for the leader's own entries: nothing is evaluated on top of them. */
  readonly changes: Changes | null;
  readonly bytes: number;
  readonly appendedAt: number;
}

/** The changes of an entry that is not applied yet. The next entry is evaluated on top of them. */
interface Changes {
  readonly records: readonly Pick<CommandRecord, 'outcome' | 'effects'>[];
  readonly time: EntryMoment['time'];
  /** The latest stamp of a key from the future, in this entry or before it. */
  readonly futureUntil: EntryMoment['keyTimes']['futureUntil'];
}

const entriesMax = 16;
/**
 * An entry with enough commands waits at most this long for the last one to commit. Between nearby nodes a commit takes less, and waiting
 * for it makes fewer and larger entries, which cost less.
 */
const apartMs = 10;
/**
 * After an entry of this size, such as one of an import, the next one waits until it is applied. Evaluating and applying such an entry
 * takes longer than its commit, and keeping its effects would take too much memory.
 */
const largeBytes = 32_000;
/**
 * If the oldest entry has waited this long, there may be no majority, and nothing more is appended. A command that is not in the log has
 * certainly not taken effect, so its client gets a clear refusal instead of OUTCOME_UNKNOWN.
 */
const stalledMs = 250;
/**
 * After this many entries or bytes in a row, the leader waits until all of them are applied. Its own entries can only be appended then, and
 * until then the effects of the whole row are kept in memory.
 */
const rowMax = { entries: 64, bytes: 500_000 };

/**
 * The leader's entries that are appended and not applied yet, the oldest first. The next entry is evaluated on top of them and need not
 * wait for their commit, because it can only be committed after them.
 */
export class EntriesInFlight {
  /** The graph on which the next entry is evaluated. */
  readonly end = new LogEnd();
  #entries: EntryInFlight[] = [];
  /** The entries and bytes that were added since no entry was in flight. */
  #row = { entries: 0, bytes: 0 };

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** Their effects, in order. */
  get effects(): readonly Effect[] {
    return this.#entries.flatMap(({ changes }) => changes?.records.flatMap(({ effects }) => effects) ?? []);
  }

  /** The index of the last one; null: there is none. */
  get lastIndex(): LogIndex | null {
    return this.#entries.at(-1)?.index ?? null;
  }

  /**
   * In how many milliseconds an entry with this number of commands may be appended. 0: now. Infinity: not before another entry is applied.
   * An entry with less than half the commands of the last one waits for more, because each entry has a fixed cost.
   */
  waitMs(commands: number, nowMs: number): number {
    const last = this.#entries.at(-1);
    const oldest = this.#entries[0];
    if (last === undefined || oldest === undefined) return 0;
    const isRowFull = this.#row.entries >= rowMax.entries || this.#row.bytes >= rowMax.bytes;
    const isLast = last.changes === null || last.bytes >= largeBytes || this.#entries.length === entriesMax;
    if (isLast || isRowFull || nowMs - oldest.appendedAt >= stalledMs) return Infinity;
    return commands * 2 < last.commands.length ? Infinity : Math.max(0, last.appendedAt + apartMs - nowMs);
  }

  add(entry: EntryInFlight): void {
    this.#row.entries += 1;
    this.#row.bytes += entry.bytes;
    this.#entries.push(entry);
    // Nothing is evaluated on top of a large entry.
    if (entry.bytes < largeBytes) for (const { effects } of entry.changes?.records ?? []) this.end.add(effects);
  }

  /** Removes the entry with this index, which is the oldest. Null: it is not one of them. */
  take(index: LogIndex): EntryInFlight | null {
    if (this.#entries[0]?.index !== index) return null;
    const entry = this.#entries.shift() ?? null;
    if (this.isEmpty) this.clear();
    return entry;
  }

  clear(): void {
    this.#entries = [];
    this.#row = { entries: 0, bytes: 0 };
    this.end.clear();
  }

  /** The times of the next entry. `now`: the times if everything in the log were applied. */
  follow(now: EntryMoment): EntryMoment {
    const last = this.#entries.at(-1)?.changes ?? null;
    if (last === null) return now;
    const time = Math.max(now.time, last.time);
    return {
      time,
      date: now.date === now.time ? time : now.date,
      keyTimes: { ...now.keyTimes, futureUntil: Math.max(now.keyTimes.futureUntil, last.futureUntil) },
    };
  }
}

/**
 * The graph at the end of the log: what is applied here, with the effects of later entries on top. Effects are new values, so applying them
 * twice does no harm. Clear them before an entry of another leader is applied.
 */
export class LogEnd {
  /**
   * The applied graph for the command under evaluation: the cache, and the values that were loaded for the command. Null between
   * evaluations.
   */
  applied: GraphView | null = null;
  readonly #applied: GraphView;
  #overlay: GraphOverlay | null = null;

  constructor() {
    const applied = (): GraphView => {
      assert(this.applied !== null, 'the graph is read only while a command is evaluated');
      return this.applied;
    };
    this.#applied = {
      entity: (id) => applied().entity(id),
      unique: (type, key) => applied().unique(type, key),
      association: (from, type, to) => applied().association(from, type, to),
      count: (from, type) => applied().count(from, type),
      list: (from, type, length) => applied().list(from, type, length),
    };
  }

  get view(): GraphView {
    return this.#overlay ?? this.#applied;
  }

  /** Adds the effects of the next entry. */
  add(effects: readonly Effect[]): void {
    this.#overlay ??= new GraphOverlay(this.#applied);
    this.#overlay.apply(effects);
  }

  /** Removes all effects. Called when no entry is in flight any more. */
  clear(): void {
    this.#overlay = null;
  }
}
