/**
 * Runs the triggers of one command, until none of them changes anything. Changed entities wait in a queue. A trigger gets its
 * entity as it is at its turn, and as `before` what it got in its last run. So it sees each change once.
 */
import { typesIn, type Declarations } from '../declarations.ts';
import { addBacklog, UnmarkedView, type DeferredTrigger } from '../deletion/deferred-triggers.ts';
import { walkOf, type DeletionWalk } from '../deletion/deletion-walk.ts';
import { isDoomed, noteDoomed } from '../deletion/doomed.ts';
import { KeptItems } from '../deletion/kept-items.ts';
import { keepJobs, type Job } from '../deletion/kept-jobs.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import { undoDoomedWrites } from '../deletion/undo-doomed-writes.ts';
import type { Entity } from '../entity.ts';
import { assert, GraphError } from '../errors.ts';
import { idsPerEntryMax, type EntityId } from '../identifiers.ts';
import { jsonEqual, mergeProperties } from '../json.ts';
import { deletionWritersMax, triggerDepthMax } from '../limits.ts';
import { textType } from '../long-texts.ts';
import { oncePer } from '../once-per.ts';
import type { Effect, OperationResult } from '../payload/log-payload.ts';
import { entityTypeName } from '../schema-names.ts';
import type { AppFunctions, EntityChange, FunctionContext, TriggerScope } from './app-functions.ts';
import type { Operation } from './command.ts';
import { DraftHistory } from './draft-history.ts';
import { GraphDraft, type Deletion } from './graph-draft.ts';
import { KeysMissing, readEach, type GraphView } from './graph-view.ts';
import { Refusal } from './refusal.ts';
import { validateCommand } from './validate.ts';
import { wantsAssociation, wantsChange, wantsLoss, type WantedChanges } from './wanted-changes.ts';

interface TriggersOptions extends TriggerScope {
  /** Checks a change as at the end of a command, and adds what follows from it. `before`: the graph without it. */
  readonly complete: (step: GraphDraft, before: GraphView) => void;
  /** Runs a trigger as a later commit would, and drops its effects. Returns whether it has asked for anything. */
  readonly tryDeferred: (run: DeferredRun) => boolean;
}

export interface DeferredRun extends Pick<FunctionContext, 'actor' | 'key'> {
  readonly trigger: DeferredTrigger;
  /** The deletions that it is about. */
  readonly roots: readonly Deletion[];
  readonly cause: Run | null;
  readonly nextId: () => EntityId;
}

/** The run of a trigger. */
interface Run {
  readonly entity: Entity;
  /** The run that has changed the entity. Null: the command itself has. */
  readonly cause: Run | null;
  /** How many runs lead to this one, itself included. */
  readonly depth: number;
  readonly isIncomplete: boolean;
}

/** Why an entity is in the queue. */
interface Due {
  readonly cause: Run | null;
  /** The effects on it since its last run. */
  readonly effects: Effect[];
}

/** What the last run of an entity's trigger has got. */
interface Seen {
  readonly now: Entity | null;
  /** Of `DraftHistory`. */
  readonly moment: number;
  readonly largeDeletions: number;
}

interface Turn extends EntityChange, Run {
  /** If the trigger does not want the change, its turn counts as a run that has done nothing. */
  readonly isWanted: boolean;
}

/** What the check of large deletions keeps from one evaluation to the next. */
interface WalkedTriggers {
  /** The jobs of the triggers, or the triggers themselves if they are deferred. */
  readonly kept: KeptItems;
  /** The entities whose triggers have changed something, or have run for other reasons. Each evaluation visits them again. */
  readonly repeated: Set<EntityId>;
  /** Those whose triggers have asked for a change without effect, perhaps because a repeated one had made it. */
  readonly idle: Set<EntityId>;
}

export class Triggers {
  readonly #options: TriggersOptions;
  readonly #draft: GraphDraft;
  readonly #history: DraftHistory;
  readonly #queue = new Map<EntityId, Due>();
  readonly #seen = new Map<EntityId, Seen>();
  #incomplete: ReadonlySet<EntityId> = new Set();
  /** How often triggers have asked for a change, with or without effect. */
  #askedChanges = 0;
  #largeDeletions = 0;
  /** The run that has begun the last of them. */
  #deleter: Run | null = null;
  #deletionWriters = 0;
  /** Why a trigger of a large deletion has ended between two changes. No later run counts. */
  #interruption: KeysMissing | null = null;

  constructor(options: TriggersOptions) {
    this.#options = options;
    this.#draft = options.context.draft;
    this.#history = new DraftHistory(options.context, options.view);
  }

  /** Call it when the command has changed everything. `incomplete`: imported entities, whose associations follow. */
  runAll(incomplete: ReadonlySet<EntityId>): void {
    this.#incomplete = incomplete;
    this.#largeDeletions = largeDeletionsOf(this.#draft);
    this.#enqueue(this.#draft.effects, null);
    this.#finish();
  }

  /** Runs a deferred trigger, and those that it causes. Returns whether it has asked for a change or a job. */
  runDeferred(run: DeferredRun): boolean {
    const { functions, shown } = this.#options;
    const { cause } = run;
    const [id, isDeleted] = run.trigger;
    const past = this.#graphBefore(run);
    const [now, before] = [isDeleted ? null : shown.now.entity(id), past.entity(id)];
    // Since the check, another command may have deleted an entity that was to stay, or the app may have changed.
    const wanted = before && functions.triggerOf(before.type);
    const isAmong = (changes: WantedChanges): boolean => (now === null ? changes.delete : changes.update !== false);
    if (!wanted || !isAmong(wanted)) return false;
    const depth = (cause?.depth ?? 0) + 1;
    const turn = { now, before, entity: before, cause, depth, isIncomplete: false, isAmong, isWanted: true };
    const { moment } = this.#history;
    this.#largeDeletions = largeDeletionsOf(this.#draft);
    functions.runTriggers([turn], { ...this.#contextOf(id, shown), before: past });
    this.#noteSeen(turn, moment);
    this.#follow(turn, moment);
    this.#finish();
    return this.#askedChanges + this.#draft.effectsCount > 0;
  }

  /**
   * The graph in which a deferred trigger reads `before`. An entity that stays is shown only the loss by these roots.
   * A deleted one is shown whole, also if a later deletion dooms it too.
   */
  #graphBefore({ roots, trigger: [, isDeleted] }: DeferredRun): RemainingGraph {
    const { declarations, deletions, index, isDeleting, now } = this.#draft;
    const isUndone = (id: EntityId): boolean => isDeleted || idsOf(roots).has(id);
    const view = new UnmarkedView(this.#options.view, isUndone);
    const draft = new GraphDraft({ view, declarations, index, now, isDeleting: isDeleting && !isDeleted });
    for (const deletion of deletions) if (deletion.isLarge && !isUndone(deletion.id)) draft.noteDeletion(deletion);
    return new RemainingGraph({ draft, progress: this.#options.context.progress });
  }

  /** The deletions of this command, without those that a deferred trigger is a part of. */
  get #roots(): readonly Deletion[] {
    return this.#draft.deletions.slice(this.#options.shown.before.draft.deletions.length);
  }

  #finish(): void {
    this.#runQueue();
    let walk: DeletionWalk | null = null;
    for (let walked = largeDeletionsOf(this.#options.shown.before.draft); walked < this.#largeDeletions;) {
      walked = this.#largeDeletions;
      walk = this.#walkDeletions();
      this.#runQueue();
    }
    if (walk !== null) this.#keep(walk);
  }

  /** Runs the triggers for a step of a large deletion. They can neither refuse it nor change anything. */
  runEach(onFailure: (error: Error) => void): void {
    const { functions, shown } = this.#options;
    const execute = (): never => {
      throw new Refusal('FORBIDDEN', 'a trigger can change nothing in the later commits of a deletion');
    };
    this.#enqueue(this.#draft.effects, null);
    for (const turn of this.#turnsOf([...this.#queue]))
      try {
        if (turn.isWanted) functions.runTriggers([turn], { ...shown, execute });
      } catch (error) {
        if (!(error instanceof Refusal) && !(error instanceof GraphError)) throw error;
        onFailure(error);
      }
  }

  /** Adds the entities with a trigger whose properties or associations these effects change. */
  #enqueue(effects: readonly Effect[], cause: Run | null): void {
    const { context, functions } = this.#options;
    const triggering = triggeringAssociations(functions, this.#draft.declarations);
    for (const effect of effects) {
      if (effect.kind === 'entity-put' || effect.kind === 'entity-removed') {
        const { id, type } = effect.kind === 'entity-put' ? effect.entity : effect;
        const isDeleted = effect.kind === 'entity-removed' ? type !== textType : effect.entity.deletingKey !== null;
        context.progress.hasDeletionTriggers ||= isDeleted;
        if (functions.triggerOf(type) !== undefined) this.#due(id, cause).effects.push(effect);
      } else if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
        const { from, type } = effect.kind === 'association-put' ? effect.association : effect;
        if (triggering.has(type)) this.#due(from, cause).effects.push(effect);
      }
    }
  }

  #due(id: EntityId, cause: Run | null): Due {
    return this.#queue.getOrInsertComputed(id, () => ({ cause, effects: [] }));
  }

  /** Triggers run together until one asks for a change, which may outdate what the others would get. */
  #runQueue(): void {
    const missing: KeysMissing[] = [];
    for (let length = Infinity; this.#queue.size > 0;) {
      const part = this.#nextPart(length);
      try {
        length = this.#runPart(part) ? 2 * length : 1;
      } catch (error) {
        const isLack = error instanceof KeysMissing && !error.isPause;
        if (isLack) missing.push(error);
        else if (missing.length === 0) throw error;
        else break;
        // The others still run, so that what they lack is loaded together with this.
        for (const [id] of part) this.#queue.delete(id);
      }
    }
    if (missing.length > 0) throw new KeysMissing(missing.flatMap(({ keys }) => keys));
  }

  /** The first entities of the queue, as far as the same graph is `before` for them. */
  #nextPart(length: number): readonly (readonly [EntityId, Due])[] {
    const part: [EntityId, Due][] = [];
    let moment: number | undefined;
    for (const entry of this.#queue) {
      const own = this.#seen.get(entry[0])?.moment;
      if (part.length > 0 && (own !== moment || part.length === length)) break;
      moment = own;
      part.push(entry);
    }
    return part;
  }

  /** Returns false if a trigger has asked for a change. The entities after it then stay in the queue. */
  #runPart(part: readonly (readonly [EntityId, Due])[]): boolean {
    const { functions, shown } = this.#options;
    const turns = this.#turnsOf(part);
    const wanted = turns.filter(({ isWanted }) => isWanted);
    const [first] = wanted;
    const { moment } = this.#history;
    const context = first && this.#contextOf(first.entity.id, shown);
    const last = context && functions.runTriggers(wanted, context);
    const writer = turns.find((turn) => turn === last);
    for (const turn of turns) {
      this.#noteSeen(turn, moment);
      if (turn === writer) break;
    }
    for (const [id] of part) {
      this.#queue.delete(id);
      if (id === writer?.entity.id) break;
    }
    if (writer !== undefined) this.#follow(writer, moment);
    return writer === undefined;
  }

  #noteSeen({ entity, now }: Turn, moment: number): void {
    this.#seen.set(entity.id, { now, moment, largeDeletions: this.#largeDeletions });
  }

  /** Takes in what a run has changed since a moment. */
  #follow(run: Run, moment: number): void {
    this.#enqueue(this.#history.effectsSince(moment), run);
    const largeDeletions = largeDeletionsOf(this.#draft);
    if (largeDeletions > this.#largeDeletions) this.#deleter = run;
    this.#largeDeletions = largeDeletions;
  }

  #contextOf(id: EntityId, shown: FunctionContext): FunctionContext {
    const before = this.#graphOf(this.#seen.get(id));
    return { ...shown, before, execute: (operations) => this.#execute(operations) };
  }

  /** The graph at the last run of a trigger, or else before the command. */
  #graphOf(seen: Seen | undefined): RemainingGraph {
    return seen === undefined ? this.#options.shown.before : this.#history.graphAt(seen.moment);
  }

  #turnsOf(part: readonly (readonly [EntityId, Due])[]): readonly Turn[] {
    const draft = this.#draft;
    draft.need(part.map(([id]) => ({ kind: 'entity', id })));
    return readEach(part, ([id, { cause, effects }]) => {
      const [entity, seen] = [this.#walkedEntity(id), this.#seen.get(id)];
      const now = entity === null || isDoomed(draft, id) ? null : present(entity);
      // A later commit deletes it, so the check of that deletion runs its trigger.
      if (now !== entity && seen === undefined) return [];
      if (seen?.largeDeletions === this.#largeDeletions && this.#isAsSeen(now, seen, effects)) return [];
      return this.#turnOf(id, now, { cause, effects }) ?? [];
    }).flat();
  }

  /** The entity as the check of a large deletion visits it. It visits marked ones only if it defers their triggers. */
  #walkedEntity(id: EntityId): Entity | null {
    const entity = this.#draft.entity(id);
    return this.#options.context.progress.defersTriggers ? entity : present(entity);
  }

  /** A trigger may change a value and set it back, or empty a list and fill it again. */
  #isAsSeen(now: Entity | null, seen: Seen, effects: readonly Effect[]): boolean {
    if (!jsonEqual(now?.properties ?? null, seen.now?.properties ?? null)) return false;
    return effects.every((effect) => {
      if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') return true;
      const { from, type, to } = effect.kind === 'association-put' ? effect.association : effect;
      const past = this.#history.graphAt(seen.moment).draft;
      const old = this.#draft.isNew(to) && !past.isNew(to) ? null : past.association(from, type, to);
      return jsonEqual(old?.properties ?? null, this.#draft.association(from, type, to)?.properties ?? null);
    });
  }

  /** The next run of a trigger for the entity. Null if no trigger sees it. */
  #turnOf(id: EntityId, now: Entity | null, { cause, effects }: Due): Turn | null {
    const { functions, shown } = this.#options;
    const seen = this.#seen.get(id);
    const before = seen !== undefined ? seen.now : this.#draft.isNew(id) ? null : shown.before.entity(id);
    const entity = now ?? before;
    const wanted = entity && functions.triggerOf(entity.type);
    if (!wanted) return null;
    const graphs = () => ({ now: shown.now, before: this.#graphOf(seen) });
    const isAmong = (changes: WantedChanges): boolean => wantsChange(changes, { now, before, effects, graphs });
    const isIncomplete = this.#incomplete.has(id) || cause?.isIncomplete === true;
    let repeats = 0;
    for (let run = cause; run !== null; run = run.cause) if (run.entity.id === id) repeats += 1;
    const depth = (cause?.depth ?? 0) + 1;
    const turn = { now, before, entity, cause, depth, isIncomplete, repeats, isAmong, isWanted: isAmong(wanted) };
    if (turn.isWanted && depth > triggerDepthMax) throw tooDeep(turn, this.#draft.declarations);
    return turn;
  }

  /** Each change of a trigger is whole by itself, so that the next trigger reads a valid graph. */
  #execute(operations: readonly Operation[]): readonly OperationResult[] {
    const { execute, complete, context, view } = this.#options;
    const draft = this.#draft;
    if (operations.length === 0) {
      this.#askedChanges += 1;
      return [];
    }
    if (context.progress.leader?.isReadyFor?.({ operations }, draft.view) === false)
      context.progress.pause({ kind: 'schema' });
    const end = (step: GraphDraft): void => {
      complete(step, draft.view);
      this.#history.add(step);
    };
    const largeDeletions = largeDeletionsOf(draft);
    this.#askedChanges += 1;
    const results = execute(operations, end);
    if (largeDeletionsOf(draft) > largeDeletions)
      draft.allOrNothing((step) => {
        undoDoomedWrites(step, view);
        end(step);
      });
    return results;
  }

  /**
   * Runs the trigger of each entity that the later commits of large deletions will change or delete, on the result of them all.
   * Unless they are deferred, their changes are a part of this commit. The jobs of those that change nothing are kept for the later ones.
   */
  #walkDeletions(): DeletionWalk {
    const { context, functions, shown } = this.#options;
    const { draft, progress } = context;
    const walk = walkOf(draft, progress, {
      name: progress.defersTriggers ? 'deferred triggers' : 'triggers',
      basis: functions.version,
      roots: this.#roots,
      visitsRoots: progress.defersTriggers,
      isWanted: (association) =>
        typesIn(association.toType).some((type) => {
          const wanted = functions.triggerOf(type);
          return wanted !== undefined && wantsLoss(wanted, { association, type }, draft.declarations);
        }),
    });
    noteDoomed(draft, walk.doomed);
    const cause = this.#deleter;
    readEach([...walkedTriggers(walk).repeated], (id) => {
      if (walk.isEnd(id)) this.#visit(id, { walk, cause, budget: shown.budget });
      else stopRepeating(walk, id);
    });
    // The triggers have already seen the loss of what an earlier deletion dooms.
    const wasDoomed = (id: EntityId): boolean => !draft.isNew(id) && isDoomed(shown.before.draft, id);
    walk.finish(draft, (id) => this.#visit(id, { walk, cause, budget: {} }), wasDoomed);
    // Earlier triggers did not know of a deletion that has begun since. Its steps make the walk visit their entities again.
    const { leader } = progress;
    if (leader?.isDeleting && leader.deletionsBegun !== walk.deletionsBegun && walk.hasFoundAny)
      progress.pause({ kind: 'deletions' });
    return walk;
  }

  #visit(id: EntityId, { walk, cause, budget }: { walk: DeletionWalk; cause: Run | null; budget: object }): void {
    const { idle, kept, repeated } = walkedTriggers(walk);
    const seen = this.#seen.get(id);
    if (seen !== undefined) {
      if (seen.largeDeletions < this.#largeDeletions) this.#due(id, cause);
      return void repeated.add(id);
    }
    const draft = this.#draft;
    const entity = draft.isNew(id) ? null : this.#walkedEntity(id);
    const next = entity && this.#turnOf(id, isDoomed(draft, id) ? null : present(entity), { cause, effects: [] });
    const turn = next?.isWanted ? next : null;
    if (turn !== null && this.#options.context.progress.defersTriggers) {
      repeated.delete(id);
      return kept.set(id, this.#deferred(turn));
    }
    const [{ moment }, askedChanges] = [this.#history, this.#askedChanges];
    const jobs = turn === null ? [] : this.#jobsOf(turn, budget);
    if (turn === null || this.#history.moment === moment) {
      if (this.#askedChanges > askedChanges) idle.add(id);
      stopRepeating(walk, id);
      return kept.set(id, jobs.map(keptJob));
    }
    // The leader then defers the triggers.
    if (++this.#deletionWriters > deletionWritersMax)
      throw new Refusal(
        'TOO_LARGE',
        `more than ${deletionWritersMax} triggers would change something for this deletion`,
      );
    repeated.add(id);
    if (jobs.length > 0) this.#options.shown.addJobs(jobs);
    this.#noteSeen(turn, moment);
    this.#queue.delete(id);
    this.#follow(turn, moment);
  }

  /** Tries a trigger, which may refuse. Returns what to keep of it: nothing, if it has nothing to do. */
  #deferred({ cause, depth, entity, now }: Turn): readonly DeferredTrigger[] {
    const { shown, tryDeferred } = this.#options;
    const trigger = [entity.id, now === null] as const;
    // The ids of a later entry are free, and are dropped with the effects.
    const nextId = idsOfEntry(this.#draft.index + depth);
    return tryDeferred({ trigger, roots: this.#roots, cause, nextId, actor: shown.actor, key: shown.key })
      ? [trigger]
      : [];
  }

  /** Runs one trigger, and returns the jobs for which it asks. */
  #jobsOf(turn: Turn, budget: object): readonly Operation[] {
    const { functions, shown } = this.#options;
    const { moment } = this.#history;
    const jobs: Operation[] = [];
    const addJobs: FunctionContext['addJobs'] = (operations) => {
      validateCommand({ operations }, this.#draft.declarations);
      jobs.push(...operations);
    };
    try {
      functions.runTriggers([turn], this.#contextOf(turn.entity.id, { ...shown, addJobs, budget }));
    } catch (error) {
      if (!(error instanceof KeysMissing)) throw this.#interruption ?? error;
      if (this.#history.moment > moment) this.#interruption ??= error;
      throw error;
    }
    if (this.#interruption !== null) throw this.#interruption;
    return jobs;
  }

  /** Stores what the walk has left for the later commits. */
  #keep(walk: DeletionWalk): void {
    const { context, shown } = this.#options;
    const { defersTriggers } = context.progress;
    const { idle, kept } = walkedTriggers(walk);
    const texts = kept.texts((id) => walk.isEnd(id) && !this.#seen.has(id));
    // If the jobs are not kept, the steps run the triggers again. That would not do for triggers that write.
    if (texts === null && !defersTriggers && this.#askedChanges + idle.size === 0) return;
    if (texts === null)
      throw new Refusal('TOO_LARGE', 'the triggers of this deletion have too much to do: delete a part first');
    const roots = this.#roots.filter(({ id, isLarge }) => isLarge && this.#draft.entity(id) !== null);
    keepJobs(context, defersTriggers ? [] : texts, roots);
    if (defersTriggers && texts.length > 0) addBacklog(context, texts, { ...shown.sender(), roots });
  }
}

/** Gives out the ids of a log entry, and refuses to go beyond them. */
export function idsOfEntry(index: number): () => EntityId {
  let count = 0;
  return () => {
    if (count < idsPerEntryMax) return (index * idsPerEntryMax + count++) as EntityId;
    throw new Refusal('TOO_LARGE', `the functions create more than ${idsPerEntryMax} entities at once`);
  };
}

const idsOf = oncePer((deletions: readonly Deletion[]) => new Set(deletions.map(({ id }) => id)));

const walkedTriggers = oncePer<DeletionWalk, WalkedTriggers>(() => ({
  kept: new KeptItems(),
  repeated: new Set(),
  idle: new Set(),
}));

/** Another command has come in between. The change that this trigger made may now be up to one of the idle ones. */
function stopRepeating(walk: DeletionWalk, id: EntityId): void {
  const { idle, repeated } = walkedTriggers(walk);
  if (repeated.delete(id)) for (const other of idle) walk.visitAgain(other);
}

const triggeringOfVersion = oncePer<object, WeakMap<Declarations, ReadonlySet<string>>>(() => new WeakMap());

/** The association types whose changes a trigger wants. */
function triggeringAssociations(functions: AppFunctions, declarations: Declarations): ReadonlySet<string> {
  return triggeringOfVersion(functions.version ?? functions).getOrInsertComputed(declarations, () => {
    const all = [...declarations.associations].filter(([type, { fromType }]) =>
      typesIn(fromType)
        .flatMap((each) => functions.triggerOf(each) ?? [])
        .some((wanted) => wantsAssociation(wanted, type)),
    );
    return new Set(all.map(([type]) => type));
  });
}

function largeDeletionsOf({ deletions }: GraphDraft): number {
  return deletions.filter(({ isLarge }) => isLarge).length;
}

function keptJob(operation: Operation): Job {
  assert(operation.kind === 'create-entity', `a job is created, and not made by ${operation.kind}`);
  return { type: operation.type, properties: mergeProperties({}, operation.properties) };
}

/** An entity that is marked for a large deletion is gone for everybody. */
function present(entity: Entity | null): Entity | null {
  return entity?.deletingKey === null ? entity : null;
}

/** Names the last turn of the cycle: back to the same entity, or else to one of the same type. */
function tooDeep(last: Run, declarations: Declarations): Refusal {
  const chain: Entity[] = [];
  for (let run = last.cause; run !== null; run = run.cause) chain.push(run.entity);
  const positions = [
    chain.findIndex(({ id }) => id === last.entity.id),
    chain.findIndex(({ type }) => type === last.entity.type),
  ];
  const cycle = chain.slice(0, (positions.find((position) => position >= 0) ?? chain.length) + 1);
  const names = [...cycle.toReversed(), last.entity].map(({ type }) => entityTypeName(declarations, type));
  const hint = positions[0] === 0 ? '. A trigger also runs for its own change, so let it count from `before`' : '';
  return new Refusal(
    'LIMIT_EXCEEDED',
    `triggers still cause each other after ${triggerDepthMax} steps: ${names.join(' -> ')}${hint}`,
  ).about({ reason: 'TRIGGER_CYCLE' });
}
