// Goal: the functions of an app run inside commits and after them, as docs/reference/functions.md promises. Method: small apps in a temporary folder, each in this
// process.
import { expect, test, vi } from 'vitest';
import { start, type Graph } from '#server/embedded/start.ts';
import { appWith, change, countOnlyProcessorTime, codeOf, newFolder } from './app-with-functions.ts';

const tools = `
extend type User @subject @access(read: ["everybody"], write: ["everybody"])
type Tool @entity(key: "name") @access(read: ["everybody"], write: ["everybody"]) {
  name: String!
  price: Int
  loans: [Loan!]! @association(type: "lentin", inverse: "of")
}
type Loan @entity @access(read: ["everybody"], write: []) {
  until: DateTime!
  tool: Tool! @association(type: "of", inverse: "lentin", onDelete: CASCADE)
  borrower: User @association(type: "borrowedby", inverse: "borrows")
}
extend type Mutation {
  borrow(tool: ID!, days: Int!): Loan! @access(call: ["everybody"])
}`;
const borrow = `
export const borrow = ({ tool: id, days }, graph) => {
  const tool = graph.tool(id);
  const [last] = tool.loans.first(1);
  if (last !== undefined && last.until > graph.now) throw new Error(tool.name + ' is lent');
  return graph.operator.createLoan({ tool, borrower: graph.me, until: new Date(graph.now.getTime() + days * 86_400_000) });
};`;

async function toolIn(graph: Graph, name: string): Promise<string> {
  const made = `($name: String!) { createTool(input: { name: $name }) { tool { id } } }`;
  return (await change<{ createTool: { tool: { id: string } } }>(graph, made, { name })).createTool.tool.id;
}

async function person(graph: Graph, handle: string): Promise<ReturnType<Graph['as']>> {
  const own = graph.as(handle);
  await change(own, `($handle: String!) { createUser(input: { handle: $handle, name: $handle }) { user { id } } }`, {
    handle,
  });
  return own;
}

const borrowed = '($tool: ID!, $days: Int!) { borrow(tool: $tool, days: $days) { tool { name } borrower { handle } } }';

test('of all neighbours who borrow a tool at once, one gets it', async () => {
  const { graph } = await appWith(tools, borrow);
  const people = await Promise.all(['ada', 'bob', 'cyd', 'dan'].map((handle) => person(graph, handle)));
  const tool = await toolIn(graph, 'drill');
  const codes = await Promise.all(people.map((own) => codeOf(change(own, borrowed, { tool, days: 3 }))));
  expect(codes.filter((code) => code === 'done')).toHaveLength(1);
  expect(codes.filter((code) => code === 'REFUSED')).toHaveLength(3);
  const { loans } = await graph.query<{ loans: { totalCount: number } }>('{ loans { totalCount } }');
  expect(loans.totalCount).toBe(1);
});

test('a refusal has the text of the author and the code of the graph, and changes nothing', async () => {
  const { graph } = await appWith(
    tools,
    `${borrow}
export const Tool = (tool) => {
  if (tool?.price < 0) throw new Error('a price is not negative');
};`,
  );
  const tool = await toolIn(graph, 'drill');
  const ada = await person(graph, 'ada');
  const price = (value: number): Promise<unknown> =>
    change(graph, `($tool: ID!, $value: Int) { updateTool(input: { id: $tool, price: $value }) { tool { id } } }`, {
      tool,
      value,
    });
  await expect(price(-1)).rejects.toMatchObject({ code: 'REFUSED', message: 'a price is not negative' });
  await price(7);
  const gone = 'VG9vbDo5OTk5OTk5'; // Tool:9999999
  await expect(change(ada, borrowed, { tool: gone, days: 1 })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  // Rules leave loans to functions.
  const own = `($tool: ID!) { createLoan(input: { tool: $tool, until: "2030-01-01T00:00:00Z" }) { loan { id } } }`;
  expect(await codeOf(change(ada, own, { tool }))).toBe('FORBIDDEN');
  const found = await graph.query('{ tools { nodes { price } } loans { totalCount } }');
  expect(found).toEqual({ tools: { nodes: [{ price: 7 }] }, loans: { totalCount: 0 } });
});

test('the function of a type sees each change, with the state before it', async () => {
  countOnlyProcessorTime();
  const { graph, lines } = await appWith(
    tools,
    `${borrow}
const names = (loan) => loan && loan.tool?.name + ' ' + (loan.borrower?.handle ?? 'nobody');
export const Loan = (now, before) => console.log('loan:', names(before), '->', names(now));`,
    { memory: true, logLevel: 'info' },
  );
  const ada = await person(graph, 'ada');
  const tool = await toolIn(graph, 'drill');
  const saw = await toolIn(graph, 'saw');
  await change(ada, borrowed, { tool, days: 1 });
  const { loans } = await graph.query<{ loans: { nodes: { id: string }[] } }>('{ loans { nodes { id } } }');
  await change(
    graph,
    `($id: ID!, $saw: ID!) { updateLoan(input: { id: $id, tool: $saw, borrower: null }) { loan { id } } }`,
    {
      id: loans.nodes[0]?.id,
      saw,
    },
  );
  await change(graph, `($saw: ID!) { deleteTool(input: { id: $saw }) { deletedId } }`, { saw });
  expect(lines.flatMap((line) => /loan: [^"]*/.exec(line)?.[0] ?? [])).toEqual([
    'loan: null -> drill ada',
    'loan: drill ada -> saw nobody',
    'loan: saw nobody -> null',
  ]);
});

test('the function of a type can refuse a large deletion that would take its entity along', async () => {
  countOnlyProcessorTime();
  const { graph } = await appWith(
    tools,
    `
export const Loan = (now, before, graph) => {
  if (now !== null) return;
  graph.later(note, { loan: before.id });
  throw new Error('a loan stays');
};
export async function note() {}
${borrow}`,
    { memory: true, logLevel: 'warn' },
  );
  const tool = await toolIn(graph, 'drill');
  const loans = Array.from({ length: 250 }, (_, nth) => ({
    createEntity: { type: 'Loan', properties: { until: `2030-01-01T00:00:00.${String(nth).padStart(3, '0')}Z` } },
  }));
  const { batch } = await change<{ batch: { ids: string[] } }>(
    graph,
    '($operations: [BatchOperation!]!) { batch(input: { operations: $operations, allowIncomplete: true }) { ids } }',
    { operations: loans },
  );
  const connect = `($tool: ID!, $loans: [ID!]) { updateTool(input: { id: $tool, loans: { connect: $loans } }) { tool { id } } }`;
  await change(graph, connect, { tool, loans: batch.ids });
  const one = batch.ids[0];
  expect(await codeOf(change(graph, '($one: ID!) { deleteLoan(input: { id: $one }) { deletedId } }', { one }))).toBe(
    'REFUSED',
  );
  const deleting = change(graph, '($tool: ID!) { deleteTool(input: { id: $tool }) { deletedId } }', { tool });
  await expect(deleting).rejects.toMatchObject({ code: 'REFUSED', message: 'a loan stays' });
  expect(await graph.query('{ loans { totalCount } }')).toEqual({ loans: { totalCount: 250 } });
});

test('a function that reads what is not in memory runs again when it is loaded', async () => {
  const folder = newFolder();
  const { graph } = await appWith(tools, borrow, { data: folder });
  const ada = await person(graph, 'ada');
  const tool = await toolIn(graph, 'drill');
  await change(ada, borrowed, { tool, days: 1 });
  await graph.stop();
  const { graph: again } = await appWith(tools, borrow, { data: folder, env: { INSTAFACE_RETAINED_ENTRIES: '0' } });
  expect(await codeOf(change(again.as('ada'), borrowed, { tool, days: 1 }))).toBe('REFUSED');
});

const broken = `extend type Mutation { run(how: String!): Boolean }`;
const ways = `
export const run = ({ how }) => {
  if (how === 'loop') for (;;);
  if (how === 'memory') for (const all = []; ; ) all.push(new Array(1_000_000).fill(how));
  if (how === 'bug') return how.no.such.thing;
  if (how === 'async') return Promise.resolve();
};`;

test('a function that does not end, or takes all memory, ends alone', async () => {
  const { graph, lines } = await appWith(broken, ways, { memory: true, logLevel: 'error' });
  const run = (how: string): Promise<unknown> => codeOf(change(graph, '($how: String!) { run(how: $how) }', { how }));
  expect(await run('fine')).toBe('done');
  expect(await run('loop')).toBe('FUNCTION_FAILED');
  expect(await run('fine')).toBe('done');
  expect(await run('memory')).toBe('FUNCTION_FAILED');
  expect(await codeOf(change(graph, '{ createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }'))).toBe(
    'done',
  );
  expect(lines.join()).toContain('ran for more than 100 ms');
});

test('the details of a bug are in the log, and not in the answer', async () => {
  const { graph, lines } = await appWith(broken, ways, { memory: true, logLevel: 'error' });
  for (const how of ['bug', 'async'])
    await expect(change(graph, '($how: String!) { run(how: $how) }', { how })).rejects.toMatchObject({
      code: 'FUNCTION_FAILED',
      message: 'the function run has failed: the log of the leader has the error',
    });
  expect(lines.join()).toMatch(/Cannot read properties.*must not be async/s);
});

test('a job is done at least once, with the same key each time, and its mutations take effect once', async () => {
  const { graph, lines } = await appWith(
    tools,
    `${borrow}
export const Loan = (loan, before, graph) => {
  if (loan && !before) graph.later(note, { tool: loan.tool.name, at: graph.now });
};
let attempts = 0;
export async function note({ tool }, client) {
  attempts += 1;
  console.log('attempt', client.key);
  await client.execute('mutation ($name: String!) { createTool(input: { name: $name }) { tool { id } } }', { name: tool + '-case' });
  if (attempts === 1) throw new Error('the mail server is away');
}`,
    { memory: true, logLevel: 'info' },
  );
  const ada = await person(graph, 'ada');
  await change(ada, borrowed, { tool: await toolIn(graph, 'drill'), days: 1 });
  const jobs = () => graph.query<{ jobs: { nodes: { error: string | null }[] } }>('{ jobs { nodes { error } } }');
  await vi.waitFor(async () => expect((await jobs()).jobs.nodes).toEqual([]), { timeout: 20_000, interval: 50 });
  const keys = lines.flatMap((line) => /attempt [^"]*/.exec(line)?.[0] ?? []);
  expect(keys).toHaveLength(2);
  expect(new Set(keys).size).toBe(1);
  expect(await graph.query('{ tools { nodes { name } } }')).toEqual({
    tools: { nodes: [{ name: 'drill-case' }, { name: 'drill' }] },
  });
});

test('work at set times follows the file', async () => {
  const folder = newFolder();
  const job = (name: string): string => `export async function ${name}(_, client) {
  await client.execute('mutation ($handle: String!) { createUser(input: { handle: $handle, name: "Night" }) { user { id } } }', { handle: '${name}' });
}`;
  const { graph } = await appWith(
    '',
    `export const schedule = { a: '* * * * * *', b: '0 3 * * *' }; ${job('a')} ${job('b')}`,
    { data: folder },
  );
  const jobs = async (of: Graph): Promise<unknown> =>
    (await of.query<{ jobs: { nodes: unknown } }>('{ jobs { nodes { function times } } }')).jobs.nodes;
  await vi.waitFor(
    async () => expect(await graph.query('{ user(handle: "a") { name } }')).toEqual({ user: { name: 'Night' } }),
    { timeout: 20_000 },
  );
  expect(await jobs(graph)).toEqual([
    { function: 'b', times: '0 3 * * *' },
    { function: 'a', times: '* * * * * *' },
  ]);
  await graph.stop();
  const { graph: again } = await appWith('', `export const schedule = { b: '0 4 * * *' }; ${job('b')}`, {
    data: folder,
  });
  await vi.waitFor(async () => expect(await jobs(again)).toEqual([{ function: 'b', times: '0 4 * * *' }]), {
    timeout: 20_000,
  });
});

test('a file that does not fit the schema is refused with all errors', async () => {
  const functions = `export const Tol = () => {};
export const schedule = { night: '0 3 * *', day: '0 0 30 2 *' };
export async function day() {}`;
  const error: unknown = await appWith(tools, functions).catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: 'SCHEMA_CONTRADICTION' });
  expect(String(error)).toContain('exports no function borrow');
  expect(String(error)).toContain('Tol is neither a mutation');
  expect(String(error)).toContain('schedule names night');
  expect(String(error)).toContain('schedule.day: 0 0 30 2 * is never');
  const alone: unknown = await start({ schema: tools, memory: true }).catch((reason: unknown) => reason);
  expect(String(alone)).toContain('export a function borrow from instaface.functions.ts');
});

test.each([
  ['export const x = (;', 'instaface.functions.ts:3: Expression expected'],
  ["throw new Error('not today');", 'instaface.functions.ts:3: not today'],
  ["import './missing.ts';", 'instaface.functions.ts: Cannot find module'],
])('an error in the file is named with its line: %s', async (line, message) => {
  await expect(appWith('', `\n\n${line}`)).rejects.toMatchObject({
    code: 'SCHEMA_CONTRADICTION',
    message: expect.stringContaining(message) as unknown,
  });
});

test('of all who create or change a tool at once, the first creates it, and its function sees the others change it', async () => {
  countOnlyProcessorTime();
  const { graph } = await appWith(
    tools,
    `${borrow}
export const Tool = (tool, before) => {
  if (before !== null && tool !== null && tool.price !== before.price + 1) throw new Error('one after the other');
};`,
  );
  const put = '($price: Int) { upsertTool(input: { name: "drill", price: $price }) { tool { id } } }';
  const codes = await Promise.all([1, 2, 3, 5].map((price) => codeOf(change(graph, put, { price }))));
  expect(codes).toEqual(['done', 'done', 'done', 'REFUSED']);
  expect(await graph.query('{ tools { totalCount nodes { price } } }')).toEqual({
    tools: { totalCount: 1, nodes: [{ price: 3 }] },
  });
});

test('a function reads computed properties with its own changes, and the function of a type also as they were', async () => {
  const { graph } = await appWith(
    `type Cart @entity {
      lines: [Line!]! @association(type: "holds", inverse: "in")
      total: Float! @computed(sum: "lines.price")
    }
    type Line @entity { price: Float! cart: Cart! @association(type: "in", inverse: "holds") }
    extend type Mutation { fill(price: Float!, upTo: Float!): Cart! }`,
    `export const fill = ({ price, upTo }, graph) => {
      const cart = graph.createCart({});
      while (cart.total < upTo) graph.createLine({ cart, price });
      return cart;
    };
    export const Cart = (cart, before) => {
      if (cart.total > 10) throw new Error('from ' + before.total + ' to ' + cart.total + ' is too much');
    };`,
  );
  const { fill } = await change<{ fill: { id: string; lines: { nodes: readonly { id: string }[] } } }>(
    graph,
    '{ fill(price: 0.1, upTo: 0.8) { id total lines { totalCount nodes { id } } } }',
  );
  expect(fill).toMatchObject({ total: 0.8, lines: { totalCount: 8 } });
  const dearer = `{ updateLine(input: { id: "${fill.lines.nodes[0]?.id}", price: 10 }) { line { id } } }`;
  await expect(change(graph, dearer)).rejects.toThrow('from 0.8 to 10.7 is too much');
});

test('only an operator gets around the function of a type by importing', async () => {
  const { graph } = await appWith(
    `extend type User @subject @access(read: ["everybody"], write: ["everybody"])
    type Note @entity @access(read: ["everybody"], write: ["everybody"]) { text: String author: User! @association(type: "notedby", inverse: "noted") }`,
    `export const Note = (note) => { if (note.author.name !== note.text) throw new Error('no'); };`,
  );
  const ada = await person(graph, 'ada');
  const { me } = await ada.query<{ me: { id: string } }>('{ me: user(handle: "ada") { id } }');
  const note = `{ createEntity: { type: "Note", properties: { text: "x" } } }, { addAssociation: { from: "#0", type: "notedby", to: "${me.id}" } }`;
  for (const [options, ofOperator] of [
    ['allowIncomplete: true', 'REFUSED'],
    ['allowIncomplete: true, skipFunctions: true', 'done'],
  ]) {
    const imported = `{ batch(input: { operations: [${note}], ${options} }) { ids } }`;
    expect([await codeOf(change(graph, imported)), await codeOf(change(ada, imported))]).toEqual([
      ofOperator,
      'REFUSED',
    ]);
  }
  // The function fails without the author, which an import adds later.
  const alone =
    '{ batch(input: { operations: [{ createEntity: { type: "Note", properties: {} } }], allowIncomplete: true }) { ids } }';
  expect(await codeOf(change(graph, alone))).toBe('done');
});

test.each([
  [
    { 'instaface.functions.ts': 'export const Note = async () => {};' },
    'Note is the function of a type, and must not be async',
  ],
  [{ 'instaface.functions.ts': 'export default { Note() {} };' }, 'Note is only a member of the default export'],
  [{ 'instaface.functions.ts': 'export const Remark = () => {};' }, 'the type Remark is now called Note'],
  [{ 'instaface.functions.ts': 'export const schedule = { night: 3 };' }, 'schedule.night must be a string'],
  [{ 'instaface.functions.ts': 'process.exit(1);' }, 'it has ended the thread that loads it'],
  [
    { 'instaface.functions.ts': 'export const Note = (): void => {};', 'package.json': '{ "type": "commonjs" }' },
    'set "type": "module" in package.json, or give the file the ending .mts',
  ],
])('a file whose functions would never be called is refused: %j', async (files, message) => {
  await expect(appWith('type Note @entity @was(name: "Remark") { text: String }', files)).rejects.toMatchObject({
    code: 'SCHEMA_CONTRADICTION',
    message: expect.stringContaining(message) as unknown,
  });
});
