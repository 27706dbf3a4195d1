/** Creates an operation for each field of the schema, so that tests cover all fields, including new ones. */
import {
  getNamedType,
  isAbstractType,
  isCompositeType,
  isEnumType,
  isInputObjectType,
  isListType,
  isNonNullType,
  isObjectType,
  isRequiredArgument,
  isRequiredInputField,
  type GraphQLArgument,
  type GraphQLField,
  type GraphQLInputField,
  type GraphQLInputType,
  type GraphQLNamedType,
  type GraphQLObjectType,
  type GraphQLSchema,
} from 'graphql';

export interface FieldDocument {
  /** `Type.field`. */
  readonly field: string;
  readonly operation: 'query' | 'mutation' | 'subscription';
  /** Takes the variables `$one`, `$other` (where the field is about two entities) and `$present`, an entity that exists. */
  readonly text: string;
  readonly type: GraphQLNamedType;
  /** The operation with another selection on the field. */
  readonly selecting: (selection: string) => string;
}

/** Puts a selection into the operation that leads to its type. */
type Wrap = (selection: string) => string;

/** Each field is reached by the shortest way from a root type. Fields of types that cannot be reached are left out. */
export function fieldDocuments(schema: GraphQLSchema): readonly FieldDocument[] {
  const documents: FieldDocument[] = [];
  const reached = new Set<GraphQLObjectType>();
  for (const operation of ['query', 'mutation', 'subscription'] as const) {
    const root = schema.getRootType(operation);
    if (!root) continue;
    const ways = new Map<GraphQLObjectType, Wrap>([[root, (selection) => selection]]);
    // Entries that are added to a Map during its iteration are visited, too.
    for (const [type, wrap] of ways)
      for (const field of Object.values(type.getFields())) {
        const asked = `${field.name}${argumentsOf(field, type === root ? '$one' : '$other')}`;
        const selecting = (selection: string): string => documentOf(operation, wrap(`${asked}${selection}`));
        documents.push({
          field: `${type.name}.${field.name}`,
          operation,
          text: selecting(leavesOf(schema, getNamedType(field.type))),
          type: getNamedType(field.type),
          selecting,
        });
        for (const next of objectTypesOf(schema, getNamedType(field.type)))
          if (!reached.has(next)) {
            reached.add(next);
            ways.set(next, (inner) => wrap(`${asked} { ... on ${next.name} { ${inner} } }`));
          }
      }
  }
  return documents;
}

function documentOf(operation: string, selection: string): string {
  const variables = ['$one', '$other', '$present']
    .filter((name) => selection.includes(name))
    .map((name) => `${name}: ID!`);
  return `${operation}${variables.length === 0 ? '' : `(${variables.join(', ')})`} { ${selection} }`;
}

export function objectTypesOf(schema: GraphQLSchema, type: GraphQLNamedType): readonly GraphQLObjectType[] {
  if (isAbstractType(type)) return schema.getPossibleTypes(type);
  return isObjectType(type) ? [type] : [];
}

/**
 * Selects the fields of an object, and those of the objects that it leads to without arguments, so that several look-ups start together.
 */
function leavesOf(schema: GraphQLSchema, type: GraphQLNamedType, depth = 2): string {
  if (!isCompositeType(type)) return '';
  const objects = objectTypesOf(schema, type);
  const inner = objects.map((object) => {
    const fields = Object.values(object.getFields()).filter(({ args }) => !args.some(isRequiredArgument));
    const chosen = fields.flatMap((field) => {
      const of = getNamedType(field.type);
      if (!isCompositeType(of)) return [field.name];
      return depth === 0 ? [] : [`${field.name}${leavesOf(schema, of, depth - 1)}`];
    });
    // Fields of several types may have the same name and different types, so their aliases contain the type. A document may have few aliases.
    const named =
      objects.length === 1 ? chosen : chosen.map((text) => `${object.name}_${/^\w+/.exec(text)?.[0]}: ${text}`);
    return `... on ${object.name} { __typename ${named.join(' ')} }`;
  });
  return ` { __typename ${inner.join(' ')} }`;
}

/** `firstId`: the variable for the first id. Only root fields use `$one`; a field below them asks about `$other`. */
function argumentsOf(field: GraphQLField<unknown, unknown>, firstId: string): string {
  const given = field.args.filter((argument) => isRequiredArgument(argument) || isOfInterest(argument));
  if (given.length === 0) return '';
  const ids = idArguments(given, firstId);
  return `(${given.map((argument) => `${argument.name}: ${valueOf(argument, ids)}`).join(', ')})`;
}

/**
 * Whether an optional argument is given as well: ids, and `fromCommit`, so that a subscription begins at the first commit and has a result.
 */
function isOfInterest({ name, type }: GraphQLArgument | GraphQLInputField): boolean {
  return getNamedType(type).name === 'ID' || name === 'fromCommit';
}

/** The variable for each id of a field: `firstId`, then `$other`. */
function idArguments(
  values: readonly (GraphQLArgument | GraphQLInputField)[],
  firstId: string,
): ReadonlyMap<string, string> {
  const ids = values.filter(({ type }) => getNamedType(type).name === 'ID');
  return new Map(ids.map(({ name }, position) => [name, position === 0 ? firstId : '$other']));
}

function valueOf(argument: GraphQLArgument | GraphQLInputField, ids: ReadonlyMap<string, string>): string {
  const { name, type } = argument;
  const id = ids.get(name);
  if (id !== undefined) return isList(type) ? '[$one, $other, $present]' : id;
  const association = ids.size > 1 || name === 'newType' ? '"friend"' : '"User"';
  const text = name === 'type' || name === 'newType' ? association : name === 'types' ? '["User"]' : literalOf(type);
  return text;
}

function isList(type: GraphQLInputType): boolean {
  return isListType(isNonNullType(type) ? type.ofType : type);
}

function literalOf(type: GraphQLInputType): string {
  if (isNonNullType(type)) return literalOf(type.ofType);
  if (isListType(type)) return `[${literalOf(type.ofType)}]`;
  if (isEnumType(type)) return type.getValues()[0]?.name ?? 'null';
  if (isInputObjectType(type)) return inputOf(Object.values(type.getFields()), type.isOneOf);
  return literals[type.name] ?? '"x"';
}

const literals: Readonly<Record<string, string>> = {
  Int: '2',
  Float: '2',
  Boolean: 'true',
  LogIndex: '"1"',
  Sequence: '"1"',
  DateTime: '"2026-01-01T00:00:00Z"',
  Picture: `"pictures/${'A'.repeat(43)}"`,
  JSONObject: '{}',
};

function inputOf(fields: readonly GraphQLInputField[], isOneOf: boolean): string {
  const [first] = fields;
  if (isOneOf && first !== undefined) return `{ ${first.name}: ${literalOf(first.type)} }`;
  const given = fields.filter((field) => isRequiredInputField(field) || isOfInterest(field));
  const ids = idArguments(given, '$one');
  return `{ ${given.map((field) => `${field.name}: ${valueOf(field, ids)}`).join(', ')} }`;
}
