// Goal: `declared` tells a page what it needs to show an app, within the rules and within bounds.
import { beforeEach, expect, test } from 'vitest';
import { appWith, change, codeOf, setFunctionTimeLimit } from './app-with-functions.ts';

const schema = `
  extend type User @subject @access(read: ["everybody"])
  type Job @entity @access(read: ["everybody"]) { title: String }
  type Tool @entity @was(name: "Thing") @access(read: ["everybody"]) { owner: User! @association(type: "ownedby", inverse: "owns", onDelete: CASCADE) }
  type Note @entity @access(read: ["author"]) {
    tool: Tool! @association(type: "on", inverse: "notes", onDelete: CASCADE)
    author: User! @association(type: "by", inverse: "wrote", onDelete: CASCADE)
  }
  type Loan @entity @access(read: ["everybody"]) { tool: Tool! @association(type: "of", inverse: "lentin") }
  input Span { days: Int }
  extend type Mutation { say(lines: Int! = 3, spans: [Span!]): Tool @access(call: ["everybody"]) }
`;
const functions = `export function say({ lines }) {
  for (let line = 1; line <= lines; line++) console.log(line, line === lines ? 'x '.repeat(900) : '');
  if (lines === 0) throw new TypeError('no lines');
  return null;
}`;

beforeEach(() => setFunctionTimeLimit());

test('a preview counts each dependent once, hides what the rules hide, and stops at its bound', async () => {
  const { graph } = await appWith(schema, functions);
  const batch = '($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const add = async (operations: readonly object[]) =>
    (await change<{ batch: { ids: string[] } }>(graph, batch, { operations })).batch.ids;
  const [ada, bob] = await add([
    ...['ada', 'bob'].map((handle) => ({ createUser: { handle, name: handle } })),
    { createTool: { owner: '#0' } },
    ...['#0', '#1'].map((author) => ({ createNote: { tool: '#2', author } })),
    { createLoan: { tool: '#2' } },
  ]);
  const query =
    'query ($ids: [ID!]!) { declared { deletion(ids: $ids) { deleted { type count } restricting { type count } isCut } } }';
  for (const [client, count] of [
    [graph, 2],
    [graph.as('ada'), 1],
  ] as const)
    expect(await client.query(query, { ids: [ada] })).toEqual({
      declared: {
        deletion: {
          deleted: [
            { type: 'Note', count },
            { type: 'Tool', count: 1 },
          ],
          restricting: [{ type: 'Loan', count: 1 }],
          isCut: false,
        },
      },
    });
  for (const length of [500, 500]) await add(Array.from({ length }, () => ({ createTool: { owner: bob } })));
  expect(await graph.query(query, { ids: [bob] })).toMatchObject({ declared: { deletion: { isCut: true } } });
});

test('everybody learns the mutations, and only operators the last lines of their log', async () => {
  const { graph } = await appWith(schema, functions);
  const app =
    '{ declared { jobType subject { type property } mutations { name returns arguments { type property { type defaultValue } } } } }';
  const described = [
    { type: 'Int', property: { type: 'Int', defaultValue: 3 } },
    { type: '[Span!]', property: { type: 'JSON', defaultValue: null } },
  ];
  expect(await graph.as('ada').query(app)).toEqual({
    declared: {
      jobType: 'InstafaceJob',
      subject: { type: 'User', property: 'handle' },
      mutations: [{ name: 'say', returns: ['Tool'], arguments: described }],
    },
  });
  const query = '{ declared { functionLog { function isProblem text } } }';
  const log = async () =>
    (await graph.query<{ declared: { functionLog: { text: string }[] } }>(query)).declared.functionLog;
  await change(graph, '{ say(lines: 210) { id } }');
  for (let asked = 0; asked < 3; asked++) expect(await log()).toHaveLength(200);
  expect((await log())[0]?.text).toMatch(/^210.{997}$/);
  await codeOf(change(graph, '{ say(lines: 0) { id } }'));
  expect((await log())[0]).toEqual({ function: 'say', isProblem: true, text: expect.stringContaining('no lines') });
  expect(await codeOf(graph.as('ada').query(query))).toBe('FORBIDDEN');
});
