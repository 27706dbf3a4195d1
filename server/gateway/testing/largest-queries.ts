/**
 * Creates the largest query that the limits allow for each field that leads to objects, so that tests cover all fields, including new ones.
 * Below the field, lists are nested as deep as allowed, with all leaves of each type. The lists are as long as the cost allows, and the whole
 * is repeated under aliases as often as there is space.
 */
import {
  getNamedType,
  isCompositeType,
  isRequiredArgument,
  Kind,
  parse,
  print,
  TypeInfo,
  visit,
  visitWithTypeInfo,
} from 'graphql';
import type {
  ArgumentNode,
  DocumentNode,
  GraphQLField,
  GraphQLNamedType,
  GraphQLSchema,
  OperationDefinitionNode,
} from 'graphql';
import { listLengthMax } from '#server/graph/limits.ts';
import { documentAliasesMax, documentLimitErrors, documentTokensMax } from '../documents/document-limits.ts';
import { estimateCost } from '../documents/operation-cost.ts';
import { fieldDocuments, objectTypesOf } from './field-documents.ts';

export interface LargestQuery {
  /** `Type.field`. */
  readonly field: string;
  /** Takes the same variables as the text of a FieldDocument. */
  readonly text: string;
}

interface Limits {
  readonly depthMax: number;
  readonly costMax: number;
}

export function largestQueries(schema: GraphQLSchema, limits: Limits): readonly LargestQuery[] {
  return fieldDocuments(schema)
    .filter(({ operation, type }) => operation === 'query' && isCompositeType(type))
    .map(({ field, type, selecting }) => {
      const fits = (document: DocumentNode): boolean => isAllowed(schema, repeated(document, 1), limits);
      const nestedTo = (depth: number): DocumentNode => parse(selecting(nested(schema, type, depth)));
      let depth = 0;
      while (depth < limits.depthMax && fits(withLength(schema, nestedTo(depth + 1), 1))) depth += 1;
      const longest = most(listLengthMax, (first) => withLength(schema, nestedTo(depth), first), fits);
      const whole = most(
        documentAliasesMax,
        (times) => repeated(longest, times),
        (document) =>
          isAllowed(schema, document, limits) && tokensIn(print(document)) <= documentTokensMax - tokensLeft,
      );
      return { field, text: print(whole) };
    });
}

/** Space for what a test may add, such as a fragment with `@defer`. */
const tokensLeft = 10;

function tokensIn(text: string): number {
  return text.match(/\.\.\.|"[^"]*"|\w+|[^\s\w,]/g)?.length ?? 0;
}

/** All leaves of the type, and below one of its other fields the same again. */
function nested(schema: GraphQLSchema, type: GraphQLNamedType, depth: number): string {
  if (!isCompositeType(type)) return '';
  const [object] = objectTypesOf(schema, type);
  if (object === undefined) return ' { __typename }';
  const fields = Object.values(object.getFields()).filter(({ args }) => !args.some(isRequiredArgument));
  const leaves = fields.filter((field) => !isCompositeType(getNamedType(field.type))).map(({ name }) => name);
  const further = fields
    .filter((field) => isCompositeType(getNamedType(field.type)))
    .toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];
  const below =
    depth === 0 || further === undefined
      ? ''
      : `${further.name}${nested(schema, getNamedType(further.type), depth - 1)}`;
  return ` { ... on ${object.name} { __typename ${leaves.join(' ')} ${below} } }`;
}

/** Connections and lists make a query larger than single objects. */
function sizeOf({ args, type }: GraphQLField<unknown, unknown>): number {
  return args.some(({ name }) => name === 'first') ? 2 : String(type).startsWith('[') ? 1 : 0;
}

/** The document with each list of this length. */
function withLength(schema: GraphQLSchema, document: DocumentNode, length: number): DocumentNode {
  const info = new TypeInfo(schema);
  return visit(
    document,
    visitWithTypeInfo(info, {
      [Kind.FIELD]: (node) => {
        const argument = info.getFieldDef()?.args.find(({ name }) => name === 'first' || name === 'count');
        if (argument === undefined) return undefined;
        const given: ArgumentNode = {
          kind: Kind.ARGUMENT,
          name: { kind: Kind.NAME, value: argument.name },
          value: { kind: Kind.INT, value: String(length) },
        };
        return {
          ...node,
          arguments: [...(node.arguments ?? []).filter(({ name }) => name.value !== argument.name), given],
        };
      },
    }),
  );
}

/** With `__typename` at the end, so that there is something beside what a test may defer. */
function repeated(document: DocumentNode, times: number): DocumentNode {
  return visit(document, {
    // On leaving, so that the copies are not visited.
    [Kind.OPERATION_DEFINITION]: {
      leave: (node) => {
        const copies = Array.from({ length: times }, (_, nth) =>
          node.selectionSet.selections.map((each) =>
            each.kind === Kind.FIELD ? { ...each, alias: { kind: Kind.NAME, value: `a${nth}` } as const } : each,
          ),
        );
        const last = { kind: Kind.FIELD, name: { kind: Kind.NAME, value: '__typename' } } as const;
        return { ...node, selectionSet: { ...node.selectionSet, selections: [...copies.flat(), last] } };
      },
    },
  });
}

function isAllowed(schema: GraphQLSchema, document: DocumentNode, { depthMax, costMax }: Limits): boolean {
  const [operation] = document.definitions;
  return (
    documentLimitErrors(document, depthMax).length === 0 &&
    estimateCost({ schema, document, operation: operation as OperationDefinitionNode })({}) <= costMax
  );
}

/** What `make` makes of the largest number up to `max` with which it is allowed. It must be allowed with 1. */
function most<Made>(max: number, make: (count: number) => Made, isAllowed: (made: Made) => boolean): Made {
  let [low, high] = [1, max];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (isAllowed(make(middle))) low = middle;
    else high = middle - 1;
  }
  return make(low);
}
