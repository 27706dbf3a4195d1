import { associationsFrom, constrains, type Declarations } from '../declarations.ts';
import { deferredTriggerBytesMax } from '../limits.ts';
import { oncePer } from '../once-per.ts';
import type { Effect, OperationResult, Outcome } from '../payload/log-payload.ts';
import { followComputed } from '../computed/follow-changes.ts';
import { GraphError, recordedDetails } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import { associationName, entityTypeName } from '../schema-names.ts';
import { blamingLongChains, refuseLongChains } from './chains.ts';
import { followCombinations, positionOfCause, takenCombination } from './combination-keys.ts';
import { isCall, isCreation, type Command, type Operation, type OperationOf } from './command.ts';
import { addAssociation, setAssociation, removeAssociation, changeAssociationType } from './evaluate-association.ts';
import { createEntity, updateEntity } from './evaluate-entity.ts';
import { deleteEntity } from '../deletion/delete-entity.ts';
import { undoDoomedWrites } from '../deletion/undo-doomed-writes.ts';
import { CheckProgress } from '../deletion/check-progress.ts';
import { isDoomed, type DeletionScope } from '../deletion/doomed.ts';
import { keepJobs } from '../deletion/kept-jobs.ts';
import { RemainingGraph } from '../deletion/remaining-graph.ts';
import { GraphDraft, type DraftOptions } from './graph-draft.ts';
import type { EvaluationContext } from './evaluation-context.ts';
import { purgeProperty } from './evaluate-purge.ts';
import { inOperation } from './operation-prefix.ts';
import { refuseOwnDeletion } from './own-deletion.ts';
import { Refusal, nameOf } from './refusal.ts';
import { KeysMissing, type GraphView } from './graph-view.ts';
import { bindsFunctions, CalledFunctions, FunctionFailed, type AppFunctions } from './app-functions.ts';
import { CommandAuthorization } from './authorization.ts';
import { beforeCommand, afterCommand, moduleOperation } from './graph-module.ts';
import { keysOfCommand } from './keys-of-command.ts';
import { settle, type SettledCommand } from './present-entities.ts';
import { followSingleAssociations } from './single-associations.ts';
import { Triggers, type DeferredRun } from './triggers.ts';

interface EvaluateOptions extends Omit<DraftOptions, 'isDeleting'> {
  /** Validated before (`validateCommand`). */
  readonly command: Command;
  /** The idempotency key. A large deletion marks the entity with it. */
  readonly key: string;
  /** Called once for each entity that is created. If `evaluate` throws or refuses, the ids are not used. */
  readonly nextId: () => EntityId;
  /** The functions of the app. Null: there are none. */
  readonly functions?: AppFunctions | null | undefined;
  /** The same for all evaluations of the command. By default, large deletions are checked without a pause. */
  readonly progress?: CheckProgress | undefined;
}

/**
 * The part of a command's log record that evaluation produces; its key and hash are known before. A refusal has no effects. A large
 * deletion has one, which marks the entity.
 */
export interface Evaluation {
  readonly outcome: Outcome;
  readonly effects: readonly Effect[];
  /** The entities that the command does not name, and that only its triggers or computed properties have updated. */
  readonly sideUpdates?: ReadonlySet<EntityId>;
}

const nothing: ReadonlySet<EntityId> = new Set();

/**
 * Turns a command into effects: those of all its operations, or none. Pure except for `nextId`. Throws KeysMissing if the view lacks a
 * value, and UNAUTHENTICATED if the session of the command has ended. A refusal by the graph is an outcome, not an exception.
 */
export function evaluate(options: EvaluateOptions): Evaluation {
  const { view, declarations, progress } = options;
  let { command } = options;
  try {
    const remaining = progress?.leader?.isDeleting
      ? new RemainingGraph({ draft: new GraphDraft({ ...options, isDeleting: true }), progress })
      : view;
    const settled = settle(beforeCommand(command, remaining, declarations), options);
    command = settled.command;
    return evaluateKnown(options, settled);
  } catch (error) {
    // The rules that `settle` decides may need too many look-ups.
    if (error instanceof Refusal)
      return { outcome: { kind: 'refused', code: error.code, message: error.messageForSubjects }, effects: [] };
    if (!(error instanceof KeysMissing) || error.isPause) throw error;
    // Evaluation stopped at the first missing key. All of them are reported, so that they can be loaded together.
    const missing = keysOfCommand(command, declarations, view);
    throw missing.length > 0 ? new KeysMissing(missing) : error;
  }
}

function evaluateKnown(options: EvaluateOptions, { command, present }: SettledCommand): Evaluation {
  const { view, declarations, functions = null, index, now, key, nextId, progress = new CheckProgress() } = options;
  const draft = new GraphDraft({ view, declarations, index, now, isDeleting: progress.leader?.isDeleting });
  const results: OperationResult[] = [];
  const alone = command.operations.length === 1;
  const { rules } = declarations;
  // Without an actor, no rules bind the command. `CalledFunctions` authorizes the changes of a function.
  const isRestricted = rules !== undefined && command.actor !== undefined && !isCall(command);
  const authorization = isRestricted ? new CommandAuthorization({ draft, progress }, rules, command) : null;
  const hidden = authorization?.hidden ?? nothing;
  const context = { draft, results, progress, key, nextId, alone, hidden, marksOnly: progress.defersTriggers };
  const app = functions && new CalledFunctions({ functions, evaluateOperation, context, view, command });
  let isPending: boolean;
  let sideEffects: readonly Effect[] = [];
  /** The position of the operation that is being evaluated. */
  let position: number | null = null;
  try {
    refuseUnknownPurge(command, declarations);
    authorization?.authorizeBefore();
    if (rules?.actions !== undefined && command.actor !== undefined && isCall(command))
      new CommandAuthorization(context, rules, command).authorizeBefore();
    for (const { reference, refusal } of present.values())
      if (refusal !== null && typeof reference === 'number' && hidden.has(reference)) throw refusal;
    for (const operation of command.operations) {
      position = results.length;
      if (operation.kind === 'call') results.push(...(app ?? noFunctions(operation)).call(operation));
      else {
        const own = authorization?.hiddenFrom(operation) ?? hidden;
        results.push(evaluateOperation(operation, own === hidden ? context : { ...context, hidden: own }));
      }
      draft.refuseTooMany();
    }
    position = null;
    refuseIncomplete(draft, command, results);
    if (!alone || isCall(command)) undoDoomedWrites(draft, view);
    if (authorization) blamingLongChains(context, () => authorization.authorizeAfter(results));
    if (authorization) refuseOwnDeletion(draft, command);
    refuseDuplicates(context, command, view);
    refuseLongChains(context);
    // `undelete` restores entities with their times, and their associations in later commits.
    if (command.operations[0]?.kind !== 'module') followSingleAssociations(draft);
    const ownEffects = draft.effectsCount;
    followComputed(draft, view);
    isPending = alone && !isCall(command) && draft.deletions.length > 0;
    if (app !== null) {
      runTriggers(app, command, context);
      sideEffects = draft.effects.slice(ownEffects);
    }
    afterCommand(draft, view, command);
    draft.refuseTooMany();
  } catch (error) {
    // Some checks depend on the type of an entity. If only the graph knows that type, they refuse here, with a GraphError.
    if (error instanceof FunctionFailed || (!(error instanceof Refusal) && !(error instanceof GraphError))) throw error;
    const isForSubject = (isRestricted || bindsFunctions(declarations, command)) && error instanceof Refusal;
    const { code } = error;
    const shown = new GraphError(code, isForSubject ? error.messageForSubjects : error.message, error.details);
    if (error instanceof Refusal && error.entity !== null)
      position ??= positionOfEntity(error.entity, command, results);
    const { message, details } = located(shown, position, command);
    return { outcome: { kind: 'refused', code, message, ...recordedDetails(details) }, effects: [] };
  }
  if (isPending) return { outcome: { kind: 'pending' }, effects: draft.takeEffects() };
  for (const [at, { reference, type }] of present) {
    const id = typeof reference === 'number' ? reference : (results[reference.created]?.id ?? null);
    results[at] = { id, changed: results[at]?.changed === true, type };
  }
  const done: Evaluation = { outcome: { kind: 'done', results }, effects: draft.takeEffects() };
  return sideEffects.length === 0 ? done : { ...done, sideUpdates: unnamedUpdates(sideEffects, command, results) };
}

/** The entities that these effects update, without those that the command or its results name. */
function unnamedUpdates(
  effects: readonly Effect[],
  { operations }: Command,
  results: readonly OperationResult[],
): ReadonlySet<EntityId> {
  const ids = new Set<EntityId>();
  for (const effect of effects)
    if (effect.kind === 'entity-put' && !effect.created && effect.entity.deletingKey === null)
      ids.add(effect.entity.id);
  for (const { id } of results) if (id !== null) ids.delete(id);
  for (const each of operations) if (each.kind === 'update-entity' && typeof each.id === 'number') ids.delete(each.id);
  return ids;
}

function runTriggers(app: CalledFunctions, command: Command, context: EvaluationContext): void {
  // Only operators import. Others could get around a function by claiming that they do.
  if (command.actor !== undefined) triggersOf(app).runAll(nothing);
  else if (command.skipsFunctions !== true) triggersOf(app).runAll(incompleteOf(command, context.results));
  else keepJobs(context, []);
}

function triggersOf(app: CalledFunctions): Triggers {
  const scope = app.forTriggers();
  const tryDeferred = (run: DeferredRun) => runDeferredTrigger(scope.context, scope.functions, run).hasAsked;
  const { progress } = scope.context;
  return new Triggers({ ...scope, complete: (draft, before) => complete({ draft, progress }, before), tryDeferred });
}

/**
 * Runs a deferred trigger like a command of its own, with all that follows from its changes. The draft stays as it is.
 * `hasAsked`: the trigger has asked for a change or a job, perhaps without effect.
 */
export function runDeferredTrigger(
  { draft: base, progress }: DeletionScope,
  functions: AppFunctions,
  run: DeferredRun,
) {
  const { actor, nextId } = run;
  const { view } = base;
  const [key, command] = [`${run.key} ${run.trigger[0]}`, { operations: [], ...(actor !== undefined && { actor }) }];
  return base.asOwnCommand((draft) => {
    const context: EvaluationContext = { draft, progress, results: [], key, nextId, alone: false, hidden: nothing };
    const app = new CalledFunctions({ functions, evaluateOperation, context, view, command });
    const hasAsked = triggersOf(app).runDeferred(run);
    afterCommand(draft, view, command);
    draft.refuseTooMany();
    const effects = draft.takeEffects();
    const bytes = Buffer.byteLength(JSON.stringify(effects));
    if (bytes > deferredTriggerBytesMax)
      throw new Refusal('TOO_LARGE', `a trigger of this deletion changes more than ${deferredTriggerBytesMax} bytes`);
    return { effects, deletions: draft.deletions, bytes, hasAsked };
  });
}

/** Ends one change of a trigger as a command is ended. `before`: the graph without that change. */
function complete(scope: DeletionScope, before: GraphView): void {
  const { draft: step } = scope;
  refuseIncomplete(step, { operations: [] }, []);
  const [duplicate] = followCombinations(step, before);
  if (duplicate !== undefined) throw takenCombination(step, duplicate.combination);
  refuseLongChains(scope);
  followSingleAssociations(step);
  followComputed(step, before);
}

/** Validation knows only the schema, and not the types that were removed from it. */
function refuseUnknownPurge({ purges, operations }: Command, { associations, removed }: Declarations): void {
  if (purges === undefined) return;
  if (!operations.every(({ kind }) => (kind === 'delete-entity' ? removed : associations)?.has(purges)))
    throw new Refusal('BAD_INPUT', 'no schema of this cluster has had the type to purge');
}

/** Names the operation in the same way as `validateCommand`, so that the sender of a batch finds it. */
function located(error: GraphError, position: number | null, { operations }: Command): GraphError {
  return position === null || operations.length === 1 ? error : inOperation(position, error);
}

/** The position of the last operation that creates or updates the entity. Null if there is none. */
function positionOfEntity(id: EntityId, { operations }: Command, results: readonly OperationResult[]): number | null {
  const position = operations.findLastIndex((operation, at) =>
    operation.kind === 'update-entity' ? operation.id === id : isCreation(operation) && results[at]?.id === id,
  );
  return position < 0 ? null : position;
}

function noFunctions({ name }: OperationOf<'call'>): never {
  throw new FunctionFailed(`the leader has no function ${name}: finish the restart of all nodes`);
}

/**
 * Runs the triggers for a step of a large deletion whose jobs are not kept (`kept-jobs.ts`). They have allowed the
 * deletion as a whole, and now ask for their jobs. `onFailure` gets their errors.
 */
export function triggerDeletionStep(
  draft: GraphDraft,
  options: Pick<EvaluateOptions, 'view' | 'nextId'> & {
    readonly functions: AppFunctions;
    readonly actor: Command['actor'];
    readonly onFailure: (error: Error) => void;
  },
): void {
  const { actor, functions, nextId, view, onFailure } = options;
  const progress = new CheckProgress();
  const context: EvaluationContext = { draft, progress, results: [], key: '', nextId, alone: false, hidden: nothing };
  const command = { operations: [], ...(actor !== undefined && { actor }) };
  triggersOf(new CalledFunctions({ functions, evaluateOperation, context, view, command })).runEach(onFailure);
}

export function evaluateOperation(operation: Operation, context: EvaluationContext): OperationResult {
  switch (operation.kind) {
    case 'create-entity':
    case 'put-entity':
      return createEntity(operation, context);
    case 'update-entity':
      return updateEntity(operation, context);
    case 'delete-entity':
      return deleteEntity(operation, context);
    case 'add-association':
      return addAssociation(operation, context);
    case 'set-association':
      return setAssociation(operation, context);
    case 'remove-association':
      return removeAssociation(operation, context);
    case 'change-association-type':
      return changeAssociationType(operation, context);
    case 'purge-property':
      return { id: null, changed: purgeProperty(operation, context.draft), type: null };
    case 'module':
      moduleOperation(context.draft.declarations, operation.name)?.evaluate(operation.input, context);
      return { id: null, changed: true, type: null };
    case 'call':
      throw new Refusal('BAD_INPUT', 'a function cannot be called together with other operations');
  }
}

/**
 * Refuses a command that creates an entity without an association that its type requires, or takes that association away. Checked at the end:
 * the operations in between may leave it out.
 */
function refuseIncomplete(draft: GraphDraft, command: Command, results: readonly OperationResult[]): void {
  const { declarations } = draft;
  if (!requiresAny(declarations)) return;
  // A node whose schema has no `@subject` yet passes on that a person claims to import.
  const isOfPerson = command.actor !== undefined && Boolean(declarations.rules?.subject);
  const incomplete = isOfPerson ? new Set<EntityId>() : incompleteOf(command, results);
  const entityName = (type: string): string => entityTypeName(declarations, type);
  for (const effect of draft.effects) {
    if (effect.kind === 'entity-put' && effect.created && !incomplete.has(effect.entity.id)) {
      const { entity } = effect;
      const missing = associationsFrom(declarations, entity.type).find(
        (each) => each.required === true && constrains(each, entity.type) && draft.count(entity.id, each.type) === 0,
      );
      if (missing !== undefined && !isDoomed(draft, entity.id)) {
        const needed = `${associationName(missing)} is required: a ${entityName(entity.type)} needs a ${entityName(missing.toType)}`;
        const position = results.findIndex(({ id }) => id === entity.id);
        const error = new GraphError('BAD_INPUT', needed, { field: associationName(missing) });
        throw located(error, position < 0 ? null : position, command);
      }
    }
    if (effect.kind !== 'association-removed') continue;
    const association = declarations.associations.get(effect.type);
    if (association?.required !== true) continue;
    const entity = draft.entity(effect.from);
    if (entity === null || entity.deletingKey !== null || draft.count(effect.from, effect.type) > 0) continue;
    if (!constrains(association, entity.type) || isDoomed(draft, entity.id)) continue;
    throw new Refusal(
      'CONFLICT',
      `${nameOf(declarations, entity)} cannot be without its ${associationName(association)}: replace it, or delete the ${entityName(entity.type)}`,
      `a ${entityName(entity.type)} cannot be without its ${associationName(association)}`,
    );
  }
}

/** Call it after the rules, so that a client without the right to write does not learn which combinations exist. */
function refuseDuplicates(context: EvaluationContext, command: Command, view: GraphView): void {
  const [duplicate] = followCombinations(context.draft, view);
  if (duplicate === undefined) return;
  const error = takenCombination(context.draft, duplicate.combination);
  throw located(error, positionOfCause(duplicate, command, context), command);
}

/** Imported entities, which later commands complete. */
function incompleteOf({ operations }: Command, results: readonly OperationResult[]): ReadonlySet<EntityId> {
  const ids = operations.map((operation, position) =>
    operation.kind === 'create-entity' && operation.isIncomplete === true ? results[position]?.id : null,
  );
  return new Set(ids.filter((id) => typeof id === 'number'));
}

const requiresAny = oncePer(({ associations }: Declarations) =>
  [...associations.values()].some(({ required }) => required === true),
);
