import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '#consensus/core/types.ts';
import { IdentityError } from '#consensus/driver/identity.ts';
import type { BootstrapWait } from '#consensus/driver/bootstrapper.ts';
import { isNoSpace } from '#consensus/storage/disk.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import { writeAddress } from '#server/config/address.ts';
import type { Config } from '#server/config/config.ts';
import type { ConfigInput } from '#server/config/config-source.ts';
import type { OpenedConfig } from '#server/config/open-config.ts';
import { watchPeerTls } from '#server/config/credentials/peer-certificates.ts';
import { clientFolder } from '#server/config/program-folder.ts';
import { watchCredentials } from '#server/config/credentials/watch-credentials.ts';
import type { CurrentFunctions } from '#server/functions/current-functions.ts';
import { FullNodeWarning } from '#server/gateway/memory/shortages.ts';
import { OperationEngine } from '#server/gateway/execution/operation-engine.ts';
import { followBuilds } from '#server/gateway/pages/kept-assets.ts';
import { healthChecks } from '#server/modules/files/health-checks.ts';
import { HealthWatch } from '#server/modules/files/health-watch.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Metrics } from '#server/observability/metrics.ts';
import { openAsyncFunctions } from './async-functions.ts';
import { addressOf } from './node-address.ts';
import { appDigestsOf } from './app-digests.ts';
import { refusalError } from '#server/checks/changes/compare-schema.ts';
import { SchemaRefused } from '#server/graph/schema-change/judge-change.ts';
import { functionLog } from '#server/observability/function-log.ts';
import { openAppFunctions } from './node-functions.ts';
import { checkFitsSettings, type NodeSchema } from './node-schema.ts';
import { tracingOf } from './node-tracing.ts';
import { operationsAt } from '#server/functions/function-operations.ts';
import { buildOutsideQuarantine, type Quarantine } from './quarantine.ts';
import { buildNode, type BuildNodeOptions, type BuiltNode } from './build-node.ts';
import type { FolderLock } from './folder-lock.ts';
import { ThreadPlan } from './thread-plan.ts';
import { untilCaughtUp, untilCompared, untilDatabaseAnswers, untilIndexesAreBuilt } from './until-serving.ts';

interface StartNodeOptions extends Pick<
  BuildNodeOptions,
  'alone' | 'ended' | 'signal' | 'version' | 'warnings' | 'wrapDisk' | 'wrapStore'
> {
  readonly config: Config;
  /** What `config` was read from. Files of tokens and keys that it names are read again while the node serves. */
  readonly input: ConfigInput;
  readonly schema: NodeSchema;
  readonly log: Log;
  readonly metrics: Metrics;
  /** The lock on the data folder; null for a node in memory. */
  readonly lock: FolderLock | null;
  /** Where the nodes publish their addresses. Null if addresses come only from the configuration and from the other nodes. */
  readonly directory: OpenedConfig['directory'];
  /** Whether the node opens a port for clients. */
  readonly isServed: boolean;
  /** Shows a line in the terminal of `up`. */
  readonly say?: (line: string) => void;
}

export interface StartedNode {
  readonly service: InstafaceNode;
  /** Executes operations that do not come over the network. Null: the threads that serve the clients have one each. */
  readonly engine: OperationEngine | null;
  /** Where clients reach it; null without a port. */
  readonly url: string | null;
  /** Null if the app has none. */
  readonly functions: Pick<CurrentFunctions, 'replace'> | null;
  /** Answers running requests, hands leadership over, and closes everything that the start has opened. */
  stop(): Promise<void>;
}

/**
 * Starts a node and the gateway to it. Signals, exits and the console belong to the caller, which may be the command `instaface node` or
 * another program. If it rejects, everything that it opened is closed again.
 */
export async function startNode(options: StartNodeOptions): Promise<StartedNode> {
  // The parts are closed in reverse order, because later ones may need earlier ones.
  await using starting = new AsyncDisposableStack();
  const node = await startParts(options, starting);
  const opened = starting.move();
  let closing: Promise<void> | undefined;
  return { ...node, stop: () => (closing ??= opened.disposeAsync()) };
}

async function startParts(options: StartNodeOptions, opened: AsyncDisposableStack): Promise<Omit<StartedNode, 'stop'>> {
  const { directory, input, isServed, log, metrics, schema, version } = options;
  for (const text of options.config.ignored) log.warn({ code: 'SETTING_IGNORED' }, text);
  const tracing = await tracingOf(options.config, log, version);
  opened.defer(() => tracing?.close());
  opened.defer(() => directory?.close());
  checkFitsSettings(schema, options.config);
  const waits: Waits = { quarantine: null, waitsFor: () => null };
  const waiting = () => waits.quarantine ?? waits.waitsFor() ?? { reason: 'this node is starting' };
  // A graph that is only used by its own process does not load the HTTP server.
  const http = isServed ? await import('#server/gateway/http-server.ts') : null;
  const { nodeId } = options.config;
  const port = (await http?.openPublicPort({ config: options.config, log, node: nodeId, waiting })) ?? null;
  opened.defer(() => port?.close());
  const config = port === null ? options.config : withActualPort(options.config, port.number);
  if (options.lock !== null) opened.defer(() => rmSync(pidFileOf(config), { force: true }));
  const certificates = watchPeerTls({ input, config, log });
  opened.defer(certificates.stop);
  const pictures = new HealthWatch(isServed ? healthChecks(config, schema.declarations) : [], log);
  opened.defer(() => pictures.stop());
  metrics.exposePictures(() => pictures.stats());
  const memory = new FullNodeWarning();
  const warners: { warnings(): readonly string[] }[] = [pictures, memory];
  const warnings = (): readonly string[] => warners.flatMap((each) => each.warnings());
  for (const warning of schema.warnings) log.warn({ code: 'SCHEMA_WARNING' }, warning);
  const appLog = functionLog(log, options.say);
  const functions = await openAppFunctions(config.schema, schema, appLog);
  opened.defer(() => functions?.close());
  const appDigests = followDigests(options, functions);
  const built = { ...options, config, appDigests, functions, warnings, tracing, peerTls: certificates.now };
  const threadPlan = new ThreadPlan({ limits: config.limits, isServed, log });
  metrics.exposeThreads(() => threadPlan);
  warners.push(threadPlan);
  const { ended, unlessRefused } = followRefusal(options);
  const node = await buildInFolder({ ...built, ended, functionLines: appLog.lines, threadPlan }, waits);
  opened.defer(() => node.close());
  await unlessRefused((signal) => untilServing(node, { ...options, signal }, waits));
  const counters = metrics.gateway;
  const { clusterId, service } = node;
  const { forGateway, executeWith } = await openAsyncFunctions({ ...options, functions, service, log: appLog }, opened);
  const parts = { ...schema, service, config, log, tracing, counters, onFull: memory.onFull, ...forGateway };
  if (http === null || port === null) {
    const engine = new OperationEngine(parts);
    opened.defer(() => engine.close());
    functions?.whenReplaced(() => engine.renewFunctions());
    await executeWith(operationsAt({ engine }, nodeId));
    return { service, functions, engine, url: null };
  }
  if (config.pages && options.lock) opened.defer(followBuilds({ ...config, pages: config.pages }, log));
  if (threadPlan.threads > 0) {
    const { GatewayThreads } = await import('./gateway-threads.ts');
    const started = new GatewayThreads({ ...parts, clusterId, version, threadPlan, metrics, port });
    warners.push(started);
    opened.defer(() => started.stop());
    opened.defer(watchCredentials({ input, config, log, onChange: started.renewCredentials }));
    functions?.whenReplaced(() => started.renewFunctions(functions.loaded.routes));
    await started.start();
    await executeWith(started.execute);
    log.info({ url: config.publicUrl, port: config.listen.port, clusterId, threads: threadPlan.threads }, 'listening');
    return { service, functions, engine: null, url: config.publicUrl };
  }
  const gateway = await http.startGateway({ ...parts, clientFolder, metrics: metrics.registry }, port);
  opened.defer(() => gateway.close());
  opened.defer(watchCredentials({ input, config, log, onChange: gateway.renewCredentials }));
  functions?.whenReplaced(() => gateway.renewFunctions(functions.loaded.routes));
  await executeWith(operationsAt(gateway, nodeId));
  log.info({ url: config.publicUrl, port: gateway.port, clusterId }, 'listening');
  return { service, functions, engine: gateway.engine, url: config.publicUrl };
}

async function untilServing(
  { service, store }: BuiltNode,
  { alone, config, signal }: StartNodeOptions,
  waits: Waits,
): Promise<void> {
  if (alone !== undefined) refuseOthers(service, config);
  waits.waitsFor = () => service.health().reasons.map((reason) => ({ reason }))[0] ?? null;
  await untilCaughtUp(() => service.health(), signal);
  // A single node has no other leader to forward to, and its program asks as soon as the start is over.
  if (alone !== undefined) {
    await untilDatabaseAnswers(() => service.databaseReport(), signal);
    await untilIndexesAreBuilt(store, signal);
  }
  await untilCompared(service.schemaComparison, signal);
}

/** A refused schema fails the start. If the node has had no leader or database until later, it ends then. */
function followRefusal({ ended, schema, signal }: StartNodeOptions) {
  const refusal = new AbortController();
  let refuse = (error: Error): void => refusal.abort(error);
  return {
    ended: (error: Error) => (error instanceof SchemaRefused ? refuse(refusalError(error, schema)) : ended(error)),
    unlessRefused: async (wait: (signal: AbortSignal) => Promise<void>): Promise<void> => {
      await wait(AbortSignal.any([signal, refusal.signal]));
      refusal.signal.throwIfAborted();
      refuse = ended;
    },
  };
}

/** Returns a function that gives the digests of the app as it runs now. */
function followDigests({ config, schema }: StartNodeOptions, functions: CurrentFunctions | null) {
  const compute = () => appDigestsOf(config.schema, schema.ownDefinitions, functions?.code);
  let digests = compute();
  functions?.whenReplaced(() => (digests = compute()));
  return () => digests;
}

/** Why the node does not serve yet, as clients at its port get it. */
interface Waits {
  quarantine: Quarantine | null;
  waitsFor: () => BootstrapWait | null;
}

async function buildInFolder(
  options: StartNodeOptions &
    Pick<BuildNodeOptions, 'appDigests' | 'functions' | 'functionLines' | 'threadPlan' | 'tracing' | 'peerTls'>,
  waits: Waits,
): Promise<BuiltNode> {
  const { config, directory, lock, log, schema, signal } = options;
  const build = async (): Promise<BuiltNode> => {
    // An operator may have emptied the folder of a quarantined node, including its lock file.
    lock?.renew();
    if (lock !== null) writePidFile(config);
    return buildNode(config, {
      ...options,
      declarations: schema.declarations,
      onAddresses: async (addresses, clusterId) =>
        directory?.start(clusterId, ({ id, peer, publicUrl }) =>
          addresses.onDirectory({ id: id as NodeId, peer: writeAddress(peer), publicUrl }),
        ),
      onWaiting: (why) => {
        waits.waitsFor = why;
      },
    });
  };
  // Quarantine waits until the cluster replaces the node, which a single-node cluster cannot do.
  if (options.alone !== undefined) return build();
  return buildOutsideQuarantine({
    build,
    ...addressOf(config),
    folder: config.dataFolder,
    log,
    signal,
    onQuarantine: (why) => {
      waits.quarantine = why;
    },
  });
}

/** Throws IdentityError if the folder belongs to a cluster with other voters, which a single node cannot lead. */
function refuseOthers(service: InstafaceNode, { dataFolder, nodeId }: Config): void {
  const members = service.clusterState().members.map(({ report }) => report.id);
  if (members.every((id) => id === nodeId)) return;
  throw new IdentityError(
    'WRONG_MEMBERS',
    `${dataFolder} belongs to a cluster of ${members.join(', ')}, which one node cannot run: start it with \`instaface up\`, or remove the ` +
      'other nodes there first',
  );
}

function writePidFile(config: Config): void {
  try {
    writeFileSync(pidFileOf(config), `${process.pid}\n`);
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    // The file is only a convenience, but an empty one would mislead.
    rmSync(pidFileOf(config), { force: true });
  }
}

function pidFileOf({ dataFolder }: Config): string {
  return join(dataFolder, 'node.pid');
}

/** With port 0, the system has chosen the port. Puts it into the URL that clients are given. */
function withActualPort(config: Config, port: number): Config {
  const { listen, nodeId, publicUrl, publicUrls } = config;
  if (listen.port !== 0 || !publicUrl.endsWith(':0')) return config;
  const actual = publicUrl.replace(/:0$/, `:${port}`);
  return {
    ...config,
    listen: { ...listen, port },
    publicUrl: actual,
    publicUrls: new Map([...publicUrls, [nodeId, actual]]),
  };
}
