import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { steadyEnv } from './cluster/steady-timings.ts';
import { freePorts } from './free-ports.ts';
import { packagedEnvironment, packagedProgram } from './packaged-program.ts';
import { waitFor } from './wait.ts';

const signalAtCall = join(import.meta.dirname, 'signal-at-call.ts');
/** On a machine that is busy with other tests. */
const startMsMax = 120_000;
/** The developer's shell may name real servers. */
const notInherited = { DATABASE_URL: undefined, REDIS_URL: undefined, INSTAFACE_TOKEN: undefined };

export interface CommandOptions {
  readonly cwd?: string;
  /** Added to the variables of the test. `undefined` removes one. */
  readonly env?: NodeJS.ProcessEnv;
  /** The whole standard input. */
  readonly input?: string;
  /** Another version or a copy. Default: the packaged program. */
  readonly program?: string;
  /** The process gets SIGTERM after this time. */
  readonly timeoutMs?: number;
  /** Options for Node itself. */
  readonly nodeOptions?: readonly string[];
  /** A command that runs this one, such as `setpriv …`. */
  readonly under?: readonly string[];
  /** The process gets the signal at its nth call of that function of node:fs, so always at the same point of its work. */
  readonly signalAt?: { readonly signal: 'SIGKILL' | 'SIGSTOP'; readonly call: string; readonly nth: number };
}

export interface End {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Both streams, as a terminal shows them. */
  readonly output: string;
}

/** Runs `instaface …` in a separate process, as a user does. The process is stopped at the end of the test. */
export class CommandProcess {
  readonly ended: Promise<End>;
  readonly #child: ChildProcess;
  #output = '';
  #hasEnded = false;

  constructor(args: readonly string[], options: CommandOptions = {}) {
    const { cwd, env, input, program = packagedProgram, nodeOptions = [], under = [], signalAt } = options;
    const preload = signalAt === undefined ? [] : ['--import', signalAtCall];
    const [command = '', ...words] = [
      ...under,
      process.execPath,
      '--disable-warning=ExperimentalWarning',
      ...preload,
      ...nodeOptions,
      program,
      ...args,
    ];
    const { signal = '', call = '', nth = 0 } = signalAt ?? {};
    this.#child = spawn(command, words, {
      cwd,
      timeout: options.timeoutMs,
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
      env: {
        ...process.env,
        ...notInherited,
        ...packagedEnvironment,
        ...steadyEnv,
        SIGNAL_AT_CALL: `${signal} ${call} ${nth}`,
        ...env,
      },
    });
    // A command may end without reading its input.
    this.#child.stdin?.on('error', () => {}).end(input);
    const streams = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      this.#child[name]?.setEncoding('utf8').on('data', (text: string) => {
        streams[name] += text;
        this.#output += text;
      });
    this.ended = new Promise((end, failed) => {
      this.#child.once('error', failed);
      this.#child.once('close', (code, by) => {
        this.#hasEnded = true;
        end({ code, signal: by, ...streams, output: this.#output });
      });
    });
    onTestFinished(async () => {
      this.signal('SIGCONT');
      this.signal('SIGTERM');
      await this.ended;
    });
  }

  /** Returns the output. Rejects if the command fails. */
  async succeeds(): Promise<string> {
    const { code, signal, output } = await this.ended;
    if (code !== 0) throw new Error(`it ended with ${code ?? signal} and said: ${output}`);
    return output;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get output(): string {
    return this.#output;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Waits for the text, and returns the output. The first `from` characters do not count. */
  async says(text: string | RegExp, from = 0): Promise<string> {
    const isSaid = (): boolean => this.#output.slice(from).split(text).length > 1;
    await waitFor(String(text), () => isSaid() || this.hasEnded(), startMsMax).catch(() => false);
    if (!isSaid()) throw new Error(`the command has not said ${text}, but: ${this.#output}`);
    return this.#output.slice(from);
  }

  /** Resolves when the signal of `signalAt` has suspended the process. */
  async isStopped(): Promise<void> {
    const state = (): string => spawnSync('ps', ['-o', 'stat=', '-p', `${this.pid}`], { encoding: 'utf8' }).stdout;
    await waitFor('the command to be stopped', () => state().startsWith('T') || this.hasEnded(), startMsMax);
    if (this.hasEnded()) throw new Error(`it ended and said: ${this.#output}`);
  }

  /** Whether the process has ended and all its output has arrived. */
  hasEnded(): boolean {
    return this.#hasEnded;
  }
}

/** Runs a command to its end, and returns its standard output. If it fails, the error has the fields of `End`. */
export async function runCommand(args: readonly string[], options: CommandOptions = {}): Promise<string> {
  const end = await new CommandProcess(args, options).ended;
  if (end.code === 0) return end.stdout;
  throw Object.assign(new Error(`${args[0]} ended with ${end.code ?? end.signal} and said: ${end.stderr}`), end);
}

/** Runs `up` with one node, which is enough to use a folder, and resolves when it is ready. `demo`: with the demo graph. */
export async function startUp(
  dataFolder: string,
  { demo = false } = {},
): Promise<{ readonly up: CommandProcess; readonly url: string; readonly args: readonly string[] }> {
  const { args: all, url } = await upArguments(dataFolder);
  const args = demo ? all.filter((word) => word !== '--no-demo') : all;
  const up = new CommandProcess(args);
  await up.says(/^ready$/m);
  return { up, url, args };
}

export async function upArguments(
  dataFolder: string,
  more: readonly string[] = [],
): Promise<{ readonly args: readonly string[]; readonly url: string }> {
  const [port, peerPort] = await freePorts(2);
  const ports = ['--port', String(port), '--peer-port', String(peerPort)];
  const args = ['up', '--nodes', '1', '--no-bot', '--no-demo', '--data', dataFolder, ...ports, ...more];
  return { args, url: `http://127.0.0.1:${port}` };
}

/** The arguments for a single node with its own folder. */
export async function nodeArguments(
  folder: string,
): Promise<{ readonly args: readonly string[]; readonly url: string }> {
  const [port, peerPort] = await freePorts(2);
  const args = ['node', '--id', 'n1', '--port', String(port), '--peer-port', String(peerPort), '--data', folder];
  return { args, url: `http://127.0.0.1:${port}` };
}
