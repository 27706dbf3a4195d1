import assert from 'node:assert';
import { dirname, join } from 'node:path';
import { readFileSync, existsSync } from 'node:fs';

/**
 * The folder of the program, with `package.json`, `schema/`, `dist/` and `web/dist/`: a clone or an installed package. All other paths must
 * start here, not at the path of a module, because compiled files are in another folder than their sources.
 */
export const programFolder = packageFolderOf(import.meta.dirname) ?? assert.fail('The program has no package.json.');

/** The nearest folder with a `package.json`. Node's `findPackageJSON` fails under Yarn's Plug'n'Play. */
export function packageFolderOf(folder: string): string | null {
  if (existsSync(join(folder, 'package.json'))) return folder;
  return dirname(folder) === folder ? null : packageFolderOf(dirname(folder));
}

/** The folder of the built console. */
export const clientFolder = join(programFolder, 'web', 'dist');

export function ownVersion(): string {
  const text = readFileSync(join(programFolder, 'package.json'), 'utf8');
  return (JSON.parse(text) as { readonly version: string }).version;
}

/**
 * The folder in which the command was typed. npm runs a script in the folder of its package. For `npm --prefix CHECKOUT run instaface` that
 * is this program's folder, not the user's, which npm names in INIT_CWD.
 */
export function workingFolderOf(env: Readonly<Record<string, string | undefined>>): string {
  const current = process.cwd();
  return isProgram(current) ? env['INIT_CWD'] || current : current;
}

/** Whether this is a folder of Instaface's own sources: its `schema/` holds the built-in types. */
export function isProgram(folder: string): boolean {
  return existsSync(join(folder, 'schema', 'directives.graphql'));
}

const source = join(programFolder, 'server', 'command-line', 'instaface.ts');
/** `server/build` makes it, and `server/launch.mjs` has that done before it starts anything. */
const compiled = join(programFolder, 'dist', 'instaface.js');

/** The program for new processes: the compiled one, which loads in a third of the time, unless this one was started from the sources. */
export const ownProgram = process.argv[1] === source ? source : compiled;

/** How people call the program: in a clone, or where the package is installed. */
export const commandName = existsSync(source) ? 'npm run instaface --' : 'npx instaface';

/**
 * Where Node keeps what it compiled, because reading and compiling a thousand files takes most of a node's start. It contains code, so it
 * must not be in a folder that others can write to.
 */
export const compiledFolder = join(programFolder, '.cache', 'compiled');
