import { realpathSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { GraphQLError, isTypeDefinitionNode, isTypeExtensionNode, Kind, print, visit } from 'graphql';
import type {
  ASTNode,
  DefinitionNode,
  DirectiveDefinitionNode,
  DocumentNode,
  TypeDefinitionNode,
  ObjectTypeDefinitionNode,
} from 'graphql';
import { programFolder } from '#server/config/program-folder.ts';
import { expandEntities } from './expand-entities.ts';
import { besideOthers, leavingCommonNames, withPossiblePaths } from './later-files.ts';
import { parseFile, readAndParse, type ParsedFile } from './parse-file.ts';
import { schemaFilesIn } from '#server/config/schema-files.ts';
import type { SchemaModule } from './schema-module.ts';
import { directiveOf, locationOf, isEntityType } from './type-nodes.ts';

const engineFolder = join(programFolder, 'schema');
const laterEngineFiles: ReadonlySet<string> = new Set([
  'cluster-backup.graphql',
  'cluster-details.graphql',
  'declared.graphql',
  'purge.graphql',
  'purge-property.graphql',
  'undeclared.graphql',
]);
/** Added for apps with functions. */
const functionsFolder = 'functions';

export interface SchemaOptions {
  /** The folder with the files of the engine. Default: that of the program. */
  readonly folder?: string;
  /** A file or a folder with further types. */
  readonly path?: string | null;
  /** Further types as a string, instead of `path`. */
  readonly text?: string | null;
  readonly modules?: readonly SchemaModule[];
  /** Whether the schema includes the jobs of functions. */
  readonly functions?: boolean;
  /** Errors name files relative to this folder. */
  readonly workingFolder?: string;
  /** Changes each definition of the app after it is parsed. So advice is tried on a copy, and the files stay as they are. */
  readonly edit?: (definition: DefinitionNode) => DefinitionNode;
}

/**
 * The expanded schema, from the files of the engine, the modules and the app. Its nodes carry the file and line they come from. `errors`: those
 * of syntax, and extensions of what is not defined. `broken`: the types with syntax errors.
 */
export function parseSchema(options: SchemaOptions = {}) {
  const { folder = engineFolder, modules = [], path = null, text = null, workingFolder = process.cwd() } = options;
  const written = [
    ...(path === null || isSame(path, folder) ? [] : filesIn(path)).map((file) =>
      readAndParse(relative(workingFolder, file), file),
    ),
    ...(text === null ? [] : [parseFile('schema', text)]),
  ];
  const { edit = (definition) => definition } = options;
  const own = written.map((file) => ({ ...file, definitions: file.definitions.map(edit) }));
  const { first, later } = builtInFiles(options, own);
  const files = withLater([...first, ...withoutTakenNames(first, own, modules)], later);
  const broken = new Set(files.flatMap((file) => file.broken));
  const errors = files.flatMap((file) => file.errors);
  // Without the interface Entity, of the built-in types, nothing can be expanded.
  if (broken.has('Entity') || (errors.length > 0 && files.every((file) => file.definitions.length === 0)))
    throw new AggregateError(errors, errors.map(String).join('\n\n'));
  const warnings: { readonly at: ASTNode; readonly message: string }[] = [];
  const document = expandEntities(
    { kind: Kind.DOCUMENT, definitions: files.flatMap(({ definitions }) => definitions) },
    {
      onError: (type, error) => {
        if (!broken.has(type)) errors.push(error);
      },
      onWarning: (at, message) => warnings.push({ at, message }),
    },
  );
  const extended = modules.reduce((typeDefs, module) => module.extendSchema?.(typeDefs) ?? typeDefs, document);
  const ownDefinitions = own.flatMap(({ definitions }) => definitions.map((definition) => print(definition)));
  const sources = new Set(own.flatMap(({ definitions }) => definitions.map(({ loc }) => loc?.source)));
  return { document: extended, errors, warnings, broken, ownDefinitions, sources };
}

/** `own`: the files of the app. */
function builtInFiles(
  { folder = engineFolder, functions = false, modules = [] }: SchemaOptions,
  own: readonly ParsedFile[],
) {
  const ofApp = own.flatMap(({ definitions }) => definitions);
  const read = (path: string): ParsedFile => {
    const file = readAndParse(basename(path), path);
    return { ...file, definitions: leavingCommonNames(file.definitions, ofApp) };
  };
  // An app that marks a subject has rules of its own.
  const hasSubject = own.some((file) => usesDirective(file, 'subject'));
  const ofModules = (kind: 'files' | 'laterFiles'): readonly ParsedFile[] =>
    modules
      .flatMap((module) => module[kind] ?? [])
      .map((path) => read(join(programFolder, path)))
      .filter((file) => !hasSubject || !usesDirective(file, 'access'));
  const ofEngine = Object.groupBy(filesIn(folder), (file) =>
    laterEngineFiles.has(basename(file)) ? 'later' : 'first',
  );
  const first = [...(ofEngine.first ?? []).map(read), ...ofModules('files')];
  const jobs = functions ? filesIn(join(folder, functionsFolder)) : [];
  const later = [...[...(ofEngine.later ?? []), ...jobs].map(read), ...ofModules('laterFiles')];
  const types = new Set([...first, ...later].flatMap(({ definitions }) => definitions.filter(isNamed).map(nameOf)));
  // A file may extend the types of another module, which may be turned off.
  const extendsBuiltIn = ({ definitions }: ParsedFile): boolean =>
    definitions.filter(isTypeExtensionNode).every(({ name }) => types.has(name.value));
  return { first, later: later.filter(extendsBuiltIn) };
}

function usesDirective({ definitions }: ParsedFile, name: string): boolean {
  return definitions.some(
    (each) =>
      (each.kind === Kind.OBJECT_TYPE_DEFINITION ||
        each.kind === Kind.OBJECT_TYPE_EXTENSION ||
        each.kind === Kind.INTERFACE_TYPE_DEFINITION ||
        each.kind === Kind.INTERFACE_TYPE_EXTENSION) &&
      [each, ...(each.fields ?? [])].some((node) => directiveOf(node, name) !== undefined),
  );
}

/** Adds the later built-in files, which leave their names to all others. */
function withLater(files: readonly ParsedFile[], later: readonly ParsedFile[]): readonly ParsedFile[] {
  const others = files.flatMap(({ definitions }) => definitions);
  const all = later.flatMap(({ definitions }) => definitions);
  const added = later.map((file) => ({ ...file, definitions: besideOthers(file.definitions, others, all) }));
  const present = [...others, ...added.flatMap(({ definitions }) => definitions)];
  const possible = (definition: DefinitionNode): DefinitionNode => withPossiblePaths(definition, present);
  return [...files, ...added.map((file) => ({ ...file, definitions: file.definitions.map(possible) }))];
}

/** The text of a schema for clients. It lacks lines such as `extend schema @accounts`, at which the compiler of Relay crashes. */
export function schemaText(document: DocumentNode): string {
  const definitions = document.definitions.filter(
    (each) => each.kind !== Kind.SCHEMA_EXTENSION || each.operationTypes?.[0] !== undefined,
  );
  return `${print({ ...document, definitions })}\n`;
}

function filesIn(path: string): readonly string[] {
  const files = schemaFilesIn(path);
  if (files.length === 0) throw new Error(`There is no .graphql file in ${path}.`);
  return files;
}

function isSame(path: string, other: string): boolean {
  return realpathSync(path) === realpathSync(other);
}

const rootTypes: ReadonlySet<string> = new Set(['Query', 'Mutation', 'Subscription']);

type NamedDefinition = TypeDefinitionNode | DirectiveDefinitionNode;

/**
 * Leaves out the definitions of an app whose names are taken, with an error at each. GraphQL would report such a name at its first
 * definition, which is often in a built-in file that the author of the app has never seen.
 */
function withoutTakenNames(
  builtIn: readonly ParsedFile[],
  own: readonly ParsedFile[],
  modules: readonly SchemaModule[],
): readonly ParsedFile[] {
  const ofNames = new Map(
    builtIn.flatMap(({ definitions }) => definitions.filter(isNamed).map((each) => [nameOf(each), each] as const)),
  );
  const builtInNames = new Set(ofNames.keys());
  return own.map((file) => {
    const errors = [...file.errors];
    const definitions = file.definitions.filter((definition) => {
      if (!isNamed(definition)) return true;
      const name = nameOf(definition);
      const first = ofNames.get(name);
      if (first === undefined) {
        ofNames.set(name, definition);
        return true;
      }
      const cause = builtInNames.has(name)
        ? adviceOn(name, first, modules)
        : `${name} is already declared at ${locationOf(first.name)}`;
      errors.push(new GraphQLError(cause, { nodes: definition.name }));
      return false;
    });
    return { ...file, errors, definitions };
  });
}

/** False for extensions, which repeat a name on purpose. */
function isNamed(definition: DefinitionNode): definition is NamedDefinition {
  return isTypeDefinitionNode(definition) || definition.kind === Kind.DIRECTIVE_DEFINITION;
}

/** A directive may have the name of a type, so its name begins with an `@` here. */
function nameOf({ kind, name }: NamedDefinition): string {
  return kind === Kind.DIRECTIVE_DEFINITION ? `@${name.value}` : name.value;
}

function adviceOn(name: string, definition: NamedDefinition, modules: readonly SchemaModule[]): string {
  if (rootTypes.has(name))
    return `${name} is a built-in type: types of your own are read and changed through the queries and mutations that they bring with them`;
  if (definition.kind === Kind.DIRECTIVE_DEFINITION || definition.kind === Kind.SCALAR_TYPE_DEFINITION)
    return `${name} is built in: leave this definition out`;
  if (isEntityType(definition)) {
    const owner = modules.find(({ files = [] }) =>
      files.some((file) => basename(file) === definition.loc?.source.name),
    );
    const other = owner?.howToLeaveOut === undefined ? '' : `, or ${owner.howToLeaveOut}`;
    return `${name} is a built-in type: add fields to it with "extend type ${name}"${other}`;
  }
  return `${name} is the name of a built-in type: choose another one`;
}

/**
 * The object types in these files that nothing refers to. They are valid, but have no effect: usually, `@entity` was forgotten, which would
 * add queries for them.
 */
export function unusedTypes(typeDefs: DocumentNode, files: ReadonlySet<string>): readonly ObjectTypeDefinitionNode[] {
  const used = new Set(rootTypes);
  visit(typeDefs, { NamedType: ({ name }) => void used.add(name.value) });
  return typeDefs.definitions
    .filter((type) => type.kind === Kind.OBJECT_TYPE_DEFINITION)
    .filter(({ name, loc }) => !used.has(name.value) && files.has(loc?.source.name ?? ''));
}
