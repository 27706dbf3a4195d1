// Goal: daily backups bring files back, and a restored copy never changes the store of the original. Method: the commands of an operator.
import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { backUpIfDue } from '#server/command-line/backup-command.ts';
import { readSettings } from '#server/config/config-source.ts';
import { readPictureStore } from '#server/config/picture-settings.ts';
import { start, type Graph } from '#server/embedded/start.ts';
import { openObjectStore } from '#server/modules/files/store/open-object-store.ts';
import { ownerObject, ownerOf } from '#server/modules/files/store/store-owner.ts';
import { commitOf } from '#tests/support/archive-site.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { CommandProcess, runCommand } from '#tests/support/command-process.ts';
import { findS3Server, startS3Server } from '#tests/support/services/s3-server.ts';
import { describeWithService } from '#tests/support/services/services.ts';

const patiently = { timeout: 60_000, interval: 200 };
const dayMs = 86_400_000;
const schema = 'extend schema @noSocial type Doc @entity @access(read: ["everybody"], write: []) { file: File }';
const noNode = '--url=http://127.0.0.1:1';

async function addDoc(graph: Graph, text: string): Promise<string> {
  const file = await graph.sendFile(new Blob([text]), { name: 'a.txt', type: 'text/plain' });
  await commitOf(graph, `createDoc(input: { file: "${file}" })`);
  return file;
}

const takeDown = (graph: Graph, file: string) =>
  graph.mutate(`mutation { takeDownFile(address: "${file}") { index } }`);
const textOf = async (graph: Graph, file: string) => (await fetch(`${graph.url}/${file}`)).text();

test('daily backups hold each file once, for as long as one of them needs it', async () => {
  const cwd = testFolder();
  const [backups, data] = [join(cwd, 'backups'), join(cwd, 'data')];
  mkdirSync(backups);
  await using graph = await start({ schema, data, port: 0, env: steadyEnv });
  const onDay = (day: number) =>
    backUpIfDue({ file: backups, data, urls: [graph.url ?? ''] }, { keptMs: 7 * dayMs, nowMs: day * dayMs });
  const shared = join(backups, 'stored-files');
  const held = () =>
    readdirSync(shared).flatMap((name) => (name.startsWith('.') ? [] : statSync(join(shared, name)).ino));
  const [kept, removed] = [await addDoc(graph, 'kept'), await addDoc(graph, 'removed')];
  const first = await onDay(0);
  const before = held();
  await takeDown(graph, removed);
  const later = await addDoc(graph, 'later');
  await onDay(1);
  expect([before.length, held().length, held()]).toEqual([2, 3, expect.arrayContaining(before)]);

  const restored = async (backup: string, name: string) => {
    await runCommand(['restore', backup, '--recover', '--members=n1', `--data=${name}`, noNode], { cwd });
    return start({ schema, data: join(cwd, name), port: 0, env: steadyEnv });
  };
  await using old = await restored(first?.file ?? '', 'old');
  expect(await textOf(old, removed)).toBe('removed');
  await onDay(7);
  expect(held()).toHaveLength(2);
  await graph.stop();
  rmSync(data, { recursive: true });
  await using copy = await restored('backups', 'copy');
  expect([await textOf(copy, kept), await textOf(copy, later)]).toEqual(['kept', 'later']);
}, 240_000);

async function expectStoreToStayWithItsCluster(named: Readonly<Record<string, string>>): Promise<void> {
  const cwd = testFolder();
  const env = { ...steadyEnv, ...named };
  const lines: string[] = [];
  const open = (name: string) =>
    start({ schema, data: join(cwd, name), port: 0, env, logLevel: 'debug', log: (line) => lines.push(line) });
  const run = async (...words: readonly string[]) => {
    const { code, output } = await new CommandProcess([...words, noNode], { cwd, env }).ended;
    expect(code, output).toBe(0);
    return output;
  };
  const store = openObjectStore(readSettings({ flags: {}, env }, readPictureStore) ?? undefined, () => undefined);
  const first = await open('original');
  const file = await addDoc(first, 'contract');
  await first.stop();
  await run('backup', 'backup.db', '--data=original');
  const owner = await ownerOf(store);

  // The stores of 0.9.0 name no cluster.
  await store.remove(ownerObject);
  const restore = ['restore', 'backup.db', '--recover', '--members=n1'];
  expect(await run(...restore, '--data=copy')).toContain(`belongs to cluster ${owner}`);
  await using copy = await open('copy');
  expect(await textOf(copy, file)).toBe('contract');
  await takeDown(copy, file);
  await expect(addDoc(copy, 'more')).rejects.toMatchObject({ code: 'PICTURES_UNAVAILABLE' });
  const degraded = async () => (await fetch(`${copy.url}/health/ready`)).text();
  await expect.poll(degraded, patiently).toContain('no other cluster');
  await expect.poll(() => lines.join(), patiently).toContain('files that were taken down');
  await copy.stop();

  await store.remove(ownerObject);
  await using original = await open('original');
  await expect.poll(() => ownerOf(store), patiently).toBe(owner);
  expect(await textOf(original, file)).toBe('contract');
  await original.stop();

  rmSync(join(cwd, 'original', 'n1', 'log'), { recursive: true });
  await run('recover', '--data=original', '--yes');
  await using recovered = await open('original');
  await addDoc(recovered, 'after the recovery');
  await run(...restore, '--data=next', '--take-store');
  await using next = await open('next');
  expect(await textOf(next, await addDoc(next, 'on a new machine'))).toBe('on a new machine');
  await expect(addDoc(recovered, 'too late')).rejects.toMatchObject({ code: 'PICTURES_UNAVAILABLE' });
}

const title = 'a copy only reads the store of the original, and a recovery takes it over';

test(title, () => expectStoreToStayWithItsCluster({ INSTAFACE_PICTURE_STORE: testFolder() }), 240_000);

describeWithService('a bucket', findS3Server(), (program) => {
  test(title, { timeout: 240_000 }, async () => {
    const { env, stop } = await startS3Server(program);
    onTestFinished(stop);
    await expectStoreToStayWithItsCluster(env);
  });
});
