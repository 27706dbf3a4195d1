/**
 * Every code that a client can meet in `errors[].extensions.code`. `docs/reference/errors.md` explains each code and what to do about it.
 */
export const errorCodes = [
  'BAD_INPUT',
  'NOT_FOUND',
  'CONFLICT',
  'TOO_LARGE',
  'LIMIT_EXCEEDED',
  'RATE_LIMITED',
  'UNAUTHENTICATED',
  'FORBIDDEN',
  'PERSISTED_QUERY_NOT_FOUND',
  'NO_LEADER',
  'NO_QUORUM',
  'OUTCOME_UNKNOWN',
  'IDEMPOTENCY_MISMATCH',
  'KEY_EXPIRED',
  'DEADLINE_EXCEEDED',
  'BUSY',
  'OVERLOADED',
  'DATABASE_UNAVAILABLE',
  'DATABASE_BEHIND',
  'PICTURES_UNAVAILABLE',
  'HISTORY_GONE',
  'SCHEMA_DIFFERS',
  'REFUSED',
  'FUNCTION_FAILED',
  'INTERNAL_SERVER_ERROR',
] as const;
export type ErrorCode = (typeof errorCodes)[number];

/** An expected error, as opposed to a bug. The message is for the client; the details go into the error's extensions. */
export class GraphError extends Error {
  override readonly name = 'GraphError';
  readonly code: ErrorCode;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(code: ErrorCode, message: string, details: Readonly<Record<string, unknown>> = {}) {
    super(message);
    this.code = code;
    this.details = details;
  }
}

/** Adds details to an expected error, unless it has them already. Any other error is returned as it is. */
export function withDetails(error: unknown, details: GraphError['details']): unknown {
  return error instanceof GraphError
    ? new GraphError(error.code, error.message, { ...details, ...error.details })
    : error;
}

/** A bug: something happened that should be impossible. It ends the node, unless it only fails one request before anything has changed. */
export class AssertionFailed extends Error {
  override readonly name = 'AssertionFailed';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionFailed(message);
}

/** What programs learn of a refusal beside its code: the field that is wrong, and a code for the cause, which may be the app's own. */
export type RefusalDetails = { readonly field?: string; readonly reason?: string };

/** Takes those two from any object. They are recorded in the log, so only short names count. */
export function refusalDetails({
  field,
  reason,
}: {
  readonly field?: unknown;
  readonly reason?: unknown;
}): RefusalDetails {
  const isName = (value: unknown): value is string => typeof value === 'string' && /^[\w.[\]-]{1,100}$/.test(value);
  return { ...(isName(field) && { field }), ...(isName(reason) && { reason }) };
}

/** What the log records of a refusal. `position`: that of the refused operation, if the command has several. No function can set it. */
export type RecordedDetails = RefusalDetails & { readonly position?: number };

export function recordedDetails(details: GraphError['details']): RecordedDetails {
  const { position } = details;
  return { ...refusalDetails(details), ...(typeof position === 'number' && { position }) };
}
