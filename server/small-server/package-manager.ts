import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** If an app has several lock files, the first of these counts. */
export const packageManagers = [
  { name: 'pnpm', lockFile: 'pnpm-lock.yaml' },
  { name: 'npm', lockFile: 'package-lock.json' },
  { name: 'yarn', lockFile: 'yarn.lock' },
] as const;

/** The package manager of an app is the one whose lock file it has. */
export function packageManagerOf(folder: string): 'npm' | 'pnpm' | 'yarn' {
  return packageManagers.find(({ lockFile }) => existsSync(join(folder, lockFile)))?.name ?? 'npm';
}
