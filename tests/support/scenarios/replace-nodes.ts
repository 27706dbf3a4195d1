import { NodeProcess, type NodeProcessOptions } from '#server/command-line/start/node-process.ts';
import { TestCluster } from '../cluster/cluster-process.ts';

const stopMsMax = 10_000;

/** A cluster whose processes are replaced one by one while it serves, as operators do. */
export class RollingCluster extends TestCluster {
  readonly #running: NodeProcess[];

  /** From now on stop this cluster instead of `first`. */
  constructor(first: TestCluster) {
    const running = [...first.nodes];
    super(first.folder, running);
    this.#running = running;
  }

  /**
   * Stops each node properly, and starts a process with other options on its folder. Continues when all nodes are
   * ready.
   */
  async replaceEach(
    change: (options: NodeProcessOptions) => NodeProcessOptions,
    afterEach: (node: NodeProcess) => Promise<void>,
  ): Promise<void> {
    for (const [at, node] of this.#running.entries()) {
      await node.stop(stopMsMax);
      const next = new NodeProcess(change(node.options));
      this.#running[at] = next;
      next.start();
      await this.waitUntilReady();
      await afterEach(next);
    }
  }
}
