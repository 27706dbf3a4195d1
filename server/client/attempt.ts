/** One attempt to get an answer over HTTP from one node. */
import { throwIfAborted } from './abort.ts';
import type { ClientOptions } from './client-options.ts';
import { reportOf, type Connection } from './connection.ts';
import type { Receive } from './download.ts';
import { failure, type GraphResult, type GraphResultError } from './operations.ts';
import { overHttp1 } from './over-http1.ts';
import { postFile, type HttpAnswer } from './post-file.ts';
import type { Tokens } from './tokens.ts';
import { checkPath, uploadOf, watchTransfer, type FileUpload } from './uploads.ts';

/** Before a larger upload, the node is asked whether it would take it. */
const uncheckedBytesMax = 1_000_000;
/** A download whose progress cannot be seen gets as much time as an upload of this size. */
const unseenDownloadBytes = 100_000_000;

/** The parts of a client that its requests need. */
export interface Sender {
  readonly connection: Connection;
  readonly options: ClientOptions;
  readonly tokens: Tokens;
}

export interface RequestOptions {
  /** Default: `graphql`. */
  readonly path?: string;
  /** Sent instead of the client's token; null: none. */
  readonly token?: string | null;
  /** Sends a new idempotency key, the same for all attempts. */
  readonly hasKey?: boolean;
  /** Some fields of the mutation have a key in their input, which the node uses for them. */
  readonly hasOwnKeys?: boolean;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  readonly unansweredMs?: number | undefined;
  readonly keepalive?: boolean;
  readonly isMutation?: boolean;
  /** Makes the request a GET for a file. */
  readonly receive?: Receive;
  /** For a request that has waited in a queue: how often the session had changed when it was made. */
  readonly changes?: number;
  /** The node may answer with whatever state it has. */
  readonly isAnyState?: boolean;
}

interface AttemptOptions extends RequestOptions {
  readonly key: string | null;
  /** A missing route counts as success. A proxy may lack the route that checks an upload. */
  readonly isOptional?: boolean;
}

/** Sends a request to one node. A large file is sent only if the node would take it. */
export async function attemptAt(
  sender: Sender,
  origin: string,
  body: string | FileUpload,
  options: AttemptOptions,
): Promise<GraphResult> {
  if (typeof body !== 'string' && body.size > uncheckedBytesMax) {
    const path = checkPath(options.path ?? '', body.size);
    const checked = await post(sender, origin, uploadOf(new Uint8Array()), { ...options, path, isOptional: true });
    if (checked.errors) return checked;
  }
  return post(sender, origin, body, options);
}

async function post(
  { connection, options, tokens }: Sender,
  origin: string,
  body: string | FileUpload,
  {
    key,
    token = null,
    signal,
    path = 'graphql',
    keepalive = false,
    isAnyState = false,
    isMutation = false,
    isOptional = false,
    receive,
    timeoutMs = options.timeoutMs ?? 10_000,
  }: AttemptOptions,
): Promise<GraphResult> {
  const { atLeast = () => String(connection.seen) } = options;
  const state = isAnyState ? null : atLeast();
  const isUpload = typeof body !== 'string';
  const headers = {
    'content-type': isUpload ? typeOfUpload(body) : 'application/json',
    accept: 'application/graphql-response+json, application/json',
    ...(key === null ? {} : { 'idempotency-key': key }),
    ...(state === null ? {} : { 'instaface-at-least': state }),
    ...(token === null ? {} : { authorization: `Bearer ${token}` }),
  };
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  // A file may take any time while its node answers. The `fetch` of React Native resolves only when it has all of it.
  const isLong = isUpload || (receive !== undefined && !('body' in Response.prototype));
  let timer = isLong ? undefined : setTimeout(stop, timeoutMs);
  const waitOn = (): void => {
    clearTimeout(timer);
    timer = setTimeout(stop, timeoutMs);
  };
  const bytes = isUpload ? body.size : unseenDownloadBytes;
  const unwatch = isLong ? watchTransfer(stopped, { bytes, origin, timeoutMs }) : null;
  // A file that fills the line may itself be why the client leaves the node.
  const reasons = isUpload || receive ? [signal] : [connection.left, signal];
  for (const reason of reasons) reason?.addEventListener('abort', stop);
  let onAnswered = (): void => {};
  const answered = new Promise<void>((resolve) => (onAnswered = resolve));
  if (isMutation) tokens.mutations.add(answered);
  try {
    throwIfAborted(signal);
    const [url, sending] = [`${origin}/${path}`, { headers, signal: stopped.signal }];
    if (isUpload) {
      const answer = await postFile(url, body, sending);
      return isOptional && [404, 405].includes(answer.status) ? {} : await resultOf(answer, connection);
    }
    const response = await fetch(url, {
      ...(receive ? { method: 'GET' } : { method: 'POST', body }),
      ...sending,
      ...overHttp1(),
      keepalive,
    });
    return await (receive && response.ok ? receive(response, waitOn) : resultOf(response, connection));
  } catch (error) {
    if (!signal?.aborted) connection.leave(origin);
    const { cause = error } = error as Error;
    return { errors: [failure(stopped.signal.aborted ? 'no answer in time' : (cause as Error).message)] };
  } finally {
    tokens.mutations.delete(answered);
    onAnswered();
    clearTimeout(timer);
    unwatch?.();
    for (const reason of reasons) reason?.removeEventListener('abort', stop);
  }
}

async function resultOf(response: HttpAnswer, connection: Connection): Promise<GraphResult> {
  const result = resultIn(await response.text());
  if (!result?.data && !result?.errors?.[0]) return { errors: [proxyError(response.status)] };
  if (result.errors) return { ...result, errors: result.errors.map(coded) };
  connection.see(reportOf(result).index);
  return result;
}

/** The GraphQL result in a response. Null if the text is not JSON. */
function resultIn(text: string): GraphResult | null {
  try {
    return JSON.parse(text) as GraphResult | null;
  } catch {
    return null;
  }
}

/** Statuses that a retry cannot change. 404 is not one, since some proxies answer it while their nodes restart. */
const finalStatus = /^4(0[0-35-7]|1.|22|31|51)/;
const proxyCodes: Readonly<Record<number, string>> = { 401: 'UNAUTHENTICATED', 403: 'FORBIDDEN', 413: 'TOO_LARGE' };

/** The error for an answer that no node has written, such as a proxy's page in HTML. */
function proxyError(status: number): GraphResultError {
  if (!finalStatus.test(`${status}`)) return failure(`the answer (status ${status}) is not a GraphQL answer`);
  const extensions = { code: proxyCodes[status] ?? 'BAD_INPUT', reason: 'PROXY_REFUSED' };
  return { message: `a proxy has refused the request (status ${status})`, extensions };
}

/** A gateway in front of the nodes may answer with errors of its own, without a code. */
function coded(error: GraphResultError): GraphResultError {
  return { ...error, extensions: { ...error.extensions, code: error.extensions?.code ?? 'INTERNAL_SERVER_ERROR' } };
}

/** The type of a Blob is often empty or a guess. The node recognises a picture by its bytes. */
function typeOfUpload({ type }: FileUpload): string {
  return type?.startsWith('image/') ? type : 'application/octet-stream';
}
