/** Keeps pictures as long as something refers to them, and checks new references. See `stored-pictures.ts`. */
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { AssociationDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import type { Command } from '#server/graph/evaluation/command.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import { copiesOf, type HeldPicture } from './copied-pictures.ts';
import { checkFile } from './file-limits.ts';
import { senderName } from './private-pictures.ts';
import {
  contentOf,
  factsOf,
  isFileKey,
  isPrivateKey,
  isTakenDown,
  leasesId,
  objectName,
  pictureAddress,
  pictureKey,
  pictureLease,
  picturesIn,
  pictureTombstone,
  pictureType,
  pictureUse,
  storedKinds,
  urgentTombstone,
} from './stored-pictures.ts';

/** A lease names so many of those who have sent the same private picture. */
const sendersMax = 16;

/**
 * Notes which pictures the changed entities refer to now. Those to which nothing refers any more get a lease: the change may be undone, and an export
 * may be about to read them. Called when everything else is evaluated. `view`: the graph before. Throws Refusal for a new reference to a picture
 * that is not there, if the property is declared as one.
 */
export function followPictures(draft: GraphDraft, view: GraphView, command: Command | null): void {
  const changes = draft.effects.map((effect) => changeOf(effect, draft, view)).filter((change) => change !== null);
  if (changes.length > 0) followChanges(draft, view, changes, command);
  removeDiscarded(draft);
}

function followChanges(draft: GraphDraft, view: GraphView, changes: readonly Change[], command: Command | null): void {
  const pictures = new Map(
    identify(
      draft,
      changes.flatMap(({ added, dropped }) => [...added, ...dropped]),
    ).map((picture) => [picture.key, picture]),
  );
  refuseMissing(
    draft,
    view,
    changes.flatMap(({ written }) => written),
    command,
  );
  const edges = changes.flatMap(({ entity, added, dropped }) =>
    [...added, ...dropped].flatMap((key) => {
      const picture = pictures.get(key);
      return picture === undefined ? [] : [{ entity, picture, isAdded: added.has(key) }];
    }),
  );
  const dropped = new Set(edges.flatMap(({ isAdded, picture }) => (isAdded ? [] : [picture])));
  draft.need([
    ...edges.flatMap(({ entity, isAdded, picture: { id } }): CacheKey[] => [
      usesOf(id),
      ...(isAdded ? [{ kind: 'entity', id } as const] : []),
      { kind: 'association', from: id, type: pictureUse.type, to: entity },
    ]),
    ...(dropped.size === 0 ? [] : [leases]),
    ...[...dropped].map(({ id }) => leaseOf(id)),
  ]);
  for (const { entity, isAdded, picture } of edges) {
    const edge = { from: picture.id, declaration: pictureUse, to: entity };
    // For stored data of 0.1.0: it may have written the reference without its edge.
    const isThere = draft.association(edge.from, pictureUse.type, edge.to) !== null;
    if (isAdded && !isThere)
      draft.putEdge(edge, { time: draft.now, properties: dimensionsOf(draft, picture), isNew: true });
    if (!isAdded && isThere) draft.removeEdge(edge);
  }
  for (const picture of dropped)
    if (draft.count(picture.id, pictureUse.type) === 0)
      putLease(draft, picture, { isDiscarded: hasDiscardedLease(draft, picture.id) });
}

/** A lease is written when its picture is discarded, and when that loses its last use. So the effects name all that may be due. */
function removeDiscarded(draft: GraphDraft): void {
  const keys: string[] = [];
  for (const effect of draft.effects) {
    if (effect.kind !== 'association-put' || effect.association.type !== pictureLease.type) continue;
    const { hash, isDiscarded } = effect.association.properties;
    if (isDiscarded === true && typeof hash === 'string') keys.push(hash);
  }
  if (keys.length === 0) return;
  const pictures = identify(draft, keys);
  draft.need(pictures.map(({ id }) => usesOf(id)));
  for (const picture of pictures) {
    if (!hasDiscardedLease(draft, picture.id) || draft.count(picture.id, pictureUse.type) > 0) continue;
    draft.removeEdge({ from: leasesId, declaration: pictureLease, to: picture.id });
    removePicture(draft, picture, [urgentTombstone, pictureTombstone]);
  }
}

function hasDiscardedLease(draft: GraphDraft, id: EntityId): boolean {
  return draft.association(leasesId, pictureLease.type, id)?.properties['isDiscarded'] === true;
}

export function removePicture(draft: GraphDraft, picture: Picture, lists: readonly AssociationDeclaration[]): void {
  removeObjectsOf(draft, picture, lists);
  draft.removeKey(pictureType, picture.key);
  draft.removeEntity({ id: picture.id, type: pictureType });
}

/**
 * Leaves tombstones in these lists, unless the graph has the bytes. An urgent one comes with an ordinary one, since an upload or a smaller size may
 * reach the store after the first removal.
 */
export function removeObjectsOf(
  draft: GraphDraft,
  { id, key }: Picture,
  lists: readonly AssociationDeclaration[],
): void {
  draft.need([
    { kind: 'entity', id },
    ...lists.flatMap(({ type }): CacheKey[] => [
      { kind: 'count', from: leasesId, type },
      { kind: 'association', from: leasesId, type, to: id },
    ]),
  ]);
  if (draft.entity(id)?.properties['data'] !== undefined) return;
  for (const declaration of lists) {
    const isNew = draft.association(leasesId, declaration.type, id) === null;
    const properties = { name: objectName(key, id) };
    draft.putEdge({ from: leasesId, declaration, to: id }, { time: draft.now, properties, isNew });
  }
}

function dimensionsOf(draft: GraphDraft, { id }: Picture): Entity['properties'] {
  const { width, height } = draft.entity(id)?.properties ?? {};
  return width === undefined || height === undefined ? {} : { width, height };
}

/** Keeps a picture for `unusedPictureMs` from now on, whether anything refers to it or not. */
export function putLease(
  draft: GraphDraft,
  { id, key }: Picture,
  {
    sender,
    isDiscarded = false,
    isKept = false,
  }: { readonly sender?: string | undefined; readonly isDiscarded?: boolean; readonly isKept?: boolean } = {},
): void {
  const isNew = draft.association(leasesId, pictureLease.type, id) === null;
  const others = sendersOf(draft, id).filter((each) => each !== sender);
  const senders = sender === undefined ? others : [sender, ...others].slice(0, sendersMax);
  const edge = { from: leasesId, declaration: pictureLease, to: id };
  draft.putEdge(edge, {
    time: draft.now,
    properties: {
      hash: key,
      ...(senders.length > 0 && { senders }),
      ...(isDiscarded && { isDiscarded }),
      ...(isKept && { isKept }),
    },
    isNew,
  });
}

function sendersOf(draft: GraphDraft, id: EntityId): readonly JsonValue[] {
  const senders = draft.association(leasesId, pictureLease.type, id)?.properties['senders'];
  return Array.isArray(senders) ? senders : [];
}

interface Change {
  readonly entity: EntityId;
  /** The hashes of pictures. */
  readonly added: ReadonlySet<string>;
  readonly dropped: ReadonlySet<string>;
  readonly written: readonly Written[];
}

/** The pictures that an effect adds and drops. Null if the effect changes no reference to a picture. */
function changeOf(effect: Effect, draft: GraphDraft, view: GraphView): Change | null {
  if (effect.kind !== 'entity-put' && effect.kind !== 'entity-removed') return null;
  const now = effect.kind === 'entity-put' ? effect.entity : null;
  const entity = effect.kind === 'entity-put' ? effect.entity.id : effect.id;
  if ((now?.type ?? (effect.kind === 'entity-removed' ? effect.type : '')) === pictureType) return null;
  const old = draft.view.hasCreated(entity) ? null : (view.entity(entity) ?? null);
  if (!hasOtherPictures(now, old) && !hasOtherPictures(old, now)) return null;
  const after = picturesIn(now?.properties ?? {});
  const before = picturesIn(old?.properties ?? {});
  const [added, dropped] = [after.difference(before), before.difference(after)];
  const written = now === null ? [] : writtenIn(now, old, draft);
  return added.size + dropped.size + written.length === 0 ? null : { entity, added, dropped, written };
}

/** Whether a property holds a picture, and may have another value in the other state of the entity. */
function hasOtherPictures(entity: Entity | null, other: Entity | null): boolean {
  const [own, others] = [entity?.properties ?? {}, other?.properties ?? {}];
  for (const name in own) {
    const value = own[name] ?? null;
    if (value !== others[name] && picturesIn({ value }).size > 0) return true;
  }
  return false;
}

/** A picture that a property has got as its value, or as an item of its list. */
interface Written extends HeldPicture {
  /** The property's declaration. Null if the schema does not declare the property as a picture or a file. */
  readonly property: PropertyDeclaration | null;
}

function writtenIn(now: Entity, old: Entity | null, { declarations }: GraphDraft): readonly Written[] {
  const keysIn = (value: unknown) => new Set([value].flat().flatMap((item) => pictureKey(item) ?? []));
  const declared = declarations.entities.get(now.type)?.properties;
  return Object.entries(now.properties).flatMap(([name, value]) => {
    if (!Array.isArray(value) && pictureKey(value) === null) return [];
    const found = declared?.get(name);
    const property = found && storedKinds.has(found.kind) ? found : null;
    return [...keysIn(value).difference(keysIn(old?.properties[name]))].map((key) => ({
      entity: now,
      name,
      key,
      property,
    }));
  });
}

/**
 * A private picture is missing for everybody who has not sent it, unless a function has copied it. That is checked for each property, since another one of the same entity may have other
 * readers, and for properties of any kind, since the schema may change.
 */
function refuseMissing(draft: GraphDraft, view: GraphView, written: readonly Written[], command: Command | null): void {
  const { actor: subject, session } = command ?? {};
  const sender = subject === undefined ? null : senderName({ subject, person: session?.person });
  const needsSender = (key: string): boolean => sender !== null && isPrivateKey(key);
  const keys = written.filter(({ key, property }) => property !== null || needsSender(key)).map(({ key }) => key);
  const pictures = identify(draft, keys);
  draft.need(pictures.flatMap(({ id }) => [leaseOf(id), { kind: 'entity', id }]));
  const ids = new Map(pictures.map(({ id, key }) => [key, id]));
  const isCopied = copiesOf(draft, view, command);
  for (const each of written) {
    const { key, property } = each;
    if (property === null && !needsSender(key)) continue;
    const id = ids.get(key);
    const entity = id === undefined ? null : draft.entity(id);
    const isOfClient = sender !== null && !isCopied(each);
    // An import, `undelete` or a trigger's copy may still have such an address.
    if (!isOfClient && isTakenDown(entity)) continue;
    if (entity && isKeptFor(command, draft, entity.id)) continue;
    if (
      !entity ||
      !contentOf(key, entity) ||
      (isOfClient && isPrivateKey(key) && !sendersOf(draft, entity.id).includes(sender))
    ) {
      const which = needsSender(key) ? 'that you have sent within a day' : '(any more)';
      const kind = isFileKey(key) ? 'file' : 'picture';
      throw new Refusal('NOT_FOUND', `there is no ${kind} ${pictureAddress(key)} ${which}: send it again to /${kind}s`);
    }
    const file = factsOf(entity.properties);
    if (file && property) checkFile(file, propertyName(property), property.constraint);
  }
}

/** Whether the command is an operator's import or `undelete`, which has asked to keep the address of this picture. */
function isKeptFor(command: Command | null, draft: GraphDraft, id: EntityId): boolean {
  if (command === null || command.actor !== undefined) return false;
  if (draft.association(leasesId, pictureLease.type, id)?.properties['isKept'] !== true) return false;
  return command.skipsFunctions === true || command.operations.some((operation) => 'isIncomplete' in operation);
}

interface Picture {
  readonly key: string;
  readonly id: EntityId;
}

/** The pictures that are there, each once. */
export function identify(draft: GraphDraft, hashes: readonly string[]): readonly Picture[] {
  const keys = [...new Set(hashes)];
  draft.need(keys.map((key) => ({ kind: 'unique', type: pictureType, key })));
  return keys.flatMap((key) => {
    const id = draft.unique(pictureType, key);
    return id === null ? [] : [{ key, id }];
  });
}

export const leases: CacheKey = { kind: 'count', from: leasesId, type: pictureLease.type };

export function usesOf(id: EntityId): CacheKey {
  return { kind: 'count', from: id, type: pictureUse.type };
}

export function leaseOf(id: EntityId): CacheKey {
  return { kind: 'association', from: leasesId, type: pictureLease.type, to: id };
}
