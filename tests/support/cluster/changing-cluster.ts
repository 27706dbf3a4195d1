import { expect, onTestFinished } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { waitFor } from '../wait.ts';
import { InProcessCluster } from './in-process-cluster.ts';

const boundMs = 60_000;

/** Three nodes in this process, which are restarted with one schema after the other. They stop at the end of the test. */
export class ChangingCluster {
  readonly cluster: InProcessCluster;
  readonly #schemas: Map<string, Declarations>;

  private constructor(cluster: InProcessCluster, schemas: Map<string, Declarations>) {
    this.cluster = cluster;
    this.#schemas = schemas;
  }

  static async start(
    first: Declarations,
    options: Parameters<typeof InProcessCluster.start>[0] = {},
  ): Promise<ChangingCluster> {
    const schemas = new Map<string, Declarations>();
    const declarations = (node: string): Declarations => schemas.get(node) ?? first;
    const cluster = await InProcessCluster.startSteady({ ...options, declarations });
    onTestFinished(async () => {
      await cluster.close();
      expect(cluster.ends).toEqual([]);
    });
    return new ChangingCluster(cluster, schemas);
  }

  /** Does not wait until the node is ready. */
  async restartOne(id: string, schema: Declarations): Promise<InstafaceNode> {
    await this.cluster.stopNode(id);
    this.#schemas.set(id, schema);
    return this.cluster.startNode(id);
  }

  /** Restarts one node after the other with this schema, as an operator does. */
  async restartWith(schema: Declarations, nodes = this.cluster.ids): Promise<InstafaceNode> {
    for (const id of nodes) {
      const node = await this.restartOne(id, schema);
      await waitFor(`${id} to be ready`, () => node.health().ready, boundMs);
    }
    return this.cluster.leader();
  }
}
