import { randomUUID } from 'node:crypto';
import { access, constants, open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncFolder } from '#consensus/storage/disk.ts';
import { ignoreFolder } from '#server/config/ignore-files.ts';
import { streamOf, type ByteRange, type Content, type ObjectStore, type StoredObject } from './object-store.ts';
import { withScratchFile } from './scratch-folder.ts';
import { serialPool } from '../pools.ts';

const unfinishedFolder = '.unfinished';
/** A large file is synced in parts of this size, so that neither other files nor the log wait for all of it. */
const unsyncedBytesMax = 4 * 2 ** 20;

export class FolderStore implements ObjectStore {
  readonly #folder: string;
  /** Node has few threads for files, and the log needs one of them. */
  readonly #syncs = serialPool();
  #isIgnored = false;

  constructor(folder: string) {
    this.#folder = folder;
  }

  put(name: string, content: Content): Promise<void> {
    const write = async (path: string): Promise<void> => {
      // The first file creates the folder.
      if (!this.#isIgnored) ignoreFolder(this.#folder);
      this.#isIgnored = true;
      const file = await open(path, 'w', 0o600);
      const sync = () => this.#syncs.run(name, () => file.sync());
      try {
        let unsynced = 0;
        const parts: AsyncIterable<Uint8Array> = streamOf(content);
        for await (const part of parts) {
          await file.appendFile(part);
          unsynced += part.length;
          if (unsynced < unsyncedBytesMax) continue;
          await sync();
          unsynced = 0;
        }
        await sync();
      } finally {
        await file.close();
      }
      await rename(path, join(this.#folder, name));
      await this.#syncs.run(name, async () => {
        await syncFolder(this.#folder);
        // The folder itself may be new.
        await syncFolder(dirname(this.#folder));
      });
    };
    return withScratchFile(join(this.#folder, unfinishedFolder), write);
  }

  async get(name: string, range?: ByteRange): Promise<StoredObject | null> {
    const file = await open(join(this.#folder, name)).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null;
      throw error;
    });
    try {
      if (file === null) return null;
      const { size } = await file.stat();
      const bytes = range ? Math.max(0, Math.min(size, range.end + 1) - range.start) : size;
      return { bytes, body: file.createReadStream(range) };
    } catch (error) {
      await file?.close();
      throw error;
    }
  }

  remove(name: string): Promise<void> {
    return rm(join(this.#folder, name), { force: true });
  }
}

/** Rejects if a store in this folder could not be written. It creates no folder, since `doctor` may run as another user. */
export async function tryFolder(folder: string): Promise<void> {
  for (const each of [folder, join(folder, unfinishedFolder)]) {
    const file = join(each, `${Date.now()}-${randomUUID()}`);
    try {
      await writeFile(file, 'probe').catch((error: NodeJS.ErrnoException) => tryParent(each, error));
    } finally {
      await rm(file, { force: true });
    }
  }
}

/** A missing folder is fine if it can be created. */
async function tryParent(folder: string, error: NodeJS.ErrnoException): Promise<void> {
  const parent = dirname(folder);
  if (error.code !== 'ENOENT' || parent === folder) throw error;
  await access(parent, constants.W_OK).catch((next: NodeJS.ErrnoException) => tryParent(parent, next));
}
