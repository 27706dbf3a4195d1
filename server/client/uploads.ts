/** What sending a picture or a file needs beyond other requests. */
import { GraphError } from './operations.ts';

/** Browsers open six connections to a node. The other two are left for queries, and for `watchUpload`. */
const uploadsAtOnceMax = 4;
/** A node counts as gone after so many timeouts without an answer. On a line that is full, answers come late. */
const silentTimeoutsMax = 3;
/** The pace below which an upload ends although its node answers: 1 kB/s with the default timeout. */
const bytesPerTimeoutMin = 10_000;

export interface FileOptions {
  /** It is for a property of the type `PrivateFile` or `PrivatePicture`. Default: false. */
  readonly private?: boolean | undefined;
  /** Default: the name of the `File`, else `file`. */
  readonly name?: string | undefined;
  /** Its media type. Default: that of the `Blob`, else `application/octet-stream`. */
  readonly type?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export function labelOfBlob(blob: Blob & { readonly name?: string }, options: FileOptions) {
  return { name: options.name ?? blob.name ?? '', type: options.type ?? blob.type ?? '' };
}

export function filePath(blob: Blob, options: FileOptions): string {
  return `files?${String(new URLSearchParams(labelOfBlob(blob, options)))}${options.private ? '&private' : ''}`;
}

/** Throws BAD_INPUT for anything but a Blob or bytes. It goes by their members, since they may be of another realm. */
export function blobOf(file: Blob | ArrayBuffer | ArrayBufferView): Blob {
  if (ArrayBuffer.isView(file))
    return new Blob([new Uint8Array(file.buffer, file.byteOffset, file.byteLength).slice()]);
  if (typeof file === 'object' && file !== null && 'slice' in file) {
    if ('byteLength' in file) return new Blob([file]);
    if ('size' in file) return file;
  }
  const message = 'sendPicture and sendFile take the content of a file: a Blob, a File, an ArrayBuffer or a Uint8Array';
  throw new GraphError([{ message, extensions: { code: 'BAD_INPUT' } }]);
}

/** Runs the uploads of a client, a few at a time, in the order of their calls. */
export class UploadQueue {
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  async run<Result>(upload: () => Promise<Result>): Promise<Result> {
    if (this.#running < uploadsAtOnceMax) this.#running++;
    else await new Promise<void>((resolve) => void this.#waiting.push(resolve));
    return upload().finally(() => {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running--;
    });
  }
}

/**
 * Aborts an upload when its node no longer answers. Returns a function that ends the watch.
 *
 * `fetch` does not say how far an upload has come, and buffers on the way can hold megabytes. But the node sees the
 * bytes arrive, and ends an upload that stalls. So the client only has to check that it still reaches the node.
 */
export function watchUpload(
  upload: AbortController,
  { bytes, origin, timeoutMs }: { readonly bytes: number; readonly origin: string; readonly timeoutMs: number },
): () => void {
  const ended = new AbortController();
  let [ticks, heardAtTick] = [0, 0];
  const timer = setInterval(() => {
    ticks++;
    const isTooSlow = ticks > 2 * silentTimeoutsMax + bytes / bytesPerTimeoutMin;
    if (isTooSlow || ticks - heardAtTick >= silentTimeoutsMax) return upload.abort();
    fetch(`${origin}/health/live`, { method: 'HEAD', mode: 'no-cors', signal: ended.signal }).then(
      () => (heardAtTick = ticks),
      () => undefined,
    );
  }, timeoutMs);
  return () => {
    clearInterval(timer);
    ended.abort();
  };
}
