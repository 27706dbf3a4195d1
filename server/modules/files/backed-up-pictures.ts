/** How `backup`, `restore` and `undelete` carry pictures and files. Smaller sizes are left out, since nodes make them again. */
import type { Client } from '#server/client/client.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import {
  addBackupPicture,
  emptyBackupPicture,
  hasBackupPicture,
  readBackupPicture,
} from '#server/store/backup-pictures.ts';
import { openBackupRows, type BackupRows } from '#server/store/backup-rows.ts';
import { sendPartsAgain, sendPictureAgain, takeDownAgain } from './exported-pictures.ts';
import { inParts } from './in-parts.ts';
import { RescuedFiles, type LeftOutFile } from './rescued-files.ts';
import type { ObjectStore, ReadParts } from './store/object-store.ts';
import { contentOf, isTakenDown, pictureAddress, picturesIn, pictureType } from './stored-pictures.ts';

const failuresInRowMax = 3;

/** Finds the file of a large picture by its name. Null: it is missing. */
export type PictureSource = (name: string) => Promise<ReadParts | null>;

/** `store`: for pictures that the backup lacks, such as those of later commits in the archive. */
export function fromBackup(backup: string, store: ObjectStore): PictureSource {
  const stored = fromStore(store);
  return async (name) => (hasBackupPicture(backup, name) ? () => readBackupPicture(backup, name) : stored(name));
}

/** A picture of a backup whose file was not copied. */
export interface MissingPicture {
  readonly id: EntityId;
  readonly address: string;
}

/**
 * Adds the large pictures of a backup's graph to its file, and returns those that are missing. `readNow` reads entities
 * of the running graph. A picture that was removed there meanwhile is not missing: the backup keeps only its address.
 */
export async function backUpPictures(
  backup: string,
  store: ObjectStore,
  readNow: (ids: readonly EntityId[]) => Promise<ReadonlyMap<EntityId, Properties>>,
): Promise<readonly MissingPicture[]> {
  const lacking = await copyPictures(backup, fromStore(store), (name, read) =>
    addBackupPicture(backup, name, inParts(read())),
  );
  // If the database no longer answers, the backup is needed most.
  const present = lacking.length === 0 ? null : await readNow(lacking.map(({ id }) => id)).catch(() => null);
  if (present === null) return lacking;
  const missing: MissingPicture[] = [];
  for (const picture of lacking) {
    const properties = present.get(picture.id);
    if (properties === undefined || isTakenDown({ properties }))
      emptyBackupPicture(backup, picture.id, properties ?? {});
    else missing.push(picture);
  }
  return missing;
}

/** Copies the large pictures of the graph in a SQLite file, one at a time. Returns those that it could not copy. */
export async function copyPictures(
  graph: string,
  source: PictureSource,
  put: (name: string, read: ReadParts) => Promise<void>,
): Promise<readonly MissingPicture[]> {
  const rows = openBackupRows(graph);
  const missing: MissingPicture[] = [];
  let failures = 0;
  try {
    for (let key = rows.keyAfter(pictureType, ''); key !== null; key = rows.keyAfter(pictureType, key)) {
      const entity = entityIn(rows, key);
      const picture = entity && contentOf(key, entity);
      if (entity === null || picture?.kind !== 'large') continue;
      const read = failures < failuresInRowMax ? await source(picture.name) : null;
      const isCopied = read !== null && (await put(picture.name, read).catch(nullIfStoreFails)) !== null;
      if (read !== null) failures = isCopied ? 0 : failures + 1;
      if (!isCopied) missing.push({ id: entity.id, address: pictureAddress(key) });
    }
    return missing;
  } finally {
    rows.close();
  }
}

interface Sending {
  readonly client: Client;
  readonly backup: BackupRows;
  readonly source: PictureSource;
  readonly onLeftOut: (file: LeftOutFile) => void;
}

/** Uploads the pictures that entities of a backup refer to. The cluster may have removed them since. */
export async function sendBackedUpPictures(
  { client, backup, source, onLeftOut }: Sending,
  entities: Iterable<Properties>,
): Promise<void> {
  const files = new RescuedFiles(client, onLeftOut);
  const keys = new Set(Iterator.from(entities).flatMap(picturesIn));
  for (const key of keys) {
    const [address, entity] = [pictureAddress(key), entityIn(backup, key)];
    const picture = entity && contentOf(key, entity);
    const upload = async (): Promise<string | null> => {
      if (isTakenDown(entity)) return takeDownAgain(client, address);
      if (picture?.kind === 'small') return sendPictureAgain(client, address, Buffer.from(picture.data, 'base64'));
      const read = picture && (await source(picture.name));
      return read && sendPartsAgain(client, { address, file: picture.file }, read()).catch(nullIfStoreFails);
    };
    await files.send(address, upload, { needsStore: picture?.kind === 'large' });
  }
  await files.keep(keys.values().map(pictureAddress));
}

function entityIn(rows: BackupRows, key: string) {
  const id = rows.unique(pictureType, key);
  return id === null ? null : rows.entity(id);
}

/** A store reports the cause of its failure itself. All other errors are thrown. */
function nullIfStoreFails(error: unknown): null {
  if (error instanceof GraphError && error.code === 'PICTURES_UNAVAILABLE') return null;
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
      throw new GraphError('PICTURES_UNAVAILABLE', 'the store cannot be read');
    }
  }
  return async (name) => {
    if (failures >= failuresInRowMax) return null;
    const found = await store.get(name).catch(() => void (failures += 1));
    found?.body.destroy();
    return found ? () => read(name) : null;
  };
}
