/**
 * The functions of an app (`instaface.functions.ts`), as the evaluation of a command sees them. `server/functions` runs them. They read and
 * change the draft of the command that calls them, so they see the end of the log, and no other commit comes in between.
 */
import { followComputed } from '../computed/follow-changes.ts';
import { inverseTypes, typesIn, type Declarations } from '../declarations.ts';
import { walkOf, type DeletionWalk } from '../deletion/deletion-walk.ts';
import { isDoomed, noteDoomed } from '../deletion/doomed.ts';
import { AskedJobs, keepJobs, type Job } from '../deletion/kept-jobs.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Entity } from '../entity.ts';
import { assert, GraphError } from '../errors.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import { mergeProperties } from '../json.ts';
import { oncePer } from '../once-per.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import { CommandAuthorization } from './authorization.ts';
import { CallerGraph } from './caller-graph.ts';
import type { Command, Operation, PropertyChanges, OperationOf } from './command.ts';
import { GraphDraft } from './graph-draft.ts';
import type { EvaluationContext } from './evaluation-context.ts';
import { Refusal } from './refusal.ts';
import { KeysMissing, readEach, type GraphView } from './graph-view.ts';
import { keysOfCommand } from './keys-of-command.ts';
import { validateCommand } from './validate.ts';

/** What the function of a mutation has returned: entities, or any other value as JSON. */
export type Returned = readonly EntityId[] | string;

export interface AppFunctions {
  /** Resolves when functions can be called again. Null: now. */
  readonly loading: Promise<void> | null;
  /** Whether the file has a function for this mutation. */
  has(name: string): boolean;
  /** Whether the file has a trigger for these entities: a function with the name of their type. */
  hasTrigger(type: EntityType): boolean;
  /**
   * Runs the function of a mutation, and returns its result. Like `runTriggers`, it is synchronous and bounded in time. Both throw
   * Refusal, KeysMissing if the command must be evaluated again, and FunctionFailed.
   */
  call(mutation: { readonly name: string; readonly input: PropertyChanges }, context: FunctionContext): Returned;
  /** Shows changed entities to their triggers, which may refuse the command. */
  runTriggers(changes: readonly EntityChange[], context: FunctionContext): void;
}

/** What a function sees and does of a command. */
export interface FunctionContext {
  readonly draft: GraphDraft;
  /** The graph that functions read: with the changes so far, and before the command. */
  readonly now: RemainingGraph;
  readonly before: RemainingGraph;
  readonly actor: Command['actor'];
  /** The caller as the rules know it after the changes so far, also where they do not bind functions. */
  readonly sender: () => Pick<Command, 'actor' | 'isOfReader'>;
  /** The idempotency key of the command, which is the same each time it is evaluated. */
  readonly key: string;
  /** Evaluates further operations as a part of the command: all of them, or none. No rules apply. */
  readonly carryOut: (operations: readonly Operation[]) => readonly OperationResult[];
  /** From now on, computed properties in the draft include what `carryOut` has changed. Otherwise they follow at the end of the command. */
  readonly followComputed: () => void;
  /** Null: the function of a mutation has all rights, as triggers always do. */
  readonly caller: CallerRights | null;
}

/** Reads and changes the graph under the rules. */
export interface CallerRights {
  /** What the caller may read, until the next change. */
  readonly graph: () => CallerGraph;
  /** Authorizes the operations like a mutation of the caller, on the graph with the changes so far. */
  readonly carryOut: FunctionContext['carryOut'];
}

/** Whether the function that a command calls has only the rights of its caller. */
export function bindsFunctions({ rules }: Declarations, { actor }: Command): boolean {
  return rules?.isStrict === true && actor !== undefined;
}

export interface EntityChange {
  /** Null: it is deleted. */
  readonly now: Entity | null;
  /** Null: it is new. */
  readonly before: Entity | null;
  /** It is being imported, and its associations follow. So its trigger may fail, and asks for no jobs. */
  readonly isIncomplete: boolean;
}

/** A function of the app has a bug, or took too long. Nothing is written to the log, so a later try can succeed. */
export class FunctionFailed extends GraphError {
  constructor(message: string) {
    super('FUNCTION_FAILED', message);
  }
}

interface CalledFunctionsOptions {
  readonly functions: AppFunctions;
  readonly evaluateOperation: (operation: Operation, context: EvaluationContext) => OperationResult;
  readonly context: EvaluationContext;
  /** The graph before the command. */
  readonly view: GraphView;
  readonly command: Command;
}

/** The functions of an app during one command. */
export class CalledFunctions {
  readonly #options: CalledFunctionsOptions;
  readonly #functionContext: FunctionContext;
  #followsComputed = false;
  #callerGraph: CallerGraph | null = null;

  constructor(options: CalledFunctionsOptions) {
    const { command, context, view } = options;
    const { draft, progress } = context;
    const { declarations, index, isDeleting, now } = draft;
    this.#options = options;
    this.#functionContext = {
      draft,
      now: new RemainingGraph(context),
      before: new RemainingGraph({ draft: new GraphDraft({ view, declarations, index, isDeleting, now }), progress }),
      actor: command.actor,
      sender: () => ({
        ...(command.actor !== undefined && { actor: this.#presentActor() }),
        isOfReader: command.isOfReader === true,
      }),
      key: context.key,
      carryOut: (operations) => this.#carryOut({ operations }),
      followComputed: () => {
        if (!this.#followsComputed) followComputed(draft, view);
        this.#followsComputed = true;
      },
      caller: bindsFunctions(declarations, command)
        ? {
            graph: () => (this.#callerGraph ??= new CallerGraph(this.#functionContext.now, this.#presentActor())),
            carryOut: (operations) => this.#carryOutAsCaller(operations),
          }
        : null,
    };
  }

  call(operation: OperationOf<'call'>): readonly OperationResult[] {
    const returned = this.#options.functions.call(operation, this.#functionContext);
    if (typeof returned === 'string') return [{ id: null, changed: true, type: null, value: returned }];
    if (returned.length === 0) return [{ id: null, changed: true, type: null }];
    return returned.map((id) => ({ id, changed: true, type: this.#functionContext.draft.entity(id)?.type ?? null }));
  }

  /** Call it when all operations are evaluated. `incomplete`: imported entities, whose associations follow. */
  runTriggers(incomplete: ReadonlySet<EntityId>): void {
    const changes = this.#changes(incomplete);
    if (changes.length > 0) this.#options.functions.runTriggers(changes, this.#functionContext);
    if (this.#functionContext.draft.deletions.length > 0) this.#triggerLargeDeletions(changes);
  }

  /**
   * Runs the trigger of each entity that the later commits will change or delete, on the result of them all, and keeps
   * their jobs. `changes`: those of the command itself, whose jobs are created already.
   */
  #triggerLargeDeletions(changes: readonly EntityChange[]): void {
    const { context, functions } = this.#options;
    const { draft, progress } = context;
    const walk = walkOf(draft, progress, {
      name: 'triggers',
      roots: draft.deletions,
      isWanted: (each) =>
        inverseTypes(each).length > 0 && typesIn(each.toType).some((type) => functions.hasTrigger(type)),
    });
    noteDoomed(draft, walk.doomed);
    const asked = askedJobs(walk);
    const { before } = this.#functionContext;
    // The triggers have already seen the loss of what an earlier deletion dooms.
    const wasDoomed = (id: EntityId): boolean => !draft.view.hasCreated(id) && isDoomed(before.draft, id);
    walk.finish(draft, (id) => asked.set(id, this.#jobsFor(id)), wasDoomed);
    // Earlier triggers did not know of a deletion that has begun since. Its steps make the walk visit their entities again.
    const { leader } = progress;
    if (leader?.isDeleting && leader.deletionsBegun !== walk.deletionsBegun && walk.hasFoundAny)
      progress.pause({ kind: 'deletions' });
    const changed = new Set(changes.map((change) => (change.now ?? change.before)?.id));
    const texts = asked.texts((id) => walk.isEnd(id) && !changed.has(id));
    if (texts !== null && leader?.hasFormerMember?.() !== true) keepJobs(context, texts);
  }

  /** Runs the trigger of an entity that the walk has found, and returns the jobs for which it asks. */
  #jobsFor(id: EntityId): readonly Job[] {
    const { draft } = this.#functionContext;
    if (present(draft.entity(id)) === null || draft.view.hasCreated(id)) return [];
    const change = this.#changeOf(id, isDoomed(draft, id) ? null : draft.entity(id));
    const jobs: Job[] = [];
    const carryOut: FunctionContext['carryOut'] = (operations) => {
      validateCommand({ operations }, draft.declarations);
      for (const operation of operations) {
        assert(operation.kind === 'create-entity', `a trigger can only create jobs, and not ${operation.kind}`);
        jobs.push({ type: operation.type, properties: mergeProperties({}, operation.properties) });
      }
      return [];
    };
    // A new context has its own time limit.
    if (change !== null) this.#options.functions.runTriggers([change], { ...this.#functionContext, carryOut });
    return jobs;
  }

  /** Runs the triggers for changes that can no longer be refused. */
  runEachTrigger(onFailure: (error: Error) => void): void {
    for (const change of this.#changes(new Set()))
      try {
        this.#options.functions.runTriggers([change], this.#functionContext);
      } catch (error) {
        if (!(error instanceof Refusal) && !(error instanceof GraphError)) throw error;
        onFailure(error);
      }
  }

  /** The entities with a trigger that the command has changed so far: their properties, or their associations. */
  #changes(incomplete: ReadonlySet<EntityId>): readonly EntityChange[] {
    const { draft } = this.#functionContext;
    const { functions } = this.#options;
    const triggering = triggeringAssociations(functions)(draft.declarations);
    const ids = new Set<EntityId>();
    for (const effect of draft.effects) {
      if (effect.kind === 'entity-put' && functions.hasTrigger(effect.entity.type)) ids.add(effect.entity.id);
      else if (effect.kind === 'entity-removed' && functions.hasTrigger(effect.type)) ids.add(effect.id);
      else if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
        const { from, type } = effect.kind === 'association-put' ? effect.association : effect;
        if (triggering.has(type)) ids.add(from);
      }
    }
    if (ids.size === 0) return [];
    draft.need([...ids].map((id) => ({ kind: 'entity', id })));
    return readEach([...ids], (id) => {
      const now = present(draft.entity(id));
      // A later commit deletes it.
      if (now !== null && isDoomed(draft, id)) return [];
      const change = this.#changeOf(id, now);
      return change === null ? [] : { ...change, isIncomplete: incomplete.has(id) };
    }).flat();
  }

  /** Null: no trigger sees it. */
  #changeOf(id: EntityId, now: Entity | null): EntityChange | null {
    const { before, draft } = this.#functionContext;
    const old = draft.view.hasCreated(id) ? null : before.entity(id);
    const type = (now ?? old)?.type;
    if (type === undefined || !this.#options.functions.hasTrigger(type)) return null;
    return { now, before: old, isIncomplete: false };
  }

  /** The caller stays the same person if the function renames them. */
  #presentActor(): string | null {
    const { actor = null, before, draft } = this.#functionContext;
    const subject = draft.declarations.rules?.subject;
    if (!subject || draft.effectsCount === 0) return actor;
    const person = subjectEntity(before.draft, subject, actor);
    const name = person && draft.entity(person)?.properties[subject.property];
    return typeof name === 'string' ? name : actor;
  }

  #carryOutAsCaller(operations: readonly Operation[]): readonly OperationResult[] {
    const { command, context } = this.#options;
    if (command.isOfReader === true) throw new Refusal('FORBIDDEN', 'you may only read');
    for (const module of context.draft.declarations.modules ?? []) module.checkMutation?.(operations);
    return this.#carryOut({ operations, actor: this.#presentActor() });
  }

  /** Lets a function change the graph with operations like those of clients. It may catch a refusal, so that leaves no effects. */
  #carryOut(change: Command): readonly OperationResult[] {
    const { draft } = this.#options.context;
    const { declarations, view } = draft;
    validateCommand(change, declarations);
    let results: readonly OperationResult[];
    try {
      results = draft.allOrNothing((step) => this.#evaluateOn(step, change));
    } catch (error) {
      // Loaded together: one by one, each unknown value would be a read of the database.
      if (error instanceof KeysMissing) draft.need(keysOfCommand(change, declarations, view));
      throw error;
    }
    this.#callerGraph = null;
    draft.refuseTooMany();
    return results;
  }

  #evaluateOn(draft: GraphDraft, change: Command): readonly OperationResult[] {
    const { context, evaluateOperation } = this.#options;
    const rules = change.actor === undefined ? undefined : draft.declarations.rules;
    const results: OperationResult[] = [];
    const authorization = rules && new CommandAuthorization({ draft, progress: context.progress }, rules, change);
    authorization?.authorizeBefore();
    for (const operation of change.operations) {
      const hidden = authorization?.hiddenFrom(operation) ?? nothing;
      results.push(evaluateOperation(operation, { ...context, draft, results, alone: false, hidden }));
      draft.refuseTooMany();
    }
    authorization?.authorizeAfter(results);
    // Only the effects of this step: following all effects for each read would take quadratic time.
    if (this.#followsComputed) followComputed(draft, context.draft.view);
    return results;
  }
}

const nothing: ReadonlySet<EntityId> = new Set();

const askedJobs = oncePer<DeletionWalk, AskedJobs>(() => new AskedJobs());

/** The association types that can begin at an entity with a trigger. */
const triggeringAssociations = oncePer((functions: AppFunctions) =>
  oncePer(({ associations }: Declarations) => {
    const all = [...associations].filter(([, { fromType }]) =>
      typesIn(fromType).some((each) => functions.hasTrigger(each)),
    );
    return new Set(all.map(([type]) => type));
  }),
);

/** An entity that is marked for a large deletion is gone for everybody. */
function present(entity: Entity | null): Entity | null {
  return entity?.deletingKey === null ? entity : null;
}
