/** Keeps data and secrets out of Git, whatever the `.gitignore` of the app says. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

/** Lets a folder ignore all that it holds. If it is the folder of a project too, it ignores only `patterns`. Never throws. */
export function ignoreFolder(folder: string, patterns: readonly string[] = []): void {
  const isProject = ['.git', 'package.json'].some((name) => existsSync(join(folder, name)));
  ignoreIn(folder, isProject ? patterns : ['*']);
}

/** Lets Git ignore a file in a folder of the user, and those whose names begin like it. Outside a repository it does nothing. Never throws. */
export function ignoreFile(path: string): void {
  const folder = dirname(resolve(path));
  if (isInRepository(folder)) ignoreIn(folder, [`/${basename(path).replaceAll(/[\\*?[]/g, '\\$&')}*`]);
}

/** Appends the patterns that an ignore file lacks, and returns them. */
export function appendPatterns(file: string, patterns: readonly string[]): readonly string[] {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const present = new Set(text.split('\n').map(withoutSlashes));
  const missing = present.has('*') ? [] : patterns.filter((pattern) => !present.has(withoutSlashes(pattern)));
  if (missing.length > 0) appendFileSync(file, `${/[^\n]$/.test(text) ? '\n' : ''}${missing.join('\n')}\n`);
  return missing;
}

function ignoreIn(folder: string, patterns: readonly string[]): void {
  try {
    appendPatterns(join(folder, '.gitignore'), patterns);
  } catch {
    // The folder is missing, read-only or full. Whoever writes data into it reports that.
  }
}

function isInRepository(folder: string): boolean {
  return existsSync(join(folder, '.git')) || (dirname(folder) !== folder && isInRepository(dirname(folder)));
}

function withoutSlashes(line: string): string {
  return line.trim().replaceAll(/^\/|\/$/g, '');
}
