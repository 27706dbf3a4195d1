/** Reads one version of an app's functions from the disk. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { functionTypesFile } from '#server/config/own-schema.ts';
import { packageFolderOf } from '#server/config/program-folder.ts';
import type { FunctionsCode } from '#server/functions/messages.ts';

export function readCode(file: string): FunctionsCode {
  const texts: Record<string, string> = {};
  addWithImports(texts, file);
  return { file, packageFolder: packageFolderOf(dirname(file)) ?? dirname(file), texts };
}

/** Adds a file with those that it imports by a relative path. Packages are left out. */
function addWithImports(texts: Record<string, string>, file: string): void {
  // Generated from the schema, after it has changed.
  if (file in texts || basename(file) === functionTypesFile || !isFile(file)) return;
  const text = readFileSync(file, 'utf8');
  texts[file] = text;
  for (const [, path = ''] of text.matchAll(/(?:from|import|require)[\s(]*['"](\.{1,2}\/[^'"]+)['"]/g))
    // A native addon is no text.
    if (!path.endsWith('.node')) addWithImports(texts, join(dirname(file), path));
}

function isFile(path: string): boolean {
  // The path may be any text of a comment, for which `statSync` would throw.
  return existsSync(path) && statSync(path).isFile();
}
