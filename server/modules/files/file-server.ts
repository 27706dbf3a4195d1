import { createWriteStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { LRUCache } from 'lru-cache';
import type { NodeService, ReadOptions } from '#server/cluster/node-service.ts';
import { andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { readAtOneIndex } from '#server/gateway/context/read-at-one-index.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decoder } from './decoder.ts';
import type { CopySize } from './picture-sizes.ts';
import { isGranted, type SignedGrant } from './signed-urls.ts';
import type { DiskSpace } from './store/disk-space.ts';
import type { ByteRange, ObjectStore, StoredObject } from './store/object-store.ts';
import type { ScratchFolder } from './store/scratch-folder.ts';
import { serialPool } from './pools.ts';
import {
  contentOf,
  fileMissing,
  isTakenDown,
  pictureMediaType,
  fileEntityType,
  sizedName,
  type FileContent,
} from './stored-files.ts';

const resizedBytesMax = 4_000_000;

export interface FileStorage {
  readonly service: Pick<NodeService, 'mutate' | 'openRead'>;
  readonly store: ObjectStore;
  /** The folder for files on their way to or from the store. Null: this node has no store. */
  readonly scratch: ScratchFolder | null;
  readonly space: DiskSpace;
  /** The memory for decoding one picture. */
  readonly decoderBytes: () => number;
}

export function readFileEntity(reader: Reader, key: string): MaybePromise<Entity | null> {
  return andThen(reader.unique(fileEntityType, key), (id) => (id === null ? null : reader.entity(id)));
}

export async function readAs<Value>(
  service: FileStorage['service'],
  options: Pick<ReadOptions, 'client' | 'consistency'>,
  read: (reader: Reader) => MaybePromise<Value>,
): Promise<Value> {
  const atLeast = 0 as ReadOptions['atLeast'];
  return readAtOneIndex(await service.openRead({ ...options, atLeast }), read);
}

export interface ServedFile {
  readonly type: string;
  readonly bytes: number;
  /** Call it at most once. The caller must read or destroy a stream. */
  read(range?: ByteRange): Promise<Buffer | Readable>;
  close(): void;
}

/** Finds the bytes of files, and makes the copies of pictures. The methods reject with GraphError. */
export class FileServer {
  readonly #storage: FileStorage;
  readonly #downloads = serialPool();
  /** Those who ask for the same size at the same time share the work. */
  readonly #resized = new LRUCache<string, Buffer, () => Promise<Buffer>>({
    maxSize: resizedBytesMax,
    sizeCalculation: (bytes, name) => bytes.length + name.length,
    ignoreFetchAbort: true,
    fetchMethod: (_name, _stale, { context: resize }) => resize(),
  });

  constructor(storage: FileStorage) {
    this.#storage = storage;
  }

  /**
   * What a file holds. Null if there is no such file, or the grant does not hold. A node that is behind may not have it yet, so it
   * asks the leader before it says so.
   */
  async find(key: string, grant: SignedGrant | null, client?: string): Promise<FileContent | null> {
    const read = (reader: Reader): MaybePromise<FileContent | null> =>
      andThen(grant === null || isGranted(reader, grant), (isAllowed) =>
        isAllowed ? andThen(readFileEntity(reader, key), (entity) => entity && contentOf(key, entity)) : null,
      );
    const { service } = this.#storage;
    return (
      (await readAs(service, { consistency: 'SESSION', client }, read)) ??
      (await readAs(service, { consistency: 'LINEARIZABLE', client }, read))
    );
  }

  async isTakenDown(key: string): Promise<boolean> {
    return isTakenDown(
      await readAs(this.#storage.service, { consistency: 'SESSION' }, (reader) => readFileEntity(reader, key)),
    );
  }

  /** Opens a copy, or with `size` null the original with its metadata. A missing copy is made in the client's turn. */
  async open(content: FileContent, size: CopySize | null, client: string): Promise<ServedFile> {
    const type = mediaTypeOf(content, size);
    if (size !== null) return { type, ...(await this.#copy(content, size, client)) };
    if (content.kind === 'small') return { type, ...inMemory(Buffer.from(content.data, 'base64')) };
    // The graph has the size of a file, so a range takes only one request to the store.
    const whole = content.file ? { bytes: content.file.size } : await this.#original(content.name);
    return { type, ...this.#inStore(content.name, whole) };
  }

  async #copy(content: FileContent, size: CopySize, client: string): Promise<Omit<ServedFile, 'type'>> {
    const name = sizedName(content.name, size);
    const stored = content.kind === 'large' ? await this.#storage.store.get(name) : null;
    if (stored !== null) return this.#inStore(name, stored);
    return inMemory(await this.#resized.forceFetch(name, { context: () => this.#resize(content, size, client) }));
  }

  /** `body`: that of the whole object, if it is open already. */
  #inStore(name: string, { bytes, body }: { readonly bytes: number; readonly body?: Readable }) {
    const read = async (range?: ByteRange): Promise<Readable> => {
      if (body && !range) return body;
      body?.destroy();
      const found = await this.#storage.store.get(name, range);
      if (found?.bytes === (range ? range.end - range.start + 1 : bytes)) return found.body;
      found?.body.destroy();
      throw missingFile();
    };
    return { bytes, read, close: () => void body?.destroy() };
  }

  async #resize(content: FileContent, size: CopySize, client: string): Promise<Buffer> {
    const { decoderBytes, scratch, space, store } = this.#storage;
    const bytesMax = decoderBytes();
    if (content.kind === 'small')
      return (await decoder.decode(client, { input: Buffer.from(content.data, 'base64'), size, bytesMax })).copy;
    if (scratch === null) throw missingFile();
    const { copy } = await this.#downloads.run(client, () =>
      scratch.withFile(async (input) => {
        const { body } = await this.#original(content.name);
        await pipeline(body, createWriteStream(input));
        return decoder.decode(client, { input, size, bytesMax });
      }),
    );
    // A store that is full can still be read. The failure is logged.
    const room = await space.roomAfter({ local: 0, store: copy.length });
    if (room.store >= 0) await store.put(sizedName(content.name, size), copy).catch(() => undefined);
    return copy;
  }

  async #original(name: string): Promise<StoredObject> {
    const found = await this.#storage.store.get(name);
    if (found === null) throw missingFile();
    return found;
  }
}

function inMemory(whole: Buffer): Omit<ServedFile, 'type'> {
  const read = async (range?: ByteRange) => (range ? whole.subarray(range.start, range.end + 1) : whole);
  return { bytes: whole.length, read, close: () => undefined };
}

function mediaTypeOf(content: FileContent, size: CopySize | null): string {
  if (size !== null && size !== 'full') return 'image/webp';
  const type =
    content.kind === 'large' ? content.type : pictureMediaType(Buffer.from(content.data.slice(0, 64), 'base64'));
  return size === 'full' && type === 'image/avif' ? 'image/webp' : (type ?? 'application/octet-stream');
}

function missingFile(): GraphError {
  const message = 'the store of this node lacks the file: it was lost, or the nodes differ in INSTAFACE_PICTURE_STORE';
  return new GraphError('PICTURES_UNAVAILABLE', message, { reason: fileMissing });
}
