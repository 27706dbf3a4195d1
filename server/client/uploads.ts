/** What sending a picture or a file needs beyond other requests. */
import { GraphError } from './operations.ts';
import { overHttp1 } from './over-http1.ts';
import type { Upload, UploadProgress } from './post-file.ts';

/** Browsers open six connections to a node. The other two are left for queries, and for `watchTransfer`. */
const uploadsAtOnceMax = 4;
/** A node counts as gone after this many timeouts without an answer. On a line that is full, answers come late. */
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
  /** Called while the bytes are sent. */
  readonly onProgress?: ((progress: UploadProgress) => void) | undefined;
}

/** An upload, with what its `File` or `Blob` says about it. */
export interface FileUpload extends Upload {
  readonly name?: string | undefined;
  readonly type?: string | undefined;
}

export function labelOfUpload(upload: FileUpload, options: FileOptions) {
  return { name: options.name ?? upload.name ?? '', type: options.type ?? upload.type ?? '' };
}

/** The path at which a node says whether it would take an upload of this size at `path`. */
export function checkPath(path: string, bytes: number): string {
  return path.replace(/\?|$/, `/check?bytes=${bytes}&`);
}

export function filePath(upload: FileUpload, options: FileOptions): string {
  return `files?${String(new URLSearchParams(labelOfUpload(upload, options)))}${options.private ? '&private' : ''}`;
}

/** Throws BAD_INPUT for anything but a Blob or bytes. It goes by their members, since they may be of another realm. */
export function uploadOf(file: (Blob & { readonly name?: string }) | ArrayBuffer | ArrayBufferView): FileUpload {
  // Bytes are copied, since the caller may change them before they are sent.
  if (ArrayBuffer.isView(file))
    return { content: new Uint8Array(file.buffer, file.byteOffset, file.byteLength).slice(), size: file.byteLength };
  if (typeof file === 'object' && file !== null && 'slice' in file) {
    if ('byteLength' in file) return uploadOf(new Uint8Array(file));
    if ('size' in file) return { content: file, size: file.size, name: file.name, type: file.type };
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
 * Aborts a transfer when its node no longer answers. Returns a function that ends the watch.
 *
 * The client may not see how far it has come, and buffers on the way can hold megabytes. But the node sees the
 * bytes move, and ends a transfer that stalls. So the client only has to check that it still reaches the node.
 */
export function watchTransfer(
  transfer: AbortController,
  { bytes, origin, timeoutMs }: { readonly bytes: number; readonly origin: string; readonly timeoutMs: number },
): () => void {
  const ended = new AbortController();
  let [ticks, heardAtTick] = [0, 0];
  const timer = setInterval(() => {
    ticks++;
    const isTooSlow = ticks > 2 * silentTimeoutsMax + bytes / bytesPerTimeoutMin;
    if (isTooSlow || ticks - heardAtTick >= silentTimeoutsMax) return transfer.abort();
    fetch(`${origin}/health/live`, { method: 'HEAD', mode: 'no-cors', signal: ended.signal, ...overHttp1() }).then(
      () => (heardAtTick = ticks),
      () => undefined,
    );
  }, timeoutMs);
  return () => {
    clearInterval(timer);
    ended.abort();
  };
}
