/**
 * The functions of an app (`instaface.functions.ts`), as the evaluation of a command sees them. `server/functions` runs them. They read and
 * change the draft of the command that calls them, so they see the end of the log, and no other commit comes in between.
 */
import { followComputed } from '../computed/follow-changes.ts';
import { typesIn } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { GraphError } from '../errors.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import type { Command, Operation, PropertyChanges, OperationOf } from './command.ts';
import { GraphDraft } from './graph-draft.ts';
import { largeDeletion, type EvaluationContext } from './evaluation-context.ts';
import { Refusal } from './refusal.ts';
import type { GraphView } from './graph-view.ts';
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
  /** The graph before the command. It is only read. */
  readonly before: GraphDraft;
  readonly actor: Command['actor'];
  /** The idempotency key of the command, which is the same each time it is evaluated. */
  readonly key: string;
  /** Evaluates further operations as a part of the command: all of them, or none. */
  readonly carryOut: (operations: readonly Operation[]) => readonly OperationResult[];
  /** From now on, computed properties in the draft include what `carryOut` has changed. Otherwise they follow at the end of the command. */
  readonly followComputed: () => void;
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
  readonly evaluateOperation: (
    operation: Operation,
    context: EvaluationContext,
  ) => OperationResult | typeof largeDeletion;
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

  constructor(options: CalledFunctionsOptions) {
    const { command, context, view } = options;
    const { draft } = context;
    const { declarations, index, now } = draft;
    this.#options = options;
    this.#functionContext = {
      draft,
      before: new GraphDraft({ view, declarations, index, now }),
      actor: command.actor,
      key: context.key,
      carryOut: (operations) => this.#carryOut(operations),
      followComputed: () => {
        if (!this.#followsComputed) followComputed(draft, view);
        this.#followsComputed = true;
      },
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
  }

  /** The same for changes that can no longer be refused. */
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
    const { before, draft } = this.#functionContext;
    const { functions } = this.#options;
    const ids = new Set<EntityId>();
    for (const effect of draft.effects) {
      if (effect.kind === 'entity-put' && functions.hasTrigger(effect.entity.type)) ids.add(effect.entity.id);
      else if (effect.kind === 'entity-removed' && functions.hasTrigger(effect.type)) ids.add(effect.id);
      else if (effect.kind === 'association-put' || effect.kind === 'association-removed') {
        const { from, type } = effect.kind === 'association-put' ? effect.association : effect;
        // No schema declares the hidden ones of modules.
        const { fromType = '' } = draft.declarations.associations.get(type) ?? {};
        if (typesIn(fromType).some((each) => functions.hasTrigger(each))) ids.add(from);
      }
    }
    draft.need([...ids].map((id) => ({ kind: 'entity', id })));
    return [...ids].flatMap((id) => {
      const now = present(draft.entity(id));
      const old = draft.view.hasCreated(id) ? null : present(before.entity(id));
      const type = (now ?? old)?.type;
      if (type === undefined || !functions.hasTrigger(type)) return [];
      return [{ now, before: old, isIncomplete: incomplete.has(id) }];
    });
  }

  /** Lets a function change the graph with operations like those of clients. It may catch a refusal, so that leaves no effects. */
  #carryOut(operations: readonly Operation[]): readonly OperationResult[] {
    const { context, evaluateOperation } = this.#options;
    const { declarations, view } = context.draft;
    validateCommand({ operations }, declarations);
    const results: OperationResult[] = [];
    context.draft.allOrNothing((draft) => {
      // Loaded together: one by one, each unknown value would be a read of the database.
      draft.need(keysOfCommand({ operations }, declarations, view));
      for (const operation of operations) {
        const result = evaluateOperation(operation, { ...context, draft, results, alone: false, hidden: new Set() });
        if (result !== largeDeletion) results.push(result);
        draft.refuseTooMany();
      }
      // Only the effects of this step: following all effects for each read would take quadratic time.
      if (this.#followsComputed) followComputed(draft, view);
    });
    context.draft.refuseTooMany();
    return results;
  }
}

/** An entity that is marked for a large deletion is gone for everybody. */
function present(entity: Entity | null): Entity | null {
  return entity?.deletingKey === null ? entity : null;
}
