import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { growingPauseMs } from '#consensus/collections/retry.ts';
import type { PictureStoreLocation } from '#server/config/config.ts';
import { GraphError } from '#server/graph/errors.ts';
import { FolderStore } from './folder-store.ts';
import type { ByteRange, ObjectStore, StoredObject } from './object-store.ts';

/** Buckets now and then answer 500 or 503, or close a connection, and expect the request again. */
const attemptsMax = 3;
const pauses = { firstMs: 100, maxMs: 200 };

/**
 * Opens a store that repeats what fails. It touches nothing before its first use. Its methods and bodies fail with
 * PICTURES_UNAVAILABLE. Only `onFailure` gets the cause, since that may name paths and hosts.
 */
export function openObjectStore(
  location: PictureStoreLocation | undefined,
  onFailure: (cause: unknown) => void,
): ObjectStore {
  let opened: Promise<ObjectStore> | undefined;
  const beforeRetry: BeforeRetry = async (cause, failures) => {
    if (failures < attemptsMax) return pause(growingPauseMs(failures - 1, pauses) * (0.5 + Math.random()));
    onFailure(cause);
    throw new GraphError('PICTURES_UNAVAILABLE', 'the store of large pictures cannot be used now');
  };
  const use = async <Result>(act: (store: ObjectStore) => Promise<Result>): Promise<Result> => {
    for (let attempt = 1; ; attempt++) {
      try {
        return await act(await (opened ??= open(location)));
      } catch (cause) {
        // The content itself has refused to go on.
        if (cause instanceof GraphError) throw cause;
        await beforeRetry(cause, attempt);
      }
    }
  };
  return {
    put: (name, content) => use((store) => store.put(name, content)),
    get: (name, range) => getResuming((part) => use((store) => store.get(name, part)), range, beforeRetry),
    remove: (name) => use((store) => store.remove(name)),
  };
}

/** Pauses after this many failures, or rejects if they are too many. */
type BeforeRetry = (cause: unknown, failures: number) => Promise<void>;

/**
 * Gets an object, and asks for the rest if its body breaks off. A bucket ends a connection that waits for a slow reader,
 * so only failures without progress count.
 */
async function getResuming(
  get: (part?: ByteRange) => Promise<StoredObject | null>,
  range: ByteRange | undefined,
  beforeRetry: BeforeRetry,
) {
  const first = await get(range);
  if (first === null) return null;
  // An error before the first read must not be an unhandled one. That read still throws it.
  first.body.on('error', () => undefined);
  async function* parts({ body, bytes }: StoredObject): AsyncGenerator<Buffer> {
    let source: AsyncIterable<Buffer> = body;
    const start = range?.start ?? 0;
    for (let attempt = 1, passed = 0; ; attempt++) {
      try {
        for await (const part of source) {
          passed += part.length;
          attempt = 1;
          yield part;
        }
        return;
      } catch (cause) {
        // The reader has left, or has everything.
        if (resumed.destroyed || passed === bytes) return;
        await beforeRetry(cause, attempt);
        const again = await get({ start: start + passed, end: start + bytes - 1 });
        // If the object is gone or has changed, the next attempt fails too.
        if (again?.bytes !== bytes - passed) again?.body.destroy();
        source = again?.body ?? source;
      }
    }
  }
  const resumed: Readable = Readable.from(parts(first), { objectMode: false });
  return { bytes: first.bytes, body: resumed.once('close', () => first.body.destroy()) };
}

async function open(location: PictureStoreLocation | undefined): Promise<ObjectStore> {
  if (location === undefined) throw new Error('INSTAFACE_PICTURE_STORE is not set');
  if (location.kind === 'folder') return new FolderStore(location.path);
  const { S3Store } = await import('./s3-store.ts');
  return new S3Store(location);
}
