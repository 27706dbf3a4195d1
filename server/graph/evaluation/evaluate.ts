import { declaredAssociation, declaredInverse, isOneOf, associationsFrom, isBound } from '../declarations.ts';
import { oncePer } from '../once-per.ts';
import type { Declarations, AssociationDeclaration } from '../declarations.ts';
import type { Effect, OperationResult, Outcome } from '../payload/log-payload.ts';
import { followComputed } from '../computed/follow-changes.ts';
import { GraphError } from '../errors.ts';
import type { EntityId, LogIndex, TimeMs, AssociationType } from '../identifiers.ts';
import { smallDeletionEdgesMax } from '../limits.ts';
import type { Association, Properties } from '../entity.ts';
import { jsonEqual, mergeProperties } from '../json.ts';
import { associationName, entityTypeName, inStoredNames, replacingNewNames } from '../schema-names.ts';
import {
  isCall,
  type Command,
  type Operation,
  type EntityReference,
  type PropertyChanges,
  type OperationOf,
} from './command.ts';
import { withClearedDefaults, withDefaults } from './default-values.ts';
import { createEntity, deleteEntity, updateEntity } from './evaluate-entity.ts';
import { KeysMissing, GraphDraft, largeDeletion, Refusal, existingEntity, nameOf } from './graph-draft.ts';
import type { GraphView, OperationContext, EdgePlace } from './graph-draft.ts';
import { CalledFunctions, FunctionFailed, type AppFunctions } from './app-functions.ts';
import { CommandJudge } from './access-rules.ts';
import { beforeCommand, afterCommand, moduleOperation } from './graph-module.ts';
import { keysOfCommand } from './keys-of-command.ts';
import { settle, type SettledCommand } from './present-entities.ts';
import { checkAssociationProperties, checkPropertiesSize } from './validate.ts';

interface EvaluateOptions {
  /** The graph at the end of the leader's log. */
  readonly view: GraphView;
  /** Validated before (`validateCommand`). */
  readonly command: Command;
  /** The idempotency key. A large deletion marks the entity with it. */
  readonly key: string;
  /** Log time and index of the entry that will hold the command. */
  readonly now: TimeMs;
  readonly index: LogIndex;
  /** Called once for each entity that is created. If `evaluate` throws or refuses, the ids are not used. */
  readonly nextId: () => EntityId;
  readonly declarations: Declarations;
  /** The functions of the app. Null: there are none. */
  readonly functions?: AppFunctions | null | undefined;
}

/**
 * The part of a command's log record that evaluation produces; its key and hash are known before. A refusal has no effects. A large
 * deletion has one, which marks the entity.
 */
export interface Evaluation {
  readonly outcome: Outcome;
  readonly effects: readonly Effect[];
}

const nothing: ReadonlySet<EntityId> = new Set();

/**
 * Turns a command into effects: those of all its operations, or none. Pure except for `nextId`. Throws KeysMissing if the view lacks a
 * value, and UNAUTHENTICATED if the session of the command has ended. A refusal by the graph is an outcome, not an exception.
 */
export function evaluate(options: EvaluateOptions): Evaluation {
  const { view, declarations } = options;
  let { command } = options;
  try {
    const settled = settle(beforeCommand(command, view, declarations), view, declarations);
    command = settled.command;
    return evaluateKnown(options, settled);
  } catch (error) {
    if (!(error instanceof KeysMissing)) throw error;
    // Evaluation stopped at the first missing key. All of them are reported, so that they can be loaded together.
    const missing = keysOfCommand(command, declarations, view);
    throw missing.length > 0 ? new KeysMissing(missing) : error;
  }
}

function evaluateKnown(options: EvaluateOptions, { command, present }: SettledCommand): Evaluation {
  const { view, declarations, functions = null, index, now } = options;
  const draft = new GraphDraft({ view, declarations, index, now });
  const results: OperationResult[] = [];
  const alone = command.operations.length === 1;
  const { rules } = declarations;
  // Without an actor, no rules bind the command. A function decides for itself what the client may do.
  const isBound = rules !== undefined && command.actor !== undefined && !isCall(command);
  const judge = isBound ? new CommandJudge(draft, rules, command) : null;
  const hidden = judge?.hidden ?? nothing;
  const context: OperationContext = { draft, results, key: options.key, nextId: options.nextId, alone, hidden };
  const app = functions === null ? null : new CalledFunctions({ functions, evaluateOperation, context, view, command });
  /** The position of the operation that is being evaluated. */
  let place: number | null = null;
  try {
    judge?.judgeBefore();
    for (const { reference, refusal } of present.values())
      if (typeof reference === 'number' && hidden.has(reference)) throw refusal;
    for (const operation of command.operations) {
      place = results.length;
      if (operation.kind === 'call') results.push(...(app ?? noFunctions(operation)).call(operation));
      else {
        const result = evaluateOperation(operation, context);
        if (result === largeDeletion) {
          app?.judgeChanges(nothing);
          return { outcome: { kind: 'pending' }, effects: draft.takeEffects() };
        }
        results.push(result);
      }
      draft.refuseTooMany();
    }
    place = null;
    refuseIncomplete(draft, command, results);
    judge?.judgeAfter(results);
    followComputed(draft, view);
    // Only operators import. Others could get around a function by claiming that they do.
    if (command.actor !== undefined) app?.judgeChanges(nothing);
    else if (command.skipsFunctions !== true) app?.judgeChanges(incompleteOf(command, results));
    afterCommand(draft, view, command);
    draft.refuseTooMany();
  } catch (error) {
    // Some checks depend on the type of an entity. If only the graph knows that type, they refuse here, with a GraphError.
    if (error instanceof FunctionFailed || (!(error instanceof Refusal) && !(error instanceof GraphError))) throw error;
    const isJudged = judge !== null && error instanceof Refusal;
    const message = inOperation(place, isJudged ? error.messageForSubjects : error.message, command);
    return { outcome: { kind: 'refused', code: error.code, message }, effects: [] };
  }
  for (const [at, { reference, type }] of present) {
    const id = typeof reference === 'number' ? reference : (results[reference.created]?.id ?? null);
    results[at] = { id, changed: results[at]?.changed === true, type };
  }
  return { outcome: { kind: 'done', results }, effects: draft.takeEffects() };
}

/** Names the operation in the same way as `validateCommand`, so that the sender of a batch finds it. */
function inOperation(place: number | null, message: string, { operations }: Command): string {
  if (place === null || operations.length === 1) return message;
  return `operations[${place}]${message.startsWith('properties') ? '.' : ': '}${message}`;
}

function noFunctions({ name }: OperationOf<'call'>): never {
  throw new FunctionFailed(`the leader has no function ${name}: finish the restart of all nodes`);
}

/**
 * Shows the step of a large deletion to the functions of the types whose entities it changes. They can ask for jobs, but no longer refuse the deletion:
 * `onFailure` gets their errors.
 */
export function judgeDeletionStep(
  draft: GraphDraft,
  options: Pick<EvaluateOptions, 'view' | 'nextId'> & {
    readonly functions: AppFunctions;
    readonly onFailure: (error: Error) => void;
  },
): void {
  const { functions, nextId, view, onFailure } = options;
  const context: OperationContext = { draft, results: [], key: '', nextId, alone: false, hidden: nothing };
  const called = new CalledFunctions({ functions, evaluateOperation, context, view, command: { operations: [] } });
  called.judgeEach(onFailure);
}

function evaluateOperation(operation: Operation, context: OperationContext): OperationResult | typeof largeDeletion {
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
    case 'module':
      moduleOperation(context.draft.declarations, operation.name)?.evaluate(operation.input, context);
      return changed;
    case 'call':
      throw new Refusal('BAD_INPUT', 'a function cannot be called together with other operations');
  }
}

const unchanged: OperationResult = { id: null, changed: false, type: null };
const changed: OperationResult = { id: null, changed: true, type: null };

function addAssociation(operation: OperationOf<'add-association'>, context: OperationContext): OperationResult {
  const { draft } = context;
  const edge = placeOf(context, operation, operation.type);
  const present = draft.association(edge.from, operation.type, edge.to);
  const time = operation.time ?? draft.now;
  const given = newProperties(edge, operation.properties);
  if (present === null) {
    refuseSecond(draft, edge);
    putNew(draft, edge, { time, properties: given });
    return changed;
  }
  if (operation.ifPresent === 'keep') return unchanged;
  if (operation.ifPresent === 'merge') return mergeInto(draft, edge, present, operation);
  const properties = operation.keepsProperties === true ? present.properties : given;
  checkComplete(edge, properties, present.properties);
  if (present.time === time && jsonEqual(present.properties, properties)) return unchanged;
  draft.putEdge(edge, { time, properties, isNew: false });
  return changed;
}

/** An association that leads there already keeps its time and properties. */
function setAssociation(operation: OperationOf<'set-association'>, context: OperationContext): OperationResult {
  const { draft } = context;
  const declaration = declaredAssociation(draft.declarations, operation.type);
  const from = existingEntity(context, operation.from, declaration.fromType).id;
  const to = operation.to === null ? null : existingEntity(context, operation.to, declaration.toType).id;
  const count = draft.count(from, declaration.type);
  // There are several only if the type was declared as a list before.
  if (count > smallDeletionEdgesMax)
    throw new Refusal(
      'TOO_LARGE',
      `${nameOfEnd(draft, from, declaration.fromType)} has ${count} ${associationName(declaration)}`,
      `${nameOfEnd(draft, from, declaration.fromType)} has too many ${associationName(declaration)}`,
    );
  const present = count === 0 ? [] : draft.list(from, declaration.type, count).edges.map((edge) => edge.to);
  const others = present.filter((other) => other !== to);
  draft.removeEdges(from, declaration, others);
  if (to === null) return others.length === 0 ? unchanged : changed;
  const edge = { from, declaration, to };
  const kept = others.length < present.length ? draft.association(from, declaration.type, to) : null;
  if (kept !== null) {
    const { changed: isMerged } = mergeInto(draft, edge, kept, { time: null, properties: operation.properties });
    return isMerged || others.length > 0 ? changed : unchanged;
  }
  refuseSecond(draft, edge);
  putNew(draft, edge, { time: draft.now, properties: newProperties(edge, operation.properties) });
  return changed;
}

/** Adds properties to an association. Without a new time, it keeps its own and so its place in the list. */
function mergeInto(
  draft: GraphDraft,
  edge: EdgePlace,
  present: Association,
  given: { readonly time: TimeMs | null; readonly properties: PropertyChanges },
): OperationResult {
  const declared = edge.declaration.properties?.properties;
  const changes = replacingNewNames(withClearedDefaults(given.properties, edge.declaration.properties), declared);
  const properties = mergeProperties(present.properties, changes);
  const time = given.time ?? present.time;
  if (time === present.time && jsonEqual(present.properties, properties)) return unchanged;
  checkComplete(edge, properties, present.properties);
  checkPropertiesSize(properties, 'properties');
  draft.putEdge(edge, { time, properties, isNew: false });
  return changed;
}

function newProperties({ declaration }: EdgePlace, given: PropertyChanges): Properties {
  const all = withDefaults(given, declaration.properties);
  const properties = mergeProperties({}, all);
  if (all !== given) checkPropertiesSize(properties, 'properties');
  return properties;
}

function putNew(
  draft: GraphDraft,
  edge: EdgePlace,
  content: { readonly time: TimeMs; readonly properties: Properties },
): void {
  const { from, declaration, to } = edge;
  // Validation refuses ids that are the same, but `put-entity` may turn out to stand for the other end.
  if (from === to && declaration.inverse === declaration.type)
    throw new Refusal('BAD_INPUT', `${associationName(declaration)} cannot join an entity with itself`);
  checkComplete(edge, content.properties);
  draft.putEdge(edge, { ...content, isNew: true });
}

/** Refuses an association that would lack a property that its type requires. `kept`: the properties that it has now. */
function checkComplete({ declaration }: EdgePlace, properties: Properties, kept: Properties = {}): void {
  const declared = declaration.properties?.properties;
  if (declared === undefined) return;
  const stored = { properties: inStoredNames(properties, declared), kept: inStoredNames(kept, declared) };
  checkAssociationProperties(declaration, { ...stored, create: true, path: associationName(declaration) });
}

function removeAssociation(operation: OperationOf<'remove-association'>, context: OperationContext): OperationResult {
  const { draft } = context;
  const edge = presentEdge(context, operation) ?? placeOfRemoved(context, operation);
  if (draft.association(edge.from, operation.type, edge.to) === null) return unchanged;
  draft.removeEdge(edge);
  return changed;
}

/** An edge that is there can be removed, even if the type of an entity has left the association since. Null: there is none. */
function presentEdge(context: OperationContext, operation: OperationOf<'remove-association'>): EdgePlace | null {
  const { draft, hidden } = context;
  const { from, to, type } = operation;
  if (typeof from !== 'number' || typeof to !== 'number' || hidden.has(from) || hidden.has(to)) return null;
  if (draft.association(from, type, to) === null) return null;
  // An edge without an inverse outlives its target, and must still be removable.
  for (const end of draft.entity(to) === null ? [from] : [from, to]) existingEntity(context, end, null);
  return { from, declaration: declaredAssociation(draft.declarations, type), to };
}

/** Refuses ids of types that the association has never had. The gateway leaves this to the leader, which knows the former types. */
function placeOfRemoved(context: OperationContext, operation: OperationOf<'remove-association'>): EdgePlace {
  const { declarations } = context.draft;
  const { fromType, toType } = declaredAssociation(declarations, operation.type);
  for (const [end, types] of [
    ['from', fromType],
    ['to', toType],
  ] as const) {
    const id = operation[end];
    const entity = typeof id !== 'number' || context.hidden.has(id) ? null : context.draft.entity(id);
    if (entity === null || isOneOf(types, entity.type)) continue;
    const wanted = entityTypeName(declarations, types);
    throw new Refusal('BAD_INPUT', `${end} must be the id of a ${wanted}, not of ${nameOf(declarations, entity)}`);
  }
  return placeOf(context, operation, operation.type);
}

/** The edge keeps its time and properties. */
function changeAssociationType(
  operation: OperationOf<'change-association-type'>,
  context: OperationContext,
): OperationResult {
  const { draft } = context;
  const before = placeOf(context, operation, operation.type);
  const after = placeOf(context, operation, operation.newType);
  const present = draft.association(before.from, operation.type, before.to);
  if (present === null) throw new Refusal('NOT_FOUND', `there is no ${nameOfEdge(draft, before)}`);
  if (operation.type === operation.newType) return unchanged;
  draft.removeEdge(before);
  // Looked up after the removal: if an edge joins an entity with itself, the new edge may be the inverse of the old one.
  if (draft.association(after.from, operation.newType, after.to) !== null) {
    throw new Refusal('CONFLICT', `the ${nameOfEdge(draft, after)} already exists`);
  }
  refuseSecond(draft, after);
  putNew(draft, after, { time: present.time, properties: present.properties });
  return changed;
}

function placeOf(
  context: OperationContext,
  ends: { readonly from: EntityReference; readonly to: EntityReference },
  type: AssociationType,
): EdgePlace {
  const declaration = declaredAssociation(context.draft.declarations, type);
  const from = existingEntity(context, ends.from, declaration.fromType).id;
  const to = existingEntity(context, ends.to, declaration.toType).id;
  return { from, declaration, to };
}

/** Refuses a second edge of a single association. Either end, or both, may be declared single. */
function refuseSecond(draft: GraphDraft, edge: EdgePlace): void {
  refuseSecondOf(draft, edge.declaration, edge.from);
  const inverse = declaredInverse(draft.declarations, edge.declaration);
  if (inverse !== null) refuseSecondOf(draft, inverse, edge.to);
}

function refuseSecondOf(draft: GraphDraft, declaration: AssociationDeclaration, from: EntityId): void {
  if (!declaration.single || draft.count(from, declaration.type) === 0) return;
  const [present] = draft.list(from, declaration.type, 1).edges;
  // The edge leads to a deleted entity. It had no inverse, so the deletion did not remove it. It makes room now.
  if (present !== undefined && draft.entity(present.to) === null) {
    draft.removeEdge({ from, declaration, to: present.to });
    return;
  }
  const name = nameOfEnd(draft, from, declaration.fromType);
  throw new Refusal('CONFLICT', `${name} already has its ${associationName(declaration)}, and can have only one`);
}

function nameOfEdge(draft: GraphDraft, { from, declaration, to }: EdgePlace): string {
  const start = nameOfEnd(draft, from, declaration.fromType);
  return `${associationName(declaration)} from ${start} to ${nameOfEnd(draft, to, declaration.toType)}`;
}

/** `types`: those that an entity at this end may have. */
function nameOfEnd(draft: GraphDraft, id: EntityId, types: string): string {
  return nameOf(draft.declarations, { type: draft.entity(id)?.type ?? types, id });
}

/**
 * Refuses a command that creates an entity without an association that its type requires, or takes that association away. Judged at the end:
 * the operations in between may leave it out.
 */
function refuseIncomplete(draft: GraphDraft, command: Command, results: readonly OperationResult[]): void {
  const { declarations } = draft;
  if (!requiresAny(declarations)) return;
  // For mixed nodes: up to version 0.2.1, a gateway passes on that a person claims to import.
  const isOfPerson = command.actor !== undefined && Boolean(declarations.rules?.subject);
  const incomplete = isOfPerson ? new Set<EntityId>() : incompleteOf(command, results);
  const entityName = (type: string): string => entityTypeName(declarations, type);
  for (const effect of draft.effects) {
    if (effect.kind === 'entity-put' && effect.created && !incomplete.has(effect.entity.id)) {
      const { entity } = effect;
      const missing = associationsFrom(declarations, entity.type).find(
        (each) => each.required === true && isBound(each, entity.type) && draft.count(entity.id, each.type) === 0,
      );
      if (missing !== undefined) {
        const needed = `${associationName(missing)} is required: a ${entityName(entity.type)} needs a ${entityName(missing.toType)}`;
        const place = results.findIndex(({ id }) => id === entity.id);
        throw new Refusal('BAD_INPUT', inOperation(place < 0 ? null : place, needed, command));
      }
    }
    if (effect.kind !== 'association-removed') continue;
    const association = declarations.associations.get(effect.type);
    if (association?.required !== true) continue;
    const entity = draft.entity(effect.from);
    if (entity === null || entity.deletingKey !== null || draft.count(effect.from, effect.type) > 0) continue;
    if (!isBound(association, entity.type)) continue;
    throw new Refusal(
      'CONFLICT',
      `${nameOf(declarations, entity)} cannot be without its ${associationName(association)}: replace it, or delete the ${entityName(entity.type)}`,
      `a ${entityName(entity.type)} cannot be without its ${associationName(association)}`,
    );
  }
}

/** Imported entities, which later commands complete. */
function incompleteOf({ operations }: Command, results: readonly OperationResult[]): ReadonlySet<EntityId> {
  const ids = operations.map((operation, place) =>
    operation.kind === 'create-entity' && operation.isIncomplete === true ? results[place]?.id : null,
  );
  return new Set(ids.filter((id) => typeof id === 'number'));
}

const requiresAny = oncePer(({ associations }: Declarations) =>
  [...associations.values()].some(({ required }) => required === true),
);
