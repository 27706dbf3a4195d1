// Whole apps: an issue tracker, a chat, and friends with events. A different person sends each request, and one in
// twenty is a write. A node is compared with mercurius by the CPU time of server and database, which share a core. The
// client has the other core. Each row also says what the main thread of each server allocates for a request.
// Nothing is measured unless both give the same answers. BENCH_ONLY: `tracker`, `chat` or `friends` runs only that app.
import { deepStrictEqual } from 'node:assert';
import { fileURLToPath } from 'node:url';
import { createConnection, type Connection, type RowDataPacket } from 'mysql2/promise';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { startCluster, type Answer } from '#tests/support/cluster/cluster-process.ts';
import { withPreload } from '#tests/support/cluster/preload.ts';
import { metricOf, untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { pin, pinningMissing } from '#tests/support/load/cores.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { measureLoad } from '#tests/support/load/measured-load.ts';
import { cpuSeconds } from '#tests/support/load/process-usage.ts';
import { isMissing, privateDatabase } from '#tests/support/services/services.ts';
import { waitFor } from '#tests/support/wait.ts';
import { chat } from './chat/chat.ts';
import { friends } from './friends/friends.ts';
import { startMercurius } from './mercurius/start-mercurius.ts';
import { allocatedBytesOf } from './support/allocation.ts';
import { headersOf } from './support/app-graph.ts';
import type { ComparedApp, DrawRequest } from './support/compared-app.ts';
import type { Random } from './support/draws.ts';
import { leftOut } from './support/on-each-database.ts';
import { onlyOf, secondsOf } from './support/parameters.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';
import { tracker } from './tracker/tracker.ts';

const clients = 32;
const writeShare = 0.05;
const comparedRequests = 800;
const warmUpMs = { ofAll: 6_000, ofEach: 500 };
const waitMsMax = 120_000;
const cores = { servers: '0', client: '1' };
const allocationServer = new URL('support/allocation-server.ts', import.meta.url).href;

interface Server<Ids> {
  readonly app: ComparedApp<Ids>;
  readonly name: 'node' | 'mercurius';
  readonly url: string;
  readonly pids: readonly [server: number, database: number];
  readonly ids: Ids;
  readonly posts: KeepAlivePost;
  /** Both have the same seed. */
  readonly random: Random;
  /** Resolves when the database has every write. */
  readonly rest: () => Promise<unknown>;
}

export async function run(): Promise<readonly BenchRow[]> {
  const noPinning = pinningMissing();
  if (noPinning !== null) return [leftOut(noPinning)];
  const only = onlyOf(['tracker', 'chat', 'friends']);
  const runIfChosen = async <Ids>(app: ComparedApp<Ids>) => (only === null || only === app.name ? runApp(app) : []);
  return [...(await runIfChosen(tracker)), ...(await runIfChosen(chat)), ...(await runIfChosen(friends))];
}

async function runApp<Ids>(app: ComparedApp<Ids>): Promise<readonly BenchRow[]> {
  const database = await privateDatabase({ bufferPool: '1G' });
  if (isMissing(database)) return [leftOut(database.reason)];
  const cleanUps: (() => unknown)[] = [() => database.stop()];
  try {
    const databasePid = database.pid();
    if (databasePid === null) return [leftOut('the database is no process of ours, so its time is not known')];
    const schema = fileURLToPath(new URL(`${app.name}/${app.name}.graphql`, import.meta.url));
    const env = { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0', ...app.env };
    const cluster = await withPreload(allocationServer, () =>
      startCluster({ nodes: 1, databaseUrl: database.freshUrl(), env }),
    );
    cleanUps.push(() => cluster.stop());
    const tablesUrl = database.freshUrl();
    const mercurius = await withPreload(allocationServer, () => startMercurius(tablesUrl, app.name));
    cleanUps.push(() => mercurius.stop());
    const tables = await createConnection(tablesUrl);
    const posts = new KeepAlivePost();
    cleanUps.push(
      () => tables.end(),
      () => posts.close(),
    );
    const node = await cluster.leader();
    const isMaterialized = async (): Promise<boolean> => {
      const health = await node.health(1_000);
      return health !== null && health['materializedIndex'] === health['commitIndex'];
    };
    const ours: Server<Ids> = {
      app,
      name: 'node',
      url: node.url,
      pids: [node.pid ?? 0, databasePid],
      ids: await app.writeToNode(node.url),
      posts,
      random: seededRandom(2),
      rest: () => waitFor('the database to have every commit', isMaterialized, waitMsMax),
    };
    const theirs: Server<Ids> = {
      app,
      name: 'mercurius',
      url: mercurius.url,
      pids: [mercurius.pid, databasePid],
      ids: await app.writeToTables(tables),
      posts,
      random: seededRandom(2),
      rest: () => Promise.resolve(),
    };
    await ours.rest();
    await untilPreloaded(node.url);
    await checkSame(ours, theirs);
    for (const pid of [...ours.pids, mercurius.pid]) pin(pid, cores.servers);
    const before = pin(process.pid, cores.client);
    cleanUps.push(() => pin(process.pid, before));
    return await compare(ours, theirs, tables);
  } finally {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  }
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

/** With more writes than usual, so that the pages show their effects. */
async function checkSame<Ids>(ours: Server<Ids>, theirs: Server<Ids>): Promise<void> {
  const draw = withWrites(ours.app, ours.app.anyPage, 0.25);
  for (let nth = 0; nth < comparedRequests; nth++) deepStrictEqual(await send(ours, draw), await send(theirs, draw));
}

async function compare<Ids>(ours: Server<Ids>, theirs: Server<Ids>, tables: Connection): Promise<readonly BenchRow[]> {
  const { app } = ours;
  for (const server of [ours, theirs]) await load(server, app.anyPage, warmUpMs.ofAll);
  const rows: BenchRow[] = [];
  for (const { name, draw, ...limits } of app.kinds) {
    const [own, other] = [await costOf(ours, draw, tables), await costOf(theirs, draw, tables)];
    rows.push({
      name: `${app.name}: ${name}, against mercurius`,
      measured: other.micros / own.micros,
      unit: '×',
      target: atLeast(limits),
      note:
        `${own.micros.toFixed(0)} µs against ${other.micros.toFixed(0)} µs a request; ` +
        `${own.kiB.toFixed(0)} KiB allocated against ${other.kiB.toFixed(0)} KiB; ` +
        `${own.statements.toFixed(2)} SQL statements (${own.fetches.toFixed(2)} to read) against ${other.statements.toFixed(2)}`,
    });
    if (draw === app.anyPage)
      rows.push({
        name: `${app.name}: ${name}, allocated for a request`,
        measured: own.kiB,
        unit: 'KiB',
        target: atMost(app.allocatedKiB),
      });
  }
  return rows;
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
async function costOf<Ids>(server: Server<Ids>, draw: DrawRequest<Ids>, tables: Connection) {
  const totals = async () => {
    const [[status]] = await tables.query<RowDataPacket[]>("show global status like 'Questions'");
    const fetches = server.name === 'node' ? await metricOf(server.url, 'instaface_database_fetches_total') : 0;
    return {
      micros: server.pids.reduce((sum, pid) => sum + 1e6 * cpuSeconds(pid), 0),
      kiB: (await allocatedBytesOf(server.pids[0])) / 1_024,
      statements: Number(status?.['Value']),
      fetches,
    };
  };
  await load(server, draw, warmUpMs.ofEach);
  const before = await totals();
  const requests = await load(server, draw, secondsOf(2.5) * 1_000);
  const after = await totals();
  const each = (figure: keyof typeof after): number => (after[figure] - before[figure]) / requests;
  return { micros: each('micros'), kiB: each('kiB'), statements: each('statements'), fetches: each('fetches') };
}
