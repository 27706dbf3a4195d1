import { OperationTypeNode, Kind, parse, type ExecutionResult, type OperationDefinitionNode } from 'graphql';
import { connection, graph } from '../connection/page-client.ts';
import { tokenNeed } from '../connection/token.ts';

interface Operation {
  readonly query: string;
  readonly operationName?: string | null;
  readonly variables?: Readonly<Record<string, unknown>> | null;
  readonly extensions?: Readonly<Record<string, unknown>> | undefined;
}

/** Subscriptions and live queries go over the socket of the page. A document that does not parse is sent by `post`, and the node returns the error. */
export function isStream({ query, operationName }: Operation): boolean {
  const [only, ...others] = operationsIn(query).filter(({ name }) => !operationName || name?.value === operationName);
  if (only === undefined || others.length > 0) return false;
  const { operation, directives = [] } = only;
  return operation === OperationTypeNode.SUBSCRIPTION || directives.some(({ name }) => name.value === 'live');
}

/** Sends a query or a mutation to the connected node, once and as it is, so that the reader sees what that node answers. */
export async function post(
  { query, operationName, variables, extensions }: Operation,
  ownHeaders: Readonly<Record<string, string>>,
): Promise<ExecutionResult> {
  const token = await graph.token();
  const response = await fetch(`${connection.origin}/graphql`, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      accept: 'application/graphql-response+json, application/json',
      ...(token === null ? {} : { authorization: `Bearer ${token}` }),
      ...Object.fromEntries(new Headers(ownHeaders)),
    },
    body: JSON.stringify({
      query,
      variables: variables ?? {},
      extensions,
      ...(operationName ? { operationName } : {}),
    }),
  });
  if (response.status === 401) tokenNeed.set('asked');
  return (await response.json()) as ExecutionResult;
}

/**
 * Corrects the operation name if the document has a single operation. GraphiQL reads the name a moment after a tab was opened, so a run
 * before that would use the name from the previous tab. A document with several operations, or one that does not parse, is sent unchanged,
 * and the node returns the error.
 */
export function namedByItsDocument<Named extends { readonly query: string; readonly operationName?: string | null }>(
  operation: Named,
): Named {
  const names = operationsIn(operation.query).map(({ name }) => name?.value ?? null);
  const { operationName } = operation;
  if (!operationName || names.length !== 1 || names[0] === operationName) return operation;
  return { ...operation, operationName: names[0] };
}

/** Empty if the document does not parse. */
function operationsIn(query: string): readonly OperationDefinitionNode[] {
  try {
    return parse(query, { noLocation: true }).definitions.filter((each) => each.kind === Kind.OPERATION_DEFINITION);
  } catch {
    return [];
  }
}
