// A person has a few tools, and a million newer ones are hidden from them. Measures how long the node takes to find the
// person's tools in the lists of all tools, compared with the time before the others were written.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type Client } from '#server/client/client.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { indexValue } from '#server/graph/query/property-indexes.ts';
import { coolDown, startForgetfulCluster } from '#tests/support/cluster/cold-cluster.ts';
import { entriesNeeded, id, longListLength, numbers, people, runAll } from '#tests/support/graphs/long-list.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { median } from '#tests/support/load/statistics.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const own = 20;
const prices = 10;
const requestTimeoutMs = 60_000;
const warmUps = 300;

const types = `
type Person @entity(key: "login", plural: "people") {
  login: String! @subject
  name: String
}
type Tool @entity @access(read: ["owner"]) {
  name: String! @search
  price: Int! @index
  owner: Person! @association(type: "ownedby", inverse: "owns")
}`;

const priceProperty: PropertyDeclaration = {
  name: 'price',
  kind: 'Int',
  list: false,
  required: true,
  defaultValue: undefined,
};

const page = '{ totalCount nodes { name price } }';
const reads: Readonly<Record<string, string>> = {
  'the newest 10': `{ tools(first: 10) ${page} }`,
  '10 by price': `{ tools(first: 10, where: { price: { gte: 0 } }, orderBy: { price: DESC }) ${page} }`,
  'a search': `{ searchTools(text: "saw", first: 10) ${page} }`,
};

export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(measure);
}

async function measure(database: string, databaseUrl: string | null): Promise<readonly BenchRow[]> {
  const cluster = await startForgetfulCluster({
    nodes: 1,
    ...(databaseUrl === null ? {} : { databaseUrl }),
    overrides: ({ folder }) => {
      const schema = `${folder}.graphql`;
      writeFileSync(schema, types);
      return { env: { INSTAFACE_SCHEMA: schema, INSTAFACE_SOCIAL: '0' } };
    },
  });
  const posts = new KeepAlivePost({ headers: { authorization: 'Bearer as:ada' } });
  try {
    const [url = ''] = cluster.urls;
    const client = connect([url], { timeoutMs: requestTimeoutMs, patienceMs: requestTimeoutMs });
    await createTools(client, await createPerson(client, 'ada'));
    const before = await timesMs(posts, `${url}/graphql`);
    const other = await createPerson(client, 'bob');
    await fillLog(client, other);
    const { id: owner } = decodeGlobalId(other);
    await coolDown(cluster, () => writeTools(databaseUrl ?? `sqlite:${join(cluster.folder, 'graph.db')}`, owner));
    const after = await timesMs(posts, `${url}/graphql`);
    return Object.keys(reads).map((name) => {
      const [alone = 0, among = 0] = [before.get(name), after.get(name)];
      return {
        name: `${database}: ${name} of ${own} tools among ${longListLength.toLocaleString('en')} hidden ones, against none`,
        measured: among / alone,
        unit: '×',
        target: atMost({ goal: 2, bound: 2 }),
        note: `${among.toFixed(2)} ms against ${alone.toFixed(2)} ms`,
      };
    });
  } finally {
    posts.close();
    await cluster.stop();
  }
}

async function createPerson(client: Client, login: string): Promise<string> {
  const create = 'mutation ($input: CreatePersonInput!) { createPerson(input: $input) { person { id } } }';
  const { createPerson: made } = await client.mutate<{
    readonly createPerson: { readonly person: { readonly id: string } };
  }>(create, { input: { login } });
  return made.person.id;
}

async function createTools(client: Client, owner: string): Promise<void> {
  const create = 'mutation ($input: CreateToolInput!) { createTool(input: $input) { commit { index } } }';
  for (let nth = 0; nth < own; nth += 1)
    await client.mutate(create, { input: { name: `saw ${nth}`, price: nth % prices, owner } });
}

/** The log gets as many entries as the ids of the hidden tools refer to. */
async function fillLog(client: Client, person: string): Promise<void> {
  const change = 'mutation ($input: UpdatePersonInput!) { updatePerson(input: $input) { commit { index } } }';
  for (let nth = 0; nth < entriesNeeded; nth += 1)
    await client.mutate(change, { input: { id: person, name: `Bob ${nth}` } });
}

/** Writes a million tools directly into the tables while no node runs. */
async function writeTools(databaseUrl: string, owner: EntityId): Promise<void> {
  const price = `p.n % ${prices}`;
  const value = Array.from({ length: prices }, (_, nth) => `when ${nth} then '${indexValue(priceProperty, nth)}'`);
  const insert = (table: string, columns: string, values: string): string =>
    `insert into ${table} (${columns}) ${numbers} select ${values} from ${people} where true order by e.n, p.n`;
  const edge = 'from_id, type, to_id, time, properties, version';
  await runAll(databaseUrl, [
    insert(
      'entity',
      'id, type, properties, created_at, updated_at, version, deleting_key, shuffle',
      `${id}, 'Tool', concat('{"name":"saw","price":', ${price}, '}'), e.n, e.n, e.n + 1, null, ${id}`,
    ),
    insert('entity_value', 'type, property, value, id', `'Tool', 'price', case ${price} ${value.join(' ')} end, ${id}`),
    insert('entity_word', 'type, word, id', `'Tool', 'saw', ${id}`),
    insert('association', edge, `${id}, 'ownedby', ${owner}, e.n, '{}', e.n + 1`),
    insert('association', edge, `${owner}, 'owns', ${id}, e.n, '{}', e.n + 1`),
    insert('association_count', 'from_id, type, count', `${id}, 'ownedby', 1`),
    `insert into association_count (from_id, type, count) values (${owner}, 'owns', ${longListLength})`,
    `update entity_type_count set count = count + ${longListLength} where type = 'Tool'`,
  ]);
}

/** The median time of each read. */
async function timesMs(posts: KeepAlivePost, url: string): Promise<ReadonlyMap<string, number>> {
  const times = new Map<string, number[]>(Object.keys(reads).map((name) => [name, []]));
  const rounds = roundsOf(200);
  for (let round = -warmUps; round < rounds; round += 1)
    for (const [name, query] of Object.entries(reads)) {
      const startMs = performance.now();
      // Each request differs from all others, so that no answer is kept.
      const answer = JSON.stringify(
        await posts.send(url, JSON.stringify({ query, extensions: { round } }), requestTimeoutMs),
      );
      if (round >= 0) times.get(name)?.push(performance.now() - startMs);
      if (!answer.includes(`"totalCount":${own}`)) throw new Error(`${query}: ${answer}`);
    }
  return new Map([...times].map(([name, all]) => [name, median(all)]));
}
