import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { ConfigSource } from './config-source.ts';
import type { Config } from './config.ts';
import { isSchemaFile } from './schema-files.ts';

/** Reads the folder of the app's pages. Everybody can read its files, so it must be apart from all private ones. A build may create it later. */
export function readPagesFolder(source: ConfigSource, config: Config): Pick<Config, 'pages'> {
  const given = source.text('pages');
  if (given === null) return {};
  const pages = resolve(config.schema.workingFolder, given.text);
  const allowed = 'a folder with only the built pages, such as web/dist';
  if (existsSync(pages) && !statSync(pages).isDirectory()) source.refuse(given, allowed);
  const exposed = privatePaths(source, config).find(([, path]) => path && (holds(pages, path) || holds(path, pages)));
  if (exposed) source.refuseSilently(given, `everybody could read ${exposed[0]} (${exposed[1]})`, allowed);
  return { pages };
}

type NamedPath = readonly [what: string, path: string | null | undefined];

function privatePaths(source: ConfigSource, config: Config): readonly NamedPath[] {
  const { archive, databaseUrl, dataFolder, pictures, schema } = config;
  const secretFiles = Object.keys(source.env).filter((name) => /^(INSTAFACE|DATABASE|REDIS)_\w+_FILE$/.test(name));
  // Subfolders of a schema's folder are not read, so the pages may lie there. The name stands for the files.
  const schemaFiles = schema.path && (isSchemaFile(schema.path) ? schema.path : join(schema.path, '*.graphql'));
  return [
    ['the functions', schema.functions],
    ['the schema', schemaFiles],
    ['the data', dataFolder],
    ['the database', /^sqlite:(.+)/.exec(databaseUrl)?.[1]],
    ['the archive', archive?.folder],
    ['the uploaded files', pictures?.store.kind === 'folder' ? pictures.store.path : null],
    ['the secrets', join(schema.workingFolder, 'secrets')],
    ['the tokens', source.text('tokenFile')?.text],
    ...secretFiles.map((name): NamedPath => [`the file of ${name}`, source.variable(name)?.text]),
  ];
}

function holds(folder: string, path: string): boolean {
  return join(realPath(resolve(path)), sep).startsWith(join(realPath(resolve(folder)), sep));
}

/** Follows the links in that part of the path which exists. */
function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return dirname(path) === path ? path : join(realPath(dirname(path)), basename(path));
  }
}
