import type { DocumentNode } from 'graphql';
import type { Config, OwnSchema } from '#server/config/config.ts';
import { readDeclarations, type SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { SchemaError } from '#server/declarations/schema-errors.ts';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';
import { unansweredFields } from '#server/gateway/resolvers/unanswered-fields.ts';
import { mysqlNameCharactersMax } from '#server/graph/limits.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import type { Module } from '#server/modules/module.ts';

export interface NodeSchema extends SchemaDeclarations {
  readonly modules: readonly Module[];
}

/**
 * The schema of a node with this configuration. `text`: types that are in no file. Throws SchemaError, with all errors, if a node
 * could not start with it.
 */
export function readNodeSchema(schema: Partial<OwnSchema> = {}, text: string | null = null): NodeSchema {
  const modules = modulesOf(schema);
  const functions = schema.functions !== undefined;
  const check = (typeDefs: DocumentNode) => {
    const resolvers = resolversOf(typeDefs, modules);
    const calls = Object.entries({ ...resolvers['Query'], ...resolvers['Mutation'] }).flatMap(([name, each]) =>
      each.callsFunction ? name : [],
    );
    return { errors: unansweredFields(typeDefs, resolvers, functions), calls };
  };
  const read = readDeclarations({ ...schema, modules, functions, text, check });
  const visitorCalls = read.functionFields.flatMap(({ action, isForVisitors }) => (isForVisitors ? action : []));
  return {
    ...read,
    declarations: { ...read.declarations, visitorCalls, hasAccounts: schema.accounts === true },
    modules,
  };
}

/** The client and the page of a mailed link send these. An app's own mutation of the same name would replace ours. */
const linkMutations = ['requestSignInLink', 'describeAccountLink', 'signInWithLink', 'signUpWithLink'];

/** Throws SchemaError if the schema does not work with these settings. */
export function checkFitsSettings(schema: NodeSchema, config: Pick<Config, 'databaseUrl' | 'signInByLink'>): void {
  if (config.databaseUrl.startsWith('mysql:')) checkFitsMysql(schema);
  const taken = linkMutations.find((name) => schema.functionFields.some(({ action }) => action === `Mutation.${name}`));
  if (taken !== undefined && (config.signInByLink ?? 'off') !== 'off')
    throw new SchemaError('schema', `--sign-in-by-link needs the name ${taken}: rename your own mutation`);
}

/** Throws SchemaError for a name that MySQL cannot store. The first commit with it would block all later ones. */
function checkFitsMysql({ declarations: { entities, associations } }: NodeSchema): void {
  const properties = [...entities.values()].flatMap((entity) => [...entity.properties.values()]);
  const indexed = properties.filter(({ isIndexed }) => isIndexed).map(({ name }) => name);
  for (const name of [...entities.keys(), ...associations.keys(), ...indexed])
    if (name.length > mysqlNameCharactersMax)
      throw new SchemaError(
        'schema',
        `${name} has ${name.length} characters; in MySQL at most ${mysqlNameCharactersMax} fit`,
      );
}
