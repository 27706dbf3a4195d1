/**
 * Copies the hashed code of the app's pages into the data folder. A page that was opened before a deployment can then
 * still load its scripts. The time of a copy says when its file was last seen in a build.
 */
import { hash } from 'node:crypto';
import { copyFile, mkdir, readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { dirname, extname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { spareBytesIn } from '#server/observability/disk-space.ts';
import type { Log } from '#server/observability/logger.ts';
import { findHashedCode, isHashed } from './hashed-files.ts';
import { findFile, nullIfAbsent, type StaticFile } from './static-files.ts';

const folderName = 'pages';
const lookMs = 2_000;
const hourMs = 3_600_000;
const keptMs = 7 * 24 * hourMs;
const keptBytesMax = 256 * 2 ** 20;

interface Folders {
  readonly pages: string;
  readonly dataFolder: string;
}

export function keptCopyOf(dataFolder: string, path: string): Pick<StaticFile, 'folder' | 'path'> {
  // For stored data of 0.7.0: it has copied all files with doubtful names, and these copies must not be found.
  const key = isHashed(path) ? path : `imported ${path}`;
  return { folder: join(dataFolder, folderName), path: `/${hash('sha256', key)}${extname(path)}` };
}

/** Keeps the files of this build and of each later one. Returns a function that stops this. */
export function followBuilds(folders: Folders, log: Pick<Log, 'warn'>): () => Promise<void> {
  const stopping = new AbortController();
  const { signal } = stopping;
  const follow = async (): Promise<void> => {
    let [beforeLast, last] = ['', ''];
    while (!signal.aborted) {
      const index = await stat(join(folders.pages, 'index.html'))
        .catch(() => stat(join(folders.pages, '200.html')))
        .catch(() => null);
      if (index === null && last === '')
        log.warn({ folder: folders.pages }, 'the folder of the pages has no index.html');
      // The hour renews the times of the copies. Each build is read twice, since it may write its page first.
      const version = `${index?.ctimeMs} ${Math.floor(Date.now() / hourMs)}`;
      if (version !== beforeLast)
        await keepAssets(folders).catch((err: unknown) => log.warn({ err }, 'the files of the pages were not copied'));
      [beforeLast, last] = [last, version];
      await pause(lookMs, null, { signal, ref: false }).catch(() => null);
    }
  };
  const following = follow();
  return () => {
    stopping.abort();
    return following;
  };
}

/** Copies the files of the present build, and removes the copies that are too old or do not fit. */
export async function keepAssets({ dataFolder, pages }: Folders, bytesMax = keptBytesMax): Promise<void> {
  const folder = join(dataFolder, folderName);
  await mkdir(folder, { recursive: true });
  let bytesLeft = bytesMax;
  for (const path of await findHashedCode(pages)) {
    const file = await findFile(pages, path);
    if (file === null) continue;
    const copy = join(folder, keptCopyOf(dataFolder, path).path);
    bytesLeft -= (await renewCopy(file, copy, bytesLeft).catch(nullIfAbsent)) ?? 0;
  }
  await removeOldest(folder, bytesMax);
}

/** Returns the size of the copy, or 0 if the file is too large, also for the free space of the disk. */
async function renewCopy(file: string, copy: string, bytesMax: number): Promise<number> {
  const { ctimeMs, size } = await stat(file);
  if (size > bytesMax) return 0;
  const kept = await stat(copy).catch(nullIfAbsent);
  if (size !== kept?.size || ctimeMs >= kept.mtimeMs) {
    if (size > spareBytesIn(dirname(copy))) return 0;
    await copyFile(file, `${copy}.new`);
    await rename(`${copy}.new`, copy);
  }
  await utimes(copy, new Date(), new Date());
  return size;
}

async function removeOldest(folder: string, bytesMax: number): Promise<void> {
  const copies = [];
  for (const name of await readdir(folder)) {
    const { mtimeMs, size } = await stat(join(folder, name));
    copies.push({ name, mtimeMs, size });
  }
  let bytes = 0;
  for (const { name, mtimeMs, size } of copies.sort((a, b) => b.mtimeMs - a.mtimeMs)) {
    bytes += size;
    if (bytes > bytesMax || mtimeMs < Date.now() - keptMs) await rm(join(folder, name));
  }
}
