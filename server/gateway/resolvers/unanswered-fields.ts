import { GraphQLError, Kind, type DocumentNode, type FieldDefinitionNode } from 'graphql';
import { directiveOf } from '#server/declarations/type-nodes.ts';
import type { ResolverMap } from './resolver.ts';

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
    const needsCode = (field: FieldDefinitionNode): boolean =>
      isRoot ||
      ((field.arguments ?? []).length > 0 &&
        ['association', 'aggregateOf', 'through'].every((name) => directiveOf(field, name) === undefined));
    const misplaced = (definition.fields ?? [])
      .filter((field) => directiveOf(field, 'visitors') && !resolvers[type]?.[field.name.value]?.callsFunction)
      .map((field) => new GraphQLError('@visitors must be at a mutation that a function answers', { nodes: field }));
    return (definition.fields ?? [])
      .filter((field) => {
        const resolver = resolvers[type]?.[field.name.value];
        return needsCode(field) && (resolver === undefined || (resolver.callsFunction && !hasFunctions));
      })
      .map((field) => {
        const advice =
          type === 'Mutation'
            ? `export a function ${field.name.value} from instaface.functions.ts, beside the schema`
            : isRoot
              ? 'types of your own are read through the queries that they bring with them'
              : 'leave its arguments out, or declare it with @association';
        const message = `${type}.${field.name.value} is neither a property nor an association, and no code answers it: ${advice}`;
        return new GraphQLError(message, { nodes: field });
      })
      .concat(misplaced);
  });
}
