/**
 * Finds the files whose names change with their content. Some frameworks have a folder that holds no others. Vite and
 * webpack mix them with files that people have named, so there only code counts, and never a picture or a document.
 */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join, posix, relative, sep } from 'node:path';
import { findFile, nullIfAbsent } from './static-files.ts';

/** The folders of Next.js, SvelteKit, Astro and Nuxt. */
const hashedFolder = /\/(_next\/static|_app\/immutable|_astro|_nuxt(?!\/builds\/))\//;
/** The names of Angular and of webpack's chunks. */
const hashedName = /\/(chunk|main|polyfills|styles)-[A-Z2-7]{8}\.(js|css)$|\.[\da-f]{8,32}\.chunk\.(js|css)$/;
const possibleHash = /[-./]([\da-f]{8,32}|[\w-]{8})\.(?:m?js|css|wasm)$/;
/** What people write between dashes: `EUR`, `v2`, `deDE`, `DarkMode`, `v2Beta`, `i18n`. */
const word = /^([a-z\d]*|[A-Z\d]*|[a-z]{1,2}[A-Z]{2}\d*|([A-Z]?(?=[a-z]*[aeiouy])[a-z]{2,}|[vVQ]?\d+)+([A-Z]{2,3})?)$/;
/** How Vite's page names its script, and how a bundled script names those beside it. */
const entry = /<script type="module" crossorigin src="[^"]{0,200}?([^"/]{1,200})"/g;
const imported = /["'`](?:\.|assets)\/([^"'`/]{1,200})["'`]/g;
const readBytesMax = 16 * 2 ** 20;

export function isCode(path: string): boolean {
  return /\.(m?js|css|wasm)$/.test(path);
}

/** Whether the path alone shows a hash. A hash that looks like words is missed, which costs browsers a revalidation. */
export function isHashed(path: string): boolean {
  if (hashedFolder.test(path) || hashedName.test(path)) return true;
  const hash = possibleHash.exec(path)?.[1] ?? '';
  if (/^[\da-f]+$/.test(hash)) return /\d[a-f]+\d|[a-f]\d+[a-f]/.test(hash);
  return !hash.split(/[-_]/).every((part) => word.test(part));
}

/** The paths of a build's hashed code. A doubtful name, such as `Cart-DiwrgTda.js`, counts if the bundle imports it. */
export async function findHashedCode(folder: string): Promise<ReadonlySet<string>> {
  const entries = (await readdir(folder, { recursive: true, withFileTypes: true }).catch(nullIfAbsent)) ?? [];
  const paths = entries.map(
    ({ name, parentPath }) => `/${relative(folder, join(parentPath, name)).replaceAll(sep, '/')}`,
  );
  const found = new Set(paths.filter((path) => isCode(path) && isHashed(path)));
  const doubtful = Map.groupBy(
    paths.filter((path) => possibleHash.test(path) && !found.has(path)),
    (path) => posix.basename(path),
  );
  const follow = async (path: string, reference: RegExp): Promise<void> => {
    const file = doubtful.size > 0 ? await findFile(folder, path) : null;
    if (file === null || (await stat(file)).size > readBytesMax) return;
    for (const [, name = ''] of (await readFile(file, 'utf8')).matchAll(reference)) {
      for (const named of doubtful.get(name) ?? []) found.add(named);
      doubtful.delete(name);
    }
  };
  for (const path of paths) if (path.endsWith('.html')) await follow(path, entry).catch(nullIfAbsent);
  // The loop also visits the paths that it adds.
  for (const path of found) if (path.endsWith('js')) await follow(path, imported).catch(nullIfAbsent);
  return found;
}
