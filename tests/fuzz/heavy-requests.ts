// The requests that cost a node most, within its limits and just beyond them. Each has stopped a leader for longer than an election takes.
import { join } from 'node:path';
import { inputValuesMax } from '#server/gateway/documents/input-limits.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';
import { withWatchedCluster, type WatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';

interface HeavyRequest {
  readonly name: string;
  readonly query: string;
  readonly variables?: Readonly<Record<string, unknown>>;
  /** The code of its first error. Absent: it is answered. */
  readonly code?: string;
}

const people = 1_000;
const times = <Item>(length: number, item: (nth: number) => Item): Item[] =>
  Array.from({ length }, (_, nth) => item(nth));
/** Nearly 16 KB of the smallest objects, which take longest to parse. */
const nested = { data: times(5_000, () => ({})) };
/** As many entities with such properties as one request may have. */
const largePerRequest = Math.floor(inputValuesMax / 5_020);
const marks = (length: number): string => `a${'\u0301\u0323'.repeat(length / 2)}`;

export interface HeavyResult {
  readonly name: string;
  /** What is wrong with its answers, at a follower and at the leader. */
  readonly findings: readonly string[];
  /** The longest time for which the event loop of a node did not go round, without waiting for a processor. 0: less than 50 ms. */
  readonly stallMs: number;
}

/** Sends each request to a follower and to the leader. Large entities are read from the log, and after a restart from the database. */
export function sendHeavyRequests(): Promise<readonly HeavyResult[]> {
  const env = {
    ...steadyEnv,
    INSTAFACE_SCHEMA: join(import.meta.dirname, 'indexed-app', 'types.graphql'),
    INSTAFACE_READ_DEADLINE_MS: '60000',
    INSTAFACE_MUTATION_DEADLINE_MS: '60000',
  };
  return withWatchedCluster(async (cluster) => {
    const hub = await writeLargeEntities((await cluster.leader()).url);
    const results: HeavyResult[] = [];
    for (const request of [...ofLargeEntities(hub), ...ofLargeInputs(), ...ofLargeDocuments()])
      results.push(await send(cluster, request));
    await Promise.all(cluster.nodes.map((node) => node.stop(10_000)));
    cluster.start();
    await cluster.waitUntilReady();
    for (const request of ofLargeEntities(hub))
      results.push(await send(cluster, { ...request, name: `${request.name}, after a restart` }));
    return results;
  }, env);
}

const afterAll =
  'query @read(consistency: LINEARIZABLE) { statuses(orderBy: { updatedAt: ASC }, first: 1) { nodes { id } } }';

async function send(cluster: WatchedCluster, { name, query, variables, code }: HeavyRequest): Promise<HeavyResult> {
  const leader = await cluster.leader();
  const longTimeouts = { timeoutMs: 120_000 };
  const beganAtMs = Date.now();
  const findings: string[] = [];
  for (const { url } of [...(await cluster.followers()).slice(0, 1), leader]) {
    const [error] = (await ask(url, query, variables, longTimeouts)).errors ?? [];
    if (error?.extensions?.['code'] !== code)
      findings.push(error?.message ?? `it is answered, and not refused with ${code}`);
  }
  // The database then has what the request wrote, and each node has noted its stalls.
  for (const url of cluster.urls) await ask(url, afterAll, {}, longTimeouts);
  return { name, findings, stallMs: cluster.longestStallMs(beganAtMs) };
}

/** Writes a person with a thousand friends. All of these, and all friendships, have the largest properties. Returns the person's id. */
async function writeLargeEntities(url: string): Promise<string> {
  const user = (handle: string, more = {}) => ({
    createEntity: { type: 'User', properties: { handle, name: handle, nick: handle, ...more } },
  });
  const [hub = ''] = await writeBatch(url, [user('hub')]);
  const perBatch = Math.floor(largePerRequest / 2);
  for (let first = 0; first < people; first += perBatch) {
    const count = Math.min(perBatch, people - first);
    const friendships = times(count, (nth) => ({
      addAssociation: { from: hub, type: 'friend', to: `#${nth}`, properties: nested },
    }));
    await writeBatch(url, [...times(count, (nth) => user(`large${first + nth}`, nested)), ...friendships]);
  }
  return hub;
}

const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
const filtered = 'query ($where: UserFilter) { users(where: $where) { totalCount nodes { id } } }';
const status = (properties: object) => ({
  createEntity: { type: 'Status', properties: { text: 'heavy', ...properties } },
});

function ofLargeEntities(hub: string): readonly HeavyRequest[] {
  return [
    { name: 'a page of large entities', query: '{ users(first: 1000) { nodes { name } } }' },
    {
      name: 'a sorted page of them',
      query: '{ users(first: 1000, orderBy: { nick: ASC }) { edges { cursor node { name } } } }',
    },
    {
      name: 'a page of large associations',
      query: `{ user(id: "${hub}") { friends(first: 1000) { edges { time node { handle } } } } }`,
    },
    { name: 'all their properties', query: '{ users(first: 1000) { nodes { properties } } }', code: 'LIMIT_EXCEEDED' },
    { name: 'as many of their properties as fit', query: '{ users(first: 100) { nodes { properties } } }' },
    {
      name: 'a change of all of them',
      query:
        'mutation { updateUsers(input: { where: { nick: { startsWith: "large" } }, set: { bio: "x" } }) { count } }',
      code: 'TOO_LARGE',
    },
  ];
}

function ofLargeInputs(): readonly HeavyRequest[] {
  const beyond = 'TOO_LARGE';
  const members = (count: number) => Object.fromEntries(times(count, (nth) => [`k${nth}`, 1]));
  const alternatives = times(49, (nth) => ({
    nick: { in: times(100, (position) => `${'é'.repeat(60)}${nth}.${position}`) },
  }));
  return [
    {
      name: 'a batch of the most objects',
      query: batch,
      variables: { operations: times(largePerRequest, () => status(nested)) },
    },
    {
      name: 'a batch of the most properties',
      query: batch,
      variables: { operations: times(1_000, () => status(members(99))) },
    },
    {
      name: 'a batch of the longest texts',
      query: batch,
      variables: {
        operations: times(400, (nth) =>
          status({
            text: times(700, (word) => `w${nth}é${word % 10}`)
              .join(' ')
              .slice(0, 5_000),
          }),
        ),
      },
    },
    {
      name: 'a batch of texts of marks',
      query: batch,
      variables: { operations: times(400, () => status({ text: marks(4_000) })) },
    },
    {
      name: 'a batch of the longest indexed texts',
      query: batch,
      variables: {
        operations: times(500, (nth) => status({ tone: `Äöü ß${nth}`.repeat(400) })),
      },
    },
    {
      name: 'a batch of a million objects',
      query: batch,
      variables: { operations: times(250, () => status(nested)) },
      code: beyond,
    },
    {
      name: 'one variable for all operations of a batch',
      query: `mutation ($p: JSONObject!) { batch(input: { operations: [${times(500, () => '{ createEntity: { type: "Status", properties: $p } }').join(' ')}] }) { ids } }`,
      variables: { p: { text: 'heavy', ...nested } },
      code: beyond,
    },
    {
      name: 'wrong items in a list',
      query: batch,
      variables: { operations: times(50_000, () => ({ x: 1 })) },
      code: 'BAD_INPUT',
    },
    { name: 'unknown fields', query: filtered, variables: { where: members(4_000) }, code: 'BAD_INPUT' },
    {
      name: 'objects for a number',
      query: 'query ($n: Int) { users(first: $n) { totalCount } }',
      variables: { n: Object.fromEntries(times(30, (nth) => [`k${nth}`, members(4_000)])) },
      code: 'BAD_INPUT',
    },
    {
      name: 'empty alternatives',
      query: filtered,
      variables: { where: { or: times(100_000, () => ({})) } },
      code: 'BAD_INPUT',
    },
    { name: 'the most values in conditions', query: filtered, variables: { where: { or: alternatives } } },
    {
      name: 'a handle of marks',
      query: 'query ($handle: String) { user(handle: $handle) { id } }',
      variables: { handle: marks(60_000) },
    },
    { name: 'a bound of marks', query: filtered, variables: { where: { nick: { lt: marks(60_000) } } } },
    {
      name: 'a search for marks',
      query: 'query ($text: String!) { searchUsers(text: $text) { totalCount } }',
      variables: { text: marks(60_000) },
    },
  ];
}

function ofLargeDocuments(): readonly HeavyRequest[] {
  const unknown = times(400, (nth) => `field${nth}`).join(' ');
  return [
    { name: 'errors after many lines', query: `${'\n'.repeat(49_000)}{ ${unknown} }`, code: 'BAD_INPUT' },
    {
      name: 'failing fields after many lines',
      query: `${'\n'.repeat(49_000)}{ ${times(400, (nth) => `a${nth}: node(id: "x") { id }`).join(' ')} }`,
      code: 'BAD_INPUT',
    },
    { name: 'a million comments', query: `${'#\n'.repeat(1_000_000)}{ __typename }`, code: 'LIMIT_EXCEEDED' },
    { name: 'a name of megabytes', query: `{ ${'x'.repeat(3_000_000)} }`, code: 'BAD_INPUT' },
    {
      name: 'one field, 500 times',
      query: `{ ${times(500, (nth) => `user(handle: "hub") { a${nth}: id }`).join(' ')} }`,
    },
    {
      name: '490 fragments side by side',
      query: `{ ${times(490, (nth) => `...f${nth}`).join(' ')} } ${times(490, (nth) => `fragment f${nth} on Query { __typename }`).join(' ')}`,
    },
    {
      name: '500 fields in conflict',
      query: `{ ${times(500, (nth) => `user(handle: "${nth}") { id }`).join(' ')} }`,
      code: 'BAD_INPUT',
    },
    {
      name: '400 lists with conditions',
      query: `{ ${times(400, (nth) => `a${nth}: users(where: { nick: { eq: "${nth}" } }) { totalCount }`).join(' ')} }`,
    },
  ];
}
