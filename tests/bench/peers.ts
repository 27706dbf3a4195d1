// What one core can do for an app: a node with its database server, compared with mercurius and the same server on the same core, alternating.
// The client has the other core. Both hold the same 10,000 people, who are read and write by Zipf's law. The node is restarted
// before it is measured, as after an upgrade.
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { pin, pinningMissing } from '#tests/support/load/cores.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { costOf, measureLoad, type LoadStats } from '#tests/support/load/measured-load.ts';
import { median } from '#tests/support/load/statistics.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { isMissing, privateDatabase } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { startMercurius } from './mercurius/start-mercurius.ts';
import { linkBench, ofPerson, writes, type Request } from './support/link-bench.ts';
import { reads, requestTimeoutMs } from './support/neighbourhood.ts';
import { leftOut } from './support/on-each-database.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { drawer, writeToNode, writeToTables, type PeopleGraph } from './support/people-graph.ts';
import { atLeast, type BenchRow, type Target } from './support/row.ts';

const clients = { writes: 64, others: 32 };
const warmUpMs = 3_000;
const materializedBoundMs = 300_000;
const core = '0';
const clientCore = '1';

/** How many times the requests of mercurius a node answers. */
const kinds: readonly { readonly name: string; readonly request: Request; readonly target: Target }[] = [
  ...reads.map(({ name, query, againstMercurius }) => ({ name, request: ofPerson(query), target: againstMercurius })),
  { name: 'the mix of LinkBench', request: linkBench, target: atLeast({ goal: 3, bound: 1.8 }) },
  { name: 'writes', request: writes, target: atLeast({ bound: 0.8 }) },
];

export async function run(): Promise<readonly BenchRow[]> {
  const noPinning = pinningMissing();
  if (noPinning !== null) return [leftOut(noPinning)];
  const database = await privateDatabase({ bufferPool: '1G' });
  if (isMissing(database)) return [leftOut(database.reason)];
  const before = pin(process.pid, clientCore);
  try {
    return await measure(database);
  } finally {
    pin(process.pid, before);
    await database.stop();
  }
}

interface Server {
  readonly url: string;
  readonly pids: ReadonlyMap<string, number>;
  readonly graph: PeopleGraph;
  /** Resolves when no work is left over that would slow down the other one. */
  readonly rest: () => Promise<unknown>;
}

async function measure(database: DatabaseService): Promise<readonly BenchRow[]> {
  const databasePid = database.pid();
  if (databasePid === null) return [leftOut('the database is no process of ours, and cannot be kept to a core')];
  const cluster = await startCluster({ nodes: 1, databaseUrl: database.freshUrl() });
  const tables = database.freshUrl();
  const mercurius = await startMercurius(tables);
  const posts = new KeepAlivePost();
  try {
    const node = await cluster.leader();
    const pidsOf = (name: string, pid: number) =>
      new Map([
        [name, pid],
        ['database', databasePid],
      ]);
    const isMaterialized = async (): Promise<boolean> => {
      const health = await node.health(1_000);
      return health !== null && health['materializedIndex'] === health['commitIndex'];
    };
    const rest = () => waitFor('the database to have every commit', isMaterialized, materializedBoundMs);
    const graph = await writeToNode(node.url);
    await rest();
    await node.stop(materializedBoundMs);
    node.start();
    await cluster.waitUntilReady();
    const ours: Server = { url: node.url, pids: pidsOf('node', node.pid ?? 0), graph, rest };
    const theirs: Server = {
      url: mercurius.url,
      pids: pidsOf('mercurius', mercurius.pid),
      graph: await writeToTables(tables),
      rest: () => Promise.resolve(),
    };
    for (const pid of new Set([...ours.pids.values(), ...theirs.pids.values()])) pin(pid, core);
    await untilPreloaded(node.url);
    const rows: BenchRow[] = [];
    for (const kind of kinds) {
      const pairs: (readonly [LoadStats, LoadStats])[] = [];
      for (let round = 0; round < roundsOf(3); round += 1)
        pairs.push([await load(ours, kind.request, posts), await load(theirs, kind.request, posts)]);
      rows.push(rowOf(kind, pairs));
    }
    return rows;
  } finally {
    posts.close();
    mercurius.stop();
    await cluster.stop();
  }
}

async function load({ url, pids, graph, rest }: Server, request: Request, posts: KeepAlivePost): Promise<LoadStats> {
  // Another seed each time, since people do not ask the same in the same order again.
  const { random, draw } = drawer(performance.now());
  const figures = await measureLoad({
    inFlight: request === writes ? clients.writes : clients.others,
    warmUpMs,
    measureMs: secondsOf(4) * 1_000,
    pids,
    send: async () => {
      const answer = await posts.send(`${url}/graphql`, request(graph, draw(), random), requestTimeoutMs);
      if (typeof answer !== 'object' || answer === null || 'errors' in answer) throw new Error(JSON.stringify(answer));
    },
  });
  await rest();
  return figures;
}

function rowOf(
  { name, target }: (typeof kinds)[number],
  pairs: readonly (readonly [LoadStats, LoadStats])[],
): BenchRow {
  const ratio = median(pairs.map(([ours, theirs]) => ours.perSecond / theirs.perSecond));
  const describe = (figures: readonly LoadStats[]): string => {
    const last = figures.at(-1);
    const rate = median(figures.map(({ perSecond }) => perSecond)).toFixed(0);
    return `${rate}/s (${last === undefined ? '' : costOf(last)})`;
  };
  const note = `${describe(pairs.map(([ours]) => ours))} against ${describe(pairs.map(([, theirs]) => theirs))}`;
  return {
    name: `${name}, against mercurius`,
    measured: ratio,
    unit: '×',
    target,
    note,
  };
}
