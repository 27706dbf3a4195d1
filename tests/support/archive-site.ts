import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { backupCommand } from '#server/command-line/database-commands.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { findCommits } from '#server/node/archive/find-commits.ts';
import { steadyEnv } from './cluster/steady-timings.ts';
import { runCommand } from './command-process.ts';
import { waitFor } from './wait.ts';

/** A folder for the current test, with an empty archive and a place for a backup. */
export function archiveSite() {
  const folder = testFolder();
  const [archive, file] = [join(folder, 'archive'), join(folder, 'backup.db')];
  mkdirSync(archive);
  const env = { ...steadyEnv, INSTAFACE_ARCHIVE: archive };
  return {
    folder,
    archive,
    file,
    env,
    backUp: (url: string | null, database: string) =>
      backupCommand({ file, data: folder, database, urls: [url ?? ''], overwrite: true }),
    run: (...words: readonly string[]) => runCommand(words, { cwd: folder, env }),
    untilArchived: (index: number) =>
      waitFor(
        `commit ${index} in the archive`,
        async () => !(await findCommits({ archive, since: { kind: 'commit', index } }).next()).done,
        30_000,
      ),
    /** The lines of an export, without the first, which names the cluster. */
    exported: async (url: string | null) => {
      const path = join(testFolder(), 'graph.jsonl');
      await exportGraph({ file: path, urls: [url ?? ''], onProgress: () => undefined });
      return readFileSync(path, 'utf8').split('\n').slice(1);
    },
  };
}

/** Sends a mutation, and returns its commit. */
export async function commitOf(
  graph: { mutate<Data>(document: string): Promise<Data> },
  field: string,
): Promise<number> {
  const { done } = await graph.mutate<{ done: { commit: { index: string } } }>(
    `mutation { done: ${field} { commit { index } } }`,
  );
  return Number(done.commit.index);
}
