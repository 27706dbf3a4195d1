import { GraphQLError, OperationTypeNode, getDirectiveValues } from 'graphql';
import type { ClientRole } from '#server/config/config.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Consistency } from '#server/cluster/node-service.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { TrackedRead } from '../context/call-reads.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import type { RequestDetails } from '../operation/operation-context.ts';
import type { CompiledOperation } from '../documents/compiled-document.ts';
import { checkCost } from '../documents/operation-cost.ts';
import { checkRole } from '../rules/roles.ts';
import { requestError } from '../client-errors.ts';
import type { ResponseCacheKey } from './response-cache.ts';
import type { Reuse } from '../context/reuse.ts';
import { variableValuesOf } from './compiled-inputs.ts';

/** An operation counts once in the rate of its client, however many functions it calls. */
const asyncFieldsMax = 8;

/** An operation that a client has sent, or that is executed for an event of a subscription. */
export interface OperationRequest extends RequestDetails {
  readonly operation: CompiledOperation;
  readonly variableValues?: Readonly<Record<string, unknown>> | null | undefined;
  /** The header `instaface-at-least`; 0: none. */
  readonly atLeast: LogIndex;
  /** The header `idempotency-key`, for mutations without `idempotencyKey` in their input. */
  readonly idempotencyKey?: string | null;
  /** A query without `@live` is answered like one with it. */
  readonly isLive?: boolean;
  /** The key under which the client's subscriptions are counted. */
  readonly client: string;
  readonly role: ClientRole;
  /** An operator has sent it with the rights of a person. */
  readonly isOfOperator?: true | undefined;
  /** An operator asks for the plans of its lists. It is then executed, and nothing of it is cached. Only `prepare` sets this. */
  readonly wantsPlans?: true;
  /** The open subscriptions of its connection. The engine adds and removes them. */
  readonly subscriptions?: Set<OperationRequest> | undefined;
  /** The live queries of its connection. Each adds and removes itself. */
  readonly liveQueries?: Set<LiveProgress> | undefined;
  /** The key of its cached response, made from the request as sent. Undefined: unknown. Null: it is not cached. */
  readonly cacheKey?: ResponseCacheKey | null | undefined;
  /** The data is sent as JSON, and nothing else is done with it: it may be a `JsonText`. */
  readonly asText?: boolean;
  /**
   * Each result of a query or subscription waits for this, which closes the connection if the session has ended. So no result is sent that was read
   * after the end. Never rejects.
   */
  readonly beforeResult?: (() => MaybePromise<void>) | undefined;
  /** Called before the answer is returned, with the dependencies that it was read from. */
  readonly onRead?: (read: WhatWasRead) => void;
}

/** How far a live query has followed the log. */
export interface LiveProgress {
  /** The last answer that was sent includes all commits up to this index. Infinity: all that this thread has applied. */
  readonly shownIndex: number;
}

/** What an answer was read from, and who may get it from the cache. */
export interface WhatWasRead extends TrackedRead {
  readonly reuse: Reuse;
}

/** How to execute a request. It is determined before the operation runs. */
export interface OperationPlan {
  readonly consistency: Consistency;
  readonly atLeast: LogIndex;
  /** The objects that its answer may hold. */
  readonly cost: number;
}

/** Throws GraphQLError if the client's role does not allow the operation, it may cost too much, or its `@read` is invalid. */
export function planOperation(request: OperationRequest, costMax: number): OperationPlan {
  const { operation, variableValues } = request;
  checkRole(operation.neededRole, request.role);
  if (operation.asyncFields.size > asyncFieldsMax)
    throw requestError('LIMIT_EXCEEDED', `an operation may have at most ${asyncFieldsMax} async fields`);
  const cost = operation.cost(variableValues);
  checkCost(cost, costMax);
  // A mutation is sent without waiting. Its later reads include its commit.
  if (operation.type !== OperationTypeNode.QUERY) return { consistency: 'LOCAL', atLeast: request.atLeast, cost };
  const read = readDirective(request);
  const atLeast = Math.max(read.atLeast, request.atLeast) as LogIndex;
  return { consistency: read.consistency, atLeast, cost };
}

function readDirective(request: OperationRequest): { readonly consistency: Consistency; readonly atLeast: number } {
  // The schema has checked the values: @read takes a Consistency and a LogIndex.
  const values = directiveValues(request, 'read') as
    | { readonly consistency: Consistency; readonly atLeast?: number | null }
    | undefined;
  return { consistency: values?.consistency ?? 'SESSION', atLeast: values?.atLeast ?? 0 };
}

/** The arguments of the operation's directive of this name; undefined without one. Throws GraphQLError if the variables cannot be read. */
export function directiveValues(
  { operation, variableValues }: Pick<OperationRequest, 'operation' | 'variableValues'>,
  name: string,
): Readonly<Record<string, unknown>> | undefined {
  const { definition, document } = operation;
  const directive = document.schema.getDirective(name);
  if (!definition.directives?.length || !directive) return undefined;
  const variables = operation.program.variables(variableValues);
  if (variables.errors !== undefined) throw variables.errors[0] ?? new GraphQLError('The variables cannot be read.');
  return getDirectiveValues(directive, definition, variableValuesOf(variables.coerced));
}

/**
 * The header `idempotency-key` gives a key to each mutation whose input has none. Several mutations of one operation each get their own,
 * `KEY/RESPONSE_KEY`. The cluster limits it like one in the input.
 *
 * The function throws GraphError (BAD_INPUT) if the header cannot be read, so only mutations that need it fail.
 */
export function keysFromHeader(
  header: string,
  { rootFields }: CompiledOperation,
): (responseKey: string | number) => string {
  return (responseKey) => {
    const key = readKey(header);
    const mutations = new Set(rootFields.flatMap((field) => (field.isMeta ? [] : field.responseKey)));
    return mutations.size === 1 ? key : `${key}/${responseKey}`;
  };
}

/** The key, bare or as a string of RFC 8941, which draft-ietf-httpapi-idempotency-key-header requires. */
function readKey(header: string): string {
  const [, quoted, bare] = /^(?:"((?:[ !#-[\]-~]|\\["\\])*)"|((?!")[ -~]*))$/.exec(header) ?? [];
  const key = quoted?.replace(/\\(.)/g, '$1') ?? bare;
  if (key !== undefined) return key;
  // Other characters arrive differently, depending on the client, so a retry could get another key.
  throw new GraphError('BAD_INPUT', 'the header idempotency-key must be a key of ASCII characters, bare or in quotes');
}
