import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { backupCommand } from '#server/command-line/database-commands.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { exportGraph } from '#server/files/transfer/export-graph.ts';
import { findCommits } from '#server/node/archive/find-commits.ts';
import { waitFor } from './wait.ts';

/** A folder for the current test, with an empty archive and a place for a backup. */
export function archiveSite() {
  const folder = mkdtempSync(join(tmpdir(), 'instaface-archive-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [archive, file] = [join(folder, 'archive'), join(folder, 'backup.db')];
  mkdirSync(archive);
  const env = { INSTAFACE_ARCHIVE: archive };
  return {
    folder,
    archive,
    file,
    env,
    backUp: (url: string | null, database: string) =>
      backupCommand({ file, data: folder, database, urls: [url ?? ''], overwrite: true }),
    run: async (...words: readonly string[]) =>
      (await promisify(execFile)(process.execPath, [ownProgram, ...words], { cwd: folder, env })).stdout,
    untilArchived: (index: number) =>
      waitFor(
        `commit ${index} in the archive`,
        async () => !(await findCommits({ archive, since: { kind: 'commit', index } }).next()).done,
        30_000,
      ),
    /** The lines of an export, without the first, which names the cluster. */
    exported: async (url: string | null) => {
      const path = join(mkdtempSync(join(folder, 'export-')), 'graph.jsonl');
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
