import { spawnSync } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';

const root = resolve(import.meta.dirname, '../../..');
/** The compiled program, and the sources for tests that run in the copy. */
const parts = ['package.json', 'tsconfig.base.json', 'schema', 'server', 'consensus', 'bot', 'dist'];

export interface ProgramCopy {
  readonly folder: string;
  readonly program: string;
}

/** A copy of this program with additional files in `schema/`, like that of a user who declares more types. */
export function copyProgram(schemaFiles: Readonly<Record<string, string>>): ProgramCopy {
  const folder = testFolder();
  for (const part of parts) cpSync(join(root, part), join(folder, part), { recursive: true });
  for (const [name, text] of Object.entries(schemaFiles)) writeFileSync(join(folder, 'schema', name), text);
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  return { folder, program: join(folder, 'dist/instaface.js') };
}

/** The program of another version, from an archive of its sources. It uses today's packages. */
export function unpackProgram(archive: string): ProgramCopy {
  const folder = testFolder();
  const { status, stderr } = spawnSync('tar', ['-xzf', archive, '-C', folder], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${archive} cannot be unpacked: ${stderr}`);
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  return { folder, program: join(folder, 'server/command-line/instaface.ts') };
}
