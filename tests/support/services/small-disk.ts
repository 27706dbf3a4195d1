import { execFileSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { runAfterThisProcess } from '#consensus/storage/testing/after-this-process.ts';

/** Mounting needs root on Linux. */
export const mayMount = process.platform === 'linux' && process.getuid?.() === 0;

/** Mounts a small file system. It is unmounted when this process ends, for whatever reason. */
export function mountSmall(folder: string): void {
  mkdirSync(folder, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=48m', 'none', folder], { stdio: 'pipe' });
  runAfterThisProcess('umount --lazy "$1" 2> /dev/null', folder);
}

/** Fills the disk completely, even if others write at the same time. The file `ballast` holds the space. */
export function fill(folder: string): void {
  const { bavail, bsize } = statfsSync(folder);
  const ballast = openSync(join(folder, 'ballast'), 'a');
  try {
    for (let written = 0; written <= bavail * bsize;) written += writeSync(ballast, Buffer.alloc(bsize));
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOSPC')) throw error;
  } finally {
    closeSync(ballast);
  }
}
