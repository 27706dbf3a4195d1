import { hash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { Kind, OperationTypeNode, getArgumentValues, type ExecutionResult, type GraphQLSchema } from 'graphql';
import { FairPool } from '#server/scheduling/fair-pool.ts';
import { growingPauseMs } from '#consensus/collections/retry.ts';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { ErrorCode } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { CallReads } from '../context/call-reads.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { inBackground, inSlice } from '../context/time-slices.ts';
import type { GatewayCounters } from '../gateway-options.ts';
import { JsonText, dataJson } from './answer-parts.ts';
import { badRequest } from '../client-errors.ts';
import { LiveSharing, type Holders } from './live-sharing.ts';
import { directiveValues, type LiveProgress, type OperationRequest, type WhatWasRead } from './operation-plan.ts';
import { endedWith, ResultStream } from '../result-stream.ts';
import { reuses } from '../context/reuse.ts';
import { estimatedBytes } from '../memory/estimates.ts';

/** Temporary errors. They end without an action of the client, for example when a new leader is elected. */
const transientCodes: ReadonlySet<unknown> = new Set<ErrorCode>([
  'BUSY',
  'DATABASE_BEHIND',
  'DATABASE_UNAVAILABLE',
  'DEADLINE_EXCEEDED',
  'NO_LEADER',
  'NO_QUORUM',
  'OVERLOADED',
]);
const retryMs = 500;
/** After this many failures in a row, the client gets the errors. By then an election is over, if one was the reason. */
const hiddenFailuresMax = 10;
/** Errors of a function that may end without a commit: another function has crashed its process, or a service is down. */
const failuresOfCalls: ReadonlySet<unknown> = new Set<ErrorCode>(['FUNCTION_FAILED', 'OUTCOME_UNKNOWN']);
/** The client gets an error that may be an accident only when this many runs in a row have had one. */
const accidentsMax = 3;
const pausesAfterFailedCall = { firstMs: retryMs, maxMs: 30_000 };
/** If the dependencies of an answer are not watched, any commit wakes the query. It then polls: it looks for changes at most once in this time. */
const pollMs = 1_000;
const shortAnswerLength = 16_384;
/** How many live queries call functions at a time. The threads of a node divide its number among them. */
const callingMax = { ofNode: 32, ofClient: 2 } as const;

/** The turns of live queries with async fields. One commit may wake thousands, which would take all the room for calls. */
export function callTurnsOf(threads: () => number): FairPool {
  const { ofNode, ofClient } = callingMax;
  return new FairPool({
    get all() {
      return Math.max(2 * ofClient, Math.floor(ofNode / threads()));
    },
    ofClient,
  });
}

interface LiveQueryOptions extends LiveOptions {
  readonly service: Pick<NodeService, 'untilTouched'>;
  readonly counters: Pick<GatewayCounters, 'liveQueryPolled'>;
  readonly execute: (request: OperationRequest) => MaybePromise<ExecutionResult>;
  readonly request: OperationRequest;
  readonly holders: Holders;
  readonly callTurns: FairPool;
  /** The live queries with async fields. Each adds and removes itself. */
  readonly withCalls: Set<{ runAgain(): void }>;
}

/**
 * The answers to a live query: the first one at once, then another one whenever a commit has changed it. An answer is made only when the
 * client takes it. So a slow client, and a burst of commits, get one answer for many commits.
 */
export function liveStream(options: LiveQueryOptions): ResultStream<ExecutionResult> {
  const ended = endedWith(options.request.signal);
  const sharing = new LiveSharing(options.request, options.holders);
  const query = new LiveQuery(options, ended, sharing);
  const stream = new ResultStream(ended, () => query.next());
  const { liveQueries } = options.request;
  liveQueries?.add(query);
  if (options.request.operation.asyncFields.size > 0) options.withCalls.add(query);
  stream.onEnd(() => {
    sharing.leave();
    liveQueries?.delete(query);
    options.withCalls.delete(query);
  });
  return stream;
}

class LiveQuery implements LiveProgress {
  shownIndex = 0;
  readonly #options: LiveQueryOptions;
  readonly #ended: AbortController;
  readonly #sharing: LiveSharing;
  /** The dependencies of the last answer. Null: the query has not been executed yet. */
  #read: WhatWasRead | null = null;
  /** The digest of the last answer that the client got. */
  #sentDigest = '';
  #period: { readonly atMs: number | undefined; readonly ended: AbortController } | null = null;
  #madeAtMs = 0;
  #mustRunAgain = false;
  #failures = 0;
  /** The runs in a row in which a function has failed, or has read outdated values before an error. */
  #accidents = 0;

  constructor(options: LiveQueryOptions, ended: AbortController, sharing: LiveSharing) {
    this.#options = options;
    this.#ended = ended;
    this.#sharing = sharing;
  }

  /** The next answer; null: the stream has ended. */
  async next(): Promise<ExecutionResult | null> {
    const { signal } = this.#ended;
    while (!signal.aborted) {
      // The last answer has been sent, or was not new.
      this.#options.request.memory?.resize('answer', 0);
      const read = this.#read;
      if (read !== null && !this.#mustRunAgain) await this.#untilChanged(read, this.#signalUntil(read.outdatedAtMs));
      const result = await this.#answerInTurn();
      if (result === null || signal.aborted) continue;
      // The request was rejected before its execution, and would be rejected again.
      if (result.data === undefined) this.#ended.abort();
      return result;
    }
    return null;
  }

  /** Makes it run without a change of the graph, also if a run is under way. */
  runAgain(): void {
    this.#mustRunAgain = true;
    this.#period?.ended.abort();
  }

  #answerInTurn(): MaybePromise<ExecutionResult | null> {
    const { signal } = this.#ended;
    const { client, operation } = this.#options.request;
    const answer = (calls?: CallReads) => {
      const make = () => (signal.aborted ? null : this.#answer(calls));
      // The client waits for the first answer as for that of any request.
      return this.#read === null ? make() : inBackground(client, make);
    };
    if (operation.asyncFields.size === 0) return answer();
    const answerWithCalls = async () => {
      const calls = new CallReads();
      try {
        return await answer(calls);
      } finally {
        calls.close();
      }
    };
    return this.#options.callTurns.run(client, answerWithCalls, signal);
  }

  /** Aborts at that time, or with the stream. It is kept for all answers of one period, since the node keeps the dependencies of a signal between its waits. */
  #signalUntil(atMs: number | undefined): AbortSignal {
    // Most queries never need a signal of their own, which takes a kilobyte. Only those with async fields are run again.
    if (atMs === undefined && this.#period === null && this.#options.request.operation.asyncFields.size === 0)
      return this.#ended.signal;
    if (this.#period !== null && this.#period.atMs === atMs && !this.#period.ended.signal.aborted)
      return this.#period.ended.signal;
    this.#period?.ended.abort();
    const ended = endedWith(this.#ended.signal);
    this.#period = { atMs, ended };
    if (atMs !== undefined) {
      const timer = setTimeout(() => ended.abort(), Math.max(0, atMs - Date.now()));
      ended.signal.addEventListener('abort', () => clearTimeout(timer), { once: true });
    }
    return ended.signal;
  }

  async #untilChanged({ dependencies, trueSince: after }: WhatWasRead, signal: AbortSignal): Promise<void> {
    if (this.#failures > 0) return this.#pause(retryMs);
    if (this.#accidents > 0) {
      // The pauses differ, so that the function which has crashed a process does not meet the same others again.
      await this.#pause(retryMs * (0.5 + Math.random()));
      if (this.#accidents < accidentsMax) return;
    }
    const { service, counters, throttleMs: restMs } = this.#options;
    const { client } = this.#options.request;
    // The client has taken the last answer, or had it already.
    const onTouched = (): void => void (this.shownIndex = after);
    const untilTouched = (): Promise<boolean> => {
      this.shownIndex = Infinity;
      return service
        .untilTouched({ client, dependencies, after, signal, isRepeated: true, onTouched })
        .finally(onTouched);
    };
    for (let polledAtMs = this.#madeAtMs; !signal.aborted; polledAtMs = performance.now()) {
      // It takes milliseconds to begin a wait for thousands of dependencies, and many queries may do so at once.
      if (await inSlice(client, untilTouched)) break;
      counters.liveQueryPolled();
      await this.#pause(polledAtMs + pollMs - performance.now());
      if (dependencies === null) break;
    }
    return this.#pause(this.#madeAtMs + restMs - performance.now());
  }

  /** The next answer to send. Null if the client has this answer already, or a failure is likely to pass. */
  async #answer(callReads?: CallReads): Promise<ExecutionResult | null> {
    this.#madeAtMs = performance.now();
    this.#mustRunAgain = false;
    this.#read = { reuse: reuses.untracked, dependencies: null, trueSince: 0 as LogIndex };
    const request = this.#sharing.nextRequest((read) => void (this.#read = read));
    const result = await this.#options.execute(callReads ? { ...request, callReads } : request);
    this.#keep(this.#read);
    const hasFailed = hasPassingError(result);
    this.#failures = hasFailed ? this.#failures + 1 : 0;
    if (hasFailed && this.#failures < hiddenFailuresMax) return null;
    if (callReads && this.#holdsBack(result, this.#read, callReads)) return null;
    const digest = await digestOf(result, this.#options.request.client);
    if (digest === this.#sentDigest) return null;
    this.#sentDigest = digest;
    return result;
  }

  /** Counts the memory of the dependencies. If the client's share has no room for them, the query polls. */
  #keep(read: WhatWasRead): void {
    const { memory } = this.#options.request;
    if (memory?.tryKeep('watched', estimatedBytes.watched * (read.dependencies?.length ?? 0)) !== false) return;
    this.#read = { ...read, dependencies: null };
    memory.resize('watched', 0);
  }

  /**
   * Counts an error that may be an accident, and returns whether to try again before the client gets it. For example,
   * a function returns an entity that is deleted a moment later. An error would end the client's loop over the answers.
   */
  #holdsBack({ errors = [] }: ExecutionResult, read: WhatWasRead, { isOutdated }: CallReads): boolean {
    const hasFailed = errors.some(({ extensions }) => failuresOfCalls.has(extensions['code']));
    this.#accidents = hasFailed || (isOutdated && errors.length > 0) ? this.#accidents + 1 : 0;
    if (hasFailed) {
      const retryAtMs = Date.now() + growingPauseMs(this.#accidents - 1, pausesAfterFailedCall);
      this.#read = { ...read, outdatedAtMs: Math.min(retryAtMs, read.outdatedAtMs ?? retryAtMs) };
    }
    // A first call fails at once, as that of any query does.
    return this.#accidents > 0 && this.#accidents < accidentsMax && (isOutdated || this.#sentDigest !== '');
  }

  async #pause(ms: number): Promise<void> {
    // It ends early, without an error, if the stream ends.
    if (ms > 0) await pause(ms, undefined, { signal: this.#ended.signal }).catch(() => undefined);
  }
}

export function hasPassingError({ errors }: Pick<ExecutionResult, 'errors'>): boolean {
  return errors?.some(({ extensions }) => transientCodes.has(extensions['code'])) ?? false;
}

const digestOfText = oncePer(({ text }: JsonText) => hash('sha1', text));

/** A short answer does not wait for a time slice, in which it would come after the runs of all other holders. */
export function digestOf({ data = null, errors }: ExecutionResult, client: string): MaybePromise<string> {
  const digest = (): string =>
    data instanceof JsonText && errors === undefined
      ? digestOfText(data)
      : hash('sha1', dataJson(data) + (errors === undefined ? '' : JSON.stringify(errors)));
  return data instanceof JsonText && data.text.length <= shortAnswerLength ? digest() : inSlice(client, digest);
}

/** The allowed values of `throttle`, in milliseconds. */
const throttleMs = { min: 10, max: 60_000 } as const;

interface LiveOptions {
  /** The shortest time between two answers. */
  readonly throttleMs: number;
}

/**
 * The options of `@live`, or null if the operation is answered once. Throws GraphQLError if the directive's values cannot be used, or if
 * a field is not in the graph, so that no commit shows when it changes.
 */
export function liveOptionsOf(request: OperationRequest): LiveOptions | null {
  const { document, type } = request.operation;
  if (type !== OperationTypeNode.QUERY) return null;
  // The schema has checked the types of the values.
  const values = (directiveValues(request, 'live') ??
    (request.isLive === true ? defaultsOf(document.schema) : undefined)) as
    | { readonly if: boolean; readonly throttle: number }
    | undefined;
  if (values?.if !== true) return null;
  const { throttle } = values;
  if (throttle < throttleMs.min || throttle > throttleMs.max)
    throw badRequest(
      `\`throttle\` must be between ${throttleMs.min} and ${throttleMs.max} milliseconds, not ${throttle}`,
    );
  const outside = request.operation.rootFields.find(({ canBeLive }) => !canBeLive);
  if (outside !== undefined) {
    const reason = outside.readsGraph ? 'is not declared with `@async(live: true)`' : 'is not in the graph';
    throw badRequest(
      `\`${outside.responseKey}\` ${reason}, so a live query cannot follow it: ask for it in another query`,
    );
  }
  return { throttleMs: throttle };
}

/** The values of a `@live` without arguments. */
function defaultsOf(schema: GraphQLSchema): Readonly<Record<string, unknown>> | undefined {
  const definition = schema.getDirective('live');
  const name = { kind: Kind.NAME, value: 'live' } as const;
  return definition ? getArgumentValues(definition, { kind: Kind.DIRECTIVE, name }) : undefined;
}
