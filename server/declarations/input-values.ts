/** Reads and prints GraphQL inputs outside of an operation, and words what is wrong with inputs. */
import { coerceInputValue, Kind, print, validateInputValue } from 'graphql';
import type { ArgumentNode, GraphQLError, GraphQLInputType, ObjectFieldNode, ValueNode } from 'graphql';

/** Coerces a value. `refuse` gets the first mistake, and its path within the value. */
export function coercedInput(
  value: unknown,
  type: GraphQLInputType,
  refuse: (message: string, path: readonly (string | number)[]) => never,
): unknown {
  validateInputValue(value, type, (error, path) => refuse(inputMessage(error), path));
  return coerceInputValue(value, type);
}

/** A literal in one line. The texts of rules are stored and compared, so their format must not follow that of graphql-js. */
export function valueText(value: ValueNode): string {
  if (value.kind === Kind.LIST) return `[${value.values.map(valueText).join(', ')}]`;
  if (value.kind !== Kind.OBJECT) return print(value);
  return `{${value.fields.map(memberText).join(', ')}}`;
}

export function memberText({ name, value }: ArgumentNode | ObjectFieldNode): string {
  return `${name.value}: ${valueText(value)}`;
}

const unknownField =
  /^Expected value of type "(?<type>\w+)" not to include unknown field "(?<name>.*?)"(?:, found|\.(?<suggestion> Did you mean .*?\?) Found): .*/s;
const missingField = /^Expected value of type "(?<type>\w+)" to include required field "(?<name>\w+)", found: .*/s;
const listForObject = /(?<=^Expected value of type "\w+" to be an object, found: )\[.*/s;

/** If a field is unknown or missing, or a list stands for an object, graphql-js repeats the whole value. This leaves it out, since it may be large or hold a password. */
export function inputMessage({ message }: GraphQLError): string {
  return message
    .replace(unknownField, 'Field "$<name>" is not defined by type "$<type>".$<suggestion>')
    .replace(missingField, 'Field "$<name>" of type "$<type>" is required, and was not provided.')
    .replace(listForObject, 'a list.');
}
