// Goal: an app with functions, a schedule and computed properties can import its own export, and a copy of it can leave its jobs alone. Method: the example app, in two graphs of this process.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { importGraph } from '#tests/support/graphs/import-graph.ts';
import { waitFor } from '#tests/support/wait.ts';

const schema = resolve(import.meta.dirname, '../../docs/example-app/instaface.graphql');
const people = 150;
const fill = `mutation ($handle: String!) { batch(input: { operations: [
  { createUser: { handle: $handle, name: "Ada" } }
  { createTool: { name: "Drill", kind: WORKSHOP, owner: "#0" } }
  { createLoan: { tool: "#1", borrower: "#0", start: "2999-01-01T00:00:00Z", end: "2999-01-02T00:00:00Z" } }
  { createReview: { tool: "#1", author: "#0", stars: 5 } }
  { createReview: { tool: "#1", author: "#0", stars: 2 } }
] }) { ids } }`;

/** A trigger that depends on the order in which entities arrive. */
const needsLoan = `export const Review = (review) => {
  if (review?.tool.loans.count === 0) throw new Error('a review needs a loan');
};`;

async function untilOnlyScheduled(graph: Graph): Promise<void> {
  const query = '{ jobs { nodes { function } } }';
  await waitFor('the nightly job alone', async () => {
    const { jobs } = await graph.query<{ jobs: { nodes: readonly { function: string }[] } }>(query);
    return jobs.nodes.map((job) => job.function).join() === 'forgetLoans';
  });
}

test('the export of an app is imported beside the jobs that an empty cluster has', async () => {
  const folder = testFolder();
  const file = join(folder, 'graph.jsonl');
  const guarded = join(folder, 'instaface.graphql');
  copyFileSync(schema, guarded);
  const functions = readFileSync(schema.replace('.graphql', '.functions.ts'), 'utf8');
  writeFileSync(join(folder, 'instaface.functions.mts'), functions + needsLoan);
  await using first = await startPatiently({ schema: guarded, memory: true, port: 0 });
  await using second = await startPatiently({ schema: guarded, memory: true, port: 0 });
  // So many that a review and its loan are in different batches.
  for (let nth = 0; nth < people; nth++) await first.mutate(fill, { handle: `person${nth}` });
  await Promise.all([first, second].map(untilOnlyScheduled));
  await exportGraph({ file, urls: [first.url ?? ''], onProgress: () => undefined });
  await importGraph({ file, urls: [second.url ?? ''], onProgress: () => undefined });
  expect(
    await second.query('{ tools(first: 1, where: { rating: { eq: 3.5 } }) { totalCount nodes { reviewCount } } }'),
  ).toEqual({
    tools: { totalCount: people, nodes: [{ reviewCount: 2 }] },
  });
});

test('a graph without jobs keeps them, and they are done after a start with jobs', async () => {
  const data = testFolder();
  {
    await using copy = await startPatiently({ schema, data, env: { INSTAFACE_JOBS: '0' } });
    await copy.mutate(
      'mutation { createJob(input: { function: "forgetLoans", at: "2020-01-01T00:00:00Z" }) { job { id } } }',
    );
    for (let nth = 0; nth < people; nth++) await copy.mutate(fill, { handle: `person${nth}` });
    // The schedule would have got its job at the start, and the one that is due would be gone.
    expect(await copy.query('{ jobs(where: { function: { eq: "forgetLoans" } }) { nodes { at } } }')).toEqual({
      jobs: { nodes: [{ at: '2020-01-01T00:00:00.000Z' }] },
    });
  }
  await using original = await startPatiently({ schema, data });
  await untilOnlyScheduled(original);
});
