import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programFolder } from '#server/config/program-folder.ts';
import { lockFile } from './file-lock.ts';

export interface Part {
  readonly name: string;
  /** The folder that holds what was built. All paths start at the folder of the program. */
  readonly output: string;
  /** The folders that the build reads. It also depends on the lockfile. */
  readonly sources: readonly string[];
  readonly build: (output: string) => Promise<void>;
}

const waitMsMax = 120_000;

/** Builds the part if its sources changed since the last time. Of several processes, one builds and the others wait for it. */
export async function buildIfStale(part: Part): Promise<void> {
  const hashFile = join(programFolder, part.output, '.built-from');
  const hash = hashOf(part);
  const isFresh = (): boolean => existsSync(hashFile) && readFileSync(hashFile, 'utf8') === hash;
  if (isFresh()) return;
  using _ = lockFile(join(programFolder, '.cache', `build-${part.name}.lock`), waitMsMax);
  if (isFresh()) return;
  process.stderr.write(`Building the ${part.name}, since its sources changed.\n`);
  await part.build(part.output);
  writeFileSync(hashFile, hash);
}

function hashOf({ sources, output }: Part): string {
  const hash = createHash('sha256').update(readFileSync(join(programFolder, 'package-lock.json')));
  const files = sources
    .flatMap((folder) => readdirSync(join(programFolder, folder), { recursive: true, withFileTypes: true }))
    .filter((file) => file.isFile() && !/\.test\.tsx?$/.test(file.name))
    .map((file) => join(file.parentPath, file.name).slice(programFolder.length + 1))
    .filter((file) => !file.startsWith(join(output, '/')))
    .sort();
  for (const file of files)
    hash
      .update(`${file}\0`)
      .update(readFileSync(join(programFolder, file)))
      .update('\0');
  return hash.digest('hex');
}
