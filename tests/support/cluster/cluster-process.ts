import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { Health } from '#server/client/node-health.ts';
import { NodeProcess, type NodeProcessOptions } from '#server/command-line/start/node-process.ts';
import { freePorts } from '../free-ports.ts';
import { packagedEnvironment, packagedProgram } from '../packaged-program.ts';
import { waitFor } from '../wait.ts';
import { steadyEnv } from './steady-timings.ts';

export interface StartClusterOptions {
  readonly nodes?: number;
  /** Default: SQLite in the cluster's folder. */
  readonly databaseUrl?: string;
  readonly redisUrl?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** A data folder of an earlier cluster to continue from. It is copied. */
  readonly data?: string;
  /** The `instaface.ts` of another version. Default: this version. */
  readonly program?: string;
  /** Where each node runs, if not on loopback. Called once per node before any is started. */
  readonly overrides?: (node: PlannedNode) => NodeOverrides;
  /** Removes what `overrides` created, after the nodes have ended and before their folder is removed. */
  readonly cleanUp?: () => void;
  readonly onExit?: (id: string, exit: NodeExit) => void;
}

export interface PlannedNode {
  readonly id: string;
  /** Starts at 1. */
  readonly nth: number;
  /** The node's own folder. It may not exist yet. */
  readonly folder: string;
}

export type NodeOverrides = Pick<NodeProcessOptions, 'host' | 'under' | 'env' | 'say'>;
export type NodeExit = Parameters<NonNullable<NodeProcessOptions['onExit']>>[0];

/** It only ends a start that hangs. A former release runs from its sources, and needs a minute on a busy machine. */
const readyBoundMs = 180_000;
const stopTimeoutMs = 10_000;

export interface Answer<Data> {
  readonly data: Data | null;
  readonly errors?: readonly {
    readonly message: string;
    readonly path?: readonly unknown[];
    readonly extensions?: Readonly<Record<string, unknown>>;
  }[];
  readonly extensions?: { readonly instaface?: Readonly<Record<string, unknown>> };
}

/**
 * A real cluster with one process per node, on free ports of loopback, in a temporary folder that is removed with it.
 */
export class TestCluster {
  readonly folder: string;
  readonly nodes: readonly NodeProcess[];

  readonly #cleanUp: () => void;

  constructor(folder: string, nodes: readonly NodeProcess[], cleanUp: () => void = () => {}) {
    this.folder = folder;
    this.nodes = nodes;
    this.#cleanUp = cleanUp;
  }

  get urls(): readonly string[] {
    return this.nodes.map((node) => node.url);
  }

  node(id: string): NodeProcess {
    const found = this.nodes.find((node) => node.options.id === id);
    if (!found) throw new Error(`no node ${id}`);
    return found;
  }

  start(): void {
    for (const node of this.nodes) if (!node.running) node.start();
  }

  async waitUntilReady(boundMs = readyBoundMs): Promise<void> {
    for (const node of this.nodes) {
      const fail = (cause: unknown): never => {
        throw new Error(`${String(cause)}; its log ends with: ${node.lastLines(3)}`, { cause });
      };
      const isSettled = async (): Promise<boolean> => !node.running || (await node.health(1_000))?.ready === true;
      await waitFor(`${node.options.id} to be ready`, isSettled, boundMs).catch(fail);
      if (!node.running) fail(`${node.options.id} has ended before it was ready`);
    }
  }

  /** A node that reports itself as leader and is ready. */
  async leader(boundMs?: number): Promise<NodeProcess> {
    return waitFor(
      'a leader',
      async () => {
        const healths = await Promise.all(this.nodes.map(async (node) => ({ node, health: await node.health(500) })));
        const leaders = healths.filter(({ health }) => health?.['role'] === 'LEADER' && health.ready);
        leaders.sort((a, b) => Number(b.health?.['term']) - Number(a.health?.['term']));
        return leaders[0]?.node ?? null;
      },
      boundMs,
    );
  }

  async followers(): Promise<readonly NodeProcess[]> {
    const leader = await this.leader();
    return this.nodes.filter((node) => node !== leader && node.running);
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.nodes.map(async (node) => {
        node.signal('SIGCONT');
        await node.stop(stopTimeoutMs);
      }),
    );
    this.#cleanUp();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * The number of gateway threads does not depend on the cores of the machine. In tests, the first node has one and the others none, so that every
 * suite meets both kinds of node. With several, a test could not know whose cache it has filled. In benchmarks no node has any.
 */
function gatewayThreadsOf(id: string): string {
  return process.env['INSTAFACE_GATEWAY_THREADS'] ?? (id === 'n1' && process.env['VITEST'] ? '1' : '0');
}

/** Starts a cluster and waits until every node is ready. */
export async function startCluster(options: StartClusterOptions = {}): Promise<TestCluster> {
  const count = options.nodes ?? 3;
  const folder = testFolder();
  if (options.data !== undefined) cpSync(options.data, folder, { recursive: true });
  const ports = await freePorts(count * 2);
  const members = Array.from({ length: count }, (_, index) => ({
    id: `n${index + 1}`,
    port: ports[index] ?? 0,
    peerPort: ports[count + index] ?? 0,
  }));
  const overridden = new Map(
    members.map(({ id }, at) => [id, options.overrides?.({ id, nth: at + 1, folder: join(folder, id) }) ?? {}]),
  );
  const host = (id: string): string => overridden.get(id)?.host ?? '127.0.0.1';
  const nodes = members.map(
    (member) =>
      new NodeProcess({
        ...member,
        ...overridden.get(member.id),
        peers: members.map(({ id, peerPort }) => `${id}=${host(id)}:${peerPort}`).join(','),
        publicUrls: members.map(({ id, port }) => `${id}=http://${host(id)}:${port}`).join(','),
        dataFolder: folder,
        databaseUrl: options.databaseUrl ?? `sqlite:${join(folder, 'graph.db')}`,
        redisUrl: options.redisUrl ?? null,
        secret: 'a secret of this test alone, of some length',
        program: options.program ?? packagedProgram,
        env: {
          INSTAFACE_GATEWAY_THREADS: gatewayThreadsOf(member.id),
          ...packagedEnvironment,
          ...options.env,
          ...overridden.get(member.id)?.env,
        },
        onExit: (exit) => options.onExit?.(member.id, exit),
      }),
  );
  const cluster = new TestCluster(folder, nodes, options.cleanUp);
  cluster.start();
  try {
    await cluster.waitUntilReady();
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return cluster;
}

/** Starts a cluster with `steadyTimings`. */
export function startSteadyCluster(options: StartClusterOptions = {}): Promise<TestCluster> {
  return startCluster({ ...options, env: { ...steadyEnv, ...options.env } });
}

/** Waits for an answer, while `node.health` gives null if the node is slow. */
export function healthOf(node: NodeProcess): Promise<Health> {
  return waitFor(`the health of ${node.options.id}`, () => node.health(10_000), readyBoundMs);
}

/** Waits until a node with the social graph has applied every mutation that any node has acknowledged. */
export async function untilCurrent(url: string): Promise<void> {
  await askUntilAnswered(url, 'query @read(consistency: LINEARIZABLE) { user(handle: "nobody") { id } }');
}

/** Sends one GraphQL request to one node, without retries. */
export async function ask<Data>(
  url: string,
  query: string,
  variables: Readonly<Record<string, unknown>> = {},
  options: { readonly timeoutMs?: number; readonly headers?: Readonly<Record<string, string>> } = {},
): Promise<Answer<Data>> {
  const response = await fetch(`${url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...options.headers },
    body: JSON.stringify({ query, variables }),
    signal: AbortSignal.timeout(options.timeoutMs ?? 30_000),
  });
  return (await response.json()) as Answer<Data>;
}

/** The data of a request that must succeed. */
export async function askForData<Data>(...request: Parameters<typeof ask>): Promise<Data> {
  const [url] = request;
  const { data, errors } = await ask<Data>(...request);
  if (data === null || errors) throw new Error(`${url}: ${JSON.stringify(errors)}`);
  return data;
}

const answeredMsMax = 60_000;

/**
 * Like `askForData`, for checkers: if there is no leader for a while, as can happen on a busy machine, it retries within
 * a time limit.
 */
export function askUntilAnswered<Data>(...request: Parameters<typeof ask>): Promise<Data> {
  return waitFor(`${request[0]} to answer`, () => askForData<Data>(...request), answeredMsMax);
}
