// Goal: a new cluster can take over a database only while nobody writes to it. Afterwards the old cluster can neither write to it nor claim
// it. This holds for every kind of database.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openFileLog } from '#consensus/storage/file-log.ts';
import { NodeDisk } from '#consensus/storage/disk.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { gapEntries } from '#server/graph/cluster-identity.ts';
import type { LogIndex, Term } from '#server/graph/identifiers.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { recoverCommand, restoreCommand } from '#server/command-line/database-commands.ts';
import { recover, type RecoverOptions } from '#server/node/recover.ts';
import { backUpStore, markAt } from '#server/store/backup-store.ts';
import { openRecoveredStore } from '#server/store/recovered-store.ts';
import { entryWith, userPut } from '#tests/support/graphs/store-entries.ts';
import { claimOf, describeEveryStore, withStore } from '#tests/support/services/test-databases.ts';
import { waitFor } from '#tests/support/wait.ts';

const options = { timeoutMs: 10_000, log: { info: () => {}, warn: () => {} } };

const at = (index: number): LogIndex => index as LogIndex;
const owner = claimOf(4);

/** Writes a graph of one user, whose cluster is in term 4 and at index 1. */
async function writeGraph(url: string): Promise<void> {
  await withStore(url, async (store) => {
    await store.claim(owner);
    await store.materialize({
      ...owner,
      after: at(0),
      entries: [entryWith(1, [userPut(1, { handle: 'h', name: 'Ann' })])],
    });
  });
}

function recovery(databaseUrl: string, over: Partial<RecoverOptions> = {}): RecoverOptions {
  const dataFolder = testFolder();
  return { databaseUrl, dataFolder, members: ['n1', 'n2'], confirm: () => Promise.resolve(true), ...over };
}

const idleLeader = `
  import { openStore } from '#server/store/open-store.ts';
  await openStore(process.argv[1], { timeoutMs: 10_000, log: console }).open();
  console.log('open');
  process.stdin.resume();`;

await describeEveryStore('a recovered database', (databases) => {
  it('belongs to the new cluster, and the old one cannot claim it', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const plan = (await recover(recovery(url))) ?? expect.fail('it was confirmed');
    expect(plan).toMatchObject({
      oldCluster: 'test-cluster',
      materializedIndex: 1,
      startIndex: 1 + gapEntries,
      term: 5,
    });
    await withStore(url, async (store) => {
      await expect(store.claim(claimOf(9))).rejects.toMatchObject({ kind: 'foreign-cluster' });
      const claim = { ...claimOf(6), cluster: plan.newCluster };
      expect(await store.claim(claim)).toMatchObject({ index: plan.startIndex, term: 5, epoch: 6 });
    });
  });

  it.each([
    ['keeps an index that was up to date', false, 0],
    ['builds an index again that a leader with another schema has not kept up to date', true, 1],
  ])('%s', async (_, isOutdated, builds) => {
    const url = databases.freshUrl();
    const backfill = vi.fn(() => Promise.resolve({ rows: [], position: null }));
    const migrations = [{ name: 'index', tables: {}, backfill }];
    const write = (index: number) => async (store: GraphStore) => {
      await store.claim(owner);
      await store.materialize({ ...owner, after: at(index - 1), entries: [entryWith(index, [])] });
    };
    await withStore(url, write(1), { migrations });
    if (isOutdated) await withStore(url, write(2));
    const plan = (await recover(recovery(url))) ?? expect.fail('it was confirmed');
    // Migrations run in order, so a new one shows when those before it are done.
    const last = { name: 'last', tables: {}, backfill: vi.fn(() => Promise.resolve({ rows: [], position: null })) };
    const lead = async (store: GraphStore): Promise<void> => {
      await store.claim({ ...claimOf(6), cluster: plan.newCluster });
      await waitFor('the migrations', () => last.backfill.mock.calls.length > 0);
    };
    await withStore(url, lead, { migrations: [...migrations, last] });
    expect(backfill).toHaveBeenCalledTimes(builds);
  });

  it('cannot be taken over while its owner writes', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const found = await openRecoveredStore(url, options);
    await withStore(url, async (store) => {
      await store.claim(owner);
      await store.materialize({ ...owner, after: at(1), entries: [entryWith(2, [])] });
    });
    const next = { cluster: 'new', epoch: 5 as Term, index: at(9), term: 5 as Term };
    await expect(found.giveTo(next)).rejects.toMatchObject({ kind: 'fenced' });
    expect(found.mark).toMatchObject({ cluster: 'test-cluster', index: 1 });
    await found.close();
    const again = await openRecoveredStore(url, options);
    expect(again.mark).toMatchObject({ cluster: 'test-cluster', epoch: 4, index: 2 });
    await again.close();
  });

  it('gives each member an identity and an empty log that begins after a gap', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const wanted = recovery(url);
    const plan = (await recover(wanted)) ?? expect.fail('it was confirmed');
    for (const id of ['n1', 'n2']) {
      const folder = join(wanted.dataFolder, id);
      const identity: unknown = JSON.parse(readFileSync(join(folder, 'identity.json'), 'utf8'));
      expect(identity).toMatchObject({ nodeId: id, state: { kind: 'founded', clusterId: plan.newCluster } });
      const disk = new NodeDisk(join(folder, 'log'));
      const { recovered, storage } = openFileLog({ disk, onFailure: () => {}, segmentBytesMax: 1_000_000 });
      expect(recovered).toMatchObject({
        mark: { index: plan.startIndex, term: 5, configuration: { voters: ['n1', 'n2'], learners: [] } },
        hardState: { term: 5, votedFor: null },
        entries: [],
      });
      await new Promise<void>((closed) => storage.close(closed));
    }
  });

  it('is not changed if a log still exists, or if the operator declines', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const own = recovery(url);
    mkdirSync(join(own.dataFolder, 'log'), { recursive: true });
    writeFileSync(join(own.dataFolder, 'log', '000000000001.segment'), 'anything');
    await expect(recover(own)).rejects.toMatchObject({ code: 'LOG_FOUND' });
    const ofAnother = recovery(url);
    mkdirSync(join(ofAnother.dataFolder, 'n7', 'log'), { recursive: true });
    writeFileSync(join(ofAnother.dataFolder, 'n7', 'log', '000000000001.segment'), 'anything');
    await expect(recover(ofAnother)).rejects.toMatchObject({ code: 'LOG_FOUND' });
    const declined = recovery(url, { confirm: () => Promise.resolve(false) });
    expect(await recover(declined)).toBeNull();
    expect(existsSync(join(declined.dataFolder, 'n1'))).toBe(false);
    await withStore(url, async (store) => expect(await store.claim(owner)).toMatchObject({ index: 1, epoch: 4 }));
  });

  it('can be recovered again, even if no node was started in between', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    await recover(recovery(url));
    const plan = (await recover(recovery(url))) ?? expect.fail('it was confirmed');
    expect(plan).toMatchObject({ materializedIndex: 1 + gapEntries, startIndex: 1 + 2 * gapEntries, term: 6 });
    expect(plan.newCluster.split('.').slice(1)).toEqual(['1', String(1 + gapEntries)]);
  });

  it('is not changed while a node of its cluster answers, or if the operator cannot be asked', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const node = createServer((_, response) =>
      response.writeHead(503).end(JSON.stringify({ cluster: 'test-cluster' })),
    );
    const port = await new Promise<number>((listening) => {
      node.listen(0, '127.0.0.1', () => {
        const address = node.address();
        listening(typeof address === 'object' && address !== null ? address.port : 0);
      });
    });
    const { dataFolder } = recovery(url);
    const command = { data: dataFolder, database: url, urls: [`http://127.0.0.1:${port}`], json: true };
    await expect(recoverCommand({ ...command, yes: true })).rejects.toMatchObject({ code: 'CLUSTER_RUNS' });
    await expect(recoverCommand({ ...command, yes: false })).rejects.toThrow(/add --yes/);
    await new Promise((closed) => node.close(closed));
    expect(JSON.parse(await recoverCommand({ ...command, yes: true }))).toMatchObject({ oldCluster: 'test-cluster' });
  });

  it('is not taken from a leader that is idle, and whose address is not known', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const file = join(testFolder(), 'backup.db');
    await backUpStore(url, file, options);
    const leader = spawn(process.execPath, ['--input-type=module', '-e', idleLeader, url], {
      cwd: import.meta.dirname,
    });
    const ended = once(leader, 'close');
    onTestFinished(() => void leader.kill());
    await once(leader.stdout, 'data');
    const command = { data: recovery(url).dataFolder, database: url, urls: [], yes: true };
    const isInUse = /is in use, by session|has .* open/;
    await expect(restoreCommand({ ...command, file })).rejects.toThrow(isInUse);
    const recoverIt = (ignoreSessions = false) => recoverCommand({ ...command, json: true, ignoreSessions });
    await expect(recoverIt()).rejects.toThrow(isInUse);
    expect(await markAt(url, options)).toMatchObject({ cluster: 'test-cluster' });
    if (url.startsWith('sqlite:')) {
      leader.kill();
      await ended;
    }
    expect(await recoverIt(true)).toContain('"oldCluster":"test-cluster"');
  });

  it('is not taken for a folder whose backup was restored into another database', async () => {
    const url = databases.freshUrl();
    await writeGraph(url);
    const folder = testFolder();
    const [file, data, database] = [join(folder, 'backup.db'), join(folder, 'copy'), `sqlite:${folder}/copy.db`];
    await backUpStore(url, file, options);
    vi.stubEnv('DATABASE_URL', url);
    onTestFinished(() => void vi.unstubAllEnvs());
    await restoreCommand({ file, data, database, isDataNamed: true, urls: [], yes: true });
    const command = { data, urls: [], yes: true, json: true };
    await expect(recoverCommand({ ...command })).rejects.toThrow(`was restored into ${database}`);
    await recoverCommand({ ...command, database });
    expect(await markAt(url, options)).toMatchObject({ cluster: 'test-cluster' });
  });

  it('must contain a graph', async () => {
    const url = databases.freshUrl();
    await expect(recover(recovery(url))).rejects.toMatchObject({ code: 'DATABASE_REFUSED' });
    await withStore(url, () => Promise.resolve());
    await expect(recover(recovery(url))).rejects.toMatchObject({ code: 'NOTHING_TO_RECOVER' });
  });
});
