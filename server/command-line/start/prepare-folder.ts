import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { existsSync } from 'node:fs';
import { hash, randomBytes, randomUUID } from 'node:crypto';
import type { SwitchName } from '#server/config/module-settings.ts';
import { lockFolder, lockNodeFolders, hasUnfinishedRemoval, inFolder } from '#server/node/folder-lock.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { type Config } from '#server/config/config.ts';
import { readConfig } from '#server/config/read-config.ts';
import { isUnused, removeData } from '#server/node/remove-data.ts';
import { planAdded, withoutRemoved } from './added-nodes.ts';
import { outlineCluster, planCluster, refuseTakenPorts, type UpOptions } from './cluster-plan.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { nodeFlags, type NodeProcessOptions } from './node-process.ts';

const build = join(programFolder, 'server', 'build', 'build.ts');

/** In a clone, builds the console if its sources changed. Packages and containers hold the built client and nothing to build it with. */
export function updateClient(): void {
  if (!existsSync(build)) return;
  // In a separate process, because the bundler would stay in the memory of this one.
  const { status } = spawnSync(process.execPath, [build, 'client'], {
    stdio: ['ignore', 2, 2],
  });
  if (status !== 0) throw new UsageError('The console could not be built. Nothing was started.');
}

/** The schema and the switches are as the command line has them; empty: not given. */
export interface PrepareOptions extends Omit<UpOptions, 'ownSchema'>, Readonly<Record<'schema' | SwitchName, string>> {
  /** Remove the data of an earlier run. */
  readonly fresh: boolean;
}

/** Locks the data folder, and removes old data if wanted. Whatever can refuse a start is checked before anything is changed. */
export async function prepareFolder(options: PrepareOptions, say: (line: string) => void) {
  const dataFolder = resolve(options.dataFolder);
  const { fresh } = options;
  const outline = outlineCluster(options, { secret: randomUUID(), env: {} });
  const config = await checkNodes(outline, options);
  const { databaseUrl, tokenRoles, jsonWebTokens, pages, pictures, schema: ownSchema } = config;
  // For clients that `up` runs itself, and never written anywhere. Null: the nodes need no tokens.
  const isOpen = tokenRoles === null && jsonWebTokens === null && !ownSchema.accounts;
  const token = isOpen ? null : randomBytes(32).toString('base64url');
  if (fresh) inFolder(dataFolder, () => refuseOtherFolder(dataFolder));
  // Held for as long as the cluster runs.
  const lock = await lockFolder(dataFolder, 'up');
  const nodeLocks = await lockNodeFolders(dataFolder, 'up');
  const isInterrupted = hasUnfinishedRemoval(dataFolder);
  const isRemoved = fresh || isInterrupted;
  await refuseTakenPorts(isRemoved ? outline : [...withoutRemoved(outline), ...planAdded(outline)]);
  if (fresh) await refuseOwnedDatabase({ databaseUrl, dataFolder });
  updateClient();
  if (fresh && pictures) await (await import('../picture-store.ts')).releaseStore(pictures.store, dataFolder);
  if (isInterrupted && !fresh)
    say('An earlier start with --fresh was interrupted. The rest of its data is removed now.');
  const plan = inFolder(dataFolder, () => {
    const nodeFolders = nodeLocks.map(({ folder }) => folder);
    if (isRemoved) removeData(dataFolder, nodeFolders);
    return planCluster(
      { ...options, ownSchema },
      token === null ? {} : { INSTAFACE_UP_TOKEN_SHA256: hash('sha256', token) },
    );
  });
  // Each node locks its own folder.
  for (const nodeLock of nodeLocks) nodeLock.release();
  return { plan, lock, token, ownSchema, pages };
}

/** Checks the configuration of the first node. The others differ only in names and ports. */
async function checkNodes([first]: readonly NodeProcessOptions[], options: PrepareOptions): Promise<Config> {
  if (first === undefined) throw new UsageError('A cluster has at least one node.');
  const given = {
    database: options.databaseUrl ?? '',
    redis: options.redisUrl ?? '',
    schema: options.schema,
    accounts: options.accounts,
    social: options.social,
  };
  const env = { ...process.env, DATABASE_URL: first.databaseUrl, INSTAFACE_CLUSTER_SECRET: first.secret };
  const config = readConfig({ flags: { ...nodeFlags(first), ...given }, env });
  const needsSubject =
    config.schema.accounts && !config.schema.social && config.tokenRoles === null && config.jsonWebTokens === null;
  if (options.fresh || needsSubject) {
    // The nodes check the schema too, but after the removal. The check takes a good part of a second, so other starts leave it to the
    // nodes.
    const { readNodeSchema } = await import('#server/node/node-schema.ts');
    const { declarations } = readNodeSchema(config.schema);
    // Without people or other tokens, the nodes would refuse every client and command.
    if (needsSubject && (declarations.rules?.subject ?? null) === null)
      throw new UsageError(
        'An app with @accounts and @noSocial needs a type for people: mark the property that names them with @subject. Nothing was started.',
      );
  }
  return config;
}

/** Only the folder of a cluster is removed. This refuses any other folder, such as a mistyped one. */
function refuseOtherFolder(folder: string): void {
  if (isUnused(folder) || hasUnfinishedRemoval(folder) || existsSync(join(folder, 'secret'))) return;
  throw new UsageError(
    `${folder} holds no cluster (there is no file "secret" in it), so --fresh does not delete it. Nothing was started.`,
  );
}

/**
 * Refuses `--fresh` while an external database holds the graph of a cluster. That database is not removed. It would reject the new cluster,
 * and the removal would lose what had not been written to it yet.
 */
async function refuseOwnedDatabase(config: Pick<Config, 'databaseUrl' | 'dataFolder'>): Promise<void> {
  const { databaseOwner } = await import('#server/node/backup.ts');
  const owner = await databaseOwner(config);
  if (owner === null) return;
  throw new UsageError(
    `The database of --database holds the graph of cluster ${owner}, and --fresh removes the data folder alone: start without --fresh, ` +
      'or name an empty database. Nothing was removed.',
  );
}
