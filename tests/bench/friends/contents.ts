// What the app of friends holds at the beginning. Things refer to each other by their positions.
import { seededRandom } from '#consensus/core/testing/network.ts';
import { upTo } from '../support/app-graph.ts';
import { at, oneOf, popularOf, textOf } from '../support/draws.ts';

/** Pairs and answers are drawn so often. Those that repeat are dropped. */
const sizes = { cities: 8, people: 2_000, pairs: 60_000, blocks: 1_000, rsvps: 12_000 };
export const days = 25;
const seeded = seededRandom(1);

export const people = upTo(sizes.people).map((nth) => ({
  nth,
  login: `person${nth}`,
  name: textOf(2, seeded),
  city: nth % sizes.cities,
}));

const popularIn = upTo(sizes.cities).map((city) =>
  popularOf(
    people.filter((person) => person.city === city),
    0.5,
  ),
);
/** Four in five are from this city. */
const personNear = (city: number): number => (seeded() < 0.8 ? at(popularIn, city)(seeded) : oneOf(people, seeded)).nth;

function withoutRepeats<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}

const pairs = withoutRepeats(
  upTo(sizes.pairs)
    .map(() => oneOf(people, seeded))
    .map(({ nth, city }) => ({ one: nth, other: personNear(city) })),
  ({ one, other }) => `${Math.min(one, other)} ${Math.max(one, other)}`,
).filter(({ one, other }) => one !== other);

/** No friends have blocked each other. */
export const blocks = pairs.slice(0, sizes.blocks);
/** The oldest comes first. */
export const friendships = pairs.slice(sizes.blocks);

/** Each city has one event a day. */
export const events = upTo(sizes.cities * days).map((nth) => ({
  nth,
  title: textOf(3, seeded),
  city: nth % sizes.cities,
  day: Math.floor(nth / sizes.cities),
}));

const popularEvent = popularOf(events, 0.5);
/** The oldest comes first. */
export const rsvps = withoutRepeats(
  upTo(sizes.rsvps)
    .map(() => popularEvent(seeded))
    .map(({ nth, city }) => ({ event: nth, person: personNear(city), isGoing: seeded() < 0.6 })),
  ({ event, person }) => `${event} ${person}`,
);
