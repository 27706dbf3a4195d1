/** The validation rules of graphql-js, adapted to the `where` and `orderBy` of lists. */
import {
  getEnterLeaveForKind,
  getNamedType,
  getNullableType,
  GraphQLError,
  isEnumType,
  isInputObjectType,
  Kind,
  OverlappingFieldsCanBeMergedRule,
  specifiedRules,
  typeFromAST,
  ValuesOfCorrectTypeRule,
  VariablesInAllowedPositionRule,
} from 'graphql';
import type { ASTVisitor, GraphQLInputObjectType, ValidationContext } from 'graphql';

/** `field-conflicts.ts` applies the rule that is left out. */
export const validationRules = specifiedRules
  .filter((rule) => rule !== OverlappingFieldsCanBeMergedRule)
  .map((rule) => (rule === VariablesInAllowedPositionRule ? variablePositionsRule : rule))
  .map((rule) => (rule === ValuesOfCorrectTypeRule ? valuesRule : rule));

/** Whether this is the type of a list's `where` or `orderBy`. */
export function isListInput(type: unknown): type is GraphQLInputObjectType {
  return isInputObjectType(type) && /\w(?:Filter|Order)$/.test(type.name);
}

/** Says why a property is missing in such a type. graphql-js only says that it is missing. */
export function unknownPropertyMessage(name: string, type: GraphQLInputObjectType): string {
  return `Field "${name}" is not defined by type "${type.name}". Lists are filtered and sorted by properties with @index, and by createdAt and updatedAt.`;
}

/** Says what can be grouped. Null: the type is not that of `by` in an aggregate, or it has this value. */
export function unknownGroupingMessage(name: string, type: unknown): string | null {
  if (!isEnumType(type) || !/\wAggregate_*Key$/.test(type.name) || type.getValue(name)) return null;
  const names = type.getValues().map((each) => each.name);
  return `Value "${name}" does not exist in "${type.name}" enum. Entities are grouped by properties with @index: ${names.join(', ')}. To group by an association, ask each entity at its other end for the aggregate of its list.`;
}

function valuesRule(context: ValidationContext): ASTVisitor {
  const visitor = ValuesOfCorrectTypeRule(context);
  return {
    ...visitor,
    EnumValue(node, ...location) {
      const message = unknownGroupingMessage(node.value, getNamedType(context.getInputType()));
      if (message === null) getEnterLeaveForKind(visitor, Kind.ENUM).enter?.(node, ...location);
      else context.reportError(new GraphQLError(message, { nodes: node }));
    },
    ObjectField(node, ...location) {
      const type = getNamedType(context.getParentInputType());
      if (!context.getInputType() && isListInput(type))
        context.reportError(new GraphQLError(unknownPropertyMessage(node.name.value, type), { nodes: node }));
      else getEnterLeaveForKind(visitor, Kind.OBJECT_FIELD).enter?.(node, ...location);
    },
  };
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
