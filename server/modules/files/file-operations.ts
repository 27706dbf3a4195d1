/** The operations that add and remove files, at the leader. See `stored-files.ts`. */
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { EvaluationContext } from '#server/graph/evaluation/evaluation-context.ts';
import type { ModuleOperation } from '#server/graph/evaluation/graph-module.ts';
import { Refusal } from '#server/graph/evaluation/refusal.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { identify, leaseOf, leases, putLease, removeObjectsOf, removeFile, usesOf } from './evaluate-files.ts';
import type { Dimensions } from './picture-sizes.ts';
import {
  checkedMediaType,
  factsOf,
  isTakenDown,
  keptPathsMax,
  keyOfPicture,
  leasesId,
  payerType,
  filePath,
  pictureBytesMax,
  fileKey,
  fileLease,
  fileTombstone,
  fileEntityType,
  fileUse,
  privateKeyOf,
  signingKey,
  takenDown,
  urgentTombstone,
  type FileFacts,
} from './stored-files.ts';
import { putCharge } from './unused-bytes.ts';

export const fileOperations: Readonly<Record<string, ModuleOperation>> = {
  'add-picture': { check: checkSmall, evaluate: addSmall((hash) => hash) },
  'expire-pictures': { check: checkExpiry, evaluate: expireFiles },
  'add-private-picture': { check: checkSmall, evaluate: addSmall(privateKeyOf) },
  'begin-picture': { check: checkLarge, evaluate: beginLarge },
  'finish-picture': { check: checkFinished, evaluate: finishLarge },
  'forget-pictures': { check: checkIds, evaluate: removeTombstones(fileTombstone) },
  'begin-file': { check: checkLarge, evaluate: beginLarge },
  'finish-file': { check: checkFinishedFile, evaluate: finishLarge },
  'take-down-file': { check: checkPath, evaluate: takeDown },
  'discard-file': { check: checkPath, evaluate: discard },
  'keep-addresses': { check: checkKept, evaluate: keepPaths },
  'forget-urgent-pictures': { check: checkIds, evaluate: removeTombstones(urgentTombstone) },
};

/** `secret` and `sender` are given for a private file, and `charge` unless an operator sends it. */
type Sending = {
  readonly secret?: string;
  readonly sender?: string;
  readonly charge?: { readonly payer: string; readonly bytes: number };
};

/** `data`: the bytes in base64. */
function checkSmall({ data }: PropertyChanges): void {
  if (typeof data !== 'string') throw new GraphError('BAD_INPUT', 'a picture must be sent as base64');
  const bytes = Buffer.from(data, 'base64');
  if (bytes.length > pictureBytesMax)
    throw new GraphError('TOO_LARGE', `the picture has ${bytes.length} bytes; at most ${pictureBytesMax} are allowed`);
  checkedMediaType(bytes);
}

function checkLarge({ key }: PropertyChanges): void {
  if (typeof key !== 'string' || fileKey(filePath(key)) === null)
    throw new GraphError('BAD_INPUT', 'the mutation must name a picture');
}

function checkFinished(input: PropertyChanges): void {
  checkLarge(input);
  const { id, type, width, height } = input;
  if (typeof type !== 'string' || ![id, width, height].every(Number.isSafeInteger))
    throw new GraphError('BAD_INPUT', 'the mutation must describe a picture');
}

function checkFinishedFile(input: PropertyChanges): void {
  checkLarge(input);
  if (!Number.isSafeInteger(input['id']) || factsOf(input) === null)
    throw new GraphError('BAD_INPUT', 'the mutation must describe a file');
}

function checkPath({ address }: PropertyChanges): void {
  keyInUrl(address);
}

function checkKept({ addresses }: PropertyChanges): void {
  if (!Array.isArray(addresses) || addresses.length > keptPathsMax || !addresses.every(fileKey))
    throw new GraphError('BAD_INPUT', `give at most ${keptPathsMax} addresses, as entities store them`, {
      field: 'addresses',
    });
}

/** People copy a URL from a page, with its origin, size and signature. */
function keyInUrl(url: unknown): string {
  const key = typeof url === 'string' ? fileKey(url.split(/[?#]/)[0]?.split('/').slice(-2).join('/')) : null;
  if (key !== null) return key;
  throw new GraphError('BAD_INPUT', 'this is not the path of a picture or a file', { field: 'address' });
}

function checkExpiry({ before, hashes }: PropertyChanges): void {
  if (typeof before !== 'number' || !Array.isArray(hashes) || hashes.some((each) => typeof each !== 'string'))
    throw new GraphError('BAD_INPUT', 'the mutation must name pictures and a time');
}

function checkIds({ ids }: PropertyChanges): void {
  if (!Array.isArray(ids) || !ids.every(Number.isSafeInteger))
    throw new GraphError('BAD_INPUT', 'the mutation must name pictures');
}

function addSmall(keyOf: (hash: string) => string) {
  return (input: { readonly data: string } & Partial<Dimensions> & Sending, context: EvaluationContext): void => {
    const { data, width, height } = input;
    const properties = width === undefined || height === undefined ? { data } : { data, width, height };
    add({ ...input, key: keyOf(keyOfPicture(Buffer.from(data, 'base64'))) }, properties, context);
  };
}

/** The lease keeps the file, and so the name of its object, while the bytes are written. */
function beginLarge(input: { readonly key: string } & Sending, context: EvaluationContext): void {
  add(input, {}, context);
}

/** The bytes are durable, so entities may refer to the file from now on. */
function finishLarge(
  {
    key,
    id,
    ...properties
  }: { readonly key: string; readonly id: EntityId } & (
    | FileFacts
    | ({ readonly type: string; readonly size?: number } & Dimensions)
  ),
  { draft }: EvaluationContext,
): void {
  const begun = draft.unique(fileEntityType, key) === id ? draft.entity(id) : null;
  if (begun === null) throw new Refusal('NOT_FOUND', 'the picture was removed during its upload: send it again');
  if (isTakenDown(begun)) throw refusedAgain();
  draft.putEntity({ ...begun, properties, updatedAt: draft.now, version: draft.index }, { created: false });
}

/** A file that is there already only gets a new lease. */
function add(
  { key, secret, sender, charge }: { readonly key: string } & Sending,
  properties: Properties,
  context: EvaluationContext,
): void {
  if (secret !== undefined) createIfMissing(signingKey, { secret }, context);
  const id = createIfMissing({ type: fileEntityType, key }, properties, context);
  context.draft.need([leases, leaseOf(id), { kind: 'entity', id }]);
  const { draft } = context;
  const file = draft.entity(id);
  if (isTakenDown(file)) throw refusedAgain();
  // Only the path of this small picture was kept so far.
  if (file !== null && 'data' in properties && !('data' in file.properties))
    draft.putEntity({ ...file, properties, updatedAt: draft.now, version: draft.index }, { created: false });
  putLease(context.draft, { id, key }, { sender });
  if (charge === undefined) return;
  createIfMissing({ type: payerType, key: charge.payer }, {}, context);
  putCharge(context.draft, id, charge);
}

function refusedAgain(): Refusal {
  return new Refusal('FORBIDDEN', 'this file was taken down').about({ reason: takenDown });
}

/** Empties the entity of a file. It is created if it is missing, so that an import can carry the decision. */
function takeDown({ address }: { readonly address: string }, context: EvaluationContext): void {
  const { draft } = context;
  const [key, properties] = [keyInUrl(address), { isTakenDown: true }];
  const id = createIfMissing({ type: fileEntityType, key }, properties, context);
  draft.need([leases, leaseOf(id), { kind: 'entity', id }]);
  const file = draft.entity(id);
  if (file !== null && !isTakenDown(file)) {
    removeObjectsOf(draft, { id, key }, [urgentTombstone, fileTombstone]);
    draft.putEntity({ ...file, properties, updatedAt: draft.now, version: draft.index }, { created: false });
  }
  putLease(draft, { id, key });
}

/** Marks the lease. `followFiles` removes the file, since only the end of a commit shows what refers to it. */
function discard({ address }: { readonly address: string }, { draft }: EvaluationContext): void {
  for (const file of identify(draft, [keyInUrl(address)])) {
    draft.need([leases, leaseOf(file.id), { kind: 'entity', id: file.id }]);
    if (!isTakenDown(draft.entity(file.id))) putLease(draft, file, { isDiscarded: true });
  }
}

/** A missing file gets an empty entity, like an upload that has begun. So its uses are counted, and an upload fills it. */
function keepPaths({ addresses }: { readonly addresses: readonly string[] }, context: EvaluationContext): void {
  const { draft } = context;
  const keys = addresses.map(keyInUrl);
  draft.need([leases, ...identify(draft, keys).map(({ id }) => leaseOf(id))]);
  for (const key of keys)
    putLease(draft, { id: createIfMissing({ type: fileEntityType, key }, {}, context), key }, { isKept: true });
}

function createIfMissing(
  { type, key }: { readonly type: EntityType; readonly key: string },
  properties: Properties,
  { draft, nextId }: EvaluationContext,
): EntityId {
  const present = draft.unique(type, key);
  if (present !== null) return present;
  const { index: version, now } = draft;
  const entity = { id: nextId(), type, properties, createdAt: now, updatedAt: now, version, deletingKey: null };
  draft.putEntity(entity, { created: true });
  draft.putKey(type, key, entity.id);
  return entity.id;
}

const tombstones = { kind: 'count', from: leasesId, type: fileTombstone.type } as const;

/** Ends the leases that began before a time. The files to which nothing refers are removed. */
function expireFiles(
  { hashes, before }: { readonly hashes: readonly string[]; readonly before: number },
  { draft }: EvaluationContext,
): void {
  const files = identify(draft, hashes);
  draft.need([leases, tombstones, ...files.flatMap(({ id }) => [leaseOf(id), usesOf(id)])]);
  const ended = files.filter(({ id }) => (draft.association(leasesId, fileLease.type, id)?.time ?? before) < before);
  const unused = ended.filter(({ id }) => draft.count(id, fileUse.type) === 0);
  draft.need(unused.map(({ id }) => ({ kind: 'entity', id })));
  for (const { id } of ended) draft.removeEdge({ from: leasesId, declaration: fileLease, to: id });
  for (const file of unused) removeFile(draft, file, [fileTombstone]);
}

function removeTombstones(declaration: AssociationDeclaration) {
  return ({ ids }: { readonly ids: readonly EntityId[] }, { draft }: EvaluationContext): void => {
    const list = { from: leasesId, type: declaration.type };
    draft.need([{ ...list, kind: 'count' }, ...ids.map((to) => ({ ...list, kind: 'association', to }) as const)]);
    for (const to of ids)
      if (draft.association(leasesId, declaration.type, to) !== null)
        draft.removeEdge({ from: leasesId, declaration, to });
  };
}
