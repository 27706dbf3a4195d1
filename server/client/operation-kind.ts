import { Kind, parse, valueFromASTUntyped } from '@0no-co/graphql.web';
import type { AnyVariables } from './operations.ts';

interface SentDocument {
  readonly query: string;
  readonly operationName?: string | null | undefined;
}

/** `live`: a query that has several answers. */
export function kindOf(request: SentDocument): 'query' | 'mutation' | 'live' | 'subscription' {
  // Most queries need not be parsed.
  if (!/\b(mutation|subscription)\b|@(live|defer)\b/.test(request.query)) return 'query';
  const operation = operationOf(request);
  // The node reports what is wrong with the document. Should it accept it, a key does no harm.
  if (operation === undefined) return 'mutation';
  const type: string = operation.operation;
  if (type === 'mutation' || type === 'subscription') return type;
  const isLive = operation.directives?.some(({ name }) => name.value === 'live') ?? false;
  return isLive || request.query.includes('@defer') ? 'live' : 'query';
}

/** How many fields of a mutation have an idempotency key of their own. `body`: the request as it is sent. */
export function ownKeysOf(request: SentDocument, body: string): 'none' | 'some' | 'all' {
  if (!body.includes('idempotencyKey')) return 'none';
  const { variables } = JSON.parse(body) as { readonly variables?: Record<string, unknown> | null };
  const selections = operationOf(request)?.selectionSet.selections ?? [];
  // A fragment may hold fields with keys, and others.
  if (selections.length === 0 || selections.some(({ kind }) => kind !== Kind.FIELD)) return 'some';
  const fields = selections
    .filter((each) => each.kind === Kind.FIELD)
    .filter(({ name }) => name.value !== '__typename');
  const withKey = fields.filter((field) =>
    field.arguments?.some(({ name, value }) => {
      const given = valueFromASTUntyped(value, variables);
      const key = name.value === 'input' ? (given as AnyVariables | null)?.['idempotencyKey'] : undefined;
      return typeof (name.value === 'idempotencyKey' ? given : key) === 'string';
    }),
  );
  if (withKey.length === 0) return 'none';
  return withKey.length === fields.length ? 'all' : 'some';
}

/** The operation that the request chooses from its document. Undefined if the document is not valid. */
function operationOf({ query, operationName }: SentDocument) {
  const operations = definitionsOf(query).filter((each) => each.kind === Kind.OPERATION_DEFINITION);
  return operations.find(({ name }) => name?.value === operationName) ?? operations[0];
}

/** The operations and fragments of a document. There are none if it is not valid. */
export function definitionsOf(query: string) {
  try {
    return parse(query, { noLocation: true }).definitions.filter((each) => 'selectionSet' in each);
  } catch {
    return [];
  }
}
