import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { buildNode, type BuiltNode } from '#server/node/build-node.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { Config } from '#server/config/config.ts';
import { readConfig } from '#server/config/read-config.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import type { Log } from '#server/observability/logger.ts';
import { freePorts } from '../free-ports.ts';
import { waitFor } from '../wait.ts';
import { steadyTimings } from './steady-timings.ts';

export const { declarations: ownDeclarations } = readNodeSchema();

/** Tests of other things than deadlines must not fail on a busy machine. */
const longTimeouts = { mutationDeadlineMs: 15_000, readDeadlineMs: 15_000, databaseTimeoutMs: 60_000 };
/** The first leader is ready when it has opened the database and created its tables. */
const leaderMsMax = 90_000;

const isReadyLeader = (node: InstafaceNode): boolean => node.raftStatus().role === 'LEADER' && node.health().ready;

export interface ClusterOptions {
  readonly databaseUrl?: string;
  readonly limits?: Partial<Config['limits']>;
  /** Default: deadlines of 15 s, 60 s for the database, and otherwise those of a node. */
  readonly timings?: Partial<Config['timings']>;
  readonly wrapStore?: (store: GraphStore, node: string) => GraphStore;
  /** Whether a node can reach the database. By default it depends on the kind of database; SQLite has no such check. */
  readonly probeDatabase?: (node: string) => Promise<void>;
  /** Whether `start` waits for a leader that is ready. */
  readonly isReadySoon?: boolean;
  /** The schema with which a node is started, read at each start. Default: that of the project. */
  readonly declarations?: (node: string) => Declarations;
}

/**
 * Three real nodes in this process, with real logs in a temporary folder, real links over loopback, and one database
 * that the leader opens.
 */
export class InProcessCluster {
  readonly folder: string;
  readonly #options: ClusterOptions;
  /** The ports of each node, including stopped ones. */
  readonly #ports = new Map<string, { readonly peerPort: number; readonly port: number }>();
  /** Why each node that is starting does not take part yet. */
  readonly #waiting = new Map<string, () => { readonly reason: string } | null>();
  readonly #starting = new Map<string, AbortController>();
  readonly #nodes = new Map<string, BuiltNode>();
  /** Errors that ended a node. There should be none. */
  readonly ends: Error[] = [];
  readonly messages: string[] = [];

  private constructor(folder: string, ports: readonly number[], options: ClusterOptions) {
    this.folder = folder;
    this.#options = options;
    this.ids.forEach((id, nth) => {
      this.#ports.set(id, { peerPort: ports[nth] ?? 0, port: ports[nth + this.ids.length] ?? 0 });
    });
  }

  static async start(options: ClusterOptions = {}): Promise<InProcessCluster> {
    const folder = testFolder();
    const cluster = new InProcessCluster(folder, await freePorts(6), options);
    await Promise.all(cluster.ids.map((id) => cluster.startNode(id)));
    if (options.isReadySoon !== false) await cluster.leader();
    return cluster;
  }

  /** Starts a cluster with `steadyTimings`, and waits until every node knows the leader. */
  static async startSteady(options: ClusterOptions = {}): Promise<InProcessCluster> {
    const cluster = await InProcessCluster.start({
      ...options,
      timings: { ...steadyTimings, ...longTimeouts, ...options.timings },
    });
    if (options.isReadySoon !== false) await cluster.followers();
    return cluster;
  }

  readonly ids: readonly string[] = ['n1', 'n2', 'n3'];

  /** Reserves addresses for a node that is not an initial member. After `startNode` it waits until it is added. */
  async reserveAddress(id: string): Promise<{ readonly peer: string; readonly publicUrl: string }> {
    const [peerPort = 0, port = 0] = await freePorts(2);
    this.#ports.set(id, { peerPort, port });
    return this.addressOf(id);
  }

  addressOf(id: string): { readonly peer: string; readonly publicUrl: string } {
    const { peerPort, port } = this.#ports.get(id) ?? { peerPort: 0, port: 0 };
    return { peer: `127.0.0.1:${peerPort}`, publicUrl: `http://127.0.0.1:${port}` };
  }

  /** Null if the node takes part, or has not reported a reason yet. */
  waitsFor(id: string): string | null {
    return this.#waiting.get(id)?.()?.reason ?? null;
  }

  async wipeNode(id: string): Promise<void> {
    await this.stopNode(id);
    await rm(join(this.folder, id), { recursive: true, force: true });
  }

  /** `peers` are the other nodes in its settings. */
  async startNode(id: string, peers: readonly string[] = this.ids): Promise<InstafaceNode> {
    const { declarations = () => ownDeclarations, probeDatabase, wrapStore } = this.#options;
    const starting = new AbortController();
    this.#starting.set(id, starting);
    const node = await buildNode(this.#config(id, peers), {
      declarations: declarations(id),
      log: this.#log(id),
      metrics: null,
      tracing: null,
      version: 'test',
      ended: (reason) => this.ends.push(reason),
      signal: AbortSignal.any([starting.signal, AbortSignal.timeout(60_000)]),
      onWaiting: (waitsFor) => this.#waiting.set(id, waitsFor),
      ...(probeDatabase === undefined ? {} : { probeDatabase: () => probeDatabase(id) }),
      ...(wrapStore === undefined ? {} : { wrapStore: (store) => wrapStore(store, id) }),
    });
    this.#nodes.set(id, node);
    return node.service;
  }

  async stopNode(id: string): Promise<void> {
    const node = this.#nodes.get(id);
    this.#nodes.delete(id);
    this.#starting.get(id)?.abort(new Error(`${id} is stopped`));
    await node?.close();
  }

  node(id: string): InstafaceNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`${id} does not run`);
    return node.service;
  }

  get running(): readonly InstafaceNode[] {
    return [...this.#nodes.values()].map(({ service }) => service);
  }

  /** A node that leads and is ready, among the given ones. */
  leader(among: () => readonly InstafaceNode[] = () => this.running, boundMs = leaderMsMax): Promise<InstafaceNode> {
    return waitFor('a leader', () => among().find(isReadyLeader) ?? null, boundMs);
  }

  /** The other nodes, once they all know the same ready leader. */
  followers(): Promise<readonly InstafaceNode[]> {
    const look = (): readonly InstafaceNode[] | null => {
      const leader = this.running.find(isReadyLeader);
      if (leader === undefined) return null;
      const followers = this.running.filter((node) => node !== leader);
      return followers.every((node) => node.health().leader === leader.nodeId) ? followers : null;
    };
    return waitFor('a leader that all nodes know', look, leaderMsMax);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#ports.keys()].map((id) => this.stopNode(id)));
    await rm(this.folder, { recursive: true, force: true });
  }

  #config(id: string, others: readonly string[]): Config {
    const portsOf = (node: string) => this.#ports.get(node) ?? { peerPort: 0, port: 0 };
    const peers = [...new Set([...others, id])].map((peer) => `${peer}=127.0.0.1:${portsOf(peer).peerPort}`).join(',');
    const config = readConfig({
      flags: {
        id,
        port: String(portsOf(id).port),
        peerHost: '127.0.0.1',
        peerPort: String(portsOf(id).peerPort),
        peers,
        data: join(this.folder, id),
        database: this.#options.databaseUrl ?? `sqlite:${join(this.folder, 'graph.db')}`,
      },
      env: {},
    });
    const { limits, timings } = this.#options;
    return {
      ...config,
      limits: { ...config.limits, ...limits },
      timings: { ...config.timings, ...longTimeouts, ...timings },
    };
  }

  #log(id: string): Log {
    const say = (level: string) => (fields: object, message: string) => {
      const text = `${Math.round(performance.now())} ${id} ${level} ${message} ${JSON.stringify(fields)}`;
      this.messages.push(text);
      if (process.env['CLUSTER_LOG'] !== undefined) console.error(text);
    };
    return { debug: () => undefined, info: say('info'), warn: say('warn'), error: say('error') };
  }
}
