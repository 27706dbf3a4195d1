/**
 * Makes a cluster from a database whose log is lost. The row in the database is changed first: from then on no old node can write, and
 * after a crash before the last folder is written, the database can be recovered again. The folders contain what every node has after its bootstrap: an
 * identity, and a log that is empty after its mark. So the code that starts the nodes need not know that they were recovered.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { LogIndex, NodeId, SnapshotMark, Term } from '#consensus/core/types.ts';
import { writeIdentity } from '#consensus/driver/identity.ts';
import { openFileLog } from '#consensus/storage/file-log.ts';
import { NodeDisk } from '#consensus/storage/disk.ts';
import { recoveredIdentity, recoveredStart } from '#server/graph/cluster-identity.ts';
import { StoreError, type MaterializedMark } from '#server/graph/store-port.ts';
import { checkNoSessions, openRecoveredStore } from '#server/store/recovered-store.ts';
import { commandOptions } from '#server/store/open-store.ts';
import { FolderRefused, lockFolder, lockNodeFolders, refuseHalfRemoved, subfoldersOf } from './folder-lock.ts';
import type { FolderLock, FolderUser } from './folder-lock.ts';
import { segmentBytesMax } from './node-storage.ts';

/** Nothing was changed, unless the message states otherwise. */
export class RecoverError extends Error {
  override readonly name = 'RecoverError';
  readonly code:
    | 'LOG_FOUND'
    | 'CLUSTER_RUNS'
    | 'NOTHING_TO_RECOVER'
    | 'IDS_EXHAUSTED'
    | 'DATABASE_REFUSED'
    | 'FOLDER_REFUSED';

  constructor(code: RecoverError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export interface RecoverOptions {
  readonly databaseUrl: string;
  /** This folder and its subfolders are searched for logs. A folder for each member is created in it. */
  readonly dataFolder: string;
  /** The voters of the new cluster. */
  readonly members: readonly string[];
  /** Whether to go on although others have sessions in the database. */
  readonly ignoresSessions?: boolean;
  /** Asks for confirmation, given what will be lost. False: nothing is changed. */
  readonly confirm: (plan: RecoverPlan) => Promise<boolean>;
}

export interface RecoverPlan {
  readonly oldCluster: string;
  readonly newCluster: string;
  /** The last commit that the database holds. Later ones are lost. */
  readonly materializedIndex: LogIndex;
  /** The new log begins after this index, in a term after `term`. */
  readonly startIndex: LogIndex;
  readonly term: Term;
  /** The folder of each member. */
  readonly folders: ReadonlyMap<string, string>;
}

/** Returns null if it was not confirmed. Rejects with RecoverError, or with FolderRefused if a node or another recovery uses a folder. */
export async function recover(options: RecoverOptions): Promise<RecoverPlan | null> {
  const dataFolder = resolve(options.dataFolder);
  refuseLogs(dataFolder);
  refuseHalfRemoved(dataFolder);
  return whileStopped(dataFolder, 'recover', (locks) => recoverLocked({ ...options, dataFolder }, locks));
}

/** Locks the data folder of a cluster and those of its nodes during `act`. Rejects with FolderRefused if one of them is in use. */
export async function whileStopped<Result>(
  dataFolder: string,
  user: FolderUser,
  act: (locks: FolderLock[]) => Promise<Result>,
): Promise<Result> {
  const locks = await lockNodeFolders(dataFolder, user);
  try {
    if (existsSync(dataFolder)) await lockMissing(locks, [dataFolder], user);
    return await act(locks);
  } finally {
    for (const lock of locks) lock.release();
  }
}

async function recoverLocked(options: RecoverOptions, locks: FolderLock[]): Promise<RecoverPlan | null> {
  const { databaseUrl, dataFolder, confirm } = options;
  if (options.ignoresSessions !== true) await refused(checkNoSessions(databaseUrl, commandOptions));
  const store = await refused(openRecoveredStore(databaseUrl, commandOptions));
  try {
    const plan = planOf(store.mark, options);
    if (!(await confirm(plan))) return null;
    await lockMissing(locks, [dataFolder, ...plan.folders.values()], 'recover');
    // An operator may have restored a log while the confirmation was pending.
    refuseLogs(dataFolder);
    const { newCluster: cluster, startIndex: index, term } = plan;
    await refused(store.giveTo({ cluster, epoch: term, index, term }));
    for (const [id, folder] of plan.folders) await writeMember(plan, { id, folder });
    return plan;
  } finally {
    await store.close();
  }
}

/**
 * Locks the folders that are not locked yet. The cluster's folder is skipped if it is read-only, as in a container where each node's folder
 * is a separate volume.
 */
async function lockMissing(locks: FolderLock[], folders: readonly string[], user: FolderUser): Promise<void> {
  const [dataFolder] = folders;
  for (const folder of folders) {
    if (locks.some((lock) => lock.folder === folder)) continue;
    try {
      locks.push(await lockFolder(folder, user));
    } catch (error) {
      if (folder === dataFolder && error instanceof FolderRefused && error.code === 'FOLDER_REFUSED') continue;
      throw error;
    }
  }
}

function planOf(mark: MaterializedMark, { dataFolder, members }: RecoverOptions): RecoverPlan {
  if (mark.cluster === '')
    throw new RecoverError(
      'NOTHING_TO_RECOVER',
      'no cluster has written to this database: start a new cluster with it',
    );
  const startIndex = recoveredStart(mark.index);
  if (startIndex === null)
    throw new RecoverError('IDS_EXHAUSTED', `the database is at ${mark.index}, which leaves no ids for another log`);
  const newCluster = recoveredIdentity({ identity: mark.cluster, index: mark.index, uuid: randomUUID() });
  return {
    oldCluster: mark.cluster,
    newCluster,
    materializedIndex: mark.index,
    startIndex,
    term: (mark.epoch + 1) as Term,
    folders: new Map(members.map((id) => [id, join(dataFolder, id)])),
  };
}

/** The folders of nodes among this one and its subfolders. */
export function nodeFoldersIn(data: string): readonly string[] {
  return [data, ...subfoldersOf(data)].filter((folder) => existsSync(join(folder, 'identity.json')));
}

/** Throws if there is a log in the folder itself, which may be that of a node, or in one of its subfolders, where `up` puts them. */
export function refuseLogs(dataFolder: string): void {
  for (const folder of [dataFolder, ...subfoldersOf(dataFolder)]) {
    const log = join(folder, 'log');
    if (!existsSync(log) || readdirSync(log).length === 0) continue;
    throw new RecoverError(
      'LOG_FOUND',
      `${log} holds a log, and it knows more than the database: start the node that it belongs to. If a majority of the ` +
        'nodes is gone for good, or the nodes refuse the database, move that folder away first; then what was committed and is not in the ' +
        'database is lost',
    );
  }
}

/**
 * Writes the identity before the log. After a crash in between, the node has no log and is quarantined. With only a log it would be taken
 * for the old node.
 */
async function writeMember(plan: RecoverPlan, member: { readonly id: string; readonly folder: string }): Promise<void> {
  const members = [...plan.folders.keys()] as NodeId[];
  const { newCluster: clusterId, startIndex: index, term } = plan;
  try {
    writeIdentity(member.folder, { nodeId: member.id as NodeId, state: { kind: 'founded', clusterId }, members });
    const configuration = { voters: members.toSorted(), learners: [] };
    await writeEmptyLog(join(member.folder, 'log'), { index, term, configuration });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new RecoverError(
      'FOLDER_REFUSED',
      `${member.folder} cannot be written (${reason}). The database already belongs to the new cluster ${clusterId}: remove the ` +
        'log folders that were just made, and recover again',
      { cause: error },
    );
  }
}

function writeEmptyLog(folder: string, mark: SnapshotMark): Promise<void> {
  return new Promise((done, failed) => {
    const { storage } = openFileLog({ disk: new NodeDisk(folder), onFailure: failed, segmentBytesMax });
    const hardState = { term: mark.term, votedFor: null };
    const write = { sequence: 1, hardState, reset: mark, truncateFrom: null, entries: [], compactTo: null };
    storage.persist(write, () => undefined);
    storage.close(done);
  });
}

/** Converts errors of the database. */
export async function refused<Result>(result: Promise<Result>): Promise<Result> {
  try {
    return await result;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    const code = error.kind === 'fenced' ? 'CLUSTER_RUNS' : 'DATABASE_REFUSED';
    throw new RecoverError(code, error.message, { cause: error });
  }
}
