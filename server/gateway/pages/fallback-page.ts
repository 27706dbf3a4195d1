/** Chooses the page for a path that has no file, as static hosts do. */
import { readFile } from 'node:fs/promises';
import { decoded, findFile, nullIfAbsent } from './static-files.ts';

const depthMax = 8;
/**
 * A line of `_redirects` that gives all paths one page. A comment may end it, but no condition such as `Country=de`.
 * `200!` would also hide the files that exist. Here these still win, since the page needs its scripts.
 */
const catchAllLine = /^\/\*\s+(\/[^\s?#]*)\S*\s+200!?(?:\s+#.*)?$/;

interface Fallback {
  readonly path: string;
  readonly isErrorPage: boolean;
}

/**
 * The first that exists: the target of `/* /app.html 200` in `_redirects` (Netlify), the nearest `200.html` (Surge) or
 * `404.html` (Cloudflare Pages), and `index.html`. `isRoute`: the path can be one of the app's router.
 */
export async function findFallback(
  folder: string,
  asked: { readonly path: string; readonly isRoute: boolean },
): Promise<Fallback | null> {
  const names = asked.path.split('/').slice(0, -1).slice(0, depthMax);
  const parents = names.map((_, index) => names.slice(0, names.length - index).join('/'));
  const pages = asked.isRoute ? ['200.html', '404.html'] : ['404.html', '200.html'];
  const nearest = parents.flatMap((parent) => pages.map((page) => `${parent}/${page}`));
  const target = asked.isRoute ? await catchAllTarget(folder) : undefined;
  // As in a URL, the target may leave out `.html` or `/index.html`.
  const targets = target ? [target, `${target}.html`, `${target}/index.html`] : [];
  for (const path of [...targets, ...nearest, '/index.html'])
    if (await findFile(folder, path))
      return { path, isErrorPage: !targets.includes(path) && path.endsWith('/404.html') };
  return null;
}

async function catchAllTarget(folder: string): Promise<string | undefined> {
  const file = await findFile(folder, '/_redirects');
  const rules = file && (await readFile(file, 'utf8').catch(nullIfAbsent));
  for (const line of (rules ?? '').split('\n')) {
    const target = catchAllLine.exec(line.trim())?.[1];
    if (target !== undefined) return decoded(target)?.replace(/\/$/, '/index.html');
  }
  return undefined;
}
