import { flushCompileCache } from 'node:module';
import { Worker } from 'node:worker_threads';
import { clusterIn } from '#consensus/driver/identity.ts';
import { refuseEscalations } from '#server/checks/escalations/check-escalations.ts';
import { unknownVariables } from '#server/config/config-source.ts';
import { describeConfig, readConfig } from '#server/config/read-config.ts';
import { openConfig } from '#server/config/open-config.ts';
import { ownVersion } from '#server/config/program-folder.ts';
import { proxyDrainMsMax } from '#server/config/ready-port.ts';
import { leftOutOf } from '#server/config/own-schema.ts';
import { unhandledRejection } from '#server/gateway/execution/unhandled-rejections.ts';
import { createLogger } from '#server/observability/logger.ts';
import { createMetrics } from '#server/observability/metrics.ts';
import { withSourceLines } from '#server/observability/source-lines.ts';
import type { BuildNodeOptions } from './build-node.ts';
import { sendExitReport } from './process/exit-report.ts';
import { sendToUp } from './process/message-to-up.ts';
import { answerReplacements } from './process/replace-functions.ts';
import { standbySteps } from './process/standby.ts';
import { lockNodeFolder, type FolderLock } from './folder-lock.ts';
import { allocateYoung, keepTicksFast, letThreadsSetHeapLimits, paceCollections } from './process/v8-tuning.ts';
import { handleStopSignals, type StopSignal } from './process/stop-signals.ts';
import { readNodeSchema } from './node-schema.ts';
import { startNode, type StartedNode } from './start-node.ts';

/** The exit code of a node that cannot start or continue, or that did not stop in order. */
const failureCode = 1;
const diskFailures: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT', 'EIO', 'EROFS']);
/** A node that has not shut down in order after this time exits anyway. */
const stopTimeoutMs = 6_000;
const diskFaultsVariable = 'INSTAFACE_TEST_DISK';

type Flags = Readonly<Record<string, string | undefined>>;
type Log = ReturnType<typeof createLogger>;

/**
 * Runs one node of a cluster, configured by flags and environment, until a signal ends it. If it rejects, everything is closed, and the
 * error (ConfigError, IdentityError, …) has a code and names the remedy.
 */
export async function runNode(flags: Flags): Promise<void> {
  letThreadsSetHeapLimits();
  allocateYoung();
  keepTicksFast();
  try {
    await startAndServe(flags);
  } catch (error) {
    await sendExitReport(error);
    throw error;
  }
}

async function startAndServe(flags: Flags): Promise<void> {
  let node: StartedNode | null = null;
  answerReplacements((code) => node?.functions?.replace(code));
  const input = { flags, env: process.env };
  const standby = standbySteps();
  // Before further code is loaded, since the compile cache holds only for the same flags of V8.
  paceCollections(readConfig(input).limits.memoryBytes);
  if (standby !== null) await Promise.all([warmUp(), standby.read]);
  const version = ownVersion();
  const { schema: ownSchema, logLevel: level, nodeId, clusterName, dataFolder } = readConfig(input);
  const schema = refuseEscalations(readNodeSchema(ownSchema));
  const log = createLogger({ level, node: nodeId, cluster: clusterName });
  await standby?.start;
  const lock = await lockNodeFolder(dataFolder);
  const { config, directory } = await openConfig({ ...input, log, ownMembers: clusterIn(dataFolder)?.members ?? null });
  log.info({ version, config: describeConfig(config) }, 'starting');
  // The variable of fault tests has a line of its own.
  const variables = unknownVariables(process.env).filter((name) => name !== diskFaultsVariable);
  if (variables.length > 0) log.warn({ code: 'UNKNOWN_VARIABLES', variables }, 'there are no settings of these names');
  const leftOut = leftOutOf(ownSchema);
  if (leftOut !== null) log.warn({ code: 'SCHEMA_FILES_LEFT_OUT' }, leftOut);
  const metrics = createMetrics({ node: nodeId, cluster: clusterName, version });
  const ended = endProcess(log, dataFolder);
  const diskOfTest = await faultyDisk(log);
  const stop = new AbortController();
  const timeoutMs = stopTimeoutMs + (config.readyPort === undefined ? 0 : proxyDrainMsMax);
  const ending = endOnSignal(log, stop, { lock, timeoutMs });
  const { signal } = stop;
  const parts = { config, input, schema, log, metrics, lock, directory, version, signal, ended, ...diskOfTest };
  const say = (terminalLine: string): void => void sendToUp({ terminalLine });
  node = await startNode({ ...parts, isServed: true, say }).catch((error: unknown) => {
    // The node was stopped while it waited.
    if (signal.aborted) process.exit(0);
    if (isDiskFailure(error)) ended(error);
    throw error;
  });
  // Writes the compile cache now. Node would write it only at a regular exit, but a killed node must restart quickly too.
  flushCompileCache();
  await ending;
  await node.stop();
  log.info({}, 'stopped');
  // Everything is closed. Anything that still keeps the event loop alive is not needed any more.
  process.exit(0);
}

/** What a standby can do before it knows its schema. */
async function warmUp(): Promise<void> {
  // Node compiles its own modules for the first thread, and keeps them for the later ones.
  const usualImports = new URL('data:text/javascript,import "node:crypto"; import "node:util"; import "node:fs";');
  new Worker(usualImports).on('error', () => undefined).unref();
  await Promise.all([import('#server/gateway/http-server.ts'), import('#server/functions/open-functions.ts')]);
}

/** A failing disk ends a starting node in the same way as a running one. */
function isDiskFailure(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && diskFailures.has(error.code);
}

/** Only for fault tests: a disk that loses unsynced data when the process is killed, or one that never syncs. */
async function faultyDisk(log: Log): Promise<Pick<BuildNodeOptions, 'wrapDisk'>> {
  const diskFaults = process.env[diskFaultsVariable];
  if (diskFaults === undefined) return {};
  log.warn({ diskFaults }, 'the log lies on a disk of a test');
  const { withDiskFaults } = await import('#consensus/storage/testing/unsafe-disk.ts');
  return { wrapDisk: (disk) => withDiskFaults(disk, diskFaults) };
}

/** Ends the process after a fatal error, and lets errors that nobody handles end it too. */
function endProcess(log: Log, dataFolder: string): BuildNodeOptions['ended'] {
  // If messages of Node.js cannot be written to stderr, the process continues. The logger handles failed writes of log lines.
  process.stderr.on('error', () => undefined);
  const ended = (error: Error): never => {
    log.fatal({ err: error }, 'this node has to stop');
    // The message is written synchronously: nothing can be awaited here.
    void sendExitReport(error, dataFolder);
    process.exit(failureCode);
  };
  process.on('unhandledRejection', unhandledRejection(log, ended));
  // Node prints the stack afterwards.
  process.on('uncaughtExceptionMonitor', (error) => {
    error.stack = withSourceLines(error.stack ?? '');
  });
  return ended;
}

/** Resolves at the first stop signal, or when the supervisor that started this node is gone. A second signal ends the node at once. */
function endOnSignal(
  log: Log,
  stop: AbortController,
  { lock, timeoutMs }: { readonly lock: FolderLock; readonly timeoutMs: number },
): Promise<void> {
  return new Promise((resolve) => {
    const onStop = (signal: StopSignal | null): void => {
      const reason = signal ?? 'its supervisor has ended';
      log.info({ reason }, 'stopping');
      lock.noteEnding();
      stop.abort(new Error(`stopped by ${reason}`));
      setTimeout(() => process.exit(failureCode), timeoutMs).unref();
      resolve();
    };
    handleStopSignals({ onStop, onInsist: () => process.exit(failureCode) });
  });
}
