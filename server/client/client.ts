import {
  changePasswordMutation,
  nodesQuery,
  renewSessionMutation,
  signInMutation,
  signOutMutation,
} from '#schema/client-documents.ts';
import { confirmEmailMutation } from '#schema/link-documents.ts';
import { throwIfAborted, unlessAborted } from './abort.ts';
import type { RequestOptions } from './attempt.ts';
import { checkClientOptions, type ClientOptions } from './client-options.ts';
import { Connection, type Sink } from './connection.ts';
import { requestOf, type AnyDocument, type Operation } from './documents.ts';
import type { Receive } from './download.ts';
import { endable } from './endable.ts';
import { follow } from './follow.ts';
import { takeHandOver } from './hand-over.ts';
import { checkOptionNames, lostCondition } from './mistakes.ts';
import { kindOf, ownKeysOf } from './operation-kind.ts';
import { dataOf } from './operations.ts';
import type {
  Answer,
  Follow,
  GraphResult,
  Operations,
  TypedDocument,
  UntypedDocument,
  VariablesAnd,
} from './operations.ts';
import { Retries } from './retries.ts';
import { SessionKeeper, type Session } from './session.ts';
import { Tokens } from './tokens.ts';
import { filePath, uploadOf, UploadQueue, type FileOptions, type FileUpload } from './uploads.ts';

export * from './operations.ts';
export { sessionFields } from '#schema/client-documents.ts';
export type { ClientOptions } from './client-options.ts';
export { textOf, type AnyDocument, type Operation } from './documents.ts';
export { downloadMyData } from './download.ts';
export { withLinkAsProof } from './link-as-proof.ts';
export { readAccountLink, requestSignInLink, type AccountLink } from './mailed-links.ts';
export { urqlTransport, type UrqlTransport } from './urql-transport.ts';
export type { SessionStore } from './mirrored-store.ts';
export type { UploadProgress } from './post-file.ts';
export type { Session } from './session.ts';
export type { FileOptions } from './uploads.ts';
export type { Connection, ConnectionState, Endpoint, Sink } from './connection.ts';

/** If the cluster has not named its nodes, it is asked again after this time. */
const askAgainMs = 10_000;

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
  readonly #tokens: Tokens;
  readonly #retries: Retries;
  readonly #uploads = new UploadQueue();
  readonly #learnsUrls: boolean;
  /** From when on the cluster may be asked for its nodes. */
  #askNodesAtMs = 0;

  constructor(url: string | readonly string[], options: ClientOptions) {
    checkClientOptions(options);
    this.#options = options;
    this.#learnsUrls = typeof url === 'string';
    this.connection = new Connection(typeof url === 'string' ? [url] : url, {
      leavesSilent: options.leavesSilent ?? true,
      atLeast: options.atLeast,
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
    this.#tokens = new Tokens(options, this.#sessions);
    this.#retries = new Retries({ connection: this.connection, options, tokens: this.#tokens }, this.#sessions);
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

  /** Forgets the session on this device at once, and has the cluster revoke its tokens. Never rejects, so it need not be awaited. */
  async signOut(): Promise<void> {
    const renewal = this.#sessions.end()?.renewal;
    const revocation = { query: signOutMutation, variables: { renewal }, keepalive: true };
    if (renewal) await this.#send(revocation, { token: null, isAnyState: true }).catch(() => undefined);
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
    options: FileOptions,
  ): Promise<Record<Name, string>> {
    checkOptionNames('an upload', options, ['private', 'name', 'type', 'signal', 'onProgress']);
    const { onProgress, signal } = options;
    throwIfAborted(signal);
    if (this.#learnsUrls) void this.#askNodes();
    const { changes } = this.#sessions;
    const sending = this.#uploads.run(() =>
      this.#retries.ask({ ...upload, onProgress }, { isAnyState: true, signal, path, changes }),
    );
    return dataOf(await unlessAborted(sending, signal));
  }

  /** For `downloadMyData`, which is no method so that pages without it stay small. Sends a GET, and tries it again like a query. */
  getFile(path: string, receive: Receive, signal?: AbortSignal): Promise<GraphResult> {
    if (this.#learnsUrls) void this.#askNodes();
    return this.#retries.ask('', { path, receive, signal });
  }

  readonly live: Follow = (document: AnyDocument, variables?: object, signal?: AbortSignal) =>
    endable((returned) => {
      const operation = { query: document, variables };
      const keepsLatestOnly = kindOf(requestOf(operation)) !== 'subscription';
      return follow((sink) => this.watch(operation, sink), { keepsLatestOnly, signal, returned });
    });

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
    const message = isMutation ? lostCondition(request.query, request.variables) : null;
    if (message !== null) return { errors: [{ message, extensions: { code: 'BAD_INPUT', field: 'where' } }] };
    const keys = addsKeys && isMutation ? ownKeysOf(request, body) : 'all';
    // The other nodes must be known before this one fails.
    if (this.#learnsUrls) void this.#askNodes();
    const { keepalive = false, timeoutMs, unansweredMs } = operation;
    const asked = { hasKey: keys !== 'all', hasOwnKeys: keys === 'some' };
    const answer = this.#retries.ask(body, { ...options, ...asked, isMutation, timeoutMs, unansweredMs, keepalive });
    if (!isMutation || this.session?.person !== null || !/\bconfirmEmail\b/.test(request.query)) return answer;
    // An account gets its rights with its confirmation, so only a new session shows its person.
    return answer.finally(() => this.#sessions.token(true).catch(() => undefined));
  }

  /** The token that the next request would carry, for a request that the app sends itself. */
  token(isRefused = false): Promise<string | null> {
    return this.#tokens.next(isRefused);
  }

  /** Ends the WebSocket and everything that is live. */
  close(): void {
    this.connection.close();
  }

  /** Asks for the id of the cluster and its nodes, once for each WebSocket. */
  async #askNodes(): Promise<void> {
    if (performance.now() < this.#askNodesAtMs) return;
    this.#askNodesAtMs = Infinity;
    const { data } = await this.#retries.ask(JSON.stringify({ query: nodesQuery }), { isAnyState: true });
    const { cluster } = (data ?? {}) as { readonly cluster?: ClusterNodes };
    if (cluster) this.connection.meet(cluster.id);
    else this.#askNodesAtMs = performance.now() + askAgainMs;
    if (cluster && this.#learnsUrls) this.connection.learn(cluster.nodes);
  }
}

interface ClusterNodes {
  readonly id: string;
  readonly nodes: readonly { readonly id: string; readonly publicUrl: string }[];
}
