/** The validation rules of graphql-js, adapted to the `where` and `orderBy` of lists, and to released clients. */
import {
  DeferStreamDirectiveLabelRule,
  DeferStreamDirectiveOnRootFieldRule,
  DeferStreamDirectiveOnValidOperationsRule,
  getNullableType,
  GraphQLError,
  isEnumType,
  isInputObjectType,
  MaxFragmentReuseRule,
  OverlappingFieldsCanBeMergedRule,
  specifiedRules,
  StreamDirectiveOnListFieldRule,
  typeFromAST,
  ValuesOfCorrectTypeRule,
  VariablesInAllowedPositionRule,
} from 'graphql';
import type { ASTVisitor, GraphQLInputObjectType, GraphQLSchema, ValidationContext, ValidationRule } from 'graphql';
import { inputMessage } from '#server/declarations/input-values.ts';

const leftOut: ReadonlySet<ValidationRule> = new Set([
  // `field-conflicts.ts` applies it.
  OverlappingFieldsCanBeMergedRule,
  // The size of a document with its fragments has a limit of its own.
  MaxFragmentReuseRule,
  // Our `@defer` is accepted wherever a fragment can stand, and there is no `@stream`.
  DeferStreamDirectiveLabelRule,
  DeferStreamDirectiveOnRootFieldRule,
  DeferStreamDirectiveOnValidOperationsRule,
  StreamDirectiveOnListFieldRule,
]);

export const validationRules = specifiedRules
  .filter((rule) => !leftOut.has(rule))
  .map((rule) => (rule === VariablesInAllowedPositionRule ? variablePositionsRule : rule))
  .map((rule) => (rule === ValuesOfCorrectTypeRule ? valuesRule : rule));

/** Whether this is the type of a list's `where` or `orderBy`. */
function isListInput(type: unknown): type is GraphQLInputObjectType {
  return isInputObjectType(type) && /\w(?:Filter|Order)$/.test(type.name);
}

const unknownName =
  /^(?:Field ".*?" is not defined by type "(?<input>\w+)"|Value ".*?" does not exist in "(?<keys>\w+)" enum)\./s;

/** What is wrong with a literal or a variable. If a list cannot be filtered, sorted or grouped by a name, it says why. */
export function inputMessageIn(schema: GraphQLSchema, error: GraphQLError): string {
  const message = inputMessage(error);
  const found = unknownName.exec(message);
  if (found === null) return message;
  const type = schema.getType(found.groups?.['input'] ?? found.groups?.['keys'] ?? '');
  if (isListInput(type))
    return `${found[0]} Lists are filtered and sorted by properties with @index, and by createdAt and updatedAt.`;
  if (!isEnumType(type) || !/\wAggregate_*Key$/.test(type.name)) return message;
  const names = type.getValues().map((each) => each.name);
  return `${found[0]} Entities are grouped by properties with @index: ${names.join(', ')}. To group by an association, ask each entity at its other end for the aggregate of its list.`;
}

function valuesRule(context: ValidationContext): ASTVisitor {
  const reportError = (error: GraphQLError): void =>
    context.reportError(new GraphQLError(inputMessageIn(context.getSchema(), error), { nodes: error.nodes ?? null }));
  return ValuesOfCorrectTypeRule(Object.assign(Object.create(context), { reportError }));
}

/** The rule of graphql-js, which does not see the uses of variables that have a former type. */
function variablePositionsRule(context: ValidationContext): ASTVisitor {
  const getRecursiveVariableUsages: ValidationContext['getRecursiveVariableUsages'] = (operation) => {
    const definitions = new Map(operation.variableDefinitions?.map((each) => [each.variable.name.value, each]));
    return context.getRecursiveVariableUsages(operation).filter(({ node, type }) => {
      const given = definitions.get(node.name.value)?.type;
      return !given || !isFormerType(getNullableType(typeFromAST(context.getSchema(), given)), type);
    });
  };
  return VariablesInAllowedPositionRule(Object.assign(Object.create(context), { getRecursiveVariableUsages }));
}

/**
 * When a property of a list's associations gets an index, its `where` and `orderBy` get new types, which have all former fields and more.
 * Existing clients still send the former types, so they are accepted.
 */
function isFormerType(former: unknown, present: unknown): boolean {
  if (former === present || !isListInput(former) || !isInputObjectType(present)) return false;
  const fields = present.getFields();
  // `and`, `or` and `not` take the filter itself.
  return Object.values(former.getFields()).every(
    ({ name, type }) => String(fields[name]?.type) === String(type).replace(former.name, present.name),
  );
}
