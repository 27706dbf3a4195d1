// Goal: where names are email addresses, one address is one person by every route, and stored people who share one stay.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, sessionFields } from '#server/client/client.ts';
import { checkCommand } from '#server/command-line/check-command.ts';
import type { Graph } from '#server/embedded/start.ts';
import { change, codeOf, newFolder, setFunctionTimeLimit } from '#tests/functions/app-with-functions.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { exportGraph } from '#server/import-export/transfer/export-graph.ts';
import { importFile } from '#server/import-export/transfer/import-file.ts';
import { seedGraph } from '#server/import-export/transfer/seed-graph.ts';
import { operatorToken } from '#server/modules/accounts/accounts.ts';

const secret = 'the secret of the clusters of this test';
const password = 'a long enough phrase';
const schemaWith = (subject: string, fields: string) => `extend schema @strict
  type Person @entity(key: "email", plural: "people") @subject${subject} @access(read: ["everybody"], write: ["self"]) {
    email: String! @index @access(read: ["self"])
    ${fields}
    notes: [Note!]! @association(of: "author")
  }
  type Note @entity @access(read: ["author"], write: ["author"]) {
    text: String!
    author: Person! @association(onDelete: CASCADE)
  }
  extend type Mutation { invite(email: String!): Person! @access(call: ["everybody"]) add(email: String!): Person! @access(call: ["everybody"]) }`;
const functions = `
  export const add = ({ email }, { operator }) => operator.createPerson({ email });
  export const invite = ({ email }, { operator }) => operator.person({ email }) ?? operator.createPerson({ email });`;
const onProgress = (): void => undefined;

/** `subject`: the arguments of `@subject`. `fields`: the further properties of a person. */
async function start({ folder = newFolder(), subject = '', fields = 'name: String @index' } = {}) {
  setFunctionTimeLimit();
  const schema = join(folder, 'instaface.graphql');
  writeFileSync(schema, schemaWith(subject, fields));
  writeFileSync(join(folder, 'instaface.functions.ts'), functions);
  vi.stubEnv('INSTAFACE_TOKEN', await operatorToken(secret));
  onTestFinished(() => void vi.unstubAllEnvs());
  const env = { INSTAFACE_CLUSTER_SECRET: secret };
  const graph = await startPatiently({
    data: join(folder, 'data'),
    schema,
    env,
    accounts: true,
    social: false,
    port: 0,
  });
  onTestFinished(() => graph.stop());
  const urls = [graph.url ?? ''];
  return {
    graph,
    folder,
    schema,
    urls,
    signUp: async (email: string) => {
      const mutation = `mutation { signUp(input: { email: "${email}" }, password: "${password}") { ${sessionFields} } }`;
      return (await connect(urls).signInWith(mutation)).person?.id;
    },
    signIn: async (email: string, given = password) => (await connect(urls).signIn(email, given)).person?.id,
    file: (name: string, text: string): string => (writeFileSync(join(folder, name), text), join(folder, name)),
  };
}

async function create(graph: Graph, email: string): Promise<string> {
  const text = `{ createPerson(input: { email: "${email}" }) { person { id } } }`;
  return (await change<{ createPerson: { person: { id: string } } }>(graph, text)).createPerson.person.id;
}

async function emailsIn(graph: Graph): Promise<readonly string[]> {
  const { people } = await graph.query<{ people: { nodes: { email: string }[] } }>('{ people { nodes { email } } }');
  return people.nodes.map(({ email }) => email).toSorted();
}

test.for([
  ['Max@example.org', 'max@example.org'],
  ['max@example.org', 'MAX@example.org'],
  ['Max@example.org', 'mAx@example.org.'],
  ['jo@Bücher.example', 'Jo@xn--bcher-kva.example'],
  ['O’Brien@example.org', "o'brien@example.org"],
] as const)('beside %s, no mutation makes a second person %s', async ([stored, other]) => {
  const { graph, signUp } = await start();
  const [id, second] = [await create(graph, stored), await create(graph, 'bob@example.org')];
  const refused = [
    `createPerson(input: { email: "${other}" }) { __typename }`,
    `createEntity(input: { type: "Person", properties: { email: "${other}" } }) { __typename }`,
    `updatePerson(input: { id: "${second}", email: "${other}" }) { __typename }`,
    `add(email: "${other}") { id }`,
  ];
  for (const field of refused)
    expect([field, await codeOf(change(graph, `{ ${field} }`))]).toEqual([field, 'CONFLICT']);
  expect(await codeOf(signUp(other))).toBe('CONFLICT');

  const found = `{ upsertPerson(input: { email: "${other}", name: "Max" }) { person { id name } } invite(email: "${other}") { id } }`;
  expect(await change(graph, found)).toEqual({ upsertPerson: { person: { id, name: 'Max' } }, invite: { id } });
  const lookUp = `{ person(email: "${other}") { id } }`;
  expect(await graph.query(lookUp)).toEqual({ person: { id } });
  expect(await graph.as(stored).query(lookUp)).toEqual({ person: { id } });
  expect(await graph.as('bob@example.org').query(lookUp)).toEqual({ person: null });
  expect(await emailsIn(graph)).toEqual([stored, 'bob@example.org'].toSorted());

  await change(graph, `{ deletePerson(input: { id: "${id}" }) { __typename } }`);
  await create(graph, other);
});

test('addresses that only fold alike are different people', async () => {
  const { graph } = await start();
  for (const email of ['Chaır@example.org', 'Chair@example.org']) await create(graph, email);
  expect(await codeOf(create(graph, 'chair@example.org'))).toBe('CONFLICT');
});

test('of two spellings at once, one is taken, and a batch names the second', async () => {
  const { graph } = await start();
  const codes = await Promise.all(['Ada@a.org', 'ADA@a.org', 'ada@a.org'].map((email) => codeOf(create(graph, email))));
  expect(codes.map(String).toSorted()).toEqual(['CONFLICT', 'CONFLICT', 'done']);
  const batch = (name: string) =>
    `{ batch(input: { operations: [${['Bo@a.org', 'cy@a.org', 'bo@a.org'].map((email) => `{ ${name}: { email: "${email}" } }`).join()}] }) { ids } }`;
  await expect(change(graph, batch('createPerson'))).rejects.toMatchObject({ code: 'CONFLICT', operation: 2 });
  await change(graph, batch('upsertPerson'));
  expect((await emailsIn(graph)).filter((email) => !/^ada/i.test(email))).toEqual(['Bo@a.org', 'cy@a.org']);
});

test('an import and a seed find the member, who keeps their spelling and signs in', async () => {
  const { file, graph, signIn, signUp, urls } = await start();
  const id = await signUp('Max@example.org');
  const table = file('people.csv', 'email,name\nmax@example.org,Max\nZoe@example.org,Zoe\n');
  await importFile({ file: table, type: 'Person', urls, onProgress });
  const seed = file('seed.json', JSON.stringify({ Person: [{ email: 'MAX@example.org', name: 'Maxi' }] }));
  await seedGraph({ file: seed, urls });
  const twice = file('twice.csv', 'email,name\nAl@example.org,Al\nbo@example.org,Bo\nal@example.org,Al\n');
  await expect(importFile({ file: twice, type: 'Person', urls, onProgress })).rejects.toThrow(
    /line 4: .*another spelling/,
  );
  expect((await emailsIn(graph)).filter((email) => /^max/i.test(email))).toEqual(['Max@example.org']);
  expect(await graph.query('{ person(email: "max@example.org") { name } }')).toEqual({ person: { name: 'Maxi' } });
  expect(await signIn('max@example.org')).toBe(id);
});

test('stored people who share an address stay, sign in, are named by check, and can be copied', async () => {
  const before = await start({ subject: '(isEmail: false)' });
  const member = await before.signUp('Max@example.org');
  const [invited, second] = [
    await create(before.graph, 'max@example.org'),
    await create(before.graph, 'MAX@example.org'),
  ];
  // So it is with handles too.
  expect(await before.signIn('max@example.org')).toBe(member);
  await change(before.graph, `{ setAccount(name: "MAX@example.org", password: "another long phrase") }`);
  await before.graph.stop();

  const { folder, graph, schema, signIn, urls } = await start({ folder: before.folder });
  expect([await signIn('max@example.org'), await signIn('MAX@example.org', 'another long phrase')]).toEqual([
    member,
    second,
  ]);
  await change(graph, `{ updatePerson(input: { id: "${invited}", name: "Invited" }) { __typename } }`);
  expect(await graph.query('{ person(email: "max@example.org") { id } }')).toEqual({ person: { id: invited } });

  const file = join(folder, 'graph.jsonl');
  const { text, usable } = await checkCommand({
    flags: { schema, social: '0', accounts: '1' },
    json: false,
    data: null,
    urls,
  });
  expect(usable).toBe(true);
  expect(text).toContain(
    'such as max@example.org. That concerns 2 stored entities: Person "max@example.org", Person "Max@example.org"',
  );
  await exportGraph({ file, urls, onProgress });
  const copy = await start();
  await importFile({ file, urls: copy.urls, onProgress });
  expect(await emailsIn(copy.graph)).toEqual(await emailsIn(graph));
  const changed = await start({ fields: 'name: String, city: String' });
  await importFile({ file, urls: changed.urls, onProgress });
  expect(await emailsIn(changed.graph)).toEqual(await emailsIn(graph));

  // The one who remains still holds the address.
  await expect
    .poll(() => codeOf(signIn('mAx@example.org', 'another long phrase')), { timeout: 30_000, interval: 2_000 })
    .toBe('done');
  for (const id of [member, invited]) await change(graph, `{ deletePerson(input: { id: "${id}" }) { __typename } }`);
  expect(await codeOf(create(graph, 'max@example.org'))).toBe('CONFLICT');
});

/** Written by `export` of 0.8.0. It has Max@example.org and max@example.org, each with a note. */
const formerExport = readFileSync(join(import.meta.dirname, '../fixtures/shared-email-0.8.0.jsonl'), 'utf8');

test('an operator imports an export of 0.8.0 with both people who share an address', async () => {
  const { file, graph, schema, urls } = await start();
  await importFile({ file: file('graph.jsonl', formerExport), urls, onProgress });
  const { notes } = await graph.query<{ notes: { nodes: unknown[] } }>('{ notes { nodes { text author { email } } } }');
  expect(notes.nodes).toEqual([
    { text: 'of the invited', author: { email: 'max@example.org' } },
    { text: 'of the member', author: { email: 'Max@example.org' } },
  ]);
  const { text } = await checkCommand({ flags: { schema, social: '0', accounts: '1' }, json: false, data: null, urls });
  expect(text).toMatch(/EMAIL_SHARED.*such as max@example.org/);
  expect(await codeOf(create(graph, 'MAX@example.org'))).toBe('CONFLICT');
});

test('such an export shares no address with a person of the cluster, and its values are still checked', async () => {
  const taken = await start();
  await create(taken.graph, 'MAX@example.org');
  const file = taken.file('graph.jsonl', formerExport);
  await expect(importFile({ file, urls: taken.urls, onProgress })).rejects.toThrow(/line 4: .*Nothing was imported/);

  const { urls } = await start({ fields: 'name: String @constraint(maxLength: 6)' });
  await expect(importFile({ file, urls, onProgress })).rejects.toThrow(/line 5: .*name/);
});

test('only operators may let people share an address', async () => {
  const { graph } = await start();
  await create(graph, 'max@example.org');
  const operations = '[{ createEntity: { type: "Person", properties: { email: "Max@example.org" } } }]';
  const mutation = `mutation { batch(input: { operations: ${operations}, allowSharedEmails: true }) { ids } }`;
  await expect(graph.as('Max@example.org').mutate(mutation)).rejects.toThrow('only operators may set');
});
