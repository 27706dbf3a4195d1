import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { GraphError } from '#server/graph/errors.ts';

/** A file that has not changed for this long is that of a process that was killed. */
const abandonedMs = 3_600_000;

export interface ScratchFolder {
  /** Like `withScratchFile`. A failure of the disk, such as a lack of space, rejects with PICTURES_UNAVAILABLE. */
  withFile<Result>(act: (path: string) => Promise<Result>): Promise<Result>;
}

/** Only `onFailure` gets the cause of a failure, since that names paths. */
export function openScratchFolder(folder: string, onFailure: (cause: unknown) => void): ScratchFolder {
  const onError = (cause: unknown): never => {
    if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
    onFailure(cause);
    throw new GraphError('PICTURES_UNAVAILABLE', 'this node cannot write a large picture to its disk now');
  };
  return { withFile: (act) => withScratchFile(folder, act).catch(onError) };
}

/** Gives `act` the path for a temporary file, and removes that afterwards. Several processes may share the folder. */
export async function withScratchFile<Result>(folder: string, act: (path: string) => Promise<Result>): Promise<Result> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const name of await readdir(folder))
    if (Number.parseInt(name, 10) < Date.now() - abandonedMs) await removeIfAbandoned(join(folder, name));
  const path = join(folder, `${Date.now()}-${randomUUID()}`);
  try {
    return await act(path);
  } finally {
    await rm(path, { force: true });
  }
}

/** A slow upload may still be writing an old file. */
async function removeIfAbandoned(path: string): Promise<void> {
  const found = await stat(path).catch(() => null);
  if (found !== null && found.mtimeMs < Date.now() - abandonedMs) await rm(path, { force: true });
}
