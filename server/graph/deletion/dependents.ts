/** Finds the entities that depend on a deleted one (`onDelete`): they are deleted too, or forbid the deletion. */
import { associationsFrom, dependentsOn, constrains, declaredInverse } from '../declarations.ts';
import type { AssociationDeclaration } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { entityTypeName } from '../schema-names.ts';
import type { CacheKey } from '../cache-key.ts';
import { smallDeletionEdgesMax } from '../limits.ts';
import type { Deletion, GraphDraft } from '../evaluation/graph-draft.ts';
import { nameOf, Refusal } from '../evaluation/refusal.ts';
import { walkOf } from './deletion-walk.ts';
import { isDoomed, noteDoomed, type DeletionScope } from './doomed.ts';

/** Dependents of dependents are looked up at most this far. Each level takes several rounds of loading. */
const levelsMax = 3;

/**
 * The entity and all that is deleted with it, if this commit can remove them. Null: it takes a large deletion. Throws
 * Refusal if the entity may not be deleted.
 */
export function smallDeletionOf(scope: DeletionScope, entity: Entity): readonly Entity[] | null {
  const { draft } = scope;
  // Many small deletions may be too much for one commit too.
  const edgesMax = draft.isHalfFull ? 0 : smallDeletionEdgesMax;
  if (dependentsOn(draft.declarations, entity.type).length === 0)
    return edgesCount(draft, entity) <= edgesMax ? [entity] : null;
  const found = new Map<EntityId, Entity>([[entity.id, entity]]);
  let edges = 0;
  for (let level = [entity], depth = 1; level.length > 0; depth++) {
    draft.need(level.flatMap((each) => countKeys(draft, each)));
    for (const each of level) edges += edgesCount(draft, each);
    if (edges > edgesMax || (depth > levelsMax && hasDependents(draft, level))) return null;
    const ids = new Set(
      level.flatMap((each) => idsOfDependents(draft, each, 'CASCADE')).filter((id) => !found.has(id)),
    );
    draft.need([...ids].map((id) => ({ kind: 'entity', id })));
    level = [...ids].flatMap((id) => draft.entity(id) ?? []);
    // Another large deletion is at work there.
    if (level.some(({ deletingKey }) => deletingKey !== null)) return null;
    for (const each of level) found.set(each.id, each);
  }
  for (const each of found.values()) {
    const left = idsOfDependents(draft, each, 'RESTRICT').find((id) => !found.has(id) && !isDoomed(scope, id));
    if (left !== undefined) throw refusalFor(draft, each);
  }
  return [...found.values()];
}

/** Refuses a large deletion if an entity that stays needs one that it dooms (`RESTRICT`). Call it after the mark is put. */
export function refuseRestricted(scope: DeletionScope, root: Deletion): void {
  const { draft, progress } = scope;
  const { declarations } = draft;
  const walk = walkOf(draft, progress, {
    name: 'restrictions',
    roots: [root],
    isWanted: (association) => declaredInverse(declarations, association)?.onDelete === 'RESTRICT',
  });
  noteDoomed(draft, walk.doomed);
  walk.finish(draft, (id) => {
    const entity = draft.entity(id);
    if (entity === null || isDoomed(scope, id)) return;
    const neededId = associationsFrom(declarations, entity.type)
      .filter((each) => each.onDelete === 'RESTRICT' && constrains(each, entity.type))
      .flatMap(({ type }) => draft.ends(id, type))
      .find((end) => walk.doomed.has(end));
    const needed = neededId === undefined ? null : draft.entity(neededId);
    if (needed !== null) throw refusalFor(draft, needed);
  });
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
