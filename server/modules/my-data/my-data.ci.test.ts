import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, downloadMyData } from '#server/client/client.ts';
import { serveGateway } from '#server/gateway/testing/served-gateway.ts';
import { credentials, headersOf, servePeople, types as ofPeople } from '#server/gateway/testing/served-people.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { password, serveWithAccounts, type Person } from '../accounts/testing/gateway-with-accounts.ts';

const types = `
extend type User @subject @access(read: ["everybody"], write: ["self"]) {
  warning: String @access(read: [], write: [])
}
extend type Status @access(read: ["everybody"], write: ["author"])
type Trip @entity @access(read: ["everybody"], write: ["owner"]) {
  title: String! @was(name: "heading")
  story: String @constraint(maxLength: 250000)
  owner: User! @association(type: "tripof", inverse: "trips", onDelete: CASCADE)
  watchers: [User!]! @association(type: "watchedby", inverse: "watches") @access(read: [])
}
type Remark @entity @access(read: ["everybody"], write: ["author"]) {
  title: String!
  trip: Trip! @association(type: "remarkon", inverse: "remarks", onDelete: CASCADE)
  author: User! @association(type: "remarkby", inverse: "remarked", onDelete: CASCADE)
}
type Complaint @entity @access(read: []) {
  title: String!
  about: User! @association(type: "against", inverse: "complaints", onDelete: CASCADE)
}`;

interface Line {
  readonly kind: string;
  readonly id?: string;
  readonly type?: string;
  readonly toKey?: string;
  readonly properties?: Readonly<Record<string, unknown>>;
}

const linesIn = (file: string): Line[] =>
  file
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
const ofKind = (lines: readonly Line[], kind: string) => lines.filter((line) => line.kind === kind);

async function serve() {
  const gateway = await serveWithAccounts({ types, limits: { requestBodyBytesMax: 1_000_000 } });
  const [ada, bob] = [await gateway.signUp('ada'), await gateway.signUp('bob')];
  const create = async (type: string, input: object): Promise<string> => {
    const query = `mutation ($input: Create${type}Input!) { it: create${type}(input: $input) { it: ${type.toLowerCase()} { id } } }`;
    return textAt(await gateway.data(query, gateway.operator, { input }), 'it', 'it', 'id');
  };
  const download = async ({ token }: Person, along: readonly string[] = []) =>
    (await downloadMyData(connect([gateway.url], { token }), { along })).text();
  return { ...gateway, ada, bob, create, download };
}

test('a download has what the deletion removes, each thing once, and nothing that is hidden', async () => {
  const { ada, bob, create, data, download, operator } = await serve();
  const [own, other] = [
    await create('Trip', { title: 'own trip', owner: ada.id, watchers: [bob.id] }),
    await create('Trip', { title: 'other trip', owner: bob.id }),
  ];
  await create('Remark', { title: 'twice hers', trip: own, author: ada.id });
  await create('Remark', { title: 'on her trip', trip: own, author: bob.id });
  await create('Remark', { title: 'by her', trip: other, author: ada.id });
  await create('Remark', { title: 'stays', trip: other, author: bob.id });
  await create('Complaint', { title: 'hidden', about: ada.id });
  await data(`mutation { updateUser(input: { id: "${ada.id}", warning: "hidden" }) { user { id } } }`, operator);
  await data(`mutation { postStatus(input: { author: "${ada.id}", text: "a\u2028b" }) { status { id } } }`, ada);

  const file = await download(ada, ['posted']);
  const lines = linesIn(file);
  const entities = ofKind(lines, 'entity');
  expect(lines[0]).toMatchObject({ kind: 'download', person: ada.id, subject: 'ada', account: { email: null } });
  expect(entities.map(({ properties: of }) => String(of?.['title'] ?? of?.['text'] ?? of?.['handle'])).sort()).toEqual([
    'ada',
    'a\u2028b',
    'by her',
    'on her trip',
    'own trip',
    'twice hers',
  ]);
  expect(
    ofKind(lines, 'association')
      .map(({ type, toKey = '' }) => `${type} ${toKey}`.trim())
      .sort(),
  ).toEqual(['posted', 'remarkby bob', 'remarked', 'remarked', 'remarkon', 'remarks', 'remarks', 'trips']);
  expect(lines.at(-1)).toEqual({ kind: 'end', entities: 6, associations: 8 });
  expect(lines[0]).toHaveProperty('leavesOut.0', expect.stringMatching(/^(?!.*(posted|trips)).*friend/));
  expect(file).not.toMatch(/hidden|argon2|__|\u2028/);
  expect(ofKind(linesIn(await download(ada)), 'entity')).toHaveLength(5);

  await data(`mutation { deleteAccount(password: "${password}", along: ["posted"]) }`, ada);
  const ids = entities.map(({ id }) => id);
  const left = await data('query ($ids: [ID!]!) { nodes(ids: $ids) { id } remarks { totalCount } }', operator, { ids });
  expect(left).toEqual({ nodes: ids.map(() => null), remarks: { totalCount: 1 } });
});

test('a list of several pages is whole', async () => {
  const { ada, data, download } = await serve();
  const operations = Array.from({ length: 450 }, (_, nth) => ({ createTrip: { title: `${nth}`, owner: ada.id } }));
  const query = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const made = await data(query, ada, { operations });
  const ids = operations.map((_, nth) => textAt(made, 'batch', 'ids', nth));
  const lines = linesIn(await download(ada));
  expect(ofKind(lines, 'entity').map(({ id }) => id)).toEqual([ada.id, ...ids.toReversed()]);
  expect(lines.at(-1)).toEqual({ kind: 'end', entities: 451, associations: 450 });
});

test('a large download waits for its client, and says that it is cut if the session ends meanwhile', async () => {
  const { ada, create, data, download, url } = await serve();
  const story = 'x'.repeat(250_000);
  for (let nth = 0; nth < 120; nth++) await create('Trip', { title: 'long', story, owner: ada.id });
  const headers = { authorization: `Bearer ${ada.token}` };
  const unread = await new Promise<IncomingMessage>((resolve) => get(`${url}/my-data`, { headers }, resolve));
  const stories = linesIn(await download(ada)).filter(({ properties }) => properties?.['story'] === story);
  expect(stories).toHaveLength(120);
  await data('mutation { signOutEverywhere }', ada);
  expect(linesIn(await text(unread)).at(-1)).toMatchObject({ kind: 'cut', code: 'UNAUTHENTICATED' });
});

test('a person gets two slots, and a download outlasts its token but not its session', async () => {
  const { ada, begin, bob, create, data, download, url } = await serve();
  for (let nth = 0; nth < 120; nth++)
    await create('Trip', { title: 'long', story: 'x'.repeat(250_000), owner: ada.id });
  const headers = { authorization: `Bearer ${ada.token}` };
  const open = () => new Promise<IncomingMessage>((resolve) => get(`${url}/my-data`, { headers }, resolve));
  const [first, second] = [await open(), await open()];
  expect(await text(await open())).toContain('OVERLOADED');
  expect(await download(bob)).toContain('"end"');
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 2 * 3_600_000 });
  onTestFinished(() => void vi.useRealTimers());
  expect(await text(await open())).toContain('UNAUTHENTICATED');
  expect(linesIn(await text(first)).at(-1)).toMatchObject({ kind: 'end' });
  await data('mutation { signOutEverywhere }', await begin(`renewSession(renewal: "${ada.renewal}")`));
  expect(linesIn(await text(second)).at(-1)).toMatchObject({ kind: 'cut', code: 'UNAUTHENTICATED' });
});

test('a person may download ten times in an hour, and a refused request does not count', async () => {
  const { ada, bob, download, fetch } = await serve();
  await expect(download(ada, ['nothing'])).rejects.toMatchObject({ code: 'BAD_INPUT' });
  for (let nth = 0; nth < 10; nth++) await download(ada);
  const { status, headers } = await fetch('/my-data', { headers: { authorization: `Bearer ${ada.token}` } });
  expect([status, Number(headers['retry-after'])]).toEqual([429, expect.closeTo(360, -2)]);
  expect(await download(bob)).toContain('"end"');
  expect([(await fetch('/my-data')).status, (await fetch('/my-data', { method: 'POST' })).status]).toEqual([401, 405]);
});

test('without accounts, the subject of the token is the person', async () => {
  const gateway = await servePeople();
  const ask = (name: string) => gateway.fetch('/my-data?along=posted', { headers: headersOf(name) });
  gateway.renewCredentials(credentials({ ada: 'read', eve: 'write' }));
  const { headers, text: file } = await ask('ada');
  expect(headers).toMatchObject({ 'cache-control': 'no-store', 'content-type': 'application/jsonl; charset=utf-8' });
  expect(ofKind(linesIn(file), 'entity').map(({ properties }) => properties)).toMatchObject([
    { handle: 'ada' },
    { text: 'by ada' },
  ]);
  expect((await ask('eve')).status).toBe(404);
});

test.each([
  ['has no people', null, null, 400],
  ['takes only trusted documents', ofPeople, 'other', 403],
  ['trusts the download', ofPeople, 'my-data', 404],
])('in an app that %s, the download of a stranger has its status', async (_, schema, id, status) => {
  const trustedDocuments = id === null ? null : { only: true, texts: new Map([[id, '{ __typename }']]) };
  const gateway = await serveGateway({ ...credentials({ eve: 'write' }), trustedDocuments }, {}, schema);
  onTestFinished(() => gateway.close());
  expect((await gateway.fetch('/my-data', { headers: headersOf('eve') })).status).toBe(status);
});
