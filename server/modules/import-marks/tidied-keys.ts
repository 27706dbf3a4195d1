/** The index of imported entities whose trigger has changed their key, such as `Ada` to `ada`. */
import { hash } from 'node:crypto';
import { keySpaces } from '#server/graph/declarations.ts';
import { importMarkProperty, type Entity } from '#server/graph/entity.ts';
import type { Command } from '#server/graph/evaluation/command.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { storedKey } from '#server/graph/key-text.ts';

export const tidiedKeySpace = '__TidiedKey';
/** How many marks or keys one query takes. */
export const marksMax = 500;
const keyMarkPrefix = 'key:';

export function shortHash(text: string): string {
  return hash('sha256', text, 'base64url').slice(0, 22);
}

export function markOfKey(value: string): string {
  return keyMarkPrefix + shortHash(storedKey(value));
}

export function indexKeyOf(type: EntityType, mark: string): string {
  return shortHash(`${type} ${mark}`);
}

/** An entity enters the index when it is created, and leaves it when it is deleted or gets another key. */
export function followTidiedKeys(draft: GraphDraft, view: GraphView, command: Command | null): void {
  const changes = [...markedIds(draft, view)].flatMap((id) => {
    const [old, now] = [draft.view.hasCreated(id) ? null : (view.entity(id) ?? null), draft.entity(id)];
    if (command?.actor !== undefined && now !== null && markOf(now) !== markOf(old))
      throw new Refusal('FORBIDDEN', `${importMarkProperty} belongs to the cluster`);
    if (old && now && markOf(old) === markOf(now) && keysOf(old, draft)[0] === keysOf(now, draft)[0]) return [];
    const [entity, mark] = [old ?? now, markOf(old ?? now)];
    if (entity === null || !mark?.startsWith(keyMarkPrefix)) return [];
    if (keysOf(entity, draft).map(markOfKey).includes(mark)) return [];
    return [{ id, key: indexKeyOf(entity.type, mark), isNew: old === null }];
  });
  draft.need(changes.map(({ key }) => ({ kind: 'unique', type: tidiedKeySpace, key })));
  for (const { id, isNew, key } of changes) {
    if (isNew) draft.putKey(tidiedKeySpace, key, id);
    else if (draft.unique(tidiedKeySpace, key) === id) draft.removeKey(tidiedKeySpace, key);
  }
}

/** The changed entities that have a mark, or had one. */
function markedIds({ effects }: GraphDraft, view: GraphView): ReadonlySet<EntityId> {
  const ids = new Set<EntityId>();
  for (const effect of effects) {
    if (effect.kind === 'entity-put' && markOf(effect.entity) !== null) ids.add(effect.entity.id);
    if (effect.kind === 'entity-removed' && markOf(view.entity(effect.id)) !== null) ids.add(effect.id);
  }
  return ids;
}

export function markOf(entity: Entity | null | undefined): string | null {
  const mark = entity?.properties[importMarkProperty];
  return typeof mark === 'string' ? mark : null;
}

/** The values of its unique properties, the key first. */
function keysOf({ type, properties }: Entity, { declarations }: GraphDraft): readonly string[] {
  const declared = declarations.entities.get(type);
  const values = declared ? keySpaces(declared).map(({ property }) => properties[property]) : [];
  return values.filter((value) => typeof value === 'string');
}
