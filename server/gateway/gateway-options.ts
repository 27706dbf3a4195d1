import type { DocumentNode } from 'graphql';
import type { Declarations } from '#server/graph/declarations.ts';
import type { NodeService } from '#server/cluster/node-service.ts';
import type { Log } from '#server/observability/logger.ts';
import type { MemoryBudgetStats, ResponseCacheStats } from '#server/observability/metrics.ts';
import type { Tracing } from '#server/observability/tracing.ts';
import type { AsyncFunctions, FunctionRoute } from './context/async-functions.ts';
import type { ModuleHost } from './context/module-services.ts';
import type { GatewayConfig } from './gateway-config.ts';
import type { GatewayModule } from './gateway-module.ts';
import type { ClientCounts } from './clients/client-counts.ts';

/** Counts operations as they happen. None of these functions may fail. */
export interface GatewayCounters {
  operation(kind: 'query' | 'mutation' | 'subscription', ms: number): void;
  /** `code`: as in the extensions of the error. */
  error(code: string): void;
  /** How many runs an operation needed until its answer belonged to one log index. */
  runs(count: number): void;
  subscriptionOpened(): void;
  subscriptionClosed(): void;
  /** A commit has woken a live query whose dependencies are not watched. */
  liveQueryPolled(): void;
  /** Connects the stats of the response cache, which are only read on request. Called once. */
  exposeResponseCache(read: () => ResponseCacheStats): void;
  exposeMemoryBudget(read: () => MemoryBudgetStats): void;
  exposeDocuments(read: () => { readonly bytes: number }): void;
}

/** The source of `/metrics`, such as a prom-client registry. */
export interface GatewayMetrics {
  readonly contentType: string;
  metrics(): Promise<string>;
}

export interface GatewayOptions {
  readonly service: NodeService;
  /** The schema as clients see it, and the model of the graph that is derived from it (`readDeclarations`). */
  readonly typeDefs: DocumentNode;
  readonly declarations: Declarations;
  readonly modules: readonly GatewayModule[];
  readonly config: GatewayConfig;
  readonly log: Log;
  readonly metrics: GatewayMetrics;
  readonly counters: GatewayCounters;
  /** Where the gateway reports its spans. Null if nothing is traced. */
  readonly tracing: Tracing | null;
  /** The folder of the built console. */
  readonly clientFolder: string;
  /** Delivers what a module sends out, such as a mailed link. Absent if the gateway has no port, or nobody takes deliveries. */
  readonly deliver?: ModuleHost['deliver'];
  /** Called now and then while clients are turned away because the memory for requests is full. */
  readonly onFull?: () => void;
  /** Shows a line in the terminal of `up`. */
  readonly say?: (line: string) => void;
  /** The app's async fields and routes. Absent if the app has no functions. */
  readonly asyncFunctions?: AsyncFunctions | undefined;
  readonly routes?: readonly FunctionRoute[];
  /** Set if other threads of the node serve clients too. */
  readonly thread?: GatewayThread;
}

/** One of several gateways of a node. */
export interface GatewayThread {
  /** From 0. */
  readonly position: number;
  /** How many gateways share the node's memory for requests. */
  readonly count: number;
  readonly clients: ClientCounts;
}
