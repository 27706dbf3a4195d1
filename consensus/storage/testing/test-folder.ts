// The temporary folders of all tests and benchmarks. This file is in the lowest layer that uses files, so the tests of
// every layer can import it.
import { chmodSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runAfterThisProcess } from './after-this-process.ts';

/** Names the folder of the run. Workers and child processes inherit it. */
export const runFolderVariable = 'TEST_RUN_FOLDER';

/**
 * Makes an empty folder, and returns its real path. It is removed at the end of the run, when no store or process uses
 * it any more. The run is the first process that calls this: Vitest in its global set-up, or a benchmark.
 */
export function testFolder(): string {
  const runFolder = (process.env[runFolderVariable] ||= newRunFolder());
  // Names are short, because the path of a Unix socket may have only about 100 bytes.
  return mkdtempSync(join(runFolder, 't'));
}

function newRunFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'instaface-')));
  // Some tests run a program as another user.
  chmodSync(folder, 0o755);
  process.once('exit', () => {
    try {
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      process.stderr.write(`${folder} cannot be removed yet: ${String(error)}\n`);
    }
  });
  // A killed run has no `exit` event, and its nodes write for a moment longer.
  if (process.platform !== 'win32')
    runAfterThisProcess('if [ -d "$1" ]; then rm -rf "$1"; sleep 15; rm -rf "$1"; fi', folder);
  return folder;
}
