import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { holdFile } from '#server/config/hold-file.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { assert } from '#server/graph/errors.ts';
import { graphAt, restore } from '../backup.ts';
import { recover, type RecoverOptions, type RecoverPlan } from '../recover.ts';
import { isUnused } from '../remove-data.ts';
import { withReplayed, type Replay } from './replay.ts';

/** Makes a new cluster with the graph at a point in the log. It replaces nothing, and so asks for no confirmation. */
export async function restoreUntil(options: Replay & Omit<RecoverOptions, 'confirm'>): Promise<RecoverPlan> {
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
