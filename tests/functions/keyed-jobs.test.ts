// Goal: a job with a key is replaced or cancelled exactly when its commit succeeds, and jobs queue jobs once. Method: small apps in this process.
import { expect, test } from 'vitest';
import type { Graph, StartOptions } from '#server/embedded/start.ts';
import { appWith, change, codeOf, countOnlyProcessorTime, newFolder } from './app-with-functions.ts';

const patiently = { timeout: 40_000 };
const schema = `
extend schema @strict
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) { name: String! }
type Club @entity @access(read: ["everybody"], write: ["everybody"]) { meetings: [Meeting!]! @association(of: "club") }
type Meeting @entity @access(read: ["everybody"], write: ["everybody"]) { year: Int! club: Club @association(onDelete: CASCADE) }
extend type Mutation { run(code: String!): Boolean @access(call: ["signedIn"])  call(code: String!): Boolean @async @access(call: []) }`;
const functions = `
import { mkdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
const inYear = (year, key) => ({ at: new Date(String(year)), ...(key !== undefined && { key }) });
const isFirst = () => mkdirSync(import.meta.dirname + '/tried', { recursive: true }) !== undefined;
export async function remind() {}
export async function other() {}
export async function work(code, client) { await eval('(async () => {' + code + '})()'); }
export const call = async ({ code }, client) => work(code, client);
export const run = ({ code }, graph) => void eval(code);
export const schedule = { $daily: '0 0 1 1 *' };
export async function $daily() {}
export function Meeting(now, before, graph) {
  console.log('the trigger runs');
  if (now === null) graph.cancel(remind, before);
  else graph.later(remind, now.year, inYear(now.year, now));
}`;

async function start(options: StartOptions = { memory: true }) {
  countOnlyProcessorTime();
  const app = await appWith(schema, functions, { social: false, logLevel: 'info', ...options });
  const run = (code: string, client: Pick<Graph, 'mutate'> = app.graph) =>
    codeOf(change(client, '($code: String!) { run(code: $code) }', { code }));
  const said = (text: string): number => app.lines.filter((line) => line.includes(text)).length;
  return { ...app, run, said, work: (code: string) => run(`graph.later(work, ${JSON.stringify(code)}, { key: 'w' })`) };
}

/** The functions and inputs of the jobs that are due after the year 3000. */
async function waiting(graph: Graph): Promise<readonly string[]> {
  const query = '{ jobs(first: 1000, where: { at: { gt: "3000-01-01T00:00:00Z" } }) { nodes { function input } } }';
  const { jobs } = await graph.query<{ jobs: { nodes: { function: string; input: number }[] } }>(query);
  return jobs.nodes.map((job) => `${job.function} ${job.input}`).toSorted();
}

const untilWorked = (graph: Graph) =>
  expect.poll(() => graph.query('{ job(schedule: "#work w") { error } }'), patiently).toEqual({ job: null });

async function batch(graph: Graph, operations: readonly object[], more = {}): Promise<string[]> {
  const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await change<{ batch: { ids: string[] } }>(graph, document, { input: { operations, ...more } })).batch.ids;
}

test('a key names one job of one function, and a refused commit changes none', async () => {
  const { graph, run } = await start();
  await batch(graph, [{ createPerson: { name: 'ada' } }]);
  const ada = graph.as('ada');
  await run(`for (const job of [remind, other]) graph.later(job, 1, inYear(4000, 'é'))`, ada);
  await run(`graph.later(remind, 2, inYear(4000, 'e\\u0301')); graph.later(remind, 3, inYear(4000, 'É'))`, ada);
  expect(await waiting(graph)).toEqual(['other 1', 'remind 2', 'remind 3']);
  expect(await run(`graph.cancel(other, 'é'); graph.later(remind, 4, inYear(4000, 'é')); throw new Error('no')`)).toBe(
    'REFUSED',
  );
  await run(`try { graph.later(other, 'x'.repeat(9000), inYear(4000, 'é')) } catch {}`);
  expect(await waiting(graph)).toEqual(['other 1', 'remind 2', 'remind 3']);
  await run(
    `graph.cancel(remind, 'é'); graph.cancel(remind, 'none'); graph.cancel(remind, 'É'); graph.later(remind, 5, inYear(4000, 'É'))`,
    ada,
  );
  await run(`graph.later(other, 6, inYear(4000, 'new')); graph.cancel(other, 'new')`);
  expect(await waiting(graph)).toEqual(['other 1', 'remind 5']);
  expect(await ada.query('{ job(schedule: "#other é") { id } }')).toEqual({ job: null });

  for (const key of ["''", 'null', '7', '{}', "'a  b'", "'a\\n'", "'x'.repeat(201)"])
    for (const call of [`later(remind, 0, { key: ${key} })`, `cancel(remind, ${key})`])
      expect(await run(`graph.${call}`), call).toBe('BAD_INPUT');
  expect([await run('graph.cancel(remind)'), await run(`graph.cancel(() => {}, 'a')`)]).toEqual([
    'BAD_INPUT',
    'FUNCTION_FAILED',
  ]);
});

test('a job that is moved to now runs, also after a restart with more keys than a page of schedules has', async () => {
  const data = newFolder();
  const { graph, run } = await start({ data });
  for (let part = 0; part < 11; part++)
    expect(
      await run(
        `for (let nth = 0; nth < 100; nth++) graph.later(work, 'console.log("sent")', inYear(4000, '${part} ' + nth))`,
      ),
    ).toBe('done');
  await graph.stop();
  const again = await start({ data });
  await again.run(`graph.later(work, 'console.log("moved")', { key: '0 0' })`);
  await expect
    .poll(() => again.graph.query('{ jobs { totalCount } }'), patiently)
    .toEqual({ jobs: { totalCount: 1_100 } });
  expect([again.said('moved'), again.said('sent'), again.said('"warn"')]).toEqual([1, 0, 0]);
});

test('a key with the id of a new entity is not looked up, since the next evaluation would have another id', async () => {
  const { graph, said } = await start({ memory: true, env: { INSTAFACE_PRELOAD_PERCENT: '0' } });
  const [id] = await batch(graph, [{ createMeeting: { year: 4000 } }]);
  expect(said('the trigger runs')).toBe(1);
  await batch(graph, [{ updateMeeting: { id, year: 5000 } }]);
  expect(await waiting(graph)).toEqual(['remind 5000']);
  await batch(graph, [{ deleteMeeting: { id } }]);
  await batch(graph, [{ createEntity: { type: 'Meeting', properties: { year: 6000 } } }], { allowIncomplete: true });
  expect(await waiting(graph)).toEqual([]);
});

test.each([3, 220, 300])('the deletion of a club cancels the jobs of its %d meetings', async (length) => {
  const { graph } = await start();
  const [club] = await batch(graph, [{ createClub: {} }, { createMeeting: { year: 5000 } }]);
  for (let done = 0; done < length; done += 20)
    await batch(
      graph,
      Array.from({ length: Math.min(20, length - done) }, () => ({ createMeeting: { year: 4000, club } })),
    );
  expect(await waiting(graph)).toHaveLength(length + 1);
  await batch(graph, [{ deleteClub: { id: club } }]);
  await expect.poll(() => waiting(graph), patiently).toEqual(['remind 5000']);
});

test('a job queues and cancels jobs once, although it is retried with other times', async () => {
  const { graph, run, work } = await start();
  await run(`graph.later(other, 0, inYear(4000, 'old'))`);
  await work(`const isFailing = isFirst();
    for (const input of [1, 1, 2]) await client.later(remind, input, inYear(isFailing ? 4000 : 5000));
    await client.cancel(other, 'old');
    if (isFailing) throw new Error('again');
    void client.later(other, 3, inYear(4000, 'not awaited'));`);
  await untilWorked(graph);
  expect(await waiting(graph)).toEqual(['other 3', 'remind 1', 'remind 1', 'remind 2']);
});

test('a running job can replace itself', async () => {
  const { graph, work } = await start();
  await work(`await client.later(work, 'await client.later(remind, 1, inYear(4000))', { key: 'w' })`);
  await untilWorked(graph);
  expect(await waiting(graph)).toEqual(['remind 1']);
});

test('a job that is cancelled while it runs cannot queue its successor', async () => {
  const { graph, run, said, work } = await start();
  await work(`console.log('begun');
    while ((await client.execute('{ job(schedule: "#work w") { id } }')).job) await pause(10);
    await client.later(work, '', inYear(4000, 'w')).catch((error) => console.log('got', error.code));`);
  await expect.poll(() => said('begun'), patiently).toBe(1);
  await run(`graph.cancel(work, 'w')`);
  await expect.poll(() => said('got NOT_FOUND'), patiently).toBe(1);
  expect(await waiting(graph)).toEqual([]);
});

test('a job gets the codes of bad input, and an async field has no such members', async () => {
  const { graph, said, work } = await start();
  await work(`for (const given of [[1, { at: 5 }], [1, { key: '' }], [Array(3).fill('x'.repeat(8000))]])
    await client.later(remind, ...given).catch((error) => console.log('got', error.code));`);
  await untilWorked(graph);
  expect([said('got BAD_INPUT'), said('got TOO_LARGE')]).toEqual([2, 1]);
  const code = `console.log('members', [client, client.operator].map((each) => each.later ?? each.cancel ?? each.readFile ?? 'none').join())`;
  await codeOf(change(graph, '($code: String!) { call(code: $code) }', { code }));
  await expect.poll(() => said('members none,none'), patiently).toBe(1);
});
