// Goal: a cluster of the former release is upgraded to this version while it serves. Method: the original program of that release continues
// with data that it wrote. Its nodes are replaced one by one under load. In each mixture a new and an old node lead for a while.
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import type { NodeProcessOptions } from '#server/command-line/start/node-process.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { download } from '#server/modules/files/testing/photos.ts';
import { sendRows } from '#server/modules/undelete/send-rows.ts';
import { openBackupRows } from '#server/store/backup-rows.ts';
import { untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { ask, askUntilAnswered, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import {
  formerRelease,
  readContents,
  readFixture,
  settingsWithoutAccounts,
  untilLeavingIsDeleted,
} from '#tests/support/stored-data/data-fixture.ts';
import { listsOfPrints, readPrints } from '#tests/support/stored-data/fixture-gallery.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { RollingCluster } from '#tests/support/scenarios/replace-nodes.ts';
import {
  createPersonToFind,
  silentMisses,
  untilSearchIsBuilt,
} from '#tests/support/scenarios/search-during-upgrade.ts';
import { createAuthor, checkJournal, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { waitFor } from '#tests/support/wait.ts';

const stepMsMax = 60_000;

function sendPicture(url: string): Promise<Response> {
  return fetch(`${url}/pictures`, { method: 'POST', headers: { 'content-type': 'image/gif' }, body: 'GIF89a' });
}

function newPicture(url: string, name: string): Promise<string> {
  const client = connect([url]);
  return client.sendPicture(Buffer.from(`GIF89a ${name}`)).finally(() => client.close());
}

function takeDown(url: string, address: string) {
  return ask(url, 'mutation ($address: String!) { takeDownFile(address: $address) { index } }', { address });
}

function undeleteNothing(url: string, file: string): Promise<number> {
  const backup = openBackupRows(file);
  return sendRows([], { client: connect([url]), backup, sendFiles: async () => {}, onLeftOut: () => {} }).finally(
    backup.close,
  );
}

/** Asks each page at the next node, so that cursors pass between the versions, and between memory and SQL. */
async function pagesOfUsers(urls: readonly string[]): Promise<readonly object[]> {
  const query = `query ($after: String) @read(consistency: LINEARIZABLE) {
    users(orderBy: { createdAt: ASC }, first: 2, after: $after) { nodes { handle } pageInfo { endCursor } } }`;
  const pages: { readonly users: { readonly pageInfo: { readonly endCursor: string } } }[] = [];
  for (let nth = 0; nth < 5; nth++) {
    const after = pages.at(-1)?.users.pageInfo.endCursor;
    pages.push(await askUntilAnswered(urls[nth % urls.length] ?? '', query, { after }));
  }
  return pages;
}

/** The same for the timeline of a user. */
async function pagesOfTimeline(urls: readonly string[], id: string): Promise<readonly object[]> {
  const query = `query ($id: ID!, $before: String) @read(consistency: LINEARIZABLE) {
    user(id: $id) { timeline(last: 2, before: $before) { edges { cursor node { kind } } pageInfo { startCursor } } } }`;
  const pages: { readonly user: { readonly timeline: { readonly pageInfo: { readonly startCursor: string } } } }[] = [];
  for (let nth = 0; nth < 4; nth++) {
    const before = pages.at(-1)?.user.timeline.pageInfo.startCursor;
    pages.push(await askUntilAnswered(urls[nth % urls.length] ?? '', query, { id, before }));
  }
  return pages;
}

/** Nodes of 0.9.0 have no index of names. One of this version sorts by them, from memory or once the leader has built it. */
async function expectSortedNames(url: string): Promise<void> {
  const query =
    '{ all: users(first: 1000) { nodes { name } } sorted: users(first: 1000, orderBy: { name: ASC }) { nodes { name } } }';
  type Names = { readonly nodes: readonly { readonly name: string }[] };
  const { all, sorted } = await askUntilAnswered<{ all: Names; sorted: Names }>(url, query);
  expect(sorted.nodes).toEqual(all.nodes.toSorted((one, other) => one.name.localeCompare(other.name, 'en')));
}

/** Each node lists all prints, and goes on from its own cursor. */
async function expectAllPrints(urls: readonly string[]): Promise<void> {
  for (const url of urls)
    for (const list of Object.values(listsOfPrints)) {
      const edges = await readPrints(url, list);
      expect(edges, list).toHaveLength(6);
      const rest = await readPrints(url, list, edges[1]?.cursor);
      expect(
        rest.map(({ node }) => node),
        list,
      ).toEqual(edges.slice(2).map(({ node }) => node));
    }
}

test('nodes of the former release are replaced one by one under load, and nothing is lost', async () => {
  const fixture = readFixture(formerRelease);
  const old = unpackProgram(fixture.program);
  const cluster = new RollingCluster(
    await startSteadyCluster({ data: fixture.data, program: old.program, env: fixture.env }),
  );
  onTestFinished(() => cluster.stop());
  const { urls } = cluster;
  await untilLeavingIsDeleted(urls[0] ?? '', fixture);
  expect(await readContents(urls[0] ?? '', fixture)).toEqual(fixture.contents);

  await createPersonToFind(urls[0] ?? '');
  const author = await createAuthor((await cluster.leader()).url);
  const sortedUsers = await pagesOfUsers([(await cluster.leader()).url]);
  const journal = join(cluster.folder, 'journal.jsonl');
  const client = new RecordingClient({ urls, author, journal, inFlight: 4, requestTimeoutMs: 5_000, pauseMs: 10 });
  client.start();
  const progress = async (): Promise<void> => {
    const acknowledged = client.acknowledgedAtMs.length;
    await waitFor('writes to continue', () => client.acknowledgedAtMs.length > acknowledged + 50, stepMsMax);
  };
  /** Repeats the request, because the target may lag at the moment. */
  const lead = async (id: string): Promise<void> => {
    await waitFor(
      `${id} to lead`,
      async () => {
        const leader = await cluster.leader();
        if (leader.options.id === id) return true;
        await ask(leader.url, 'mutation ($to: ID!) { transferLeadership(to: $to) { term } }', { to: id });
        return false;
      },
      stepMsMax,
    );
    await progress();
  };

  await progress();
  const timeline = await pagesOfTimeline([(await cluster.leader()).url], author);
  const thisProgram = (options: NodeProcessOptions): NodeProcessOptions => ({
    ...options,
    program: ownProgram,
    env: { ...options.env, ...settingsWithoutAccounts(fixture), ...(options.id === 'n2' && sqlOnly) },
  });
  await cluster.replaceEach(thisProgram, async (node) => {
    // Each new node copies the cache of another one, which for the first runs the former release.
    await untilPreloaded(node.url);
    expect(
      node
        .lastLines(1_000)
        .split('\n')
        .filter((line) => line.includes('holds the whole graph')),
    ).toContainEqual(expect.stringMatching(/"from":"n\d"/));
    await lead(node.options.id);
    expect((await sendPicture(node.url)).status).toBe(201);
    const picture = await newPicture(node.url, node.options.id);
    expect((await takeDown(node.url, picture)).errors).toBeUndefined();
    for (const url of urls) await expect.poll(() => download(url, picture), { timeout: stepMsMax }).toBe(404);
    expect(await silentMisses(urls)).toEqual([]);
    expect(await pagesOfUsers(urls)).toEqual(sortedUsers);
    expect(await pagesOfTimeline(urls, author)).toEqual(timeline);
    await expectAllPrints(urls);
    await expectSortedNames(node.url);
    // The last node to be replaced.
    await lead('n3');
    // A leader of the former release writes no index of names, so the next one must add this person.
    const create = 'mutation ($input: CreateUserInput!) { createUser(input: $input) { commit { index } } }';
    await askUntilAnswered(node.url, create, {
      input: { handle: `beside-${node.options.id}`, name: 'Aaron', idempotencyKey: node.options.id },
    });
    expect((await takeDown(node.url, await newPicture(node.url, `${node.options.id} again`))).errors).toBeUndefined();
    for (const url of urls) expect(await undeleteNothing(url, fixture.backup)).toBe(0);
    await expectAllPrints(urls);
    expect(await silentMisses(urls)).toEqual([]);
  });
  await client.stop();
  for (const url of urls) await untilSearchIsBuilt(url);
  for (const url of urls) await expectSortedNames(url);
  const written = readJournal(journal);
  for (const url of urls) expect(await checkJournal(url, author, written)).toMatchObject({ lost: [], doubled: [] });
  const { users, entities } = await readContents(urls[1] ?? '', fixture);
  const names = users.nodes.map((user) => JSON.stringify(user));
  for (const user of fixture.contents.users.nodes) expect(names).toContain(JSON.stringify(user));
  expect(entities).toEqual(fixture.contents.entities);
}, 480_000);
