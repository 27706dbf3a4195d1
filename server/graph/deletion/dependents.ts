/** Finds the entities that depend on a deleted one (`onDelete`): they are deleted too, or forbid the deletion. */
import { associationsFrom, dependentsOn, constrains, typesIn } from '../declarations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import { entityTypeName } from '../schema-names.ts';
import type { CacheKey } from '../cache-key.ts';
import { smallDeletionEdgesMax } from '../limits.ts';
import type { GraphDraft } from '../evaluation/graph-draft.ts';
import { nameOf, Refusal } from '../evaluation/refusal.ts';

/** Dependents of dependents are looked up at most this far. Each level takes several rounds of loading. */
const levelsMax = 3;

type DeletionExtent =
  /** All of them are deleted in one commit; the entity itself is the first. */
  | { readonly kind: 'small'; readonly entities: readonly Entity[] }
  | { readonly kind: 'large'; readonly reason: string };

/** Everything that is deleted with an entity. Throws Refusal if the entity may not be deleted. */
export function deletionExtent(draft: GraphDraft, entity: Entity): DeletionExtent {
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
  const restricting = dependentsOn(draft.declarations, entity.type).find(
    ({ association, rule }) => rule === 'RESTRICT' && draft.count(entity.id, association.type) > 0,
  );
  const count = restricting === undefined ? 0 : draft.count(entity.id, restricting.association.type);
  const { declarations } = draft;
  const type = entityTypeName(declarations, restricting?.association.toType ?? '');
  const who = `${count} ${type}${count === 1 ? ' needs' : ' entities need'}`;
  const refused = `${nameOf(declarations, entity)} cannot be deleted`;
  return new Refusal('CONFLICT', `${refused}: ${who} it`, `${refused}: others need it`);
}

/** Whether other entities would be deleted with one of these. */
export function hasDependents(draft: GraphDraft, entities: readonly Entity[]): boolean {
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
    return entity !== null && constrains(association, entity.type);
  });
}

/** The keys of the lengths of all of its lists. */
export function countKeys({ declarations }: GraphDraft, entity: Entity): readonly CacheKey[] {
  return associationsFrom(declarations, entity.type).map(({ type }) => ({ kind: 'count', from: entity.id, type }));
}

/** The number of edges of all declared types together. An edge without an inverse counts only where it starts. */
export function edgesCount(draft: GraphDraft, { id, type }: Entity): number {
  return associationsFrom(draft.declarations, type).reduce((sum, each) => sum + draft.count(id, each.type), 0);
}
