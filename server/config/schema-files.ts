import { readdirSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';

const endings: ReadonlySet<string> = new Set(['.graphql', '.graphqls', '.gql']);

/** Whether a file with this name holds GraphQL. */
export function isSchemaFile(name: string): boolean {
  return endings.has(extname(name).toLowerCase());
}

/** The file itself, or the schema files of a folder, without those of its subfolders. */
export function schemaFilesIn(path: string): readonly string[] {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => isSchemaFile(name));
  return names.sort().map((name) => join(path, name));
}

/** The schema files in the subfolders of a folder. They are not read: tools write copies of whole schemas there. */
export function schemaFilesBelow(path: string): readonly string[] {
  if (!statSync(path).isDirectory()) return [];
  const folders = readdirSync(path, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders.flatMap(({ name }) => schemaFilesIn(join(path, name)));
}

/** The result of `read`, or nothing if the disk refuses it. */
export function orNone(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
