/** The keys under which entities are found: the values of their unique properties. */
import type { CacheKey } from '../cache-key.ts';
import { keySpaces, type EntityDeclaration, type KeySpace, type Declarations } from '../declarations.ts';
import type { Entity, Properties } from '../entity.ts';
import type { EntityId, EntityType, LogIndex, TimeMs } from '../identifiers.ts';
import { spellingsOf, storedKey } from '../key-text.ts';
import { keyBytesMax } from '../limits.ts';
import type { Effect } from '../payload/log-payload.ts';
import type { KeyConflict } from '../stored-schema.ts';
import type { PropertyChanges } from './command.ts';
import { GraphDraft } from './graph-draft.ts';
import { Refusal } from './refusal.ts';
import type { GraphView } from './graph-view.ts';

/** The value of the property as a key. Null if there is none, or if it is too long, from before the property became a key. */
function keyIn(property: string | null, properties: Properties): string | null {
  if (property === null) return null;
  const key = Object.hasOwn(properties, property) ? properties[property] : undefined;
  return typeof key === 'string' && Buffer.byteLength(key) <= keyBytesMax ? key : null;
}

/** Normalizes the keys that a command sets. If the command does not set one, it stays as it is stored (`spellingsOf`). */
export function withStoredKeys(declaration: EntityDeclaration, properties: PropertyChanges): PropertyChanges {
  const stored = keySpaces(declaration).flatMap(({ property }) => {
    const value = Object.hasOwn(properties, property) ? properties[property] : null;
    return typeof value === 'string' ? [[property, storedKey(value)]] : [];
  });
  return stored.length === 0 ? properties : { ...properties, ...(Object.fromEntries(stored) as PropertyChanges) };
}

/** Gives an entity its keys. Throws Refusal if another one has them. `before`: the entity as it was; null: it is new. */
export function changeKeys(
  draft: GraphDraft,
  change: {
    readonly declaration: EntityDeclaration;
    readonly id: EntityId;
    readonly before: Properties | null;
    readonly after: Properties;
  },
): void {
  const { declaration, id, before, after } = change;
  for (const held of keySpaces(declaration)) {
    const old = before === null ? null : keyIn(held.property, before);
    const key = keyIn(held.property, after);
    if (old === key) continue;
    removeHeldKey(draft, id, { space: held.space, key: old });
    if (key !== null) draft.putKey(held.space, key, id);
  }
}

/** Asked before anything is changed. `id` null: a new entity. A key that stays may be held by another entity, which had it first. */
export function refuseTakenKeys(
  draft: GraphDraft,
  wanted: {
    readonly declaration: EntityDeclaration;
    readonly id: EntityId | null;
    readonly before: Properties;
    readonly after: Properties;
  },
): void {
  const { declaration, id, before, after } = wanted;
  for (const { space, property } of keySpaces(declaration)) {
    const key = keyIn(property, after);
    if (key === null || before[property] === key) continue;
    for (const spelling of spellingsOf(key)) {
      const holder = draft.unique(space, spelling);
      if (holder === null || holder === id) continue;
      throw takenKey(declaration, property, key);
    }
  }
}

export function takenKey(declaration: EntityDeclaration, property: string, key: string): Refusal {
  const name = declaration.properties.get(property)?.renamed ?? property;
  const { type, renamed = type } = declaration;
  return new Refusal('CONFLICT', `another ${renamed} already has the ${name} ${JSON.stringify(key)}`);
}

/** The spaces in which an entity may hold a key, also while another property becomes the key. */
function heldSpaces(declaration: EntityDeclaration): readonly KeySpace[] {
  const { type, keyBefore = null } = declaration;
  const spaces = keySpaces(declaration);
  return keyBefore === null ? spaces : [...spaces, { space: type, property: keyBefore }];
}

/** What `removeKeysOf` reads. */
export function heldKeys(declaration: EntityDeclaration, { properties }: Entity): readonly CacheKey[] {
  return heldSpaces(declaration).flatMap(({ space, property }) => {
    const key = keyIn(property, properties);
    return key === null ? [] : [{ kind: 'unique', type: space, key }];
  });
}

export function removeKeysOf(draft: GraphDraft, declaration: EntityDeclaration, { id, properties }: Entity): void {
  for (const { space, property } of heldSpaces(declaration))
    removeHeldKey(draft, id, { space, key: keyIn(property, properties) });
}

/** Several entities may have had the same value before the property became unique. Only the one that holds the key may remove it. */
function removeHeldKey(
  draft: GraphDraft,
  id: EntityId,
  { space, key }: { readonly space: string; readonly key: string | null },
): void {
  if (key !== null && draft.unique(space, key) === id) draft.removeKey(space, key);
}

/** Entities that one commit of a key change looks at. This keeps its effects within the bound for a step of a large deletion. */
export const keyChangeEntitiesMax = 500;

export interface KeyStep {
  readonly view: GraphView;
  readonly declarations: Declarations;
  readonly index: LogIndex;
  readonly now: TimeMs;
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
