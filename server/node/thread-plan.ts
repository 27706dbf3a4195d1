import type { AnsweredCommits } from '#server/cluster/node-core.ts';
import type { Config } from '#server/config/config.ts';
import { cacheBytesWith, cacheParts } from '#server/config/memory.ts';
import { nearlyFullShare } from '#server/graph/limits.ts';
import type { Log } from '#server/observability/logger.ts';

/** How long `/health/ready` and `status` mention that threads were given up. */
const mentionedMs = 10 * 60_000;

interface ThreadPlanOptions {
  readonly limits: Parameters<typeof cacheBytesWith>[0] & Pick<Config['limits'], 'gatewayThreads'>;
  /** Whether the node has a port for clients. */
  readonly isServed: boolean;
  readonly log: Pick<Log, 'warn'>;
}

/**
 * How many gateway threads a node has, and how large each cache is. Every thread holds the whole graph, and a graph that fits gains more
 * than threads do. So when the graph nears the size of the caches, threads are given up, and the other caches get their memory.
 * Threads return only with the next start.
 */
export class ThreadPlan {
  /** How many gateways may ever run. The thread of the consensus counts if it may have to serve clients. */
  readonly gatewaysMax: number;
  /** Shared by all read views. The last slot is that of the thread of the consensus. */
  readonly answered: AnsweredCommits;
  readonly #options: ThreadPlanOptions;
  readonly #atStart: number;
  readonly #threadsMin: number;
  readonly #listeners: (() => void)[] = [];
  #threads: number;
  #changedAtMs = -Infinity;

  constructor(options: ThreadPlanOptions) {
    const { gatewayThreads, gatewayThreadsMin = gatewayThreads } = options.limits;
    // Only Linux divides the connections to a port between threads.
    const isLinux = process.platform === 'linux';
    const threads = options.isServed ? Math.min(gatewayThreads, isLinux ? Infinity : 1) : 0;
    this.#options = options;
    this.#threads = this.#atStart = threads;
    this.#threadsMin = isLinux ? Math.min(gatewayThreadsMin, threads) : threads;
    this.gatewaysMax = threads + Number(this.#threadsMin === 0);
    this.answered = { all: new Float64Array(new SharedArrayBuffer(8 * (threads + 1))), slot: threads };
  }

  get threads(): number {
    return this.#threads;
  }

  get givenUp(): number {
    return this.#atStart - this.#threads;
  }

  /** The size of each cache. */
  get cacheBytes(): number {
    return cacheBytesWith(this.#options.limits, this.#threads);
  }

  /** Listeners are called before `makeRoomFor` returns, so a cache in this thread grows before it evicts. */
  whenChanged(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Gives up as many threads as it takes to leave such a graph room to grow. */
  readonly makeRoomFor = (graphBytes: number): void => {
    const before = this.#threads;
    while (this.#threads > this.#threadsMin && graphBytes >= cacheParts(this.cacheBytes).values * nearlyFullShare)
      this.#threads -= 1;
    if (this.#threads === before) return;
    this.#changedAtMs = performance.now();
    const { cacheBytes, threads } = this;
    this.#options.log.warn(
      { code: 'THREADS_GIVEN_UP', threads, cacheBytes, graphBytes: Math.round(graphBytes) },
      this.#text(),
    );
    for (const listener of this.#listeners) listener();
  };

  warnings(): readonly string[] {
    return performance.now() - this.#changedAtMs < mentionedMs ? [this.#text()] : [];
  }

  #text(): string {
    const threads = `${this.givenUp} of its ${this.#atStart} gateway threads`;
    const cache = `a cache of ${Math.round(this.cacheBytes / 2 ** 20)} MiB`;
    return `this node has given up ${threads}, so that the graph gets ${cache}: with more memory it keeps them (docs/scaling.md)`;
  }
}
