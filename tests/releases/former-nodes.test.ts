// Goal: the commands of this version work with nodes of the former release, which an operator may not have replaced yet. Method: the original
// program of that release.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import { status } from '#server/command-line/cluster-commands.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { importEdges, importGraph } from '#tests/support/graphs/import-graph.ts';
import { formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';

test('nodes of the former release can be imported into, exported from, checked and shown', async () => {
  const old = unpackProgram(readFixture(formerRelease).program);
  const folder = testFolder();
  const cluster = await startSteadyCluster({ nodes: 1, program: old.program });
  onTestFinished(() => cluster.stop());
  const { urls } = cluster;
  const edges = join(folder, 'edges.csv');
  writeFileSync(edges, 'from,to,weight\nada,bob,1\nbob,cid,2\n');
  const options = { urls, onProgress: () => {} };
  expect(await importEdges({ ...options, file: edges })).toMatchObject({ people: 3, friendships: 2 });
  const file = join(folder, 'graph.jsonl');
  expect(await exportGraph({ ...options, file })).toMatchObject({ entities: 3, associations: 2 });
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/"(ada|bob|cid)"/g, '"$1.2"'));
  expect(await importGraph({ ...options, file })).toMatchObject({ entities: 3, associations: 2 });
  expect(await status({ urls, json: false })).toContain('n1');
  expect(await checkCommand({ flags: {}, data: null, urls, json: false })).toMatchObject({ usable: true });
});
