/** The commits by which the leader replaces the stored keys, page by page, when another property or a combination becomes unique. */
import { bound } from '../bound.ts';
import { combinationsOf } from '../combinations.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import type { Effect } from '../payload/log-payload.ts';
import type { KeyConflict } from '../stored-schema.ts';
import { combinationKey } from './combination-keys.ts';
import { GraphDraft, type DraftOptions } from './graph-draft.ts';
import { readEach } from './graph-view.ts';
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
  for (const { id, key } of keysOf(step, draft))
    if (draft.unique(step.space, key) === id) draft.removeKey(step.space, key);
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
  readEach(holders, (id) => keyOf(step, draft, id));
  for (const { id, key } of keyed) {
    const holder = draft.unique(step.space, key);
    if (holder === id) continue;
    // For stored data of 0.1.0: the key may lead to an entity that does not have it, since old keys were left behind.
    if (holder === null || keyOf(step, draft, holder) !== key) draft.putKey(step.space, key, id);
    else if (holder < id) conflicts.push({ id, holder });
    else {
      draft.putKey(step.space, key, id);
      conflicts.push({ id: holder, holder: id });
    }
  }
  return { effects: draft.takeEffects(), conflicts };
}

function keysOf(step: KeyStep, draft: GraphDraft): readonly { readonly id: EntityId; readonly key: string }[] {
  const keyed = readEach(step.ids, (id) => {
    const key = keyOf(step, draft, id);
    return key === null ? [] : { id, key };
  }).flat();
  draft.need(keyed.map(({ key }) => ({ kind: 'unique', type: step.space, key })));
  return keyed;
}

function keyOf({ declarations, type, space, property }: KeyStep, draft: GraphDraft, id: EntityId): string | null {
  const combination = combinationsOf(declarations).get(space);
  if (combination !== undefined) return combinationKey(draft, { combination, id });
  const entity = draft.entity(id);
  return entity?.type === type ? keyIn(property, entity.properties) : null;
}
