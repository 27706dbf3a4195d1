import { randomUUID } from 'node:crypto';
import { GraphQLError } from 'graphql';
import { GraphError, errorCodes, type ErrorCode } from '#server/graph/errors.ts';
import type { Commit } from '#server/cluster/node-service.ts';
import type { Log } from '#server/observability/logger.ts';

/** Some messages repeat what the client has sent, which may be long. */
const messageCharactersMax = 2_000;
/** For all errors of one answer. */
const errorCharactersMax = 512 * 1024;

export const unexpectedMessage = 'An unexpected error occurred on this node. Its log has the details under this id.';

/** The errors that one answer can list: the first one, and of the others those that fit. */
export function fittingErrors(errors: readonly GraphQLError[]): readonly GraphQLError[] {
  let length = 0;
  return errors.filter(
    (error, position) => (length += JSON.stringify(error).length) <= errorCharactersMax || position === 0,
  );
}

/**
 * Converts an error to the form that clients see. Expected errors keep their code. All others become INTERNAL_SERVER_ERROR with an id that
 * can be looked up in the log. An error that is already in this form is returned unchanged.
 */
export function clientError(error: unknown, log: Log, requestId?: string): GraphQLError {
  const original = originOf(error);
  const at = error instanceof GraphQLError ? error : null;
  if (original instanceof GraphError) {
    return located(at, original.message, { ...detailsOf(original), code: original.code });
  }
  if (original instanceof GraphQLError) {
    return isForClients(original) && at === original
      ? original
      : located(at, at?.message ?? original.message, codeOf(original));
  }
  const errorId = randomUUID();
  log.error({ errorId, requestId, err: original, path: at?.path }, 'an operation failed with an unexpected error');
  return located(at, unexpectedMessage, {
    code: 'INTERNAL_SERVER_ERROR',
    errorId,
  });
}

/** The details of an error, written as in the schema. If the refusal is recorded in the log, the details name its commit. */
function detailsOf({ details }: GraphError): Record<string, unknown> {
  const commit = details['commit'];
  if (!isCommit(commit)) return { ...details };
  const { index, term, leader, replayed, time } = commit;
  return {
    ...details,
    commit: { index: String(index), term, leader, replayed, committedAt: new Date(time).toISOString() },
  };
}

function isCommit(value: unknown): value is Commit {
  return typeof value === 'object' && value !== null && 'index' in value && 'time' in value;
}

/** The error that was thrown first, without GraphQL's wrappers. */
function originOf(error: unknown): unknown {
  if (error instanceof GraphQLError && error.originalError !== undefined) return originOf(error.originalError);
  return error;
}

export function isForClients(error: GraphQLError): boolean {
  const code = error.extensions['code'];
  return errorCodes.some((known) => known === code);
}

/** The code of an error of GraphQL itself, with its HTTP status: BAD_INPUT for syntax errors, validation errors and invalid values. */
function codeOf(error: GraphQLError): Record<string, unknown> {
  const { code, http } = error.extensions;
  return { ...(http === undefined ? {} : { http }), code: isForClients(error) ? code : 'BAD_INPUT' };
}

export function located(at: GraphQLError | null, message: string, extensions: Record<string, unknown>): GraphQLError {
  const isLong = message.length > messageCharactersMax;
  const error = new GraphQLError(isLong ? `${message.slice(0, messageCharactersMax)}…` : message, {
    path: at?.path ?? null,
    extensions,
  });
  // Given nodes, graphql-js would count the lines of the document again for each error.
  return Object.assign(error, { locations: at?.locations });
}

const statusOfCode: ReadonlyMap<unknown, number> = new Map<ErrorCode, number>([
  ['INTERNAL_SERVER_ERROR', 500],
  ['OVERLOADED', 503],
]);

/** The error of an operation that was not executed at all, with the HTTP status that GraphQL over HTTP requires. */
export function asRequestError(error: GraphQLError): GraphQLError {
  if (error.extensions['http'] !== undefined) return error;
  const status = statusOfCode.get(error.extensions['code']) ?? 400;
  // `spec`: with the older content type application/json the status stays 200, as GraphQL over HTTP specifies.
  return located(error, error.message, { ...error.extensions, http: { status, spec: status === 400 } });
}

/** `spec`: the error belongs to the document. With the content type application/json, the status then stays 200, as GraphQL over HTTP specifies. */
type HttpStatus = { readonly status: number; readonly spec?: true };

/** The error of a request that is not executed. By default it belongs to the document. */
export function requestError(code: ErrorCode, message: string, http: HttpStatus = { status: 400, spec: true }) {
  return new GraphQLError(message, { extensions: { code, http } });
}

/** The error of a request that cannot be understood. */
export function badRequest(message: string): GraphQLError {
  return requestError('BAD_INPUT', message, { status: 400 });
}
