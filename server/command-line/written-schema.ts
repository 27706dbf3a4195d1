import { readFileSync, writeFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The first line of what `schema` prints. `up` updates a file only if it begins with this line. */
export const writtenSchemaHeader =
  '# Written by `instaface schema`: the schema as clients see it. `instaface up` keeps `schema.graphql` current.';
const name = 'schema.graphql';

/** Whether the folder has a `schema.graphql` that `schema` wrote. */
export function hasWrittenSchema(folder: string): boolean {
  return textIn(folder)?.startsWith(writtenSchemaHeader) === true;
}

/** Returns whether the file changed. */
export function updateWrittenSchema(folder: string, text: string): boolean {
  if (textIn(folder) === text) return false;
  writeFileSync(join(folder, name), text);
  return true;
}

function textIn(folder: string): string | null {
  const file = join(folder, name);
  return statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, 'utf8') : null;
}
