import { hash } from 'node:crypto';
import { OperationTypeNode, type GraphQLError } from 'graphql';
import * as is from '#consensus/collections/checks.ts';
import type { MutationAnswer } from '#server/cluster/node-service.ts';
import { CallReads } from '#server/gateway/context/call-reads.ts';
import type { Caller, CallerCheck } from '#server/gateway/context/caller.ts';
import { hasPassingError } from '#server/gateway/execution/live-queries.ts';
import type { OperationEngine } from '#server/gateway/execution/operation-engine.ts';
import { RequestIds } from '#server/gateway/http/request-ids.ts';
import { GraphError, refusalDetails, type ErrorCode } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { JobError, SentByJob } from './job-client.ts';
import { mutateOnce, type Receipts } from './job-receipts.ts';

/** How long an operation of a function may take, since nobody can cancel it. */
const deadlineMs = 60_000;
/** A function may catch a temporary error, whose end no commit shows. Its live query runs again after this time. */
const retryMs = 1_000;
export const operator = { client: 'the jobs of the app', owner: 'jobs', role: 'operate' } as const;
const none = 0 as LogIndex;
const isReport = is.fields({ index: is.string });

export interface OperationAnswer {
  readonly data: unknown;
  /** The first one. */
  readonly error: JobError | null;
  /** For the mutations that this operation has executed, also if others have failed. */
  readonly receipts: Receipts;
  /** The latest commit that it includes. */
  readonly index: LogIndex;
}

/** A function that is running for a caller. */
export interface RunningCall {
  readonly caller: Caller;
  readonly mayMutate: boolean;
  /** The latest commit that it has made or seen. */
  index: LogIndex;
}

interface ChargedOperation extends SentByJob {
  /** The client that has asked for its job, and whose share of the node it takes. */
  readonly client?: string | undefined;
}

/** `known`: the receipts that a job has so far. */
export type ExecuteOperation = (
  operation: ChargedOperation,
  known: Receipts,
  call?: RunningCall,
) => Promise<OperationAnswer>;

interface Gateway {
  readonly engine: OperationEngine;
  /** Checks the tokens of callers. Absent if the graph has no port, since no caller has a token then. */
  readonly access?: CallerCheck;
}

/** Executes the operations of an app's async functions, with the rights of an operator, of their caller or of a person. */
export function operationsAt({ access, engine }: Gateway, node: string): ExecuteOperation {
  const requestIds = new RequestIds(node);
  return async ({ query, variables, idempotencyKey, isOfCaller, subject, client: charged }, known, call) => {
    const added = new Map<string, MutationAnswer>();
    const client = isOfCaller
      ? call?.caller
      : subject === undefined
        ? operator
        : await clientWith(subject, engine, call);
    if (client instanceof GraphError) return refused(client.code, client.message);
    if (!client?.role) return refused('UNAUTHENTICATED', 'the caller has no valid token');
    const reads = CallReads.of(call?.caller.liveRun);
    const checkCaller = async () => {
      const refusal = isOfCaller && call ? await access?.refusalOf(call.caller) : null;
      if (refusal) reads?.outdateAt(Date.now() + retryMs);
      return refusal;
    };
    const before = await checkCaller();
    if (before) return refused(before.code, before.message);
    const request = engine.prepare(
      { query, variables },
      {
        ...client,
        // A caller is also charged for what its function does as an operator.
        client: call?.caller.client ?? charged ?? operator.client,
        role: client.role,
        isOfFunction: true,
        atLeast: call?.index ?? none,
        idempotencyKey,
        requestId: call?.caller.requestId ?? requestIds.next(),
        signal: AbortSignal.timeout(deadlineMs),
        aroundMutation: (mutation, mutate) => mutateOnce(mutation, mutate, { known, added }),
        ...(reads && { onRead: reads.note }),
      },
    );
    const isMutation = 'operation' in request && request.operation.type === OperationTypeNode.MUTATION;
    if (call?.mayMutate === false && isMutation)
      return refused('FUNCTION_FAILED', 'the function of a query cannot execute a mutation');
    const result =
      'errors' in request ? { ...request, data: null, extensions: undefined } : await engine.answer(request, 'one');
    if (hasPassingError(result)) reads?.outdateAt(Date.now() + retryMs);
    // A node that is behind may learn only during a query that the session has ended. The leader checks mutations.
    const after = isMutation ? null : await checkCaller();
    if (after) return refused(after.code, after.message);
    const report = result.extensions?.['instaface'];
    const made = {
      receipts: Object.fromEntries(added),
      index: isReport(report) ? (Number(report.index) as LogIndex) : none,
    };
    const errors = result.errors ?? [];
    const [error] = errors;
    const data: unknown = JSON.parse(JSON.stringify(result.data ?? null));
    if (error === undefined) return { ...made, data, error: null };
    const { code, field, reason } = error.extensions;
    const details = refusalDetails({ field, reason });
    const isBug =
      'errors' in request || request.operation.type === OperationTypeNode.SUBSCRIPTION || errors.some(isUnknownInput);
    return { ...made, data, error: { message: error.message, code: String(code), details, ...(isBug && { isBug }) } };
  };
}

/** The client that has this name, or why there is none. */
async function clientWith(name: string | null, engine: OperationEngine, call: RunningCall | undefined) {
  const client = await engine.actingAs(name, call?.index).catch((error: unknown) => {
    if (error instanceof GraphError) return error;
    throw error;
  });
  if (client instanceof GraphError) return client;
  if (client.actor?.subject !== client.subject)
    return new GraphError('BAD_INPUT', 'as() needs a schema with people: mark a type with @subject');
  // These idempotency keys are apart from those of the operator, and from those that the person sends.
  const owner = `${operator.owner} as ${hash('sha256', JSON.stringify(name), 'base64url').slice(0, 32)}`;
  return { ...client, owner };
}

/**
 * Whether a variable has a field that its type lacks. A function chooses the names, while the values may be its
 * caller's. graphql-js tells these errors apart only by their messages.
 */
function isUnknownInput({ message, path }: GraphQLError): boolean {
  return path === undefined && /; Field "\w+" is not defined by type "/.test(message);
}

function refused(code: ErrorCode, message: string): OperationAnswer {
  return { data: null, error: { code, message }, receipts: {}, index: none };
}
