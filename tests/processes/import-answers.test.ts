// Goal: an import reports correctly what it did, even if it had to send batches again. Method: a real node behind a proxy that loses the
// first answer to each batch.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { importEdges, importGraph } from '#tests/support/graphs/import-graph.ts';
import { askForData, startSteadyCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { loseFirstAnswers } from '#tests/support/cluster/lost-answers.ts';

const folder = testFolder();
const onProgress = (): void => {};
let cluster: TestCluster;
let way: Awaited<ReturnType<typeof loseFirstAnswers>>;

beforeAll(async () => {
  cluster = await startSteadyCluster({ nodes: 1 });
  way = await loseFirstAnswers(cluster.urls[0] ?? '');
});
afterAll(async () => {
  way?.close();
  await cluster?.stop();
});

function written(name: string, lines: readonly string[]): string {
  const file = join(folder, name);
  writeFileSync(file, lines.join('\n'));
  return file;
}

const people = 1_500;
const edges = Array.from({ length: people - 1 }, (_, nth) => `${nth} ${nth + 1}`);

test('people and friendships count as new, even if the first answers were lost', async () => {
  const source = { file: written('edges.txt', edges), urls: [way.url], onProgress };
  const first = await importEdges(source);
  expect(first).toMatchObject({ people, peopleCreated: people, friendships: people - 1, friendshipsReplayed: 0 });
  const second = await importEdges(source);
  expect(second).toMatchObject({ peopleCreated: 0, friendshipsReplayed: people - 1 });
});

test('people who were imported and deleted are created again by the next import', async () => {
  const source = { file: written('pair.txt', ['900001 900002']), urls: [way.url], onProgress };
  await importEdges(source);
  const friends = `{ a: user(handle: "900001") { id friends(first: 5) { nodes { handle } } } b: user(handle: "900002") { id } }`;
  const ids = async () => askForData<Record<'a' | 'b', { id: string }>>(cluster.urls[0] ?? '', friends);
  const before = await ids();
  for (const { id } of [before.a, before.b])
    await askForData(
      cluster.urls[0] ?? '',
      'mutation Gone($id: ID!) { deleteEntity(input: { id: $id }) { deletedId } }',
      {
        id,
      },
    );
  expect(await importEdges(source)).toMatchObject({ peopleCreated: 2, friendshipsReplayed: 0 });
  expect(await ids()).toMatchObject({ a: { friends: { nodes: [{ handle: '900002' }] } } });
});

test('lines of a graph count as new, even if the first answers were lost', async () => {
  const entities = Array.from({ length: 1_200 }, (_, nth) => `s${nth}`);
  // With a byte order mark and carriage returns, as Windows editors write them.
  const file = written('graph.jsonl', [
    '\ufeff{"kind":"graph","version":1,"cluster":"c","index":"1"}',
    ...entities.map((id) => JSON.stringify({ kind: 'entity', id, type: 'Status', properties: { text: id } })),
    `${JSON.stringify({ kind: 'end', entities: entities.length, associations: 0 })}\r`,
    '\r',
    '',
  ]);
  const source = { file, urls: [way.url], onProgress };
  expect(await importGraph(source)).toMatchObject({ entities: 1_200, linesReplayed: 0 });
  expect(await importGraph(source)).toMatchObject({ entities: 1_200, linesReplayed: 1_200 });
});
