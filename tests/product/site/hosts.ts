/** The three ways in which the nodes of a random app run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { readConfig } from '#server/config/read-config.ts';
import { ownVersion } from '#server/config/program-folder.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { startNode, type StartedNode } from '#server/node/start-node.ts';
import { createLogger } from '#server/observability/logger.ts';
import { createMetrics } from '#server/observability/metrics.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { waitFor } from '#tests/support/wait.ts';

export interface HostSetup {
  /** Has the files of the app, and the data in `.instaface`. */
  readonly folder: string;
  /** The port of each node for clients. The ports for the other nodes follow the last one. */
  readonly ports: readonly number[];
  /** Only for nodes in the process of the test. */
  readonly readyPorts: readonly number[] | undefined;
  readonly env: Readonly<Record<string, string>>;
  /** Takes each line that a node logs as an error, and the error with which a node has ended. */
  readonly onError: (line: string) => void;
}

export interface Host {
  /** The graph of `start()`. */
  readonly graph?: Graph | undefined;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** Ends a node and starts it again, with the files that the app has now. `isKilled`: it cannot hand anything over. */
  restart(nth: number, isKilled: boolean): Promise<void>;
}

const idOf = (nth: number): string => `n${nth + 1}`;

/** Nodes in the process of the test, which is fastest and lets their database lag. */
export class InProcessHost implements Host {
  readonly #setup: HostSetup;
  readonly #lagMs: number;
  readonly #nodes = new Map<number, StartedNode>();

  constructor(setup: HostSetup, lagMs: number) {
    this.#setup = setup;
    this.#lagMs = lagMs;
  }

  async start(): Promise<void> {
    await Promise.all(this.#setup.ports.map((_, nth) => this.#start(nth)));
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
    this.#nodes.clear();
  }

  async restart(nth: number, isKilled: boolean): Promise<void> {
    const node = this.#nodes.get(nth);
    if (isKilled) await node?.service.setPlugged(node.service.nodeId, false);
    await node?.stop();
    await this.#start(nth);
  }

  async #start(nth: number): Promise<void> {
    const { folder, onError, ports, readyPorts } = this.#setup;
    // So the model judges both memory and SQL, and cursors pass from one to the other.
    const env = {
      ...this.#setup.env,
      ...(nth === 1 && sqlOnly),
      ...(readyPorts && { INSTAFACE_READY_PORT: String(readyPorts[nth]) }),
    };
    const peerPorts = ports.map((port) => port + ports.length);
    const flags = {
      id: idOf(nth),
      port: String(ports[nth]),
      peerPort: String(peerPorts[nth]),
      peers: peerPorts.map((port, setup) => `${idOf(setup)}=127.0.0.1:${port}`).join(','),
      data: join(folder, '.instaface', idOf(nth)),
      schema: join(folder, 'instaface.graphql'),
    };
    const set = readConfig({ flags, env });
    // As with default sizes, a graph that nears the size of the caches takes the memory of threads.
    const config = { ...set, limits: { ...set.limits, gatewayThreadsMin: 0 } };
    const names = { node: flags.id, cluster: config.clusterName, version: ownVersion() };
    const node = await startNode({
      config,
      input: { flags, env },
      schema: readNodeSchema(config.schema),
      log: createLogger({ ...names, level: 'error', destination: { write: onError } }),
      metrics: createMetrics({ ...names, ofProcess: false }),
      lock: null,
      directory: null,
      version: names.version,
      isServed: true,
      signal: AbortSignal.timeout(60_000),
      ended: (error) => onError(`${flags.id} has ended: ${error.stack}`),
      wrapStore: (store) => lagging(store, this.#lagMs),
    });
    this.#nodes.set(nth, node);
  }
}

function lagging(store: GraphStore, lagMs: number): GraphStore {
  if (lagMs === 0) return store;
  const materialize = store.materialize.bind(store);
  const later: typeof materialize = (write) => pause(lagMs).then(() => materialize(write));
  return Object.assign(store, { materialize: later });
}

/** One node that a program has started with `start()`. */
export class EmbeddedHost implements Host {
  graph: Graph | undefined;
  readonly #setup: HostSetup;

  constructor(setup: HostSetup) {
    this.#setup = setup;
  }

  async start(): Promise<void> {
    const { env, folder, onError, ports } = this.#setup;
    const [schema, data] = [join(folder, 'instaface.graphql'), join(folder, '.instaface')];
    this.graph = await start({ schema, data, env, port: ports[0], log: onError, logLevel: 'error' });
    this.graph.closed.catch((error: unknown) => onError(`the graph has ended: ${String(error)}`));
  }

  async stop(): Promise<void> {
    await this.graph?.stop();
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }
}

/** Removes the longer timeouts that `CommandProcess` sets. */
const defaultTimings = Object.fromEntries(Object.keys(steadyEnv).map((name) => [name, undefined]));

/** `instaface up`, with a process for each node. */
export class UpHost implements Host {
  readonly #setup: HostSetup;
  readonly #program: string;
  #up: CommandProcess | undefined;
  /** The process of each node. It changes only if the test ends it. */
  #pids: readonly number[] = [];

  constructor(setup: HostSetup, program: string) {
    this.#setup = setup;
    this.#program = program;
  }

  async start(): Promise<void> {
    const { env, folder, ports } = this.#setup;
    const [port = 0] = ports;
    const positions = ['--nodes', ports.length, '--port', port, '--peer-port', port + ports.length].map(String);
    const schema = [
      env['INSTAFACE_ACCOUNTS'] === '1' && '--accounts',
      env['INSTAFACE_SOCIAL'] === '0' && '--no-social',
    ];
    const args = [
      'up',
      '--no-demo',
      '--no-bot',
      '--no-watch',
      ...positions,
      ...schema.filter((flag) => flag !== false),
    ];
    this.#up = new CommandProcess(args, { program: this.#program, cwd: folder, env: { ...defaultTimings, ...env } });
    await this.#up.says(/^ready$/m);
    this.#pids = ports.map((_, nth) => this.#pidOf(nth));
  }

  async stop(): Promise<void> {
    const up = this.#up;
    this.#up = undefined;
    if (up === undefined || up.hasEnded()) return;
    for (const nth of this.#pids.keys()) this.#checkAlive(nth);
    up.signal('SIGTERM');
    await up.ended;
  }

  async restart(nth: number): Promise<void> {
    const pid = this.#checkAlive(nth);
    process.kill(pid, 'SIGKILL');
    const next = await waitFor(
      'up to start the node again',
      () => this.#pidOf(nth) !== pid && this.#pidOf(nth),
      60_000,
    );
    this.#pids = this.#pids.with(nth, next);
  }

  #checkAlive(nth: number): number {
    const pid = this.#pidOf(nth);
    if (pid !== this.#pids[nth])
      this.#setup.onError(`${idOf(nth)} has ended: ${this.#read(nth, 'node.log').slice(-4_000)}`);
    return pid;
  }

  #pidOf(nth: number): number {
    const pid = Number(this.#read(nth, 'node.pid'));
    // The file is empty for a moment, and a signal to 0 would reach the test itself.
    if (!(pid > 0)) throw new Error(`${idOf(nth)} has no process`);
    return pid;
  }

  #read(nth: number, file: string): string {
    return readFileSync(join(this.#setup.folder, '.instaface', idOf(nth), file), 'utf8');
  }
}
