/**
 * The stored form of files. A file is a picture, which nodes decode and resize, or a plain file, which they only store.
 *
 * An entity refers to a file by its path, `pictures/HASH` or `files/HASH`, as the value of a property. The hash is that of
 * the bytes, so a path always leads to the same bytes. The hash of a plain file also covers its name and type.
 *
 * A file is itself an entity that no schema declares. Its key is the hash, for a plain file with the prefix `file-`. So the
 * log, the caches, the database and backups hold it like any other. Only a small picture has its bytes in the entity. Those
 * of all other files are in an object store.
 *
 * Pictures came first, so the stored names of all files have `Picture` in them.
 */
import { hash } from 'node:crypto';
import type { AssociationDeclaration } from '#server/graph/declarations.ts';
import type { Entity, JsonValue, Properties } from '#server/graph/entity.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { GraphError } from '#server/graph/errors.ts';

/** The largest picture that passes through the log, where other changes wait behind it. */
export const pictureBytesMax = 300_000;
/** How long a file is kept to which nothing refers yet, or any more. */
export const unusedFileMs = 24 * 3_600_000;
/** How many paths `keepFileAddresses` takes at once. */
export const keptPathsMax = 200;

/** The `reason` of PICTURES_UNAVAILABLE if the store works, but lacks the bytes of a file. */
export const fileMissing = 'FILE_MISSING';
/** The `reason` of an error about a file that was taken down. */
export const takenDown = 'TAKEN_DOWN';

/** No type that begins with `__` can be declared. `contentOf` reads its properties. */
export const fileEntityType: EntityType = '__Picture';
/** From a file to each entity that refers to it. It repeats `width` and `height`, so that queries need not load the bytes. */
export const fileUse = hidden('__PictureUse');
/**
 * From `leasesId` to each file that was sent lately, or to which nothing refers any more, at the time when that happened. Its property `hash` is
 * the key of the file, and `senders` says who has sent a private one. With `isDiscarded`, the file is removed once nothing refers to it.
 * With `isKept`, an import or `undelete` may refer to it unchecked.
 */
export const fileLease = hidden('__PictureLease');
/** From `leasesId` to each removed file whose objects are still in the store. Its property `name` is that of the original. */
export const fileTombstone = hidden('__PictureTombstone');
/** Like a tombstone, for objects that must leave the store now. */
export const urgentTombstone = hidden('__PictureUrgentTombstone');
/** From `leasesId` to each leased file that counts for its sender. See `unused-bytes.ts`. */
export const fileCharge = hidden('__PictureCharge');
/** The totals of one client's charges: `bytes` that are unused, and the number of `files`. */
export const payerType: EntityType = '__PicturePayer';
/** The entity whose property `secret` signs the URLs of private files. In the graph, all nodes have it without a setting. */
export const signingKey = { type: '__PictureSecret', key: 'addresses' } as const;
export const plainFileKinds: ReadonlySet<string> = new Set(['File', 'PrivateFile']);
/** The scalars of this module. */
export const storedKinds: ReadonlySet<string> = new Set(['Picture', 'PrivatePicture', ...plainFileKinds]);
/** No entity has this id: the first entry creates larger ones. */
export const leasesId = 1 as EntityId;

function hidden(type: string): AssociationDeclaration {
  return { type, inverse: null, fromType: fileEntityType, toType: '', single: false };
}

const pathForm = /^(pictures|files)\/((?:private-)?[\w-]{43})$/;
export const hashLength = 43;
const filePrefix = 'file-';

export function filePath(key: string): string {
  return isPlainFileKey(key) ? `files/${key.slice(filePrefix.length)}` : `pictures/${key}`;
}

/** The key in the path of a file, or null if the value is not such a path. */
export function fileKey(value: unknown): string | null {
  if (typeof value !== 'string' || !(value.startsWith('pictures/') || value.startsWith('files/'))) return null;
  const [, folder, name] = pathForm.exec(value) ?? [];
  return name === undefined ? null : folder === 'files' ? filePrefix + name : name;
}

/** What the sender of a file says about it. `type`: its media type. */
export type FileLabel = { readonly name: string; readonly type: string };
export type FileFacts = FileLabel & { readonly size: number };

/** The same bytes under another name are another file, so no sender sees the name that another has given. No plain file has the key of a picture. */
export function keyOfPlainFile(hashOfBytes: string, { name, type }: FileLabel, isPrivate: boolean): string {
  const whole = hash('sha256', JSON.stringify([hashOfBytes, name, type]), 'base64url');
  return filePrefix + (isPrivate ? privateKeyOf(whole) : whole);
}

export function isPlainFileKey(key: string): boolean {
  return key.length > hashLength && key.startsWith(filePrefix);
}

export function keyOfPicture(bytes: Uint8Array): string {
  return hash('sha256', bytes, 'base64url');
}

/** A private file has another key than the public one with the same bytes, and does not reveal its path. */
export function privateKeyOf(hashOfBytes: string): string {
  return `private-${hash('sha256', `private ${hashOfBytes}`, 'base64url')}`;
}

export function isPrivateKey(key: string): boolean {
  return key.slice(0, -hashLength).endsWith('private-');
}

/** A file that is sent again after its removal has a new id. So removing the old object, however late, never hits the new one. */
export function objectName(key: string, id: EntityId): string {
  return `${id}-${key}`;
}

/** The name of the note that `restore` leaves in the place of an object that it has not found. */
export function lossNoteName(name: string): string {
  return `${name}.lost`;
}

export function sizedName(name: string, size: string): string {
  return size === 'full' ? `${name}.full` : `${name}.${size}.webp`;
}

/** `data`: the bytes in base64. `type`: the media type of the object with this name. `file` null: it is a picture. */
export type FileContent =
  | { readonly kind: 'small'; readonly name: string; readonly data: string }
  | { readonly kind: 'large'; readonly name: string; readonly type: string; readonly file: FileFacts | null };

/** Where the bytes of a file are. Null if it was taken down, or its upload has begun and the store may not have the bytes. */
export function contentOf(key: string, { id, properties }: Pick<Entity, 'id' | 'properties'>): FileContent | null {
  const { data, type } = properties;
  const name = objectName(key, id);
  if (typeof data === 'string') return { kind: 'small', name, data };
  return typeof type === 'string' ? { kind: 'large', name, type, file: factsOf(properties) } : null;
}

/** The name, type and size of a plain file. Null if these are not the properties of a usable one. */
export function factsOf({ name, type, size }: Properties): FileFacts | null {
  return typeof name === 'string' && typeof type === 'string' && typeof size === 'number' ? { name, type, size } : null;
}

/** The size of a usable picture. For stored data of 0.7.0: it has not recorded that of a large one, which so counts as the smallest. */
export function bytesOfPicture({ data, size }: Properties): number {
  if (typeof data === 'string') return Buffer.byteLength(data, 'base64');
  return typeof size === 'number' ? size : pictureBytesMax + 1;
}

/** The entity of such a file has no content. It stays while others refer to it, so that no upload makes their path work again. */
export function isTakenDown(file: Pick<Entity, 'properties'> | null): boolean {
  return file?.properties['isTakenDown'] === true;
}

/**
 * The keys of all files that the properties refer to, whatever the schema declares them as: it may change, and be missing on some
 * nodes.
 */
export function filesIn(properties: Properties): ReadonlySet<string> {
  let found = none;
  const look = (value: JsonValue): void => {
    if (typeof value === 'object' && value !== null) return Object.values(value).forEach(look);
    const key = fileKey(value);
    if (key !== null) found = new Set([...found, key]);
  };
  for (const name in properties) look(properties[name] ?? null);
  return found;
}

const none: ReadonlySet<string> = new Set();

/** How files of each type begin (WHATWG MIME Sniffing, 6.1, and for AVIF its brand in the first box). `at` is the offset of the first byte. */
const signatures = [
  { type: 'image/jpeg', at: 0, begin: '\xFF\xD8\xFF' },
  { type: 'image/png', at: 0, begin: '\x89PNG\r\n\x1A\n' },
  { type: 'image/gif', at: 0, begin: 'GIF87a' },
  { type: 'image/gif', at: 0, begin: 'GIF89a' },
  { type: 'image/webp', at: 8, begin: 'WEBPVP' },
  { type: 'image/avif', at: 4, begin: 'ftypavif' },
  { type: 'image/avif', at: 4, begin: 'ftypavis' },
] as const;
const headLength = 16;

/** The media type of a picture, by its first bytes. Null: it is none that browsers show as an image and as nothing else. */
export function pictureMediaType(bytes: Uint8Array): (typeof signatures)[number]['type'] | null {
  const head = Buffer.from(bytes.subarray(0, headLength)).toString('latin1');
  return signatures.find(({ at, begin }) => head.startsWith(begin, at))?.type ?? null;
}

export function checkedMediaType(bytes: Uint8Array): string {
  const type = pictureMediaType(bytes);
  if (type !== null) return type;
  const problem = isHeic(bytes) ? 'a picture in the format HEIC is not supported' : 'this is no picture';
  throw new GraphError('BAD_INPUT', `${problem}: it must be a JPEG, PNG, WebP, AVIF or GIF file`);
}

/** By the brands in the first box of the file (ISO/IEC 23008-12). Many phones write such files. */
function isHeic(bytes: Uint8Array): boolean {
  return /^ftyp(.{4})*he[iv][cxms]/s.test(Buffer.from(bytes.subarray(4, 48)).toString('latin1'));
}
