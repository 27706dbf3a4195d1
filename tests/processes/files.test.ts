// Goal: files stream, survive every way in which a graph is copied, and stay down after a failover. Method: the commands of an operator, and real nodes.
import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, openAsBlob, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect, type Client } from '#server/client/client.ts';
import { backupCommand } from '#server/command-line/database-commands.ts';
import { readSettings } from '#server/config/config-source.ts';
import { readPictureStore } from '#server/config/picture-settings.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { openObjectStore } from '#server/modules/files/store/open-object-store.ts';
import { objectName, fileKey, fileEntityType } from '#server/modules/files/stored-files.ts';
import { openBackupRows } from '#server/store/backup-rows.ts';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { findS3Server, startS3Server } from '#tests/support/services/s3-server.ts';
import { describeWithService } from '#tests/support/services/services.ts';

const schema = `type Box @entity(key: "name") {
  name: String!
  papers: [PrivateFile!]
  cover: Picture
  film: File @constraint(maxBytes: 300000000)
}`;
const app = { schema, social: false, port: 0, env: steadyEnv };
const takeDown = (graph: Pick<Client, 'mutate'>, address: string) =>
  graph.mutate(`mutation { takeDownFile(address: "${address}") { index } }`);

test('export, backup and undelete carry files with their names, and what was taken down stays so', async () => {
  const { env, folder, run, untilArchived } = archiveSite();
  const files = { 'großes "Ding".bin': randomBytes(3_000_000), 'empty.txt': Buffer.alloc(0) };
  await using graph = await start({ ...app, env, data: join(folder, 'data') });
  const at = (data: string) => ['--data', data, '--url', graph.url];
  const papers = await Promise.all(
    Object.entries(files).map(([name, bytes]) => graph.sendFile(bytes, { name, type: 'text/plain', private: true })),
  );
  const [cover, film] = [await graph.sendPicture(await photo('a', 9_000)), await graph.sendFile(randomBytes(9))];
  await commitOf(
    graph,
    `createBox(input: { name: "a", papers: ${JSON.stringify(papers)}, cover: "${cover}", film: "${film}" })`,
  );
  await takeDown(graph, cover);
  const expectBox = async (of: Graph, filmStatus: number): Promise<string> => {
    const { box } = await of.query<{ box: { id: string; papersDetails: { url: string }[] } }>(
      '{ box(name: "a") { id cover film papersDetails { url name type } } }',
    );
    const papersDetails = Object.keys(files).map((name) => ({ name, type: 'text/plain' }));
    expect(box).toMatchObject({ cover, film, papersDetails });
    for (const [nth, bytes] of Object.values(files).entries())
      expect(await download(of.url, box.papersDetails[nth]?.url ?? '', bytes)).toBe('same');
    expect([await download(of.url, cover), await download(of.url, film)]).toEqual([404, filmStatus]);
    return box.id;
  };

  await run('export', 'graph.jsonl', '--url', graph.url);
  await using imported = await start({ ...app, memory: true });
  await run('import', 'graph.jsonl', '--url', imported.url);
  await expectBox(imported, 200);

  await run('backup', 'backup.db', ...at('data'));
  const until = await commitOf(graph, 'createBox(input: { name: "b" })');
  await untilArchived(until);
  await run('restore', 'backup.db', `--until=${until}`, '--members=n1', ...at('copy'));
  await using restored = await start({ ...app, data: join(folder, 'copy') });
  await expectBox(restored, 200);

  const id = await expectBox(graph, 200);
  await takeDown(graph, film);
  await commitOf(graph, `deleteBox(input: { id: "${id}" })`);
  for (const address of papers) await graph.mutate(`mutation { discardFile(address: "${address}") { index } }`);
  writeFileSync(join(folder, 'ids.txt'), id);
  await run('undelete', 'backup.db', '--ids=ids.txt', ...at('data'));
  await expectBox(graph, 404);
});

async function clusterWith(nodes: number, env: Readonly<Record<string, string>>) {
  const file = join(testFolder(), 'app.graphql');
  writeFileSync(file, schema);
  const cluster = await startSteadyCluster({ nodes, env: { ...env, INSTAFACE_SCHEMA: file } });
  onTestFinished(() => cluster.stop());
  const client = connect(cluster.urls, { patienceMs: 120_000 });
  onTestFinished(() => client.close());
  return { client, cluster };
}

/** Sends 200 MB to one node, and reads them again. Returns by how much that has raised the node's peak of memory. */
async function bytesOfMemoryFor200Mb(env: Readonly<Record<string, string>>): Promise<number> {
  const { client, cluster } = await clusterWith(1, env);
  const { pid, url } = cluster.node('n1');
  const peak = () => 1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  const [path, sent, received] = [join(testFolder(), 'film'), createHash('sha256'), createHash('sha256')];
  for (let part = 0; part < 200; part++) {
    const bytes = randomBytes(1_000_000);
    sent.update(bytes);
    appendFileSync(path, bytes);
  }
  await download(url, await client.sendFile(randomBytes(9)));
  const before = peak();
  const film = await openAsBlob(path);
  const address = `${url}/${await client.sendFile(film)}`;
  const parts: AsyncIterable<Uint8Array> | null = (await fetch(address)).body;
  for await (const part of parts ?? []) received.update(part);
  expect(received.digest('hex')).toBe(sent.digest('hex'));
  const middle = await fetch(address, { headers: { range: 'bytes=150000000-150000099' } });
  expect(await middle.bytes()).toEqual(await film.slice(150_000_000, 150_000_100).bytes());
  return peak() - before;
}

test.runIf(process.platform === 'linux')('a large file streams into a folder and back', async () => {
  expect(await bytesOfMemoryFor200Mb({})).toBeLessThan(120_000_000);
});

describeWithService('files in a bucket', findS3Server(), (program) => {
  test.runIf(process.platform === 'linux')('a large file streams there and back', async () => {
    const { env, stop } = await startS3Server(program);
    onTestFinished(stop);
    expect(await bytesOfMemoryFor200Mb(env)).toBeLessThan(120_000_000);
  });

  test('the next leader removes what was taken down', async () => {
    const { env, stop } = await startS3Server(program);
    onTestFinished(stop);
    const { client, cluster } = await clusterWith(3, env);
    const film = await client.sendFile(randomBytes(9));
    expect(await download(cluster.urls[0] ?? '', await client.sendFile(Buffer.alloc(0)), Buffer.alloc(0))).toBe('same');
    await commitOf(client, `createBox(input: { name: "a", film: "${film}" })`);
    for (const url of cluster.urls) expect(await download(url, film)).toBe(200);
    const backup = join(testFolder(), 'backup.db');
    await backupCommand({
      file: backup,
      data: cluster.folder,
      database: `sqlite:${join(cluster.folder, 'graph.db')}`,
      urls: cluster.urls,
      overwrite: true,
      pictures: false,
    });
    const [rows, key] = [openBackupRows(backup), fileKey(film) ?? ''];
    const name = objectName(key, rows.unique(fileEntityType, key) ?? expect.unreachable());
    rows.close();
    const [leader, followers] = [await cluster.leader(), await cluster.followers()];
    const store = openObjectStore(readSettings({ flags: {}, env }, readPictureStore) ?? undefined, () => undefined);
    const isStored = async () => Boolean((await store.get(name))?.body.destroy());
    expect(await isStored()).toBe(true);
    await takeDown(client, film);
    leader.signal('SIGKILL');
    for (const { url } of followers) await expect.poll(() => download(url, film), { timeout: 60_000 }).toBe(404);
    await expect.poll(isStored, { timeout: 90_000 }).toBe(false);
  });
});
