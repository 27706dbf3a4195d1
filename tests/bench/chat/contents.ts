// What the chat holds at the beginning. Things refer to each other by their positions.
import { seededRandom } from '#consensus/core/testing/network.ts';
import { upTo } from '../support/app-graph.ts';
import { at, oneOf, popularOf, textOf } from '../support/draws.ts';

const sizes = { workspaces: 4, people: 1_000, channels: 120, channelsEach: 15, threads: 8_000 };
const seeded = seededRandom(1);

export const emojis = ['clap', 'eyes', 'heart', 'smile', 'tada'];
export const workspaces = upTo(sizes.workspaces).map((nth) => ({ nth, slug: `workspace${nth}` }));

export const channels = upTo(sizes.channels).map((nth) => ({
  nth,
  name: `channel${nth}`,
  isPublic: seeded() < 0.5,
  workspace: nth % sizes.workspaces,
}));

export const people = upTo(sizes.people).map((nth) => {
  const workspace = nth % sizes.workspaces;
  const offered = channels.filter((channel) => channel.workspace === workspace);
  const joined = new Set(upTo(sizes.channelsEach).map(() => oneOf(offered, seeded).nth));
  return { nth, login: `person${nth}`, name: textOf(2, seeded), workspace, channels: [...joined] };
});

export const memberships = people.flatMap((person) =>
  person.channels.map((channel) => ({ person: person.nth, channel, readCount: Math.floor(seeded() * 20) })),
);

export const membersOf = channels.map(({ nth }) => people.filter((person) => person.channels.includes(nth)));

const popularChannel = popularOf(channels, 0.6);
/** With this chance there are one to four, and otherwise none. */
const aFew = (share: number): readonly number[] => upTo(seeded() < share ? 1 + Math.floor(seeded() * 4) : 0);

/** A thread is a message with its replies and reactions. Most have neither. A new one begins each minute. */
export const threads = upTo(sizes.threads).map((nth) => {
  const channel = popularChannel(seeded).nth;
  const member = (): number => oneOf(at(membersOf, channel), seeded).nth;
  const message = () => ({ author: member(), text: textOf(12, seeded) });
  return {
    nth,
    channel,
    createdAt: new Date(Date.UTC(2025, 0, 1, 0, nth)),
    ...message(),
    replies: aFew(0.1).map(message),
    reactions: [...new Set(aFew(0.25).map(member))].map((person) => ({ person, emoji: oneOf(emojis, seeded) })),
  };
});
