// Goal: a caller who loses their rights while a function waits gets no later data. Method: the functions wait for a file.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, sessionFields } from '#server/client/client.ts';
import { appWith } from './app-with-functions.ts';

const schema = `
  extend type User { diary: String @access(read: ["self"]) }
  extend type Query { look(call: String!): String @async @access(call: ["everybody"]) }
  extend type Mutation {
    read(call: String!): String @async @access(call: ["everybody"])
    find(call: String!): User @async @access(call: ["everybody"])
    leave: Boolean! @async @access(call: ["everybody"])
  }`;
const functions = `
  import { existsSync, writeFileSync } from 'node:fs';
  import { setTimeout as pause } from 'node:timers/promises';
  async function wait(call) {
    writeFileSync(import.meta.dirname + '/' + call, '');
    while (!existsSync(import.meta.dirname + '/go')) await pause(10);
  }
  export const read = async ({ call }, client) => (await wait(call), (await client.execute('{ me { diary } }')).me.diary);
  export const look = read;
  export const find = async ({ call }, client) => (await wait(call), await client.operator.execute('{ users { totalCount } }'), client.me);
  export const leave = async (_, client) => (await client.execute('mutation { signOutEverywhere }'), true);
  export const routes = { diary: { method: 'GET', path: '/api/diary', call: ['signedIn'] } };
  export const diary = async (_, client) => new Response(await read({ call: 'route' }, client));`;
const env = {
  INSTAFACE_ACCOUNTS: '1',
  INSTAFACE_CLUSTER_SECRET: 'a secret of this test',
  INSTAFACE_CALL_DEADLINE_MS: '30000',
};

test.each([
  ['is valid', 'later entry'],
  ['is of an ended session', 'UNAUTHENTICATED'],
  ['has expired', 'UNAUTHENTICATED'],
])('a caller whose token %s after a wait gets «%s»', async (state, expected) => {
  const { folder, graph } = await appWith(schema, functions, { memory: true, port: 0, env });
  const ada = connect([graph.url], { timeoutMs: 60_000 });
  onTestFinished(() => ada.close());
  const { person, token } = await ada.signInWith(
    `mutation { signUp(input: { handle: "ada", name: "Ada" }, password: "a long and rare password") { ${sessionFields} } }`,
  );
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const post = async (query: string) =>
    (await fetch(`${graph.url}/graphql`, { method: 'POST', headers, body: JSON.stringify({ query }) })).text();
  const overWebSocket = (query: string) =>
    new Promise((next) => ada.connection.subscribe({ query }, { next, error: next, complete: () => undefined }));
  const rename = `updateUser(input: { id: "${person?.id}", name: "A" }) { user { diary } }`;
  const calls = {
    route: fetch(`${graph.url}/api/diary`, { headers }).then((answer) => answer.text()),
    query: post('{ look(call: "query") }'),
    mutation: post('mutation { read(call: "mutation") }'),
    result: post('mutation { find(call: "result") { diary } }'),
    beside: post(`mutation { ${rename} find(call: "beside") { diary } }`),
    socket: overWebSocket('mutation { find(call: "socket") { diary } }').then((result) => JSON.stringify(result)),
  };
  await vi.waitUntil(() => Object.keys(calls).every((call) => existsSync(join(folder, call))), 30_000);
  if (state === 'is of an ended session') expect(await post('mutation { leave }')).toContain('{"leave":true}');
  await graph.mutate(`mutation { updateUser(input: { id: "${person?.id}", diary: "later entry" }) { __typename } }`);
  onTestFinished(() => void vi.useRealTimers());
  if (state === 'has expired') vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
  writeFileSync(join(folder, 'go'), '');
  for (const [call, answer] of Object.entries(calls))
    expect(new Set((await answer).match(/later entry|UNAUTHENTICATED/g)), call).toEqual(new Set([expected]));
});
