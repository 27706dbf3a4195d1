import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { join, relative, resolve } from 'node:path';
import { existsSync } from 'node:fs';
import { hash, randomBytes, randomUUID } from 'node:crypto';
import type { SwitchName } from '#server/config/module-settings.ts';
import { hasBuiltInUsers, peopleSignIn, switchFlagsIn, noPeopleMessage } from '#server/config/module-settings.ts';
import { machineShare } from '#server/observability/machine.ts';
import { leftOutOf } from '#server/config/own-schema.ts';
import {
  lockFolder,
  lockNodeFolders,
  hasUnfinishedRemoval,
  isUnused,
  removeData,
  inFolder,
} from '#server/node/data-folder.ts';
import type { FolderLock } from '#server/node/data-folder.ts';
import { endBySignal, handleStopSignals, type StopSignal } from '#server/node/process-end.ts';
import { ownProgram, programFolder } from '#server/config/program-folder.ts';
import { limitSettings, type Config } from '#server/config/config.ts';
import { gatewayThreadsFor } from '#server/config/memory.ts';
import { readConfig } from '#server/config/read-config.ts';
import {
  describeNotPlanned,
  followAdded,
  noteRemoved,
  planStart,
  planAdded,
  withoutRemoved,
  outlineCluster,
  planCluster,
  refuseTakenPorts,
} from './cluster-plan.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { UpOptions } from './cluster-plan.ts';
import { SchemaFollower } from './follow-schema.ts';
import { Supervisor } from './supervisor.ts';
import { nodeFlags, type NodeProcess, type NodeProcessOptions } from './node-process.ts';
import { degradedIn } from '#server/client/node-health.ts';

const readyBoundMs = 60_000;
const demoTimeoutMs = 30_000;

/** The schema and the switches are as the command line has them; empty: not given. */
export interface UpCommand extends Omit<UpOptions, 'ownSchema'>, Readonly<Record<'schema' | SwitchName, string>> {
  readonly bot: boolean;
  readonly botRate: number;
  readonly demo: boolean;
  readonly restart: boolean;
  /** Whether the nodes restart when the types of the app change. Undefined: as `isWatchUsual` says. */
  readonly watch?: boolean;
  /** Remove the data of an earlier run. */
  readonly fresh: boolean;
  /** Prints the addresses of the nodes as one line of JSON when all are ready. Messages for people go to stderr. */
  readonly json: boolean;
}

type Say = (line: string) => void;

/** Runs a whole cluster on this machine until Ctrl-C. */
export async function up(command: UpCommand): Promise<void> {
  const say: Say = (line) => void (command.json ? process.stderr : process.stdout).write(`${line}\n`);
  // Writing to a closed terminal fails. That must not end this process before the nodes are stopped.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const { plan, lock, token, ownSchema } = await prepareFolder(command, say);
  const { path, workingFolder } = ownSchema;
  const hasUsers = hasBuiltInUsers(ownSchema);
  if (path !== null)
    say(
      `The types of ${relative(workingFolder, path)} ${hasUsers ? 'are added' : 'take the place of users and statuses'}.`,
    );
  const kept = planStart(plan).map((node) => ({ ...node, env: { ...shareOfEach(plan.length), ...node.env } }));
  const leftOut = leftOutOf(ownSchema);
  if (leftOut !== null) say(leftOut);
  const onRemoved = (id: string): void => noteRemoved(command.dataFolder, id);
  const supervisor = new Supervisor(kept, { restart: command.restart, say, onRemoved });
  for (const { id } of plan)
    if (kept.every((node) => node.id !== id))
      say(`${id} was removed from the cluster, so it is not started. \`add ${id}\` adds it again.`);
  const notPlanned = describeNotPlanned(plan);
  if (notPlanned !== null) say(notPlanned);
  const helpers: ChildProcess[] = [];
  const stopped = stopOnSignal(supervisor, helpers, lock, say);
  const follower = new SchemaFollower({ ownSchema, supervisor, token, say });
  supervisor.start();
  const stopFollowing = followAdded(supervisor, plan, say);
  const stopWarning = followDegraded(() => supervisor.nodes, say);
  try {
    await supervisor.waitUntilReady(readyBoundMs);
    const urls = supervisor.nodes.map((node) => node.url);
    if (command.json) process.stdout.write(`${JSON.stringify(addressesOf(supervisor))}\n`);
    else sayReady(supervisor, command.dataFolder, say);
    if (command.watch ?? isWatchUsual(command)) follower.start();
    // A stop does not wait for the demo graph: without nodes its client would try again until its timeout.
    const isStopped = stopped.done.then(() => false);
    if (command.demo && hasUsers && (await Promise.race([seed(urls, token), isStopped])))
      say('The demo graph was created.');
    if (command.bot && hasUsers && !stopped.asked()) helpers.push(startBot(urls, command.botRate, token, say));
  } catch (error) {
    if (!stopped.asked()) {
      stopFollowing();
      await supervisor.stop();
      throw error;
    }
  }
  const signal = await stopped.done;
  follower.stop();
  stopWarning();
  stopFollowing();
  if (signal === null) process.exit(0);
  endBySignal(signal);
}

/** Not with a database elsewhere, which others may use too, nor in CI, where nobody edits and a restart would disturb tests. */
function isWatchUsual({ databaseUrl }: UpCommand): boolean {
  return databaseUrl === null && ['', '0', 'false'].includes(process.env['CI'] ?? '');
}

/** The nodes share this machine. What is set for all nodes counts. */
function shareOfEach(nodes: number): Readonly<Record<string, string>> {
  const share = machineShare(nodes);
  const { cacheBytesMax, gatewayThreads } = limitSettings;
  const threads = gatewayThreadsFor(share, {
    cacheBytesMax: cacheBytesMax.fallback,
    gatewayThreads: gatewayThreads.fallback,
  });
  return {
    INSTAFACE_GATEWAY_THREADS: process.env['INSTAFACE_GATEWAY_THREADS'] ?? String(threads),
    INSTAFACE_MEMORY_BYTES: process.env['INSTAFACE_MEMORY_BYTES'] ?? String(Math.floor(share.memoryBytes)),
  };
}

async function seed(urls: readonly string[], token: string | null): Promise<boolean> {
  // The names of its people are a large file, which would hold up the start of the nodes.
  const { seedDemo } = await import('#bot/demo.ts');
  return seedDemo(urls, demoTimeoutMs, token === null ? {} : { token });
}

function addressesOf({ nodes }: Supervisor) {
  return {
    ready: true,
    nodes: nodes.map(({ options, url, pid, folder }) => ({ id: options.id, url, pid, log: join(folder, 'node.log') })),
  };
}

function sayReady(supervisor: Supervisor, dataFolder: string, say: Say): void {
  const [first] = supervisor.nodes;
  say('ready');
  for (const node of supervisor.nodes)
    say(`  ${node.options.id}  ${node.url}  (process ${node.pid}, log ${join(node.folder, 'node.log')})`);
  say(
    `  open ${first?.url}/ for the client and ${first?.url}/playground for the playground; data in ${resolve(dataFolder)}; Ctrl-C stops`,
  );
}

function startBot(urls: readonly string[], rate: number, token: string | null, say: Say): ChildProcess {
  // Another seed at each start: the people of the last run still exist, and their handles are taken.
  const seed = String(Date.now() % 1_000_000_007);
  const words = [ownProgram, 'bot', '--url', urls.join(','), '--rate', String(rate), '--seed', seed, '--quiet'];
  const env = { ...process.env, ...(token !== null && { INSTAFACE_TOKEN: token }) };
  const bot = spawn(process.execPath, words, { env, stdio: ['ignore', 'ignore', 'inherit', 'ipc'], detached: true });
  say(`The bot sends ${rate} mutations per second (--no-bot turns it off).`);
  return bot;
}

/** The first signal stops everything in order; a second one at once. */
function stopOnSignal(supervisor: Supervisor, helpers: readonly ChildProcess[], lock: FolderLock, say: Say) {
  let asked = false;
  const done = new Promise<StopSignal | null>((resolveDone) => {
    handleStopSignals({
      onStop: (signal) => {
        asked = true;
        lock.noteEnding();
        say('Stopping. Press Ctrl-C again to stop at once.');
        for (const helper of helpers) helper.kill('SIGTERM');
        void supervisor.stop().then(() => resolveDone(signal));
      },
      onInsist: (signal) => {
        supervisor.killNow();
        for (const helper of helpers) helper.kill('SIGKILL');
        endBySignal(signal);
      },
    });
  });
  return { done, asked: () => asked };
}

const everyMs = 2_000;
const healthTimeoutMs = 1_000;

/** Prints each problem that serving nodes report, once when it begins and once when it is over. Returns a function that stops this. */
export function followDegraded(
  nodes: () => readonly Pick<NodeProcess, 'health'>[],
  say: (line: string) => void,
): () => void {
  /** What was printed, by the text without its numbers: a problem whose numbers change is still the same. */
  const printed = new Map<string, string>();
  const look = async (): Promise<void> => {
    const healths = await Promise.all(nodes().map((node) => node.health(healthTimeoutMs)));
    const reports = healths.flatMap((health) => degradedIn(health).map((text) => ({ text, id: health?.['node'] })));
    const found = Map.groupBy(reports, ({ text }) => text.replaceAll(/\d+/g, '0'));
    for (const [problem, same] of found) {
      if (printed.has(problem)) continue;
      const text = same[0]?.text ?? '';
      printed.set(problem, text);
      say(`Warning (${same.map(({ id }) => String(id)).join(', ')}): ${text}`);
    }
    // A node that does not answer has not reported that its problem is over.
    if (healths.includes(null)) return;
    for (const [problem, text] of printed) if (!found.has(problem) && printed.delete(problem)) say(`Solved: ${text}`);
  };
  let isLooking = false;
  const timer = setInterval(() => {
    if (isLooking) return;
    isLooking = true;
    void look().finally(() => {
      isLooking = false;
    });
  }, everyMs).unref();
  return () => clearInterval(timer);
}

const build = join(programFolder, 'server', 'build', 'build.ts');

/** In a clone, builds the web client if its sources changed. Packages and containers hold the built client and nothing to build it with. */
export function updateClient(): void {
  if (!existsSync(build)) return;
  // In a separate process, because the bundler would stay in the memory of this one.
  const { status } = spawnSync(process.execPath, ['--disable-warning=ExperimentalWarning', build, 'client'], {
    stdio: ['ignore', 2, 2],
  });
  if (status !== 0) throw new UsageError('The web client could not be built. Nothing was started.');
}

/** Locks the data folder, and removes old data if wanted. Whatever can refuse a start is checked before anything is changed. */
async function prepareFolder(options: UpCommand, say: Say) {
  const dataFolder = resolve(options.dataFolder);
  const { fresh } = options;
  const outline = outlineCluster(options, { secret: randomUUID(), env: {} });
  const { databaseUrl, tokenRoles, jsonWebTokens, schema: ownSchema } = await checkNodes(outline, options);
  // For clients that `up` runs itself, and never written anywhere. Null: the nodes need no tokens.
  const isOpen = tokenRoles === null && jsonWebTokens === null && !peopleSignIn(ownSchema);
  const token = isOpen ? null : randomBytes(32).toString('base64url');
  if (fresh) inFolder(dataFolder, () => refuseOtherFolder(dataFolder));
  // Held for as long as the cluster runs.
  const lock = await lockFolder(dataFolder, 'up');
  const nodeLocks = await lockNodeFolders(dataFolder, 'up');
  const isInterrupted = hasUnfinishedRemoval(dataFolder);
  const isRemoved = fresh || isInterrupted;
  await refuseTakenPorts(isRemoved ? outline : [...withoutRemoved(outline), ...planAdded(outline)]);
  if (fresh) await refuseOwnedDatabase({ databaseUrl, dataFolder });
  updateClient();
  if (isInterrupted && !fresh)
    say('An earlier start with --fresh was interrupted. The rest of its data is removed now.');
  const plan = inFolder(dataFolder, () => {
    const nodeFolders = nodeLocks.map(({ folder }) => folder);
    if (isRemoved) removeData(dataFolder, nodeFolders);
    return planCluster(
      { ...options, ownSchema },
      token === null ? {} : { INSTAFACE_UP_TOKEN_SHA256: hash('sha256', token) },
    );
  });
  // Each node locks its own folder.
  for (const nodeLock of nodeLocks) nodeLock.release();
  return { plan, lock, token, ownSchema };
}

/** Checks the configuration of the first node. The others differ only in names and ports. */
async function checkNodes([first]: readonly NodeProcessOptions[], options: UpCommand): Promise<Config> {
  if (first === undefined) throw new UsageError('A cluster has at least one node.');
  const given = {
    database: options.databaseUrl ?? '',
    redis: options.redisUrl ?? '',
    schema: options.schema,
    ...switchFlagsIn(options),
  };
  const env = { ...process.env, DATABASE_URL: first.databaseUrl, INSTAFACE_CLUSTER_SECRET: first.secret };
  const config = readConfig({ flags: { ...nodeFlags(first), ...given }, env });
  const needsSubject =
    peopleSignIn(config.schema) &&
    !hasBuiltInUsers(config.schema) &&
    config.tokenRoles === null &&
    config.jsonWebTokens === null;
  if (options.fresh || needsSubject) {
    // The nodes check the schema too, but after the removal. The check takes a good part of a second, so other starts leave it to the
    // nodes.
    const { readNodeSchema } = await import('#server/node/node-schema.ts');
    const { declarations } = readNodeSchema(config.schema);
    // Without people or other tokens, the nodes would refuse every client and command.
    if (needsSubject && (declarations.rules?.subject ?? null) === null)
      throw new UsageError(`${noPeopleMessage} Nothing was started.`);
  }
  return config;
}

/** Only the folder of a cluster is removed. This refuses any other folder, such as a mistyped one. */
function refuseOtherFolder(folder: string): void {
  if (isUnused(folder) || hasUnfinishedRemoval(folder) || existsSync(join(folder, 'secret'))) return;
  throw new UsageError(
    `${folder} holds no cluster (there is no file "secret" in it), so --fresh does not delete it. Nothing was started.`,
  );
}

/**
 * Refuses `--fresh` while an external database holds the graph of a cluster. That database is not removed. It would reject the new cluster,
 * and the removal would lose what had not been written to it yet.
 */
async function refuseOwnedDatabase(config: Pick<Config, 'databaseUrl' | 'dataFolder'>): Promise<void> {
  const { databaseOwner } = await import('#server/node/backup.ts');
  const owner = await databaseOwner(config);
  if (owner === null) return;
  throw new UsageError(
    `The database of --database holds the graph of cluster ${owner}, and --fresh removes the data folder alone: start without --fresh, ` +
      'or name an empty database. Nothing was removed.',
  );
}
