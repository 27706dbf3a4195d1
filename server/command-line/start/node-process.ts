import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { healthAt, type Health } from '#server/client/node-health.ts';
import { readNumber, variableOf } from '#server/config/number-settings.ts';
import type { MessageToUp } from '#server/node/process/message-to-up.ts';
import { replacementsAt, type CodeErrors, type ReplaceFunctions } from '#server/node/process/replace-functions.ts';
import type { FunctionsCode } from '#server/functions/messages.ts';
import { allowStep, standbyVariable } from '#server/node/process/standby.ts';
import { compiledFolder, ownProgram } from '#server/config/program-folder.ts';
import { heapMbFor } from '#server/config/memory.ts';
import { machineShare } from '#server/observability/machine.ts';
import { kebab } from '#server/config/config-source.ts';

/**
 * Engine options of a node. Its memory is mostly its caches and its log; a bounded old generation and few malloc arenas keep the total near
 * that. The young generation has space for everything that a thousand concurrent requests hold. If it were smaller, short-lived objects
 * would be moved to the old generation first, and garbage collection would take a quarter of the time of an import. Only one background
 * thread compiles and collects garbage: the usual four per node would take CPU time from the other nodes on the machine. NODE_OPTIONS
 * come last and override these options.
 */
function engineOptions(env: NodeJS.ProcessEnv): string {
  const memoryBytes = readNumber('memoryBytes', env[variableOf('memoryBytes')] ?? '') || machineShare().memoryBytes;
  return `--max-semi-space-size=16 --max-old-space-size=${heapMbFor(memoryBytes)} --v8-pool-size=1`;
}

export interface NodeProcessOptions {
  readonly id: string;
  readonly port: number;
  readonly peerPort: number;
  /** `n1=127.0.0.1:4100,n2=…`, this node included. */
  readonly peers: string;
  /** `n1=http://127.0.0.1:4000,…` */
  readonly publicUrls: string;
  /** The cluster's folder; the node's own is inside it. */
  readonly dataFolder: string;
  readonly databaseUrl: string;
  readonly redisUrl: string | null;
  readonly secret: string;
  readonly env?: Readonly<Record<string, string>>;
  /** The address on which it listens; default 127.0.0.1. Any other address also needs INSTAFACE_TRUSTED_NETWORK or credentials. */
  readonly host?: string;
  /** A command that runs the node in another environment, such as `ip netns exec NAME`. Its process must become the node. */
  readonly under?: readonly string[];
  /** The program to run, such as another version or one with other entity types. Default: the program of this process. */
  readonly program?: string;
  /** Takes the lines that the node has for the terminal. */
  readonly say?: (line: string) => void;
  readonly onExit?: (exit: NodeExit) => void;
}

export interface NodeExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Set if the node ended because of an error and could report it. */
  readonly exitReport?: MessageToUp['exitReport'];
}

/** The flags of the node, by the names that `readConfig` uses. */
export function nodeFlags(options: NodeProcessOptions): Readonly<Record<string, string>> {
  const { id, port, peerPort, peers, publicUrls, dataFolder, host } = options;
  return {
    id,
    port: String(port),
    peerPort: String(peerPort),
    peers,
    publicUrls,
    data: join(dataFolder, id),
    ...(host ? { host, peerHost: host } : {}),
  };
}

/** One node of a cluster on this machine, as a process. It ends when this process ends: it watches the channel between them. */
export class NodeProcess {
  readonly options: NodeProcessOptions;
  readonly url: string;
  readonly folder: string;
  #child: ChildProcess | null = null;
  #standby: ChildProcess | null = null;
  #replace: ReplaceFunctions = async () => null;

  constructor(options: NodeProcessOptions) {
    this.options = options;
    this.url = `http://${options.host ?? '127.0.0.1'}:${options.port}`;
    this.folder = join(options.dataFolder, options.id);
  }

  get running(): boolean {
    return this.#child !== null;
  }

  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /** Prepares the process that the next `start` uses. `readsSchema`: it takes the schema as it is now. */
  standBy({ readsSchema }: { readonly readsSchema: boolean }): void {
    if (!this.#standby?.connected) this.#standby = this.#spawn({ [standbyVariable]: '1' });
    if (readsSchema) allowStep(this.#standby, 'read');
  }

  dropStandby(): void {
    this.#standby?.kill('SIGKILL');
    this.#standby = null;
  }

  start(): void {
    const standby = this.#standby;
    const isWaiting = standby?.connected && standby.exitCode === null && standby.signalCode === null;
    const child = isWaiting ? standby : this.#spawn();
    if (isWaiting) allowStep(child, 'start');
    this.#standby = null;
    this.#child = child;
    this.#replace = replacementsAt(child);
    let exitReport: NodeExit['exitReport'];
    child.on('message', (message: MessageToUp | null) => {
      exitReport = message?.exitReport ?? exitReport;
      if (message?.terminalLine !== undefined) this.options.say?.(message.terminalLine);
    });
    child.on('exit', (code, signal) => {
      if (this.#child === child) this.#child = null;
      const report = (): void => this.options.onExit?.({ code, signal, ...(exitReport && { exitReport }) });
      // Its last message may not have arrived yet.
      if (child.connected) child.once('disconnect', report);
      else report();
    });
  }

  #spawn(variables: Readonly<Record<string, string>> = {}): ChildProcess {
    const { databaseUrl, redisUrl, secret, env, under, program } = this.options;
    mkdirSync(this.folder, { recursive: true });
    const log = openSync(join(this.folder, 'node.log'), 'a');
    const flags = Object.entries(nodeFlags(this.options)).filter(([, value]) => value !== '');
    const args = flags.flatMap(([name, value]) => [`--${kebab(name)}`, value]);
    const [command = '', ...commandLine] = [...(under ?? []), process.execPath, program ?? ownProgram, 'node', ...args];
    // Secrets are passed in the environment: every user of the machine can see arguments.
    const child = spawn(command, commandLine, {
      windowsHide: true,
      env: {
        // In production graphql-js omits run-time checks of what types and tests have checked.
        NODE_ENV: 'production',
        MALLOC_ARENA_MAX: '2',
        // `instaface.ts` turns it on too, but only after its own imports.
        NODE_COMPILE_CACHE: compiledFolder,
        ...process.env,
        NODE_OPTIONS: `${engineOptions({ ...process.env, ...env })} ${process.env['NODE_OPTIONS'] ?? ''}`,
        DATABASE_URL: databaseUrl,
        ...(redisUrl ? { REDIS_URL: redisUrl } : {}),
        INSTAFACE_CLUSTER_SECRET: secret,
        ...env,
        ...variables,
      },
      stdio: ['ignore', log, log, 'ipc'],
      // The node gets its own process group. So Ctrl-C reaches only the supervisor, which stops its nodes in order.
      detached: true,
    });
    closeSync(log);
    child.on('error', () => undefined);
    return child;
  }

  async replaceFunctions(code: FunctionsCode): Promise<CodeErrors> {
    return this.#child && this.#replace(code);
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Kills the node. Resolves when it is gone: until then it counts as running, and holds its ports and its folder. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (!child) return;
    const gone = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGKILL');
    await gone;
  }

  /** Asks the node to stop, and kills it if it is not gone after `timeoutMs`. Resolves when it is gone. */
  async stop(timeoutMs: number): Promise<void> {
    const child = this.#child;
    if (!child) return;
    const gone = new Promise((resolve) => child.once('exit', resolve));
    // SIGTERM does not exist on Windows: `kill` would end the node at once. Closing the channel to its supervisor stops it in order.
    if (process.platform === 'win32' && child.connected) child.disconnect();
    else child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    await gone;
    clearTimeout(timer);
  }

  /** What the node has logged since then about rights that its schema gives. */
  rightsLoggedSince(sinceMs: number): readonly string[] {
    return this.lastLines(1_000)
      .split('\n')
      .filter((line) => line.startsWith('{') && line.includes('"code":"RIGHTS_') && line.endsWith('}'))
      .flatMap((line) => {
        // The node has written it.
        const { code, msg, right, time } = JSON.parse(line) as Record<'code' | 'msg' | 'right' | 'time', string>;
        return new Date(time).getTime() < sinceMs ? [] : `${code} ${right}: ${msg}`;
      });
  }

  lastLines(count: number): string {
    try {
      return readFileSync(join(this.folder, 'node.log'), 'utf8').trimEnd().split('\n').slice(-count).join('\n');
    } catch {
      return '';
    }
  }

  health(timeoutMs: number): Promise<Health | null> {
    return healthAt(this.url, timeoutMs);
  }
}
