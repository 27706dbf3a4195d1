// Goal: mutations whose triggers update one entity share commits, and nobody can tell from versions, rules, indexes or the database.
import { beforeEach, expect, test } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, codeOf, newFolder, setFunctionTimeLimit } from './app-with-functions.ts';

const schema = `
extend schema @strict
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"]) { name: String! }
type Channel @entity(key: "name") @access(read: ["everybody"], where: { isOpen: { eq: true } }) {
  name: String!
  count: Int! @index
  isOpen: Boolean! @index
  messages: [Message!]! @association(type: "has", inverse: "in")
  total: Int! @computed(count: "messages")
}
type Message @entity @access(read: ["everybody"]) {
  number: Int
  channel: Channel! @association(type: "in", inverse: "has", onDelete: CASCADE)
}`;

/** A channel is hidden until it has its last message. */
const functions = `
export const triggers = { Message: { create: true } };
export function Message({ id, channel }, before, { operator }) {
  const count = channel.count + 1;
  operator.updateChannel({ id: channel, count, isOpen: count === 40 });
  operator.updateMessage({ id, number: count });
}`;

interface Sent {
  readonly commit: { readonly index: string };
  readonly message: { readonly number: number; readonly channel: { readonly count: number; readonly version: string } };
}

beforeEach(() => setFunctionTimeLimit());

async function started(data = newFolder()) {
  const { graph } = await appWith(schema, functions, { data, social: false });
  const upsert = '{ it: upsertChannel(input: { name: "busy", count: 0, isOpen: false }) { channel { id } } }';
  const create = async () => (await change<{ it: { channel: { id: string } } }>(graph, upsert)).it.channel.id;
  return { graph, data, create };
}

function sendAll(graph: Graph, channel: string, keys = Array.from({ length: 40 }, () => crypto.randomUUID())) {
  const document = `($input: CreateMessageInput!) {
    it: createMessage(input: $input) { commit { index } message { number channel { count version } } }
  }`;
  const send = async (idempotencyKey: string) =>
    (await change<{ it: Sent }>(graph, document, { input: { channel, idempotencyKey } })).it;
  return Promise.all(keys.map(send));
}

const commitsOf = (sent: readonly Sent[]) => [...new Set(sent.map(({ commit }) => commit.index))];

test('each message gets its own number, also in a retry, and a version names one value', async () => {
  const { graph, create } = await started();
  const id = await create();
  const keys = Array.from({ length: 40 }, () => crypto.randomUUID());
  const sent = await sendAll(graph, id, keys);
  const numbersOf = (all: readonly Sent[]) => all.map(({ commit, message }) => [commit.index, message.number]);
  expect(commitsOf(sent).length).toBeLessThan(sent.length);
  expect(sent.map(({ message }) => message.number).sort((a, b) => a - b)).toEqual(keys.map((_, nth) => nth + 1));
  expect(numbersOf(await sendAll(graph, id, keys))).toEqual(numbersOf(sent));
  for (const { message } of sent) {
    const upToVersion = sent.filter(({ commit }) => Number(commit.index) <= Number(message.channel.version));
    expect(message.channel.count).toBe(upToVersion.length);
  }
});

test('an update with ifVersion among the messages loses none of them', async () => {
  const { graph, create } = await started();
  const id = await create();
  const update = '($input: UpdateChannelInput!) { updateChannel(input: $input) { commit { index } } }';
  const [first] = await sendAll(graph, id, [crypto.randomUUID()]);
  const version = Number(first?.message.channel.version);
  const sending = sendAll(graph, id);
  const ifVersion = String(version);
  const code = await codeOf(change(graph, update, { input: { id, count: 101, ifVersion } }));
  await sending;
  const { channel } = await graph.query<{ channel: { count: number } }>('{ channel(name: "busy") { count } }');
  expect([code, channel.count]).toEqual(code === 'done' ? ['done', 141] : ['CONFLICT', 41]);
});

test('indexes and the database have the last value', async () => {
  const { graph, data, create } = await started();
  const id = await create();
  const query = `{
    last: channels(where: { count: { eq: 40 } }) { nodes { count total } }
    earlier: channels(where: { count: { lt: 40 } }) { totalCount }
  }`;
  expect(await graph.query(query)).toMatchObject({ earlier: { totalCount: 1 } });
  await sendAll(graph, id);
  const expected = { last: { nodes: [{ count: 40, total: 40 }] }, earlier: { totalCount: 0 } };
  expect(await graph.query(query)).toEqual(expected);
  await graph.stop();
  const env = { INSTAFACE_MEMORY_INDEXES: '0' };
  const again = await appWith(schema, functions, { data, env, social: false });
  expect(await again.graph.query(query)).toEqual(expected);
});

test('a subscriber gets one change for each commit, and none from while the entity was hidden', async () => {
  const { graph, create } = await started();
  const id = await create();
  const commits = commitsOf(await sendAll(graph, id)).sort((a, b) => Number(a) - Number(b));
  const end = '($id: ID!) { it: updateChannel(input: { id: $id, name: "quiet" }) { commit { index } } }';
  const last = (await change<{ it: Sent }>(graph, end, { id })).it.commit.index;
  const query = `subscription { it: entityChanged(ids: ["${id}"], fromCommit: "${commits[0]}") { commit { index } } }`;
  const seenBy = async (subject?: null) => {
    const seen: unknown[] = [];
    for await (const { data } of await graph.subscribe<{ it: Sent }>(
      query,
      {},
      { ...(subject === null && { subject }) },
    ))
      if (seen.push(data?.it.commit.index) > 0 && seen.at(-1) === last) break;
    return seen;
  };
  expect(await seenBy()).toEqual([...commits, last]);
  expect(await seenBy(null)).toEqual([commits.at(-1), last]);
});
