// Goal: what functions give to the graph and return is either taken as it is meant, or refused before anything changes. Method: small apps in this
// process. tests/fuzz/function-calls.ts does the same with random values.
import { beforeEach, expect, test } from 'vitest';
import { appWith, change, codeOf, setFunctionTimeLimit, newFolder } from './app-with-functions.ts';

const tools = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["everybody"]) { handle: String! }
type Tool @entity(key: "name") @access(read: ["everybody"], write: ["everybody"]) {
  name: String!
  price: Float
  due: DateTime
  parts: [Part!]! @association(type: "holds", inverse: "in")
}
type Part @entity @access(read: ["everybody"], write: ["everybody"]) { tool: Tool @association(type: "in", inverse: "holds") }
type Note @entity @access(read: ["owner"], write: ["everybody"]) { text: String  owner: Person @association(type: "ownedby", inverse: "owns") }
union Thing = Tool | Note
`;

/** An app whose mutation `run` evaluates its argument, with the tool `saw` at hand. */
async function appThatRuns() {
  const app = await appWith(
    `${tools} extend type Mutation { run(code: String!): Boolean @access(call: ["everybody"]) }`,
    `export async function tell() {}
    export const run = ({ code }, graph) => new Function('graph', 'saw', 'tell', code)(graph, graph.tool({ name: 'saw' }), tell);`,
    { memory: true, social: false },
  );
  await change(app.graph, '{ createTool(input: { name: "saw", price: 5 }) { __typename } }');
  return {
    ...app,
    run: (code: string) => change(app.graph, '($code: String!) { run(code: $code) }', { code }),
  };
}

beforeEach(() => setFunctionTimeLimit());

test('a wrong value is refused with its name, and changes nothing', async () => {
  const { graph, run } = await appThatRuns();
  const refusals = [
    ['graph.later(tell, {}, { at: new Date(NaN) })', 'BAD_INPUT', 'later: at must be a Date'],
    ['graph.later(tell, {}, { at: new Date(8e15) })', 'BAD_INPUT', 'later: at must be a Date'],
    ['graph.later(tell, { sum: 1 / 0 })', 'BAD_INPUT', 'later: sum is Infinity'],
    ['for (;;) graph.later(tell, {})', 'TOO_LARGE', 'at most 1000 jobs'],
    ['graph.createPart()', 'BAD_INPUT', 'createPart: the input is missing'],
    ['graph.deleteTool({})', 'BAD_INPUT', 'deleteTool: input.id is required'],
    ['graph.createTool({ name: "axe", prize: 1 })', 'BAD_INPUT', 'input has no field "prize"; there are name, price'],
    ['graph.updateTool({ id: saw, parts: { conect: [] } })', 'BAD_INPUT', 'input.parts has no field "conect"'],
    ['graph.updateTool({ id: saw, parts: [saw] })', 'BAD_INPUT', 'input.parts must be an object, not a list'],
    ['graph.updateTool({ id: saw, price: NaN })', 'BAD_INPUT', 'updateTool: price is NaN'],
    ['graph.updateTool({ id: saw, due: new Date(NaN) })', 'BAD_INPUT', 'updateTool: due is an invalid date'],
    ['graph.updateTool({ id: saw, due: 1e20 })', 'BAD_INPUT', 'input.due: DateTime must be'],
    ['graph.updateTool({ id: saw, ifVersion: -1 })', 'BAD_INPUT', 'LogIndex must be a whole number'],
    ['graph.createTool({ name: "x".repeat(2e6) })', 'TOO_LARGE', 'createTool: the input has more than'],
    ['saw.parts.first(-1)', 'BAD_INPUT', 'first: the length must be a number'],
    ['graph.tool({ name: ["saw"] })', 'BAD_INPUT', 'tool: name must be a string, not a list'],
    ['graph.part(btoa(atob(saw.id).replace("Tool", "Part")).replaceAll("=", ""))', 'NOT_FOUND', 'there is no Part'],
    ['throw new Error("x".repeat(1e7))', 'REFUSED', 'xxx'],
    ['throw Object.create(null)', 'FUNCTION_FAILED', 'the function run has failed'],
    ['throw new Proxy({}, { getPrototypeOf() { throw 1; } })', 'FUNCTION_FAILED', 'the function run has failed'],
    ['process.exit(1)', 'FUNCTION_FAILED', 'the function run has failed'],
  ] as const;
  for (const [text, code, message] of refusals)
    await expect(run(`graph.createPart({}); ${text}`), text).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message) as unknown,
    });
  await expect(run('graph.createTool({ name: " axe", parts: [graph.createPart({})] })')).rejects.toMatchObject({
    field: 'name',
    reason: 'KEY_CHARACTERS',
    message: expect.stringMatching(/^name may only/) as unknown,
  });
  await expect(run(' '.repeat(9_000))).rejects.toMatchObject({
    field: 'code',
    message: expect.stringMatching(/^code /) as unknown,
  });
  expect(await graph.query('{ tools { nodes { price due } } parts { totalCount } jobs { totalCount } }')).toEqual({
    tools: { nodes: [{ price: 5, due: null }] },
    parts: { totalCount: 0 },
    jobs: { totalCount: 0 },
  });
});

test('an entity stands for its id, a copy of it can be an input, and a number can be a time', async () => {
  const { graph, run } = await appThatRuns();
  await run(`graph.updateTool({ ...saw, due: 0, parts: { connect: [graph.createPart({}), { id: graph.createPart({}) }] } });
    graph.deletePart(saw.parts.first(1)[0]);
    graph.createTool({ name: 'null' });
    if (graph.tool({ name: null }) !== null) throw new Error('found by no name');`);
  expect(await graph.query('{ tool(name: "saw") { due parts { totalCount } } }')).toEqual({
    tool: { due: '1970-01-01T00:00:00.000Z', parts: { totalCount: 1 } },
  });
});

test('a call whose refusal the function catches leaves nothing behind', async () => {
  const { graph, run } = await appThatRuns();
  await run(`const [kept, gone] = [graph.createPart({}), graph.createPart({})];
    graph.deletePart(gone);
    try { graph.createTool({ name: 'axe', parts: [kept, gone] }); } catch (error) { graph.createNote({ text: error.code }); }`);
  expect(
    await graph.query('{ tools { totalCount } parts { nodes { tool { name } } } notes { nodes { text } } }'),
  ).toEqual({
    tools: { totalCount: 1 },
    parts: { nodes: [{ tool: null }] },
    notes: { nodes: [{ text: 'NOT_FOUND' }] },
  });
});

test('a function reads a long list that is not in memory, with its own changes', async () => {
  const schema = `${tools} extend type Mutation { thin: [Part!]! @access(call: ["everybody"]) }`;
  const functions = `export const thin = (_, graph) => {
    const saw = graph.tool({ name: 'saw' });
    for (const part of saw.parts.first(3)) graph.deletePart(part);
    return saw.parts.first(Infinity);
  };`;
  const options = { data: newFolder(), social: false, env: { INSTAFACE_RETAINED_ENTRIES: '0' } };
  const { graph } = await appWith(schema, functions, options);
  const parts = Array.from({ length: 230 }, () => ({ createPart: { tool: '#0' } }));
  const operations = [{ createTool: { name: 'saw' } }, ...parts];
  await change(graph, '($input: BatchInput!) { batch(input: $input) { ids } }', { input: { operations } });
  await graph.stop();
  const { graph: again } = await appWith(schema, functions, options);
  const { thin } = await change<{ thin: readonly { id: string }[] }>(again, '{ thin { id } }');
  expect(await again.query('{ tool(name: "saw") { parts(first: 300) { totalCount nodes { id } } } }')).toEqual({
    tool: { parts: { totalCount: 227, nodes: thin } },
  });
});

const results = {
  flag: 'Boolean',
  sureFlag: 'Boolean!',
  one: 'Tool',
  sure: 'Tool!',
  many: '[Tool!]!',
  things: '[Thing]',
  note: 'Note',
  sureNote: 'Note!',
  notes: '[Note!]!',
  text: 'String',
  sureText: 'String!',
};

/** Each of its mutations creates a part, and returns the value of its argument. Ada may read only her own note. */
async function appThatReturns() {
  const fields = Object.entries(results).map(([name, type]) => `${name}(code: String!): ${type}`);
  const { graph, lines } = await appWith(
    `${tools} extend type Mutation { ${fields.map((field) => `${field} @access(call: ["everybody"])`).join(' ')} }`,
    `const run = ({ code }, graph) => {
      graph.createPart({});
      const values = { graph, saw: graph.tool({ name: 'saw' }), own: graph.createNote({ text: 'own', owner: graph.me }), hidden: graph.createNote({}) };
      return new Function(...Object.keys(values), 'return ' + code)(...Object.values(values));
    };
    ${Object.keys(results)
      .map((name) => `export const ${name} = run;`)
      .join('\n')}`,
    { memory: true, social: false, logLevel: 'warn' },
  );
  await change(
    graph,
    '{ createTool(input: { name: "saw" }) { __typename } createPerson(input: { handle: "ada" }) { __typename } }',
  );
  const call = async (name: keyof typeof results, code: string): Promise<unknown> => {
    const selection = /Boolean|String/.test(results[name]) ? '' : '{ __typename }';
    const text = `($code: String!) { result: ${name}(code: $code) ${selection} }`;
    return (await change<{ result: unknown }>(graph.as('ada'), text, { code })).result;
  };
  const commits = async (): Promise<number> =>
    (await graph.query<{ parts: { totalCount: number } }>('{ parts { totalCount } }')).parts.totalCount;
  return { call, commits, lines };
}

test('a client gets each kind of result, as far as it may read it', async () => {
  const { call, commits, lines } = await appThatReturns();
  const [tool, note] = [{ __typename: 'Tool' }, { __typename: 'Note' }];
  const answers = [
    ['flag', 'undefined', true],
    ['sureFlag', '{ anything: 1 }', true],
    ['one', 'saw', tool],
    ['one', 'null', null],
    ['sure', 'saw.id', tool],
    ['many', '[saw, graph.createTool({ name: "axe" }), saw]', [tool, tool, tool]],
    ['many', '[]', []],
    ['things', '[own, null, saw]', [note, tool]],
    ['note', 'hidden', null],
    ['sureNote', 'own', note],
    ['notes', '[hidden, own]', [note]],
    ['text', '"a"', 'a'],
    ['text', '7', null],
    ['text', '"a".repeat(20_000)', null],
    ['sureText', '"a"', 'a'],
  ] as const;
  for (const [name, code, answer] of answers) expect(await call(name, code), `${name}: ${code}`).toEqual(answer);
  const failures = [
    ['sureNote', 'hidden', 'NOT_FOUND'],
    ['sure', '(graph.deleteTool(saw), saw)', 'NOT_FOUND'],
  ] as const;
  for (const [name, text, code] of failures)
    await expect(call(name, text)).rejects.toMatchObject({
      code,
      message: expect.stringContaining('has taken effect') as unknown,
    });
  expect(await commits()).toBe(answers.length + failures.length);
  expect(lines.join()).toContain('the client gets null: the result text is no String');
});

test('a result that does not fit the schema fails the mutation before its commit', async () => {
  const { call, commits, lines } = await appThatReturns();
  const forged = 'btoa(atob(own.id).replace("Note", "Tool")).replaceAll("=", "")';
  for (const [name, code] of [
    ['sure', 'null'],
    ['sureText', 'null'],
    ['sureText', '7'],
    ['sureText', '"a".repeat(20_000)'],
    ['one', 'own'],
    ['one', forged],
    ['one', '{ name: "saw" }'],
    ['many', '[saw, 7]'],
    ['many', 'new Array(1e9)'],
  ] as const)
    expect(await codeOf(call(name, code)), `${name}: ${code}`).toBe('FUNCTION_FAILED');
  expect(await commits()).toBe(0);
  expect(lines.join()).toMatch(/returned no entity, and the schema requires one.*which is no Tool/s);
});
