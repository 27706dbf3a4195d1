// Goal: a new entity type needs only a file in schema/. Method: a cluster under load is moved, node by node, to a copy of the program with
// one more file, that of docs/reference/types.md. Then the type is used at every node, each step at another one, only through GraphQL.
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { ask, askForData, startSteadyCluster, TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { followByWebSocket } from '#tests/support/cluster/followers.ts';
import { CommandProcess } from '#tests/support/command-process.ts';
import { copyProgram, type ProgramCopy } from '#tests/support/stored-data/program-copy.ts';
import { createAuthor, checkJournal, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import { codeBlocks } from '#tests/support/docs-blocks.ts';
import { waitFor } from '#tests/support/wait.ts';

const root = resolve(import.meta.dirname, '../..');
const [block] = codeBlocks(join(root, 'docs/reference/types.md'), { chapter: 'Declare', language: 'graphql' });
const photos = block?.text ?? '';
const stopMsMax = 10_000;

let before: TestCluster;
let cluster: TestCluster;
let copy: ProgramCopy;
let ann: string;
let bob: string;

beforeAll(async () => {
  before = await startSteadyCluster();
  cluster = before;
  copy = copyProgram({ 'photos.graphql': photos });
});
afterAll(async () => {
  await Promise.all([before?.stop(), cluster?.stop()]);
});

interface Made {
  readonly entity: { readonly id: string };
}

function url(nth: number): string {
  const { urls } = cluster;
  return urls[nth % urls.length] ?? '';
}

const inputs = { createEntity: 'CreateEntityInput', addAssociation: 'AssociationInput', deleteEntity: 'DeleteInput' };
type Field = keyof typeof inputs;

function mutation(field: Field, take: string): string {
  return `mutation ($input: ${inputs[field]}!) { ${field}(input: $input) { ${take} } }`;
}

/** Writes at one node. From then on `read` includes the write at every node. */
async function write<Payload>(
  at: number,
  field: Field,
  input: Readonly<Record<string, unknown>>,
  take: string,
): Promise<Payload> {
  const data = await askForData<Record<string, Payload>>(url(at), mutation(field, take), { input });
  return data[field] as Payload;
}

async function refusal(field: Field, input: Readonly<Record<string, unknown>>): Promise<unknown> {
  const { errors } = await ask(url(1), mutation(field, 'commit { index }'), { input });
  return errors?.[0]?.extensions?.['code'];
}

function read<Data>(at: number, selection: string): Promise<Data> {
  return askForData<Data>(url(at), `query @read(consistency: LINEARIZABLE) { ${selection} }`);
}

async function photo(at: number, nth: number): Promise<string> {
  const properties = { caption: `photo ${nth}`, url: `https://photos.example/${nth}`, width: 640 };
  const { entity } = await write<Made>(at, 'createEntity', { type: 'Photo', properties }, 'entity { id }');
  return entity.id;
}

test('a rolling restart with the new type loses nothing under load', async () => {
  const author = await createAuthor((await before.leader()).url);
  const journal = join(before.folder, 'journal.jsonl');
  const { urls } = before;
  const client = new RecordingClient({ urls, author, journal, inFlight: 4, requestTimeoutMs: 5_000, pauseMs: 5 });
  client.start();
  const after: NodeProcess[] = [];
  cluster = new TestCluster(before.folder, after);
  for (const node of before.nodes) {
    const acknowledged = client.acknowledgedAtMs.length;
    await waitFor('writes to go on', () => client.acknowledgedAtMs.length > acknowledged + 20, 30_000);
    await node.stop(stopMsMax);
    const next = new NodeProcess({ ...node.options, program: copy.program });
    after.push(next);
    next.start();
    await cluster.waitUntilReady();
  }
  await client.stop();
  const written = readJournal(journal);
  for (const each of urls) expect(await checkJournal(each, author, written)).toMatchObject({ lost: [], doubled: [] });
});

test('its entities can be created, found by key, linked, paged, and counted from both ends', async () => {
  [ann, bob] = [await createAuthor(url(0)), await createAuthor(url(1))];
  const ids: string[] = [];
  for (let nth = 0; nth < 5; nth += 1) {
    const id = await photo(nth, nth);
    ids.push(id);
    await write(nth + 1, 'addAssociation', { from: ann, type: 'User.photos', to: id }, 'commit { index }');
    await write(nth + 2, 'addAssociation', { from: id, type: 'Photo.tags', to: bob }, 'commit { index }');
  }
  for (let at = 0; at < cluster.urls.length; at += 1) {
    const { entity } = await read<{ entity: unknown }>(
      at,
      'entity(type: "Photo", key: "https://photos.example/3") { id ... on Photo { caption width owner { id } tags(first: 5) { totalCount nodes { id } } } }',
    );
    expect(entity).toEqual({
      id: ids[3],
      caption: 'photo 3',
      width: 640,
      owner: { id: ann },
      tags: { totalCount: 1, nodes: [{ id: bob }] },
    });
    const page = `totalCount nodes { url } pageInfo { hasNextPage endCursor }`;
    interface Page {
      readonly totalCount: number;
      readonly nodes: readonly { readonly url: string }[];
      readonly pageInfo: { readonly hasNextPage: boolean; readonly endCursor: string };
    }
    const first = await read<{ node: { photos: Page } }>(
      at,
      `node(id: "${ann}") { ... on User { photos(first: 3) { ${page} } } }`,
    );
    const { endCursor } = first.node.photos.pageInfo;
    const rest = await read<{
      node: { photos: Page };
      associations: { totalCount: number; edges: readonly { node: { id: string } }[] };
    }>(
      at,
      `node(id: "${ann}") { ... on User { photos(first: 3, after: "${endCursor}") { ${page} } } } ` +
        `associations(from: "${bob}", type: "Photo.tags.inverse", first: 2) { totalCount edges { node { id } } }`,
    );
    expect([first.node.photos.totalCount, first.node.photos.pageInfo.hasNextPage]).toEqual([5, true]);
    expect([...first.node.photos.nodes, ...rest.node.photos.nodes].map((node) => node.url)).toEqual(
      [4, 3, 2, 1, 0].map((nth) => `https://photos.example/${nth}`),
    );
    // The inverse of `tags` exists although no field declares it.
    expect(rest.associations).toEqual({ totalCount: 5, edges: [{ node: { id: ids[4] } }, { node: { id: ids[3] } }] });
  }
});

test('lists and exports contain all its entities, with their associations', async () => {
  expect(await read(0, 'entities(type: "Photo") { totalCount }')).toEqual({ entities: { totalCount: 5 } });
  const file = join(cluster.folder, 'graph.jsonl');
  const args = ['export', file, '--url', cluster.urls.join(',')];
  const { code, stderr } = await new CommandProcess(args, { program: copy.program }).ended;
  expect([code, stderr]).toEqual([0, '']);
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  const counts = ['Photo', 'Photo.owner', 'Photo.tags'].map(
    (type) => lines.filter((line) => (JSON.parse(line) as { readonly type?: string }).type === type).length,
  );
  expect(counts).toEqual([5, 5, 5]);
});

test('entities and associations that its declaration does not allow are refused with a code', async () => {
  const taken = { caption: 'again', url: 'https://photos.example/0' };
  expect(await refusal('createEntity', { type: 'Photo', properties: taken })).toBe('CONFLICT');
  const wrongType = { caption: 'a', url: 'https://photos.example/w', width: 'wide' };
  expect(await refusal('createEntity', { type: 'Photo', properties: wrongType })).toBe('BAD_INPUT');
  const incomplete = { url: 'https://photos.example/i' };
  expect(await refusal('createEntity', { type: 'Photo', properties: incomplete })).toBe('BAD_INPUT');
  const { entity } = await read<{ entity: { id: string } }>(
    0,
    'entity(type: "Photo", key: "https://photos.example/0") { id }',
  );
  // The photo has an owner already, and `owner` is not a list.
  expect(await refusal('addAssociation', { from: bob, type: 'User.photos', to: entity.id })).toBe('CONFLICT');
  expect(await refusal('addAssociation', { from: entity.id, type: 'Photo.owner', to: bob })).toBe('CONFLICT');
  expect(await refusal('addAssociation', { from: bob, type: 'friend', to: entity.id })).toBe('BAD_INPUT');
});

test('clients can subscribe to its lists, and deleting an entity also deletes its edges both ways', async () => {
  const follower = followByWebSocket({ urls: cluster.urls, from: ann, type: 'User.photos' });
  onTestFinished(() => follower.stop());
  const id = await photo(0, 9);
  await write(1, 'addAssociation', { from: id, type: 'Photo.owner', to: ann }, 'commit { index }');
  await waitFor('the new photo to be received', () => follower.received.some(({ to }) => to === id));
  const countBefore = follower.received.length;
  await write(2, 'deleteEntity', { id }, 'commit { index }');
  await waitFor('its end to be received', () => follower.received.slice(countBefore).some(({ to }) => to === id));
  for (let at = 0; at < cluster.urls.length; at += 1) {
    expect(
      await read(
        at,
        `entity(type: "Photo", key: "https://photos.example/9") { id } user(id: "${ann}") { photos(first: 1) { totalCount } }`,
      ),
    ).toEqual({ entity: null, user: { photos: { totalCount: 5 } } });
  }
  expect(follower.failures).toEqual([]);
});

test('the tests that read the schema pass with the new type', { timeout: 600_000 }, () => {
  const vitest = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--config', join(root, 'vitest.config.ts')];
  const all = globSync('{schema/**,server/gateway/resolvers}/*.test.ts', { cwd: copy.folder });
  // Its own types have the name of the new one.
  const suites = all.filter((file) => !file.endsWith('several-types.test.ts'));
  // These tests must not enter the totals of the outer run.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^TEST_\w+_FILE$/.test(name)));
  // Each worker loads and optimizes the whole server again.
  const options = ['--reporter', 'dot', '--maxWorkers', '2'];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...vitest, ...options, ...suites], {
    cwd: copy.folder,
    encoding: 'utf8',
    env,
    timeout: 540_000,
  });
  expect(status, `${stdout}\n${stderr}`).toBe(0);
  expect(stdout).toMatch(/Tests .*\d{3} passed/);
});

test('a node refuses to start with contradictory types, and reports the location', async () => {
  const contradiction = copyProgram({
    'albums.graphql': `type Album @entity { shownTo: [User!]! @association(type: "shownto", inverse: "sees") }
extend type User { sees: [Album!]! @association(type: "sees", inverse: "shown") }
`,
  });
  const flags = ['--id', 'n1', '--port', '0', '--data', join(cluster.folder, 'never')];
  const { code, stderr } = await new CommandProcess(['node', ...flags], { program: contradiction.program }).ended;
  expect(stderr).toMatch(/^SCHEMA_CONTRADICTION: albums\.graphql:\d: .*sees/);
  expect(code).toBe(1);
});
