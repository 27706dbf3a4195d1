/**
 * What a trigger gets for the entities that its commit deletes, once it has failed for one of them. A trigger that keeps
 * a total at the parent of its entity also runs when the parent's deletion cascades, and must not refuse that. Its reads
 * and writes then count as if they had come just before the deletion.
 */
import type { Entity } from '#server/graph/entity.ts';
import type { FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import type { EntityReference, Operation } from '#server/graph/evaluation/command.ts';
import { withDefaults } from '#server/graph/evaluation/default-values.ts';
import { mergeProperties } from '#server/graph/json.ts';

/** The entity as it was, if the commit deletes it. Otherwise null. Throws KeysMissing. */
export function deletedEntity(
  { before, draft, execute, now }: FunctionContext,
  id: EntityReference | null,
): Entity | null {
  if (typeof id !== 'number' || now.entity(id) !== null) return null;
  const entity = draft.isNew(id) && !before.draft.isNew(id) ? null : before.entity(id);
  // The trigger then counts as one that writes. Those are never left to the steps of a large deletion, which lack the entity.
  if (entity !== null) execute([]);
  return entity;
}

/** The operations of a mutation that still have an effect. If there are none, the trigger gets `standIn` as the result. */
type Remaining = { readonly operations: readonly Operation[] } | { readonly standIn: Entity | null };

/** `operations`: those of one mutation. The first is about its entity, and the others about that entity's associations. */
export function withoutDeleted(context: FunctionContext, operations: readonly Operation[]): Remaining {
  const [first] = operations;
  const { declarations } = context.draft;
  const deletedEnd = (each: Operation): Entity | null =>
    'from' in each ? (deletedEntity(context, each.from) ?? deletedEntity(context, each.to)) : null;

  if (first?.kind === 'update-entity' || first?.kind === 'delete-entity') {
    const deleted = deletedEntity(context, first.id);
    if (deleted !== null && first.kind === 'delete-entity') return { standIn: null };
    if (deleted !== null && first.kind === 'update-entity') {
      const type = first.expectedType ?? deleted.type;
      const properties = mergeProperties(type === deleted.type ? deleted.properties : {}, first.properties);
      return { standIn: { ...deleted, type, properties } };
    }
  }
  if (first?.kind === 'create-entity')
    for (const each of operations) {
      const cascades = 'from' in each && declarations.associations.get(each.type)?.onDelete === 'CASCADE';
      const parent = cascades ? deletedEntity(context, each.to) : null;
      if (parent === null) continue;
      // It would be deleted with its parent. With the number of the parent in its id, later writes to it have no effect either.
      const properties = mergeProperties({}, withDefaults(first.properties, declarations.entities.get(first.type)));
      return { standIn: { ...parent, type: first.type, properties } };
    }
  const rest = operations.filter((each) => deletedEnd(each) === null);
  return rest[0] === first ? { operations: rest } : { standIn: null };
}
