import { v7 } from 'uuid';
import { expect, onTestFinished } from 'vitest';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { EntityId, NodeId } from '#server/graph/identifiers.ts';
import { createUser, idOf, postStatus, read } from '../graphs/graph-operations.ts';
import type { InProcessCluster } from '../cluster/in-process-cluster.ts';
import { waitFor } from '../wait.ts';

/** All nodes share one thread. With fifteen of them, 30 commits take 3 s of CPU time, and far longer on a busy machine. */
const progressBoundMs = 60_000;

/** Clients that post without pauses, each mutation once, to the next node that serves. No mutation may fail. */
export class Writers {
  readonly #author: EntityId;
  readonly #cluster: InProcessCluster;
  readonly #workers: Promise<void>[];
  readonly #avoided = new Set<NodeId>();
  readonly #underWay = new Map<NodeId, number>();
  /** The id of each status that was acknowledged, with its text. */
  readonly acknowledged = new Map<EntityId, string>();
  readonly failures: unknown[] = [];
  #stopped = false;
  #sentCount = 0;

  private constructor(author: EntityId, cluster: InProcessCluster) {
    this.#author = author;
    this.#cluster = cluster;
    this.#workers = Array.from({ length: 4 }, () => this.#work());
  }

  static async start(cluster: InProcessCluster): Promise<Writers> {
    const author = idOf(await createUser(cluster.node('n1'), 'author'));
    const writers = new Writers(author, cluster);
    onTestFinished(() => writers.stop());
    await writers.progress();
    return writers;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#workers);
  }

  /**
   * Sends nothing new to this node and waits for requests under way, like clients that know that the node will be
   * stopped.
   */
  async leave(name: string): Promise<void> {
    this.#avoided.add(name as NodeId);
    await waitFor(`nothing to be under way at ${name}`, () => (this.#underWay.get(name as NodeId) ?? 0) === 0);
  }

  /** Waits for this many more acknowledgements. Fails if they stop coming for 10 s, or if all together take too long. */
  async progress(count = 30): Promise<void> {
    const [wanted, endMs] = [this.acknowledged.size + count, performance.now() + progressBoundMs];
    while (this.acknowledged.size < wanted) {
      const { size } = this.acknowledged;
      const what = `the last ${wanted - size} of ${count} acknowledgements`;
      if (performance.now() > endMs) throw new Error(`${what} did not come within ${progressBoundMs} ms`);
      await waitFor(`one of ${what}`, () => this.acknowledged.size > size);
    }
  }

  /** Checks that this node has exactly the acknowledged statuses. */
  async check(node: InstafaceNode): Promise<void> {
    expect(this.failures).toEqual([]);
    const { value: texts } = await read(
      node,
      (session, misses) =>
        [...this.acknowledged.keys()].map((status) => {
          const entity = session.entity(status);
          if (entity === undefined) misses.keys.push({ kind: 'entity', id: status });
          return entity?.properties['text'];
        }),
      { consistency: 'LINEARIZABLE' },
    );
    expect(texts).toEqual([...this.acknowledged.values()]);
    const { value: posted } = await read(
      node,
      (session, misses) => {
        const count = session.count(this.#author, 'posted');
        if (count === undefined) misses.keys.push({ kind: 'count', from: this.#author, type: 'posted' });
        return count;
      },
      { consistency: 'LINEARIZABLE' },
    );
    expect(posted).toBe(this.acknowledged.size);
  }

  async #work(): Promise<void> {
    while (!this.#stopped) {
      const among = this.#cluster.running.filter(({ nodeId }) => !this.#avoided.has(nodeId));
      const node = among[this.#sentCount++ % among.length];
      if (node === undefined) throw new Error('no node is left to write to');
      const text = v7();
      this.#count(node, 1);
      try {
        this.acknowledged.set(idOf(await postStatus(node, this.#author, text)), text);
      } catch (error) {
        this.failures.push(error);
      }
      this.#count(node, -1);
    }
  }

  #count({ nodeId }: InstafaceNode, more: number): void {
    this.#underWay.set(nodeId, (this.#underWay.get(nodeId) ?? 0) + more);
  }
}
