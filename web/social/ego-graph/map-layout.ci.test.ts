import { expect, it } from 'vitest';
import { MapLayout } from './map-layout.ts';
import { MAP_PEOPLE_MAX, mapPeopleOf as chosenOf } from './map-people.ts';

type Centre = Parameters<typeof chosenOf>[0];

const mapPeopleOf = (centre: Centre, hops: 1 | 2 = 2) => chosenOf(centre, { hops, hidden: new Set() });

/** A person with 100 friends, each with 40 friends, some of whom are shared. `order`: of the people in the response. */
function centreOf(order: 1 | -1 = 1): Centre {
  const user = (id: string) => ({ id, name: `Person ${id}` });
  const ordered = <Item>(items: readonly Item[]): Item[] => (order === 1 ? [...items] : items.toReversed());
  const friends = Array.from({ length: 100 }, (_, index) => ({
    ...user(`f${index}`),
    properties: {},
    friends: {
      edges: ordered(
        Array.from({ length: 40 }, (__, other) => ({
          node: other < 4 ? user(`f${(index + other + 1) % 100}`) : user(`g${(index * 29 + other) % 2_900}`),
        })),
      ),
    },
  }));
  return {
    ...user('c'),
    properties: {},
    friends: { totalCount: 100, edges: ordered(friends.map((node) => ({ node }))) },
  };
}

const size = { width: 1200, height: 700 };

it('holds two thousand people, the best known of them, and only friendships between those', () => {
  const people = mapPeopleOf(centreOf());
  expect(people).toHaveLength(MAP_PEOPLE_MAX);
  expect(people.filter(({ hop }) => hop === 1)).toHaveLength(100);
  const far = people.slice(101).map(({ knows }) => knows.length);
  expect(far).toEqual(far.toSorted((a, b) => b - a));
  for (const [index, { knows }] of people.entries())
    for (const other of knows) expect(people[other]?.knows).toContain(index);
});

it('gives everybody a position of their own around the middle, the same each time', () => {
  const people = mapPeopleOf(centreOf());
  const { x, y } = new MapLayout(people, size);
  expect([x[0], y[0]]).toEqual([0, 0]);
  let nearest = Infinity;
  for (const one of people.keys())
    for (let other = one + 1; other < people.length; other += 1)
      nearest = Math.min(nearest, Math.hypot((x[one] ?? 0) - (x[other] ?? 0), (y[one] ?? 0) - (y[other] ?? 0)));
  expect(nearest).toBeGreaterThan(6);
  expect(Math.max(...people.map((_, index) => Math.hypot(x[index] ?? 0, y[index] ?? 0)))).toBeLessThan(700);
  const again = new MapLayout(people, size);
  expect([again.x, again.y]).toEqual([x, y]);
});

it('is nobody but the person where there are no friends', () => {
  const people = mapPeopleOf({ id: 'c', name: 'Alone', properties: {}, friends: { totalCount: 0, edges: [] } });
  expect(people).toEqual([{ id: 'c', name: 'Alone', properties: {}, hop: 0, knows: [] }]);
  expect([...new MapLayout(people, size).x]).toEqual([0]);
});
