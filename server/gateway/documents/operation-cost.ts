/**
 * Estimates what an operation costs before it runs: the number of objects in its answer if every list is as long as requested. Leaf fields
 * cost nothing, since they come with their object. The estimate is compiled once for each operation. If variables determine the length of lists,
 * it is a function of them.
 */
import type {
  GraphQLSchema,
  DocumentNode,
  OperationDefinitionNode,
  SelectionSetNode,
  FieldNode,
  GraphQLField,
  ValueNode,
} from 'graphql';
import {
  Kind,
  isObjectType,
  isInterfaceType,
  getNamedType,
  isCompositeType,
  isListType,
  getNullableType,
} from 'graphql';
import { listLengthDefault } from '#server/graph/limits.ts';
import { limitExceeded } from './document-limits.ts';
import { fragmentOf } from './root-fields.ts';

/** The assumed length of a list without a length argument, such as the nodes of the cluster. */
const listLengthAssumed = 10;
/** Arguments that determine the length of a list, by their value or by their number of items. */
const lengthArguments: ReadonlySet<string> = new Set(['first', 'last', 'count', 'ids']);
/** The length of an argument without a value. */
const notGiven = -1;

type Variables = Readonly<Record<string, unknown>>;
type Estimate = number | ((variables: Variables) => number);

interface Scope {
  readonly schema: GraphQLSchema;
  readonly document: DocumentNode;
  readonly operation: OperationDefinitionNode;
}

export type CostEstimate = (variables: Variables | null | undefined) => number;

/** The estimated number of objects in an answer. The document must be valid; variables may have any value. */
export function estimateCost(scope: Scope): CostEstimate {
  const root = scope.schema.getRootType(scope.operation.operation);
  const estimate = ofSelections(scope, scope.operation.selectionSet, root?.name ?? '', null);
  return (variables) => valueOf(estimate, variables ?? {});
}

/** Throws GraphQLError (LIMIT_EXCEEDED, status 400). */
export function checkCost(cost: number, costMax: number): void {
  if (cost <= costMax) return;
  const message = `the answer may contain ${cost} objects, but at most ${costMax} are allowed: ask for shorter or fewer lists`;
  throw limitExceeded(message, { cost: { estimated: cost, max: costMax } });
}

/** `pageLength`: the requested length of the connection that holds these fields. Fragments that exclude each other are both counted. */
function ofSelections(
  scope: Scope,
  { selections }: SelectionSetNode,
  typeName: string,
  pageLength: Estimate | null,
): Estimate {
  let sum: Estimate = 0;
  for (const selection of selections) {
    if (selection.kind === Kind.FIELD) {
      sum = plus(sum, ofField(scope, selection, typeName, pageLength));
      continue;
    }
    const fragment =
      selection.kind === Kind.INLINE_FRAGMENT ? selection : fragmentOf(scope.document, selection.name.value);
    if (fragment === undefined) continue;
    const inner = fragment.typeCondition?.name.value ?? typeName;
    sum = plus(sum, ofSelections(scope, fragment.selectionSet, inner, pageLength));
  }
  return sum;
}

function ofField(scope: Scope, node: FieldNode, typeName: string, pageLength: Estimate | null): Estimate {
  const type = scope.schema.getType(typeName);
  const field = isObjectType(type) || isInterfaceType(type) ? type.getFields()[node.name.value] : undefined;
  // Introspection is limited by a validation rule of graphql.
  if (field === undefined || node.selectionSet === undefined) return 0;
  const inner = getNamedType(field.type);
  if (!isCompositeType(inner)) return 0;
  const asked = lengthOf(scope, node, field);
  const isList = isListType(getNullableType(field.type));
  const each = plus(1, ofSelections(scope, node.selectionSet, inner.name, isList ? null : asked));
  return isList ? times(asked ?? pageLength ?? listLengthAssumed, each) : each;
}

/** The requested length of a list; null if no argument determines it. Of `first` and `last`, the larger one is read. */
function lengthOf(scope: Scope, node: FieldNode, field: GraphQLField<unknown, unknown>): Estimate | null {
  if (!field.args.some(({ name }) => lengthArguments.has(name))) return null;
  const values = (node.arguments ?? []).filter(({ name }) => lengthArguments.has(name.value)).map(({ value }) => value);
  const lengths = values.map((value) => argumentLength(scope, value));
  const longest = (variables: Variables): number => {
    const length = lengths.reduce<number>((most, each) => Math.max(most, valueOf(each, variables)), notGiven);
    return length === notGiven ? listLengthDefault : length;
  };
  return lengths.every((each) => typeof each === 'number') ? longest({}) : longest;
}

function argumentLength({ operation }: Scope, value: ValueNode): Estimate {
  if (value.kind !== Kind.VARIABLE) return literalLength(value);
  const name = value.name.value;
  const declared = operation.variableDefinitions?.find(({ variable }) => variable.name.value === name);
  const fallback = literalLength(declared?.defaultValue);
  return (variables) => valueLength(variables[name], fallback);
}

function literalLength(value: ValueNode | undefined): number {
  if (value?.kind === Kind.INT) return Math.max(0, Number(value.value));
  if (value?.kind === Kind.LIST) return value.values.length;
  return value?.kind === Kind.STRING ? 1 : notGiven;
}

/** An invalid length is rejected during execution. A variable's default applies only if the variable is missing, not if it is null. */
function valueLength(value: unknown, fallback: number): number {
  if (typeof value === 'number') return Math.max(0, value);
  if (Array.isArray(value)) return value.length;
  return value === null ? notGiven : fallback;
}

function plus(a: Estimate, b: Estimate): Estimate {
  if (typeof a === 'number' && typeof b === 'number') return a + b;
  return (variables) => valueOf(a, variables) + valueOf(b, variables);
}

function times(a: Estimate, b: Estimate): Estimate {
  if (typeof a === 'number' && typeof b === 'number') return a * b;
  return (variables) => valueOf(a, variables) * valueOf(b, variables);
}

function valueOf(estimate: Estimate, variables: Variables): number {
  return typeof estimate === 'number' ? estimate : estimate(variables);
}
