// The app of `../friends/friends.graphql`, written by hand for mercurius: prepared statements, an index for each list,
// and the rules in SQL. No statement is sent for a single row of a page. It caches no data.
import type { IResolvers } from 'mercurius';
import { marksFor } from './database.ts';
import { change, contextOf, rowsOf, serve } from './serve.ts';

const schema = `
  type Query { me: Person person(login: String!): Person events(city: Int!, day: Int!): Events! }
  type Mutation { answer(id: ID!, isGoing: Boolean!): Payload! }
  type Payload { rsvp: Rsvp }
  type Person { login: String! name: String! friends: People! suggestions: Suggestions! }
  type Event { title: String! going: Count! friends: Rsvps! }
  type Rsvp { isGoing: Boolean! person: Person }
  type Suggestion { pathCount: Int! node: Person! }
  type Count { totalCount: Int! }
  type People { totalCount: Int! nodes: [Person!]! }
  type Rsvps { totalCount: Int! nodes: [Rsvp!]! }
  type Events { nodes: [Event!]! }
  type Suggestions { edges: [Suggestion!]! }
`;

/** Friendships and blocks have a row for each direction. Friends are never hidden, so they need no check. */
const tables = [
  'create table person (id int primary key, login varchar(64) not null unique, name varchar(200) not null)',
  'create table friendship (person int, friend int, since int not null, primary key (person, friend) /* include (since) */)',
  'create table hidden (viewer int, person int, primary key (viewer, person))',
  `create table event (id int primary key, title varchar(200) not null, city int not null, day int not null)`,
  'create index calendar on event (city, day)',
  `create table rsvp (id int primary key, event int not null, person int not null, is_going bool not null,
    unique (person, event))`,
  'create index going on rsvp (event, is_going, person)',
];

const pageLength = 10;
const friendsShown = 3;
const hiddenPeople = '(select person from hidden where viewer = ?)';

const countAndFirst = (rows: readonly object[]): object => ({
  totalCount: rows.length,
  nodes: rows.slice(0, friendsShown),
});

/** One statement reads the events, and another one the friends who go to them. */
async function eventsOf(city: number, day: number, me: number): Promise<readonly object[]> {
  const rows = await rowsOf<{ id: number; title: string }>(
    `select e.id, e.title, (select count(*) from rsvp r
        where r.event = e.id and r.is_going = true and r.person not in ${hiddenPeople}) as totalCount
      from event e where e.city = ? and e.day >= ? order by e.day limit ${pageLength}`,
    [me, city, day],
  );
  if (rows.length === 0) return [];
  const friends = await rowsOf<{ event: number }>(
    `select r.event, p.login, p.name from rsvp r join friendship f on f.friend = r.person straight_join person p on p.id = r.person
      where f.person = ? and r.is_going = true and r.event in (${marksFor(rows)}) order by r.id desc`,
    [me, ...rows.map(({ id }) => id)],
  );
  const byEvent = Map.groupBy(friends, ({ event }) => event);
  return rows.map((row) => ({ title: row.title, going: row, friends: countAndFirst(byEvent.get(row.id) ?? []) }));
}

const resolvers: IResolvers = {
  Query: {
    me: (_, _args, { me }) => ({ id: me }),
    person: async (_, { login }: { login: string }, { me }) =>
      (await rowsOf(`select id, name from person where login = ? and id not in ${hiddenPeople}`, [login, me]))[0] ??
      null,
    events: async (_, { city, day }: { city: number; day: number }, { me }) => ({
      nodes: await eventsOf(city, day, me),
    }),
  },
  Mutation: {
    answer: async (_, { id, isGoing }: { id: string; isGoing: boolean }, { me }) => {
      await change('update rsvp set is_going = ? where id = ? and person = ?', [isGoing, id, me]);
      return { rsvp: { isGoing } };
    },
  },
  Person: {
    friends: async ({ id }: { id: number }, _args, { me }) =>
      countAndFirst(
        await rowsOf(
          `select p.login, p.name from friendship theirs join friendship mine on mine.friend = theirs.friend
            straight_join person p on p.id = mine.friend where theirs.person = ? and mine.person = ? order by theirs.since desc`,
          [id, me],
        ),
      ),
    suggestions: async (_, _args, { me }) => ({
      edges: await rowsOf(
        `select best.pathCount, p.login, p.name from (
            select theirs.friend as id, count(*) as pathCount, max(theirs.since) as latest
            from friendship mine straight_join friendship theirs on theirs.person = mine.friend where mine.person = ?
            group by theirs.friend
            having theirs.friend <> ? and theirs.friend not in (select friend from friendship where person = ?)
              and theirs.friend not in ${hiddenPeople}
            order by pathCount desc, latest desc limit ${pageLength}
          ) best straight_join person p on p.id = best.id order by best.pathCount desc, best.latest desc`,
        [me, me, me, me],
      ),
    }),
  },
  Rsvp: { person: (row: object) => row },
  Suggestion: { node: (row: object) => row },
};

await serve(tables, { schema, resolvers, context: contextOf });
