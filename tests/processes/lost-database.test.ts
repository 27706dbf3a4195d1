// Goal: a daily backup and the archive bring every write back, and operators see beforehand whether they would.
// Method: real processes whose logs keep only a few entries.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listSegments, pathOf } from '#consensus/storage/archive-format.ts';
import { connect } from '#server/client/client.ts';
import { backUpIfDue } from '#server/command-line/backup-command.ts';
import { backupStateAt } from '#server/command-line/backup-state.ts';
import { status } from '#server/command-line/cluster-commands.ts';
import { examine } from '#server/command-line/doctor.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { start } from '#server/embedded/start.ts';
import { spareBytesIn } from '#server/observability/disk-space.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { askUntilAnswered, healthOf, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { runCommand } from '#tests/support/command-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { fill, mayMount, mountSmall } from '#tests/support/services/small-disk.ts';

const patiently = { timeout: 60_000, interval: 200 };
const dayMs = 86_400_000;
const shortLog = { INSTAFACE_RETAINED_ENTRIES: '16' };
const slowElections = { INSTAFACE_ELECTION_TIMEOUT_TICKS: '1000' };
const userCount = 60;

async function createUsers(urls: readonly string[], prefix = 'p'): Promise<void> {
  const client = connect(urls);
  for (let nth = 0; nth < userCount; nth++)
    await commitOf(client, `createUser(input: { handle: "${prefix}${nth}", name: "Somebody" })`);
}

test('the same cluster goes on with all writes, although its logs begin after the backup', async () => {
  const site = archiveSite();
  const cluster = await startSteadyCluster({ env: { ...site.env, ...shortLog } });
  onTestFinished(() => cluster.stop());
  const { urls } = cluster;
  const at = ['--data', cluster.folder, '--url', urls.join()];
  await site.run('backup', site.file, ...at);
  await createUsers(urls);
  const reached = { logs: [], archives: ['n1', 'n2', 'n3'] };
  for (const url of urls) await expect.poll(() => backupStateAt([url]), patiently).toMatchObject(reached);

  await Promise.all(cluster.nodes.map((node) => node.kill()));
  for (const end of ['', '-wal', '-shm']) rmSync(join(cluster.folder, `graph.db${end}`), { force: true });
  await expect(site.run('restore', site.file, '--archive=.', ...at)).rejects.toThrow('ARCHIVE_MISSING');
  await site.run('restore', site.file, '--archive', site.archive, ...at);
  for (const node of cluster.nodes) node.start();
  await cluster.waitUntilReady();
  const client = connect(urls);
  await commitOf(client, 'createUser(input: { handle: "last", name: "Last" })');
  expect(await client.query('{ users { totalCount } }')).toEqual({ users: { totalCount: userCount + 1 } });
  await expect.poll(() => status({ urls, json: false }), patiently).toContain('the archive of n1, n2, n3 reaches back');
}, 240_000);

test('with no setting the nodes add all later writes, also after a crash, and if the archive of the leader lacks them', async () => {
  const site = archiveSite();
  const cluster = await startSteadyCluster({ env: shortLog });
  onTestFinished(() => cluster.stop());
  const { urls } = cluster;
  const at = ['--data', cluster.folder, '--url', urls.join()];
  const [late = expect.fail('no follower'), other = late] = await cluster.followers();
  await site.run('backup', site.file, '--data', cluster.folder, '--url', other.url);
  await createUsers(urls);
  // Like that of a node that has joined later, its archive begins after the backup.
  await late.stop(10_000);
  rmSync(join(late.folder, 'archive'), { recursive: true });
  late.start();
  await cluster.waitUntilReady();
  await createUsers(urls, 'q');
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  for (const end of ['', '-wal', '-shm']) rmSync(join(cluster.folder, `graph.db${end}`), { force: true });
  await site.run('restore', site.file, ...at);

  // Only the late node asks for votes at first.
  const patient = new NodeProcess({ ...other.options, env: { ...other.options.env, ...slowElections } });
  onTestFinished(() => patient.stop(10_000));
  for (const node of [patient, late]) node.start();
  const query = '{ users { totalCount } searchUsers(text: "Somebody") { totalCount } }';
  const all = { totalCount: 2 * userCount };
  expect(await askUntilAnswered(late.url, query)).toEqual({ users: all, searchUsers: all });
  expect(patient.lastLines(1_000)).toContain('adding commits from the archive');
}, 240_000);

test('a backup of stopped nodes and their archives make a new cluster with all writes, or with those up to a commit', async () => {
  const site = archiveSite();
  const data = join(site.folder, '.instaface');
  const run = (...words: readonly string[]) => runCommand(words, { cwd: site.folder, env: steadyEnv });
  const open = (folder = data) => start({ data: folder, port: 0, env: { ...steadyEnv, ...shortLog } });
  const countIn = async (folder: string) => {
    await using graph = await open(folder);
    return (await graph.query<{ users: { totalCount: number } }>('{ users { totalCount } }')).users.totalCount;
  };
  expect(await countIn(data)).toBe(0);
  await run('backup', site.file, '--url=http://127.0.0.1:1');
  await using graph = await open();
  expect(await backupStateAt([graph.url ?? ''])).toMatchObject({ archives: ['n1'] });
  const first = await commitOf(graph, 'createUser(input: { handle: "first", name: "First" })');
  await createUsers([graph.url ?? '']);
  await graph.stop();

  expect(await run('commits', `--until=${first}`)).toContain('created User (1)');
  await run('restore', site.file, `--until=${first}`, '--data=copy', '--members=n1');
  expect(await countIn(join(site.folder, 'copy'))).toBe(1);
  for (const [flags, count] of [
    [[], userCount + 1],
    [['--archive=off'], 0],
  ] as const) {
    rmSync(join(data, 'n1', 'log'), { recursive: true });
    await run('restore', site.file, '--recover', '--yes', '--url=http://127.0.0.1:1', ...flags);
    expect(await countIn(data)).toBe(count);
  }
}, 240_000);

test('a node says when its archive has reached the bound, until there is a new backup', async () => {
  const site = archiveSite();
  const cluster = await startSteadyCluster({ nodes: 1, env: { ...shortLog, INSTAFACE_ARCHIVE_BYTES_MAX: '4KiB' } });
  onTestFinished(() => cluster.stop());
  const node = await cluster.leader();
  const backUp = () => site.run('backup', site.file, '--overwrite', '--data', cluster.folder, '--url', node.url);
  const degraded = async () => (await healthOf(node))['degraded'];
  await backUp();
  await createUsers(cluster.urls);
  await expect.poll(degraded, patiently).toEqual([expect.stringContaining('make a backup')]);
  expect(node.lastLines(1_000)).toContain('ARCHIVE_FULL');
  expect(await status({ urls: cluster.urls, json: false })).toContain('INSTAFACE_ARCHIVE_BYTES_MAX');
  await backUp();
  await expect.poll(degraded, patiently).toEqual([]);
}, 240_000);

test('without an archive, status, doctor and the metrics say when the log has left the backup behind', async () => {
  const site = archiveSite();
  const cluster = await startSteadyCluster({
    nodes: 1,
    env: { ...shortLog, INSTAFACE_ARCHIVE: 'off', INSTAFACE_GATEWAY_THREADS: '1' },
  });
  onTestFinished(() => cluster.stop());
  const [{ urls }, { url }] = [cluster, await cluster.leader()];
  const shown = () => status({ urls, json: false });
  const metrics = async () => (await fetch(`${url}/metrics`)).text();
  await expect(
    connect(urls).mutate('mutation { noteClusterBackup(cluster: "other", index: "1") }'),
  ).rejects.toMatchObject({ code: 'CONFLICT' });
  expect(await shown()).toContain('last backup: none is known');
  await site.run('backup', site.file, '--data', cluster.folder, '--url', url);
  await expect.poll(shown, patiently).toMatch(/\d s old, .* only the log of n1 reaches back/);
  expect(await metrics()).toMatch(/^instaface_backup_age_seconds\S* \d+$[^]*^instaface_backup_reached\S* 1$/m);
  await createUsers(urls);
  await expect.poll(shown, patiently).toContain('NO LOG OR ARCHIVE');
  await expect.poll(metrics, patiently).toMatch(/^instaface_backup_reached\S* 0$/m);
  const { port } = new URL(url);
  const findings = await examine({
    flags: { id: 'n1', port, peerPort: String(...(await freePorts(1))), data: site.folder },
    env: {},
  });
  expect(findings.find(({ code }) => code === 'BACKUP')).toMatchObject({
    level: 'warning',
    message: expect.stringContaining('NO LOG'),
  });
}, 240_000);

test('a backup is due every day and for a new cluster, and only a good one removes those of a week ago', async () => {
  const site = archiveSite();
  const folder = join(site.folder, 'backups');
  mkdirSync(folder);
  writeFileSync(join(folder, 'mine.db'), '');
  await expect(site.run('restore', folder, '--data=copy')).rejects.toThrow('without daily backups');
  const open = (name: string) => start({ data: join(site.folder, name), port: 0, env: site.env });
  const onDay = (day: number, name: string, { url }: { readonly url: string | null }) =>
    backUpIfDue(
      { file: folder, data: join(site.folder, name), urls: [url ?? ''] },
      { keptMs: 7 * dayMs, nowMs: (day - 1) * dayMs },
    );
  const days = () => readdirSync(folder).map((name) => name.slice(0, 10));
  await using first = await open('first');
  for (const day of [1, 1.9, 2]) await onDay(day, 'first', first);
  await using second = await open('second');
  // This database is not that of the node.
  await expect(onDay(20, 'first', second)).rejects.toThrow('no node of the cluster');
  expect(days()).toEqual(['1970-01-01', '1970-01-02', 'mine.db']);
  await onDay(8, 'first', first);
  const newest = await onDay(8.5, 'second', second);
  expect(days()).toEqual(['1970-01-02', '1970-01-08', '1970-01-08', 'mine.db']);

  await Promise.all([first.stop(), second.stop()]);
  // The segments of an idle cluster expire.
  for (const segment of await listSegments(site.archive)) rmSync(pathOf(segment));
  expect(await site.run('restore', folder, '--archive', site.archive, '--data=copy')).toContain(
    `${newest?.cluster} up to commit ${newest?.index}.`,
  );
}, 240_000);

test.runIf(mayMount)(
  'expired backups make room for a new one, except the last good one, and a node keeps its space',
  async () => {
    const site = archiveSite();
    const [folder, data] = [join(site.folder, 'backups'), join(site.folder, 'data')];
    mountSmall(folder);
    onTestFinished(() => void execFileSync('umount', ['--lazy', folder]));
    await using graph = await start({ data, port: 0 });
    const onDay = (day: number) =>
      backUpIfDue({ file: folder, data, urls: [graph.url ?? ''] }, { keptMs: 7 * dayMs, nowMs: (day - 1) * dayMs });
    const days = () => readdirSync(folder).map((name) => name.slice(0, 10));
    const made = [];
    for (const day of [1, 2, 3]) made.push((await onDay(day))?.file ?? '');
    truncateSync(made[2] ?? '', 8_192);
    fill(folder);
    await expect(site.run('backup', join(folder, 'one.db'), '--data', data)).rejects.toThrow(
      'The backup has failed: the disk',
    );
    await expect(onDay(20)).rejects.toThrow('too full for the backup');
    expect(days()).toEqual(['1970-01-02', 'ballast']);

    // The backup would fit, but leave too little.
    const freeUpTo = (spareBytes: number): void =>
      truncateSync(join(folder, 'ballast'), statSync(join(folder, 'ballast')).size + spareBytesIn(folder) - spareBytes);
    const { size } = statSync(made[1] ?? '');
    freeUpTo(size / 2);
    await expect(onDay(20)).rejects.toThrow('too full for the backup');
    expect(days()).toEqual(['1970-01-02', 'ballast']);

    // There is space for two backups. The older one has expired when a third one is due.
    freeUpTo(size * 1.5);
    await onDay(8);
    await onDay(9);
    expect(days()).toEqual(['1970-01-08', '1970-01-09', 'ballast']);
  },
  240_000,
);
