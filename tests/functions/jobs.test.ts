// Goal: without a failure a job runs once, and with failures its mutations take effect once. Method: small apps in this process.
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, countOnlyProcessorTime } from './app-with-functions.ts';

const options = { memory: true, social: false, logLevel: 'info' } as const;
const patiently = { timeout: 40_000 };
const seats = `type Seat @entity(key: "name") { name: String!  guest: String }
type Receipt @entity { text: String }
extend type Mutation { order(input: JSON): Boolean }`;
const order = 'export const order = ({ input }, graph) => graph.later(work, input);';

interface Job {
  readonly id: string;
  readonly at: string | null;
  readonly failures: number | null;
  readonly error: string | null;
}

async function jobIn(graph: Graph): Promise<Job | undefined> {
  return (await graph.query<{ jobs: { nodes: Job[] } }>('{ jobs { nodes { id at failures error } } }')).jobs.nodes[0];
}

async function failuresIn(graph: Graph): Promise<number> {
  return (await jobIn(graph))?.failures ?? 0;
}

async function receiptsIn(graph: Graph): Promise<number> {
  return (await graph.query<{ receipts: { totalCount: number } }>('{ receipts { totalCount } }')).receipts.totalCount;
}

/** Moves both clocks of this process, and waits until the leader has noticed it. */
async function passDays(graph: Graph, days: number): Promise<void> {
  const [now, monotonic] = [Date.now.bind(Date), performance.now.bind(performance)];
  vi.spyOn(Date, 'now').mockImplementation(() => now() + days * 86_400_000);
  vi.spyOn(performance, 'now').mockImplementation(() => monotonic() + days * 86_400_000);
  onTestFinished(() => void vi.restoreAllMocks());
  await vi.waitFor(() => change(graph, '{ createSeat(input: { name: "later" }) { __typename } }'), patiently);
}

test('without a failure each job runs once, and one that has failed waits for its pause', async () => {
  countOnlyProcessorTime();
  const { graph, lines } = await appWith(
    'type Letter @entity { number: Int! }',
    `export const Letter = (letter, _, graph) => graph.later(send, letter.number);
    const failedAt = new Map();
    export async function send(number) {
      if (number % 10 === 0 && !failedAt.has(number)) throw (failedAt.set(number, Date.now()), new Error('refused'));
      console.log(Date.now() - (failedAt.get(number) ?? 0) < 1_000 ? 'early' : 'sent', number);
    }`,
    options,
  );
  const numbers = Array.from({ length: 120 }, (_, number) => number);
  const write = async (client: number): Promise<void> => {
    for (const number of numbers.filter((each) => each % 4 === client))
      await change(graph, '($number: Int!) { createLetter(input: { number: $number }) { __typename } }', { number });
  };
  await Promise.all([0, 1, 2, 3].map(write));
  await expect.poll(() => jobIn(graph), patiently).toBeUndefined();
  const said = lines.flatMap((line) => /(?:early|sent) \d+/.exec(line)?.[0] ?? []);
  expect(said.toSorted()).toEqual(numbers.map((number) => `sent ${number}`).toSorted());
  expect(lines.filter((line) => /"(warn|error)"/.test(line) && !line.includes('a job has failed'))).toEqual([]);
});

test('a mutation that was refused is evaluated anew, and the one beside it is not repeated', async () => {
  const { graph } = await appWith(
    seats,
    `${order}
    export async function work(_, client) {
      await client.execute('mutation { createReceipt(input: {}) { __typename } createSeat(input: { name: "A1", guest: "Bob" }) { __typename } }');
    }`,
    options,
  );
  const { createSeat } = await change<{ createSeat: { seat: { id: string } } }>(
    graph,
    '{ createSeat(input: { name: "A1" }) { seat { id } } order }',
  );
  await expect.poll(() => failuresIn(graph), patiently).toBeGreaterThan(1);
  await change(graph, '($id: ID!) { deleteSeat(input: { id: $id }) { __typename } }', createSeat.seat);
  await expect.poll(() => jobIn(graph), patiently).toBeUndefined();
  expect([await graph.query('{ seat(name: "A1") { guest } }'), await receiptsIn(graph)]).toEqual([
    { seat: { guest: 'Bob' } },
    1,
  ]);
});

const payAndFail = `${order}
export async function work({ count }, client) {
  const ids = [];
  while (ids.length < count) ids.push((await client.execute('mutation { createReceipt(input: {}) { receipt { id } } }')).createReceipt.receipt.id);
  throw new Error(ids[0]);
}`;

test('a mutation takes effect once and gets the same answer, also after the cluster has forgotten its key', async () => {
  const { graph } = await appWith(seats, payAndFail, options);
  const keyed = '{ createSeat(input: { name: "A1", idempotencyKey: "witness" }) { __typename } }';
  await change(graph, keyed);
  await change(graph, '{ order(input: { count: 2 }) }');
  await expect.poll(() => failuresIn(graph), patiently).toBeGreaterThan(0);
  const first = await jobIn(graph);
  await passDays(graph, 2);
  const status = '{ mutationStatus(idempotencyKey: "witness") { status } }';
  await expect.poll(() => graph.query(status), patiently).toEqual({ mutationStatus: { status: 'UNKNOWN' } });
  const job = await jobIn(graph);
  await change(graph, '($id: ID!) { updateJob(input: { id: $id, at: "2020-01-01T00:00:00Z" }) { __typename } }', {
    id: job?.id,
  });
  await expect.poll(() => failuresIn(graph), patiently).toBeGreaterThan((job?.failures ?? 0) + 1);
  expect([await receiptsIn(graph), (await jobIn(graph))?.error]).toEqual([2, first?.error]);
});

test('a job with more mutations than it can store is not tried again once their keys may be forgotten', async () => {
  const { graph } = await appWith(seats, payAndFail, options);
  await change(graph, '{ order(input: { count: 150 }) }');
  await expect.poll(() => failuresIn(graph), patiently).toBeGreaterThan(1);
  await passDays(graph, 2);
  await expect
    .poll(() => jobIn(graph), patiently)
    .toMatchObject({ at: null, error: expect.stringContaining('not tried again') as unknown });
  expect(await receiptsIn(graph)).toBe(150);
});

test.each([
  ['its input leaves no room for the error', ['x'.repeat(8_000), 'x'.repeat(8_000)], "'y'.repeat(1_000)"],
  ['its error is cut within a character', [], "'y' + '\\u{1F600}'.repeat(1_000)"],
])('the failure of a job is written although %s', async (_, input, message) => {
  const { graph } = await appWith(
    seats,
    `${order} export async function work() { throw new Error(${message}); }`,
    options,
  );
  await change(graph, '($input: JSON) { order(input: $input) }', { input });
  await expect.poll(() => failuresIn(graph), patiently).toBeGreaterThan(0);
});

test('a job may be deleted while it runs', async () => {
  countOnlyProcessorTime();
  const { graph, lines } = await appWith(
    seats,
    `${order}
    export async function work(_, client) {
      await client.execute('mutation { deleteJobs(input: { where: { function: { eq: "work" } } }) { count } }');
    }`,
    options,
  );
  for (const _ of [1, 2]) {
    await change(graph, '{ order }');
    await expect.poll(() => jobIn(graph), patiently).toBeUndefined();
  }
  expect(lines.filter((line) => /"(warn|error)"/.test(line))).toEqual([]);
});

test('a job does not wait for the many that another person has asked for', async () => {
  const { graph } = await appWith(
    `type Person @entity(key: "login") @subject @access(read: ["everybody"]) { login: String! }
    type Receipt @entity @access(read: ["everybody"]) { note: String }
    extend type Mutation { order(count: Int!): Boolean @access(call: ["everybody"]) }`,
    `export function order({ count }, graph) {
      for (let nth = 0; nth < count; nth++) graph.later(work, { hangs: count > 1 });
    }
    export async function work({ hangs }, client) {
      await client.execute('mutation { createReceipt(input: {}) { __typename } }');
      if (hangs) await new Promise(() => {});
    }`,
    { ...options, social: false },
  );
  await graph.as('ada').mutate('mutation { order(count: 700) }');
  await expect.poll(() => receiptsIn(graph), patiently).toBe(16);
  await graph.as('bob').mutate('mutation { order(count: 1) }');
  await expect.poll(() => receiptsIn(graph), patiently).toBe(17);
});
