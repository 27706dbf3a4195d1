// Goal: on a full disk a node serves reads, refuses mutations clearly, loses nothing, and goes on by itself when there is space.
// Method: real processes. The output of one goes to /dev/full; the folders of the others are small file systems that are filled.
import { execFileSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { keepAssets } from '#server/gateway/pages/kept-assets.ts';
import {
  ask,
  askForData,
  askUntilAnswered,
  healthOf,
  type NodeExit,
  startSteadyCluster,
} from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { fill, mayMount, mountSmall } from '#tests/support/services/small-disk.ts';
import { waitFor } from '#tests/support/wait.ts';

/** On a machine that is busy with other tests. */
const patiently = { timeout: 60_000 };
const isLinux = existsSync('/dev/full');

/** A command that runs the node with its output in this file. */
const outputTo = (file: string): readonly string[] => ['sh', '-c', `exec "$@" >> '${file}' 2>&1`, 'sh'];

const create = 'mutation ($handle: String!) { createUser(input: { handle: $handle, name: "x" }) { user { id } } }';

test.runIf(isLinux)('a node whose output cannot be written starts, serves and stops properly', async () => {
  const exits: NodeExit[] = [];
  const overrides = () => ({ under: outputTo('/dev/full') });
  const cluster = await startSteadyCluster({ nodes: 1, overrides, onExit: (_id, exit) => exits.push(exit) });
  onTestFinished(() => cluster.stop());
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('a node is needed');
  await askForData(node.url, create, { handle: 'unheard' });
  await node.stop(10_000);
  await expect.poll(() => exits).toEqual([{ code: 0, signal: null }]);
});

/** Creates people, and checks afterwards that each answer has told the truth. */
class People {
  readonly #outcomes = new Map<string, string>();

  /** Returns `done`, or the reason or code of the error. */
  async add({ url }: NodeProcess, kilobytes = 0): Promise<string> {
    const handle = `p${randomUUID().slice(0, 8)}`;
    const filler = Array.from({ length: kilobytes }, () => randomBytes(500).toString('hex'));
    const input = { handle, name: 'x', properties: { filler } };
    const document = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { commit { index } } }';
    const { code = 'done', reason = code } = (await ask(url, document, { input })).errors?.[0]?.extensions ?? {};
    expect(code).not.toBe('BAD_INPUT');
    this.#outcomes.set(handle, String(reason));
    return String(reason);
  }

  async addMany(node: NodeProcess): Promise<ReadonlySet<string>> {
    return new Set(await Promise.all(Array.from({ length: 20 }, () => this.add(node, 12))));
  }

  async expectAt({ url }: NodeProcess): Promise<void> {
    type Page = { users: { nodes: readonly { handle: string }[]; pageInfo: { endCursor: string | null } } };
    const query = `query ($after: String) @read(consistency: LINEARIZABLE) {
      users(first: 500, after: $after) { nodes { handle } pageInfo { endCursor } } }`;
    const stored = new Set<string>();
    for (let after: string | null = null; ;) {
      const { users }: Page = await askUntilAnswered<Page>(url, query, { after });
      for (const { handle } of users.nodes) stored.add(handle);
      after = users.pageInfo.endCursor;
      if (users.nodes.length < 500) break;
    }
    const known = [...this.#outcomes].filter(([, outcome]) => outcome !== 'OUTCOME_UNKNOWN');
    expect(known.filter(([handle, outcome]) => stored.has(handle) !== (outcome === 'done'))).toEqual([]);
  }
}

/** Each node has its own small disk. A single one has its database there too. All of them read from SQL. */
async function startOnSmallDisks(nodes: number, env: Readonly<Record<string, string>> = {}) {
  const folders: string[] = [];
  const exits: NodeExit[] = [];
  const cluster = await startSteadyCluster({
    nodes,
    env: { ...sqlOnly, ...env },
    overrides: ({ folder }) => {
      folders.push(folder);
      mountSmall(folder);
      const database = nodes === 1 && { DATABASE_URL: `sqlite:${join(folder, 'graph.db')}` };
      return { under: outputTo(`${folder}.output`), env: { ...database } };
    },
    cleanUp: () => folders.forEach((folder) => execFileSync('umount', ['--lazy', folder], { stdio: 'pipe' })),
    onExit: (_id, exit) => {
      if (exit.code !== 0 && exit.signal !== 'SIGKILL') exits.push(exit);
    },
  });
  onTestFinished(async () => {
    await cluster.stop();
    expect(exits).toEqual([]);
  });
  const people = new People();
  const leader = await cluster.leader();
  expect(await people.add(leader)).toBe('done');
  return { cluster, leader, people };
}

const free = ({ folder }: NodeProcess): void => rmSync(join(folder, 'ballast'));

const untilFull = (node: NodeProcess, isFull = true) =>
  expect
    .poll(async () => JSON.stringify((await healthOf(node))['degraded']).includes('disk is full'), patiently)
    .toBe(isFull);

/** Takes the reserve away too, like a disk that has been full for long. */
function fillAll({ folder }: NodeProcess): void {
  fill(folder);
  rmSync(join(folder, 'reserve'));
  fill(folder);
}

describe.runIf(mayMount)('on a full disk', { timeout: 120_000 }, () => {
  test('a node serves reads, refuses mutations and tells the operator, also after restarts', async () => {
    const { cluster, leader: node, people } = await startOnSmallDisks(1);
    fill(node.folder);
    await untilFull(node);
    expect(await (await fetch(`${node.url}/metrics`)).text()).toMatch(/^instaface_disk_full\S* 1$/m);
    expect(readFileSync(`${node.folder}.output`, 'utf8')).toContain('"code":"DISK_FULL"');
    for (const end of [() => node.stop(10_000), () => node.kill(), () => node.stop(10_000)]) {
      const { errors } = await ask(node.url, create, { handle: 'refused' });
      expect(errors?.[0]?.extensions).toMatchObject({ code: 'DATABASE_UNAVAILABLE', reason: 'DISK_FULL' });
      await end();
      fill(node.folder);
      node.start();
      await cluster.waitUntilReady(patiently.timeout);
      fill(node.folder);
      await people.expectAt(node);
    }
    free(node);
    await expect.poll(() => people.add(node), patiently).toBe('done');
    await untilFull(node, false);
    await people.expectAt(node);
  });

  test('a node that fills the disk itself uses most of it, and all its data can be read', async () => {
    const { leader: node, people } = await startOnSmallDisks(1);
    writeFileSync(join(node.folder, 'ballast'), Buffer.alloc(20 * 2 ** 20));
    const outcomes = new Set<string>();
    while (!outcomes.has('DISK_FULL')) for (const outcome of await people.addMany(node)) outcomes.add(outcome);
    expect(outcomes).toEqual(new Set(['done', 'DISK_FULL']));
    await people.expectAt(node);
    expect(statfsSync(node.folder).bavail * statfsSync(node.folder).bsize).toBeLessThan(8 * 2 ** 20);
    free(node);
    await expect.poll(() => people.add(node), patiently).toBe('done');
  });

  test('mutations that are under way are answered truly, even without a reserve', async () => {
    const { leader: node, people } = await startOnSmallDisks(1);
    for (let round = 0; round < 3; round++) {
      const writing = (async () => {
        while (!(await people.addMany(node)).has('DISK_FULL'));
      })();
      await people.add(node);
      fillAll(node);
      await writing;
      await askForData(node.url, '{ user(handle: "nobody") { id } }');
      free(node);
      await untilFull(node, false);
      await people.expectAt(node);
    }
  });

  test('a node without a reserve waits for space, and says so', async () => {
    const { cluster, leader: node, people } = await startOnSmallDisks(1);
    await node.stop(10_000);
    fillAll(node);
    node.start();
    await expect.poll(async () => JSON.stringify(await node.health(1_000)), patiently).toContain('the disk is full');
    free(node);
    await cluster.waitUntilReady(patiently.timeout);
    await people.expectAt(node);
  });

  test('a node that first starts there tells why it refuses mutations', async () => {
    const { cluster, leader: node, people } = await startOnSmallDisks(1);
    await node.stop(10_000);
    for (const name of readdirSync(node.folder)) rmSync(join(node.folder, name), { recursive: true });
    const { bavail, frsize } = statfsSync(node.folder);
    writeFileSync(join(node.folder, 'ballast'), Buffer.alloc(bavail * frsize - 2 ** 20));
    node.start();
    await expect.poll(() => people.add(node), patiently).toBe('DISK_FULL');
    free(node);
    await cluster.waitUntilReady(patiently.timeout);
    await expect.poll(() => people.add(node), patiently).toBe('done');
  });

  test('copies of the pages leave the space that the node needs', async () => {
    const [dataFolder, pages] = [testFolder(), testFolder()];
    mountSmall(dataFolder);
    onTestFinished(() => void execFileSync('umount', ['--lazy', dataFolder]));
    mkdirSync(join(pages, 'assets'));
    for (const name of ['one-Bx7kQ2mP.js', 'two-C9aLr4Zt.js'])
      writeFileSync(join(pages, 'assets', name), Buffer.alloc(23 * 2 ** 20));
    await keepAssets({ dataFolder, pages });
    expect(readdirSync(join(dataFolder, 'pages'))).toHaveLength(1);
  });

  test('jobs wait, and then run once', async () => {
    const [app, runs] = [testFolder(), testFolder()];
    const schema = join(app, 'instaface.graphql');
    writeFileSync(schema, 'extend type Mutation { start: Boolean }');
    writeFileSync(
      join(app, 'instaface.functions.mjs'),
      `import { writeFileSync } from 'node:fs';
       export const start = (_, graph) => void graph.later(note, {}, { at: new Date(graph.now.getTime() + 3000) });
       export const note = async () => writeFileSync(${JSON.stringify(runs)} + '/' + Math.random(), '');`,
    );
    const { leader: node } = await startOnSmallDisks(1, { INSTAFACE_SCHEMA: schema });
    await askForData(node.url, 'mutation { start }');
    fill(node.folder);
    const jobs = async () =>
      (await askForData<{ jobs: { nodes: { at: string }[] } }>(node.url, '{ jobs { nodes { at } } }')).jobs.nodes;
    await waitFor(
      'the job to be overdue',
      async () => Date.parse((await jobs())[0]?.at ?? '') < Date.now() - 3_000,
      patiently.timeout,
    );
    expect(readdirSync(runs)).toEqual([]);
    free(node);
    await expect.poll(jobs, patiently).toEqual([]);
    expect(readdirSync(runs)).toHaveLength(1);
  });

  test('a cluster goes on while a majority has space, and refuses mutations otherwise', async () => {
    const { cluster, leader: first, people } = await startOnSmallDisks(3);
    fillAll(first);
    await expect.poll(async () => (await cluster.leader()) === first, patiently).toBe(false);
    const second = await cluster.leader();
    expect(await people.add(first)).toBe('done');
    const isBehind = async (): Promise<boolean> => {
      expect(await people.addMany(second)).toEqual(new Set(['done']));
      return JSON.stringify((await healthOf(first))['reasons']).includes('cannot follow the log');
    };
    while (!(await isBehind()));

    const third = cluster.nodes.find((node) => node !== first && node !== second) ?? expect.fail('no third node');
    fill(third.folder);
    await expect.poll(() => people.add(second), patiently).toBe('DISK_FULL');
    expect(await people.add(third)).toBe('DISK_FULL');
    await people.expectAt(third);
    free(first);
    await expect.poll(() => people.add(third), patiently).toBe('done');
    await cluster.waitUntilReady(patiently.timeout);
    for (const node of cluster.nodes) await people.expectAt(node);
  });
});
