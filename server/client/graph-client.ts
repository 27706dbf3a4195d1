import { connect, GraphError } from './client.ts';

/** The parts of a GraphQL error that the client uses. */
export interface GraphQlError {
  readonly message: string;
  readonly path?: readonly (string | number)[];
  readonly extensions?: { readonly code?: string; readonly [name: string]: unknown };
}

export interface GraphQlAnswer {
  readonly data: Readonly<Record<string, unknown>> | null;
  readonly errors: readonly GraphQlError[];
  readonly extensions: Readonly<Record<string, unknown>>;
}

/**
 * The cluster answered with an error that a retry would not change.
 *
 * @example
 * if (error instanceof RequestRefused) console.log(error.code);
 */
export class RequestRefused extends Error {
  override readonly name = 'RequestRefused';
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * No node gave a final answer in time. The mutation may still take effect, once at most, because its key stays the
 * same.
 *
 * @example
 * if (error instanceof NoAnswer) console.log('Send it again with the same idempotency key.');
 */
export class NoAnswer extends Error {
  override readonly name = 'NoAnswer';
}

export interface GraphClientOptions {
  /** Base URLs of nodes, such as `http://127.0.0.1:4000`. Any node can answer. */
  readonly urls: readonly string[];
  readonly requestTimeoutMs: number;
  /** How long a request is retried, across all nodes. */
  readonly patienceMs: number;
  /** Default: none. */
  readonly token?: string;
  readonly onRetry?: (reason: string) => void;
  /** Called once for a request that no node has answered for two seconds, so that users learn why nothing happens. */
  readonly onWait?: (reason: string) => void;
}

const waitMsMin = 2_000;

/**
 * The client of the package before `instaface/client`, for programs that use it: a layer on `connect`. It sends every request as it is, so a
 * mutation must have an idempotency key.
 *
 * @example
 * const client = new GraphClient({ urls: ['http://127.0.0.1:4000'], requestTimeoutMs: 5_000, patienceMs: 30_000 });
 * const { data } = await client.request('{ users { totalCount } }');
 */
export class GraphClient {
  readonly #options: GraphClientOptions;
  #current = 0;

  constructor(options: GraphClientOptions) {
    if (options.urls.length === 0) throw new Error('a client needs the URL of at least one node');
    this.#options = options;
  }

  /** The node that receives the next request. */
  get url(): string {
    return this.#options.urls[this.#current % this.#options.urls.length] ?? '';
  }

  useNode(index: number): void {
    this.#current = index;
  }

  /** Rejects with `RequestRefused`, or with `NoAnswer` after `patienceMs`. */
  async request(
    query: string,
    variables: Readonly<Record<string, unknown>> = {},
    signal?: AbortSignal,
  ): Promise<GraphQlAnswer> {
    const { urls, requestTimeoutMs: timeoutMs, patienceMs, token, onRetry, onWait } = this.#options;
    const first = this.#current % urls.length;
    let isWaitReported = false;
    // Each request has a client of its own, since `onWait` is called once for each.
    const client = connect([...urls.slice(first), ...urls.slice(0, first)], {
      timeoutMs,
      patienceMs,
      token,
      addsKeys: false,
      atLeast: () => null,
      onRetry: (reason, waitedMs) => {
        onRetry?.(reason);
        if (!isWaitReported && waitedMs > waitMsMin) onWait?.(reason);
        isWaitReported ||= waitedMs > waitMsMin;
      },
    });
    const answer = await client.ask({ query, variables }, signal).catch((error: unknown) => {
      throw signal?.aborted ? new NoAnswer('stopped') : error;
    });
    const { endpoints, origin } = client.connection;
    this.#current = first + endpoints.findIndex((endpoint) => endpoint.origin === origin);
    const { data = null, errors, extensions = {} } = answer;
    if (errors === undefined) return { data: data as GraphQlAnswer['data'], errors: [], extensions };
    const error = new GraphError(errors);
    throw error.isFinal ? new RequestRefused(error.code, error.message) : new NoAnswer(`${this.url}: ${error.message}`);
  }
}
