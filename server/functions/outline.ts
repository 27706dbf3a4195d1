/** What the thread of the functions must know of the schema, to show the graph as objects. */
import { Kind, valueFromASTUntyped } from 'graphql';
import type { DocumentNode, FieldDefinitionNode, InputValueDefinitionNode, ObjectTypeDefinitionNode } from 'graphql';
import { allOperations, uniqueCombinations, uniqueProperties } from '#server/declarations/typed/entity-operations.ts';
import { declaredFields, type InputField } from '#server/declarations/typed/input-fields.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { directiveOf, directiveText, namedType, directiveValue } from '#server/declarations/type-nodes.ts';
import { resultOf, type FunctionResult } from '#server/gateway/resolvers/function-calls.ts';
import type { ResolverMap } from '#server/gateway/resolvers/resolver.ts';
import type { JsonValue, Properties } from '#server/graph/entity.ts';

export interface FieldOutline {
  readonly name: string;
  /** Its name before `@was`. Null: it has no other one. */
  readonly formerName: string | null;
  /** The association type. Null: a property. */
  readonly association: string | null;
  readonly isList: boolean;
  readonly isRequired: boolean;
  readonly isComputed: boolean;
  readonly isCopied: boolean;
  /** It holds files or pictures. */
  readonly isFile: boolean;
  /** The object type that declares the properties of the association, and their values if it has none. Null: they are not declared. */
  readonly edge: { readonly type: string; readonly fallbacks: Properties } | null;
  /** The value of entities that have none. */
  readonly fallback: JsonValue;
}

/** The fields by which an entity of a type is found. */
export interface Lookups {
  readonly keys: readonly string[];
  readonly combinations: readonly (readonly string[])[];
}

export interface Outline {
  /** The fields of each entity type. */
  readonly types: Readonly<Record<string, readonly FieldOutline[]>>;
  /** The type of each function that reads an entity, such as `photo`. */
  readonly reads: Readonly<Record<string, string>>;
  /** The query that lists all entities of each type. */
  readonly lists: ReadonlyMap<string, string>;
  /** The functions that change the graph, such as `createPhoto`. */
  readonly writes: readonly string[];
  /** Those of them that `may` can try. */
  readonly trials: readonly string[];
  /** The rights to an entity that `may` can ask for. */
  readonly rights: readonly string[];
  readonly lookups: ReadonlyMap<string, Lookups>;
  /** Where times are: the fields of each type that hold a time, or an object with times, with their types. `Mutation.NAME` has arguments. */
  readonly times: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** What each mutation of the app returns. */
  readonly results: ReadonlyMap<string, FunctionResult>;
}

/** `mutations`: those that the app declares. */
export function outlineOf(
  typeDefs: DocumentNode,
  mutations: readonly FieldDefinitionNode[],
  resolvers: ResolverMap,
): Outline {
  const known = new KnownDefinitions(typeDefs.definitions);
  const operations = allOperations(known);
  const types = operations.map(({ type }) => {
    const entity = known.object(type);
    const fields = entity === undefined ? [] : declaredFields(entity, known);
    return [
      type,
      fields.map((field): FieldOutline => ({
        name: field.node.name.value,
        formerName: field.kind === 'property' ? directiveText(directiveOf(field.node, 'was'), 'name') : null,
        association: field.kind === 'association' ? field.association : null,
        isList: field.kind === 'association' && field.isList,
        isRequired: field.node.type.kind === Kind.NON_NULL_TYPE,
        isComputed: directiveOf(field.node, 'computed') !== undefined,
        isCopied: isCopied(field),
        isFile: /^(Private)?(File|Picture)$/.test(namedType(field.node.type).name.value),
        edge: field.kind === 'association' && field.properties !== null ? edgeOf(field.properties, known) : null,
        fallback: fallbackOf(field.node),
      })),
    ] as const;
  });
  return {
    types: Object.fromEntries(types),
    reads: Object.fromEntries(operations.map(({ one, type }) => [readName(one), type])),
    lists: new Map(operations.map(({ all, type }) => [type, all])),
    writes: operations.flatMap((each) => [each.create, each.update, each.delete]),
    trials: operations.flatMap((each) => [each.create, each.update]),
    rights: ['read', 'update', 'delete'],
    lookups: new Map(operations.map(({ type }) => [type, lookupsOf(known.object(type))])),
    times: timesOf(typeDefs),
    results: new Map(mutations.map((field) => [field.name.value, resultOf(field, known, resolvers)])),
  };
}

/** Whether `{ ...tool }` copies the field. It copies the properties that an input takes under the same name. */
export function isCopied({ kind, name, node }: InputField): boolean {
  return kind === 'property' && name === node.name.value && directiveOf(node, 'computed') === undefined;
}

/** The name of the function of `graph` that reads an entity. It is that of the query, unless `graph` has such a value. */
export function readName(query: string): string {
  return query === 'now' || query === 'me' ? `${query}Entity` : query;
}

export function lookupsOf(entity: ObjectTypeDefinitionNode | undefined): Lookups {
  if (entity === undefined) return { keys: [], combinations: [] };
  return { keys: uniqueProperties(entity), combinations: uniqueCombinations(entity) };
}

function edgeOf(type: string, known: KnownDefinitions): FieldOutline['edge'] {
  const fields = known.object(type)?.fields ?? [];
  return { type, fallbacks: Object.fromEntries(fields.map((field) => [field.name.value, fallbackOf(field)])) };
}

function fallbackOf(field: FieldDefinitionNode): JsonValue {
  const value = directiveValue(directiveOf(field, 'default'), 'value');
  return value === undefined ? null : (valueFromASTUntyped(value) as JsonValue);
}

function timesOf({ definitions }: DocumentNode): Outline['times'] {
  const holders = new Map<string, readonly (FieldDefinitionNode | InputValueDefinitionNode)[]>();
  for (const definition of definitions) {
    if (definition.kind === Kind.INPUT_OBJECT_TYPE_DEFINITION)
      holders.set(definition.name.value, definition.fields ?? []);
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) continue;
    holders.set(
      definition.name.value,
      (definition.fields ?? []).filter((field) => (field.arguments ?? []).length === 0),
    );
    const type = definition.name.value;
    for (const field of definition.fields ?? [])
      if (type === 'Mutation' || directiveOf(field, 'async'))
        holders.set(`${type}.${field.name.value}`, field.arguments ?? []);
  }
  const inputs = new Set(
    definitions.flatMap((each) => (each.kind === Kind.INPUT_OBJECT_TYPE_DEFINITION ? each.name.value : [])),
  );
  return new Map(
    [...holders]
      .map(([type, fields]) => {
        const typed = fields.map(({ name, type: of }) => [name.value, namedType(of).name.value] as const);
        return [type, new Map(typed.filter(([, name]) => name === 'DateTime' || inputs.has(name)))] as const;
      })
      .filter(([, fields]) => fields.size > 0),
  );
}
