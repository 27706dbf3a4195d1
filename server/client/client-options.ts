import type { SessionStore } from './mirrored-store.ts';

export type Token = string | null | undefined;

export interface ClientOptions {
  /**
   * The access token, or a function that returns it. The function is called for each request and each connection. `isRefused`: a node has
   * refused the last token, so get another one. Null: none. Default: INSTAFACE_TOKEN, in Node, unless the client has a
   * `storage`, or somebody has tried to sign in or out with it.
   */
  readonly token?: Token | ((isRefused: boolean) => Token | Promise<Token>);
  /** For operators: the subject of the person with whose rights the client reads and writes. */
  readonly as?: string | undefined;
  /**
   * Where the session is kept: the browser's `local` or `session` storage, or an object such as React Native's AsyncStorage.
   * Default: in memory, and so it is if the browser blocks site data.
   */
  readonly storage?: 'local' | 'session' | SessionStore | undefined;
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
