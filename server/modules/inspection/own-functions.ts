import { getNamedType, getNullableType, isAbstractType, isEnumType, isLeafType, isListType } from 'graphql';
import { isRequiredArgument, valueFromASTUntyped, type GraphQLArgument, type GraphQLSchema } from 'graphql';
import type { GraphQLObjectType } from 'graphql';
import { oncePer } from '#server/graph/once-per.ts';

/** The names of the queries that functions answer. */
export function ownQueries(schema: GraphQLSchema): string[] {
  return fieldsOfFunctions(schema.getQueryType()).map(({ name }) => name);
}

/** The mutations that functions answer. */
export const describeMutations = oncePer((schema: GraphQLSchema) =>
  fieldsOfFunctions(schema.getMutationType()).map(({ name, description, args, type }) => {
    const result = getNamedType(type);
    const objects = isAbstractType(result) ? schema.getPossibleTypes(result) : isLeafType(result) ? [] : [result];
    return { name, description, arguments: args.map(describeArgument), returns: objects.map(String) };
  }),
);

function fieldsOfFunctions(root: GraphQLObjectType | null | undefined) {
  return Object.values(root?.getFields() ?? {}).filter(
    ({ resolve }) => resolve !== undefined && 'callsFunction' in resolve,
  );
}

function describeArgument(argument: GraphQLArgument) {
  const { name, description, astNode } = argument;
  const isRequired = isRequiredArgument(argument);
  const type = getNullableType(argument.type);
  const item = isListType(type) ? getNullableType(type.ofType) : type;
  const property = {
    name,
    input: name,
    description,
    type: isLeafType(item) && item.name !== 'JSONObject' ? item.name : 'JSON',
    values: isEnumType(item) ? item.getValues().map((value) => value.name) : null,
    isList: isListType(type) && isLeafType(item),
    isRequired,
    isUnique: false,
    isIndexed: false,
    isGuarded: false,
    isComputed: false,
    defaultValue: astNode?.defaultValue && valueFromASTUntyped(astNode.defaultValue),
  };
  // A variable can be left out only if it is nullable.
  return { type: String(isRequired ? argument.type : type), property };
}
