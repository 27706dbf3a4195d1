/** How `backup`, `restore` and `undelete` carry pictures and files. Smaller sizes are left out, since nodes make them again. */
import { GraphError as ClientError, type Client } from '#server/client/client.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { addBackupPicture, hasBackupPicture, readBackupPicture } from '#server/store/backup-pictures.ts';
import { openBackupRows, type BackupRows } from '#server/store/backup-rows.ts';
import { sendPartsAgain, sendPictureAgain, takeDownAgain } from './exported-pictures.ts';
import { inParts } from './in-parts.ts';
import type { ObjectStore, ReadParts } from './store/object-store.ts';
import { contentOf, isTakenDown, pictureAddress, picturesIn, pictureType, takenDown } from './stored-pictures.ts';

const failuresInRowMax = 3;

/** Finds the file of a large picture by its name. Null: it is missing. */
export type PictureSource = (name: string) => Promise<ReadParts | null>;

/** `store`: for pictures that the backup lacks, such as those of later commits in the archive. */
export function fromBackup(backup: string, store: ObjectStore): PictureSource {
  const stored = fromStore(store);
  return async (name) => (hasBackupPicture(backup, name) ? () => readBackupPicture(backup, name) : stored(name));
}

/** Adds the large pictures of a backup's graph to its file. Returns how many are missing. */
export async function backUpPictures(backup: string, store: ObjectStore): Promise<number> {
  return copyPictures(backup, fromStore(store), (name, read) => addBackupPicture(backup, name, inParts(read())));
}

/** Copies the large pictures of the graph in a SQLite file, one at a time. Returns how many are missing. */
export async function copyPictures(
  graph: string,
  source: PictureSource,
  put: (name: string, read: ReadParts) => Promise<void>,
): Promise<number> {
  const rows = openBackupRows(graph);
  let missing = 0;
  try {
    for (let key = rows.keyAfter(pictureType, ''); key !== null; key = rows.keyAfter(pictureType, key)) {
      const entity = entityIn(rows, key);
      const picture = entity && contentOf(key, entity);
      if (picture?.kind !== 'large') continue;
      const read = await source(picture.name);
      if (read === null) missing += 1;
      else await put(picture.name, read).catch((error: unknown) => (missing += countBrokenOff(error)));
    }
    return missing;
  } finally {
    rows.close();
  }
}

/** Uploads the pictures that properties in a backup refer to. The cluster may have removed them since. */
export async function sendBackedUpPictures(
  { client, backup, source }: { readonly client: Client; readonly backup: BackupRows; readonly source: PictureSource },
  properties: Properties,
): Promise<void> {
  const send = async (key: string): Promise<unknown> => {
    const [address, entity] = [pictureAddress(key), entityIn(backup, key)];
    if (isTakenDown(entity)) return takeDownAgain(client, address);
    const picture = entity && contentOf(key, entity);
    if (picture?.kind === 'small') return sendPictureAgain(client, address, Buffer.from(picture.data, 'base64'));
    const read = picture && (await source(picture.name));
    return read && sendPartsAgain(client, { address, file: picture.file }, read());
  };
  for (const key of picturesIn(properties))
    await send(key).catch((error: unknown) => {
      // What was taken down after the backup stays so.
      if (error instanceof ClientError && error.errors[0]?.extensions['reason'] === takenDown) return;
      countBrokenOff(error);
    });
}

function entityIn(rows: BackupRows, key: string) {
  const id = rows.unique(pictureType, key);
  return id === null ? null : rows.entity(id);
}

/** The store has stopped in the middle of a file, and has reported the cause. */
class BrokenOff extends GraphError {}

/** Throws all other errors. */
function countBrokenOff(error: unknown): 1 {
  if (error instanceof BrokenOff) return 1;
  throw error;
}

/** A file that cannot be read counts as missing. A store that fails for several in a row is not asked again. */
function fromStore(store: ObjectStore): PictureSource {
  let failures = 0;
  async function* read(name: string): AsyncGenerator<Uint8Array> {
    try {
      const parts: AsyncIterable<Uint8Array> | undefined = (await store.get(name))?.body;
      if (parts === undefined) throw new Error('the file was removed');
      yield* parts;
      failures = 0;
    } catch {
      failures += 1;
      throw new BrokenOff('PICTURES_UNAVAILABLE', 'the store cannot be read');
    }
  }
  return async (name) => {
    if (failures >= failuresInRowMax) return null;
    const found = await store.get(name).catch(() => void (failures += 1));
    found?.body.destroy();
    return found ? () => read(name) : null;
  };
}
