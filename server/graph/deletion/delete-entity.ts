import { associationsFrom } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import type { OperationOf } from '../evaluation/command.ts';
import { refuseRestricted, smallDeletionOf } from './dependents.ts';
import { refuseOtherVersion, declarationOf } from '../evaluation/evaluate-entity.ts';
import { keysBehind, type GraphDraft } from '../evaluation/graph-draft.ts';
import { existingEntity, type EvaluationContext } from '../evaluation/evaluation-context.ts';
import { nameOf } from '../evaluation/refusal.ts';
import { heldKeys, removeKeysOf } from '../evaluation/unique-keys.ts';
import { deletionUnderWay } from './under-way.ts';
import { removeTexts } from '../long-texts.ts';

/** The prefix of the key under which a deletion goes on, unless it is all that a client has asked for. */
const ownDeletionKey = '__Deletion:';

export function deleteEntity(operation: OperationOf<'delete-entity'>, context: EvaluationContext): OperationResult {
  const { draft } = context;
  const entity = existingEntity(context, operation.id, operation.expectedType);
  refuseOtherVersion(draft, entity, operation.ifVersion);
  const entities = context.marksOnly === true ? null : smallDeletionOf(draft, entity);
  const deletion = { id: entity.id, type: entity.type, isLarge: entities === null };
  draft.noteDeletion(deletion);
  if (entities !== null) removeWhole(draft, entities);
  else {
    markEntity(draft, entity, context.alone ? context.key : null);
    announceDeletion(draft, entity);
    refuseRestricted(context, deletion);
  }
  return { id: null, changed: true, type: null };
}

/** Marks an entity for a deletion in several commits. `key`: that of these commits; null: one of its own. */
export function markEntity(draft: GraphDraft, entity: Entity, key: string | null): void {
  draft.putEntity({ ...entity, deletingKey: key ?? `${ownDeletionKey}${entity.id}` }, { created: false });
}

/** The entity that is deleted under this key of its own. Null: it is the key of a client. */
export function entityOfKey(key: string): EntityId | null {
  return key.startsWith(ownDeletionKey) ? (Number(key.slice(ownDeletionKey.length)) as EntityId) : null;
}

/** Tells all readers that more entities are doomed. Each change of the key outdates their cached answers. */
export function announceDeletion(draft: GraphDraft, { id }: Entity): void {
  const { type, key } = deletionUnderWay;
  if (draft.unique(type, key) !== id) draft.putKey(type, key, id);
}

/** Removes entities with all of their edges. All unknown values are requested together. */
export function removeWhole(draft: GraphDraft, entities: readonly Entity[]): void {
  // A command has loaded the values of a single entity when it was prepared.
  if (entities.length > 1) needForRemoval(draft, entities);
  for (const { id, type } of entities)
    for (const declaration of associationsFrom(draft.declarations, type)) {
      const others = draft.ends(id, declaration.type);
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
    ...lists.flatMap(({ from, declaration }) => keysBehind(from, declaration, draft.ends(from, declaration.type))),
    ...entities.flatMap((entity) => heldKeys(declarationOf(draft, entity.type), entity)),
  ]);
}

/** Removes an entity without edges, with its keys and its long texts. */
export function removeBareEntity(draft: GraphDraft, entity: Entity): void {
  for (const { type } of associationsFrom(draft.declarations, entity.type)) {
    const left = draft.count(entity.id, type);
    assert(
      left === 0,
      `${nameOf(draft.declarations, entity)} would be removed with ${left} edges of type ${type} left`,
    );
  }
  removeTexts(draft, { before: entity.properties, after: {} });
  removeKeysOf(draft, declarationOf(draft, entity.type), entity);
  draft.removeEntity(entity);
}
