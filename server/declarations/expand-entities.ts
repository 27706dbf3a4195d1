/**
 * Turns the short form of the sources into the schema that clients see: a type with `@entity` gets the fields of `Entity`, and a list
 * of associations becomes a connection with its arguments, edge and connection types. Extensions are merged into what they extend.
 */
import { GraphQLError, Kind, isTypeDefinitionNode, isTypeExtensionNode } from 'graphql';
import type {
  DefinitionNode,
  DocumentNode,
  FieldDefinitionNode,
  InterfaceTypeDefinitionNode,
  Location,
  ObjectTypeDefinitionNode,
  TypeDefinitionNode,
  TypeExtensionNode,
} from 'graphql';
import { expandAssociations, type ExpansionListener } from './expand-associations.ts';
import { inheritFields, expandInterfaces, isRepeated, withEntity } from './expand-interfaces.ts';
import { directiveOf, namedType, locatedAt, isEntityType } from './type-nodes.ts';
import { addOperations } from './typed/add-operations.ts';
import { aggregateOfList } from './typed/aggregates.ts';
import { listTypesOf, plainListTypes, propertiesOfSingle, type ListTypes } from './typed/association-properties.ts';
import { listFilters } from './typed/filters.ts';
import { KnownDefinitions } from './typed/known-definitions.ts';
import { countBeforeField, pagingArguments } from './typed/paging-texts.ts';
import { expandThroughLists } from './typed/through-lists.ts';
import { definitionsFrom, argumentsFrom } from './typed/generated-nodes.ts';

/** The lists that clients can read, by connection type, each with a location for the errors in the types that are generated for it. */
type Lists = Map<string, ListTypes & { readonly location: Location | undefined }>;

const throwing: ExpansionListener = {
  onError: (_type, error) => {
    throw error;
  },
  onWarning: () => undefined,
};

/** By default the first error is thrown. */
export function expandEntities(document: DocumentNode, listener = throwing): DocumentNode {
  const definitions = mergeExtensions(document.definitions, listener.onError);
  const known = new KnownDefinitions(expandAssociations(inheritFields(definitions), listener));
  const entityInterface = known.interface('Entity');
  if (entityInterface === undefined)
    throw new Error('The schema has no interface Entity, whose fields every @entity type gets.');
  const operated = addOperations(known, listener.onError);
  const lists: Lists = new Map();
  for (const { name } of operated) addList(lists, plainListTypes(name.value, known), name.loc);
  const expanded = known.all.map((definition) =>
    isEntityType(definition) ? expandEntity({ entity: definition, entityInterface, known, lists }) : definition,
  );
  const listed = [...lists.values()].map(({ location, ...types }) => {
    const at = (definitions: readonly DefinitionNode[]) =>
      definitions
        .filter(isTypeDefinitionNode)
        .filter(({ name }) => !known.has(name.value))
        .map((each) => locatedAt(location, each));
    return { types: at(definitionsFrom(listText(types))), filters: at(listFilters(types, known).definitions) };
  });
  const generated = listed.flatMap(({ types }) => types);
  const filters = new Map(listed.flatMap((each) => each.filters).map((input) => [input.name.value, input]));
  const all = expandThroughLists([...expanded, ...generated, ...filters.values()], connectionArguments);
  return { kind: Kind.DOCUMENT, definitions: expandInterfaces(all, entityInterface) };
}

function addList(lists: Lists, types: ListTypes, location: Location | undefined): void {
  if (!lists.has(types.connection)) lists.set(types.connection, { ...types, location });
}

function expandEntity(options: {
  readonly entity: ObjectTypeDefinitionNode;
  readonly entityInterface: InterfaceTypeDefinitionNode;
  readonly known: KnownDefinitions;
  readonly lists: Lists;
}): ObjectTypeDefinitionNode {
  const { entity, entityInterface, known, lists } = options;
  const entityFields = entityInterface.fields ?? [];
  // Drops fields that repeat one of `Entity`. A field of the same name with another type stays, so that the server reports it.
  const own = (entity.fields ?? []).filter((field) => !entityFields.some((other) => isRepeated(field, other)));
  const isProperty = (field: FieldDefinitionNode): boolean =>
    (directiveOf(field, 'association') ?? directiveOf(field, 'through')) === undefined &&
    (field.arguments ?? []).length === 0;
  const associations = own.flatMap((field) => {
    if (isProperty(field)) return [];
    const list = listTypesOf(entity, field, known);
    if (list !== null) addList(lists, list, namedType(field.type).loc);
    return [
      list === null ? field : asConnection(field, list, known),
      ...aggregateOfList(entity, field, { list, known }),
      ...propertiesOfSingle(entity, field, known),
    ];
  });
  return {
    ...entity,
    interfaces: withEntity(entity.interfaces ?? [], entityInterface),
    fields: [
      ...entityFields.filter((field) => field.name.value === 'id'),
      ...own.filter(isProperty),
      ...entityFields.filter((field) => field.name.value !== 'id'),
      ...associations,
    ],
  };
}

/** `friends: [User!]!` becomes `friends(first: …): UserConnection`. */
function asConnection(field: FieldDefinitionNode, types: ListTypes, known: KnownDefinitions): FieldDefinitionNode {
  return {
    ...field,
    arguments: [...connectionArguments, ...listFilters(types, known).arguments],
    type: { kind: Kind.NAMED_TYPE, name: { kind: Kind.NAME, value: types.connection } },
  };
}

/** The kind of definition that each kind of extension extends. */
const extendedKinds: Readonly<Record<TypeExtensionNode['kind'], TypeDefinitionNode['kind']>> = {
  [Kind.OBJECT_TYPE_EXTENSION]: Kind.OBJECT_TYPE_DEFINITION,
  [Kind.INTERFACE_TYPE_EXTENSION]: Kind.INTERFACE_TYPE_DEFINITION,
  [Kind.INPUT_OBJECT_TYPE_EXTENSION]: Kind.INPUT_OBJECT_TYPE_DEFINITION,
  [Kind.ENUM_TYPE_EXTENSION]: Kind.ENUM_TYPE_DEFINITION,
  [Kind.UNION_TYPE_EXTENSION]: Kind.UNION_TYPE_DEFINITION,
  [Kind.SCALAR_TYPE_EXTENSION]: Kind.SCALAR_TYPE_DEFINITION,
};
/** The lists that definitions and extensions may have. */
const listNames = ['interfaces', 'fields', 'values', 'types', 'directives'] as const;

type DefinitionLists = Partial<Record<(typeof listNames)[number], readonly unknown[] | undefined>>;

/** Adds the content of extensions to the types that they extend, across all files. Returns the object types first. */
function mergeExtensions(
  definitions: readonly DefinitionNode[],
  onError: (type: string, error: GraphQLError) => void,
): readonly DefinitionNode[] {
  const extensions = definitions.filter(isTypeExtensionNode);
  const others = definitions.filter((definition) => !isTypeExtensionNode(definition));
  const merged: DefinitionNode[] = [
    ...others.filter(({ kind }) => kind === Kind.OBJECT_TYPE_DEFINITION),
    ...others.filter(({ kind }) => kind !== Kind.OBJECT_TYPE_DEFINITION),
  ];
  for (const extension of extensions) {
    const type = extension.name.value;
    const position = merged.findIndex(
      (definition) =>
        definition.kind === extendedKinds[extension.kind] && 'name' in definition && definition.name?.value === type,
    );
    const extended = merged[position];
    if (extended === undefined)
      onError(type, new GraphQLError(`${type} is extended, but no file defines it.`, { nodes: extension }));
    // The extension fits the kind of the definition, so their lists have the same types.
    else merged[position] = { ...extended, ...joined(extended, extension) } as DefinitionNode;
  }
  return merged;
}

function joined(definition: DefinitionLists, extension: DefinitionLists): DefinitionLists {
  const added = listNames.filter((list) => (extension[list] ?? []).length > 0);
  return Object.fromEntries(added.map((list) => [list, [...(definition[list] ?? []), ...(extension[list] ?? [])]]));
}

/** The arguments of every association list. */
const connectionArguments = argumentsFrom(`
    ${pagingArguments}
    "Only associations with this time or a later one."
    since: DateTime
    "Only associations with an earlier time."
    until: DateTime`);

/** The connection type and the edge type of a list. */
function listText({ target, connection, edge, properties }: ListTypes): string {
  // Only lists of associations have declared properties.
  const others = (text: string): string => (properties === null ? text : '');
  return `
    "A page of a list of ${target}."
    type ${connection} {
      "The number of entries in all pages. That of a list without conditions is stored, so it costs no more for long lists."
      totalCount: Int
      ${countBeforeField}
      "The edges of this page."
      edges: [${edge}!]!
      "The nodes of the edges, in the same order."
      nodes: [${target}]!
      "The position of this page in the list."
      pageInfo: PageInfo!
    }
    "A ${target} with its position in the list."
    type ${edge} {
      "The cursor of this position, for \`after\`."
      cursor: String!
      "The ${target}. Null if it cannot be loaded."
      node: ${target}
      "The time of the association.${others(` In other lists, when the ${target} was created.`)}"
      time: DateTime!
      "The properties of the association.${others(' Empty in other lists.')}"
      properties: ${properties ?? 'JSONObject'}!
    }`;
}
