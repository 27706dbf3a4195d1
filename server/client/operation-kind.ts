import { parse, type ArgumentNode, type FieldNode, type ObjectFieldNode } from '@0no-co/graphql.web';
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
  if (selections.length === 0 || !selections.every(isField)) return 'some';
  const fields = selections.filter(({ name }) => name.value !== '__typename');
  const withKey = fields.filter((field) => field.arguments?.some((argument) => holdsKey(argument, variables)));
  if (withKey.length === 0) return 'none';
  return withKey.length === fields.length ? 'all' : 'some';
}

/** Whether an argument is an idempotency key, or an input that has one. */
function holdsKey({ name, value }: ArgumentNode | ObjectFieldNode, variables?: AnyVariables | null): boolean {
  const given: unknown = 'name' in value ? variables?.[value.name.value] : value;
  // Of all literals, only a string has `block`.
  if (name.value === 'idempotencyKey') return 'block' in value || typeof given === 'string';
  if (name.value !== 'input') return false;
  if ('fields' in value) return value.fields.some((each) => each.name.value !== 'input' && holdsKey(each, variables));
  return typeof (given as AnyVariables | null | undefined)?.['idempotencyKey'] === 'string';
}

/** The enum `Kind` would add all of its names to each page. */
function isField(selection: { readonly kind: string }): selection is FieldNode {
  return selection.kind === 'Field';
}

/** The operation that the request chooses from its document. Undefined if the document is not valid. */
function operationOf({ query, operationName }: SentDocument) {
  try {
    const operations = parse(query, { noLocation: true }).definitions.filter((each) => 'operation' in each);
    return operations.find(({ name }) => name?.value === operationName) ?? operations[0];
  } catch {
    return undefined;
  }
}
