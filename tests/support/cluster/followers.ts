// Clients that follow one list across failovers like a third-party program. They use the protocols' own client
// libraries, which reconnect, and keep only the index of the last commit that they received.
import { setTimeout as elapse } from 'node:timers/promises';
import { createClient as createSseClient } from 'graphql-sse';
import { createClient as createWsClient } from 'graphql-ws';
import { WebSocket } from 'ws';

/** One received change. After a reconnect, the changes of the last known commit are received again. */
export interface Received {
  readonly commit: number;
  readonly to: string;
  /**
   * In milliseconds of this machine's clock: when the leader had evaluated the mutation and not yet written it, and
   * when the change was received.
   */
  readonly committedAtMs: number;
  readonly receivedAtMs: number;
}

export interface Follower {
  readonly name: string;
  readonly received: readonly Received[];
  /** Errors of the subscription itself. There should be none. */
  readonly failures: readonly unknown[];
  /** The size of a received result without its protocol frame, or 0 if there was none. */
  readonly resultBytes: () => number;
  /** Number of connections so far. */
  readonly connections: () => number;
  /** Drops the connection, like a bad network. */
  drop(): void;
  stop(): Promise<void>;
}

export interface FollowOptions {
  /** The first URL is used at the start, the others when a node does not serve. */
  readonly urls: readonly string[];
  readonly from: string;
  readonly type: string;
}

interface SentEvent {
  readonly associationsChanged: {
    readonly to: string;
    readonly commit: { readonly index: string; readonly committedAt: string };
  };
}

const query = `subscription Follow($from: [ID!]!, $types: [String!], $fromCommit: LogIndex) {
  associationsChanged(from: $from, types: $types, fromCommit: $fromCommit) { to commit { index committedAt } } }`;
const retries = 1_000;
const retryAfterMs = 50;

/** Shared by both kinds of clients: the next URL, and the received changes. */
class Story {
  readonly received: Received[] = [];
  readonly failures: unknown[] = [];
  readonly payload: { readonly query: string; readonly variables: Record<string, unknown> };
  connections = 0;
  resultBytes = 0;
  readonly #urls: readonly string[];

  constructor({ urls, from, type }: FollowOptions) {
    this.#urls = urls;
    const last = (): string | null => this.received.at(-1)?.commit.toString() ?? null;
    // The clients build a new request for each connection, so it contains the current position.
    const variables = {
      from: [from],
      types: [type],
      get fromCommit() {
        return last() ?? '1';
      },
    };
    this.payload = { query, variables };
  }

  /** The URL for the next connection: first the given node, then one after the other. */
  url(): string {
    return `${this.#urls[this.connections++ % this.#urls.length] ?? ''}/graphql`;
  }

  readonly sink = {
    next: (result: { readonly data?: SentEvent | null | undefined; readonly errors?: unknown }): void => {
      const { data, errors } = result;
      if (errors !== undefined) this.failures.push(errors);
      if (!data) return;
      if (this.resultBytes === 0) this.resultBytes = Buffer.byteLength(JSON.stringify(result));
      const { to, commit } = data.associationsChanged;
      const receivedAtMs = performance.timeOrigin + performance.now();
      this.received.push({
        commit: Number(commit.index),
        to,
        committedAtMs: Date.parse(commit.committedAt),
        receivedAtMs,
      });
    },
    error: (error: unknown): void => void this.failures.push(error),
    complete: (): void => {},
  };
}

export function followByWebSocket(options: FollowOptions): Follower {
  const story = new Story(options);
  const client = createWsClient({
    url: () => story.url().replace('http', 'ws'),
    webSocketImpl: WebSocket,
    retryAttempts: retries,
    retryWait: () => elapse(retryAfterMs),
    shouldRetry: () => true,
  });
  client.subscribe<SentEvent>(story.payload, story.sink);
  return {
    name: `WebSocket, first at ${options.urls[0]}`,
    received: story.received,
    failures: story.failures,
    resultBytes: () => story.resultBytes,
    connections: () => story.connections,
    drop: () => client.terminate(),
    stop: async () => client.dispose(),
  };
}

export function followByServerSentEvents(options: FollowOptions): Follower {
  const story = new Story(options);
  const connections = new Set<AbortController>();
  const client = createSseClient({
    url: () => story.url(),
    retryAttempts: retries,
    retry: () => elapse(retryAfterMs),
    // Simulates a lost connection, which the client library cannot do itself.
    fetchFn: (url: string, init: RequestInit) => {
      const lost = new AbortController();
      connections.add(lost);
      const { signal } = init;
      return fetch(url, { ...init, signal: signal ? AbortSignal.any([signal, lost.signal]) : lost.signal });
    },
  });
  client.subscribe<SentEvent>(story.payload, story.sink);
  return {
    name: `server-sent events, first at ${options.urls[0]}`,
    received: story.received,
    failures: story.failures,
    resultBytes: () => story.resultBytes,
    connections: () => story.connections,
    drop: () => {
      for (const connection of connections) connection.abort(new TypeError('the network lost the connection'));
      connections.clear();
    },
    stop: async () => client.dispose(),
  };
}
