import type { PeerDatabase } from '../mercurius/database.ts';
import { association, entity, writeAll, writeLinked } from '../support/app-graph.ts';
import { fillTables } from '../support/compared-app.ts';
import { at } from '../support/draws.ts';
import { blocks, events, friendships, people, rsvps } from './contents.ts';

/** The ids that one server has given, by position. */
export interface Ids {
  readonly rsvps: readonly string[];
}

/** No two entries of a list have the same time, so both servers sort them alike. */
const timeAt = (position: number): Date => new Date(Date.UTC(2025, 0, 1, 0, position));

export async function writeToNode(url: string): Promise<Ids> {
  const personIds = await writeAll(
    url,
    people.map(({ login, name }) => entity('Person', { login, name })),
  );
  const eventIds = await writeAll(
    url,
    events.map(({ title, city, day }) => entity('Event', { title, city, day })),
  );
  await writeAll(url, [
    ...friendships.map(({ one, other }, nth) => association(personIds[one], 'knows', personIds[other], timeAt(nth))),
    ...blocks.map(({ one, other }) => association(personIds[one], 'blocks', personIds[other])),
  ]);
  const linked = rsvps.map(({ event, person, isGoing }, nth) => ({
    properties: { isGoing },
    createdAt: timeAt(nth),
    links: { rsvpto: at(eventIds, event), givenby: at(personIds, person) },
  }));
  return { rsvps: await writeLinked(url, 'Rsvp', linked) };
}

/** Writes into the tables of `../mercurius/friends.ts`. There, positions are the ids and the times. */
export async function writeToTables(database: PeerDatabase): Promise<Ids> {
  await fillTables(database, {
    person: people.map(({ nth, login, name }) => [nth, login, name]),
    friendship: friendships.flatMap(({ one, other }, nth) => [
      [one, other, nth],
      [other, one, nth],
    ]),
    hidden: blocks.flatMap(({ one, other }) => [
      [one, other],
      [other, one],
    ]),
    event: events.map(({ nth, title, city, day }) => [nth, title, city, day]),
    rsvp: rsvps.map(({ event, person, isGoing }, nth) => [nth, event, person, isGoing]),
  });
  return { rsvps: rsvps.map((_, nth) => String(nth)) };
}
