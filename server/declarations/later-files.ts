import { isTypeDefinitionNode, isTypeExtensionNode, Kind, visit } from 'graphql';
import type { DefinitionNode, DocumentNode, FieldDefinitionNode, NamedTypeNode, NameNode, Source } from 'graphql';
import { directiveOf, directiveText, isEntityType, namedType } from './type-nodes.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/**
 * Built-in files that were added later. For clients of 0.2.1: an app may already have declared the same names, and its schema must stay valid.
 * So the names of the app win. A file is left out if it adds a field or an association type that the app declares too. If only the name of
 * a type is taken, the built-in type gets this prefix: `InstafaceJob` instead of `Job`.
 */
const prefix = 'Instaface';

/** The later files that `besideOthers` has seen. Their names would not tell them from the files of an app. */
const laterSources = new WeakSet<Source>();

/**
 * The definitions of a later file, with a prefix for type names that the other files use. Empty if the file must be left out. `all`: the
 * definitions of all later files, since one may use the types of another.
 */
export function besideOthers(
  later: readonly DefinitionNode[],
  others: readonly DefinitionNode[],
  all = later,
): readonly DefinitionNode[] {
  for (const { loc } of later) if (loc) laterSources.add(loc.source);
  const taken = new Set(others.filter(isTypeDefinitionNode).map(({ name }) => name.value));
  const own = all.filter(isTypeDefinitionNode).map(({ name }) => name.value);
  // An entity type that the app has renamed with `@was` is still stored under its former name.
  const stored = new Set(others.filter(isEntityType).map((type) => directiveText(directiveOf(type, 'was'), 'name')));
  const takenInStore = all.filter(isEntityType).flatMap(({ name }) => (stored.has(name.value) ? name.value : []));
  const renamed = new Set([...own.filter((name) => taken.has(name)), ...takenInStore]);
  const definitions = withPrefix(later, renamed);
  const extensions = definitions.filter(({ kind }) => kind === Kind.OBJECT_TYPE_EXTENSION);
  return declaredIn(extensions).isDisjointFrom(declaredIn(others)) ? definitions : [];
}

/**
 * Built-in types whose names an app may well want. Neither generated definitions nor the documents of the page and
 * the commands name them, so they can take the prefix too.
 */
const commonNames: ReadonlySet<string> = new Set([
  'Association',
  'ChangeKind',
  'Cluster',
  'Consistency',
  'Database',
  'LogEntry',
  'LogEntryKind',
  'Role',
  'TimelineItem',
  'TimelineKind',
]);

/** The definitions of any built-in file, with a prefix for the common names that the app uses. */
export function leavingCommonNames(
  builtIn: readonly DefinitionNode[],
  ofApp: readonly DefinitionNode[],
): readonly DefinitionNode[] {
  const taken = new Set(ofApp.filter(isTypeDefinitionNode).map(({ name }) => name.value));
  return withPrefix(builtIn, commonNames.intersection(taken));
}

function withPrefix(definitions: readonly DefinitionNode[], renamed: ReadonlySet<string>): readonly DefinitionNode[] {
  const named = <Named extends { readonly name: NameNode }>(node: Named): Named =>
    renamed.has(node.name.value) ? { ...node, name: { ...node.name, value: `${prefix}${node.name.value}` } } : node;
  const references = { [Kind.NAMED_TYPE]: (node: NamedTypeNode) => named(node) };
  return definitions.map((definition) =>
    renamed.size === 0
      ? definition
      : visit(
          isTypeDefinitionNode(definition) || isTypeExtensionNode(definition) ? named(definition) : definition,
          references,
        ),
  );
}

/** Takes the resolvers of later fields, and leaves out those whose field the app declares itself. Generated fields are in no file. */
export function besideApp<Resolver>(
  known: KnownDefinitions,
  type: string,
  resolvers: Readonly<Record<string, Resolver>>,
): Readonly<Record<string, Resolver>> {
  const isBuiltIn = (field?: FieldDefinitionNode) => field && (!field.loc || isInLaterFile(field));
  return Object.fromEntries(Object.entries(resolvers).filter(([name]) => isBuiltIn(known.field(type, name))));
}

export function isInLaterFile(node: Pick<DefinitionNode, 'loc'> | null | undefined): boolean {
  return node?.loc !== undefined && laterSources.has(node.loc.source);
}

/** Leaves out the paths of `@through` that need an association which `all` definitions lack. Its file may be left out. */
export function withPossiblePaths(definition: DefinitionNode, all: readonly DefinitionNode[]): DefinitionNode {
  if (definition.kind !== Kind.OBJECT_TYPE_EXTENSION) return definition;
  const objects = all.filter(
    (each) => each.kind === Kind.OBJECT_TYPE_DEFINITION || each.kind === Kind.OBJECT_TYPE_EXTENSION,
  );
  const follow = (type: string | undefined, step: string): string | undefined => {
    const fields = objects.flatMap((object) => (object.name.value === type && object.fields) || []);
    const field = fields.find((each) => each.name.value === step && directiveOf(each, 'association'));
    return field && namedType(field.type).name.value;
  };
  const isPossible = (path: string): boolean =>
    path === 'self' || path.split('.').reduce(follow, definition.name.value) !== undefined;
  return visit(definition, {
    Directive: (directive) =>
      directive.name.value === 'through'
        ? visit(directive, { StringValue: ({ value }) => (isPossible(value) ? undefined : null) })
        : undefined,
  });
}

/** Directives that were added later. */
const laterDirectives: ReadonlySet<string> = new Set(['async', 'deny', 'through', 'visitors']);

/** If an app defines a directive with such a name, its own gets another one. The directives of an app have no effect, so nothing else changes. */
export function withOwnDirectives<File extends { readonly definitions: readonly DefinitionNode[] }>(
  files: readonly File[],
): readonly File[] {
  const defined = files.flatMap(({ definitions }) =>
    definitions.filter((each) => each.kind === Kind.DIRECTIVE_DEFINITION),
  );
  const taken = laterDirectives.intersection(new Set(defined.map(({ name }) => name.value)));
  const named = <Named extends { readonly name: NameNode }>(node: Named): Named =>
    taken.has(node.name.value) ? { ...node, name: { ...node.name, value: `${node.name.value}_` } } : node;
  const renamed = (definition: DefinitionNode) => visit(definition, { Directive: named, DirectiveDefinition: named });
  return taken.size === 0 ? files : files.map((file) => ({ ...file, definitions: file.definitions.map(renamed) }));
}

/** The name that a built-in type has without such a prefix. */
export function builtInName(type: string): string {
  return type.startsWith(prefix) ? type.slice(prefix.length) : type;
}

/** Renames the keys of `ofTypes` to the names that these types have in the schema. The values are, for example, resolvers. */
export function byPresentName<Value>(
  schema: DocumentNode,
  ofTypes: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> {
  const types = new Set(schema.definitions.filter(isTypeDefinitionNode).map(({ name }) => name.value));
  return Object.fromEntries(
    Object.entries(ofTypes).map(([type, value]) => [types.has(prefix + type) ? prefix + type : type, value]),
  );
}

/** The names of declared fields (`Status.replies`) and association types (`@repliedby`). */
function declaredIn(definitions: readonly DefinitionNode[]): ReadonlySet<string> {
  const names = new Set<string>();
  for (const definition of definitions) {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION && definition.kind !== Kind.OBJECT_TYPE_EXTENSION) continue;
    const inherited = (definition.interfaces ?? []).flatMap(({ name }) => fieldsOf(name.value, definitions));
    for (const field of [...(definition.fields ?? []), ...inherited]) {
      names.add(`${definition.name.value}.${field.name.value}`);
      const association = directiveOf(field, 'association');
      for (const argument of ['type', 'inverse']) {
        const type = directiveText(association, argument);
        if (type !== null) names.add(`@${type}`);
      }
    }
  }
  return names;
}

function fieldsOf(name: string, definitions: readonly DefinitionNode[]): readonly FieldDefinitionNode[] {
  const interfaces = definitions.filter(
    (definition) =>
      definition.kind === Kind.INTERFACE_TYPE_DEFINITION || definition.kind === Kind.INTERFACE_TYPE_EXTENSION,
  );
  return interfaces.filter((each) => each.name.value === name).flatMap(({ fields = [] }) => fields);
}
