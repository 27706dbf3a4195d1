// Goal: a file that is missing or refused is named, and keeps nothing else from being rescued. Method: the commands of an operator.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { connect, downloadMyData } from '#server/client/client.ts';
import { dailyBackupPath } from '#server/command-line/backup-folder.ts';
import { FolderStore } from '#server/modules/files/store/folder-store.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { download, photo } from '#server/modules/files/testing/photos.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const appWith = (scanBytes = 100, pageBytes = 100) => ({
  schema: `type Report @entity(key: "name") {
    name: String! scan: File! @constraint(maxBytes: ${scanBytes}) pages: [File!] @constraint(maxBytes: ${pageBytes}) cover: Picture }`,
  social: false,
  port: 0,
  env: steadyEnv,
});

const send = (graph: Graph, bytes: number) =>
  graph.sendFile(Buffer.alloc(bytes), { name: 'a.pdf', type: 'application/pdf' });

async function create(graph: Graph, input: object): Promise<string> {
  const document = 'mutation ($input: CreateReportInput!) { it: createReport(input: $input) { report { id } } }';
  return (await graph.mutate<{ it: { report: { id: string } } }>(document, { input })).it.report.id;
}

const sizesIn = (graph: Graph) => graph.query('{ report(name: "a") { scanDetails { size } pagesDetails { size } } }');
const sizes = (scan: number | null, pages: readonly number[]) => ({
  report: { scanDetails: scan && { size: scan }, pagesDetails: pages.map((size) => ({ size })) },
});

test('undelete takes the backup before the mistake from a folder, and brings an entity whose required file is gone', async () => {
  const { env, folder, run, untilArchived } = archiveSite();
  await using graph = await start({ ...appWith(), env, data: join(folder, 'data') });
  const at = ['--data=data', '--url', graph.url];
  const backUp = (atMs: number) =>
    run('backup', dailyBackupPath(folder, { cluster: 'abcdef01', atMs }), '--no-pictures', ...at);
  await backUp(0);
  const scan = await send(graph, 1);
  const id = await create(graph, { name: 'a', scan, pages: [scan, await send(graph, 2)] });
  await graph.mutate(`mutation { discardFile(address: "${scan}") { index } }`);
  const mistake = await commitOf(graph, `deleteReport(input: { id: "${id}" })`);
  await backUp(1_000);
  await untilArchived(mistake);
  writeFileSync(join(folder, 'ids.txt'), id);
  await expect(
    run('undelete', '.', '--ids=ids.txt', `--until=${mistake - 1}`, '--picture-store=none', ...at),
  ).rejects.toMatchObject({
    stdout: '1 of 1 entities are in the graph.\n',
    stderr: `Left out: the file of ${scan}: neither the backup nor the store has it\n`,
  });
  expect(await sizesIn(graph)).toEqual(sizes(null, [2]));
  await expect(create(graph, { name: 'b', scan })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await run('backup', 'whole.db', ...at);
  await send(graph, 1);
  expect(await sizesIn(graph)).toEqual(sizes(1, [1, 2]));
});

test('export and import name the files that are unreadable or refused, and bring all the rest', async () => {
  const { folder, run } = archiveSite();
  await using original = await start({ ...appWith(), data: join(folder, 'data') });
  const [scan, unreadable, large, small] = [
    await send(original, 20),
    await send(original, 1),
    await send(original, 90),
    await send(original, 2),
  ];
  await create(original, { name: 'a', scan, pages: [unreadable, large, small] });
  const store = join(folder, 'data', 'graph.db.pictures');
  const path = join(store, readdirSync(store).find((name) => name.endsWith(unreadable.slice(-43))) ?? 'none');
  rmSync(path);
  mkdirSync(path);
  await expect(run('export', 'all.jsonl', '--url', original.url)).rejects.toThrow(`missing (1): ${unreadable}`);
  await using copy = await start({ ...appWith(10, 50), memory: true });
  await expect(run('import', 'all.jsonl', '--url', copy.url)).rejects.toThrow(
    new RegExp(`${unreadable}: the export does not have it\n.*${large}: .*at most 50 bytes`),
  );
  await run('import', 'all.jsonl', '--skip-errors', '--url', copy.url);
  expect(await sizesIn(copy)).toEqual(sizes(20, [2]));
  await expect(create(copy, { name: 'b', scan })).rejects.toMatchObject({ code: 'TOO_LARGE' });

  const cover = await photo('cover', 9_000);
  const address = await original.sendPicture(cover);
  const keep = (...addresses: readonly string[]) =>
    copy.mutate('mutation ($addresses: [String!]!) { missing: keepFileAddresses(addresses: $addresses) }', {
      addresses,
    });
  await expect(keep('nothing')).rejects.toMatchObject({ code: 'BAD_INPUT' });
  expect(await keep(address, small)).toEqual({ missing: [address] });
  await copy.sendPicture(cover);
  expect(await download(copy.url, address, cover)).toBe('same');
});

test.for(['--until', '--recover'])(
  'a file that restore %s has not found fails no later backup, but a new loss does',
  async (way) => {
    const { env, folder, run, untilArchived } = archiveSite();
    const lose = (data: string, address: string): void => {
      const store = join(folder, data, 'graph.db.pictures');
      rmSync(join(store, readdirSync(store).find((name) => name.endsWith(address.slice(-43))) ?? 'none'));
    };
    await using graph = await start({ ...appWith(), env, data: join(folder, 'data') });
    const [scan, page] = [await send(graph, 1), await send(graph, 2)];
    const id = await create(graph, { name: 'a', scan, pages: [page] });
    lose('data', scan);
    await expect(run('backup', 'first.db', '--data=data', '--url', graph.url)).rejects.toThrow(scan);
    const commit = await commitOf(graph, `updateReport(input: { id: "${id}", name: "b" })`);
    await untilArchived(commit);
    const flags = way === '--until' ? [`--until=${commit}`] : [way, '--database=sqlite:copy/graph.db'];
    await expect(
      run('restore', 'first.db', ...flags, '--members=n1', '--data=copy', '--url', graph.url),
    ).rejects.toThrow(scan);
    await using copy = await start({ ...appWith(), data: join(folder, 'copy') });
    await run('backup', 'second.db', '--data=copy', '--url', copy.url);
    lose('copy', page);
    await expect(run('backup', 'third.db', '--data=copy', '--url', copy.url)).rejects.toThrow(`Left out: ${page}\n`);
  },
);

test('files that are removed during a backup fail neither it nor its restore', async () => {
  const { backUp, file, folder, run } = archiveSite();
  await using graph = await start({ ...appWith(), data: join(folder, 'data') });
  const [scan, page] = [await send(graph, 1), await send(graph, 2)];
  const id = await create(graph, { name: 'a', scan, pages: [page] });
  {
    using _ = vi
      .spyOn(FolderStore.prototype, 'get')
      .mockResolvedValue(null)
      .mockImplementationOnce(async () => {
        await graph.mutate(
          `mutation { discardFile(address: "${scan}") { index } takeDownFile(address: "${page}") { index } }`,
        );
        await commitOf(graph, `deleteReport(input: { id: "${id}" })`);
        return null;
      });
    await backUp(graph.url, `sqlite:${folder}/data/graph.db`);
  }
  expect(process.exitCode ?? 0).toBe(0);
  await run(
    'restore',
    file,
    '--recover',
    '--members=n1',
    '--data=copy',
    '--url',
    graph.url,
    '--database=sqlite:copy/graph.db',
  );
  await using copy = await start({ ...appWith(), data: join(folder, 'copy') });
  expect(await sizesIn(copy)).toEqual(sizes(null, []));
  await expect(send(copy, 2)).rejects.toThrow('taken down');
});

test("a person's download has the files that they may read, each once, and names those that are gone", async () => {
  const { folder } = archiveSite();
  const isMeant = '@intended(who: "everybody", may: ["download it"])';
  const schema = `extend schema @strict
    type Person @entity(key: "name") @subject @access(read: ["self"], write: ["self"]) {
      name: String! note: String face: PrivatePicture scans: [File!] ${isMeant} dossier: File @access(read: [], write: []) ${isMeant} }`;
  await using graph = await start({ ...appWith(), schema, data: join(folder, 'data') });
  const lost = await send(graph, 1);
  rmSync(join(folder, 'data', 'graph.db.pictures'), { recursive: true });
  const [large, banned, dossier] = [await send(graph, 1_500_000), await send(graph, 2), await send(graph, 3)];
  const face = await graph.sendPicture(await photo('face', 9_000), { private: true });
  const input = { name: 'ada', note: dossier, face, dossier, scans: [lost, large, banned, large] };
  await graph.mutate(
    `mutation ($input: CreatePersonInput!) { createPerson(input: $input) { __typename } takeDownFile(address: "${banned}") { index } }`,
    { input },
  );
  const text = await (await downloadMyData(connect(graph.url, { token: 'as:ada' }))).text();
  const lines = text
    .trim()
    .split('\n')
    .map((line): { data?: string } => JSON.parse(line));
  expect(lines.slice(2)).toMatchObject([
    { kind: 'file', address: face, type: 'image/jpeg' },
    { kind: 'left-out', address: lost, code: 'PICTURES_UNAVAILABLE' },
    { kind: 'file', address: large, name: 'a.pdf', part: 0 },
    { kind: 'file', address: large, part: 1 },
    { kind: 'left-out', address: banned, message: 'the file was taken down' },
    { kind: 'end', filesLeftOut: 2 },
  ]);
  expect(Buffer.concat(lines.slice(3).map(({ data = '' }) => Buffer.from(data, 'base64'))).length).toBe(1_500_000);
});
