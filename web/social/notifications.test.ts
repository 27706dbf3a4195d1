import { expect, test } from 'vitest';
import { noticesIn } from './notifications.tsx';

const at = (minute: number): string => `2026-11-22T09:0${minute}:00.000Z`;
const person = (id: string) => ({ __typename: 'User' as const, id, handle: id, name: id, properties: {} });
const status = (id: string, author: string | null, minute = 0) => ({
  __typename: 'Status' as const,
  id,
  text: 'For @ada',
  createdAt: at(minute),
  author: author === null ? null : person(author),
});

const [ada, post] = [person('ada'), status('s1', 'ada')];
const edges = [
  { path: 'friendRequests', time: at(7), node: person('dan'), from: ada },
  { path: 'statuses.replies', time: at(6), node: status('r2', null), from: post },
  { path: 'friends', time: at(5), node: person('bob'), from: ada },
  { path: 'statuses.replies', time: at(4), node: status('r1', 'cem'), from: post },
  { path: 'statuses.likedBy', time: at(3), node: person('bob'), from: post },
  { path: 'friends', time: at(0), node: null, from: ada },
];
const keysOf = (...given: Parameters<typeof noticesIn>): string[] => noticesIn(...given).map(({ key }) => key);

test('each notice names the other person, and the status that was liked or the reply', () => {
  expect(noticesIn(edges, [], 'ada', new Set()).map((it) => [it.path, it.person.id, it.status?.id])).toEqual([
    ['friendRequests', 'dan', undefined],
    ['friends', 'bob', undefined],
    ['statuses.replies', 'cem', 'r1'],
    ['statuses.likedBy', 'bob', 's1'],
  ]);
});

test('a friendship that the reader began is left out, but not what that friend does', () => {
  expect(keysOf(edges.slice(2), [], 'ada', new Set(['bob']))).toEqual([
    'statuses.replies cem r1',
    'statuses.likedBy bob s1',
  ]);
});

test('mentions by others are sorted in, but not replies that are listed already', () => {
  const mentions = [
    status('m3', 'ada', 8),
    status('m2', null, 6),
    status('r1', 'cem', 4),
    status('m1', 'bob', 2),
    null,
  ];
  expect(keysOf(edges.slice(3), [status('m4', 'bob', 9), ...mentions], 'ada', new Set())).toEqual([
    'mention bob m4',
    'statuses.replies cem r1',
    'statuses.likedBy bob s1',
    'mention bob m1',
  ]);
});
