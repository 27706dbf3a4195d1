/** Keeps files as long as something refers to them, and checks new references. See `stored-files.ts`. */
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { AssociationDeclaration, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity, JsonValue } from '#server/graph/entity.ts';
import type { Command } from '#server/graph/evaluation/command.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import { copiesOf, type FileReference } from './copied-files.ts';
import { checkFile, checkPicture } from './file-limits.ts';
import { senderName } from './signed-urls.ts';
import {
  contentOf,
  factsOf,
  isPlainFileKey,
  isPrivateKey,
  isTakenDown,
  leasesId,
  objectName,
  filePath,
  fileKey,
  fileLease,
  filesIn,
  fileTombstone,
  fileEntityType,
  fileUse,
  storedKinds,
  urgentTombstone,
} from './stored-files.ts';

/** A lease names this many of those who have sent the same private file. */
const sendersMax = 16;

/**
 * Notes which files the changed entities refer to now. Those to which nothing refers any more get a lease: the change may be undone, and an export
 * may be about to read them. Called when everything else is evaluated. `view`: the graph before. Throws Refusal for a new reference to a file
 * that is not there, if the property is declared as one.
 */
export function followFiles(draft: GraphDraft, view: GraphView, command: Command | null): void {
  const changes = draft.effects.map((effect) => changeOf(effect, draft, view)).filter((change) => change !== null);
  if (changes.length > 0) followChanges(draft, view, changes, command);
  removeDiscarded(draft);
}

function followChanges(draft: GraphDraft, view: GraphView, changes: readonly Change[], command: Command | null): void {
  const files = new Map(
    identify(
      draft,
      changes.flatMap(({ added, dropped }) => [...added, ...dropped]),
    ).map((file) => [file.key, file]),
  );
  refuseMissing(
    draft,
    view,
    changes.flatMap(({ written }) => written),
    command,
  );
  const edges = changes.flatMap(({ entity, added, dropped }) =>
    [...added, ...dropped].flatMap((key) => {
      const file = files.get(key);
      return file === undefined ? [] : [{ entity, file, isAdded: added.has(key) }];
    }),
  );
  const dropped = new Set(edges.flatMap(({ isAdded, file }) => (isAdded ? [] : [file])));
  draft.need([
    ...edges.flatMap(({ entity, isAdded, file: { id } }): CacheKey[] => [
      usesOf(id),
      ...(isAdded ? [{ kind: 'entity', id } as const] : []),
      { kind: 'association', from: id, type: fileUse.type, to: entity },
    ]),
    ...(dropped.size === 0 ? [] : [leases]),
    ...[...dropped].map(({ id }) => leaseOf(id)),
  ]);
  for (const { entity, isAdded, file } of edges) {
    const edge = { from: file.id, declaration: fileUse, to: entity };
    // For stored data of 0.1.0: it may have written the reference without its edge.
    const isThere = draft.association(edge.from, fileUse.type, edge.to) !== null;
    if (isAdded && !isThere)
      draft.putEdge(edge, { time: draft.now, properties: dimensionsOf(draft, file), isNew: true });
    if (!isAdded && isThere) draft.removeEdge(edge);
  }
  for (const file of dropped)
    if (draft.count(file.id, fileUse.type) === 0)
      putLease(draft, file, { isDiscarded: hasDiscardedLease(draft, file.id) });
}

/** A lease is written when its file is discarded, and when that loses its last use. So the effects name all that may be due. */
function removeDiscarded(draft: GraphDraft): void {
  const keys: string[] = [];
  for (const effect of draft.effects) {
    if (effect.kind !== 'association-put' || effect.association.type !== fileLease.type) continue;
    const { hash, isDiscarded } = effect.association.properties;
    if (isDiscarded === true && typeof hash === 'string') keys.push(hash);
  }
  if (keys.length === 0) return;
  const files = identify(draft, keys);
  draft.need(files.map(({ id }) => usesOf(id)));
  for (const file of files) {
    if (!hasDiscardedLease(draft, file.id) || draft.count(file.id, fileUse.type) > 0) continue;
    draft.removeEdge({ from: leasesId, declaration: fileLease, to: file.id });
    removeFile(draft, file, [urgentTombstone, fileTombstone]);
  }
}

function hasDiscardedLease(draft: GraphDraft, id: EntityId): boolean {
  return draft.association(leasesId, fileLease.type, id)?.properties['isDiscarded'] === true;
}

export function removeFile(draft: GraphDraft, file: StoredFile, lists: readonly AssociationDeclaration[]): void {
  removeObjectsOf(draft, file, lists);
  draft.removeKey(fileEntityType, file.key);
  draft.removeEntity({ id: file.id, type: fileEntityType });
}

/**
 * Leaves tombstones in these lists, unless the graph has the bytes. An urgent one comes with an ordinary one, since an upload or a smaller size may
 * reach the store after the first removal.
 */
export function removeObjectsOf(
  draft: GraphDraft,
  { id, key }: StoredFile,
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

function dimensionsOf(draft: GraphDraft, { id }: StoredFile): Entity['properties'] {
  const { width, height } = draft.entity(id)?.properties ?? {};
  return width === undefined || height === undefined ? {} : { width, height };
}

/** Keeps a file for `unusedFileMs` from now on, whether anything refers to it or not. */
export function putLease(
  draft: GraphDraft,
  { id, key }: StoredFile,
  {
    sender,
    isDiscarded = false,
    isKept = false,
  }: { readonly sender?: string | undefined; readonly isDiscarded?: boolean; readonly isKept?: boolean } = {},
): void {
  const isNew = draft.association(leasesId, fileLease.type, id) === null;
  const others = sendersOf(draft, id).filter((each) => each !== sender);
  const senders = sender === undefined ? others : [sender, ...others].slice(0, sendersMax);
  const edge = { from: leasesId, declaration: fileLease, to: id };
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
  const senders = draft.association(leasesId, fileLease.type, id)?.properties['senders'];
  return Array.isArray(senders) ? senders : [];
}

/**
 * Whether the client of the command is among the senders of a file. A lease names a person by their id if they had a session, and
 * otherwise by their name, as in a job or a test. Either one is the same person.
 */
function hasSent(
  { actor: subject = null, session }: Command,
  senders: readonly JsonValue[],
  { draft, view }: { readonly draft: GraphDraft; readonly view: GraphView },
): boolean {
  const isSender = (person?: EntityId): boolean => senders.includes(senderName({ subject, person }));
  if (session !== undefined) return isSender(session.person) || (subject !== null && isSender());
  if (isSender()) return true;
  const property = draft.declarations.rules?.subject;
  const person = property && subjectEntity(draft, property, subject);
  // The command itself may have given the name to somebody else.
  return !!person && person === subjectEntity(view, property, subject) && isSender(person);
}

interface Change {
  readonly entity: EntityId;
  /** The hashes of files. */
  readonly added: ReadonlySet<string>;
  readonly dropped: ReadonlySet<string>;
  readonly written: readonly Written[];
}

/** The files that an effect adds and drops. Null if the effect changes no reference to a file. */
function changeOf(effect: Effect, draft: GraphDraft, view: GraphView): Change | null {
  if (effect.kind !== 'entity-put' && effect.kind !== 'entity-removed') return null;
  const now = effect.kind === 'entity-put' ? effect.entity : null;
  const entity = effect.kind === 'entity-put' ? effect.entity.id : effect.id;
  if ((now?.type ?? (effect.kind === 'entity-removed' ? effect.type : '')) === fileEntityType) return null;
  const old = draft.view.hasCreated(entity) ? null : (view.entity(entity) ?? null);
  if (!hasOtherFiles(now, old) && !hasOtherFiles(old, now)) return null;
  const after = filesIn(now?.properties ?? {});
  const before = filesIn(old?.properties ?? {});
  const [added, dropped] = [after.difference(before), before.difference(after)];
  const written = now === null ? [] : writtenIn(now, old, draft);
  return added.size + dropped.size + written.length === 0 ? null : { entity, added, dropped, written };
}

/** Whether a property holds a file, and may have another value in the other state of the entity. */
function hasOtherFiles(entity: Entity | null, other: Entity | null): boolean {
  const [own, others] = [entity?.properties ?? {}, other?.properties ?? {}];
  for (const name in own) {
    const value = own[name] ?? null;
    if (value === others[name]) continue;
    if (typeof value === 'object' ? filesIn({ value }).size > 0 : fileKey(value) !== null) return true;
  }
  return false;
}

/** A file that a property has got as its value, or as an item of its list. */
interface Written extends FileReference {
  /** The property's declaration. Null if the schema does not declare the property as a file. */
  readonly property: PropertyDeclaration | null;
}

function writtenIn(now: Entity, old: Entity | null, { declarations }: GraphDraft): readonly Written[] {
  const keysIn = (value: unknown) => new Set([value].flat().flatMap((item) => fileKey(item) ?? []));
  const declared = declarations.entities.get(now.type)?.properties;
  return Object.entries(now.properties).flatMap(([name, value]) => {
    if (!Array.isArray(value) && fileKey(value) === null) return [];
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
 * A private file is missing for everybody who has not sent it, unless a function has copied it. That is checked for each property, since another one of the same entity may have other
 * readers, and for properties of any kind, since the schema may change.
 */
function refuseMissing(draft: GraphDraft, view: GraphView, written: readonly Written[], command: Command | null): void {
  const isBound = command?.actor !== undefined;
  const needsSender = (key: string): boolean => isBound && isPrivateKey(key);
  const keys = written.filter(({ key, property }) => property !== null || needsSender(key)).map(({ key }) => key);
  const files = identify(draft, keys);
  draft.need(files.flatMap(({ id }) => [leaseOf(id), { kind: 'entity', id }]));
  const ids = new Map(files.map(({ id, key }) => [key, id]));
  const isCopied = copiesOf(draft, view, command);
  for (const each of written) {
    const { key, property } = each;
    if (property === null && !needsSender(key)) continue;
    const id = ids.get(key);
    const entity = id === undefined ? null : draft.entity(id);
    const isOfClient = isBound && !isCopied(each);
    // An import, `undelete` or a trigger's copy may still have such a path.
    if (!isOfClient && isTakenDown(entity)) continue;
    if (entity && isKeptFor(command, draft, entity.id)) continue;
    if (
      !entity ||
      !contentOf(key, entity) ||
      (isOfClient && isPrivateKey(key) && !hasSent(command, sendersOf(draft, entity.id), { draft, view }))
    ) {
      const which = needsSender(key) ? 'that you have sent within a day' : '(any more)';
      const kind = isPlainFileKey(key) ? 'file' : 'picture';
      throw new Refusal('NOT_FOUND', `there is no ${kind} ${filePath(key)} ${which}: send it again to /${kind}s`);
    }
    if (property === null) continue;
    const file = factsOf(entity.properties);
    if (file === null) checkPicture(entity.properties, propertyName(property), property.constraint);
    else checkFile(file, propertyName(property), property.constraint);
  }
}

/** Whether the command is an operator's import or `undelete`, which has asked to keep the path of this file. */
function isKeptFor(command: Command | null, draft: GraphDraft, id: EntityId): boolean {
  if (command === null || command.actor !== undefined) return false;
  if (draft.association(leasesId, fileLease.type, id)?.properties['isKept'] !== true) return false;
  return command.skipsFunctions === true || command.operations.some((operation) => 'isIncomplete' in operation);
}

interface StoredFile {
  readonly key: string;
  readonly id: EntityId;
}

/** The files that are there, each once. */
export function identify(draft: GraphDraft, hashes: readonly string[]): readonly StoredFile[] {
  const keys = [...new Set(hashes)];
  draft.need(keys.map((key) => ({ kind: 'unique', type: fileEntityType, key })));
  return keys.flatMap((key) => {
    const id = draft.unique(fileEntityType, key);
    return id === null ? [] : [{ key, id }];
  });
}

export const leases: CacheKey = { kind: 'count', from: leasesId, type: fileLease.type };

export function usesOf(id: EntityId): CacheKey {
  return { kind: 'count', from: id, type: fileUse.type };
}

export function leaseOf(id: EntityId): CacheKey {
  return { kind: 'association', from: leasesId, type: fileLease.type, to: id };
}
