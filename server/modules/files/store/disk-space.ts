import { stat, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Config } from '#server/config/config.ts';
import { sizesOfDisk } from '#server/observability/disk-space.ts';

/** Files leave a third of a disk free for the log and the database, or this much of a larger disk. */
const reserveBytesMax = 2 ** 30;
/** Operators are warned when less than this is left for files. */
const lowBytes = 100 * 2 ** 20;

interface Disk {
  readonly device: number;
  /** The free bytes beyond the reserve. It may be negative. */
  readonly roomBytes: number;
  readonly isLow: boolean;
}

const unlimited: Disk = { device: NaN, roomBytes: Infinity, isLow: false };

/** Bytes on the node's own disk, which has the log and the scratch folder, and in the store. */
export type DiskBytes = Readonly<Record<'local' | 'store', number>>;

/**
 * Measures the space for files. It asks the system each time, so it also counts what other uploads, threads and nodes
 * have written to the same disk.
 */
export class DiskSpace {
  readonly #local: string | undefined;
  readonly #store: string | undefined;

  constructor({ dataFolder, pictures }: Partial<Pick<Config, 'dataFolder' | 'pictures'>>) {
    this.#local = pictures?.scratch ?? dataFolder;
    this.#store = pictures?.store.kind === 'folder' ? pictures.store.path : undefined;
  }

  /** Whether the store is on a disk. A bucket has no limit that a node could see. */
  get hasStore(): boolean {
    return this.#store !== undefined;
  }

  /** The room that is left after these bytes are written. A store that gets nothing is not asked. */
  async roomAfter(needed: DiskBytes): Promise<DiskBytes> {
    const [local, store] = await Promise.all([diskOf(this.#local), needed.store > 0 ? diskOf(this.#store) : unlimited]);
    if (local.device !== store.device)
      return { local: local.roomBytes - needed.local, store: store.roomBytes - needed.store };
    const left = local.roomBytes - needed.local - needed.store;
    return { local: left, store: left };
  }

  /** Names a folder that has little room left, for operators. Null if there is none. */
  async shortage(): Promise<string | null> {
    for (const folder of [this.#local, this.#store]) {
      const { isLow, roomBytes } = await diskOf(folder);
      if (isLow) return `${folder} has ${Math.max(0, Math.round(roomBytes / 1e6))} MB left for files`;
    }
    return null;
  }
}

/** A disk that cannot be measured counts as unlimited. If it is broken, writing to it reports that. */
async function diskOf(folder: string | undefined): Promise<Disk> {
  if (folder === undefined) return unlimited;
  try {
    const [{ bytes, freeBytes }, { dev }] = await Promise.all([statfs(folder).then(sizesOfDisk), stat(folder)]);
    if (bytes === 0) return unlimited;
    const reserveBytes = Math.min(bytes / 3, reserveBytesMax);
    const roomBytes = freeBytes - reserveBytes;
    return { device: dev, roomBytes, isLow: roomBytes < Math.min(reserveBytes, lowBytes) };
  } catch (error) {
    // The first upload creates the folder.
    const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
    return isMissing && dirname(folder) !== folder ? diskOf(dirname(folder)) : unlimited;
  }
}
