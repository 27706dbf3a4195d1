import { isTypeDefinitionNode, isTypeExtensionNode, Kind, visit } from 'graphql';
import type { DefinitionNode, FieldDefinitionNode, NamedTypeNode, NameNode, Source } from 'graphql';
import { oncePer } from '#server/graph/once-per.ts';
import { accessOf, directiveOf, directiveText, isEntityType, namedType } from './type-nodes.ts';
import type { KnownDefinitions } from './typed/known-definitions.ts';

/**
 * Built-in files that were added later. An app may declare the same names, as the manual promises, and its stored types depend on that.
 * So the names of the app win. A file is left out if it adds a field or an association type that the app declares too. If only the name of
 * a type is taken, the built-in type gets this prefix: `InstafaceJob` instead of `Job`.
 */
const prefix = 'Instaface';

/** The built-in files that `leavingCommonNames` has seen. Their names would not tell them from the files of an app. */
const builtInSources = new WeakSet<Source>();

/** The commands and the page need these fields, so their files stay, and an app that declares one is refused. */
const neededFields: ReadonlySet<string> = new Set(['Query.declared', 'Query.undeclared']);

/**
 * The definitions of a later file, with a prefix for type names that the other files use. Empty if the file must be left out. `all`: the
 * definitions of all later files, since one may use the types of another.
 */
export function besideOthers(
  later: readonly DefinitionNode[],
  others: readonly DefinitionNode[],
  all = later,
): readonly DefinitionNode[] {
  const taken = new Set(others.filter(isTypeDefinitionNode).map(({ name }) => name.value));
  const own = all.filter(isTypeDefinitionNode).map(({ name }) => name.value);
  // An entity type that the app has renamed with `@was` is still stored under its former name.
  const stored = new Set(others.filter(isEntityType).map((type) => directiveText(directiveOf(type, 'was'), 'name')));
  const takenInStore = all.filter(isEntityType).flatMap(({ name }) => (stored.has(name.value) ? name.value : []));
  const renamed = new Set([...own.filter((name) => taken.has(name)), ...takenInStore]);
  const definitions = withPrefix(later, renamed, taken.union(stored));
  const extensions = definitions.filter((each) => each.kind === Kind.OBJECT_TYPE_EXTENSION);
  // A rule for a built-in field must not reach a field of the app.
  const ruled = extensions.flatMap((type) =>
    accessOf(type).map((rule) => `${type.name.value}.${directiveText(rule, 'field')}`),
  );
  const names = declaredIn(extensions).union(new Set(ruled)).difference(neededFields);
  return names.isDisjointFrom(declaredInOthers(others)) ? definitions : [];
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
  for (const { loc } of builtIn) if (loc) builtInSources.add(loc.source);
  const taken = new Set(ofApp.filter(isTypeDefinitionNode).map(({ name }) => name.value));
  return withPrefix(builtIn, commonNames.intersection(taken), taken);
}

/** The name of a built-in type, with the prefix as often as it takes to find a free one. */
export function freeName(name: string, taken: TakenNames): string {
  return taken.has(name) ? freeName(prefix + name, taken) : name;
}

type TakenNames = Pick<ReadonlySet<string>, 'has'>;

function withPrefix(
  definitions: readonly DefinitionNode[],
  renamed: ReadonlySet<string>,
  taken: TakenNames,
): readonly DefinitionNode[] {
  const named = <Named extends { readonly name: NameNode }>(node: Named): Named =>
    renamed.has(node.name.value) ? { ...node, name: { ...node.name, value: freeName(node.name.value, taken) } } : node;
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

type ByField<Resolver> = Readonly<Record<string, Readonly<Record<string, Resolver>>>>;

/**
 * Fits the resolvers of built-in fields to the schema of an app. Their types get the names that they have there. A
 * resolver is dropped if its field was left out or belongs to the app.
 */
export function besideApp<Resolver>(known: KnownDefinitions, resolvers: ByField<Resolver>): ByField<Resolver> {
  return Object.fromEntries(
    Object.entries(resolvers).map(([name, fields]) => {
      const type = presentName(known, name);
      return [
        type,
        Object.fromEntries(Object.entries(fields).filter(([field]) => isBuiltIn(known.field(type, field)))),
      ];
    }),
  );
}

/** Whether a type or a field is from a built-in file. What modules generate is in no file, and counts too. */
export function isBuiltIn(node: Pick<DefinitionNode, 'loc'> | null | undefined): boolean {
  return node ? node.loc === undefined || builtInSources.has(node.loc.source) : false;
}

/** Leaves out the paths of `@through` that need an association which `all` definitions lack. Its file may be left out. */
export function withPossiblePaths(definition: DefinitionNode, all: readonly DefinitionNode[]): DefinitionNode {
  if (definition.kind !== Kind.OBJECT_TYPE_EXTENSION) return definition;
  const objects = all.filter(
    (each) => each.kind === Kind.OBJECT_TYPE_DEFINITION || each.kind === Kind.OBJECT_TYPE_EXTENSION,
  );
  const entities = new Set(all.filter(isEntityType).map(({ name }) => name.value));
  const isAssociation = (field: FieldDefinitionNode): boolean =>
    directiveOf(field, 'association') !== undefined ||
    (entities.has(namedType(field.type).name.value) && directiveOf(field, 'through') === undefined);
  const follow = (type: string | undefined, step: string): string | undefined => {
    const fields = objects.flatMap((object) => (object.name.value === type && object.fields) || []);
    const field = fields.find((each) => each.name.value === step && isAssociation(each));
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

/** The name that a built-in type has without such a prefix. */
export function builtInName(type: string): string {
  return type.startsWith(prefix) ? builtInName(type.slice(prefix.length)) : type;
}

/** The name that a built-in type has in this schema. */
export function presentName(known: KnownDefinitions, name: string): string {
  // Fast path: it has kept its name.
  if (isBuiltIn(known.object(name)) && !known.has(prefix + name)) return name;
  const types = known.all.filter(isTypeDefinitionNode);
  return types.find((type) => builtInName(type.name.value) === name && isBuiltIn(type))?.name.value ?? name;
}

/** Each later file is compared with the same others. */
const declaredInOthers = oncePer(declaredIn);

/** The names of declared fields (`Status.replies`) and association types (`@repliedby`), former ones included. */
function declaredIn(definitions: readonly DefinitionNode[]): ReadonlySet<string> {
  const names = new Set<string>();
  for (const definition of definitions) {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION && definition.kind !== Kind.OBJECT_TYPE_EXTENSION) continue;
    const inherited = (definition.interfaces ?? []).flatMap(({ name }) => fieldsOf(name.value, definitions));
    for (const field of [...(definition.fields ?? []), ...inherited]) {
      names.add(`${definition.name.value}.${field.name.value}`);
      const association = directiveOf(field, 'association');
      const former = directiveText(directiveOf(field, 'was'), 'name');
      const isLong = directiveText(association, 'type') !== null;
      if (former !== null) names.add(isLong ? `@${former}` : `${definition.name.value}.${former}`);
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
