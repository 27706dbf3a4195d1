import { spawn, type ChildProcess } from 'node:child_process';
import { join, relative, resolve } from 'node:path';
import { refusedChange } from '#server/checks/changes/schema-finding.ts';
import { holdWarning, isOnHold } from '#server/config/hold-file.ts';
import { machineShare } from '#server/observability/machine.ts';
import { leftOutOf } from '#server/config/own-schema.ts';
import { inFolder, type FolderLock } from '#server/node/folder-lock.ts';
import { isUnused } from '#server/node/remove-data.ts';
import { endBySignal, handleStopSignals, type StopSignal } from '#server/node/process/stop-signals.ts';
import { ownProgram, workingFolderOf } from '#server/config/program-folder.ts';
import { describeNotPlanned, followAdded, noteRemoved, planStart } from './added-nodes.ts';
import { isDemo, markDemo } from './demo-folder.ts';
import { loadDevelopmentSecrets } from './development-secrets.ts';
import { followDegraded } from './follow-degraded.ts';
import { SchemaFollower } from './follow-schema.ts';
import type { NodeProcessOptions } from './node-process.ts';
import { prepareFolder, type PrepareOptions } from './prepare-folder.ts';
import { Supervisor } from './supervisor.ts';

const readyBoundMs = 60_000;
const demoTimeoutMs = 30_000;
const startingFresh =
  'If you do not need the stored data, start again with --fresh after your command, which deletes all of it. With npm, that is `npm start -- --fresh`.';

export interface UpCommand extends PrepareOptions {
  /** Undefined: only in the folder of a demo. */
  readonly bot?: boolean;
  readonly botRate: number;
  /** Undefined: the same. A graph that has people never gets it. */
  readonly demo?: boolean;
  readonly restart: boolean;
  /** Whether the nodes follow the types and functions of the app. Undefined: as `isWatchUsual` says. */
  readonly watch?: boolean;
  /** Prints the addresses of the nodes as one line of JSON when all are ready. Messages for people go to stderr. */
  readonly json: boolean;
}

type Say = (line: string) => void;

/** Runs a whole cluster on this machine until Ctrl-C. */
export async function up(command: UpCommand): Promise<void> {
  const say: Say = (line) => void (command.json ? process.stderr : process.stdout).write(`${line}\n`);
  // Writing to a closed terminal fails. That must not end this process before the nodes are stopped.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  for (const line of loadDevelopmentSecrets(workingFolderOf(process.env), process.env)) say(line);
  const isNew = command.fresh || inFolder(command.dataFolder, () => isUnused(command.dataFolder));
  const { plan, lock, token, ownSchema, pages } = await prepareFolder(command, say);
  const { path, workingFolder } = ownSchema;
  const hasUsers = ownSchema.social;
  const isOfApp = path !== null || command.databaseUrl !== null;
  markDemo(command.dataFolder, { isOfApp, begins: isNew && command.demo !== false });
  if (path !== null)
    say(
      `The types of ${relative(workingFolder, path)} ${hasUsers ? 'are added' : 'take the place of users and statuses'}.`,
    );
  const isHeld = plan.some(({ id }) => isOnHold(join(command.dataFolder, id)));
  if (isHeld) {
    say(`The bot stays off, since ${holdWarning}.`);
    // For nodes that are added later.
    process.env['INSTAFACE_JOBS'] = '0';
  }
  const leftOut = leftOutOf(ownSchema);
  if (leftOut !== null) say(leftOut);
  const supervisor = supervise(plan, command, say);
  const helpers: ChildProcess[] = [];
  const stopped = stopOnSignal(supervisor, helpers, lock, say);
  const switchFlags = { accounts: command.accounts, social: command.social };
  const freshAdvice = command.databaseUrl === null ? [startingFresh] : [];
  const follower = new SchemaFollower({ ownSchema, switchFlags, supervisor, token, freshAdvice, say });
  supervisor.start();
  const stopFollowing = followAdded(supervisor, plan, say);
  const stopWarning = followDegraded(
    () => supervisor.nodes,
    say,
    () => follower.isChanging,
  );
  try {
    await supervisor.waitUntilReady(readyBoundMs);
    const urls = supervisor.nodes.map((node) => node.url);
    // A stop does not wait for the demo graph: without nodes its client would try again until its timeout.
    const wantsBot =
      hasUsers && !isHeld && (await Promise.race([prepareDemo(command, urls, token, say), stopped.done]));
    if (stopped.asked()) throw new Error('stopped before the start was complete');
    if (command.json) process.stdout.write(`${JSON.stringify(addressesOf(supervisor))}\n`);
    else sayReady(supervisor, command.dataFolder, pages, say);
    if (ownSchema.accounts) say(operatorHint(relative(workingFolder, command.dataFolder)));
    // The schema may have changed since the last run.
    for (const line of new Set(supervisor.nodes.flatMap((node) => node.rightsLoggedSince(performance.timeOrigin))))
      say(`Warning: ${line}`);
    if (command.watch ?? isWatchUsual(command)) follower.start();
    if (wantsBot === true) helpers.push(startBot(urls, command.botRate, token, say));
  } catch (error) {
    if (!stopped.asked()) {
      stopFollowing();
      await supervisor.stop();
      if (error instanceof Error && error.message.includes(refusedChange))
        error.message = [error.message, ...freshAdvice].join('\n');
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

/** Returns the supervisor of the nodes that are still members, and names the others. */
function supervise(plan: readonly NodeProcessOptions[], command: UpCommand, say: Say): Supervisor {
  const kept = planStart(plan).map((node) => ({ ...node, env: { ...shareOfEach(plan.length), ...node.env } }));
  const onRemoved = (id: string): void => noteRemoved(command.dataFolder, id);
  const supervisor = new Supervisor(kept, { restart: command.restart, say, onRemoved });
  for (const { id } of plan)
    if (kept.every((node) => node.id !== id))
      say(`${id} was removed from the cluster, so it is not started. \`add ${id}\` adds it again.`);
  const notPlanned = describeNotPlanned(plan);
  if (notPlanned !== null) say(notPlanned);
  return supervisor;
}

/** Not with a database elsewhere, which others may use too, nor in CI, where nobody edits and a restart would disturb tests. */
function isWatchUsual({ databaseUrl }: UpCommand): boolean {
  return databaseUrl === null && ['', '0', 'false'].includes(process.env['CI'] ?? '');
}

/** The nodes share this machine. What is set for all nodes counts. */
function shareOfEach(nodes: number): Readonly<Record<string, string>> {
  // They also share the limits of this container.
  const cores = Math.max(1, Math.floor(machineShare().cores / nodes));
  const memoryBytes = Math.floor(machineShare().memoryBytes / nodes);
  return {
    INSTAFACE_NODES_PER_MACHINE: process.env['INSTAFACE_NODES_PER_MACHINE'] ?? String(nodes),
    INSTAFACE_CORES: process.env['INSTAFACE_CORES'] ?? String(cores),
    INSTAFACE_MEMORY_BYTES: process.env['INSTAFACE_MEMORY_BYTES'] ?? String(memoryBytes),
  };
}

/** Writes the demo graph if that is wanted. Resolves to whether the bot is wanted. */
async function prepareDemo(command: UpCommand, urls: readonly string[], token: string | null, say: Say) {
  const isUsual = await isDemo(command.dataFolder, urls[0] ?? '');
  if ((command.demo ?? isUsual) && (await seed(urls, token))) say('The demo graph was created.');
  return command.bot ?? isUsual;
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

function sayReady(supervisor: Supervisor, dataFolder: string, pages: string | undefined, say: Say): void {
  const [first] = supervisor.nodes;
  say('ready');
  for (const node of supervisor.nodes)
    say(`  ${node.options.id}  ${node.url}  (process ${node.pid}, log ${join(node.folder, 'node.log')})`);
  if (pages !== undefined) say(`  open ${first?.url}/ for the pages in ${pages}`);
  const consoleUrl = `${first?.url}/${pages === undefined ? '' : '_/'}`;
  say(
    `  open ${consoleUrl} for the console and ${consoleUrl}playground for the playground; data in ${resolve(dataFolder)}; Ctrl-C stops`,
  );
}

/** With `--data`, the command finds the nodes at any ports. */
function operatorHint(dataFolder: string): string {
  const data = /^[\w./-]+$/.test(dataFolder) ? dataFolder : `"${dataFolder || '.'}"`;
  return `To see and change all data, sign up and become an operator: npx instaface account NAME --operator --data ${data}`;
}

function startBot(urls: readonly string[], rate: number, token: string | null, say: Say): ChildProcess {
  // Another seed at each start: the people of the last run still exist, and their handles are taken.
  const seed = String(Date.now() % 1_000_000_007);
  const words = [ownProgram, 'bot', '--url', urls.join(','), '--rate', String(rate), '--seed', seed, '--quiet'];
  const env = { ...process.env, ...(token !== null && { INSTAFACE_TOKEN: token }) };
  const bot = spawn(process.execPath, words, {
    env,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    detached: true,
    windowsHide: true,
  });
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
