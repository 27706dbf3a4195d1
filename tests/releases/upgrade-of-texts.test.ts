// Goal: during an upgrade, all nodes sort and search texts as the former release does. Afterwards they use the rebuilt
// indexes, and earlier cursors still work. Method: the same queries at every node, under leaders of both releases.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { ownProgram } from '#server/config/program-folder.ts';
import { ask, askForData, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { sqlOnly } from '#tests/support/cluster/sql-only.ts';
import { RollingCluster } from '#tests/support/scenarios/replace-nodes.ts';
import { formerRelease, readFixture } from '#tests/support/stored-data/data-fixture.ts';
import { unpackProgram } from '#tests/support/stored-data/program-copy.ts';
import { waitFor } from '#tests/support/wait.ts';

const stepMsMax = 60_000;
const schema = `
  extend type User @subject
  type Note @entity @access(read: ["everybody"], where: { shelf: { startsWith: "публ" } }) {
    text: String! @index @search
    shelf: String! @index
  }`;
const inOrder = ['C++ ٢٠٢٤', 'Cups ٢٠٢٤', 'Андрій', 'Євген', 'Іван', 'Йосип', 'Катерина', 'الكتاب', 'پریسا', 'حسن'];
const edges = '{ edges { cursor node { text } } }';
const overview = `query @read(consistency: LINEARIZABLE) {
  sorted: notes(orderBy: { text: ASC }) ${edges}
  twice: notes(orderBy: { shelf: DESC }, thenBy: [{ text: ASC }]) ${edges}
  range: notes(where: { text: { gte: "а", lt: "к" } }, orderBy: { text: ASC }) ${edges}
  part: notes(where: { text: { contains: "рій" } }) ${edges}
  year: searchNotes(text: "٢٠٢٤") ${edges}
  code: searchNotes(text: "C++", where: { shelf: { startsWith: "п" } }) ${edges}
}`;

type Lists = Record<string, { edges: { cursor: string; node: { text: string } }[] }>;

async function read(url: string, query = overview): Promise<Lists> {
  const { data, errors } = await ask<Lists>(url, query, {}, { headers: { authorization: 'Bearer as:ada' } });
  expect(errors).toBeUndefined();
  return data ?? {};
}

function textsIn(lists: Lists): Record<string, string[]> {
  return Object.fromEntries(
    Object.entries(lists).map(([name, list]) => [name, list.edges.map(({ node }) => node.text)]),
  );
}

test('texts keep their order and their words until the upgrade is over, and cursors outlast it', async () => {
  const file = join(testFolder(), 'instaface.graphql');
  writeFileSync(file, schema);
  const { program } = unpackProgram(readFixture(formerRelease).program);
  const cluster = new RollingCluster(
    await startSteadyCluster({ program, env: { INSTAFACE_SCHEMA: file, ...sqlOnly } }),
  );
  onTestFinished(() => cluster.stop());
  const { urls } = cluster;
  const [first = ''] = urls;
  const create = (text: string, shelf: string) =>
    askForData(first, `mutation { createNote(input: { text: "${text}", shelf: "${shelf}" }) { note { id } } }`);
  await askForData(first, 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }');
  for (const text of inOrder) await create(text, 'публічне');
  await create('Ганна', 'таємне');
  const before = await read(first);
  expect(textsIn(before)['sorted']?.toSorted()).toEqual(inOrder.toSorted());

  const lead = (id: string) =>
    waitFor(
      `${id} to lead`,
      async () => {
        const leader = await cluster.leader();
        if (leader.options.id !== id) await ask(leader.url, `mutation { transferLeadership(to: "${id}") { term } }`);
        return leader.options.id === id;
      },
      stepMsMax,
    );
  await cluster.replaceEach(
    // Only the first node answers from memory.
    (options) => ({
      ...options,
      program: ownProgram,
      env: { ...options.env, ...(options.id === 'n1' && { INSTAFACE_MEMORY_INDEXES: '1' }) },
    }),
    async ({ options: { id } }) => {
      for (const leader of id === 'n3' ? [] : [id, 'n3']) {
        await lead(leader);
        // The leader writes the rows of all notes again, and no cached answer is left.
        for (const shelf of ['публ', 'публічне'])
          await askForData(
            first,
            `mutation { updateNotes(input: { where: { shelf: { startsWith: "публ" } }, set: { shelf: "${shelf}" } }) { count } }`,
          );
        for (const url of urls) expect(await read(url)).toEqual(before);
      }
    },
  );

  const cursor = (list: string, text: string) =>
    JSON.stringify(before[list]?.edges.find(({ node }) => node.text === text)?.cursor);
  const continued = `query @read(consistency: LINEARIZABLE) {
    later: notes(orderBy: { text: ASC }, after: ${cursor('sorted', 'Йосип')}) ${edges}
    earlier: notes(orderBy: { shelf: DESC }, thenBy: [{ text: ASC }], before: ${cursor('twice', 'Іван')}) ${edges}
    year: searchNotes(text: "٢٠٢٤", after: ${cursor('year', 'C++ ٢٠٢٤')}) ${edges}
    book: searchNotes(text: "كتاب") ${edges}
  }`;
  for (const url of urls) {
    await waitFor('the new order', async () => textsIn(await read(url))['sorted']?.[3] === 'Євген', stepMsMax);
    expect(textsIn(await read(url))).toEqual({
      sorted: inOrder,
      twice: inOrder,
      range: inOrder.slice(2, 6),
      part: ['Андрій'],
      year: inOrder.slice(0, 2),
      code: inOrder.slice(0, 1),
    });
    expect(textsIn(await read(url, continued))).toEqual({
      later: inOrder.slice(6),
      earlier: inOrder.slice(0, 4),
      year: ['Cups ٢٠٢٤'],
      book: ['الكتاب'],
    });
  }
}, 240_000);
