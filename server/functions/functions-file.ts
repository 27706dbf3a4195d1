/** Loads the file with the functions of an app, and sorts its exports. */
import { types } from 'node:util';
import * as is from '#consensus/collections/checks.ts';
import { importCode, type Exports } from './import-code.ts';
import type { FunctionsCode, LoadedFile, NamedChanges } from './messages.ts';

type Entries = readonly (readonly [name: string, value: unknown])[];

/** A mistake in a table such as `routes`. Its stack has no line of the app. */
class WrongExport extends Error {}

/** Never rejects: `loaded` has the error. */
export async function loadFile(code: FunctionsCode): Promise<{ readonly app: Exports; readonly loaded: LoadedFile }> {
  try {
    const app = await importCode(code);
    const names = functionsIn(app);
    const tables = {
      schedule: tableIn(app, 'schedule'),
      routes: jobsIn(app, 'routes'),
      migrations: jobsIn(app, 'migrations'),
      triggers: tableIn(app, 'triggers'),
    };
    const loaded = {
      functions: names.filter((name) => !isJob(app[name])),
      jobs: names.filter((name) => isJob(app[name])),
      unexported: functionsIn(app['default']).filter((name) => !names.includes(name)),
      schedule: scheduleOf(tables.schedule),
      routes: tables.routes.map(routeOf),
      migrations: new Map(tables.migrations.map(([name, type]) => [name, String(type)])),
      triggers: new Map(tables.triggers.map(([name, changes]) => [name, changesOf(name, changes)])),
      error: null,
    };
    return { app, loaded };
  } catch (error) {
    const tables = {
      schedule: {},
      routes: [],
      migrations: new Map<string, never>(),
      triggers: new Map<string, never>(),
    };
    return { app: {}, loaded: { functions: [], jobs: [], unexported: [], ...tables, error: reasonOf(error) } };
  }
}

/** The entries of an export such as `routes`. Throws WrongExport if it is exported in a way that would leave it without effect. */
function tableIn(app: Exports, table: string): Entries {
  if (types.isMap(app[table])) throw new WrongExport(`${table} must be a plain object, not a Map`);
  const stemOf = (name: string): string => name.toLowerCase().replace(/s$/, '');
  const similarIn = (holder: unknown): string | undefined =>
    Object.entries(holder ?? {}).find(([name, value]) => stemOf(name) === stemOf(table) && hasEntries(value))?.[0];
  const meant = hasEntries(app[table]) ? undefined : (similarIn(app) ?? similarIn(app['default']));
  if (meant !== undefined) throw new WrongExport(`${meant} would have no effect: write export const ${table}`);
  return Object.entries(app[table] ?? {});
}

function hasEntries(value: unknown): boolean {
  return types.isMap(value) ? value.size > 0 : Object.keys(value ?? {}).length > 0;
}

function functionsIn(holder: unknown): readonly string[] {
  return Object.entries(holder ?? {}).flatMap(([name, value]) => (typeof value === 'function' ? name : []));
}

/** An async function runs after the commit, as a job. */
function isJob(value: unknown): boolean {
  const isAsync = Object.prototype.toString.call(value) === '[object AsyncFunction]';
  return isAsync && !types.isGeneratorFunction(value);
}

function scheduleOf(table: Entries): LoadedFile['schedule'] {
  const entries = table.map(([name, times]) => {
    if (typeof times === 'string') return [name, times] as const;
    throw new WrongExport(`schedule.${name} must be a string, such as '0 3 * * *'`);
  });
  return Object.fromEntries(entries);
}

/** The entries of an export that lists async functions. */
function jobsIn(app: Exports, table: string): Entries {
  const entries = tableIn(app, table);
  const [other] = entries.find(([name]) => !isJob(app[name])) ?? [];
  if (other !== undefined) throw new WrongExport(`${table} names ${other}, which is not an exported async function`);
  return entries;
}

function changesOf(name: string, changes: unknown): NamedChanges {
  const given: Exports = Object.fromEntries(Object.entries(changes ?? {}));
  const { create = false, update: named = false, delete: deletion = false, ...others } = given;
  const update = Array.isArray(named) && named.length === 0 ? false : named;
  const isUpdate = typeof update === 'boolean' || isNames(update);
  if (typeof create === 'boolean' && typeof deletion === 'boolean' && isUpdate)
    if (Object.keys(others).length === 0 && (create || deletion || update !== false))
      return { create, update, delete: deletion };
  throw new WrongExport(
    `triggers.${name} must name some changes, as in { create: true, update: ['title'], delete: true }`,
  );
}

function isNames(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === 'string');
}

const methods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
const isRoute = is.fields({ method: is.oneOf(methods), path: is.string });

function routeOf([name, route]: readonly [string, unknown]): LoadedFile['routes'][number] {
  if (!isRoute(route))
    throw new WrongExport(`routes.${name} needs a path, and one of ${methods.join(', ')} as its method`);
  const { method, path } = route;
  if (!/^\/api\/([\w.~-]+\/)*([\w.~-]+|\*)$/.test(path))
    throw new WrongExport(`routes.${name}: the path must be like /api/payments or /api/files/*`);
  const { visitors = false, call = null, ...others }: Exports = route;
  if (typeof visitors !== 'boolean' || !isCall(call) || Object.keys(others).length > 2 || (visitors && call !== null))
    throw new WrongExport(
      `routes.${name} takes method, path, and one of visitors: true, call: ['signedIn'], call: ['everybody'] and call: []`,
    );
  return { function: name, method, path, visitors, call };
}

function isCall(value: unknown): value is LoadedFile['routes'][number]['call'] {
  return value === null || (Array.isArray(value) && value.every((each) => each === 'everybody' || each === 'signedIn'));
}

/** How Node complains of `import` or `export` in a file that it reads as CommonJS. They are plain SyntaxErrors, so only their text tells them apart. */
const moduleSyntax =
  /Unexpected token 'export'|Cannot use import statement|Cannot use 'import\.meta'|only valid in async functions/;
const moduleAdvice =
  'Node reads the file as CommonJS: set "type": "module" in package.json, or give the file the ending .mts';

function reasonOf(error: unknown): LoadedFile['error'] {
  if (error instanceof WrongExport) return { location: null, message: error.message };
  const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
  // The first location outside of Node: `/app/instaface.functions.ts:34`, also after `file://` and with a column.
  const location = /[\\/]([^\\/\s]+\.[cm]?[jt]s:\d+)/.exec(stack)?.[1] ?? null;
  return { location, message: moduleSyntax.test(message) ? `${message}. ${moduleAdvice}` : message };
}
