/** How `backup`, `restore` and `undelete` carry pictures. Smaller sizes are left out, since nodes make them again. */
import { buffer } from 'node:stream/consumers';
import type { Client } from '#server/client/client.ts';
import type { Properties } from '#server/graph/entity.ts';
import { openBackupPictures } from '#server/store/backup-pictures.ts';
import { openBackupRows, type BackupRows } from '#server/store/backup-rows.ts';
import { sendPictureAgain } from './exported-pictures.ts';
import type { ObjectStore } from './store/object-store.ts';
import { contentOf, pictureAddress, picturesIn, pictureType, type PictureContent } from './stored-pictures.ts';

const failuresInRowMax = 3;

/** Finds the file of a large picture by its name. Null: it is missing. */
export type PictureSource = (name: string) => Promise<Uint8Array | null>;

/** `store`: for pictures that the backup lacks, such as those of later commits in the archive. */
export function fromBackup(backup: string, store: ObjectStore): PictureSource {
  const stored = fromStore(store);
  return async (name) => {
    const files = openBackupPictures(backup);
    try {
      return files.get(name) ?? (await stored(name));
    } finally {
      files.close();
    }
  };
}

/** Adds the large pictures of a backup's graph to its file. Returns how many are missing. */
export async function backUpPictures(backup: string, store: ObjectStore): Promise<number> {
  const files = openBackupPictures(backup, { readOnly: false });
  return copyPictures(backup, fromStore(store), async (name, bytes) => files.add(name, bytes)).finally(files.close);
}

/** Copies the large pictures of the graph in a SQLite file, one at a time. Returns how many are missing. */
export async function copyPictures(
  graph: string,
  source: PictureSource,
  put: (name: string, bytes: Uint8Array) => Promise<void>,
): Promise<number> {
  const rows = openBackupRows(graph);
  let missing = 0;
  try {
    for (let key = rows.keyAfter(pictureType, ''); key !== null; key = rows.keyAfter(pictureType, key)) {
      const picture = pictureIn(rows, key);
      if (picture?.kind !== 'large') continue;
      const bytes = await source(picture.name);
      if (bytes === null) missing += 1;
      else await put(picture.name, bytes);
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
  for (const key of picturesIn(properties)) {
    const picture = pictureIn(backup, key);
    if (picture === null) continue;
    const bytes = picture.kind === 'small' ? Buffer.from(picture.data, 'base64') : await source(picture.name);
    if (bytes !== null) await sendPictureAgain(client, pictureAddress(key), bytes);
  }
}

function pictureIn(rows: BackupRows, key: string): PictureContent | null {
  const id = rows.unique(pictureType, key);
  const entity = id === null ? null : rows.entity(id);
  return entity && contentOf(key, entity);
}

/** A file that cannot be read counts as missing. A store that fails for several in a row is not asked again. */
function fromStore(store: ObjectStore): PictureSource {
  let failures = 0;
  return async (name) => {
    if (failures >= failuresInRowMax) return null;
    try {
      const found = await store.get(name);
      const bytes = found && (await buffer(found.body));
      failures = 0;
      return bytes;
    } catch {
      // The store has reported the cause.
      failures += 1;
      return null;
    }
  };
}
