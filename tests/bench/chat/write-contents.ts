import type { PeerDatabase } from '../mercurius/database.ts';
import { entity, writeAll, writeLinked, type Linked } from '../support/app-graph.ts';
import { fillTables } from '../support/compared-app.ts';
import { at } from '../support/draws.ts';
import { channels, memberships, people, threads, workspaces } from './contents.ts';

/** The triggers of a commit share a time limit, so a commit has few messages. */
const messagesPerCommit = 10;

/** The ids that one server has given, by position. */
export interface Ids {
  readonly people: readonly string[];
  readonly channels: readonly string[];
  readonly threads: readonly string[];
  /** The keys of the reactions that the server has. It would refuse one of them a second time. */
  readonly reactions: Set<string>;
}

export const reactionKey = (thread: number, person: number, emoji: string): string => `${thread} ${person} ${emoji}`;

const replies = threads.flatMap((thread) => thread.replies.map((reply) => ({ ...thread, ...reply })));
const reactions = threads.flatMap(({ nth, reactions: own }) => own.map((reaction) => ({ thread: nth, ...reaction })));
const reactionKeys = reactions.map(({ thread, person, emoji }) => reactionKey(thread, person, emoji));

export async function writeToNode(url: string): Promise<Ids> {
  const workspaceIds = await writeAll(
    url,
    workspaces.map(({ slug }) => entity('Workspace', { slug })),
  );
  const personIds = await writeLinked(
    url,
    'Person',
    people.map(({ login, name, workspace }) => ({
      properties: { login, name },
      links: { worksin: at(workspaceIds, workspace) },
    })),
  );
  const channelIds = await writeLinked(
    url,
    'Channel',
    channels.map(({ name, isPublic, workspace }) => ({
      properties: { name, isPublic, messageCount: 0 },
      links: { channelof: at(workspaceIds, workspace) },
    })),
  );
  await writeLinked(
    url,
    'Membership',
    memberships.map(({ person, channel, readCount }) => ({
      properties: { readCount },
      links: { heldby: at(personIds, person), membershipof: at(channelIds, channel) },
    })),
  );
  const messageOf = (
    { text, createdAt, channel, author }: (typeof threads)[number],
    more: Linked['links'],
  ): Linked => ({
    properties: { text },
    createdAt,
    links: { sentin: at(channelIds, channel), writtenby: at(personIds, author), ...more },
  });
  const threadIds = await writeLinked(
    url,
    'Message',
    threads.map((thread) => messageOf(thread, {})),
    messagesPerCommit,
  );
  await writeLinked(
    url,
    'Message',
    replies.map((reply) => messageOf(reply, { repliesto: at(threadIds, reply.nth) })),
    messagesPerCommit,
  );
  await writeLinked(
    url,
    'Reaction',
    reactions.map(({ thread, person, emoji }) => ({
      properties: { emoji },
      links: { reactsto: at(threadIds, thread), reactedby: at(personIds, person) },
    })),
    messagesPerCommit,
  );
  return { people: personIds, channels: channelIds, threads: threadIds, reactions: new Set(reactionKeys) };
}

/** Writes into the tables of `../mercurius/chat.ts`. There, positions are the ids, but messages count from 1. */
export async function writeToTables(database: PeerDatabase): Promise<Ids> {
  await fillTables(
    database,
    {
      workspace: workspaces.map(({ nth, slug }) => [nth, slug]),
      person: people.map(({ nth, login, name }) => [nth, login, name]),
      employment: people.map(({ nth, workspace }) => [nth, workspace]),
      channel: channels.map(({ nth, name, isPublic, workspace }) => [nth, name, isPublic, workspace, null, 0]),
      membership: memberships.map(({ person, channel, readCount }) => [person, channel, readCount]),
      message: [
        ...threads.map(({ nth, channel, author, text }) => [nth + 1, channel, null, author, text]),
        ...replies.map(({ nth, channel, author, text }, own) => [
          threads.length + own + 1,
          channel,
          nth + 1,
          author,
          text,
        ]),
      ],
      reaction: reactions.map(({ thread, emoji, person }) => [thread + 1, emoji, person]),
    },
    ['message'],
  );
  return {
    people: people.map(({ nth }) => String(nth)),
    channels: channels.map(({ nth }) => String(nth)),
    threads: threads.map(({ nth }) => String(nth + 1)),
    reactions: new Set(reactionKeys),
  };
}
