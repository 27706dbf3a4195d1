// Goal: the data of every released version opens completely: a compacted log, a node that joined later, a declared type, recorded keys, and a
// deletion of which some of five commits were made. Method: the folders are kept in `tests/fixtures`, with the answers that their API gave.
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { addNode, removeNode } from '#server/command-line/cluster-commands.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { openStore } from '#server/store/open-store.ts';
import { ask, askForData, askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import type { TestCluster } from '#tests/support/cluster/cluster-process.ts';
import {
  fixtureNames,
  joinedNodeOptions,
  readContents,
  readFixture,
  settingsWithoutAccounts,
  untilLeavingIsDeleted,
} from '#tests/support/stored-data/data-fixture.ts';
import { listsOfPrints, readPrints, type PrintEdge } from '#tests/support/stored-data/fixture-gallery.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { copyProgram } from '#tests/support/stored-data/program-copy.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { waitFor } from '#tests/support/wait.ts';
import { fewerInCi } from '#tests/support/tiers.ts';

/** All statuses, also those whose authors have been deleted. */
const statuses = {
  'v0.1': 0,
  'log-2': 706,
  'log-2-search': 704,
  accounts: 617,
  archive: 628,
  pictures: 610,
  strict: 624,
  files: 614,
  triggers: 630,
  jobs: 631,
  rights: 631,
} as const;

describe.each(fewerInCi(2, fixtureNames))('the data of %s', (name) => {
  const fixture = readFixture(name);
  const { entities: photos } = fixture.contents;

  let cluster: TestCluster;

  beforeAll(async () => {
    // Node compiles each copy of the program anew.
    const needsCopy = Object.keys(fixture.schemaFiles).length > 0;
    const env = settingsWithoutAccounts(fixture);
    cluster = await startSteadyCluster({
      data: fixture.data,
      ...(needsCopy && { program: copyProgram(fixture.schemaFiles).program }),
      env,
      overrides: ({ nth }) => ({ env: { ...env, ...(nth === 1 && sqlOnly) } }),
    });
  });
  afterAll(async () => {
    await cluster?.stop();
  });

  async function codeOfCreating(type: string, properties: object): Promise<unknown> {
    const create = 'mutation Create($input: CreateEntityInput!) { createEntity(input: $input) { commit { index } } }';
    const { errors } = await ask(cluster.urls[1] ?? '', create, { input: { type, properties } });
    return errors?.[0]?.extensions?.['code'];
  }

  test('every node answers like the former version', async () => {
    await untilLeavingIsDeleted(cluster.urls[0] ?? '', fixture);
    for (const node of cluster.nodes) expect(await readContents(node.url, fixture)).toEqual(fixture.contents);
    expect(fixture.contents.users.nodes.length).toBeGreaterThan(10);
  });

  test('people are found by misspelt words, once the index is built', async () => {
    const query = '{ searchUsers(text: "writen") { nodes { handle } } }';
    for (const url of cluster.urls) {
      const found = await askUntilAnswered<{ searchUsers: { nodes: readonly { handle: string }[] } }>(url, query);
      expect(found.searchUsers.nodes).toContainEqual({ handle: 'written' });
    }
  });

  test('all people are sorted by their handles, once the index is built', async () => {
    const query = '{ users(first: 1000, orderBy: { handle: DESC }) { totalCount nodes { handle } } }';
    for (const url of cluster.urls) {
      const { users } = await askUntilAnswered<{ users: { totalCount: number; nodes: { handle: string }[] } }>(
        url,
        query,
      );
      expect(users.nodes).toHaveLength(users.totalCount);
      expect(users.nodes).toEqual(users.nodes.toSorted((one, other) => other.handle.localeCompare(one.handle, 'en')));
    }
  });

  test('handles that were taken are still taken', async () => {
    expect(await codeOfCreating('User', { handle: 'written', name: 'Written later' })).toBe('CONFLICT');
  });

  if (existsSync(fixture.cursors))
    test.each(Object.entries(listsOfPrints))(
      'a stored cursor leads to the entries after its own: %s',
      async (kind, list) => {
        const stored: Readonly<Record<string, readonly PrintEdge[]>> = JSON.parse(
          readFileSync(fixture.cursors, 'utf8'),
        );
        for (const url of cluster.urls) {
          const titlesAfter = async (cursor: string | null) =>
            (await readPrints(url, list, cursor)).map(({ node }) => node.title);
          const all = await titlesAfter(null);
          expect(stored[kind]).toHaveLength(all.length);
          for (const { cursor, node } of stored[kind] ?? [])
            expect(await titlesAfter(cursor), node.title).toEqual(all.slice(all.indexOf(node.title) + 1));
        }
      },
    );

  // The first release had no types of one's own, and no members that join later.
  if (photos === undefined) return;

  test('the unfinished deletion is completed', async () => {
    const [url = ''] = cluster.urls;
    await untilLeavingIsDeleted(url, fixture);
    expect(photos.nodes).toHaveLength(3);
    // The statuses of the deleted user stay, without an author and without the user's likes.
    const { entities } = await askForData<{ entities: { totalCount: number; nodes: readonly unknown[] } }>(
      url,
      '{ entities(type: "Status", first: 600) { totalCount nodes { ... on Status { author { id } likedBy(first: 1) { totalCount } } } } }',
    );
    expect(entities.totalCount).toBe(statuses[name]);
    expect(entities.nodes).toEqual(Array.from({ length: 600 }, () => ({ author: null, likedBy: { totalCount: 0 } })));
  });

  test('keys of a declared type that were taken are still taken', async () => {
    expect(await codeOfCreating('Photo', { url: 'https://photos.example/1' })).toBe('CONFLICT');
    expect(await codeOfCreating('Photo', { url: 'https://photos.example/9' })).toBeUndefined();
  });

  test('the node that joined later continues with its folder at another address', async () => {
    const [first] = cluster.nodes;
    if (first === undefined) throw new Error('a cluster has a node');
    const id = 'n4';
    const [port = 0, peerPort = 0] = await freePorts(2);
    const node = new NodeProcess({ ...first.options, ...joinedNodeOptions(first.options, { id, port, peerPort }) });
    onTestFinished(() => node.stop(10_000));
    const target = { urls: cluster.urls, json: false };
    await removeNode(target, id);
    node.start();
    await waitFor('n4 to answer', async () => (await node.health(1_000)) !== null, 60_000);
    await addNode(target, { id, peerUrl: `127.0.0.1:${peerPort}`, publicUrl: node.url, voter: true });
    await waitFor('n4 to be ready', async () => (await node.health(1_000))?.ready === true, 60_000);
    expect((await readContents(node.url, fixture)).users).toEqual(fixture.contents.users);
  });

  test('recorded idempotency keys still return their outcomes', async () => {
    const folder = testFolder();
    const file = join(folder, 'graph.db');
    cpSync(join(fixture.data, 'graph.db'), file);
    const log = { info: () => {}, warn: () => {} };
    const store = openStore(`sqlite:${file}`, { timeoutMs: 10_000, log });
    onTestFinished(() => store.close());
    await store.open();
    const { mutations } = await store.read({ keys: [], queries: [], mutations: ['written:user', 'written:never'] });
    expect(mutations).toMatchObject([
      { key: 'written:user', outcome: { kind: 'done', results: [{ type: 'User', changed: true }] } },
      null,
    ]);
  });
});
