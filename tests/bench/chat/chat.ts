// A chat. Each row of its pages has short lists of its own, and a new message runs a trigger.
import { anyOf, documentsOf, forBoth, type ComparedApp, type DrawRequest } from '../support/compared-app.ts';
import { at, oneOf, textOf } from '../support/draws.ts';
import { channels, emojis, membersOf, people, threads, workspaces } from './contents.ts';
import { reactionKey, writeToNode, writeToTables, type Ids } from './write-contents.ts';

const isMine = '{ person: { id: { isMe: true } } }';

const documents = {
  history:
    documentsOf(`query ($channel: ID!) { channel(id: $channel) { name messages(first: 30, where: { parent: null }) { nodes {
    text author { login name } replies { totalCount }
    reactionsAggregate { groups(first: 20, by: [emoji]) { keys { emoji } count } }
    mine: reactions(first: 20, where: ${isMine}, orderBy: { emoji: ASC }) { nodes { emoji } } } } } }`),
  sidebar: documentsOf(`query ($slug: String!) { workspace(slug: $slug) {
    channels(first: 50, where: { memberships: { some: ${isMine} } }, orderBy: { activeAt: DESC }) { nodes {
      name messageCount mine: memberships(first: 1, where: ${isMine}) { nodes { readCount } } } } } }`),
  send: {
    node: `mutation ($channel: ID!, $me: ID!, $text: String!) {
      send: createMessage(input: { channel: $channel, author: $me, text: $text }) { message { text } } }`,
    mercurius: 'mutation ($channel: ID!, $text: String!) { send(channel: $channel, text: $text) { message { text } } }',
  },
  react: {
    node: `mutation ($message: ID!, $me: ID!, $emoji: String!) {
      react: createReaction(input: { message: $message, person: $me, emoji: $emoji }) { reaction { emoji } } }`,
    mercurius:
      'mutation ($message: ID!, $emoji: String!) { react(message: $message, emoji: $emoji) { reaction { emoji } } }',
  },
};

/** One time in twenty, the person asks for any channel, which the rules may hide. */
const history: DrawRequest<Ids> = (random, ids) => {
  const person = oneOf(people, random);
  const channel = random() < 0.05 ? oneOf(channels, random).nth : oneOf(person.channels, random);
  return { documents: documents.history, person, variables: forBoth({ channel: ids.channels[channel] }) };
};

const sidebar: DrawRequest<Ids> = (random) => {
  const person = oneOf(people, random);
  return { documents: documents.sidebar, person, variables: forBoth({ slug: at(workspaces, person.workspace).slug }) };
};

const send: DrawRequest<Ids> = (random, ids) => {
  const person = oneOf(people, random);
  const channel = ids.channels[oneOf(person.channels, random)];
  const variables = forBoth({ channel, me: ids.people[person.nth], text: textOf(12, random) });
  return { documents: documents.send, person, variables };
};

const react: DrawRequest<Ids> = (random, ids) => {
  const { nth, channel } = oneOf(threads, random);
  const [person, emoji] = [oneOf(at(membersOf, channel), random), oneOf(emojis, random)];
  const key = reactionKey(nth, person.nth, emoji);
  if (ids.reactions.has(key)) return react(random, ids);
  ids.reactions.add(key);
  const variables = forBoth({ message: ids.threads[nth], me: ids.people[person.nth], emoji });
  return { documents: documents.react, person, variables };
};

const anyPage = anyOf([history, history, sidebar]);

export const chat: ComparedApp<Ids> = {
  name: 'chat',
  kinds: [
    { name: 'messages, each with a count, groups and my reactions', draw: history, goal: 2, bound: 0.5 },
    { name: 'my channels by last activity, each with my membership', draw: sidebar, goal: 1.5, bound: 0.4 },
    { name: 'the mix of both pages', draw: anyPage, goal: 1.5, bound: 0.5 },
    { name: 'a new reaction', draw: react, bound: 0.6 },
    { name: 'a new message, with a trigger', draw: send, bound: 0.4 },
  ],
  allocatedKiB: { goal: 100, bound: 175 },
  anyPage,
  anyWrite: anyOf([send, react]),
  writeToNode,
  writeToTables,
};
