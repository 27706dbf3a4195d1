import { once } from 'node:events';
import { extname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { BirpcReturn } from 'birpc';
import { retry } from '#consensus/collections/retry.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { MemberCalls, ReadViewCalls } from '#server/cluster/read-view/remote-member.ts';
import { hungMs } from '#server/cluster/read-view/read-view-feed.ts';
import type { Config } from '#server/config/config.ts';
import { threadHeapMbFor } from '#server/config/memory.ts';
import { proxyDrainMsMax } from '#server/config/ready-port.ts';
import type { ExecuteOperation } from '#server/functions/function-operations.ts';
import type { Credentials } from '#server/config/credentials/watch-credentials.ts';
import type { AsyncFunctions, FunctionRoute } from '#server/gateway/context/async-functions.ts';
import type { Delivery } from '#server/gateway/context/module-services.ts';
import { newClientCounts, type ClientCounts } from '#server/gateway/http/client-counts.ts';
import type { PublicPort } from '#server/gateway/http/public-port.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { Log } from '#server/observability/logger.ts';
import { mergedMetrics, totalsOf, type Metrics, type SentMetrics } from '#server/observability/metrics.ts';
import { callsBetween, readViewEvents } from './thread-calls.ts';

/** What a gateway thread gets at its start. */
export interface ThreadStart {
  /** From 0. */
  readonly position: number;
  readonly config: Config;
  readonly clusterId: string;
  readonly version: string;
  readonly shared: SharedCounts;
  readonly routes: readonly FunctionRoute[];
  readonly queries: Metrics['queries'];
}

/** Memory that all gateway threads of a node read and write. */
export interface SharedCounts {
  /** The latest commit that each thread has answered with. */
  readonly answered: Float64Array;
  readonly clients: ClientCounts;
}

/** What a gateway thread may call in the thread of the consensus, beside its member. */
export interface HostCalls extends MemberCalls, AsyncFunctions {
  /** Resolves when the thread may open the public port. */
  mayListen(): Promise<void>;
  isServing(): Promise<void>;
  metrics(): Promise<string>;
  deliver(delivery: Delivery): void;
  say(line: string): void;
  onFull(): void;
}

export interface ThreadCalls extends ReadViewCalls {
  onCredentials(credentials: Credentials): void;
  onFunctions(routes: ThreadStart['routes']): void;
  metrics(): Promise<SentMetrics>;
  /** Executes an operation of the app's async functions. */
  execute: ExecuteOperation;
  /** Resolves when a proxy has left the ready port. */
  drain(): Promise<void>;
  /** Answers running requests, then ends the thread. */
  stop(): void;
}

interface GatewayThreadsOptions
  extends
    Pick<ThreadStart, 'config' | 'clusterId' | 'version' | 'routes'>,
    Pick<HostCalls, 'deliver' | 'say' | 'onFull'> {
  readonly count: number;
  readonly service: InstafaceNode;
  readonly metrics: Metrics;
  readonly asyncFunctions: AsyncFunctions | undefined;
  readonly log: Log;
  /** Held by this thread until the first gateway thread takes it over. */
  readonly port: PublicPort;
}

/** Nobody waits for an answer to these. */
const threadEvents = [...readViewEvents, 'onCredentials', 'stop'] as const;
const threadFile = new URL(`gateway-thread${extname(import.meta.url)}`, import.meta.url);
const restartPauses = { firstMs: 50, maxMs: 5_000 };
/** How long a thread may take to answer its running requests. */
const stopMsMax = 5_000;
/** How long `/metrics` waits for a busy thread. After that, it shows what the thread has sent before. */
const metricsMsMax = 1_000;
/** How long `/health/ready` mentions that a thread has ended. */
const mentionedMs = 10 * 60_000;

interface Thread {
  readonly calls: BirpcReturn<ThreadCalls>;
  /** As it last sent them. */
  metrics: SentMetrics;
}

/** The threads that serve the clients of a node, so that no client can hold up its consensus. A thread that fails is started again. */
export class GatewayThreads {
  readonly #options: GatewayThreadsOptions;
  readonly #shared: SharedCounts;
  readonly #threads = new Map<Worker, Thread>();
  /** What threads had counted before they ended. Totals must never decrease. */
  #totalsOfEnded: SentMetrics[] = [];
  /** The threads that ended of themselves lately. */
  #failures: readonly { readonly atMs: number; readonly reason: string }[] = [];
  /** Those that have replaced the ones of the configuration. */
  #credentials: Partial<Credentials> = {};
  #routes: ThreadStart['routes'];
  #isPortFree: Promise<void> | null = null;
  #isStopped = false;

  constructor(options: GatewayThreadsOptions) {
    this.#options = options;
    this.#routes = options.routes;
    this.#shared = {
      answered: new Float64Array(new SharedArrayBuffer(8 * options.count)),
      clients: newClientCounts(options.count),
    };
  }

  /** Resolves when all threads serve. */
  async start(): Promise<void> {
    await Promise.all(
      Array.from({ length: this.#options.count }, (_, position) => {
        const { promise, resolve, reject } = Promise.withResolvers<void>();
        let isServing = false;
        const run = (): Promise<void> =>
          this.#run(position, () => {
            isServing = true;
            resolve();
          });
        // A thread that cannot even start does not get better by itself.
        const until = (): boolean => this.#isStopped || !isServing;
        retry(run, { ...restartPauses, until }).then(resolve, reject);
        return promise;
      }),
    );
  }

  /** All threads get them together, so that no token counts in one thread and not in another. */
  readonly renewCredentials = (credentials: Credentials): void => {
    this.#credentials = credentials;
    for (const { calls } of this.#threads.values()) void calls.onCredentials(credentials);
  };

  /** Resolves when each thread knows that the functions of the app have been replaced, or has ended. */
  async renewFunctions(routes: ThreadStart['routes']): Promise<void> {
    this.#routes = routes;
    await Promise.allSettled(this.#threads.values().map(({ calls }) => calls.onFunctions(routes)));
  }

  /** Executes an operation of the app's async functions in the thread of their live query, or else in the first. Rejects if that thread ends. */
  readonly execute: ExecuteOperation = async (operation, known, call) => {
    const wanted = call?.caller.liveRun?.threadId;
    const [, thread] = this.#threads.entries().find(([{ threadId }]) => threadId === (wanted ?? threadId)) ?? [];
    if (thread === undefined) throw new Error('no gateway thread runs at the moment');
    return thread.calls.execute(operation, known, call);
  };

  /** What an operator should know, although the node serves. */
  warnings(): readonly string[] {
    const recent = this.#recentFailures();
    const last = recent.at(-1);
    if (last === undefined) return [];
    const count = recent.length === 1 ? 'a gateway thread' : `${recent.length} gateway threads`;
    return [`${count} of this node had to be started again in the last ten minutes; the last one ${last.reason}`];
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    if (this.#options.config.readyPort !== undefined) {
      // No thread ends before all are drained, since one of them executes the operations of all routes.
      const drained = Promise.allSettled(this.#threads.values().map(({ calls }) => calls.drain()));
      await Promise.race([drained, pause(proxyDrainMsMax, null, { ref: false })]);
    }
    await Promise.all(
      [...this.#threads].map(async ([worker, { calls }]) => {
        const gone = once(worker, 'exit');
        void calls.stop();
        const late = setTimeout(() => void worker.terminate(), stopMsMax);
        await gone;
        clearTimeout(late);
      }),
    );
  }

  /** Runs one thread until it ends. Rejects if that was not asked for. */
  #run(position: number, onServing: () => void): Promise<void> {
    const { clusterId, log, service, version } = this.#options;
    const config = { ...this.#options.config, ...this.#credentials };
    const { queries } = this.#options.metrics;
    const { asyncFunctions, deliver, onFull, say } = this.#options;
    const routes = this.#routes;
    const workerData: ThreadStart = { position, config, clusterId, version, shared: this.#shared, queries, routes };
    const worker = new Worker(threadFile, {
      workerData,
      name: `gateway ${position}`,
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: threadHeapMbFor(config.limits), maxYoungGenerationSizeMb: 48 },
    });
    const own: Partial<HostCalls> = {
      mayListen: () => this.#freePort(),
      isServing: () => Promise.resolve(onServing()),
      metrics: () => this.#metrics(),
      deliver,
      say,
      onFull,
      ...asyncFunctions,
    };
    const calls = callsBetween<ThreadCalls, Partial<HostCalls>>(worker, own, threadEvents);
    let failure: Error & { readonly code?: string } = new Error('the thread has ended');
    let reason = 'has failed, and the log of this node has the error';
    const feed = service.feed({
      name: `${config.nodeId}/${position + 1}` as NodeId,
      readView: calls,
      onHung: () => {
        reason = `did not answer for ${hungMs / 1_000} s`;
        failure = new Error(`the thread ${reason}`);
        void worker.terminate();
      },
    });
    Object.assign(own, feed.calls);
    const thread: Thread = { calls, metrics: [] };
    this.#threads.set(worker, thread);
    return new Promise((resolve, reject) => {
      worker.on('error', (error) => {
        if (error instanceof Error) failure = error;
        if (failure.code === 'ERR_WORKER_OUT_OF_MEMORY') reason = 'had used up its memory';
      });
      worker.on('exit', (code) => {
        feed.stop();
        this.#threads.delete(worker);
        this.#totalsOfEnded.push(totalsOf(thread.metrics));
        calls.$close();
        if (this.#isStopped) return resolve();
        this.#failures = [...this.#recentFailures(), { atMs: performance.now(), reason }];
        log.error({ err: failure, code, thread: position }, 'a gateway thread has ended, and is started again');
        reject(failure);
      });
    });
  }

  #recentFailures() {
    return this.#failures.filter(({ atMs }) => performance.now() - atMs < mentionedMs);
  }

  /** The port was opened by this thread alone, which fails if another program has it. Only then do the gateway threads share it. */
  #freePort(): Promise<void> {
    const { server } = this.#options.port;
    this.#isPortFree ??= new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
    return this.#isPortFree;
  }

  async #metrics(): Promise<string> {
    const { registry } = this.#options.metrics;
    const ofThreads = [...this.#threads.values()].map(async (thread) => {
      const sent = thread.calls.metrics().catch(() => thread.metrics);
      thread.metrics = await Promise.race([sent, pause(metricsMsMax, thread.metrics, { ref: false })]);
    });
    const [own] = await Promise.all([registry.getMetricsAsJSON(), ...ofThreads]);
    const ended = this.#totalsOfEnded;
    if (ended.length > 1) this.#totalsOfEnded = [await mergedMetrics(ended).getMetricsAsJSON()];
    const running = [...this.#threads.values()].map((thread) => thread.metrics);
    return mergedMetrics([own, ...running, ...this.#totalsOfEnded]).metrics();
  }
}
