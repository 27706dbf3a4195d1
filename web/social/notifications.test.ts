import { expect, test } from 'vitest';
import type { NotificationsQuery, ReplyNotificationsQuery } from '../generated/later/graphql.ts';
import { newCount, noticesIn } from './notifications.tsx';

const person = (id: string) => ({
  __typename: 'User' as const,
  id,
  handle: id,
  name: id.toUpperCase(),
  properties: {},
});
const at = (minute: number): string => `2026-11-22T09:${minute.toString().padStart(2, '0')}:00.000Z`;

const user = {
  ...person('ada'),
  friends: {
    edges: [
      { time: at(5), node: person('bob') },
      { time: at(1), node: person('cem') },
      { time: at(0), node: null },
    ],
  },
  statuses: {
    edges: [
      {
        node: {
          id: 's1',
          text: 'Hello',
          likedBy: {
            edges: [
              { time: at(3), node: person('bob') },
              { time: at(9), node: person('ada') },
            ],
          },
        },
      },
      { node: null },
    ],
  },
} as NonNullable<NotificationsQuery['user']>;

const nothing = { own: new Set<string>(), replied: null };

test('are the friendships and likes of others, newest first', () => {
  expect(noticesIn(user, nothing).map(({ key }) => key)).toEqual(['friend bob', 'like s1 bob', 'friend cem']);
});

test('leave out whom the reader befriended', () => {
  expect(noticesIn(user, { ...nothing, own: new Set(['bob']) }).map(({ key }) => key)).toEqual([
    'like s1 bob',
    'friend cem',
  ]);
});

test('are new until the reader has looked', () => {
  const notices = noticesIn(user, nothing);
  expect([at(0), at(1), at(3), at(5)].map((seenAt) => newCount(notices, seenAt))).toEqual([3, 2, 1, 0]);
});

test('are also the replies of others', () => {
  const reply = (id: string, minute: number, author: string | null) => ({
    time: at(minute),
    node: { id, text: 'Hi', author: author === null ? null : person(author) },
  });
  const replied = {
    id: 'ada',
    statuses: {
      edges: [
        {
          node: { id: 's1', replies: { edges: [reply('r3', 8, 'bob'), reply('r2', 7, 'ada'), reply('r1', 6, null)] } },
        },
        { node: null },
      ],
    },
  } as ReplyNotificationsQuery['user'];
  const keys = noticesIn(user, { ...nothing, replied }).map(({ key }) => key);
  expect(keys).toEqual(['reply r3', 'friend bob', 'like s1 bob', 'friend cem']);
});

test('are also mentions by others, but for replies that are listed already', () => {
  const status = (id: string, minute: number, author: string | null) => ({
    __typename: 'Status' as const,
    id,
    text: 'For @ada',
    createdAt: at(minute),
    author: author === null ? null : person(author),
  });
  const mentions = [status('m3', 8, 'bob'), status('m2', 7, 'ada'), status('m1', 6, null), status('r1', 4, 'cem')];
  const reply = { time: at(4), node: status('r1', 4, 'cem') };
  const replied = {
    id: 'ada',
    statuses: { edges: [{ node: { id: 's1', replies: { edges: [reply] } } }] },
  } as ReplyNotificationsQuery['user'];
  const keys = noticesIn(user, { own: new Set(['bob', 'cem']), replied, mentions }).map(({ key }) => key);
  expect(keys).toEqual(['mention m3', 'reply r1', 'like s1 bob']);
});
