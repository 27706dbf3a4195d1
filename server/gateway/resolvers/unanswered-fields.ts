import {
  GraphQLError,
  Kind,
  type DocumentNode,
  type FieldDefinitionNode,
  type ObjectTypeDefinitionNode,
} from 'graphql';
import { accessOf, directiveOf } from '#server/declarations/type-nodes.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { connectionResolvers } from '../lists/connections.ts';
import { canBeLive, isAsync } from './function-calls.ts';
import { computedTypeIn } from './function-results.ts';
import type { FieldResolvers, ResolverMap } from './resolver.ts';

const rootTypes: ReadonlySet<string> = new Set(['Query', 'Mutation', 'Subscription']);

/** An error for each field that has no resolver, and none that follows from a declaration: queries for it could not be answered. */
export function unansweredFields(
  typeDefs: DocumentNode,
  resolvers: ResolverMap,
  hasFunctions = false,
): readonly GraphQLError[] {
  return typeDefs.definitions.flatMap((definition) => {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) return [];
    const type = definition.name.value;
    const isRoot = rootTypes.has(type);
    const isConnection = ['edges', 'pageInfo'].every((name) =>
      definition.fields?.some((field) => field.name.value === name),
    );
    const needsCode = (field: FieldDefinitionNode): boolean =>
      isRoot ||
      ((field.arguments ?? []).length > 0 &&
        !(isConnection && Object.hasOwn(connectionResolvers, field.name.value)) &&
        ['association', 'aggregateOf', 'through'].every((name) => directiveOf(field, name) === undefined));
    const misplaced = (definition.fields ?? [])
      .filter((field) => directiveOf(field, 'visitors') && !resolvers[type]?.[field.name.value]?.callsFunction)
      .map(
        (field) =>
          new GraphQLError('@visitors must be at a mutation or a query that a function answers', { nodes: field }),
      );
    return (definition.fields ?? [])
      .filter((field) => {
        const resolver = resolvers[type]?.[field.name.value];
        return needsCode(field) && (resolver === undefined || (resolver.callsFunction && !hasFunctions));
      })
      .map((field) => {
        const advice =
          type === 'Mutation' || directiveOf(field, 'async')
            ? `export a function ${field.name.value} from instaface.functions.ts, beside the schema`
            : isRoot
              ? 'types of your own are read through the queries that they bring with them, and a query that a function answers needs @async'
              : 'leave its arguments out, or declare it with @association';
        const message = `${type}.${field.name.value} is neither a property nor an association, and no code answers it: ${advice}`;
        return new GraphQLError(message, { nodes: field });
      })
      .concat(
        misplaced,
        asyncErrors(definition, typeDefs, resolvers),
        isRoot ? misplacedRules(definition.fields ?? [], resolvers[type] ?? {}) : [],
      );
  });
}

/** A rule at a built-in mutation would not hold for a `batch` that does the same. */
function misplacedRules(fields: readonly FieldDefinitionNode[], resolvers: FieldResolvers): readonly GraphQLError[] {
  return fields
    .filter((field) => accessOf(field).length > 0 && !resolvers[field.name.value]?.callsFunction)
    .map(
      (field) =>
        new GraphQLError(`no function answers ${field.name.value}: state the rule at its type`, { nodes: field }),
    );
}

function asyncErrors(
  { name, fields = [] }: ObjectTypeDefinitionNode,
  typeDefs: DocumentNode,
  resolvers: ResolverMap,
): readonly GraphQLError[] {
  return fields.filter(isAsync).flatMap((field) => {
    if (!resolvers[name.value]?.[field.name.value]?.callsFunction)
      return new GraphQLError("@async must be at one of the app's own fields of Query or Mutation", { nodes: field });
    if (name.value !== 'Query' && canBeLive(field))
      return new GraphQLError('only a query can be live: remove `live` from this @async', { nodes: field });
    const computed = computedTypeIn(field, new KnownDefinitions(typeDefs.definitions), resolvers);
    if (computed === null) return [];
    return new GraphQLError(`a function cannot return ${computed}: use entities, lists and plain types of your own`, {
      nodes: field,
    });
  });
}
