import { associationsFrom, dependentsOn, isBound, typesIn, inverseTypes, keySpaces } from '../declarations.ts';
import type { EntityDeclaration, AssociationDeclaration, Declarations, Dependents } from '../declarations.ts';
import { followComputed } from '../computed/follow-changes.ts';
import { computationsOf } from '../computed/progress.ts';
import { withoutTallies } from '../computed/tally.ts';
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityId, EntityType, LogIndex, TimeMs } from '../identifiers.ts';
import { jsonEqual, mergeProperties } from '../json.ts';
import type { OperationResult, Effect } from '../payload/log-payload.ts';
import { replacingNewNames, entityTypeName } from '../schema-names.ts';
import type { CacheKey } from '../cache-key.ts';
import { smallDeletionEdgesMax, deletionStepEffectsMax } from '../limits.ts';
import type { OperationOf } from './command.ts';
import { withClearedDefaults, withDefaults } from './default-values.ts';
import { keysBehind, GraphDraft, existingEntity, largeDeletion, nameOf, Refusal } from './graph-draft.ts';
import type { OperationContext, GraphView } from './graph-draft.ts';
import { afterCommand } from './graph-module.ts';
import { changeKeys, heldKeys, refuseTakenKeys, removeKeysOf, withStoredKeys } from './unique-keys.ts';
import { checkEntityProperties, checkPropertiesSize } from './validate.ts';

export function createEntity(
  operation: OperationOf<'create-entity' | 'put-entity'>,
  context: OperationContext,
): OperationResult {
  const { draft } = context;
  const { type } = operation;
  const declaration = declarationOf(draft, type);
  const given = withDefaults(operation.properties, declaration);
  const properties = mergeProperties({}, withStoredKeys(declaration, given));
  if (given !== operation.properties) checkPropertiesSize(properties, 'properties');
  refuseTakenKeys(draft, { declaration, id: null, before: {}, after: properties });
  const id = context.nextId();
  const entity: Entity = {
    id,
    type,
    properties,
    createdAt: draft.now,
    updatedAt: draft.now,
    version: draft.index,
    deletingKey: null,
  };
  draft.putEntity(entity, { created: true });
  changeKeys(draft, { declaration, id, before: null, after: properties });
  return { id, changed: true, type: operation.type };
}

export function updateEntity(operation: OperationOf<'update-entity'>, context: OperationContext): OperationResult {
  const { draft } = context;
  const entity = existingEntity(context, operation.id, operation.expectedType);
  refuseOtherVersion(draft, entity, operation.ifVersion);
  const declaration = declarationOf(draft, entity.type);
  // If the client named no type, the required properties are known only now.
  checkEntityProperties({ properties: operation.properties, declaration, create: false, path: 'properties' });
  const changes = replacingNewNames(withClearedDefaults(operation.properties, declaration), declaration.properties);
  const properties = mergeProperties(entity.properties, withStoredKeys(declaration, changes));
  if (jsonEqual(properties, entity.properties)) return { id: null, changed: false, type: null };
  checkPropertiesSize(withoutTallies(properties), 'properties');

  refuseTakenKeys(draft, { declaration, id: entity.id, before: entity.properties, after: properties });
  changeKeys(draft, { declaration, id: entity.id, before: entity.properties, after: properties });
  draft.putEntity({ ...entity, properties, updatedAt: draft.now, version: draft.index }, { created: false });
  return { id: null, changed: true, type: null };
}

export function deleteEntity(
  operation: OperationOf<'delete-entity'>,
  context: OperationContext,
): OperationResult | typeof largeDeletion {
  const { draft } = context;
  const entity = existingEntity(context, operation.id, operation.expectedType);
  refuseOtherVersion(draft, entity, operation.ifVersion);
  const extent = deletionExtent(draft, entity);
  if (extent.kind === 'large') {
    if (!context.alone)
      throw new Refusal(
        'TOO_LARGE',
        `${nameOf(draft.declarations, entity)} ${extent.reason}, so it can only be deleted by a separate mutation`,
        `${nameOf(draft.declarations, entity)} has so many edges that it can only be deleted by a separate mutation`,
      );
    draft.putEntity({ ...entity, deletingKey: context.key }, { created: false });
    return largeDeletion;
  }
  removeWhole(draft, extent.entities);
  return { id: null, changed: true, type: null };
}

/** Removes entities with all of their edges. All unknown values are requested together. */
function removeWhole(draft: GraphDraft, entities: readonly Entity[]): void {
  // For a single entity, the values were loaded when the command was prepared.
  if (entities.length > 1) needForRemoval(draft, entities);
  for (const { id, type } of entities)
    for (const declaration of associationsFrom(draft.declarations, type)) {
      const others = othersIn(draft, id, declaration.type);
      if (others.length > 0) draft.removeEdges(id, declaration, others);
    }
  for (const entity of entities) removeBareEntity(draft, entity);
}

function needForRemoval(draft: GraphDraft, entities: readonly Entity[]): void {
  const lists = entities.flatMap(({ id, type }) =>
    associationsFrom(draft.declarations, type)
      .filter((declaration) => draft.count(id, declaration.type) > 0)
      .map((declaration) => ({ from: id, declaration })),
  );
  draft.need(
    lists.map(({ from, declaration: { type } }) => ({
      kind: 'list',
      from,
      type,
      length: draft.count(from, type) + 1,
    })),
  );
  draft.need([
    ...lists.flatMap(({ from, declaration }) => keysBehind(from, declaration, othersIn(draft, from, declaration.type))),
    ...entities.flatMap((entity) => heldKeys(declarationOf(draft, entity.type), entity)),
  ]);
}

/** The entities at the other ends of a list. */
function othersIn(draft: GraphDraft, from: EntityId, type: string): readonly EntityId[] {
  const count = draft.count(from, type);
  return count === 0 ? [] : draft.list(from, type, count + 1).edges.map(({ to }) => to);
}

/** Removes an entity without edges, and the keys that it holds. */
function removeBareEntity(draft: GraphDraft, entity: Entity): void {
  for (const { type } of associationsFrom(draft.declarations, entity.type)) {
    const left = draft.count(entity.id, type);
    assert(
      left === 0,
      `${nameOf(draft.declarations, entity)} would be removed with ${left} edges of type ${type} left`,
    );
  }
  removeKeysOf(draft, declarationOf(draft, entity.type), entity);
  draft.removeEntity(entity);
}

function refuseOtherVersion({ declarations }: GraphDraft, entity: Entity, ifVersion: LogIndex | null): void {
  if (ifVersion === null || ifVersion === entity.version) return;
  throw new Refusal('CONFLICT', `${nameOf(declarations, entity)} is at version ${entity.version}, not ${ifVersion}`);
}

function declarationOf(draft: GraphDraft, type: EntityType): EntityDeclaration {
  const declaration = draft.declarations.entities.get(type);
  assert(declaration !== undefined, `the entity type ${type} is not declared`);
  return declaration;
}

/** Finds the entities that depend on a deleted one (`onDelete`): they are deleted too, or forbid the deletion. */

/** Dependents of dependents are looked up at most this far. Each level takes several rounds of loading. */
const levelsMax = 3;

type DeletionExtent =
  /** All of them are deleted in one commit; the entity itself is the first. */
  | { readonly kind: 'small'; readonly entities: readonly Entity[] }
  | { readonly kind: 'large'; readonly reason: string };

/** Everything that is deleted with an entity. Throws Refusal if the entity may not be deleted. */
function deletionExtent(draft: GraphDraft, entity: Entity): DeletionExtent {
  if (dependentsOn(draft.declarations, entity.type).length === 0) {
    const count = edgesCount(draft, entity);
    if (count <= smallDeletionEdgesMax) return { kind: 'small', entities: [entity] };
    return { kind: 'large', reason: `has ${count} edges` };
  }
  const found = new Map<EntityId, Entity>([[entity.id, entity]]);
  let edges = 0;
  for (let level = [entity], depth = 1; level.length > 0; depth++) {
    draft.need(level.flatMap((each) => countKeys(draft, each)));
    for (const each of level) edges += edgesCount(draft, each);
    const reason = edges > smallDeletionEdgesMax ? `has ${edges} edges` : 'has much that depends on it';
    const isTooMuch = edges > smallDeletionEdgesMax || (depth > levelsMax && hasDependents(draft, level));
    if (isTooMuch) return large(draft, entity, reason);
    const ids = new Set(
      level.flatMap((each) => idsOfDependents(draft, each, 'CASCADE')).filter((id) => !found.has(id)),
    );
    draft.need([...ids].map((id) => ({ kind: 'entity', id })));
    level = [...ids].flatMap((id) => draft.entity(id) ?? []);
    // Another large deletion is at work there.
    if (level.some(({ deletingKey }) => deletingKey !== null)) return large(draft, entity, reason);
    for (const each of level) found.set(each.id, each);
  }
  for (const each of found.values()) {
    const left = idsOfDependents(draft, each, 'RESTRICT').find((id) => !found.has(id));
    if (left !== undefined) throw refusalFor(draft, each);
  }
  return { kind: 'small', entities: [...found.values()] };
}

/** A deletion in several commits cannot be undone once it has begun. So it is refused if another entity may forbid a part of it. */
function large(draft: GraphDraft, entity: Entity, reason: string): DeletionExtent {
  const { declarations } = draft;
  for (const { association, rule } of dependentsOn(declarations, entity.type))
    if (rule === 'RESTRICT' && draft.count(entity.id, association.type) > 0) throw refusalFor(draft, entity);
  const forbidding = restrictedBelow(declarations, entity.type);
  if (forbidding !== null && hasDependents(draft, [entity]))
    throw new Refusal(
      'TOO_LARGE',
      `${nameOf(declarations, entity)} ${reason}, and a ${entityTypeName(declarations, forbidding)} among it may forbid the deletion: delete what depends on it first`,
      `${nameOf(declarations, entity)} has too much that depends on it: delete that first`,
    );
  return { kind: 'large', reason };
}

/** A type whose entities would be deleted with one of `type`, although others may forbid it (RESTRICT). Null: there is no such type. */
function restrictedBelow(declarations: Declarations, type: EntityType): EntityType | null {
  const seen = new Set([type]);
  for (const each of seen)
    for (const { association, rule } of dependentsOn(declarations, each)) {
      if (rule === 'RESTRICT' && each !== type) return each;
      if (rule === 'CASCADE') for (const dependent of typesIn(association.toType)) seen.add(dependent);
    }
  return null;
}

function refusalFor(draft: GraphDraft, entity: Entity): Refusal {
  const held = dependentsOn(draft.declarations, entity.type).find(
    ({ association, rule }) => rule === 'RESTRICT' && draft.count(entity.id, association.type) > 0,
  );
  const count = held === undefined ? 0 : draft.count(entity.id, held.association.type);
  const { declarations } = draft;
  const type = entityTypeName(declarations, held?.association.toType ?? '');
  const who = `${count} ${type}${count === 1 ? ' needs' : ' entities need'}`;
  const refused = `${nameOf(declarations, entity)} cannot be deleted`;
  return new Refusal('CONFLICT', `${refused}: ${who} it`, `${refused}: others need it`);
}

/** Whether other entities would be deleted with one of these. */
function hasDependents(draft: GraphDraft, entities: readonly Entity[]): boolean {
  return entities.some(({ id, type }) =>
    dependentsOn(draft.declarations, type).some(
      ({ association, rule }) => rule === 'CASCADE' && draft.count(id, association.type) > 0,
    ),
  );
}

function idsOfDependents(draft: GraphDraft, { id, type }: Entity, wanted: 'CASCADE' | 'RESTRICT'): readonly EntityId[] {
  const lists = dependentsOn(draft.declarations, type)
    .filter(({ rule, association }) => rule === wanted && draft.count(id, association.type) > 0)
    .map(({ association, inverse }) => ({
      type: association.type,
      length: draft.count(id, association.type),
      inverse,
    }));
  draft.need(lists.map(({ type: listed, length }) => ({ kind: 'list', from: id, type: listed, length })));
  return lists.flatMap(({ type: listed, length, inverse }) => {
    const ids = draft.list(id, listed, length).edges.map(({ to }) => to);
    return inverse.boundTypes === undefined ? ids : boundOf(draft, ids, inverse);
  });
}

/** Without the entities whose type has left the association. */
function boundOf(
  draft: GraphDraft,
  ids: readonly EntityId[],
  association: AssociationDeclaration,
): readonly EntityId[] {
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  return ids.filter((id) => {
    const entity = draft.entity(id);
    return entity !== null && isBound(association, entity.type);
  });
}

/** The keys of the lengths of all of its lists. */
function countKeys({ declarations }: GraphDraft, { id, type }: Entity): readonly CacheKey[] {
  return associationsFrom(declarations, type).map((association: AssociationDeclaration) => ({
    kind: 'count',
    from: id,
    type: association.type,
  }));
}

/** The number of edges of all declared types together. An edge without an inverse counts only where it starts. */
function edgesCount(draft: GraphDraft, { id, type }: Entity): number {
  return associationsFrom(draft.declarations, type).reduce((sum, each) => sum + draft.count(id, each.type), 0);
}

/** The prefix of the key of a deletion that no client requested: the entity depended on a deleted one. */
export const ownDeletionKey = '__Deletion:';
/** How many dependents one step looks at. */
const dependentsPerStepMax = 100;
/** A dependent with more edges than this is deleted in separate steps. */
const smallDependentEdgesMax = 20;
/** The most effects that it takes to remove an entity without edges, and its keys. */
function bareEffects(declarations: Declarations, type: EntityType): number {
  const declaration = declarations.entities.get(type);
  return 2 + (declaration === undefined ? 0 : keySpaces(declaration).length);
}

/**
 * The next commit in the deletion of a marked entity. It removes the newest edges, as many as fit, each with its inverse and both counts.
 * The commit that removes the last edges also removes the entity and its key, and is `finished`. Throws KeysMissing for values that the
 * view does not know.
 * The log record has the entity's `deletingKey` as its key. Its outcome is `pending`, and `done` when `finished`.
 */
export function deletionStep(options: {
  readonly view: GraphView;
  readonly id: EntityId;
  readonly declarations: Declarations;
  readonly index: LogIndex;
  readonly now: TimeMs;
  readonly effectsMax?: number;
  /** How many edges of one list the step removes at most. */
  readonly edgesMax?: number;
  /** Called with the whole step. It may add effects. */
  readonly onChanged?: ((draft: GraphDraft) => void) | undefined;
}): { readonly effects: readonly Effect[]; readonly finished: boolean } {
  // With computed properties, each edge may bring the whole entity at its other end into the entry.
  const share = computationsOf(options.declarations).length === 0 ? 1 : 1 / 2;
  const { effectsMax = share * deletionStepEffectsMax, edgesMax = Infinity } = options;
  const draft = new GraphDraft(options);
  const entity = draft.entity(options.id);
  assert(entity !== null && entity.deletingKey !== null, `entity ${options.id} is not marked as being deleted`);
  // One by one, each unknown value would be a read of the database.
  const declaration = options.declarations.entities.get(entity.type);
  draft.need([...countKeys(draft, entity), ...(declaration === undefined ? [] : heldKeys(declaration, entity))]);
  const room = { effectsMax: effectsMax - bareEffects(draft.declarations, entity.type), edgesMax };
  const edgesLeft = removeNewestEdges(draft, entity, room);
  if (!edgesLeft) removeBareEntity(draft, entity);
  const { length } = draft.takeEffects();
  assert(length <= effectsMax, `${length} effects in one step of a deletion`);
  followComputed(draft, options.view);
  options.onChanged?.(draft);
  afterCommand(draft, options.view, null);
  return { effects: draft.takeEffects(), finished: !edgesLeft };
}

interface StepSize {
  readonly effectsMax: number;
  readonly edgesMax: number;
}

/** Returns true if some edges are left for the next step. */
function removeNewestEdges(draft: GraphDraft, entity: Entity, size: StepSize): boolean {
  const { edgesMax, effectsMax } = size;
  const cascading = dependentsOn(draft.declarations, entity.type).filter(({ rule }) => rule === 'CASCADE');
  for (const dependents of cascading) if (removeDependents(draft, { entity, dependents, ...size })) return true;
  for (const declaration of associationsFrom(draft.declarations, entity.type)) {
    const count = draft.count(entity.id, declaration.type);
    if (count === 0) continue;
    // Each edge is one effect here, and two for each inverse: the edge and its count. The entity's own count adds one, whatever the number
    // of edges.
    const effectsPerEdge = 1 + 2 * inverseTypes(declaration).length;
    const fitting = Math.max(0, Math.floor((effectsMax - draft.effectsCount - 2) / effectsPerEdge));
    const length = Math.min(count, fitting, edgesMax);
    if (length === 0) return true;
    const edges = draft.list(entity.id, declaration.type, length).edges.slice(0, length);
    assert(
      edges.length === length,
      `${count} ${declaration.type} from ${entity.id} are counted and ${edges.length} found`,
    );
    const others = edges.map(({ to }) => to);
    draft.removeEdges(entity.id, declaration, others);
    if (length < count) return true;
  }
  return false;
}

/**
 * Removes the newest dependents of one list, as many as fit. A dependent with many edges, or with dependents, is only marked and removed
 * from the list; its deletion continues separately. One whose type has left the association is only removed from the list. Returns true if
 * some are left for the next step.
 */
function removeDependents(
  draft: GraphDraft,
  options: StepSize & { readonly entity: Entity; readonly dependents: Dependents },
): boolean {
  const { edgesMax, effectsMax, entity } = options;
  const { association, inverse } = options.dependents;
  const count = draft.count(entity.id, association.type);
  if (count === 0) return false;
  const length = Math.min(count, dependentsPerStepMax, edgesMax);
  const ids = draft.list(entity.id, association.type, length).edges.slice(0, length);
  draft.need(ids.map(({ to }) => ({ kind: 'entity', id: to })));
  const dependents = ids.flatMap(({ to }) => (to === entity.id ? [] : (draft.entity(to) ?? [])));
  draft.need(dependents.flatMap((dependent) => countKeys(draft, dependent)));
  const small: Entity[] = [];
  const others: Entity[] = [];
  let effects = draft.effectsCount;
  for (const dependent of dependents) {
    const edges = edgesCount(draft, dependent);
    const isSmall =
      isBound(inverse, dependent.type) &&
      dependent.deletingKey === null &&
      edges <= smallDependentEdgesMax &&
      !hasDependents(draft, [dependent]);
    // The entity, its keys and its edge here with both counts; then each of its edges with its inverses and their counts.
    effects += 6 + (isSmall ? bareEffects(draft.declarations, dependent.type) + 6 * edges : 0);
    if (effects > effectsMax) break;
    (isSmall ? small : others).push(dependent);
  }
  removeWhole(draft, small);
  draft.removeEdges(
    entity.id,
    association,
    others.map(({ id }) => id),
  );
  for (const other of others)
    if (other.deletingKey === null && isBound(inverse, other.type))
      draft.putEntity({ ...other, deletingKey: `${ownDeletionKey}${other.id}` }, { created: false });
  return small.length + others.length < dependents.length || length < count;
}
