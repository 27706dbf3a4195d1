// Goal: an exported graph is the same after its import, even if the import was interrupted. Method: two real clusters, which are compared
// through the API. Entities are identified by handle and text, since their ids differ.
import { createReadStream, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { connect } from '#server/client/client.ts';
import { textLines } from '#server/import-export/text/text-lines.ts';
import { DiskMap } from '#server/import-export/transfer/disk-map.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { readLine } from '#server/import-export/transfer/graph-file.ts';
import type { ImportOptions } from '#server/import-export/transfer/import-source.ts';
import { runCommand } from '#tests/support/command-process.ts';
import { importEdges, importGraph } from '#tests/support/graphs/import-graph.ts';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { waitFor } from '#tests/support/wait.ts';

const folder = testFolder();
const file = join(folder, 'graph.jsonl');
const onProgress = (): void => {};

let source: TestCluster;
let target: TestCluster;

beforeAll(async () => {
  source = await startSteadyCluster();
  target = await startSteadyCluster({ nodes: 1 });
});
afterAll(async () => {
  await source?.stop();
  await target?.stop();
});

const people = 250;
const time = (nth: number): string => new Date(1_600_000_000_000 + nth * 1_001).toISOString();

/**
 * Writes a graph with more friends than a page holds, equal and unequal times, properties on everything, and a status whose author is
 * deleted.
 */
async function fill(url: string): Promise<void> {
  const pictures = await Promise.all(pictureFiles.map((file) => connect(url).sendPicture(file)));
  const batch = 'mutation Fill($input: BatchInput!) { batch(input: $input) { ids commit { index } } }';
  const send = async (operations: readonly object[]): Promise<readonly string[]> => {
    const data = await askForData<{ batch: { ids: readonly string[] } }>(url, batch, { input: { operations } });
    return data.batch.ids;
  };
  const user = (nth: number): object => ({
    createEntity: {
      type: 'User',
      properties: { handle: `u${nth}`, name: `Ünïcode ${nth} 👋`, tags: [nth, null, { deep: '\u2028' }] },
    },
  });
  const users = await send(Array.from({ length: people }, (_, nth) => user(nth)));
  const statuses = await send(
    Array.from({ length: 120 }, (_, nth) => ({
      createEntity: { type: 'Status', properties: { text: `status ${nth}`, mood: nth / 7 } },
    })),
  );
  await send([
    { updateEntity: { id: users[7], properties: { picture: pictures[0] } } },
    { updateEntity: { id: users[8], properties: { picture: pictures[0] } } },
    { updateEntity: { id: statuses[9], properties: { pictures } } },
  ]);
  await send(
    users.slice(1).map((to, nth) => ({
      addAssociation: { from: users[0], type: 'friend', to, time: time(nth % 60), properties: { since: nth } },
    })),
  );
  await send(
    statuses.flatMap((to, nth) => [
      { addAssociation: { from: users[nth % 3], type: 'posted', to, time: time(nth), properties: { from: 'phone' } } },
      { addAssociation: { from: users[nth], type: 'likes', to, time: time(nth) } },
      { addAssociation: { from: users[nth + 1], type: 'likes', to, properties: { with: 'love' } } },
    ]),
  );
  await askForData(url, 'mutation Gone($id: ID!) { deleteEntity(input: { id: $id }) { deletedId } }', { id: users[2] });
}

/** Each has another content, and as many bytes as a picture may have. */
const pictureFiles = ['face', 'sea', 'sun'].map(
  (name) => new Blob([`GIF89a${name}`.padEnd(300_000, name)], { type: 'image/gif' }),
);

async function expectPictures({ urls }: TestCluster): Promise<void> {
  const { statuses } = await askForData<{ statuses: { nodes: readonly { pictures: readonly string[] | null }[] } }>(
    urls[0] ?? '',
    '{ statuses(first: 200) { nodes { pictures } } }',
  );
  const addresses = statuses.nodes.flatMap(({ pictures }) => pictures ?? []);
  const files = await Promise.all(
    addresses.map(async (address) => Buffer.from(await (await fetch(`${urls[0]}/${address}`)).arrayBuffer())),
  );
  // As texts, since Vitest takes seconds to compare so many bytes.
  expect(files.map((file) => file.toString('latin1'))).toEqual(
    await Promise.all(pictureFiles.map((file) => file.text())),
  );
}

const contents = `query Contents @read(consistency: LINEARIZABLE) {
  users(first: 1000) { totalCount nodes { handle name properties
    friends(first: 1000) { totalCount edges { time properties node { handle } } }
    statuses(first: 1000) { totalCount edges { time properties node { text } } }
    likes(first: 1000) { totalCount edges { time properties node { text } } } } }
  statuses(first: 1000) { nodes { text properties author { handle }
    likedBy(first: 1000) { totalCount edges { time properties node { handle } } } } } }`;

/**
 * The content of a cluster, for comparisons. Edges are sorted here, since edges of the same time are in the order of their ids, which
 * differ.
 */
async function contentsOf({ urls }: TestCluster): Promise<unknown> {
  const data = await askForData<unknown>(urls[0] ?? '', contents);
  return JSON.parse(JSON.stringify(data), (name: string, value: unknown) =>
    name === 'edges' && Array.isArray(value) ? value.map((edge) => JSON.stringify(edge)).toSorted() : value,
  );
}

test('an imported graph equals the exported one, even if the import was interrupted twice', async () => {
  await fill(source.urls[0] ?? '');
  const before = await contentsOf(source);
  // An election during the export is not a mutation, but it adds an entry to the log. Then the export is repeated.
  const exported = await waitFor(
    'an export of one moment',
    async () => {
      const summary = await exportGraph({ file, urls: source.urls, onProgress });
      return summary.isOneMoment ? summary : null;
    },
    60_000,
  );
  // 249 friendships less that of the deleted user; 80 statuses posted; each liked twice, two likes of it gone with that user.
  expect(exported).toMatchObject({
    entities: people - 1 + 120,
    associations: 248 + 80 + 240 - 2,
    leftOut: 0,
  });
  expect(readdirSync(folder)).toEqual(['graph.jsonl']);

  const { urls } = target;
  const interrupted: ImportOptions['onProgress'] = ({ stage }) => {
    if (stage !== 'bytes read') throw new Error('interrupted');
  };
  await expect(importGraph({ file, urls, onProgress: interrupted })).rejects.toThrow('interrupted');
  expect(existsSync(`${file}.progress`)).toBe(true);
  // Without its notes, the import sends everything again.
  rmSync(`${file}.progress`);
  await expect(importGraph({ file, urls, onProgress: interrupted })).rejects.toThrow('interrupted');
  const imported = await importGraph({ file, urls, onProgress });
  expect(imported).toMatchObject({ entities: exported.entities, associations: exported.associations });
  expect(imported.linesDoneBefore, 'the header and the entities').toBe(1 + exported.entities);
  expect(await contentsOf(target)).toEqual(before);
  await expectPictures(target);
  const bytesOfPictures = (3 * 300_000 * 4) / 3;
  expect(readFileSync(file).length, 'each picture is in the file once').toBeLessThan(bytesOfPictures * (1 + 1 / 3));
  expect(readdirSync(folder)).toEqual(['graph.jsonl']);

  // Now with the programs themselves: an export of the copy holds the same entities, in the order of their creation.
  const copy = join(folder, 'copy.jsonl.gz');
  const again = await instaface(['export', copy, '--url', urls.join(','), '--json']);
  expect(again).toMatchObject({ file: copy, entities: exported.entities, associations: exported.associations });
  expect([...readFileSync(copy).subarray(0, 2)], 'compressed, as its name says').toEqual([0x1f, 0x8b]);
  expect(await entitiesIn(copy)).toEqual(await entitiesIn(file));
  const repeated = await instaface(['import', file, '--format', 'jsonl', '--url', urls.join(','), '--json']);
  const { entities, associations } = exported;
  expect(repeated).toMatchObject({ entities, linesDoneBefore: 0, linesReplayed: entities + associations });
  expect(await contentsOf(target), 'a repeated import takes no effect').toEqual(before);
});

/** Runs the program and returns its answer, which is one line of JSON. */
async function instaface(args: readonly string[]): Promise<unknown> {
  const stdout = await runCommand(args);
  expect(stdout.trimEnd().split('\n')).toHaveLength(1);
  return JSON.parse(stdout);
}

/** The entities of a file, as an import reads them. */
async function entitiesIn(path: string): Promise<readonly unknown[]> {
  const entities: unknown[] = [];
  for await (const lines of textLines(path, createReadStream(path))) {
    for (const text of lines) {
      const line = readLine(text);
      if (line.kind === 'entity') entities.push({ type: line.type, properties: line.properties });
    }
  }
  return entities;
}

test('an export of a changing graph has no associations to entities outside the file', async () => {
  const [url = ''] = source.urls;
  const create =
    'mutation Add($input: CreateUserInput!) { createUser(input: $input) { user { id } commit { index } } }';
  const befriend = 'mutation Befriend($input: FriendshipInput!) { befriend(input: $input) { commit { index } } }';
  const first = await askForData<{ user: { id: string } }>(url, '{ user(handle: "u0") { id } }');
  const moving = join(folder, 'moving.jsonl');
  let added = 0;
  const addFriend = async (): Promise<void> => {
    const name = `new${added++}`;
    const made = await askForData<{ createUser: { user: { id: string } } }>(url, create, {
      input: { handle: name, name },
    });
    await askForData(url, befriend, { input: { user: first.user.id, friend: made.createUser.user.id } });
  };
  // The graph changes before each query of the export.
  const send = fetch;
  const spy = vi.spyOn(globalThis, 'fetch').mockImplementation(async (to, options) => {
    if (typeof options?.body === 'string' && !options.body.includes('mutation')) await addFriend();
    return send(to, options);
  });
  const summary = await exportGraph({ file: moving, urls: source.urls, onProgress }).finally(() => spy.mockRestore());
  expect(summary.isOneMoment).toBe(false);
  expect(Number(summary.lastIndex)).toBeGreaterThan(Number(summary.firstIndex));
  const lines = readFileSync(moving, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, string>);
  const ids = new Set(lines.filter(({ kind }) => kind === 'entity').map(({ id }) => id));
  const associations = lines.filter(({ kind }) => kind === 'association');
  expect(ids.size).toBe(summary.entities);
  expect(summary.entities).toBeGreaterThanOrEqual(people - 1 + 120);
  expect(associations.filter(({ from, to }) => !ids.has(from) || !ids.has(to))).toEqual([]);
});

test.each([
  ['cut off', (lines: string[]) => lines.slice(0, -1), /is incomplete: its end is missing/],
  ['with a line missing', (lines: string[]) => lines.toSpliced(-2, 1), /it should contain 369 entities and 566 /],
  [
    'with an end that is missing',
    (lines: string[]) => lines.toSpliced(1, 1),
    /line \d+: no entity of the file has the id/,
  ],
  [
    'with a broken line',
    (lines: string[]) => lines.toSpliced(3, 1, 'x'),
    /line 4, column 1: no JSON: unexpected token 'x'/,
  ],
  [
    'without its first line',
    (lines: string[]) => lines.slice(1),
    /line 1: the first line must be the only one of kind graph/,
  ],
])('a file %s is refused, and nothing is imported', async (name, change, message) => {
  const broken = join(folder, `${name}.jsonl`);
  writeFileSync(broken, change(readFileSync(file, 'utf8').split('\n').slice(0, -1)).join('\n'));
  const before = await contentsOf(target);
  await expect(importGraph({ file: broken, urls: target.urls, onProgress })).rejects.toThrow(message);
  expect(await contentsOf(target)).toEqual(before);
  expect(readdirSync(folder).filter((each) => each.endsWith('.progress'))).toEqual([]);
});

test('an interrupted import begins again if the file or the cluster is another one, and otherwise goes on', async () => {
  const statuses = join(folder, 'statuses.jsonl');
  const write = (text: string): void => {
    const lines = [
      { kind: 'graph', version: 1, cluster: 'c', index: '1' },
      { kind: 'entity', id: 'a', type: 'Status', properties: { text } },
      { kind: 'end', entities: 1, associations: 0 },
    ];
    writeFileSync(statuses, lines.map((line) => JSON.stringify(line)).join('\n'));
  };
  write('one');
  const options = { file: statuses, urls: target.urls };
  const stop: ImportOptions['onProgress'] = ({ stage }) => {
    if (stage !== 'bytes read') throw new Error('interrupted');
  };
  await expect(importGraph({ ...options, onProgress: stop })).rejects.toThrow('interrupted');
  const notes = readFileSync(`${statuses}.progress`);
  const linesDoneBefore = async (): Promise<number> => {
    const summary = await importGraph({ ...options, onProgress });
    writeFileSync(`${statuses}.progress`, notes);
    return summary.linesDoneBefore;
  };
  expect(await linesDoneBefore()).toBe(2);
  const map = new DiskMap(`${statuses}.progress`);
  map.set('progress', JSON.stringify({ ...JSON.parse(map.get('progress') ?? ''), cluster: 'another' }));
  map.close();
  expect(await linesDoneBefore()).toBe(0);
  write('two');
  expect(await linesDoneBefore()).toBe(0);
  rmSync(`${statuses}.progress`);
});

test('an interrupted import does not send the entities again that it has created', async () => {
  const many = join(folder, 'many.jsonl');
  const user = (nth: number): object => ({
    kind: 'entity',
    id: `${nth}`,
    type: 'User',
    properties: { handle: `many${nth}`, name: 'Many' },
  });
  const lines = [
    { kind: 'graph', version: 1, cluster: 'c', index: '1' },
    ...Array.from({ length: 1_001 }, (_, nth) => user(nth)),
    // Only the cluster refuses it: the first import ends here.
    { kind: 'entity', id: 'u0', type: 'User', properties: { handle: 'nameless' } },
    { kind: 'end', entities: 1_002, associations: 0 },
  ];
  writeFileSync(many, lines.map((line) => JSON.stringify(line)).join('\n'));
  const options = { file: many, urls: target.urls, onProgress };
  const notices: string[] = [];
  const interrupted = importGraph({ ...options, onNotice: (text) => void notices.push(text) });
  await expect(interrupted).rejects.toThrow(/many\.jsonl, line 1003: name is required/);
  expect(notices.at(-1)).toMatch(/^A part of the file is imported/);
  expect(await importGraph({ ...options, skipErrors: true })).toMatchObject({
    entities: 1_001,
    linesReplayed: 0,
    linesLeftOut: 1,
  });
});

test('importing an edge list again reports that nothing new was written', async () => {
  const edges = join(folder, 'edges.txt');
  writeFileSync(edges, '1 2\n2 3\n');
  const source = { file: edges, urls: target.urls, onProgress };
  expect(await importEdges(source)).toMatchObject({ peopleCreated: 3, friendships: 2, friendshipsReplayed: 0 });
  expect(await importEdges(source)).toMatchObject({ peopleCreated: 0, friendships: 2, friendshipsReplayed: 2 });
  const stdout = await runCommand(['import', edges, '--url', target.urls.join(',')]);
  expect(stdout).toContain('3 people (0 new), 2 friendships, 2 of them had been imported before');
});

test('an import keeps the order of entities over many batches and nodes', async () => {
  const ordered = join(folder, 'ordered.jsonl');
  const texts = Array.from({ length: 230 }, (_, nth) => `ordered ${nth}`);
  const filler = 'x'.repeat(8_000);
  const lines = [
    { kind: 'graph', version: 1, cluster: 'c', index: '1' },
    ...texts.map((text) => ({ kind: 'entity', id: text, type: 'Status', properties: { text, filler } })),
    { kind: 'end', entities: texts.length, associations: 0 },
  ];
  writeFileSync(ordered, lines.map((each) => JSON.stringify(each)).join('\n'));
  await importGraph({ file: ordered, urls: source.urls, onProgress });
  const { statuses } = await askForData<{ statuses: { nodes: readonly { text: string }[] } }>(
    source.urls[0] ?? '',
    'query Newest($first: Int!) @read(consistency: LINEARIZABLE) { statuses(first: $first) { nodes { text } } }',
    { first: texts.length },
  );
  expect(statuses.nodes.map(({ text }) => text)).toEqual(texts.toReversed());
});

test('if the cluster refuses an entity, the error names its line', async () => {
  const taken = join(folder, 'taken.jsonl');
  const line = { kind: 'entity', id: 'a', type: 'User', properties: { handle: 'u0', name: 'Taken' } };
  const lines = [
    { kind: 'graph', version: 1, cluster: 'c', index: '1' },
    line,
    { kind: 'end', entities: 1, associations: 0 },
  ];
  writeFileSync(taken, lines.map((each) => JSON.stringify(each)).join('\n'));
  await expect(importGraph({ file: taken, urls: target.urls, onProgress })).rejects.toMatchObject({
    code: 'CONFLICT',
    message: expect.stringMatching(/taken\.jsonl, line 2: .*; import the file into an empty cluster/),
  });
});

test('lines that are left out do not count as imported before', async () => {
  const other = join(folder, 'other-schema.jsonl');
  const lines = [
    { kind: 'graph', version: 1, cluster: 'c', index: '1' },
    { kind: 'entity', id: '1', type: 'Robot', properties: { handle: 'r2' } },
    { kind: 'entity', id: '2', type: 'User', properties: { handle: 'luke', name: 'Luke' } },
    { kind: 'association', from: '2', type: 'friend', to: '1', time: time(1), properties: {} },
    { kind: 'end', entities: 2, associations: 1 },
  ];
  writeFileSync(other, lines.map((each) => JSON.stringify(each)).join('\n'));
  expect(await importGraph({ file: other, urls: target.urls, onProgress, skipErrors: true })).toMatchObject({
    entities: 1,
    associations: 0,
    linesReplayed: 0,
    linesLeftOut: 2,
  });
});

test('an interrupted import with --skip-errors keeps the lines that it had left out, and counts them', async () => {
  const broken = join(folder, 'left-out.jsonl');
  const user = (name: string, id = name): object => ({
    kind: 'entity',
    id,
    type: 'User',
    properties: { handle: name, name },
  });
  const lines = [
    { kind: 'graph', version: 1, cluster: 'c', index: '1' },
    { kind: 'entity', id: 'nobody' },
    ...Array.from({ length: 1_100 }, (_, nth) => user(`left${nth}`)),
    user('left0', 'twice'),
    { kind: 'end', entities: 1_102, associations: 0 },
  ];
  writeFileSync(broken, lines.map((each) => JSON.stringify(each)).join('\n'));
  const options = { file: broken, urls: target.urls, skipErrors: true };
  const interrupted: ImportOptions['onProgress'] = ({ stage }) => {
    if (stage !== 'bytes read') throw new Error('interrupted');
  };
  await expect(importGraph({ ...options, onProgress: interrupted })).rejects.toThrow('interrupted');
  // Without the option, the import begins again and finds the first of these lines.
  await expect(importGraph({ ...options, skipErrors: false, onProgress })).rejects.toThrow(/left-out\.jsonl, line 2: /);
  await expect(importGraph({ ...options, onProgress: interrupted })).rejects.toThrow('interrupted');
  expect(await importGraph({ ...options, onProgress })).toMatchObject({
    linesLeftOut: 2,
    leftOutFile: `${broken}.left-out`,
  });
  expect(readFileSync(`${broken}.left-out`, 'utf8').match(/^# line \d+/gm)).toEqual(['# line 2', '# line 1103']);
});
