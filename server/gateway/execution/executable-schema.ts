import { buildASTSchema, getNamedType, isAbstractType, isObjectType, isScalarType } from 'graphql';
import { GraphQLDirective, GraphQLSchema } from 'graphql';
import type { DocumentNode, GraphQLAbstractType, GraphQLObjectType } from 'graphql';
import { builtInName } from '#server/declarations/later-files.ts';
import { scalarsOf } from '#server/declarations/schema-module.ts';
import { locationOf } from '#server/declarations/type-nodes.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { entityTypeName, typeNamed } from '#server/graph/schema-names.ts';
import type { GatewayModule } from '../gateway-module.ts';
import { throughEdgeResolvers } from '../paths/through-list.ts';
import { resolversOf } from '../resolvers/all-resolvers.ts';
import { knowingCaller } from '../lists/caller-in-where.ts';
import type { FieldResolvers, StreamEvent, ResolverMap } from '../resolvers/resolver.ts';
import { edgePropertyResolvers, entityResolvers, schemaDiffers } from '../resolvers/entity-fields.ts';
import { connectionResolvers, edgeResolvers, jsonEdgeResolvers } from '../lists/connections.ts';
import { unansweredFields } from '../resolvers/unanswered-fields.ts';
import { SchemaErrors } from '#server/declarations/schema-errors.ts';
import { scalars, referenceScalar } from '../resolvers/scalars.ts';

/**
 * Builds the schema with its resolvers. Those of entity types and of their queries and mutations follow from the declarations, those of
 * connections and edges from their shape. All others are handwritten.
 *
 * `typeDefs` comes from `readDeclarations`, which rejects invalid schemas. A field that needs a resolver and has none is rejected here,
 * with file and line.
 */
export function executableSchema(options: {
  readonly typeDefs: DocumentNode;
  readonly declarations: Declarations;
  readonly modules?: readonly GatewayModule[];
  /** Default: those of the engine and the modules. */
  readonly resolvers?: ResolverMap;
  /** Whether the app has functions, which answer the mutations that it declares. */
  readonly functions?: boolean;
}): GraphQLSchema {
  const { typeDefs, declarations, modules = [], resolvers = resolversOf(typeDefs, modules) } = options;
  const schemaErrors = new SchemaErrors();
  for (const error of unansweredFields(typeDefs, resolvers, options.functions)) schemaErrors.addError(error);
  schemaErrors.end();
  const references = scalarsOf(modules);
  const config = buildASTSchema(typeDefs, { assumeValid: true }).toConfig();
  const schema = new GraphQLSchema({ ...config, directives: config.directives.map(withUsualLocations) });
  for (const type of Object.values(schema.getTypeMap())) {
    if (type.name.startsWith('__')) continue;
    if (isScalarType(type))
      Object.assign(type, scalars[type.name] ?? referenceScalar(builtInName(type.name), references));
    if (isAbstractType(type))
      type.resolveType = (value: Typed) =>
        value.__typename ?? typeNameOf(value, entityTypeName(declarations, value.type), type, schema);
    if (isObjectType(type)) addResolvers(type, declarations, resolvers[type.name] ?? {});
  }
  for (const [type, fields] of Object.entries(resolvers)) checkNames(schema, type, Object.keys(fields));
  return schema;
}

/** graphql-js 17 allows `@deprecated` on directives. Other clients, such as Python's gql, refuse an introspection that says so. */
function withUsualLocations(directive: GraphQLDirective): GraphQLDirective {
  const locations = directive.locations.filter((each) => each !== 'DIRECTIVE_DEFINITION');
  return locations.length < directive.locations.length
    ? new GraphQLDirective({ ...directive.toConfig(), locations })
    : directive;
}

/** An entity or an event. An object that a function has returned has `__typename` instead. */
type Typed = Pick<Entity, 'type'> & Partial<Pick<Entity, 'id'>> & { readonly __typename?: string };

/**
 * The type name of a value of an interface or a union, which is an entity or an event. This node's schema may lack the type while the nodes
 * are being restarted with a new schema. And associations can lead to entities of a type that has left the union since.
 */
function typeNameOf(value: Typed, name: string, abstract: GraphQLAbstractType, schema: GraphQLSchema): string {
  const type = schema.getType(name);
  if (type === undefined)
    throw schemaDiffers(
      value,
      `the schema of this node does not declare ${name}: its file is missing here, or only other nodes have it`,
    );
  if (!isObjectType(type) || !schema.isSubType(abstract, type))
    throw schemaDiffers(
      value,
      `this is a ${name}, which ${abstract.name} does not include (any more): replace it, or add ${name} again`,
    );
  return name;
}

function addResolvers(type: GraphQLObjectType, declarations: Declarations, own: FieldResolvers): void {
  const fields = type.getFields();
  const declaration = typeNamed(declarations.entities, type.name);
  const edge = [...declarations.associations.values()].find(({ properties }) => properties?.type === type.name);
  const derived =
    edge?.properties !== undefined
      ? edgePropertyResolvers(edge.properties)
      : declaration !== undefined && type.astNode
        ? entityResolvers(type.astNode, declaration, declarations)
        : 'edges' in fields && 'pageInfo' in fields
          ? connectionResolvers
          : 'cursor' in fields && 'node' in fields
            ? resolversOfEdge(type)
            : {};
  for (const field of Object.values(fields)) {
    // A field may have the name of a member of every object, such as `constructor`.
    const resolver = [own, derived].find((each) => Object.hasOwn(each, field.name))?.[field.name];
    if (resolver !== undefined && type.name === 'Subscription') {
      field.subscribe = resolver;
      field.resolve = (event: StreamEvent<unknown>) => event.value;
    } else if (resolver !== undefined) {
      const isFiltered = !resolver.callsFunction && field.args.some(({ name }) => name === 'where');
      field.resolve = isFiltered ? knowingCaller(resolver) : resolver;
    }
  }
}

function resolversOfEdge(type: GraphQLObjectType): FieldResolvers {
  const { pathCount, properties } = type.getFields();
  const hasJson = isScalarType(getNamedType(properties?.type));
  return pathCount ? throughEdgeResolvers : { ...edgeResolvers, ...(hasJson && jsonEdgeResolvers) };
}

/** Throws if there is a resolver for a field that does not exist: its name is misspelt. */
function checkNames(schema: GraphQLSchema, typeName: string, fieldNames: readonly string[]): void {
  const type = schema.getType(typeName);
  const fields = isObjectType(type) ? type.getFields() : {};
  for (const name of fieldNames) {
    if (fields[name] === undefined)
      throw new Error(
        `There is a resolver of ${typeName}.${name}, but the schema${type?.astNode ? ` (${locationOf(type.astNode)})` : ''} has no such field.`,
      );
  }
}
