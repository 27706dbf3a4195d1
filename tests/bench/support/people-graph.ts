// The graph for benchmarks that compare: as many people as a small app has, with friends, statuses and likes.
import { createPool } from 'mysql2/promise';
import { seededRandom } from '#consensus/core/testing/network.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';
import { ZipfRanks } from './zipf-ranks.ts';

const people = 10_000;
/** On average. Each friendship counts for both. */
const friendsEach = 40;
const statusesEach = 5;
const likesEach = 20;
/** Of Zipf's law: for who is read and written, as in LinkBench; and for who has friends and which status has likes. */
const exponents = { requests: 0.8, edges: 0.5 };
const operationsPerBatch = 500;
const batchesAtOnce = 4;
const rowsPerStatement = 1_000;

/** Who is read and written, by their positions in the graph. */
export interface PeopleGraph {
  readonly people: readonly string[];
  readonly statuses: readonly string[];
}

interface Plan {
  readonly friendships: readonly (readonly [number, number])[];
  /** The author of each status. */
  readonly authors: readonly number[];
  /** Who likes which status. */
  readonly likes: readonly (readonly [number, number])[];
}

/** Positions in the graph for one request. `friendship` and `like` existed at the beginning. */
export interface Drawn {
  readonly person: number;
  readonly other: number;
  readonly status: number;
  readonly friendship: readonly [number, number];
  readonly like: readonly [number, number];
}

/** Draws positions by Zipf's law. The popular ones are spread over the whole graph, differently for each `stride`, a prime. */
function zipfOf(count: number, exponent: number, stride: number): (random: () => number) => number {
  const ranks = new ZipfRanks(count, exponent);
  return (random) => (ranks.draw(random) * stride) % count;
}

export function drawer(seed: number): { readonly random: () => number; readonly draw: () => Drawn } {
  const random = seededRandom(seed);
  const { friendships, authors, likes } = plan;
  const [drawPerson, drawStatus] = [
    zipfOf(people, exponents.requests, 7_919),
    zipfOf(authors.length, exponents.requests, 7_919),
  ];
  const oneOf = (edges: Plan['likes']) => edges[Math.floor(random() * edges.length)] ?? ([0, 1] as const);
  const draw = (): Drawn => {
    const person = drawPerson(random);
    const other = (person + 1 + Math.floor(random() * (people - 1))) % people;
    return { person, other, status: drawStatus(random), friendship: oneOf(friendships), like: oneOf(likes) };
  };
  return { random, draw };
}

const plan = drawPlan();

function drawPlan(): Plan {
  const random = seededRandom(1);
  const anybody = (): number => Math.floor(random() * people);
  const authors = Array.from({ length: people * statusesEach }, anybody);
  const [sociable, liked] = [
    zipfOf(people, exponents.edges, 104_729),
    zipfOf(authors.length, exponents.edges, 104_729),
  ];
  const friendships = new Map<number, readonly [number, number]>();
  const likes = new Map<number, readonly [number, number]>();
  while (friendships.size < (people * friendsEach) / 2) {
    const [one, other] = [sociable(random), sociable(random)];
    if (one !== other) friendships.set(Math.min(one, other) * people + Math.max(one, other), [one, other]);
  }
  while (likes.size < people * likesEach) {
    const [person, status] = [anybody(), liked(random)];
    likes.set(status * people + person, [person, status]);
  }
  return { friendships: [...friendships.values()], authors, likes: [...likes.values()] };
}

const nameOf = (person: number): { handle: string; name: string } => ({
  handle: `person.${person}`,
  name: `Person number ${person}`,
});
const textOf = (status: number): string => `What there was to say on day ${status}`.padEnd(128, ' and so on');

/** Writes the graph through the API of a node. */
export async function writeToNode(url: string): Promise<PeopleGraph> {
  const { friendships, authors, likes } = plan;
  const write = async (operations: readonly object[], perBatch = operationsPerBatch): Promise<readonly string[]> => {
    const batches = Array.from({ length: Math.ceil(operations.length / perBatch) }, (_, nth) =>
      operations.slice(nth * perBatch, (nth + 1) * perBatch),
    );
    const ids: (readonly string[])[] = [];
    const writer = async (first: number): Promise<void> => {
      for (let nth = first; nth < batches.length; nth += batchesAtOnce)
        ids[nth] = await writeBatch(url, batches[nth] ?? []);
    };
    await Promise.all(Array.from({ length: batchesAtOnce }, (_, nth) => writer(nth)));
    return ids.flat();
  };
  const users = Array.from({ length: people }, (_, person) => ({
    createEntity: { type: 'User', properties: nameOf(person) },
  }));
  const ids = await write(users);
  const statuses = await write(
    authors.map((_, status) => ({ createEntity: { type: 'Status', properties: { text: textOf(status) } } })),
  );
  const edge = (from: string | undefined, type: string, to: string | undefined): object => ({
    addAssociation: { from, type, to },
  });
  await write([
    ...authors.map((author, status) => edge(ids[author], 'posted', statuses[status])),
    ...friendships.map(([a, b]) => edge(ids[a], 'friend', ids[b])),
    ...likes.map(([person, status]) => edge(ids[person], 'likes', statuses[status])),
  ]);
  return { people: ids, statuses };
}

/** Writes the same graph into the tables of `../mercurius/server.ts`, which exist already. */
export async function writeToTables(databaseUrl: string): Promise<PeopleGraph> {
  const { friendships, authors, likes } = plan;
  const pool = createPool(databaseUrl);
  const insert = async (into: string, rows: readonly (readonly (number | string)[])[]): Promise<void> => {
    for (let at = 0; at < rows.length; at += rowsPerStatement)
      await pool.query(`insert into ${into} values ?`, [rows.slice(at, at + rowsPerStatement)]);
  };
  const ids = Array.from({ length: people }, (_, person) => person);
  await insert(
    'user (id, handle, name)',
    ids.map((person) => [person + 1, nameOf(person).handle, nameOf(person).name]),
  );
  await insert(
    'status (id, author, text)',
    authors.map((author, status) => [status + 1, author + 1, textOf(status)]),
  );
  await insert(
    'friendship (user, friend)',
    friendships.flatMap(([a, b]) => [
      [a + 1, b + 1],
      [b + 1, a + 1],
    ]),
  );
  await insert(
    'likes (user, status)',
    likes.map(([person, status]) => [person + 1, status + 1]),
  );
  await pool.end();
  return { people: ids.map((id) => String(id + 1)), statuses: authors.map((_, status) => String(status + 1)) };
}
