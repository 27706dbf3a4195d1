import { pipeline } from 'node:stream/promises';
import { connectCommand } from '#server/client/command-token.ts';
import { readArchiveFolder } from '#server/config/archive-settings.ts';
import { holdFile } from '#server/config/hold-file.ts';
import { defaultPictureStore } from '#server/config/picture-settings.ts';
import { readSettings } from '#server/config/config-source.ts';
import { defaultDatabase, readDatabaseUrl, withoutPassword } from '#server/config/service-url.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import { asFile } from '#server/import-export/transfer/import-source.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { fillStore, fromBackup, sendBackedUpFiles } from '#server/modules/files/backed-up-files.ts';
import type { LeftOutFile } from '#server/modules/files/rescued-files.ts';
import { sendRows } from '#server/modules/undelete/send-rows.ts';
import { findCommits, type CommitFilter } from '#server/node/archive/find-commits.ts';
import { withReplayed, type LogPoint } from '#server/node/archive/replay.ts';
import { restoreUntil } from '#server/node/backup.ts';
import { nodeFoldersIn, refused } from '#server/node/recover.ts';
import { openBackupRows } from '#server/store/backup-rows.ts';
import { markOfBackup } from '#server/store/backup-store.ts';
import type { ClusterFlags } from './cluster-access.ts';
import { databaseUrlFor } from './database-commands.ts';
import { usualFolder } from './option-values.ts';
import { pictureStoreAt, pictureStoreFor, reportUncopiedFiles } from './picture-store.ts';

interface BackupFlags extends ClusterFlags {
  readonly file: string;
  readonly archive?: string;
  readonly pictureStore?: string;
}

interface RestoreFlags extends BackupFlags {
  readonly until: LogPoint;
  readonly database?: string;
  readonly members?: readonly string[];
  readonly ignoreSessions: boolean;
  readonly pictures?: boolean;
}

export async function restoreUntilCommand(flags: RestoreFlags): Promise<string> {
  const { data: dataFolder, database, members = ['n1', 'n2', 'n3'], until, ignoreSessions: ignoresSessions } = flags;
  // DATABASE_URL does not count: it usually names the database of the original.
  const given = database ? readSettings({ flags: { database }, env: process.env }, readDatabaseUrl) : null;
  const databaseUrl = given ?? defaultDatabase(dataFolder);
  const options = { archive: archiveOf(flags), until, dataFolder, databaseUrl, members, ignoresSessions };
  const plan = await withFile(flags.file, (file) => {
    // A named store is that of the original, as is the one beside the nodes of the archive. The copy gets its own.
    const restoreFiles = async (graph: string): Promise<void> => {
      if (flags.pictures === false) return;
      const ofOriginal = { ...flags, data: options.archive, database: undefined };
      const original = pictureStoreFor(ofOriginal, databaseUrlFor(ofOriginal));
      const own = pictureStoreAt(defaultPictureStore(databaseUrl, dataFolder));
      reportUncopiedFiles(await fillStore(own, { backup: file, graph, original }));
    };
    return restoreUntil({ ...options, file, restoreFiles });
  });
  if (flags.json) return JSON.stringify({ ...plan, folders: Object.fromEntries(plan.folders) });
  return `${dataFolder} holds a new cluster of ${members.join(', ')}, with the graph up to commit ${plan.materializedIndex}.
Start it with the database ${withoutPassword(databaseUrl)}. It does no jobs until you remove the file ${holdFile} from the folder of each node.`;
}

export async function commitsCommand(
  flags: Partial<CommitFilter> & { readonly json?: true; readonly deletedIds?: true },
): Promise<void> {
  const unfinished = new Set<number>();
  async function* lines(archive: string): AsyncGenerator<string> {
    for await (const found of findCommits({ ...flags, archive })) {
      if (found instanceof Error) {
        complain(`${found.code}: ${found.message}`);
        continue;
      }
      const { beginsDeletion, endsDeletionsOf = [] } = found;
      if (beginsDeletion) unfinished.add(found.commit);
      for (const commit of endsDeletionsOf) unfinished.delete(commit);
      if (flags.json) yield `${JSON.stringify(found)}\n`;
      else if (flags.deletedIds) yield* found.deleted.map(({ id, type }) => `${id} ${type}\n`);
      else {
        const changes = Object.entries(found.changes).map(([what, count]) => `${what} (${count})`);
        const ends = endsDeletionsOf.map((commit) => `ended the deletion that began in ${commit}`);
        yield `${found.commit}  ${found.time}  ${[...changes, ...ends].join(', ')}\n`;
      }
    }
  }
  await pipeline(lines(archiveOf(flags)), process.stdout, { end: false });
  for (const commit of unfinished)
    process.stderr.write(`The deletion that began in ${commit} has not ended in these commits.\n`);
}

export async function undeleteCommand(
  flags: BackupFlags & { readonly ids: string; readonly until?: LogPoint },
): Promise<void> {
  const { file, until } = flags;
  const ids = [...new Set((await withFile(flags.ids, async (path) => readTextFile(path))).match(/(?<=^[ \t]*)\S+/gm))];
  if (ids.length === 0) throw new UsageError('The file of --ids has no ids.');
  for (const id of ids) decodeGlobalId(id, '--ids');
  const client = connectCommand(flags.urls);
  const { cluster } = await refused(markOfBackup(file));
  const live = (await client.query<{ cluster: { id: string } }>('{ cluster { id } }')).cluster.id;
  if (live !== cluster)
    throw new UsageError(
      `The backup is of cluster ${cluster}, but the nodes are of ${live}, where its ids may mean other entities.`,
    );
  let leftOut = 0;
  const onLeftOut = (line: string): void => {
    leftOut += 1;
    complain(`Left out: ${line}`);
  };
  const onFileLeftOut = ({ address, refusal }: LeftOutFile): void =>
    onLeftOut(`the file of ${address}: ${refusal ?? 'neither the backup nor the store has it'}`);
  const source = fromBackup(file, pictureStoreFor(flags, databaseUrlFor(flags)));
  const send = (path: string): Promise<number> => {
    const backup = openBackupRows(path);
    return sendRows(ids, {
      client,
      backup,
      onLeftOut,
      sendFiles: (of) => sendBackedUpFiles({ client, backup, source, onLeftOut: onFileLeftOut }, of),
    }).finally(backup.close);
  };
  const entities = await (until === undefined
    ? send(file)
    : withReplayed({ file, until, archive: archiveOf(flags) }, send));
  const text = `${entities} of ${ids.length} entities are in the graph.`;
  process.stdout.write(`${flags.json ? JSON.stringify({ entities, leftOut }) : text}\n`);
}

/** The named archive, else the data folder whose nodes have theirs. */
function archiveOf({ archive, data }: { readonly archive?: string; readonly data?: string }): string {
  const folder = readSettings({ flags: { archive }, env: process.env }, (source) => {
    const usual = [data, source.text('data')?.text, usualFolder];
    return readArchiveFolder(source) ?? usual.find((each) => each !== undefined && nodeFoldersIn(each).length > 0);
  });
  if (folder !== undefined) return folder;
  throw new UsageError('Name the data folder of the nodes, or the folder of their archive, with --archive.');
}

async function withFile<Result>(name: string, act: (path: string) => Promise<Result>): Promise<Result> {
  const { path, remove } = await asFile(name);
  return act(path).finally(remove);
}

/** The command goes on, and fails at its end. */
function complain(line: string): void {
  process.stderr.write(`${line}\n`);
  process.exitCode = 1;
}
