import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { runAfterThisProcess } from '#consensus/storage/testing/after-this-process.ts';
import { waitFor } from './wait.ts';

const installMsMax = 600_000;

/**
 * The environment without the variables that npm sets for scripts, because they would make npm use other folders. npm takes what its cache
 * has without asking the registry again.
 */
export const environmentOutsideNpm: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'))),
  npm_config_audit: 'false',
  npm_config_prefer_offline: 'true',
};

export interface SharedPackage {
  /** The file that `npm pack` has written. */
  readonly file: string;
  /** The folder of an app that has installed this file. Copy it, and do not change it. */
  readonly app: string;
}

/** The package of this clone. The first test file of a run that asks packs and installs it, and the others wait for that. */
export async function sharedPackage(): Promise<SharedPackage> {
  // The parent of each worker is Vitest.
  const folder = join(tmpdir(), `instaface-package-of-${process.ppid}`);
  const shared = { file: join(folder, 'instaface-shared.tgz'), app: join(folder, 'app') };
  const outcome = join(folder, 'outcome');
  if (mkdirSync(folder, { recursive: true }) !== undefined) {
    runAfterThisProcess('while kill -0 "$1"; do sleep 0.2; done; rm -rf "$2"', String(process.ppid), folder);
    try {
      renameSync(packProject(resolve(import.meta.dirname, '../..'), folder), shared.file);
      installPackage(shared.app, shared.file);
      writeFileSync(outcome, 'installed');
    } catch (error) {
      writeFileSync(outcome, String(error));
    }
  }
  const text = await waitFor('the package', () => readFileSync(outcome, 'utf8') || null, installMsMax);
  if (text !== 'installed') throw new Error(text);
  return shared;
}

/** Packs the project in `root` into a file in `folder` and returns its path. */
export function packProject(root: string, folder: string): string {
  const printed = npm(root, 'pack', '--silent', '--pack-destination', folder);
  return join(folder, printed.trim().split('\n').at(-1) ?? '');
}

/** Installs the package from a file or URL in the folder of an app. Creates the folder if it is missing. */
export function installPackage(folder: string, source: string): void {
  mkdirSync(folder, { recursive: true });
  // Without this file, npm would install into the nearest folder above that has packages.
  const own = join(folder, 'package.json');
  if (!existsSync(own)) writeFileSync(own, '{ "private": true, "type": "module" }');
  npm(folder, 'install', '--no-fund', source);
}

export function npm(cwd: string, ...args: readonly string[]): string {
  return execFileSync('npm', args, {
    cwd,
    // As on a machine without a compiler. Otherwise an install from git spends minutes on optional addons of testcontainers.
    env: { ...environmentOutsideNpm, CC: 'false', CXX: 'false' },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}
