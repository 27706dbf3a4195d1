/** The commits by which the leader replaces the stored keys, page by page, when another property becomes unique. */
import { bound } from '../bound.ts';
import type { Entity } from '../entity.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import type { KeyConflict } from '../stored-schema.ts';
import { GraphDraft, type DraftOptions } from './graph-draft.ts';
import { keyIn } from './unique-keys.ts';

/** Entities that one commit of a key change looks at. This keeps its effects within the bound for a step of a large deletion. */
export const keyChangeEntitiesMax = bound(500, { small: 2 });

export interface KeyStep extends DraftOptions {
  readonly type: EntityType;
  /** Where the keys are stored. */
  readonly space: string;
  /** Entities that have been removed since are skipped. */
  readonly ids: readonly EntityId[];
  readonly property: string;
}

/** Removes the keys of a property that is no longer the key from the entities that hold them. Throws KeysMissing, with all missing keys. */
export function removeKeys(step: KeyStep): readonly Effect[] {
  const draft = new GraphDraft(step);
  for (const { entity, key } of keysOf(step, draft))
    if (draft.unique(step.space, key) === entity.id) draft.removeKey(step.space, key);
  return draft.takeEffects();
}

/**
 * Gives entities the keys that they lack. If several have the same key, the oldest holds it and the others are reported as conflicts; they
 * stay as they are until a client changes them. Throws KeysMissing, with all missing keys.
 */
export function putKeys(step: KeyStep): {
  readonly effects: readonly Effect[];
  readonly conflicts: readonly KeyConflict[];
} {
  const draft = new GraphDraft(step);
  const conflicts: KeyConflict[] = [];
  const keyed = keysOf(step, draft);
  const holders = keyed.map(({ key }) => draft.unique(step.space, key)).filter((id) => id !== null);
  draft.need(holders.map((id) => ({ kind: 'entity', id })));
  for (const { entity, key } of keyed) {
    const { id, type } = entity;
    const holder = draft.unique(step.space, key);
    if (holder === id) continue;
    const other = holder === null ? null : draft.entity(holder);
    // For stored data of 0.1.0: the key may lead to an entity that does not have it, since old keys were left behind.
    const isHeld = other !== null && other.type === type && keyIn(step.property, other.properties) === key;
    if (!isHeld) draft.putKey(step.space, key, id);
    else if (other.id < id) conflicts.push({ id, holder: other.id });
    else {
      draft.putKey(step.space, key, id);
      conflicts.push({ id: other.id, holder: id });
    }
  }
  return { effects: draft.takeEffects(), conflicts };
}

function keysOf(step: KeyStep, draft: GraphDraft): readonly { readonly entity: Entity; readonly key: string }[] {
  const { type, space, ids, property } = step;
  draft.need(ids.map((id) => ({ kind: 'entity', id })));
  const keyed = ids.flatMap((id) => {
    const entity = draft.entity(id);
    const key = entity === null || entity.type !== type ? null : keyIn(property, entity.properties);
    return entity === null || key === null ? [] : [{ entity, key }];
  });
  draft.need(keyed.map(({ key }) => ({ kind: 'unique', type: space, key })));
  return keyed;
}
