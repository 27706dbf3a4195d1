// Runs a real cluster in this process, with clients and changes of leader. The checkers of the simulated cluster then check its log,
// database, answers and reads. This is slower than the simulation and covers fewer faults, but it uses the real store and the real network.
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { allClusterCheckers } from '../simulation/cluster/checkers/all-cluster-checkers.ts';
import type { ClusterObservation, DatabaseWrite } from '../simulation/cluster/checkers/cluster-observation.ts';
import { CommittedGraph } from '../simulation/cluster/checkers/committed-graph.ts';
import { Random } from '../simulation/random.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { ObservingClients } from '#tests/support/checkers/observing-clients.ts';
import { checkByKey } from '#tests/support/checkers/linearizability.ts';
import { versionedModel } from '#tests/support/checkers/linearizability-models.ts';
import { waitFor } from '#tests/support/wait.ts';

export interface CheckedRun {
  readonly entries: number;
  readonly observed: number;
  readonly reads: number;
  readonly leaders: number;
  readonly names: number;
}

/** Records the database transactions of all nodes, in order. */
class Witness {
  readonly writes: DatabaseWrite[] = [];
  readonly entries = new Map<LogIndex, AppliedEntry>();

  wrap(store: GraphStore, node: NodeId): GraphStore {
    return new Proxy(store, {
      get: (target, name) => {
        if (name === 'materialize') {
          return async (write: Parameters<GraphStore['materialize']>[0]): Promise<void> => {
            await target.materialize(write);
            this.writes.push({ by: node, ...write });
            for (const entry of write.entries) if (!this.entries.has(entry.index)) this.entries.set(entry.index, entry);
          };
        }
        const member: unknown = Reflect.get(target, name, target);
        return typeof member === 'function' ? member.bind(target) : member;
      },
    });
  }

  get last(): number {
    return Math.max(0, ...this.entries.keys());
  }
}

const { declarations } = readNodeSchema();
const users = 6;

/** Throws Violation if a checker finds an error. */
export async function runChecked(options: {
  readonly seed: number;
  readonly clients: number;
  readonly steps: number;
  readonly handOvers: number;
}): Promise<CheckedRun> {
  const random = new Random(options.seed);
  const witness = new Witness();
  const cluster = await InProcessCluster.startSteady({
    wrapStore: (store, node) => witness.wrap(store, node as NodeId),
  });
  try {
    const clients = new ObservingClients(() => cluster.running);
    await clients.start(random, users);
    const work = Promise.all(
      Array.from({ length: options.clients }, () => clients.client(random.fork(), options.steps)),
    );
    for (let nth = 0; nth < options.handOvers; nth++) {
      const leader = await cluster.leader();
      const to = random.pick(cluster.running.filter((node) => node !== leader));
      await leader.transferLeadership(to.nodeId).catch(() => undefined);
    }
    await work;
    const leader = await cluster.leader();
    const { commitIndex } = leader.health();
    await waitFor('the database to have it all', () => (witness.last >= commitIndex ? true : null));
    return check(witness, clients, cluster);
  } finally {
    await cluster.close();
  }
}

function check(witness: Witness, clients: ObservingClients, cluster: InProcessCluster): CheckedRun {
  const graph = new CommittedGraph();
  const entries = [...witness.entries.values()].toSorted((a, b) => a.index - b.index);
  for (const entry of entries) graph.append(entry);
  if (clients.failures.length > 0) throw new Error(`clients received the unexpected: ${clients.failures.join('; ')}`);
  if (cluster.ends.length > 0) throw new Error(`nodes ended: ${cluster.ends.map(String).join('; ')}`);
  const base: ClusterObservation = {
    declarations,
    graph,
    committed: [],
    touched: [],
    fills: [],
    database: { mark: null, value: () => ({ kind: 'count', count: 0 }), mutation: () => null },
    databaseWrites: [],
    mutationsAsked: [],
    mutationsObserved: [],
    readsObserved: [],
    statusesObserved: [],
    changesObserved: [],
    isSweep: false,
  };
  const checkers = allClusterCheckers();
  const observe = (what: Partial<ClusterObservation>): void => {
    for (const each of checkers) each.check({ ...base, ...what });
  };
  observe({ mutationsAsked: clients.asked, databaseWrites: witness.writes });
  observe({ mutationsObserved: clients.mutations });
  for (const entry of entries) observe({ committed: [entry] });
  for (const read of clients.reads) observe({ readsObserved: [read] });
  const result = checkByKey(versionedModel({ value: '', version: null }), clients.names, {
    keyOf: ({ user }) => String(user),
  });
  if (result.kind !== 'linearizable') throw new Error(JSON.stringify(result, null, 2));
  return {
    entries: entries.length,
    observed: clients.mutations.length,
    reads: clients.reads.length,
    leaders: new Set(entries.map(({ term }) => term)).size,
    names: clients.names.length,
  };
}
