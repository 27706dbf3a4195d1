// Goal: an app with functions, a schedule and computed properties can import its own export, and a copy of it can leave its jobs alone. Method: the example app, in two graphs of this process.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { appWith, change, countOnlyProcessorTime } from '#tests/functions/app-with-functions.ts';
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

const reminders = `export const Event = (event, before, graph) => {
  if (event === null || before !== null) return;
  const input = { ids: [event.id], text: 'See\\n' + event.id };
  graph.later(remind, input, { key: event, at: new Date('2999-01-01') });
};
export async function remind() {}`;

test.each([
  ['no rules', ''],
  ['rules that order the import', '@deny(read: ["everybody"], where: { parent: { name: { eq: "secret" } } })'],
  ['a type Job of its own', '{ name: String! @index, parent: Event, job: Job } type Job @entity'],
])('the waiting jobs of an app with %s name the same entities after an import', async (_, more) => {
  countOnlyProcessorTime();
  const types = `type Event @entity ${more} { name: String! @index, parent: Event }`;
  const start = async () => (await appWith(types, reminders, { memory: true, social: false, port: 0 })).graph;
  const [first, second] = [await start(), await start()];
  const create = (name: string) =>
    change<{ made: { event: { id: string } } }>(
      first,
      `{ made: createEvent(input: { name: "${name}" }) { event { id } } }`,
    );
  for (const name of ['gone', 'gone'])
    await change(first, `{ deleteEvent(input: { id: "${(await create(name)).made.event.id}" }) { deletedId } }`);
  for (const name of ['picnic', 'walk']) await create(name);
  if (more.includes('type Job'))
    await change(
      first,
      `{ batch(input: { operations: [{ createJob: { name: "cook" } }, { createEvent: { name: "meal", job: "#0" } }] }) { ids } }`,
    );
  const file = join(testFolder(), 'graph.jsonl');
  await exportGraph({ file, urls: [first.url ?? ''], onProgress: () => undefined });
  await importGraph({ file, urls: [second.url ?? ''], onProgress: () => undefined });

  /** The names of the events that the jobs find. */
  const namesAt = async (graph: Graph) => {
    const { declared } = await graph.query<{ declared: { jobType: string } }>('{ declared { jobType } }');
    type Job = { properties: { schedule: string; input: { ids: [string]; text: string } } };
    const query = `{ entities(type: "${declared.jobType}") { nodes { properties } } }`;
    const { entities } = await graph.query<{ entities: { nodes: readonly Job[] } }>(query);
    const names = entities.nodes.map(async ({ properties: { schedule, input } }) => {
      const [id] = input.ids;
      expect([schedule, input.text]).toEqual([`#remind ${id}`, `See\n${id}`]);
      return (await graph.query<{ event: { name: string } | null }>(`{ event(id: "${id}") { name } }`)).event?.name;
    });
    return Promise.all(names);
  };
  expect((await namesAt(first)).slice(-4)).toEqual(['walk', 'picnic', undefined, undefined]);
  expect(await namesAt(second)).toEqual(await namesAt(first));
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
