import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { readSwitches } from './module-settings.ts';
import { isSchemaFile, orNone, schemaFilesBelow, schemaFilesIn } from './schema-files.ts';
import { schemaTextsAt, switchesStatedIn } from './stated-switches.ts';
import type { OwnSchema } from './config.ts';
import { readSettings, type ConfigInput, type ConfigSource } from './config-source.ts';
import { workingFolderOf, isProgram } from './program-folder.ts';

/** The paths where a schema is looked for if the setting is not given. The first that exists is used. */
const usualNames = ['instaface.graphql', 'schema', 'instaface.graphqls', 'instaface.gql'];

/** The names of the file with the functions of an app. */
export const functionFiles = ['ts', 'mts', 'js', 'mjs'].map((ending) => `instaface.functions.${ending}`);

/** The file beside the schema with the types for the authors of functions. */
export const functionTypesFile = 'instaface.types.ts';

/** The file in the folder of an app with the types for its queries. It is kept current if it exists. */
export const queryTypesFile = 'instaface.queries.d.ts';

/** The same setting for a command that starts no node. Throws ConfigError (BAD_CONFIG). */
export function ownSchemaOf(input: ConfigInput): OwnSchema {
  return readSettings(input, readOwnSchema);
}

/** Finds the user's types: at the path of the setting, otherwise at a usual path in the folder in which the command was typed. */
export function readOwnSchema(source: ConfigSource): OwnSchema {
  const workingFolder = workingFolderOf(source.env);
  const given = source.text('schema');
  const path = given === null ? usualPathIn(workingFolder) : resolve(workingFolder, given.text);
  if (given !== null && path !== null && !holdsSchema(path))
    source.refuse(given, `a .graphql file (also .graphqls, .gql), or a folder with such files; looked for ${path}`);
  const functions = readFunctions(source, path);
  const texts = source.schemaText === undefined ? schemaTextsAt(path) : [source.schemaText];
  const switches = readSwitches(source, switchesStatedIn(texts));
  return Object.freeze({ path, ...(functions !== null && { functions }), ...switches, workingFolder });
}

/** The file at the path of the setting, otherwise the one with a usual name beside the schema. */
function readFunctions(source: ConfigSource, schema: string | null): string | null {
  const given = source.text('functions');
  if (given === null) {
    const beside = schema === null ? [] : functionFiles.map((name) => join(dirname(schema), name));
    const [file = null, other] = beside.filter((each) => existsSync(each));
    if (other !== undefined)
      source.problems.push(
        `${file} and ${other} both exist, and only one can run: remove one, or name one with --functions`,
      );
    return file;
  }
  const file = resolve(workingFolderOf(source.env), given.text);
  if (!existsSync(file)) source.refuse(given, `a file with functions (.ts, .mts, .js or .mjs); looked for ${file}`);
  return file;
}

/** A warning about schema files in subfolders, which the user may expect to be read. Null if there are none. */
export function leftOutOf({ path, workingFolder }: OwnSchema): string | null {
  const folder = path ?? join(workingFolder, 'schema');
  const files = path === null && isProgram(workingFolder) ? [] : orNone(() => schemaFilesBelow(folder));
  if (files.length === 0) return null;
  const named = files.slice(0, 3).map((file) => relative(workingFolder, file));
  const more = files.length > named.length ? ` and ${files.length - named.length} more` : '';
  return `${named.join(', ')}${more}: left out, since files in subfolders are not read.`;
}

export function usualPathIn(folder: string): string | null {
  if (isProgram(folder)) return null;
  return usualNames.map((name) => join(folder, name)).find(holdsSchema) ?? null;
}

function holdsSchema(path: string): boolean {
  return orNone(() => schemaFilesIn(path)).some(isSchemaFile);
}
