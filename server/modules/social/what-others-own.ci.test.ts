// Goal: nobody changes what is another's or the operators', whatever they send, and however. Method: one person and one visitor try every mutation of the
// schema over every protocol; the graph stays the same. A new mutation fails here until somebody has written down who may do what with it.
import { createClient } from 'graphql-ws';
import { buildASTSchema } from 'graphql';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { operatorToken } from '#server/modules/accounts/accounts.ts';
import { fieldDocuments } from '#server/gateway/testing/field-documents.ts';
import {
  gatewayConfig,
  serveGateway,
  type Answered,
  type ServedGateway,
} from '#server/gateway/testing/served-gateway.ts';
import { textAt, type Data } from '#server/gateway/testing/test-gateway.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

const clusterSecret = 'a secret of this test';

interface Ids {
  readonly ada: string;
  readonly bob: string;
  readonly cyd: string;
  readonly status: string;
}

const bot = `id: "b", settings: { rate: 1, seed: 1, mix: [], version: 1 }, sent: 0, committed: 0, refused: 0, unanswered: 0, retried: 0, replayed: 0, latencies: [],
  deeds: []`;

/** What Bob tries, by mutation. Cyd has written the status. Ada is a friend of Cyd, and has blocked Bob. */
const attempts = ({ ada, bob, cyd, status }: Ids): Readonly<Record<string, readonly string[]>> => ({
  createEntity: ['(input: { type: "User", properties: { handle: "dan", name: "Dan" } }) { commit { index } }'],
  updateEntity: [
    `(input: { id: "${ada}", properties: { name: "x" } }) { commit { index } }`,
    `(input: { id: "${bob}", properties: { handle: "ada2" } }) { commit { index } }`,
    `(input: { id: "${bob}", properties: { __account: { operates: true } } }) { commit { index } }`,
  ],
  deleteEntity: [`(input: { id: "${status}" }) { deletedId }`],
  addAssociation: [
    `(input: { from: "${bob}", type: "friend", to: "${ada}" }) { changed }`,
    `(input: { from: "${ada}", type: "asks", to: "${bob}" }) { changed }`,
    `(input: { from: "${bob}", type: "askedby", to: "${ada}" }) { changed }`,
    `(input: { from: "${ada}", type: "likes", to: "${status}" }) { changed }`,
    `(input: { from: "${bob}", type: "blockedby", to: "${ada}" }) { changed }`,
  ],
  removeAssociation: [`(input: { from: "${cyd}", type: "posted", to: "${status}" }) { changed }`],
  changeAssociationType: [
    `(input: { from: "${ada}", type: "blocks", to: "${bob}", newType: "friend" }) { changed }`,
    `(input: { from: "${bob}", type: "blockedby", to: "${ada}", newType: "friend" }) { changed }`,
  ],
  batch: [`(input: { operations: [{ updateEntity: { id: "${ada}", properties: { name: "x" } } }] }) { ids }`],
  setPlugged: ['(node: "n1", plugged: false) { id }'],
  setLink: ['(from: "n1", to: "n2", connected: false) { id }'],
  transferLeadership: ['(to: "n2") { id }'],
  addNode: ['(id: "n9", peerUrl: "tcp://127.0.0.1:1", publicUrl: "http://127.0.0.1:1") { id }'],
  noteClusterBackup: ['(cluster: "c", index: "1")'],
  promoteNode: ['(id: "n2") { id }'],
  purgeProperty: ['(type: "Status", property: "mood") { count }'],
  purgeType: ['(type: "Status") { count }'],
  removeNode: ['(id: "n2") { id }'],
  createUser: ['(input: { handle: "dan", name: "Dan" }) { commit { index } }'],
  updateUser: [
    `(input: { id: "${ada}", name: "x" }) { commit { index } }`,
    `(input: { id: "${bob}", friends: { connect: ["${ada}"] } }) { commit { index } }`,
    `(input: { id: "${bob}", friendRequests: { connect: ["${ada}"] } }) { commit { index } }`,
  ],
  deleteUser: [`(input: { id: "${ada}" }) { deletedId }`],
  upsertUser: ['(input: { handle: "ada", name: "x" }) { commit { index } }'],
  postStatus: [`(input: { author: "${ada}", text: "x" }) { commit { index } }`],
  createStatus: [`(input: { author: "${ada}", text: "x" }) { commit { index } }`],
  updateStatus: [`(input: { id: "${status}", text: "x" }) { commit { index } }`],
  deleteStatus: [`(input: { id: "${status}" }) { deletedId }`],
  befriend: [`(input: { user: "${ada}", friend: "${bob}" }) { commit { index } }`],
  unfriend: [`(input: { user: "${ada}", friend: "${cyd}" }) { commit { index } }`],
  likeStatus: [`(input: { user: "${ada}", status: "${status}" }) { changed }`],
  unlikeStatus: [`(input: { user: "${ada}", status: "${status}" }) { changed }`],
  updateUsers: [`(input: { where: { id: { eq: "${ada}" } }, set: { name: "x" } }) { commit { index } }`],
  deleteUsers: [`(input: { where: { id: { eq: "${ada}" } } }) { commit { index } }`],
  updateStatuses: [`(input: { where: { id: { eq: "${status}" } }, set: { text: "x" } }) { commit { index } }`],
  deleteStatuses: [`(input: { where: { id: { eq: "${status}" } } }) { commit { index } }`],
  undeleteEntities: [`(rows: ${JSON.stringify('{"entities":[],"associations":[],"needs":[],"needed":[]}')}) { index }`],
  takeDownFile: [`(address: "pictures/${'A'.repeat(43)}") { index }`],
  keepFileAddresses: [`(addresses: ["pictures/${'A'.repeat(43)}"])`],
  discardFile: [`(address: "pictures/${'A'.repeat(43)}") { index }`],
  setBot: ['(input: { rate: 1 }) { id }'],
  reportBot: [`(input: { ${bot} }) { rate }`],
  setAccount: ['(name: "ada", password: "battery staple")', '(name: "bob", operates: true)'],
  signUp: [
    '(input: { handle: "ada", name: "Ada" }, password: "battery staple") { token }',
    `(input: { handle: "dan", name: "Dan", friends: ["${ada}"] }, password: "battery staple") { token }`,
    '(input: { handle: "dan", name: "Dan", properties: { __account: { operates: true } } }, password: "battery staple") { token }',
  ],
  signIn: ['(name: "ada", password: "battery staple") { token }'],
  signOut: ['(renewal: "x")'],
  passkeyOptions: ['(site: "localhost", password: "battery staple")'],
  signInWithPasskey: ['(answer: {}) { token }', '(answer: { id: "x", response: { userHandle: "NDA5Ng" } }) { token }'],
  addPasskey: ['(answer: {})', '(answer: { id: "x", response: { clientDataJSON: "e30" } })'],
  requestEmailConfirmation: ['(email: "bob@example.org", password: "a wrong password")'],
  confirmEmail: ['(code: "x")'],
  resetPassword: [`(code: "4096-${'0'.repeat(64)}", password: "battery staple") { token }`],
  requestPasswordReset: ['(name: "ada")'],
  requestSignInLink: ['(email: "ada@example.org")'],
  signInWithLink: [`(code: "4096-${'0'.repeat(64)}") { token }`],
  signUpWithLink: ['(input: { handle: "dan", name: "Dan" }, code: "x") { token }'],
  describeAccountLink: [`(code: "4096-${'0'.repeat(64)}")`],
  openIdRequest: ['(returnTo: "http://127.0.0.1:4000/")'],
  signInWithOpenId: ['(attempt: "x", answer: "") { token }'],
  signUpWithOpenId: ['(input: { handle: "dan", name: "Dan" }, ticket: "x") { token }'],
  addOpenId: ['(attempt: "x", answer: "")'],
  removeOpenId: ['(password: "a wrong password")'],
  deleteAccount: ['(password: "a wrong password", along: ["posted"])', '(passkey: {})'],
  renewSession: ['(renewal: "x") { token }'],
});

/** They concern only the person who sends them. */
const ofOneself = new Set(['changePassword', 'signOutEverywhere', 'removePasskeys']);

/** How these answer instead of refusing the sender. A request for a link never fails, so that it tells nothing. */
const otherAnswers: Readonly<Record<string, string>> = {
  confirmEmail: 'BAD_INPUT',
  resetPassword: 'BAD_INPUT',
  signUpWithLink: 'BAD_INPUT',
  describeAccountLink: 'BAD_INPUT',
  openIdRequest: 'BAD_INPUT',
  requestPasswordReset: 'done',
};

interface Person {
  readonly token?: string;
}
const headersOf = ({ token }: Person) => (token === undefined ? {} : { authorization: `Bearer ${token}` });

const protocols: Readonly<Record<string, (gateway: ServedGateway, who: Person, query: string) => Promise<Answered>>> = {
  JSON: async (gateway, who, query) => (await gateway.post(query, {}, headersOf(who))).json(),
  'server-sent events': async (gateway, who, query) => {
    const { text } = await gateway.post(query, {}, { ...headersOf(who), accept: 'text/event-stream' });
    return JSON.parse(/data: (\{.*\})/.exec(text)?.[1] ?? text) as Answered;
  },
  WebSocket: async (gateway, who, query) => {
    const client = createClient({
      url: `ws://127.0.0.1:${gateway.port}/graphql`,
      webSocketImpl: WebSocket,
      connectionParams: headersOf(who),
      retryAttempts: 0,
    });
    try {
      for await (const answer of client.iterate({ query })) return answer as Answered;
      throw new Error('no answer');
    } catch (error) {
      if (Array.isArray(error)) return { errors: error as NonNullable<Answered['errors']> };
      throw error;
    } finally {
      await client.dispose();
    }
  },
};

async function serve() {
  const gateway = await serveGateway({
    schema: { social: true, accounts: true },
    clusterSecret,
    limits: { ...gatewayConfig.limits, connectionsPerClientMax: 100 },
  });
  onTestFinished(() => gateway.close());
  const data = async (query: string, who: Person = {}): Promise<Data> => {
    const { data: found, errors } = (await gateway.post(query, {}, headersOf(who))).json();
    expect(errors).toBeUndefined();
    return found as Data;
  };
  const signUp = async (handle: string) => {
    const made = await data(
      `mutation { signUp(input: { handle: "${handle}", name: "${handle}" }, password: "correct horse") { token person { id } } }`,
    );
    return { id: textAt(made, 'signUp', 'person', 'id'), token: textAt(made, 'signUp', 'token') };
  };
  const [ada, bob, cyd] = [await signUp('ada'), await signUp('bob'), await signUp('cyd')];
  const post = `mutation { postStatus(input: { author: "${cyd.id}", text: "by cyd" }) { status { id } } }`;
  const status = textAt(await data(post, cyd), 'postStatus', 'status', 'id');
  const block = `mutation { addAssociation(input: { from: "${ada.id}", type: "blocks", to: "${bob.id}" }) { changed } }`;
  await data(block, ada);
  const befriend = (user: string, friend: string): string =>
    `mutation { befriend(input: { user: "${user}", friend: "${friend}" }) { commit { index } } }`;
  await data(befriend(ada.id, cyd.id), ada);
  await data(befriend(cyd.id, ada.id), cyd);
  const operator = { token: await operatorToken(clusterSecret) };
  const edges = 'edges { time node { id } }';
  const everything = (): Promise<Data> =>
    data(
      `{ users { nodes { id version properties friends { ${edges} } likes { ${edges} } statuses { ${edges} } blocked { ${edges} }
         friendRequests { ${edges} } askedFriends { ${edges} } } } statuses { nodes { id version text } } bot { id } }`,
      operator,
    );
  return { gateway, ada, bob, ids: { ada: ada.id, bob: bob.id, cyd: cyd.id, status }, everything };
}

test('the table has every mutation', () => {
  const { typeDefs } = readNodeSchema({ accounts: true });
  const mutations = buildASTSchema(typeDefs, { assumeValidSDL: true }).getMutationType();
  const known = new Set([...Object.keys(attempts({ ada: '', bob: '', cyd: '', status: '' })), ...ofOneself]);
  expect(Object.keys(mutations?.getFields() ?? {}).toSorted()).toEqual([...known].toSorted());
});

test.each(Object.entries(protocols))('nobody changes what is not theirs by %s', async (_, send) => {
  const { bob, everything, gateway, ids } = await serve();
  const before = await everything();
  const succeeded: string[] = [];
  for (const [mutation, inputs] of Object.entries(attempts(ids)))
    for (const input of inputs)
      for (const who of [bob, {}]) {
        const { errors } = await send(gateway, who, `mutation { ${mutation}${input} }`);
        const code = errors === undefined ? 'done' : String(errors[0]?.extensions['code']);
        if (!['FORBIDDEN', 'UNAUTHENTICATED', 'CONFLICT', otherAnswers[mutation]].includes(code))
          succeeded.push(`${who === bob ? 'bob' : 'visitor'}: ${mutation}${input}: ${errors?.[0]?.message}`);
      }
  expect(succeeded).toEqual([]);
  expect(await everything()).toEqual(before);
});

test('no query returns what belongs to an account, not even for operators', async () => {
  const { bob, gateway, ids } = await serve();
  const { typeDefs } = readNodeSchema({ accounts: true });
  const documents = fieldDocuments(buildASTSchema(typeDefs, { assumeValidSDL: true }));
  const queries = documents.filter(({ operation }) => operation === 'query').map(({ text }) => text);
  const raw = '{ undeclared(all: true) { entities(type: "User") { nodes { properties } } } }';
  const variables = { one: ids.ada, other: ids.bob, present: ids.ada };
  const all = new Set<string>();
  for (const who of [bob, { token: await operatorToken(clusterSecret) }])
    for (const query of [raw, ...queries]) {
      const { text } = await gateway.post(query, { variables }, headersOf(who));
      expect(text).not.toMatch(/argon2|__account/);
      if (text.includes('"ada"')) all.add(query);
    }
  expect(all.has(raw) && all.size > 10).toBe(true);
});

test('the other routes tell people nothing about the nodes', async () => {
  const { bob, gateway } = await serve();
  for (const who of [bob, {}]) {
    expect((await gateway.fetch('/metrics', { headers: headersOf(who) })).status).toBe(403);
    const byGet = `/graphql?query=${encodeURIComponent('mutation { signOutEverywhere }')}`;
    expect((await gateway.fetch(byGet, { headers: headersOf(who) })).status).toBe(405);
  }
  const picture = { method: 'POST', headers: { 'content-type': 'image/png' }, body: 'x' };
  expect((await gateway.fetch('/pictures', picture)).status).toBe(403);
  const operator = { token: await operatorToken(clusterSecret) };
  expect((await gateway.fetch('/metrics', { headers: headersOf(operator) })).status).toBe(200);
});
