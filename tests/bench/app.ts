// Whole apps: an issue tracker, a chat, and friends with events. A different person sends each request, and one in
// twenty is a write. A node is compared with mercurius by the CPU time of server and database, which share a core. The
// client has the other core. Each row also says what the main thread of each server allocates for a request.
// Mercurius runs on MariaDB, and also on PostgreSQL if that is installed. A row has the lower of the two ratios.
// All are measured warm, in alternating rounds. A row has the median, and its note the range.
// Nothing is measured unless all give the same answers. BENCH_ONLY: `tracker`, `chat` or `friends` runs only that app.
// `quarter` runs only the last row: the mix of the tracker, after a restart with a cache of a quarter of its graph.
import { deepStrictEqual } from 'node:assert';
import { fileURLToPath } from 'node:url';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { startCluster, TestCluster, type Answer } from '#tests/support/cluster/cluster-process.ts';
import { withPreload } from '#tests/support/cluster/preload.ts';
import { metricOf, untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { pin, pinFamily, pinningMissing } from '#tests/support/load/cores.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { measureLoad } from '#tests/support/load/measured-load.ts';
import { cpuSeconds, familyCpuSeconds } from '#tests/support/load/process-usage.ts';
import { privatePostgresServer } from '#tests/support/services/postgres-server.ts';
import { isMissing, privateDatabase } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { chat } from './chat/chat.ts';
import { friends } from './friends/friends.ts';
import { openDatabase } from './mercurius/database.ts';
import { startMercurius } from './mercurius/start-mercurius.ts';
import { allocatedBytesOf } from './support/allocation.ts';
import { headersOf } from './support/app-graph.ts';
import { rowOfSmallCache, rowsOfApp, type Cost, type Round } from './support/app-rows.ts';
import type { ComparedApp, DrawRequest } from './support/compared-app.ts';
import type { Random } from './support/draws.ts';
import { leftOut } from './support/on-each-database.ts';
import { minutesOf, onlyOf, roundsOf, secondsOf } from './support/parameters.ts';
import type { BenchRow } from './support/row.ts';
import { tracker } from './tracker/tracker.ts';

const clients = 32;
const writeShare = 0.05;
const comparedRequests = 800;
/** Before a measurement, so that it does not pay for the change from another kind of request. */
const settleMs = 500;
const waitMsMax = 120_000;
const cores = { servers: '0', client: '1' };
const allocationServer = new URL('support/allocation-server.ts', import.meta.url).href;

/** How much of its graph the node can hold. */
type Cache = 'whole' | 'quarter';

interface Server<Ids> {
  readonly app: ComparedApp<Ids>;
  readonly name: 'node' | 'mercurius';
  readonly url: string;
  readonly pids: readonly [server: number, database: number];
  readonly ids: Ids;
  readonly posts: KeepAlivePost;
  /** All have the same seed. */
  readonly random: Random;
  /** Resolves when the database has every write. */
  readonly rest: () => Promise<unknown>;
}

interface Servers<Ids> {
  readonly node: Server<Ids>;
  readonly mercurius: Server<Ids>;
  readonly postgres?: Server<Ids>;
  /** How many statements MariaDB has got so far. */
  readonly countStatements: () => Promise<number>;
}

export async function run(): Promise<readonly BenchRow[]> {
  const noPinning = pinningMissing();
  if (noPinning !== null) return [leftOut(noPinning)];
  const only = onlyOf(['tracker', 'chat', 'friends', 'quarter']);
  const runIfChosen = async <Ids>(app: ComparedApp<Ids>, cache: Cache = 'whole') =>
    only === null || only === (cache === 'whole' ? app.name : cache) ? runApp(app, cache) : [];
  const ofWholeCaches = [
    ...(await runIfChosen(tracker)),
    ...(await runIfChosen(chat)),
    ...(await runIfChosen(friends)),
  ];
  return [...ofWholeCaches, ...(await runIfChosen(tracker, 'quarter'))];
}

async function runApp<Ids>(app: ComparedApp<Ids>, cache: Cache): Promise<readonly BenchRow[]> {
  const database = await privateDatabase({ bufferPool: '1G' });
  if (isMissing(database)) return [leftOut(database.reason)];
  const cleanUps: (() => unknown)[] = [() => database.stop()];
  try {
    const databasePid = database.pid();
    if (databasePid === null) return [leftOut('the database is no process of ours, so its time is not known')];
    const schema = fileURLToPath(new URL(`${app.name}/${app.name}.graphql`, import.meta.url));
    const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0', ...app.env };
    let cluster = await withPreload(allocationServer, () =>
      startCluster({ nodes: 1, databaseUrl: database.freshUrl(), env }),
    );
    cleanUps.push(() => cluster.stop());
    const posts = new KeepAlivePost();
    cleanUps.push(() => posts.close());
    const startPeer = async (url: string, pid: number): Promise<Server<Ids>> => {
      const peer = await withPreload(allocationServer, () => startMercurius(url, app.name));
      cleanUps.push(() => peer.stop());
      const tables = await openDatabase(url);
      cleanUps.push(() => tables.end());
      const ids = await app.writeToTables(tables);
      const [random, rest] = [seededRandom(2), () => Promise.resolve()];
      return { app, name: 'mercurius', url: peer.url, pids: [peer.pid, pid], ids, posts, random, rest };
    };
    const ids = await app.writeToNode(cluster.urls[0] ?? '');
    await untilMaterialized(await cluster.leader());
    const graphBytes = await metricOf(cluster.urls[0] ?? '', 'instaface_cache_bytes');
    const cacheBytes = Math.floor(graphBytes / 4);
    if (cache === 'quarter') cluster = await restartedWith(cluster, cacheBytes);
    const node = await cluster.leader(waitMsMax);
    const ours: Server<Ids> = {
      app,
      name: 'node',
      url: node.url,
      pids: [node.pid ?? 0, databasePid],
      ids,
      posts,
      random: seededRandom(2),
      rest: () => untilMaterialized(node),
    };
    const tablesUrl = database.freshUrl();
    const postgres = await privatePostgresServer();
    cleanUps.push(() => postgres?.stop());
    const tables = await openDatabase(tablesUrl);
    cleanUps.push(() => tables.end());
    const servers: Servers<Ids> = {
      node: ours,
      mercurius: await startPeer(tablesUrl, databasePid),
      ...(postgres && { postgres: await startPeer(postgres.url, postgres.pid) }),
      countStatements: async () =>
        Number((await tables.rowsOf<{ Value: string }>("show global status like 'Questions'", []))[0]?.Value),
    };
    await untilPreloaded(node.url);
    await checkSame(servers);
    for (const { pids } of [ours, ...peersOf(servers)]) for (const pid of pids) pinFamily(pid, cores.servers);
    const before = pin(process.pid, cores.client);
    cleanUps.push(() => pin(process.pid, before));
    if (cache === 'whole') return await compare(servers);
    const { rounds } = await measureRounds(servers, [[app.anyPage]]);
    return [rowOfSmallCache(app.name, { cacheBytes, graphBytes, rounds: rounds.get(app.anyPage) ?? [] })];
  } finally {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  }
}

async function untilMaterialized(node: NodeProcess): Promise<void> {
  const isMaterialized = async (): Promise<boolean> => {
    const health = await node.health(1_000);
    return health !== null && health['materializedIndex'] === health['commitIndex'];
  };
  await waitFor('the database to have every commit', isMaterialized, waitMsMax);
}

async function restartedWith(cluster: TestCluster, cacheBytes: number): Promise<TestCluster> {
  await Promise.all(cluster.nodes.map((node) => node.stop(waitMsMax)));
  const nodes = cluster.nodes.map(
    ({ options }) =>
      new NodeProcess({ ...options, env: { ...options.env, INSTAFACE_CACHE_BYTES_MAX: String(cacheBytes) } }),
  );
  const restarted = new TestCluster(cluster.folder, nodes);
  await withPreload(allocationServer, async () => restarted.start());
  return restarted;
}

/** Sends the next request of a server. Resolves to its data. */
async function send<Ids>({ name, url, ids, posts, random }: Server<Ids>, draw: DrawRequest<Ids>): Promise<unknown> {
  const { documents, person, variables } = draw(random, ids);
  const body = JSON.stringify({ query: documents[name], variables: variables[name] });
  const { data, errors } = (await posts.send(
    `${url}/graphql`,
    body,
    waitMsMax,
    headersOf(person.login),
  )) as Answer<unknown>;
  if (errors !== undefined) throw new Error(`${name}: ${body}: ${JSON.stringify(errors)}`);
  return data;
}

function withWrites<Ids>({ anyWrite }: ComparedApp<Ids>, read: DrawRequest<Ids>, share: number): DrawRequest<Ids> {
  return (random, ids) => (random() < share ? anyWrite : read)(random, ids);
}

function peersOf<Ids>({ mercurius, postgres }: Servers<Ids>): readonly Server<Ids>[] {
  return postgres === undefined ? [mercurius] : [mercurius, postgres];
}

/** With more writes than usual, so that the pages show their effects. */
async function checkSame<Ids>(servers: Servers<Ids>): Promise<void> {
  const { app } = servers.node;
  const draw = withWrites(app, app.anyPage, 0.25);
  for (let nth = 0; nth < comparedRequests; nth++) {
    const expected = await send(servers.node, draw);
    for (const peer of peersOf(servers)) deepStrictEqual(await send(peer, draw), expected);
  }
}

async function compare<Ids>(servers: Servers<Ids>): Promise<readonly BenchRow[]> {
  const { app } = servers.node;
  const draws = app.kinds.map(({ draw }) => draw);
  const writesAt = draws.indexOf(app.anyPage) + 1;
  return rowsOfApp(app, await measureRounds(servers, [draws.slice(0, writesAt), draws.slice(writesAt)]));
}

/** `groups`: the kinds of requests. A group begins when the one before has had all its rounds. */
async function measureRounds<Ids>(servers: Servers<Ids>, groups: readonly (readonly DrawRequest<Ids>[])[]) {
  // The node is measured between its peers, so that a drift of the machine's speed favours neither.
  const costsOf = async (draw: DrawRequest<Ids>, ms: number, isMariaDbFirst = false): Promise<Round> => {
    const of = (server: Server<Ids>) => costOf(server, draw, ms, servers.countStatements);
    const ofPostgres = async () => servers.postgres && { postgres: await of(servers.postgres) };
    return isMariaDbFirst
      ? { mercurius: await of(servers.mercurius), node: await of(servers.node), ...(await ofPostgres()) }
      : { ...(await ofPostgres()), node: await of(servers.node), mercurius: await of(servers.mercurius) };
  };
  // This also warms them up.
  const cold = await costsOf(servers.node.app.anyPage, minutesOf(1) * 60_000);
  const rounds = new Map(groups.flat().map((draw): [DrawRequest<Ids>, Round[]] => [draw, []]));
  // Each round has every kind, so a slow minute of the machine spoils one round of many rows, and not all of one row.
  for (const draws of groups)
    for (let round = 0; round < roundsOf(5); round++)
      for (const draw of draws) rounds.get(draw)?.push(await costsOf(draw, secondsOf(1.5) * 1_000, round % 2 === 1));
  return { cold, rounds };
}

/** Resolves to the number of requests, when all their work is done. */
async function load<Ids>(server: Server<Ids>, read: DrawRequest<Ids>, measureMs: number): Promise<number> {
  const draw = withWrites(server.app, read, writeShare);
  let requests = 0;
  const sendNext = () => send(server, draw).then(() => (requests += 1));
  await measureLoad({ inFlight: clients, warmUpMs: 0, measureMs, pids: new Map(), send: sendNext });
  await server.rest();
  return requests;
}

/** For one request. */
async function costOf<Ids>(
  server: Server<Ids>,
  draw: DrawRequest<Ids>,
  ms: number,
  countStatements: Servers<Ids>['countStatements'],
): Promise<Cost> {
  const totals = async () => {
    const fetches = server.name === 'node' ? await metricOf(server.url, 'instaface_database_fetches_total') : 0;
    return {
      // PostgreSQL has a process for each connection.
      micros: 1e6 * (cpuSeconds(server.pids[0]) + familyCpuSeconds(server.pids[1])),
      kiB: (await allocatedBytesOf(server.pids[0])) / 1_024,
      statements: await countStatements(),
      fetches,
    };
  };
  await load(server, draw, settleMs);
  const before = await totals();
  const requests = await load(server, draw, ms);
  const after = await totals();
  const each = (figure: keyof typeof after): number => (after[figure] - before[figure]) / requests;
  return { micros: each('micros'), kiB: each('kiB'), statements: each('statements'), fetches: each('fetches') };
}
