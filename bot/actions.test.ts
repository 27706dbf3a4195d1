import { base, en, Faker } from '@faker-js/faker';
import { expect, test } from 'vitest';
import { KnownGraph, nextAction, join, type FoundUser, isInvented } from './actions.ts';

const random = (seed: number): Faker => new Faker({ locale: [en, base], seed });

function knownGraph(): KnownGraph {
  const known = new KnownGraph();
  for (let person = 0; person < 30; person += 1) known.addPerson(`p${person}`, { hasJoined: true });
  for (let status = 0; status < 30; status += 1) known.addStatus(`s${status}`);
  return known;
}

function draw(seed: number, count: number): readonly string[] {
  const faker = random(seed);
  const known = knownGraph();
  return Array.from({ length: count }, () => {
    const action = nextAction(faker, known);
    known.learn(action, { result: { changed: true, commit: { replayed: false } } });
    return JSON.stringify(action);
  });
}

test('the same seed gives the same actions, another seed different ones', () => {
  expect(draw(7, 100)).toEqual(draw(7, 100));
  expect(draw(7, 100)).not.toEqual(draw(8, 100));
});

test('a few hundred actions include every kind of action', () => {
  const names = new Set(draw(1, 600).map((action) => (JSON.parse(action) as { name: string }).name));
  expect(names).toEqual(new Set(['join', 'befriend', 'unfriend', 'post', 'like', 'unlike', 'edit', 'leave']));
});

test('in an empty graph people join first', () => {
  expect(nextAction(random(1), new KnownGraph()).name).toBe('join');
});

test('no person befriends themselves', () => {
  const friendships = draw(3, 600)
    .map((action) => JSON.parse(action) as { name: string; input: { user: string; friend: string } })
    .filter(({ name }) => name === 'befriend');
  expect(friendships.length).toBeGreaterThan(50);
  expect(friendships.filter(({ input }) => input.user === input.friend)).toEqual([]);
});

test('the memory of the bot is bounded', () => {
  const known = new KnownGraph();
  for (let person = 0; person < KnownGraph.peopleMax + 10; person += 1)
    known.addPerson(`p${person}`, { hasJoined: true });
  expect(known.people).toHaveLength(KnownGraph.peopleMax);
  expect(known.joined).toHaveLength(KnownGraph.peopleMax);
  expect(known.people).not.toContain('p0');
});

test('some posts are replies, where the schema has them', () => {
  const known = knownGraph();
  const faker = random(5);
  const repliedTo = () =>
    Array.from({ length: 600 }, () => nextAction(faker, known))
      .filter(({ name }) => name === 'post')
      .map(({ input }) => input['inReplyTo']);
  expect(new Set(repliedTo())).toEqual(new Set([undefined]));
  known.hasReplies = true;
  const statuses = repliedTo();
  const replies = statuses.filter((status) => status !== undefined);
  expect(replies.length).toBeGreaterThan(10);
  expect(replies.length).toBeLessThan(statuses.length / 2);
  expect(replies.every((status) => known.statuses.includes(status as string))).toBe(true);
});

test('the bot recognises all people that it invents', () => {
  const faker = random(3);
  const people = Array.from({ length: 5_000 }, () => join(faker).input as Omit<FoundUser, 'id'>);
  expect(people.filter((person) => !isInvented(person))).toEqual([]);
});

test('the bot recognises the people of earlier versions, and no real ones', () => {
  const properties = { city: 'London' };
  expect(isInvented({ handle: 'ada.lovelace.x7k2q', properties })).toBe(true);
  expect(isInvented({ handle: 'ada.lovelace', properties })).toBe(false);
});
