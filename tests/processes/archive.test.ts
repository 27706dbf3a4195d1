// Goal: only committed entries are restored, whatever happens to nodes and folders, and a restore that cannot be right changes nothing.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listSegments, pathOf } from '#consensus/storage/archive-format.ts';
import { connect } from '#server/client/client.ts';
import { healthAt } from '#server/client/node-health.ts';
import { start } from '#server/embedded/start.ts';
import type { LogPoint } from '#server/node/archive/replay.ts';
import { restoreUntil } from '#server/node/backup.ts';
import { archiveSite, commitOf } from '#tests/support/archive-site.ts';
import { ask, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { fill, mayMount, mountSmall } from '#tests/support/services/small-disk.ts';
import { waitFor } from '#tests/support/wait.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const creation = (handle: string) => `createUser(input: { handle: "${handle}", name: "Somebody" })`;
const commit = (index: number): LogPoint => ({ kind: 'commit', index });
const degraded = async (url: string | null) => JSON.stringify((await healthAt(url ?? '', 5_000))?.['degraded']);

/** A node that ends waits only briefly for its archive. Without this note, its next start archives the entries again. */
function untilNotedAsArchived(nodeFolder: string, index: number) {
  const noted = (): number => Number(readFileSync(join(nodeFolder, 'archived'), 'utf8').split('\n')[1]);
  return waitFor(`${nodeFolder} to have archived commit ${index}`, () => noted() >= index);
}

function restore(site: ReturnType<typeof archiveSite>, until: LogPoint, name = 'copy', database = `${name}/graph.db`) {
  return restoreUntil({
    ...site,
    until,
    dataFolder: join(site.folder, name),
    databaseUrl: `sqlite:${join(site.folder, database)}`,
    members: ['n1'],
  });
}

test('commits that only the logs of killed nodes have are restored, but no uncommitted entry', async () => {
  const site = archiveSite();
  rmSync(site.archive, { recursive: true });
  const cluster = await startSteadyCluster({ env: site.env });
  onTestFinished(() => cluster.stop());
  const [leader, followers] = [await cluster.leader(), await cluster.followers()];
  await site.backUp(leader.url, leader.options.databaseUrl);
  await commitOf(connect(cluster.urls), creation('ada'));
  await waitFor('the warning', async () => (await degraded(leader.url)).includes('archive cannot be written (ENOENT)'));
  for (const node of followers) node.signal('SIGSTOP');
  const unanswered = ask(leader.url, `mutation { ${creation('uncommitted')} { user { id } } }`).catch(() => null);
  const segment = join(leader.folder, 'log', '000000000001.segment');
  await waitFor('the entry in the log', () => readFileSync(segment).includes('uncommitted'));
  await Promise.all([unanswered, ...cluster.nodes.map((node) => node.kill())]);

  mkdirSync(site.archive);
  for (const node of followers) node.start();
  const last = await commitOf(connect([(await cluster.leader(60_000)).url]), creation('bob'));
  leader.start();
  await cluster.waitUntilReady();
  for (const { folder } of cluster.nodes) await untilNotedAsArchived(folder, last);
  await cluster.stop();
  expect(new Set((await listSegments(site.archive)).map(({ node }) => node)).size).toBe(3);
  await restore(site, commit(last));
  await using copy = await start({ data: join(site.folder, 'copy'), env: steadyEnv });
  expect(await copy.query('{ users { nodes { handle } } }')).toEqual({
    users: { nodes: [{ handle: 'bob' }, { handle: 'ada' }] },
  });
});

test.runIf(mayMount)('a full folder is reported, stops no mutation, and loses nothing', async () => {
  const site = archiveSite();
  mountSmall(site.archive);
  onTestFinished(() => void execFileSync('umount', [site.archive]));
  await using graph = await start({ data: join(site.folder, 'data'), port: 0, env: site.env });
  await site.backUp(graph.url, `sqlite:${site.folder}/data/graph.db`);
  await site.untilArchived(await commitOf(graph, creation('first')));
  fill(site.archive);
  for (let nth = 0; nth < 50; nth++) await commitOf(graph, creation(`p${nth}`));
  await waitFor('the warning', async () => (await degraded(graph.url)).includes('ENOSPC'));
  const last = await commitOf(graph, creation('last'));
  rmSync(join(site.archive, 'ballast'));
  await waitFor('the end of the warning', async () => (await degraded(graph.url)) === '[]');
  await site.untilArchived(last);
  expect(await restore(site, commit(last))).toMatchObject({ materializedIndex: last });
});

test('a restore stops at a time, and refuses what cannot be right', async () => {
  const site = archiveSite();
  /** Each start begins a segment. */
  const write = async (name: string, handle: string, { backsUp = false } = {}) => {
    await using graph = await start({
      data: join(site.folder, name),
      port: 0,
      env: name === 'data' ? site.env : steadyEnv,
    });
    const index = await commitOf(graph, creation(handle));
    if (backsUp) await site.backUp(graph.url, `sqlite:${site.folder}/${name}/graph.db`);
    if (name === 'data') await untilNotedAsArchived(join(site.folder, name, 'n1'), index);
    return index;
  };
  const first = await write('data', 'ada', { backsUp: true });
  cpSync(join(site.folder, 'data'), join(site.folder, 'fork'), { recursive: true });
  const [second, last] = [await write('data', 'bob'), await write('data', 'cy')];
  const { time } = JSON.parse(await site.run('commits', '--json', `--since=${second}`, `--until=${second}`));
  expect(await site.run('commits', `--since=${time}`, `--until=${time}`)).toBe(
    `${second}  ${time}  created User (1)\n`,
  );
  expect(await restore(site, { kind: 'time', ms: Date.parse(time) }, 'timed')).toMatchObject({
    materializedIndex: last - 1,
  });

  await expect(site.run('commits', '--until=2030-01-31T14:05')).rejects.toThrow('with its zone');
  await expect(restore(site, commit(last), 'data')).rejects.toThrow('is not empty');
  await expect(restore(site, commit(last), 'copy', 'data/graph.db')).rejects.toThrow('holds a graph');
  const times = [0, Date.now() + 60_000].map((ms): LogPoint => ({ kind: 'time', ms }));
  for (const until of [commit(first - 1), commit(last + 1), ...times])
    await expect(restore(site, until)).rejects.toMatchObject({ code: 'UNTIL_OUT_OF_RANGE' });
  const [, middle = ''] = (await listSegments(site.archive)).map(pathOf);
  const whole = readFileSync(middle);
  writeFileSync(middle, whole.with(whole.indexOf('bob'), 0));
  await expect(restore(site, commit(last))).rejects.toMatchObject({ code: 'ARCHIVE_DAMAGED' });
  rmSync(middle);
  await expect(restore(site, commit(last))).rejects.toMatchObject({ code: 'ARCHIVE_GAP' });
  await expect(site.run('commits')).rejects.toThrow('ARCHIVE_GAP');
  writeFileSync(middle, whole);
  expect(await write('fork', 'eve', { backsUp: true })).toBe(second);
  await expect(restore(site, commit(last))).rejects.toThrow('two histories');
  await write('other', 'ada', { backsUp: true });
  await expect(restore(site, commit(last))).rejects.toMatchObject({ code: 'ARCHIVE_FOREIGN' });
  expect(existsSync(join(site.folder, 'copy'))).toBe(false);
});

test('a copy does no job until it is put into service, and removes expired segments of the original', async () => {
  const site = archiveSite();
  const [functions, mails] = [join(site.folder, 'functions.mjs'), join(site.folder, 'mails')];
  writeFileSync(
    functions,
    `import { appendFileSync } from 'node:fs';
    export function User(user, before, graph) { graph.later(welcome, {}); }
    export async function welcome() { appendFileSync(${JSON.stringify(mails)}, 'mail '); }`,
  );
  const open = (name: string, env = {}) =>
    start({
      data: join(site.folder, name),
      port: 0,
      env: { ...steadyEnv, INSTAFACE_FUNCTIONS: functions, INSTAFACE_JOBS: '1', ...env },
    });
  const hasJobs = (graph: Awaited<ReturnType<typeof start>>, totalCount: number) =>
    expect
      .poll(() => graph.query('{ jobs(where: { function: { eq: "welcome" } }) { totalCount } }'), { timeout: 30_000 })
      .toEqual({ jobs: { totalCount } });
  {
    await using original = await open('data', { ...site.env, INSTAFACE_JOBS: '0' });
    await site.backUp(original.url, `sqlite:${site.folder}/data/graph.db`);
    const last = await commitOf(original, creation('ada'));
    await site.untilArchived(last);
    await restore(site, commit(last));
  }
  const [expired = ''] = (await listSegments(site.archive)).map((segment) => pathOf({ ...segment, begunMs: 1 }));
  writeFileSync(expired, '');
  {
    await using held = await open('copy', site.env);
    await hasJobs(held, 1);
    // The original starts later. So when it has done the job, the copy has had the time for that too.
    await using original = await open('data');
    await hasJobs(original, 0);
    await hasJobs(held, 1);
  }
  expect(readFileSync(mails, 'utf8')).toBe('mail ');
  rmSync(join(site.folder, 'copy/n1/on-hold'));
  await using copy = await open('copy', site.env);
  await hasJobs(copy, 0);
  expect(readFileSync(mails, 'utf8')).toBe('mail mail ');
  await waitFor('the removal of the segment', () => !existsSync(expired));
});
