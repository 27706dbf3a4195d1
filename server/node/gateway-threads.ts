import { extname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { threadId, Worker } from 'node:worker_threads';
import type { BirpcReturn } from 'birpc';
import { retry } from '#consensus/collections/retry.ts';
import type { MemberCalls, ReadViewCalls } from '#server/cluster/read-view/remote-member.ts';
import { hungMs } from '#server/cluster/read-view/read-view-feed.ts';
import type { Config } from '#server/config/config.ts';
import { threadHeapMbFor } from '#server/config/memory.ts';
import { proxyDrainMsMax } from '#server/config/ready-port.ts';
import { operationsAt, type ExecuteOperation } from '#server/functions/function-operations.ts';
import { clientFolder } from '#server/config/program-folder.ts';
import type { Credentials } from '#server/config/credentials/watch-credentials.ts';
import type { AsyncFunctions, FunctionRoute } from '#server/gateway/context/async-functions.ts';
import type { Delivery } from '#server/gateway/context/module-services.ts';
import { newClientCounts, type ClientCounts } from '#server/gateway/clients/client-counts.ts';
import type { GatewayOptions } from '#server/gateway/gateway-options.ts';
import { openPublicPort, startGateway, type Gateway } from '#server/gateway/http-server.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { Listener, PublicPort } from '#server/gateway/http/public-port.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { mergedMetrics, totalsOf, type Metrics, type SentMetrics } from '#server/observability/metrics.ts';
import { callsBetween, readViewEvents } from './thread-calls.ts';
import type { ThreadPlan } from './thread-plan.ts';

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
  readonly share: ThreadShare;
}

/** What a thread gets of its node's memory. */
type ThreadShare = Pick<ThreadPlan, 'threads' | 'cacheBytes'>;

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
  /** See `ThreadPlan`. */
  makeRoomFor(graphBytes: number): Promise<void>;
}

export interface ThreadCalls extends ReadViewCalls {
  onCredentials(credentials: Credentials): void;
  onFunctions(routes: ThreadStart['routes']): void;
  /** The node has given up another thread. */
  onShare(share: ThreadShare): void;
  metrics(): Promise<SentMetrics>;
  /** Executes an operation of the app's async functions. */
  execute: ExecuteOperation;
  /** Resolves when a proxy has left the ready port. */
  drain(): Promise<void>;
  listeners(): Promise<readonly Listener[]>;
  /** See `PublicPort`. */
  adopt(listeners: readonly Listener[]): Promise<void>;
  /** Closes its listeners, and resolves when its clients have gone to the other threads. */
  leave(): Promise<void>;
  /** Answers running requests, then ends the thread. */
  stop(): void;
}

interface GatewayThreadsOptions
  extends
    Pick<ThreadStart, 'config' | 'clusterId' | 'version' | 'routes'>,
    Pick<HostCalls, 'deliver' | 'say' | 'onFull'>,
    Pick<GatewayOptions, 'typeDefs' | 'declarations' | 'modules' | 'log' | 'counters' | 'tracing'> {
  readonly threadPlan: ThreadPlan;
  readonly service: InstafaceNode;
  readonly metrics: Metrics;
  readonly asyncFunctions: AsyncFunctions | undefined;
  /** Held by this thread until the first gateway thread takes it over. */
  readonly port: PublicPort;
}

/** Nobody waits for an answer to these. */
const threadEvents = [...readViewEvents, 'onCredentials', 'onShare', 'stop'] as const;
const threadFile = new URL(`gateway-thread${extname(import.meta.url)}`, import.meta.url);
const restartPauses = { firstMs: 50, maxMs: 5_000 };
/** How long a thread may take to answer its running requests. */
const stopMsMax = 5_000;
/** How long `/metrics` waits for a busy thread. After that, it shows what the thread has sent before. */
const metricsMsMax = 1_000;
/** How long `/health/ready` mentions that a thread has ended. */
const mentionedMs = 10 * 60_000;
/** How long the last thread goes on serving while the thread of the consensus builds its indexes. */
const takeOver = { msMax: 60_000, lookMs: 100 };

interface Thread {
  readonly position: number;
  readonly calls: BirpcReturn<ThreadCalls>;
  /** The operations of functions that it is executing. */
  readonly executing: Set<Promise<unknown>>;
  state: 'starting' | 'serving' | 'leaving';
  /** As it last sent them. */
  metrics: SentMetrics;
}

/**
 * The threads that serve the clients of a node, so that no client can hold up its consensus. A thread that fails is started again.
 *
 * When the plan gives a thread up, the others first adopt its listeners. Before the last thread leaves, this one opens a gateway of its own.
 */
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
  /** Threads hand their listeners over one after the other, so that none adopts a listener after it has handed over its own. */
  #handedOver = Promise.resolve();
  #lastShare: ThreadShare;
  /** The gateway of this thread. Null while other threads serve. */
  #own: { readonly gateway: Gateway; readonly port: PublicPort; readonly execute: ExecuteOperation } | null = null;
  #opening: Promise<void> | null = null;
  #isPortFree: Promise<void> | null = null;
  #isStopped = false;

  constructor(options: GatewayThreadsOptions) {
    this.#options = options;
    this.#routes = options.routes;
    const { answered, cacheBytes, gatewaysMax, threads } = options.threadPlan;
    this.#lastShare = { cacheBytes, threads };
    this.#shared = { answered: answered.all, clients: newClientCounts(gatewaysMax) };
  }

  /** Resolves when all threads serve that are not given up meanwhile. */
  async start(): Promise<void> {
    const { threadPlan } = this.#options;
    threadPlan.whenChanged(() => this.#onPlan());
    await Promise.all(
      Array.from({ length: threadPlan.threads }, (_, position) => {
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
    // The graph may have taken all threads before they were started.
    this.#onPlan();
    if (this.#threads.size > 0) return;
    await this.#opening;
    if (this.#own === null && !this.#isStopped) throw new Error('no gateway could be opened');
  }

  /** All threads get them together, so that no token counts in one thread and not in another. */
  readonly renewCredentials = (credentials: Credentials): void => {
    this.#credentials = credentials;
    for (const { calls } of this.#threads.values()) void calls.onCredentials(credentials);
    this.#own?.gateway.renewCredentials(credentials);
  };

  /** Resolves when each thread knows that the functions of the app have been replaced, or has ended. */
  async renewFunctions(routes: ThreadStart['routes']): Promise<void> {
    this.#routes = routes;
    this.#own?.gateway.renewFunctions(routes);
    await Promise.allSettled(this.#threads.values().map(({ calls }) => calls.onFunctions(routes)));
  }

  /** Executes an operation of the app's async functions in the thread of their live query, or else in the first. Rejects if that thread ends. */
  readonly execute: ExecuteOperation = async (operation, known, call) => {
    const wanted = call?.caller.liveRun?.threadId;
    if (this.#own !== null && (wanted ?? threadId) === threadId) return this.#own.execute(operation, known, call);
    const [, thread] =
      this.#threads
        .entries()
        .find(([worker, { state }]) => (wanted === undefined ? state === 'serving' : worker.threadId === wanted)) ?? [];
    if (thread === undefined) throw new Error('no gateway thread runs at the moment');
    const answer = thread.calls.execute(operation, known, call);
    thread.executing.add(answer);
    return answer.finally(() => thread.executing.delete(answer));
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
      const gateways = [...this.#threads.values().map(({ calls }) => calls), this.#own?.gateway];
      const drained = Promise.allSettled(gateways.map(async (each) => each?.drain()));
      await Promise.race([drained, pause(proxyDrainMsMax, null, { ref: false })]);
    }
    await Promise.all([this.#opening, this.#handedOver]);
    await Promise.all([...[...this.#threads].map((each) => this.#end(...each)), this.#own?.gateway.close()]);
  }

  async #end(worker: Worker, { calls }: Thread): Promise<void> {
    if (!this.#threads.has(worker)) return;
    const gone = new Promise((resolve) => worker.once('exit', resolve));
    void calls.stop();
    const late = setTimeout(() => void worker.terminate(), stopMsMax);
    await gone;
    clearTimeout(late);
  }

  /** Tells the threads that stay their share, and lets the others leave. Clients must have somewhere to go first. */
  #onPlan(): void {
    const { log, threadPlan } = this.#options;
    if (this.#isStopped) return;
    if (threadPlan.threads === 0)
      this.#opening ??= this.#openOwn().then(
        () => this.#onPlan(),
        (error: unknown) =>
          log.error({ err: error }, 'the last gateway thread stays, since no other gateway can be opened'),
      );
    const hasHeir =
      this.#own !== null ||
      this.#threads.values().some(({ position, state }) => state === 'serving' && this.#isKept(position));
    for (const [worker, thread] of this.#threads) {
      if (this.#isKept(thread.position)) void thread.calls.onShare(this.#share);
      else if (thread.state === 'serving' && hasHeir) void this.#giveUp(worker, thread);
    }
  }

  /** The first thread stays until this one serves. */
  #isKept(position: number): boolean {
    return position < this.#options.threadPlan.threads || (position === 0 && this.#own === null);
  }

  get #share(): ThreadShare {
    const { cacheBytes, threads } = this.#options.threadPlan;
    // The last thread keeps its size, since the cache of this thread takes all memory.
    if (threads > 0) this.#lastShare = { cacheBytes, threads };
    return this.#lastShare;
  }

  /** Never rejects: if the thread ends on its own meanwhile, that is logged. */
  async #giveUp(worker: Worker, thread: Thread): Promise<void> {
    thread.state = 'leaving';
    await (this.#handedOver = this.#handedOver.then(() => this.#handOver(thread)));
    await thread.calls.leave().catch(() => undefined);
    await Promise.allSettled(thread.executing);
    // Its totals must outlast it.
    thread.metrics = await thread.calls.metrics().catch(() => thread.metrics);
    await this.#end(worker, thread);
  }

  /** If it fails, the thread leaves anyway, and the connections in the queues of its listeners are reset. */
  async #handOver({ calls }: Thread): Promise<void> {
    if (this.#isStopped) return;
    try {
      const listeners = await calls.listeners();
      const staying = this.#threads.values().filter(({ state }) => state === 'serving');
      const heirs = this.#own === null ? [...staying].map((heir) => heir.calls) : [this.#own.port];
      const adoptions = heirs.map((heir) => heir.adopt(listeners));
      await Promise.allSettled(adoptions);
      await Promise.any(adoptions);
    } catch (error) {
      this.#options.log.warn({ err: error }, 'no thread has adopted the listeners of one that leaves');
    }
  }

  async #openOwn(): Promise<void> {
    const { config, log, metrics, service, threadPlan } = this.#options;
    service.buildIndexes();
    const untilMs = performance.now() + takeOver.msMax;
    const isCold = (): boolean => service.cacheStats().loading > 0 && this.#threads.size > 0;
    do await pause(takeOver.lookMs);
    while (isCold() && performance.now() < untilMs && !this.#isStopped);
    if (this.#isStopped) return;
    await this.#freePort();
    const waiting = () => ({ reason: 'this node is starting' });
    const port = await openPublicPort({ config, log, node: config.nodeId, waiting, isShared: true });
    const gateway = await startGateway(
      {
        ...this.#options,
        config: { ...config, ...this.#credentials },
        routes: this.#routes,
        clientFolder,
        metrics: { contentType: metrics.registry.contentType, metrics: () => this.#metrics() },
        thread: { position: threadPlan.answered.slot, count: 1, clients: this.#shared.clients },
      },
      port,
    );
    this.#own = { gateway, port, execute: operationsAt(gateway, config.nodeId) };
  }

  /** Runs one thread until it ends. Rejects if that was not asked for. */
  #run(position: number, onServing: () => void): Promise<void> {
    if (!this.#isKept(position)) return Promise.resolve();
    const { clusterId, log, service, threadPlan, version } = this.#options;
    const config = { ...this.#options.config, ...this.#credentials };
    const { queries } = this.#options.metrics;
    const { asyncFunctions, deliver, onFull, say } = this.#options;
    const [routes, shared, share] = [this.#routes, this.#shared, this.#share];
    const workerData: ThreadStart = { position, config, clusterId, version, shared, queries, routes, share };
    const worker = new Worker(threadFile, {
      workerData,
      name: `gateway ${position}`,
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: threadHeapMbFor(config.limits), maxYoungGenerationSizeMb: 48 },
    });
    const own: Partial<HostCalls> = {
      mayListen: () => this.#freePort(),
      isServing: async () => {
        thread.state = 'serving';
        this.#onPlan();
        onServing();
      },
      makeRoomFor: async (graphBytes) => threadPlan.makeRoomFor(graphBytes),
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
    const thread: Thread = { position, calls, executing: new Set(), state: 'starting', metrics: [] };
    this.#threads.set(worker, thread);
    return new Promise((resolve, reject) => {
      worker.on('error', (error) => {
        if (error instanceof Error) failure = error;
        if (failure.code === 'ERR_WORKER_OUT_OF_MEMORY') reason = 'had used up its memory';
      });
      worker.on('exit', (code) => {
        feed.stop();
        this.#forget(worker, thread);
        if (this.#isStopped || (thread.state === 'leaving' && code === 0)) return resolve();
        this.#failures = [...this.#recentFailures(), { atMs: performance.now(), reason }];
        log.error(
          { err: failure, code, thread: position },
          `a gateway thread has ended${this.#isKept(position) ? ', and is started again' : ''}`,
        );
        reject(failure);
      });
    });
  }

  #forget(worker: Worker, { calls, metrics, position }: Thread): void {
    const { connections, subscriptions } = this.#shared.clients;
    this.#threads.delete(worker);
    this.#totalsOfEnded.push(totalsOf(metrics));
    calls.$close();
    // No other thread may ever take over its rows.
    for (const rows of [connections, subscriptions]) rows[position]?.fill(0);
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
