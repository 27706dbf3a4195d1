import { rmSync, statSync, writeFileSync, readFileSync, existsSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { GraphError } from '#server/client/client.ts';
import { readSettings } from '#server/config/config-source.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { StoreError } from '#server/graph/store-port.ts';
import { hasArchiveOf, withReplayed } from '#server/node/archive/replay.ts';
import { backUp, graphAt, restore, type RestorePlan } from '#server/node/backup.ts';
import { nodeFoldersIn, recover, RecoverError, refused, refuseLogs, type RecoverPlan } from '#server/node/recover.ts';
import { readDatabaseUrl, withoutPassword, defaultDatabase } from '#server/config/service-url.ts';
import { forgetRemoved } from './start/added-nodes.ts';
import { databaseOf } from './start/cluster-plan.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { healthAt } from '#server/client/node-health.ts';
import { DiskMap } from '#server/import-export/transfer/disk-map.ts';
import { cannotWrite, isStandardOutput, openExportTarget } from '#server/import-export/transfer/export-target.ts';
import { ExportReader } from '#server/import-export/transfer/export-reader.ts';
import { untilMaterialized } from '#server/import-export/transfer/wait-for-cluster.ts';
import { asFile } from '#server/import-export/transfer/import-source.ts';
import { backUpFiles, fillStore, hasFilesOf, sharedFilesOf } from '#server/modules/files/backed-up-files.ts';
import { ownerOf, setOwner } from '#server/modules/files/store/store-owner.ts';
import { checkRoomFor } from '#server/store/backup-room.ts';
import { markOfBackup, propertiesAt } from '#server/store/backup-store.ts';
import { commandOptions } from '#server/store/open-store.ts';
import { mayTakeStore, namedStore, pictureStoreAt, pictureStoreFor } from './picture-store.ts';
import { reportOwner, reportUncopiedFiles, type PictureStoreFlags } from './picture-store.ts';

interface DatabaseCommand extends PictureStoreFlags {
  /** See `databaseUrlFor`. */
  readonly data: string;
  readonly database?: string | undefined;
  /** Where nodes of the cluster may answer. */
  readonly urls: readonly string[];
  /** Whether large pictures are included. */
  readonly pictures?: boolean;
}

interface BackupCommand extends DatabaseCommand {
  /** `-`: the standard output. */
  readonly file: string;
  readonly overwrite: boolean;
  /** Whether the files go beside the backup, where later ones share them. */
  readonly sharesFiles?: boolean;
}

const timeoutMs = 30_000;

/** Backs up a database while nodes write to it. The file gets its name only when it is whole, so an older one stays until then. */
export async function backupCommand({ file, urls, overwrite, ...of }: BackupCommand) {
  const isFile = !(await isStandardOutput(file)) && statSync(file, { throwIfNoEntry: false })?.isFile() === true;
  if (isFile && !overwrite)
    throw new UsageError(`${file} exists: name another file, or add --overwrite to replace it by the new backup.`);
  const databaseUrl = databaseUrlFor(of);
  // A new cluster may serve before it has written anything to its database.
  const found = await graphAt(databaseUrl);
  // Why something may be missing that was acknowledged before the command began; null: nothing is.
  const attention = await untilDatabaseHoldsAll(await nodesAt(urls, found?.cluster ?? null));
  if (found === null && (await graphAt(databaseUrl)) === null)
    throw new UsageError(
      'The database holds no graph: name it with --database, or the folder of the cluster with --data.',
    );
  const target = await openExportTarget(file).catch((error: unknown) => {
    throw cannotWrite(file, error);
  });
  await using held = new AsyncDisposableStack();
  held.defer(() => target.close());
  try {
    const part = `${target.parts}-database`;
    // Even the lock needs space. The part that a killed backup has left is removed below, and so counts as free.
    checkRoomFor(part, -(statSync(part, { throwIfNoEntry: false })?.size ?? 0));
    const lock = new DiskMap(
      `${target.parts}-ids`,
      `Another backup or export to ${file} is running: wait until it has ended.`,
    );
    // A signal ends the process without the clean-up below, and the part may hold the whole graph.
    const removeNow = (): void => {
      removePart(part);
      lock.remove();
    };
    process.once('exit', removeNow);
    held.defer(() => void process.off('exit', removeNow));
    held.defer(removeNow);
    // A backup that was killed may have left one.
    removePart(part);
    writeFileSync(part, '', { mode: 0o600 });
    // The backup holds every commit up to `index`, and none after it.
    const { cluster, index } = await backUp(databaseUrl, part);
    const shared = of.sharesFiles ? pictureStoreAt({ kind: 'folder', path: sharedFilesOf(part) }) : null;
    const readNow = async (ids: readonly EntityId[]) => {
      // A file may leave the store before the database has the commit that removed it.
      await untilDatabaseHoldsAll(await nodesAt(urls, cluster));
      return propertiesAt(databaseUrl, ids, commandOptions);
    };
    const missing =
      of.pictures === false
        ? []
        : await backUpFiles(part, { store: pictureStoreFor(of, databaseUrl), shared }, readNow);
    reportUncopiedFiles(missing);
    const { size: bytes } = statSync(part);
    await target.finish(part);
    return { file, bytes, cluster, index, attention, lacksFiles: missing.some(({ isKnownLoss }) => !isKnownLoss) };
  } catch (error) {
    throw error instanceof StoreError ? new UsageError(`The backup has failed: ${error.message}.`) : error;
  }
}

/** Waits until everything that is acknowledged now is in the database. Returns the reason if that is not certain. */
async function untilDatabaseHoldsAll(urls: readonly string[]): Promise<string | null> {
  if (urls.length === 0) return 'no node of the cluster answered (--url)';
  try {
    const reader = new ExportReader(urls, timeoutMs);
    await reader.begin();
    await untilMaterialized(reader.client, reader.index, timeoutMs);
    return null;
  } catch (error) {
    // Without a majority, or while the database is behind, a backup is needed most.
    if (error instanceof GraphError || error instanceof UsageError) return error.message;
    throw error;
  }
}

function removePart(part: string): void {
  for (const path of [part, `${part}-journal`]) rmSync(path, { force: true });
}

interface ReplacingCommand extends DatabaseCommand {
  readonly yes: boolean;
  readonly ignoreSessions?: boolean;
}

interface RestoreCommand extends ReplacingCommand {
  /** `-`: the standard input. */
  readonly file: string;
  /** The folder of an archive, whose commits after the backup are restored too, or `off`. */
  readonly archive?: string;
  /** Whether a recovery follows. The nodes cannot add later commits then, so `archive` defaults to theirs. */
  readonly recover?: boolean;
  /** Whether `data` was named, and is not just the usual folder. */
  readonly isDataNamed?: boolean;
}

/** Returns null if it was not confirmed, and nothing was changed. */
export async function restoreCommand(of: RestoreCommand): Promise<RestorePlan | null> {
  const { file, urls, yes, ignoreSessions = false } = of;
  const databaseUrl = databaseUrlFor(of);
  const { path, remove } = await asFile(file);
  const restoreFrom = (graph: string) =>
    restore({
      file: graph,
      databaseUrl,
      dataFolder: of.data,
      ignoresSessions: ignoreSessions,
      restoreFiles: (_, { cluster }) => restoreFiles(of, { backup: path, graph, cluster }),
      confirm: async (plan) => {
        const { replaced } = plan;
        if (replaced === null) return true;
        if (replaced !== 'damaged') await refuseRunning(urls, replaced.cluster);
        if (yes) return true;
        if (!process.stdin.isTTY)
          throw new UsageError(`${describeReplaced(plan, databaseUrl)} To confirm that it may be lost, add --yes.`);
        process.stderr.write(`${describeReplaced(plan, databaseUrl)} It will be lost.\n`);
        return confirmByTyping('restore');
      },
    });
  try {
    const archive = of.archive ?? (of.recover && (await nodesHaveArchived(of.data, path)) ? of.data : 'off');
    const restored = await (archive === 'off'
      ? restoreFrom(path)
      : withReplayed({ file: path, archive, until: { kind: 'end' } }, restoreFrom));
    if (restored !== null && of.isDataNamed === true) noteRestored(of);
    return restored;
  } finally {
    remove();
  }
}

async function nodesHaveArchived(data: string, backup: string): Promise<boolean> {
  return nodeFoldersIn(data).length > 0 && hasArchiveOf(data, (await refused(markOfBackup(backup))).cluster);
}

/** Fills the store, unless it may be that of another cluster. A store reports its failures itself. */
async function restoreFiles(of: RestoreCommand, from: Record<'backup' | 'graph' | 'cluster', string>): Promise<void> {
  const { backup, graph, cluster } = from;
  const store = pictureStoreFor(of, databaseUrlFor(of));
  // For stored data of 0.9.0: the original has not named itself in its store, so its copy would take that.
  const ownerByFiles = async () =>
    namedStore(of) && (await hasFilesOf(graph, store)) ? setOwner(store, cluster) : null;
  const owner = await ownerOf(store)
    .then((named) => named ?? ownerByFiles())
    .catch(() => null);
  if (of.pictures === false) return;
  if (owner === null || mayTakeStore(of)(owner) || (owner === cluster && !of.recover))
    reportUncopiedFiles(await fillStore(store, { backup, graph }));
  else if (!of.recover) reportOwner(owner);
}

/** In a data folder: the database that `restore --database` has filled for it, without the password. */
const restoredFile = 'restored-database';

function noteRestored({ data, database }: Pick<DatabaseCommand, 'data' | 'database'>): void {
  const file = join(data, restoredFile);
  if (database === undefined) return rmSync(file, { force: true });
  mkdirSync(data, { recursive: true, mode: 0o700 });
  writeFileSync(file, `${withoutPassword(database)}\n`);
}

function restoredFor(data: string): string | null {
  const file = join(data, restoredFile);
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : null;
}

/** Whoever makes a copy of a cluster often has DATABASE_URL set to the original, which must not be given to the copy. */
function refuseOtherThanRestored({ data, database }: DatabaseCommand, databaseUrl: string): void {
  const [restored, meant] = [restoredFor(data), withoutPassword(databaseUrl)];
  if (database !== undefined || restored === null || restored === meant) return;
  throw new UsageError(
    `The backup for ${data} was restored into ${restored}, but this would take ${meant}: name the database with --database. Nothing was changed.`,
  );
}

function describeReplaced({ backup, replaced }: RestorePlan, databaseUrl: string): string {
  const database = `The database ${withoutPassword(databaseUrl)}`;
  if (replaced === null || replaced === 'damaged') return `${database} is damaged.`;
  return `${database} holds the graph of cluster ${replaced.cluster} up to commit ${replaced.index}, the backup that of ${backup.cluster} up to ${backup.index}.`;
}

interface RecoverCommand extends ReplacingCommand {
  /** Default: the nodes whose folders are there, otherwise n1, n2 and n3. */
  readonly members?: readonly string[];
  readonly json: boolean;
}

export async function recoverCommand(command: RecoverCommand): Promise<string> {
  const { data, json, urls } = command;
  if (!command.yes && !process.stdin.isTTY)
    throw new UsageError('Recovering loses everything that is not in the database. To confirm this, add --yes.');
  const databaseUrl = databaseUrlFor(command);
  refuseOtherThanRestored(command, databaseUrl);
  const present = nodeFoldersIn(data).flatMap((folder) => (folder === data ? [] : basename(folder)));
  const [store, mayTake] = [pictureStoreFor(command, databaseUrl), mayTakeStore(command)];
  const isCopy = present.length === 0 && restoredFor(data) === withoutPassword(databaseUrl);
  const plan = await recover({
    databaseUrl,
    ignoresSessions: command.ignoreSessions === true,
    dataFolder: data,
    members: command.members ?? (present.length > 0 ? present : ['n1', 'n2', 'n3']),
    confirm: async (found) => {
      // The original of a copy has the same identity, and may go on running with its own database.
      if (!isCopy) await refuseRunning(urls, found.oldCluster);
      process.stderr.write(describeLoss(found, databaseUrl));
      if (command.yes) return true;
      return confirmByTyping('recover');
    },
  });
  if (plan === null) return 'Nothing was changed.';
  // The store reports its failure. The nodes then say what to do.
  const owner = await ownerOf(store).catch(() => null);
  if (owner !== null && mayTake(owner)) await setOwner(store, plan.newCluster).catch(() => undefined);
  else if (owner !== null) reportOwner(owner);
  rmSync(join(data, restoredFile), { force: true });
  for (const id of plan.folders.keys()) forgetRemoved(data, id);
  return json ? JSON.stringify({ ...plan, folders: Object.fromEntries(plan.folders) }) : describeNext(plan);
}

/** `restore --recover`: makes a new cluster of a backup. It asks only if the database holds a graph. */
export async function restoreClusterCommand(command: RestoreCommand & RecoverCommand): Promise<string> {
  refuseLogs(command.data);
  if ((await restoreCommand({ ...command, recover: true })) === null) return 'Nothing was changed.';
  return recoverCommand({ ...command, yes: true });
}

function describeLoss({ oldCluster, materializedIndex, folders }: RecoverPlan, databaseUrl: string): string {
  return `The database ${withoutPassword(databaseUrl)} of cluster ${oldCluster} holds every commit up to ${materializedIndex}. This makes a new cluster of ${[...folders.keys()].join(', ')} from it, and gives up:
  - every mutation that was acknowledged after commit ${materializedIndex}; how many there were, nobody can say
  - the idempotency keys of those mutations: a retry takes effect
  - the old cluster: its nodes and their logs are refused by the new one, for ever
Make sure that no node of the old cluster runs, and that none of their logs is left on any machine.
`;
}

function describeNext({ newCluster, startIndex, folders }: RecoverPlan): string {
  const lines = [...folders].map(([id, folder]) => `  ${id}  ${folder}`);
  return [
    `The database belongs to the new cluster ${newCluster}, whose log begins after ${startIndex}. Its nodes have their folders:`,
    ...lines,
    'Start them; one of another machine needs its folder there first.',
    'They do the jobs of your functions that the database holds. Start a copy of a cluster with --no-jobs.',
  ].join('\n');
}

const healthMsMax = 3_000;

/** The given database, else that of the cluster of `up` in the data folder, else DATABASE_URL, else the usual file in that folder. */
export function databaseUrlFor({ data, database }: Pick<DatabaseCommand, 'data' | 'database'>): string {
  const flags = { database: database ?? databaseOf(data) ?? '' };
  return readSettings({ flags, env: process.env }, readDatabaseUrl) ?? defaultDatabase(data);
}

/** Throws if a node of the cluster still answers. It may run although its log was removed from the disk. */
async function refuseRunning(urls: readonly string[], cluster: string): Promise<void> {
  const [url] = await nodesAt(urls, cluster);
  if (url === undefined) return;
  throw new RecoverError('CLUSTER_RUNS', `${url} is a running node of cluster ${cluster}: stop all of its nodes first`);
}

/** Those of the URLs at which a node of the cluster answers. `cluster` null: of any cluster. */
export async function nodesAt(urls: readonly string[], cluster: string | null): Promise<readonly string[]> {
  const clusters = await Promise.all(urls.map(async (url) => (await healthAt(url, healthMsMax))?.['cluster']));
  return urls.filter((_, nth) => (cluster === null ? clusters[nth] !== undefined : clusters[nth] === cluster));
}

export interface Console {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
}

/** Asks the user to confirm something with a word. Any other answer means no, and so do Ctrl-C and Ctrl-D. */
export async function confirmByTyping(
  word: string,
  { input, output }: Console = { input: process.stdin, output: process.stderr },
): Promise<boolean> {
  using answers = createInterface({ input, output, prompt: `Type «${word}» to continue: ` });
  answers.prompt();
  for await (const answer of answers) return answer.trim() === word;
  // The cursor is still on the line of the question.
  output.write('\n');
  return false;
}
