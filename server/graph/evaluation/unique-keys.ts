/** The keys under which entities are found: the values of their unique properties. */
import type { CacheKey } from '../cache-key.ts';
import { keySpaces, type EntityDeclaration, type KeySpace } from '../declarations.ts';
import { isDoomed } from '../deletion/doomed.ts';
import type { Entity, Properties } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { spellingsOf, storedKey } from '../key-text.ts';
import { keyBytesMax } from '../limits.ts';
import type { PropertyChanges } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import { Refusal } from './refusal.ts';

/** The value of the property as a key. Null if there is none, or if it is too long, from before the property became a key. */
export function keyIn(property: string | null, properties: Properties): string | null {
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

/** An entity as it was and as it will be. `before` null: it is new. */
interface EntityKeys<Id> {
  readonly declaration: EntityDeclaration;
  readonly id: Id;
  readonly before: Properties | null;
  readonly after: Properties;
}

/** Gives an entity its keys. Call `refuseTakenKeys` first. */
export function changeKeys(draft: GraphDraft, { declaration, id, before, after }: EntityKeys<EntityId>): void {
  for (const { space, property } of keySpaces(declaration)) {
    const old = before === null ? null : keyIn(property, before);
    const key = keyIn(property, after);
    if (old === key) continue;
    removeHeldKey(draft, id, space, old);
    if (key !== null) draft.putKey(space, key, id);
  }
}

/** Asked before anything is changed. `id` null: a new entity. A key that stays may be held by another entity, which had it first. */
export function refuseTakenKeys(draft: GraphDraft, wanted: EntityKeys<EntityId | null>): void {
  const { declaration, id, before, after } = wanted;
  for (const { space, property } of keySpaces(declaration)) {
    const key = keyIn(property, after);
    if (key === null || before?.[property] === key) continue;
    for (const spelling of spellingsOf(key)) {
      const holder = draft.unique(space, spelling);
      if (holder === null || holder === id || isDoomed(draft, holder)) continue;
      throw takenKey(declaration, property, key);
    }
  }
}

export function takenKey(declaration: EntityDeclaration, property: string, key: string): Refusal {
  const name = declaration.properties.get(property)?.renamed ?? property;
  const { type, renamed = type } = declaration;
  return new Refusal('CONFLICT', `another ${renamed} already has the ${name} ${JSON.stringify(key)}`).about({
    field: name,
  });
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
    removeHeldKey(draft, id, space, keyIn(property, properties));
}

/** Several entities may have had the same value before the property became unique. Only the one that holds the key may remove it. */
export function removeHeldKey(draft: GraphDraft, id: EntityId, space: string, key: string | null): void {
  if (key !== null && draft.unique(space, key) === id) draft.removeKey(space, key);
}
