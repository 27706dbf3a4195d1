import { hash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { AppDigests } from '#server/cluster/node-service.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { variablesOfSwitches } from '#server/config/module-settings.ts';
import { functionTypesFile } from '#server/config/own-schema.ts';

/**
 * What nodes compare to find out whether they run the same app. It depends neither on the folder, nor on line ends, nor on the built-in types of
 * a release. `definitions`: those of the app's schema.
 */
export function appDigestsOf(own: OwnSchema, definitions: readonly string[]): AppDigests {
  const files = new Map<string, string>();
  if (own.functions !== undefined) addWithImports(files, own.functions);
  const texts = [...files.values()].map((text) => text.replaceAll('\r\n', '\n'));
  return {
    schema: hash('sha256', JSON.stringify([definitions.toSorted(), variablesOfSwitches(own)])),
    functions: own.functions === undefined ? null : hash('sha256', JSON.stringify(texts)),
  };
}

/** Adds a file with those that it imports by a relative path. Packages are left out. */
export function addWithImports(files: Map<string, string>, file: string): void {
  // Generated from the schema, after it has changed.
  if (files.has(file) || basename(file) === functionTypesFile || !isFile(file)) return;
  const text = readFileSync(file, 'utf8');
  files.set(file, text);
  for (const [, path = ''] of text.matchAll(/(?:from|import)[\s(]*['"](\.{1,2}\/[^'"]+)['"]/g))
    addWithImports(files, join(dirname(file), path));
}

function isFile(path: string): boolean {
  // The path may be any text of a comment, for which `statSync` would throw.
  return existsSync(path) && statSync(path).isFile();
}
