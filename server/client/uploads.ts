/** What sending a picture needs beyond other requests. */
import { GraphError } from './operations.ts';

/** Browsers open six connections to a node. The other two are left for queries, and for `watchUpload`. */
const uploadsAtOnceMax = 4;
/** A node counts as gone after so many timeouts without an answer. On a line that is full, answers come late. */
const silentTimeoutsMax = 3;
/** The pace below which an upload ends although its node answers: 1 kB/s with the default timeout. */
const bytesPerTimeoutMin = 10_000;

/** Throws BAD_INPUT for anything but a Blob or bytes. It goes by their members, since they may be of another realm. */
export function pictureBlob(file: Blob | ArrayBuffer | ArrayBufferView): Blob {
  if (ArrayBuffer.isView(file))
    return new Blob([new Uint8Array(file.buffer, file.byteOffset, file.byteLength).slice()]);
  if (typeof file === 'object' && file !== null && 'slice' in file) {
    if ('byteLength' in file) return new Blob([file]);
    if ('size' in file) return file;
  }
  const message = 'sendPicture takes the content of a file: a Blob, a File, an ArrayBuffer or a Uint8Array';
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
