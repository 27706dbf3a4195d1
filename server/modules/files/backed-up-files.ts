/** How `backup`, `restore` and `undelete` carry files. Smaller sizes are left out, since nodes make them again. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Client } from '#server/client/client.ts';
import type { Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { addBackupFile, emptyBackupFile, hasBackupFile, readBackupFile } from '#server/store/backup-files.ts';
import { checkRoomFor } from '#server/store/backup-room.ts';
import { openBackupRows, type BackupRows } from '#server/store/backup-rows.ts';
import { sendPartsAgain, sendPictureAgain, takeDownAgain } from './exported-files.ts';
import { inParts } from './in-parts.ts';
import { RescuedFiles, type LeftOutFile } from './rescued-files.ts';
import { FolderStore } from './store/folder-store.ts';
import type { ObjectStore, ReadParts } from './store/object-store.ts';
import { contentOf, isTakenDown, filePath, filesIn, fileEntityType, lossNoteName } from './stored-files.ts';

const failuresInRowMax = 3;
const filesTriedMax = 100;

/** Finds the bytes of a file by the name of its object. Null: it is missing. */
export type FileSource = (name: string) => Promise<ReadParts | null>;

/** The files of daily backups are beside them, in this folder. It has the form of a store, so it holds each file once. */
export function sharedFilesOf(backup: string): string {
  return join(dirname(backup), 'stored-files');
}

function isShared(backup: string, name: string): boolean {
  return existsSync(join(sharedFilesOf(backup), name));
}

/** `store`: for files that the backup lacks, such as those of later commits in the archive. */
export function fromBackup(backup: string, store: ObjectStore): FileSource {
  const [shared, stored] = [fromStore(new FolderStore(sharedFilesOf(backup))), fromStore(store)];
  return async (name) =>
    hasBackupFile(backup, name) ? () => readBackupFile(backup, name) : ((await shared(name)) ?? stored(name));
}

/** A file of a backup whose bytes were not copied, or not yet. */
export interface MissingFile {
  readonly id: EntityId;
  readonly address: string;
  /** The name of its object. */
  readonly name: string;
  /** `restore` has already reported it, so it does not fail a backup. */
  readonly isKnownLoss?: boolean;
}

/**
 * Adds the files in the object store to the backup of their graph, and returns those that are missing. `readNow` reads entities
 * of the running graph. A file that was removed there meanwhile is not missing: the backup keeps only its path.
 * `shared`: the store of `sharedFilesOf`, if they go there.
 */
export async function backUpFiles(
  backup: string,
  { store, shared }: { readonly store: ObjectStore; readonly shared: ObjectStore | null },
  readNow: (ids: readonly EntityId[]) => Promise<ReadonlyMap<EntityId, Properties>>,
): Promise<readonly MissingFile[]> {
  const files = filesOf(backup).filter(({ name }) => !shared || !isShared(backup, name));
  const lacking = await copyFiles(files, fromStore(store), (name, read) =>
    shared ? shared.put(name, () => besideBackup(backup, read)) : addBackupFile(backup, name, inParts(read())),
  );
  // If the database no longer answers, the backup is needed most.
  const present = lacking.length === 0 ? null : await readNow(lacking.map(({ id }) => id)).catch(() => null);
  if (present === null) return withKnownLosses(lacking, store);
  const missing: MissingFile[] = [];
  for (const content of lacking) {
    const properties = present.get(content.id);
    if (properties === undefined || isTakenDown({ properties })) emptyBackupFile(backup, content.id, properties ?? {});
    else missing.push(content);
  }
  return withKnownLosses(missing, store);
}

/** Files leave room for the next backup, since its graph matters more. */
async function* besideBackup(backup: string, read: ReadParts): AsyncGenerator<Uint8Array> {
  const { size } = statSync(backup);
  for await (const part of read()) {
    checkRoomFor(backup, size + part.length);
    yield part;
  }
}

async function has(store: ObjectStore, name: string): Promise<boolean> {
  const found = await store.get(name);
  found?.body.destroy();
  return found !== null;
}

/** Whether a store has one of the first files of this graph, and so is that of its cluster. */
export async function hasFilesOf(graph: string, store: ObjectStore): Promise<boolean> {
  for (const { name } of filesOf(graph).take(filesTriedMax)) if (await has(store, name)) return true;
  return false;
}

/** A note counts only while the store says that it lacks the file. If the store fails, none does. */
async function withKnownLosses(missing: readonly MissingFile[], store: ObjectStore): Promise<readonly MissingFile[]> {
  const checked: MissingFile[] = [];
  try {
    for (const file of missing)
      checked.push({
        ...file,
        isKnownLoss: (await has(store, lossNoteName(file.name))) && !(await has(store, file.name)),
      });
    return checked;
  } catch (error) {
    return nullIfStoreFails(error) ?? missing;
  }
}

/**
 * Fills the store of a restored graph, and returns the files that it could not copy. Each that was not found gets a note in the store, for later
 * backups. The graph stays as it is, so a file works again if its bytes turn up. `original`: the store for files that the backup lacks.
 */
export async function fillStore(
  store: ObjectStore,
  { backup, graph, original = store }: Record<'backup' | 'graph', string> & { readonly original?: ObjectStore },
): Promise<readonly MissingFile[]> {
  const source = fromBackup(backup, original);
  const lost: string[] = [];
  const noting: FileSource = async (name) => {
    const read = await source(name);
    if (read === null) lost.push(name);
    return read;
  };
  const missing = await copyFiles(filesOf(graph), noting, async (name, read) => {
    // A file that the backup lacks may have been found in this very store.
    if (original !== store || isShared(backup, name) || hasBackupFile(backup, name)) await store.put(name, read);
  });
  const note = Buffer.from('A restore has not found this file.\n');
  for (const name of lost) if ((await store.put(lossNoteName(name), note).catch(nullIfStoreFails)) === null) break;
  return missing;
}

/** The files of the graph in a SQLite file that have an object in the store. */
export function* filesOf(graph: string): Generator<MissingFile> {
  const rows = openBackupRows(graph);
  try {
    for (let key = rows.keyAfter(fileEntityType, ''); key !== null; key = rows.keyAfter(fileEntityType, key)) {
      const entity = entityIn(rows, key);
      const content = entity && contentOf(key, entity);
      if (entity && content?.kind === 'large') yield { id: entity.id, address: filePath(key), name: content.name };
    }
  } finally {
    rows.close();
  }
}

/** Copies these files, one at a time. Returns those that it could not copy. */
async function copyFiles(
  files: Iterable<MissingFile>,
  source: FileSource,
  put: (name: string, read: ReadParts) => Promise<void>,
): Promise<readonly MissingFile[]> {
  const missing: MissingFile[] = [];
  let failures = 0;
  for (const file of files) {
    const read = failures < failuresInRowMax ? await source(file.name) : null;
    const isCopied = read !== null && (await put(file.name, read).catch(nullIfStoreFails)) !== null;
    if (read !== null) failures = isCopied ? 0 : failures + 1;
    if (!isCopied) missing.push(file);
  }
  return missing;
}

interface Sending {
  readonly client: Client;
  readonly backup: BackupRows;
  readonly source: FileSource;
  readonly onLeftOut: (file: LeftOutFile) => void;
}

/** Uploads the files that entities of a backup refer to. The cluster may have removed them since. */
export async function sendBackedUpFiles(
  { client, backup, source, onLeftOut }: Sending,
  entities: Iterable<Properties>,
): Promise<void> {
  const files = new RescuedFiles(client, onLeftOut);
  const keys = new Set(Iterator.from(entities).flatMap(filesIn));
  for (const key of keys) {
    const [address, entity] = [filePath(key), entityIn(backup, key)];
    const content = entity && contentOf(key, entity);
    const upload = async (): Promise<string | null> => {
      if (isTakenDown(entity)) return takeDownAgain(client, address);
      if (content?.kind === 'small') return sendPictureAgain(client, address, Buffer.from(content.data, 'base64'));
      const read = content && (await source(content.name));
      return read && sendPartsAgain(client, { address, file: content.file }, read()).catch(nullIfStoreFails);
    };
    await files.send(address, upload, { needsStore: content?.kind === 'large' });
  }
  await files.keep(keys.values().map(filePath));
}

function entityIn(rows: BackupRows, key: string) {
  const id = rows.unique(fileEntityType, key);
  return id === null ? null : rows.entity(id);
}

/** A store reports the cause of its failure itself. All other errors are thrown. */
function nullIfStoreFails(error: unknown): null {
  if (error instanceof GraphError && error.code === 'PICTURES_UNAVAILABLE') return null;
  throw error;
}

/** A file that cannot be read counts as missing. A store that fails for several in a row is not asked again. */
function fromStore(store: ObjectStore): FileSource {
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
