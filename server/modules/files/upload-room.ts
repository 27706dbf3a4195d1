import { GraphError } from '#server/graph/errors.ts';
import { readAs, type FileStorage } from './file-server.ts';
import type { DiskBytes } from './store/disk-space.ts';
import { readUnusedBytes } from './unused-bytes.ts';

/** Rejects with GraphError unless a running upload may still write these bytes. */
export type CheckRoom = (needed: DiskBytes) => Promise<void>;

export interface RoomHost extends Pick<FileStorage, 'service' | 'space'> {
  /** How many bytes a client may have sent and not used; 0: no limit. */
  readonly unusedBytesMax: number;
}

interface Running {
  readonly payer: string | null;
  /** Its size, as far as that is known. Uploads that began meanwhile still count it after its end. */
  bytes: number;
}

/**
 * Decides whether there is room for an upload: on the disks, and in its sender's share of them. Nothing is reserved,
 * since a slow client could then hold space without sending anything. Instead, an upload asks again while it writes.
 */
export class UploadRoom {
  readonly #host: RoomHost;
  readonly #running = new Set<Running>();

  constructor(host: RoomHost) {
    this.#host = host;
  }

  /** Runs an upload. `payer` null: it is an operator's, and only the disks limit it. `upload` resolves to null if it has stored nothing. */
  async during<Result>(payer: string | null, upload: (check: CheckRoom) => Promise<Result>): Promise<Result> {
    const { service, space, unusedBytesMax } = this.#host;
    const isLimited = payer !== null && unusedBytesMax > 0;
    // Only earlier uploads count. Otherwise two that begin together could refuse each other.
    const earlier = isLimited ? [...this.#running].filter((each) => each.payer === payer) : [];
    const own: Running = { payer, bytes: 0 };
    this.#running.add(own);
    try {
      const unused = isLimited
        ? await readAs(service, { consistency: 'LINEARIZABLE', client: payer }, (reader) =>
            readUnusedBytes(reader, payer),
          )
        : 0;
      const stored = await upload(async (needed) => {
        own.bytes = Math.max(own.bytes, needed.local, needed.store);
        const room = await space.roomAfter(needed);
        if (room.local < 0 || room.store < 0) throw diskFull();
        if (!isLimited) return;
        const arriving = earlier.reduce((sum, { bytes }) => sum + bytes, 0);
        // A client must hold less than it leaves to the others. A small picture stays on the node's own disk.
        const bytesMax = Math.min(unusedBytesMax, needed.store > 0 ? room.store : room.local);
        if (unused >= bytesMax) throw tooMuchUnused(unused);
        if (unused + arriving >= bytesMax || arriving > room.local)
          throw new GraphError('OVERLOADED', 'too many bytes are being sent at once');
      });
      if (stored === null) own.bytes = 0;
      return stored;
    } catch (error) {
      own.bytes = 0;
      throw error;
    } finally {
      this.#running.delete(own);
    }
  }
}

function diskFull(): GraphError {
  return new GraphError('PICTURES_UNAVAILABLE', 'this node has no space for the file now', { reason: 'DISK_FULL' });
}

function tooMuchUnused(bytes: number): GraphError {
  const message = `you have sent ${bytes} bytes of files that nothing uses: use them first, or wait a day`;
  return new GraphError('LIMIT_EXCEEDED', message, { reason: 'UNUSED_UPLOADS' });
}
