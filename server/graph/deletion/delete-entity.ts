import { associationsFrom } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import type { OperationResult } from '../payload/log-payload.ts';
import type { OperationOf } from '../evaluation/command.ts';
import { deletionExtent } from './dependents.ts';
import { refuseOtherVersion, declarationOf } from '../evaluation/evaluate-entity.ts';
import { keysBehind, type GraphDraft } from '../evaluation/graph-draft.ts';
import { existingEntity, largeDeletion, type EvaluationContext } from '../evaluation/evaluation-context.ts';
import { nameOf, Refusal } from '../evaluation/refusal.ts';
import { heldKeys, removeKeysOf } from '../evaluation/unique-keys.ts';
import { deletionUnderWay, watchesDeletions } from '../rules/during-deletion.ts';
import { removeTexts } from '../long-texts.ts';

export function deleteEntity(
  operation: OperationOf<'delete-entity'>,
  context: EvaluationContext,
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
    announceDeletion(draft, entity);
    return largeDeletion;
  }
  removeWhole(draft, extent.entities);
  return { id: null, changed: true, type: null };
}

/** Tells the rules that a deletion of several commits is under way, if they need to know. */
export function announceDeletion(draft: GraphDraft, { id }: Entity): void {
  const { type, key } = deletionUnderWay;
  if (watchesDeletions(draft.declarations) && draft.unique(type, key) === null) draft.putKey(type, key, id);
}

/** Removes entities with all of their edges. All unknown values are requested together. */
export function removeWhole(draft: GraphDraft, entities: readonly Entity[]): void {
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
