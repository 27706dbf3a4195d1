import { basename } from 'node:path';
import { Cron } from 'croner';
import { impossible } from '#consensus/core/assert.ts';
import type { FieldDefinitionNode } from 'graphql';
import { presentName } from '#server/declarations/later-files.ts';
import { allOperations } from '#server/declarations/typed/entity-operations.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { isAsync } from '#server/gateway/resolvers/function-calls.ts';
import { readResult } from '#server/gateway/resolvers/function-results.ts';
import type { ResolverMap } from '#server/gateway/resolvers/resolver.ts';
import { SchemaErrors } from '#server/declarations/schema-errors.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Log } from '#server/observability/logger.ts';
import { typesByRight } from '#server/graph/rules/named-rules.ts';
import { functionCallsOf } from '#server/graph/evaluation/graph-module.ts';
import { CurrentFunctions } from './current-functions.ts';
import { FunctionInputs } from './function-inputs.ts';
import { FunctionsOfApp } from './functions-of-app.ts';
import { isClosed, type AccessRules } from '#server/graph/rules/access-rules.ts';
import type { FunctionsCode, LoadedFile } from './messages.ts';
import { outlineOf } from './outline.ts';
import { mistakesInTriggers } from './trigger-table.ts';

interface OpenOptions {
  readonly schema: SchemaDeclarations;
  readonly resolvers: ResolverMap;
  readonly log: Log;
}

/** Loads the functions of an app. Throws SchemaError, with all errors, if the file does not fit the schema. */
export async function openFunctions(code: FunctionsCode, options: OpenOptions): Promise<CurrentFunctions> {
  return new CurrentFunctions(await openVersion(code, options), (next) => openVersion(next, options));
}

async function openVersion(code: FunctionsCode, { schema, resolvers, log }: OpenOptions): Promise<FunctionsOfApp> {
  const { declarations, typeDefs } = schema;
  const { Mutation: mutations = {} } = resolvers;
  const readers = new Map(
    Object.entries(mutations).flatMap(([name, { readInput }]) => (readInput ? [[name, readInput] as const] : [])),
  );
  const known = new KnownDefinitions(typeDefs.definitions);
  const jobType = presentName(known, 'Job');
  const jobs =
    allOperations(known).find(({ type }) => type === jobType) ?? impossible('functions bring the type of jobs');
  const ofApp = ['Query', 'Mutation'].flatMap((type) =>
    (known.object(type)?.fields ?? []).filter(({ name }) => resolvers[type]?.[name.value]?.callsFunction),
  );
  const declared = ofApp.filter((field) => !isAsync(field));
  const own = outlineOf(typeDefs, declared, resolvers);
  // The function that reads a type of the app keeps its name.
  const ofModules = [...functionCallsOf(declarations).keys()].filter((name) => !Object.hasOwn(own.reads, name));
  const outline = {
    ...own,
    writes: [...own.writes, ...ofModules],
    rights: [...own.rights, ...typesByRight(declarations).keys()],
  };
  const checkValue = (name: string, json: string): void =>
    void readResult(json, known.field('Mutation', name) ?? impossible('a result has its mutation'), {
      known,
      declarations,
    });
  const writes = { readers, inputs: new FunctionInputs(known) };
  const functions = await FunctionsOfApp.open({ code, outline, declarations, writes, checkValue, jobs, log });
  for (const [name, { kind }] of outline.results)
    if (kind === 'other')
      log.warn(
        { function: name },
        'this mutation gives no result: no function can return a connection or a built-in payload',
      );
  const app = {
    file: basename(code.file),
    mutations: declared,
    asyncFields: ofApp.filter(isAsync),
    entities: declarations.entities,
    rules: declarations.rules,
  };
  const errors = new SchemaErrors();
  checkExports(functions.loaded, app, errors);
  checkSchedule(functions.loaded, app, errors);
  checkCalls(functions, app, errors);
  for (const mistake of mistakesInTriggers(functions.loaded, { declarations, outline })) errors.add(app.file, mistake);
  try {
    errors.end();
    return functions;
  } catch (error) {
    await functions.close();
    throw error;
  }
}

interface App extends Pick<Declarations, 'entities'> {
  readonly file: string;
  readonly mutations: readonly FieldDefinitionNode[];
  readonly asyncFields: readonly FieldDefinitionNode[];
  readonly rules: AccessRules | undefined;
}

/** A function that is meant for a type and never called would let every change pass. */
function checkExports(loaded: LoadedFile, { asyncFields, entities, file, mutations }: App, errors: SchemaErrors): void {
  const { functions, jobs, schedule, unexported } = loaded;
  for (const field of mutations)
    if (!functions.includes(field.name.value))
      errors.add(
        field,
        `${file} exports no function ${field.name.value}${jobs.includes(field.name.value) ? ' that is not async: mark the field with @async' : ''}`,
      );
  const types = new Set([...entities.values()].map(({ type, renamed = type }) => renamed));
  for (const name of functions) {
    if (types.has(name) || [...mutations, ...asyncFields].some((field) => field.name.value === name)) continue;
    const renamed = entities.get(name)?.renamed;
    errors.add(
      file,
      renamed === undefined
        ? `${name} is neither a mutation that the schema declares nor an entity type, so nothing calls it: delete it, do not export it, or make it async for later()`
        : `the type ${name} is now called ${renamed}: rename its function too`,
    );
  }
  for (const name of jobs.filter((each) => types.has(each) && !Object.hasOwn(schedule, each)))
    errors.add(
      file,
      `${name} is the function of a type, and must not be async: it is a part of a commit. Use later() for what has to wait`,
    );
  for (const name of unexported.filter((each) => types.has(each)))
    errors.add(file, `${name} is only a member of the default export, so nothing calls it: export it by its name`);
}

function checkCalls(
  { loaded, outline }: FunctionsOfApp,
  { asyncFields, file, rules }: App,
  errors: SchemaErrors,
): void {
  for (const field of asyncFields) {
    const name = field.name.value;
    if (!loaded.jobs.includes(name)) errors.add(field, `${file} exports no async function ${name}`);
    if (asyncFields.find((each) => each.name.value === name) !== field)
      errors.add(field, `${name} is also a query, and each needs a function of its own`);
  }
  for (const [name, type] of loaded.migrations)
    if (!outline.lists.has(type)) errors.add(file, `migrations.${name}: ${type} is no entity type`);
  for (const [route, same] of Map.groupBy(loaded.routes, ({ method, path }) => `${method} ${path}`))
    if (same.length > 1) errors.add(file, `routes has ${route} more than once`);
  for (const route of loaded.routes.filter(({ call, visitors }) => isClosed(rules) && !visitors && call === null))
    errors.add(
      file,
      `no rule says who may call routes.${route.function}: add call: ['signedIn'] for all people, call: [] for only operators, or visitors: true for anybody`,
    );
}

function checkSchedule({ jobs, schedule }: LoadedFile, { file }: App, errors: SchemaErrors): void {
  for (const [name, times] of Object.entries(schedule)) {
    if (!jobs.includes(name)) errors.add(file, `schedule names ${name}, which is not an exported async function`);
    try {
      if (nextTime(times, new Date()) === null) errors.add(file, `schedule.${name}: ${times} is never`);
    } catch (error) {
      errors.add(file, `schedule.${name}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}

/** The next time that fits `minute hour day month weekday`, in UTC. With six fields, seconds come first. Null: never. */
export function nextTime(times: string, after: Date): Date | null {
  const fields = times.trim().split(/\s+/);
  const [day = '', , weekday = ''] = fields.slice(fields.length === 5 ? 2 : 3);
  // In a crontab one of the two days must fit. But both must if one begins with a star, also with a step. Croner knows only the star alone.
  const domAndDow = day.startsWith('*') || weekday.startsWith('*');
  return new Cron(times, { timezone: 'UTC', paused: true, domAndDow }).nextRun(after);
}
