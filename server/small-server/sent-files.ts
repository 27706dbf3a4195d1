/** Which files of an app are deployed: those that Docker would put into the context of a build. */
import { existsSync, readdirSync, type Dirent } from 'node:fs';
import { join } from 'node:path';
import dockerignore from '@balena/dockerignore';
import { UsageError } from '#server/config/usage-error.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';

/**
 * The paths of the files, links and folders to send, with `/` between their parts. A folder comes before its content.
 * `needed`: paths that are sent whole if `.dockerignore` leaves them out.
 */
export function sentFiles(folder: string, needed: readonly string[]): readonly string[] {
  const { ignores, hasExceptions } = readIgnoreFile(join(folder, '.dockerignore'));
  const forced = needed.filter(ignores);
  const isForced = (path: string): boolean => forced.some((each) => `${path}/`.startsWith(`${each}/`));
  const mayHoldSent = (path: string): boolean => hasExceptions || forced.some((each) => each.startsWith(`${path}/`));
  const visit = (parent: string, entries: readonly Dirent[]): readonly string[] =>
    entries.flatMap((entry) => {
      const path = parent + entry.name;
      // npm installs the packages for the server anew.
      if (path === 'node_modules') return [];
      const isSent = isForced(path) || !ignores(path);
      if (!entry.isDirectory()) return isSent && (entry.isFile() || entry.isSymbolicLink()) ? [path] : [];
      if (!isSent && !mayHoldSent(path)) return [];
      const content = visit(`${path}/`, entriesOf(join(folder, path), { isOptional: !isSent }));
      return isSent || content.length > 0 ? [path, ...content] : [];
    });
  return visit('', entriesOf(folder, { isOptional: false }));
}

function readIgnoreFile(file: string) {
  if (!existsSync(file))
    throw new UsageError('There is no .dockerignore, which keeps private files off the server: run `instaface init`.');
  const lines = readTextFile(file, { isAscii: true }).split(/\r?\n/);
  const matcher = dockerignore.default({ ignorecase: false });
  for (const [nth, line] of lines.entries()) {
    const pattern = forLibrary(line);
    try {
      dockerignore.default().add(pattern).ignores('any');
    } catch {
      throw new UsageError(`.dockerignore, line ${nth + 1}: this is not a valid pattern.`);
    }
    matcher.add(pattern);
  }
  const ignores = (path: string): boolean => matcher.ignores(path);
  return { ignores, hasExceptions: lines.some((line) => line.trim().startsWith('!')) };
}

/** Rewrites the two forms that Docker reads otherwise than the library, which follows Docker 19. */
function forLibrary(pattern: string): string {
  // These characters stand for themselves, as in `app/(admin)` or `+page.ts`. The library would pass them to a regular expression.
  const literal = (text: string, found?: string): string => (!found ? text : found === '^' ? '\\^' : `[${found}]`);
  // `**.log` matches in every folder.
  return pattern
    .replace(/^(\s*!?\s*(?:\.?\/)?)\*\*(?=[^/*?[\\\s][^*?[\\]*$)/, '$1**/*')
    .replaceAll(/\\.|\[[^\]]*\]|([+(){}|^])/g, literal);
}

/** An ignored folder may belong to another user, such as the data of a container. */
function entriesOf(folder: string, { isOptional }: { readonly isOptional: boolean }): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    if (isOptional) return [];
    throw error;
  }
}
