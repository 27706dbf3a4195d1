import { print } from '@0no-co/graphql.web';
import { changePasswordMutation, nodesQuery, renewSessionMutation, signInMutation } from '#schema/client-documents.ts';
import { confirmEmailMutation } from '#schema/link-documents.ts';
import { endable } from './endable.ts';
import { Connection, pauseAfter, reportOf, type Sink, type StreamRequest } from './connection.ts';
import type { Receive } from './download.ts';
import { takeHandOver } from './hand-over.ts';
import { newKey } from './idempotency-key.ts';
import type { SessionStore } from './mirrored-store.ts';
import { kindOf, ownKeysOf } from './operation-kind.ts';
import {
  type Answer,
  dataOf,
  failure,
  type Follow,
  GraphError,
  type GraphResult,
  type GraphResultError,
  isTransient,
  type Operations,
  type TypedDocument,
  type VariablesAnd,
} from './operations.ts';
import { postFile, type HttpAnswer } from './post-file.ts';
import { SessionKeeper, type Session } from './session.ts';
import { TokenRefusals } from './token-refusals.ts';
import {
  checkPath,
  filePath,
  uploadOf,
  UploadQueue,
  watchTransfer,
  type FileOptions,
  type FileUpload,
} from './uploads.ts';

export * from './operations.ts';
export { sessionFields } from '#schema/client-documents.ts';
export { downloadMyData } from './download.ts';
export { withLinkAsProof } from './link-as-proof.ts';
export { readAccountLink, requestSignInLink, type AccountLink } from './mailed-links.ts';
export { urqlTransport, type UrqlTransport } from './urql-transport.ts';
export type { SessionStore } from './mirrored-store.ts';
export type { UploadProgress } from './post-file.ts';
export type { Session } from './session.ts';
export type { FileOptions } from './uploads.ts';
export type { Connection, ConnectionState, Endpoint, Sink } from './connection.ts';

/** The text of a document, or a document of one of these tools, also as a syntax tree. */
export type AnyDocument = string | { readonly kind: string } | TypedDocument<unknown, never>;

type UntypedDocument = string | { readonly kind: string; readonly __apiType?: never };

export interface Operation {
  readonly query?: AnyDocument | undefined;
  readonly variables?: object | null | undefined;
  readonly operationName?: string | null | undefined;
  readonly extensions?: Readonly<Record<string, unknown>> | undefined;
  /**
   * How long a query or a mutation is tried while no node answers at all. This time does not count for the client's `patienceMs`, which
   * still limits all other failures. Default: `patienceMs`.
   */
  readonly unansweredMs?: number | undefined;
  /** How long one node may take to answer it. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Whether a browser sends it also while the page is closed. Such operations must be small: browsers allow 64 kB at a time. */
  readonly keepalive?: boolean | undefined;
}

type Token = string | null | undefined;

export interface ClientOptions {
  /**
   * The access token, or a function that returns it. The function is called for each request and each connection. `isRefused`: a node has
   * refused the last token, so get another one. Null: none. Default: INSTAFACE_TOKEN, in Node, unless the client has a
   * `storage`, or somebody has tried to sign in or out with it.
   */
  readonly token?: Token | ((isRefused: boolean) => Token | Promise<Token>);
  /** For operators: the subject of the person with whose rights the client reads and writes. */
  readonly as?: string | undefined;
  /** Where the session is kept, such as `localStorage` or React Native's AsyncStorage. Default: in memory. */
  readonly storage?: SessionStore | undefined;
  /** How long a query or a mutation is tried, at all nodes together. Default: 30 seconds. */
  readonly patienceMs?: number | undefined;
  /** How long one node may take to answer. Default: 10 seconds. */
  readonly timeoutMs?: number | undefined;
  /** The log index that answers must include; null: any. Default: the latest that this client has seen. */
  readonly atLeast?: (() => string | null) | undefined;
  /** Whether to add an idempotency key to mutations whose input has none. Default: true. False is for programs that always send their own. */
  readonly addsKeys?: boolean | undefined;
  /** Whether to take an answer some of whose fields have failed for the moment. Default: false, it is asked for again. */
  readonly takesPartial?: boolean | undefined;
  /** Whether to leave a node that has lost the cluster, or that warms up. Default: true. False is for pages that show the state of the node. */
  readonly leavesSilent?: boolean | undefined;
  /** Called for each WebSocket, with the payload of its acknowledgement, which has the role of the token. */
  readonly onOpen?: ((acknowledged: unknown) => void) | undefined;
  /** Called before each retry. `waitedMs`: since the request was made. */
  readonly onRetry?: ((reason: string, waitedMs: number) => void) | undefined;
}

const pauseMs = { min: 20, max: 1_000 } as const;
/** If the cluster has not named its nodes, it is asked again after this time. */
const askAgainMs = 10_000;
/** So many attempts to send a picture do not count for `patienceMs`, since each may take minutes. */
const untimedUploads = 2;
/** Before a larger upload, the node is asked whether it would take it. */
const uncheckedBytesMax = 1_000_000;
/** A download whose progress cannot be seen gets as much time as an upload of this size. */
const unseenDownloadBytes = 100_000_000;
/** Events that `live` keeps for a program that is slower than they come. */
const waitingMax = 10_000;
const tooSlow = 'the program takes events more slowly than they come';

/**
 * A client of the whole cluster. With one URL it learns those of the other nodes from the cluster; with a list it uses only these. It
 * sends nothing before the first operation. Default: the origin of the page.
 *
 * @example
 * const graph = connect('http://127.0.0.1:4000');
 * for await (const { users } of graph.live('{ users { totalCount } }')) console.log(users);
 */
export function connect(url: string | readonly string[] = location.origin, options: ClientOptions = {}): Client {
  return new Client(url, options);
}

/**
 * What `connect` returns.
 *
 * @example
 * const countUsers = (graph: Client) => graph.query('{ users { totalCount } }');
 */
export class Client implements Operations {
  /** The node in use, and the WebSocket for everything that has several answers. */
  readonly connection: Connection;
  readonly #options: ClientOptions;
  readonly #sessions: SessionKeeper;
  readonly #uploads = new UploadQueue();
  readonly #learnsUrls: boolean;
  /** From when on the cluster may be asked for its nodes. */
  #askNodesAtMs = 0;
  #renewal: Promise<string | null> | null = null;
  /** The mutations that are on their way. */
  readonly #mutations = new Set<Promise<unknown>>();
  /** How far the clock of the cluster is ahead of this one. */
  #aheadMs = 0;

  constructor(url: string | readonly string[], options: ClientOptions) {
    this.#options = options;
    this.#learnsUrls = typeof url === 'string';
    this.connection = new Connection(typeof url === 'string' ? [url] : url, {
      leavesSilent: options.leavesSilent ?? true,
      token: (isRefused) => this.token(isRefused),
      onOpen: (acknowledged) => {
        options.onOpen?.(acknowledged);
        this.#askNodesAtMs = 0;
        void this.#askNodes();
      },
    });
    this.#sessions = new SessionKeeper(options.storage, (renewal) =>
      this.#send({ query: renewSessionMutation, variables: { renewal } }, { token: null, isAnyState: true }),
    );
    this.onSession(() => this.connection.onToken(this.session?.token ?? null));
    const take = (): void =>
      takeHandOver([url].flat(), (given) => {
        if (typeof given !== 'string') this.#sessions.adopt(given);
        else if (this.session) void this.ask({ query: confirmEmailMutation, variables: { code: given } });
        return this.session !== null;
      });
    take();
    this.onSession(take);
  }

  /** Who has signed in, or null if nobody has. */
  get session(): Session | null {
    return this.#sessions.current;
  }

  /** Whether `session` is known. It is not while an asynchronous storage is being read. */
  get isSessionKnown(): boolean {
    return this.#sessions.reading === null;
  }

  /** Resolves to `session` once that is known, after 5 seconds at the latest. Never rejects. */
  async untilSessionKnown(): Promise<Session | null> {
    await this.#sessions.reading;
    return this.session;
  }

  /** Calls back when `session` becomes known or changes, also by another tab. Returns a function that ends this. */
  readonly onSession = (listener: () => void): (() => void) => {
    this.#sessions.listeners.add(listener);
    return () => void this.#sessions.listeners.delete(listener);
  };

  /** From now on the client acts as this person, and renews their token by itself. Rejects with `GraphError`. */
  signIn(name: string, password: string): Promise<Session> {
    return this.signInWith(signInMutation, { name, password });
  }

  /** The same with another mutation for visitors, such as `signUp` or `resetPassword`. It must select `sessionFields`. */
  signInWith<Data, Variables>(
    document: TypedDocument<Data, Variables>,
    ...rest: VariablesAnd<Variables, never>
  ): Promise<Session>;
  signInWith(document: UntypedDocument, variables?: object): Promise<Session>;
  signInWith(query: AnyDocument, variables?: object): Promise<Session> {
    return this.#sessions.begin(() => this.#send({ query, variables }, { token: null }));
  }

  /** Ends all other sessions of the person. This client and its tabs stay signed in. */
  async changePassword(password: string, next: string): Promise<Session> {
    // A fresh one, since no renewal can run beside the change.
    const token = await this.#sessions.token(true);
    const name = this.session?.name;
    return this.#sessions.begin(async () => {
      const changed = await this.#send({ query: changePasswordMutation, variables: { password, next } }, { token });
      if (changed.errors?.[0]?.extensions.code !== 'OUTCOME_UNKNOWN') return changed;
      // If the change has taken effect, it has ended the session that a retry needs.
      const signedIn = await this.#send(
        { query: signInMutation, variables: { name, password: next } },
        { token: null },
      );
      return signedIn.errors ? changed : signedIn;
    });
  }

  /** Forgets the session on this device. The client goes on as a visitor. */
  signOut(): void {
    this.#sessions.end();
  }

  readonly query: Answer = async (document: AnyDocument, variables?: object, signal?: AbortSignal) =>
    dataOf(await this.ask({ query: document, variables }, signal));

  readonly mutate: Answer = this.query;

  /** Sends a picture of at most 25 MiB. Resolves to the path by which entities refer to it. `private`: it is for a `PrivatePicture`. */
  async sendPicture(
    file: Blob | ArrayBuffer | ArrayBufferView,
    options: AbortSignal | Pick<FileOptions, 'private' | 'signal' | 'onProgress'> = {},
  ): Promise<string> {
    const given: FileOptions = 'aborted' in options ? { signal: options } : options;
    const path = given.private ? 'pictures?private' : 'pictures';
    return (await this.#upload<'picture'>(uploadOf(file), path, given)).picture;
  }

  /** Sends any file that the schema allows. Resolves to the path by which entities refer to it. */
  async sendFile(file: Blob | ArrayBuffer | ArrayBufferView, options: FileOptions = {}): Promise<string> {
    const upload = uploadOf(file);
    return (await this.#upload<'file'>(upload, filePath(upload, options), options)).file;
  }

  async #upload<Name extends string>(
    upload: FileUpload,
    path: string,
    { onProgress, signal }: FileOptions,
  ): Promise<Record<Name, string>> {
    throwIfAborted(signal);
    if (this.#learnsUrls) void this.#askNodes();
    const { changes } = this.#sessions;
    const sending = this.#uploads.run(() =>
      this.#ask({ ...upload, onProgress }, { isAnyState: true, signal, path, changes }),
    );
    return dataOf(await unlessAborted(sending, signal));
  }

  /** For `downloadMyData`, which is no method so that pages without it stay small. Sends a GET, and tries it again like a query. */
  getFile(path: string, receive: Receive, signal?: AbortSignal): Promise<GraphResult> {
    if (this.#learnsUrls) void this.#askNodes();
    return this.#ask('', { path, receive, signal });
  }

  readonly live: Follow = (document: AnyDocument, variables?: object, signal?: AbortSignal) =>
    endable((returned) => this.#follow({ query: document, variables }, { signal, returned }));

  /**
   * Resolves once all live queries show the mutations that this client has completed, or are known not to change by them. False: that has not
   * happened in time. Never rejects.
   */
  untilShown(withinMs = 5_000): Promise<boolean> {
    return this.connection.untilShown(withinMs);
  }

  /** Like `live`, with whole results and a listener. Returns a function that ends it. */
  watch(operation: Operation, sink: Sink<GraphResult>): () => void {
    const request = requestOf(operation);
    // The connection sends what is live again to the next node, and a mutation would then take effect twice.
    if (kindOf(request) === 'mutation') return this.subscribe(operation, sink);
    return this.connection.subscribe({ ...request, isLive: true }, sink);
  }

  /**
   * Executes any operation, in the form that GraphQL libraries expect of a transport (that of graphql-ws). Queries and mutations are
   * answered once, subscriptions and queries with `@live` or `@defer` several times. Returns a function that ends it.
   */
  readonly subscribe = (operation: Operation, sink: Sink<never>): (() => void) => {
    const request = requestOf(operation);
    const kind = kindOf(request);
    if (kind === 'live' || kind === 'subscription') return this.connection.subscribe(request, sink);
    const ended = new AbortController();
    this.ask(operation, ended.signal).then(
      (result) => {
        sink.next(result as never);
        sink.complete();
      },
      (error) => ended.signal.aborted || sink.error(error),
    );
    return () => ended.abort();
  };

  /** Sends a query or a mutation until a node gives a final answer. Errors are in the result. Rejects only if `signal` aborts. */
  ask(operation: Operation, signal?: AbortSignal): Promise<GraphResult> {
    return this.#send(operation, { signal });
  }

  async #send(operation: Operation, options: RequestOptions): Promise<GraphResult> {
    const request = requestOf(operation);
    const body = JSON.stringify(request);
    const { addsKeys = true } = this.#options;
    const isMutation = kindOf(request) === 'mutation';
    const keys = addsKeys && isMutation ? ownKeysOf(request, body) : 'all';
    // The other nodes must be known before this one fails.
    if (this.#learnsUrls) void this.#askNodes();
    const { keepalive = false, timeoutMs, unansweredMs } = operation;
    const asked = { hasKey: keys !== 'all', hasOwnKeys: keys === 'some' };
    return this.#ask(body, { ...options, ...asked, isMutation, timeoutMs, unansweredMs, keepalive });
  }

  async *#follow(
    operation: Operation,
    { signal, returned }: { readonly signal: AbortSignal | undefined; readonly returned: AbortSignal },
  ): AsyncGenerator<never, void, void> {
    const isOfEvents = kindOf(requestOf(operation)) === 'subscription';
    const results: GraphResult[] = [];
    let end: { readonly error?: unknown } | null = null;
    let wake = (): void => {};
    const finish = (error?: unknown): void => {
      end ??= { error };
      wake();
    };
    const next = (result: GraphResult): void => {
      // Of the answers to a query, only the latest is of use.
      if (!isOfEvents) results.length = 0;
      if (results.length < waitingMax) results.push(result);
      else finish([{ message: tooSlow, extensions: { code: 'OVERLOADED' } }]);
      wake();
    };
    returned.addEventListener('abort', () => finish());
    const stop = this.watch(operation, { next, error: finish, complete: finish });
    try {
      for (;;) {
        const result = results.shift();
        if (result) yield dataOf(result);
        else if (end) break;
        else await unlessAborted(new Promise<void>((resolve) => (wake = resolve)), signal);
      }
      const { error } = end;
      if (error) throw Array.isArray(error) ? new GraphError(error) : error;
    } finally {
      stop();
    }
  }

  /** Ends the WebSocket and everything that is live. */
  close(): void {
    this.connection.close();
  }

  async #ask(body: string | FileUpload, options: RequestOptions): Promise<GraphResult> {
    const unanswered: Unanswered = {};
    const result = await this.#retry(body, options, unanswered);
    const [error] = result.errors ?? [];
    // A refusal by a proxy or of the token says nothing about an earlier attempt, which may itself have ended the session.
    const isTurnedAway =
      error?.extensions['reason'] === 'PROXY_REFUSED' ||
      (error?.extensions.code === 'UNAUTHENTICATED' && (!error.path || this.#hasLostSession(options)));
    if (!options.isMutation || unanswered.key === undefined || !isTurnedAway) return result;
    const message = `it is unknown whether this took effect: its answer was lost, and the retry was refused (${error.message})`;
    const extensions = { code: 'OUTCOME_UNKNOWN', ...(unanswered.key !== null && { idempotencyKey: unanswered.key }) };
    return { errors: [{ message, extensions }] };
  }

  #hasLostSession({ token }: RequestOptions): boolean {
    return token === undefined && this.#sessions.hasHadSession && this.session === null;
  }

  async #retry(body: string | FileUpload, options: RequestOptions, unanswered: Unanswered): Promise<GraphResult> {
    const { hasKey = false, hasOwnKeys = false, signal } = options;
    const { patienceMs = 30_000, takesPartial = false, onRetry } = this.#options;
    const { unansweredMs = patienceMs } = options;
    const { connection } = this;
    const beganMs = performance.now();
    let [failedAtMs, untilMs, lastMs] = [beganMs, beganMs + patienceMs, beganMs + unansweredMs];
    let key = hasKey ? this.#newKey() : null;
    let { endpoint } = connection.state;
    const cure = this.#cureFor(options);
    const { changes = this.#sessions.changes } = options;
    const isUpload = typeof body !== 'string';
    let last: GraphResult = { errors: [{ message: 'the session has ended', extensions: { code: 'UNAUTHENTICATED' } }] };
    for (let attempt = 1; ; attempt++) {
      const { origin } = endpoint;
      const {
        token = await this.token().catch((error: unknown) => failure(`there is no access token: ${String(error)}`)),
      } = options;
      // What one person has asked for is never done as another one, or as a visitor.
      if (
        (options.isMutation || options.receive || isUpload) &&
        options.token === undefined &&
        changes !== this.#sessions.changes
      )
        return last;
      const hasFailed = token !== null && typeof token !== 'string';
      if (!hasFailed && options.token === undefined) connection.onToken(token);
      const result = (last = hasFailed
        ? { errors: [token] }
        : await this.#attempt(origin, body, { ...options, key, token }));
      throwIfAborted(signal);
      const [error] = result.errors ?? [];
      const { kind } = connection.state;
      // This node answers, and the one in use may have lost the cluster. With a WebSocket, the connection notices that itself.
      if (!error && (kind === 'waiting' || (kind === 'idle' && attempt > 1))) connection.move(endpoint);
      if (reportOf(result).warming === true) connection.avoid(origin);
      if (!error || (takesPartial && hasFields(result))) return result;
      const { code, logTimeMs, retryAfterSeconds } = error.extensions;
      if (!hasFailed && (code === 'NO_ANSWER' || code === 'OUTCOME_UNKNOWN')) unanswered.key = key;
      if (attempt === 1 && key !== null && typeof logTimeMs === 'number') {
        this.#aheadMs = logTimeMs - Date.now();
        // The refused key may be one of the input, and other fields may have taken effect under that of the header.
        if (hasOwnKeys) return result;
        // The clock of this machine is wrong, and nothing was recorded under the key.
        key = this.#newKey();
        continue;
      }
      const nowMs = performance.now();
      if (isUpload && attempt <= untimedUploads)
        [failedAtMs, untilMs, lastMs] = [nowMs, nowMs + patienceMs, nowMs + unansweredMs];
      if (cure(code)) continue;
      // Each attempt sends the whole file, and counts for the person's pictures per hour.
      if (code === 'PICTURES_UNAVAILABLE' && attempt > connection.endpoints.length + 1) return result;
      const isAnswered = code !== 'NO_ANSWER';
      // When a node ends, the next one is asked at once.
      const ownPause = isAnswered || attempt > 1 ? pauseAfter(attempt, pauseMs) : 0;
      const pause = typeof retryAfterSeconds === 'number' ? 1_000 * retryAfterSeconds : ownPause;
      // A node that answers again gets the rest of `patienceMs`.
      if (!isAnswered) untilMs += nowMs - failedAtMs;
      failedAtMs = nowMs;
      const endMs = Math.min(isAnswered ? untilMs : Infinity, lastMs);
      if (!isTransient(error) || nowMs + pause >= endMs) return result;
      onRetry?.(`${origin}: ${code}: ${error.message}`, nowMs - beganMs);
      if (code !== 'RATE_LIMITED') endpoint = connection.after(origin);
      await unlessAborted(new Promise((resolve) => setTimeout(resolve, pause)), signal);
    }
  }

  /** For one request: a function that removes the cause of an error that lies with this client. It returns false if it cannot. */
  #cureFor({ token }: RequestOptions): (code: string) => boolean {
    const refusals = new TokenRefusals();
    let hasForgotten = false;
    return (code) => {
      // The log that the latest answer belongs to is gone.
      if (code === 'HISTORY_GONE' && !hasForgotten) {
        hasForgotten = true;
        this.connection.forget();
        return true;
      }
      const isRenewable = token === undefined && typeof this.#tokenSource === 'function';
      if (code !== 'UNAUTHENTICATED' || !isRenewable || !refusals.add()) return false;
      void this.#token(true).catch(() => null);
      return true;
    };
  }

  /** Sends a request to one node. A large file is sent only if the node would take it. */
  async #attempt(origin: string, body: string | FileUpload, options: AttemptOptions): Promise<GraphResult> {
    if (typeof body !== 'string' && body.size > uncheckedBytesMax) {
      const path = checkPath(options.path ?? '', body.size);
      const checked = await this.#post(origin, uploadOf(new Uint8Array()), { ...options, path, isOptional: true });
      if (checked.errors) return checked;
    }
    return this.#post(origin, body, options);
  }

  async #post(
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
      timeoutMs = this.#options.timeoutMs ?? 10_000,
    }: AttemptOptions,
  ): Promise<GraphResult> {
    const { atLeast = () => String(this.connection.seen) } = this.#options;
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
    const reasons = isUpload || receive ? [signal] : [this.connection.left, signal];
    for (const reason of reasons) reason?.addEventListener('abort', stop);
    let onAnswered = (): void => {};
    const answered = new Promise<void>((resolve) => (onAnswered = resolve));
    if (isMutation) this.#mutations.add(answered);
    try {
      throwIfAborted(signal);
      const [url, sending] = [`${origin}/${path}`, { headers, signal: stopped.signal }];
      if (isUpload) {
        const answer = await postFile(url, body, sending);
        return isOptional && [404, 405].includes(answer.status) ? {} : await this.#resultOf(answer);
      }
      const response = await fetch(url, {
        ...(receive ? { method: 'GET' } : { method: 'POST', body }),
        ...sending,
        keepalive,
      });
      return await (receive && response.ok ? receive(response, waitOn) : this.#resultOf(response));
    } catch (error) {
      if (!signal?.aborted) this.connection.leave(origin);
      const { cause = error } = error as Error;
      return { errors: [failure(stopped.signal.aborted ? 'no answer in time' : (cause as Error).message)] };
    } finally {
      this.#mutations.delete(answered);
      onAnswered();
      clearTimeout(timer);
      unwatch?.();
      for (const reason of reasons) reason?.removeEventListener('abort', stop);
    }
  }

  async #resultOf(response: HttpAnswer): Promise<GraphResult> {
    const result = resultIn(await response.text());
    if (!result?.data && !result?.errors?.[0]) return { errors: [proxyError(response.status)] };
    if (result.errors) return { ...result, errors: result.errors.map(coded) };
    this.connection.see(reportOf(result).index);
    return result;
  }

  #newKey(): string {
    return newKey(Date.now() + this.#aheadMs);
  }

  /** After a session the client is a visitor. The token of its options may have more rights than the person had. */
  get #tokenSource(): ClientOptions['token'] {
    if (this.#sessions.hasHadSession) return this.session && ((isRefused) => this.#sessions.token(isRefused));
    // The variable is meant for commands. A person who is not signed in must not get its rights.
    const isOfPerson = this.#sessions.isUsed && this.#options.as === undefined;
    const { token = isOfPerson || typeof process === 'undefined' ? null : process.env['INSTAFACE_TOKEN'] } =
      this.#options;
    return token;
  }

  /** The token that the next request would carry, for a request that the app sends itself. */
  token(isRefused = false): Promise<string | null> {
    const { as } = this.#options;
    const own = this.#token(isRefused);
    return as === undefined ? own : own.then((token) => `as:${encodeURIComponent(as)};by=${token ?? ''}`);
  }

  /** Requests that are refused at the same time share the next token. */
  #token(isRefused = false): Promise<string | null> {
    const { reading } = this.#sessions;
    if (reading) return reading.then(() => this.#token(isRefused));
    const token = this.#tokenSource;
    if (isRefused && typeof token === 'function')
      this.#renewal ??= this.#afterMutations(() => tokenOf(() => token(true))).finally(() => (this.#renewal = null));
    return this.#renewal ?? tokenOf(typeof token === 'function' ? () => token(false) : () => token);
  }

  /** A mutation such as `changePassword` ends the session before its answer brings the next token. The app gets one tick to take that token. */
  async #afterMutations(ask: () => Promise<string | null>): Promise<string | null> {
    if (this.#mutations.size > 0) {
      await Promise.all(this.#mutations);
      await new Promise((resolve) => setTimeout(resolve));
    }
    return ask();
  }

  /** Asks for the id of the cluster and its nodes, once for each WebSocket. */
  async #askNodes(): Promise<void> {
    if (performance.now() < this.#askNodesAtMs) return;
    this.#askNodesAtMs = Infinity;
    const { data } = await this.#ask(JSON.stringify({ query: nodesQuery }), { isAnyState: true });
    const { cluster } = (data ?? {}) as { readonly cluster?: ClusterNodes };
    if (cluster) this.connection.meet(cluster.id);
    else this.#askNodesAtMs = performance.now() + askAgainMs;
    if (cluster && this.#learnsUrls) this.connection.learn(cluster.nodes);
  }
}

interface RequestOptions {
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
  /** It is no error if the node or a proxy lacks the route, as nodes before 0.7.0 lack the check of an upload. */
  readonly isOptional?: boolean;
}

/** An attempt that may have taken effect. */
interface Unanswered {
  /** Its idempotency key; null: the client has added none. Absent: there was no such attempt. */
  key?: string | null;
}

interface ClusterNodes {
  readonly id: string;
  readonly nodes: readonly { readonly id: string; readonly publicUrl: string }[];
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

function hasFields({ data }: GraphResult): boolean {
  return Object.values(data ?? {}).some((field) => field !== null);
}

/** The type of a Blob is often empty or a guess. The node recognises a picture by its bytes. */
function typeOfUpload({ type }: FileUpload): string {
  return type?.startsWith('image/') ? type : 'application/octet-stream';
}

async function tokenOf(ask: () => Token | Promise<Token>): Promise<string | null> {
  return (await ask())?.trim() || null;
}

/** Rejects with the reason of the signal once it aborts. */
async function unlessAborted<Value>(promise: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  if (signal === undefined) return promise;
  let abort = (): void => {};
  const aborted = new Promise<never>((_, reject) => (abort = () => reject(reasonOf(signal))));
  signal.addEventListener('abort', abort);
  try {
    throwIfAborted(signal);
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** The signals of React Native have neither `throwIfAborted` nor `reason`. */
function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw reasonOf(signal);
}

function reasonOf({ reason }: AbortSignal): Error {
  return (reason as Error | undefined) ?? Object.assign(new Error('the operation was aborted'), { name: 'AbortError' });
}

/** Libraries pass objects with further members. */
function requestOf({ query = '', variables, operationName, extensions }: Operation): StreamRequest {
  return { query: textOf(query), variables, operationName, extensions };
}

const texts = new WeakMap<object, string>();

/**
 * The GraphQL source of a document in any form.
 *
 * @example
 * const bodyOf = (document: AnyDocument) => JSON.stringify({ query: textOf(document) });
 */
export function textOf(document: AnyDocument): string {
  // Code generators also write documents as objects of a class that extends String.
  const tree: object | string = document.valueOf();
  if (typeof tree === 'string') return tree;
  const text = texts.get(tree) ?? print(tree as Parameters<typeof print>[0]);
  texts.set(tree, text);
  return text;
}
