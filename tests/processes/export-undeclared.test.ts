// Goal: an export contains the whole graph, even types whose schema file is gone. Method: a node writes entities of a type that only its
// own program declares. Then a node of the project's program continues with its data, and the graph is exported.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { readLine } from '#server/import-export/transfer/graph-file.ts';
import { importGraph } from '#tests/support/graphs/import-graph.ts';
import { askForData, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { copyProgram } from '#tests/support/stored-data/program-copy.ts';

const photos = `"A photo." type Photo @entity { "Where it is." url: String! "Whose it is." owner: User @association(type: "ownedby", inverse: "owns") }
extend type User { "The photos of this user." photos: [Photo!]! @association(type: "owns", inverse: "ownedby") }`;
const write = `mutation { batch(input: { operations: [
  { createEntity: { type: "User", properties: { handle: "ada", name: "Ada" } } }
  { createEntity: { type: "Photo", properties: { url: "a" } } }
  { createEntity: { type: "Photo", properties: { url: "b" } } }
  { addAssociation: { from: "#1", type: "ownedby", to: "#0", properties: { since: 1 } } }
] }) { ids } }`;

test('an export contains stored entities of types that are no longer declared', async () => {
  const folder = testFolder();
  const copy = copyProgram({ 'photos.graphql': photos });
  const before = await startSteadyCluster({ nodes: 1, program: copy.program });
  onTestFinished(async () => {
    await before.stop();
  });
  const { batch } = await askForData<{ batch: { ids: readonly string[] } }>(before.urls[0] ?? '', write);
  const [ada, a, b] = batch.ids;
  await Promise.all(before.nodes.map((node) => node.stop(10_000)));

  const after = await startSteadyCluster({ nodes: 1, data: before.folder });
  onTestFinished(() => after.stop());
  const file = join(folder, 'graph.jsonl');
  const summary = await exportGraph({ file, urls: after.urls, onProgress: () => undefined });
  expect(summary).toMatchObject({ entities: 3, associations: 1, leftOut: 0 });
  const lines = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => readLine(line));
  expect(lines).toContainEqual({
    kind: 'entity',
    id: a,
    type: 'Photo',
    properties: { url: 'a' },
    createdAt: expect.any(String),
  });
  expect(lines).toContainEqual({
    kind: 'entity',
    id: b,
    type: 'Photo',
    properties: { url: 'b' },
    createdAt: expect.any(String),
  });
  const edge = { kind: 'association', from: ada, type: 'owns', to: a, properties: { since: 1 } };
  expect(lines).toContainEqual(expect.objectContaining(edge));

  // The file can only be imported where the type is declared. Elsewhere the error names the type.
  const imported = importGraph({ file, urls: after.urls, onProgress: () => undefined });
  await expect(imported).rejects.toThrow(/Photo/);
});
