// Goal: filters, orders, counts, aggregates and searches under rules let other work of the node through, and stay within the limits. Method: Ada
// has thousands of notes with one tag, in a node in memory. The clock advances with each look-up, or each time that it is read.
import { setImmediate as nextTick } from 'node:timers/promises';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { longWorkMsMax } from '../context/long-work.ts';
import { at, schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const gateway = new TestGateway(
  schemaWith(`
    type Person @entity(key: "login") { login: String! @subject }
    type Tag @entity { notes: [Note!]! @association(type: "tags", inverse: "tagged") }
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
}, 60_000);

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
  return { found: errors ?? at(JSON.parse(JSON.stringify(data)), 'found'), longestMs, totalMs: nowMs() - startMs };
}

const thereAndBack = (stars: number): string => `where: { tag: { notes: { some: { stars: { eq: ${stars} } } } } }`;

test.each([
  [`notes(${thereAndBack(5)}) { totalCount }`, { totalCount: 0 }],
  [`notes(${thereAndBack(1)}) { totalCount }`, { totalCount: notes }],
  [`notes(${thereAndBack(5)}) { nodes { id } }`, { nodes: [] }],
  [
    'notes(first: 2, orderBy: { price: DESC }) { nodes { price } }',
    { nodes: [{ price: notes - 1 }, { price: notes - 2 }] },
  ],
  ['searchNotes(text: "red hamer") { totalCount }', { totalCount: notes }],
  ['tags { nodes { notes(first: 1000) { nodes { tag { notes { totalCount } } } } } }', { nodes: [{}] }],
  [
    `notesAggregate { count max { price } groups(by: [shelf], first: ${shelves}) { sum { stars } } }`,
    {
      count: notes,
      max: { price: notes - 1 },
      groups: Array.from({ length: shelves }, () => ({ sum: { stars: notes / shelves } })),
    },
  ],
])('%s is answered in time slices', async (field, expected) => {
  const { found, longestMs, totalMs } = await timed(`{ found: ${field} }`);
  expect(found).toMatchObject(expected);
  expect(totalMs).toBeGreaterThan(100);
  expect(longestMs).toBeLessThan(40);
});

test('a query that is within the limit on look-ups is so with an empty cache too', async () => {
  // Each takes two look-ups for each note.
  const counts = Array.from({ length: 12 }, (_, nth) => `notes(where: { price: { gte: ${nth} } }) { totalCount }`);
  gateway.node.forget();
  onTestFinished(() => void (gateway.node.state.known = null));
  const { found } = await timed(
    `{ found: ${counts.map((count, nth) => (nth === 0 ? count : `a${nth}: ${count}`)).join(' ')} }`,
    0.001,
  );
  expect(found).toEqual({ totalCount: notes });
}, 60_000);

test('a query fails beyond the limits on look-ups and on time', async () => {
  const counts = Array.from(
    { length: 40 },
    (_, nth) => `a${nth}: notes(where: { stars: { gte: ${-nth} } }) { totalCount }`,
  );
  const many = await timed(`{ ${counts.join(' ')} }`);
  expect(many.found).toMatchObject([{ message: expect.stringContaining('100000 look-ups') }]);
  vi.unstubAllGlobals();
  const slow = await timed(`{ notes(${thereAndBack(4)}) { totalCount } }`, 1);
  expect(slow.found).toMatchObject([{ message: expect.stringContaining(`more than ${longWorkMsMax} ms`) }]);
  expect(slow.totalMs).toBeLessThan(2 * longWorkMsMax);
});
