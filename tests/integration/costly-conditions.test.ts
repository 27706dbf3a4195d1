// Goal: wherever conditions or orders fold long texts, only a bounded part of that work is done without a pause.
// Method: it counts the characters that are folded between two turns of the event loop.
import { expect, onTestFinished, test, vi } from 'vitest';
import { TimeLimit } from '#server/functions/time-limit.ts';
import { textOrder } from '#server/graph/query/sorted-text.ts';
import { appWith, change, codeOf } from '#tests/functions/app-with-functions.ts';

const schema = `
  type Shelf @entity { name: String! @unique, notes: [Note!]! @association(of: "shelf"), around: [Note!]! @through(paths: ["notes"]) }
  type Note @entity { title: String! @index, shelf: Shelf! }
  extend type Mutation { count(id: ID!): Int, sort(id: ID!): Int }`;
const functions = `
  export const count = ({ id }, graph) => graph.shelf(id).notes.where({ title: { contains: 'sông' } }).count;
  export const sort = ({ id }, graph) => graph.shelf(id).notes.orderBy({ title: 'ASC' }).first(1).length;`;
const contains = '{ title: { contains: "sông" } }';

async function shelfWith(title: string) {
  const { graph } = await appWith(schema, functions);
  // Otherwise the speed of the machine would decide which limit is met first.
  vi.spyOn(TimeLimit.prototype, 'untilMs').mockImplementation(() => performance.now() + 100);
  onTestFinished(() => void vi.restoreAllMocks());
  type Created = { createShelf: { shelf: { id: string } } };
  const { id } = (await change<Created>(graph, '{ createShelf(input: { name: "a" }) { shelf { id } } }')).createShelf
    .shelf;
  const operations = Array.from({ length: 50 }, (_, nth) => ({ createNote: { shelf: id, title: title + nth } }));
  for (let part = 0; part < 5; part++)
    await change(graph, '($input: BatchInput!) { batch(input: $input) { __typename } }', { input: { operations } });
  return { graph, id };
}

/** Returns a function that tells the most characters in one turn so far. */
function watchFolding(): () => number {
  let [inTurn, most] = [0, 0];
  for (const name of ['lettersOf', 'sortedText'] as const) {
    const fold = textOrder[name].bind(textOrder);
    vi.spyOn(textOrder, name).mockImplementation((text) => {
      if (inTurn === 0) setImmediate(() => (inTurn = 0));
      most = Math.max(most, (inTurn += text.length));
      return fold(text);
    });
  }
  return () => most;
}

test('of two million costly characters, less than half are folded in one turn', async () => {
  const { graph, id } = await shelfWith('Người đàn ông bước chậm qua chiếc cầu gỗ nhỏ. '.repeat(175));
  const most = watchFolding();
  expect(await codeOf(change(graph, `{ count(id: "${id}") }`))).toBe('LIMIT_EXCEEDED');
  expect(await codeOf(change(graph, `{ sort(id: "${id}") }`))).toBe('LIMIT_EXCEEDED');
  const cursors = Array.from({ length: 200 }, (_, nth) => `c${nth}: cursor`).join(' ');
  for (const field of [
    `notes(first: 250, where: { not: ${contains} }) { nodes { id } }`,
    `notes(first: 2, orderBy: { title: ASC }) { edges { ${cursors} } }`,
    `around(where: ${contains}) { totalCount }`,
    `around(orderBy: { title: ASC }) { nodes { id } }`,
  ]) {
    await graph.query(`{ shelf(id: "${id}") { ${field} } }`);
    expect(most(), field).toBeLessThan(1e6);
  }
  expect(most()).toBeGreaterThan(0);
});

test('a function still searches as many characters of plain text', async () => {
  const { graph, id } = await shelfWith('A man walks slowly over a small wooden bridge. '.repeat(170));
  expect(await change(graph, `{ count(id: "${id}") }`)).toEqual({ count: 0 });
});
