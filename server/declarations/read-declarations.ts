/** Derives the model of the graph from the schema files. Every error is reported with file and line, before anything is started. */
import { basename } from 'node:path';
import { GraphQLError, type DefinitionNode, type DocumentNode } from 'graphql';
import type { GraphModule } from '#server/graph/evaluation/graph-module.ts';
import { DeclarationReader } from './declaration-reader.ts';
import { digestOf } from './digest.ts';
import { functionFieldsIn, refuseOpenFunctions, type FunctionField } from './function-fields.ts';
import { reportIdleDirectives } from './idle-directives.ts';
import { sdlErrors, checkTypes } from './graphql-checks.ts';
import { scalarsOf, type SchemaModule } from './schema-module.ts';
import { parseSchema, type SchemaOptions } from './read-schema.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { acceptedIn, formerNamesIn, withStoredNames } from './former-names.ts';
import { withComputed } from './computed-properties.ts';
import { withNullableProperties, readRules, subjectIn } from './read-rules.ts';
import { withCombinations } from './read-combinations.ts';
import { readThrough } from './read-through.ts';
import { SchemaError, SchemaErrors } from './schema-errors.ts';
import { entityTypes, operationsOf } from './typed/entity-operations.ts';
import { KnownDefinitions } from './typed/known-definitions.ts';
import { typeNamed } from '#server/graph/schema-names.ts';
import type { SchemaContext } from './schema-context.ts';

export interface SchemaDeclarations {
  /** The schema as clients see it. */
  readonly typeDefs: DocumentNode;
  readonly declarations: Declarations;
  /** The definitions that the app has written, as SDL in one format and without comments. */
  readonly ownDefinitions: readonly string[];
  /** The fields that functions of the app answer. */
  readonly functionFields: readonly FunctionField[];
  /** Directives that have no effect, or more than it seems, each with file and line. */
  readonly warnings: readonly string[];
  /** Reads the schema again with each definition of the app edited, so that advice can be tried. Null: it has an error. */
  readonly readEdited: (edit: (definition: DefinitionNode) => DefinitionNode) => Declarations | null;
}

export interface ReadOptions extends SchemaOptions {
  readonly modules?: readonly (SchemaModule & GraphModule)[];
  /** Compares the schema with the resolvers. Its errors are reported with all others. `calls`: the mutations that functions answer. */
  readonly check?: (typeDefs: DocumentNode) => {
    readonly errors: readonly GraphQLError[];
    readonly calls: readonly string[];
  };
}

/** Reads the built-in schema with the types of the app. Throws SchemaError, which lists all errors. */
export function readDeclarations(options: ReadOptions = {}): SchemaDeclarations {
  const { document, errors, warnings, broken, ownDefinitions, sources } = parseSchema(options);
  const scalars = [...scalarsOf(options.modules ?? []).keys()];
  const { errors: unanswered = [], calls = [] } = options.check?.(document) ?? {};
  const further = [...sdlErrors(document, broken, scalars), ...unanswered];
  const declared = declarationsOf(document, [...errors, ...further], options.modules);
  const typeDefs = withNullableProperties(document, declared.declarations);
  if (options.path || options.text) checkTypes(typeDefs);
  const late = new SchemaErrors();
  const known = new KnownDefinitions(document.definitions);
  const functionFields = functionFieldsIn(known, calls);
  for (const { at, message } of warnings) late.warn(at, message);
  reportIdleDirectives(known, { sources, calls, errors: late });
  refuseOpenFunctions(functionFields, declared.declarations, late);
  late.end();
  return {
    typeDefs,
    ownDefinitions,
    functionFields,
    ...declared,
    declarations: { ...declared.declarations, calls: functionFields.map(({ action }) => action) },
    readEdited: (edit) => declarationsIfValid({ ...options, edit }),
    warnings: [...declared.warnings, ...late.warnings],
  };
}

function declarationsIfValid(options: ReadOptions): Declarations | null {
  try {
    return readDeclarations(options).declarations;
  } catch (error) {
    if (error instanceof SchemaError || error instanceof GraphQLError) return null;
    throw error;
  }
}

/** Throws SchemaError, which also lists `reported`: those that GraphQL itself has found in the document. */
export function declarationsOf(
  typeDefs: DocumentNode,
  reported: readonly GraphQLError[] = [],
  modules: ReadOptions['modules'] = [],
): Omit<SchemaDeclarations, 'typeDefs' | 'ownDefinitions' | 'functionFields' | 'readEdited'> {
  const errors = new SchemaErrors();
  const known = new KnownDefinitions(typeDefs.definitions);
  const reader = new DeclarationReader(known, scalarsOf(modules), errors);
  const declared = reader.read();
  const names = formerNamesIn(known, declared, errors);
  for (const error of reported) {
    // GraphQL reports such a field as a duplicate of the one that every entity has. `#checkNames` has reported it already.
    if (!error.nodes?.some((node) => reader.builtIn.has(node))) errors.addError(error);
  }
  const stored = { known, declared: withStoredNames(declared, names), errors };
  const context: SchemaContext = { ...stored, subject: subjectIn(stored) };
  const rules = readRules(context, new Set(modules.flatMap(({ files = [] }) => files.map((file) => basename(file)))));
  const { associations } = context.declared;
  const having = (entities: Declarations['entities']): SchemaContext => {
    return { ...context, declared: { entities, associations, ...(rules && { rules }) } };
  };
  const entities = withCombinations(having(withComputed(having(context.declared.entities))));
  const through = readThrough(having(entities));
  const accepted = acceptedIn(context);
  errors.end();
  const declarations = {
    entities,
    associations,
    through,
    ...accepted,
    plurals: pluralsIn(known, entities),
    ...(rules && { rules }),
    modules,
  };
  return {
    declarations: { ...declarations, digest: digestOf(declarations) },
    warnings: errors.warnings,
  };
}

/** The names of the queries that list each type, in words: `teamMembers` becomes `team members`. */
function pluralsIn(known: KnownDefinitions, entities: Declarations['entities']): ReadonlyMap<string, string> {
  return new Map(
    entityTypes(known).map((entity) => [
      typeNamed(entities, entity.name.value)?.type ?? '',
      operationsOf(entity, known).all.replaceAll(/(?<=[a-z])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`),
    ]),
  );
}
