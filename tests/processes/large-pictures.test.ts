// Goal: large and private pictures survive every way in which a graph is copied, and work with a real S3 server. Method: the commands of an operator.
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { readSettings } from '#server/config/config-source.ts';
import { readPictureStore } from '#server/config/picture-settings.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { openObjectStore } from '#server/modules/files/store/open-object-store.ts';
import { largePictureBytesMax } from '#server/graph/limits.ts';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { findS3Server, startS3Server } from '#tests/support/services/s3-server.ts';
import { describeWithService } from '#tests/support/services/services.ts';

const app = {
  schema: 'type Album @entity(key: "name") { name: String! photos: [PrivatePicture!]! }',
  social: false,
  port: 0,
  env: steadyEnv,
};

async function createAlbum(graph: Graph, name: string, files: readonly Buffer<ArrayBuffer>[]): Promise<number> {
  const photos = await Promise.all(files.map((file) => graph.sendPicture(new Blob([file]), { private: true })));
  return commitOf(graph, `createAlbum(input: { name: "${name}", photos: ${JSON.stringify(photos)} })`);
}

/** Returns its id. */
async function expectAlbum(graph: Graph, name: string, files: readonly Buffer[]): Promise<string> {
  const { album } = await graph.query<{ album: { id: string; photos: string[] } }>(
    `{ album(name: "${name}") { id photos } }`,
  );
  for (const [nth, file] of files.entries())
    expect(await download(graph.url, album.photos[nth] ?? '', file)).toBe('same');
  return album.id;
}

test('an export carries an entity whose pictures do not fit into one line', async () => {
  const { run } = archiveSite();
  const files = await Promise.all([
    photo('a', largePictureBytesMax),
    photo('b', largePictureBytesMax),
    photo('c', 9_000),
  ]);
  await using original = await start({ ...app, memory: true });
  await using copy = await start({ ...app, memory: true });
  await createAlbum(original, 'sea', files);
  await run('export', 'graph.jsonl', '--url', original.url);
  await run('import', 'graph.jsonl', '--url', copy.url);
  await expectAlbum(copy, 'sea', files);
});

test('an export names a missing file and has all the rest, and a restore reports a store that fails', async () => {
  const { folder, run } = archiveSite();
  const [lost, kept] = [await photo('lost'), await photo('kept')];
  await using original = await start({ ...app, data: join(folder, 'data') });
  await createAlbum(original, 'lost', [lost]);
  await run('backup', 'backup.db', '--data=data', '--url', original.url);
  rmSync(join(folder, 'data', 'graph.db.pictures'), { recursive: true });
  await createAlbum(original, 'kept', [kept]);
  await using copy = await start({ ...app, memory: true });
  const address = await copy.sendPicture(lost, { private: true });
  await expect(run('export', 'graph.jsonl', '--url', original.url)).rejects.toThrow(`missing (1): ${address}`);
  await run('import', 'graph.jsonl', '--url', copy.url);
  await expectAlbum(copy, 'lost', [lost]);
  await expectAlbum(copy, 'kept', [kept]);
  const restoring = run('restore', 'backup.db', '--data=new', '--picture-store=graph.jsonl', '--url', original.url);
  await expect(restoring).rejects.toThrow(/^(?!.*\n +at ).*graph.jsonl cannot be used.*Left out/s);
  expect(readdirSync(join(folder, 'new'))).toContain('graph.db');
});

test('backup, restore and undelete bring the files back, and say if some are missing', async () => {
  const { env, folder, run, untilArchived } = archiveSite();
  const [early, late] = [await photo('early', 2_000_000), await photo('late')];
  await using graph = await start({ ...app, env, data: join(folder, 'data') });
  const at = (data: string) => ['--data', data, '--url', graph.url];
  const store = join(folder, 'data', 'graph.db.pictures');
  await createAlbum(graph, 'early', [early]);
  await run('backup', 'backup.db', ...at('data'));
  const until = await createAlbum(graph, 'late', [late]);
  await untilArchived(until);
  await run('restore', 'backup.db', `--until=${until}`, '--members=n1', `--picture-store=${store}`, ...at('copy'));
  expect(statSync(join(folder, 'copy', 'graph.db')).size).toBeLessThan(early.length);

  const id = await expectAlbum(graph, 'early', [early]);
  await commitOf(graph, `deleteAlbum(input: { id: "${id}" })`);
  rmSync(store, { recursive: true });
  await expect(run('backup', 'second.db', ...at('data'))).rejects.toThrow('large pictures are missing (2)');
  await run('backup', 'third.db', '--no-pictures', ...at('data'));
  writeFileSync(join(folder, 'ids.txt'), id);
  await run('undelete', 'backup.db', '--ids=ids.txt', ...at('data'));
  await expectAlbum(graph, 'early', [early]);

  await using copy = await start({ ...app, data: join(folder, 'copy') });
  await expectAlbum(copy, 'early', [early]);
  await expectAlbum(copy, 'late', [late]);
  await run('restore', 'backup.db', ...at('plain'));
  expect(readdirSync(join(folder, 'plain', 'graph.db.pictures'))).toContainEqual(expect.stringContaining('private-'));
});

describeWithService('pictures in a bucket', findS3Server(), (program) => {
  test('every node shows them, and only they fail while the server is away', async () => {
    const { env, stop } = await startS3Server(program);
    onTestFinished(stop);
    const cluster = await startSteadyCluster({ env });
    onTestFinished(() => cluster.stop());
    const [url = ''] = cluster.urls;
    const client = connect(url);
    onTestFinished(() => client.close());
    const file = await photo('sea', 5_000_000);
    const address = await client.sendPicture(new Blob([file]));
    for (const each of cluster.urls) {
      expect(await download(each, address, file)).toBe('same');
      expect(await download(each, `${address}?size=small`)).toBe(200);
    }
    const store = openObjectStore(readSettings({ flags: {}, env }, readPictureStore) ?? undefined, () => undefined);
    await store.put('other', file);
    for (let round = 0; round < 2; round++) await store.remove('other');
    expect(await store.get('other')).toBeNull();

    await stop();
    expect(await download(url, address)).toBe(503);
    await expect(client.sendPicture(new Blob([file, 'more']))).rejects.toMatchObject({ code: 'PICTURES_UNAVAILABLE' });
    await commitOf(client, `createUser(input: { handle: "ada", name: "Ada", picture: "${address}" })`);
  });
});
