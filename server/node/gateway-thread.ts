// A thread that serves the clients of a node: a gateway, and a read view that follows the log of the member in the thread of the consensus.
import { parentPort, workerData } from 'node:worker_threads';
import { systemClock } from '#server/cluster/clock.ts';
import { openRemoteReadView } from '#server/cluster/read-view/remote-member.ts';
import { cacheParts } from '#server/config/memory.ts';
import type { Credentials } from '#server/config/credentials/watch-credentials.ts';
import { clientFolder } from '#server/config/program-folder.ts';
import { openPublicPort, startGateway, type Gateway } from '#server/gateway/http-server.ts';
import { unhandledRejection } from '#server/gateway/execution/unhandled-rejections.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { createLogger } from '#server/observability/logger.ts';
import { createThreadMetrics } from '#server/observability/metrics.ts';
import { keepTicksFast } from './process/v8-tuning.ts';
import type { HostCalls, ThreadCalls, ThreadStart } from './gateway-threads.ts';
import { readNodeSchema } from './node-schema.ts';
import { tracingOf } from './node-tracing.ts';
import { operationsAt } from '#server/functions/function-operations.ts';
import { callsBetween } from './thread-calls.ts';

/** Once the graph fills this share of a leaving thread's cache, the other caches are about to need its memory. */
const urgentShare = 0.95;

const { clusterId, config, position, queries, shared, version, ...first } = workerData as ThreadStart;
if (parentPort === null) throw new Error('this file runs as a thread of a node');
keepTicksFast();
const log = createLogger({ level: config.logLevel, node: config.nodeId, cluster: config.clusterName });
/** The thread of the consensus starts another one. */
const ended = (error: Error): never => {
  log.error({ err: error, thread: position }, 'a gateway thread has to stop');
  process.exit(1);
};
process.on('unhandledRejection', unhandledRejection(log, ended));

const metrics = createThreadMetrics({ node: config.nodeId, cluster: config.clusterName }, queries);
/** The host may replace these before the gateway is there. */
let credentials: Credentials = config;
let { routes, share } = first;
let resizeCache = (): void => undefined;
let gateway: Gateway | undefined;
const own: Partial<ThreadCalls> = {
  onCredentials: (renewed) => {
    credentials = renewed;
    gateway?.renewCredentials(renewed);
  },
  onFunctions: (renewed) => {
    routes = renewed;
    gateway?.renewFunctions(renewed);
  },
  onShare: (larger) => {
    share = larger;
    resizeCache();
    gateway?.engine.shareWith(larger.threads);
  },
  metrics: () => metrics.registry.getMetricsAsJSON(),
  drain: async () => gateway?.drain(),
  stop: () => process.exit(0),
};
const host = callsBetween<HostCalls, Partial<ThreadCalls>>(parentPort, own);
const schema = readNodeSchema(config.schema);
const tracing = await tracingOf(config, log, version);

/** The size at which the cache has last asked for more. */
let askedAtBytes = 0;
function onNearlyFull(graphBytes: number): void {
  if (askedAtBytes === share.cacheBytes) return;
  askedAtBytes = share.cacheBytes;
  host.makeRoomFor(graphBytes).catch(() => undefined);
}

const { cache, readView, service } = await openRemoteReadView({
  config,
  clusterId,
  member: host,
  self: `${config.nodeId}/${position + 1}` as NodeId,
  cacheBytesMax: cacheParts(share.cacheBytes).values,
  onNearlyFull,
  declarations: schema.declarations,
  log,
  clock: systemClock,
  tracing,
  answered: { all: shared.answered, slot: position },
  listen: (calls) => Object.assign(own, calls),
  ended,
});
metrics.exposeCache(() => readView.cacheStats);
resizeCache = () => cache.raiseBytesMax(cacheParts(share.cacheBytes).values);
resizeCache();

await host.mayListen();
const port = await openPublicPort({
  config,
  log,
  node: config.nodeId,
  waiting: () => ({ reason: 'this node is starting' }),
  isShared: shared.clients.connections.length > 1,
});
gateway = await startGateway(
  {
    ...schema,
    service,
    config,
    log,
    tracing,
    counters: metrics.gateway,
    metrics: { contentType: metrics.registry.contentType, metrics: () => host.metrics() },
    clientFolder,
    // Without the other thread, this one ends anyway.
    say: (line) => void host.say(line).catch(() => undefined),
    deliver: (delivery) => void host.deliver(delivery).catch(() => undefined),
    onFull: () => void host.onFull().catch(() => undefined),
    asyncFunctions: host,
    routes,
    thread: { position, count: share.threads, clients: shared.clients },
  },
  port,
);
gateway.renewCredentials(credentials);
own.listeners = async () => port.listeners;
own.adopt = (listeners) => port.adopt(listeners);
own.leave = () => {
  readView.stopPreloading();
  host.onWarmUp(null).catch(() => undefined);
  return gateway.leave(() => cache.filledShare >= urgentShare);
};
own.stop = () => {
  readView.stopChanges();
  void gateway
    .close()
    .then(() => tracing?.close())
    .finally(() => process.exit(0));
};
own.execute = operationsAt(gateway, config.nodeId);
await host.isServing();
