import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { refuseEscalations } from '#server/checks/escalations/check-escalations.ts';
import { isPort } from '#server/config/address.ts';
import { ConfigError, type Config } from '#server/config/config.ts';
import { unknownVariables, type ConfigInput } from '#server/config/config-source.ts';
import { describeConfig, readConfig } from '#server/config/read-config.ts';
import { cacheBytesWith } from '#server/config/memory.ts';
import { ownVersion } from '#server/config/program-folder.ts';
import { storageOf } from '#server/modules/files/file-storage.ts';
import { FileUploads } from '#server/modules/files/file-uploads.ts';
import { lockNodeFolder } from '#server/node/folder-lock.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { startNode } from '#server/node/start-node.ts';
import { createLogger } from '#server/observability/logger.ts';
import { createMetrics } from '#server/observability/metrics.ts';
import { memoryDatabaseUrl } from '#server/store/open-store.ts';
import { EmbeddedGraph } from './embedded-graph.ts';
import type { Graph, StartOptions } from './start.ts';

/** The name of the first node of `up`, so that `up` can run the same folder. */
const nodeId = 'n1';

/** The implementation of `start`, which describes it. */
export async function startGraph(options: StartOptions): Promise<Graph> {
  checkOptions(options);
  const { log: takeLine, memory = false, port } = options;
  const text = /\{|^\s*extend\s/.test(options.schema ?? '') ? (options.schema ?? null) : null;
  const input = inputOf(memory ? withoutSignUpLimit(options) : options, text);
  const config = configOf(input, { memory, text });
  const schema = refuseEscalations(readNodeSchema(config.schema, text));
  const { clusterName: cluster, dataFolder, logLevel } = config;
  const version = ownVersion();
  const log = createLogger({
    level: takeLine === undefined ? 'silent' : logLevel,
    node: nodeId,
    cluster,
    destination: { write: (line) => passLine(takeLine, line.trimEnd()) },
  });
  const lock = memory ? null : await lockNodeFolder(dataFolder);
  log.info({ version, config: describeConfig(config) }, 'starting');
  const failure = new AbortController();
  const { signal } = failure;
  const node = await startNode({
    config,
    input,
    schema,
    log,
    metrics: createMetrics({ node: nodeId, cluster, version, ofProcess: false }),
    lock,
    directory: null,
    version,
    alone: { inMemory: memory },
    isServed: port !== undefined,
    signal,
    ended: (error) => failure.abort(error),
  }).catch((error: unknown) => {
    lock?.release();
    throw signal.aborted ? signal.reason : withRemedy(error, dirname(dataFolder));
  });
  const uploads = new FileUploads({
    service: node.service,
    declarations: schema.declarations,
    unusedBytesMax: config.limits.unusedUploadBytesMax,
    ...storageOf(config, log),
  });
  const onStopped = (): void => {
    lock?.release();
    const store = config.pictures?.store;
    if (memory && store?.kind === 'folder') rmSync(store.path, { recursive: true, force: true, maxRetries: 3 });
  };
  const graph = new EmbeddedGraph({ node, log, uploads, failure: signal, onStopped });
  if (!signal.aborted) return graph;
  // The node failed just before its start was complete.
  await graph.stop();
  throw signal.reason;
}

/** All people of a test sign up from one address. */
function withoutSignUpLimit({ env, ...options }: StartOptions): StartOptions {
  const name = 'INSTAFACE_SIGN_UPS_PER_HOUR_MAX';
  return { ...options, env: { ...env, [name]: env?.[name] || '0' } };
}

/** An error in the function of the program must not reach the part of the node that has logged something. */
function passLine(takeLine: StartOptions['log'], line: string): void {
  try {
    takeLine?.(line);
  } catch {
    // The line is lost, as with a log on a full disk.
  }
}

/** The options as flags and variables of a node. */
function inputOf(options: StartOptions, text: string | null): ConfigInput {
  const { accounts, data = '.instaface', env = {}, logLevel = '', memory, port = 0, schema = '', social } = options;
  return {
    flags: {
      id: nodeId,
      data: join(resolve(data), nodeId),
      port: String(port),
      peerPort: '0',
      schema: text === null ? schema : '',
      social: flagOf(social),
      accounts: flagOf(accounts),
      pages: options.pages,
      logLevel,
    },
    // A DATABASE_URL in the environment is often that of the program. A graph in memory does not use it.
    env: memory ? { ...env, ...temporarySecret(env), DATABASE_URL: undefined } : env,
    schemaText: text ?? undefined,
  };
}

function flagOf(isOn: boolean | undefined): string {
  return isOn === undefined ? '' : isOn ? '1' : '0';
}

/** The sessions of a graph in memory end with it, so nobody has to keep the secret that signs them. */
function temporarySecret(env: ConfigInput['env']): ConfigInput['env'] {
  const given = env['INSTAFACE_CLUSTER_SECRET'] || env['INSTAFACE_CLUSTER_SECRET_FILE'];
  return given ? {} : { INSTAFACE_CLUSTER_SECRET: randomUUID() };
}

function configOf(input: ConfigInput, { memory, text }: { memory: boolean; text: string | null }): Config {
  const config = readConfig(input);
  if (config.members.length > 1 || config.redisUrl !== null)
    throw new ConfigError('BAD_CONFIG', [
      `env names other nodes (INSTAFACE_PEERS, INSTAFACE_MEMBERS or REDIS_URL); allowed: none of them, since start() runs a graph on its own`,
    ]);
  return {
    ...config,
    // The threads and cores of the process belong to the program.
    limits: { ...config.limits, gatewayThreads: 0, cacheBytesMax: cacheBytesWith(config.limits, 0) },
    schema: text === null ? config.schema : { ...config.schema, path: null },
    databaseUrl: memory ? memoryDatabaseUrl : config.databaseUrl,
    ...(memory && temporaryStore()),
  };
}

/** The first large picture creates the folder. */
function temporaryStore(): Pick<Config, 'pictures'> {
  const path = join(tmpdir(), `instaface-pictures-${randomUUID()}`);
  return { pictures: { store: { kind: 'folder', path }, scratch: join(path, 'uploads') } };
}

/** Errors of the disk after which the log is of no use any more. The database still holds the graph. */
const logErrors: ReadonlySet<unknown> = new Set(['LOG_DAMAGED', 'LOG_MISSING', 'IDENTITY_DAMAGED', 'IDENTITY_MISSING']);

function withRemedy(error: unknown, folder: string): unknown {
  if (!(error instanceof Error) || !('code' in error) || !logErrors.has(error.code)) return error;
  const remedy =
    `Restore a backup of ${folder}. Or move ${join(folder, nodeId)} away and run "npx instaface recover --data ${folder} --members ${nodeId}", ` +
    'which goes on from the database and says what is missing';
  return Object.assign(new Error(`${error.message}. ${remedy}`, { cause: error }), { code: error.code });
}

const logLevels = ['debug', 'info', 'warn', 'error'];

/** The values that each option accepts, apart from undefined. The compiler checks the same, but only for programs in TypeScript. */
const allowed: Readonly<Record<keyof StartOptions, readonly [what: string, accepts: (value: unknown) => boolean]>> = {
  schema: ['a string: GraphQL SDL or a path', isFilledText],
  social: ['true or false', isBoolean],
  accounts: ['true or false', isBoolean],
  data: ['the path of a folder', isFilledText],
  memory: ['true or false', isBoolean],
  port: ['0 to 65535 (0: any that is free)', (value) => typeof value === 'number' && isPort(value)],
  pages: ['the path of a folder', isFilledText],
  log: ['a function that takes a line', (value) => typeof value === 'function'],
  logLevel: [logLevels.join(', '), (value) => logLevels.some((level) => level === value)],
  env: ['an object with strings, such as process.env', isEnvironment],
};

/** Throws ConfigError (BAD_CONFIG) with every option that cannot be used. */
function checkOptions(options: StartOptions): void {
  if (typeof options !== 'object' || options === null)
    throw new ConfigError('BAD_CONFIG', [`start() takes an object with options, not ${String(options)}`]);
  const problems = Object.entries(options).flatMap(([name, value]) => problemOf(name, value));
  // The environment of the process may have other names with our prefix, as in Kubernetes.
  for (const name of unknownVariables(options.env ?? {}))
    if (!(name in process.env))
      problems.push(`env has ${name}; allowed: the settings of docs/reference/configuration.md`);
  if (options.memory && options.data !== undefined)
    problems.push('memory and data are both given; allowed: one of them, since a graph in memory has no folder');
  if (problems.length > 0) throw new ConfigError('BAD_CONFIG', problems);
}

function problemOf(name: string, value: unknown): readonly string[] {
  const names = Object.keys(allowed);
  if (!Object.hasOwn(allowed, name)) return [`there is no option ${name}; allowed: ${names.join(', ')}`];
  const [what, accepts] = allowed[name as keyof StartOptions];
  return value === undefined || accepts(value) ? [] : [`${name} is ${shown(value)}; allowed: ${what}`];
}

/** The text of a value for error messages. The content of objects is not shown, because an environment may hold secrets. */
function shown(value: unknown): string {
  return typeof value === 'object' && value !== null ? 'an object' : (JSON.stringify(value) ?? typeof value);
}

function isFilledText(value: unknown): boolean {
  return typeof value === 'string' && value.trim() !== '';
}

function isBoolean(value: unknown): boolean {
  return typeof value === 'boolean';
}

function isEnvironment(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.values(value).every((text) => text === undefined || typeof text === 'string');
}
