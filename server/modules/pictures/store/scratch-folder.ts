import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** No work takes this long, so an older file is that of a process that was killed. */
const abandonedMs = 3_600_000;

/** Gives `act` the path for a temporary file, and removes that afterwards. Several processes may share the folder. */
export async function withScratchFile<Result>(folder: string, act: (path: string) => Promise<Result>): Promise<Result> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const name of await readdir(folder))
    if (Number.parseInt(name, 10) < Date.now() - abandonedMs) await rm(join(folder, name), { force: true });
  const path = join(folder, `${Date.now()}-${randomUUID()}`);
  try {
    return await act(path);
  } finally {
    await rm(path, { force: true });
  }
}
