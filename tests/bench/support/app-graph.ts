// What benchmarks with a schema of their own share: its cluster, and quick ways to write a large graph.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { operationsMax } from '#server/graph/limits.ts';
import { askUntilAnswered, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { coolDown, startForgetfulCluster } from '#tests/support/cluster/cold-cluster.ts';
import { entriesNeeded, numbers, people, runAll } from '#tests/support/graphs/long-list.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';

/** Longer than the default, so that a slow read has a time instead of an error. */
export const readMsMax = 60_000;

interface AppOptions {
  /** The SDL. It must have a `Person` with a `login` and a `name`. */
  readonly types: string;
  readonly nodes: number;
  /** The database, or null for SQLite. */
  readonly databaseUrl: string | null;
  readonly env?: Readonly<Record<string, string>>;
}

/** The cluster has no tokens. A client is an operator, or the person whom it names with the token `as:LOGIN`. */
export function startApp({ types, nodes, databaseUrl, env }: AppOptions): Promise<TestCluster> {
  return startForgetfulCluster({
    nodes,
    env: { INSTAFACE_READ_DEADLINE_MS: String(readMsMax), INSTAFACE_DATABASE_TIMEOUT_MS: String(readMsMax), ...env },
    ...(databaseUrl === null ? {} : { databaseUrl }),
    overrides: ({ folder }) => {
      const schema = `${folder}.graphql`;
      writeFileSync(schema, types);
      return { env: { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0' } };
    },
  });
}

/** The headers of a person's requests. Null: those of an operator. */
export function headersOf(login: string | null): Readonly<Record<string, string>> {
  return login === null ? {} : { authorization: `Bearer as:${login}` };
}

export const upTo = (count: number): readonly number[] => Array.from({ length: count }, (_, nth) => nth);

export const entity = (type: string, properties: object): object => ({ createEntity: { type, properties } });

export const association = (from: string | undefined, type: string, to: string | undefined, time?: Date): object => ({
  addAssociation: { from, type, to, time },
});

/** Writes any number of operations in order, in full batches. Returns the ids of the created entities. */
export async function writeAll(url: string, operations: readonly object[]): Promise<readonly string[]> {
  const ids: string[] = [];
  for (let from = 0; from < operations.length; from += operationsMax)
    ids.push(...(await writeBatch(url, operations.slice(from, from + operationsMax))));
  return ids;
}

export interface Linked {
  readonly properties: object;
  readonly createdAt?: Date;
  /** The id at the other end, by the type of the association. */
  readonly links: Readonly<Record<string, string>>;
}

/** Writes each entity in the same commit as its associations. Returns the ids. */
export async function writeLinked(
  url: string,
  type: string,
  all: readonly Linked[],
  perCommit = 200,
): Promise<readonly string[]> {
  const ids: string[] = [];
  for (let from = 0; from < all.length; from += perCommit) {
    const some = all.slice(from, from + perCommit);
    const created = await writeBatch(url, [
      ...some.map(({ properties, createdAt }) => ({ createEntity: { type, properties, createdAt } })),
      ...some.flatMap(({ links, createdAt }, nth) =>
        Object.entries(links).map(([edge, to]) => association(`#${nth}`, edge, to, createdAt)),
      ),
    ]);
    ids.push(...created.slice(0, some.length));
  }
  return ids;
}

/** The columns of the tables that `insertMillion` writes. */
const columns = {
  entity: 'id, type, properties, created_at, updated_at, version, deleting_key, shuffle',
  entity_value: 'type, property, value, id',
  entity_word: 'type, word, id',
  association: 'from_id, type, to_id, time, properties, version',
  association_count: 'from_id, type, count',
} as const;

/** A statement that inserts a million rows. `values` and `order` are expressions of `e.n` and `p.n`, which each count to 999. */
export function insertMillion(table: keyof typeof columns, values: string, order = 'e.n, p.n'): string {
  return `insert into ${table} (${columns[table]}) ${numbers} select ${values} from ${people} where true order by ${order}`;
}

/**
 * Runs the statements while no node runs. Before that, the log gets as many entries as the ids of a million rows refer to: each changes the name
 * of `person`.
 */
export async function writeTables(
  cluster: TestCluster,
  options: { readonly databaseUrl: string | null; readonly person: string; readonly statements: readonly string[] },
): Promise<void> {
  const { databaseUrl, person, statements } = options;
  const change = 'mutation ($input: UpdatePersonInput!) { updatePerson(input: $input) { commit { index } } }';
  for (const nth of upTo(entriesNeeded))
    await askUntilAnswered(cluster.urls[0] ?? '', change, { input: { id: person, name: `Name ${nth}` } });
  await coolDown(cluster, () => runAll(databaseUrl ?? `sqlite:${join(cluster.folder, 'graph.db')}`, statements));
}
