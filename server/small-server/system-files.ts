/** The files outside its folder that belong to a version: its units, and the configuration of Caddy. */
import { existsSync, linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { caddyfile, unitFolder } from './places.ts';
import { proxyUnit } from './systemd.ts';
import { unitsOf } from './units.ts';

/** The content of each path. Null: the file must not exist. */
export type SystemFiles = ReadonlyMap<string, Buffer | null>;

const proxyDropIns = `${unitFolder}/${proxyUnit}.service.d`;
/** The shares of the server's memory at which Caddy collects garbage eagerly, and at which the kernel ends it. */
const proxyMemory = { softShare: 0.2, hardShare: 0.3 };

export function systemFilesOf(release: string, { hasProxy }: { readonly hasProxy: boolean }): SystemFiles {
  const files = new Map([...unitsOf(release)].map(([name, text]) => [join(unitFolder, name), Buffer.from(text)]));
  const own = join(release, 'small-server/Caddyfile');
  if (!hasProxy || !existsSync(own)) return files;
  // Rounded, since a reboot may change the total a little, and a changed file restarts Caddy.
  const softMiB = 16 * Math.round((totalmem() * proxyMemory.softShare) / 2 ** 24);
  const memory = `Environment=GOMEMLIMIT=${softMiB}MiB\nMemoryMax=${100 * proxyMemory.hardShare}%\n`;
  return new Map([
    ...files,
    [caddyfile, readFileSync(own)],
    // Debian's service does not restart by itself.
    [`${proxyDropIns}/restart.conf`, Buffer.from('[Service]\nRestart=always\nRestartSec=2\n')],
    // Caddy has no limit of connections. Without this one, the kernel would end the node, which is larger.
    [`${proxyDropIns}/instaface-memory.conf`, Buffer.from(`[Service]\n${memory}`)],
  ]);
}

export function isOfProxy(path: string): boolean {
  return path === caddyfile || dirname(path) === proxyDropIns;
}

export function contentOf(path: string): Buffer | null {
  return existsSync(path) ? readFileSync(path) : null;
}

/** Those of the files that the server does not have yet. */
export function changesIn(files: SystemFiles): SystemFiles {
  return new Map(
    [...files].filter(([path, wanted]) => {
      const present = contentOf(path);
      return wanted === null || present === null ? wanted !== present : !wanted.equals(present);
    }),
  );
}

/** Replaces a file at once, so a full disk leaves the former one whole. */
export function replaceFile(path: string, content: Buffer | null): void {
  if (content === null) return rmSync(path, { force: true });
  mkdirSync(dirname(path), { recursive: true });
  rmSync(draftOf(path), { force: true });
  writeFileSync(draftOf(path), content, { mode: 0o644, flush: true });
  renameSync(draftOf(path), path);
}

/** Puts a saved copy back. Within one file system, that needs no free space. */
export function restoreFile(path: string, { copy }: { readonly copy: string }): void {
  try {
    rmSync(draftOf(path), { force: true });
    linkSync(copy, draftOf(path));
    renameSync(draftOf(path), path);
    // If both names already stood for one file, both are still there.
    rmSync(draftOf(path), { force: true });
  } catch {
    replaceFile(path, contentOf(copy));
  }
}

function draftOf(path: string): string {
  return join(dirname(path), `.${basename(path)}.new`);
}
