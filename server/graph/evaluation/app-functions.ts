/**
 * The functions of an app (`instaface.functions.ts`), as the evaluation of a command sees them. `server/functions` runs them. They read and
 * change the draft of the command that calls them, so they see the end of the log, and no other commit comes in between.
 */
import { followComputed } from '../computed/follow-changes.ts';
import type { Declarations } from '../declarations.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import type { Entity } from '../entity.ts';
import { GraphError } from '../errors.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import { subjectEntity } from '../rules/subject-entity.ts';
import { isClosed } from '../rules/access-rules.ts';
import { CommandAuthorization } from './authorization.ts';
import { blamingLongChains } from './chains.ts';
import { CallerGraph } from './caller-graph.ts';
import type { Command, Operation, PropertyChanges, OperationOf } from './command.ts';
import { GraphDraft } from './graph-draft.ts';
import type { EvaluationContext } from './evaluation-context.ts';
import { withoutNoOpChanges } from './no-op-changes.ts';
import { Refusal } from './refusal.ts';
import { KeysMissing, type GraphView } from './graph-view.ts';
import { keysOfCommand } from './keys-of-command.ts';
import { validateCommand } from './validate.ts';
import type { WantedChanges } from './wanted-changes.ts';
import { refuseOwnDeletion } from './own-deletion.ts';

/** What the function of a mutation has returned: entities, or any other value as JSON. */
export type Returned = readonly EntityId[] | string;

export interface AppFunctions {
  /** Becomes another object when the functions are replaced. Absent: they never are. */
  readonly version?: object | undefined;
  /** Resolves when functions can be called again. Null: now. */
  readonly loading: Promise<void> | null;
  /** Whether the file has a function for this mutation. */
  has(name: string): boolean;
  /** The changes that the trigger of these entities wants. Undefined: no function has the name of their type. */
  triggerOf(type: EntityType): WantedChanges | undefined;
  /**
   * Runs the function of a mutation, and returns its result. Like `runTriggers`, it is synchronous and bounded in time. Both throw
   * Refusal, KeysMissing if the command must be evaluated again, and FunctionFailed.
   */
  call(mutation: { readonly name: string; readonly input: PropertyChanges }, context: FunctionContext): Returned;
  /**
   * Shows changed entities to their triggers, which may refuse the command. It stops after the first trigger that calls
   * `execute`, and returns its change. Undefined: all have run, and none did.
   */
  runTriggers(changes: readonly EntityChange[], context: FunctionContext): EntityChange | undefined;
}

/** What a function sees and does of a command. */
export interface FunctionContext {
  readonly draft: GraphDraft;
  /** The graph that functions read: with the changes so far, and before the command or at the last run of the trigger. */
  readonly now: RemainingGraph;
  readonly before: RemainingGraph;
  readonly actor: Command['actor'];
  /** The caller as the rules know it after the changes so far, also where they do not bind functions. */
  readonly sender: () => Pick<Command, 'actor' | 'isOfReader'>;
  /** The idempotency key of the command, which is the same each time it is evaluated. */
  readonly key: string;
  /** Evaluates further operations as a part of the command: all of them, or none. No rules apply. */
  readonly execute: (operations: readonly Operation[]) => readonly OperationResult[];
  /** Creates the jobs for which a function has asked. No trigger sees those of a trigger. */
  readonly addJobs: (operations: readonly Operation[]) => void;
  /** Functions with the same object share their time, and the long texts that they may read. */
  readonly budget: object;
  /** From now on, computed properties in the draft include what `execute` has changed. Otherwise they follow at the end of the command. */
  readonly followComputed: () => void;
  /** The rights of the caller. Null if the function has all rights, as triggers always do. */
  readonly caller: CallerRights | null;
}

/** Reads and changes the graph under the rules. */
export interface CallerRights {
  /** What the caller may read, until the next change. */
  readonly graph: () => CallerGraph;
  /** Authorizes the operations like a mutation of the caller, on the graph with the changes so far. */
  readonly execute: FunctionContext['execute'];
}

/** Whether the function that a command calls has only the rights of its caller. */
export function bindsFunctions({ rules }: Declarations, { actor }: Command): boolean {
  return isClosed(rules) && actor !== undefined;
}

export interface EntityChange {
  /** The entity after the change. Null if it is deleted. */
  readonly now: Entity | null;
  /** The entity before the change. Null if it is new. */
  readonly before: Entity | null;
  /** It is being imported and its associations follow, or the trigger of such an entity has led to it. So its trigger may fail, and asks for no jobs. */
  readonly isIncomplete: boolean;
  /** How many runs for the same entity have led to this one. */
  readonly repeats?: number;
  /** Whether it is one of these changes. Throws KeysMissing. */
  readonly isAmong: (wanted: WantedChanges) => boolean;
}

/** A function of the app has a bug, or took too long. Nothing is written to the log, so a later try can succeed. */
export class FunctionFailed extends GraphError {
  constructor(message: string, details?: GraphError['details']) {
    super('FUNCTION_FAILED', message, details);
  }
}

/** The functions of a command have run out of time. A smaller command may succeed. */
export class FunctionTimeout extends FunctionFailed {
  constructor(message: string) {
    super(message, { reason: 'TIMEOUT' });
  }
}

/** The leader cannot run a function now, which is no fault of that function. */
export class FunctionsUnavailable extends FunctionFailed {}

/** What the triggers of a command take over from it. */
export interface TriggerScope extends Pick<CalledFunctionsOptions, 'functions' | 'context' | 'view'> {
  readonly shown: FunctionContext;
  /** Evaluates operations on a draft of their own, and then calls `end` with that draft. */
  readonly execute: (operations: readonly Operation[], end: (step: GraphDraft) => void) => readonly OperationResult[];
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
    const before = new GraphDraft({ view, declarations, index, isDeleting, now });
    // The deletions of a deferred trigger have begun before it.
    before.takeOver([], draft.deletions);
    this.#options = options;
    this.#functionContext = {
      draft,
      now: new RemainingGraph(context),
      before: new RemainingGraph({ draft: before, progress }),
      actor: command.actor,
      sender: () => ({
        ...(command.actor !== undefined && { actor: this.#presentActor() }),
        isOfReader: command.isOfReader === true,
      }),
      key: context.key,
      execute: (operations) => this.#execute({ operations }),
      addJobs: (operations) => this.#execute({ operations }),
      budget: {},
      followComputed: () => {
        if (!this.#followsComputed) followComputed(draft, view);
        this.#followsComputed = true;
      },
      caller: bindsFunctions(declarations, command)
        ? {
            graph: () => (this.#callerGraph ??= new CallerGraph(this.#functionContext.now, this.#presentActor())),
            execute: (operations) => this.#executeAsCaller(operations),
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

  /** Call it when all operations are evaluated, and the computed properties have followed them. */
  forTriggers(): TriggerScope {
    const { context, functions, view } = this.#options;
    // They follow each change of a trigger when that is completed.
    this.#followsComputed = false;
    const shown = { ...this.#functionContext, followComputed: () => undefined, caller: null };
    return { functions, context, shown, view, execute: (operations, end) => this.#execute({ operations }, end) };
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

  #executeAsCaller(operations: readonly Operation[]): readonly OperationResult[] {
    if (this.#options.command.isOfReader === true) throw new Refusal('FORBIDDEN', 'you may only read');
    return this.#execute({ operations, actor: this.#presentActor() });
  }

  /** Lets a function change the graph with operations like those of clients. It may catch a refusal, so that leaves no effects. */
  #execute(change: Command, end?: (step: GraphDraft) => void): readonly OperationResult[] {
    const { draft } = this.#options.context;
    const { declarations, view } = draft;
    validateCommand(change, declarations);
    let results: readonly OperationResult[];
    try {
      const operations = withoutNoOpChanges(change, this.#functionContext.now);
      results = draft.allOrNothing((step) => {
        const own = this.#evaluateOn(step, { ...change, operations });
        end?.(step);
        return own;
      });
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
    const scope = { draft, progress: context.progress };
    const authorization = rules && new CommandAuthorization(scope, rules, change);
    authorization?.authorizeBefore();
    for (const operation of change.operations) {
      const hidden = authorization?.hiddenFrom(operation) ?? nothing;
      results.push(evaluateOperation(operation, { ...context, draft, results, alone: false, hidden }));
      draft.refuseTooMany();
    }
    if (authorization) blamingLongChains(scope, () => authorization.authorizeAfter(results));
    if (authorization) refuseOwnDeletion(draft, this.#options.command);
    // Only the effects of this step: following all effects for each read would take quadratic time.
    if (this.#followsComputed) followComputed(draft, context.draft.view);
    return results;
  }
}

const nothing: ReadonlySet<EntityId> = new Set();
