// Goal: a live async query follows all that its function reads, for each caller alone. Method: functions that run the code they get.
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, type GraphResult } from '#server/client/client.ts';
import { reportOf } from '#server/client/connection.ts';
import { appWith, change } from './app-with-functions.ts';

const schema = `
  extend type User @subject @access(read: ["everybody"]) { isBanned: Boolean @index }
  extend type Status @access(read: ["everybody"], write: ["everybody"])
  type Note @entity @access(read: ["owner"]) { text: String, owner: User @association(type: "by", inverse: "notes") }
  extend type Query {
    look(code: String!): JSON @async(live: true) @deny(caller: { isBanned: { eq: true } }) @access(call: ["everybody"])
    found(code: String!): Note! @async(live: true) @access(call: ["everybody"])
  }`;
const functions = `
  const gate = Promise.withResolvers();
  let [runs, held] = [0, 0];
  export async function look({ code }, client) {
    const notes = async (as = client) => (await as.execute('{ notes { nodes { id text } } }')).notes.nodes;
    const texts = async (as) => (await notes(as)).map(({ text }) => text).join();
    const hold = () => (held++, gate.promise);
    return eval('(async () => { ' + code + ' })()');
  }
  export { look as found };`;
const until = (value: () => unknown) => expect.poll(value, { timeout: 40_000 });
const look = (code: string) => `look(code: ${JSON.stringify(code)})`;

async function app() {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  const write = async (mutation: string, input: string) => {
    const text = `{ it: ${mutation}(input: { ${input} }) { it: ${mutation.slice(6).toLowerCase()} { id } } }`;
    return (await change<{ it: { it: { id: string } } }>(graph, text)).it.it.id;
  };
  const person = (handle: string) => write('createUser', `name: "N", handle: "${handle}"`);
  const [ada, bob] = [await person('ada'), await person('bob')];
  const note = await write('createNote', `text: "a", owner: "${ada}"`);
  const watch = (fields: string, as = 'ada') => {
    const client = connect([graph.url], { as, timeoutMs: 60_000 });
    onTestFinished(() => client.close());
    const results: GraphResult[] = [];
    client.watch(
      { query: `{ ${fields} }` },
      { next: (each) => void results.push(each), error: vi.fn(), complete: vi.fn() },
    );
    const all = () => results.map(({ data, errors }) => errors?.[0]?.extensions.code ?? Object.values(data ?? {})[0]);
    return { client, results, all, shows: (value: unknown) => until(() => all().at(-1)).toEqual(value) };
  };
  const ask = async (code: string, as = 'bob') => (await graph.as(as).query(`{ ${look(code)} }`))['look'];
  const edit = (input: string) => write('updateNote', `id: "${note}", ${input}`);
  return { graph, ada, bob, note, ask, edit, person, watch, write };
}

test('it follows reads and rights for each person, also from cached responses', async () => {
  const { ada, ask, bob, edit, person, watch, write } = await app();
  const code = 'return [await texts(), await texts(client.operator)]';
  for (const as of ['ada', 'ada', 'ada', 'bob', 'bob', 'bob']) await ask(code, as);
  const [ofAda, ofBob] = [watch(look(code)), watch(look(code), 'bob')];
  await Promise.all([ofAda.shows(['a', 'a']), ofBob.shows(['', 'a'])]);
  await edit('text: "b"');
  await Promise.all([ofAda.shows(['b', 'b']), ofBob.shows(['', 'b'])]);
  expect(ofBob.all()).toHaveLength(2);
  await edit(`owner: "${bob}"`);
  await Promise.all([ofAda.shows(['', 'b']), ofBob.shows(['b', 'b'])]);

  const [me, newcomer] = [watch(look('return client.me')), watch(look('return client.me'), 'cleo')];
  await Promise.all([me.shows(ada), newcomer.shows(null)]);
  await newcomer.shows(await person('cleo'));
  for (const isBanned of [true, false]) {
    await write('updateUser', `id: "${ada}", isBanned: ${isBanned}`);
    await me.shows(isBanned ? 'FORBIDDEN' : ada);
  }
});

test('it runs only for its own changes, beside ordinary fields, embedded and as server-sent events', async () => {
  const { edit, graph, note, person, watch } = await app();
  const counted = watch(look('await client.execute("{ __typename }"); await texts(); return ++runs'));
  await counted.shows(1);
  await counted.client.untilShown(40_000);
  const before = counted.all();
  await counted.client.mutate('mutation { createStatus(input: { text: "other" }) { __typename } }');
  expect([await counted.client.untilShown(40_000), counted.all()]).toEqual([true, before]);

  const query = `query @live { found(code: "return '${note}'") { text } users { totalCount } }`;
  const embedded = graph.as('ada').live(query);
  expect((await embedded.next()).value).toEqual({ found: { text: 'a' }, users: { totalCount: 2 } });
  await edit('text: "b"');
  expect((await embedded.next()).value).toMatchObject({ found: { text: 'b' } });
  await person('cleo');
  expect((await embedded.next()).value).toMatchObject({ users: { totalCount: 3 } });

  const { body } = await fetch(`${graph.url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', accept: 'text/event-stream' },
    body: JSON.stringify({ query: `query @live { ${look('return texts()')} }` }),
  });
  let events = '';
  for await (const bytes of body ?? []) {
    events += Buffer.from(bytes).toString();
    if (events.includes('"look":"c"')) break;
    if (events.includes('"look":"b"')) await edit('text: "c"');
  }
  expect(events).toMatch(/"look":"b".*"look":"c"/s);
});

test('a change during a run is not missed, and causes no error', async () => {
  const { ada, ask, graph, watch, write } = await app();
  const newest = await write('createNote', `text: "b", owner: "${ada}"`);
  const torn = watch(look('const first = await texts(); await hold(); return [first, await texts()]'));
  const found = watch('found(code: "const [first] = await notes(); await hold(); return first") { text }');
  await until(() => ask('return held')).toBe(2);
  await change(graph, `{ deleteNote(input: { id: "${newest}" }) { __typename } }`);
  await ask('gate.resolve()');
  await Promise.all([torn.shows(['a', 'a']), found.shows({ text: 'a' })]);
  expect(found.all()).toHaveLength(1);
  const [first] = torn.results.map(reportOf);
  expect(Number(first?.shown)).toBeLessThan(Number(first?.index));
});

test('it cannot write, and goes on after a refusal, a bug and a crash', async () => {
  const { ask, edit, watch } = await app();
  const writing = watch(look('await client.operator.execute("mutation { createNote(input: {}) { __typename } }")'));
  await writing.shows('FUNCTION_FAILED');
  writing.client.close();
  const live = watch(
    look(`const text = await texts();
      if (text === 'refuse') throw new Error('no');
      if (text === 'bug' && !globalThis.isMended) null.it;
      if (text === 'crash' && globalThis.isMended) process.kill(process.pid, 'SIGKILL');
      return text`),
  );
  await live.shows('a');
  await edit('text: "refuse"');
  await live.shows('REFUSED');
  await edit('text: "bug"');
  await live.shows('FUNCTION_FAILED');
  await ask('globalThis.isMended = true');
  await live.shows('bug');
  await edit('text: "crash"');
  await live.shows('crash');
  expect(live.all()).toEqual(['a', 'REFUSED', 'FUNCTION_FAILED', 'bug', 'crash']);
});

test('slow queries wait for each other, and a busy one moves to another process', async () => {
  const { ask, graph } = await app();
  const first = async (code: string, as: string) =>
    (
      await graph
        .as(as)
        .live(`{ ${look(code)} }`)
        .next()
    ).value;
  const slow = Array.from({ length: 50 }, () => first('await hold()', 'ada'));
  await until(() => ask('return held')).toBe(2);
  expect([await first('return held', 'bob'), await ask('return held', 'ada')]).toEqual([{ look: 2 }, 2]);
  await ask('gate.resolve()');
  await Promise.all(slow);
  const shared = await ask('return process.pid');
  await first(
    'await texts(); for (const at = process.threadCpuUsage(); process.threadCpuUsage(at).user < 120_000; );',
    'ada',
  );
  expect(await first('return process.pid', 'ada')).not.toEqual({ look: shared });
  expect(await first('return process.pid', 'bob')).toEqual({ look: shared });
});
