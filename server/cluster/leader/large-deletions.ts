import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { Command } from '#server/graph/evaluation/command.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { KeysMissing } from '#server/graph/evaluation/graph-view.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '#server/graph/identifiers.ts';
import { FunctionFailed, type AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { triggerDeletionStep } from '#server/graph/evaluation/evaluate.ts';
import { entityOfKey } from '#server/graph/deletion/delete-entity.ts';
import { deletionStep, takesFromTriggers, type Descent } from '#server/graph/deletion/large-deletion.ts';
import { deletionStepEffectsMax } from '#server/graph/limits.ts';
import type { AppliedEntry, CommandRecord, Outcome } from '#server/graph/payload/log-payload.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import type { NodeCore } from '../node-core.ts';
import { loadAndWait } from '../read-view/fills.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';
import type { OwnEntries } from './background-work.ts';
import type { KeyMemory } from './key-memory.ts';
import type { EntryHead } from './log-clock.ts';
import type { StoreReads } from './store-reads.ts';
import { TriggerBacklogs, type TriggerBacklogsOptions } from './trigger-backlogs.ts';

interface LargeDeletionsOptions extends TriggerBacklogsOptions, Pick<NodeCore, 'self'> {
  readonly storeReads: Pick<StoreReads, 'read'>;
  readonly keys: KeyMemory;
}

/** What triggers need to know of the command that began a deletion. */
interface Sender {
  readonly actor?: Command['actor'];
}

interface Deletion {
  readonly id: EntityId;
  /** The hash of the command that began it; null if not known yet. */
  hash: string | null;
  /** The client that sent that command. */
  client: string | undefined;
  /** The log does not hold it, so it is empty at any other leader. */
  sender: Sender;
  descent: Descent;
  pinned: PinnedValues;
  isLoading: boolean;
  /** How many edges of a list the next step removes at most. It adapts to the time that the functions of the app take. */
  edgesMax: number;
}

/** How many marked entities are remembered. The database knows all of them. */
const rememberedMax = 1_000;
/** How many deletions load values for their next step at once. Each holds thousands of edges. */
const fetchingMax = 16;
/** The most edges that one step removes from a list. */
const edgesPerStepMax = bound(deletionStepEffectsMax, { small: 1 });
/** If the functions of the app take longer for one step, it is made smaller. The leader answers nobody while they run. */
const functionsMsMax = 50;

/** The functions of the app need more time or more ids than one step has. */
class StepTooLarge extends Error {
  /** How many entities the functions had seen by then. */
  readonly seen: number;

  constructor(seen: number) {
    super(`the step is too large after ${seen} entities`);
    this.seen = seen;
  }
}

/**
 * Deletions that take more than one commit; the first one marks the entity. Every node knows from the log which entities were marked
 * lately. The leader continues their deletion, one step per entry. It asks the database for marked entities that it does not remember,
 * until there are none left.
 */
export class LargeDeletions implements OwnEntries {
  readonly #options: LargeDeletionsOptions;
  /** Marked entities, in the order in which their deletion continues. */
  readonly #deletions = new Map<EntityId, Deletion>();
  /** The database may know of marks that are not remembered here. */
  #mayBeMore = false;
  /** The last entry with a mark that was not remembered, because `rememberedMax` was reached. */
  #skippedAt = 0 as LogIndex;
  /** The database is being asked for more, or was within the last `retryMs`. */
  readonly #asking = { isLoading: false };
  /** For loading the key `deletionUnderWay`. Null: the graph is known not to have it. */
  #announcement: Pick<Deletion, 'pinned' | 'isLoading'> | null = null;
  /** The dependents that this step marks take over its sender. */
  #lastStep: { readonly index: LogIndex; readonly sender: Sender } | null = null;
  readonly #backlogs: TriggerBacklogs;
  /** Deferred triggers and removals alternate. */
  #areTriggersNext = false;

  constructor(options: LargeDeletionsOptions) {
    this.#options = options;
    this.#backlogs = new TriggerBacklogs(options);
  }

  /** Whether the applied graph may have a marked entity. */
  get isUnderWay(): boolean {
    return this.#deletions.size > 0 || this.#mayBeMore;
  }

  /** Whether the deletion of this entity may be unfinished. */
  mayHave(id: EntityId): boolean {
    return this.#deletions.has(id) || this.#mayBeMore;
  }

  /** Call it when the entry that marks the entity is applied. */
  noteSender(id: EntityId, { actor }: Command): void {
    const deletion = this.#deletions.get(id);
    if (deletion !== undefined) deletion.sender = { actor };
  }

  onLeadership(): void {
    this.#lastStep = null;
    this.#backlogs.clear();
    // A leader with another schema may have taken these dependents out of the deletion.
    for (const deletion of this.#deletions.values()) deletion.descent = [];
    // If the tail reaches back to the first entry, this node has seen every mark.
    this.#mayBeMore ||= this.#options.cache.tail.horizon > 0;
    this.#expectAnnouncement();
  }

  onApplied({ index, payload }: AppliedEntry): void {
    if (payload?.kind !== 'mutations') return;
    for (const record of payload.records) {
      for (const effect of record.effects) {
        if (effect.kind === 'entity-removed') this.#deletions.delete(effect.id);
        if (effect.kind !== 'entity-put' || effect.entity.deletingKey === null) continue;
        this.#options.background.schedule();
        if (this.#begin(effect.entity.id, this.#lastStep?.index === index ? this.#lastStep.sender : {})) continue;
        this.#mayBeMore = true;
        this.#skippedAt = index;
      }
    }
  }

  onRestart(): void {
    this.#deletions.clear();
    this.#backlogs.clear();
    this.#mayBeMore = true;
  }

  next(entry: EntryHead): Uint8Array | null {
    // Without the record of the schema, edges of types that only the record knows would be left behind.
    if (this.#options.schema.stored === null) return null;
    if (this.#mayBeMore && !this.#asking.isLoading && this.#deletions.size < rememberedMax / 2)
      this.#options.background.load(this.#asking, this.#askForMore());
    if (this.#deletions.size === 0) return this.#mayBeMore ? null : this.#announceEnd(entry);
    const held = this.#backlogs.refresh(entry);
    if (held === null) return null;
    const triggers = () => this.#backlogs.next(entry, { ids: [...this.#deletions.keys()], mayBeMore: this.#mayBeMore });
    const removal = () => this.#nextRemoval(entry, held);
    this.#areTriggersNext = !this.#areTriggersNext;
    const record = this.#areTriggersNext ? (triggers() ?? removal()) : (removal() ?? triggers());
    if (record !== null) return this.#encode(record, entry);
    return this.isUnderWay ? null : this.#announceEnd(entry);
  }

  /** The next step that removes rows. `held`: the marked entities whose triggers are still to run. */
  #nextRemoval(entry: EntryHead, held: ReadonlySet<EntityId>): CommandRecord | null {
    let fetching = 0;
    for (const deletion of this.#deletions.values()) {
      if (fetching === fetchingMax) break;
      if (deletion.isLoading) fetching += 1;
      if (deletion.isLoading || held.has(deletion.id)) continue;
      const { edgesMax } = deletion;
      const record = this.#step(deletion, entry, held);
      if (record === null) {
        // The smaller step is tried in another tick, since this one has taken long.
        if (deletion.edgesMax < edgesMax) return null;
        if (deletion.isLoading) fetching += 1;
        continue;
      }
      // The next step does not need the values of this one.
      deletion.pinned = new PinnedValues(this.#options.cache);
      this.#expectAnnouncement();
      this.#lastStep = { index: entry.index, sender: deletion.sender };
      this.#putLast(deletion);
      return record;
    }
    return null;
  }

  /** Deletions take turns, so that a short one does not wait for the end of a long one. */
  #putLast(deletion: Deletion): void {
    this.#deletions.delete(deletion.id);
    this.#deletions.set(deletion.id, deletion);
  }

  #encode(record: CommandRecord, { index, time, keyTimes }: EntryHead): Uint8Array {
    return encodePayload({ kind: 'mutations', time, leader: this.#options.self, records: [record], keyTimes }, index);
  }

  #expectAnnouncement(): void {
    this.#announcement ??= { pinned: new PinnedValues(this.#options.cache), isLoading: false };
  }

  /** Removes the key by which readers know that a deletion is under way. */
  #announceEnd(entry: EntryHead): Uint8Array | null {
    const { background } = this.#options;
    const announcement = this.#announcement;
    if (announcement === null || announcement.isLoading) return null;
    const { type, key } = deletionUnderWay;
    const found = announcement.pinned.unique(type, key);
    if (found === undefined)
      background.load(announcement, loadAndWait(this.#options, announcement.pinned, [deletionUnderWay]));
    if (found === null) this.#announcement = null;
    if (typeof found !== 'number') return null;
    const effects = [{ kind: 'key-removed', type, key }] as const;
    return this.#encode(
      { key: `${type}Ended:${entry.index}`, hash: '', outcome: { kind: 'done', results: [] }, effects },
      entry,
    );
  }

  /** Remembers a marked entity. Returns false if `rememberedMax` is reached. */
  #begin(id: EntityId, sender: Sender = {}): boolean {
    if (this.#deletions.has(id)) return true;
    if (this.#deletions.size === rememberedMax) return false;
    const pinned = new PinnedValues(this.#options.cache);
    this.#deletions.set(id, {
      id,
      hash: null,
      client: undefined,
      sender,
      descent: [],
      pinned,
      isLoading: false,
      edgesMax: edgesPerStepMax,
    });
    return true;
  }

  #step(deletion: Deletion, entry: EntryHead, held: ReadonlySet<EntityId>): CommandRecord | null {
    const { background, functions, keys, schema } = this.#options;
    const { id, pinned } = deletion;
    let key: string | null = null;
    try {
      const entity = pinned.entity(id);
      if (entity === undefined) throw new KeysMissing([{ kind: 'entity', id }]);
      key = entity?.deletingKey ?? null;
      if (key === null) {
        this.#deletions.delete(id);
        return null;
      }
      // No client retries a mutation under this key.
      if (entityOfKey(key) !== null) deletion.hash = '';
      deletion.hash ??= keys.recorded(key)?.hash ?? null;
      deletion.client ??= keys.recorded(key)?.outcome.client;
      const { hash, client } = deletion;
      if (hash === null) throw KeysMissing.pause();
      const graph = { view: pinned, declarations: schema.declarations, index: entry.index, now: entry.date };
      const { descent, effects, finished } = deletionStep({
        ...graph,
        id,
        edgesMax: deletion.edgesMax,
        descent: deletion.descent,
        runTriggers: functions ? (draft) => this.#runTriggers(deletion, draft, functions) : undefined,
      });
      if (takesFromTriggers(new GraphDraft(graph), effects, held)) {
        background.load(deletion, background.pause());
        return null;
      }
      deletion.descent = descent;
      const outcome: Outcome = finished
        ? { kind: 'done', results: [{ id: null, changed: true, type: null }] }
        : { kind: 'pending' };
      return { key, hash, outcome: client === undefined ? outcome : { ...outcome, client }, effects };
    } catch (error) {
      if (error instanceof KeysMissing) background.load(deletion, this.#fetch(deletion, key, error.keys));
      else if (error instanceof StepTooLarge) {
        deletion.edgesMax = Math.max(1, Math.floor(Math.min(deletion.edgesMax, error.seen) / 2));
        background.schedule();
      } else {
        // A bug. The other deletions go first from now on.
        this.#putLast(deletion);
        throw error;
      }
      return null;
    }
  }

  /**
   * Runs the triggers for a step whose jobs the first commit has not kept: they were too many, or its leader had no functions.
   * Throws StepTooLarge, unless the step is as small as it can be.
   */
  #runTriggers(deletion: Deletion, draft: GraphDraft, functions: AppFunctions): void {
    const { clock, log } = this.#options;
    const { actor } = deletion.sender;
    const mayShrink = deletion.edgesMax > 1;
    const beganMs = clock.monotonicMs();
    let [ids, seen] = [0, 0];
    const nextId = (): EntityId => {
      if (ids < idsPerEntryMax) return (draft.index * idsPerEntryMax + ids++) as EntityId;
      throw mayShrink
        ? new StepTooLarge(seen)
        : new Refusal('TOO_LARGE', `they ask for more than ${idsPerEntryMax} jobs`);
    };
    const checkTime = (): void => {
      if (mayShrink && clock.monotonicMs() - beganMs > functionsMsMax) throw new StepTooLarge(seen);
      seen += 1;
    };
    const failures: Error[] = [];
    const onFailure = (error: Error): void => {
      // The function may have lacked the time that those before it took.
      if (error instanceof FunctionFailed) checkTime();
      failures.push(error);
    };
    triggerDeletionStep(draft, {
      functions: withCheck(functions, checkTime),
      view: deletion.pinned,
      actor,
      nextId,
      onFailure,
    });
    if (clock.monotonicMs() - beganMs < functionsMsMax / 2)
      deletion.edgesMax = Math.min(2 * deletion.edgesMax, edgesPerStepMax);
    const [failure] = failures;
    if (failure !== undefined)
      log.warn(
        { entity: deletion.id, refused: failures.length },
        `functions of the app cannot refuse a part of this deletion: ${failure.message}`,
      );
  }

  /** `key`: the idempotency key whose record has the hash of the command; null until the entity is known. */
  async #fetch(deletion: Deletion, key: string | null, missing: readonly CacheKey[]): Promise<void> {
    const { background, functions, storeReads } = this.#options;
    if (functions?.loading) await functions.loading;
    // Its triggers have to rest.
    else if (missing.length === 0 && deletion.hash !== null) await background.pause();
    await loadAndWait(this.#options, deletion.pinned, missing);
    if (deletion.hash !== null || key === null) return;
    const { mutations } = await storeReads.read({ keys: [], queries: [], mutations: [key] });
    // The hash is empty if the key has been forgotten since. It is not needed then, because the command can no longer be retried.
    deletion.hash = mutations[0]?.hash ?? '';
    deletion.client = mutations[0]?.outcome.client;
  }

  /**
   * Asks the database for marked entities, at most once per `retryMs`. Finished deletions stay in its answer until their last commit is
   * written.
   */
  async #askForMore(): Promise<void> {
    const { background, storeReads } = this.#options;
    // More than can be remembered, so that the answer also contains marks that are not remembered yet.
    const length = 2 * rememberedMax;
    const answer = await storeReads.read({ keys: [], queries: [{ kind: 'deleting', length }], mutations: [] });
    const [found] = answer.results;
    const ids = found?.kind === 'ids' ? found.ids : [];
    const begun = ids.filter((id) => this.#begin(id));
    this.#mayBeMore = ids.length === length || begun.length < ids.length || answer.asOfIndex < this.#skippedAt;
    background.schedule();
    await background.pause();
  }
}

/** The same functions. `check` is called before each function of a type, and may throw. */
function withCheck(functions: AppFunctions, check: () => void): AppFunctions {
  return {
    version: functions.version,
    loading: functions.loading,
    has: (name) => functions.has(name),
    triggerOf: (type) => functions.triggerOf(type),
    call: (mutation, context) => functions.call(mutation, context),
    runTriggers: (changes, context) => {
      check();
      return functions.runTriggers(changes, context);
    },
  };
}
