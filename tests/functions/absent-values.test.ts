// Goal: a value that is missing by mistake never means all entities, an operator or nobody, by any route.
// Method: the mutation `run` and the async field `runLater` evaluate the expression that they are given.
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { connect } from '#server/client/client.ts';
import { appWith, change, codeOf, setFunctionTimeLimit } from './app-with-functions.ts';

const schema = `extend schema @strict @accounts @noSocial
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String!
  notes: [Note!]! @association(of: "author")
}
type Note @entity @access(read: ["author"], write: ["author"]) {
  text: String! @index
  where: JSON
  author: Person!
  fans: [Person!]!
}
extend type Mutation {
  run(code: String!): JSON @access(call: ["everybody"])
  runLater(code: String!): JSON @async @access(call: [])
  check(code: String!, idempotencyKey: ID): Boolean! @access(call: [])
  checkIfKnown(code: String!): Boolean @access(call: [])
}`;

const functions = `
export const run = ({ code }, graph) => eval(code), check = run, checkIfKnown = run;
export const runLater = async ({ code }, client) => eval(code);
export async function job() {}`;

const password = 'a long enough phrase';
const deletion = 'mutation ($input: DeleteNotesInput!) { deleteNotes(input: $input) { count } }';
const deletionWhere = 'mutation ($where: NoteFilter) { deleteNotes(input: { where: $where }) { count } }';

beforeEach(() => setFunctionTimeLimit());

/** Ada has the notes a and b, and is a fan of the first. */
async function adasNotes() {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  const { batch } = await change<{ batch: { ids: readonly [string, string] } }>(
    graph,
    `{ batch(input: { operations: [
      { createPerson: { handle: "ada" } }
      { createNote: { text: "a", author: "#0", fans: ["#0"] } }
      { createNote: { text: "b", author: "#0" } }
    ] }) { ids } }`,
  );
  await change(graph, `{ setAccount(name: "ada", password: "${password}", email: "ada@example.org") }`);
  const evaluate = async (name: string, code: string) =>
    (await change<{ it: unknown }>(graph, `($code: String!) { it: ${name}(code: $code) }`, { code })).it;
  const count = async () =>
    (await graph.query<{ notes: { totalCount: number } }>('{ notes { totalCount } }')).notes.totalCount;
  return { graph, evaluate, count, ada: batch.ids[0], note: batch.ids[1] };
}

test('the node refuses conditions that have become empty, unless all is meant', async () => {
  const { graph, count } = await adasNotes();
  const emptied = [
    {},
    null,
    { author: {} },
    { fans: { some: {} } },
    { not: { fans: { none: {} } } },
    { text: { startsWith: '' } },
    { text: { contains: '' } },
    { not: { id: { eq: null } } },
  ];
  for (const where of emptied)
    for (const sent of [graph.mutate(deletion, { input: { where } }), graph.mutate(deletionWhere, { where })])
      await expect(sent).rejects.toMatchObject({ code: 'BAD_INPUT', reason: 'EMPTY_CONDITION' });
  for (const input of ['', 'where: {}', 'all: false'])
    expect(await codeOf(change(graph, `{ updateNotes(input: { ${input} set: { text: "x" } }) { count } }`))).toBe(
      'BAD_INPUT',
    );
  expect(await count()).toBe(2);
  const updated = async (input: string, variables = {}) => {
    const head = input.includes('$') ? '($where: NoteFilter)' : '';
    const text = `${head} { it: updateNotes(input: { ${input} set: { where: 1 } }) { count } }`;
    return (await change<{ it: { count: number } }>(graph, text, variables)).it.count;
  };
  expect(await updated('where: { fans: { some: {} } }')).toBe(1);
  expect(await updated('where: $where', { where: { fans: { none: {} } } })).toBe(1);
  expect(await updated('where: $where, all: true', { where: { fans: { some: {} } } })).toBe(1);
  expect(await updated('where: {}, all: true')).toBe(2);
  expect(await graph.mutate(deletion, { input: { all: true } })).toEqual({ deleteNotes: { count: 2 } });
});

test('each client refuses a condition that is undefined', async () => {
  const { graph, evaluate, count, note } = await adasNotes();
  const client = connect([graph.url]);
  await client.signIn('ada', password);
  const where = { id: undefined, text: { eq: 'a' } };
  const inFragment = `mutation ($of: PersonFilter) { ...F } fragment F on Mutation {
    ... on Mutation { deleteNotes(input: { where: { author: $of } }) { count } } }`;
  for (const { mutate } of [client, graph, graph.as('ada')]) {
    await expect(mutate(deletion, { input: { where } })).rejects.toThrow('id in where is undefined');
    await expect(mutate(deletionWhere, { where: { or: [where] } })).rejects.toThrow('id in where is undefined');
    await expect(mutate(inFragment, { of: { id: { isMe: true, eq: undefined } } })).rejects.toThrow('eq in where');
    const update = 'mutation ($input: UpdateNoteInput!) { updateNote(input: $input) { __typename } }';
    expect(await codeOf(mutate(update, { input: { id: note, where: { room: undefined } } }))).toBe('done');
  }
  const code = `client.mutate('${deletionWhere}', { where: { id: undefined, text: { eq: 'a' } } }).catch((error) => error.message)`;
  expect(await evaluate('runLater', code)).toContain('id in where is undefined');
  expect(await count()).toBe(2);
  const withDefault =
    'mutation ($text: String = "a") { deleteNotes(input: { where: { text: { eq: $text } } }) { count } }';
  expect(await client.mutate(withDefault)).toEqual({ deleteNotes: { count: 1 } });
});

test('a missing or misspelt option does not leave the rights of an operator', async () => {
  const { graph, evaluate } = await adasNotes();
  vi.stubEnv('INSTAFACE_TOKEN', 'the token of commands');
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const options of [{}, { token: undefined }]) expect(await connect([graph.url], options).token()).toBeNull();
  for (const options of [{ as: undefined }, { as: null }, { as: '' }, { subject: 'ada' }, { storage: 'Local' }])
    expect(() => connect([graph.url], options as never)).toThrow(TypeError);
  const query = '{ notes { totalCount } }';
  for (const options of [{ subject: undefined }, { subject: '' }, { as: 'ada' }] as object[]) {
    await expect(graph.execute(query, {}, options)).rejects.toThrow(TypeError);
    await expect(graph.subscribe(`query @live ${query}`, {}, options)).rejects.toThrow(TypeError);
    await expect(graph.query(query, {}, options as AbortSignal)).rejects.toThrow(TypeError);
    await expect(graph.sendFile(new Uint8Array(1), options)).rejects.toThrow(TypeError);
    await expect(graph.why({ subject: 'ada', right: 'read', id: '', ...options })).rejects.toThrow(TypeError);
  }
  expect(() => graph.as('')).toThrow(TypeError);
  expect(await codeOf(evaluate('runLater', `client.operator.query('${query}', {}, { subject: 'ada' })`))).toBe(
    'FUNCTION_FAILED',
  );
  await expect(connect([graph.url]).sendFile(new Uint8Array(1), { isPrivate: true } as never)).rejects.toThrow(
    TypeError,
  );
});

test('a test or a job that acts as a visitor can do no more than one', async () => {
  const { graph, evaluate } = await adasNotes();
  const call = 'mutation { run(code: "1") }';
  expect(await codeOf(connect([graph.url]).mutate(call))).toBe('FORBIDDEN');
  expect(await codeOf(graph.as(null).mutate(call))).toBe('FORBIDDEN');
  expect(await evaluate('runLater', `client.operator.as(null).mutate('${call}').catch((error) => error.code)`)).toBe(
    'FORBIDDEN',
  );
  expect(await codeOf(graph.as(null).sendFile(new Uint8Array(1)))).toBe('FORBIDDEN');
});

test('an operator acts as a person by any name with which they sign in, and reads their account', async () => {
  const { graph, evaluate, note } = await adasNotes();
  await change(graph, '{ setAccount(name: "ada", operates: true) }');
  const { token } = await connect([graph.url]).signIn('ADA', password);
  const query = '{ me { handle } myEmail myAccountHasPassword }';
  const ofAda = { me: { handle: 'ada' }, myEmail: 'ada@example.org', myAccountHasPassword: true };
  expect(await graph.as('ADA').query(query)).toEqual(ofAda);
  expect(await connect([graph.url], { token, as: 'ADA' }).query(query)).toEqual(ofAda);
  expect(await evaluate('runLater', `client.operator.as('ADA').query('${query}')`)).toEqual(ofAda);
  expect(await graph.why({ subject: 'ADA', right: 'read', id: note })).toMatchObject({ isAllowed: true });
  expect(await graph.as('bob').query(query)).toEqual({ me: null, myEmail: null, myAccountHasPassword: null });
});

test('the graph of a function refuses values that are missing', async () => {
  const { evaluate, ada, note } = await adasNotes();
  const notes = `graph.person('${ada}').notes`;
  for (const code of [
    `${notes}.where(undefined).count`,
    `${notes}.where({ id: undefined, text: { eq: 'a' } }).count`,
    `${notes}.where({ id: null }).count`,
    'graph.person({ handle: undefined })',
    `graph.person({ handle: 'ada', isAdmin: true })`,
    `graph.updateNote({ id: '${note}', fans: { disconnect: [undefined] } })`,
    'graph.later(job, {}, { at: undefined })',
    'graph.later(job, {}, { at: null })',
    'graph.later(job, {}, { key: undefined })',
  ])
    expect([code, await codeOf(evaluate('run', code))]).toEqual([code, 'BAD_INPUT']);
  for (const options of ['{ when: new Date() }', 'new Date()'])
    expect(await codeOf(evaluate('run', `graph.later(job, {}, ${options})`))).toBe('FUNCTION_FAILED');
  expect(
    await evaluate('run', `[${notes}.where({ fans: { some: {} } }).count, graph.person({ handle: null })]`),
  ).toEqual([1, null]);
});

test('a Boolean mutation answers what its function returns, and true for nothing', async () => {
  const { graph, evaluate, note } = await adasNotes();
  const codes = ['false', 'null', '0', 'true', 'undefined', `graph.deleteNote({ id: '${note}' })`];
  expect(await Promise.all(codes.map((code) => evaluate('check', code)))).toEqual([
    false,
    false,
    false,
    true,
    true,
    true,
  ]);
  expect(await evaluate('checkIfKnown', 'null')).toBeNull();
  const retry = () => change(graph, '{ check(code: "false", idempotencyKey: "once") }');
  expect([await retry(), await retry()]).toEqual([{ check: false }, { check: false }]);
});

test('a count follows since, until and the chosen ends', async () => {
  const { graph, ada, note } = await adasNotes();
  await change(
    graph,
    `{ addAssociation(input: { from: "${note}", type: "Note.author", to: "${ada}", time: "2020-01-01T00:00:00Z" }) { changed } }`,
  );
  const query = `query ($since: DateTime, $until: DateTime) {
    person(handle: "ada") { notes(since: $since, until: $until) { totalCount } }
    all: associations(from: "${ada}", type: "Person.notes", since: $since, until: $until) { totalCount }
    one: associations(from: "${ada}", type: "Person.notes", since: $since, until: $until, to: ["${note}"]) { totalCount }
  }`;
  const counted = (all: number, one: number) => ({
    person: { notes: { totalCount: all } },
    all: { totalCount: all },
    one: { totalCount: one },
  });
  for (const client of [graph, graph.as('ada')]) {
    expect(await client.query(query)).toEqual(counted(2, 1));
    expect(await client.query(query, { since: '2021-01-01T00:00:00Z' })).toEqual(counted(1, 0));
    expect(await client.query(query, { until: '2021-01-01T00:00:00Z' })).toEqual(counted(1, 1));
  }
  expect(await graph.as('bob').query(query, { since: '2021-01-01T00:00:00Z' })).toEqual(counted(0, 0));
});
