import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { npm } from '../installed-package.ts';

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

/** The program of another version, from an archive of its sources. It uses today's packages, or up to 0.8.0 those of `fixtures/packages`. */
export function unpackProgram(archive: string): ProgramCopy {
  const folder = testFolder();
  const { status, stderr } = spawnSync('tar', ['-xzf', archive, '-C', folder], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${archive} cannot be unpacked: ${stderr}`);
  const usesGraphql16 = readFileSync(join(folder, 'package.json'), 'utf8').includes('"graphql": "16.');
  const former = usesGraphql16 ? formerPackages() : join(root, 'node_modules');
  const formerNames = new Set(readdirSync(former).filter((name) => name.startsWith('graphql')));
  mkdirSync(join(folder, 'node_modules'));
  for (const name of readdirSync(join(root, 'node_modules')))
    symlinkSync(
      join(formerNames.has(name) ? former : join(root, 'node_modules'), name),
      join(folder, 'node_modules', name),
    );
  return { folder, program: join(folder, 'server/command-line/instaface.ts') };
}

/** Installs them once for this clone, and returns their `node_modules`. */
function formerPackages(): string {
  const source = join(root, 'tests/fixtures/packages');
  const folder = join(
    root,
    '.cache',
    `packages-${hash('sha256', readFileSync(join(source, 'package-lock.json'))).slice(0, 16)}`,
  );
  if (!existsSync(folder)) {
    const own = `${folder}-${process.pid}`;
    cpSync(source, own, { recursive: true });
    npm(own, 'ci', '--no-fund');
    try {
      renameSync(own, folder);
    } catch (error) {
      // Another test may have installed them meanwhile.
      if (!existsSync(folder)) throw error;
      rmSync(own, { recursive: true });
    }
  }
  return join(folder, 'node_modules');
}
