import { declaredAssociation, declaredInverse, isOneOf, type AssociationDeclaration } from '../declarations.ts';
import { isDoomed } from '../deletion/doomed.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import type { EntityId, TimeMs, AssociationType } from '../identifiers.ts';
import { effectsPerCommandMax } from '../limits.ts';
import type { Association, Properties } from '../entity.ts';
import { jsonEqual, mergeProperties } from '../json.ts';
import { associationName, entityTypeName, inStoredNames, replacingNewNames } from '../schema-names.ts';
import { isCopy, type EntityReference, type PropertyChanges, type OperationOf } from './command.ts';
import { withClearedDefaults, withDefaults } from './default-values.ts';
import type { GraphDraft, DeclaredEdge } from './graph-draft.ts';
import { existingEntity, type EvaluationContext } from './evaluation-context.ts';
import { Refusal, nameOf } from './refusal.ts';
import { checkAssociationProperties, checkPropertiesSize } from './validate-properties.ts';

const unchanged: OperationResult = { id: null, changed: false, type: null };
const changed: OperationResult = { id: null, changed: true, type: null };

export function addAssociation(operation: OperationOf<'add-association'>, context: EvaluationContext): OperationResult {
  const { draft } = context;
  const edge = edgeBetween(context, operation, operation.type);
  const present = draft.association(edge.from, operation.type, edge.to);
  const time = operation.time ?? draft.now;
  const given = newProperties(edge, operation.properties);
  if (present === null) {
    refuseSecond(draft, edge);
    putNew(context, edge, { time, properties: given, isCopy: isCopy(operation) });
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
export function setAssociation(operation: OperationOf<'set-association'>, context: EvaluationContext): OperationResult {
  const { draft } = context;
  const declaration = declaredAssociation(draft.declarations, operation.type);
  const from = existingEntity(context, operation.from, declaration.fromType).id;
  const to = operation.to === null ? null : existingEntity(context, operation.to, declaration.toType).id;
  const count = draft.count(from, declaration.type);
  // There are several only if the type was declared as a list before.
  if (count > effectsPerCommandMax)
    throw new Refusal(
      'TOO_LARGE',
      `${nameOfEnd(draft, from, declaration.fromType)} has ${count} ${associationName(declaration)}`,
      `${nameOfEnd(draft, from, declaration.fromType)} has too many ${associationName(declaration)}`,
    );
  const present = count === 0 ? [] : draft.list(from, declaration.type, count).edges.map((edge) => edge.to);
  const others = present.filter((other) => other !== to);
  // A large deletion has taken such an association already, although its rows are still there.
  if (to === null && others.every((other) => declaration.inverse !== null && isDoomed(draft, other))) return unchanged;
  draft.removeEdges(from, declaration, others);
  if (to === null) return changed;
  const edge = { from, declaration, to };
  const kept = others.length < present.length ? draft.association(from, declaration.type, to) : null;
  if (kept !== null) {
    const { changed: isMerged } = mergeInto(draft, edge, kept, { time: null, properties: operation.properties });
    return isMerged || others.length > 0 ? changed : unchanged;
  }
  refuseSecond(draft, edge);
  putNew(context, edge, { time: draft.now, properties: newProperties(edge, operation.properties) });
  return changed;
}

/** Adds properties to an association. Without a new time, it keeps its own and so its position in the list. */
function mergeInto(
  draft: GraphDraft,
  edge: DeclaredEdge,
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

function newProperties({ declaration }: DeclaredEdge, given: PropertyChanges): Properties {
  const all = withDefaults(given, declaration.properties);
  const properties = mergeProperties({}, all);
  if (all !== given) checkPropertiesSize(properties, 'properties');
  return properties;
}

function putNew(
  context: EvaluationContext,
  edge: DeclaredEdge,
  content: { readonly time: TimeMs; readonly properties: Properties; readonly isCopy?: boolean },
): void {
  const { draft } = context;
  const { from, declaration, to } = edge;
  // Validation refuses ids that are the same, but `put-entity` may turn out to stand for the other end.
  if (from === to && declaration.inverse === declaration.type)
    throw new Refusal('BAD_INPUT', `${associationName(declaration)} cannot join an entity with itself`);
  if (!context.isDryRun && content.isCopy !== true) checkComplete(edge, content.properties);
  draft.putEdge(edge, { ...content, isNew: true });
}

/** Refuses an association that would lack a property that its type requires. `kept`: the properties that it has now. */
function checkComplete({ declaration }: DeclaredEdge, properties: Properties, kept: Properties = {}): void {
  const declared = declaration.properties?.properties;
  if (declared === undefined) return;
  const stored = { properties: inStoredNames(properties, declared), kept: inStoredNames(kept, declared) };
  checkAssociationProperties(declaration, { ...stored, create: true, path: associationName(declaration) });
}

export function removeAssociation(
  operation: OperationOf<'remove-association'>,
  context: EvaluationContext,
): OperationResult {
  const { draft } = context;
  const edge = presentEdge(context, operation) ?? edgeToRemove(context, operation);
  if (draft.association(edge.from, operation.type, edge.to) === null) return unchanged;
  draft.removeEdge(edge);
  return changed;
}

/** An edge that is there can be removed, even if the type of an entity has left the association since. Null: there is none. */
function presentEdge(context: EvaluationContext, operation: OperationOf<'remove-association'>): DeclaredEdge | null {
  const { draft, hidden } = context;
  const { from, to, type } = operation;
  if (typeof from !== 'number' || typeof to !== 'number' || hidden.has(from) || hidden.has(to)) return null;
  if (draft.association(from, type, to) === null) return null;
  // An edge without an inverse outlives its target, and must still be removable.
  for (const end of isDangling(draft, type, to) ? [from] : [from, to]) existingEntity(context, end, null);
  return { from, declaration: declaredAssociation(draft.declarations, type), to };
}

function isDangling(draft: GraphDraft, type: AssociationType, to: EntityId): boolean {
  if (draft.entity(to) === null) return true;
  return declaredAssociation(draft.declarations, type).inverse === null && isDoomed(draft, to);
}

/** Refuses ids of types that the association has never had. The gateway leaves this to the leader, which knows the former types. */
function edgeToRemove(context: EvaluationContext, operation: OperationOf<'remove-association'>): DeclaredEdge {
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
  return edgeBetween(context, operation, operation.type);
}

/** The edge keeps its time and properties. */
export function changeAssociationType(
  operation: OperationOf<'change-association-type'>,
  context: EvaluationContext,
): OperationResult {
  const { draft } = context;
  const before = edgeBetween(context, operation, operation.type);
  const after = edgeBetween(context, operation, operation.newType);
  const present = draft.association(before.from, operation.type, before.to);
  if (present === null) throw new Refusal('NOT_FOUND', `there is no ${nameOfEdge(draft, before)}`);
  if (operation.type === operation.newType) return unchanged;
  draft.removeEdge(before);
  // Looked up after the removal: if an edge joins an entity with itself, the new edge may be the inverse of the old one.
  if (draft.association(after.from, operation.newType, after.to) !== null) {
    throw new Refusal('CONFLICT', `the ${nameOfEdge(draft, after)} already exists`);
  }
  refuseSecond(draft, after);
  putNew(context, after, { time: present.time, properties: present.properties });
  return changed;
}

function edgeBetween(
  context: EvaluationContext,
  ends: { readonly from: EntityReference; readonly to: EntityReference },
  type: AssociationType,
): DeclaredEdge {
  const declaration = declaredAssociation(context.draft.declarations, type);
  const from = existingEntity(context, ends.from, declaration.fromType).id;
  const to = existingEntity(context, ends.to, declaration.toType).id;
  return { from, declaration, to };
}

/** Refuses a second edge of a single association. Either end, or both, may be declared single. */
function refuseSecond(draft: GraphDraft, edge: DeclaredEdge): void {
  refuseSecondOf(draft, edge.declaration, edge.from);
  const inverse = declaredInverse(draft.declarations, edge.declaration);
  if (inverse !== null) refuseSecondOf(draft, inverse, edge.to);
}

function refuseSecondOf(draft: GraphDraft, declaration: AssociationDeclaration, from: EntityId): void {
  if (!declaration.single || draft.count(from, declaration.type) === 0) return;
  const [present] = draft.list(from, declaration.type, 1).edges;
  // The edge leads to a deleted entity. It had no inverse, or the deletion takes several commits.
  if (present !== undefined && (draft.entity(present.to) === null || isDoomed(draft, present.to))) {
    draft.removeEdge({ from, declaration, to: present.to });
    return;
  }
  const name = nameOfEnd(draft, from, declaration.fromType);
  throw new Refusal('CONFLICT', `${name} already has its ${associationName(declaration)}, and can have only one`);
}

function nameOfEdge(draft: GraphDraft, { from, declaration, to }: DeclaredEdge): string {
  const start = nameOfEnd(draft, from, declaration.fromType);
  return `${associationName(declaration)} from ${start} to ${nameOfEnd(draft, to, declaration.toType)}`;
}

/** `types`: those that an entity at this end may have. */
function nameOfEnd(draft: GraphDraft, id: EntityId, types: string): string {
  return nameOf(draft.declarations, { type: draft.entity(id)?.type ?? types, id });
}
