import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve, relative } from 'node:path';
import type { Config } from '#server/config/config.ts';
import { holdFile } from '#server/config/hold-file.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { assert } from '#server/graph/errors.ts';
import { backUpStore, markAt, markOfBackup, restoreStore } from '#server/store/backup-store.ts';
import { commandOptions, sqliteFileOf } from '#server/store/open-store.ts';
import { checkNoSessions } from '#server/store/recovered-store.ts';
import { StoreError, type GraphMark } from '#server/graph/store-port.ts';
import { withReplayed, type Replay } from './archive/replay.ts';
import { recover, refused, whileStopped, type RecoverOptions, type RecoverPlan } from './recover.ts';
import { isUnused } from './remove-data.ts';

/** What the database holds now; null: nothing. Rejects with RecoverError, as all functions here do. */
export function graphAt(databaseUrl: string): Promise<GraphMark | null> {
  return refused(markAt(databaseUrl, commandOptions));
}

/** The cluster whose graph a database outside the data folder holds. Null: there is none, or the database is in that folder. */
export async function databaseOwner(of: Pick<Config, 'databaseUrl' | 'dataFolder'>): Promise<string | null> {
  const file = sqliteFileOf(of.databaseUrl);
  if (file !== null && !relative(of.dataFolder, resolve(file)).startsWith('..')) return null;
  return (await graphAt(of.databaseUrl))?.cluster ?? null;
}

/** Writes a backup of the database into an empty file, also while nodes write to the database. */
export function backUp(databaseUrl: string, file: string): Promise<GraphMark> {
  return refused(backUpStore(databaseUrl, file, commandOptions));
}

type RestoreFiles = (graphFile: string, backup: GraphMark) => Promise<void>;

export interface RestorePlan {
  readonly backup: GraphMark;
  /** What the database holds now, which is lost. Null: nothing. */
  readonly replaced: GraphMark | 'damaged' | null;
}

/** Replaces the graph in a database whose cluster is stopped. Returns null, and changes nothing, if it was not confirmed. */
export function restore(of: {
  readonly file: string;
  readonly databaseUrl: string;
  readonly dataFolder: string;
  /** Whether to go on although others have sessions in the database. */
  readonly ignoresSessions?: boolean;
  readonly confirm: (plan: RestorePlan) => Promise<boolean>;
  /** Called with the file before the graph is replaced, so that it never refers to pictures that are still on their way. */
  readonly restoreFiles?: RestoreFiles;
}): Promise<RestorePlan | null> {
  return whileStopped(resolve(of.dataFolder), 'restore', async () => {
    const backup = await refused(markOfBackup(of.file));
    const replaced = await refused(
      markAt(of.databaseUrl, commandOptions).catch((error: unknown) => {
        if (error instanceof StoreError && error.kind === 'corrupt') return 'damaged' as const;
        throw error;
      }),
    );
    if (replaced !== null && of.ignoresSessions !== true)
      await refused(checkNoSessions(of.databaseUrl, commandOptions));
    const plan = { backup, replaced };
    if (!(await of.confirm(plan))) return null;
    await of.restoreFiles?.(of.file, backup);
    await refused(restoreStore(of.file, of.databaseUrl, commandOptions));
    return plan;
  });
}

/** Makes a new cluster with the graph at a point in the log. It replaces nothing, and so asks for no confirmation. */
export async function restoreUntil(
  options: Replay & Omit<RecoverOptions, 'confirm'> & { readonly restoreFiles?: RestoreFiles },
): Promise<RecoverPlan> {
  const { databaseUrl, dataFolder, members } = options;
  const confirm = async (): Promise<true> => {
    if (!isUnused(dataFolder))
      throw new UsageError(
        `--until makes a new cluster, and ${dataFolder} is not empty: name another folder with --data.`,
      );
    if ((await graphAt(databaseUrl)) !== null)
      throw new UsageError(
        '--until makes a new cluster, and the database holds a graph: name an empty one with --database.',
      );
    return true;
  };
  // Before the replay, which may take long, and again after it.
  await confirm();
  await withReplayed(options, (file) => restore({ ...options, file, confirm }));
  for (const member of members) {
    mkdirSync(join(dataFolder, member), { recursive: true, mode: 0o700 });
    writeFileSync(join(dataFolder, member, holdFile), 'While this file is here, the node starts without jobs.\n', {
      flush: true,
    });
  }
  const plan = await recover({ ...options, confirm: async () => true });
  assert(plan !== null, 'the recovery was confirmed');
  return plan;
}
