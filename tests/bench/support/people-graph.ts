// The graph for benchmarks that compare: as many people as a small app has, with friends, statuses and likes.
import { createPool } from 'mysql2/promise';
import { diceOf } from '#consensus/core/testing/network.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';
import { ZipfRanks } from './zipf-ranks.ts';

const people = 10_000;
/** Each friendship counts for both, so the average is twice as high. */
const friendsEach = 12;
const statusesEach = 5;
const likesEach = 5;
/** As in YCSB, the usual benchmark for such stores. */
const exponent = 0.99;
const operationsPerBatch = 500;
const batchesAtOnce = 4;
const rowsPerStatement = 1_000;

/** Who is read and written, by their places in the graph. */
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

export type Draw = () => { readonly person: number; readonly other: number; readonly status: number };

/** Draws people by Zipf's law. The places of the popular ones are spread over the whole graph. */
export function drawer(seed: number): { readonly dice: () => number; readonly draw: Draw } {
  const dice = diceOf(seed);
  const ranks = new ZipfRanks(people, exponent);
  const drawPerson = (): number => (ranks.draw(dice) * 7_919) % people;
  const draw = (): ReturnType<Draw> => {
    const person = drawPerson();
    const other = drawPerson();
    const status = drawPerson() * statusesEach + Math.floor(dice() * statusesEach);
    return { person, other: other === person ? (other + 1) % people : other, status };
  };
  return { dice, draw };
}

/** Friends and likes are spread evenly: a loader that reads long lists as a whole would otherwise be measured by its worst case. */
function plan(): Plan {
  const dice = diceOf(1);
  const drawOf = (count: number): number => Math.floor(dice() * count);
  const each = Array.from({ length: people }, (_, person) => person);
  const authors = each.flatMap((person) => Array.from({ length: statusesEach }, () => person));
  const friendships = new Map<number, readonly [number, number]>();
  const likes = new Map<number, readonly [number, number]>();
  for (const person of each) {
    for (let nth = 0; nth < friendsEach; nth += 1) {
      const other = drawOf(people);
      const [low, high] = [Math.min(person, other), Math.max(person, other)];
      if (low !== high) friendships.set(low * people + high, [low, high]);
    }
    for (let nth = 0; nth < likesEach; nth += 1) {
      const status = drawOf(authors.length);
      likes.set(status * people + person, [person, status]);
    }
  }
  return { friendships: [...friendships.values()], authors, likes: [...likes.values()] };
}

const nameOf = (person: number): { handle: string; name: string } => ({
  handle: `person.${person}`,
  name: `Person number ${person}`,
});
const textOf = (status: number): string => `What there was to say on day ${status}`;

/** Writes the graph through the API of a node. */
export async function writeToNode(url: string): Promise<PeopleGraph> {
  const { friendships, authors, likes } = plan();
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
  const { friendships, authors, likes } = plan();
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
