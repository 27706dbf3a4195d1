import { kindOf } from './operation-kind.ts';
import { type GraphResult, type GraphResultError, isTransient } from './operations.ts';
import { openSocket } from './over-http1.ts';
import { TokenRefusals } from './token-refusals.ts';

/** What a node says about itself in `extensions.instaface`, and in each acknowledgement and pong of a WebSocket. */
export interface NodeReport {
  readonly cluster?: string;
  readonly node?: string;
  /** The log index that an answer is true at, or that the node has reached. */
  readonly index?: string;
  /** Time since the node last heard from a leader. Null: never. */
  readonly leaderHeardMs?: number | null;
  readonly warming?: boolean;
  /** The commit that an event belongs to. */
  readonly commit?: string;
  /** The commit up to which this live answer is complete, or in a pong all answers so far. */
  readonly shown?: string;
}

/** Takes results, as in graphql-ws. Errors of GraphQL come as a list. */
export interface Sink<Result> {
  next(result: Result): void;
  error(error: unknown): void;
  complete(): void;
}

/** `nodeId` is null until the node has said it. `origin`: where its routes begin, with the path that a proxy may add. */
export interface Endpoint {
  readonly nodeId: string | null;
  readonly origin: string;
}

/** `idle`: nothing is live, so there is no WebSocket. `lostAtMs`: since when there is none, by `Date.now()`. */
export type ConnectionState =
  | { readonly kind: 'idle' | 'connecting'; readonly endpoint: Endpoint; readonly lostAtMs: number }
  | { readonly kind: 'live'; readonly endpoint: Endpoint; readonly roundTripMs: number | null }
  | { readonly kind: 'waiting'; readonly endpoint: Endpoint; readonly lostAtMs: number; readonly retryAtMs: number };

export interface StreamRequest {
  readonly query: string;
  /** Read again for each connection, so getters can return how far the stream has come. */
  readonly variables?: object | null | undefined;
  readonly operationName?: string | null | undefined;
  readonly extensions?: Readonly<Record<string, unknown>> | undefined;
  /** A query that is answered again after each change. */
  readonly isLive?: boolean;
}

interface Stream {
  readonly request: StreamRequest;
  readonly sink: Sink<GraphResult>;
  /** The commit of the last event, from which the next connection continues, and how many events of that commit have arrived. */
  commit: string | null;
  arrived: number;
  /** How many events of that commit the present connection has sent. */
  sent: number;
  /** For a query: its last answer includes this commit. Null: no node has answered it since it last began or ended. */
  shown: number | null;
  /** Attempts in a row that ended with a transient error. */
  failures: number;
  hasFailed: boolean;
  /** It does not begin before the connection is known to be that of the present token. */
  waitsForToken: boolean;
  retry: ReturnType<typeof setTimeout> | undefined;
}

interface Message {
  readonly type: string;
  readonly id?: string;
  readonly payload?: unknown;
}

export interface ConnectionOptions {
  /** Whether to leave a node that has lost the cluster, or that warms up. */
  readonly leavesSilent: boolean;
  /** `isRefused`: a node has refused the last token. */
  readonly token: (isRefused: boolean) => Promise<string | null>;
  /** The log index that a stream must begin at. Null: any. Default: `seen`. */
  readonly atLeast?: (() => string | null) | undefined;
  readonly onOpen: (acknowledged: unknown) => void;
}

const pingEveryMs = 4_000;
/** The wait doubles whenever it was in vain. Otherwise a client on a slow link would never connect. */
const answerWithinMs = { min: 3_000, max: 12_000 } as const;
/** An election takes a second or two. A node that has heard from no leader for longer has lost the cluster. */
const silentMsMax = 5_000;
const shownPauseMs = { min: 10, max: 200 } as const;
const idleMsMax = 1_000;
const pauseMs = { min: 250, max: 5_000 } as const;
/** The close code of graphql-transport-ws for a refused token. */
const forbidden = 4403;
/** Browsers say when the network is back; Node does not. */
const hasEvents = typeof addEventListener === 'function';

/** The pause after this many failures. It varies, so that the clients of a failed node do not all return at once. */
export function pauseAfter(failures: number, { min, max }: { readonly min: number; readonly max: number }): number {
  return Math.min(min * 2 ** (failures - 1), max) * (0.75 + Math.random() / 4);
}

/**
 * Chooses the node in use, and keeps a WebSocket to it (graphql-transport-ws) while something is live. If the node fails, hangs, stops or
 * loses the cluster, the next one takes over, and all that is live continues there: live queries with a state at least as new as the last
 * one, subscriptions with the next event.
 */
export class Connection {
  readonly #options: ConnectionOptions;
  readonly #listeners = new Set<() => void>();
  readonly #streams = new Map<string, Stream>();
  readonly #refusals = new TokenRefusals();
  #endpoints: readonly Endpoint[];
  #state: ConnectionState;
  #socket: WebSocket | null = null;
  /** Changes with each attempt to connect, so that events of an earlier one are ignored. */
  #attempt = 0;
  /** For the next ping, the answer that is due, or the next attempt: always one of them. */
  #timer: ReturnType<typeof setTimeout> | undefined;
  #closing: ReturnType<typeof setTimeout> | undefined;
  #left = new AbortController();
  #failures = 0;
  #answerWithinMs: number = answerWithinMs.min;
  /** 0: no pong is due. */
  #pingedAtMs = 0;
  #receivedAtMs = 0;
  #lastId = 0;
  #cluster: string | null = null;
  #seen = 0;
  /** The node that was last left because it warmed up. */
  #avoided: string | null = null;
  /** Whom the token of the WebSocket stands for, and the last token of a request (`holderOf`). Undefined: there was none yet. */
  #socketHolder: string | null | undefined;
  #lastHolder: string | null | undefined;

  constructor(origins: readonly string[], options: ConnectionOptions) {
    this.#endpoints = origins.map((origin) => ({ nodeId: null, origin: origin.replace(/(\/graphql)?\/*$/, '') }));
    const [endpoint] = this.#endpoints;
    if (endpoint === undefined) throw new Error('a client needs the URL of at least one node');
    this.#state = { kind: 'idle', endpoint, lostAtMs: Date.now() };
    this.#options = options;
  }

  get state(): ConnectionState {
    return this.#state;
  }

  get endpoints(): readonly Endpoint[] {
    return this.#endpoints;
  }

  /** Where requests go now. */
  get origin(): string {
    return this.#state.endpoint.origin;
  }

  /** Aborted when the node in use is left. */
  get left(): AbortSignal {
    return this.#left.signal;
  }

  /** The latest log index that an answer has shown. Every node is asked for at least that state. */
  get seen(): number {
    return this.#seen;
  }

  /** Calls back after each change of `state` or `endpoints`. */
  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /** The endpoint after this one, in a fixed round. */
  after(origin: string): Endpoint {
    const position = this.#endpoints.findIndex((endpoint) => endpoint.origin === origin);
    return this.#endpoints[(position + 1) % this.#endpoints.length] ?? this.#state.endpoint;
  }

  see(index: string | number = 0): void {
    this.#seen = Math.max(this.#seen, Number(index));
  }

  /** Another cluster at the same URL, such as one that was started anew, has a log of its own. */
  meet(cluster: string): void {
    if (this.#cluster !== null && this.#cluster !== cluster) this.forget();
    this.#cluster = cluster;
  }

  /** Forgets how far the log was: the log that it refers to is gone. */
  forget(): void {
    this.#seen = 0;
    for (const stream of this.#streams.values()) Object.assign(stream, { commit: null, arrived: 0 });
  }

  /** Takes over the nodes of the cluster. A URL that works is kept, even if its node announces another one. */
  learn(nodes: readonly { readonly id: string; readonly publicUrl: string }[]): void {
    const { endpoint } = this.#state;
    const learnt = nodes.flatMap(({ id, publicUrl }) => {
      const origin = endpoint.nodeId === id ? endpoint.origin : usableFrom(endpoint.origin, publicUrl);
      return origin === null ? [] : [{ nodeId: id, origin }];
    });
    const isKnown = learnt.some(({ origin }) => origin === endpoint.origin);
    const next = isKnown ? learnt : [endpoint, ...learnt];
    if (JSON.stringify(next) === JSON.stringify(this.#endpoints)) return;
    this.#endpoints = next;
    this.#set({ ...this.#state, endpoint: next.find(({ origin }) => origin === endpoint.origin) ?? endpoint });
  }

  /** Moves to this node. Does nothing if its URL is not known yet. */
  choose(nodeId: string): void {
    const endpoint = this.#endpoints.find((each) => each.nodeId === nodeId);
    if (endpoint === undefined || endpoint.origin === this.origin) return;
    this.#failures = 0;
    this.move(endpoint);
  }

  /** Moves to the next node, unless `origin` is no longer in use. */
  leave(origin: string): void {
    if (origin === this.origin && this.#state.kind !== 'waiting') this.#lose();
  }

  /** Call it when a node answers a request while it warms up. Further requests go to the next node, and running ones go on. */
  avoid(origin: string): void {
    if (this.#state.kind === 'idle' && this.#avoids(origin))
      this.#set({ ...this.#state, endpoint: this.after(origin) });
  }

  /** A client that comes back to the node stays, since it may not reach the others. */
  #avoids(origin: string): boolean {
    if (
      !this.#options.leavesSilent ||
      origin !== this.origin ||
      origin === this.#avoided ||
      this.#endpoints.length === 1
    )
      return false;
    this.#avoided = origin;
    return true;
  }

  move(endpoint: Endpoint): void {
    const left = this.#left;
    const isOther = endpoint.origin !== this.origin;
    this.#drop({ kind: 'idle', endpoint, lostAtMs: this.#lostAtMs });
    if (isOther) {
      this.#left = new AbortController();
      left.abort();
    }
    if (this.#streams.size > 0) this.retryNow();
  }

  /** Starts a subscription, or a query with several answers. It goes on until the returned function is called, or the cluster ends it. */
  subscribe(request: StreamRequest, sink: Sink<GraphResult>): () => void {
    const id = String(++this.#lastId);
    const fresh = { commit: null, arrived: 0, sent: 0, shown: null, failures: 0, hasFailed: false, retry: undefined };
    const { kind } = this.#state;
    const stream: Stream = { request, sink, ...fresh, waitsForToken: kind === 'live' || kind === 'connecting' };
    this.#streams.set(id, stream);
    clearTimeout(this.#closing);
    if (kind === 'idle') this.retryNow();
    if (kind === 'live') stream.commit = String(this.#seen + 1);
    if (stream.waitsForToken) void this.#beginWithToken(id, stream);
    return () => {
      if (!this.#streams.has(id)) return;
      this.#remove(id);
      if (this.#state.kind === 'live') this.#send({ id, type: 'complete' });
    };
  }

  /** A node takes the token of a WebSocket only once. So if the app now sends that of somebody else, all that is live continues on a new one. */
  onToken(token: string | null): void {
    const holder = holderOf(token);
    if (holder === this.#lastHolder) return;
    this.#lastHolder = holder;
    if (this.#socket !== null && holder !== this.#socketHolder) this.move(this.#state.endpoint);
  }

  async #beginWithToken(id: string, stream: Stream): Promise<void> {
    const token = await this.#options.token(false).catch(() => undefined);
    stream.waitsForToken = false;
    if (token !== undefined) this.onToken(token);
    if (this.#state.kind === 'live') this.#begin(id);
  }

  /** See `Client.untilShown`. */
  async untilShown(withinMs: number): Promise<boolean> {
    const [commit, endMs] = [this.#seen, performance.now() + withinMs];
    const isBehind = ({ shown, request }: Stream): boolean =>
      (shown ?? -1) < Math.min(commit, this.#seen) && kindOf(request) !== 'subscription';
    for (let round = 1; ; round++) {
      // The pause also lets a list open the pages that an answer calls for.
      await new Promise((resolve) => setTimeout(resolve, pauseAfter(round, shownPauseMs)));
      if (![...this.#streams.values()].some(isBehind)) return true;
      if (performance.now() > endMs) return false;
      if (this.#state.kind === 'live' && this.#pingedAtMs === 0) this.#ping();
    }
  }

  close(): void {
    this.#endAll((sink) => sink.complete());
  }

  /** Connects at once, also while it waits. */
  readonly retryNow = (): void => {
    this.#drop({ kind: 'connecting', endpoint: this.#state.endpoint, lostAtMs: this.#lostAtMs });
    const attempt = this.#attempt;
    // Without a token, for example because the network is away, the next attempt follows as after a failure of the node.
    void this.#options
      .token(this.#refusals.hasAny)
      .then((token) => attempt === this.#attempt && this.#dial(attempt, token))
      .catch(() => attempt === this.#attempt && this.#lose());
  };

  #dial(attempt: number, token: string | null): void {
    if (typeof WebSocket === 'undefined') {
      const message = 'live queries and subscriptions need WebSocket: use Node 26, or set globalThis.WebSocket';
      return this.#endAll((sink) => sink.error([{ message, extensions: { code: 'BAD_INPUT' } }]));
    }
    const socket = openSocket(`${this.origin.replace(/^http/, 'ws')}/graphql`, 'graphql-transport-ws');
    const isMine = (): boolean => attempt === this.#attempt;
    this.#socket = socket;
    this.#socketHolder = holderOf(token);
    if (!this.#refusals.hasAny) this.#lastHolder = this.#socketHolder;
    this.#expectAnswer();
    socket.onopen = () => isMine() && this.#send({ type: 'connection_init', payload: token === null ? {} : { token } });
    socket.onmessage = ({ data }: MessageEvent<string>) => isMine() && this.#receive(JSON.parse(data) as Message);
    socket.onclose = ({ code, reason }) => {
      if (!isMine()) return;
      if (code !== forbidden) return this.#lose();
      if (this.#refusals.add()) return this.retryNow();
      const error = { message: reason || 'the token is refused', extensions: { code: 'UNAUTHENTICATED' } };
      this.#endAll((sink) => sink.error([error]));
    };
  }

  #receive({ type, id = '', payload }: Message): void {
    this.#receivedAtMs = performance.now();
    if (type === 'connection_ack' || type === 'pong') return this.#onReport(type, payload);
    if (type === 'ping') return this.#send({ type: 'pong' });
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    if (type === 'next') return this.#deliver(stream, payload as GraphResult);
    const errors = type === 'error' ? (payload as readonly GraphResultError[]) : [];
    // A live query has no end, so it is sent again if a node completes it.
    const isLiveQuery = stream.request.isLive === true && stream.arrived === 0;
    if (stream.hasFailed || this.#mayGoOn(stream, errors) || (type === 'complete' && isLiveQuery))
      return this.#retry(id, stream);
    this.#remove(id);
    if (type === 'error') stream.sink.error(errors);
    else stream.sink.complete();
  }

  #onReport(type: 'connection_ack' | 'pong', payload: unknown): void {
    const report = (payload as { readonly instaface?: NodeReport } | null)?.instaface ?? {};
    const { cluster, node = this.#state.endpoint.nodeId, index, shown = 0, leaderHeardMs = 0 } = report;
    const isSilent = leaderHeardMs === null || leaderHeardMs > silentMsMax;
    if (report.warming === true && this.#avoids(this.origin)) return this.#lose();
    // If all nodes are silent, the last one is as good as any.
    if (isSilent && this.#options.leavesSilent && this.#failures < this.#endpoints.length - 1) return this.#lose();
    this.#failures = 0;
    this.#refusals.clear();
    if (cluster !== undefined) this.meet(cluster);
    this.see(index);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#ping(), type === 'pong' ? pingEveryMs : 0);
    const endpoint = { nodeId: node, origin: this.origin };
    const roundTripMs = type === 'pong' ? performance.now() - this.#pingedAtMs : null;
    this.#pingedAtMs = 0;
    for (const stream of this.#streams.values()) stream.shown &&= Math.max(stream.shown, Number(shown));
    // Connecting takes four round trips: TCP, TLS, the upgrade and the acknowledgement.
    if (roundTripMs !== null && 4 * roundTripMs < answerWithinMs.min) this.#answerWithinMs = answerWithinMs.min;
    this.#endpoints = this.#endpoints.map((each) => (each.origin === endpoint.origin ? endpoint : each));
    this.#set({ kind: 'live', endpoint, roundTripMs });
    if (type === 'pong') return;
    this.#options.onOpen(payload);
    for (const id of this.#streams.keys()) this.#begin(id);
  }

  #deliver(stream: Stream, result: GraphResult): void {
    stream.shown = null;
    // The stream ends with this result.
    stream.hasFailed = result.data === undefined && this.#mayGoOn(stream, result.errors ?? []);
    if (stream.hasFailed) return;
    stream.failures = 0;
    const { commit, index, shown = index } = reportOf(result);
    if (commit !== undefined) {
      // A document that names a commit itself starts there on each connection.
      if (stream.arrived > 0 && Number(commit) < Number(stream.commit)) return;
      if (commit !== stream.commit) Object.assign(stream, { commit, arrived: 0, sent: 0 });
      if (++stream.sent <= stream.arrived) return;
      stream.arrived = stream.sent;
    }
    this.see(index);
    stream.shown = Number(shown ?? this.#seen);
    stream.sink.next(result);
  }

  /** Whether the stream may go on in spite of these errors. */
  #mayGoOn({ arrived, failures }: Stream, errors: readonly GraphResultError[]): boolean {
    if (errors.some(isTransient)) return true;
    // The client has asked for a commit of a log that is gone. It has delivered no event of it, so none is missed.
    const isOfOldLog = errors.some(({ extensions }) => extensions.code === 'HISTORY_GONE') && arrived + failures === 0;
    if (isOfOldLog) this.forget();
    return isOfOldLog;
  }

  #begin(id: string): void {
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.waitsForToken) return;
    clearTimeout(stream.retry);
    Object.assign(stream, { sent: 0, shown: null, hasFailed: false });
    // From here on a subscription misses nothing. `fromCommit` is inclusive.
    stream.commit ??= String(this.#seen + 1);
    const { isLive, extensions, variables, ...operation } = stream.request;
    // A document with an argument `fromCommit` of its own continues by this variable.
    const continued = stream.arrived > 0 ? { ...variables, fromCommit: stream.commit } : { ...variables };
    const { atLeast = () => String(this.#seen) } = this.#options;
    const own = { live: isLive, atLeast: atLeast() ?? undefined, fromCommit: stream.commit };
    const instaface = Object.assign({}, extensions?.['instaface'], own);
    const payload = { ...operation, variables: continued, extensions: { ...extensions, instaface } };
    this.#send({ id, type: 'subscribe', payload });
  }

  #retry(id: string, stream: Stream): void {
    stream.failures++;
    stream.shown = null;
    stream.retry = setTimeout(
      () => this.#state.kind === 'live' && this.#begin(id),
      pauseAfter(stream.failures, pauseMs),
    );
  }

  #ping(): void {
    this.#pingedAtMs = performance.now();
    this.#send({ type: 'ping' });
    this.#expectAnswer();
  }

  /** A node that hangs can keep its connections open for minutes. One that sends is alive, although its pong may wait behind much data. */
  #expectAnswer(): void {
    clearTimeout(this.#timer);
    const sinceMs = performance.now();
    this.#timer = setTimeout(() => {
      if (this.#receivedAtMs > sinceMs) return this.#expectAnswer();
      this.#answerWithinMs = Math.min(2 * this.#answerWithinMs, answerWithinMs.max);
      this.#lose();
    }, this.#answerWithinMs);
  }

  #send(message: Message): void {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(message));
  }

  /** Each node is tried once without a pause, then the pauses grow. */
  #lose(): void {
    this.#failures++;
    const endpoint = this.after(this.origin);
    if (this.#streams.size === 0 || this.#failures % this.#endpoints.length !== 0) return this.move(endpoint);
    const waitMs = pauseAfter(this.#failures / this.#endpoints.length, pauseMs);
    this.#drop({ kind: 'waiting', endpoint, lostAtMs: this.#lostAtMs, retryAtMs: Date.now() + waitMs });
    this.#timer = setTimeout(this.retryNow, waitMs);
    if (hasEvents) addEventListener('online', this.retryNow);
  }

  #remove(id: string): void {
    clearTimeout(this.#streams.get(id)?.retry);
    this.#streams.delete(id);
    clearTimeout(this.#closing);
    if (this.#streams.size === 0) this.#closing = setTimeout(() => this.close(), idleMsMax);
  }

  #endAll(end: (sink: Sink<GraphResult>) => void): void {
    const streams = [...this.#streams.values()];
    this.#streams.clear();
    this.#refusals.clear();
    this.#drop({ kind: 'idle', endpoint: this.#state.endpoint, lostAtMs: Date.now() });
    for (const { sink, retry } of streams) {
      clearTimeout(retry);
      end(sink);
    }
  }

  get #lostAtMs(): number {
    return this.#state.kind === 'live' ? Date.now() : this.#state.lostAtMs;
  }

  #drop(state: ConnectionState): void {
    clearTimeout(this.#timer);
    clearTimeout(this.#closing);
    if (hasEvents) removeEventListener('online', this.retryNow);
    this.#attempt++;
    this.#socket?.close();
    this.#socket = null;
    this.#set(state);
  }

  #set(state: ConnectionState): void {
    this.#state = state;
    for (const listener of this.#listeners) listener();
  }
}

export function reportOf({ extensions }: GraphResult): NodeReport {
  return (extensions?.['instaface'] as NodeReport | undefined) ?? {};
}

/** Whom a token stands for. Of a JSON Web Token only the claims count that say so, since some apps sign a new one for each request. */
function holderOf(token: string | null): string | null {
  const claims = token?.split('.')[1];
  if (claims === undefined || token?.startsWith('as:')) return token;
  try {
    const text = atob(claims.replaceAll('-', '+').replaceAll('_', '/'));
    const { iss, sub, client_id: program, person, session } = JSON.parse(text) as Readonly<Record<string, unknown>>;
    return JSON.stringify([iss, sub, program, person, session]);
  } catch {
    // It only looks like one.
    return token;
  }
}

const loopback = /^(localhost|127\.0\.0\.1|\[::1\])$/;

/** The URL of a node for a client that uses `known`. Null: it cannot be used, because a token must not leave TLS. */
function usableFrom(known: string, url: string): string | null {
  const [from, to] = [httpUrlParts(known), httpUrlParts(url)];
  if (from === null || to === null || (from.scheme === 'https' && to.scheme === 'http')) return null;
  // A page that was opened as `localhost` stays there.
  const host = loopback.test(from.host) && loopback.test(to.host) ? from.host : to.host;
  return `${to.scheme}://${host}${to.rest}`.replace(/\/+$/, '');
}

/** The parts of an HTTP URL, or null for any other text. The `URL` of React Native does not give them. */
function httpUrlParts(url: string): { readonly scheme: string; readonly host: string; readonly rest: string } | null {
  const [, scheme, host, rest = ''] =
    /^(https?):\/\/(\[[\da-f:.]+\]|[^\s/:?#@]+)((?::\d+)?(?:\/\S*)?)$/i.exec(url) ?? [];
  if (scheme === undefined || host === undefined) return null;
  return { scheme: scheme.toLowerCase(), host: host.toLowerCase(), rest };
}
