// Goal: a backup that is taken while clients write has everything that was acknowledged before, and becomes a new cluster. An older file is
// not lost to a new backup. Method: real processes, and the commands of an operator.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { recoverCommand, backupCommand, restoreCommand } from '#server/command-line/database-commands.ts';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { createUser } from '#tests/support/load/recording-client.ts';

const folder = testFolder();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startSteadyCluster();
});
afterAll(() => cluster?.stop());

const backUp = (file: string, overwrite = false) =>
  backupCommand({ file, data: cluster.folder, urls: cluster.urls, overwrite });

async function handles(of: TestCluster): Promise<readonly string[]> {
  const list = 'query @read(consistency: LINEARIZABLE) { users(first: 1000) { nodes { handle } } cluster { id } }';
  const { users } = await askForData<{ users: { nodes: readonly { handle: string }[] } }>(of.urls[0] ?? '', list);
  return users.nodes.map(({ handle }) => handle);
}

test('a backup becomes a new cluster, with all that was acknowledged before', async () => {
  const before = ['ann', 'bob', 'eve'];
  for (const handle of before) await createUser(cluster.urls, { handle, name: handle });
  const face = Buffer.from('GIF89a'.padEnd(300_000, 'face'));
  const address = await connect(cluster.urls).sendPicture(new Blob([face], { type: 'image/gif' }));
  const file = join(folder, 'backup.db');
  const making = { isDone: false };
  const made = backUp(file).finally(() => (making.isDone = true));
  for (let nth = 0; !making.isDone; nth += 1) await createUser(cluster.urls, { handle: `later.${nth}`, name: 'Later' });
  expect(await made).toMatchObject({ file, attention: null });
  expect(readdirSync(folder)).toEqual(['backup.db']);

  const data = join(folder, 'copy');
  const command = { data, urls: [], yes: true };
  expect(await restoreCommand({ ...command, file })).toMatchObject({ replaced: null });
  await recoverCommand({ ...command, members: ['n1', 'n2', 'n3'], json: true });
  const copy = await startSteadyCluster({ data });
  onTestFinished(() => copy.stop());
  await createUser(copy.urls, { handle: 'new', name: 'New' });
  expect(await handles(copy)).toEqual(expect.arrayContaining([...before, 'new']));
  expect(await handles(cluster)).not.toContain('new');
  const found = await fetch(`${copy.urls[0]}/${address}`);
  expect(Buffer.from(await found.arrayBuffer()).equals(face)).toBe(true);
});

test('an existing file is replaced only on request, and only by a whole backup', async () => {
  const file = join(folder, 'nightly.db');
  await backUp(file);
  const first = readFileSync(file);
  await expect(backUp(file)).rejects.toThrow(`${file} exists`);
  const missing = backupCommand({ file, data: folder, urls: [], overwrite: true });
  await expect(missing).rejects.toThrow('holds no graph');
  expect(readFileSync(file).equals(first)).toBe(true);
  await createUser(cluster.urls, { handle: 'last', name: 'Last' });
  await backUp(file, true);
  expect(readFileSync(file).includes('last')).toBe(true);
  expect(existsSync(`${file}.new-database`)).toBe(false);
});

test('a running cluster is not replaced', async () => {
  const file = join(folder, 'running.db');
  await backUp(file);
  const restored = restoreCommand({ file, data: cluster.folder, urls: cluster.urls, yes: true });
  await expect(restored).rejects.toMatchObject({ code: 'FOLDER_IN_USE' });
  const elsewhere = { data: join(folder, 'none'), database: `sqlite:${join(cluster.folder, 'graph.db')}` };
  await expect(restoreCommand({ file, ...elsewhere, urls: cluster.urls, yes: true })).rejects.toMatchObject({
    code: 'CLUSTER_RUNS',
  });
});
