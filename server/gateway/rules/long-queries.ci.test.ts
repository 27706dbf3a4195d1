// Goal: under rules, long lists let other work of the node through and stay within the limits, and the database does the rest. Method: Ada has
// thousands of notes with one tag, in a node in memory. The clock advances with each look-up, or each time that it is read.
import { setImmediate as nextTick } from 'node:timers/promises';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { longWorkMsMax } from '../context/long-work.ts';
import { at, schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const gateway = new TestGateway(
  schemaWith(`
    type Person @entity(key: "login") @access(read: ["everybody"]) { login: String! @subject }
    type Tag @entity @access(read: ["everybody"]) { notes: [Note!]! @association(type: "tags", inverse: "tagged") }
    type Note @entity @access(read: ["owner"]) {
      stars: Int! @index
      shelf: Int! @index
      price: Int @index @access(read: ["owner"])
      text: String! @search
      owner: Person @association(type: "ownedby", inverse: "owns")
      tag: Tag! @association(type: "tagged", inverse: "tags")
    }`),
);
const notes = 3_000;
const shelves = 100;
let tag = '';

beforeAll(async () => {
  const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const made = await gateway.data(batch, { operations: [{ createPerson: { login: 'ada' } }, { createTag: {} }] });
  const owner = textAt(made, 'batch', 'ids', 0);
  tag = textAt(made, 'batch', 'ids', 1);
  for (let first = 0; first < notes; first += 250) {
    const operations = Array.from({ length: 250 }, (_, position) => ({
      createNote: {
        stars: 1,
        shelf: (first + position) % shelves,
        price: first + position,
        text: 'red hammer',
        owner,
        tag,
      },
    }));
    await gateway.data(batch, { operations });
  }
  gateway.subject = 'ada';
  gateway.node.state.hasIndexes = false;
});

/** The result, and the longest time between two rounds of the event loop. Each look-up and each reading of the clock takes `stepMs`. */
async function timed(query: string, stepMs = 0.01) {
  await nextTick();
  const [startMs, first] = [performance.now(), gateway.node.sessions.length];
  let readings = 0;
  const lookups = (): number => gateway.node.sessions[first]?.cost().cacheHits ?? 0;
  const nowMs = (): number => startMs + (readings + lookups()) * stepMs;
  vi.stubGlobal('performance', { now: () => ((readings += 1), nowMs()) });
  onTestFinished(() => void vi.unstubAllGlobals());
  let [lastMs, longestMs] = [startMs, 0];
  const onRound = (): void => {
    [longestMs, lastMs] = [Math.max(longestMs, nowMs() - lastMs), nowMs()];
    round = setImmediate(onRound);
  };
  let round = setImmediate(onRound);
  const { data, errors } = await gateway.execute(query);
  onRound();
  clearImmediate(round);
  return {
    lookups: lookups(),
    found: errors ?? at(JSON.parse(JSON.stringify(data)), 'found'),
    longestMs,
    totalMs: nowMs() - startMs,
  };
}

test.each([
  ['notes(where: { tag: { notes: { some: { stars: { eq: 1 } } } } }) { totalCount }', { totalCount: notes }],
  [
    'notes(first: 2, orderBy: { price: DESC }) { nodes { price } }',
    { nodes: [{ price: notes - 1 }, { price: notes - 2 }] },
  ],
  ['searchNotes(text: "red hamer") { totalCount }', { totalCount: notes }],
  ['tags { nodes { notes { totalCount } } }', { nodes: [{ notes: { totalCount: notes } }] }],
  [
    `notesAggregate { count max { price } groups(by: [shelf], first: ${shelves}) { sum { stars } } }`,
    {
      count: notes,
      max: { price: notes - 1 },
      groups: Array.from({ length: shelves }, () => ({ sum: { stars: notes / shelves } })),
    },
  ],
])('%s is answered by the database, without a look-up for each note', async (field, expected) => {
  const { found, lookups } = await timed(`{ found: ${field} }`);
  expect(found).toMatchObject(expected);
  expect(lookups).toBeLessThan(notes / 10);
});

/** So many times a page of a thousand notes, of which each is checked. */
const pages = (count: number): string =>
  Array.from(
    { length: count },
    (_, nth) => `a${nth}: notes(first: 1000, where: { stars: { gte: ${-nth} } }) { pageInfo { hasNextPage } }`,
  ).join(' ');

test('a long list is checked in time slices', async () => {
  const { found, longestMs, totalMs } = await timed(
    '{ found: tags { nodes { notes(first: 1000) { nodes { tag { notes { totalCount } } } } } } }',
  );
  expect(found).toMatchObject({ nodes: [{ notes: { nodes: { length: 1_000 } } }] });
  expect(totalMs).toBeGreaterThan(100);
  expect(longestMs).toBeLessThan(40);
});

test('a query that is within the limit on look-ups is so with an empty cache too', async () => {
  gateway.node.forget();
  onTestFinished(() => void (gateway.node.state.known = null));
  const { found } = await timed(`{ found: notes { totalCount } ${pages(90)} }`, 0.001);
  expect(found).toEqual({ totalCount: notes });
});

test('a query fails beyond the limits on look-ups and on time', async () => {
  const many = await timed(`{ ${pages(99)} }`, 0.001);
  expect(many.found).toMatchObject([{ message: expect.stringContaining('100000 look-ups') }]);
  vi.unstubAllGlobals();
  const slow = await timed(`{ ${pages(2)} }`, 1);
  expect(slow.found).toMatchObject([{ message: expect.stringContaining(`more than ${longWorkMsMax} ms`) }]);
  expect(slow.totalMs).toBeLessThan(2 * longWorkMsMax);
});
