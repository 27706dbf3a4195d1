/** Reads the steps of a path, such as `memberships(role: ADMIN).person`. Rules and `@through` spell them alike. */
import { GraphQLError, Kind, parseConstValue } from 'graphql';
import type { ConstObjectFieldNode, ConstValueNode } from 'graphql';
import { isOneOf, typesIn, type AssociationDeclaration } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { itemsOf } from './type-nodes.ts';
import type { SchemaContext } from './schema-context.ts';
import { readWhere } from './rule-where.ts';

export interface WrittenStep {
  /** All of the step, with its conditions. */
  readonly text: string;
  readonly name: string;
  /** A `+` follows the name. */
  readonly isRepeated: boolean;
  /** What stands in the parentheses. Undefined if the step has none. */
  readonly conditions: string | undefined;
}

/** A name, perhaps with conditions in parentheses, and the dot that follows. */
const stepPattern = /(([^.()]+)(?:\(((?:"(?:[^"\\]|\\.)*"|[^()"])*)\))?)(?:\.(?!$)|$)/gy;

/** Null if the text is not a path. */
export function writtenSteps(path: string): readonly WrittenStep[] | null {
  const found = [...path.matchAll(stepPattern)];
  if (found.map(([whole]) => whole).join('') !== path) return null;
  return found.map(([, text = '', name = '', conditions]) => ({
    text,
    name: name.replace(/\+$/, ''),
    isRepeated: name.endsWith('+'),
    conditions,
  }));
}

/** An error message if the association cannot be followed again from its end. Null: it can. */
export function whyNotRepeatable(
  { name }: WrittenStep,
  { fromType, toType }: AssociationDeclaration,
  declared: SchemaContext['declared'],
): string | null {
  if (typesIn(toType).some((end) => isOneOf(fromType, end))) return null;
  return `repeats ${name}, which leads to a ${entityTypeName(declared, toType)} and cannot go on from there`;
}

/** `type`: the stored names of the types to which the step leads. Returns an error message if its conditions are invalid. */
export function conditionsOfStep(
  { name, conditions }: WrittenStep,
  type: string,
  context: SchemaContext,
): Conditions | string {
  const where = conditions === undefined ? [] : conditionsIn(conditions, type, context);
  return typeof where === 'string' ? `has invalid conditions at ${name}: ${where}` : where;
}

function conditionsIn(text: string, type: string, context: SchemaContext): Conditions | string {
  if (!context.declared.entities.has(type)) return 'it leads to several types, which have no conditions in common';
  try {
    const value = parseConstValue(`{${text}}`);
    const fields = value.kind === Kind.OBJECT ? value.fields.map(withOperator) : [];
    return readWhere(context, { kind: Kind.OBJECT, fields }, type);
  } catch (error) {
    if (error instanceof GraphError) return error.message;
    if (error instanceof GraphQLError) return `${error.message} Write them like (role: ADMIN).`;
    throw error;
  }
}

/** In a step, a value is short for `{ eq: value }`, and a list of values for `{ in: values }`. */
function withOperator(field: ConstObjectFieldNode): ConstObjectFieldNode {
  const { value, name } = field;
  const isFilter = ({ kind }: ConstValueNode): boolean => kind === Kind.OBJECT;
  if (value.kind === Kind.NULL || itemsOf(value).some(isFilter)) return field;
  const operator = { ...name, value: value.kind === Kind.LIST ? 'in' : 'eq' };
  return { ...field, value: { kind: Kind.OBJECT, fields: [{ ...field, name: operator }] } };
}
