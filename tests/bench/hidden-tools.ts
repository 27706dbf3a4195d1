// A person has a few tools, and a million newer ones are hidden from them. Measures how long the node takes to find the
// person's tools in the lists of all tools, compared with the time before the others were written.
import { connect, type Client } from '#server/client/client.ts';
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { indexValue } from '#server/graph/query/property-indexes.ts';
import { id, longListLength } from '#tests/support/graphs/long-list.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { median } from '#tests/support/load/statistics.ts';
import { headersOf, insertMillion, startApp, writeTables } from './support/app-graph.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, type BenchRow } from './support/row.ts';

const own = 20;
const prices = 10;
const requestTimeoutMs = 60_000;
const warmUps = 300;

const types = `
type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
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
  const cluster = await startApp({ types, nodes: 1, databaseUrl });
  const posts = new KeepAlivePost({ headers: headersOf('ada') });
  try {
    const [url = ''] = cluster.urls;
    const client = connect([url], { timeoutMs: requestTimeoutMs, patienceMs: requestTimeoutMs });
    await createTools(client, await createPerson(client, 'ada'));
    const before = await timesMs(posts, `${url}/graphql`);
    const other = await createPerson(client, 'bob');
    await writeTables(cluster, { databaseUrl, person: other, statements: hiddenTools(decodeGlobalId(other).id) });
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

/** The statements that write a million tools. */
function hiddenTools(owner: EntityId): readonly string[] {
  const price = `p.n % ${prices}`;
  const value = Array.from({ length: prices }, (_, nth) => `when ${nth} then '${indexValue(priceProperty, nth)}'`);
  return [
    insertMillion(
      'entity',
      `${id}, 'Tool', concat('{"name":"saw","price":', ${price}, '}'), e.n, e.n, e.n + 1, null, ${id}`,
    ),
    insertMillion('entity_value', `'Tool', 'price', case ${price} ${value.join(' ')} end, ${id}`),
    insertMillion('entity_word', `'Tool', 'saw', ${id}`),
    insertMillion('association', `${id}, 'ownedby', ${owner}, e.n, '{}', e.n + 1`),
    insertMillion('association', `${owner}, 'owns', ${id}, e.n, '{}', e.n + 1`),
    insertMillion('association_count', `${id}, 'ownedby', 1`),
    `insert into association_count (from_id, type, count) values (${owner}, 'owns', ${longListLength})`,
    `update entity_type_count set count = count + ${longListLength} where type = 'Tool'`,
  ];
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
