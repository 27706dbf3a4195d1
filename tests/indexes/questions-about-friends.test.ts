// Goal: with the real bounds, answers from the client's sets are right, also from the response cache and in live queries.
// Method: people befriend and block each other at random. Plain loops over sets give the expected answers.
import { expect, onTestFinished, test, vi } from 'vitest';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { IndexRead } from '#server/cache/indexes/index-read.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { askWithPlan, createIn, untilWhole } from './planned-graph.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @deny(read: ["blocked", "blockedBy"]) @access(read: ["everybody"]) {
  handle: String!
  number: Int!
  friends: [Person!]! @association(type: "knows", inverse: "knows")
  blocked: [Person!]! @association(type: "blocks", inverse: "blockedby") @access(read: ["self"])
  blockedBy: [Person!]! @association(of: "blocked")
  suggestions: [Person!]! @through(paths: ["friends.friends"], except: ["self", "friends"], width: 500)
}
type Event @entity @access(read: ["everybody"]) {
  replies: [Reply!]! @association(of: "event")
}
type Reply @entity @access(read: ["mayRead(person)"]) {
  isGoing: Boolean! @index
  event: Event!
  person: Person!
}`;

const myFriend = '{ friends: { some: { id: { isMe: true } } } }';
const questions = {
  mutual: `{ people(first: 100) { nodes { number friends(where: ${myFriend}) { totalCount } } } }`,
  going: `{ events { nodes {
    all: replies(where: { isGoing: { eq: true } }) { totalCount }
    mine: replies(where: { isGoing: { eq: true }, person: ${myFriend} }, first: 3) { totalCount nodes { person { number } } }
  } } }`,
  suggested: `{ people(where: { id: { isMe: true } }) { nodes {
    suggestions(orderBy: { pathCount: DESC }, first: 5) { totalCount edges { pathCount } }
  } } }`,
  // Nobody else may read whom a person has blocked.
  blockers:
    '{ people(first: 5) { nodes { friends(where: { blocked: { some: { id: { isMe: true } } } }) { totalCount } } } }',
};

/** Newest first, as lists are. */
const people = Array.from({ length: 80 }, (_, number) => number).toReversed();
const clients = [0, 1, 2];
const isGoing = (person: number): boolean => person % 4 !== 0;

function expectedFor(me: number, edges: ReadonlySet<string>): readonly object[] {
  const linked = (type: string, a: number, b: number) =>
    edges.has(`${a} ${type} ${b}`) || edges.has(`${b} ${type} ${a}`);
  const visible = people.filter((person) => !linked('blocks', me, person));
  const friends = visible.filter((person) => linked('knows', me, person));
  const mutual = (person: number): number => friends.filter((friend) => linked('knows', friend, person)).length;
  const going = friends.filter(isGoing);
  const mine = { totalCount: going.length, nodes: going.slice(0, 3).map((number) => ({ person: { number } })) };
  const strangers = visible.filter((person) => person !== me && !friends.includes(person));
  const counts = strangers.map(mutual).filter((count) => count > 0);
  const best = counts.toSorted((a, b) => b - a).slice(0, 5);
  const suggestions = { totalCount: counts.length, edges: best.map((pathCount) => ({ pathCount })) };
  return [
    { people: { nodes: visible.map((number) => ({ number, friends: { totalCount: mutual(number) } })) } },
    { events: { nodes: [{ all: { totalCount: visible.filter(isGoing).length }, mine }] } },
    { people: { nodes: [{ suggestions }] } },
    { people: { nodes: visible.slice(0, 5).map(() => ({ friends: { totalCount: 0 } })) } },
  ];
}

test('mutual friends, friends who go and suggestions follow friendships and blocks', async () => {
  const graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  onTestFinished(() => graph.stop());
  const ids = await createIn(graph, people.length, (number) => ({ createPerson: { handle: `p${number}`, number } }));
  const [event] = await createIn(graph, 1, () => ({ createEvent: {} }));
  await createIn(graph, people.length, (nth) => ({ createReply: { event, person: ids[nth], isGoing: isGoing(nth) } }));
  const random = seededRandom(1);
  const below = (count: number): number => Math.floor(random() * count);
  const edges = new Set<string>();
  /** Adds or removes an association between two of the first `count` people. */
  const toggle = (type: string, one: number, count: number): object => {
    const pair = [one, (one + 1 + below(count - 1)) % count].sort((a, b) => a - b);
    const [from = 0, to = 0] = type === 'blocks' && random() < 0.5 ? pair.toReversed() : pair;
    const edge = { from: ids[from], type, to: ids[to] };
    if (edges.delete(`${from} ${type} ${to}`)) return { removeAssociation: edge };
    edges.add(`${from} ${type} ${to}`);
    return { addAssociation: edge };
  };
  await createIn(graph, 2_500, () => toggle('knows', below(people.length), people.length));
  await untilWhole(graph);

  const live: unknown[] = [];
  for (const [nth, query] of Object.values(questions).entries()) {
    const follow = async (): Promise<void> => {
      for await (const answer of graph.as('p0').live(query)) live[nth] = answer;
    };
    follow().catch((error: unknown) => (live[nth] = error));
  }

  for (let step = 0; step < 40; step++) {
    // The third answer comes from the response cache.
    for (const me of [...clients, ...clients, ...clients]) {
      const answers = await Promise.all(Object.values(questions).map((query) => graph.as(`p${me}`).query(query)));
      expect(answers, `step ${step}, person ${me}`).toEqual(expectedFor(me, edges));
    }
    await expect.poll(() => live).toEqual(expectedFor(0, edges));
    await createIn(graph, 1, () => toggle(random() < 0.5 ? 'blocks' : 'knows', below(clients.length), 7));
  }
}, 120_000);

const shelves = `
type Person @entity(key: "handle") @subject @access(read: ["everybody"]) {
  handle: String!
  shelves: [Shelf!]!
  books: [Book!]! @through(paths: ["shelves.books"], width: 100)
  library: [Book!]! @through(paths: ["books"], width: 1000)
}
type Shelf @entity @access(read: ["everybody"]) {
  books: [Book!]! @association(type: "holds", inverse: "heldby")
}
type Book @entity @access(read: ["everybody"], where: { a: null, b: null, c: null, d: null }) {
  isNew: Boolean @index
  a: Person @association(onDelete: DETACH)
  b: Person @association(onDelete: DETACH)
  c: Person @association(onDelete: DETACH)
  d: Person @association(onDelete: DETACH)
}`;

// Twice the look-ups would take a query that is within their limit beyond it.
test.for(['books(orderBy: { pathCount: DESC }, first: 1)', 'library(where: { isNew: { eq: true } })'])(
  '%s decides a rule once, and only within the width',
  { timeout: 60_000 },
  async (field) => {
    const graph = await startPatiently({ schema: shelves, memory: true, social: false, port: 0 });
    onTestFinished(() => graph.stop());
    const [shelf] = await createIn(graph, 1, () => ({ createShelf: {} }));
    await createIn(graph, 1, () => ({ createPerson: { handle: 'ada', shelves: [shelf] } }));
    await untilWhole(graph);
    for (const length of [100, 200]) {
      const books = await createIn(graph, 100, () => ({ createBook: {} }));
      await createIn(graph, 100, (nth) => ({ addAssociation: { from: shelf, type: 'holds', to: books[nth] } }));
      const { cacheHits } = await askWithPlan(graph, `person(handle: "ada") { ${field} { nodes { id } } }`);
      // The rule takes four look-ups for each of 100 books.
      expect.soft(cacheHits, `${length} books`).toBeGreaterThan(400);
      expect.soft(cacheHits, `${length} books`).toBeLessThan(800);
    }
  },
);

test('the edges of the built-in feed have the properties of their associations', async () => {
  const graph = await startPatiently({ memory: true });
  onTestFinished(() => graph.stop());
  const [ada, bob] = await createIn(graph, 2, (nth) => ({
    createEntity: { type: 'User', properties: { handle: `user${nth}`, name: 'A user' } },
  }));
  const [status] = await createIn(graph, 1, () => ({ createEntity: { type: 'Status', properties: { text: 'Hi' } } }));
  await createIn(graph, 1, () => ({ addAssociation: { from: ada, type: 'friend', to: bob } }));
  for (const properties of [{ via: 'phone' }, { via: 'mail' }]) {
    await createIn(graph, 1, () => ({ addAssociation: { from: bob, type: 'posted', to: status, properties } }));
    for (const end of ['first', 'last']) {
      const answer = await graph.query(`{ user(id: "${ada}") { feed(${end}: 1) { edges { properties } } } }`);
      expect(answer).toEqual({ user: { feed: { edges: [{ properties }] } } });
    }
  }
}, 60_000);

test('the third degree is found without the planner, and not through a hidden friend', async () => {
  await using graph = await startPatiently({ schema, memory: true, social: false, port: 0 });
  const ids = await createIn(graph, 108, (number) => ({ createPerson: { handle: `p${number}`, number } }));
  // The client 47 knows 40 to 45, and has blocked 40. Person 46 knows 0 to 39, who all know each other.
  const circle = people.filter((number) => number < 40).toReversed();
  const pairs = [
    ...[40, 41, 42, 43, 44, 45].map((friend) => [47, friend]),
    ...circle.flatMap((one) => [[46, one], ...circle.slice(0, one).map((other) => [one, other])]),
    // So the friends of the client have too many friends to start from these.
    ...ids.slice(48).flatMap((_, nth) => [41, 42, 43, 44, 45].map((friend) => [48 + nth, friend])),
    ...circle.filter((one) => one % 8 < 6).map((one) => [one, 40 + (one % 8)]),
  ];
  const edges = pairs.map(([from = 0, to = 0]) => ({ from: ids[from], type: 'knows', to: ids[to] }));
  await createIn(graph, edges.length, (nth) => ({ addAssociation: edges[nth] }));
  await createIn(graph, 1, () => ({ addAssociation: { from: ids[47], type: 'blocks', to: ids[40] } }));
  await untilWhole(graph);
  using planned = vi.spyOn(IndexRead.prototype, 'meets');
  const third = `friends(first: 7, where: { friends: { some: ${myFriend} } }) { nodes { number } }`;
  expect(await graph.as('p47').query(`{ person(handle: "p46") { ${third} } }`)).toEqual({
    person: { friends: { nodes: [37, 36, 35, 34, 33, 29, 28].map((number) => ({ number })) } },
  });
  expect(planned).not.toHaveBeenCalled();
});
