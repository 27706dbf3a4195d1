// Goal: functions hold the thread of the leader only for a bounded time, and ordinary ones fit into that time. Method: small apps in this process, whose
// functions spin for a given time.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { appWith, change, countOnlyProcessorTime, codeOf, setFunctionTimeLimit } from './app-with-functions.ts';

const options = { memory: true, social: false, logLevel: 'error' } as const;
/** It counts CPU time, so it means the same on a busy machine. Other threads add to that time, so it also waits for the clock. */
const spin = `const spin = (ms) => {
  for (const before = process.cpuUsage(), endMs = performance.now() + ms; ; ) {
    const { user, system } = process.cpuUsage(before);
    if (user + system > 1_000 * ms && performance.now() >= endMs) return;
  }
};`;

test.each([
  ['asks', 'for (;;) graph.note(note);'],
  ['writes', 'for (;;) graph.updateNote({ id: note, text: String(Math.random()) });'],
  ['waits', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'],
  ['logs', 'for (;;) console.log(note);'],
  ['overflows its stack', 'const dive = () => { try { graph.note(note); dive(); } catch { dive(); } }; dive();'],
])('a function that %s without end is ended', async (_, loop) => {
  const { graph } = await appWith(
    'type Note @entity { text: String } extend type Mutation { run: Boolean  add: Boolean }',
    `export const run = (_, graph) => { const note = graph.createNote({}); ${loop} };
    export const add = (_, graph) => graph.createNote({});`,
    options,
  );
  expect([await codeOf(change(graph, '{ run }')), await codeOf(change(graph, '{ add }'))]).toEqual([
    'FUNCTION_FAILED',
    'done',
  ]);
  expect(await graph.query('{ notes { totalCount } }')).toEqual({ notes: { totalCount: 1 } });
});

test.each([
  ['stalls', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'],
  ['has other work', 'for (;;);'],
])('a mutation takes effect once although the machine %s during its first run', async (_, delay) => {
  const { graph } = await appWith(
    'type Note @entity { text: String } extend type Mutation { add: Boolean }',
    `import { mkdirSync } from 'node:fs';
    export const add = (_, graph) => {
      graph.createNote({});
      const isFirst = mkdirSync(import.meta.dirname + '/called', { recursive: true }) !== undefined;
      if (isFirst) ${delay}
    };`,
    options,
  );
  await change(graph, '{ add }');
  expect(await graph.query('{ notes { totalCount } }')).toEqual({ notes: { totalCount: 1 } });
});

test('the functions of one commit share their time, and the type is not paused for a slow mutation', async () => {
  const { graph } = await appWith(
    'type Note @entity { ms: Int! } extend type Mutation { add: Boolean }',
    `${spin}
    export const add = (_, graph) => { spin(70); graph.createNote({ ms: 70 }); };
    export const Note = (note) => spin(note.ms);`,
    options,
  );
  for (let tries = 0; tries < 3; tries++)
    await expect(change(graph, '{ add }')).rejects.toMatchObject({
      message: expect.stringContaining('the function add ran for more than 100 ms'),
      reason: 'TIMEOUT',
    });
  expect(await codeOf(change(graph, '{ createNote(input: { ms: 0 }) { __typename } }'))).toBe('done');
});

test('bulk edits that run out of time stop neither another person nor smaller edits, and need no new thread', async () => {
  const { graph } = await appWith(
    `type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"]) { name: String! }
    type Note @entity @access(read: ["everybody"], write: ["everybody"]) { ms: Int! }
    extend type Mutation { runs: Int! @access(call: ["everybody"]) }`,
    `${spin}
    let count = 0;
    export const Note = (note) => { count += 1; spin(note.ms); };
    export const runs = () => count;`,
    options,
  );
  await change(graph, batch, { input: { operations: ['ada', 'bob'].map((name) => ({ createPerson: { name } })) } });
  const create = (name: string, length: number) => {
    const operations = Array.from({ length }, () => ({ createNote: { ms: 2 } }));
    return codeOf(change(graph.as(name), batch, { input: { operations } }));
  };
  for (const length of [800, 400, 200, 100])
    expect(await Promise.all([create('ada', length), create('bob', 1)])).toEqual(['FUNCTION_FAILED', 'done']);
  expect(await create('ada', 2)).toBe('done');
  // A new thread would have counted only the last three.
  expect((await change<{ runs: number }>(graph, '{ runs }')).runs).toBeGreaterThan(3);
});

test('while the functions cannot be loaded again, only the mutations that need them fail', async () => {
  const { graph, folder, lines } = await appWith(
    'type Note @entity { text: String } extend type Mutation { loop: Boolean  rest: Boolean }',
    {
      // A node keeps no copy of a file whose path is computed, nor of a package.
      'instaface.functions.ts': `await import(new URL('part.mjs', import.meta.url).href);
        export const loop = () => { for (;;); }; export const rest = () => {};`,
      'part.mjs': '',
    },
    options,
  );
  rmSync(join(folder, 'part.mjs'));
  expect(await codeOf(change(graph, '{ loop }'))).toBe('FUNCTION_FAILED');
  await expect(change(graph, '{ rest }')).rejects.toThrow('the leader cannot load the functions again');
  expect(await codeOf(change(graph, '{ createNote(input: {}) { __typename } }'))).toBe('done');
  expect(lines.join()).toContain('Cannot find module');
});

const orders = `
type Order @entity { lines: [Line!]! @association(type: "lines", inverse: "lineof") total: Int! @computed(sum: "lines.price") }
type Line @entity { price: Int! order: Order! @association(type: "lineof", inverse: "lines", onDelete: CASCADE) }`;
const batch = '($input: BatchInput!) { batch(input: $input) { ids } }';

test('the function of a type has time to read a computed property of each entity in a large batch', async () => {
  setFunctionTimeLimit();
  const { graph } = await appWith(
    orders,
    `export const Order = (order) => { if (order.total > 500) throw new Error('too much'); };`,
    options,
  );
  const codeWith = (lastPrice: number): Promise<unknown> => {
    const operations = Array.from({ length: 300 }, (_, nth) => [
      { createOrder: {} },
      { createLine: { price: nth === 299 ? lastPrice : 1, order: `#${2 * nth}` } },
    ]).flat();
    return codeOf(change(graph, batch, { input: { operations } }));
  };
  expect([await codeWith(501), await codeWith(1)]).toEqual(['REFUSED', 'done']);
});

test.each([
  ['take long', 'spin(2); graph.later(tell, before.id, far);', 1],
  ['need more ids than an entry has', 'for (let nth = 0; nth < 45; nth++) graph.later(tell, before.id, far);', 45],
])('a large deletion loses no job if its functions %s', async (_, act, jobsOfEach) => {
  countOnlyProcessorTime();
  const { graph, lines } = await appWith(
    orders,
    `${spin}
    const far = { at: new Date('9000-01-01') };
    export async function tell() {}
    export const Line = (line, before, graph) => { if (line === null) { ${act} } };`,
    { ...options, logLevel: 'warn' },
  );
  const created = Array.from({ length: 210 }, () => ({ createLine: { price: 1, order: '#0' } }));
  const input = { operations: [{ createOrder: {} }, ...created], skipFunctions: true };
  const [id] = (await change<{ batch: { ids: string[] } }>(graph, batch, { input })).batch.ids;
  // It goes on if its client stops waiting.
  await codeOf(change(graph, '($id: ID!) { deleteOrder(input: { id: $id }) { deletedId } }', { id }));
  await expect
    .poll(() => graph.query('{ lines { totalCount } jobs { totalCount } }'), { timeout: 120_000 })
    .toEqual({ lines: { totalCount: 0 }, jobs: { totalCount: 210 * jobsOfEach } });
  expect(lines.join()).not.toContain('cannot refuse');
});
