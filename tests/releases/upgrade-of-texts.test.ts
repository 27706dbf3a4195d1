// Goal: the indexes of texts that 0.4.0 has built are rebuilt, and its cursors of lists still work. Method: this version goes on
// with the data that it has written, which has a hidden note too.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ask, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { fixturesFolder } from '#tests/support/stored-data/data-fixture.ts';
import { waitFor } from '#tests/support/wait.ts';

const stepMsMax = 60_000;
const inOrder = ['C++ ٢٠٢٤', 'Cups ٢٠٢٤', 'Андрій', 'Євген', 'Іван', 'Йосип', 'Катерина', 'الكتاب', 'پریسا', 'حسن'];
const createAda = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }';
const edges = '{ edges { cursor node { text } } }';
const overview = `query @read(consistency: LINEARIZABLE) {
  sorted: notes(orderBy: { text: ASC }) ${edges}
  twice: notes(orderBy: { shelf: DESC }, thenBy: [{ text: ASC }]) ${edges}
  range: notes(where: { text: { gte: "а", lt: "к" } }, orderBy: { text: ASC }) ${edges}
  part: notes(where: { text: { contains: "рій" } }) ${edges}
  start: notes(where: { text: { startsWith: "cu" } }) ${edges}
  year: searchNotes(text: "٢٠٢٤") ${edges}
  code: searchNotes(text: "C++", where: { shelf: { startsWith: "п" } }) ${edges}
}`;

type Lists = Record<string, { edges: { cursor: string; node: { text: string } }[] }>;

/** Asks again while an index is built. Any other error fails the test. */
function read(url: string, query = overview): Promise<Lists> {
  return askWhileBuilding(url, query).then(({ data, errors }) => {
    expect(errors).toBeUndefined();
    return data ?? {};
  });
}

function askWhileBuilding(url: string, query: string) {
  const answer = async () => {
    const found = await ask<Lists>(url, query, {}, { headers: { authorization: 'Bearer as:ada' } });
    return found.errors?.every(({ extensions }) => extensions?.['code'] === 'DATABASE_BEHIND') ? null : found;
  };
  return waitFor('the indexes', answer, stepMsMax);
}

function textsIn(lists: Lists): Record<string, string[]> {
  return Object.fromEntries(
    Object.entries(lists).map(([name, list]) => [name, list.edges.map(({ node }) => node.text)]),
  );
}

/** The first answers that the node gives must be right. */
async function expectPresentTexts(url: string, before: Lists): Promise<void> {
  const cursor = (list: string, text: string) =>
    JSON.stringify(before[list]?.edges.find(({ node }) => node.text === text)?.cursor);
  const continued = `query @read(consistency: LINEARIZABLE) {
    later: notes(orderBy: { text: ASC }, after: ${cursor('sorted', 'Йосип')}) ${edges}
    earlier: notes(orderBy: { shelf: DESC }, thenBy: [{ text: ASC }], before: ${cursor('twice', 'Іван')}) ${edges}
    book: searchNotes(text: "كتاب") ${edges}
  }`;
  expect((await ask(url, createAda)).errors?.[0]?.extensions?.['code']).toBe('CONFLICT');
  expect(textsIn(await read(url))).toEqual({
    sorted: inOrder,
    twice: inOrder,
    range: inOrder.slice(2, 6),
    part: ['Андрій'],
    start: ['Cups ٢٠٢٤'],
    year: inOrder.slice(0, 2),
    code: inOrder.slice(0, 1),
  });
  expect(textsIn(await read(url, continued))).toEqual({
    later: inOrder.slice(6),
    earlier: inOrder.slice(0, 4),
    book: ['الكتاب'],
  });
}

test('texts of 0.4.0 get the present order and words, and cursors outlast that', async () => {
  const folder = join(fixturesFolder, 'pictures', 'texts');
  const env = { INSTAFACE_SCHEMA: join(folder, 'instaface.graphql') };
  const before: Lists = JSON.parse(readFileSync(join(folder, 'overview.json'), 'utf8'));
  const cluster = await startSteadyCluster({
    data: join(folder, 'data'),
    env,
    overrides: ({ nth }) => ({ env: { ...env, ...(nth === 1 && sqlOnly) } }),
  });
  onTestFinished(() => cluster.stop());
  for (const url of cluster.urls) await expectPresentTexts(url, before);
}, 240_000);
