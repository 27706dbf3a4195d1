import type { GraphiQLProps } from 'graphiql';
import { OperationTypeNode, Kind, parse, type ExecutionResult, type OperationDefinitionNode } from 'graphql';
import type { Sink } from '#server/client/client.ts';
import { endable } from '#server/client/endable.ts';
import { iterate } from '#server/client/iterate.ts';
import { connection, graph } from '../connection/page-client.ts';
import { tokenNeed } from '../connection/token.ts';
import { plansOption } from './plans-switch.tsx';

type Transport = NonNullable<GraphiQLProps['transport']>;
type TransportRequest = Parameters<Transport['send']>[0];
type TransportResponse = Awaited<Extract<ReturnType<Transport['send']>, Promise<unknown>>>;

interface Operation {
  readonly query: string;
  readonly operationName?: string;
  readonly variables: Readonly<Record<string, unknown>>;
  readonly extensions: Readonly<Record<string, unknown>> | undefined;
}

/** Runs the operations of GraphiQL over the page's own connection. */
export const transport: Transport = {
  url: '/graphql',
  method: 'POST',
  supportedMethods: ['POST'],
  send(request) {
    const { query, operationName, variables = {} } = request;
    // GraphiQL asks for the schema by itself. That answer is long and has no plans, so it should come from the cache.
    const extensions = operationName === 'IntrospectionQuery' ? undefined : plansOption();
    const operation = { query, variables, extensions, ...(operationName ? { operationName } : {}) };
    return isStream(operation) ? stream(operation) : post(operation, request);
  },
};

/** Subscriptions and live queries go over the socket of the page. A document that does not parse is sent by `post`, and the node returns the error. */
function isStream({ query, operationName }: Operation): boolean {
  const [only, ...others] = operationsIn(query).filter(({ name }) => !operationName || name?.value === operationName);
  if (only === undefined || others.length > 0) return false;
  const { operation, directives = [] } = only;
  return operation === OperationTypeNode.SUBSCRIPTION || directives.some(({ name }) => name.value === 'live');
}

function stream(operation: Operation): AsyncIterable<TransportResponse> {
  const startMs = performance.now();
  const start = (sink: Sink<TransportResponse>) =>
    graph.subscribe(operation, { ...sink, next: (body: ExecutionResult) => sink.next(responseOf(body, startMs)) });
  return endable((returned) => iterate(start, { returned }));
}

/** Sends a query or a mutation to the connected node, once and as it is, so that the reader sees what that node answers. */
async function post(operation: Operation, { headers, signal }: TransportRequest): Promise<TransportResponse> {
  const token = await graph.token();
  const startMs = performance.now();
  const response = await fetch(`${connection.origin}/graphql`, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      accept: 'application/graphql-response+json, application/json',
      ...(token === null ? {} : { authorization: `Bearer ${token}` }),
      ...Object.fromEntries(new Headers(headers)),
    },
    body: JSON.stringify(operation),
    signal: signal ?? null,
  });
  const { status, statusText } = response;
  if (status === 401) tokenNeed.set('asked');
  const answer = responseOf((await response.json()) as ExecutionResult, startMs);
  return response.ok && !answer.ok ? answer : { ...answer, ok: response.ok, status, statusText };
}

/** GraphiQL shows the status 200 in green, also if the answer has errors. For the status 0 it shows «Error». */
function responseOf(body: ExecutionResult, startMs: number): TransportResponse {
  const ok = body.errors === undefined;
  return { ok, ...(!ok && { status: 0 }), body, timing: { totalMs: performance.now() - startMs }, size: {} };
}

/** Empty if the document does not parse. */
function operationsIn(query: string): readonly OperationDefinitionNode[] {
  try {
    return parse(query, { noLocation: true }).definitions.filter((each) => each.kind === Kind.OPERATION_DEFINITION);
  } catch {
    return [];
  }
}
