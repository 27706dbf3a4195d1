// Goal: after a command was killed halfway, the next command continues without manual repair. Method: `kill -9` at chosen calls of the file
// system, then the same command, or `up`, again.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { CommandProcess, nodeArguments, startUp, upArguments } from '#tests/support/command-process.ts';
import { waitFor } from '#tests/support/wait.ts';
import { Acknowledged } from './acknowledged.ts';

/** On a machine that is busy with other tests; alone each takes some seconds. */
const testMsMax = 300_000;

async function stop(up: CommandProcess): Promise<void> {
  up.signal('SIGTERM');
  await up.ended;
}

async function peopleAt(url: string): Promise<number> {
  const { users } = await askForData<{ users: { totalCount: number } }>(url, '{ users { totalCount } }');
  return users.totalCount;
}

test(
  'if `up --fresh` is killed, it has removed nothing, or the next start finishes it',
  { timeout: testMsMax },
  async () => {
    const data = join(testFolder(), 'data');
    const first = await startUp(data);
    const people = new Acknowledged();
    await people.add(first.url);
    await stop(first.up);
    const killedAt = async (call: string, nth: number): Promise<void> => {
      const { args } = await upArguments(data, ['--fresh']);
      const killed = new CommandProcess(args, { signalAt: { signal: 'SIGKILL', call, nth } });
      expect(await killed.ended).toMatchObject({ signal: 'SIGKILL' });
    };

    // Killed before it has marked the folder for removal.
    await killedAt('openSync', 3);
    const kept = await startUp(data);
    expect(await people.missingAt(kept.url)).toEqual([]);
    await stop(kept.up);

    // Killed when the node's identity is deleted, but not its log and the database.
    await killedAt('rmSync', 2);
    expect(existsSync(join(data, 'graph.db'))).toBe(true);
    const alone = await new CommandProcess((await nodeArguments(join(data, 'n1'))).args).ended;
    expect(alone.output).toMatch(/FOLDER_REFUSED: .*partly deleted.*Run `up` to finish/);
    const next = await startUp(data);
    expect(next.up.output).toContain('interrupted');
    expect(await peopleAt(next.url)).toBe(0);
    await people.add(next.url);
    await stop(next.up);
    const again = await startUp(data);
    expect(await peopleAt(again.url)).toBe(1);
  },
);

test('`up` can be stopped while it writes the demo graph, and the next start completes the graph', async () => {
  const data = join(testFolder(), 'data');
  const { args, url } = await upArguments(data);
  const first = new CommandProcess(args.filter((word) => word !== '--no-demo'));
  await waitFor('the first person', async () => (await peopleAt(url).catch(() => 0)) > 0, 60_000);
  first.signal('SIGINT');
  // The client of the demo graph would try for 30 s to reach a node.
  await waitFor('`up` to end', () => first.hasEnded(), 25_000);
  const next = await startUp(data, { demo: true });
  // Likes are written last, and all is there when `ready` appears.
  const counts = '{ users(first: 99) { nodes { likes { totalCount } } } statuses { totalCount } }';
  expect(await askForData(next.url, counts)).toEqual({
    users: { nodes: Array.from({ length: 24 }, () => ({ likes: { totalCount: 6 } })) },
    statuses: { totalCount: 72 },
  });
});

test('a killed recovery can be repeated', { timeout: testMsMax }, async () => {
  const data = join(testFolder(), 'data');
  const first = await startUp(data);
  const people = new Acknowledged();
  await people.add(first.url);
  await stop(first.up);
  rmSync(join(data, 'n1', 'log'), { recursive: true });
  const recover = ['recover', '--yes', '--data', data, '--members', 'n1'];
  const killed = new CommandProcess(recover, { signalAt: { signal: 'SIGKILL', call: 'renameSync', nth: 1 } });
  expect(await killed.ended).toMatchObject({ signal: 'SIGKILL' });
  await new CommandProcess(recover).succeeds();
  const next = await startUp(data);
  expect(await people.missingAt(next.url)).toEqual([]);
});

test('a killed import or export is completed by the same command', { timeout: testMsMax }, async () => {
  const folder = testFolder();
  const { url } = await startUp(join(folder, 'data'));
  const people = 3_000;
  const edges = join(folder, 'edges');
  writeFileSync(edges, Array.from({ length: people - 1 }, (_, nth) => `${nth} ${nth + 1}`).join('\n'));
  const load = ['import', edges, '--url', url, '--json'];
  const loading = new CommandProcess(load);
  await expect.poll(() => peopleAt(url), { timeout: 60_000 }).toBeGreaterThan(0);
  loading.signal('SIGKILL');
  await loading.ended;
  await new CommandProcess(load).succeeds();
  expect(await peopleAt(url)).toBe(people);

  const file = join(folder, 'graph.jsonl');
  writeFileSync(file, 'an older export');
  const save = ['export', file, '--url', url, '--json'];
  const killed = new CommandProcess(save, { signalAt: { signal: 'SIGKILL', call: 'promises.rename', nth: 1 } });
  expect(await killed.ended).toMatchObject({ signal: 'SIGKILL' });
  expect(readFileSync(file, 'utf8')).toBe('an older export');
  expect(JSON.parse(await new CommandProcess(save).succeeds())).toMatchObject({
    entities: people,
    associations: people - 1,
  });
  const target = await startUp(join(folder, 'copy'));
  const copy = ['import', file, '--format', 'jsonl', '--url', target.url, '--json'];
  const copying = new CommandProcess(copy);
  await expect.poll(() => existsSync(`${file}.progress`), { timeout: 60_000 }).toBe(true);
  copying.signal('SIGKILL');
  await copying.ended;
  await new CommandProcess(copy).succeeds();
  expect(await peopleAt(target.url)).toBe(people);
});
