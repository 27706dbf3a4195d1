/** Finds the entities that depend on a deleted one (`onDelete`): they are deleted too, or forbid the deletion. */
import { associationsFrom, dependentsOn, constrains, declaredInverse } from '../declarations.ts';
import type { AssociationDeclaration, Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { associationName, entityTypeName } from '../schema-names.ts';
import type { CacheKey } from '../cache-key.ts';
import { smallDeletionEdgesMax } from '../limits.ts';
import { oncePer } from '../once-per.ts';
import type { Deletion, GraphDraft } from '../evaluation/graph-draft.ts';
import { readEach } from '../evaluation/graph-view.ts';
import { nameOf, Refusal } from '../evaluation/refusal.ts';
import { walkOf } from './deletion-walk.ts';
import { isDoomed, noteDoomed, type DeletionScope } from './doomed.ts';

/** Dependents of dependents are looked up at most this far. Each level takes several rounds of loading. */
const levelsMax = 3;

/**
 * The entity and all that is deleted with it, if this commit can remove them. Null: it takes a large deletion. Throws
 * Refusal if the entity may not be deleted.
 */
export function smallDeletionOf(draft: GraphDraft, entity: Entity): readonly Entity[] | null {
  // Many small deletions may be too much for one commit too.
  const edgesMax = draft.isHalfFull ? 0 : smallDeletionEdgesMax;
  if (dependentsOn(draft.declarations, entity.type).length === 0)
    return edgesCount(draft, entity) <= edgesMax ? [entity] : null;
  const all = withDependents(draft, [entity], edgesMax);
  if (all === null) return null;
  // An earlier large deletion already includes one of these entities. Leave them to it, so that no trigger runs twice.
  if ((draft.isDeleting || draft.isPartOfDeletion) && readEach(all, ({ id }) => isDoomed(draft, id)).includes(true))
    return null;
  const ids = new Set(all.map(({ id }) => id));
  for (const id of readEach(all, (each) => idsOfDependents(draft, each, 'RESTRICT')).flat())
    if (!ids.has(id)) refuseIfInNeed(draft, id, { root: entity, deleted: ids });
  return all;
}

/** The entities and all that is deleted with them. Returns null if they have more edges, go too deep, or include a marked one. */
export function withDependents(
  draft: GraphDraft,
  entities: readonly Entity[],
  edgesMax: number,
): readonly Entity[] | null {
  const found = new Map<EntityId, Entity>();
  let edges = 0;
  for (let level = entities, depth = 1; level.length > 0; depth++) {
    if (level.some(({ deletingKey }) => deletingKey !== null)) return null;
    for (const each of level) found.set(each.id, each);
    draft.need(level.flatMap((each) => countKeys(draft, each)));
    for (const each of level) edges += edgesCount(draft, each);
    if (edges > edgesMax || (depth > levelsMax && hasDependents(draft, level))) return null;
    const below = readEach(level, (each) => idsOfDependents(draft, each, 'CASCADE')).flat();
    const ids = [...new Set(below)].filter((id) => !found.has(id));
    draft.need(ids.map((id) => ({ kind: 'entity', id })));
    level = ids.flatMap((id) => draft.entity(id) ?? []);
  }
  return [...found.values()];
}

/** Refuses a large deletion if an entity that stays needs one that it dooms (`RESTRICT`). Call it after the mark is put. */
export function refuseRestricted({ draft, progress }: DeletionScope, root: Deletion): void {
  const { declarations } = draft;
  if (!restrictsAny(declarations)) return;
  const walk = walkOf(draft, progress, {
    name: 'restrictions',
    roots: [root],
    isWanted: (association) => declaredInverse(declarations, association)?.onDelete === 'RESTRICT',
  });
  noteDoomed(draft, walk.doomed);
  walk.finish(draft, (id) => refuseIfInNeed(draft, id, { root, deleted: walk.doomed }));
}

const restrictsAny = oncePer(({ associations }: Declarations) =>
  [...associations.values()].some(({ onDelete }) => onDelete === 'RESTRICT'),
);

/** Throws Refusal if the entity stays, and needs one of those that are deleted with `root`. */
function refuseIfInNeed(
  draft: GraphDraft,
  id: EntityId,
  { root, deleted }: { readonly root: Pick<Entity, 'id' | 'type'>; readonly deleted: ReadonlySet<EntityId> },
): void {
  const { declarations } = draft;
  const entity = draft.entity(id);
  if (entity === null || isDoomed(draft, id)) return;
  for (const association of associationsFrom(declarations, entity.type)) {
    const { inverse, onDelete } = association;
    if (onDelete !== 'RESTRICT' || inverse === null || !constrains(association, entity.type)) continue;
    const end = draft.ends(id, association.type).find((each) => deleted.has(each));
    const needed = end === undefined ? null : draft.entity(end);
    if (needed === null) continue;
    const [type, count] = [entityTypeName(declarations, entity.type), draft.count(needed.id, inverse)];
    const field = `${type}.${associationName(association)}`;
    const who = `${count} ${type}${count === 1 ? ' needs' : ' entities need'}`;
    const what = needed.id === root.id ? 'it' : 'something that would be deleted with it';
    throw new Refusal(
      'CONFLICT',
      `${nameOf(declarations, needed)} cannot be deleted: ${who} it, as ${field}`,
      // The client may be unable to read these entities, so it learns neither their ids nor their number.
      `${nameOf(declarations, root)} cannot be deleted: ${field} still leads to ${what}`,
    );
  }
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
