// The computer of a reader: a folder that holds only the installed package, and namespaces of its own for the network, processes and `/run`.
// So commands use their default ports and sockets, and reach nothing else. All processes end with the test.
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { Answer } from '#tests/support/cluster/cluster-process.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { sharedPackage } from '#tests/support/installed-package.ts';
import { waitFor } from '#tests/support/wait.ts';
import { root } from './examples.ts';

/** It only ends a step that hangs. The longest one restarts three nodes, and `up` allows each of them a minute. */
export const stepMsMax = 240_000;

/** The Node of this test and the programs of the system, but no package of the clone. */
export const systemPath = [dirname(process.execPath), ...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  .filter((folder, index) => index === 0 || !folder.startsWith(root))
  .join(delimiter);

export type Variables = Readonly<Record<string, unknown>>;

/** A command that runs in a terminal of its own. */
export class Terminal {
  stdout = '';
  stderr = '';
  readonly #command: string;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;
  #hasEnded = false;

  constructor(command: string, child: ChildProcess) {
    this.#command = command;
    this.#child = child;
    child.stdout?.setEncoding('utf8').on('data', (text: string) => (this.stdout += text));
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.stderr += text));
    this.#ended = once(child, 'close').then(() => (this.#hasEnded = true));
  }

  async prints(text: string | RegExp): Promise<void> {
    const isPrinted = (): boolean => (this.stdout + this.stderr).split(text).length > 1;
    await waitFor(String(text), () => isPrinted() || this.#hasEnded, stepMsMax).catch(() => false);
    if (!isPrinted()) throw this.#failure(`has not printed ${text}`);
  }

  /** Waits for the end, and returns the standard output. */
  async succeeds(): Promise<string> {
    await this.#ended;
    if (this.#child.exitCode !== 0) throw this.#failure(`has ended with ${this.#child.exitCode}`);
    return this.stdout;
  }

  /** Like Ctrl-C. Waits until no process has the terminal open. */
  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<void> {
    if (this.#child.pid !== undefined && !this.#hasEnded) process.kill(-this.#child.pid, signal);
    await waitFor(`the end of ${this.#command}`, () => this.#hasEnded, stepMsMax);
  }

  #failure(what: string): Error {
    return new Error(`${this.#command} ${what}:\n${this.stdout}${this.stderr}`);
  }
}

export class Machine {
  readonly folder: string;
  /** The variables of each command. */
  readonly env: Record<string, string>;
  /** The options with which `nsenter` runs a command on this machine. */
  readonly enter: readonly string[];

  constructor(folder: string, pid: number | undefined) {
    this.folder = folder;
    const PATH = `${join(folder, 'node_modules', '.bin')}${delimiter}${systemPath}`;
    // The examples send each request once.
    this.env = {
      ...steadyEnv,
      PATH,
      HOME: homedir(),
      npm_config_update_notifier: 'false',
      NODE_COMPILE_CACHE_PORTABLE: '1',
    };
    const namespaces = { net: 'net', mount: 'mnt', pid: 'pid_for_children' };
    const options = Object.entries(namespaces).map(([option, name]) => `--${option}=/proc/${pid}/ns/${name}`);
    this.enter = [...options, `--wd=${folder}`];
  }

  write(name: string, text: string | Uint8Array): void {
    writeFileSync(join(this.folder, name), text);
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /** Starts shell commands. */
  start(command: string, input = ''): Terminal {
    // Without `--norc`, bash reads its startup files if its input is a socket, as here.
    const words = [...this.enter, 'bash', '--norc', '-e', '-o', 'pipefail', '-c', command];
    const child = spawn('nsenter', words, { env: this.env, detached: true });
    child.stdin.on('error', () => {}).end(input);
    return new Terminal(command, child);
  }

  /** Runs shell commands that must succeed, and returns their standard output. */
  run(command: string, input = ''): Promise<string> {
    return this.start(command, input).succeeds();
  }

  /** Starts a cluster, and waits until it is ready. The default is the quickest one. */
  async up(command = 'instaface up --nodes 1 --no-demo --no-bot'): Promise<Terminal> {
    const terminal = this.start(command);
    await terminal.prints(/^ready$/m);
    return terminal;
  }

  async ask<Data>(query: string, variables: Variables = {}, options: RequestOptions = {}): Promise<Answer<Data>> {
    return JSON.parse(await this.#post({ query, variables }, options).succeeds());
  }

  /** The data of a request that must succeed. */
  async data<Data = Variables>(query: string, variables: Variables = {}, options: RequestOptions = {}): Promise<Data> {
    const { data, errors } = await this.ask<Data>(query, variables, options);
    if (data === null || errors !== undefined) throw new Error(`${query}\n${JSON.stringify(errors)}`);
    return data;
  }

  /** Prints the answers to a subscription or live query as server-sent events. */
  follow(query: string, variables: Variables = {}, options: RequestOptions = {}): Terminal {
    return this.#post({ query, variables }, { ...options, accept: 'text/event-stream' });
  }

  /** Creates an entity with the mutation of its type, and returns its id. */
  async create(type: string, input: Variables, options: RequestOptions = {}): Promise<string> {
    const field = type.charAt(0).toLowerCase() + type.slice(1);
    const mutation = `mutation ($input: Create${type}Input!) { made: create${type}(input: $input) { entity: ${field} { id } } }`;
    return (await this.data<{ made: { entity: { id: string } } }>(mutation, { input }, options)).made.entity.id;
  }

  #post(
    body: Variables,
    { url = 'http://127.0.0.1:4000', token, accept = 'application/json' }: RequestOptions,
  ): Terminal {
    const headers = [`accept: ${accept}`, 'content-type: application/json'];
    if (token !== undefined) headers.push(`authorization: Bearer ${token}`);
    const options = headers.map((header) => `-H '${header}'`).join(' ');
    return this.start(`curl -sSN ${url}/graphql ${options} --data-binary @-`, JSON.stringify(body));
  }
}

interface RequestOptions {
  readonly url?: string;
  readonly token?: string;
  readonly accept?: string;
}

/** All copies share one compile cache. With NODE_COMPILE_CACHE_PORTABLE, Node finds its entries by relative paths. */
function copyInstalled(app: string, folder: string): void {
  execFileSync('cp', ['-a', '--link', join(app, 'node_modules'), folder]);
  writeFileSync(join(folder, 'package.json'), readFileSync(join(app, 'package.json')));
  const [shared, own] = [join(dirname(app), 'cache-of-machines'), join(folder, 'node_modules', 'instaface', '.cache')];
  mkdirSync(shared, { recursive: true });
  rmSync(own, { recursive: true, force: true });
  symlinkSync(shared, own);
}

/** A machine for the current test. Without `installed`, its folder is empty. */
export async function newMachine({ installed = true } = {}): Promise<Machine> {
  const { app } = await sharedPackage();
  const folder = testFolder();
  if (installed) copyInstalled(app, folder);
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // The first process of the namespaces lives until its input ends. The kernel then ends all others.
  const first = spawn('unshare', [
    ...namespaces,
    'sh',
    '-ec',
    'ip link set lo up; mount -t tmpfs none /run; echo up; cat; :',
  ]);
  const terminal = new Terminal('unshare', first);
  onTestFinished(async () => {
    first.stdin.end();
    await terminal.succeeds();
    rmSync(folder, { recursive: true, force: true });
  });
  await terminal.prints('up\n');
  return new Machine(folder, first.pid);
}
