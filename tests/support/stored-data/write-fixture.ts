// Writes the data folder of a small cluster and a description of its contents, for tests of later versions:
//   node tests/support/stored-data/write-fixture.ts tests/fixtures/rights
// The folder must already contain the program that writes the data, as `program.tar.gz`, and the app, in `app/`.
// That file is `git archive --format=tar.gz COMMIT package.json schema server consensus bot`, without tests and READMEs.
// The data covers everything that a later version may have to read: a compacted log, a node that joined later, recorded
// idempotency keys, an unfinished large deletion, all that the files `fixture-*.ts` write, the rule of a removed field,
// a backup file, an archive and an export.
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { isDeepStrictEqual } from 'node:util';
import { runBot } from '#bot/bot.ts';
import { seedDemo } from '#bot/demo.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { addNode } from '#server/command-line/cluster-commands.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { ask, askForData, startCluster, type TestCluster } from '../cluster/cluster-process.ts';
import { freePorts } from '../free-ports.ts';
import { contentsQuery, photosQuery } from '../graphs/graph-contents.ts';
import { waitFor } from '../wait.ts';
import { joinedNodeOptions, settingsOfApp } from './data-fixture.ts';
import { bearing, writeApp, writeLostEssay } from './fixture-app.ts';
import { writeFilesAndEmails } from './fixture-files.ts';
import { listsOfPrints, readPrints, writeGallery } from './fixture-gallery.ts';
import { writeReminders } from './fixture-reminders.ts';
import { beginDeletingHall, messagesOfHall, writeRooms } from './fixture-rooms.ts';
import { unpackProgram } from './program-copy.ts';

/** Each is posted and liked by the user to be deleted, which makes the deletion take five commits. */
const statusesOfLeaving = 600;
const deletionKey = 'the deletion that is under way';

const photo = {
  width: 640,
  exposure: -0.25,
  public: false,
  takenAt: '2026-12-19T08:30:00.000Z',
  labels: ['sea', 'Übersee', '海'],
  camera: { model: 'K1000', lens: { mm: [28, 50] } },
};

/** Their order by code point is not the order of people. */
const titles = ['Zange am Strand', 'angle grinder', 'Ärmelkanal'];

const ofEachKind = {
  text: 'line\nline "quoted" \\ \u{1f30a} e\u0301',
  whole: 9_007_199_254_740_991,
  small: -1.5e-7,
  yes: true,
  list: [1, 'two', { three: 3 }, []],
  nested: { empty: {}, null: null },
};

const [target] = process.argv.slice(2);
if (target === undefined) throw new Error('usage: write-fixture FOLDER');

const old = unpackProgram(join(target, 'program.tar.gz'));
const archive = testFolder();
const env = {
  ...settingsOfApp(target),
  INSTAFACE_ARCHIVE: archive,
  INSTAFACE_RETAINED_ENTRIES: '20',
  WRITES_FIXTURE: '1',
};
const cluster = await startWithApp(target);
try {
  await writeGraph(cluster);
  const [url = ''] = cluster.urls;
  await writeRooms(url);
  await writeReminders(url);
  await untilMaterialized(url);
  const backup = ['backup', join(target, 'backup.db'), '--overwrite', '--data', cluster.folder, '--url', url];
  execFileSync(process.execPath, [old.program, ...backup], { stdio: 'inherit' });
  await writeLostEssay(url);
  const learner = await addLearner(cluster);
  const contents = {
    ...(await askForData<object>(url, contentsQuery)),
    ...(await askForData<object>(url, photosQuery)),
  };
  const cursors: Record<string, unknown> = {};
  for (const [name, list] of Object.entries(listsOfPrints)) cursors[name] = await readPrints(url, list);
  writeFileSync(join(target, 'cursors.json'), `${JSON.stringify(cursors, null, 1)}\n`);
  const leaving = await addLeavingUser(url);
  await untilMaterialized(url);
  await beginDeletingHall(url);
  await killInDeletion(cluster, [...cluster.nodes, learner], leaving);
  closeDatabase(join(cluster.folder, 'graph.db'));
  rmSync(join(target, 'data'), { recursive: true, force: true });
  const ofProcesses = /node\.(log|pid)$|graph\.db\.holder|folder\.(lock|holder)|reserve$/;
  cpSync(cluster.folder, join(target, 'data'), { recursive: true, filter: (file) => !ofProcesses.test(file) });
  rmSync(join(target, 'archive'), { recursive: true, force: true });
  cpSync(archive, join(target, 'archive'), { recursive: true, filter: (file) => !/-n[2-4]\.commits$/.test(file) });
  writeFileSync(join(target, 'contents.json'), `${JSON.stringify(contents, null, 1)}\n`);
} finally {
  await cluster.stop();
}
await writeExport(target);

/** Exports from a copy of the stored data, with accounts, once its deletions have ended. */
async function writeExport(folder: string): Promise<void> {
  const settings = { ...settingsOfApp(folder), INSTAFACE_ACCOUNTS: '1' };
  const copy = await startCluster({ program: old.program, env: settings, data: join(folder, 'data') });
  try {
    const { url, options } = await copy.leader();
    const token = await operatorToken(options.secret);
    const query = '{ user(handle: "leaving") { id } messages { totalCount } tallies { nodes { deleted } } }';
    const ended = { user: null, messages: { totalCount: 1 }, tallies: { nodes: [{ deleted: messagesOfHall }] } };
    const haveEnded = async () => isDeepStrictEqual(await askForData(url, query, {}, bearing(token)), ended);
    await waitFor('the deletions to end', haveEnded, 60_000);
    const command = [old.program, 'export', join(folder, 'export.jsonl.gz'), '--url', url];
    execFileSync(process.execPath, command, { stdio: 'inherit', env: { ...process.env, INSTAFACE_TOKEN: token } });
  } finally {
    await copy.stop();
  }
}

/**
 * The app is written with accounts, and with one more field. The cluster then goes on without both: other clients need no
 * tokens, and the record keeps the rule of the removed field.
 */
async function startWithApp(folder: string): Promise<TestCluster> {
  const envWith = (line: string) => {
    const app = testFolder();
    cpSync(join(folder, 'app'), app, { recursive: true });
    appendFileSync(join(app, 'instaface.graphql'), line);
    return { ...env, INSTAFACE_SCHEMA: join(app, 'instaface.graphql') };
  };
  const withPrice = envWith('extend type Print { price: Int @access(read: []) }');
  const withoutAccounts = envWith('extend schema @open(right: "read User.notices", change: "3a6b0d")');
  const first = await startCluster({ program: old.program, env: { ...withPrice, INSTAFACE_ACCOUNTS: '1' } });
  try {
    const leader = await first.leader();
    const token = await operatorToken(leader.options.secret);
    await writeApp(leader.url, token);
    await writeGallery(leader.url, token);
    await writeFilesAndEmails(leader.url, token);
    await Promise.all(first.nodes.map((node) => node.stop(10_000)));
    return await startCluster({ program: old.program, env: withoutAccounts, data: first.folder });
  } finally {
    await first.stop();
  }
}

async function writeGraph({ urls }: TestCluster): Promise<void> {
  const [url = ''] = urls;
  await seedDemo(urls, 30_000);
  await runBot({ urls, rate: 200, seed: 7, count: 100, signal: new AbortController().signal });
  const user = await askForData<{ createUser: { user: { id: string } } }>(
    url,
    'mutation Create($input: CreateUserInput!) { createUser(input: $input) { user { id } } }',
    { input: { handle: 'written', name: 'Written then', idempotencyKey: 'written:user', properties: ofEachKind } },
  );
  const { id } = user.createUser.user;
  const photos = titles.map((title, nth) => ({
    createEntity: { type: 'Photo', properties: { ...photo, title, url: `https://photos.example/${nth}` } },
  }));
  const links = photos.flatMap((_, nth) => [
    { addAssociation: { from: `#${nth}`, type: 'ownedby', to: id } },
    { addAssociation: { from: `#${nth}`, type: 'tags', to: id, properties: { x: nth, y: 0.5 } } },
  ]);
  await sendBatch(url, [...photos, ...links], 'written:photos');
}

async function sendBatch(
  url: string,
  operations: readonly object[],
  idempotencyKey: string,
): Promise<(string | null)[]> {
  const { batch } = await askForData<{ batch: { ids: (string | null)[] } }>(
    url,
    'mutation Batch($input: BatchInput!) { batch(input: $input) { ids } }',
    { input: { operations, idempotencyKey } },
  );
  return batch.ids;
}

/**
 * Adds a learner, so that a later cluster of the other three nodes has a majority without it. The log contains its old
 * address, which is no longer valid then.
 */
async function addLearner({ nodes, urls }: TestCluster): Promise<NodeProcess> {
  const [first] = nodes;
  if (first === undefined) throw new Error('a cluster has a node');
  const id = 'n4';
  const [port = 0, peerPort = 0] = await freePorts(2);
  const node = new NodeProcess({ ...first.options, ...joinedNodeOptions(first.options, { id, port, peerPort }) });
  node.start();
  await waitFor(`${id} to wait`, async () => (await node.health(1_000)) !== null, 30_000);
  await addNode({ urls, json: false }, { id, peerUrl: `127.0.0.1:${peerPort}`, publicUrl: node.url, voter: false });
  await waitFor(`${id} to be ready`, async () => (await node.health(1_000))?.ready === true, 30_000);
  return node;
}

async function addLeavingUser(url: string): Promise<string> {
  const properties = { handle: 'leaving', name: 'Leaving' };
  const [id] = await sendBatch(url, [{ createEntity: { type: 'User', properties } }], 'written:leaving');
  if (typeof id !== 'string') throw new Error('the user who leaves was not created');
  const batchLength = 300;
  for (let first = 0; first < statusesOfLeaving; first += batchLength) {
    const positions = Array.from({ length: batchLength }, (_, nth) => nth);
    const statuses = positions.map((nth) => ({
      createEntity: { type: 'Status', properties: { text: `${first + nth}` } },
    }));
    const links = positions.flatMap((nth) => [
      { addAssociation: { from: id, type: 'posted', to: `#${nth}` } },
      { addAssociation: { from: id, type: 'likes', to: `#${nth}` } },
    ]);
    await sendBatch(url, [...statuses, ...links], `written:${first}`);
  }
  return id;
}

async function untilMaterialized(url: string): Promise<void> {
  await waitFor('the database to hold everything', async () => {
    const { cluster: state } = await askForData<{ cluster: { database: { behind: number } } }>(
      url,
      '{ cluster { database { behind } } }',
    );
    return state.database.behind === 0;
  });
}

/**
 * Kills all nodes as soon as a follower has the first commit of the deletion. The remaining commits would take about 50
 * ms.
 */
async function killInDeletion(running: TestCluster, nodes: readonly NodeProcess[], id: string): Promise<void> {
  const leader = await running.leader();
  const [follower] = await running.followers();
  if (follower === undefined) throw new Error('there is no follower');
  const document = 'mutation Delete($input: DeleteInput!) { deleteUser(input: $input) { deletedId } }';
  // The nodes are killed before they can answer.
  ask(leader.url, document, { input: { id, idempotencyKey: deletionKey } }).catch(() => undefined);
  const ends = performance.now() + 10_000;
  // The request is sent in the first tick. After that, check in every tick.
  while (stepsIn(follower.folder) === 0) {
    if (performance.now() > ends) throw new Error('the deletion did not begin');
    await new Promise(setImmediate);
  }
  await Promise.all(nodes.map((node) => node.kill()));
  const steps = nodes.map((node) => stepsIn(node.folder));
  console.log(`commits of the deletion in the logs: ${steps.join(', ')}`);
  if (Math.max(...steps) > 3) throw new Error('the deletion may have ended: run this again');
}

/** Merges the write-ahead log into the database file, which saves megabytes. */
function closeDatabase(file: string): void {
  const database = new DatabaseSync(file);
  database.exec('pragma wal_checkpoint(truncate)');
  database.close();
}

/** Each commit of a deletion contains its key as text, the first one twice. */
function stepsIn(folder: string): number {
  const log = join(folder, 'log');
  if (!existsSync(log)) return 0;
  const newest = readdirSync(log).toSorted().at(-1) ?? '';
  return readFileSync(join(log, newest), 'latin1').split(deletionKey).length - 1;
}
