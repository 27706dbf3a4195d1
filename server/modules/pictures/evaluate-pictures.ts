/** Adds pictures, and keeps them as long as something refers to them. See `stored-pictures.ts`. */
import type { CacheKey } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { ModuleOperation } from '#server/graph/evaluation/graph-module.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import {
  keyOfPicture,
  pictureAddress,
  pictureKey,
  pictureType,
  pictureLease,
  pictureUse,
  picturesIn,
  leasesId,
  pictureBytesMax,
  pictureMediaType,
} from './stored-pictures.ts';
import { type GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import { type EvaluationContext } from '#server/graph/evaluation/evaluation-context.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import { type GraphView } from '#server/graph/evaluation/graph-view.ts';

/** For mixed nodes of 0.2.1: they know both under these names. */
export const pictureOperations: Readonly<Record<string, ModuleOperation>> = {
  'add-picture': { check: checkPicture, evaluate: addPicture },
  'expire-pictures': { check: checkExpiry, evaluate: expirePictures },
};

/** `data`: the bytes in base64. */
function checkPicture({ data }: PropertyChanges): void {
  if (typeof data !== 'string') throw new GraphError('BAD_INPUT', 'a picture must be sent as base64');
  const bytes = Buffer.from(data, 'base64');
  if (bytes.length > pictureBytesMax)
    throw new GraphError('TOO_LARGE', `the picture has ${bytes.length} bytes; at most ${pictureBytesMax} are allowed`);
  if (pictureMediaType(bytes) === null)
    throw new GraphError('BAD_INPUT', 'this is no picture: it must be a JPEG, PNG, WebP, AVIF or GIF file');
}

function checkExpiry({ before, hashes }: PropertyChanges): void {
  if (typeof before !== 'number' || !Array.isArray(hashes) || hashes.some((each) => typeof each !== 'string'))
    throw new GraphError('BAD_INPUT', 'the mutation must name pictures and a time');
}

/** A picture that is there already only gets a new lease. */
function addPicture({ data }: { readonly data: string }, { draft, nextId }: EvaluationContext): void {
  const key = keyOfPicture(Buffer.from(data, 'base64'));
  let id = draft.unique(pictureType, key);
  if (id === null) {
    id = nextId();
    const { index: version, now } = draft;
    const entity = { id, type: pictureType, properties: { data }, createdAt: now, updatedAt: now, version };
    draft.putEntity({ ...entity, deletingKey: null }, { created: true });
    draft.putKey(pictureType, key, id);
  }
  draft.need([leases, leaseOf(id)]);
  putLease(draft, { id, key });
}

/** Ends the leases that began before a time. The pictures to which nothing refers are removed. */
function expirePictures(
  { hashes, before }: { readonly hashes: readonly string[]; readonly before: number },
  { draft }: EvaluationContext,
): void {
  const pictures = identify(draft, hashes);
  draft.need([leases, ...pictures.flatMap(({ id }) => [leaseOf(id), usesOf(id)])]);
  for (const { id, key } of pictures) {
    const lease = draft.association(leasesId, pictureLease.type, id);
    if (lease === null || lease.time >= before) continue;
    draft.removeEdge({ from: leasesId, declaration: pictureLease, to: id });
    if (draft.count(id, pictureUse.type) > 0) continue;
    draft.removeKey(pictureType, key);
    draft.removeEntity({ id, type: pictureType });
  }
}

/**
 * Notes which pictures the changed entities refer to now. Those to which nothing refers any more get a lease: the change may be undone, and an export
 * may be about to read them. Called when everything else is evaluated. `view`: the graph before. Throws Refusal for a new reference to a picture
 * that is not there, if the property is declared as one.
 */
export function followPictures(draft: GraphDraft, view: GraphView): void {
  const changes = [...draft.effects].flatMap((effect) => changeOf(effect, draft, view) ?? []);
  if (changes.length === 0) return;
  const pictures = new Map(
    identify(
      draft,
      changes.flatMap(({ added, dropped }) => [...added, ...dropped]),
    ).map((picture) => [picture.key, picture]),
  );
  for (const change of changes) refuseMissing(draft, change, pictures);
  const edges = changes.flatMap(({ entity, added, dropped }) =>
    [...added, ...dropped].flatMap((key) => {
      const picture = pictures.get(key);
      return picture === undefined ? [] : [{ entity, picture, isAdded: added.has(key) }];
    }),
  );
  const dropped = new Set(edges.flatMap(({ isAdded, picture }) => (isAdded ? [] : [picture])));
  draft.need([
    ...edges.flatMap(({ entity, picture: { id } }): CacheKey[] => [
      usesOf(id),
      { kind: 'association', from: id, type: pictureUse.type, to: entity },
    ]),
    ...(dropped.size === 0 ? [] : [leases]),
    ...[...dropped].map(({ id }) => leaseOf(id)),
  ]);
  for (const { entity, isAdded, picture } of edges) {
    const edge = { from: picture.id, declaration: pictureUse, to: entity };
    // For stored data of 0.1.0: it may have written the reference without its edge.
    const isThere = draft.association(edge.from, pictureUse.type, edge.to) !== null;
    if (isAdded && !isThere) draft.putEdge(edge, { time: draft.now, properties: {}, isNew: true });
    if (!isAdded && isThere) draft.removeEdge(edge);
  }
  for (const picture of dropped) if (draft.count(picture.id, pictureUse.type) === 0) putLease(draft, picture);
}

/** Keeps a picture for `unusedPictureMs` from now on, whether anything refers to it or not. */
function putLease(draft: GraphDraft, { id, key }: Picture): void {
  const isNew = draft.association(leasesId, pictureLease.type, id) === null;
  const edge = { from: leasesId, declaration: pictureLease, to: id };
  draft.putEdge(edge, { time: draft.now, properties: { hash: key }, isNew });
}

interface Change {
  readonly entity: EntityId;
  /** The hashes of pictures. */
  readonly added: ReadonlySet<string>;
  readonly dropped: ReadonlySet<string>;
  /** Null: the entity is removed. */
  readonly now: Extract<Effect, { kind: 'entity-put' }>['entity'] | null;
}

/** Null: the effect changes no reference to a picture. */
function changeOf(effect: Effect, draft: GraphDraft, view: GraphView): Change | null {
  if (effect.kind !== 'entity-put' && effect.kind !== 'entity-removed') return null;
  const now = effect.kind === 'entity-put' ? effect.entity : null;
  const entity = effect.kind === 'entity-put' ? effect.entity.id : effect.id;
  if ((now?.type ?? (effect.kind === 'entity-removed' ? effect.type : '')) === pictureType) return null;
  const old = draft.view.hasCreated(entity) ? null : (view.entity(entity) ?? null);
  const after = picturesIn(now?.properties ?? {});
  const before = picturesIn(old?.properties ?? {});
  if (after.size + before.size === 0) return null;
  const [added, dropped] = [after.difference(before), before.difference(after)];
  return added.size + dropped.size === 0 ? null : { entity, added, dropped, now };
}

function refuseMissing(draft: GraphDraft, { added, now }: Change, pictures: ReadonlyMap<string, Picture>): void {
  if (now === null || [...added].every((key) => pictures.has(key))) return;
  for (const { kind, name } of draft.declarations.entities.get(now.type)?.properties.values() ?? []) {
    if (kind !== 'Picture') continue;
    for (const value of [now.properties[name]].flat()) {
      const key = pictureKey(value);
      if (key !== null && added.has(key) && !pictures.has(key))
        throw new Refusal(
          'NOT_FOUND',
          `there is no picture ${pictureAddress(key)} (any more): send it again to /pictures`,
        );
    }
  }
}

interface Picture {
  readonly key: string;
  readonly id: EntityId;
}

/** The pictures that are there, each once. */
function identify(draft: GraphDraft, hashes: readonly string[]): readonly Picture[] {
  const keys = [...new Set(hashes)];
  draft.need(keys.map((key) => ({ kind: 'unique', type: pictureType, key })));
  return keys.flatMap((key) => {
    const id = draft.unique(pictureType, key);
    return id === null ? [] : [{ key, id }];
  });
}

const leases: CacheKey = { kind: 'count', from: leasesId, type: pictureLease.type };

function usesOf(id: EntityId): CacheKey {
  return { kind: 'count', from: id, type: pictureUse.type };
}

function leaseOf(id: EntityId): CacheKey {
  return { kind: 'association', from: leasesId, type: pictureLease.type, to: id };
}
