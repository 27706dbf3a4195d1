import type { SessionStore } from './mirrored-store.ts';
import { checkOptionNames } from './mistakes.ts';

export type Token = string | null | undefined;

export interface ClientOptions {
  /**
   * The access token, or a function that returns it. The function is called for each request and each connection. `isRefused`: a node has
   * refused the last token, so get another one. Default: none.
   */
  readonly token?: Token | ((isRefused: boolean) => Token | Promise<Token>);
  /** For operators: the subject of the person with whose rights the client reads and writes. `undefined` throws. */
  readonly as?: string;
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

const names = 'token as storage patienceMs timeoutMs atLeast addsKeys takesPartial leavesSilent onOpen onRetry';

/** Throws a TypeError. A misspelt option, or a missing name, would leave the rights of an operator. */
export function checkClientOptions(options: ClientOptions): void {
  checkOptionNames('connect()', options, names.split(' '));
  if ('as' in options && (typeof options.as !== 'string' || options.as === ''))
    throw new TypeError('the option as takes the name of a person. For a visitor, give no token');
  if (typeof options.storage === 'string' && !/^(local|session)$/.test(options.storage))
    throw new TypeError('the option storage takes local, session or an object');
}
