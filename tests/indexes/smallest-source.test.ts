// Goal: with the real bounds, my searches and lists start from what is mine, however many channels other people have.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sources } from '#server/cache/indexes/index-read.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { askWithPlan, createIn, untilWhole } from './planned-graph.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) { handle: String! }
type Workspace @entity @access(read: ["everybody"]) {
  people: [Person!]! @association(type: "people", inverse: "worksin")
  channels: [Channel!]! @association(type: "channels", inverse: "channelof")
}
type Channel @entity @access(read: ["memberships.person"])
  @access(read: ["workspace.people"], where: { isPublic: { eq: true } }) {
  activity: Int! @index
  isPublic: Boolean! @index
  workspace: Workspace! @association(type: "channelof", inverse: "channels")
  memberships: [Membership!]! @association(type: "memberships", inverse: "membershipin")
}
type Membership @entity @unique(fields: ["channel", "person"]) @access(read: ["mayRead(channel)"]) {
  channel: Channel! @association(type: "membershipin", inverse: "memberships")
  person: Person! @association(type: "heldby", inverse: "holds")
}
type Message @entity @access(read: ["mayRead(channel)"]) {
  text: String! @search(posts: true)
  channel: Channel! @association(type: "sentin", inverse: "messages")
}`;

const sizes = { channels: 2_000, mine: 40, perPublic: 500 };
let graph: Graph;
let workspace: string | undefined;

beforeAll(async () => {
  graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  const [person] = await createIn(graph, 1, () => ({ createPerson: { handle: 'ada' } }));
  [workspace] = await createIn(graph, 1, () => ({ createWorkspace: { people: [person] } }));
  const channels = await createIn(graph, sizes.channels, (activity) => ({
    createChannel: { workspace, activity, isPublic: activity % sizes.perPublic === sizes.mine },
  }));
  await createIn(graph, sizes.mine, (nth) => ({ createMembership: { channel: channels[nth], person } }));
  await createIn(graph, sizes.channels, (nth) => ({
    createMessage: { channel: channels[nth], text: nth < 3 ? 'hello budget' : 'hello' },
  }));
  await untilWhole(graph);
}, 120_000);
afterAll(() => graph.stop());

const planOf = (field: string) => askWithPlan(graph, field.replace('W', `"${workspace}"`));

const inWorkspace = 'workspace: { id: { eq: W } }';
const isMine = 'memberships: { some: { person: { id: { isMe: true } } } }';
const channels = (where: string) =>
  `channels(where: { ${where} }, orderBy: { activity: DESC }, first: 50) { nodes { id } }`;
const search = (text: string, more = '') =>
  `searchMessages(text: "${text}", where: { channel: { ${inWorkspace} } }, first: 50 ${more}) { nodes { id } }`;
const sorted = 'sortBy: { createdAt: DESC }';

test.each([
  ['a search for a rare word', search('budget'), 3, sources.words, 200],
  ['a sorted search for a rare word', search('budget', sorted), 3, sources.words, 200],
  ['a search for a word that everybody uses', search('hello'), 44, sources.words, 1_500],
  ['my channels in a workspace', `workspace(id: W) { ${channels(isMine)} }`, 40, sources.backwards, 1_000],
  ['all my channels', channels(isMine), 40, sources.backwards, 1_000],
  ['my channels that name a workspace', channels(`${inWorkspace}, ${isMine}`), 40, sources.backwards, 1_000],
])('%s: the channels of others are not read', async (_, field, found, source, stepsMax) => {
  // On a slow machine, the database may answer while an index is built.
  await expect.poll(() => planOf(field)).toMatchObject({ found, sources: [source] });
  expect((await planOf(field)).steps).toBeLessThan(stepsMax);
});
